package diagnosis

import (
	"slices"

	"conclave/engine"
	"conclave/engine/protocol/repair"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/util/text/phrase"
)

// plan returns the present obstacles to a need.
func (e *explanation) plan(need repair.Need) repair.Plan {
	if c, isEngine := e.Cluster.(*engine.Cluster); isEngine {
		return c.Tooling().PlanRepair(need)
	}
	return repair.PlanFor(viewedCluster{e}, need)
}

// planFor returns the plan after which some nodes are up, and reach each other and some ranges. A
// removed node has no transaction left, so nothing waits for it (rule N5 in protocol.md).
func (e *explanation) planFor(nodes, ranges []string) repair.Plan {
	isRemoved := func(node string) bool { return e.plan(repair.Need{Coordinator: node}).Has(repair.Removed) }
	nodes = slices.DeleteFunc(slices.Clone(nodes), isRemoved)
	// A slow link between replicas can keep a range electing leaders.
	return e.plan(repair.Need{Nodes: nodes, Ranges: ranges, HasTimedOut: e.Cluster.Replicas() > 1})
}

// addObstacle adds a sentence that begins with a clause on an obstacle, and says what ends it.
func (e *explanation) addObstacle(clause string, plan repair.Plan) {
	switch {
	case plan.IsImpossible():
		e.addf("%s. %s", clause, plan.Faults(repair.None))
	case len(plan) == 0:
		e.addf("%s.", clause)
	default:
		e.addf("%s: %s ends that.", clause, plan.Line())
	}
}

// viewedCluster implements repair.Cluster for a Cluster that is not the engine's. Its views show only
// crashes and partitions.
type viewedCluster struct{ *explanation }

func (c viewedCluster) Node(name string) repair.Node {
	return repair.Node{Number: c.nodeNames().Number(name), IsDown: !c.isUp(name)}
}

func (c viewedCluster) ActiveNodes() []string { return c.Cluster.LiveNodes() }

func (c viewedCluster) Link(a, b string) repair.Obstacle {
	if c.isCutOff(a, b) {
		return repair.Obstacle{Kind: repair.Partitioned, Node: a, Peer: b}
	}
	return repair.Obstacle{}
}

func (c viewedCluster) Range(name string) (r repair.Range) {
	if g := findView(c.Cluster.Groups(), func(g engine.GroupView) bool { return g.Range == name }); g != nil {
		for _, replica := range g.Copies {
			r.Voters = append(r.Voters, replica.Node)
		}
	}
	return r
}

// suggestRepair applies if a transaction or its last statement has failed for lack of a quorum, a node or disk
// space, and a retry would too. It advises no retry if a part of the transaction has committed.
func (e *explanation) suggestRepair(t *txntrace.Txn) bool {
	hasFailedStatement := t.Ending.State == txntrace.Open && endsInError(t)
	if t.Ending.State != txntrace.Aborted && !hasFailedStatement {
		return false
	}
	need, hasMetOutage := e.needOfRetry(t)
	if !hasMetOutage {
		return false
	}
	plan := e.plan(need)
	if len(plan) == 0 {
		return false
	}
	if disks := plan.Nodes(repair.FullDisk, repair.FailingDisk); len(disks) == len(plan) {
		e.addf("%s lets a retry write to the disk of %s.", plan.Line(), phrase.And(disks))
		return true
	}
	e.adviseByPlan(t, advice{ranges: need.Ranges, result: e.describeRetry(t, need)}, plan)
	return true
}

// lastError returns the last reply that has told the client of a failure, or nil.
func lastError(t *txntrace.Txn) *txntrace.Event {
	return t.Last(txntrace.Now, func(v *txntrace.Event) bool {
		return v.EventKind() == engine.TraceReply && v.Reason() != "" && v.Reason() != view.ReasonRolledBack
	})
}

// endsInError reports whether the last read or write of a transaction has failed. A statement of several
// operations, such as MSET, then rolls back to a savepoint.
func endsInError(t *txntrace.Txn) bool {
	failure := lastError(t)
	latest := t.Last(txntrace.Now, func(v *txntrace.Event) bool {
		return v.Statement() != "" && v.Statement() != "ROLLBACK TO" && v.Statement() != "RELEASE"
	})
	return failure != nil && (latest == nil || latest.Seq < failure.Seq)
}

