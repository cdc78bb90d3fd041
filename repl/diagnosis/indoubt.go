package diagnosis

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/util/text/phrase"
)

// This file says what would resolve an in-doubt transaction: one that a participant has
// prepared, and whose decision it does not know. In an engine.InDoubtView, Verdict is the decision
// that the coordinator holds, and Reachable says whether the participant can ask it.

// findInDoubt returns the view of a transaction that is in doubt on a node, or nil. An empty node
// matches any.
func (e *explanation) findInDoubt(txn uint64, node string) *engine.InDoubtView {
	return findView(e.Cluster.InDoubt(), func(d engine.InDoubtView) bool {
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
	// A new leader is in doubt again about an abort that its range has not logged.
	i := slices.IndexFunc(onNode, func(p *txntrace.Participant) bool {
		hasUnloggedAbort := p.Prepared != nil && p.Learned != nil && p.Learned.Record == nil
		return p.IsInDoubt() || (hasUnloggedAbort && p.Prepared.IsEntry())
	})
	switch {
	case d.Reachable && d.Verdict == view.DecisionUndecided:
		e.explainUndecided(d)
	case e.suggestLastResort(t, d.Node):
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
	peer, hasPeer := e.otherInformant(d.Txn, d.Node)
	if !hasPeer || d.Reachable {
		e.advise(t, a)
		return
	}
	// A blocked participant has asked its peers in vain, and may wait long before it asks again.
	if len(peer.Plan) == 0 && d.Stage != view.StageBlocked {
		e.advise(t, e.adviceToAsk(t, peer.Node, learners))
		return
	}
	repairs := e.planFor(a.nodes, a.ranges).Statements()
	e.advise(t, a)
	plan := e.planFor(append(learners, peer.Node), nil)
	if plan.HasRepair() && !slices.Equal(plan.Statements(), repairs) {
		e.addf("So does %s; %s.", plan.Line(), advance(2*e.VoteTimeout))
	}
}

// informants returns the sources from which a node could learn the outcome, the usual one first. Only the engine
// knows them.
func (e *explanation) informants(txn uint64, node string) []repair.Informant {
	if c, isEngine := e.Cluster.(*engine.Cluster); isEngine {
		return c.Tooling().Informants(node, txn)
	}
	return nil
}

// otherInformant returns the node that needs the least repair in order to tell the outcome in place of the usual source.
func (e *explanation) otherInformant(txn uint64, node string) (_ repair.Informant, exists bool) {
	for i, informant := range e.informants(txn, node) {
		if i > 0 && !informant.Plan.IsImpossible() {
			return informant, true
		}
	}
	return repair.Informant{}, false
}

// suggestLastResort applies if no repair lets a node reach the usual source of the outcome, but another node can
// tell it.
func (e *explanation) suggestLastResort(t *txntrace.Txn, node string) bool {
	informants := e.informants(t.ID, node)
	if len(informants) == 0 || !informants[0].Plan.IsImpossible() {
		return false
	}
	other, exists := e.otherInformant(t.ID, node)
	// The termination protocol of three-phase commit has advice of its own.
	if !exists || (other.Node == node && t.Protocol.Describe().CanTerminate && e.isUp(node)) {
		return false
	}
	learners := e.nodesInDoubt(t.ID)
	if !slices.Contains(learners, node) {
		learners = append(learners, node)
	}
	learners = slices.DeleteFunc(learners, func(learner string) bool { return learner == other.Node && learner != node })
	e.advise(t, e.adviceToAsk(t, other.Node, learners))
	return true
}

// adviceToAsk returns the advice by which some nodes learn the outcome from another.
func (e *explanation) adviceToAsk(t *txntrace.Txn, informant string, learners []string) advice {
	a := advice{nodes: append([]string{informant}, learners...), result: letsLearn(learners, "") + " from " + informant}
	// The coordinator is asked first, and only a timeout ends an inquiry that is lost.
	a.needsTime = e.isCutOff(t.Coordinator.Node, learners...) || t.Protocol.Describe().CanTerminate
	return a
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

// nodesInDoubt returns the running nodes on which a transaction is in doubt.
func (e *explanation) nodesInDoubt(txn uint64) (nodes []string) {
	for _, d := range e.Cluster.InDoubt() {
		if d.Txn == txn && !slices.Contains(nodes, d.Node) {
			nodes = append(nodes, d.Node)
		}
	}
	return nodes
}

// explainUndecided explains a prepared transaction whose coordinator is up and has not decided.
func (e *explanation) explainUndecided(d *engine.InDoubtView) {
	progress, _ := e.Cluster.CommitProgress(d.Txn) // the coordinator's state; zero if it has none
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
			e.addf("There its PREPARE waits for %s, %s.", e.quoteKey(wait.Key), e.describeHolder(wait))
			e.explainHolderOpen(wait)
			return
		}
		e.explainRanges(d.Txn)
	}
	e.suggestNext()
}
