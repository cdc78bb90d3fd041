package commit

import (
	"conclave/engine/crashpoint"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// none commits without an atomic commit protocol. Each participant commits its part in one phase,
// one after the other in key order, and the failure of one part does not affect the others.
type none struct {
	onePhase
	current      int        // index of the participant that was asked last
	firstFailure msg.Reason // the failure that the client is told
}

func newNone(*Coordinator) Protocol { return &none{} }

func (n *none) PhaseName() string { return view.PhaseNoProtocol }

// HandleReply handles a participant's reply. out collects the effects, such as sends, that the node
// is to perform.
func (n *none) HandleReply(c *Coordinator, p *txn.Participant, m msg.Message, out *effect.List) {
	switch m := m.(type) {
	case *msg.OnePhaseReply:
		if c.Phase != txn.Ended && !p.Answered {
			n.handleResult(c, p, m, out)
		}
	case *msg.WrongRange: // the range was split or moved (X1)
		if n.withdraw.Code == msg.None {
			replanWithoutEmptyPart(c, p, out)
			n.SendRequests(c, out)
		}
	}
}

// replanWithoutEmptyPart is Replan, but drops p if splits have left it no keys. If the request was
// resent, p stays as an empty part and is asked first, because its first transmission may have
// committed. The failure of an empty part loses no write, so the client never sees it (rule X1 in
// protocol.md).
func replanWithoutEmptyPart(c *Coordinator, p *txn.Participant, out *effect.List) {
	if d := out.RoutingTable(); c.HasLeftRange(p, d) && p.Resends == 0 {
		p.Close(out)
		c.ReplacePart(p.Addr.Range, d)
	} else {
		c.Replan(p, out)
	}
}

// SendRequests sends the request of the current participant.
func (n *none) SendRequests(c *Coordinator, out *effect.List) {
	p := &c.Parts[n.current]
	n.Send(c, p, out)
	out.Point(crashpoint.PrepareSent, c.ID)
	p.MarkSent(out)
}

// handleResult handles a reply from the current participant, or a late one from a participant that
// timed out.
func (n *none) handleResult(
	c *Coordinator, p *txn.Participant, m *msg.OnePhaseReply, out *effect.List,
) {
	isCurrent := p.Pending
	p.Close(out)
	p.Vote = txn.VoteYes
	// A commit timestamp in the reply means that the part has committed.
	if m.CommitTS != 0 {
		c.record.CommitTS = m.CommitTS
	} else {
		p.Vote = txn.VoteNo
		reason := m.Reason
		if reason.Code == msg.Withdrawn && n.withdraw.Code != msg.None {
			reason = n.withdraw
		}
		n.recordFailure(p, reason)
	}
	last := c.MarkAnswered(p)
	switch {
	case isCurrent:
		n.sendNext(c, out)
	case last && c.Phase == txn.Resolving:
		n.forget(c, out)
	}
}

// recordFailure keeps the first failure of a part that has keys.
func (n *none) recordFailure(p *txn.Participant, reason msg.Reason) {
	if n.firstFailure.Code == msg.None && !p.IsEmpty() {
		n.firstFailure = reason
	}
}

// HandleFailure moves on to the next participant. A refused request has failed. One that timed out
// may have committed, and its outcome is queried after the others have been asked.
func (n *none) HandleFailure(
	c *Coordinator, p *txn.Participant, m msg.Message, reason msg.Reason, out *effect.List,
) {
	_, withdraw := m.(*msg.Withdraw)
	if c.Phase != txn.Preparing || withdraw || !p.Pending {
		return
	}
	// A nil m means a timeout. A request that has waited in a queue may have committed before the
	// node went down.
	uncertain := m == nil || p.HasWaited
	p.Close(out)
	if !uncertain {
		n.recordFailure(p, reason)
		c.MarkAnswered(p)
	}
	n.sendNext(c, out)
}

// Abort withdraws the current request. Parts that have committed stay committed. Only a ROLLBACK
// replaces a withdrawal that is already in flight.
func (n *none) Abort(c *Coordinator, reason msg.Reason, out *effect.List) {
	if reason.Code != msg.RolledBack && n.withdraw.Code != msg.None {
		return
	}
	n.withdraw = reason
	p := &c.Parts[n.current]
	n.Send(c, p, out)
	p.MarkSent(out)
}

// sendNext asks the next participant. After the last one, or after a ROLLBACK, it replies to the
// client.
func (n *none) sendNext(c *Coordinator, out *effect.List) {
	rolledBack := n.withdraw.Code == msg.RolledBack
	n.withdraw = msg.Reason{}
	for n.current++; n.current < len(c.Parts); n.current++ {
		if !rolledBack {
			n.SendRequests(c, out)
			return
		}
		p := &c.Parts[n.current] // skipped because of the ROLLBACK
		n.recordFailure(p, msg.Reason{Code: msg.RolledBack})
		c.MarkAnswered(p)
		if len(p.Batch.Locks) > 0 { // free its locks (L6)
			m := &msg.Release{}
			m.Header = c.Head(p.Addr)
			out.Send(m)
		}
	}
	c.ReleaseLocks(out)
	r := c.NewReply(out)
	r.Phases, r.Votes = c.Phases(), n.reportedVotes(c)
	switch unanswered := c.Unanswered(); {
	case len(unanswered) > 0: // the outcome is unknown (U1)
		r.Failure = msg.Reason{Code: msg.OutcomeUnknown, Node: out.Directory.NodeOf(unanswered[0])}
		r.Aborted = true
		c.Phase = txn.Resolving
		c.startRetransmitTimer(out)
		return
	case n.firstFailure.Code != msg.None:
		r.Failure, r.Aborted = n.firstFailure, true
	default:
		r.Committed, r.CommitTS = true, c.record.CommitTS
		out.Point(crashpoint.ClientTold, c.ID)
	}
	n.forget(c, out)
}

// reportedVotes returns the votes for the client. It leaves out an empty part whose result is not
// that of the transaction, because the client would take the difference for a partial commit.
func (n *none) reportedVotes(c *Coordinator) []txn.Vote {
	hasCommitted := c.NumUnanswered() == 0 && n.firstFailure.Code == msg.None
	votes := c.Votes()
	reported := votes[:0]
	for i, vote := range votes {
		agrees := (vote.Value == txn.VoteYes) == hasCommitted
		if agrees || !c.Parts[i].IsEmpty() {
			reported = append(reported, vote)
		}
	}
	return reported
}

// forget ends the transaction and closes its snapshot. If the last participant committed its part,
// that participant has closed the snapshot already.
func (n *none) forget(c *Coordinator, out *effect.List) {
	if c.Parts[len(c.Parts)-1].Vote != txn.VoteYes {
		c.EndSnapshot(&out.Shared)
	}
	c.finish(out)
}

func (n *none) AppendProtocolState(c *Coordinator, b []byte) []byte {
	if c.Phase != txn.Preparing {
		return b
	}
	b = msg.AppendReason(msg.AppendReason(b, n.withdraw), n.firstFailure)
	return codec.AppendBool(codec.AppendUint(b, uint64(n.current)), c.Parts[n.current].HasWaited)
}

func (n *none) DecodeProtocolState(c *Coordinator, d *codec.Decoder) {
	if c.Phase != txn.Preparing {
		return
	}
	n.withdraw, n.firstFailure = msg.DecodeReason(d), msg.DecodeReason(d)
	current, hasWaited := d.Uint(), d.Bool()
	if current >= uint64(len(c.Parts)) {
		d.Fail(errState)
		return
	}
	n.current = int(current)
	c.Parts[n.current].HasWaited = hasWaited
}
