package inspect

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/node"
	"conclave/engine/internal/participant"
	"conclave/engine/internal/scheduler"
	"conclave/engine/tooling"
	"conclave/engine/view"
)

// appliedStates returns the participants that serve on n, and then the state of its other replicas.
func appliedStates(sched *scheduler.Scheduler, n *node.Node) []*participant.Participant {
	if sched.World.Shared.Directory.Replicas <= 1 { // a second replica is only a detail of a move
		return visibleStates(sched, n)
	}
	list := n.Participants()
	for r := range n.CommittedStates {
		isSameRange := func(serving *participant.Participant) bool { return serving.ID == r.ID }
		if !slices.ContainsFunc(list, isSameRange) {
			list = append(list, r)
		}
	}
	return list
}

// ReplicaSummary is like NodeSummary, but has the keys of all of the node's replicas. As in Locks,
// only a serving participant has locks.
func ReplicaSummary(
	sched *scheduler.Scheduler, name string, limits view.SummaryLimits,
) (v view.NodeSummary, checkpointLSN uint64) {
	n, err := sched.Node(name)
	if err != nil {
		return view.NodeSummary{Node: name}, 0
	}
	v, _ = NodeSummary(sched, name, view.SummaryLimits{})
	tail, checkpointLSN := fillLog(sched, &v, n, limits)
	fillKeys(&v, n, appliedStates(sched, n), limits, tail)
	serving := n.Participants()
	v.Locks = slices.DeleteFunc(v.Locks, func(l view.Lock) bool {
		hasKey := func(r *participant.Participant) bool { return r.Span.Contains(l.Key) }
		return !slices.ContainsFunc(serving, hasKey)
	})
	return v, checkpointLSN
}

// Progress returns the state of a transaction on each node.
func Progress(sched *scheduler.Scheduler, txn uint64) tooling.ProgressByNode {
	byNode := tooling.ProgressByNode{}
	for _, n := range sched.World.Members() {
		byRange := map[string]tooling.Progress{}
		for _, r := range appliedStates(sched, n) {
			byRange[r.ID.String()] = progressOf(r, base.TxnID(txn))
		}
		byNode[n.Name()] = byRange
	}
	return byNode
}

func progressOf(r *participant.Participant, id base.TxnID) tooling.Progress {
	_, isInDoubt := r.FindInDoubt(id)
	_, isCommitted, isKnown := r.Outcome(id)
	isHeuristic, _ := r.Heuristic(id)
	switch {
	case r.HasInheritedHeuristic(id):
		return tooling.NoProgress
	case isHeuristic && isCommitted:
		return tooling.HeuristicCommit
	case isHeuristic:
		return tooling.HeuristicAbort
	case isInDoubt:
		return tooling.Prepared
	case isCommitted:
		return tooling.Committed
	case isKnown:
		return tooling.Aborted
	}
	return tooling.NoProgress
}
