package fuzz

import (
	"fmt"
	"math/rand/v2"
)

// This scenario crosses the engine's size thresholds: a transaction with more than 64 writes
// buffers them in a tree, and a deadlock probe that has passed 8 waiters may stop (rule L3 in
// docs/internals/protocol.md).
var sizeScenario = &scenario{
	name: "sizes",
	// The same client issues the next statement 900 times in 1000, so long transactions finish.
	plan: func(p *plan, _ *rand.Rand) { p.length, p.sameClientRate = p.length+100, 900 },
	begin: func(c *client) string {
		if c.chance(700) {
			return ""
		}
		// Write 62 to 71 keys, on either side of the threshold of 64.
		for _, i := range c.Perm(62 + c.IntN(10)) {
			c.remaining = append(c.remaining, func() string {
				return fmt.Sprintf("PUT %sw%d %s", c.letter(), i, c.freshValue())
			})
		}
		c.remaining = append(c.remaining, c.anyStatement, c.read,
			func() string { return "INCR " + c.scratchKey() })
		return "BEGIN"
	},
	next: func(gen *generator) string {
		// only at the start: long waits are slow to simulate
		if len(gen.ledger.all) > 1 || !gen.chance(300) {
			return ""
		}
		// Make a cycle of 9 to 11 clients, which is longer than the threshold of 8.
		gen.queueDeadlockRing(9 + gen.IntN(3))
		return "RUN"
	},
}

// queueDeadlockRing queues statements that put n additional clients into one wait-for cycle.
func (gen *generator) queueDeadlockRing(n int) {
	key := func(i int) string { return fmt.Sprint(gen.letters[i%n%len(gen.letters)], "r", i%n) }
	for _, i := range gen.Perm(n) {
		gen.queue = append(gen.queue, fmt.Sprintf("ring%d: BEGIN ON %s", i, gen.anyNode()),
			fmt.Sprintf("ring%d: LOCK %s", i, key(i)))
	}
	gen.queue = append(gen.queue, "RUN")
	for _, i := range gen.Perm(n) {
		gen.queue = append(gen.queue, fmt.Sprintf("ring%d: LOCK %s", i, key(i+1)))
	}
	gen.queue = append(gen.queue, "ADVANCE 300ms")
	// starting at the victim, each commit unblocks the previous client
	for i := 2*n - 1; i >= 0; i-- {
		gen.queue = append(gen.queue, fmt.Sprintf("ring%d: COMMIT", i%n), "RUN")
	}
}
