package replication

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/wal"
)

// Host is the interface from a replica to its node.
type Host interface {
	raft.Network
	// SetServing announces the participant that now serves on this replica, or nil for none.
	SetServing(p *participant.Participant)
	// RejectNotLeader rejects a request because this replica is not the leader (rule Q9 in
	// protocol.md).
	RejectNotLeader(m msg.Message)
	// OnCommit is called once per entry, by the first replica that commits it.
	OnCommit(e *wal.RaftEntry)
	// ReplicaOf returns the node's replica of another range, creating an uninitialized one if
	// necessary.
	ReplicaOf(id base.RangeID) *Replica
}

// Replica is one node's replica of a range. It is a deterministic state machine with the same
// inputs as a participant; a step is its handling of one input. On the leader, a second
// participant, the serving participant, handles the requests and runs ahead of the committed state.
type Replica struct {
	Raft    *raft.Raft
	Group   *Group
	host    Host
	state   *participant.Participant // nil while uninitialized; access it through State
	backlog []wal.Record             // committed records not yet applied to state
	service *service                 // nil unless this is the leader and its no-op is committed
	lease   lease
	// successor is the last LeaderHint from before the replica left its group.
	successor msg.Hint

	// Replaying lifts the limit on the backlog, so that the replicas of a cluster that is starting
	// can apply theirs in parallel.
	Replaying bool
}

// New returns an uninitialized replica.
func New(id base.RangeID, node base.NodeID) *Replica {
	r := new(Replica)
	r.Raft = raft.New(id, node, (*stateMachine)(r))
	return r
}

// Connect attaches the replica to its node and its group. It must be called before the first input.
func (r *Replica) Connect(h Host, g *Group, a *raft.Arena) {
	r.host, r.Group = h, g
	r.Raft.Connect(h, a)
}

// Bootstrap makes an uninitialized replica a member of a new group, with a participant's snapshot
// as its state. It returns the snapshot record to persist.
func (r *Replica) Bootstrap(state string, isLeader bool) *wal.Snapshot {
	first := r.Group.bootstrap
	s := r.Raft.Bootstrap(first.voters, first.term, first.leader, isLeader)
	r.lease.term = first.term // an appointed leader has no predecessor to wait for
	s.State = state
	(*stateMachine)(r).Restore(s.State)
	r.host.GroupChanged()
	return s
}

// Stage is raft.Raft.Stage. The terms may be lower than the replica's, so it forgets its lease too.
func (r *Replica) Stage(entries []*wal.RaftEntry, term uint64, out *effect.List) {
	out.StopTimer(&r.lease.waitTimer)
	r.lease = lease{}
	r.Raft.Stage(entries, term, out)
}

// AcceptsRequests reports whether the replica is a serving leader that is not transferring
// leadership.
func (r *Replica) AcceptsRequests() bool { return r.service != nil && r.service.accepting }

// Receive handles a Raft message or a request for the range. It appends the resulting effects
// (sends, log appends, timers) to out, for the node to perform.
func (r *Replica) Receive(m msg.Message, out *effect.List) {
	if raftMsg, ok := m.(raft.Message); ok {
		prevCommit := r.Raft.Status().CommitIndex
		r.Raft.Receive(raftMsg, out)
		if r.Raft.WillStartReadRound() && r.onlyBackgroundReads(prevCommit) {
			out.Priority.Background = true
		}
	} else if r.AcceptsRequests() {
		r.service.reclaimMessages(out)
		r.service.participant.Receive(r.service.cloneRequest(m), r.service.beginStep(out))
	} else {
		r.host.RejectNotLeader(m)
	}
	r.Flush(out)
}

// Resume continues a Receive that a breakpoint has paused.
func (r *Replica) Resume(m msg.Message, out *effect.List) {
	if raftMsg, ok := m.(raft.Message); ok {
		r.Raft.Resume(raftMsg, out)
	} else if s := r.service; s != nil {
		s.participant.Resume(m, s.beginStep(out))
	}
	r.Flush(out)
}

// HandleRefused passes to the serving participant a message of its own that was returned because
// the destination is down.
func (r *Replica) HandleRefused(m msg.Message, out *effect.List) {
	r.StepParticipant(out, func(p *participant.Participant, l *effect.List) { p.HandleRefused(m, l) })
}

