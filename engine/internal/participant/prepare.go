package participant

import (
	"slices"
	"strings"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/slab"
	"conclave/engine/internal/wal"
)

// tryPrepare runs the checks of a PREPARE (rule P2 in protocol.md) and votes, all in one
// event. If another transaction holds a key, it returns that key's record instead, for the request
// to wait at. A waiting PREPARE acquires nothing, and its retry starts again from the first check.
// The log append and the vote go to out as effects, for the node to perform.
func (p *Participant) tryPrepare(m *msg.Prepare, out *effect.List) *record {
	if t := p.txns.Get(m.Txn); t != nil { // already known (P2.1)
		p.repeatVote(t, m, out)
		return nil
	}
	// A transaction that is too old gets a no vote. Its earlier outcome may have been forgotten
	// (P2.1, G2), or a tombstone that conflicts with it may have been garbage collected (G1). The
	// transaction watermark is the start of the oldest unfinished transaction.
	if m.Start < max(p.txnWatermark, p.gcThreshold) {
		p.voteNo(m.Header, msg.Reason{Code: msg.BelowWatermark}, out)
		return nil
	}
	conflict, waitAt := p.checkBatch(m.Txn, &m.Batch)
	if waitAt != nil {
		return waitAt
	}
	if conflict == nil && out.DiskFull { // a full disk votes no (W3)
		conflict = &msg.Reason{Code: msg.DiskFull, Node: p.Node}
	}
	if conflict != nil {
		p.reject(m.Txn, m.Start, conflict.Code, out)
		p.voteNo(m.Header, *conflict, out)
		return nil
	}
	if len(m.Writes) == 0 && mutant.Active(mutant.ReadOnlyParticipantLeaves) {
		p.locks.releaseLocks(m.Txn, out)
		p.voteYes(m.Header, out)
		return nil
	}
	t := p.addPrepared(m.Txn, m.Start, m.Node, p.preparedPool.New())
	t.protocol = m.Protocol
	t.prepare.Writes, t.prepare.Reads, t.prepare.Participants = m.Writes, m.Reads, m.Participants
	if mutant.Active(mutant.NoReadIntents) {
		t.prepare.Reads = nil
	}
	p.locks.convertLocks(t, out)
	p.locks.placeIntents(t, p.writeRecords)
	terminators[t.protocol].awaitDecision(p, t, out)
	p.appendPrepared(t, out)
	out.Point(effect.PrepareAppended, t.id)
	p.voteYes(m.Header, out)
	p.advanceWatermark(m.TxnWatermark)
	if out.Settings.Deadlock != base.DetectDeadlocks {
		for _, rec := range p.locks.contendedKeys(t) {
			compareQueue(p, rec, t.id, out)
		}
	}
	return nil
}

// repeatVote answers a PREPARE for a known transaction in the same way as before (P2.1).
func (p *Participant) repeatVote(t *txn, m *msg.Prepare, out *effect.List) {
	switch t.phase {
	case prepared:
		p.voteYes(m.Header, out)
	case committed:
		p.sendAck(m.Header, out)
	case aborted:
		p.voteNo(m.Header, msg.Reason{Code: t.reason}, out)
	}
}

// addPrepared adds a transaction to the table as prepared. The caller fills in state.
func (p *Participant) addPrepared(
	id base.TxnID, start base.TS, coordinator base.NodeID, state *preparedState,
) *txn {
	t := p.txnPool.New()
	t.id, t.start, t.coordinator, t.phase, t.preparedState = id, start, coordinator, prepared, state
	p.txns.Put(id, t)
	p.inDoubt++
	return t
}

// scratchState returns the preparedState for a one-phase transaction, which commits within the
// current step. All such transactions share the same one.
func (p *Participant) scratchState(writes []base.Write) *preparedState {
	p.scratch = preparedState{prepare: wal.Prepared{Writes: writes}}
	return &p.scratch
}

// reject records the abort in memory after a no vote (P5), and releases the transaction's locks.
func (p *Participant) reject(id base.TxnID, start base.TS, reason msg.Code, out *effect.List) {
	if !mutant.Active(mutant.AbortForgotten) {
		p.rememberAborted(id, start, reason)
	}
	p.locks.releaseLocks(id, out)
}

