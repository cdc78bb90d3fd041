package participant

import (
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/mvcc"
)

// A forwarding keeps its transaction from garbage collection, so a split creates one only if a real
// decision is still to come (rules D8 and G2).
func TestSplitForwardsOnlyAwaitedDecisions(t *testing.T) {
	for _, test := range []struct {
		name string
		txn  *txn
		want bool
	}{
		{"heuristic commit", &txn{id: 1, phase: committed, heuristic: true}, true},
		{"ordinary commit", &txn{id: 1, phase: committed}, false},
		{"contradicted", &txn{id: 1, phase: committed, heuristic: true, contradicted: true}, false},
	} {
		var left, right Participant
		right.keys = *mvcc.New()
		right.keys.Install(right.keys.Ensure("k"), base.Version{TS: 2, Txn: 1}, 0)
		left.txns.Put(1, test.txn)
		left.trackSplitOff(&right)
		if got := left.forwardings.Get(1) != nil; got != test.want {
			t.Errorf("%s: has a forwarding: %v", test.name, got)
		}
	}
}
