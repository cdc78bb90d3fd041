package independent

import (
	"iter"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
)

// Rules decides which events of a World are independent, given the Future. An event is independent
// if it commutes with everything that can happen before it, so that the model checker need not try
// it in every order. A Footprint describes what an event does.
type Rules struct {
	World
	Future
}

// StaysUp reports whether node n is up and cannot crash.
func (r Rules) StaysUp(n base.NodeID) bool { return r.IsUp(n) && n != r.MayCrash }

// IsCompound reports whether an answer to the client of transaction id may start another operation.
func (r Rules) IsCompound(id base.TxnID) bool { return slices.Contains(r.Compound, uint64(id)) }

// MayResume reports whether the delivery of m to a node may answer such a client. Only the node of
// its coordinator can do that.
func (r Rules) MayResume(to base.NodeID, m msg.Message) bool {
	return to == m.Head().Node && r.IsCompound(m.Head().Txn)
}

// DeliveryIndependent reports whether the delivery of m is independent.
func (r Rules) DeliveryIndependent(from, to base.NodeID, m msg.Message) bool {
	head := m.Head()
	t := r.Txn(head.Node, head.Txn)
	if t == nil || !r.StaysUp(from) || !r.StaysUp(to) || !r.StaysUp(head.Node) {
		return false
	}
	if r.PreventsDeadlocks && !followsCommit(m) {
		return false
	}
	return r.touchesNoSharedState(t, to, m) && !r.HasCompetingMessage(m)
}

// followsCommit reports whether m belongs to a transaction that has begun to commit or has ended.
// Deadlock prevention aborts such a transaction only while it waits, as detection does (rule L15).
func followsCommit(m msg.Message) bool {
	switch m.(type) {
	case *msg.Prepare, *msg.Vote, *msg.Commit, *msg.Abort, *msg.Ack:
		return true
	}
	return false
}

// touchesNoSharedState reports whether handling m touches nothing that other transactions touch.
func (r Rules) touchesNoSharedState(t Txn, to base.NodeID, m msg.Message) bool {
	head := m.Head()
	switch m.(type) {
	case *msg.Probe, *msg.HolderProbe:
		return !r.mayDeadlock()
	}
	if _, locks := m.(*msg.Lock); locks && r.OneWriter {
		return true
	}
	fp := t.Footprint(m)
	if !m.ToParticipant() {
		return r.StepIndependent(head.Txn, head.Node, fp)
	}
	part := r.Range(head.Range.Range)
	if !fp.Known || part == nil || r.NodeOf(head.Range.Range) != to || fp.Logs && !r.LogDurable(to) {
		return false
	}
	switch fp.Touches {
	case NamedKeys:
		return r.NamedKeysFree(m)
	case HeldKeys:
		return r.HeldKeysFree(head.Txn, part)
	case AllKeys:
		return r.ConflictFree(head.Txn, t)
	}
	return true
}

// NamedKeysFree reports whether no other transaction can conflict with the request m.
func (r Rules) NamedKeysFree(m msg.Message) bool {
	return r.noConflicts(m.Head().Txn, func(fn accessFunc) { msg.EachAccess(m, fn) })
}

// HeldKeysFree reports whether no other transaction can conflict with the keys that transaction id
// holds or waits for at a participant.
func (r Rules) HeldKeysFree(id base.TxnID, part Range) bool {
	return r.noConflicts(id, func(fn accessFunc) {
		part.EachAccess(func(other base.TxnID, s base.Span, writes bool) {
			if other == id {
				fn(s, writes)
			}
		})
	})
}

// IsAlone reports whether no transaction other than id holds, awaits or will access any key.
func (r Rules) IsAlone(id base.TxnID) bool {
	const writes = true // so that a read conflicts too
	return !r.conflicts(id, base.Span{}, writes)
}

// SendIndependent reports whether releasing m from an outbox on node n is independent. Either m
// goes to another node, so that its delivery is a separate choice, or its local delivery is
// independent.
func (r Rules) SendIndependent(n base.NodeID, m msg.Message) bool {
	to := r.RecipientOf(m)
	if to == n {
		return r.DeliveryIndependent(n, to, m)
	}
	return r.StaysUp(to)
}

// RecipientOf returns the node to which m goes.
func (r Rules) RecipientOf(m msg.Message) base.NodeID {
	if m.ToParticipant() {
		return r.NodeOf(m.Head().Range.Range)
	}
	return m.Head().Node
}

// StepIndependent reports whether a step with footprint fp, taken by the coordinator of transaction
// id on the given node, is independent.
func (r Rules) StepIndependent(id base.TxnID, node base.NodeID, fp Footprint) bool {
	if !fp.Known {
		return false
	}
	for _, req := range fp.Requests {
		ok, ends := r.requestIndependent(id, node, req)
		if !ok {
			return false
		}
		fp.Ends = fp.Ends || ends
	}
	if r.OneWriter {
		return !fp.TakesTimestamp || !r.othersMayTakeTimestamp(id)
	}
	// Finishing a transaction changes the watermarks that later timestamp allocations return. A
	// step that finishes one or allocates a timestamp is therefore independent only if no other
	// transaction can still allocate one. An allocation also requires that no other is unfinished.
	return !fp.Ends && !fp.TakesTimestamp ||
		!r.othersMayTakeTimestamp(id) && !(fp.TakesTimestamp && r.UnfinishedTxns() > 1)
}

