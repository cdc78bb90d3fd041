package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/explain/verdict"
	"conclave/internal/race/outcome"
	"conclave/util/text/phrase"
)

// incomplete is the value of --fail-on that is no kind of finding.
const incomplete = "incomplete"

// Policy says which findings fail.
type Policy struct {
	Accept []string // the IDs of those that do not
	FailOn []string // kinds of warning, or "incomplete"
	Strict bool     // all warnings do
	// AllowsIncomplete lets an incomplete search pass, unless FailOn has "incomplete".
	AllowsIncomplete bool
}

// AddFailOn takes a value of --fail-on.
func (p *Policy) AddFailOn(list string) error {
	var known []string
	for _, kind := range kinds {
		known = append(known, string(kind))
	}
	for word := range strings.SplitSeq(list, ",") {
		word = strings.ToLower(strings.TrimSpace(word))
		if !slices.Contains(known, word) && word != incomplete {
			return fmt.Errorf("takes a list of %s", phrase.Or(append(known[firstWarning:], incomplete)))
		}
		p.FailOn = append(p.FailOn, word)
	}
	return nil
}

func (p *Policy) accepts(f *Finding) bool { return slices.Contains(p.Accept, f.ID) }

// MayPass reports whether a finding is a warning, or may be accepted.
func (p *Policy) MayPass(f *Finding) bool {
	return !p.fails(f) || slices.Contains(p.Accept, f.broadID)
}

// Passes reports whether a finding, if it is the only one, leaves the exit code 0.
func (p *Policy) Passes(f *Finding) bool {
	return !(p.fails(f) || p.needsJudgement(f)) || slices.Contains(p.Accept, f.broadID)
}

// isWarning reports whether a finding does not fail, even if it is not accepted.
func (p *Policy) isWarning(f *Finding) bool {
	return f.Kind.IsWarning() && !p.Strict && !slices.Contains(p.FailOn, string(f.Kind))
}

func (p *Policy) fails(f *Finding) bool { return !p.accepts(f) && !p.isWarning(f) }

// needsJudgement reports whether a finding is a warning that leaves the search without a verdict until it is accepted.
func (p *Policy) needsJudgement(f *Finding) bool {
	return p.isWarning(f) && !f.isHarmless() && !p.accepts(f)
}

// onIncomplete returns the verdict on an incomplete search without a failing finding.
func (p *Policy) onIncomplete() verdict.Verdict {
	switch {
	case slices.Contains(p.FailOn, incomplete):
		return verdict.Fail
	case p.AllowsIncomplete:
		return verdict.Pass
	}
	return verdict.None
}

// Result is all that `conclave race` has found: one report, or those of a suite.
type Result struct {
	Policy
	Reports       []*Report
	IsSuite       bool
	IsInterrupted bool
	Notes         []string
	Limits        []verdict.Limit // they never fail the search
	Failure       string          // why there is no verdict at all, or ""
}

// findings returns those of all reports: first the failing ones, then the warnings that may hide damage, then the
// harmless ones, then accepted ones. Within each of those groups, damaged rows come before wrong answers.
func (r *Result) findings() (all []*Finding) {
	for _, report := range r.Reports {
		all = append(all, report.Findings...)
	}
	rank := func(f *Finding) int {
		switch {
		case r.accepts(f):
			return 5
		case f.isHarmless():
			return 4
		case f.Kind.IsWarning() && f.damagesRows():
			return 2
		case f.Kind.IsWarning():
			return 3
		case f.damagesRows():
			return 0
		}
		return 1
	}
	slices.SortStableFunc(all, func(a, b *Finding) int { return rank(a) - rank(b) })
	return all
}

// First returns the finding that is printed first, or nil.
func (r *Result) First() *Finding {
	if all := r.findings(); len(all) > 0 {
		return all[0]
	}
	return nil
}

// Verdict returns the verdict on all searches.
func (r *Result) Verdict() verdict.Verdict {
	switch {
	case slices.ContainsFunc(r.findings(), r.fails):
		return verdict.Fail
	case r.Failures() != "":
		return verdict.None
	}
	result := verdict.Pass
	if slices.ContainsFunc(r.findings(), r.needsJudgement) {
		result = verdict.None
	}
	if !r.isComplete() {
		result = max(result, r.onIncomplete())
	}
	return result
}

