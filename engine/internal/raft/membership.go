package raft

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// Moving a replica takes three single-server configuration changes (thesis §4.1; rule Q11). The
// entries name the source and the target, so any leader can take the next step. These are the
// voters while the replica on n1 moves to n4:
//
//	             n4 is a learner   n4 has caught up   done
//	n1 is up     n1 n2 n3          n1 n2 n3 n4        n2 n3 n4
//	n1 is down   n1 n2 n3          n2 n3              n2 n3 n4
//
// If n4 crashes during the move, the configuration reverts to n1 n2 n3.

// IsMoving reports whether a move is in progress.
func (r *Raft) IsMoving() bool { return r.members.To != 0 || r.pendingConfIndex > r.commit }

// StartMove starts moving the replica on node from to node to, which must have none. CanServe must
// be true and IsMoving false. The caller performs the effects (log appends, messages) that are
// added to out.
func (r *Raft) StartMove(from, to base.NodeID, out *effect.List) {
	r.proposeConfChange(&wal.Members{Voters: r.members.Voters, From: from, To: to}, out)
}

// advanceMove proposes the next configuration of a move once the previous one is committed.
func (r *Raft) advanceMove(out *effect.List) {
	if r.commit < max(r.pendingConfIndex, r.leaderState.noOpIndex) || r.IsTransferring() {
		return
	}
	voters, from, to := r.members.Voters, r.members.From, r.members.To
	final := &wal.Members{Voters: with(without(voters, from), to)}
	switch {
	// The target has crashed: revert to the original voters.
	case r.net.IsDown(to):
		r.proposeConfChange(&wal.Members{Voters: with(without(voters, to), from)}, out)
	case from == r.Node && r.members.IsVoter(to): // a leader does not remove itself
		if p := r.progressOf(to); !p.unreachable && p.missedHeartbeats == 0 {
			r.TransferLeadership(to)
		}
	// The intermediate configuration is committed: take the last step.
	case r.members.IsVoter(to) || !r.members.IsVoter(from):
		r.proposeConfChange(final, out)
	// The learner has caught up.
	case r.progressOf(to).match >= max(r.leaderState.noOpIndex, r.pendingConfIndex):
		out.Point(crashpoint.MoveCaughtUp, 0)
		next := &wal.Members{Voters: with(voters, to), From: from, To: to}
		if from != r.Node && r.progressOf(from).unreachable {
			next.Voters = without(voters, from)
		}
		if from != r.Node && mutant.Active(mutant.TwoMemberConfChange) {
			next = final
		}
		r.proposeConfChange(next, out)
	}
}

func with(voters []base.NodeID, n base.NodeID) []base.NodeID {
	if slices.Contains(voters, n) {
		return voters
	}
	return append(slices.Clip(voters), n)
}

func without(voters []base.NodeID, n base.NodeID) []base.NodeID {
	return slices.DeleteFunc(slices.Clone(voters), func(v base.NodeID) bool { return v == n })
}

// proposeConfChange appends a new configuration. Quorums are counted in it from now on.
func (r *Raft) proposeConfChange(m *wal.Members, out *effect.List) {
	r.Propose(m, out)
	r.rebuildProgress()
	r.maybeConfirmRound(out)
	r.net.GroupChanged()
}

// applyConfChange applies a committed configuration change.
func (r *Raft) applyConfChange(m *wal.Members, out *effect.List) {
	// A move is done if m ends it (To is 0) and its target has become a voter.
	done := m.To == 0 && m.IsVoter(r.committedMembers.To)
	r.committedMembers = *m
	r.net.GroupChanged()
	if r.role == Leader {
		r.rebuildProgress()
		if done {
			out.Point(crashpoint.MoveSwitched, 0)
		}
	}
}

// LeaveGroup discards the state of a replica that was removed from its group. The replica keeps its
// term, its vote and the ID of its last entry. Otherwise a stale candidate could be elected by
// replicas that have forgotten their logs.
func (r *Raft) LeaveGroup(out *effect.List) {
	r.traceStepDown(view.ReasonRemoved, nil, out)
	r.becomeFollower(0, out)
	out.StopTimer(&r.timer)
	end := r.LastLog()
	s := &wal.Snapshot{Range: r.Range, Term: end.Term, Index: end.Index}
	r.restoreSnapshot(s)
	r.followerState = followerState{}
	r.machine.Restore("")
	r.Persist(s, out)
}