// requestIndependent reports whether the coordinator on node can send req without touching keys
// that others touch, and whether that finishes the transaction.
//
// A request to the coordinator's own node is handled within the same step, so its conflicts count
// as the step's, and a scan goes on to its next range. The delivery of a remote request is a
// separate event.
func (r Rules) requestIndependent(id base.TxnID, node base.NodeID, req Request) (ok, ends bool) {
	meetsOthers := !req.Writes || !r.OneWriter // a request that writes is for a lock
	for rangeID := range r.rangesOf(req.Span) {
		switch host := r.NodeOf(rangeID); {
		case !r.StaysUp(host):
			return false, false
		case host != node && !req.MustBeRemote:
			return true, false
		case host != node:
		case req.MustBeRemote, meetsOthers && r.conflicts(id, req.Span, req.Writes):
			return false, false
		case req.ConflictTS != 0:
			// A newer version makes the lock request fail, which finishes the transaction.
			part := r.Range(rangeID)
			return true, part != nil && !part.UnchangedSince(req.Span.Lo, req.ConflictTS)
		}
	}
	return true, req.IsLast
}

// rangesOf yields the ranges that overlap s, in the order of their keys.
func (r Rules) rangesOf(s base.Span) iter.Seq[base.RangeID] {
	return func(yield func(base.RangeID) bool) {
		for key := s.Lo; ; {
			id, end := r.Locate(key)
			if !yield(id) || end == "" || !s.Contains(end) {
				return
			}
			key = end
		}
	}
}

// ConflictFree reports whether no other transaction can conflict with any access of t, and the
// nodes that t accesses stay up.
func (r Rules) ConflictFree(id base.TxnID, t Txn) bool {
	up := true
	t.EachAccess(func(s base.Span, _ bool) {
		for rangeID := range r.rangesOf(s) {
			up = up && r.StaysUp(r.NodeOf(rangeID))
		}
	})
	return up && r.noConflicts(id, t.EachAccess)
}

// accessFunc is called with a span of keys that a transaction reads or writes.
type accessFunc = func(s base.Span, writes bool)

// noConflicts reports whether no transaction other than id can conflict with any of the accesses.
func (r Rules) noConflicts(id base.TxnID, eachAccess func(accessFunc)) bool {
	ok := true
	eachAccess(func(s base.Span, writes bool) { ok = ok && !r.conflicts(id, s, writes) })
	return ok
}

// conflicts reports whether a transaction other than id may still write in s or, if writes is true,
// read in s.
func (r Rules) conflicts(id base.TxnID, s base.Span, writes bool) bool {
	// Claims are the accesses of statements that have not been submitted yet.
	for i := range r.Claims {
		c := &r.Claims[i]
		if c.Txn != uint64(id) && (writes || c.Writes) && s.Overlaps(base.Span{Lo: c.From, Hi: c.To}) {
			return true
		}
	}
	found := false
	add := func(other base.TxnID, at base.Span, otherWrites bool) {
		found = found || other != id && (writes || otherWrites) && s.Overlaps(at)
	}
	r.Txns(func(other base.TxnID, t Txn) {
		if other != id && !found {
			t.EachAccess(func(at base.Span, otherWrites bool) { add(other, at, otherWrites) })
		}
	})
	if found {
		return true
	}
	r.Messages(func(m msg.Message) {
		msg.EachAccess(m, func(at base.Span, otherWrites bool) { add(m.Head().Txn, at, otherWrites) })
	})
	r.Ranges(func(at Range) { at.EachAccess(add) })
	return found
}

// othersMayTakeTimestamp reports whether a timestamp may still be allocated by or for a transaction
// other than id.
func (r Rules) othersMayTakeTimestamp(id base.TxnID) bool {
	if r.TakesTimestamp {
		return true
	}
	found := false
	request := func(m msg.Message) { found = found || msg.MayDrawTimestamp(m) && m.Head().Txn != id }
	r.Messages(request)
	r.Ranges(func(part Range) { part.EachQueued(request) })
	r.Txns(func(other base.TxnID, t Txn) { found = found || other != id && t.MayDrawTimestamp() })
	return found
}

// mayDeadlock reports whether at least two transactions may hold keys. Otherwise no wait-for cycle
// can form, and a deadlock probe finds nothing whenever it is delivered (rule L3 in
// protocol.md).
func (r Rules) mayDeadlock() bool {
	holder, second := base.TxnID(0), false
	add := func(id base.TxnID) {
		second = second || holder != 0 && holder != id
		holder = id
	}
	for _, c := range r.Claims {
		switch {
		case c.Writes && c.Txn != 0:
			add(base.TxnID(c.Txn))
		case c.Writes:
			// The transaction has not begun. Give it an ID that no real transaction has.
			add(base.TxnID(1<<32 + c.Client))
		}
	}
	r.Messages(func(m msg.Message) {
		if msg.MayHoldKeys(m) {
			add(m.Head().Txn)
		}
	})
	r.Ranges(func(part Range) { part.EachHolder(add) })
	r.Txns(func(id base.TxnID, t Txn) {
		if !t.IsDecided() && !t.OnlyReads() {
			add(id)
		}
	})
	return second
}
