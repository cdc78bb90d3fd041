package exec

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/internal/lazymap"
	"conclave/sql/plan"
	"conclave/sql/types"
)

// lockRecorder fills in the lockCandidates of one table, as a lock takes rows from its input. It has no
// effect on the statement.
type lockRecorder struct {
	*lockCandidates
	relation *bind.Relation
	query    *bind.Query
	// hasComputedOrder is set if ORDER BY has anything but columns of the table.
	hasComputedOrder bool
	// previous is the row that reached the lock before last, or nil.
	previous types.Row
	// joins has the inner joins above the scan, until resolveJoins consumes them.
	joins []*join
	// numReturned counts the rows that the lock has returned, if it picks them by their order.
	numReturned int
}

// recordInput adds a recorder for the table that is read first and for the one that is written first, if l
// locks them. o is an operator below l, and joins has the inner joins between the two. isReordered is set
// if a sort between them restores the order of another table.
func (l *lock) recordInput(r *Executor, o operator, joins []*join, isReordered bool) {
	switch o := o.(type) {
	case *scan:
		if l.getsEveryMatch(o) {
			o.lockCandidates = &noDiscardedRows
		} else if slices.Contains(l.Tables, o.Relation) {
			o.lockCandidates = l.record(r, o.Relation, joins, !isReordered && keepsTiesInKeyOrder(o.Scan))
		}
	case *project:
		l.recordInput(r, o.input.operator, joins, isReordered)
	case *sorter:
		if slices.Contains(l.Tables, o.First) {
			lazymap.Set(&r.relocked, o.First, l.record(r, o.First, nil, !isReordered))
		}
		l.recordInput(r, o.input, joins, isReordered || o.First != nil)
	case *join:
		if o.Kind == "INNER" {
			o.keepsKeys = true
			joins = append(joins, o)
		}
		l.recordInput(r, o.left, joins, isReordered)
	}
}

// recordJoinedTables adds a recorder for each table of a locked join that recordInput has left out.
func (l *lock) recordJoinedTables(r *Executor) {
	if l.Joins == nil {
		return
	}
	for _, relation := range l.Tables {
		if slices.ContainsFunc(l.recorders, func(rec lockRecorder) bool { return rec.relation == relation }) {
			continue
		}
		c := l.record(r, relation, nil, false)
		c.isJoined = true
		c.updatesTermColumn = false
		c.updatesSortColumn = false
		lazymap.Set(&r.relocked, relation, c)
	}
}

// keepsTiesInKeyOrder reports whether a scan returns the rows with equal sort keys in the order of their
// primary key.
func keepsTiesInKeyOrder(s *plan.Scan) bool {
	ordered := s.Ordered()
	if ordered == nil {
		return true
	}
	isForwardAndComplete := !ordered.Order.IsReverse && ordered.Order.Presorted == nil
	return isForwardAndComplete || ordered.Order.KeepsTies
}

// noDiscardedRows is shared by the scans that need no recorder, and stays empty. No row that has matched
// then matters, because it differs from its other versions in no column that could discard it.
var noDiscardedRows lockCandidates

// getsEveryMatch reports whether the scan's predicate alone says which rows reach the lock. It does not
// for an absent index entry, which has no value to test.
func (l *lock) getsEveryMatch(s *scan) bool {
	readsNoEntries := s.Index == &s.Table.Key && s.Candidates == nil && s.Alternatives == nil
	canDiscard := l.Joins != nil || l.Query.Order != nil || slices.ContainsFunc(s.Filter, needsRun)
	return readsNoEntries && !canDiscard
}

