package exec

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/internal/lazymap"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// A locking statement scans for candidates, and then reads each of them again under its lock:
//
//	scan ──▶ subquery terms, joins ──▶ sort ──▶ lock ──▶ LIMIT
//
// For a row that reaches the lock, only the second read counts, and none if SKIP LOCKED skips the row.
// Any other row matters only through a version that could have entered the result. It must not count as
// an ordinary read: each worker of a priority queue scans the jobs that the other workers take.

// lockCandidates says what became of the rows of one table on their way to a lock. The history keeps
// it as a part of the scan's predicate, and a lockRecorder fills it in while the statement runs.
type lockCandidates struct {
	// reached has the keys of the rows that have reached the lock.
	reached keySet
	// moves has those of the keys whose rows changed before the lock was granted, and may have lost
	// their place in the order. If one has, its scan is an ordinary read.
	moves map[string]*move
	// rejoins has those of the keys whose rows changed in termColumns before the lock was granted. The lock
	// tests such a row only with the partners of its old version.
	rejoins map[string]*rejoin
	// movedPastScan has the locked versions that may sort after rows which the scan had yet to return.
	movedPastScan []types.Row
	// dropped has those of the keys whose rows no longer matched once they were locked.
	dropped keySet
	// input is set if the row alone does not decide whether a version matters; see lockEvaluator.
	input *lockInput

	// joinTerms has the equalities of the hash joins between the scan and the lock.
	joinTerms resolvedTerms
	// termColumns has the columns that a join or a subquery term reads, and sortColumns those that
	// ORDER BY reads.
	termColumns, sortColumns []int
	// isJoined is set for a table that is neither read first nor written first.
	isJoined bool
	// updatesTermColumn is set if the transaction updates one of termColumns in the rows that it locks.
	updatesTermColumn bool
	// updatesSortColumn is like updatesTermColumn, for sortColumns.
	updatesSortColumn bool
	// accepted has the termValues of the first rows that have reached the lock.
	accepted map[string]bool
	// order has the leading elements of ORDER BY that can be computed from the row alone.
	order []sortTerm
	// isOrderComputable is set if order has all elements of ORDER BY.
	isOrderComputable bool
	// breaksTiesByKey is set if the rows that ORDER BY does not distinguish reach the lock in the order
	// of their primary key.
	breaksTiesByKey bool
	// last is the last row that has reached the lock. It is nil if the lock has exhausted its input,
	// because a row at any position would then have reached it.
	last types.Row
	// lastSortValues has the values of ORDER BY for last. It is nil if isOrderComputable is set, or if
	// last has changed since it was sorted.
	lastSortValues types.Row
}

// move describes a row whose sort key changed before its lock was granted.
type move struct {
	// value is the version that was locked.
	value string
	// positions has the positions of the row among those that the lock has returned, counted from 0. A
	// join can return a row several times.
	positions []int
	// hasPassedNeighbor is set if the version is known to sort beyond an adjacent row of the lock's input.
	hasPassedNeighbor bool
}

// rejoin describes a row that was joined again, because it changed before its lock was granted.
type rejoin struct {
	locked types.Row
	// numReturned counts the partners with which the lock has returned the row.
	numReturned int
}

// sortTerm is an element of ORDER BY. The Index of its key is 0.
type sortTerm struct {
	value *bind.Expr
	key   bind.SortKey
}

// matters is predicate.Matters for a row that has no move.
func (c *lockCandidates) matters(m *matcher, p *predicate, key string, read, other *string) bool {
	if c.reached.has(key) {
		return c.rejoins[key] != nil
	}
	otherRow, isMatch := m.test(p, key, other)
	if !isMatch {
		return false
	}
	readRow, wasMatch := m.testRead(p, key, read)
	switch {
	// The version has other columns, as after ALTER TABLE.
	case otherRow == nil:
		return !wasMatch
	case c.last != nil && c.compare(m, p, otherRow, c.last) > 0:
		return false
	case !wasMatch || readRow == nil:
		return true
	}
	// The row was discarded. The other version would be too, unless it differs in the cause of that.
	mayFollowLimit := c.last != nil && c.compare(m, p, readRow, c.last) >= 0
	if mayFollowLimit && differIn(c.sortColumns, readRow, otherRow) {
		// Workers that each postpone their own job would form a false cycle. So for them a version
		// counts only if it is known to sort earlier.
		if !c.updatesSortColumn || c.compare(m, p, otherRow, readRow) < 0 {
			return true
		}
	}
	if !differIn(c.termColumns, readRow, otherRow) {
		return false
	}
	// Two transactions that each update such a column of their own row would form a false cycle. So for
	// them a version counts only if the terms are known to accept it.
	return !c.updatesTermColumn || c.accepted[c.termValues(otherRow)]
}

// rowsMovedPastScan returns movedPastScan. c may be nil.
func (c *lockCandidates) rowsMovedPastScan() []types.Row {
	if c == nil {
		return nil
	}
	return c.movedPastScan
}

// RowUpdated implements catalog.RowWatcher.
func (c *lockCandidates) RowUpdated(columns []int) {
	if c.isJoined { // its versions are always evaluated
		return
	}
	c.updatesTermColumn = c.updatesTermColumn || schema.Overlap(columns, c.termColumns)
	c.updatesSortColumn = c.updatesSortColumn || schema.Overlap(columns, c.sortColumns)
}

// termValues returns a map key for a row's values of termColumns.
func (c *lockCandidates) termValues(row types.Row) string {
	var key []byte
	for _, column := range c.termColumns {
		key = appendHash(key, row[column])
	}
	return string(key)
}

// compare orders two rows as the lock's input does. It returns 0 if their order is unknown.
func (c *lockCandidates) compare(m *matcher, p *predicate, a, b types.Row) int {
	for _, term := range c.order {
		x, hasX := m.eval(p, term.value, a)
		y, hasY := m.eval(p, term.value, b)
		if !hasX || !hasY {
			return 0
		}
		if order := compareByKeys(types.Row{x}, types.Row{y}, []bind.SortKey{term.key}); order != 0 {
			return order
		}
	}
	if c.isOrderComputable && c.breaksTiesByKey {
		return schema.CompareColumns(p.table.Key.Columns, a, b)
	}
	return 0
}

func differIn(columns []int, a, b types.Row) bool {
	return slices.ContainsFunc(columns, func(column int) bool { return a[column] != b[column] })
}

// keySet is a set of keys. It needs no hash table for those that are added in ascending order.
type keySet struct {
	ascending []string
	others    map[string]bool
}

func (s *keySet) add(key string) {
	if n := len(s.ascending); n == 0 || s.ascending[n-1] < key {
		s.ascending = append(s.ascending, key)
	} else {
		lazymap.Set(&s.others, key, true)
	}
}

func (s *keySet) has(key string) bool {
	_, isFound := slices.BinarySearch(s.ascending, key)
	return isFound || s.others[key]
}
