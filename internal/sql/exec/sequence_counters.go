package exec

import (
	"conclave/engine"
	"conclave/internal/sql/catalog"
	"conclave/internal/sql/lazymap"
	"conclave/internal/sql/schema"
)

// recordCounters tells the catalog how an edit changes the meaning of counters, so that it can keep
// concurrent draws from repeating a value; see catalog/counters.go.
func (d *definer) recordCounters(e *edit) {
	for c := 0; e.movedFrom != nil && c < len(e.movedFrom.Columns); c++ {
		if col := &e.movedFrom.Columns[c]; col.Hidden && col.Sequence != nil {
			if key := e.movedFrom.SequenceKey(col); !d.Txn.OwnsCounter(key) {
				catalog.MovedRowNumbers(d.Txn, key, d.sequences.read[key])
			}
		}
	}
	for _, s := range sequencesOf(e.after) {
		c := e.sourceOf(s.col())
		if c < 0 || e.source().Columns[c].Sequence == nil || e.source().Database() != e.after.Database() {
			continue
		}
		old := sequenceRef{e.source(), c}
		key := old.key()
		isRedefined := key != s.key() || !schema.HaveSameValues(old.col(), s.col())
		isWritten := d.counters[key] != nil
		if isRedefined && isWritten {
			catalog.Redefined(d.Catalog, d.Txn, key)
		}
		if _, restarts := e.counts[s.col().Name]; key != s.key() && !restarts {
			lazymap.Set(&d.sequences.origins, s.key(), catalog.OriginOf(d.Txn, key))
		}
		// The store itself excludes a draw if the counter is locked, or written under a fixed snapshot.
		isProtected := d.Txn.LockOf(key) == engine.Exclusive || (isWritten && !d.hasStatementSnapshots())
		seen, isRead := d.sequences.read[key]
		next := catalog.Continuation{Old: *old.col(), New: *s.col(), Seen: seen, Count: d.counters[s.key()], NewKey: s.key()}
		switch {
		case !isRead || old.col().Sequence.Cycles:
		case d.Txn.OwnsCounter(key):
			catalog.ContinuedAgain(d.Txn, key, next)
		case !isProtected:
			catalog.Continued(d.Txn, key, &next)
		}
	}
}
