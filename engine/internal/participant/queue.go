package participant

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
)

// handleRequest serves a request, or queues it at the key that blocks it. Replies go to out, the
// list of effects that the node is to perform.
func (p *Participant) handleRequest(m msg.Message, out *effect.List) {
	head := m.Head()
	if w := p.locks.waiters.Get(head.Txn); w != nil {
		if sameRequest(w.m, m) { // a resent request that is already waiting (P2.1)
			p.inquireAboutBlockers(w, out)
			p.sendWaiting(w, out)
			return
		}
		p.locks.dequeue(w) // the transaction has abandoned its earlier request
	}
	if head.Range.Epoch != p.Epoch && !p.answeredBefore(m) { // a stale address (X1)
		wrong := &msg.WrongRange{Seq: seqOf(m)}
		wrong.Header = *head
		out.Send(wrong)
		return
	}
	if at := p.try(m, out); at != nil {
		p.startWaiting(at, m, out)
	}
}

// answeredBefore reports whether m is a PREPARE or ONEPHASE for a transaction in the table. It must
// get the same reply again even if the epoch has changed: after WRONG_RANGE, the coordinator would
// restart a one-phase transaction that has already committed.
func (p *Participant) answeredBefore(m msg.Message) bool {
	switch m.(type) {
	case *msg.Prepare, *msg.OnePhase:
		return p.txns.Get(m.Head().Txn) != nil
	}
	return false
}

// try runs all checks of a request and replies to it, or returns the record to wait at.
func (p *Participant) try(m msg.Message, out *effect.List) *record {
	switch m := m.(type) {
	case *msg.Read:
		return p.tryRead(m, out)
	case *msg.Scan:
		return p.tryScan(m, out)
	case *msg.Lock:
		return p.tryLock(m, out)
	case *msg.Prepare:
		return p.tryPrepare(m, out)
	case *msg.OnePhase:
		return p.tryOnePhase(m, out)
	case *msg.Validate:
		p.tryValidate(m, out)
	}
	return nil
}

// seqOf returns the number of a statement's request, or 0 for a message of the commit protocol.
func seqOf(m msg.Message) uint64 {
	switch m := m.(type) {
	case *msg.Read:
		return m.Seq
	case *msg.Scan:
		return m.Seq
	case *msg.Lock:
		return m.Seq
	}
	return 0
}

func sameRequest(a, b msg.Message) bool {
	return a.Kind() == b.Kind() && seqOf(a) == seqOf(b)
}

// startWaiting adds a request to a key's queue. If a prepared transaction holds the key, the
// participant inquires about its outcome at once (rule D3 in protocol.md).
func (p *Participant) startWaiting(at *record, m msg.Message, out *effect.List) {
	w := p.locks.enqueue(at, m)
	if _, isPrepare := m.(*msg.Prepare); isPrepare {
		out.Point(crashpoint.PrepareQueued, m.Head().Txn)
	}
	p.announceWait(w, out)
}

// announceWait inquires about the transactions that block a newly queued request, and sends WAITING
// to its coordinator.
func (p *Participant) announceWait(w *waiter, out *effect.List) {
	w.prioritizeUpgrade()
	if out.Tracing {
		var holders []base.TxnID
		for _, h := range p.locks.blockers(w) {
			holders = append(holders, h.holder().Txn)
		}
		f := base.Facts{Request: w.m.Kind(), Key: w.at.Key, Who: base.JoinNames(holders...)}
		if ahead := w.queuedBehind(1); len(ahead) > 0 {
			f.Count = uint64(ahead[0].m.Head().Txn)
		}
		out.Trace(effect.LockWait, w.m.Head().Txn, f)
	}
	p.inquireAboutBlockers(w, out)
	p.sendWaiting(w, out)
	if w.Next() != nil { // it has overtaken other requests
		compareQueue(p, w.at, w.m.Head().Txn, out)
	}
}

// sendWaiting sends WAITING with the key and its holders. The message is confirmed if every inquiry
// about those holders has been answered or has failed.
func (p *Participant) sendWaiting(w *waiter, out *effect.List) {
	m := p.newWaiting(w)
	m.Older = w.compareAges(p, out)
	out.Send(m)
}

// newWaiting builds the message that sendWaiting sends.
func (p *Participant) newWaiting(w *waiter) *msg.Waiting {
	w.lastResult = inquiryResult{}
	return p.describeWait(w)
}

// CurrentWait returns what WAITING would now tell a transaction, or nil if it is not queued.
func (p *Participant) CurrentWait(id base.TxnID) *msg.Waiting {
	if w := p.locks.waiters.Get(id); w != nil {
		return p.describeWait(w)
	}
	return nil
}

func (p *Participant) describeWait(w *waiter) *msg.Waiting {
	head := w.m.Head()
	m := &msg.Waiting{Seq: seqOf(w.m), Key: w.at.Key, Confirmed: true}
	m.Header = msg.Header{Txn: head.Txn, Range: p.Addr(), Node: head.Node}
	m.Overtook = entryOf(w.at).queue.HasLowerPriority(w.Priority)
	for _, h := range p.locks.blockers(w) {
		m.Holders = append(m.Holders, h.holder())
		if h.txn != nil {
			m.Confirmed = m.Confirmed && h.txn.inquiry.inconclusive()
			m.InDoubt = m.InDoubt || h.txn.inquiry.stage == blocked
			m.UntilTTL = m.UntilTTL || h.txn.waitsForTTL()
		} else if w.noWait() {
			m.Confirmed = false // until confirmWaits
		}
	}
	return m
}

