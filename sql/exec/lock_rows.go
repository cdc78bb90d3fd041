package exec

import (
	"slices"

	"conclave/engine"
	"conclave/sql/parse"
	"conclave/sql/plan"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/tablelock"
	"conclave/sql/types"
)

// PostgreSQL links the versions of a row, and a statement that locks the row follows the links. Here a
// row is only its key. This file gives the same answers where that matters.

// keyShare is the state of FOR KEY SHARE for the current row.
type keyShare struct {
	// keepsRow is set if the row had a newer version before the statement asked for the lock. The lock
	// does not conflict with that update, so the statement returns the version of its snapshot.
	keepsRow bool
	// isRelocked is set once the row itself is locked, to learn whether it has been deleted.
	isRelocked bool
}

// isOutdated reports whether a row that the statement has read is not the latest committed version.
func (r *Executor) isOutdated(t *schema.Table, row types.Row) bool {
	return !t.ByColumn && !r.Catalog.Shared && r.Txn.LockOf(t.Name) == 0 &&
		r.Catalog.Store.Newest(t.RowKey(row)) != t.EncodeValue(row)
}

// adjust is called after the read of a locked row, if that is gone or the lock is FOR KEY SHARE. before
// is the version in the statement's snapshot. It may halt the run.
func (l *lock) adjust(r *Executor, t *schema.Table, row, before types.Row, exists bool) {
	switch {
	case r.halted:
	case !exists:
		// The row may live on under another key, where only a new snapshot finds it. The statement has
		// written nothing yet, and keeps its locks.
		if r.hasStatementSnapshots() && !l.Skip && r.Catalog.HasKeyChanged(t.Name, r.since) {
			r.step, r.halted = (*Executor).restart, true
		}
	case r.hasStatementSnapshots():
		if l.keepsRow {
			copy(row, before)
		}
	// A fixed snapshot still has a deleted row. A lock on that fails with CONFLICT.
	case !l.isRelocked && !r.Catalog.Store.Exists(t.OwnedKey(&t.Key, row)):
		l.isRelocked, l.isWaiting = true, true
		r.lockRow(t, t.RowKey(row), parse.Locking{Share: true, NoWait: l.NoWait, Skip: l.Skip})
	}
}

// noteDirectLocks notes a scan of n that takes the locks itself. On a shared store such a scan
// does not search again after a wait, and so misses a row that has got another key meanwhile.
func (r *Executor) noteDirectLocks(n *plan.Lock) {
	mayWait := !n.NoWait && !n.Skip
	if !r.Catalog.Shared || !r.hasStatementSnapshots() || !mayWait {
		return
	}
	if _, isDirect := r.lockingOf(n); isDirect {
		r.mayMissRowsOf = append(r.mayMissRowsOf, n.Direct.Table.Name)
	}
}

// mayHaveMissedRow reports whether a primary key has changed during such a scan.
func (r *Executor) mayHaveMissedRow() bool {
	return slices.ContainsFunc(r.mayMissRowsOf, func(table string) bool {
		return r.Catalog.HasKeyChanged(table, r.since)
	})
}

// lockOrder is the order in which a statement locks a row and its guard. PostgreSQL has one lock for the
// two. To hold one while waiting for the other would deadlock with a holder that asks for both. So
// the second request does not wait: if it is refused, the first lock is released, and the two swap. A
// shared store cannot release a single lock, so there both requests wait.
//
// Usually both keys are free. The server therefore first asks for them as a batch of two (lock_batch.go).
type lockOrder struct {
	swaps           int
	hasAskedForBoth bool
}

// maxSwaps bounds the attempts, after which the second request waits too.
const maxSwaps = 16

