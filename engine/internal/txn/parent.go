package txn

import (
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/view"
)

// The request with which a SCAN of one key FOR UPDATE locks and reads a row can also take the
// shared lock on its parent, the table (rule L9 in protocol.md). It may wait for the row, but not
// for the parent.

// LockWithParent makes the next operation, op, lock the key parent too. It does nothing and returns
// false unless op is such a scan, and a single request can do both.
func (t *Txn) LockWithParent(op *Op, parent string, shared *effect.Shared) bool {
	hasForm := op.Kind == view.OpScan && op.Lock == view.Exclusive && t.mayLockFirst(op, shared)
	if !hasForm || !shared.Directory.Locate(op.Key).Span.Contains(parent) {
		return false
	}
	t.locks().parent = parent
	return true
}

// takeParent records the lock on the parent. It returns false if the operation has ended, as it
// does when the parent is not free.
func (s *statement) takeParent(m *msg.LockReply, out *effect.List) bool {
	t, l := s.txn, s.txn.lockState
	if m.Parent.Key == "" {
		s.stopWaiting(m.Failure, out) // an earlier copy of the request may have been granted
		return false
	}
	l.parent, l.rangesBefore = "", len(t.lockRanges) // the range has a lock even if the key is absent
	return s.recordGrant(m.Parent.Key, m.Parent.Grant, max(view.Shared, l.mode(m.Parent.Key)), out)
}
