package node

import (
	"maps"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/participant"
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
	// open has the transactions that the node coordinated, and that had not begun to commit.
	open []base.TxnID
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
		if t.Phase == txn.Active {
			report.open = append(report.open, t.ID)
		}
	}
	for _, p := range n.Participants() {
		for _, holder := range p.LockHolders() {
			report.unfinished = append(report.unfinished, holder.Txn)
		}
		for _, request := range p.QueuedRequests() {
			report.unfinished = append(report.unfinished, request.Txn)
		}
		for _, doubt := range p.InDoubt() {
			report.unfinished = append(report.unfinished, doubt.Txn)
		}
	}
	n.lastCrash = report
}

// replayReport is what the replay after a crash notes for describeRestart.
type replayReport struct {
	hasInitialValues bool
	// checkpointed has the transactions that are in doubt in the checkpoint.
	checkpointed map[base.TxnID]bool
	// prepared has the transactions that have prepared, and have logged no outcome so far.
	prepared map[base.TxnID]bool
	// logged has the transactions that have a record after the checkpoint.
	logged map[base.TxnID]bool
	// redone has the transactions whose writes those records install.
	redone []base.TxnID
}

// Restart describes the recovery from the node's latest crash. It returns nil if the node has never
// crashed, has been removed, or cannot read its disk for another reason than damage. The result
// must not be modified.
func (n *Node) Restart() *tooling.Restart {
	lsn, isCorrupt := n.Corruption()
	switch {
	case n.lastCrash == nil || n.Membership == Removed:
		return nil
	case isCorrupt:
		return &tooling.Restart{
			Node: n.Name(), IsForecast: true, IsCorrupt: true, CorruptLSN: uint64(lsn),
		}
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
		HasInitialValues: state.report.hasInitialValues, InDoubt: state.restoredTxns(),
		Unfinished: distinctIDs(crash.unfinished), Open: distinctIDs(crash.open),
	}
	lastOnDisk := found.CheckpointLSN + base.LSN(state.numReplayed)
	if found.Torn != nil {
		r.TornLSN = uint64(found.Torn.LSN)
		r.WasTornSynced = found.Torn.LSN <= crash.syncedLSN
		lastOnDisk = found.Torn.LSN
	}
	if lastKept := max(lastOnDisk, crash.syncedLSN); crash.lastLSN > lastKept {
		r.NumLost = int(crash.lastLSN - lastKept)
	}
	redone := distinctIDs(state.report.redone)
	r.Redone = slices.Clone(redone[:min(len(redone), maxListed)])
	r.NumRedone = len(redone)
	for _, decision := range state.decisions {
		r.Decided = append(r.Decided, uint64(decision.Txn))
	}
	for _, rec := range state.basic {
		if rec.Type() == wal.TypePreparing {
			r.Undecided = append(r.Undecided, uint64(rec.TxnID()))
		} else {
			r.Aborting = append(r.Aborting, uint64(rec.TxnID()))
		}
	}
	r.ImpliedAborts = state.impliedAborts()
	r.NumReplicas, r.InRaftLog = state.describeReplicas()
	for _, id := range r.Unfinished {
		_, isInRaftLog := slices.BinarySearch(r.InRaftLog, id)
		switch {
		case isInRaftLog:
		case state.isInRaftSnapshot(base.TxnID(id)):
			r.InRaftSnapshot = append(r.InRaftSnapshot, id)
		case !state.hasRecordOf(base.TxnID(id)):
			r.Unlogged = append(r.Unlogged, id)
		}
	}
	return r
}

func distinctIDs(txns []base.TxnID) (ids []uint64) {
	for _, id := range txns {
		ids = append(ids, uint64(id))
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// noteCheckpoint begins the report of a replay. The state must be that of the checkpoint, which
// covers the log up to lsn.
func (s *durableState) noteCheckpoint(lsn base.LSN) {
	s.report = &replayReport{checkpointed: map[base.TxnID]bool{}, logged: map[base.TxnID]bool{}}
	hasKeys := false
	for _, p := range s.participants {
		hasKeys = hasKeys || p.NumKeys() > 0
		for _, doubt := range p.InDoubt() {
			s.report.checkpointed[doubt.Txn] = true
		}
	}
	for _, replica := range s.replicas {
		hasKeys = hasKeys || (replica.State() != nil && replica.State().NumKeys() > 0)
	}
	s.report.prepared = maps.Clone(s.report.checkpointed)
	s.report.hasInitialValues = hasKeys && lsn == 0
}

// noteRecord counts a record that recovery is about to replay.
func (s *durableState) noteRecord(rec wal.Record) {
	s.numReplayed++
	if s.report == nil {
		return
	}
	s.report.logged[rec.TxnID()] = true
	switch rec.(type) {
	case *wal.Prepared:
		s.report.prepared[rec.TxnID()] = true
	case *wal.Committed, *wal.AnchorCommit, *wal.Aborted:
		delete(s.report.prepared, rec.TxnID())
	}
	if p := s.participant(rec.RangeID()); p != nil && p.WouldInstallWrites(rec) {
		s.report.redone = append(s.report.redone, rec.TxnID())
	}
}

// impliedAborts returns the transactions that have logged no outcome, and yet are not in doubt.
func (s *durableState) impliedAborts() (ids []uint64) {
	for _, id := range slices.Sorted(maps.Keys(s.report.prepared)) {
		isInDoubt := func(p *participant.Participant) bool { return p.IsInDoubt(id) }
		if !slices.ContainsFunc(s.participants, isInDoubt) {
			ids = append(ids, uint64(id))
		}
	}
	return ids
}

// describeReplicas counts the replicas that are members of a group, and returns the transactions
// that have an entry in their logs.
func (s *durableState) describeReplicas() (numReplicas int, txns []uint64) {
	var ids []base.TxnID
	for _, replica := range s.replicas {
		if !replica.Raft.IsUninitialized() {
			numReplicas++
		}
		for _, e := range replica.Raft.Log().Entries {
			if e.TxnID() != 0 {
				ids = append(ids, e.TxnID())
			}
		}
	}
	return numReplicas, distinctIDs(ids)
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
				byID[doubt.Txn] = &tooling.RestoredTxn{
					Txn: uint64(doubt.Txn), IsFromCheckpoint: s.report.checkpointed[doubt.Txn],
				}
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

// knows reports whether a transaction is in the transaction table of p.
func knows(p *participant.Participant, id base.TxnID) bool {
	_, _, hasOutcome := p.Outcome(id)
	return hasOutcome || p.IsInDoubt(id)
}

// isInRaftSnapshot reports whether a replica knows a transaction before it has applied any entry.
func (s *durableState) isInRaftSnapshot(id base.TxnID) bool {
	for _, replica := range s.replicas {
		if p := replica.State(); p != nil && knows(p, id) {
			return true
		}
	}
	return false
}

// hasRecordOf reports whether a transaction has a record in the log, or the checkpoint has it for
// the node as coordinator or as participant of an unreplicated range.
func (s *durableState) hasRecordOf(id base.TxnID) bool {
	if s.report.logged[id] {
		return true
	}
	for _, p := range s.participants {
		if knows(p, id) {
			return true
		}
	}
	return slices.ContainsFunc(s.decisions, func(rec *wal.Commit) bool { return rec.Txn == id }) ||
		slices.ContainsFunc(s.prepared, func(rec *wal.PreparedTxn) bool { return rec.Txn == id }) ||
		slices.ContainsFunc(s.basic, func(rec wal.Record) bool { return rec.TxnID() == id })
}
