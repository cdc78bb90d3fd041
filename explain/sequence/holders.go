package sequence

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
)

// This file adds the events of other transactions that end a wait for their locks.

// waitState is what the diagram has shown of the transaction's waits.
type waitState struct {
	holders map[string][]uint64 // by node, the holders whose end is not drawn yet
	inquiry *Event              // the unanswered inquiry about a holder
}

// onHolderInquiry adds the send of another transaction's message, if that is an inquiry which a node makes
// because the transaction has just met the other's intent, or the reply.
func (col *collector) onHolderInquiry(v *engine.TraceView) {
	switch v.MessageType() {
	case view.MsgInquire, view.MsgAskPeer:
		if wait := col.previous; wait.EventKind() == engine.TraceWait && wait.Txn == col.model.ID && wait.Node == v.Node {
			col.inquiry = col.addSend(v)
		}
	case view.MsgOutcome:
		q := col.inquiry
		hasArrived := q != nil && q.hasArrived() && col.sources[q.Origin].Txn == v.Txn
		if hasArrived && v.Node == q.To && v.Peer == q.From {
			col.addSend(v).Cause = q.Origin
			col.inquiry = nil
		}
	}
}

// trackHolders follows the holders that the transaction waits for, and marks the end of each.
func (col *collector) trackHolders(v *engine.TraceView) {
	switch {
	case v.EventKind() == engine.TraceCrash:
		delete(col.holders, v.Node)
	case v.Txn != col.model.ID:
		if i := slices.Index(col.holders[v.Node], v.Txn); i >= 0 && col.markHolderEnd(v) {
			col.holders[v.Node] = slices.Delete(col.holders[v.Node], i, i+1)
		}
	case v.EventKind() == engine.TraceSend && v.MessageType() == view.MsgWaiting:
		col.holders[v.Node] = view.Items(v.Payload.Holders)
	case slices.Contains(waitEnds[v.EventKind()], v.MessageType()):
		delete(col.holders, v.Node)
	}
}

// waitEnds lists the messages whose send or delivery shows that a request no longer waits on a node.
var waitEnds = map[engine.TraceKind][]string{
	engine.TraceSend:    {view.MsgVote, view.MsgValue, view.MsgPairs, view.MsgGranted, view.MsgOnePhaseReply},
	engine.TraceDeliver: {view.MsgRelease, view.MsgAbort, view.MsgWithdraw},
}

// markHolderEnd marks an event if it ends a lock holder on its node, and reports whether it does.
func (col *collector) markHolderEnd(v *engine.TraceView) bool {
	name := col.name(v.Txn)
	switch {
	case v.EventKind() == engine.TraceRollForward: // the request has resolved a Percolator lock
		col.mark(v, Note, Success, "primary committed: rolls "+name+" forward", "rolls "+name+" forward")
	case v.EventKind() == engine.TraceRollBack:
		col.mark(v, Note, Failure, "primary aborted: rolls "+name+" back", "rolls "+name+" back")
	case v.EventKind() == engine.TraceAppend && v.RecordType() == view.RecordCommitted:
		col.mark(v, Note, Routine, name+" committed"+timestampSuffix(v.Timestamp()),
			name+" committed", name+" ends")
	case v.EventKind() == engine.TraceAppend && v.RecordType() == view.RecordAborted,
		v.EventKind() == engine.TraceDeliver && v.MessageType() == view.MsgAbort:
		col.mark(v, Note, Routine, name+" aborted", name+" ends")
	case v.EventKind() == engine.TraceDeliver && v.MessageType() == view.MsgRelease:
		col.mark(v, Note, Routine, name+" releases its locks", name+" ends")
	default:
		return false
	}
	return true
}
