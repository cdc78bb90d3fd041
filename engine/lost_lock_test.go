package engine

import (
	"errors"
	"strings"
	"testing"
)

func TestLostLockNamesOnlyTrueCauses(t *testing.T) {
	move := func(h *harness) { h.must(h.MoveReplica("a", "n1", "n4")) }
	lead := func(h *harness) { h.must(h.Lead("a", "n2")) }
	restart := func(node string) func(*harness) {
		return func(h *harness) { h.must(errors.Join(h.Kill(node), h.Recover(node))) }
	}
	for name, test := range map[string]struct {
		replicas              int
		beforeLock, afterLock func(*harness)
		want                  string
	}{
		"move":               {1, nil, move, "its range r1 was moved"},
		"move of a leader":   {3, nil, move, "its range r1 was moved"},
		"restart":            {1, nil, restart("n1"), "the node restarted or released it."},
		"restart after move": {1, move, restart("n4"), "the node restarted"},
		"leader after move":  {3, move, lead, "the leader changed"},
	} {
		for _, locksAgain := range []bool{false, true} {
			h := newHarness(t, Options{Nodes: 4, Replicas: test.replicas})
			x := h.begin(TxnOptions{Node: "n3", Isolation: ReadCommitted})
			if test.beforeLock != nil {
				test.beforeLock(h)
			}
			h.must(x.LockFor("a", Shared, 0))
			test.afterLock(h)
			var err error
			if locksAgain {
				err = x.Lock("a")
			} else {
				h.must(x.Put("b", "1"))
				_, err = x.Commit()
			}
			if !errors.Is(err, ErrConflict) || !strings.Contains(err.Error(), test.want) {
				t.Errorf("%s (locks again: %t): got %v, want %q", name, locksAgain, err, test.want)
			}
		}
	}
}