// outageReasons are the reasons for an error that a fault can cause again.
var outageReasons = []string{
	view.ReasonNodeDown, view.ReasonTimeout, view.ReasonDiskFull, view.ReasonNoTimestamp,
	view.ReasonOutcomeUnknown, view.ReasonAbortedByPeer,
}

// needOfRetry returns what a retry of a failed transaction or statement needs, and whether an outage has
// caused the failure.
func (e *explanation) needOfRetry(t *txntrace.Txn) (need repair.Need, hasMetOutage bool) {
	need = repair.Need{Coordinator: t.Coordinator.Node}
	// The retry gets another coordinator if it has to.
	if t.Coordinator.Crash != nil || e.plan(need).IsImpossible() {
		need.Coordinator = ""
	}
	need.IsTxn = true
	add := func(place txntrace.Actor) {
		if place.Range != "" && !slices.Contains(need.Ranges, place.Range) {
			need.Ranges = append(need.Ranges, place.Range)
		}
		if t.Cluster == nil && e.Cluster.Replicas() <= 1 { // the views have no unreplicated range
			need.Nodes = append(need.Nodes, place.Node)
		}
	}
	for _, cause := range t.Ancestry(t.Ending.Abort, t.Coordinator.LastAnswer) {
		if cause.Type == txntrace.EventNoQuorum {
			hasMetOutage = true
			add(txntrace.Actor{Node: t.Coordinator.Node, Range: cause.Range})
		}
	}
	answer := lastError(t)
	if answer != nil && t.Coordinator.Crash == nil && slices.Contains(outageReasons, answer.Reason()) {
		hasMetOutage = true
		need.HasTimedOut = answer.Reason() != view.ReasonNodeDown && answer.Reason() != view.ReasonDiskFull
	}
	voters := t.Voters()
	for _, p := range voters {
		add(p.Actor)
		need.Writes = need.Writes || p.HasWrites
	}
	if request := lastRequest(t); len(voters) == 0 && request != nil {
		add(txntrace.Actor{Node: request.To.Node, Range: request.Sent.Range})
	}
	if t.ID == e.TxnWithError {
		need.Writes = need.Writes || e.NeedOfError.Writes
		for _, name := range e.NeedOfError.Ranges {
			if !slices.Contains(need.Ranges, name) {
				need.Ranges = append(need.Ranges, name)
			}
		}
	}
	return need, hasMetOutage
}

// lastRequest returns the last message with which the coordinator has tried to read or lock a key, or nil.
func lastRequest(t *txntrace.Txn) *txntrace.Message {
	for _, m := range slices.Backward(t.Messages) {
		if m.Is(view.MsgRead, view.MsgScan, view.MsgLock, view.MsgLookup) {
			return m
		}
	}
	return nil
}

// describeRetry returns the result of the repairs for a retry.
func (e *explanation) describeRetry(t *txntrace.Txn, need repair.Need) string {
	var unanswered []*txntrace.Message
	if need.HasTimedOut {
		unanswered = t.Unanswered(lastError(t).Seq)
	}
	silent := e.silentNodes(repair.Need{Coordinator: need.Coordinator, Nodes: need.Nodes})
	for _, name := range need.Ranges {
		// A faulty link to any replica is a suspect only if the range has failed to reply.
		hasTimedOut := slices.ContainsFunc(unanswered, func(m *txntrace.Message) bool { return m.To.Range == name })
		part := repair.Need{Coordinator: need.Coordinator, Ranges: []string{name}, HasTimedOut: hasTimedOut}
		nodes := e.silentNodes(part)
		if nodes != nil && e.Cluster.Replicas() > 1 {
			return "lets a retry reach a quorum of " + name
		}
		silent = append(silent, nodes...)
	}
	silent = append(silent, e.silentNodes(need)...)
	if silent == nil {
		return "lets a retry go on"
	}
	slices.SortFunc(silent, e.nodeNames().Compare)
	return "lets a retry get a reply from " + phrase.And(slices.Compact(silent))
}

// silentNodes returns the nodes that a crash or the network keeps from replying to the coordinator of a need.
func (e *explanation) silentNodes(need repair.Need) (nodes []string) {
	for _, o := range e.plan(need) {
		switch {
		case o.Peer != "" && o.Node == need.Coordinator:
			nodes = append(nodes, o.Peer)
		case o.Peer != "" || o.Kind == repair.Down:
			nodes = append(nodes, o.Node)
		}
	}
	return nodes
}
