package raft

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/view"
)

// A leader heartbeats three times per election timeout. Almost every heartbeat only resets a timer,
// and an idle hour would take a million messages, so such heartbeats are not simulated (rule Q12).
// Instead a replica asks the Network what their result would have been:
//
//	a follower's timer runs   only while its leader's heartbeats would not arrive
//	a leader's timer runs     only while a reachable peer lags, or no quorum is reachable
//
// While a link drops messages, the heartbeats on it are lost too. A leader that thereby lacks a
// quorum steps down. If it still has one, nothing is simulated: the PreVote of a follower that does
// not hear from it would fail.
//
// The paper's Raft has no PreVote, so there a follower that does not hear from its leader deposes
// it. The heartbeats on a dropping link are therefore simulated, and the follower's timer runs.
//
// This affects when a replica acts, never safety: elections, commits and reads count only real
// messages.

// Network tells a replica what the heartbeats that are not simulated would have revealed.
type Network interface {
	// IsDown reports whether node n refuses connections.
	IsDown(n base.NodeID) bool
	// Reachable reports whether messages get to node n, and returns its replica, or nil if it has
	// none.
	Reachable(n base.NodeID) (peer *Raft, reachable bool)
	// IsDropping reports whether the next message to node n, or the next one from it, will be lost.
	IsDropping(n base.NodeID) bool
	// IsDroppingTo reports whether the next message to node n will be lost.
	IsDroppingTo(n base.NodeID) bool
	// IsPaperRaft reports whether PreVote and CheckQuorum are off (rule Q4).
	IsPaperRaft() bool
	// HasHealthyDisk reports whether the disk of node n is neither full nor failing.
	HasHealthyDisk(n base.NodeID) bool
	// GroupChanged arranges for UpdateTimer to be called on every replica of the group after the
	// current step.
	GroupChanged()
	// ElectionTimeout returns a random duration between one and two times the `election` setting.
	ElectionTimeout() base.Time
}

// TimerKind identifies the Raft timer. It differs from all timer kinds of package participant.
const TimerKind uint8 = 0xff

// ticksPerElection is the number of heartbeat intervals in one election timeout.
const ticksPerElection = 3

// liveness is the leader's view of how heartbeats to a peer would fare.
type liveness struct {
	unreachable      bool // heartbeats do not get to the peer
	stale            bool // a heartbeat would change the peer's state
	recentActive     bool // the peer has replied since the last tick
	missedHeartbeats int  // consecutive ticks without a reply, at most ticksPerElection
	dropping         bool // the link loses the heartbeats to the peer, or their replies
	droppedTicks     int  // consecutive ticks with dropping set, at most ticksPerElection
}

// UpdateTimer starts or stops the replica's timer. It is called when a node, the network or another
// replica of the group has changed, and when a message of the group was lost.
func (r *Raft) UpdateTimer(out *effect.List) {
	switch {
	case r.role == Leader:
		for i := range r.leaderState.peers {
			r.refreshLiveness(&r.leaderState.peers[i])
		}
	case !r.members.IsVoter(r.Node), r.hasLiveLeader(), r.dormant && r.awaitsQuorum():
		out.StopTimer(&r.timer)
	case len(r.members.Voters) == 1 && r.role == Follower: // a single voter need not wait
		r.PreCampaign(out)
	case !r.timer.Running:
		r.resetElectionTimer(out)
	}
}

// UpdateLinks makes a leader notice which of its links drop messages.
func (r *Raft) UpdateLinks() {
	for i := range r.leaderState.peers {
		r.refreshLink(&r.leaderState.peers[i])
	}
}

func (r *Raft) refreshLink(p *progress) {
	p.dropping = r.net.IsDropping(p.node)
	if !p.dropping {
		p.droppedTicks = 0
	}
}