// lacksVerdictForIncompleteSearch reports whether --allow-incomplete would make the result a pass.
func (r *Result) lacksVerdictForIncompleteSearch() bool {
	hasOtherReason := r.Failures() != "" || r.IsInterrupted || slices.ContainsFunc(r.findings(), r.needsJudgement)
	return r.Verdict() == verdict.None && !hasOtherReason
}

// askForJudgement returns a note that asks the user to judge those of the findings that need it, or nil.
func (r *Result) askForJudgement(findings []*Finding) []string {
	var flags []string
	for _, f := range findings {
		if r.needsJudgement(f) {
			flags = appendNew(flags, "--accept "+f.ID)
		}
	}
	if flags == nil || slices.ContainsFunc(findings, r.fails) {
		return nil
	}
	request := "There is no verdict: a warning may hide damage, but a correct program can get it too. Judge it: " +
		"fix the program or, if it is correct, pass "
	if len(flags) > 1 {
		request = "There is no verdict: " + phrase.Count(len(flags), "warning") + " may hide damage, but a correct " +
			"program can get them too. Judge each: fix the program or, if it is correct, pass "
	}
	return []string{request + strings.Join(flags, " ") + "."}
}

// describeReplay returns a note that says what --replay has found, and what the search after it has, or nil.
func (r *Result) describeReplay() []string {
	if len(r.Reports) == 0 || r.Reports[0].Replay == nil || r.Failure != "" || r.IsInterrupted {
		return nil
	}
	report := r.Reports[0]
	ofReplay := r.countText(report.Findings[:report.NumReplayFindings])
	ofSearch := r.countText(report.Findings[report.NumReplayFindings:])
	note := fmt.Sprintf("The replay of %v found %s", report.Replay, cmp.Or(ofReplay, "nothing"))
	if report.EndsWithReplay() {
		return []string{note + ", so no search followed it."}
	}
	subject := "races"
	if report.Faults != nil {
		subject = "faults"
	}
	nothing := "nothing either"
	if ofReplay != "" {
		nothing = "nothing else"
	}
	return []string{note + ". The search for " + subject + " that followed it found " + cmp.Or(ofSearch, nothing) + "."}
}

func (r *Result) isComplete() bool {
	return r.Failure == "" && !r.IsInterrupted &&
		!slices.ContainsFunc(r.Reports, func(report *Report) bool { return !report.isComplete() })
}

// Failures says why there is no verdict, on the whole or on parts of a suite. It is "" if there is one.
func (r *Result) Failures() string {
	var texts, seen []string
	for _, report := range r.Reports {
		if report.Failure != "" && !slices.Contains(seen, report.Failure) {
			texts, seen = append(texts, report.name()+": "+report.Failure), append(seen, report.Failure)
		}
	}
	return strings.TrimSpace(strings.Join(append(texts, r.Failure), "\n"))
}

// notes returns those of all reports, each once, and those on the whole result.
func (r *Result) notes() []string {
	all := []string{}
	for _, report := range r.Reports {
		all = appendNew(all, report.Notes...)
	}
	return appendNew(all, slices.Concat(r.describeReplay(), r.Notes, r.askForJudgement(r.findings()))...)
}

func (r *Result) runs() (n int) {
	for _, report := range r.Reports {
		n += report.Runs
	}
	return n
}

// behaviours returns what each command has done in the first serial order that has it.
func (r *Result) behaviours() (all []Serial) {
	for _, report := range r.Reports {
		for _, s := range report.Serial {
			s.label = report.Label(s.Command)
			if !slices.ContainsFunc(all, func(other Serial) bool { return other.label == s.label }) {
				all = append(all, s)
			}
		}
	}
	return all
}

// ignoredIn returns what any of the searches has left out of the comparison, and a sentence for each reason.
func ignoredIn(reports ...*Report) (all, sentences []string) {
	for _, reason := range []outcome.Reason{outcome.Named, outcome.FromSequence, outcome.Varying, outcome.Timestamp} {
		start := len(all)
		for _, report := range reports {
			all = appendNew(all, report.Ignored[reason]...)
		}
		if names := all[start:]; len(names) > 0 {
			slices.Sort(names)
			sentences = append(sentences, string(reason)+": "+strings.Join(names, ", ")+".")
		}
	}
	return all, sentences
}

// appendNew appends the texts that a list does not have yet.
func appendNew(list []string, texts ...string) []string {
	for _, text := range texts {
		if !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	return list
}
