package check

import (
	"cmp"
	"slices"
	"sort"

	"conclave/engine/cycles"
)

// This file checks the timestamp rules: a snapshot read returns the newest version at or below its
// snapshot, and the first committer wins.

// sortByTimestamp makes a sorted copy of each chain that is not in timestamp order. In a correct
// history there is none.
func (c *Checker) sortByTimestamp() {
	for key := range int32(len(c.keys)) {
		if chain := c.chain(key); !slices.IsSortedFunc(chain, compareTS) {
			c.sortedChains[key] = slices.Clone(chain)
			slices.SortStableFunc(c.sortedChains[key], compareTS)
		}
	}
}

// versionsByTS returns the versions of a key in timestamp order.
func (c *Checker) versionsByTS(key int32) []chainEntry {
	if sorted, ok := c.sortedChains[key]; ok {
		return sorted
	}
	return c.chain(key)
}

// compareTS orders versions by timestamp. A correct oracle produces no ties; they are broken by
// transaction.
func compareTS(a, b chainEntry) int {
	if c := cmp.Compare(a.ts, b.ts); c != 0 {
		return c
	}
	return cmp.Compare(a.txn, b.txn)
}

// newestAt returns the index of the newest version at or below ts, or -1.
func newestAt(versions []chainEntry, ts uint64) int {
	return sort.Search(len(versions), func(i int) bool { return versions[i].ts > ts }) - 1
}

// checkTimestamps checks all reads and writes against the timestamp rules.
func (an *analysis) checkTimestamps() {
	mayHaveLiveKey := an.findLiveKeys()
	checkGap := func(g gap) {
		// Only the first violation is reported.
		if an.found[GSingle] != nil || !mayHaveLiveKey(g) {
			return
		}
		for key := g.from; key < g.to; key++ {
			obs := an.absentKey(g, key)
			an.checkSnapshotRead(g.txn, &obs)
		}
	}
	for t := range int32(len(an.txns)) {
		an.eachRead(t, func(s *observation) { an.checkSnapshotRead(t, s) }, checkGap)
		if an.txns[t].committed {
			an.checkFirstCommitterWins(t)
		}
	}
}

// findLiveKeys returns a function that reports whether a key of a gap may have had a value at the
// snapshot of the scan.
func (an *analysis) findLiveKeys() (mayHaveLiveKey func(gap) bool) {
	if an.gapIndex == nil {
		return func(gap) bool { return true }
	}
	hasLiveKey := map[gap]bool{}
	s := sweep[bool]{
		timestampOf: func(g gap) (uint64, bool) {
			snapshot := an.snapshotOf(g.txn, &an.ops[g.op])
			return snapshot, snapshot != 0
		},
		leaf: func(key int32, ts uint64) bool {
			versions := an.versionsByTS(key)
			i := newestAt(versions, ts)
			return i >= 0 && !versions[i].tombstone && versions[i].txn != priorWriter
		},
		join: func(left, right bool) bool { return left || right },
		visit: func(g gap, isLive bool) {
			if isLive {
				hasLiveKey[g] = true
			}
		},
	}
	s.run(an.gapIndex)
	return func(g gap) bool { return hasLiveKey[g] }
}

// snapshotOf returns the snapshot that a read of t must reflect, or 0 if it is unknown. At SNAPSHOT
// and above that is the snapshot taken at BEGIN, regardless of the one recorded with the read.
func (an *analysis) snapshotOf(t int32, read *op) uint64 {
	if tx := &an.txns[t]; tx.Level >= Snapshot && tx.Start != 0 && read.At != 0 {
		return tx.Start
	}
	return read.At
}

// checkSnapshotRead checks one read.
func (an *analysis) checkSnapshotRead(t int32, obs *observation) {
	snapshot := an.snapshotOf(t, obs.op)
	if snapshot == 0 {
		return
	}
	if obs.TS > snapshot { // it read a version newer than its snapshot
		if w, known := an.txnIndex(obs.Txn); known && w != t && an.txns[w].committed {
			an.report(GSingle, timestampOrder(t, w, obs.key, snapshotFirst, snapshot, obs.TS),
				dependency(w, t, obs.key, cycles.WR))
		}
		return
	}
	versions := an.versionsByTS(obs.key)
	i := newestAt(versions, snapshot)
	if i < 0 || versions[i].txn == t || versions[i].txn == priorWriter ||
		obs.missing && versions[i].tombstone {
		return
	}
	expected := versions[i]
	if w, known := an.txnIndex(obs.Txn); !obs.missing && known && w == expected.txn {
		return // it read a heuristic commit, whose timestamp was corrected later
	}
	if obs.missing || obs.TS < expected.ts {
		an.report(GSingle, dependency(t, expected.txn, obs.key, obs.antiDependencyKind()),
			timestampOrder(expected.txn, t, obs.key, committedFirst, expected.ts, snapshot))
	}
}

// checkFirstCommitterWins checks that no other transaction wrote one of t's keys between the
// snapshot against which the write is validated and t's commit.
func (an *analysis) checkFirstCommitterWins(t int32) {
	tx := &an.txns[t]
	if tx.Commit == 0 || tx.heuristic {
		return
	}
	for _, w := range an.writesOf(t) {
		snapshot, key := tx.Start, an.ops[w.op].key
		if tx.Level < Snapshot {
			snapshot = an.ops[w.op].At // the snapshot that an INCR or CPUT read at, or 0
		}
		if snapshot == 0 {
			continue
		}
		versions := an.versionsByTS(key)
		i := newestAt(versions, tx.Commit)
		own := chainEntry{ts: tx.Commit, txn: t}
		for i >= 0 && (versions[i].txn == t || compareTS(versions[i], own) > 0) {
			i--
		}
		if i >= 0 && versions[i].ts > snapshot && versions[i].txn != priorWriter {
			other := versions[i]
			an.report(GSingle, timestampOrder(t, other.txn, key, snapshotFirst, snapshot, other.ts),
				dependency(other.txn, t, key, cycles.WW))
		}
	}
}