// Resend makes a leader send now what its next heartbeat would send. RECOVER and HEAL use it.
func (r *Raft) Resend(out *effect.List) {
	r.UpdateTimer(out)
	for i := range r.leaderState.peers {
		p := &r.leaderState.peers[i]
		p.transferFailed = false
		if !p.unreachable && r.needsUpdate(p) {
			r.retransmit(p, out)
		}
	}
}

// HandleTimeout handles the expiry of the timer: the heartbeat timer of a leader, the election
// timer of any other role.
func (r *Raft) HandleTimeout(out *effect.List) {
	r.timer.Running = false
	switch {
	case r.role == Leader:
		r.tickHeartbeat(out)
	// The leader's heartbeats would have reset the timer, so there is no election.
	case r.hasLiveLeader():
	case r.role != Follower && r.awaitsQuorum():
		r.becomeFollower(0, out)
		r.dormant = true
	default:
		r.startElection(view.ReasonTimeout, out)
	}
}

// awaitsQuorum reports whether a replica whose election has failed stops campaigning until a quorum
// is reachable again. Its PreVotes would change nothing. In the paper's Raft it goes on, because
// each election raises its term.
func (r *Raft) awaitsQuorum() bool { return !r.net.IsPaperRaft() && !r.quorumReachable() }

func (r *Raft) resetElectionTimer(out *effect.List) {
	out.SetTimer(&r.timer, TimerKind, uint64(r.Range), r.net.ElectionTimeout(), effect.Background)
}

// hasLiveLeader reports whether this follower would be receiving heartbeats.
func (r *Raft) hasLiveLeader() bool {
	p := r.progressAtLeader()
	if p != nil && r.net.IsPaperRaft() {
		leader, _ := r.net.Reachable(r.leader)
		return !leader.net.IsDroppingTo(r.Node)
	}
	return p != nil && p.missedHeartbeats < ticksPerElection
}

// TrackedByLeader reports whether this follower's leader is reachable and counts it as a member.
func (r *Raft) TrackedByLeader() bool { return r.progressAtLeader() != nil }

// progressAtLeader returns the leader's progress entry for this replica, or nil if the leader is
// unknown, unreachable or in another term.
func (r *Raft) progressAtLeader() *progress {
	if r.leader == 0 {
		return nil
	}
	l, _ := r.net.Reachable(r.leader)
	if l == nil || l.term != r.term {
		return nil
	}
	return l.progressOf(r.Node)
}

func (r *Raft) quorumReachable() bool {
	n := 0
	for _, v := range r.members.Voters {
		if _, reachable := r.net.Reachable(v); reachable {
			n++
		}
	}
	return n >= r.quorum()
}

// refreshLiveness works out what a heartbeat to p would achieve, by inspecting the peer directly.
func (r *Raft) refreshLiveness(p *progress) {
	f, reachable := r.net.Reachable(p.node)
	reconnected := p.unreachable && reachable
	p.unreachable = !reachable
	r.refreshLink(p)
	p.stale = reachable && r.isStaleFollower(f, p)
	if reconnected || (reachable && !r.needsUpdate(p)) {
		r.resetMissedHeartbeats(p)
	}
}

// isStaleFollower reports whether the replica f, which may be nil, knows less than its progress p
// says: it does not follow this leader in this term, or it lacks what it was sent.
func (r *Raft) isStaleFollower(f *Raft, p *progress) bool {
	if f == nil || f.term != r.term || f.leader != r.Node {
		return true
	}
	return f.IsUninitialized() || f.commit < p.sentCommit || f.lastIndex() < p.match
}

// needsUpdate reports whether a heartbeat to p would change any state.
func (r *Raft) needsUpdate(p *progress) bool {
	return p.match < r.lastIndex() || p.ackedRound < r.leaderState.readRound ||
		p.stale || p.pendingSnapshot
}

func (r *Raft) markActive(p *progress) {
	p.recentActive, p.transferFailed = true, false
	r.resetMissedHeartbeats(p)
	if p.stale {
		r.refreshLiveness(p)
	}
}

