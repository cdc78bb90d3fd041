package exec

import (
	"slices"

	"conclave/sql/plan"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// tableCopy holds all rows of a scan in memory: to sort them, or because the scan runs many times.
type tableCopy struct {
	rows   []types.Row
	isFull bool
	// opens counts how often the statement has opened the scan: in a correlated subquery, once for each
	// outer row. It is 0 in a copy that only sorts the rows of one run.
	opens int
	// opensBefore is the result of opensBeforeCopy. The scan reads the copy once opens exceeds it.
	opensBefore int
	// byValue has the rows by the column of each of Scan.Equalities.
	equalities []plan.Equality
	byValue    []rowBuckets

	// These compare a repeated scan's index with its copy; see prefersCopy.
	work, indexRuns int // of the runs that have read the index
	tried           int // the most rows that an attempt to read the table has allowed
	rowsPerRun      int // how many a run takes from the copy, on average
}

// The size of a table is unknown until it is read. So a scan uses its index until the runs have cost
// about as much as a copy is likely to. Both numbers are estimates, and change no result.
const (
	// opensBeforeHashing applies to a scan with an equality, which reads few rows in a run. At opCost
	// each, 2,000 lookups cost as much as a copy of 32,000 rows.
	opensBeforeHashing = 2000
	// opensWithBound applies to a scan with one bound, such as b.id < a.id, which reads half of the table
	// on average. 21 runs have then read it about ten times, so the copy adds a tenth. A statement with
	// fewer outer rows reads only their ranges.
	opensWithBound = 21
)

// opensBeforeCopy returns how often a scan reads its index before a copy of the table is cheaper, or 0
// if it never is. A copy is searched by a hash table if there is an equality, and else row by row.
func opensBeforeCopy(n *plan.Scan, isShared bool) int {
	switch {
	case len(n.Equal) > 0:
		if _, value := n.Probe(); value != nil && len(n.Equal) == 1 && n.IsOneSpan() {
			return opensBeforeHashing
		}
		return 0
	case !isShared && n.HasOnlyEqualAlternatives():
		return opensBeforeHashing
	case !isShared && (len(n.Bounds) > 1 || n.Alternatives != nil):
		return 0
	}
	if n.Score() > 0 {
		return opensWithBound
	}
	return 1
}

// fillCopy reads all rows into the copy, and sorts them by their primary key.
func (s *scan) fillCopy(r *Executor) {
	row, c := r.row(s.Range), s.copy
	// sortByKey needs the key, even if no expression reads it.
	s.reader.skipsKey = false
	if c.opens > 0 { // the copy outlasts this run of its subquery
		defer func(rows, bytes int) { r.memory.rows, r.memory.bytes = rows, bytes }(r.memory.rows, r.memory.bytes)
	}
	for {
		for s.reader.next(r, row) {
			c.rows = appendDoubling(c.rows, r.save(row))
		}
		hasReadWholeTable := c.opens > 0 || r.Catalog.Shared
		if r.halted || hasReadWholeTable || s.alternative+1 >= len(s.Alternatives) {
			break
		}
		s.alternative++
		s.startAlternative(r)
		if r.halted { // a subquery in its values has to read first
			s.alternative--
			s.reader.spans = nil
			return
		}
	}
	if r.halted {
		return
	}
	c.rows = s.sortByKey(c.rows)
	c.isFull = true
	if c.opens > 0 {
		c.equalities = s.Equalities()
	}
	for _, e := range c.equalities {
		c.byValue = append(c.byValue, newRowBuckets(r, c.rows, e.Column))
		c.rowsPerRun += c.byValue[len(c.byValue)-1].meanSize()
	}
	if c.equalities == nil {
		c.rowsPerRun = len(c.rows)
	}
}

// sortByKey sorts rows of the table by their primary key, and removes duplicates.
func (s *scan) sortByKey(rows []types.Row) []types.Row {
	compare := func(a, b types.Row) int { return schema.CompareColumns(s.Table.Key.Columns, a, b) }
	slices.SortFunc(rows, compare)
	return slices.CompactFunc(rows, func(a, b types.Row) bool { return compare(a, b) == 0 })
}

// sharedCopy returns the copy that the scan shares with its earlier runs, or nil.
func (s *scan) sharedCopy() *tableCopy {
	if s.copy == nil || s.copy.opens == 0 || s.reader.locking.For {
		return nil
	}
	return s.copy
}

// candidates returns the rows of the copy that can match.
func (s *scan) candidates(r *Executor) []types.Row {
	c := s.copy
	switch len(c.equalities) {
	case 0:
		return c.rows
	case 1:
		return c.byValue[0].find(r, r.eval(c.equalities[0].Value))
	}
	var rows []types.Row
	for i, e := range c.equalities {
		if v := r.eval(e.Value); !v.IsNull() {
			rows = append(rows, c.byValue[i].find(r, v)...)
		}
	}
	return s.sortByKey(rows)
}

// Work is counted in rows that a scan returns. A key operation costs as much as opCost of them.
const (
	opCost        = 16
	firstCopyRows = 4096
	maxCopyRows   = 1 << 18
)

// prefersCopy reports whether a run of a repeated scan is cheaper on the copy than on the index. There
// are no statistics. So whenever the work on the index has grown fourfold, it tries to read the table
// with a limit of that much, which halts the run. It tries at once if the index misses an equality.
func (s *scan) prefersCopy(r *Executor, c *tableCopy) bool {
	limit := min(c.work, maxCopyRows)
	if column, value := s.Probe(); value != nil && !isConstant(value) &&
		!slices.Contains(s.Index.Columns[:len(s.Equal)], column) {
		limit = max(limit, firstCopyRows)
	}
	if !c.isFull && limit >= max(4*c.tried, firstCopyRows) {
		whole := reader{table: s.Table, index: &s.Table.Key, skipped: s.reader.skipped, slots: s.Range, limit: limit}
		if !s.isCopying {
			s.isCopying = true
			r.enqueue(whole.readOp(r, schema.PrefixSpan(s.Table.Key.Prefix())))
			return false
		}
		s.isCopying = false
		c.tried = limit
		whole.pairs = r.pairs
		r.pairs = r.inline.pairs[:0]
		if len(whole.pairs) < limit {
			loader := scan{Scan: s.Scan, reader: whole, copy: c}
			loader.fillCopy(r)
		}
	}
	if c.indexRuns == 0 {
		return c.isFull && c.rowsPerRun <= firstWalkPage*opCost
	}
	return c.isFull && c.rowsPerRun <= c.work/c.indexRuns
}
