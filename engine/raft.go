package engine

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/fault"
	"conclave/engine/internal/inspect"
	"conclave/engine/tooling"
	"conclave/engine/view"
)

// RaftView describes the Raft group of a range, with the log and the timer of each replica.
// [view.Raft] has the fields.
type RaftView = view.Raft

// RaftViews returns the Raft group of the range that contains key, or all groups for "". Each log
// is limited to its last entries. Unreplicated ranges are omitted.
func (c *Cluster) RaftViews(key string, entries int) []RaftView {
	defer lock(c).Unlock()
	return inspect.Raft(schedOf(c), key, entries)
}

// NextEventAt returns the virtual time of the next event or timer, or Never if there is none.
func (c *Cluster) NextEventAt() int64 {
	defer lock(c).Unlock()
	return int64(inspect.NextEventAt(schedOf(c)))
}

// StageLogs implements LOGS: it gives each replica of a new cluster with one range, in node order,
// a log. The keys and values must be valid.
func (t Tooling) StageLogs(logs [][]tooling.StagedEntry) error {
	c := t.cluster
	defer lock(c).Unlock()
	if stateOf(c).dir != nil {
		return view.Errorf(view.ErrUnsupported,
			"LOGS would replace the logs of the data folder. It works without --data.")
	}
	return fault.StageLogs(schedOf(c), clientsOf(c), logs)
}

// IsStagedWrite reports whether a transaction is a write of LOGS, which no client has run.
func (t Tooling) IsStagedWrite(txn uint64) bool {
	defer lock(t.cluster).Unlock()
	return clientsOf(t.cluster).IsStagedWrite(base.TxnID(txn))
}

// IsClockHeld reports whether LOGS has staged an exercise that no statement has begun to answer.
// Time should then pass only when the user asks for that.
func (t Tooling) IsClockHeld() bool {
	defer lock(t.cluster).Unlock()
	return worldOf(t.cluster).IsClockHeld && !schedOf(t.cluster).WaitsForEvents()
}
