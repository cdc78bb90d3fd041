package fuzz

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/crashpoint"
)

// These scenarios run the timestamp sources, leader leases and Percolator on top of another
// scenario, which the seed chooses: the general one, replicas, moves, or SQL. Type clockAssumptions
// decides which guarantees a run must keep.

var hlcScenario = clockScenario("hlc", covUncertainRestart, covUncertainAbort, covCausalReverse)

var leaseScenario = onAnyOf(&scenario{
	name: "leases", events: []string{covLeaseRead, covLeaseWait, covSlowLeader},
	setup: func(p *plan, r *rand.Rand, lines []string) []string {
		source := pick(r, "oracle", "oracle", "hlc", "truetime")
		lines = withSource(source, p, r, lines)
		lines = append(lines, "SET leader-lease "+pick(r, "20ms", "100ms", "400ms", "2s"))
		slowest := pick(r, 100, 90, 90, 30)
		for n := range p.nodes {
			lines = append(lines, fmt.Sprintf("CLOCK n%d RATE %d%%", n+1, pick(r, slowest, 100)))
		}
		return lines
	},
	next: func(gen *generator) string {
		switch {
		case gen.chance(25) && gen.Cluster().Replicas() > 1:
			return gen.readFromDeposedLeader()
		case gen.chance(4):
			return "SET leader-lease " + gen.oneOf("0s", "50ms", "1s")
		}
		return ""
	},
}, replicaScenario, replicaScenario, replicatedSQL, moveScenario)

var percolatorScenario = onAnyOf(&scenario{
	name: "percolator", events: []string{covRollForward, covRollBack, covLiveWriterAborted},
	plan: func(p *plan, _ *rand.Rand) { p.favour(faultCrash) },
	setup: func(_ *plan, r *rand.Rand, lines []string) []string {
		return append(lines, percolatorSettings(r)...)
	},
	next: func(gen *generator) string {
		switch {
		case gen.chance(20):
			return "KILL " + gen.anyNode() + " AT " + gen.oneOf("prepare.sent", "votes.in", "client.told")
		case gen.chance(20):
			return "RECOVER ALL"
		case gen.chance(15): // a prewrite or a decision that outlasts the locks
			return fmt.Sprintf("DELAY %s %s %s", gen.anyNode(), gen.anyNode(), millis(gen.IntN(400)))
		case gen.chance(4):
			return "SET protocol " + gen.oneOf("percolator", "percolator", "two-phase")
		case gen.chance(10):
			return gen.overtakePrewrite()
		}
		return ""
	},
}, everyBase...)

const (
	covUncertainRestart  = "hlc: an uncertain version restarts a read"
	covUncertainAbort    = "hlc: an uncertain version aborts a transaction"
	covCausalReverse     = "hlc: causal reverse"
	covCommitWait        = "truetime: a commit waits"
	covLeaseRead         = "leases: a read needs no quorum"
	covLeaseWait         = "leases: a new leader waits"
	covSlowLeader        = "leases: a slow clock causes an anomaly"
	covRollForward       = "percolator: a lock is rolled forward"
	covRollBack          = "percolator: a lock is rolled back"
	covLiveWriterAborted = "percolator: a live transaction is rolled back"
)

// everyBase lists the scenarios on which the others of this file run. Repeats are more likely.
var everyBase = []*scenario{
	general, general, general, replicaScenario, replicaScenario, moveScenario, sqlScenario,
	replicatedSQL,
}

var replicatedSQL = combine("", replicaScenario, sqlScenario)

// onAnyOf returns top, combined with the one of bases that the seed chooses. Every run has the
// checkers of Raft, SQL and the clocks, which find nothing to check in a run without them.
func onAnyOf(top *scenario, bases ...*scenario) *scenario {
	base := &scenario{
		plan: func(p *plan, r *rand.Rand) {
			p.base = combine("", pick(rand.New(rand.NewPCG(p.seed, 8)), bases...))
			p.base.plan(p, r)
		},
		setup: func(p *plan, r *rand.Rand, lines []string) []string {
			return p.base.setup(p, r, lines)
		},
		next:     func(gen *generator) string { return gen.base.next(gen) },
		begin:    func(c *client) string { return c.base.begin(c) },
		checkers: checkers{newRaftChecker, newSQLChecker, newClockChecker},
		allows:   func(sim *simulation, kind string) bool { return sim.clocks.allows(sim, kind) },
	}
	s := combine(top.name, base, top)
	s.events, s.isExtra = top.events, true
	return s
}

