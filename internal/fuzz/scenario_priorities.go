package fuzz

import (
	"math/rand/v2"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/text/phrase"
)

const (
	covMixedQueue = "a queue had waiters of different priorities"
	covMixedCycle = "a deadlock had transactions of different priorities"
)

// In this scenario transactions of all priorities take shared and exclusive locks on a few keys
// (rule L10 in docs/internals/protocol.md). There is no lock-timeout to end an undetected deadlock.
var priorityScenario = &scenario{
	name: "priorities", events: []string{covMixedQueue, covMixedCycle}, isExtra: true,
	plan: func(p *plan, r *rand.Rand) {
		p.makeSmall(3) // three nodes
		p.numClients, p.sameClientRate, p.faultRate = 3+r.IntN(3), 0, p.faultRate/3
		p.length += 100
	},
	setup: maybeReplicate,
	begin: func(c *client) string {
		for range 2 + c.IntN(3) {
			key := c.letter() + "1"
			c.remaining = append(c.remaining, func() string {
				return c.oneOf("LOCK "+key+" SHARED", "LOCK "+key, "PUT "+key+" "+c.freshValue())
			})
		}
		return "BEGIN READ COMMITTED ON " + c.anyNode() + c.oneOf("", " PESSIMISTIC") +
			c.oneOf("", " PRIORITY HIGH", " PRIORITY LOW")
	},
	checkers: checkers{func() checker {
		priorities := priorityChecker{}
		return checker{onResult: priorities.onResult, onTrace: priorities.onTrace}
	}},
}

// priorityChecker maps a transaction's name to its priority: -1, 0 or 1.
type priorityChecker map[string]int

// onResult records the priority of a new transaction, and checks that every queue is in order of
// priority.
func (c priorityChecker) onResult(sim *simulation, r *session.Result) {
	if begin, is := r.Stmt.(lang.Begin); is && hasTakenEffect(r) {
		c[r.Txn] = map[string]int{"low": -1, "high": 1}[begin.Priority]
	}
	locks, _ := sim.Cluster().LockViews("")
	for _, l := range locks {
		// The waiters of a read intent on a span come from several queues.
		if l.Mode == view.LockReadIntent || len(l.Waiters) < 2 {
			continue
		}
		if !slices.IsSortedFunc(l.Waiters, func(a, b string) int { return c[b] - c[a] }) {
			sim.fail("priority", "the queue of %s is %v, not in order of priority", l.Key, l.Waiters)
		}
		sim.covered.countIf(covMixedQueue, c[l.Waiters[0]] != c[l.Waiters[len(l.Waiters)-1]])
	}
}

// onTrace checks that a deadlock victim has the lowest priority in its cycle.
func (c priorityChecker) onTrace(sim *simulation, e *engine.TraceView) {
	if e.EventKind() != engine.TraceDeadlock {
		return
	}
	victim := phrase.Txn(e.Txn)
	for _, id := range view.Items(e.Payload.Path) {
		other := phrase.Txn(id)
		if c[other] < c[victim] {
			sim.fail("priority", "%s is the deadlock victim of %s, whose priority is lower", victim, other)
		} else if c[other] > c[victim] {
			sim.covered[covMixedCycle]++
		}
	}
}
