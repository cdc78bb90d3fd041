package history

import (
	"slices"

	"conclave/engine/internal/check"
)

// The missing reads of an oversize transaction can hide an anomaly only if it has overlapped a
// writer. Otherwise it has run as if alone, as a bulk load does.

// oversizeTxn is a transaction whose operations were not kept.
type oversizeTxn struct {
	id         uint64
	hasWritten bool
}

// period is the logical times at which a transaction began and ended.
type period struct{ id, began, ended uint64 }

// firstOverlappingOversizeTxn returns the first oversize transaction that has overlapped a writer,
// or 0. Both count only if they may have committed.
func (r *recorder) firstOverlappingOversizeTxn() uint64 {
	hasWritten := map[uint64]bool{}
	for _, c := range r.chunks {
		for _, t := range c.oversize {
			hasWritten[t.id] = t.hasWritten
		}
	}
	if len(hasWritten) == 0 {
		return 0
	}
	var oversize, writers []period
	r.each(func(t *check.Txn) {
		if t.Answer != check.Committed && t.Answer != check.Unknown {
			return
		}
		p := period{t.ID, t.Began, t.Ended}
		isWriter, isOversize := hasWritten[t.ID]
		if isOversize {
			oversize = append(oversize, p)
		}
		if isWriter || slices.ContainsFunc(t.Ops, r.budget.writesData) {
			writers = append(writers, p)
		}
	}, make([]check.Op, 0, 8))
	for _, p := range oversize {
		overlaps := func(w period) bool { return w.id != p.id && w.began < p.ended && p.began < w.ended }
		if slices.ContainsFunc(writers, overlaps) {
			return p.id
		}
	}
	return 0
}

// writesData reports whether op writes a key that is no counter.
func (b *budget) writesData(op check.Op) bool {
	isCounter := b.isCounter != nil && b.isCounter(op.Key)
	return (op.Kind == check.Write || op.Kind == check.Delete) && !isCounter
}

// noteOversizeWrite records that an oversize transaction has written.
func (l *TxnLog) noteOversizeWrite() {
	isOwn := func(t oversizeTxn) bool { return t.id == l.txn().ID }
	l.chunk.oversize[slices.IndexFunc(l.chunk.oversize, isOwn)].hasWritten = true
}
