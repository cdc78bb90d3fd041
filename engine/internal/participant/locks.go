package participant

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/slab"
	"conclave/engine/safety"
)

// tryLock grants the lock of a key, or returns the record to wait at (rules L1, L7 in
// protocol.md). It refuses the lock if the key has a version newer than m.CheckTS (L2). The
// reply goes to out, the list of effects that the node is to perform.
func (p *Participant) tryLock(m *msg.Lock, out *effect.List) *record {
	if p.txns.Get(m.Txn) != nil {
		return nil // a stale duplicate: the transaction is already prepared or finished
	}
	reply := slab.New(&out.LockReplies)
	reply.Header, reply.Seq, reply.Key = m.Header, m.Seq, m.Key
	if m.Batch != nil {
		p.locks.grantBatch(m, &p.Span, p.incarnation, reply, out)
		out.Send(reply)
		return nil
	}
	rec := p.keys.Find(m.Key)
	if m.Parent != "" && !p.locks.grantParent(m, &p.Span, p.incarnation, reply, out) {
		out.Send(reply)
		return nil
	}
	switch h := holdOf(rec, m.Txn); {
	case m.NeedsValue && (rec == nil || rec.PackedAt(base.MaxTS).IsAbsent()):
		out.Send(reply)
		return nil
	// The transaction may already hold a shared lock, if it has read the key under two-phase locking.
	case m.IsTableLock && hasPreparedTableLock(rec):
		return rec
	case h != nil && (m.Shared || entryOf(rec).exclusive): // already held
		reply.Grant, h.seq = h.grant, max(h.seq, m.Seq)
	case rec != nil && p.locks.mustWait(rec, &m.Header, m.Shared):
		return rec
	// The key does not exist, but a prepared transaction has read a span that contains it. An empty
	// record is created to hold the queue.
	case rec == nil && !m.Shared && p.locks.inOthersSpan(m.Key, m.Txn):
		return p.keys.Ensure(m.Key)
	case h != nil: // an upgrade; the shared lock has kept writers out
		reply.Grant, h.seq, entryOf(rec).exclusive = h.grant, max(h.seq, m.Seq), true
		out.Trace(effect.LockGranted, m.Txn, base.Facts{Key: m.Key})
	default:
		reply.Failure = checkLockConflict(m, rec, out)
		if reply.Failure.Code == msg.None {
			reply.Grant = p.locks.grant(m, rec, p.incarnation)
			out.Trace(effect.LockGranted, m.Txn, base.Facts{Key: m.Key})
		}
	}
	if m.IsTableLock && !m.Shared && reply.Failure.Code == msg.None {
		entryOf(p.keys.Find(m.Key)).isTableLock = true
	}
	reply.IsUnchanged = m.FoundTS != 0 && rec != nil && rec.NewestTS() == m.FoundTS
	reply.HasRead = m.Reads
	if m.Reads && rec != nil {
		rec.PackedAt(base.MaxTS).UnpackInto(&reply.Version)
	}
	if rec != nil && entryOf(rec) != nil {
		reply.Overtook = entryOf(rec).queue.HasLowerPriority(m.Priority)
	}
	out.Send(reply)
	if out.Settings.Deadlock != base.DetectDeadlocks && p.locks.waiters.Get(m.Txn) == nil {
		compareQueue(p, rec, m.Txn, out) // for a request that has waited, serveQueue does this
	}
	return nil
}

// checkLockConflict returns why a lock must be refused (L2), or the zero Reason. rec may be nil.
func checkLockConflict(m *msg.Lock, rec *record, out *effect.List) msg.Reason {
	if rec == nil || rec.NewestTS() <= m.CheckTS {
		return msg.Reason{}
	}
	conflict := newerThan(rec, m.CheckTS)
	if out.Settings.Omits(safety.ConflictCheck) {
		traceIgnoredConflict(m.Txn, conflict, out)
		return msg.Reason{}
	}
	return *conflict
}

// tryValidate checks the locks and scans of a transaction that wrote nothing (L13). It never waits.
func (p *Participant) tryValidate(m *msg.Validate, out *effect.List) {
	reply := &msg.ValidateReply{}
	reply.Header = m.Header
	if conflict, _ := p.checkBatch(m.Txn, &m.Batch, out.Settings); conflict != nil {
		reply.Failure = *conflict
	}
	out.Send(reply)
}