func (r *Raft) resetMissedHeartbeats(p *progress) {
	if p.missedHeartbeats == ticksPerElection {
		r.net.GroupChanged()
	}
	p.missedHeartbeats = 0
}

// updateHeartbeatTimer keeps the leader's timer running only while a heartbeat can have an effect.
func (r *Raft) updateHeartbeatTimer(out *effect.List) {
	if !r.timer.Running {
		for i := range r.leaderState.peers {
			r.leaderState.peers[i].recentActive = false
		}
	}
	if !r.needsHeartbeat() {
		out.StopTimer(&r.timer)
	} else if !r.timer.Running {
		every := out.Clocks.Duration(r.Node, HeartbeatInterval(out.Settings.ElectionTimeout))
		out.SetTimer(&r.timer, TimerKind, uint64(r.Range), every, effect.Background)
	}
}

// needsHeartbeat reports whether a reachable peer lags, no quorum would reply, or a leadership
// transfer is in progress. Without CheckQuorum, a lost heartbeat counts in place of the quorum.
func (r *Raft) needsHeartbeat() bool {
	// The count starts with the leader itself.
	reachable := 1
	for i := len(r.leaderState.peers) - 1; i >= 0; i-- { // the last peer usually replies last
		switch p := &r.leaderState.peers[i]; {
		case p.unreachable:
		case r.needsUpdate(p), r.simulatesLostHeartbeat(p):
			return true
		case p.isVoter && !p.dropping:
			reachable++
		}
	}
	return r.failsCheckQuorum(reachable) || r.IsTransferring()
}

// failsCheckQuorum reports whether a leader that hears from only so many voters must step down.
func (r *Raft) failsCheckQuorum(voters int) bool {
	return voters < r.quorum() && !r.net.IsPaperRaft()
}

// simulatesLostHeartbeat reports whether the leader sends p a heartbeat although that will be lost.
// It uses up a message of the DROP, so that a short DROP causes no election.
func (r *Raft) simulatesLostHeartbeat(p *progress) bool {
	return p.dropping && r.net.IsPaperRaft() && r.net.IsDroppingTo(p.node)
}

// tickHeartbeat retransmits what peers have not acknowledged. A leader that has not heard from a
// quorum for an election timeout steps down (CheckQuorum, thesis §6.2; rule Q4).
func (r *Raft) tickHeartbeat(out *effect.List) {
	// active counts the voters that have been heard from, starting with the leader itself.
	l, active := &r.leaderState, 1
	for i := range l.peers {
		p := &l.peers[i]
		r.refreshLiveness(p)
		if p.unreachable || r.needsUpdate(p) && !p.recentActive {
			if p.missedHeartbeats == ticksPerElection-1 {
				r.net.GroupChanged()
			}
			p.missedHeartbeats = min(p.missedHeartbeats+1, ticksPerElection)
			if !p.unreachable {
				r.retransmit(p, out)
			}
		} else if r.simulatesLostHeartbeat(p) {
			r.retransmit(p, out)
		}
		if p.dropping {
			p.droppedTicks = min(p.droppedTicks+1, ticksPerElection)
		}
		if p.isVoter && max(p.missedHeartbeats, p.droppedTicks) < ticksPerElection {
			active++
		}
	}
	if r.IsTransferring() {
		l.transferee.timeoutNowSent = false
		l.transferee.ticks++
		if l.transferee.ticks > ticksPerElection {
			r.abandonTransfer()
		}
	}
	if r.failsCheckQuorum(active) {
		r.traceStepDown(view.ReasonNoQuorum, nil, out)
		r.becomeFollower(0, out)
	}
}

// retransmit sends p all entries that it has not acknowledged and that are not compacted.
func (r *Raft) retransmit(p *progress, out *effect.List) {
	if p.match > 0 {
		p.sent = p.match
	}
	p.sent, p.pendingSnapshot = max(p.sent, r.compacted.Index), false
	r.sendAppend(p, true, out)
}
