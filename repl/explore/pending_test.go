package explore

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"conclave/engine"
)

func mustRead(t *testing.T, script string) *Program {
	t.Helper()
	p, errs := Read("x.kv", []byte(script))
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	return p
}

// observeReduction explores a script, and returns the distinct descriptions of the states in which the
// search looks for an independent transition. found says whether there is one.
func observeReduction(t *testing.T, script string, o Options, describe func(run *runner, found bool) string) string {
	o.States, o.NoReduction = 400, true
	s, err := mustRead(t, script).search(o)
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	var mu sync.Mutex
	s.findIndependent = func(run *runner) (transition, bool) {
		tr, found := run.findIndependent()
		mu.Lock()
		defer mu.Unlock()
		seen[describe(run, found)] = true
		return tr, found
	}
	s.run()
	return strings.Join(slices.Sorted(maps.Keys(seen)), "; ")
}

// A later statement belongs to the open transaction only up to its end, and allocates a timestamp
// if it begins one.
func TestSummaryOfLaterStatements(t *testing.T) {
	for script, want := range map[string]string{
		"GET a; COMMIT":               "a own",
		"GET a; COMMIT; GET b":        "a own, b new, draws",
		"GET a; ROLLBACK; PUT b 1":    "a own, b new, draws, cancels",
		"COMMIT; BEGIN":               "draws",
		"COMMIT; BEGIN; GET a":        "a new, draws",
		"COMMIT; GET b; BEGIN; GET a": "b new, a new, draws",
	} {
		got := observeReduction(t, "bob: GET z\nann: BEGIN; "+script+"\n", Options{}, func(run *runner, _ bool) string {
			bob, ann := &run.threads[0], &run.threads[1]
			if bob.next == 0 || ann.next != 1 || !ann.open {
				return ""
			}
			var parts []string
			p := run.pendingInput()
			for _, c := range p.Claims {
				parts = append(parts, c.From+map[uint64]string{0: " new", run.txnOf(1): " own"}[c.Txn])
				if c.Client != 1 {
					t.Errorf("%+v", c)
				}
			}
			if p.Draws {
				parts = append(parts, "draws")
			}
			if p.Fickle {
				parts = append(parts, "cancels")
			}
			return strings.Join(parts, ", ")
		})
		if got != "; "+want {
			t.Errorf("%s: got %q, want %q", script, got, want)
		}
	}
}

// Nothing is independent while two crashes are left, or a statement can be cancelled.
func TestStatesWithoutReduction(t *testing.T) {
	got := observeReduction(t, "ann: BEGIN; PUT a 1; PUT z 1; COMMIT\nbob: GET b\n", Options{Crashes: 2},
		func(run *runner, found bool) string {
			if !found {
				return ""
			}
			return fmt.Sprint(run.used.crashes > 0, " victim=", run.pendingInput().Victim != "")
		})
	if strings.Contains(got, "false victim") || !strings.Contains(got, "true victim=true") {
		t.Errorf("with two crashes: %s", got)
	}

	got = observeReduction(t, "ann: BEGIN; GET a; GET z; ROLLBACK\nbob: PUT b 1\n", Options{},
		func(run *runner, found bool) string {
			ann := &run.threads[0]
			if want := ann.next == 2 || ann.next == 3 && ann.busy; run.mayCancel() != want || want && found {
				return fmt.Sprintf("wrong before statement %d, busy: %v", ann.next, ann.busy)
			}
			return fmt.Sprint(run.mayCancel())
		})
	if got != "false; true" {
		t.Errorf("with a ROLLBACK: %s", got)
	}
}

func TestWhichStatementsMayBeIndependent(t *testing.T) {
	for text, want := range map[string]engine.OpKind{
		"GET a": engine.OpGet, "PUT a 1": engine.OpPut, "COMMIT": engine.OpCommit, "BEGIN": 0, "ROLLBACK": 0,
	} {
		st := &mustRead(t, "ann: "+text+"\nbob: GET b\n").threads[0].stmts[0]
		if st.mayBeIndependent != (want != 0) || want != 0 && st.op.Kind != want {
			t.Errorf("%s: %+v", text, st.footprint)
		}
	}
}
