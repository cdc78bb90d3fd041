package commit

import (
	"conclave/engine/internal/msg"
	"conclave/engine/protocol"
)

// Percolator (Peng and Dabek 2010, §2.2) commits as type anchored does, with or without replicas
// (rule E1 in protocol.md). The paper calls the anchor the primary, an intent a lock, and
// PREPARE prewrite. The protocols differ in what participants do about an abandoned transaction;
// see package participant. This file has the few differences at the coordinator.

// HoldsWatermarkAtAnchor reports whether the transaction holds back the transaction watermark after
// its coordinator is gone, until the anchor logs END or ABORTED (Q8a). Under Percolator that may
// never happen. Its transaction record outlives the watermark instead (E5).
func (c *Coordinator) HoldsWatermarkAtAnchor() bool {
	return c.Protocol != protocol.Percolator && c.DelegatedToAnchor()
}

// abortedByAnchor returns the reason why the anchor has rejected DECIDE.
func (a *anchored) abortedByAnchor(c *Coordinator) msg.Reason {
	if c.Protocol != protocol.Percolator {
		return msg.Reason{Code: msg.AbortedByPeer}
	}
	reason := msg.Reason{Code: msg.LockExpired}
	if writes := c.FindPart(a.anchor).Batch.Writes; len(writes) > 0 {
		reason.Key = writes[0].Key
	}
	return reason
}
