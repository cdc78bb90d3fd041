package node

import (
	"slices"

	"conclave/engine/internal/base"
)

// orphan is a transaction whose coordinator has crashed. The timestamp oracle counts it as
// unfinished, so that participants remember its outcome, until the node recovers and finds no
// decision for it (rule G2 in protocol.md). Under three-phase commit the participants can
// decide without the coordinator. Then peers lists them, and the orphan finishes as soon as none of
// them is in doubt, whether or not the node recovers (rule H6).
type orphan struct {
	txn   base.TxnID
	start base.TS
	peers []base.Addr
	// mayBeDecided is true if the log of the coordinator may have a decision or a PROMISED record.
	mayBeDecided bool
	wasPrepared  bool    // its PROMISED record was durable
	commitTS     base.TS // of its COMMIT record if that was durable, and otherwise 0
}

// addOrphan records that t's coordinator has crashed. If the transaction has an anchor, a range
// that holds its transaction record, nothing waits for the node to recover: the transaction
// finishes now or, if DECIDE has been sent, at the anchor (rule Q8a).
func (n *Node) addOrphan(t *Txn) {
	if t.Protocol.Describe().UsesAnchor {
		if !t.HoldsWatermarkAtAnchor() {
			n.world.Shared.Oracle.EndTxn(t.Start)
		}
		return
	}
	o := orphan{
		txn: t.ID, start: t.Start, peers: slices.Clone(t.TerminationPeers()),
		mayBeDecided: t.Phases() > 1, wasPrepared: t.WasPrepared(),
	}
	if t.IsCommitted() {
		o.commitTS = t.CommitTS()
	}
	n.orphans = append(n.orphans, o)
	// While terminating is set, endTerminatedOrphans runs after every event.
	n.world.terminating = n.world.terminating || o.peers != nil
}

// CommittedTxns returns the unfinished transactions for which the node, up or down, has a durable
// COMMIT record. The record may be in its checkpoint, and no longer in its log. If the node is down
// and will lose the tail of its log, the records that are newer than its checkpoint are left out,
// because only the log can tell which survive.
func (n *Node) CommittedTxns(losesTail bool) (ids []base.TxnID) {
	for _, t := range n.Coordinators() {
		if t.IsCommitted() {
			ids = append(ids, t.ID)
		}
	}
	for _, o := range n.orphans {
		mayBeLost := losesTail && o.commitTS > n.lastCheckpointTS
		if o.commitTS != 0 && !mayBeLost {
			ids = append(ids, o.txn)
		}
	}
	return ids
}

// PreparedOrphans is like CommittedTxns, for the PROMISED records of a node that is down.
func (n *Node) PreparedOrphans(losesTail bool) (ids []base.TxnID) {
	for _, o := range n.orphans {
		mayBeLost := losesTail && o.start > n.lastCheckpointTS
		if o.wasPrepared && !mayBeLost {
			ids = append(ids, o.txn)
		}
	}
	return ids
}

// endOrphans finishes the orphans of a recovered node. The node must already have a coordinator for
// each decision in its WAL.
func (n *Node) endOrphans() {
	n.orphans = slices.DeleteFunc(n.orphans, func(o orphan) bool {
		decided := n.coordinators.Get(o.txn) != nil
		if !decided && o.peers == nil {
			n.world.Shared.Oracle.EndTxn(o.start)
		}
		return decided || o.peers == nil
	})
	n.world.endTerminatedOrphans()
}

// endTerminatedOrphans finishes the orphans for which no peer is in doubt, or could be after a
// crash.
func (w *World) endTerminatedOrphans() {
	if !w.exec.isIdle() {
		return // a paused step may have records that are not in the WAL yet
	}
	w.terminating = false
	for _, n := range w.Nodes[1:] {
		n.orphans = slices.DeleteFunc(n.orphans, func(o orphan) bool {
			undecided := slices.ContainsFunc(o.peers, func(a base.Addr) bool {
				h := w.routes.lookup(a.Range)
				return h == nil || !h.AllDurable() || h.participant.IsInDoubt(o.txn) ||
					h.replica != nil && !h.replica.AllCommitted()
			})
			w.terminating = w.terminating || undecided
			if undecided || o.peers == nil {
				return false
			}
			w.Shared.Oracle.EndTxn(o.start)
			return true
		})
	}
}
