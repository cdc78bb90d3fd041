package participant

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/wal"
)

// This file implements the effect of each log record on the state. The step that appends a record
// and recovery call the same functions. They differ in one respect: a live step has placed the
// transaction's intents (its prepared writes) already, whereas recovery must place them first.

// Apply replays a log record of this range (rule D2 in protocol.md).
func (p *Participant) Apply(rec wal.Record) {
	if t := p.txns.Get(rec.TxnID()); t != nil && t.heuristic {
		p.applyRealDecision(t, rec) // only the real decision can follow a heuristic one
		return
	}
	switch rec := rec.(type) {
	case *wal.Prepared:
		p.applyPrepared(rec)
	case *wal.Precommitted:
		p.applyPrecommitted(rec)
	case *wal.Committed:
		if p.txns.Get(rec.Txn) == nil && rec.OnePhase {
			t := p.addPrepared(rec.Txn, rec.StartTS, rec.Coordinator, p.scratchState(rec.Writes))
			p.restoreIntents(t)
		}
		p.applyCommitted(rec)
	case *wal.Aborted:
		p.applyAborted(rec)
	}
	p.locks.queuesToServe = p.locks.queuesToServe[:0] // there are no waiters during recovery
}

// applyPrepared restores an in-doubt transaction and its intents.
func (p *Participant) applyPrepared(rec *wal.Prepared) {
	t := p.addPrepared(rec.Txn, rec.StartTS, rec.Coordinator, p.preparedPool.New())
	t.protocol = rec.Protocol
	t.prepare.Writes, t.prepare.Reads = rec.Writes, rec.Reads
	t.prepare.Participants = rec.Participants
	p.restoreIntents(t)
}

// restoreIntents places the intents of a transaction that was read from the log or a checkpoint.
// This must happen before the first read is served.
func (p *Participant) restoreIntents(t *txn) {
	if !mutant.Active(mutant.IntentsNotRestored) {
		p.placeLoggedIntents(t)
	}
}

// restoreIntentsLate is part of mutant IntentsNotRestored, which places the intents only when the
// decision arrives.
func (p *Participant) restoreIntentsLate(t *txn) {
	if t.records == nil && mutant.Active(mutant.IntentsNotRestored) {
		p.placeLoggedIntents(t)
	}
}

// placeLoggedIntents looks up the keys of a logged transaction and places its intents.
func (p *Participant) placeLoggedIntents(t *txn) {
	p.abortConflicting(t)
	p.writeRecords = p.writeRecords[:0]
	for i := range t.prepare.Writes {
		p.writeRecords = append(p.writeRecords, p.keys.Find(t.prepare.Writes[i].Key))
	}
	p.locks.placeIntents(t, p.writeRecords)
}

// abortConflicting is part of recovery. An ordinary abort is not logged (C5), so an aborted
// transaction still looks prepared when the log is replayed. If it conflicts with t, which comes
// later in the log, it must have been aborted, or t would have waited for it. abortConflicting
// aborts such transactions again.
func (p *Participant) abortConflicting(t *txn) {
	if p.inDoubt < 2 { // only t is prepared
		return
	}
	var conflicting []*txn
	add := func(other *txn) {
		if other != nil && other != t && !slices.Contains(conflicting, other) {
			conflicting = append(conflicting, other)
		}
	}
	for i := range t.prepare.Writes {
		key := t.prepare.Writes[i].Key
		if rec := p.keys.Find(key); rec != nil && entryOf(rec) != nil {
			add(entryOf(rec).intent)
			for _, other := range entryOf(rec).readers {
				if !mutant.Active(mutant.AbortedReadIntentsRestored) {
					add(other)
				}
			}
		}
		for _, h := range p.locks.spanIntents {
			if h.span.Contains(key) && !mutant.Active(mutant.AbortedReadIntentsRestored) {
				add(h.owner)
			}
		}
	}
	for _, read := range t.prepare.Reads {
		p.keys.Ascend(read.AsSpan(), func(rec *record) bool {
			if entryOf(rec) != nil {
				add(entryOf(rec).intent)
			}
			return true
		})
	}
	for _, other := range conflicting {
		p.abortInMemory(other, msg.AbortedByPeer)
	}
}

// applyCommitted commits a prepared transaction. A second COMMITTED record has no effect.
func (p *Participant) applyCommitted(rec *wal.Committed) {
	if t := p.txns.Get(rec.Txn); t != nil && t.phase == prepared {
		p.applyCommittedTo(t, rec)
	}
}

// applyCommittedTo installs the versions of a prepared transaction, garbage collects those that no
// snapshot can see (G1), and removes the intents (C3).
func (p *Participant) applyCommittedTo(t *txn, rec *wal.Committed) {
	p.restoreIntentsLate(t)
	t.commitTS, t.heuristic = rec.CommitTS, rec.Heuristic
	for i, key := range t.records {
		v := base.Version{TS: rec.CommitTS, Txn: t.id, Value: t.prepare.Writes[i].Value}
		if p.keys.Install(key, v, rec.LowWatermark) {
			p.gcThreshold = max(p.gcThreshold, rec.LowWatermark)
		}
	}
	if p.keys.HasGarbage() {
		p.collectGarbage(rec.LowWatermark)
	}
	p.locks.removeIntents(t)
	p.finish(t, committed)
	p.advanceWatermark(rec.TxnWatermark)
}

// maxGarbageKeys limits how many other keys a commit garbage collects. Without it, the first commit
// after a long-running reader could have to collect millions of versions.
const maxGarbageKeys = 64

// collectGarbage drops versions of other keys that no snapshot at or above low can see (G1).
func (p *Participant) collectGarbage(low base.TS) {
	for range maxGarbageKeys {
		key := p.keys.NextGarbage(low)
		if key == nil {
			return
		}
		p.gcThreshold = max(p.gcThreshold, low)
		if !key.HasVersion() && entryOf(key) == nil {
			p.keys.Remove(key)
		}
	}
}

// applyAborted removes the transaction's intents, if any, and records the outcome (C5, D4).
func (p *Participant) applyAborted(rec *wal.Aborted) *txn {
	t := p.txns.Get(rec.Txn)
	switch {
	case t == nil:
		t = p.rememberAborted(rec.Txn, rec.StartTS, msg.AbortedByPeer)
	case t.phase == prepared:
		p.restoreIntentsLate(t)
		p.locks.removeIntents(t)
		p.finish(t, aborted)
	}
	t.forced, t.heuristic = true, rec.Heuristic
	if rec.Reason != 0 {
		t.reason = msg.Code(rec.Reason)
	}
	return t
}
