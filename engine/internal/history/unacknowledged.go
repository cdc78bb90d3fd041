package history

import (
	"slices"

	"conclave/engine/internal/base"
)

// A client learns of a violated invariant with the acknowledgement of its commit. This file checks
// the commits that get none: those with an unknown outcome, partial commits, and heuristic ones.

// uncheckedCommit is a transaction with the timestamp of its latest committed writes.
type uncheckedCommit struct {
	id base.TxnID
	ts base.TS
}

func (inv *invariants) removeUnchecked(id base.TxnID) {
	// The commit is usually the latest, so the search runs backwards.
	for i, commit := range slices.Backward(inv.unchecked) {
		if commit.id == id {
			inv.unchecked = slices.Delete(inv.unchecked, i, i+1)
			return
		}
	}
}

// checkUnacknowledged checks the commits that have ended without an acknowledgement, and keeps the
// first violation for TakeUnreportedViolation. Invariants must be set.
func (st *Store) checkUnacknowledged() {
	st.catchUp()
	inv := st.invariants
	inv.unchecked = slices.DeleteFunc(inv.unchecked, func(commit uncheckedCommit) bool {
		// The client may yet get its reply, or an operator may yet commit the other participants.
		if st.IsOpen(commit.id) || len(inv.prepared[commit.id]) > 0 {
			return false
		}
		for _, monitor := range inv.monitors {
			id, ts := uint64(commit.id), uint64(commit.ts)
			if st.unreported == nil && ts > monitor.Since && monitor.WasWrittenBy(id, ts) {
				st.unreported = checkMonitor(monitor, commit.id, commit.ts)
			}
		}
		return true
	})
}

// TakeUnreportedViolation returns ErrInvariant if, since the last call, a commit has left an
// invariant violated and its client was not told.
func (st *Store) TakeUnreportedViolation() error {
	if st.invariants != nil {
		st.checkUnacknowledged()
	}
	err := st.unreported
	st.unreported = nil
	return err
}
