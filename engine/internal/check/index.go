package check

import (
	"cmp"

	"conclave/engine/cycles"
	"conclave/engine/tooling"
)

// An entry of a SQL index lacks most columns of its row, so a filter cannot judge the entry itself.
// It judges the versions of the row that had the entry. Here a scan of an index on g looks for
// g = 0 and p = 1, before any of these writes:
//
//	        T1          T2          T3
//	row     g=0, p=2    g=0, p=1    g=5, p=1
//	entry   written                 deleted
//
// The scan's anti-dependency leads to T2, which has not written the entry. The reduced graph still
// has a path for that edge: to T1 by the entry's key, and from there along the row's chain.

// entryRead is a read of an index entry, or of its absence.
type entryRead struct {
	*Checker
	// filter is the op.filter of the read.
	filter int32
	scope  *filterScope
	// entry and row are indexes in Checker.keys.
	entry, row int32
}

// rowOf returns the row that a key points to, if filter knows the key as an index entry.
func (c *Checker) rowOf(filter Filter, key int32) (row int32, isEntry bool) {
	index, hasIndex := filter.(tooling.IndexFilter)
	if !hasIndex {
		return 0, false
	}
	rowKey, isEntry := index.RowOf(c.keys[key])
	if !isEntry {
		return 0, false
	}
	return c.findKey(rowKey)
}

// dependencies is Checker.dependencies for the entry. It returns false if the entry must be treated
// as any other key.
func (r *entryRead) dependencies(
	s *observation, at int32,
) (from, next chainPosition, isJudged bool) {
	if s.missing || s.none {
		return r.previousMatch(at), r.nextMatch(at), true
	}
	if r.rowMattersAt(s.op.At) {
		return noVersion, noVersion, false
	}
	// The scan has also read the row, unless the entry has all the columns that it needs. Either way,
	// a change that makes the row match has an edge at another key.
	isFromCreateIndex := at >= 0 && r.rowPosition(at) == notInChain
	if isFromCreateIndex && r.matters(r.filters[r.filter-1], r.entry, new(string), nil) {
		// Through CREATE INDEX, the scan depends on the earlier writes of rows that have no entry here.
		return chainPosition{r.entry, at}, noVersion, true
	}
	return noVersion, noVersion, true
}

// rowMattersAt reports whether the result depends on the row as of a snapshot. It does if the
// snapshot or the row's value is unknown.
func (r *entryRead) rowMattersAt(snapshot uint64) bool {
	value, isKnown := r.valueAt(r.row, int32(newestAt(r.chain(r.row), snapshot)))
	if snapshot == 0 || !isKnown || value == nil {
		return true
	}
	return r.matters(r.filters[r.filter-1], r.row, value, nil)
}

// nextMatch returns the first version of the row that matches, among those that have the entry
// after its position at.
func (r *entryRead) nextMatch(at int32) chainPosition {
	entries, rows := r.chain(r.entry), r.chain(r.row)
	steps := 0
	for e := at + 1; int(e) < len(entries); e++ {
		if entries[e].tombstone {
			continue
		}
		first, end, isKnown := r.rowVersions(e)
		if !isKnown || !r.canFollowRowFrom(e) {
			return chainPosition{r.entry, e}
		}
		for i := first; i < end; i++ {
			if !r.scope.hasLater(&rows[i]) || r.matches(i) {
				return r.position(e, i)
			}
			if !r.takeStep(&steps) {
				return r.giveUpAt(r.position(e, i), r.scope)
			}
		}
	}
	return noVersion
}

// previousMatch returns the version that has overwritten the last matching version of the row,
// among those that had the entry before its position at.
func (r *entryRead) previousMatch(at int32) chainPosition {
	rows := r.chain(r.row)
	steps := 0
	for e := at; e >= 0; e-- {
		if !r.hadEntryBefore(e) {
			continue
		}
		first, end, isKnown := r.rowVersions(e - 1)
		if !isKnown || !r.canFollowRowFrom(e) {
			return chainPosition{r.entry, e}
		}
		for i := end; i > first; i-- {
			if !r.scope.hasEarlier(&rows[i]) || r.matches(i-1) {
				return r.position(e, i)
			}
			if !r.takeStep(&steps) {
				return r.giveUpAt(r.position(e, i), r.scope)
			}
		}
	}
	return noVersion
}

