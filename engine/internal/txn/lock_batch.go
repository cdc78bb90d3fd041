package txn

import (
	"slices"

	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/view"
)

// One request can lock several keys of a range exclusively, and read them (rule L9 in protocol.md).
// It locks all or none, and never waits.

// LockAsBatch makes the next operation, a batched read FOR UPDATE NOWAIT, take its locks with such
// a request. keys has the keys of op, and then any that are only locked. It does nothing and
// returns false if the request is not possible.
func (t *Txn) LockAsBatch(op *Op, keys []string, shared *effect.Shared) bool {
	hasForm := op.Keys != nil && op.Lock == view.Exclusive && op.IfLocked == view.NoWait
	if !hasForm || !t.mayCombineRequests(shared) {
		return false
	}
	span := shared.Directory.Locate(keys[0]).Span
	for _, key := range keys {
		if !span.Contains(key) {
			return false
		}
	}
	t.locks().batch = keys
	return true
}

// reserve allocates the memory for n further locks.
func (l *lockState) reserve(n int) {
	l.held = slices.Grow(l.held, n)
	l.acquiredByParts = slices.Grow(l.acquiredByParts, n)
	if l.index == nil && n > maxUnindexed {
		l.index = make(map[string]int, len(l.held)+n)
	}
}

// takeBatch records the locks of a batch, and completes the operation with the versions in the
// reply.
func (s *statement) takeBatch(m *msg.LockReply, out *effect.List) {
	t := s.txn
	if m.Failure.Code != msg.None {
		// If a duplicate of the request is granted later, its reply releases the locks.
		t.lockState.batch, t.lockState.cancelledSeq = nil, m.Seq
		s.stopWaiting(m.Failure, out)
		return
	}
	numReads := len(s.op.batchKeys())
	t.lockState.reserve(len(m.Batch))
	s.results = make([]msg.Pair, 0, numReads)
	for i := range m.Batch {
		key, v := m.Batch[i].Key, &m.Batch[i].Version
		if !s.recordGrant(key, m.Batch[i].Grant, view.Exclusive, out) {
			return
		}
		if i >= numReads || v.TS == 0 {
			continue
		}
		if _, isOwn := t.writes.get(key); isOwn {
			continue
		}
		pair := msg.Pair{Key: key, Value: v.Value.Data, TS: v.TS, Txn: v.Txn}
		if v.Value.Tombstone {
			s.tombstones = append(s.tombstones, pair)
		} else {
			s.results = append(s.results, pair)
		}
	}
	s.locked, s.found = true, nil
	s.readTS = out.Oracle.Now(t.Node)
	t.snapshot = s.readTS
	s.finishBatch(out)
}
