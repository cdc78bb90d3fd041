package diagnosis

import (
	"cmp"
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/util/text/phrase"
)

// This file writes the sentences of WHY for waits on replicated ranges. Each range is a Raft group,
// described by an engine.GroupView: Copies are its replicas, Leader is the last leader that served
// requests, and Majority is a quorum of replicas that reach each other, or nil.

// explainRanges explains why the ranges that a transaction waits for cannot reply, and reports
// whether it found a reason. If txn is 0 it covers all ranges.
func (e *explanation) explainRanges(txn uint64) (explained bool) {
	progress, _ := e.Cluster.CommitProgress(txn)
	for _, g := range e.Cluster.Groups() {
		if txn == 0 || slices.Contains(progress.Ranges, g.Range) {
			explained = e.explainRange(&g, progress.Node) || explained
		}
	}
	return explained
}

// explainRange explains why a range cannot reply to a node, and reports whether it found a reason.
func (e *explanation) explainRange(g *engine.GroupView, from string) bool {
	var nodes []string
	// leader is the replica that claims leadership in the highest term. It may not serve yet.
	var leader engine.ReplicaView
	for _, r := range g.Copies {
		if nodes = append(nodes, r.Node); r.Role == view.RoleLeader && r.Term > leader.Term {
			leader = r
		}
	}
	from = cmp.Or(from, g.Leader)
	switch {
	case g.Majority == nil:
		e.addObstacle(fmt.Sprintf("%s has replicas on %s, and no quorum", g.Range, phrase.And(nodes)),
			e.planFor(nil, []string{g.Range}))
	case !slices.Contains(g.Majority, leader.Node):
		e.addf("%s led %s and %s; %s a leader.", g.Leader, g.Range, e.formerLeaderState(g),
			phrase.Who(g.Majority, "elects", "elect"))
	case e.explainLeaseWait(g):
	case leader.Term > g.Term:
		e.addf("%s won term %d of %s, and serves requests once its first entry is committed.",
			leader.Node,
			leader.Term, g.Range)
	case !e.Cluster.Reaches(from, leader.Node):
		e.addObstacle(fmt.Sprintf("%s leads %s, but %s is partitioned from it", leader.Node, g.Range, from),
			e.planFor([]string{from}, []string{g.Range}))
	case g.MovesTo != "":
		e.addf("The replica of %s on %s is moving to %s.", g.Range, g.MovesFrom, g.MovesTo)
	case leader.Last > leader.Committed:
		e.addf("%s leads %s, and is waiting for a majority to store entry #%d.", leader.Node, g.Range,
			leader.Last)
	default:
		return false
	}
	return true
}

// explainElections names those of some ranges whose quorum has yet to elect a leader.
func (e *explanation) explainElections(ranges []string) {
	var electing []string
	for _, g := range e.Cluster.Groups() {
		if slices.Contains(ranges, g.Range) && g.Majority != nil && !slices.Contains(g.Majority, g.Leader) {
			electing = append(electing, g.Range)
		}
	}
	if len(electing) > 0 && len(electing) <= maxListed {
		e.addf("%s a new leader.", phrase.Who(electing, "needs", "need"))
	}
}

// formerLeaderState says what has happened to a group's last leader.
func (e *explanation) formerLeaderState(g *engine.GroupView) string {
	if slices.Contains(g.Majority, g.Leader) {
		return "has stepped down"
	}
	return "is " + e.whyUnreachable(g.Leader)
}

// suggestForAnchor says how a participant can learn a decision that is stored in one of the
// transaction's ranges, the anchor, and not at its coordinator.
func (e *explanation) suggestForAnchor(t *txntrace.Txn, d *engine.InDoubtView) {
	a := advice{nodes: []string{d.Node}, ranges: append(e.placesOf(t.Ending.Uninformed), d.Anchor)}
	learners := e.placesOf(t.Ending.Uninformed)
	for _, g := range e.Cluster.Groups() {
		if i := slices.Index(learners, g.Range); i >= 0 && slices.Contains(g.Majority, g.Leader) {
			learners[i] += " on " + g.Leader
		}
	}
	a.result = letsLearn(learners, outcomeOf(t))
	if len(t.Ending.Uninformed) == 0 { // the trace has lost the transaction's beginning
		a.result = letsLearn([]string{d.Node}, "")
	}
	e.advise(t, a)
}
