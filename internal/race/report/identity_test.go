package report

import (
	"strings"
	"testing"

	"conclave/explain/verdict"
	"conclave/internal/race/search"
)

const withdraw = "./races withdraw 60"

func newFinding(command string, cause []string, details ...string) *Finding {
	f := &Finding{Kind: Race, Schedule: search.Serial(0, 1)}
	f.Details = details
	f.Identify(&Report{Commands: []string{command, command}}, cause)
	return f
}

// Users keep IDs in race.toml. This one is from the first release that had them.
func TestStoredIDs(t *testing.T) {
	const stored = "race-eed5b774"
	spaced := strings.ReplaceAll(withdraw, " ", "  ")
	cause := []string{AnswerOf(withdraw)}
	views, credits := newFinding(withdraw, cause, "views"), newFinding(withdraw, cause, "credits")
	both, more := newFinding(withdraw, cause, "credits", "views"), newFinding(withdraw, append(cause, "t.n"))
	withSpaces := newFinding(spaced, []string{AnswerOf(spaced)})
	inRows := func(f Finding, rows ...string) *Finding {
		f.Rows = rows
		f.Identify(f.in, cause)
		return &f
	}
	first, second := inRows(*both, "t 1"), inRows(*both, "t 2")
	for _, c := range []struct {
		name, accepted string
		findings       []*Finding
		fails          bool
		note           string
	}{
		{"no details", stored, []*Finding{newFinding(withdraw, cause)}, false, ""},
		{"more spaces", stored, []*Finding{withSpaces}, false, ""},
		{"stored without its field", stored, []*Finding{views}, true, "matches no finding"},
		{"a further column", stored, []*Finding{more}, true, "matches no finding"},
		{"stored without its row", "race-3c7dd069", []*Finding{first}, false, "Replace it with " + first.ID},
		{"stored without two rows", both.ID, []*Finding{first, second}, true, "accept " + first.ID + ", " + second.ID},
		{"stored with its row", "race-80367125", []*Finding{first}, false, ""},
		{"another row", first.ID, []*Finding{second}, true, "matches no finding"},
		{"a second bug", views.ID, []*Finding{views, credits}, true, ""},
		{"a second field", views.ID, []*Finding{both}, true, "matches no finding"},
	} {
		r := Result{Accept: []string{c.accepted}, Reports: []*Report{{Findings: c.findings}}}
		r.MatchAcceptedIDs()
		notes := strings.Join(r.Notes, " ")
		if fails := r.Verdict() == verdict.Fail; fails != c.fails || !strings.Contains(notes, c.note) || (notes == "") != (c.note == "") {
			t.Errorf("%s: fails is %t, with the notes %q", c.name, fails, notes)
		}
	}
}
