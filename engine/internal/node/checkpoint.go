package node

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/replication"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// A checkpoint (rule W5 in protocol.md) captures the state produced by all records up to some
// LSN. Records appended while it is in progress stay in the WAL. If syncs take time, its steps are
// separate events. The node may crash between any two of them, and always recovers to the same
// state. With syncs of 5 ms:
//
//	  0 ms   written to a temporary file   recovery ignores the file and reads the WAL
//	  5 ms   synced                        likewise
//	 10 ms   renamed                       recovery reads it and skips the records it covers
//	 15 ms   WAL truncated
//
// The rename and the truncation each take as long as a sync, because on a real disk each needs a
// sync of the directory.

// checkpointState is the state of the checkpoint in progress.
type checkpointState struct {
	*wal.Checkpoint         // nil if there is none
	lastTS          base.TS // the oracle's last timestamp when it started
	unsynced        bool    // it is waiting for a sync that starts after it was written
	step            uint64  // numbers the scheduled steps, across checkpoints
	deferred        bool    // a checkpoint starts when the paused step finishes
	// followsSync means that a sync from before the checkpoint is in flight, so that it needs two.
	followsSync bool
}

// checkpointDue reports whether the WAL is larger than both 4 MiB and the last checkpoint (rule
// G3). It is called after every step.
func (n *Node) checkpointDue() bool { return n.log != nil && n.log.Size() > n.checkpointSize }

// maybeCheckpoint starts an automatic checkpoint if it can. If it cannot, the checkpoint is still
// due after the next step. foreground is true if a statement waits for it.
func (n *Node) maybeCheckpoint(foreground bool) {
	blocked := n.State != Up || n.world.exec.paused || n.world.Shared.Settings.NoCheckpoint
	if !blocked && n.checkpoint.Checkpoint == nil && n.disk.Mode() == sim.DiskOK {
		n.world.runExternal(func() { n.beginCheckpoint(foreground) })
	}
}

// Checkpoint starts a checkpoint of the node, abandoning any that is in progress. If a breakpoint
// has paused a step of this node, its memory is ahead of its WAL, so the checkpoint starts when
// that step finishes.
func (n *Node) Checkpoint() {
	w := n.world
	begin := func() { n.beginCheckpoint(true) }
	if w.exec.hasFrameOn(n) {
		w.exec.runLast(n, begin)
		n.checkpoint.deferred = true
		return
	}
	w.runExternal(begin)
}

// Checkpointing reports whether a checkpoint is in progress or waiting for a paused step.
func (n *Node) Checkpointing() bool {
	return n.checkpoint.deferred || n.checkpoint.Checkpoint != nil
}

// beginCheckpoint writes the current state to a temporary file. If the disk rejects the write,
// nothing changes. foreground is true if a statement waits for the checkpoint.
func (n *Node) beginCheckpoint(foreground bool) {
	n.checkpoint.deferred = false
	if n.checkpoint.Checkpoint != nil {
		n.checkpoint.Abandon()
		n.checkpoint = checkpointState{step: n.checkpoint.step + 1}
	}
	c, err := n.writeCheckpoint()
	if err != nil {
		n.Trace(effect.CheckpointFailed, base.Facts{})
		return
	}
	n.checkpoint = checkpointState{
		Checkpoint: c, lastTS: n.world.Shared.Oracle.Last(), unsynced: true, step: n.checkpoint.step,
		followsSync: n.syncing,
	}
	n.traceCheckpoint(view.CheckpointWritten)
	n.foregroundSync = n.foregroundSync || foreground
	n.maybeSync()
}

// checkpointSynced is called after every sync, including one that started before the checkpoint was
// written and does not cover it.
func (n *Node) checkpointSynced() {
	n.checkpoint.followsSync = false
	if n.checkpoint.unsynced && n.checkpoint.Synced() {
		n.checkpoint.unsynced = false
		n.traceCheckpoint(view.CheckpointSynced)
		n.scheduleCheckpointStep()
	}
}

// scheduleCheckpointStep runs the next step of the checkpoint after the sync latency, or at once if
// that is zero.
func (n *Node) scheduleCheckpointStep() {
	n.checkpoint.step++
	if d := n.world.Shared.Settings.Sync; d > 0 {
		n.world.Sim.ScheduleCheckpointStep(n.ID, n.checkpoint.step, d, n.world.exec.priority.Background)
		return
	}
	n.runCheckpointStep(n.checkpoint.step)
}

// runCheckpointStep performs the rename or, the next time, the WAL truncation. It ignores the steps
// of an abandoned checkpoint.
func (n *Node) runCheckpointStep(step uint64) {
	cp := &n.checkpoint
	switch {
	// The step belongs to a checkpoint that was abandoned.
	case step != cp.step:
	// Advance reports whether it took the last step, the truncation.
	case cp.Advance():
		n.traceCheckpoint(view.CheckpointLogTruncated)
		cp.Checkpoint = nil
		n.checkpointSize = max(n.world.minCheckpointSize(), n.log.CheckpointSize())
		n.world.Counters.Checkpoints++
		n.flushFiles()
	default:
		n.lastCheckpointTS = cp.lastTS
		n.traceCheckpoint(view.CheckpointRenamed)
		n.scheduleCheckpointStep()
	}
}

