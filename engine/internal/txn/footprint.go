package txn

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/independent"
	"conclave/engine/internal/msg"
	"conclave/engine/view"
)

// This file supports the model checker's partial-order reduction. A footprint describes the effects
// that a message or statement can have on other transactions; the zero value means unknown.

// Footprint returns the footprint of delivering a statement's request or its reply.
func (t *Txn) Footprint(m msg.Message) (fp independent.Footprint) {
	switch m := m.(type) {
	case *msg.Read, *msg.Scan:
		return independent.Footprint{Known: true, Touches: independent.NamedKeys}
	case *msg.Lock: // RELEASE can overtake a duplicate of one that has been answered
		return independent.Footprint{Known: t.statement.isCurrent(m.Seq), Touches: independent.NamedKeys}
	case *msg.Release:
		return independent.Footprint{Known: true, Touches: independent.HeldKeys}
	case *msg.ReadReply:
		isCurrent := t.statement.isCurrent(m.Seq)
		// Under two-phase locking, the end releases locks, and a scan goes on to its next lock.
		if isCurrent && t.Locking && (t.Autocommit || t.statement.op.Kind == view.OpScan) {
			return fp
		}
		ends := isCurrent && t.Autocommit
		return independent.Footprint{Known: !ends || !t.statement.op.writes(), Ends: ends}
	case *msg.ScanReply:
		return t.scanReplyFootprint(m)
	case *msg.Waiting: // sends a probe, which is harmless if no lock is held
		fp.Known = t.statement.isCurrent(m.Seq) && len(t.lockRanges) == 0
	case *msg.Inquire:
		fp.Known = t.Phase == Notifying
	case *msg.LockReply:
		continues := m.Failure.Code == msg.None && !t.readsLatest() && !t.Autocommit
		fp.Known = t.statement.isCurrent(m.Seq) && continues
		fp.Requests = []independent.Request{{Span: base.KeySpan(m.Key), MustBeRemote: true}}
	}
	return fp
}

// scanReplyFootprint returns the footprint of a ScanReply. A scan reads one piece, the part of its
// span in one range, at a time, so the reply may trigger the request for the next piece.
func (t *Txn) scanReplyFootprint(m *msg.ScanReply) independent.Footprint {
	s := &t.statement
	switch {
	case !s.isCurrent(m.Seq):
		return independent.Footprint{Known: true}
	case !s.op.readsEachRangeInOrder(), t.Locking:
		return independent.Footprint{}
	case s.piece.Hi == s.rest.Hi: // the last piece
		return independent.Footprint{Known: true, Ends: t.Autocommit}
	}
	next := independent.Request{Span: base.Span{Lo: s.piece.Hi, Hi: s.rest.Hi}, IsLast: t.Autocommit}
	return independent.Footprint{Known: true, Requests: []independent.Request{next}}
}

// readsEachRangeInOrder reports whether a scan goes to all ranges of its span in ascending order,
// which is the only route that an independent.Request can describe.
func (o *Op) readsEachRangeInOrder() bool { return o.Limit == 0 && !o.Reverse && o.Keys == nil }

// OpFootprint returns the footprint of starting a data operation, or of COMMIT if op is nil.
func (t *Txn) OpFootprint(op *Op) (fp independent.Footprint) {
	if t.Phase != Active || t.Autocommit || t.Locking {
		return fp
	}
	if op == nil { // COMMIT sends PREPAREs, or just ends a transaction that wrote nothing
		fp.Known = true
		if !t.HasWritten() {
			return independent.Footprint{Known: len(t.lockRanges) == 0, Ends: true}
		}
		if t.Protocol.Describe().LogsParticipants { // PREPARING may join the sync of another record
			return independent.Footprint{}
		}
		t.EachAccess(func(span base.Span, _ bool) {
			fp.Requests = append(fp.Requests, independent.Request{Span: span, MustBeRemote: true})
		})
		return fp
	}
	request := independent.Request{Span: base.KeySpan(op.Key)}
	_, isBuffered := t.writes.get(op.Key)
	switch {
	case op.Kind.OnSavepoint():
		return independent.Footprint{Known: true}
	// The footprint is unknown for a locking scan, and with a wait policy such as NOWAIT.
	case op.Lock != 0 && op.Kind == view.OpScan, op.IfLocked != 0:
		return fp
	case t.Isolation == base.ReadCommitted, op.Kind == view.OpScan && !op.readsEachRangeInOrder():
		return fp
	case op.locks(), t.Pessimistic && op.writes():
		request.Writes, request.ConflictTS = true, t.Start
	case op.Kind == view.OpScan:
		request.Span = op.span()
	case op.describe().IsBlindWrite(), isBuffered:
		return independent.Footprint{Known: true}
	}
	return independent.Footprint{Known: true, Requests: []independent.Request{request}}
}

// EachAccess calls fn for each span that the transaction has read, has locked or will write, except
// at participants that have acknowledged the decision. Even a shared lock counts as a write.
func (t *Txn) EachAccess(fn func(s base.Span, writes bool)) {
	if t.Phase != Active {
		for i := range t.Parts {
			if t.Phase <= Deciding || !t.Parts[i].Answered {
				t.Parts[i].Batch.EachAccess(fn)
			}
		}
		return
	}
	t.writes.ascend(base.Span{}, func(w base.Write) bool {
		fn(base.KeySpan(w.Key), true)
		return true
	})
	for _, r := range t.reads {
		fn(r.AsSpan(), false)
	}
	for _, l := range t.lockState.all() {
		fn(base.KeySpan(l.key), true)
	}
	if s := &t.statement; s.Pending && s.op.Kind == view.OpScan {
		fn(s.op.span(), t.Locking || s.op.locks())
	} else if s.Pending {
		fn(base.KeySpan(s.op.Key), t.Locking || s.op.locks() || !s.op.describe().OnlyReads())
	}
}

// OnlyReads reports whether the transaction is read-only, or is an autocommit read, and takes no
// locks.
func (t *Txn) OnlyReads() bool {
	if t.Locking {
		return false
	}
	if t.ReadOnly {
		return true
	}
	isAutocommit := t.Autocommit && t.Phase == Active
	return isAutocommit && !t.statement.op.writes() && t.writes.len() == 0
}

// IsStale reports whether m answers a request that is no longer pending.
func (t *Txn) IsStale(m msg.Message) bool {
	switch m := m.(type) {
	case *msg.ReadReply:
		return !t.statement.isCurrent(m.Seq)
	case *msg.ScanReply:
		return !t.statement.isCurrent(m.Seq)
	case *msg.LockReply:
		return !t.statement.isCurrent(m.Seq) && !t.isCancelledGrant(m)
	case *msg.Waiting:
		r, _ := t.waitingRequest(m)
		return r == nil
	}
	return false
}

// MayDrawTimestamp reports whether the transaction may still allocate a timestamp.
func (t *Txn) MayDrawTimestamp() bool {
	switch t.Phase {
	case Active:
		return !t.ReadOnly || t.readsLatest()
	case Preparing, Resolving:
		return true
	}
	return false
}
