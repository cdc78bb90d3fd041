package replication

import (
	"slices"

	"conclave/engine/internal/participant"
	"conclave/engine/internal/wal"
)

// The state machine is not read while transactions run, because the leader serves from a separate
// participant. Committed records are therefore queued, and applied in a batch when the queue is
// full or the state is needed. A batch lets the CPU prefetch the memory of all its keys together.

// maxBacklog is the maximum number of queued records.
const maxBacklog = 64

// enqueue queues a committed record. A record with many writes is applied at once: batching would
// gain nothing, and would charge its cost to a later, small transaction.
func (r *Replica) enqueue(rec wal.Record) {
	r.backlog = append(r.backlog, rec)
	if !r.Replaying && (len(r.backlog) >= maxBacklog || len(wal.WritesOf(rec)) >= maxBacklog) {
		// State applies the backlog.
		r.State()
	}
}

// State applies the backlog and returns the state machine, or nil if the replica is uninitialized.
func (r *Replica) State() *participant.Participant {
	if len(r.backlog) > 0 {
		for batch := range slices.Chunk(r.backlog, maxBacklog) {
			r.state.ApplyEntries(batch)
		}
		clear(r.backlog)
		r.backlog = r.backlog[:0]
	}
	return r.state
}
