package history

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/diagnose"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
)

// The history of a cluster that was recovered from its data folder starts from the recovered
// data. The checker treats it like a partial history, whose reads may return earlier versions. But
// it is complete as far as this run goes, so invariants can be set.

// StartAfter makes the history start after the given timestamp and transaction, which are the last
// ones of the earlier runs. It must be called before recording is enabled.
func (st *Store) StartAfter(ts base.TS, id base.TxnID) { st.recoveredTS, st.recoveredTxn = ts, id }

// hasPriorVersions reports whether versions may exist that no recorded transaction wrote.
func (st *Store) hasPriorVersions() bool { return st.recorder.partial || st.recoveredTxn > 0 }

// addRecoveredPrepares adds the PREPARED records of the recovered transactions that a client has
// yet to decide. They hold the writes that a COMMIT PREPARED installs.
func (st *Store) addRecoveredPrepares() {
	for _, d := range st.World.Shared.Directory.All() {
		if p := st.World.CommittedState(d.ID); p != nil {
			for _, rec := range p.PreparedRecords() {
				st.World.DecisionLog.AddCommitted(p.Node, rec)
			}
		}
	}
}

// checkRecoveredReadable returns an error if addRecoveredVersions would miss a range.
func (st *Store) checkRecoveredReadable() error {
	for _, d := range st.World.Shared.Directory.All() {
		if st.recoveredTxn > 0 && st.World.CommittedState(d.ID) == nil {
			e := view.Errorf(view.ErrUnavailable,
				"an invariant starts from the recovered data, and %v is down.", st.World.Name(d.Node))
			return diagnose.Explain(st.World, e, repair.Down, repair.Need{Ranges: diagnose.RangeNames(d.ID)})
		}
	}
	return nil
}

// addRecoveredVersions gives a new monitor the versions from the earlier runs. Garbage collection
// has removed only those that this run has overwritten.
func (st *Store) addRecoveredVersions(m *check.Monitor) {
	if st.recoveredTxn == 0 {
		return
	}
	for _, d := range st.World.Shared.Directory.All() {
		st.World.CommittedState(d.ID).Versions(d.Span, func(key string, v base.Version) {
			if v.TS <= st.recoveredTS {
				// The versions of a key come in order.
				m.AddRecoveredWrite(uint64(v.Txn), uint64(v.TS), key, v.Value.Data, v.Value.Tombstone)
			}
		})
	}
}
