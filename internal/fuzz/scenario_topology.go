package fuzz

import (
	"math/rand/v2"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
)

const (
	covRebalanced    = "REBALANCE moved a replica"
	covRemoved       = "a node was removed"
	covRemovalWaited = "REMOVE NODE was BUSY with a transaction"
	covRedirected    = "a stale route was redirected"
	covLookedUp      = "a node looked a route up"
)

var topologyEvents = []string{
	covRebalanced, covRemoved, covRemovalWaited, covRedirected, covLookedUp,
}

// maxTopologyNodes limits the nodes of a run, including the removed ones.
const maxTopologyNodes = 9

// topologyScenario adds, rebalances and removes nodes during the general scenario.
var topologyScenario = func() *scenario {
	s := combine("topology", changeTopology(true), mayReplicate,
		&scenario{checkers: checkers{newRaftChecker}}, placeServices)
	s.events, s.isExtra = topologyEvents, true
	return s
}()

// withTopology returns a scenario that adds, rebalances and removes nodes during inner, which may
// be followed by further layers.
func withTopology(inner ...*scenario) *scenario {
	layers := slices.Concat([]*scenario{changeTopology(false)}, inner, []*scenario{placeServices})
	s := combine("topology-"+inner[0].name, layers...)
	s.isExtra = true
	return s
}

var mayReplicate = &scenario{setup: maybeReplicate}

// changeTopology returns the layer that changes the nodes. With templates, it also runs
// topologyTemplates.
func changeTopology(templates bool) *scenario {
	return &scenario{
		next: func(gen *generator) string {
			switch {
			case templates && gen.chance(15):
				return gen.queueTopologyTemplate()
			case gen.chance(70), gen.isAdminHeavy() && gen.chance(100):
				return gen.topologyStatement()
			case gen.isAdminHeavy() && gen.chance(80):
				return gen.advanceGroups()
			}
			return ""
		},
		checkers: checkers{newTopologyChecker},
	}
}

// placeServices is the layer that places the oracle on a node in half of the runs, and the
// directory in half.
var placeServices = &scenario{
	plan: func(p *plan, r *rand.Rand) {
		const most = 5 // leaves room for ADD NODE
		p.nodes = max(p.nodes, 2+r.IntN(3))
		p.nodes, p.changesNodes = min(p.nodes, most), true
		p.addRaftCrashPoints(r)
	},
	setup: func(p *plan, r *rand.Rand, lines []string) []string {
		for _, service := range services {
			if r.IntN(2) == 0 {
				lines = append(lines, "PLACE "+service+" ON "+lang.NodeID(1+r.IntN(p.nodes)).String())
			}
		}
		return lines
	},
	// A quorum of each range is not enough for progress if a service can be down.
	allows: func(sim *simulation, kind string) bool {
		return kind == "availability" && len(placedServices(sim.Cluster())) > 0
	},
}

var services = []string{"ORACLE", "DIRECTORY"}

// placedServices returns the services that have been placed, as PLACE names them.
func placedServices(c *engine.Cluster) (placed []string) {
	oracle, directory := c.Services()
	if oracle != "" {
		placed = append(placed, "ORACLE")
	}
	if directory != "" {
		placed = append(placed, "DIRECTORY")
	}
	return placed
}

// topologyStatement returns a statement that changes the nodes, or makes routes stale.
func (gen *generator) topologyStatement() string {
	c := gen.Cluster()
	switch n, placed := gen.IntN(20), placedServices(c); {
	case n < 3 && len(c.NodeViews()) < maxTopologyNodes:
		return "ADD NODE"
	case n < 6:
		return gen.asOperator("REBALANCE")
	case n < 10:
		node := gen.anyNode()
		if draining := nodes(c, view.NodeDraining); len(draining) > 0 {
			node = gen.oneOf(draining...)
		} else if txns := c.TxnViews(); len(txns) > 0 && gen.chance(600) {
			node = txns[gen.IntN(len(txns))].Coordinator
		}
		return gen.asOperator("REMOVE NODE " + node)
	case n == 10 && len(placed) > 0:
		return "PLACE " + gen.oneOf(placed...) + " ON " + gen.anyNode()
	case n == 11 && gen.chance(200):
		return "PLACE " + gen.oneOf(services...) + " ON " + gen.anyNode()
	case n < 14:
		return gen.splitRange()
	case c.Replicas() > 1:
		return gen.adminStatement()
	}
	return gen.asOperator("MOVE " + gen.letter() + "m TO " + gen.anyNode())
}

