package drive

import (
	"conclave/engine/view"
	"conclave/internal/explain/txntrace"
)

// unfinishedTxns returns the transactions that have not ended, and whether one of them is committing
// or in doubt.
func (b *sceneBuilder) unfinishedTxns() (isUnfinished map[uint64]bool, hasPendingCommit bool) {
	isUnfinished = map[uint64]bool{}
	for i := range b.summaries {
		summary := &b.summaries[i]
		for _, role := range summary.Parts {
			isUnfinished[role.Txn] = true
			isCommitting := role.Coordinator && role.Phase != view.PhaseActive
			hasPendingCommit = hasPendingCommit || isCommitting || role.Phase == view.PhasePrepared
		}
		for _, txn := range b.inDoubtOnDisk(summary) {
			isUnfinished[txn] = true
			hasPendingCommit = true
		}
	}
	return isUnfinished, hasPendingCommit
}

// inDoubtOnDisk returns the transactions that a node which is down has prepared, and that are not
// over. Such a node has no roles, so only its log shows them.
func (b *sceneBuilder) inDoubtOnDisk(summary *nodeSummary) (txns []uint64) {
	if summary.State != view.NodeDown {
		return nil
	}
	lastType := map[uint64]string{}
	for i := range summary.Log {
		lastType[summary.Log[i].Txn] = summary.Log[i].Type
	}
	for txn, typ := range lastType {
		switch typ {
		case view.RecordPrepared, view.RecordPrecommitted, view.RecordPreparedTxn, view.RecordCommit:
			// Under presumed abort, PREPARED is also the last record of an aborted transaction. With
			// replicas, the other nodes may have finished a commit.
			ending := b.model(txn).Ending
			if ending.State != txntrace.Aborted && len(ending.Uninformed) > 0 {
				txns = append(txns, txn)
			}
		}
	}
	return txns
}
