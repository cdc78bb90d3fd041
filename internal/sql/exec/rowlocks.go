package exec

import (
	"conclave/internal/sql/parse"
	"conclave/internal/sql/schema"
	"conclave/internal/sql/types"
)

// PostgreSQL links the versions of a row, and a statement that locks the row follows the links. Here a
// row is only its key. This file gives a client the same answers where that matters.

// keyShare is the state of FOR KEY SHARE for the current row.
type keyShare struct {
	// keepsRow is set if the row had a newer version before the statement asked for the lock. The lock
	// does not conflict with that update, so the statement returns the version of its snapshot.
	keepsRow bool
	// isRelocked is set once the row itself is locked, to learn whether it has been deleted.
	isRelocked bool
}

// isOutdated reports whether a row that a client has read is not the latest committed version.
func (r *Run) isOutdated(t *schema.Table, row types.Row) bool {
	return r.Env.IsClient() && !t.ByColumn && r.Txn.LockOf(t.Name) == 0 &&
		r.Catalog.Store.Newest(t.RowKey(row)) != t.EncodeValue(row)
}

// recordKeyChange notes that a client's statement changes the primary key of a row.
func (r *Run) recordKeyChange(t *schema.Table) {
	if r.Env.IsClient() {
		r.Catalog.ChangedKey(r.Txn, t.Name)
	}
}

// adjust is called after the read of a locked row, if that is gone or the lock is FOR KEY SHARE. before
// is the version in the statement's snapshot. It may halt the run.
func (l *lock) adjust(r *Run, t *schema.Table, row, before types.Row, exists bool) {
	switch {
	case r.halted || !r.Env.IsClient():
	case !exists:
		// The row may live on under another key, where only a new snapshot finds it. The statement has
		// written nothing yet, and keeps its locks.
		if r.Txn.IsReadCommitted() && !l.Skip && r.Catalog.HasKeyChanged(t.Name, r.since) {
			r.step, r.halted = (*Run).restart, true
		}
	case r.Txn.IsReadCommitted():
		if l.keepsRow {
			copy(row, before)
		}
	// A fixed snapshot still has a deleted row. A lock on that fails with CONFLICT.
	case !l.isRelocked && !t.ByColumn && r.Catalog.Store.Newest(t.RowKey(row)) == "":
		l.isRelocked, l.isWaiting = true, true
		r.lockRow(t, t.RowKey(row), parse.Locking{Share: true, NoWait: l.NoWait, Skip: l.Skip})
	}
}
