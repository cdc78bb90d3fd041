package node

import (
	"cmp"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/trace"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
)

// The functions in this file add events to the trace. None is recorded if World.Recorder is nil.

// Trace records an event on the node.
func (n *Node) Trace(what effect.What, f base.Facts) { n.world.trace(n.ID, what, 0, &f) }

// Trace records an event that belongs to no node.
func (w *World) Trace(what effect.What, f base.Facts) { w.trace(0, what, 0, &f) }

// PauseTrace stops or resumes the recording of the trace. Stopping drops its events, so that it has
// no gap. No step may be paused at a breakpoint.
func (w *World) PauseTrace(pause bool) {
	if pause && w.Recorder != nil {
		w.Recorder.Clear()
		w.Recorder, w.pausedRecorder = nil, w.Recorder
	} else if !pause && w.pausedRecorder != nil {
		w.Recorder, w.pausedRecorder = w.pausedRecorder, nil
	}
	w.fast.renewList(w)
}

// TraceSettings records that the settings may have changed.
func (w *World) TraceSettings() {
	if r := cmp.Or(w.Recorder, w.pausedRecorder); r != nil {
		r.SetSettings(w.Shared.Settings)
	}
}

// TraceAnswer records an answer that a client gets without a coordinator.
func (w *World) TraceAnswer(txn base.TxnID, answer string, why msg.Code) {
	w.trace(0, effect.Answered, txn, &base.Facts{Status: answer, Why: why.String()})
}

func (w *World) trace(n base.NodeID, what effect.What, txn base.TxnID, f *base.Facts) {
	if r := w.Recorder; r != nil {
		r.AddFacts(trace.Header{Time: w.Sim.Now(), Node: n, What: what, Txn: txn}, f)
	}
}

func (n *Node) traceHeader(what effect.What, txn base.TxnID) trace.Header {
	return trace.Header{Time: n.world.Sim.Now(), Node: n.ID, What: what, Txn: txn}
}

// tracePoint records that the node has reached a crash point.
func (n *Node) tracePoint(at crashpoint.ID, txn base.TxnID) {
	r := n.world.Recorder
	if r == nil {
		return
	}
	if at == crashpoint.PrepareSend {
		if t := n.Coordinator(txn); t != nil {
			r.AddPlan(n.traceHeader(effect.PointReached, txn), t.Parts, n.world.Shared.Directory)
			return
		}
	}
	r.AddPoint(n.traceHeader(effect.PointReached, txn), at)
}

// traceEntryCommit records that the node, as leader of a range, has committed a Raft entry.
func (n *Node) traceEntryCommit(txn base.TxnID, id base.RangeID, index uint64) {
	if r := n.world.Recorder; r != nil {
		r.AddEntryCommit(n.traceHeader(effect.PointReached, txn), id, index)
	}
}

// traceSync records the LSN up to which the WAL is durable. The caller checks Recorder.
func (n *Node) traceSync() {
	n.world.Recorder.AddSync(n.traceHeader(effect.Synced, 0), n.log.SyncedLSN())
}

// traceStatement records a client's BEGIN, PREPARE, COMMIT or ROLLBACK, unless it is implied by
// autocommit.
func (t *Txn) traceStatement(keyword string, auto bool) {
	if n := t.host.node; !auto && n.world.Recorder != nil {
		f := base.Facts{Request: keyword}
		n.world.Recorder.AddStatement(n.traceHeader(effect.Submitted, t.ID), &f, &t.Txn, nil)
	}
}

// traceOp records a client's data operation. The caller checks Recorder.
func (t *Txn) traceOp(op *txn.Op) {
	n := t.host.node
	n.world.Recorder.AddOp(n.traceHeader(effect.Submitted, t.ID), &t.Txn, op)
}

// traceAnswer records the answer to a client, in the reserved place if there is one. The caller
// checks Recorder.
func (n *Node) traceAnswer(t *Txn) {
	f := t.Reply.Facts()
	n.world.Recorder.AddReply(n.traceHeader(effect.Answered, t.ID), &f)
}

// traceMessage records what happened to a message to or from peer.
func (n *Node) traceMessage(what effect.What, m msg.Message, id uint64, peer base.NodeID) {
	if r := n.world.Recorder; r != nil {
		r.AddMessage(n.traceHeader(what, m.Head().Txn), m, id, peer)
	}
}

// observeRecord reports the record just appended to the decision log and the trace. repair may be
// nil.
func (n *Node) observeRecord(rec wal.Record, repair *base.Repair) {
	w := n.world
	lsn := n.log.LastLSN()
	if rec.TxnID() != 0 && wal.IsForcedWithout(w.Shared.Settings.UnforcingRule(), rec) {
		w.Counters.ForcedWrites++
	}
	if start, is := rec.(*wal.Start); is && w.Recorder != nil {
		w.Recorder.AddStart(n.traceHeader(effect.Appended, 0), lsn, start, n.InDoubtIDs())
		return
	}
	// LastPayload would copy a large record.
	if repair != nil || trace.IsLarge(rec) {
		if w.DecisionLog != nil {
			w.DecisionLog.Add(n.ID, lsn, rec, nil)
		}
		if snapshot, is := rec.(*wal.Snapshot); is && repair != nil {
			w.groups.lookup(snapshot.Range).TrimDiscarded(repair, snapshot)
		}
		if w.Recorder != nil {
			w.Recorder.AddRareRecord(n.traceHeader(effect.Appended, rec.TxnID()), lsn, rec, repair)
		}
		return
	}
	payload := n.log.LastPayload()
	if w.DecisionLog != nil {
		w.DecisionLog.Add(n.ID, lsn, rec, payload)
	}
	if w.Recorder != nil {
		w.Recorder.AddRecord(n.traceHeader(effect.Appended, rec.TxnID()), lsn, rec.Type(), payload)
	}
}