// voteYes sends a yes vote. The outbox holds it back until the PREPARED record is durable (W4).
func (p *Participant) voteYes(head msg.Header, out *effect.List) {
	v := slab.New(&out.Votes)
	v.Header, v.Yes = head, true
	out.Send(v)
	out.Point(effect.VoteSent, head.Txn)
}

func (p *Participant) voteNo(head msg.Header, reason msg.Reason, out *effect.List) {
	v := slab.New(&out.Votes)
	v.Header, v.Reason = head, reason
	out.Send(v)
}

// checkBatch checks whether the batch can be prepared now (P2.2 to P2.5). It returns a conflict, or
// a record to wait at, or neither. It leaves the records of the written keys in
// p.writeRecords.
func (p *Participant) checkBatch(
	id base.TxnID, b *msg.Batch,
) (conflict *msg.Reason, waitAt *record) {
	p.writeRecords = p.writeRecords[:0]
	for _, l := range b.Locks { // the locks are still held (P2.2)
		if !p.locks.stillHolds(id, l) && !mutant.Active(mutant.LostLockIgnored) &&
			!p.skipsOnRetry(mutant.NoLockCheckAfterWait, id) {
			return &msg.Reason{Code: msg.LockLost, Key: l.Key}, nil
		}
	}
	for i := range b.Writes { // no write-write conflict (P2.3)
		w := &b.Writes[i]
		rec := p.keys.Find(w.Key)
		p.writeRecords = append(p.writeRecords, rec)
		if rec == nil {
			continue
		}
		conflict := newerThan(rec, w.CheckTS)
		if conflict != nil && !mutant.Active(mutant.NoConflictCheck) &&
			!p.skipsOnRetry(mutant.NoConflictCheckAfterWait, id) {
			return conflict, nil
		}
	}
	for i := range b.Writes { // no other transaction holds a written key (P2.4)
		if rec := p.writeRecords[i]; rec != nil && p.locks.heldByOther(rec, id) {
			return nil, rec
		} else if rec == nil && p.locks.inOthersSpan(b.Writes[i].Key, id) {
			return nil, p.keys.Ensure(b.Writes[i].Key)
		}
	}
	for _, read := range b.Reads { // the reads are still valid (P2.5)
		if conflict := p.validateRead(id, max(b.Start, read.ScanTS), read); conflict != nil {
			return conflict, nil
		}
	}
	return nil, nil
}

// skipsOnRetry reports whether mutant m is active and the request is being retried after a wait.
// These mutants omit a check only in that case.
func (p *Participant) skipsOnRetry(m mutant.ID, id base.TxnID) bool {
	return mutant.Active(m) && p.locks.waiters.Get(id) != nil
}

// newerThan returns a conflict if the key has a version newer than check (P2.3).
func newerThan(rec *record, check base.TS) *msg.Reason {
	if rec.NewestTS() <= check {
		return nil
	}
	v, _ := rec.Newest()
	return &msg.Reason{Code: msg.NewerVersion, Key: rec.Key, Txn: v.Txn, TS: v.TS, ReadTS: check}
}

// validateRead returns a conflict if a key that was read has a version newer than start, or another
// transaction's intent (P2.5).
func (p *Participant) validateRead(
	id base.TxnID, start base.TS, read base.Read,
) (conflict *msg.Reason) {
	checkKey := func(rec *record) bool {
		if conflict = newerThan(rec, start); conflict != nil {
			return false
		}
		if entry := entryOf(rec); entry != nil && entry.intent != nil && entry.intent.id != id {
			conflict = &msg.Reason{Code: msg.ReadConflict, Key: rec.Key, Txn: entry.intent.id}
		}
		return conflict == nil
	}
	if !read.Point {
		if !mutant.Active(mutant.NoSpanValidation) {
			p.keys.Ascend(read.Span, checkKey)
		}
	} else if rec := p.keys.Find(read.Span.Lo); rec != nil {
		checkKey(rec)
	}
	return conflict
}

