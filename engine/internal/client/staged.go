package client

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/wal"
)

// StageWrite returns the record of a write that LOGS puts into Raft logs. The write is a
// transaction of its own, whose client has had no answer: it commits if Raft commits its entry.
func (c *Clients) StageWrite(
	id base.RangeID, coordinator base.NodeID, w base.Write,
) *wal.Committed {
	oracle := c.sched.World.Shared.Oracle
	nextTS := func() base.TS {
		if oracle.Source != nil {
			return oracle.NextOn(coordinator).TS
		}
		return oracle.Next().TS
	}
	c.lastID++
	c.lastStagedID = c.lastID
	rec := &wal.Committed{
		Range: id, Txn: c.lastID, StartTS: nextTS(), CommitTS: nextTS(), Coordinator: coordinator,
		OnePhase: true, Writes: []base.Write{w},
	}
	c.History.AddStagedWrite(rec)
	return rec
}

// IsStagedWrite reports whether StageWrite has created a transaction.
func (c *Clients) IsStagedWrite(id base.TxnID) bool { return id != 0 && id <= c.lastStagedID }
