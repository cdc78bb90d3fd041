package check

import "slices"

// An endless history is checked in overlapping parts. After each check the history is cut: its
// oldest transactions are dropped. That loses a cycle only if the cycle joins a dropped transaction
// and one that commits later.

// AnomaliesAtCut is like Anomalies, for a history that continues without the transactions whose IDs
// are below firstKept. spanning is the ID of a dropped transaction that could still become part of
// a cycle, or 0 if there is none.
func (c *Checker) AnomaliesAtCut(level Level, firstKept uint64) (found []Anomaly, spanning uint64) {
	an := c.newAnalysis(level)
	an.isAtCut = true
	gaps, _ := c.allGaps()
	an.gapIndex = c.newGapIndex(gaps)
	return an.run(), an.spanningTxn(firstKept)
}

// spanningTxn returns the ID of a dropped transaction that a future edge could make reachable, or
// 0. An edge leads only to a transaction that had not ended when the edge's source began. So future
// edges enter the graph at the transactions that overlap an unfinished one.
func (an *analysis) spanningTxn(firstKept uint64) uint64 {
	oldest := slices.IndexFunc(an.txns, an.isUnfinished)
	if oldest < 0 {
		return 0
	}
	g := an.reduced
	sources := []int32{g.entry(int32(oldest))}
	for t := range int32(len(an.txns)) {
		if an.hasCommittedSinceStartOf(t, int32(oldest)) {
			sources = append(sources, g.entry(t))
		}
	}
	path := g.shortestPath(sources, func(v int32) bool {
		t, isTxn := g.txnOf(v)
		return isTxn && an.txns[t].ID < firstKept
	})
	if path == nil {
		return 0
	}
	t, _ := g.txnOf(path[0])
	return an.txns[t].ID
}

// isUnfinished reports whether a transaction has not committed, but still can.
func (an *analysis) isUnfinished(tx txn) bool {
	if tx.committed || tx.abortLogged || tx.Answer == Aborted {
		return false
	}
	isInDoubtAt := func(r Range) bool { return isInDoubt(&r, tx.ID) }
	return tx.Answer == Open || slices.ContainsFunc(an.state, isInDoubtAt)
}

// hasCommittedSinceStartOf reports whether t committed after other began. It compares timestamps if
// a logical time is unknown.
func (an *analysis) hasCommittedSinceStartOf(t, other int32) bool {
	if ended, began := an.periods[t].ended, an.periods[other].began; ended != 0 && began != 0 {
		return ended > began
	}
	return an.txns[t].committed && an.txns[t].Commit > an.txns[other].Start
}
