package replication

import (
	"conclave/engine/internal/participant"
	"conclave/engine/internal/wal"
)

// ApplyWholeLog returns the state that a replayed replica reaches once every entry of its log is
// committed, as happens when the only voter of a group restarts. It returns nil if the replica is
// uninitialized. The replica must not be used afterwards.
func (r *Replica) ApplyWholeLog() *participant.Participant {
	if r.state == nil {
		return nil
	}
	applied, _ := r.Raft.Committed()
	for _, e := range r.Raft.Log().Entries {
		if e.Index <= applied.Index {
			continue
		}
		switch rec := e.Record.(type) {
		case *wal.NoOp, *wal.Members:
		case *wal.Split:
			r.state.Split(rec)
		default:
			r.state.Replay(rec)
		}
	}
	return r.state
}
