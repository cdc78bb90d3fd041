package diagnosis

import (
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/protocol/repair"
	"conclave/explain/txntrace"
	"conclave/util/text/phrase"
)

// maxListed is the number of nodes or ranges that advice lists.
const maxListed = 3

// advice is what a protocol needs in order to go on. It becomes one line of statements and their result, as in
// "HEAL; RECOVER n1 lets n3 learn the outcome: commit."
type advice struct {
	nodes  []string // must be up, and reach each other
	ranges []string // if they are replicated, each must have a quorum that those nodes reach

	needsTime bool     // a timer must fire, even after a repair
	requests  []string // statements that follow the repairs
	result    string   // a predicate, whose subject is the line
}

// advise adds a piece of advice on a transaction.
func (e *explanation) advise(t *txntrace.Txn, a advice) {
	e.adviseByPlan(t, a, e.planFor(a.nodes, a.ranges))
}

// adviseByPlan is like advise, for a caller that has planned the repairs.
func (e *explanation) adviseByPlan(t *txntrace.Txn, a advice, plan repair.Plan) {
	if plan.IsImpossible() {
		e.addf("%s", plan.Faults(repair.None))
		if e.findInDoubt(t.ID, "") != nil {
			e.addf("RESOLVE makes a heuristic decision.")
		} else {
			e.addf("%s", plan.Instruction(""))
		}
		return
	}
	if cause := plan.DescribeElections(); cause != "" {
		e.addf("%s", cause)
	} else {
		e.explainElections(a.ranges)
	}
	statements := plan.Statements()
	_, isAtBreakpoint := e.Cluster.PausedAt()
	// Only HEAL and RECOVER make the nodes ask again at once.
	isIdle := a.requests == nil && !plan.NeedsHeal() && !plan.Has(repair.Down)
	if isAtBreakpoint {
		statements = append(statements, "BREAK CLEAR", "RUN")
	}
	if a.needsTime || isIdle || !e.Cluster.Auto() || e.Cluster.Replicas() > 1 {
		statements = append(statements, advance(2*e.VoteTimeout))
	}
	statements = append(statements, a.requests...)
	if !e.Cluster.Auto() && a.requests != nil {
		statements = append(statements, "RUN")
	}
	e.addf("%s %s%s.", strings.Join(statements, "; "), a.result, provisoOf(t))
}

// provisoOf returns the clause that ends a promise if a missing rule lets a participant stop waiting, or else "".
// Even a repair can make it do so: HEAL starts a round of inquiries, which fails if the coordinator is still down.
func provisoOf(t *txntrace.Txn) string {
	switch t.LoneOutcome() {
	case txntrace.Aborted:
		return ", unless a blocked site aborts alone first"
	case txntrace.Committed:
		return ", unless a blocked site commits alone first"
	}
	return ""
}

// advance returns a statement that lets at least a duration pass.
func advance(d time.Duration) string {
	return "ADVANCE " + (d + time.Second - 1).Truncate(time.Second).String()
}

// isCutOff reports whether a partition, a DROP or a long DELAY is between a node and one of some others.
func (e *explanation) isCutOff(node string, others ...string) bool {
	c, isEngine := e.Cluster.(*engine.Cluster)
	if !isEngine {
		return slices.ContainsFunc(others, func(other string) bool {
			return e.isUp(node) && e.isUp(other) && !e.Cluster.Reaches(node, other)
		})
	}
	sides, links := c.Network()
	return slices.ContainsFunc(others, func(other string) bool {
		separates := func(side []string) bool { return slices.Contains(side, node) != slices.Contains(side, other) }
		obstructs := func(l engine.LinkView) bool {
			isBetween := (l.From == node && l.To == other) || (l.From == other && l.To == node)
			return isBetween && (l.Drop > 0 || 2*l.Delay >= e.Inquiry)
		}
		return slices.ContainsFunc(sides, separates) || slices.ContainsFunc(links, obstructs)
	})
}

// letsLearn returns the result of advice, as in "lets n3 learn the outcome: commit". outcome may be "".
func letsLearn(learners []string, outcome string) string {
	who := phrase.And(learners)
	if len(learners) > maxListed {
		who = "the participants"
	}
	return "lets " + who + " learn the outcome" + strings.TrimSuffix(": "+outcome, ": ")
}

// outcomeOf returns "commit" or "abort" if the trace shows that the outcome is certain, and otherwise "".
func outcomeOf(t *txntrace.Txn) string {
	end := t.Ending
	switch {
	case end.Commit != nil && t.MayStillAbort():
	case t.CommitPoint() != nil && end.Abort == nil && t.CommitPoint().Corruption == nil:
		return "commit"
	case end.Commit == nil && end.Abort != nil && end.State != txntrace.Split:
		return "abort"
	}
	return ""
}

// placesOf returns the nodes of some participants or, if those are replicated, their ranges.
func (e *explanation) placesOf(participants []*txntrace.Participant) (places []string) {
	for _, p := range participants {
		if e.Cluster.Replicas() > 1 {
			places = append(places, p.Range)
		} else {
			places = append(places, p.Node)
		}
	}
	slices.SortFunc(places, e.nodeNames().Compare)
	return slices.Compact(places)
}

// adviceFor returns advice that needs some participants and some further nodes.
func (e *explanation) adviceFor(participants []*txntrace.Participant, nodes ...string) advice {
	if e.Cluster.Replicas() > 1 {
		return advice{nodes: nodes, ranges: e.placesOf(participants)}
	}
	return advice{nodes: append(e.placesOf(participants), nodes...)}
}
