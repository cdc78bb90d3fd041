package explore

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/result"
	"conclave/repl/scriptrun"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

// With Options.Expect, the expectations of a script (=> and EXPECT) must hold in every order. Each
// is compared with the final result of the statement that it refers to. Some describe only the one
// order in which the script is written, and are not checked: those that allow WAITING, and those of
// statements that the model checker does not run, such as inspection statements and STEP.

// expectations holds the expectations of a script.
type expectations struct {
	// hasLowerCaseOK has the statements with such an expectation; see lang.Spelling.
	hasLowerCaseOK map[lang.Pos]bool

	of        map[lang.Pos][]lang.Expect      // by the position of the statement that they refer to
	written   map[lang.Pos][]lang.Expectation // all alternatives, also those that are not checked
	checkable int
	unchecked int
}

// readExpectations finds the expectations in stmts. run lists the statements that the model checker
// runs.
func readExpectations(stmts, run []lang.Statement) expectations {
	e := expectations{of: map[lang.Pos][]lang.Expect{}, written: map[lang.Pos][]lang.Expectation{},
		hasLowerCaseOK: map[lang.Pos]bool{}}
	current, last := mainSession, map[string]lang.Statement{}
	for _, st := range stmts {
		name := cmp.Or(st.Session, current)
		switch node := st.Node.(type) {
		case lang.Quit:
			return e
		case lang.Use:
			current = node.Session
		case lang.Expect:
			e.add(node, last[name], run)
			if st.Spelling.HasLowerCaseOK {
				e.hasLowerCaseOK[last[name].Pos] = true
			}
		default:
			if !lang.RowOf(node).Does.Has(trait.KeepsLastResult) { // SAY and its like have no result
				last[name] = st
			}
		}
	}
	return e
}

// add records an expectation about the result of st.
func (e *expectations) add(expect lang.Expect, st lang.Statement, run []lang.Statement) {
	e.written[st.Pos] = append(e.written[st.Pos], expect.Alternatives...)
	_, scheduled := st.Node.(lang.After) // run has the statement that it schedules at its position
	isRun := slices.ContainsFunc(run, func(other lang.Statement) bool { return other.Pos == st.Pos })
	allowsWaiting := slices.ContainsFunc(expect.Alternatives, func(a lang.Expectation) bool {
		word, _ := a.(lang.ExpectWord)
		return word == lang.WordWaiting
	})
	if !isRun || scheduled || allowsWaiting || waitsForInquiries(st.Node) {
		e.unchecked++
		return
	}
	e.checkable++
	e.of[st.Pos] = append(e.of[st.Pos], expect)
}

// allowsError reports whether an expectation of the statement at pos names an error with this code.
func (e *expectations) allowsError(pos lang.Pos, code string) bool {
	return scriptrun.AllowsError(e.written[pos], code)
}

// failedExpectation is an expectation that does not hold.
type failedExpectation struct {
	lang.Expect
	subject lang.Statement // the statement that it refers to
	message string
}

func (f *failedExpectation) refersTo(st lang.Statement) bool { return st.Pos == f.subject.Pos }

// line returns the expectation as a line of a counterexample.
func (f *failedExpectation) line() string {
	return prefixed(f.subject.Session, lang.Statement{Node: f.Expect})
}

// checkExpectations compares the result of st with its expectations, and records the first failure.
func (run *runner) checkExpectations(st *lang.Statement, r *session.Result) {
	if !run.isChecking() {
		return
	}
	for _, expect := range run.program.expectations.of[st.Pos] {
		if run.program.expectations.hasLowerCaseOK[st.Pos] && result.ReadsOneValue(r) {
			run.failExpectation(st, expect, result.AmbiguousOK)
			return
		}
		if !slices.ContainsFunc(expect.Alternatives, r.Fits) {
			run.failExpectation(st, expect, r.Mismatch(expect))
			return
		}
	}
}

// isChecking reports whether expectations are required, and none has failed yet.
func (run *runner) isChecking() bool { return run.expect && run.unexpected == nil }

// failExpectation records a failure. Like every violation, its message has no final period.
func (run *runner) failExpectation(st *lang.Statement, expect lang.Expect, mismatch string) {
	message := run.program.placeOf(*st) + ": " + mismatch
	run.unexpected = &failedExpectation{expect, *st, strings.TrimSuffix(message, ".")}
}

// checkWaitingExpectations records a failure if a statement that has an expectation is waiting.
func (run *runner) checkWaitingExpectations() {
	for i := range run.threads {
		if t := &run.threads[i]; t.busy {
			st := &run.program.threads[i].stmts[t.next-1]
			if list := run.program.expectations.of[st.Pos]; list != nil && run.isChecking() {
				want := strings.TrimPrefix(lang.Canonical(list[0]), "EXPECT ")
				run.failExpectation(&st.Statement, list[0],
					fmt.Sprintf("expected %s, but %s waits forever", want, st.Canonical()))
			}
		}
	}
}

// summary returns the report's sentences about the expectations, or "" if there is nothing to say. option is
// the spelling of the option that makes the search check them.
func (e *expectations) summary(check bool, option string) string {
	count := func(n int) string { return phrase.Count(n, "expectation") }
	switch total := e.checkable + e.unchecked; {
	case !check && total == 0:
		return ""
	case !check:
		return fmt.Sprintf("Ignored: %s (=>). To require them in every order, use %s.", count(total), option)
	case e.unchecked > 0:
		return fmt.Sprintf("Required in every order: %s (=>). Not checked: %d more, of WAITING or "+
			"of statements that are not explored, such as inspection statements.",
			count(e.checkable), e.unchecked)
	}
	return fmt.Sprintf("Required in every order: %s (=>).", count(e.checkable))
}
