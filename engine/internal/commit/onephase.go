package commit

import (
	"conclave/engine/crashpoint"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/slab"
	"conclave/engine/internal/txn"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// onePhase commits a transaction that is confined to one range, whose participant makes the
// decision (rule C6 in protocol.md). Once the request is sent, the coordinator cannot abort on
// its own. It can only withdraw the request, and must accept the outcome that the participant
// reports.
type onePhase struct {
	defaults
	withdraw msg.Reason // why the request was withdrawn; zero if it was not
}

func newOnePhase(c *Coordinator) Protocol { return &c.onePhaseState }

func (o *onePhase) PhaseName() string { return view.PhaseOnePhase }

// SendRequests starts the commit. out collects the effects, the sends and timers that the node is
// to perform.
func (o *onePhase) SendRequests(c *Coordinator, out *effect.List) {
	p := &c.Parts[0]
	o.Send(c, p, out)
	out.Point(crashpoint.PrepareSent, c.ID)
	p.MarkSent(out)
}

// Send sends the request, or WITHDRAW if it has been cancelled or has timed out.
func (o *onePhase) Send(c *Coordinator, p *txn.Participant, out *effect.List) {
	if o.withdraw.Code != msg.None || c.Phase == txn.Resolving {
		m := &msg.Withdraw{Start: c.Start}
		m.Header = c.Head(p.Addr)
		out.Send(m)
		return
	}
	m := slab.New(&out.OnePhases)
	m.Header = c.Head(p.Addr)
	m.Batch = p.Batch
	// A participant normally closes the snapshot when it commits. It must not if further parts
	// follow (protocol none), or if the range is replicated, where a new leader may repeat the
	// checks.
	m.KeepSnapshot = p != &c.Parts[len(c.Parts)-1] || out.Settings.Replicated
	if mutant.Active(mutant.OnePhaseTSFromCoordinator) {
		m.CommitTS = out.NextCommitTS(c.ID, c.Node).TS
	}
	out.Send(m)
}

func (o *onePhase) HandleReply(
	c *Coordinator, p *txn.Participant, m msg.Message, out *effect.List,
) {
	switch m := m.(type) {
	case *msg.OnePhaseReply:
		if c.Phase != txn.Ended {
			o.handleResult(c, p, m, out)
		}
	case *msg.WrongRange:
		if o.withdraw.Code == msg.None { // a WITHDRAW is answered at any epoch
			o.handleSplit(c, p, out)
		}
	}
}

// handleResult handles the participant's reply to the request or to WITHDRAW.
func (o *onePhase) handleResult(
	c *Coordinator, p *txn.Participant, m *msg.OnePhaseReply, out *effect.List,
) {
	p.Close(out)
	reason := m.Reason
	switch {
	// A commit timestamp in the reply means that the transaction has committed.
	case m.CommitTS != 0:
		p.Vote = txn.VoteYes // an unreplicated participant has closed the snapshot
		if out.Settings.Replicated {
			c.EndSnapshot(&out.Shared)
		}
	case reason.Code == msg.Withdrawn && o.withdraw.Code != msg.None:
		reason = o.withdraw
		c.EndSnapshot(&out.Shared)
	default:
		p.Vote = txn.VoteNo
		c.EndSnapshot(&out.Shared)
	}
	if c.Phase == txn.Preparing { // otherwise the client was told that the outcome is unknown
		r := c.NewReply(out)
		r.Failure, r.Aborted, r.Phases, r.Votes = reason, m.CommitTS == 0, c.Phases(), c.Votes()
		r.Committed, r.CommitTS = !r.Aborted, m.CommitTS
		if r.Committed {
			out.Point(crashpoint.ClientTold, c.ID)
		}
	}
	c.finish(out)
}

// handleSplit resends the request after WRONG_RANGE, the reply of a range that was split or moved
// (X1). If the transaction now spans several ranges, it switches to the configured protocol.
func (o *onePhase) handleSplit(c *Coordinator, p *txn.Participant, out *effect.List) {
	if c.Protocol == protocol.None {
		replanWithoutEmptyPart(c, p, out)
	} else {
		c.Replan(p, out)
	}
	if len(c.Parts) > 1 {
		c.setVariant(c.Protocol)
		c.protocol.SendRequests(c, out)
		return
	}
	c.Parts[0].Resends++
	o.Send(c, &c.Parts[0], out)
	c.Parts[0].MarkSent(out)
}

// HandleFailure aborts if the request was refused and certainly had no effect. After a timeout, or
// after a WAITING reply, the participant may have committed, so the outcome is unknown.
func (o *onePhase) HandleFailure(
	c *Coordinator, p *txn.Participant, m msg.Message, reason msg.Reason, out *effect.List,
) {
	_, withdraw := m.(*msg.Withdraw)
	switch {
	// The client has its reply already, or only a WITHDRAW was refused, which says nothing about
	// the request itself.
	case c.Phase != txn.Preparing, withdraw:
	// The request timed out (m is nil) and may have been accepted, or it has waited in a queue.
	case m == nil && !p.AllRefused(), p.HasWaited:
		o.reportUnknown(c, p, reason, out)
	default:
		p.Close(out)
		c.EndSnapshot(&out.Shared)
		c.SetReply(txn.Reply{Failure: reason, Aborted: true, Phases: c.Phases(), Votes: c.Votes()}, out)
		c.finish(out)
	}
}

// MayHaveCommitted is false only if every copy of the request was refused. A withdrawn request
// counts as committed too, so that it is never sent again.
func (o *onePhase) MayHaveCommitted(p *txn.Participant) bool {
	return !p.AllRefused() || p.HasWaited || o.withdraw.Code != msg.None
}

// reportUnknown reports an unknown outcome to the client (U1), and keeps querying the participant
// in the background.
func (o *onePhase) reportUnknown(
	c *Coordinator, p *txn.Participant, reason msg.Reason, out *effect.List,
) {
	p.Close(out)
	reported := msg.Reason{Code: msg.OutcomeUnknown, Node: reason.Node, Range: reason.Range}
	if mutant.Active(mutant.UnknownReportedAsAborted) {
		reported.Code = msg.Timeout
	}
	c.SetReply(txn.Reply{Failure: reported, Aborted: true, Phases: c.Phases(), Votes: c.Votes()}, out)
	c.Phase = txn.Resolving
	c.startRetransmitTimer(out)
}

// Abort withdraws the request. Only a ROLLBACK repeats a withdrawal; a deadlock or a lock-timeout
// does not.
func (o *onePhase) Abort(c *Coordinator, reason msg.Reason, out *effect.List) {
	if reason.Code != msg.RolledBack && o.withdraw.Code != msg.None {
		return
	}
	o.withdraw = reason
	o.Send(c, &c.Parts[0], out)
	c.Parts[0].MarkSent(out)
}

func (o *onePhase) AppendProtocolState(c *Coordinator, b []byte) []byte {
	if c.Phase != txn.Preparing {
		return b // the client has its reply, so the reason no longer matters
	}
	return codec.AppendBool(msg.AppendReason(b, o.withdraw), c.Parts[0].HasWaited)
}

func (o *onePhase) DecodeProtocolState(c *Coordinator, d *codec.Decoder) {
	if len(c.Parts) != 1 {
		d.Fail(errState)
	} else if c.Phase == txn.Preparing {
		o.withdraw = msg.DecodeReason(d)
		c.Parts[0].HasWaited = d.Bool()
	}
}
