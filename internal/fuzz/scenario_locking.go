package fuzz

import (
	"cmp"
	"math/rand/v2"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

const (
	covLostReadLock = "a transaction without writes had lost a lock"
	covPhantom      = "a locking transaction without writes met a phantom"
	covDied         = "a transaction died under wait-die"
	covWounded      = "a transaction was wounded"
	covRetryWon     = "a retry aborted a transaction with a smaller ID"
	covSpared       = "a committing transaction was spared a wound"
)

// The kinds of violation that preventionChecker reports.
const (
	unresolvedCycle = "wait-for cycle"
	woundedPrepared = "wounded while committing"
	wrongPolicy     = "prevention"
)

// In this scenario most transactions use two-phase locking (rules L11 to L13 in docs/internals/protocol.md),
// under any deadlock policy. CHECK allows them no anomaly but a phantom, and under SERIALIZABLE
// none at all.
var lockingScenario = &scenario{
	name: "locking", events: []string{covLostReadLock, covPhantom}, isExtra: true,
	plan: func(p *plan, _ *rand.Rand) { p.letters, p.length = p.letters[:2], p.length+100 },
	setup: func(p *plan, r *rand.Rand, lines []string) []string {
		policy := lang.SettingValues("deadlock")[r.IntN(3)]
		return append(maybeReplicate(p, r, lines), "SET mode locking", "SET deadlock "+policy)
	},
	begin: func(c *client) string {
		level := c.oneOf("", " SERIALIZABLE")
		switch c.IntN(8) {
		case 0, 1: // it reads the same keys twice
			read := fixed("%s", c.read())
			c.remaining = append(c.remaining, read, c.read, c.read, read)
		case 2:
			c.remaining = append(c.remaining, c.read, c.write)
			return "BEGIN " + c.oneOf("OPTIMISTIC", "PESSIMISTIC") + level
		case 3:
			c.planTransfer(false) // no LOCK is needed at any level
			level = c.oneOf(level, " READ COMMITTED")
		default:
			return ""
		}
		return "BEGIN ON " + c.anyNode() + level
	},
	next: (*generator).splitDuringValidation,
	checkers: checkers{func() checker {
		return checker{onTrace: func(sim *simulation, e *engine.TraceView) {
			if e.EventKind() != engine.TraceSend || e.MessageType() != view.MsgValidateReply || e.Reason() == "" {
				return
			}
			if e.Reason() == view.ReasonLockLost {
				sim.covered[covLostReadLock]++
			} else {
				sim.covered[covPhantom]++
			}
		}}
	}},
}

// splitDuringValidation sometimes makes a reader see a transaction's write, but miss its insert
// into an empty span. That range holds no lock, so it can be split while VALIDATE is in flight.
func (gen *generator) splitDuringValidation() string {
	if !gen.chance(10) {
		return ""
	}
	span, key := "z"+gen.freshValue()+"/", "a"+gen.freshValue()
	gen.queue = append(gen.queue, "olga: ROLLBACK", "olga: BEGIN LOCKING SERIALIZABLE",
		"olga: SCAN PREFIX "+span, "otto: MSET "+span+"1 1 "+key+" 1", "olga: GET "+key, "AUTO OFF",
		"olga: COMMIT", "SPLIT "+span, "RUN")
	gen.manual = true
	return "BREAK CLEAR; AUTO ON; RUN"
}

// In this scenario transactions of all modes and priorities contend for a few keys under wait-die
// or wound-wait (L14 to L16). Half of the runs have no faults, so that no retransmission is needed
// to end a wait-for cycle.
var preventionScenario = &scenario{
	name: "prevention", events: []string{covDied, covWounded, covRetryWon, covSpared}, isExtra: true,
	plan: func(p *plan, r *rand.Rand) {
		p.makeSmall(3)
		p.numClients, p.sameClientRate, p.length = 3+r.IntN(3), 0, p.length+100
		if r.IntN(2) == 0 {
			p.faultRate, p.restartRate = 0, 0
		}
	},
	setup: func(p *plan, r *rand.Rand, lines []string) []string {
		if r.IntN(2) == 0 {
			lines = maybeReplicate(p, r, lines)
		}
		return append(lines, "SET deadlock "+[]string{"wait-die", "wound-wait"}[r.IntN(2)])
	},
	begin: func(c *client) string {
		for range 2 + c.IntN(2) {
			key := c.letter() + "1"
			c.remaining = append(c.remaining, func() string {
				put := "PUT " + key + " " + c.freshValue()
				return c.oneOf("GET "+key, put, put)
			})
		}
		return "BEGIN READ COMMITTED ON " + c.anyNode() +
			c.oneOf(" LOCKING", " LOCKING", " PESSIMISTIC", " OPTIMISTIC", " OPTIMISTIC") +
			c.oneOf("", "", "", " PRIORITY HIGH")
	},
	checkers: checkers{func() checker {
		c := &preventionChecker{committing: map[uint64]bool{}, firstAttempt: map[uint64]uint64{}}
		return checker{onTrace: c.onTrace, onResult: c.onResult}
	}},
}

// preventionChecker checks that only the younger of two transactions is aborted, never a prepared
// one, and that no wait-for cycle remains.
type preventionChecker struct {
	committing map[uint64]bool // has submitted COMMIT, and none of its requests has waited since
	hadFault   bool            // a message may have been lost

	firstAttempt map[uint64]uint64 // of each transaction that is a retry
	newest       uint64            // the highest transaction ID in the trace
	lastReplied  uint64            // the transaction that last got a reply in this line, or 0
}

// losesMessages reports whether a message may be lost at e.
func losesMessages(e *engine.TraceView) bool {
	return e.EventKind() == engine.TraceLost || e.EventKind() == engine.TraceRefused || e.EventKind() == engine.TraceCrash
}

func (c *preventionChecker) onTrace(sim *simulation, e *engine.TraceView) {
	c.trackRetries(e)
	switch {
	case losesMessages(e):
		c.hadFault = true
	case e.EventKind() == engine.TraceSubmit:
		c.committing[e.Txn] = e.Statement() == "COMMIT"
	case e.EventKind() == engine.TraceDeliver && e.MessageType() == view.MsgWaiting:
		delete(c.committing, e.Txn)
	case e.EventKind() == engine.TraceDeliver && e.MessageType() == view.MsgWound && c.committing[e.Txn]:
		sim.covered[covSpared]++
	case e.EventKind() == engine.TraceSend && e.MessageType() == view.MsgProbe:
		if sim.sessions.Setting("deadlock") != "detect" { // the shrinker may have removed the SET
			sim.fail(wrongPolicy, "%s sends a deadlock probe", phrase.Txn(e.Txn))
		}
	case e.EventKind() == engine.TraceDied:
		sim.covered[covDied]++
		c.checkAbort(sim, e)
	case e.EventKind() == engine.TraceWounded:
		sim.covered[covWounded]++
		c.checkAbort(sim, e)
	}
}

// trackRetries derives the ages from the trace, without asking the engine. A line of this scenario
// has at most one client statement, which begins its transaction before any event runs. A
// transaction that begins after a reply in its line is therefore the autocommit retry of the
// transaction that got that reply.
func (c *preventionChecker) trackRetries(e *engine.TraceView) {
	if e.Txn > c.newest && c.lastReplied != 0 {
		c.firstAttempt[e.Txn] = c.age(c.lastReplied)
	}
	c.newest = max(c.newest, e.Txn)
	if e.EventKind() == engine.TraceReply {
		c.lastReplied = e.Txn
	}
}

// age returns the ID of a transaction's first attempt (L17).
func (c *preventionChecker) age(txn uint64) uint64 { return cmp.Or(c.firstAttempt[txn], txn) }

// checkAbort checks the event e, in which a transaction dies or is wounded.
func (c *preventionChecker) checkAbort(sim *simulation, e *engine.TraceView) {
	victim := e.Txn
	winner := e.Payload.Other
	isLaterAttempt := c.age(winner) == c.age(victim) && winner > victim
	if isOlder := c.age(winner) < c.age(victim) || isLaterAttempt; !isOlder {
		sim.fail(wrongPolicy, "%s is aborted for %s, which is not older",
			phrase.Txn(victim), phrase.Txn(winner))
	}
	sim.covered.countIf(covRetryWon, winner > victim)
	if c.committing[victim] {
		sim.fail(woundedPrepared, "%s is aborted although its COMMIT has not waited",
			phrase.Txn(victim))
	}
}

// onResult checks that the wait-for graph has no cycle once all messages have been delivered.
func (c *preventionChecker) onResult(sim *simulation, _ *session.Result) {
	c.lastReplied = 0 // the results of a line are observed before its trace
	cluster := sim.Cluster()
	mayRetransmit := c.hadFault || cluster.Replicas() > 1
	if mayRetransmit || !cluster.IsQuiescent() || len(cluster.Messages()) > 0 {
		return
	}
	for _, e := range cluster.Trace(int(cluster.TraceTotal() - sim.seen + 1)) { // not yet observed
		if losesMessages(&e) {
			return
		}
	}
	waitsFor := map[uint64][]uint64{}
	for _, w := range cluster.Waits() {
		if w.Behind != 0 {
			waitsFor[w.Txn] = append(waitsFor[w.Txn], w.Behind)
			continue
		}
		for _, h := range w.Holders {
			waitsFor[w.Txn] = append(waitsFor[w.Txn], h.Txn)
		}
	}
	var isOnCycle func(path []uint64) bool
	isOnCycle = func(path []uint64) bool {
		return slices.ContainsFunc(waitsFor[path[len(path)-1]], func(next uint64) bool {
			return next == path[0] || !slices.Contains(path, next) && isOnCycle(append(path, next))
		})
	}
	for _, w := range cluster.Waits() {
		if isOnCycle([]uint64{w.Txn}) {
			sim.fail(unresolvedCycle, "%s is on a wait-for cycle, and no message is in flight",
				phrase.Txn(w.Txn))
		}
	}
}
