package drive

import (
	"maps"

	"conclave/engine/view"
	"conclave/explain/txntrace"
)

// currentTxns returns the transactions whose log records are bright: those that have not ended, the
// one that the screen explains, and those of the latest statement.
func (b *sceneBuilder) currentTxns() map[uint64]bool {
	isCurrent := map[uint64]bool{b.explainedTxn(): true}
	maps.Copy(isCurrent, b.txnsOfLatestStatement())
	for i := range b.summaries {
		summary := &b.summaries[i]
		for _, role := range summary.Parts {
			isCurrent[role.Txn] = true
		}
		for _, txn := range b.inDoubtOnDisk(summary) {
			isCurrent[txn] = true
		}
	}
	return isCurrent
}

// txnsOfLatestStatement returns the transactions that have had an event since the latest statement
// began, such as the compensations of a SAGA CANCEL, or those that a RECOVER has resolved.
func (b *sceneBuilder) txnsOfLatestStatement() map[uint64]bool {
	d := b.driver
	// A dashboard that opens on an earlier run has no step yet. The screen dims nothing of a LOAD.
	if d.stepStart == 0 || d.showsLoad() {
		return nil
	}
	start := max(d.stepStart, d.latestStmtStart)
	return d.cache.derived.txnsSince.get(start, func(start uint64) map[uint64]bool {
		events := b.traceFrom(start)
		if precedesTail := len(events) > 0 && start < events[0].Seq; precedesTail {
			events = readTraceFrom(b.c, start)
		}
		txns := map[uint64]bool{}
		for i := range events {
			txns[events[i].Txn] = true
		}
		return txns
	})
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
