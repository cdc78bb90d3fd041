package replication

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/outbox"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/wal"
)

// stateMachine implements raft.StateMachine for a Replica.
type stateMachine Replica

// Apply applies a committed entry (rule Q3 in protocol.md).
func (m *stateMachine) Apply(e *wal.RaftEntry, out *effect.List) {
	leaderTerm := uint64(0)
	if m.Raft.IsLeader() {
		leaderTerm = m.Raft.Status().Term
	}
	if m.Group.RecordCommit(e, m.Raft.Node, leaderTerm) || m.replacesLostEntry(e) {
		m.host.OnCommit(e)
	}
	switch rec := e.Record.(type) {
	// These entries concern only Raft.
	case *wal.NoOp, *wal.Members:
	case *wal.Split:
		m.split(rec, e.Term, out)
	default:
		(*Replica)(m).enqueue(rec)
		if m.service != nil {
			m.service.durable++
		}
	}
}

// replacesLostEntry reports whether e is new, although the group has committed its index before.
// That happens if the leader has no newer term than the one that has committed the index (Z3).
//
// A leader is the first to commit the entries of its own term, unless a later leader has done so
// while the acknowledgements were delayed.
func (m *stateMachine) replacesLostEntry(e *wal.RaftEntry) bool {
	if !m.Raft.IsLeader() || e.Term != m.Raft.Status().Term {
		return false
	}
	wasCommittedByLaterLeader := e.Term < m.Group.Term() && m.Group.IsCommitted(e)
	return !wasCommittedByLaterLeader
}

// split makes the right half this node's replica of the new range, unless the node already has one:
// the entry is applied again after a crash, and a snapshot of the new range may arrive first.
func (m *stateMachine) split(rec *wal.Split, term uint64, out *effect.List) {
	half := (*Replica)(m).State().Split(rec)
	if right := m.host.ReplicaOf(rec.Right); right != nil && right.Raft.Status().LastIndex == 0 {
		isLeader := m.Raft.CanServe() && m.Raft.Status().Term == term
		m.Raft.Persist(right.Bootstrap(half.Snapshot(), isLeader), out)
	}
}

// Snapshot returns the canonical encoding of the state (rules W5, Q10).
func (m *stateMachine) Snapshot() string {
	state := (*Replica)(m).State()
	if mutant.Active(mutant.SnapshotOmitsTxns) {
		state = state.WithoutTxnTable()
	}
	return state.Snapshot()
}

// Restore replaces the state with a snapshot.
func (m *stateMachine) Restore(state string) {
	m.state, m.backlog = nil, nil
	if state != "" {
		m.state = (*Replica)(m).decode(state)
	}
}

func (r *Replica) decode(state string) *participant.Participant {
	return participant.DecodeSnapshot(codec.NewDecoder([]byte(state)), r.Raft.Node)
}

// AppendDurable streams the part of the replica that a checkpoint stores (rule W5).
func (r *Replica) AppendDurable(b []byte, flush codec.Flusher) []byte {
	b = r.Raft.AppendDurable(codec.AppendUint(b, uint64(r.Raft.Range)))
	if r.Raft.IsUninitialized() {
		return b
	}
	return r.State().AppendSnapshot(b, flush)
}

// DecodeDurable decodes the output of AppendDurable.
func DecodeDurable(d *codec.Decoder, node base.NodeID) *Replica {
	r := New(base.RangeID(d.Uint32()), node)
	r.Raft.DecodeDurable(d)
	if !r.Raft.IsUninitialized() {
		r.state = participant.DecodeSnapshot(d, node)
	}
	return r
}

// AppendVolatile appends the state that a crash would lose, except the serving participant and its
// messages.
func (r *Replica) AppendVolatile(b []byte) []byte {
	b = codec.AppendBool(r.Raft.AppendVolatile(b), r.service != nil)
	if r.service == nil {
		return b
	}
	held := r.service.box.HeldItems()
	return codec.AppendList(b, held, func(b []byte, h outbox.Held[heldOutput]) []byte {
		return codec.AppendBool(codec.AppendUint(b, h.Position), h.Round <= r.Raft.ConfirmedRound())
	})
}
