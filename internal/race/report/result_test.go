package report

import (
	"strings"
	"testing"

	"conclave/explain/verdict"
	"conclave/internal/race/gate"
	"conclave/internal/race/outcome"
	"conclave/internal/race/search"
)

// newWarning returns a warning of a complete search.
func newWarning(kind Kind, schedule string, words ...string) *Finding {
	f := &Finding{Kind: kind, Cause: &gate.Statement{Err: &gate.Error{Code: "40001"}}}
	f.Opaque.Table = &outcome.Table{Name: "t"}
	f.Schedule, _ = search.Parse(schedule)
	f.Words = words
	in := &Report{Commands: []string{"x", "x"}, Races: &Search{IsFinished: true}, Findings: []*Finding{f}}
	f.Identify(in, nil)
	return f
}

func TestVerdictOnWarnings(t *testing.T) {
	const race, fault = "A1,B,A", "A:unknown-committed@1"
	for want, warnings := range map[verdict.Verdict][]*Finding{
		verdict.Pass: {newWarning(Conflict, race), newWarning(Error, race), newWarning(Answer, race)},
		verdict.None: {
			newWarning(Partial, fault), newWarning(Overwrite, race), newWarning(Overwrite, fault),
			newWarning(Queue, race), newWarning(Order, race), newWarning(Answer, fault, "taken"),
		},
	} {
		for _, f := range warnings {
			for _, c := range []struct {
				policy Policy
				want   verdict.Verdict
			}{
				{Policy{}, want},
				{Policy{AllowsIncomplete: true}, want},
				{Policy{FailOn: []string{incomplete}}, want},
				{Policy{Accept: []string{f.ID}}, verdict.Pass},
				{Policy{Strict: true}, verdict.Fail},
				{Policy{FailOn: []string{string(f.Kind)}}, verdict.Fail},
			} {
				r := &Result{Policy: c.policy, Reports: []*Report{f.in}}
				text := r.Text(200, nil)
				lacksVerdict := c.want == verdict.None
				asks := strings.Contains(text, "if it is correct, pass --accept "+f.ID)
				isError := strings.Contains(string(r.JUnit()), "<error ")
				if r.Verdict() != c.want || asks != lacksVerdict || isError != lacksVerdict || strings.Contains(text, "--allow") {
					t.Errorf("%s with %+v: got the exit code %d and\n%s%s", f.ID, c.policy, r.Verdict().ExitCode(), text, r.JUnit())
				}
			}
		}
	}
}

// An ID without words has covered each answer of a second call. The report shows each of them in full.
func TestTwoAnswersOfASecondCall(t *testing.T) {
	yours, taken := newWarning(Answer, "A:unknown-committed@1", "yours"), newWarning(Answer, "A:unknown-committed@2", "taken")
	if causes := groupByCause([]*Finding{yours, taken}); len(causes) != 2 {
		t.Errorf("got %d causes", len(causes))
	}
	for id, want := range map[string]verdict.Verdict{yours.ID: verdict.None, yours.broadID: verdict.Pass} {
		r := &Result{Accept: []string{id}, Reports: []*Report{yours.in, taken.in}}
		if r.MatchAcceptedIDs(); r.Verdict() != want {
			t.Errorf("%s: got the exit code %d", id, r.Verdict().ExitCode())
		}
	}
}
