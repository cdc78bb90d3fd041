package result

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/repl/diagnosis"
	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

// A script states the result that it expects with "EXPECT ..." or "stmt => ...". This file matches
// a Result against such an expectation, describes a mismatch, and derives an expectation from a
// Result for SAVE.

// outcomeWords maps the EXPECT words for transaction outcomes to Result.Outcome.
var outcomeWords = []struct {
	word    lang.ExpectWord
	outcome string
}{
	{lang.WordCommitted, view.OutcomeCommitted},
	{lang.WordAborted, view.OutcomeAborted},
	{lang.WordRolledBack, "rolledback"},
	{lang.WordInDoubt, view.OutcomeInDoubt},
	{lang.WordActive, view.OutcomeActive},
	{lang.WordUnknown, view.OutcomeUnknown},
}

// expectPartial matches the outcome partial. It is not a keyword, so `GET k => partial` compares a value.
const expectPartial lang.ExpectValue = "PARTIAL"

// Fits reports whether the result matches one alternative of an expectation.
func (r *Result) Fits(want lang.Expectation) bool {
	switch want := want.(type) {
	case lang.ExpectWord:
		return matchesWord(want, r)
	case lang.ExpectPhases:
		// N.In(lo, hi) tests a range; with equal bounds it tests equality.
		return r.HasPhases && want.N.In(int64(r.Phases), int64(r.Phases))
	case lang.ExpectRows:
		n := int64(len(r.Pairs))
		if r.Rows != nil {
			n = int64(len(r.Rows.Rows))
		}
		return (r.Rows != nil || r.Pairs != nil) && want.N.In(n, n)
	case lang.ExpectValue:
		if r.Outcome == view.OutcomePartial {
			return strings.EqualFold(string(want), string(expectPartial))
		}
		return r.HasValue && !r.Value.Null && r.Value.S == string(want) ||
			r.Rows.matchesScalar(string(want))
	case lang.ExpectPairs:
		return matchesPairs(want, r)
	case lang.ExpectError:
		return r.Error != nil && lang.Expect{Alternatives: []lang.Expectation{want}}.Names(r.Error.Code)
	case lang.ExpectCode: // a bare word that may be a value or an error code
		return r.Fits(lang.ExpectValue(want)) || r.Fits(lang.ExpectError(want.Code()))
	case lang.ExpectPass:
		return r.Error == nil && r.Anomalies != nil && len(r.Anomalies) == 0
	case lang.ExpectAnomaly:
		return slices.ContainsFunc(r.Anomalies, func(a Anomaly) bool { return a.Name == string(want) })
	}
	return false
}

// matchesWord is Fits for the single-word expectations.
func matchesWord(want lang.ExpectWord, r *Result) bool {
	switch want {
	case lang.WordOK:
		return r.Status == OK
	case lang.WordWaiting:
		return r.Status == Waiting
	case lang.WordNil:
		return r.HasValue && r.Value.Null || r.Rows.scalar() != nil && r.Rows.scalar().State == Null
	case lang.WordEmpty:
		return r.Pairs != nil && len(r.Pairs) == 0 || r.Rows != nil && len(r.Rows.Rows) == 0
	}
	for _, w := range outcomeWords {
		if w.word == want {
			return r.Outcome == w.outcome || slices.Contains(r.HeuristicOutcomes, w.outcome)
		}
	}
	return false
}

// matchesPairs is Fits for k=v ...: it matches all pairs of a SCAN in order, or one row of a table.
// A single pair also matches a value that contains =.
func matchesPairs(want lang.ExpectPairs, r *Result) bool {
	if r.Rows != nil { // column=value: one row must match all pairs
		_, matched := r.Rows.bestMatch(r.withNodesRespelled(want))
		return matched == len(want)
	}
	if len(want) == 1 && r.HasValue && !r.Value.Null {
		return r.Value.S == want[0].Key+"="+want[0].Value
	}
	return slices.EqualFunc(want, r.Pairs, func(w lang.Pair, got Pair) bool { return Pair(w) == got })
}

// Mismatch returns the error message for an EXPECT that the result does not match.
func (r *Result) Mismatch(st lang.Expect) string {
	want := strings.TrimPrefix(lang.Canonical(st), "EXPECT ")
	got := describeResult(r)
	if pairs, is := st.Alternatives[0].(lang.ExpectPairs); is && r.Rows != nil {
		got = r.Rows.describeMismatch(r.withNodesRespelled(pairs))
	}
	message := fmt.Sprintf("expected %s, but %s %s", want, cmp.Or(r.Statement, "the previous line"), got)
	value := singleValue(r)
	keyword := lang.ExpectWord(strings.ToUpper(value))
	hasBareError := slices.Contains(st.Alternatives, lang.Expectation(lang.ExpectError("")))
	if hasBareError && r.Error != nil {
		message = strings.TrimSuffix(message, ".") + ". ERROR alone does not match " + r.Error.Code +
			", which usually shows a mistake in the script."
	}
	if slices.Contains(st.Alternatives, lang.Expectation(keyword)) || (hasBareError && keyword == "ERROR") {
		message += fmt.Sprintf(" %s is a keyword. To compare the value, put it in quotes: => %q", keyword, value)
	}
	return message
}

