package node

import "conclave/engine/internal/base"

// SetNoVote arms or disarms the node's no vote (rule P6 in protocol.md). The vote has no reason.
func (n *Node) SetNoVote(armed bool) {
	n.world.Shared.NoVotes.Armed[n.ID] = armed
	delete(n.world.Shared.NoVotes.Reasons, n.ID)
}

// SetNoVoteReason gives the node's armed no vote a reason.
func (n *Node) SetNoVoteReason(reason string) { n.world.Shared.NoVotes.Reasons[n.ID] = reason }

// NoVoteReason returns the reason of the node's armed no vote, or "".
func (n *Node) NoVoteReason() string { return n.world.Shared.NoVotes.Reasons[n.ID] }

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
