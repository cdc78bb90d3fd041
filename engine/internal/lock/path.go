package lock

import (
	"slices"

	"conclave/engine/internal/base"
)

// Step is one edge of a probe's path: a transaction and the wait that leads to the next step.
type Step struct {
	Txn         base.TxnID
	Wait        uint64 // the number that the coordinator gave to this wait
	Coordinator base.NodeID
	Priority    base.Priority
}

// Path is a path in the wait-for graph. It is immutable once sent, so Extend makes a copy.
type Path []Step

// Extend returns a copy of the path with one more step.
func (p Path) Extend(s Step) Path { return slices.Concat(p, Path{s}) }

// Cycle returns the suffix of the path that starts at txn, and whether txn is on the path. If the
// last step waits for txn, that suffix is a wait-for cycle (rule L3 in protocol.md).
func (p Path) Cycle(txn base.TxnID) (Path, bool) {
	for i, s := range p {
		if s.Txn == txn {
			return p[i:], true
		}
	}
	return nil, false
}

// Victim returns the step with the lowest priority, and among those the youngest.
func (p Path) Victim(ages base.Ages) Step {
	victim := p[0]
	for _, s := range p[1:] {
		if s.Priority < victim.Priority ||
			s.Priority == victim.Priority && ages.IsOlder(victim.Txn, s.Txn) {
			victim = s
		}
	}
	return victim
}

// Txns returns the names of the transactions in the list format of base.Facts.
func (p Path) Txns() string {
	ids := make([]base.TxnID, len(p))
	for i, s := range p {
		ids[i] = s.Txn
	}
	return base.JoinNames(ids...)
}

// String returns "T5 → T3 → T9" if T5 waits for T3 and T3 waits for T9.
func (p Path) String() string { return base.ArrowChain(p.Txns()) }
