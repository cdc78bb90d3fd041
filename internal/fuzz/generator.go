package fuzz

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"

	"conclave/engine/view"
	"conclave/util/text/phrase"
)

// generator produces the statements of a run one at a time, inspecting the cluster to choose the
// next. It emits only ordinary statements, so a run can be replayed without it. With AUTO OFF the
// cluster processes events only on STEP, RUN and the like, so the generator also chooses their
// order. Probabilities are in thousandths.
type generator struct {
	*simulation
	plan
	*rand.Rand
	txnClients []*client
	queue      []string // statements already chosen, to be emitted next
	values     int      // counter that makes written values unique
	lastClient *client  // the client that issued the last statement
	fullDisk   string   // a node whose disk is full, or ""
	splits     int
	manual     bool // AUTO is OFF
}

// simulate generates and executes the run that the plan describes.
func (p plan) simulate() *simulation {
	gen := &generator{simulation: p.scenario.newSimulation(), plan: p,
		Rand: rand.New(rand.NewPCG(p.seed, 3))}
	defer gen.removeFolder()
	for i := range gen.plan.numClients {
		name := clientNames[i]
		if gen.hasSites {
			name = phrase.Txn(uint64(i + 1))
		}
		gen.txnClients = append(gen.txnClients, &client{generator: gen, name: name})
	}
	for _, line := range gen.setup() {
		gen.exec(line)
	}
	for _, c := range gen.txnClients {
		if gen.chance(700) { // otherwise n1 is its coordinator
			gen.exec("USE " + c.name + " ON " + gen.anyNode())
		}
	}
	gen.exec("USE main")
	for i := 0; i < gen.length && !gen.failed(); i++ {
		gen.exec(gen.next())
	}
	if !gen.failed() {
		gen.rollBackUnfinished()
		gen.finish()
	}
	gen.countOutcomes()
	return gen.simulation
}

// rollBackUnfinished rolls back every transaction that still has statements to run, because
// committing half of a transfer would violate the INVARIANT.
func (gen *generator) rollBackUnfinished() {
	for _, c := range gen.txnClients {
		if len(c.remaining) > 0 && gen.ledger.open[c.name] != nil {
			gen.exec(c.name + ": ROLLBACK")
		}
	}
}

var clientNames = []string{"alice", "bob", "carol", "dave", "erin", "frank"}

// chance returns true with the given probability, in thousandths.
func (gen *generator) chance(permille int) bool { return gen.IntN(1000) < permille }

// oneOf picks uniformly, so a repeated word is more likely.
func (gen *generator) oneOf(words ...string) string { return pick(gen.Rand, words...) }

// next returns the next line of the run.
func (gen *generator) next() string {
	if len(gen.queue) > 0 {
		line := gen.queue[0]
		gen.queue = gen.queue[1:]
		return line
	}
	if gen.plan.scenario.next != nil {
		if line := gen.plan.scenario.next(gen); line != "" {
			return line
		}
	}
	if gen.chance(8) {
		return "CHECK"
	}
	if gen.disrupted && gen.chance(gen.restartRate) {
		return gen.restart()
	}
	if gen.chance(gen.faultRate) {
		if line := gen.fault(); line != "" {
			return line
		}
	}
	if _, held := gen.Cluster().PausedAt(); held && gen.chance(500) {
		return gen.oneOf("RUN", "RUN", "STEP")
	}
	if gen.manual && gen.chance(550) {
		return gen.step()
	}
	if !gen.manual && gen.chance(30) {
		return "ADVANCE " + millis(1+gen.IntN(1500))
	}
	if gen.stepping > 0 && gen.chance(gen.autoToggleRate()) {
		gen.manual = !gen.manual
		if gen.manual {
			return "AUTO OFF"
		}
		return "AUTO ON"
	}
	return gen.clientStatement()
}

// autoToggleRate returns the probability of toggling AUTO, in permille.
func (gen *generator) autoToggleRate() int {
	if gen.stepping == 1000 {
		if gen.manual {
			return 5
		}
		return 900
	}
	return gen.stepping
}

// step returns a statement that processes one or a few events, in order or out of order.
func (gen *generator) step() string {
	if gen.IntN(100) < gen.reorderRate {
		if m := gen.randomMessage(); m != "" {
			return "DELIVER " + m
		}
	}
	switch gen.IntN(40) {
	case 0:
		return "RUN"
	case 1, 2:
		return "RUN " + millis(1+gen.IntN(40))
	case 3:
		return "ADVANCE " + millis(1+gen.IntN(1200))
	case 4, 5, 6, 7, 8, 9, 10, 11:
		return "STEP " + strconv.Itoa(2+gen.IntN(6))
	}
	return "STEP"
}

// randomMessage returns the name of a message in flight, or "" if there is none. It favours the
// kinds in decisiveKinds.
func (gen *generator) randomMessage() string {
	all := gen.Cluster().Messages()
	if len(all) == 0 {
		return ""
	}
	one, other := &all[gen.IntN(len(all))], &all[gen.IntN(len(all))]
	if slices.Contains(decisiveKinds, other.Kind) {
		one = other
	}
	return one.Message
}

// decisiveKinds are the message kinds that a commit decision depends on.
var decisiveKinds = []string{
	view.MsgPrepare, view.MsgVote, view.MsgCommit, view.MsgOnePhase, view.MsgOnePhaseReply,
}

// clientStatement returns the next statement of a random client.
func (gen *generator) clientStatement() string {
	next := gen.txnClients[gen.IntN(len(gen.txnClients))]
	if gen.lastClient != nil && gen.chance(gen.sameClientRate) {
		next = gen.lastClient
	}
	gen.lastClient = next
	if gen.ledger.waiting[next.name] {
		free := slices.DeleteFunc(slices.Clone(gen.txnClients), func(c *client) bool {
			return gen.ledger.waiting[c.name]
		})
		switch {
		case gen.chance(40):
			return next.name + ": ROLLBACK"
		case len(free) > 0:
			next = free[gen.IntN(len(free))]
		case gen.manual:
			return gen.step()
		case gen.chance(500):
			return "AWAIT " + next.name
		default:
			return "ADVANCE " + millis(1+gen.IntN(3000))
		}
	}
	return next.name + ": " + next.next()
}

// freshValue returns a value that has not been written before.
func (gen *generator) freshValue() string {
	gen.values++
	return "v" + strconv.Itoa(gen.values)
}

func (gen *generator) letter() string { return gen.letters[gen.IntN(len(gen.letters))] }

// scratchKey returns a key that clients may overwrite freely.
func (gen *generator) scratchKey() string { return gen.letter() + gen.oneOf("1", "2") }

// anyNode returns a random node, up or down.
func (gen *generator) anyNode() string {
	if gen.changesNodes {
		return gen.oneOf(gen.Cluster().NodeNames()...)
	}
	return fmt.Sprintf("n%d", 1+gen.IntN(gen.nodes))
}
