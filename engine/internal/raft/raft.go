package raft

import (
	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/slab"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// Role is the state of a replica in the Raft protocol.
type Role uint8

// The roles. A PreCandidate is in the PreVote phase and has not incremented its term (rule Q4).
const (
	Follower Role = iota
	PreCandidate
	Candidate
	Leader
)

// String returns the role as it is shown to users, for whom a PreCandidate is a candidate.
func (r Role) String() string {
	return [...]string{view.RoleFollower, view.RoleCandidate, view.RoleCandidate, view.RoleLeader}[r]
}

// StateMachine is the replicated state machine to which committed entries are applied. Like Raft
// itself it performs no I/O, but appends effects (sends, log appends, timers) to out.
type StateMachine interface {
	// Apply applies the next committed entry.
	Apply(e *wal.RaftEntry, out *effect.List)
	// Snapshot encodes the current state. Restore replaces the state with a snapshot, or discards
	// it if state is "".
	Snapshot() string
	Restore(state string)
}

// Raft is the consensus module of one replica.
type Raft struct {
	Range     base.RangeID
	Node      base.NodeID
	machine   StateMachine
	net       Network
	arena     *Arena
	entrySlab slab.Slab[wal.RaftEntry] // allocates entries; never reset

	term     uint64
	votedFor base.NodeID // in the current term; 0 for none
	raftLog
	syncState
	commit           uint64      // entries up to this index are committed and applied
	committedMembers wal.Members // the configuration as of commit; empty while uninitialized
	members          wal.Members // the latest configuration in the log, which is in effect (rule Q11)
	pendingConfIndex uint64      // the index of the entry with members, while it is uncommitted

	role          Role
	leader        base.NodeID   // 0 if unknown
	votes         []base.NodeID // the voters that have granted this candidate their vote
	followerState followerState
	leaderState   leaderState
	timer         effect.Timer
	dormant       bool // an election failed, and none is retried until a quorum is reachable
}

// New returns an uninitialized replica. It can vote, and waits for a snapshot.
func New(id base.RangeID, node base.NodeID, m StateMachine) *Raft {
	return &Raft{Range: id, Node: node, machine: m}
}

// Connect attaches the replica to a network. It must be called before the first input; the entries
// that the replica has at that time are considered durable.
func (r *Raft) Connect(net Network, a *Arena) { r.net, r.arena, r.stable = net, a, r.lastIndex() }

// Bootstrap initializes the replica as a member of a new group, whose first entry is already
// committed and whose leader is appointed without an election. isLeader says whether this replica
// takes that role. It returns the snapshot record, which the caller completes with the state and
// persists.
func (r *Raft) Bootstrap(
	voters []base.NodeID, term uint64, leader base.NodeID, isLeader bool,
) *wal.Snapshot {
	s := &wal.Snapshot{Range: r.Range, Term: term, Index: 1, Members: wal.Members{Voters: voters}}
	r.restoreSnapshot(s)
	r.stable = s.Index
	switch {
	// The replica has already seen a later term, so the appointed leader is out of date.
	case r.term > term:
	case isLeader:
		r.role, r.leader, r.leaderState = Leader, r.Node, leaderState{noOpIndex: s.Index}
		r.rebuildProgress()
		for i := range r.leaderState.peers {
			r.leaderState.peers[i].match, r.leaderState.peers[i].sentCommit = s.Index, s.Index
		}
	case leader != r.Node:
		r.leader = leader
	}
	return s
}

// Stage makes the replica a follower in term that has not voted, and replaces the entries after the
// group's first one, which stays the only committed entry (LOGS). The state machine must not have
// changed since that entry.
func (r *Raft) Stage(entries []*wal.RaftEntry, term uint64, out *effect.List) {
	if r.lastIndex() > 1 {
		s := &wal.Snapshot{
			Range: r.Range, Term: 1, Index: 1, Members: r.members, State: r.machine.Snapshot(),
		}
		r.restoreSnapshot(s)
		r.Persist(s, out)
	}
	// A leader does not step down, because the staged logs replace its past.
	r.role = Follower
	r.leaderState = leaderState{}
	r.followerState = followerState{}
	r.becomeFollower(0, out)
	out.StopTimer(&r.timer)
	for _, e := range entries {
		r.appendEntry(e)
		r.Persist(e, out)
	}
	r.setTermAndVote(term, 0, out)
}

// Status is a summary of a replica's state.
type Status struct {
	Role Role
	Term uint64
	// the last entry, the last durable one and the last committed one
	LastIndex, StableIndex, CommitIndex uint64
}

// Status returns a summary of the replica's state.
func (r *Raft) Status() Status { return Status{r.role, r.term, r.lastIndex(), r.stable, r.commit} }

// Members returns the latest configuration in the replica's log.
func (r *Raft) Members() *wal.Members { return &r.members }

// Committed returns the last committed entry, and the configuration as of that entry.
func (r *Raft) Committed() (EntryID, wal.Members) { return r.entryID(r.commit), r.committedMembers }

// IsUninitialized reports whether the replica has no state, because it has not received its first
// snapshot or has left the group.
func (r *Raft) IsUninitialized() bool { return len(r.committedMembers.Voters) == 0 }

// IsLeader reports whether the replica considers itself the leader.
func (r *Raft) IsLeader() bool { return r.role == Leader }

// HasJustWon reports whether the replica has won an election, and has done nothing as leader yet.
func (r *Raft) HasJustWon() bool {
	return r.role == Leader && r.leaderState.noOpIndex > r.lastIndex()
}

// CanServe reports whether the replica is the leader and has committed the no-op entry of its term
// (rule Q5).
func (r *Raft) CanServe() bool {
	return r.role == Leader &&
		(r.commit >= r.leaderState.noOpIndex || mutant.Active(mutant.ServeBeforeNoOp))
}

// Receive handles a message from another replica. AppendEntries and its reply in the current term,
// which are almost all messages, are handled here; Resume handles the rest.
func (r *Raft) Receive(m Message, out *effect.List) {
	if a, ok := m.(*AppendEntries); ok {
		if out.EmitPoints && len(a.Entries) > 0 && a.Term >= r.term {
			out.Point(crashpoint.EntryReceived, a.Txn)
			if out.MaybePause(m) {
				return
			}
		}
		if a.Term == r.term {
			r.handleAppendEntries(a, out)
			return
		}
	} else if a, ok := m.(*AppendEntriesReply); ok && a.Term == r.term {
		r.handleAppendEntriesReply(a, out)
		return
	}
	r.Resume(m, out)
}

// Resume handles any message. It first adopts the message's term if that is higher. It also
// continues a Receive that a breakpoint has paused.
func (r *Raft) Resume(m Message, out *effect.List) {
	if e := m.Env(); e.Term > r.term && !isPreVote(m) {
		v, _ := m.(*RequestVoteReply)
		retry := r.role == PreCandidate && v != nil && v.Reason == view.ReasonStaleTerm
		r.traceStepDown(view.ReasonNewerTerm, e, out)
		r.becomeFollower(0, out)
		r.setTermAndVote(e.Term, 0, out)
		if retry { // the PreVote failed only for its stale term
			r.requestVotes(PreCandidate, r.term+1, out)
		}
	}
	switch m := m.(type) {
	case *AppendEntries:
		r.handleAppendEntries(m, out)
	case *AppendEntriesReply:
		r.handleAppendEntriesReply(m, out)
	case *InstallSnapshot:
		r.handleInstallSnapshot(m, out)
	case *RequestVote:
		r.handleRequestVote(m, out)
	case *RequestVoteReply:
		r.handleRequestVoteReply(m, out)
	case *TimeoutNow:
		if m.Term == r.term && r.members.IsVoter(r.Node) {
			out.Point(crashpoint.ElectionStarted, 0)
			r.campaign(out)
		}
	}
}

// Flush ends a step. A leader sends each follower one message that batches all updates for it.
func (r *Raft) Flush(out *effect.List) {
	if r.role != Leader {
		return
	}
	// To is the target node of a move in progress, or 0.
	if r.members.To != 0 {
		r.advanceMove(out)
	}
	if out.DiskFull {
		r.transferToHealthyPeer()
	}
	r.broadcast(out)
	r.updateHeartbeatTimer(out)
}

// becomeFollower makes the replica a follower of leader, which is 0 if unknown. If the replica may
// be a leader, the caller first calls traceStepDown.
func (r *Raft) becomeFollower(leader base.NodeID, out *effect.List) {
	if r.role == Leader {
		r.leaderState = leaderState{}
		out.StopTimer(&r.timer)
	}
	r.role, r.leader, r.votes, r.dormant = Follower, leader, nil, false
	r.net.GroupChanged()
}

// quorum returns the size of a majority of the voters.
func (r *Raft) quorum() int { return len(r.members.Voters)/2 + 1 }

// address fills in the envelope of a message to node to.
func (r *Raft) address(e *Envelope, to base.NodeID) {
	e.Range.Range, e.Node, e.From, e.Term = r.Range, to, r.Node, r.term
}
