package history

import (
	"maps"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/view"
)

// droppedTxns is what remains of the transactions that CheckAndDrop has dropped.
type droppedTxns struct {
	findings check.Dropped
	count    int
	// next is the serial number up to which every transaction of the run has been checked.
	next uint64
	// spanning has the transactions that spanned a cut, and have not aborted. The value is true
	// once the client has been told of a commit.
	spanning map[uint64]bool
}

// CheckAndDrop checks the history, and then drops all but about the last keep transactions. Later
// checks include what it has found.
func (st *Store) CheckAndDrop(keep int) {
	r := st.recorder
	if r == nil || st.hold != nil || r.count < keep+chunkSize {
		return
	}
	if r.dropped == nil {
		r.dropped = &droppedTxns{spanning: map[uint64]bool{}}
	}
	checker, countBefore, wasWhole := st.NewChecker(), r.count, !r.hasUncheckedTxns()
	r.limit = keep
	st.trim()
	r.limit = st.limit
	r.dropped.count += countBefore - r.count
	if wasWhole {
		r.dropped.next = r.first
	}
	_, firstKept, _ := st.Span()
	for _, id := range r.dropped.findings.Add(checker, firstKept) {
		r.dropped.spanning[id] = false
	}
}

// hasUncheckedTxns reports whether transactions of this run are missing, and were never checked.
func (r *recorder) hasUncheckedTxns() bool {
	return r.partial && (r.dropped == nil || r.dropped.next != r.first)
}

// end records the outcome of a transaction, which need not span a cut.
func (d *droppedTxns) end(id uint64, outcome check.Outcome) {
	if _, spans := d.spanning[id]; spans && outcome == check.Aborted {
		delete(d.spanning, id)
	} else if spans {
		d.spanning[id] = outcome == check.Committed
	}
}

// firstSpanningCommit returns the oldest transaction that spans a cut and may have committed, or 0.
func (st *Store) firstSpanningCommit() uint64 {
	spanning := st.recorder.dropped.spanning
	for _, id := range slices.Sorted(maps.Keys(spanning)) {
		if spanning[id] {
			return id
		}
		switch st.Outcome(base.TxnID(id), false) {
		case view.OutcomeActive, view.OutcomeInDoubt, view.OutcomeAborted:
		default:
			return id
		}
	}
	return 0
}
