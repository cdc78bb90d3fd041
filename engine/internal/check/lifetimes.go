package check

import "math"

// interval is the timestamps from first to last, inclusive.
type interval struct{ first, last uint64 }

func (a interval) overlaps(b interval) bool { return a.first <= b.last && b.first <= a.last }

// lifetimes finds the keys that may have a value in some interval. Without it, each evaluation of a
// job queue would visit the keys of all earlier jobs.
type lifetimes struct {
	// nodes is a segment tree over the keys. The children of node i are 2i and 2i+1, and the second
	// half holds the leaves. A node's interval covers the lifetimes of its keys.
	nodes []interval
}

func (c *Checker) newLifetimes() *lifetimes {
	numLeaves := 1
	for numLeaves < len(c.keys) {
		numLeaves *= 2
	}
	nodes := make([]interval, 2*numLeaves)
	for key := range numLeaves {
		nodes[numLeaves+key] = c.lifetimeOf(int32(key))
	}
	for i := numLeaves - 1; i > 0; i-- {
		left, right := nodes[2*i], nodes[2*i+1]
		nodes[i] = interval{min(left.first, right.first), max(left.last, right.last)}
	}
	return &lifetimes{nodes}
}

// lifetimeOf returns the interval from the first write of a key to its final deletion. It is empty
// for a key without a chain.
func (c *Checker) lifetimeOf(key int32) interval {
	if int(key) >= len(c.keys) || len(c.chain(key)) == 0 {
		return interval{first: math.MaxUint64}
	}
	chain := c.versionsByTS(key)
	lifetime := interval{chain[0].ts, math.MaxUint64}
	if last := chain[len(chain)-1]; last.tombstone {
		lifetime.last = last.ts
	}
	_, hasPriorVersion := c.priorTS[key]
	if hasPriorVersion || chain[0].tombstone || chain[0].txn == priorWriter {
		lifetime.first = 0
	}
	return lifetime
}

// first returns the first key in [from, to) whose lifetime overlaps an interval, or else to. steps
// counts the runs of keys that it has skipped.
func (l *lifetimes) first(from, to int32, during interval) (key int32, steps int) {
	numLeaves := int32(len(l.nodes) / 2)
	for key = from; key < to; steps++ {
		node := numLeaves + key
		if l.nodes[node].overlaps(during) {
			return key, steps
		}
		width := int32(1)
		for node%2 == 0 && !l.nodes[node/2].overlaps(during) {
			node /= 2
			width *= 2
		}
		key += width
	}
	return to, steps
}

// last is first from the other end. If there is no such key, it returns one below from.
func (l *lifetimes) last(from, to int32, during interval) (key int32, steps int) {
	numLeaves := int32(len(l.nodes) / 2)
	for key = to - 1; key >= from; steps++ {
		node := numLeaves + key
		if l.nodes[node].overlaps(during) {
			break
		}
		width := int32(1)
		for node > 1 && node%2 == 1 && !l.nodes[node/2].overlaps(during) {
			node /= 2
			width *= 2
		}
		key -= width
	}
	return key, steps
}
