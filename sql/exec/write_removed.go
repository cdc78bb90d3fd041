package exec

import (
	"conclave/engine"
	"conclave/engine/view"
	"conclave/sql/schema"
)

// A fixed snapshot still has the unique keys that others have removed since. Such a key is no
// duplicate, but the transaction cannot write it either, so the statement fails with CONFLICT.

// readLatest queues a read of the latest committed value of a unique key that the snapshot has,
// unless the key certainly exists. It reports whether it has queued the read. failIfRemoved must
// then take the result.
func (r *Executor) readLatest(key string) bool {
	readsLatest := r.hasStatementSnapshots() || r.Txn.Options.Locking
	if readsLatest || r.previewer() == nil || r.Catalog.Store.Newest(key) != "" {
		return false
	}
	if isOwnWrite := len(r.writtenKeys(schema.Span{From: key, To: key + "\x00"})) > 0; isOwnWrite {
		return false
	}
	r.enqueue(engine.Op{Kind: engine.OpGet, Key: key, Filter: irrelevant{}})
	r.inSideTxn = true
	return true
}

// failIfRemoved fails with CONFLICT if the read of readLatest has found no key in t.
func (r *Executor) failIfRemoved(t *schema.Table) {
	if len(r.pairs) == 0 {
		r.failWith(view.Errorf(engine.ErrConflict, "another transaction removed this key from %s "+
			"after this one's snapshot.", schema.FormatTable(t)))
	}
}

// reportDuplicate is the step that fails the statement, because the key of r.taken exists.
func (r *Executor) reportDuplicate() {
	r.failIfRemoved(r.taken.table)
	r.fail(r.duplicate(r.taken, alreadyHas))
}

// isStillTaken reports whether the key on which w has lost a conflict has a committed value. The
// winner may have removed it again. A shared store reports no conflict on such a key.
func (r *Executor) isStillTaken(w *write) bool {
	key := w.key
	if w.isColumnOfNewRow() {
		key = w.table.OwnedKey(&w.table.Key, w.after)
	}
	return r.Catalog.Shared || r.Catalog.Store.Exists(key)
}
