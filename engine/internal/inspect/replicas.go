package inspect

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/node"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/scheduler"
	"conclave/engine/view"
)

// Replicas returns the replicas of the range that contains key, or of all ranges for "", in key
// order.
func Replicas(sched *scheduler.Scheduler, key string) (views []view.Replica) {
	for _, d := range sched.World.Shared.Directory.Overlapping(spanOf(key)) {
		for _, n := range replicaNodes(sched, &d) {
			views = append(views, replicaView(sched, d.ID, n))
		}
	}
	return views
}

// replicaNodes returns the nodes that have a replica of a range. A node that was removed has none,
// although it stays the learner of a move until the leader has rolled that move back.
func replicaNodes(sched *scheduler.Scheduler, d *ranges.Descriptor) []base.NodeID {
	if g := sched.World.Group(d.ID); g != nil {
		if to := g.Members.To; to != 0 && sched.World.Nodes[to].Membership == node.Removed {
			return g.Members.Voters
		}
		return g.Members.All()
	}
	return []base.NodeID{d.Node}
}

// replicaView describes one replica. An unreplicated range appears as a leader in term 1 with an
// empty log.
func replicaView(sched *scheduler.Scheduler, id base.RangeID, nodeID base.NodeID) view.Replica {
	g, s := sched.World.Group(id), raft.Status{Role: raft.Leader, Term: 1}
	if g != nil {
		_, s = sched.World.Replica(id, nodeID)
	}
	v := view.Replica{
		Range: id.String(), Node: sched.World.Name(nodeID), Role: s.Role.String(),
		Term: s.Term, Last: s.LastIndex, Committed: s.CommitIndex,
	}
	switch {
	case scheduler.IsDown(sched.World.Nodes[nodeID]):
		v.Role, v.Last, v.Committed = view.RoleDown, s.StableIndex, min(s.StableIndex, s.CommitIndex)
	case g != nil && !g.Members.IsVoter(nodeID) && s.Role == raft.Follower:
		v.Role = view.RoleLearner
	}
	return v
}

// Groups returns the ranges that are Raft groups, in key order.
func Groups(sched *scheduler.Scheduler) (views []view.Group) {
	for _, d := range sched.World.Shared.Directory.All() {
		if sched.World.Group(d.ID) != nil {
			views = append(views, groupView(sched, &d))
		}
	}
	return views
}

// NewLeaders returns the groups whose leader has changed since the last call.
func NewLeaders(sched *scheduler.Scheduler) (views []view.Group) {
	for _, id := range sched.World.TakeLeaderChanges() {
		views = append(views, groupView(sched, sched.World.Shared.Directory.ByID(id)))
	}
	return views
}

func groupView(sched *scheduler.Scheduler, d *ranges.Descriptor) view.Group {
	g := sched.World.Group(d.ID)
	v := view.Group{
		Range: d.ID.String(), From: d.Span.Lo, To: d.Span.Hi, Leader: sched.World.Name(d.Node),
		Serves: sched.World.Serving(d.ID) != nil, Committed: g.CommitIndex,
		Diverged: divergenceOf(sched.World, g),
	}
	if term := sched.World.LeaderTerm(d.ID); term != 0 {
		v.Term = max(g.Term(), term) // a leader may have no entry of its own (Z3)
	}
	if m := &g.Members; m.To != 0 {
		v.MovesFrom, v.MovesTo = sched.World.Name(m.From), sched.World.Name(m.To)
		v.MoveStage = view.MoveSnapshot
		if m.IsVoter(m.To) || !m.IsVoter(m.From) {
			v.MoveStage = view.MoveSwitch
		} else if replicaView(sched, d.ID, m.To).Last > 0 {
			v.MoveStage = view.MoveCatchUp
		}
	}
	for _, n := range g.Members.All() {
		v.Copies = append(v.Copies, replicaView(sched, d.ID, n))
	}
	for _, n := range sched.World.Quorum(d.ID) {
		v.Majority = append(v.Majority, sched.World.Name(n))
	}
	return v
}

// anchorDecision returns the decision on a transaction in the committed state of its anchor range,
// the range that holds its transaction record.
func anchorDecision(sched *scheduler.Scheduler, anchor base.RangeID, id base.TxnID) string {
	r := sched.World.CommittedState(anchor)
	if r == nil {
		return view.DecisionUnknown
	}
	if committed, _ := realOutcome(r, id); committed {
		return view.DecisionCommit
	}
	return view.DecisionAbort
}

// realOutcome returns the outcome of a transaction at its anchor range. A heuristic decision is not
// the outcome (rule D7).
func realOutcome(anchor *participant.Participant, id base.TxnID) (committed, known bool) {
	if anchor.HasTxnRecord(id) {
		return true, true
	}
	_, committed, known = anchor.Outcome(id)
	if isHeuristic, contradicted := anchor.Heuristic(id); isHeuristic {
		return contradicted && !committed, contradicted
	}
	return committed, known
}