// hadEntryBefore reports whether the entry existed until its version e was written.
func (r *entryRead) hadEntryBefore(e int32) bool {
	entries := r.chain(r.entry)
	if e == 0 {
		return r.partial && entries[0].tombstone
	}
	return !entries[e-1].tombstone
}

// canFollowRowFrom reports whether an edge may pass from the entry's version e to the row's chain.
// The version's writer must have written the row too. The reduced graph has no path through a
// dropped transaction, but a cycle that needs one spans the cut.
func (r *entryRead) canFollowRowFrom(e int32) bool {
	hasPath := r.scope.hasAll || r.chain(r.entry)[e].txn != priorWriter
	return hasPath && r.rowPosition(e) != notInChain
}

// rowVersions returns the positions [first, end) of the row's versions that have the entry's
// version e, which may be beforeFirst.
func (r *entryRead) rowVersions(e int32) (first, end int32, isKnown bool) {
	entries, rows := r.chain(r.entry), r.chain(r.row)
	first, end = beforeFirst, int32(len(rows))
	if e != beforeFirst {
		first = r.rowPosition(e)
	}
	// CREATE INDEX has written the entry for the version that the row had then.
	if first == notInChain {
		first = int32(newestAt(rows, entries[e].ts))
	}
	if int(e)+1 < len(entries) {
		end = r.rowPosition(e + 1)
	}
	return first, end, first < end
}

// rowPosition returns the position of the row's version that was written with the entry's version
// e. It returns notInChain if there is none, as for CREATE INDEX.
func (r *entryRead) rowPosition(e int32) int32 {
	written, rows := &r.chain(r.entry)[e], r.chain(r.row)
	if written.txn != priorWriter {
		return r.positionOf(written.txn, r.row)
	}
	if i := newestAt(rows, written.ts); i >= 0 && rows[i].ts == written.ts {
		return int32(i)
	}
	return notInChain
}

// matches reports whether the row's version i could have been in the result.
func (r *entryRead) matches(i int32) bool {
	value, isKnown := r.valueAt(r.row, i)
	return !isKnown || r.versionMatters(r.filter, chainPosition{r.row, i}, nil, value)
}

// position returns the row's version i, or the entry's version e if the two were written together.
// An edge is easier to follow if its key is in the span of the scan.
func (r *entryRead) position(e, i int32) chainPosition {
	if r.rowPosition(e) == i {
		return chainPosition{r.entry, e}
	}
	return chainPosition{r.row, i}
}

// ReadKey returns the key that the reader of an edge has read or scanned. That is e.Key, or an
// index entry that points to it.
func ReadKey(e Edge) string { return cmp.Or(e.entry, e.Key) }

// readKey is ReadKey for an edge of the graph.
func (c *Checker) readKey(e cycles.Edge) int32 {
	var ops []op
	switch e.Kind {
	case cycles.RWRange:
		ops, _ = c.opsOf(e.From)
	case cycles.WR:
		ops, _ = c.opsOf(e.To)
	}
	key := e.Key
	scanned := key
	for _, o := range ops {
		if o.Kind == Read && o.key == key && e.Kind == cycles.WR {
			return key
		}
		if o.Kind != Scan {
			continue
		}
		from, to := c.keysIn(&c.scans[o.key].Range)
		if from <= key && key < to {
			return key
		}
		for entry := from; entry < to && o.filter != 0 && scanned == key; entry++ {
			if row, isEntry := c.rowOf(c.filters[o.filter-1], entry); isEntry && row == key {
				scanned = entry
			}
		}
	}
	return scanned
}