// inquireAboutBlockers inquires about each transaction that blocks w, whether it is prepared (D3)
// or holds a lock (L4).
func (p *Participant) inquireAboutBlockers(w *waiter, out *effect.List) {
	for _, h := range p.locks.blockers(w) {
		switch l := h.lock; {
		case h.txn != nil:
			p.inquire(h.txn, out)
		// Only a noWait request restarts an inquiry that is running.
		case !l.inquiryTimer.Running, w.noWait() && (!l.inquiring || l.backoff > out.Settings.Inquiry):
			p.checkHolder(l, out)
		}
	}
}

// Blocks reports whether a request of transaction id is queued. It is false while the request
// waits only for transactions that are decided, because an inquiry will release their locks (L4)
// and intents (D3), unless it has already failed (D5).
func (p *Participant) Blocks(id base.TxnID, mayBeOpen func(base.TxnID, base.NodeID) bool) bool {
	w := p.locks.waiters.Get(id)
	if w == nil {
		return false
	}
	blockers := p.locks.blockers(w)
	return len(blockers) == 0 || slices.ContainsFunc(blockers, func(b *blocker) bool {
		t := b.txn
		if t == nil {
			t = p.findPrepared(b.lock.id)
		}
		if t == nil {
			return mayBeOpen(b.lock.id, b.lock.coordinator)
		}
		return t.phase != prepared || t.inquiry.stage == blocked || mayBeOpen(t.id, t.coordinator)
	})
}

// notifyAlways is the number of waiters at the front of a queue that are notified after every
// inquiry. Each new waiter causes an inquiry, so notifying all of them would take a quadratic
// number of messages.
const notifyAlways = 16

// notifyWaiters sends WAITING again to the requests that t blocks, after an inquiry about t has
// ended. Waiters further back in a queue are notified only if the result has changed (P5).
func (p *Participant) notifyWaiters(t *txn, out *effect.List) {
	result := inquiryResult{t.id, t.inquiry.stage}
	for _, rec := range p.locks.contendedKeys(t) {
		for pos, w := 0, entryOf(rec).queue.Front(); w != nil; pos, w = pos+1, w.Next() {
			// lastResult is maintained only for the waiters further back.
			if pos < notifyAlways {
				p.sendWaiting(w.Value, out)
			} else if w.Value.lastResult != result {
				p.sendWaiting(w.Value, out)
				w.Value.lastResult = result
			}
		}
	}
}

// servePendingQueues serves the queues of released keys until none is left.
func (p *Participant) servePendingQueues(out *effect.List) {
	for p.locks.hasQueuesToServe() {
		p.serveQueue(p.locks.nextQueue(), out)
	}
}

// serveQueue retries a key's waiters in order (L1). Reads are retried at any position. Other
// requests are retried only if the key is available to them, and a request that is still blocked
// keeps its position.
func (p *Participant) serveQueue(rec *record, out *effect.List) {
	if entryOf(rec) == nil {
		return
	}
	p.serveUpgrade(rec, out)
	queue := &entryOf(rec).queue
	for w := queue.Front(); w != nil; {
		next := w.Next()
		if !w.IsReader && p.locks.mustWait(rec, w.Value.m.Head(), w.IsShared) {
			if queue.NumReaders() == 0 {
				break
			}
			w = next
			continue
		}
		p.retry(w.Value, out)
		w = next
	}
	if entry := entryOf(rec); entry != nil && entry.isUnused() {
		p.locks.keyReleased(rec)
	} else if entry != nil && queue.Len() > 0 {
		for _, h := range entry.holds {
			p.checkHolderLater(h.owner, out)
		}
		compareQueue(p, rec, 0, out)
	}
}

// retry runs all checks of a waiting request again (P2). The request is served, keeps its position,
// or moves to the queue of another key.
func (p *Participant) retry(w *waiter, out *effect.List) {
	if at := p.try(w.m, out); at != w.at {
		p.locks.requeue(w, at)
		if at != nil {
			p.announceWait(w, out)
		}
	}
}

// serveUpgrade retries the request of a key's sole lock holder, wherever it is in the queue: an
// exclusive request ahead of it waits for that holder, whatever its priority. Only shared requests
// of a higher priority, which the holder does not block, are served before it.
func (p *Participant) serveUpgrade(rec *record, out *effect.List) {
	entry := entryOf(rec)
	if len(entry.holds) != 1 {
		return
	}
	upgrade := p.locks.waiters.Get(entry.holds[0].owner.id)
	if upgrade == nil || upgrade.at != rec {
		return
	}
	for w := entry.queue.Front(); w.Priority > upgrade.Priority; {
		next := w.Next()
		if w.IsShared {
			p.retry(w.Value, out)
		}
		w = next
	}
	p.retry(upgrade, out)
}
