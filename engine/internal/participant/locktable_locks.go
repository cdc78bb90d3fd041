package participant

import (
	"slices"
	"sort"
	"strings"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/view"
)

// lockHolder is a transaction that holds locks here.
type lockHolder struct {
	id          base.TxnID
	coordinator base.NodeID
	records     []*record
	inline      [2]*record // the initial storage of records

	// The inquiry about the holder, while another transaction waits for one of its locks (rule L4
	// in protocol.md):
	inquiryTimer effect.Timer // runs until the next inquiry
	lease        effect.Timer // runs from the first unanswered inquiry
	backoff      base.Time
	inquiring    bool // an inquiry is in flight
	blockedSplit bool // a split has failed because of its locks
}

// hold is one transaction's lock on a key.
type hold struct {
	owner *lockHolder
	grant base.Grant
	seq   uint64 // the number of the last request that was granted it
}

// findHold returns the index where a transaction's hold is or would be inserted, and whether it is
// present.
func (e *lockEntry) findHold(id base.TxnID) (int, bool) {
	i := sort.Search(len(e.holds), func(i int) bool { return e.holds[i].owner.id >= id }) // is inlined
	return i, i < len(e.holds) && e.holds[i].owner.id == id
}

// holdOf returns a transaction's lock on a key, in either mode, or nil.
func holdOf(rec *record, id base.TxnID) *hold {
	if rec == nil || entryOf(rec) == nil {
		return nil
	}
	if i, has := entryOf(rec).findHold(id); has {
		return &entryOf(rec).holds[i]
	}
	return nil
}

// addHold adds a transaction that does not hold the lock yet.
func (e *lockEntry) addHold(h hold, exclusive bool) {
	i, _ := e.findHold(h.owner.id)
	e.holds, e.exclusive = slices.Insert(e.holds, i, h), exclusive
}

// removeHold removes a transaction that holds the lock.
func (e *lockEntry) removeHold(id base.TxnID) {
	i, _ := e.findHold(id)
	e.holds = slices.Delete(e.holds, i, i+1)
	e.downgrade()
}

// downgrade makes the lock shared.
func (e *lockEntry) downgrade() {
	e.exclusive = false
	e.isTableLock = false
}

// mode returns the lock's mode as LOCKS shows it.
func (e *lockEntry) mode() string {
	if e.exclusive {
		return view.LockExclusive
	}
	return view.LockShared
}

// hasWriter reports whether the key has an intent or an exclusive lock.
func (e *lockEntry) hasWriter() bool { return e.intent != nil || e.exclusive }

// grant gives the lock to the sender of m. The grant's number and incarnation let PREPARE detect a
// lock that was lost in a crash, or released and acquired again (L5). rec is nil for a new key.
func (lt *lockTable) grant(m *msg.Lock, rec *record, i base.Incarnation) base.Grant {
	lt.grants++
	g := base.Grant{Incarnation: i, Number: lt.grants}
	l := lt.holders.Get(m.Txn)
	if l == nil {
		l = lt.holderPool.New()
		l.id, l.coordinator, l.records = m.Txn, m.Node, l.inline[:0]
		lt.holders.Put(m.Txn, l)
	}
	if rec == nil {
		rec = lt.keys.Ensure(m.Key)
	}
	l.records = append(l.records, rec)
	lt.ensureEntry(rec).addHold(hold{l, g, m.Seq}, !m.Shared)
	return g
}

// grantParent grants the shared lock on m.Parent if that is in span and free, and reports whether
// it has. Either answer goes into reply.
func (lt *lockTable) grantParent(
	m *msg.Lock, span *base.Span, i base.Incarnation, reply *msg.LockReply, out *effect.List,
) bool {
	rec := lt.keys.Find(m.Parent)
	isFree := rec == nil || holdOf(rec, m.Txn) != nil || !lt.mustWait(rec, &m.Header, true)
	if !span.Contains(m.Parent) || !isFree || hasPreparedTableLock(rec) {
		reply.Failure = msg.Reason{Code: msg.Locked, Key: m.Parent}
		return false
	}
	request := msg.Lock{Seq: m.Seq, Key: m.Parent, Shared: true}
	request.Header = m.Header
	reply.Parent = base.HeldLock{Key: m.Parent, Grant: lt.grantFree(&request, rec, i, out)}
	return true
}

// grantBatch grants the exclusive locks on m.Batch if all its keys are in span and free. Either
// answer goes into reply.
func (lt *lockTable) grantBatch(
	m *msg.Lock, span *base.Span, i base.Incarnation, reply *msg.LockReply, out *effect.List,
) {
	records := make([]*record, len(m.Batch))
	for n, key := range m.Batch {
		records[n] = lt.keys.Find(key)
		if !span.Contains(key) || !lt.isFreeFor(m.Txn, key, records[n]) {
			reply.Failure = msg.Reason{Code: msg.Locked, Key: key}
			return
		}
	}
	reply.Batch = make([]msg.BatchGrant, len(m.Batch))
	request := msg.Lock{Seq: m.Seq}
	request.Header = m.Header
	for n, rec := range records {
		granted := &reply.Batch[n]
		request.Key = m.Batch[n]
		granted.HeldLock = base.HeldLock{Key: request.Key, Grant: lt.grantFree(&request, rec, i, out)}
		if rec != nil {
			rec.PackedAt(base.MaxTS).UnpackInto(&granted.Version)
			reply.Overtook = reply.Overtook || entryOf(rec).queue.HasLowerPriority(m.Priority)
		}
	}
}

