package node

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/raft"
	"conclave/engine/internal/replication"
	"conclave/engine/internal/sim"
)

// This file has the parts of the model checker's support that concern Raft groups.

var (
	replicaFormat = codec.NewFormat(func(d *codec.Decoder, b []byte) []byte {
		return replication.DecodeDurable(d, 0).AppendDurable(b, nil)
	})
	messageFormat = codec.NewFormat(func(d *codec.Decoder, b []byte) []byte {
		return appendNormalized(d, b, msg.Decode(d))
	})
)

// encodeGroups adds what decides whether the groups report a violation of Raft's properties. In a
// correct run that follows from the replicas.
func (w *World) encodeGroups(c *codec.Canonicalizer) {
	mayViolate := w.Shared.Settings.Omitted().GuardsRaftLog()
	for _, g := range w.groups.byRange {
		if g != nil && (mayViolate || g.Violations != nil) {
			c.AddRaw(func(b []byte) []byte {
				b = codec.AppendUint(b, uint64(len(g.Violations)))
				return codec.AppendUint(codec.AppendUint(b, g.CommitIndex), g.Term())
			})
		}
	}
}

// encodeReplicas adds the Raft replicas of a running node to c.
func (n *Node) encodeReplicas(c *codec.Canonicalizer) {
	for _, h := range n.replicas {
		c.AddPart(replicaFormat, func(b []byte) []byte { return h.replica.AppendDurable(b, nil) })
		c.AddRaw(h.replica.AppendVolatile)
		if h.participant != nil {
			c.AddPart(participantFormat, h.participant.AppendState)
		}
		h.replica.EachHeld(func(m msg.Message) {
			c.AddPart(messageFormat, func(b []byte) []byte { return msg.Append(b, m) })
		})
	}
}

// electionTimers returns the Raft timers that may fire next, or nil if none is running. They fire
// before transaction timers, because `election` is shorter than `vote-timeout`, and one range at a
// time. While a sync is in flight the result is empty but not nil: the sync may release an
// acknowledgement or a vote.
func (w *World) electionTimers() []TimerName {
	var names []TimerName
	if w.groups.isEmpty() {
		return nil
	}
	for _, e := range w.nodeTimers(make([]*sim.Event, base.SmallTable)) {
		switch name := timerName(e); {
		// Only the Raft timers of the range with the smallest ID are kept. In the name of a Raft
		// timer, Txn holds the range ID.
		case e.TimerKind != raft.TimerKind:
		case names == nil || name.Txn < names[0].Txn:
			names = []TimerName{name}
		case name.Txn == names[0].Txn:
			names = append(names, name)
		}
	}
	if w.Sim.Find(func(e *sim.Event) bool { return e.Kind == sim.SyncEnd }) != nil {
		return names[:0]
	}
	slices.SortFunc(names, func(a, b TimerName) int { return int(a.Node) - int(b.Node) })
	return names
}

// anchorMustNotify reports whether the anchor, the range that holds a transaction's record, has to
// send the decision itself (rule Q8 in protocol.md). That is so if the coordinator is gone, no
// message of the transaction is in flight, and every participant that has not acknowledged has a
// leader.
func (w *World) anchorMustNotify(anchor *host, id base.TxnID, inFlight []exchange) bool {
	return !slices.ContainsFunc(inFlight, func(t exchange) bool { return t.txn == id }) &&
		!slices.ContainsFunc(w.Nodes[1:], func(n *Node) bool { return n.coordinators.Get(id) != nil }) &&
		!slices.ContainsFunc(anchor.participant.Unacknowledged(id), func(a base.Addr) bool {
			return w.routes.lookup(a.Range) == nil
		})
}

// obsoleteAnchorMessage is IsObsolete for the messages about a decision stored in an anchor range:
//
//	END, the anchor's COMMIT and its ACK   the anchor has committed its END record
//	DECIDED, ACK, a vote                   the coordinator is gone, or already has that reply
//	ASK                                    both the inquirer and the anchor know the outcome
func (w *World) obsoleteAnchorMessage(to base.NodeID, m msg.Message) bool {
	head := m.Head()
	if !head.Protocol.Describe().UsesAnchor {
		return false
	}
	ended := func(anchor base.RangeID) bool {
		r := w.CommittedState(anchor)
		return r != nil && !r.HasTxnRecord(head.Txn)
	}
	knows := func(id base.RangeID) (known bool) {
		if r := w.CommittedState(id); r != nil {
			_, _, known = r.Outcome(head.Txn)
		}
		return known
	}
	switch t := w.coordinator(to, head.Txn); m := m.(type) {
	case *msg.End, *msg.AnchorAck:
		return ended(head.Range.Range)
	case *msg.AnchorCommit:
		return ended(m.From.Range)
	case *msg.PeerInquire:
		return knows(head.Range.Range) && knows(m.From.Range)
	case *msg.DecideReply:
		return t == nil || !t.Irrevocable()
	case *msg.Ack:
		return t == nil
	case *msg.Vote:
		return t == nil || t.DelegatedToAnchor()
	}
	return false
}