// HandleTimer handles a timer of Raft or of the serving participant.
func (r *Replica) HandleTimer(kind uint8, arg uint64, out *effect.List) {
	if kind == raft.TimerKind {
		r.Raft.HandleTimeout(out)
	} else if kind == TimerLeaseWait {
		r.lease.waitTimer.Running = false // Flush ends the wait
	} else if s := r.service; s != nil {
		s.participant.HandleTimer(kind, arg, s.beginStep(out))
	}
	r.Flush(out)
}

// Resend makes the replica send its pending retransmissions and inquiries now, for RECOVER and
// HEAL.
func (r *Replica) Resend(out *effect.List) {
	r.Raft.Resend(out)
	r.StepParticipant(out, (*participant.Participant).Resend)
}

// HandleDurable is called after a log sync. position is the number of this replica's WAL records
// that are now durable.
func (r *Replica) HandleDurable(position uint64, out *effect.List) {
	r.Raft.HandleDurable(position, out)
	r.Flush(out)
}

// HandleGroupChange is called when a node, the network or another replica has changed. A replica
// that was removed from the group receives no more messages, so it learns of its removal here, from
// the Group. It stays while a leader still tracks it, as happens when a move is reverted.
func (r *Replica) HandleGroupChange(out *effect.List) {
	if !r.Raft.IsUninitialized() && !r.Group.Members.Has(r.Raft.Node) && !r.Raft.TrackedByLeader() {
		r.successor = r.LeaderHint()
		r.successor.Replicas = r.Group.Members.Voters
		r.Raft.LeaveGroup(out)
	}
	r.Raft.UpdateTimer(out)
	r.Flush(out)
}

// LeaderHint returns the leader and the replicas that this replica knows, for a redirect (rule X3).
// One that has left its group remembers them until its node crashes.
func (r *Replica) LeaderHint() msg.Hint {
	if r.Raft.IsUninitialized() {
		return r.successor
	}
	h := msg.Hint{Term: r.Raft.Status().Term, Replicas: r.Raft.Members().Voters}
	if leader := r.Raft.KnownLeader(); leader != r.Raft.Node {
		h.Leader = leader
	}
	return h
}

// StepParticipant runs a step of the serving participant, if there is one.
func (r *Replica) StepParticipant(
	out *effect.List, step func(*participant.Participant, *effect.List),
) {
	if s := r.service; s != nil {
		step(s.participant, s.beginStep(out))
	}
	r.Flush(out)
}

// Split proposes a split of the range at key (rule X1). AcceptsRequests must be true. When the
// entry commits, the right half becomes a new group on the same nodes.
func (r *Replica) Split(key string, right base.RangeID, out *effect.List) {
	p := r.service.participant
	rec := &wal.Split{
		Range: p.ID, Epoch: p.Epoch + 1, At: key, Right: right, RightEpoch: 1, To: r.Raft.Node,
	}
	p.Split(rec)
	r.service.box.Appended = r.Raft.Propose(rec, out)
}

// Flush ends a step. It starts or stops the service to match the Raft role, and sends the output
// that may leave.
func (r *Replica) Flush(out *effect.List) {
	if r.service != nil || r.Raft.IsLeader() {
		r.flushLeader(out)
	}
}

func (r *Replica) flushLeader(out *effect.List) {
	r.maintainLease(out)
	switch canServe := r.Raft.CanServe() && !r.lease.isWaiting; {
	case !canServe && r.service != nil:
		r.stopService(out)
	case canServe && r.service == nil:
		r.startService(out)
	}
	s := r.service
	if s == nil {
		r.Raft.Flush(out)
		return
	}
	if s.participant.AwaitsDurable() {
		s.participant.HandleDurable(s.durable, s.beginStep(out))
	}
	if len(s.list.Effects) > 0 {
		r.applyEffects(out)
	}
	r.Raft.Flush(out)
	r.maintainLease(out) // that may have started a ReadIndex round
	s.arenaResets = out.Resets
	if s.box.HasHeld() {
		r.release(out)
	}
	if accepting := !r.Raft.IsTransferring(); accepting != s.accepting {
		s.accepting = accepting
		if accepting {
			r.host.SetServing(s.participant)
		}
	}
}