// lockBoth queues the exclusive locks of a guard and of the row with a key.
func (o *lockOrder) lockBoth(r *Executor, t *schema.Table, guard engine.Op, key string) {
	if !o.hasAskedForBoth && r.mayLockBatch(t) {
		o.hasAskedForBoth = true
		r.enqueueLockBatch([]string{key, guard.Key}, 1)
		return
	}
	row := engine.Op{Kind: engine.OpGet, Key: key, Lock: engine.Exclusive}
	r.triesLock = true
	first, second := guard, row
	if o.swaps%2 == 1 {
		first, second = second, first
	}
	first.Part, second.Part = engine.FirstPart, engine.NextPart
	if o.swaps < maxSwaps {
		second.IfLocked = engine.NoWait
	}
	r.enqueue(first)
	r.enqueue(second)
	o.swaps++
}

// mustAskAgain reports whether a request of lockBoth was refused.
func (o *lockOrder) mustAskAgain(r *Executor) bool {
	if !r.wasRefused {
		*o = lockOrder{}
		return false
	}
	r.wasRefused, r.pairs = false, r.inline.pairs[:0]
	return true
}

// CanYield reports whether the run waits for the first lock of lockBoth. It can leave that queue and ask
// again, so that a shared request overtakes it as in PostgreSQL.
func (r *Executor) CanYield() bool { return r.triesLock && r.next == 1 && !r.hasYielded }

// Yield tells such a run that its wait has been interrupted for that purpose.
func (r *Executor) Yield() { r.hasYielded = true }

// Removals is a Poller that knows the keys that other transactions are removing.
type Removals interface {
	// IsRemoving reports whether one of them has called catalog.Txn.Removed with a key.
	IsRemoving(key string) bool
}

// Peers is a Host that knows the transactions of the other connections.
type Peers interface {
	Removals
	// LockTable takes a lock that excludes them, and blocks until it is granted.
	LockTable(l tablelock.Lock, noWait bool) (hasWaited bool, err *sqlerr.Error)
	// AwaitLock blocks until a key could be locked, and keeps no lock.
	AwaitLock(key string, mode engine.LockMode) *sqlerr.Error
	// BeganReadOnly reports whether the transaction is read-only in the engine, too.
	BeganReadOnly() bool
	// MayHoldEntries reports whether one of them may hold an index entry without holding its row.
	MayHoldEntries() bool
}

// awaitRemoval queues a wait for the transaction that is removing a unique key, if there is one, and a
// read of the key. It keeps no lock.
func (r *Executor) awaitRemoval(key string) bool {
	others, isKnown := r.Poller.(Removals)
	mayWait := r.hasStatementSnapshots() && r.Txn.Options.Pessimistic
	if !isKnown || !mayWait || !others.IsRemoving(key) {
		return false
	}
	r.enqueue(engine.Op{Kind: engine.OpSavepoint, Key: savepoint, NoLock: true})
	r.enqueue(engine.Op{Kind: engine.OpGet, Key: key, Lock: engine.Shared})
	r.enqueue(engine.Op{Kind: engine.OpRollbackTo, Key: savepoint})
	r.enqueue(engine.Op{Kind: engine.OpRelease, Key: savepoint})
	return true
}

// recordRemovals notes the rows and unique keys that the statement has removed, and the rows
// that it has inserted in the place of such a one.
func (r *Executor) recordRemovals() {
	var replaced []string
	for i := range r.writes {
		switch w := &r.writes[i]; {
		case w.unique == nil || w.existed == w.exists:
		case w.existed:
			r.Txn.Removed(w.key)
		case !w.isUnique && r.Txn.HasRemoved(w.key):
			replaced = append(replaced, w.key)
		}
	}
	if replaced != nil {
		r.Txn.Replaced(replaced)
	}
}

// wasReplaced reports whether the row that the statement has locked is not the one of its snapshot,
// because that was deleted and another inserted with its key.
func (r *Executor) wasReplaced(t *schema.Table, row types.Row) bool {
	return r.Catalog.Replacements() > r.replacements && r.hasStatementSnapshots() &&
		r.Catalog.WasReplaced(t.RowKey(row), r.replacements)
}
