package explore

import (
	"strings"
	"testing"
)

// With Options.Expect, a result that breaks an expectation in some order is a violation, and the
// counterexample fails on that expectation.
func TestFailedExpectations(t *testing.T) {
	for _, c := range []struct {
		script, want string
		o            Options
	}{
		{"PUT zoe 1\nalice: PUT zoe 2\ncarol: GET zoe => 2", "x.kv:3: expected 2", Options{}},
		{"PUT zoe 1\nalice: PUT zoe 2\nGET zoe => 1", "x.kv:3: expected 1, but GET zoe", Options{}},
		{"alice: PUT bob 2\nPUT zoe 1\nSAY done\nEXPECT NIL", "x.kv:2: expected NIL", Options{}},
		{"PUT a 1; GET a => 2\nalice: GET a", "x.kv:1: expected 2", Options{}},
		{transfer + "alice: EXPECT COMMITTED", "x.kv:2: expected COMMITTED", Options{Crashes: 1}},
		{transfer + "alice: EXPECT PHASES 1", "x.kv:2: expected PHASES 1", Options{}},
		{"alice: BEGIN; LOCK a\ncarol: PUT a 1 => OK", "x.kv:2: expected OK", Options{}},
		// The counterexample must get past a RECOVER that fails in this order.
		{"alice: PUT a 1\ncarol: RECOVER n1; GET a => 1", "x.kv:2: expected 1", Options{}},
		// The expectation of a resumed statement is that of its final result.
		{"alice: PUT a 1\ncarol: GET a => WAITING\ncarol: EXPECT 1", "x.kv:2: expected 1", Options{}},
	} {
		r := mustExplore(t, c.script, c.o)
		if r.Wrong != "" || !strings.Contains(r.Text(), "Ignored: ") {
			t.Errorf("without Expect:\n%s", r.Text())
		}
		c.o.Expect = true
		for _, c.o.NoReduction = range []bool{false, true} {
			r := mustExplore(t, c.script, c.o)
			failure := firstFailure(t, r.Script, nil)
			_, text, _ := strings.Cut(c.want, ": ")
			if !strings.HasPrefix(r.Wrong, c.want) || !strings.Contains(failure, "EXPECTATION: "+text) {
				t.Errorf("%s\n%s\nThe counterexample fails with %q", c.script, r.Text(), failure)
			}
		}
	}
}

func TestExpectationsThatHold(t *testing.T) {
	const script = `PUT zoe 1 => OK
		alice: BEGIN; PUT zoe 2; COMMIT => COMMITTED
		carol: GET zoe => 1 | 2
		carol: GET zoe => WAITING
		carol: LOCKS => ROWS 7
		STEP => ERROR LIMIT`
	r := mustExplore(t, script, Options{Expect: true})
	text := strings.Join(strings.Fields(r.Text()), " ")
	if !r.Whole || !strings.Contains(text, "every order: 3 expectations (=>). Not checked: 3 more") {
		t.Error(r.Text())
	}
	if text := mustExplore(t, transfer, Options{}).Text(); strings.Contains(text, "expectation") {
		t.Errorf("the script has no expectation:\n%s", text)
	}
}
