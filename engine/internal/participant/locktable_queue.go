package participant

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/lock"
	"conclave/engine/internal/msg"
)

// waiter is a request in a key's queue. A transaction has at most one pending request at a
// participant, so it waits for at most one key there.
type waiter struct {
	lock.Waiter[*waiter]
	at         *record
	m          msg.Message
	lastResult inquiryResult // what the last WAITING reported; see notifyWaiters
}

// inquiryResult is how an inquiry about a prepared holder ended.
type inquiryResult struct {
	holder base.TxnID
	stage  stage
}

// enqueue adds a request to the queue of a key.
func (lt *lockTable) enqueue(at *record, m msg.Message) *waiter {
	w := &waiter{at: at, m: msg.Retain(m)}
	w.Value, w.IsReader, w.Priority = w, isRead(m), m.Head().Priority
	if req, is := m.(*msg.Lock); is {
		w.IsShared = req.Shared
	}
	lt.waiters.Put(m.Head().Txn, w)
	lt.ensureEntry(at).queue.Push(&w.Waiter)
	return w
}

// dequeue removes a waiting request from its queue.
func (lt *lockTable) dequeue(w *waiter) {
	w.Remove()
	lt.waiters.Delete(w.m.Head().Txn)
	lt.wakeShared(w.at)
	if entryOf(w.at).isUnused() {
		lt.keyReleased(w.at)
	}
}

// requeue moves a waiting request to the queue of another key, or out of the table if at is nil.
// Unlike dequeue it wakes no request, because the caller is serving the queue that w leaves.
func (lt *lockTable) requeue(w *waiter, at *record) {
	w.Remove()
	if at == nil {
		lt.waiters.Delete(w.m.Head().Txn)
		return
	}
	w.at = at
	lt.ensureEntry(at).queue.Push(&w.Waiter)
}

// exclusiveAhead returns up to limit exclusive requests that are queued before the transaction's
// own, or before the position that its request would get.
func (e *lockEntry) exclusiveAhead(from *msg.Header, limit int) (list []*waiter) {
	for w := e.queue.Front(); w != nil && len(list) < limit; w = w.Next() {
		if w.Value.m.Head().Txn == from.Txn || w.Priority < from.Priority {
			break
		}
		if !w.IsReader && !w.IsShared {
			list = append(list, w.Value)
		}
	}
	return list
}

// queuedBehind returns up to limit exclusive requests that block w, if w is a shared request that
// no holder blocks.
func (w *waiter) queuedBehind(limit int) []*waiter {
	if entry := entryOf(w.at); w.IsShared && !entry.hasWriter() && !w.meetsPreparedTableLock() {
		return entry.exclusiveAhead(w.m.Head(), limit)
	}
	return nil
}

// prioritizeUpgrade moves w ahead of the other waiters of its priority if its transaction holds a
// shared lock on the key.
func (w *waiter) prioritizeUpgrade() {
	if !w.IsReader && !entryOf(w.at).exclusive && holdOf(w.at, w.m.Head().Txn) != nil {
		w.MoveToFront()
	}
}

// edges calls fn for each wait-for edge that starts at w, with the transaction at its end and that
// transaction's coordinator.
func (lt *lockTable) edges(w *waiter, fn func(id base.TxnID, coordinator base.NodeID)) {
	// A shared request may be blocked only by earlier exclusive requests (L7).
	if before := w.queuedBehind(lt.waiters.Len()); len(before) > 0 {
		for _, o := range before {
			fn(o.m.Head().Txn, o.m.Head().Node)
		}
		return
	}
	waitsForReadIntents := !w.IsShared || w.meetsPreparedTableLock()
	for _, h := range lt.blockers(w) {
		if holder := h.holder(); waitsForReadIntents || h.lock != nil || h.txn == entryOf(w.at).intent {
			fn(holder.Txn, holder.Coordinator)
		}
	}
}

// wakeShared marks a key's queue to be served if it has shared requests, which may no longer be
// blocked.
func (lt *lockTable) wakeShared(rec *record) {
	if entryOf(rec).queue.NumShared() > 0 {
		lt.queuesToServe = append(lt.queuesToServe, rec)
	}
}

// hasQueuesToServe reports whether a key with waiters has been released during this step.
func (lt *lockTable) hasQueuesToServe() bool { return len(lt.queuesToServe) > 0 }

// nextQueue removes and returns one of the released keys. The queue whose first waiter has the
// highest priority goes first, because a PREPARE that waits at one key also takes the other keys
// that it writes (L10).
func (lt *lockTable) nextQueue() *record {
	next, highest := 0, frontPriority(lt.queuesToServe[0])
	for i, rec := range lt.queuesToServe {
		if priority := frontPriority(rec); priority > highest {
			next, highest = i, priority
		}
	}
	rec := lt.queuesToServe[next]
	lt.queuesToServe = slices.Delete(lt.queuesToServe, next, next+1)
	return rec
}

// frontPriority returns the priority of a key's first waiter, or normal if it has none.
func frontPriority(rec *record) base.Priority {
	if entry := entryOf(rec); entry != nil && entry.queue.Len() > 0 {
		return entry.queue.Front().Priority
	}
	return base.PriorityNormal
}

func isRead(m msg.Message) bool {
	switch m.(type) {
	case *msg.Read, *msg.Scan:
		return true
	}
	return false
}