func (n *Node) traceCheckpoint(step string) {
	n.Trace(effect.Checkpointed, base.Facts{Count: uint64(n.checkpoint.LSN()), Status: step})
}

// LastCheckpointTS returns the oracle's last timestamp at the start of the latest checkpoint, or 0
// if there has been none.
func (n *Node) LastCheckpointTS() base.TS { return n.lastCheckpointTS }

// writeCheckpoint streams the state to a temporary file through a reused buffer. Encoding it in one
// piece would account for a third of all allocation in a transaction workload.
func (n *Node) writeCheckpoint() (*wal.Checkpoint, error) {
	c, err := n.log.BeginCheckpoint()
	if err != nil {
		return nil, err
	}
	write := func(b []byte) []byte {
		if err == nil {
			err = c.Write(b)
		}
		return b[:0]
	}
	rest := n.appendState(n.world.memory.checkpoint[:0], write)
	// A large prepared transaction is encoded in one piece. Do not keep a buffer of that size.
	if rest = write(rest); cap(rest) <= 4<<20 {
		n.world.memory.checkpoint = rest
	}
	if err == nil {
		err = c.Finish()
	}
	return c, err
}

// appendState appends the canonical encoding of everything that must survive a crash: the
// incarnation, the prepared transactions, the coordinators' last records of the transactions
// without END, the participants and the Raft replicas.
func (n *Node) appendState(b []byte, flush codec.Flusher) []byte {
	state := durableState{node: n, incarnation: n.incarnation}
	for _, h := range n.participants {
		state.participants = append(state.participants, h.participant)
	}
	for _, h := range n.replicas {
		h.replica.Raft.Compact()
		state.replicas = append(state.replicas, h.replica)
	}
	for _, h := range n.coordinatorHosts() {
		if h.coordinator.DelegatedToAnchor() ||
			(mutant.Active(mutant.CheckpointOmitsUnsynced) && !h.coordinator.IsRetransmitting()) {
			continue
		}
		if rec := h.coordinator.BasicRecord(); rec != nil {
			state.basic.apply(rec)
		} else if h.coordinator.IsDecided() { // even if not durable: the checkpoint replaces its record
			state.decisions = append(state.decisions, h.coordinator.Decision())
		} else if rec := h.coordinator.PreparedRecord(); rec != nil {
			state.prepared = append(state.prepared, rec)
		}
	}
	return state.encode(b, flush)
}

// The flags in the header of a checkpoint.
const (
	// hasTxnRecords is set if each unreplicated range is followed by its transaction records, which
	// only Percolator gives such a range.
	hasTxnRecords = 1 << 62
	// hasBasicTxns is set if the header is followed by PREPARING and ABORT records.
	hasBasicTxns = 1 << 61
)

// encode appends the encoding that decode reads.
func (s *durableState) encode(b []byte, flush codec.Flusher) []byte {
	b = s.prepared.encode(b)
	// The header packs the number of replicas into the high 32 bits, and the incarnation below.
	head := uint64(len(s.replicas))<<32 | uint64(s.incarnation)
	appendRange := (*participant.Participant).AppendDurable
	if slices.ContainsFunc(s.participants, (*participant.Participant).HasTxnRecords) {
		head |= hasTxnRecords
		appendRange = (*participant.Participant).AppendSnapshot
	}
	if len(s.basic) == 0 {
		b = codec.AppendUint(b, head)
	} else {
		b = s.basic.encode(codec.AppendUint(b, head|hasBasicTxns))
	}
	for _, replica := range s.replicas {
		b = replica.AppendDurable(b, flush)
	}
	b = codec.AppendList(b, s.decisions, func(b []byte, rec *wal.Commit) []byte {
		return wal.AppendRecord(b, rec)
	})
	return codec.AppendList(b, s.participants, func(b []byte, r *participant.Participant) []byte {
		return appendRange(r, b, flush)
	})
}

// decode reads what encode wrote.
func (s *durableState) decode(d *codec.Decoder) {
	head := s.prepared.decode(d)
	s.incarnation = base.Incarnation(head)
	if head&hasBasicTxns != 0 {
		s.basic.decode(d)
	}
	numReplicas := (head &^ (hasTxnRecords | hasBasicTxns)) >> 32
	for n := numReplicas; n > 0 && d.Err() == nil; n-- {
		s.replicas = append(s.replicas, replication.DecodeDurable(d, s.node.ID))
	}
	for range d.Count() {
		s.decisions = append(s.decisions, wal.ReadRecord(d, wal.TypeCommit).(*wal.Commit))
	}
	for range d.Count() {
		if d.Err() != nil {
			break
		}
		p := participant.DecodeDurable(d, s.node.ID, s.incarnation+1)
		if head&hasTxnRecords != 0 {
			p.DecodeTxnRecords(d)
		}
		s.participants = append(s.participants, p)
	}
}
