package exec

import (
	"conclave/engine"
	"conclave/sql/catalog"
	"conclave/sql/internal/lazymap"
	"conclave/sql/schema"
)

// recordCounters tells the catalog how an edit changes the meaning of counters, so that it can keep
// concurrent draws from repeating a value; see counters.go and continuation.go in package catalog.
func (d *definer) recordCounters(e *edit) {
	for c := 0; e.movedFrom != nil && c < len(e.movedFrom.Columns); c++ {
		if col := &e.movedFrom.Columns[c]; col.Hidden && col.Sequence != nil {
			if key := e.movedFrom.SequenceKey(col); !d.Txn.OwnsCounter(key) {
				catalog.MovedRowNumbers(d.Txn, key, d.sequences.read[key])
			}
		}
	}
	if d.isMoved(e) || e.copiesDatabase() {
		return
	}
	for _, old := range sequencesOf(e.source()) {
		if d.detachmentOf(old) != nil {
			continue
		}
		if col := e.successorOf(old.column); col != nil && col.Sequence != nil {
			d.recordCounter(e, old, col)
		} else {
			catalog.Discontinued(d.Catalog, d.Txn, old.key())
		}
	}
}

// recordCounter is recordCounters for one sequence, which the edit keeps as that of col.
func (d *definer) recordCounter(e *edit, old sequenceRef, col *schema.Column) {
	key, newKey := old.key(), e.after.SequenceKey(col)
	isRedefined := key != newKey || !schema.HaveSameValues(old.col(), col)
	isWritten := d.counters[key] != nil
	if isRedefined && isWritten {
		catalog.Redefined(d.Catalog, d.Txn, key)
	}
	count, setsCount := e.counts[col.Name]
	seen, isRead := d.sequences.read[key]
	if restarts := setsCount && !isRead; restarts {
		catalog.Discontinued(d.Catalog, d.Txn, key)
		catalog.Restarted(d.Txn, e.after, col, count, d.since)
		return
	}
	if key != newKey {
		change := catalog.Change{Effects: catalog.MovesCounter, Columns: []string{old.col().Name}}
		d.recordChange(old.table.Name, change, d.since)
		if !setsCount {
			lazymap.Set(&d.sequences.origins, newKey, catalog.OriginOf(d.Txn, key))
		}
	}
	// The store itself excludes a draw if the counter is locked, or written under a fixed snapshot.
	isProtected := d.Txn.LockOf(key) == engine.Exclusive || (isWritten && !d.hasStatementSnapshots())
	if isRead && !isProtected && !old.col().Sequence.Cycles {
		catalog.ReadCounter(d.Txn, key, old.col(), seen)
	}
	catalog.Continued(d.Catalog, d.Txn, key, newKey, col)
}
