package check

import (
	"slices"
	"sort"
)

// An endless history is checked in overlapping parts. After each check the history is cut: its
// oldest transactions are dropped. That loses a cycle only if the cycle joins a dropped transaction
// and one that commits later.

// AnomaliesAtCut is like Anomalies, for a history that continues without the transactions whose IDs
// are below firstKept. spanning has the IDs of the unfinished transactions that span the cut: if
// one of them commits, it can close a cycle through a dropped transaction. If none does, no cycle
// is lost.
func (c *Checker) AnomaliesAtCut(
	level Level, firstKept uint64,
) (found []Anomaly, spanning []uint64) {
	found, first := c.search(func() *analysis {
		an := c.newAnalysis(level)
		an.isAtCut = true
		gaps, _ := c.allGaps()
		an.gapIndex = c.newGapIndex(gaps)
		return an
	})
	return found, first.spanningTxns(firstKept)
}

// spanningTxns returns the IDs of the unfinished transactions that span the cut. A transaction
// overlaps all the commits that a younger one does, so those are the oldest ones.
func (an *analysis) spanningTxns(firstKept uint64) (ids []uint64) {
	var unfinished []int32
	for t := range int32(len(an.txns)) {
		if an.isUnfinished(an.txns[t]) {
			unfinished = append(unfinished, t)
		}
	}
	numSpanning := sort.Search(len(unfinished), func(i int) bool {
		return !an.spansCut(unfinished[i], firstKept)
	})
	for _, t := range unfinished[:numSpanning] {
		ids = append(ids, an.txns[t].ID)
	}
	return ids
}

// spansCut reports whether an unfinished transaction is dropped, or can get a path to a dropped
// one. An edge leads only to a transaction that had not ended when the edge's source began. So such
// a path enters the graph at a transaction that overlaps the unfinished one.
func (an *analysis) spansCut(unfinished int32, firstKept uint64) bool {
	g := an.reduced
	sources := []int32{g.entry(unfinished)}
	for t := range int32(len(an.txns)) {
		if an.hasCommittedSinceStartOf(t, unfinished) {
			sources = append(sources, g.entry(t))
		}
	}
	isDropped := func(v int32) bool {
		t, isTxn := g.txnOf(v)
		return isTxn && an.txns[t].ID < firstKept
	}
	path := g.shortestPath(sources, isDropped)
	if len(path) > 1 && an.filters != nil && !an.hasTestedAllVersions {
		// The path may have an edge that a test of its filter would remove.
		an.reduced = an.reduce(versionsWithinBudget)
		an.hasTestedAllVersions = true
		path = an.reduced.shortestPath(sources, isDropped)
	}
	return path != nil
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
