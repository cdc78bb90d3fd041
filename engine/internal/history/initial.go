package history

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
)

// AddInitialValues records base.InitialTxn, whose records a new cluster has applied without running
// it, so that the history has a writer for every version.
func (st *Store) AddInitialValues(records []*wal.Committed) {
	log := st.Begin(&txn.Txn{ID: base.InitialTxn})
	if log.IsRecorded() {
		t := log.txn()
		for _, rec := range records {
			for _, w := range rec.Writes {
				t.Ops = append(t.Ops, check.Op{Kind: check.Write, Key: w.Key, Value: w.Value.Data})
			}
			st.World.DecisionLog.AddCommitted(st.World.Shared.Directory.NodeOf(rec.Range), rec)
		}
	}
	st.End(&log, base.InitialTxn, check.Committed, base.InitialTS, 0)
}

// AddStagedWrite records the transaction of a write of LOGS. Its outcome is unknown, so both its
// commit and its loss are correct.
func (st *Store) AddStagedWrite(rec *wal.Committed) {
	log := st.Begin(&txn.Txn{ID: rec.Txn, Start: rec.StartTS})
	if log.IsRecorded() {
		t, w := log.txn(), rec.Writes[0]
		t.Ops = append(t.Ops, check.Op{Kind: check.Write, Key: w.Key, Value: w.Value.Data})
	}
	st.End(&log, rec.Txn, check.Unknown, 0, 0)
}