// checkHolder starts inquiring about a lock holder that blocks another transaction (L4). A holder
// does not renew its locks. Instead, its coordinator is asked periodically whether the transaction
// is still alive, for as long as there are waiters. If no inquiry is answered for the duration of
// lock-lease, the locks are released.
func (p *Participant) checkHolder(l *lockHolder, out *effect.List) {
	l.backoff = out.Settings.Inquiry
	p.sendHolderInquiry(l, out)
}

// checkHolderLater schedules an inquiry about a holder that was granted a lock while other requests
// remain queued. Their coordinators may have crashed, in which case no resent request would trigger
// one.
func (p *Participant) checkHolderLater(l *lockHolder, out *effect.List) {
	if !l.inquiryTimer.Running {
		l.backoff = out.Settings.Inquiry
		out.SetTimer(&l.inquiryTimer, timerHolder, uint64(l.id), l.backoff, effect.Background)
	}
}

func (p *Participant) sendHolderInquiry(l *lockHolder, out *effect.List) {
	m := &msg.Inquire{}
	m.Header = p.head(l.id, l.coordinator)
	out.Send(m)
	l.inquiring = true
	out.SetTimer(&l.inquiryTimer, timerHolder, uint64(l.id), l.backoff, effect.Background)
	if !l.lease.Running {
		out.SetTimer(&l.lease, timerLease, uint64(l.id), out.Settings.LockLease, effect.Background)
	}
}

// handleHolderTimer repeats the inquiry about a lock holder if there are still waiters. It backs
// off while there is no reply.
func (p *Participant) handleHolderTimer(l *lockHolder, out *effect.List) {
	l.inquiryTimer.Running = false
	if l.inquiring {
		l.inquiring = false
		out.TraceTimeout(l.id, l.coordinator)
		p.confirmWaits(l, out)
	}
	if !l.hasWaiters() && !l.outlivesWaiters(out.Settings) {
		out.StopTimer(&l.lease)
		return
	}
	if l.lease.Running {
		l.backoff = base.Backoff(l.backoff)
	}
	p.sendHolderInquiry(l, out)
}

// handleHolderOutcome handles the reply to an inquiry about a lock holder. Any status but Pending
// means that the transaction is over; a coordinator reports an unknown one as aborted.
func (p *Participant) handleHolderOutcome(l *lockHolder, m *msg.Outcome, out *effect.List) {
	l.inquiring = false
	if m.Status == msg.Pending {
		l.backoff = out.Settings.Inquiry
		out.StopTimer(&l.lease)
		p.confirmWaits(l, out)
		return
	}
	p.locks.releaseLocks(l.id, out)
}

// handleProbe forwards a deadlock probe to the coordinator of each transaction that blocks the
// waiting request (L3).
func (p *Participant) handleProbe(m *msg.Probe, out *effect.List) {
	w := p.locks.waiters.Get(m.Txn)
	if w == nil {
		return
	}
	p.locks.edges(w, func(id base.TxnID, coordinator base.NodeID) {
		next := &msg.HolderProbe{Path: m.Path, Exhaustive: m.Exhaustive}
		next.Header = p.head(id, coordinator)
		out.Send(next)
	})
}

// noWait reports whether the request has NOWAIT or SKIP LOCKED, so that its coordinator cancels it
// rather than wait (L8). A lock outlives its transaction if the release message was lost, so the
// participant first asks the holder's coordinator whether the holder is still open. Only then does
// it confirm the wait to the requester's coordinator.
func (w *waiter) noWait() bool {
	m, is := w.m.(*msg.Lock)
	return is && m.NoWait
}

// confirmWaits is called when an inquiry about l is over and l keeps its locks. It sends a
// confirmed WAITING for each noWait request that l blocks.
func (p *Participant) confirmWaits(l *lockHolder, out *effect.List) {
	confirm := func(w *waiter) {
		if w.noWait() && w.m.Head().Txn != l.id && holdOf(w.at, l.id) != nil {
			m := p.newWaiting(w)
			m.Confirmed = true
			out.Send(m)
		}
	}
	// Iterate over the shorter list; either may have thousands.
	if p.locks.waiters.Len() < len(l.records) {
		for _, w := range base.Values(&p.locks.waiters) {
			confirm(w)
		}
		return
	}
	for _, rec := range l.records {
		for w := entryOf(rec).queue.Front(); w != nil; w = w.Next() {
			confirm(w.Value)
		}
	}
}
