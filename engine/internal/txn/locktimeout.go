package txn

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/view"
)

// A statement can stop waiting for a lock (rule L8 in protocol.md). With NOWAIT or SKIP LOCKED
// it stops as soon as the participant confirms the wait, that is, has checked that the holder has
// not ended. Such a statement sends no deadlock probe, because it cannot be part of a lasting
// cycle. With a lock-timeout, a statement stops when that time has passed since it first waited.

// noWait reports whether the operation has NOWAIT or SKIP LOCKED.
func (o *Op) noWait() bool { return o.IfLocked == view.NoWait || o.IfLocked == view.SkipLocked }

// EnableLockTimeout makes the lock-timeout apply to the following COMMIT.
func (t *Txn) EnableLockTimeout() { t.locks().timesCommit = true }

// SetWaited sets how long earlier attempts of an autocommit statement have waited. That time counts
// towards the lock-timeout.
func (t *Txn) SetWaited(d base.Time) { t.locks().waited = d }

// lockTimeoutApplies reports whether the current operation is subject to the lock-timeout. A plain
// read is not, and neither is an explicit COMMIT unless EnableLockTimeout was called.
func (t *Txn) lockTimeoutApplies() bool {
	if t.Phase != Active {
		return t.Autocommit || t.lockState != nil && t.lockState.timesCommit
	}
	op := t.statement.op
	// Part is set if the operation is one of several that make up a SQL statement.
	return op.writes() || op.locks() || op.Part != 0
}

// startLockTimer starts the lock-timeout when a wait is reported to the client.
func (t *Txn) startLockTimer(out *effect.List) {
	limit := out.Settings.LockTimeout
	if limit == 0 || !t.lockTimeoutApplies() {
		return
	}
	l := t.locks()
	l.expired = l.expired || l.waited >= limit
	if !l.expired && !l.timer.Running {
		out.SetTimer(&l.timer, TimerLock, statementArg, limit-l.waited, effect.Foreground)
	}
}

// ExpireLockTimeout records that the lock-timeout has expired.
func (t *Txn) ExpireLockTimeout() { t.locks().timer.Running, t.locks().expired = false, true }

// CheckLockTimeout fails a statement that is waiting after its lock-timeout has expired. If it is a
// COMMIT that waits, it returns true and the reason, and the caller must abort the transaction.
func (t *Txn) CheckLockTimeout(out *effect.List) (reason msg.Reason, abort bool) {
	if t.lockState == nil || !t.lockState.expired || !t.IsWaiting() || !t.lockTimeoutApplies() {
		return reason, false
	}
	reason = msg.Reason{Code: msg.LockTimeout, Key: t.Wait.Key, Txn: t.Wait.Holder}
	if t.Phase == Active {
		t.statement.stopWaiting(reason, out)
	}
	return reason, t.Phase != Active
}

// InterruptWait fails a statement that waits for another transaction, as an expired lock-timeout
// does. It reports whether there was one.
func (t *Txn) InterruptWait(out *effect.List) bool {
	if t.Phase != Active || !t.IsWaiting() {
		return false
	}
	t.statement.stopWaiting(
		msg.Reason{Code: msg.LockTimeout, Key: t.Wait.Key, Txn: t.Wait.Holder}, out)
	return true
}

// endOperation clears the lock state of one operation. The lock-timeout keeps running if more
// operations of the same statement may follow.
func (t *Txn) endOperation(out *effect.List) {
	l, op := t.lockState, t.statement.op
	if l.defersSnapshot {
		l.defersSnapshot, l.unusedSeq = false, t.seq
	}
	// A small map is kept for the next statement.
	l.rangesBefore = 0
	l.parent, l.batch = "", nil
	if len(l.acquired) > maxUnindexed {
		l.acquired = nil
	}
	clear(l.acquired)
	if t.Phase != Active || !t.Autocommit && (op == nil || op.Part == 0) {
		l.endStatement(out)
	}
}

func (l *lockState) endStatement(out *effect.List) {
	l.acquiredByParts, l.expired = l.acquiredByParts[:0], false
	out.StopTimer(&l.timer)
}

// cancelRequest removes the pending request from the participant's queue.
func (s *statement) cancelRequest(out *effect.List) {
	t := s.txn
	s.Close(out)
	t.restoreLock(t.locks().parent, t.seq, out)
	for i := 1; i < len(t.lockState.batch); i++ {
		t.restoreLock(t.lockState.batch[i], t.seq, out)
	}
	if key := s.key(); !s.locked && t.locks().mode(key) != view.Exclusive {
		t.unlock(key, t.seq, out)
		return
	}
	m := &msg.Unlock{Seq: t.seq} // no key, so no lock is released
	m.Header = t.Head(s.Addr)
	out.Send(m)
}

// stopWaiting ends a waiting statement, and restores the locks to their state before it.
func (s *statement) stopWaiting(reason msg.Reason, out *effect.List) {
	l := s.txn.locks()
	s.cancelRequest(out)
	if s.locked && s.op.Lock == 0 {
		l.rangesBefore = len(s.txn.lockRanges) // it requested no lock
	}
	// A SQL statement fails as a whole, so the locks of its earlier operations are restored too.
	// Going backwards leaves the earliest mode of each key. Two-phase locking keeps them (L11).
	if reason.Code != msg.None && len(l.acquiredByParts) > 0 && !s.txn.Locking {
		l.acquired = map[string]view.LockMode{}
		for _, before := range slices.Backward(l.acquiredByParts) {
			l.acquired[before.key] = before.mode
		}
	}
	s.releaseUnused(nil, out)
	s.txn.SetReply(Reply{Failure: reason}, out)
}

// handleWouldBlock fails a NOWAIT statement that would have to wait, or skips the key for SKIP
// LOCKED.
func (s *statement) handleWouldBlock(m *msg.Waiting, out *effect.List) {
	switch {
	case s.op.IfLocked == view.NoWait:
		s.stopWaiting(msg.Reason{Code: msg.Locked, Key: m.Key, Txn: m.Holders[0].Txn}, out)
	case s.scanState != nil:
		s.skip(m.Key, out)
	default:
		s.stopWaiting(msg.Reason{}, out) // GET returns no value
	}
}