// topologyTemplates are schedules that are too rare by chance, as comma-separated statements. $C is
// a random node, $O that of the oracle, and $V a fresh value.
var topologyTemplates = []string{
	// A coordinator is removed although its participants have missed COMMIT, or ABORT (rules N4 and N5
	// in docs/internals/protocol.md).
	untilCutOff + "BREAK CLEAR, RUN, olga: REMOVE NODE $C, HEAL",
	untilCutOff + "tina: ROLLBACK, BREAK CLEAR, RUN, olga: REMOVE NODE $C, HEAL",
	// A second reply with start_ts arrives while the coordinator waits for commit_ts (O3).
	"AUTO OFF, RUN, DUP $C $O, tina: BEGIN ON $C, tina: PUT a3 $V, STEP, DELAY $O $C 300ms, STEP, " +
		"DELAY $O $C 0, RUN 50ms, vic: GET a3, RUN 100ms, DELAY $C $O 400ms, tina: COMMIT, RUN, " +
		"DELAY $C $O 0",
}

const untilCutOff = "tina: BEGIN ON $C, tina: PUT a3 $V, tina: PUT z3 $V, olga: REMOVE NODE $C, " +
	"RUN, BREAK $C votes.in, tina: COMMIT, RUN, PARTITION $C, "

// queueTopologyTemplate queues a random template, and returns the statement to run before it.
func (gen *generator) queueTopologyTemplate() string {
	template := gen.oneOf(topologyTemplates...)
	oracle, _ := gen.Cluster().Services()
	if oracle == "" && strings.Contains(template, "$O") {
		return ""
	}
	gen.manual = gen.manual || strings.Contains(template, "AUTO OFF")
	roles := strings.NewReplacer("$C", gen.anyNode(), "$O", oracle, "$V", gen.freshValue())
	gen.queue = append(gen.queue, strings.Split(roles.Replace(template), ", ")...)
	return "RUN"
}

// newTopologyChecker checks:
//
//	always          a removed node has no replica
//	after healing   REMOVE NODE finishes for every draining node, and REBALANCE evens out the rest
func newTopologyChecker() checker {
	return checker{
		onResult: checkTopologyResult, onEnd: finishTopology,
		onTrace: func(sim *simulation, e *engine.TraceView) {
			switch {
			case e.EventKind() != engine.TraceDeliver:
			case e.MessageType() == view.MsgWrongRange && e.Content() != "":
				sim.covered[covRedirected]++
			case e.MessageType() == view.MsgRoute:
				sim.covered[covLookedUp]++
			}
		},
	}
}

func checkTopologyResult(sim *simulation, r *session.Result) {
	switch r.Stmt.(type) {
	case lang.Rebalance:
		sim.covered.countIf(covRebalanced, r.Rows != nil && len(r.Rows.Rows) > 0)
	case lang.RemoveNode:
		isBusy := r.Error != nil && r.Error.Code == errcode.Busy
		sim.covered.countIf(covRemoved, r.Status == session.OK)
		sim.covered.countIf(covRemovalWaited, isBusy && r.Error.Other != 0)
	case lang.Check:
	default:
		return
	}
	for _, n := range sim.Cluster().NodeViews() {
		if n.State == view.NodeRemoved && n.Ranges > 0 {
			sim.fail("topology", "%s is removed, but has %d replicas", n.Node, n.Ranges)
		}
	}
}

// finishTopology checks that a healthy cluster can complete every change of its shape.
func finishTopology(sim *simulation) {
	mustSucceed := func(line string) {
		for _, r := range sim.exec("main: " + line) {
			if r.Session == "main" && r.Status != session.OK {
				sim.fail("topology", "after healing, %s is %s: %v", line, r.Status, r.Error)
			}
		}
	}
	_, clocks := sim.Cluster().Clocks()
	for _, c := range clocks {
		if c.Rate < 100 { // as a new leader, it could wait for the old lease beyond vote-timeout
			mustSucceed("CLOCK " + c.Node + " RATE 100%")
		}
	}
	for _, node := range nodes(sim.Cluster(), view.NodeDraining) {
		mustSucceed("REMOVE NODE " + node)
	}
	mustSucceed("REBALANCE")
	mustSucceed("ADVANCE 10s") // the new leaders may have to wait for the old leases
	if sim.failed() {
		return
	}
	var replicas []int
	for _, n := range sim.Cluster().NodeViews() {
		if slices.Contains(sim.Cluster().Tooling().DataNodes(), n.Node) {
			replicas = append(replicas, n.Ranges)
		}
	}
	if slices.Max(replicas) > slices.Min(replicas)+1 {
		sim.fail("topology", "after REBALANCE, the nodes have %v replicas", replicas)
	}
}
