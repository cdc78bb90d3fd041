package exec

import (
	"slices"

	"conclave/engine/tooling"
	"conclave/sql/bind"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// lockEvaluator is the tooling.Evaluator of a locking statement's scan. lockCandidates.matters finds the
// versions that may enter the result. The evaluator decides by running the lock's input again, on the rows
// of the history.
type lockEvaluator struct{ *predicate }

// noEvaluation is the tooling.Evaluator of a read whose dependencies are all unknown.
type noEvaluation struct{ statement string }

// Statement implements tooling.Evaluator.
func (e noEvaluation) Statement() string { return e.statement }

// Evaluate implements tooling.Evaluator.
func (noEvaluation) Evaluate(string, *string, *string, tooling.Rows) (effect tooling.Effect, isForAllVersions bool) {
	return tooling.UnknownEffect, true
}

// Evaluator implements tooling.EvaluatingFilter.
func (p *predicate) Evaluator() tooling.Evaluator {
	if p.skippingStatement != "" {
		return noEvaluation{p.skippingStatement}
	}
	if p.candidates == nil || p.candidates.input == nil || p.table.ByColumn {
		return nil
	}
	return lockEvaluator{p}
}

// Statement implements tooling.Evaluator.
func (e lockEvaluator) Statement() string { return e.candidates.input.statement.Text }

// Evaluate implements tooling.Evaluator.
func (e lockEvaluator) Evaluate(
	key string, read, other *string, rows tooling.Rows,
) (effect tooling.Effect, isForAllVersions bool) {
	if !e.table.IsRowKey(key) {
		return tooling.HasEffect, false
	}
	rejoin, move := e.candidates.rejoins[key], e.candidates.moves[key]
	switch {
	case rejoin != nil && e.mayHaveOtherPartners(rejoin, rows):
		return tooling.UnknownEffect, true
	case move != nil:
		return e.effectOfMove(key, move, rows.WithVersion(move.value)), true
	case rejoin != nil:
		return tooling.NoEffect, true
	}
	m := matchers.Get().(*matcher)
	defer matchers.Put(m)
	readRow, wasMatch := m.testRead(e.predicate, key, read)
	otherRow, _ := m.test(e.predicate, key, other)
	if otherRow == nil || (wasMatch && readRow == nil) {
		return tooling.HasEffect, false
	}
	if !wasMatch {
		readRow = nil
	}
	effect = e.effectOfVersion(m, readRow, otherRow, rows)
	// A row that begins to match the scan is a dependency, as for a statement without locks, unless the
	// result is known to be the same.
	if effect == tooling.UnknownEffect && !wasMatch {
		effect = tooling.HasEffect
	}
	return effect, false
}

// effectOfVersion returns the effect of another version of a row that has not reached the lock. read is
// nil if the scan has not matched the row.
func (e lockEvaluator) effectOfVersion(m *matcher, read, other types.Row, rows tooling.Rows) tooling.Effect {
	if effect := e.effectOfRow(m, other, rows); effect != tooling.NoEffect {
		return effect
	}
	// The version may enter together with another transaction's change, such as one of its partner in a
	// join. The statement then precedes one of the two, but need not precede this one. If the version that
	// was read would enter too, that change is a dependency by itself.
	for state := range rows.Concurrent() {
		if e.effectOfRow(m, other, state) == tooling.NoEffect {
			continue
		}
		if read == nil || e.effectOfRow(m, read, state) != tooling.HasEffect {
			return tooling.UnknownEffect
		}
	}
	return tooling.NoEffect
}

// effectOfRow returns HasEffect if a row would have reached the lock.
func (e lockEvaluator) effectOfRow(m *matcher, row types.Row, rows tooling.Rows) tooling.Effect {
	c := e.candidates
	run := newRerun(e.predicate, rows, row)
	if !run.next() {
		if err, isSQL := run.err().(*sqlerr.Error); isSQL && IsErrorOfRow(err) {
			return tooling.HasEffect
		} else if run.err() != nil {
			return tooling.UnknownEffect
		}
		return tooling.NoEffect
	}
	if c.last == nil {
		return tooling.HasEffect
	}
	order := c.compare(m, e.predicate, row, c.last)
	if order == 0 && !c.isOrderComputable {
		order = e.compareToLast(row, run.sortValues(), rows)
	}
	switch {
	case order < 0:
		return tooling.HasEffect
	case order > 0:
		return tooling.NoEffect
	}
	return tooling.UnknownEffect
}

// compareToLast is lockCandidates.compare for a row with the values of its ORDER BY, and the last row that
// has reached the lock.
func (e lockEvaluator) compareToLast(row, values types.Row, rows tooling.Rows) int {
	c := e.candidates
	lastValues := c.lastSortValues
	if lastValues == nil {
		run := newRerun(e.predicate, rows, c.last)
		if !run.next() {
			return 0
		}
		lastValues = run.sortValues()
	}
	keys := slices.Clone(c.input.lock.Query.Order)
	for i := range keys {
		keys[i].Index = i
	}
	order := compareByKeys(values, lastValues, keys)
	if order == 0 && c.breaksTiesByKey {
		return schema.CompareColumns(e.table.Key.Columns, row, c.last)
	}
	return order
}

// mayHaveOtherPartners reports whether the locked version of a row may join more or fewer rows than the lock
// has returned.
func (e lockEvaluator) mayHaveOtherPartners(rejoin *rejoin, rows tooling.Rows) bool {
	run := newRerun(e.predicate, rows.WithVersion(e.table.EncodeValue(rejoin.locked)), rejoin.locked)
	numPartners := 0
	for numPartners <= rejoin.numReturned && run.next() {
		numPartners++
	}
	return run.err() != nil || numPartners != rejoin.numReturned
}

// effectOfMove returns HasEffect if a row has lost its place in the order while the statement waited for
// its lock. rows has the version that was locked.
func (e lockEvaluator) effectOfMove(key string, move *move, rows tooling.Rows) tooling.Effect {
	keepsPlace, isKnown := e.keepsPlace(key, move, rows)
	switch {
	case keepsPlace:
		return tooling.NoEffect
	case !isKnown && !move.hasPassedNeighbor:
		return tooling.UnknownEffect
	}
	// Another transaction may have moved the rows that are in the way. The statement then either follows
	// that transaction, or precedes the one that has moved this row.
	for state := range rows.Concurrent() {
		if keepsPlace, _ := e.keepsPlace(key, move, state); keepsPlace {
			return tooling.UnknownEffect
		}
	}
	return tooling.HasEffect
}

// keepsPlace reports whether the lock's input has a row at the positions at which the lock has returned it.
func (e lockEvaluator) keepsPlace(key string, move *move, rows tooling.Rows) (keepsPlace, isKnown bool) {
	run := newRerun(e.predicate, rows, nil)
	positions := move.positions
	for position := 0; len(positions) > 0; {
		if !run.next() {
			return false, run.err() == nil
		}
		current := e.table.RowKey(run.row(e.row))
		if current != key && e.candidates.dropped.has(current) {
			continue
		}
		if position == positions[0] {
			if current != key {
				return false, true
			}
			positions = positions[1:]
		}
		position++
	}
	return true, true
}

// appendSortValues appends the values of ORDER BY for the row that the input of a query's lock has returned.
func appendSortValues(values types.Row, r *Executor, q *bind.Query) types.Row {
	for _, key := range q.Order {
		slot := q.Out[key.Index]
		// A column need not be copied to its output before the lock.
		if output := q.Outputs[key.Index]; output.Op == bind.Slot {
			slot = output.Slot
		}
		values = append(values, r.slots[slot])
	}
	return values
}
