package txn

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/ranges"
	"conclave/engine/internal/slab"
	"conclave/engine/view"
)

// A scan reads one range at a time, in key order, each in a single event (rule R5 in
// protocol.md). The part of its span that lies in one range is a piece. The scan merges each
// piece's pairs with the transaction's own writes (R1). A reverse scan takes the ranges, and the
// keys in each, in descending order (R6). batch.go has the scan that reads only some of its keys.

// continueScan requests the next range, or replies to the client if the scan is complete.
func (s *statement) continueScan(out *effect.List) {
	switch {
	case s.op.Keys != nil:
		s.continueBatch(out)
	case s.op.Lock != 0:
		s.continueLockingScan(out)
	case s.done || s.reachedLimit():
		s.finishScan(out)
	default:
		s.startRequest(out)
	}
}

// locate returns the range to which the statement's next request goes.
func (s *statement) locate(d *ranges.Directory) *ranges.Descriptor {
	if s.op.Reverse && s.locked {
		return d.LocateBefore(s.rest.Hi)
	}
	return d.Locate(s.key())
}

// sendScan requests the piece that lies in a range.
func (s *statement) sendScan(desc *ranges.Descriptor, out *effect.List) {
	t := s.txn
	s.piece = s.rest.Intersect(desc.Span)
	m := slab.New(&out.Scans)
	if s.op.Keys != nil {
		m.Keys = s.op.keysIn(s.piece)
		m.OwnWrites = t.writes.writtenOf(m.Keys)
	} else {
		remaining := max(0, s.op.Limit-len(s.results))
		own, deleted := t.writes.keysIn(&s.piece, remaining, s.op.Reverse)
		m.OwnWrites = s.noWaitKeys(own)
		if remaining > 0 {
			// Each buffered deletion may hide one of the pairs that the range returns.
			m.Limit = remaining + deleted
		}
	}
	m.Seq = t.seq
	m.Span = s.piece
	m.ReadTS = s.readTS
	m.Reverse = s.op.Reverse
	m.Header, m.UncertaintyLimit = t.Head(s.Addr), t.uncertainty.limit
	out.Send(m)
}

// reachedLimit reports whether the scan has found as many pairs as its LIMIT.
func (s *statement) reachedLimit() bool { return s.op.Limit > 0 && len(s.results) >= s.op.Limit }

func (s *statement) handleScanReply(m *msg.ScanReply, out *effect.List) {
	t := s.txn
	if !s.isCurrent(m.Seq) || s.op.Kind != view.OpScan || m.Range != s.Addr {
		return
	}
	s.Close(out)
	if m.Failure.Code != msg.None {
		s.handleReadFailure(&m.Failure, out)
		return
	}
	if s.op.Keys != nil {
		s.receiveBatch(m, out)
		return
	}
	if m.More && len(m.Pairs) == s.op.Limit && t.writes.len() == 0 && s.op.Lock == 0 {
		s.results = m.Pairs // fast path: the reply is the whole result
		s.finishScan(out)
		return
	}
	piece := s.piece
	if m.More { // stopped at the limit: keys after the last pair were not read
		piece = msg.Covered(piece, m.Pairs, s.op.Reverse)
	}
	if s.op.Lock != 0 {
		s.queueForLocking(piece, m.Pairs)
	} else {
		s.merge(piece, m.Pairs)
	}
	if s.op.Reverse {
		s.done = piece.Lo == s.rest.Lo
		s.rest.Hi = piece.Lo
	} else {
		s.done = !m.More && piece.Hi == s.rest.Hi
		s.rest.Lo = piece.Hi
	}
	s.continueScan(out)
}

// merge appends a piece's pairs and the transaction's own writes to the results, in scan order.
func (s *statement) merge(piece base.Span, pairs []msg.Pair) {
	t := s.txn
	if s.results == nil && !t.writes.hasAnyIn(piece) {
		s.results = pairs
		return
	}
	i := 0
	t.writes.scan(piece, s.op.Reverse, func(w base.Write) bool {
		for ; i < len(pairs) && s.op.precedes(pairs[i].Key, w.Key); i++ {
			s.results = append(s.results, pairs[i])
		}
		if i < len(pairs) && pairs[i].Key == w.Key {
			i++
		}
		if !w.Value.Tombstone {
			s.results = append(s.results, msg.Pair{Key: w.Key, Value: w.Value.Data, Txn: t.ID})
		}
		return true
	})
	s.results = append(s.results, pairs[i:]...)
}

// precedes reports whether a scan returns key a before key b.
func (o *Op) precedes(a, b string) bool {
	if o.Reverse {
		return a > b
	}
	return a < b
}

// finishScan replies to the client. If the limit was reached, the read set extends only to the last
// key returned.
func (s *statement) finishScan(out *effect.List) {
	t := s.txn
	t.uncertainty.hasRead = true
	limited := s.reachedLimit()
	if limited {
		s.results = s.results[:s.op.Limit]
	}
	if t.undo != nil && (t.Locking || s.op.IfLocked == view.SkipLocked) {
		for i := range s.results {
			t.keepRead(s.results[i].Key)
		}
	}
	switch read := s.op.span(); {
	// There is nothing to add to the read set.
	case !t.tracksReads() || read.Empty():
	case s.op.IfLocked == view.SkipLocked: // the returned keys are locked; others were not read
	default:
		if limited {
			read = msg.Covered(read, s.results, s.op.Reverse)
		}
		t.trackScan(read, s.readTS)
	}
	pairs := s.results
	s.results = nil
	if pairs == nil {
		pairs = []msg.Pair{} // nil would mean that this was not a scan
	}
	t.SetReply(Reply{Pairs: pairs}, out)
}
