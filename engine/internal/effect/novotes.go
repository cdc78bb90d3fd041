package effect

import (
	"slices"

	"conclave/engine/internal/base"
)

// NoVotes says which nodes are to refuse their next commit request (rule P6 in protocol.md).
type NoVotes struct {
	Armed map[base.NodeID]bool // false once the vote is cast or cancelled
	// Reasons has the reason of each armed vote that was given one, such as "sold out".
	Reasons map[base.NodeID]string
	Nodes   interface {
		VoteOf(n base.NodeID, txn base.TxnID) (isPrepared, isRefused bool)
	}

	// cast lists the votes that were cast. A participant and its log keep only the failure code, so
	// a repeated vote gets its reason from here.
	cast []noVote
}

// noVote is a no vote that a node has cast on request.
type noVote struct {
	node   base.NodeID
	txn    base.TxnID
	reason string
}

// ReasonOf returns the reason for which node n has refused txn, or "" if none was given. A new
// leader that repeats the vote of its predecessor gets the reason of the first vote against txn.
func (v *NoVotes) ReasonOf(n base.NodeID, txn base.TxnID) string {
	if v == nil {
		return ""
	}
	i := slices.IndexFunc(v.cast, func(c noVote) bool { return c.txn == txn && c.node == n })
	if i < 0 {
		i = slices.IndexFunc(v.cast, func(c noVote) bool { return c.txn == txn })
	}
	if i < 0 {
		return ""
	}
	return v.cast[i].reason
}

// Take reports whether node n must refuse the commit request of txn, and then disarms its vote.
func (v *NoVotes) Take(n base.NodeID, txn base.TxnID) bool {
	return v != nil && len(v.Armed) > 0 && v.take(n, txn)
}

// take is separate so that Take is inlined.
func (v *NoVotes) take(n base.NodeID, txn base.TxnID) bool {
	isPrepared, isRefused := v.Nodes.VoteOf(n, txn)
	if isPrepared || isRefused || !v.Armed[n] {
		return isRefused
	}
	v.Armed[n] = false // the entry stays, so that Take still checks the node's other ranges
	v.cast = append(v.cast, noVote{n, txn, v.Reasons[n]})
	delete(v.Reasons, n)
	return true
}
