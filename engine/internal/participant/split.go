package participant

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol"
)

// InUse reports whether the range has a lock, an intent or a waiter, any of which prevents a split
// (rule X1 in protocol.md).
func (p *Participant) InUse() bool {
	return p.locks.holders.Len() > 0 || p.inDoubt > 0 || p.locks.waiters.Len() > 0
}

// InquireAboutHolders is called when a split finds the range in use. Like a request that waits, it
// asks about each lock holder (L4) and each Percolator lock (E2), which nothing else would release.
// The other protocols inquire about a prepared transaction by themselves.
func (p *Participant) InquireAboutHolders(out *effect.List) {
	for _, l := range base.Values(&p.locks.holders) {
		l.blockedSplit = true
		p.checkHolder(l, out)
	}
	for _, t := range p.preparedTxns() {
		if t.protocol == protocol.Percolator && !t.inquiry.inFlight() {
			percolator{}.askPeers(p, t, out)
		}
	}
}

// EmptyFrom reports whether no key at or above key has a version.
func (p *Participant) EmptyFrom(key string) bool {
	empty := true
	p.keys.Ascend(base.Span{Lo: key}, func(*record) bool {
		empty = false
		return false
	})
	return empty
}

// Split applies a SPLIT record. The receiver becomes the left half, at a new epoch, and the right
// half is returned with a copy of the transaction table. If the right half belongs on another node,
// it has no keys and the caller discards it.
//
// A range is split only when nothing is in doubt (X1), so a transaction that appears prepared
// during replay was aborted without a log record.
func (p *Participant) Split(rec *wal.Split) *Participant {
	for _, t := range p.preparedTxns() {
		p.abortInMemory(t, msg.AbortedByPeer)
	}
	span := base.Span{Lo: rec.At, Hi: p.Span.Hi}
	right := New(rec.Right, rec.RightEpoch, span, p.Node, p.incarnation)
	right.keys = *p.keys.Split(rec.At)
	right.txnWatermark, right.gcThreshold = p.txnWatermark, p.gcThreshold
	for _, t := range base.Values(&p.txns) {
		copied := *t
		right.txns.Put(t.id, &copied)
		right.finished.Add(copied.start, &copied)
	}
	right.markInherited()
	p.trackSplitOff(right)
	p.Epoch, p.Span.Hi = rec.Epoch, rec.At
	return right
}

// markInherited is called on the right half of a split. It clears the coordinator of each heuristic
// decision in the copied table, because the transaction's PREPARE went to the left half.
func (p *Participant) markInherited() {
	for _, t := range base.Values(&p.txns) {
		if t.heuristic {
			t.coordinator = 0
		}
	}
}

// HasInheritedHeuristic reports whether the heuristic decision about a transaction was made on a
// range from which this one was later split.
func (p *Participant) HasInheritedHeuristic(id base.TxnID) bool {
	t := p.txns.Get(id)
	return t != nil && t.heuristic && t.coordinator == 0
}
