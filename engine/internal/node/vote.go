package node

import "conclave/engine/internal/base"

// SetNoVote arms or disarms the node's no vote (rule P6 in protocol.md).
func (n *Node) SetNoVote(armed bool) { n.world.Shared.NoVotes.Armed[n.ID] = armed }

// HasNoVote reports whether the node's no vote is armed.
func (n *Node) HasNoVote() bool { return n.world.Shared.NoVotes.Armed[n.ID] }

// VoteOf reports whether a range of node n has prepared the transaction, and whether one has
// refused it on request.
func (w *World) VoteOf(n base.NodeID, txn base.TxnID) (isPrepared, isRefused bool) {
	for _, p := range w.Nodes[n].Participants() {
		isPrepared = isPrepared || p.IsInDoubt(txn)
		isRefused = isRefused || p.HasRefused(txn)
	}
	return isPrepared, isRefused
}
