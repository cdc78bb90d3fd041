package catalog

import (
	"conclave/engine"
	"conclave/engine/view"
	"conclave/sql/schema"
)

// RESTART of a column's sequence often writes only the counter. The store then sees no conflict with a change of
// the descriptor, under which that count stands for another value, or the sequence has another counter.

// counterPosition is a count that a statement has read from the counter of a column, or has written to it.
type counterPosition struct {
	column *schema.Column
	count  int64
}

// Restarted records that t has written count to the counter of a column, in a statement with a snapshot at the
// catalog clock since. A return to the first value needs no check: if it is lost, the sequence only skips values.
func Restarted(t *Txn, table *schema.Table, col *schema.Column, count int64, since uint64) {
	if count != 0 && t.last(schemaWrite, table.Name) < 0 {
		position := &counterPosition{column: col, count: count}
		t.accesses = append(t.accesses, access{
			kind: sequenceRestarted, name: table.Name, table: table, position: position, since: since, isLocked: true,
		})
	}
}

// checkRestarts fails if a sequence that t has restarted would not give the requested value next.
func (c *Catalog) checkRestarts(t *Txn) error {
	for i := range t.accesses {
		if a := &t.accesses[i]; a.kind == sequenceRestarted && c.isRestartLost(t, a) && !c.isLeftToStore(t) {
			return view.Errorf(engine.ErrConflict, "another transaction changed the sequence %s while this one was "+
				"restarting it.", schema.FormatName(a.table.SequenceName(a.position.column)))
		}
	}
	return nil
}

// isRestartLost reports whether a restart by t is lost to a transaction that has committed, or is committing.
func (c *Catalog) isRestartLost(t *Txn, a *access) bool {
	col, count := a.position.column, a.position.count
	key := a.table.SequenceKey(col)
	requested, _ := col.NthValue(count + 1)
	isLostUnder := func(now *schema.Table) bool {
		at := schema.ColumnWithCounter(now, key)
		if at < 0 {
			change := Change{Columns: []string{col.Name}}
			return c.isInvalidated(&access{name: a.name, change: change, conflicting: MovesCounter, since: a.since})
		}
		next, _ := now.Columns[at].NthValue(count + 1)
		return next != requested
	}
	if HasNewSchema(c, a.name, a.since) && isLostUnder(c.lookCommitted(a.name)) {
		return true
	}
	other := c.committer(schemaWrite, a.name)
	return other != nil && !c.cannotBothCommit(t, other) && isLostUnder(c.Look(other, a.name))
}
