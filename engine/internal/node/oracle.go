package node

import (
	"cmp"
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/oracle"
	"conclave/engine/internal/txn"
)

// PlaceOracle puts the timestamp oracle on n. One that moves resumes above its durable bound, as it
// does after a crash (rule O1 in protocol.md).
func (w *World) PlaceOracle(n *Node) {
	o := w.Shared.Oracle
	if o.IsRemote() && o.Node != n.ID {
		o.Restart()
	}
	o.Node, w.Services.OracleNode = n.ID, n.ID
	n.Trace(effect.Placed, base.Facts{Status: "oracle"})
}

// serveTimestamp answers GET_TS (O2), or forwards it if the oracle has moved on.
func (n *Node) serveTimestamp(m *msg.GetTimestamp) {
	l := n.world.newList(n)
	if n.world.Services.OracleNode == n.ID {
		stamp := n.allocateFor(m, l)
		reply := &msg.Timestamp{Seq: m.Seq, Purpose: m.Purpose, TS: stamp.TS}
		reply.Header = m.Header
		reply.LowWatermark, reply.TxnWatermark = stamp.LowWatermark, stamp.TxnWatermark
		l.Send(reply)
	} else {
		l.Send(m)
	}
	n.pushEffects(&n.self, l)
}

// allocateFor allocates the timestamp that m asks for.
//
// A start_ts is registered as an open snapshot at once, and only once for each transaction. The
// oracle learns without messages when a transaction ends, and for that the coordinator must hold
// the registration even if the reply is lost (O3).
func (n *Node) allocateFor(m *msg.GetTimestamp, l *effect.List) oracle.Stamp {
	t := n.world.coordinator(m.Node, m.Txn)
	switch {
	case m.Purpose == msg.ForCommit:
		return l.NextCommitTS(m.Txn, n.ID)
	case m.Purpose == msg.ForSnapshot, t == nil || !t.IsCurrentGetTimestamp(m.Seq, m.Purpose):
		return oracle.Stamp{TS: l.NextSnapshotTS(m.Txn, n.ID)}
	case t.Start != 0: // the request is a duplicate
		return oracle.Stamp{TS: t.Start}
	}
	stamp := l.NextStartTS(m.Txn, n.ID)
	if !mutant.Active(mutant.LostTimestampLeaks) {
		t.Start = stamp.TS
	}
	return stamp
}

// KeepSnapshot pins ts on behalf of a change feed, and unpins before. Either may be 0 for none.
func (w *World) KeepSnapshot(ts, before base.TS) {
	if ts != 0 {
		w.Shared.Oracle.Pin(ts)
		w.numKeptSnapshots++
	}
	if before != 0 {
		w.Shared.Oracle.Unpin(before)
		w.numKeptSnapshots--
	}
}

// LowWatermark returns the timestamp below which old versions may be garbage collected (rule G1).
// isHeld means that a snapshot is open at it. holder is that snapshot's transaction, or 0 if it has
// none.
func (w *World) LowWatermark() (low base.TS, holder base.TxnID, isHeld bool) {
	o := w.Shared.Oracle
	snapshots, pinned, _ := o.Registered()
	open := slices.Concat(snapshots, pinned)
	if len(open) == 0 {
		return o.Settled(o.Last()), 0, false
	}
	oldest := slices.Min(open)
	if low = o.Settled(oldest); low < oldest {
		return low, 0, false
	}
	for _, n := range w.members {
		for _, t := range n.Coordinators() {
			if cmp.Or(t.AsOf, t.Start) == oldest && t.Phase != txn.Ended {
				return low, t.ID, true
			}
		}
	}
	return low, 0, true
}
