package commit

import (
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

func newNone(c *Coordinator) Protocol {
	return &none{onePhase: onePhase{defaults: defaults{c}}}
}

func (n *none) PhaseName() string { return view.PhaseNoProtocol }

// HandleReply handles a participant's reply. out collects the effects, such as sends, that the node
// is to perform.
func (n *none) HandleReply(p *txn.Participant, m msg.Message, out *effect.List) {
	switch m := m.(type) {
	case *msg.OnePhaseReply:
		if n.Phase != txn.Ended && !p.Answered {
			n.handleResult(p, m, out)
		}
	case *msg.WrongRange: // the range was split or moved (X1)
		if n.withdraw.Code == msg.None {
			n.Replan(p, out)
			n.SendRequests(out)
		}
	}
}

// SendRequests sends the request of the current participant.
func (n *none) SendRequests(out *effect.List) {
	p := &n.Parts[n.current]
	n.Send(p, out)
	out.Point(effect.PrepareSent, n.ID)
	p.MarkSent(out)
}

// handleResult handles a reply from the current participant, or a late one from a participant that
// timed out.
func (n *none) handleResult(p *txn.Participant, m *msg.OnePhaseReply, out *effect.List) {
	isCurrent := p.Pending
	p.Close(out)
	p.Vote = txn.VoteYes
	// A commit timestamp in the reply means that the part has committed.
	if m.CommitTS != 0 {
		n.record.CommitTS = m.CommitTS
	} else {
		p.Vote = txn.VoteNo
		reason := m.Reason
		if reason.Code == msg.Withdrawn && n.withdraw.Code != msg.None {
			reason = n.withdraw
		}
		n.recordFailure(reason)
	}
	last := n.MarkAnswered(p)
	switch {
	case isCurrent:
		n.sendNext(out)
	case last && n.Phase == txn.Resolving:
		n.forget(out)
	}
}

// recordFailure keeps the first failure.
func (n *none) recordFailure(reason msg.Reason) {
	if n.firstFailure.Code == msg.None {
		n.firstFailure = reason
	}
}

// HandleFailure moves on to the next participant. A refused request has failed. One that timed out
// may have committed, and its outcome is queried after the others have been asked.
func (n *none) HandleFailure(
	p *txn.Participant, m msg.Message, reason msg.Reason, out *effect.List,
) {
	_, withdraw := m.(*msg.Withdraw)
	if n.Phase != txn.Preparing || withdraw || !p.Pending {
		return
	}
	// A nil m means a timeout. A request that has waited in a queue may have committed before the
	// node went down.
	uncertain := m == nil || p.HasWaited
	p.Close(out)
	if !uncertain {
		n.recordFailure(reason)
		n.MarkAnswered(p)
	}
	n.sendNext(out)
}

// Abort withdraws the current request. Parts that have committed stay committed. A deadlock does
// not repeat a withdrawal that is already in flight.
func (n *none) Abort(reason msg.Reason, out *effect.List) {
	if reason.Code == msg.Deadlock && n.withdraw.Code != msg.None {
		return
	}
	n.withdraw = reason
	p := &n.Parts[n.current]
	n.Send(p, out)
	p.MarkSent(out)
}

// sendNext asks the next participant. After the last one, or after a ROLLBACK, it replies to the
// client.
func (n *none) sendNext(out *effect.List) {
	rolledBack := n.withdraw.Code == msg.RolledBack
	n.withdraw = msg.Reason{}
	for n.current++; n.current < len(n.Parts); n.current++ {
		if !rolledBack {
			n.SendRequests(out)
			return
		}
		p := &n.Parts[n.current] // skipped because of the ROLLBACK
		n.MarkAnswered(p)
		if len(p.Batch.Locks) > 0 { // free its locks (L6)
			m := &msg.Release{}
			m.Header = n.Head(p.Addr)
			out.Send(m)
		}
	}
	n.ReleaseLocks(out)
	r := n.NewReply(out)
	r.Phases, r.Votes = n.Phases(), n.Votes()
	switch unanswered := n.Unanswered(); {
	case len(unanswered) > 0: // the outcome is unknown (U1)
		r.Failure = msg.Reason{Code: msg.OutcomeUnknown, Node: out.Directory.NodeOf(unanswered[0])}
		r.Aborted = true
		n.Phase = txn.Resolving
		n.startRetransmitTimer(out)
		return
	case n.firstFailure.Code != msg.None:
		r.Failure, r.Aborted = n.firstFailure, true
	default:
		r.Committed, r.CommitTS = true, n.record.CommitTS
		out.Point(effect.ClientTold, n.ID)
	}
	n.forget(out)
}

// forget ends the transaction and closes its snapshot. If the last participant committed its part,
// that participant has closed the snapshot already.
func (n *none) forget(out *effect.List) {
	if n.Parts[len(n.Parts)-1].Vote != txn.VoteYes {
		n.EndSnapshot(&out.Shared)
	}
	n.finish(out)
}

func (n *none) AppendProtocolState(b []byte) []byte {
	if n.Phase != txn.Preparing {
		return b
	}
	b = msg.AppendReason(msg.AppendReason(b, n.withdraw), n.firstFailure)
	return codec.AppendBool(codec.AppendUint(b, uint64(n.current)), n.Parts[n.current].HasWaited)
}

func (n *none) DecodeProtocolState(d *codec.Decoder) {
	if n.Phase != txn.Preparing {
		return
	}
	n.withdraw, n.firstFailure = msg.DecodeReason(d), msg.DecodeReason(d)
	current, hasWaited := d.Uint(), d.Bool()
	if current >= uint64(len(n.Parts)) {
		d.Fail(errState)
		return
	}
	n.current = int(current)
	n.Parts[n.current].HasWaited = hasWaited
}