// newClockChecker counts the events of clocks, leases and Percolator, and runs CHECK STRICT.
func newClockChecker() checker {
	return checker{
		onTrace: func(sim *simulation, e *engine.TraceView) {
			switch name := clockEvents[e.EventKind()]; {
			case name != "":
				sim.covered[name]++
			case e.EventKind() == engine.TraceUncertainRead && e.Status() == "restart":
				sim.covered[covUncertainRestart]++
			case e.EventKind() == engine.TraceUncertainRead:
				sim.covered[covUncertainAbort]++
			case e.EventKind() == engine.TraceReply && e.Reason() == "lock expired":
				sim.covered[covLiveWriterAborted]++
			}
		},
		onEnd: func(sim *simulation) { sim.clocks.checkRealTime(sim) },
	}
}

var clockEvents = map[engine.TraceKind]string{
	engine.TraceCommitWait:  covCommitWait,
	engine.TraceLeaseRead:   covLeaseRead,
	engine.TraceLeaseWait:   covLeaseWait,
	engine.TraceRollForward: covRollForward,
	engine.TraceRollBack:    covRollBack,
}

// clockScenario returns the scenario of a timestamp source.
func clockScenario(source string, events ...string) *scenario {
	return onAnyOf(&scenario{
		name: source, events: events,
		plan: func(p *plan, r *rand.Rand) {
			p.points = append(slices.Clip(p.points), crashpoint.NamesIn(crashpoint.TrueTime)...)
			p.level = pick(r, p.level, "SNAPSHOT", "SERIALIZABLE", "SERIALIZABLE")
			if r.IntN(2) == 0 { // many transactions within max-offset
				p.faultRate, p.restartRate = p.faultRate/4, 0
			}
		},
		setup: func(p *plan, r *rand.Rand, lines []string) []string {
			if r.IntN(4) == 0 {
				lines = append(lines, percolatorSettings(r)...)
			}
			return withSource(source, p, r, lines)
		},
		next: nextClockFault,
	}, everyBase...)
}

// nextClockFault sets a clock, or starts a schedule in which skew matters.
func nextClockFault(gen *generator) string {
	switch {
	case gen.chance(15):
		return gen.setOffset(gen.Rand, gen.anyNode())
	case gen.chance(15):
		return gen.writeThenReadElsewhere()
	case gen.chance(25):
		return gen.skewedSchedule()
	}
	return ""
}

// withSource selects a timestamp source before the first transaction, and skews the clocks after
// the last of lines. Most runs stay within max-offset, which for local means no skew.
func withSource(source string, p *plan, r *rand.Rand, lines []string) []string {
	bound := pick(r, 10*time.Millisecond, 100*time.Millisecond, 400*time.Millisecond)
	p.maxSkew = bound / 2 // two clocks then differ by at most bound
	switch {
	case r.IntN(3) == 0:
		p.maxSkew = pick(r, bound, 900*time.Millisecond)
	case source == "local":
		p.maxSkew = 0
	}
	first := []string{lines[0], "SET timestamps " + source, "SET max-offset " + bound.String()}
	lines = append(first, lines[1:]...)
	for n := range p.nodes {
		lines = append(lines, p.setOffset(r, fmt.Sprint("n", n+1)))
	}
	return lines
}

// setOffset returns a CLOCK statement with an offset of at most maxSkew, usually an extreme one.
func (p *plan) setOffset(r *rand.Rand, node string) string {
	tenths := time.Duration(r.IntN(21) - 10) // from -10 to 10
	offset := pick(r, -p.maxSkew, p.maxSkew, p.maxSkew*tenths/10)
	return fmt.Sprintf("CLOCK %s OFFSET %v", node, offset)
}

func percolatorSettings(r *rand.Rand) []string {
	return []string{"SET protocol percolator", "SET lock-ttl " + pick(r, "5ms", "50ms", "300ms", "3s")}
}

// writeThenReadElsewhere commits a write through one node, and reads it through two others while
// the commit may still be on its way.
func (gen *generator) writeThenReadElsewhere() string {
	key := gen.scratchKey()
	gen.manual = true
	gen.queue = append(gen.queue, "olga: PUT "+key+" "+gen.freshValue())
	for _, reader := range []string{"otto", "owen"} {
		gen.queue = append(gen.queue, "RUN "+millis(1+gen.IntN(30)), reader+": GET "+key)
	}
	return fmt.Sprintf("AUTO OFF; USE olga ON %s; USE otto ON %s; USE owen ON %s; USE main",
		gen.anyNode(), gen.anyNode(), gen.anyNode())
}

