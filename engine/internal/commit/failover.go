package commit

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/txn"
)

// Under every protocol, a request to a replicated range survives the failure of the range's leader:
// it is resent to the current leader until vote-timeout (rule Q9 in protocol.md).

// HandleNoLeader handles a request that was rejected because the range has no leader. The request
// stays pending.
func (c *Coordinator) HandleNoLeader(m msg.Message) {
	switch m.(type) {
	case *msg.OnePhase, *msg.Decide:
		// ONEPHASE and DECIDE are the requests that can commit a transaction. Their rejections are
		// counted: if every transmission was rejected, a timeout can safely be reported as an
		// abort. DECIDE is the current request exactly while the transaction is irrevocable, so the
		// comparison ignores a rejection from an earlier round.
		_, isDecide := m.(*msg.Decide)
		if p := c.FindPart(m.Head().Range.Range); p != nil && isDecide == c.Irrevocable() {
			p.Refusals++
		}
	}
}

// HandleNewLeader resends to a range's new leader all requests that the range has not answered.
func (c *Coordinator) HandleNewLeader(to base.RangeID, out *effect.List) {
	c.Txn.HandleNewLeader(to, out)
	switch p := c.FindPart(to); {
	case p == nil:
	case p.Pending:
		p.HasWaited = p.HasWaited || !p.AllRefused() // the old leader may have applied it
		p.Resends++
		c.protocol.Send(c, p, out)
	case c.IsRetransmitting() && !p.Answered:
		c.protocol.Send(c, p, out)
	}
}

// AwaitsRoutedReply reports whether a request that uses the routing cache may be pending at a range
// (rule X4).
func (c *Coordinator) AwaitsRoutedReply(id base.RangeID) bool {
	if c.Phase != txn.Preparing {
		return c.AwaitsRange(id)
	}
	p := c.FindPart(id)
	return p != nil && p.Pending && !c.Irrevocable()
}

// Reroute is called when range id cannot be reached. If splits have taken all keys of the pending
// request out of that range, it sends the request to their new ranges and returns true (X3).
//
// A commit is rerouted only while no participant can know of it. A prepared participant has the old
// list of participants, and would abort on the word of a range that has left the transaction (D4).
func (c *Coordinator) Reroute(id base.RangeID, out *effect.List) bool {
	if !c.AwaitsRoutedReply(id) {
		return false
	}
	if c.Phase != txn.Preparing {
		return c.RerouteStatement(out)
	}
	p := c.FindPart(id)
	for i := range c.Parts {
		if other := &c.Parts[i]; other != p && (other.Pending || other.Answered) && !c.IsValidating() {
			return false
		}
	}
	if c.protocol.MayHaveCommitted(p) || !c.HasLeftRange(p, out.RoutingTable()) {
		return false
	}
	p.Close(out)
	c.ReplacePart(id, out.RoutingTable())
	if c.variant == c.Protocol || c.variant == onePhaseVariant && len(c.Parts) > 1 {
		c.setVariant(c.Protocol) // it may have to choose another anchor
	}
	c.protocol.SendRequests(c, out)
	return true
}

// HandleNoRoute fails the request that is pending at reason.Range, because the node has no way to
// reach that range. An earlier copy of the request may have arrived, as after a timeout.
func (c *Coordinator) HandleNoRoute(reason msg.Reason, out *effect.List) {
	switch {
	case !c.AwaitsRoutedReply(reason.Range):
	case c.Phase == txn.Preparing:
		p := c.FindPart(reason.Range)
		if c.HasLeftRange(p, out.RoutingTable()) {
			reason.Code = msg.RangeSplit
		}
		c.protocol.HandleFailure(c, p, nil, reason, out)
	default:
		c.HandleTimeout(reason, out)
	}
}

// handleWrongRange looks a range up again after a split or move (X1). If the directory still has
// the rejected epoch, the range has lost a durable SPLIT record (a known limit, W2). Retrying at
// once would then loop forever, so the reply is ignored and the request times out.
func (c *Coordinator) handleWrongRange(m *msg.WrongRange, out *effect.List) {
	if d := out.RoutingTable().ByID(m.Range.Range); d == nil || d.Epoch == m.Range.Epoch {
		return
	}
	// Only the request of a statement has a sequence number; those of COMMIT have 0.
	if m.Seq != 0 {
		c.Txn.Receive(m, out)
	} else if p := c.FindPart(m.Range.Range); p != nil && p.Pending && p.Addr == m.Range {
		c.protocol.HandleReply(c, p, m, out)
	}
}
