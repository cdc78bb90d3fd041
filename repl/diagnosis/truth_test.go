package diagnosis_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/explain/txntrace"
)

// This file compares an account with STATUS, and checks the form of the text of WHY.

var nodeName = regexp.MustCompile(`\bn[0-9]+\b`)

func nodesIn(text string) []string { return nodeName.FindAllString(text, -1) }

// problemsOf returns what is wrong with an observed account.
func problemsOf(o observation, at moment) (problems []string) {
	addf := func(format string, args ...any) { problems = append(problems, fmt.Sprintf(format, args...)) }
	a := o.account
	if n := len(strings.Fields(o.why)); n >= 160 && strings.HasPrefix(o.why, a.Summary) {
		addf("WHY has %d words", n)
	}
	if strings.ContainsAny(o.why, "{}%\x00") || strings.Contains(o.why, "  ") || strings.Contains(o.why, " .") {
		addf("the text is malformed")
	}
	if !strings.HasSuffix(a.Rule, ").") {
		addf("the rule has no textbook name")
	}
	if isBad := a.State != txntrace.Committed && a.State != txntrace.Committing && a.State != txntrace.Open; isBad &&
		!strings.Contains(a.Summary, "because") {
		addf("the first sentence gives no cause")
	}
	// In a pause, STATUS also counts a no vote that is in flight, and a participant's unsynced record.
	isUndecided := a.State == txntrace.Committing || a.State == txntrace.InDoubt || a.State == txntrace.Unknown
	// STATUS also combines logs that no single node can read. WHY must then say so.
	isDisclosed := a.State == txntrace.Unknown && strings.Contains(o.why, "STATUS already says "+o.outcome)
	if !slices.Contains(statesFor(o.outcome), a.State) && !(at == afterFaults && isUndecided) && !isDisclosed {
		addf("the cluster says %q, and the account's state is %d", o.outcome, a.State)
	}
	// After a heuristic decision, no node may be left that asks for the real one.
	if at == afterRepair && !a.IsSettled && !strings.Contains(a.Text(), "An operator") {
		addf("the account is not settled")
	}
	if o.untruth != nil {
		addf("%v", o.untruth)
	}
	return problems
}

// statesFor returns the states that an account may have for what STATUS and the participants show. STATUS
// reads only the logs of running nodes, and ignores heuristic decisions.
func statesFor(outcome string) []txntrace.State {
	status, _, _ := strings.Cut(outcome, ",")
	switch status {
	case "split":
		return []txntrace.State{txntrace.Split}
	case view.OutcomeCommitted:
		return []txntrace.State{txntrace.Committed, txntrace.Split}
	case view.OutcomeAborted:
		return []txntrace.State{txntrace.Aborted, txntrace.Split}
	}
	return []txntrace.State{
		txntrace.Unknown, txntrace.Open, txntrace.Committing, txntrace.InDoubt, txntrace.Committed, txntrace.Aborted, txntrace.Split,
	}
}
