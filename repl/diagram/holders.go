package diagram

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/text/phrase"
)

// This file draws the events of other transactions that end a wait for their locks.

// resolvesWait reports whether an event belongs to an inquiry that a node makes about a lock holder
// because the transaction has just met its intent, or to the reply.
func (col *collector) resolvesWait(v *engine.TraceView) bool {
	switch q, wait := col.resolution, col.lastWait; {
	case v.Kind != engine.TraceSend:
		return col.messages[v.Message] != nil
	case v.Word == view.MsgOutcome:
		return q != nil && len(q.arrivals) > 0 && v.Txn == q.txn && v.Node == q.to && v.Peer == q.from
	default:
		return wait != nil && wait.Node == v.Node && (v.Word == view.MsgInquire || v.Word == view.MsgAskPeer)
	}
}

// onResolution draws such an event. It changes no state, which is the holder's.
func (col *collector) onResolution(v *engine.TraceView) {
	switch v.Kind {
	case engine.TraceSend:
		if col.resolution = col.addSend(v); v.Word == view.MsgOutcome {
			col.resolution = nil
		}
	case engine.TraceDeliver:
		col.add(col.messages[v.Message].arrive(v))
	default:
		col.onFailure(v)
	}
}

// onHolderEvent marks the end of a lock holder that the transaction is waiting for.
func (col *collector) onHolderEvent(v *engine.TraceView) {
	if len(col.waits) == 0 || v.Txn == 0 {
		return
	}
	name := phrase.Txn(v.Txn)
	if !slices.Contains(col.waits[v.Node], name) {
		return
	}
	switch {
	case v.What == engine.TraceRollForward: // the request has resolved a Percolator lock
		col.mark(v, kindNote, Good, "primary committed: rolls "+name+" forward", "rolls "+name+" forward")
	case v.What == engine.TraceRollBack:
		col.mark(v, kindNote, Bad, "primary aborted: rolls "+name+" back", "rolls "+name+" back")
	case v.Kind == engine.TraceAppend && v.Word == view.RecordCommitted:
		col.mark(v, kindNote, Dim, name+" committed"+timestampSuffix(v.Says.TS),
			name+" committed", name+" ends")
	case v.Kind == engine.TraceAppend && v.Word == view.RecordAborted,
		v.Kind == engine.TraceDeliver && v.Word == view.MsgAbort:
		col.mark(v, kindNote, Dim, name+" aborted", name+" ends")
	case v.Kind == engine.TraceDeliver && v.Word == view.MsgRelease:
		col.mark(v, kindNote, Dim, name+" releases its locks", name+" ends")
	default:
		return
	}
	col.waits[v.Node] = slices.DeleteFunc(col.waits[v.Node], func(s string) bool { return s == name })
}