// AmbiguousOK is the error message for an OK that is not in capitals, and follows a read of one value.
const AmbiguousOK = `after a read of a value, ok is ambiguous: write => "ok" to compare the value, or => OK for any success.`

// ReadsOneValue reports whether r is the result of a GET, or of SQL that returns at most one cell.
func ReadsOneValue(r *Result) bool {
	if _, isGet := r.Stmt.(lang.Get); isGet {
		return true
	}
	return lang.TreeOf(r.Stmt) != nil && r.Rows != nil && len(r.Rows.Columns) == 1 && len(r.Rows.Rows) <= 1
}

// singleValue returns the value of a result such as GET's, or of a SELECT of one cell, or else "".
func singleValue(r *Result) string {
	if cell := r.Rows.scalar(); cell != nil {
		return cell.text(r.Rows.Columns[0].Kind)
	}
	return r.Value.S
}

func describeResult(r *Result) string {
	switch {
	case r.Error != nil:
		return fmt.Sprintf("returned %s: %s", r.Error.Code, r.Error.Message)
	case r.Status == Waiting:
		return "is waiting " + diagnosis.Wait(*r.WaitsFor) + "."
	case r.HasValue && r.Value.Null:
		return "found no value (NIL)."
	case r.HasValue:
		return "returned " + phrase.Clip(lang.Quote(r.Value.S, lang.ExpectWords()...)) + "."
	case r.Pairs != nil:
		return describePairs(r.Pairs)
	case r.Rows.scalar() != nil:
		return "returned " + phrase.Clip(lang.Quote(singleValue(r))) + "."
	case r.Rows != nil && r.Outcome == "":
		return fmt.Sprintf("has %s.", phrase.Count(len(r.Rows.Rows), "row"))
	case r.Anomalies != nil:
		return "found no anomaly."
	case r.HasPhases:
		return fmt.Sprintf("returned %s, in %s.", r.Outcome, phrase.Count(r.Phases, "phase"))
	case r.Outcome != "":
		return "returned " + r.Outcome + "."
	}
	return "returned ok."
}

func describePairs(pairs []Pair) string {
	if len(pairs) == 0 {
		return "found nothing (EMPTY)."
	}
	var b strings.Builder
	b.WriteString("found")
	for _, p := range pairs {
		b.WriteString(" " + lang.Quote(p.Key) + "=" + lang.Quote(p.Value))
		if b.Len() > phrase.ClipWidth {
			break
		}
	}
	return phrase.Clip(b.String()) + "."
}

// MostExpected is the size in bytes of the largest value or SCAN result that Expectation writes
// out. A larger one becomes OK.
const MostExpected = 64 << 10

// Expectation returns word (EXPECT or =>) followed by an expectation that matches the result.
func (r *Result) Expectation(word string) string {
	size := len(r.Value.S)
	for _, p := range r.Pairs {
		size += len(p.Key) + len(p.Value)
	}
	if size > MostExpected {
		return word + " " + string(lang.WordOK)
	}
	return word + " " + r.Answer()
}

// Answer returns the result in the syntax of an expectation, such as ERROR CONFLICT or a=1 b=2.
func (r *Result) Answer() string {
	text := lang.Canonical(lang.Expect{Alternatives: []lang.Expectation{expectationFor(r)}})
	return strings.TrimPrefix(text, "EXPECT ")
}

// expectationFor returns the most specific expectation that matches r.
func expectationFor(r *Result) lang.Expectation {
	switch {
	case len(r.Anomalies) > 0:
		return lang.ExpectAnomaly(r.Anomalies[0].Name)
	case r.Error != nil:
		return lang.ExpectError(r.Error.Code)
	case r.Status == Waiting:
		return lang.WordWaiting
	case r.HasValue && r.Value.Null:
		return lang.WordNil
	case r.HasValue:
		return lang.ExpectValue(r.Value.S)
	case r.Pairs != nil && len(r.Pairs) == 0:
		return lang.WordEmpty
	case r.Pairs != nil:
		pairs := make(lang.ExpectPairs, len(r.Pairs))
		for i, p := range r.Pairs {
			pairs[i] = lang.Pair(p)
		}
		return pairs
	case r.Anomalies != nil:
		return lang.ExpectPass{}
	case r.Outcome == view.OutcomePartial:
		return expectPartial
	}
	for _, w := range outcomeWords {
		if w.outcome == r.Outcome {
			return w.word
		}
	}
	if row := r.Rows.rowExpectation(); row != nil {
		return row
	}
	// SHOW has a row for each setting, and STATS for each counter. Their counts are not expected, so
	// that a saved script still passes when one is added.
	if r.Rows != nil && r.Statement != "SHOW" && r.Statement != "STATS" {
		return lang.ExpectRows{N: lang.N(int64(len(r.Rows.Rows)))}
	}
	return lang.WordOK
}
