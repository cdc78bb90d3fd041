package scriptrun

import (
	"slices"

	"conclave/engine"
)

// openConflictingTxns returns the open transactions that have read a key which a concurrent transaction has
// written. Only such an anti-dependency can lead from an open transaction into a cycle, because no other
// transaction has seen its writes. So a script that merely leaves a writer open, to show that its write is
// invisible, has no such transaction.
func openConflictingTxns(c *engine.Cluster) (ids []uint64) {
	if len(c.TxnViews()) == 0 {
		return nil
	}
	h := c.History()
	if h == nil {
		return nil
	}
	for i := range h.Txns {
		if open := &h.Txns[i]; open.Answer == engine.HistoryOpen && isOverwritten(open, h) {
			ids = append(ids, open.ID)
		}
	}
	return ids
}

// isOverwritten reports whether a concurrent transaction that has not aborted has written a key that open read.
func isOverwritten(open *engine.HistoryTxn, h *engine.History) bool {
	keys := map[string]bool{}
	var scans []*engine.HistoryRange
	for _, op := range open.Ops {
		switch op.Kind {
		case engine.HistoryRead:
			keys[op.Key] = true
		case engine.HistoryScan:
			scans = append(scans, op.Range)
		}
	}
	overwrites := func(op engine.HistoryOp) bool {
		isWrite := op.Kind == engine.HistoryWrite || op.Kind == engine.HistoryDelete
		hasKey := func(r *engine.HistoryRange) bool { return r.Contains(op.Key) }
		return isWrite && (keys[op.Key] || slices.ContainsFunc(scans, hasKey))
	}
	return slices.ContainsFunc(h.Txns, func(other engine.HistoryTxn) bool {
		isConcurrent := other.ID != open.ID && (other.Ended == 0 || other.Ended > open.Began)
		return isConcurrent && other.Answer != engine.HistoryAborted && slices.ContainsFunc(other.Ops, overwrites)
	})
}
