package advisory

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
)

// Waiter is a session with a blocked statement.
type Waiter struct {
	Locks *Locks
	Txn   uint64 // its open transaction, or 0
	Wait  engine.Wait
	// IsInSideTxn is set if the wait is that of a side transaction, such as the draw from a sequence. The
	// engine does not know that Txn waits with it.
	IsInSideTxn bool
}

// FindVictim returns the index of the last waiter that is in a cycle through a lock of session
// scope or a side transaction, or -1. The engine breaks all other cycles.
func FindVictim(waiters []Waiter) int {
	for i := range slices.Backward(waiters) {
		if IsDeadlocked(waiters, i) {
			return i
		}
	}
	return -1
}

// IsDeadlocked searches the wait-for graph for a path from start to itself with an edge that is hidden
// from the engine: one to a holder, or from a side transaction.
func IsDeadlocked(waiters []Waiter, start int) bool {
	type step struct {
		waiter   int
		isHidden bool
	}
	seen := map[step]bool{}
	for open := []step{{start, false}}; len(open) > 0; open = open[1:] {
		from := &waiters[open[0].waiter]
		for i := range waiters {
			byHolder := waiters[i].blocksWithHolder(from)
			if i == open[0].waiter || !byHolder && !waiters[i].blocksWithTxn(from) {
				continue
			}
			next := step{i, open[0].isHidden || byHolder || from.IsInSideTxn}
			if next == (step{start, true}) {
				return true
			}
			if !seen[next] {
				seen[next], open = true, append(open, next)
			}
		}
	}
	return false
}

func (w *Waiter) blocksWithTxn(other *Waiter) bool {
	return other.Wait.Reason == view.WaitLock && w.Txn != 0 && other.Wait.Txn == w.Txn
}

// blocksWithHolder reports whether other waits for a key that w has locked for its session. The
// engine names only one of those who share a lock, so this goes by the key.
func (w *Waiter) blocksWithHolder(other *Waiter) bool {
	if other.Wait.Reason != view.WaitLock {
		return false
	}
	l := w.Locks.held[other.Wait.Key]
	return l != nil && l.mode != 0 || slices.Contains(w.Locks.Holders(), other.Wait.Txn)
}

// ErrDeadlock returns the error of a victim.
func ErrDeadlock() error {
	return view.Errorf(engine.ErrDeadlock,
		"sessions wait for each other's advisory locks, table locks, sequences or child rows.")
}
