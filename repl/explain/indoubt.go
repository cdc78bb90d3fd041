package explain

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/explain/txntrace"
	"conclave/internal/protocol"
	"conclave/internal/text/phrase"
)

// This file says what would resolve an in-doubt transaction: one that a participant has
// prepared, and whose decision it does not know. In an engine.InDoubtView, Verdict is the decision
// that the coordinator holds, and Reachable says whether the participant can ask it.

// findInDoubt returns the view of a transaction that is in doubt on a node, or nil. An empty node
// matches any.
func (e *explanation) findInDoubt(txn uint64, node string) *engine.InDoubtView {
	return findView(e.inDoubtViews(), func(d engine.InDoubtView) bool {
		return d.Txn == txn && (node == "" || d.Node == node)
	})
}

// explainInDoubt explains an in-doubt transaction for which a statement waits, in the first sentence of
// its account.
func (e *explanation) explainInDoubt(d *engine.InDoubtView) {
	a := e.accountOf(d.Txn)
	isInProgress := d.Reachable && d.Verdict == view.DecisionUndecided
	if isInProgress && len(a.Faults) == 0 {
		e.suggestResolution(d)
		return
	}
	if a.IsTruncated && !e.Cluster.Reaches(d.Node, d.Coordinator) { // the present state explains the wait
		a.Summary = fmt.Sprintf("%s is in doubt on %s, and its coordinator %s is %s.", e.txnWithOwner(d.Txn), d.Node,
			d.Coordinator, e.whyUnreachable(d.Coordinator))
	}
	e.account = a
	e.addf("%s", a.Summary)
	e.suggestResolution(d)
	if len(a.Steps) > 0 {
		e.addf("WHY %s gives the steps.", e.namer().Argument(d.Txn))
	}
}

// suggestResolution says how a participant can learn the outcome.
func (e *explanation) suggestResolution(d *engine.InDoubtView) {
	t := e.modelOf(d.Txn)
	onNode := t.ParticipantsOn(d.Node)
	i := slices.IndexFunc(onNode, (*txntrace.Participant).IsInDoubt)
	switch {
	case d.Reachable && d.Verdict == view.DecisionUndecided:
		e.explainUndecided(d)
	case t.Protocol == protocol.Percolator && i >= 0:
		e.suggestForPercolator(t, onNode[i])
	// Under three-phase commit the participants decide among themselves, unless the coordinator can
	// tell them that it has committed.
	case d.Terminates && !(d.Reachable && d.Verdict == view.DecisionCommit):
		e.suggestForTermination(t, d)
	case d.Anchor != "":
		e.suggestForAnchor(t, d)
	default:
		e.suggestForCoordinator(t, d)
	}
}

// suggestForCoordinator says how the participants can reach their coordinator, and what they will be told.
func (e *explanation) suggestForCoordinator(t *txntrace.Txn, d *engine.InDoubtView) {
	learners := e.nodesInDoubt(d.Txn)
	a := advice{nodes: append([]string{d.Coordinator}, learners...), result: letsLearn(learners, e.describeVerdict(t, d))}
	if e.Cluster.Replicas() > 1 {
		a.ranges = e.placesOf(t.Ending.Uninformed)
	}
	peer := e.informedPeer(t, d, learners)
	isCoordinatorGone := e.planFor(a.nodes, a.ranges).IsImpossible()
	usesPeer := e.isUp(peer) || (peer != "" && isCoordinatorGone)
	if usesPeer {
		a = advice{nodes: append([]string{peer}, learners...), result: letsLearn(learners, "") + " from " + peer}
	}
	e.advise(t, a)
	if peer == "" || usesPeer {
		return
	}
	if plan := e.planFor(append(learners, peer), nil); plan.Line() != "" {
		e.addf("So does %s; %s.", plan.Line(), advance(2*e.VoteTimeout))
	}
}

// describeVerdict words the decision that a coordinator holds, or returns "".
func (e *explanation) describeVerdict(t *txntrace.Txn, d *engine.InDoubtView) string {
	damagedLSN, _ := t.LogDamage(d.Coordinator)
	commit := t.LastRecord(view.RecordCommit)
	losesCommit := commit != nil && damagedLSN != 0 && damagedLSN <= commit.LSN
	switch {
	case losesCommit && commit.Corruption != nil:
		return "abort, because recovery drops the corrupt record"
	case d.Verdict == view.DecisionCommit:
		return "commit"
	case d.Verdict != view.DecisionAbort:
		return ""
	case d.VerdictLSN != 0:
		return "abort, which " + d.Coordinator + " has logged"
	}
	return "abort, because " + d.Coordinator + " has no COMMIT record of " + e.name(d.Txn)
}

// informedPeer returns the node of another participant that can tell the outcome in place of an unreachable
// coordinator, or "". A participant that has not voted can, by aborting. One that is down must have logged COMMITTED.
func (e *explanation) informedPeer(t *txntrace.Txn, d *engine.InDoubtView, learners []string) (peer string) {
	if d.Reachable || t.HasHeuristic() || e.Cluster.Replicas() > 1 {
		return ""
	}
	for _, p := range t.Voters() {
		switch {
		case p.Node == d.Coordinator || slices.Contains(learners, p.Node) || e.isCutOff(p.Node, learners...):
		case t.MayHandleRequest(p): // it may yet vote yes
		case e.isUp(p.Node) && d.Stage != view.StageBlocked:
			return p.Node
		case t.IsDown(p.Node) && t.RemembersCommit(p):
			peer = p.Node
		}
	}
	return peer
}

// nodesInDoubt returns the running nodes on which a transaction is in doubt.
func (e *explanation) nodesInDoubt(txn uint64) (nodes []string) {
	for _, d := range e.inDoubtViews() {
		if d.Txn == txn && !slices.Contains(nodes, d.Node) {
			nodes = append(nodes, d.Node)
		}
	}
	return nodes
}

// explainUndecided explains a prepared transaction whose coordinator is up and has not decided.
func (e *explanation) explainUndecided(d *engine.InDoubtView) {
	progress, _ := e.commitProgress(d.Txn) // the coordinator's state; zero if it has none
	switch {
	case progress.Phase == view.PhasePrecommitting:
		e.addf("The coordinator %s of %s %s.", d.Coordinator, e.name(d.Txn), describePrecommit(&progress))
	case progress.Phase != view.PhaseVoting || len(progress.Missing) == 0:
		e.addf("The coordinator %s is about to decide %s.", d.Coordinator, e.name(d.Txn))
		e.explainRanges(d.Txn)
	default:
		e.addf("%s is undecided: its coordinator %s is waiting for the vote of %s.", e.name(d.Txn),
			d.Coordinator, phrase.And(progress.Missing))
		if wait := e.findWait(d.Txn); wait != nil {
			e.addf("There its PREPARE waits for %s, %s.", quoteKey(wait.Key), e.describeHolder(wait))
			e.explainHolderOpen(wait)
			return
		}
		e.explainRanges(d.Txn)
	}
	e.suggestNext()
}