// record adds a recorder for one of the lock's tables.
func (l *lock) record(r *Executor, relation *bind.Relation, joins []*join, breaksTiesByKey bool) *lockCandidates {
	rec := lockRecorder{lockCandidates: new(lockCandidates), relation: relation, query: l.Query, joins: joins}
	rec.breaksTiesByKey = breaksTiesByKey
	rec.addTerms(l.Recheck, l.Query.From.Range)
	rec.addJoinConditions(l.Query.From)
	// All versions of a row have the same primary key.
	canChange := func(column int) bool { return !slices.Contains(relation.Table.Key.Columns, column) }
	if !slices.ContainsFunc(rec.termColumns, canChange) {
		rec.termColumns = nil
	}
	rec.RowUpdated(l.Assigned)
	// The rows of a grouped query are locked before they are sorted.
	if !l.Query.IsGrouped {
		rec.addOrder(l.Query)
	}
	needsOtherRows := l.Joins != nil || slices.ContainsFunc(l.Recheck, needsRun)
	isOrderKnown := l.Query.IsGrouped || (rec.isOrderComputable && breaksTiesByKey)
	if needsOtherRows || !isOrderKnown {
		rec.input = r.newLockInput(l.Lock)
	}
	l.recorders = append(l.recorders, rec)
	return rec.lockCandidates
}

// addTerms adds the columns of subquery terms and join terms. from is the slots of the joined relations.
func (rec *lockRecorder) addTerms(terms []*bind.Expr, from bind.Range) {
	before := bind.Range{Lo: from.Lo, Hi: rec.relation.Lo}
	after := bind.Range{Lo: rec.relation.Hi, Hi: from.Hi}
	for _, term := range terms {
		if needsRun(term) || term.Reads(before) || term.Reads(after) {
			rec.termColumns = rec.appendColumns(rec.termColumns, term)
		}
	}
}

// addJoinConditions adds what the relations of a FROM clause read of the table, in ON or with LATERAL.
func (rec *lockRecorder) addJoinConditions(from *bind.Relation) {
	for _, slot := range from.Outer {
		if rec.relation.Has(slot) {
			rec.termColumns = append(rec.termColumns, slot-rec.relation.Lo)
		}
	}
	if from.Join == "" {
		return
	}
	if from.Join == "INNER" && from.Has(rec.relation.Lo) {
		rec.addTerms(bind.Terms(nil, from.On), from.Range)
	} else {
		rec.termColumns = rec.appendColumns(rec.termColumns, from.On)
	}
	rec.addJoinConditions(from.Left)
	rec.addJoinConditions(from.Right)
}

func (rec *lockRecorder) addOrder(q *bind.Query) {
	isComputable := true
	for _, key := range q.Order {
		value := q.Outputs[key.Index]
		rec.sortColumns = rec.appendColumns(rec.sortColumns, value)
		isComputable = isComputable && isFunctionOfRow(value, rec.relation.Range)
		rec.hasComputedOrder = rec.hasComputedOrder || !isComputable || value.Op != bind.Slot
		if isComputable {
			key.Index = 0
			rec.order = append(rec.order, sortTerm{value, key})
		}
	}
	rec.isOrderComputable = isComputable
}

// appendColumns appends the columns of the table that e reads.
func (rec *lockRecorder) appendColumns(columns []int, e *bind.Expr) []int {
	for column := range rec.relation.Table.Columns {
		slot := rec.relation.Lo + column
		if !slices.Contains(columns, column) && e.Reads(bind.Range{Lo: slot, Hi: slot + 1}) {
			columns = append(columns, column)
		}
	}
	return columns
}

// recordRow records that the row in the slots has reached the lock.
func (rec *lockRecorder) recordRow(r *Executor) {
	rec.resolveJoins(r)
	row := r.row(rec.relation.Range)
	key := rec.relation.Table.RowKey(row)
	rec.reached.add(key)
	if len(rec.termColumns) > 0 || rec.hasComputedOrder {
		r.Txn.WatchRow(key, rec.lockCandidates)
		if len(rec.accepted) < maxResolvedValues {
			lazymap.Set(&rec.accepted, rec.termValues(row), true)
		}
	}
	isOrderRelevant := len(rec.query.Order) > 0 || r.mayStopEarly
	if rec.query.IsGrouped || !isOrderRelevant {
		return
	}
	rec.previous, rec.last = rec.last, rec.previous
	rec.last = append(rec.last[:0], row...)
	if !rec.isOrderComputable {
		rec.lastSortValues = appendSortValues(rec.lastSortValues[:0], r, rec.query)
	}
}

// recordEnd records that the lock has exhausted its input.
func (rec *lockRecorder) recordEnd(r *Executor) {
	rec.resolveJoins(r)
	rec.last = nil
}