// skewedSchedule puts the clock of one node ahead of all others, and runs a schedule in which that
// matters. Keys a and b are random; node slow leads a, and node fast leads b.
func (gen *generator) skewedSchedule() string {
	a, b := gen.scratchKey(), gen.scratchKey()
	slow, _ := gen.Cluster().Leader(a)
	fast, _ := gen.Cluster().Leader(b)
	others := slices.DeleteFunc(nodes(gen.Cluster(), ""), func(n string) bool {
		return n == slow || n == fast
	})
	hasTwoLeaders := slow != "" && fast != "" && slow != fast
	if !hasTwoLeaders || len(others) == 0 {
		return ""
	}
	third := pick(gen.Rand, others...)
	queue := func(session string, statements ...string) {
		for _, statement := range statements {
			gen.queue = append(gen.queue, session+": "+statement)
		}
	}
	begin := func(session, node string, statements ...string) {
		queue(session, "ROLLBACK", "BEGIN "+gen.level+" ON "+node)
		queue(session, statements...)
	}
	put := func(key string) string { return "PUT " + key + " " + gen.freshValue() }
	gen.queue = append(gen.queue, "HEAL", "RECOVER ALL")
	for n := range gen.nodes {
		gen.queue = append(gen.queue, fmt.Sprintf("CLOCK n%d OFFSET %v", n+1, -gen.maxSkew))
	}
	gen.queue = append(gen.queue, "ADVANCE "+(2*gen.maxSkew+time.Millisecond).String(),
		fmt.Sprintf("CLOCK %s OFFSET %v", fast, gen.maxSkew))
	switch gen.IntN(3) {
	case 0: // causal reverse: the reader can see only the later write
		begin("otto", fast, "GET "+b)
		begin("olga", fast, put(b), "COMMIT")
		begin("owen", slow, put(a), "COMMIT")
		queue("otto", "GET "+a, "COMMIT")
	case 1: // an acknowledged write is still an intent, above the reader's snapshot
		begin("olga", fast, put(a), put(b), "KILL "+fast+" AT client.told", "COMMIT")
		begin("otto", third, "GET "+a)
		queue("olga", "RECOVER "+fast)
		queue("otto", "COMMIT")
	default: // only the decision tells node slow how late the commit timestamp is
		begin("olga", third, "GET "+a, put(b), "COMMIT")
		begin("owen", slow, put(a), "COMMIT")
		begin("otto", slow, "GET "+a, "GET "+b, "COMMIT")
	}
	gen.manual = false
	return "BREAK CLEAR; AUTO ON; RUN"
}

// overtakePrewrite delays a PREPARE, so that a reader of the transaction's other key may ask the
// primary before the prewrite has arrived there.
func (gen *generator) overtakePrewrite() string {
	a, b := gen.scratchKey(), gen.scratchKey()
	primary, _ := gen.Cluster().Leader(min(a, b))
	secondary, _ := gen.Cluster().Leader(max(a, b))
	if primary == "" || secondary == "" || primary == secondary {
		return ""
	}
	gen.manual = true
	link := "DELAY " + secondary + " " + primary
	gen.queue = append(gen.queue, link+" 150ms",
		fmt.Sprintf("olga: MSET %s %s %s %s", a, gen.freshValue(), b, gen.freshValue()),
		"RUN 30ms", link+" 0ms", "otto: GET "+max(a, b), "RUN 300ms")
	return fmt.Sprintf("AUTO OFF; SET lock-ttl 5ms; USE olga ON %s; USE otto ON %[1]s; USE main",
		secondary)
}

// readFromDeposedLeader gives a leader a lease, cuts it off, writes through its successor, and then
// reads from it again.
func (gen *generator) readFromDeposedLeader() string {
	key, g := gen.randomGroup()
	next := gen.randomMember(&g)
	if g.Leader == "" || next == g.Leader {
		return ""
	}
	key = strings.TrimSuffix(key, "m") + "1"
	gen.manual = false
	gen.queue = append(gen.queue,
		"USE olga ON "+g.Leader+"; USE otto ON "+next+"; USE main", "olga: GET "+key,
		gen.isolate(g.Leader), "owen: LEAD "+key+" ON "+next, "otto: PUT "+key+" "+gen.freshValue(),
		"olga: GET "+key, "HEAL")
	return "BREAK CLEAR; AUTO ON; RUN"
}
