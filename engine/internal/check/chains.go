package check

import (
	"cmp"
	"slices"
)

// A key's version chain lists its committed versions in order. Transactions and keys are indexes
// into the Checker's slices, and a write's field at is its position in the chain.

// buildIndex sorts the keys and builds each key's version chain. It runs once, after everything but
// the final state has been added. It takes linear time, except for sorting the keys.
func (c *Checker) buildIndex() {
	// It has run already.
	if c.lastOwnWrite != nil {
		return
	}
	c.lastOwnWrite = make([]int32, len(c.keys)+1)
	c.sortKeys()
	for i := range c.txns {
		t := &c.txns[i]
		// If the client was told no outcome, an installed write or a commit timestamp shows a
		// commit.
		t.committed = t.Answer == Committed ||
			t.Answer != Aborted && (t.installed || t.Commit != 0)
		t.writes = int32(len(c.writes))
		c.addWrites(int32(i))
	}
	c.buildChains()
	c.sortByTimestamp()
	c.findPriorVersions()
}

// sortKeys renumbers the keys in key order.
func (c *Checker) sortKeys() {
	c.keyIndex = nil
	if slices.IsSorted(c.keys) {
		return
	}
	order := make([]int32, len(c.keys))
	for i := range order {
		order[i] = int32(i)
	}
	slices.SortFunc(order, func(a, b int32) int { return cmp.Compare(c.keys[a], c.keys[b]) })
	keys, newIndex := make([]string, len(order)), make([]int32, len(order))
	for i, old := range order {
		keys[i], newIndex[old] = c.keys[old], int32(i)
	}
	c.keys = keys
	for i := range c.ops {
		if o := &c.ops[i]; o.Kind != Scan {
			o.key = newIndex[o.key]
		}
	}
	for _, results := range c.results {
		for i := range results {
			results[i].key = newIndex[results[i].key]
		}
	}
	for i, key := range c.installKeys {
		c.installKeys[i] = newIndex[key]
	}
}

// addWrites records the last write of each key by transaction t. Each gets the lowest snapshot on
// which any of t's writes to that key depends.
func (c *Checker) addWrites(t int32) {
	ops, first := c.opsOf(t)
	from := len(c.writes)
	for i := range ops {
		if ops[i].Kind == Write || ops[i].Kind == Delete {
			c.writes = append(c.writes, write{first + int32(i), notInChain})
		}
	}
	writes := c.writes[from:]
	if len(writes) < 2 {
		return
	}
	slices.SortFunc(writes, func(a, b write) int {
		if order := cmp.Compare(c.ops[a.op].key, c.ops[b.op].key); order != 0 {
			return order
		}
		return cmp.Compare(b.op, a.op) // the last write first
	})
	kept := writes[:1]
	for _, w := range writes[1:] {
		switch last, earlier := &c.ops[kept[len(kept)-1].op], &c.ops[w.op]; {
		case earlier.key != last.key:
			kept = append(kept, w)
		case earlier.At != 0 && (last.At == 0 || earlier.At < last.At):
			last.At = earlier.At
		}
	}
	c.writes = c.writes[:from+len(kept)]
}

// buildChains builds the version chain of each key: its committed versions in order of
// installation, followed, in timestamp order, by those that were reported as committed but are not
// installed yet.
func (c *Checker) buildChains() {
	const pending = notInChain - 1 // installed; its position is assigned below
	c.chainStart = make([]int32, len(c.keys)+1)
	// This is a counting sort by key: count each key's versions, sum the counts, and then place the
	// versions.
	for i := range c.installs {
		v, key := &c.installs[i], c.installKeys[i]
		switch {
		case v.txn == unknownWriter:
			continue
		case v.txn != priorWriter && !c.txns[v.txn].committed:
			c.uncommitted[versionID{key, v.txn}] = &chainEntry{
				txn: v.txn, ts: v.ts, tombstone: v.tombstone, installed: true,
			}
			at, _ := slices.BinarySearch(c.uncommittedTS[key], v.ts)
			c.uncommittedTS[key] = slices.Insert(c.uncommittedTS[key], at, v.ts)
			// This keeps the version out of the chain below.
			v.txn = unknownWriter
			continue
		case v.txn != priorWriter:
			if w := c.lastWrite(v.txn, key); w != nil {
				w.chainPos = pending
			}
		}
		c.chainStart[key+1]++
	}
	c.addUninstalled()
	for key := range c.keys {
		c.chainStart[key+1] += c.chainStart[key]
	}
	c.chains = make([]chainEntry, c.chainStart[len(c.keys)])
	next := slices.Clone(c.chainStart)
	for i, v := range c.installs {
		if v.txn == unknownWriter {
			continue
		}
		key := c.installKeys[i]
		at := next[key] - c.chainStart[key]
		next[key]++
		switch {
		case v.tombstone:
			v.lastTombstone = at
		case at == 0:
			v.lastTombstone = beforeFirst
		default:
			v.lastTombstone = c.chain(key)[at-1].lastTombstone
		}
		c.chain(key)[at] = v
		c.setPosition(v.txn, key, at)
	}
	c.installs, c.installKeys = nil, nil
}

// setPosition records the position of a version in its chain, unless it was installed earlier too.
func (c *Checker) setPosition(t, key, at int32) {
	if t == priorWriter {
		return
	}
	if w := c.lastWrite(t, key); w != nil {
		if w.chainPos < 0 {
			w.chainPos = at
		}
	} else if _, ok := c.unmatched[versionID{key, t}]; !ok {
		c.unmatched[versionID{key, t}] = at
	}
}

// addUninstalled adds the writes that were reported as committed but are not installed on any node
// yet.
func (c *Checker) addUninstalled() {
	type uninstalled struct {
		chainEntry
		key int32
	}
	var list []uninstalled
	for i := range c.txns {
		t := &c.txns[i]
		if !t.committed || t.Commit == 0 || t.heuristic {
			continue
		}
		for _, w := range c.writesOf(int32(i)) {
			if o := &c.ops[w.op]; w.chainPos == notInChain {
				v := chainEntry{txn: int32(i), ts: t.Commit, tombstone: o.Kind == Delete}
				list = append(list, uninstalled{v, o.key})
			}
		}
	}
	slices.SortStableFunc(list, func(a, b uninstalled) int { return cmp.Compare(a.ts, b.ts) })
	for _, v := range list {
		c.installs, c.installKeys = append(c.installs, v.chainEntry), append(c.installKeys, v.key)
		c.chainStart[v.key+1]++
	}
}

// chain returns the versions of a key in order of installation.
func (c *Checker) chain(key int32) []chainEntry {
	return c.chains[c.chainStart[key]:c.chainStart[key+1]]
}

// positionOf returns the position of t's version in the key's chain, or notInChain.
func (c *Checker) positionOf(t, key int32) int32 {
	if w := c.lastWrite(t, key); w != nil {
		return w.chainPos
	}
	if at, ok := c.unmatched[versionID{key, t}]; ok {
		return at
	}
	return notInChain
}

// installedVersion returns the version of a key that t installed, or nil.
func (c *Checker) installedVersion(t, key int32) *chainEntry {
	if v := c.uncommitted[versionID{key, t}]; v != nil {
		return v
	}
	at := c.positionOf(t, key)
	if at == notInChain || !c.chain(key)[at].installed {
		return nil
	}
	return &c.chain(key)[at]
}
