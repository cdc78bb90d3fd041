package node

import (
	"maps"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
	"conclave/engine/tooling"
)

// This file describes a crash and its recovery, for RECOVER and WHY. The protocol does not depend
// on it.

// maxListed bounds the lists of a tooling.Restart that have a count beside them.
const maxListed = 8

// crashReport describes the latest crash of a node.
type crashReport struct {
	lastLSN, syncedLSN base.LSN
	// unfinished has the transactions that the node coordinated, or that held or awaited its locks.
	unfinished []base.TxnID
	// restart is nil until the node has recovered.
	restart *tooling.Restart
}

// reportCrash must be called before the node discards its volatile state.
func (n *Node) reportCrash() {
	report := &crashReport{lastLSN: n.log.LastLSN(), syncedLSN: n.log.SyncedLSN()}
	for _, t := range n.Coordinators() {
		if t.Phase != txn.Ended {
			report.unfinished = append(report.unfinished, t.ID)
		}
	}
	for _, h := range n.participants {
		for _, holder := range h.participant.LockHolders() {
			report.unfinished = append(report.unfinished, holder.Txn)
		}
		for _, request := range h.participant.QueuedRequests() {
			report.unfinished = append(report.unfinished, request.Txn)
		}
		for _, doubt := range h.participant.InDoubt() {
			report.unfinished = append(report.unfinished, doubt.Txn)
		}
	}
	n.lastCrash = report
}

// Restart describes the recovery from the node's latest crash. It returns nil if the node has never
// crashed, has been removed, or cannot recover. The result must not be modified.
func (n *Node) Restart() *tooling.Restart {
	switch {
	case n.lastCrash == nil || n.Membership == Removed:
		return nil
	case n.State == Down:
		return n.preview().restart
	}
	return n.lastCrash.restart
}

// describeRestart describes the state that the node has read from its disk, before that state takes
// a step. It returns nil if the node has not crashed.
func (n *Node) describeRestart(found *wal.Recovered, state *durableState) *tooling.Restart {
	crash := n.lastCrash
	if crash == nil {
		return nil
	}
	r := &tooling.Restart{
		Node: n.Name(), CheckpointLSN: uint64(found.CheckpointLSN), NumReplayed: state.numReplayed,
		InDoubt: state.restoredTxns(), NumReplicas: len(state.replicas),
	}
	lastOnDisk := found.CheckpointLSN + base.LSN(state.numReplayed)
	if found.Torn != nil {
		r.TornLSN = uint64(found.Torn.LSN)
		lastOnDisk = found.Torn.LSN
	}
	if lastKept := max(lastOnDisk, crash.syncedLSN); crash.lastLSN > lastKept {
		r.NumLost = int(crash.lastLSN - lastKept)
	}
	redone := distinctIDs(state.redone)
	r.Redone = slices.Clone(redone[:min(len(redone), maxListed)])
	r.NumRedone = len(redone)
	for _, decision := range state.decisions {
		r.Decided = append(r.Decided, uint64(decision.Txn))
	}
	r.Unlogged = distinctIDs(slices.DeleteFunc(slices.Clone(crash.unfinished), state.hasRecordOf))
	return r
}

func distinctIDs(txns []base.TxnID) (ids []uint64) {
	for _, id := range txns {
		ids = append(ids, uint64(id))
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// countReplayed counts a record that recovery replays.
func (s *durableState) countReplayed(rec wal.Record) {
	s.numReplayed++
	committed, isCommitted := rec.(*wal.Committed)
	if !isCommitted || s.node.lastCrash == nil {
		return
	}
	if isReadOnly := committed.OnePhase && len(committed.Writes) == 0; !isReadOnly {
		s.redone = append(s.redone, committed.Txn)
	}
}

// restoredTxns returns the transactions that are in doubt, with their locks.
func (s *durableState) restoredTxns() (list []tooling.RestoredTxn) {
	byID := map[base.TxnID]*tooling.RestoredTxn{}
	for _, p := range s.participants {
		doubts := p.InDoubt()
		if len(doubts) == 0 {
			continue
		}
		for _, doubt := range doubts {
			if byID[doubt.Txn] == nil {
				byID[doubt.Txn] = &tooling.RestoredTxn{Txn: uint64(doubt.Txn)}
			}
		}
		for _, hold := range p.Holds() {
			t := byID[hold.Txn]
			if t == nil || slices.Contains(t.LockedKeys, hold.Key) {
				continue
			}
			t.NumLocks++
			if len(t.LockedKeys) < maxListed {
				t.LockedKeys = append(t.LockedKeys, hold.Key)
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(byID)) {
		list = append(list, *byID[id])
	}
	return list
}

// hasRecordOf reports whether the node knows a transaction from its checkpoint or its log, as
// coordinator or as participant of an unreplicated range.
func (s *durableState) hasRecordOf(id base.TxnID) bool {
	for _, p := range s.participants {
		if _, _, hasOutcome := p.Outcome(id); hasOutcome || p.IsInDoubt(id) {
			return true
		}
	}
	return slices.ContainsFunc(s.decisions, func(rec *wal.Commit) bool { return rec.Txn == id }) ||
		slices.ContainsFunc(s.prepared, func(rec *wal.PreparedTxn) bool { return rec.Txn == id }) ||
		slices.ContainsFunc(s.basic, func(rec wal.Record) bool { return rec.TxnID() == id })
}
