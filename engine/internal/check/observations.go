package check

import (
	"sort"

	"conclave/engine/cycles"
)

// observation is a read of another transaction's version, or of the absence of one.
type observation struct {
	op  *op
	key int32
	Version
	value   uint64
	none    bool
	missing bool // no version was found: never written, or deleted and perhaps collected
}

// eachRead visits, in order, t's reads of the keys that t had not written before. A scan reads
// every known key in its span: observe gets those that it returned, and observeGap, unless it is
// nil, gets the others. An observation is valid only during the call.
func (c *Checker) eachRead(t int32, observe func(*observation), observeGap func(gap)) {
	obs := &c.observation
	ops, first := c.opsOf(t)
	if c.isCancelledAfter(1 + len(ops)) {
		return
	}
	for i := range ops {
		o, at := &ops[i], first+int32(i)
		switch o.Kind {
		case Write, Delete:
			c.lastOwnWrite[o.key] = at + 1
		case Read:
			if c.ownWrite(t, at, o.key) == nil {
				*obs = observation{o, o.key, o.From, o.value, o.none, o.From.Txn == 0}
				observe(obs)
			}
		case Scan:
			next, end := c.keysIn(&c.scans[o.key].Range)
			results := c.scans[o.key].results
			if c.isCancelledAfter(len(results)) {
				return
			}
			for k := 0; k < len(results) && results[k].key < end; k++ {
				found := &results[k]
				if found.key < next {
					continue
				}
				if found.key > next {
					c.splitAtOwnWrites(gap{t, at, next, found.key}, observeGap)
				}
				if c.ownWrite(t, at, found.key) == nil {
					*obs = observation{o, found.key, found.From, found.value, found.none, false}
					observe(obs)
				}
				next = found.key + 1
			}
			c.splitAtOwnWrites(gap{t, at, next, end}, observeGap)
		}
	}
}

// splitAtOwnWrites passes the runs of keys in g that its transaction had not written before the
// scan to observeGap, unless that is nil.
func (c *Checker) splitAtOwnWrites(g gap, observeGap func(gap)) {
	if observeGap == nil {
		return
	}
	for _, w := range c.writesIn(g.txn, g.from, g.to) {
		key := c.ops[w.op].key
		if c.ownWrite(g.txn, g.op, key) == nil {
			continue
		}
		if key > g.from {
			observeGap(gap{g.txn, g.op, g.from, key})
		}
		g.from = key + 1
	}
	if g.from < g.to {
		observeGap(g)
	}
}

// writesIn returns t's last write of each key in [from, to), in key order.
func (c *Checker) writesIn(t, from, to int32) []write {
	writes := c.writesOf(t)
	indexOf := func(key int32) int {
		return sort.Search(len(writes), func(i int) bool { return c.ops[writes[i].op].key >= key })
	}
	return writes[indexOf(from):indexOf(to)]
}

// absentKey returns the observation of one key of a gap.
func (c *Checker) absentKey(g gap, key int32) observation {
	return observation{op: &c.ops[g.op], key: key, missing: true}
}

// observationsOf returns t's observations of one key.
func (c *Checker) observationsOf(t, key int32) (all []observation) {
	observe := func(obs *observation) {
		if obs.key == key {
			all = append(all, *obs)
		}
	}
	c.eachRead(t, observe, func(g gap) {
		if g.from <= key && key < g.to {
			all = append(all, c.absentKey(g, key))
		}
	})
	return all
}

// ownWrite returns t's last write of key before the given operation, or nil. It relies on
// lastOwnWrite, so the caller must have visited the earlier operations.
func (c *Checker) ownWrite(t, before, key int32) *op {
	if w := c.lastOwnWrite[key] - 1; w >= c.txns[t].ops && w < before {
		return &c.ops[w]
	}
	return nil
}

// antiDependencyKind returns the kind of an anti-dependency that starts at this read.
func (obs *observation) antiDependencyKind() cycles.Kind {
	if obs.op.Kind == Scan {
		return cycles.RWRange
	}
	return cycles.RW
}