// grantFree is grant for a free key on which the transaction may have a lock already, as it has if
// m is a duplicate or an upgrade.
func (lt *lockTable) grantFree(
	m *msg.Lock, rec *record, i base.Incarnation, out *effect.List,
) base.Grant {
	if h := holdOf(rec, m.Txn); h != nil {
		h.seq = max(h.seq, m.Seq)
		entryOf(rec).exclusive = entryOf(rec).exclusive || !m.Shared
		return h.grant
	}
	out.Trace(effect.LockGranted, m.Txn, base.Facts{Key: m.Key})
	return lt.grant(m, rec, i)
}

// isFreeFor reports whether a transaction can lock a key exclusively without waiting. rec is the
// key's record, or nil.
func (lt *lockTable) isFreeFor(id base.TxnID, key string, rec *record) bool {
	if rec == nil {
		return !lt.inOthersSpan(key, id)
	}
	return !lt.heldByOther(rec, id)
}

// stillHolds reports whether the transaction still has the lock that it was granted (P2.2).
func (lt *lockTable) stillHolds(id base.TxnID, l base.HeldLock) bool {
	h := holdOf(lt.keys.Find(l.Key), id)
	return h != nil && h.grant == l.Grant
}

// convertLocks replaces t's locks when it prepares. Written keys get intents anyway, and the other
// locked keys get read intents (P2.6, L18).
func (lt *lockTable) convertLocks(t *txn, out *effect.List) {
	l := lt.holders.Get(t.id)
	if l == nil {
		return
	}
	lt.removeHolder(l, out)
	reads := append([]base.Read(nil), t.prepare.Reads...)
	for _, rec := range l.records {
		isTableLock := entryOf(rec).isTableLock
		entryOf(rec).removeHold(t.id)
		lt.wakeShared(rec)
		if writesKey(t.prepare.Writes, rec.Key) {
			continue
		}
		read := base.Read{Point: true, Span: base.Span{Lo: rec.Key}}
		i := slices.Index(t.prepare.Reads, read)
		if i < 0 {
			i = len(reads)
			reads = append(reads, read)
		}
		reads[i].IsTableLock = isTableLock
	}
	t.prepare.Reads = reads
}

// releaseLocks releases all locks of a transaction, and marks their queues to be served (L6).
func (lt *lockTable) releaseLocks(id base.TxnID, out *effect.List) {
	l := lt.holders.Get(id)
	if l == nil {
		return
	}
	lt.removeHolder(l, out)
	for _, rec := range l.records {
		entryOf(rec).removeHold(id)
		out.Trace(effect.LockReleased, id, base.Facts{Key: rec.Key})
		lt.keyReleased(rec)
	}
}

// removeHolder forgets a holder. l stays valid until the step ends: the pool reuses it only after
// Participant.recycle, at the start of a later step.
func (lt *lockTable) removeHolder(l *lockHolder, out *effect.List) {
	lt.holders.Delete(l.id)
	out.StopTimer(&l.inquiryTimer)
	out.StopTimer(&l.lease)
	lt.holderPool.Free(l)
}

// release removes a transaction's waiting request and releases its locks (L6, P1).
func (lt *lockTable) release(id base.TxnID, out *effect.List) {
	if w := lt.waiters.Get(id); w != nil {
		lt.dequeue(w)
	}
	lt.releaseLocks(id, out)
}

// unlock cancels a statement's request for a key, and releases or downgrades its lock (L8).
func (lt *lockTable) unlock(m *msg.Unlock, out *effect.List) {
	if w := lt.waiters.Get(m.Txn); w != nil && seqOf(w.m) != 0 && seqOf(w.m) <= m.Seq {
		lt.dequeue(w)
	}
	rec := lt.keys.Find(m.Key)
	h := holdOf(rec, m.Txn)
	switch {
	// The lock is not held, or a later request has acquired it again.
	case h == nil || h.seq > m.Seq:
		return
	// A downgrade: the transaction keeps a shared lock.
	case m.Shared:
		entryOf(rec).downgrade()
	default:
		l := h.owner
		entryOf(rec).removeHold(m.Txn)
		i := len(l.records) - 1 // locks are usually released in reverse order
		for l.records[i] != rec {
			i--
		}
		l.records = slices.Delete(l.records, i, i+1)
		if len(l.records) == 0 {
			lt.removeHolder(l, out)
		}
		out.Trace(effect.LockReleased, m.Txn, base.Facts{Key: m.Key})
	}
	lt.keyReleased(rec)
}

func (l *lockHolder) hasWaiters() bool {
	return slices.ContainsFunc(l.records, func(rec *record) bool {
		return entryOf(rec).queue.Len() > 0
	})
}

// writesKey reports whether the sorted writes include key.
func writesKey(writes []base.Write, key string) bool {
	_, found := slices.BinarySearchFunc(writes, key, func(w base.Write, key string) int {
		return strings.Compare(w.Key, key)
	})
	return found
}
