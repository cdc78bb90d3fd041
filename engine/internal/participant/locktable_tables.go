package participant

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
)

// The writers of a SQL table take a shared lock on its schema key, and LOCK TABLE or TRUNCATE takes
// the exclusive lock. At PREPARE that becomes a read intent, which would admit the writers before
// the transaction is decided. So a read intent records that it replaces an exclusive table lock,
// and then blocks the shared requests for a table lock too (rule L18 in protocol.md).

// hasPreparedTableLock reports whether a read intent on the key replaces an exclusive table lock.
// rec may be nil.
func hasPreparedTableLock(rec *record) bool {
	return rec != nil && entryOf(rec) != nil && entryOf(rec).numPreparedTableLocks > 0
}

// meetsPreparedTableLock reports whether w is a shared request that rule L18 blocks.
func (w *waiter) meetsPreparedTableLock() bool {
	m, isLock := w.m.(*msg.Lock)
	return isLock && m.Shared && m.IsTableLock && hasPreparedTableLock(w.at)
}

// hasTableLock reports whether the prepared transaction t had the exclusive table lock on key.
func (t *txn) hasTableLock(key string) bool {
	return slices.ContainsFunc(t.prepare.Reads, func(read base.Read) bool {
		return read.IsTableLock && read.Span.Lo == key
	})
}