// resolveJoins keeps the keys of the joins, which have finished before the lock gets its first row.
func (rec *lockRecorder) resolveJoins(r *Executor) {
	for _, j := range rec.joins {
		rec.joinTerms.addJoin(r, j, rec.relation.Range)
	}
	rec.joins = nil
}

// recordRejoin records that the row which l has just locked differs in a column that a join or a subquery
// has read, if it does.
func (rec *lockRecorder) recordRejoin(r *Executor, l *lock, isReturned bool) {
	i := slices.IndexFunc(l.changed, func(v rowVersion) bool { return v.slots == rec.relation.Range })
	locked := r.row(rec.relation.Range)
	if i < 0 || !differIn(rec.termColumns, l.changed[i].row, locked) {
		return
	}
	key := rec.relation.Table.RowKey(l.changed[i].row)
	if rec.rejoins[key] == nil {
		lazymap.Set(&rec.rejoins, key, &rejoin{locked: slices.Clone(locked)})
	}
	if isReturned {
		rec.rejoins[key].numReturned++
	}
}

// recordOutcome records whether l returns the last row, now that it has locked it.
func (rec *lockRecorder) recordOutcome(r *Executor, l *lock, isReturned bool) {
	if !isReturned {
		if rec.last != nil {
			rec.dropped.add(rec.relation.Table.RowKey(rec.last))
		}
		return
	}
	if l.changed != nil {
		rec.recordChange(r, l)
	}
	rec.numReturned++
}

// recordChange records that l returns a newer version of the last row than the one that was sorted. The
// row gets a move unless it is known to sort between its neighbors in the lock's input.
func (rec *lockRecorder) recordChange(r *Executor, l *lock) {
	locked := r.row(rec.relation.Range)
	if !differIn(rec.sortColumns, rec.last, locked) {
		return
	}
	m := matchers.Get().(*matcher)
	defer matchers.Put(m)
	p := r.newPredicate(rec.relation, nil)
	precedes := func(a, b types.Row) bool { return rec.compare(m, p, a, b) < 0 }
	var keepsPlace, hasPassedNeighbor bool
	if precedes(locked, rec.last) {
		keepsPlace = rec.previous == nil || precedes(rec.previous, locked)
		hasPassedNeighbor = rec.previous != nil && precedes(locked, rec.previous)
	} else {
		next, isKnown := nextSorted(l.input.operator, rec.relation.Range)
		keepsPlace = isKnown && (next == nil || precedes(locked, next))
		hasPassedNeighbor = next != nil && precedes(next, locked)
		if !isKnown {
			rec.movedPastScan = append(rec.movedPastScan, slices.Clone(locked))
		}
		copy(rec.last, locked)
		rec.lastSortValues = nil
	}
	if !keepsPlace {
		rec.addMove(locked, hasPassedNeighbor)
		if rec.input == nil {
			rec.input = r.newLockInput(l.Lock)
		}
	}
}

func (rec *lockRecorder) addMove(locked types.Row, hasPassedNeighbor bool) {
	table := rec.relation.Table
	key := table.RowKey(locked)
	if rec.moves[key] == nil {
		lazymap.Set(&rec.moves, key, &move{value: table.EncodeValue(locked)})
	}
	m := rec.moves[key]
	m.positions = append(m.positions, rec.numReturned)
	m.hasPassedNeighbor = m.hasPassedNeighbor || hasPassedNeighbor
}

// nextSorted returns some slots of the row that o will return next, or nil at its end. That is known
// only if o has read all of its input.
func nextSorted(o operator, slots bind.Range) (row types.Row, isKnown bool) {
	var rest rowList
	switch o := o.(type) {
	case *sorter:
		rest = rowList{o.Slots, o.sorted}
		isKnown = o.input == nil
	case *buffer:
		rest = o.rowList
		isKnown = true
	}
	if !isKnown || len(rest.rows) == 0 {
		return nil, isKnown
	}
	return rest.rows[0][slots.Lo-rest.slots.Lo : slots.Hi-rest.slots.Lo], true
}