// tryOnePhase commits a single-range transaction with one COMMITTED record, which contains the
// writes (C6). It runs the checks of P2 and places the intents before it allocates the commit
// timestamp, so that a reader with a later snapshot cannot miss the writes.
func (p *Participant) tryOnePhase(m *msg.OnePhase, out *effect.List) *record {
	if t := p.txns.Get(m.Txn); t != nil { // already known (P2.1)
		p.sendOnePhaseResult(m.Header, t, out)
		return nil
	}
	if m.Start < max(p.txnWatermark, p.gcThreshold) {
		p.sendOnePhaseAbort(m.Header, msg.Reason{Code: msg.BelowWatermark}, out)
		return nil
	}
	conflict, waitAt := p.checkBatch(m.Txn, &m.Batch)
	if waitAt != nil {
		return waitAt
	}
	if conflict == nil && out.DiskFull {
		conflict = &msg.Reason{Code: msg.DiskFull, Node: p.Node}
	}
	if conflict != nil {
		p.rejectOnePhase(m.Txn, m.Start, conflict.Code, out)
		p.sendOnePhaseAbort(m.Header, *conflict, out)
		return nil
	}
	t := p.addPrepared(m.Txn, m.Start, m.Node, p.scratchState(m.Writes))
	p.locks.placeIntents(t, p.writeRecords)
	if !m.KeepSnapshot {
		out.Oracle.EndSnapshot(t.start) // the checks no longer need it (G1)
	}
	stamp := out.NextCommitTS(t.id, p.Node)
	// Only a mutant (a deliberate bug that tests switch on) sends a commit timestamp.
	if m.CommitTS != 0 {
		stamp.TS = m.CommitTS
	}
	rec := slab.New(&out.Committeds)
	*rec = wal.Committed{
		Range: p.ID, Txn: t.id, StartTS: t.start, CommitTS: stamp.TS,
		LowWatermark: stamp.LowWatermark, TxnWatermark: stamp.TxnWatermark,
		Coordinator: t.coordinator, OnePhase: true, Writes: m.Writes,
	}
	out.Append(rec)
	p.noteAppended(out, effect.OnePhaseLogged, t.id)
	p.applyCommittedTo(t, rec)
	p.locks.releaseLocks(t.id, out)
	p.sendOnePhaseResult(m.Header, t, out)
	out.Point(effect.OnePhaseAnswered, t.id)
	return nil
}

// sendOnePhaseResult reports the recorded outcome of a one-phase transaction.
func (p *Participant) sendOnePhaseResult(head msg.Header, t *txn, out *effect.List) {
	m := slab.New(&out.OnePhaseReplies)
	m.Header, m.CommitTS = head, t.commitTS
	if t.phase != committed {
		m.Reason = msg.Reason{Code: t.reason}
	}
	out.Send(m)
}

func (p *Participant) sendOnePhaseAbort(head msg.Header, conflict msg.Reason, out *effect.List) {
	m := slab.New(&out.OnePhaseReplies)
	m.Header, m.Reason = head, conflict
	out.Send(m)
}

// handleWithdraw cancels a one-phase request and reports the outcome (C6). For an unknown
// transaction it first logs ABORTED, so that a delayed request cannot commit.
func (p *Participant) handleWithdraw(m *msg.Withdraw, out *effect.List) {
	if w := p.locks.waiters.Get(m.Txn); w != nil {
		p.locks.dequeue(w)
		p.rejectOnePhase(m.Txn, m.Start, msg.Withdrawn, out)
	}
	t := p.txns.Get(m.Txn)
	if t == nil && m.Start < p.txnWatermark {
		return // forgotten, so the coordinator has had its reply (G2)
	}
	if t == nil {
		t = p.forceAborted(m.Txn, m.Start, msg.Withdrawn, out)
		p.locks.releaseLocks(m.Txn, out)
	}
	p.sendOnePhaseResult(m.Header, t, out)
}

// forceAborted appends and applies an ABORTED record (D4, C6). To force a record is to sync it
// before any later message is sent.
func (p *Participant) forceAborted(
	id base.TxnID, start base.TS, reason msg.Code, out *effect.List,
) *txn {
	rec := &wal.Aborted{Range: p.ID, Txn: id, StartTS: start}
	if p.isReplicated() {
		rec.Reason = uint8(reason)
	}
	if mutant.Active(mutant.RefusalNotSynced) && reason != msg.Withdrawn {
		return p.applyAborted(rec)
	}
	out.AppendDecision(rec)
	p.noteAppended(out, effect.NoPoint, id)
	t := p.applyAborted(rec)
	t.reason = reason
	return t
}

// writesKey reports whether the sorted writes include key.
func writesKey(writes []base.Write, key string) bool {
	_, found := slices.BinarySearchFunc(writes, key, func(w base.Write, key string) int {
		return strings.Compare(w.Key, key)
	})
	return found
}
