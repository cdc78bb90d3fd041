package participant

import (
	"slices"
	"unsafe"

	"conclave/engine/internal/base"
	"conclave/engine/internal/lock"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mvcc"
)

// lockTable records which transactions hold the keys of a range, and which wait for them. It
// answers whether a request conflicts, and notes the keys that were released. It sends no message:
// the participant replies to requests, and retries the waiters of those keys (queue.go).
//
// The entry of a key hangs on the key's MVCC record, so that one lookup finds both.
//
// The lock of a key is either exclusive or shared (rule L7 in protocol.md). An intent is a
// prepared write whose transaction is undecided, not an intention lock. A read intent is a prepared
// read of a SERIALIZABLE transaction, which keeps writers away until the decision.
//
//	                          held by another transaction:
//	requested                 shared lock, read intent    exclusive lock, intent
//	shared                    granted                     waits
//	exclusive, or an intent   waits                       waits
//
// A shared request does not overtake a waiting exclusive request, which a stream of shared requests
// would otherwise starve. An upgrade from shared to exclusive goes to the front of the queue,
// because all other waiters already wait for that holder. Both rules apply among equal priorities:
// a shared request does overtake an exclusive request or an upgrade of a lower priority (L10).
//
// A prepared transaction's table lock is an exception to the first row; see locktable_tables.go.
type lockTable struct {
	waiters base.Table[waiter]
	*lockPool
	spanIntents []spanIntent // read intents on spans, in order of transaction ID
	holders     base.Table[lockHolder]
	grants      uint64 // the number of locks granted in this incarnation
	// keys is the participant's store. The table adds an empty record for a key that has none, and
	// removes it when the key is no longer in use.
	keys *mvcc.Store
}

// lockPool is the lock table's part of a Pool.
type lockPool struct {
	queuesToServe []*record // released keys, whose waiters must be retried before the step ends
	spareEntries  []*lockEntry
	holderPool    base.Pool[lockHolder]
}

// lockEntry is the lock table entry of a key: the transactions that hold it and those that wait for
// it. A prepared transaction holds an intent on each key that it writes. It holds a read intent,
// which keeps writers out until it is decided, on each key that it locked or whose read it
// validated.
type lockEntry struct {
	intent    *txn   // the transaction with a prepared, undecided write
	holds     []hold // the lock holders, in order of transaction ID
	exclusive bool   // the lock has one holder, in exclusive mode
	// isTableLock is set if the lock is exclusive, and stands for a SQL table.
	isTableLock bool
	// numPreparedTableLocks counts the readers that had such a lock (L18). It exceeds 1 only if
	// recovery has restored a transaction whose abort was not logged.
	numPreparedTableLocks int32

	readers []*txn // the transactions with a read intent on this key, in order of ID
	queue   lock.Queue[*waiter]
}

func (e *lockEntry) isUnused() bool {
	return e.intent == nil && len(e.holds) == 0 && len(e.readers) == 0 && e.queue.Len() == 0
}

// entryOf returns the lock table entry of a record. It is nil unless the key is in use.
func entryOf(rec *record) *lockEntry { return (*lockEntry)(rec.State) }

// Pointee returns nil pointers to a record, and to the type behind its State.
func Pointee() (owner, pointee any) { return (*record)(nil), (*lockEntry)(nil) }

// ensureEntry returns the lock table entry of a record, creating it if necessary.
func (lt *lockTable) ensureEntry(rec *record) *lockEntry {
	entry := entryOf(rec)
	if entry != nil {
		return entry
	}
	if n := len(lt.spareEntries); n > 0 {
		entry, lt.spareEntries = lt.spareEntries[n-1], lt.spareEntries[:n-1]
	} else {
		entry = new(lockEntry)
	}
	rec.State = unsafe.Pointer(entry)
	return entry
}

// maxSpareEntries bounds the free list, which a bulk load would fill with an entry for each key.
const maxSpareEntries = 1 << 12

// keyReleased is called when a transaction stops holding or waiting for a key. If there are
// waiters, it marks the queue to be served. If the key is no longer in use, it drops the lock table
// entry, and the record too if that has no versions.
func (lt *lockTable) keyReleased(rec *record) {
	entry := entryOf(rec)
	switch {
	case entry == nil:
	case entry.isUnused():
		rec.State = nil
		if len(lt.spareEntries) < maxSpareEntries {
			lt.spareEntries = append(lt.spareEntries, entry)
		}
		if !rec.HasVersion() {
			lt.keys.Remove(rec)
		}
	case entry.queue.Len() > 0:
		lt.queuesToServe = append(lt.queuesToServe, rec)
	}
}

// blocker is a transaction that holds a key. Exactly one field is set: txn if it is prepared, lock
// if it holds the key's lock.
type blocker struct {
	txn  *txn
	lock *lockHolder
}

func (b *blocker) holder() msg.Holder {
	if b.txn != nil {
		return msg.Holder{Txn: b.txn.id, Coordinator: b.txn.coordinator, Prepared: true}
	}
	return msg.Holder{Txn: b.lock.id, Coordinator: b.lock.coordinator}
}

// blockers returns the transactions that block a request. A read is blocked only by an intent (a
// prepared write), any other request also by locks and read intents (prepared reads).
func (lt *lockTable) blockers(w *waiter) []*blocker {
	rec, id := w.at, w.m.Head().Txn
	entry := entryOf(rec)
	if entry == nil {
		return nil
	}
	var list []*blocker
	add := func(t *txn) {
		known := slices.ContainsFunc(list, func(h *blocker) bool { return h.txn == t })
		if t.id != id && !known {
			list = append(list, &blocker{txn: t})
		}
	}
	if entry.intent != nil {
		add(entry.intent)
	}
	if w.IsReader {
		return list
	}
	awaitsTableLock := w.meetsPreparedTableLock()
	for _, t := range entry.readers {
		if !awaitsTableLock || t.hasTableLock(rec.Key) {
			add(t)
		}
	}
	if awaitsTableLock {
		return list
	}
	for _, h := range lt.spanIntents {
		if h.span.Contains(rec.Key) {
			add(h.owner)
		}
	}
	for _, h := range entry.holds {
		if h.owner.id != id {
			list = append(list, &blocker{lock: h.owner})
		}
	}
	return list
}

// heldByOther reports whether a transaction other than id holds the key, so that id may not write
// it or lock it exclusively (P2.4).
func (lt *lockTable) heldByOther(rec *record, id base.TxnID) bool {
	if entry := entryOf(rec); entry != nil {
		if entry.intent != nil && entry.intent.id != id {
			return true
		}
		for i := range entry.holds {
			if entry.holds[i].owner.id != id {
				return true
			}
		}
		for _, t := range entry.readers {
			if t.id != id {
				return true
			}
		}
	}
	return lt.inOthersSpan(rec.Key, id)
}

// inOthersSpan reports whether a transaction other than id has a read intent on a span that
// contains key.
func (lt *lockTable) inOthersSpan(key string, id base.TxnID) bool {
	for _, h := range lt.spanIntents {
		if h.owner.id != id && h.span.Contains(key) {
			return true
		}
	}
	return false
}

// mustWait reports whether a transaction must wait for a shared or an exclusive lock on a key.
func (lt *lockTable) mustWait(rec *record, from *msg.Header, shared bool) bool {
	entry := entryOf(rec)
	switch {
	case !shared:
		return lt.heldByOther(rec, from.Txn)
	case entry == nil:
		return false
	}
	return entry.hasWriter() || len(entry.exclusiveAhead(from, 1)) > 0
}
