package scriptrun

import (
	"fmt"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
)

func TestLimits(t *testing.T) {
	const (
		sums = "MSET bob 5 zoe 5 kim 1; INVARIANT m SUM KEYS bob zoe = 10; INVARIANT n SUM KEYS kim = 1\n"
		// hidden violates m, and no statement says so.
		hidden   = "KILL n1 AT decision.logged; MSET bob 1 zoe 1 => ERROR OUTCOME_UNKNOWN; RECOVER n1\n"
		expected = "MSET bob 1 zoe 1 => ERROR INVARIANT\n"
		// unended would be a write skew if a committed.
		unended = "a: BEGIN; GET zoe; PUT ann 0\nb: BEGIN; GET ann; PUT zoe 0; COMMIT\n"
	)
	for _, c := range []struct{ script, want string }{
		{sums + hidden, "2: invariant m does not hold"},
		{sums + hidden + "RESET; PUT a 1", "2: invariant m"},
		{sums + hidden + "PUT a 1; BACK", "2: invariant m"},
		{sums + hidden + "PUT kim 2 => ERROR INVARIANT", "2: invariant m"},
		{sums + expected + "MSET bob 5 zoe 5\n" + hidden, "4: invariant m"},
		{sums + hidden + "PUT bob 9", ""},
		{sums + hidden + "BACK 2", ""},
		{sums + expected + "PUT a 1", ""},
		{sums + expected + "MSET bob 5 zoe 5; BACK", ""},
		{sums + "AUTO OFF; MSET bob 1 zoe 1 => WAITING; AUTO ON; EXPECT ERROR INVARIANT", ""},
		{"INVARIANT m SUM KEYS bob = 1 => ERROR INVARIANT", ""},

		{unended + "CHECK", "3: a's transaction has written"},
		{unended + "CHECK; CHECK SERIALIZABLE; RESET", "3: a's transaction has written"},
		{strings.Replace(unended, "GET zoe", "SCAN", 1) + "CHECK", "3: a's transaction has written"},
		{unended, ""},
		{unended + "CHECK; a: ROLLBACK", ""},
		{unended + "AUTO OFF; a: COMMIT => WAITING; CHECK", ""},
		{"a: BEGIN; GET zoe; PUT ann 0\nb: GET ann; PUT kim 1; CHECK", ""},
		{"PUT zoe 1\na: BEGIN; GET zoe; PUT ann 0; CHECK", ""},
		{"a: BEGIN; GET zoe\nb: PUT zoe 1; CHECK", ""},
	} {
		limits := limitsOf(t, c.script)
		isRight := len(limits) == 0
		if c.want != "" {
			isRight = len(limits) == 1 && strings.HasPrefix(limits[0], c.want)
		}
		if !isRight {
			t.Errorf("%s\ngot %q, want %q", c.script, limits, c.want)
		}
	}
}

// limitsOf runs a script that must pass, and returns each limit with its line.
func limitsOf(t *testing.T, script string) (limits []string) {
	stmts, syntaxErrs := lang.ParseFile("t.kv", []byte(script))
	s, err := session.New(session.Config{Tooling: session.ToolingConfig{LeavesViolations: true}})
	if err != nil || syntaxErrs != nil {
		t.Fatal(err, syntaxErrs)
	}
	var tracker LimitTracker
	for _, st := range stmts {
		s.Stream(st, session.Place{File: "t.kv"}, func(res *session.Result) { tracker.OnResult(s, res) })
	}
	if s.End(); len(s.Failures()) > 0 {
		t.Errorf("%s\nfails: %v", script, s.Failures())
	}
	for _, placed := range tracker.Limits() {
		limits = append(limits, fmt.Sprintf("%d: %s", placed.Line, placed.Message()))
	}
	return limits
}
