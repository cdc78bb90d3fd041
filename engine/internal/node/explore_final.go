package node

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/independent"
	"conclave/engine/internal/msg"
)

// A node that has finished a transaction answers a request about it in the same way whenever that
// arrives. The model checker may then deliver the request at once, because it can still delay the
// reply. That holds under every protocol, but needs a reliable network, and that both nodes stay
// up.

// hasFinalReply reports whether m, a message between two nodes, is such a request.
func (w *World) hasFinalReply(rules independent.Rules, m msg.Message) bool {
	head := m.Head()
	h := w.routes.lookup(head.Range.Range)
	if !w.Reductions.Reliable || h == nil || !w.staysUp(h.node.ID) {
		return false
	}
	switch m.(type) {
	// Only a recovery could bring the coordinator back.
	case *msg.Inquire, *msg.Vote:
		return w.staysUp(head.Node) && w.coordinator(head.Node, head.Txn) == nil
	// These three abort a transaction that the participant does not know, in any order.
	case *msg.PeerInquire, *msg.Poll, *msg.Abort:
		isFinal := h.hasFinished(head.Txn) || !w.mayInquire(h, head.Txn)
		return isFinal && w.canDelayReply(rules, h, m)
	case *msg.Prepare, *msg.Precommit, *msg.Commit:
		return h.hasFinished(head.Txn) && w.canDelayReply(rules, h, m)
	}
	return false
}

// canDelayReply reports whether an early reply of participant h to m can take the place of a late
// one.
func (w *World) canDelayReply(rules independent.Rules, h *host, m msg.Message) bool {
	// The watermark of a second writer could make the participant forget the outcome meanwhile (G2).
	if !w.Reductions.OneWriter {
		return false
	}
	asker := m.Head().Node
	if id := msg.Requester(m); id != 0 {
		asker = rules.NodeOf(id)
	}
	// The reply may force ABORTED, which must not join the sync of another record.
	return asker != h.node.ID && w.staysUp(asker) && rules.LogDurable(h.node.ID)
}

// hasFinished reports whether participant h knows the outcome of a transaction, and holds nothing
// for it.
func (h *host) hasFinished(id base.TxnID) bool {
	_, _, isKnown := h.participant.Outcome(id)
	return isKnown && !h.participant.HoldsLocks(id) && !h.participant.IsQueued(id)
}

// isBetweenFinished reports whether m is a request between two participants that have both finished
// its transaction for good. Neither the request nor its reply can then change anything.
func (w *World) isBetweenFinished(m msg.Message) bool {
	asker, head := msg.Requester(m), m.Head()
	return asker != 0 && w.staysFinished(asker, head.Txn) &&
		w.staysFinished(head.Range.Range, head.Txn)
}

// staysFinished reports whether a participant has finished a transaction, and no crash can undo
// that.
func (w *World) staysFinished(r base.RangeID, id base.TxnID) bool {
	h := w.routes.lookup(r)
	if h == nil || !h.hasFinished(id) {
		return false
	}
	isSynced := h.node.log.SyncedLSN() == h.node.log.LastLSN()
	return w.staysUp(h.node.ID) || (isSynced && h.participant.HasLoggedOutcome(id))
}
