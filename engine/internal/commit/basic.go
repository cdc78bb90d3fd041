package commit

import (
	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/txn"
	"conclave/engine/internal/wal"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// basic is two-phase commit as the textbooks first teach it (Silberschatz, Korth and Sudarshan, 6th
// edition, §19.4.1). It differs from twoPhase in that it logs the participants first, and that it
// logs, resends and ends an abort like a commit. It also runs presumed nothing, which has no
// PREPARING, and in which even a participant that has voted no acknowledges ABORT (C17).
//
//	● PREPARING   PREPARE ▸  ◂ VOTE  ┬  ● COMMIT   COMMIT ▸  ◂ ACK   END
//	                                 └  ● ABORT    ABORT ▸   ◂ ACK   END
//
// The decision to abort passes through the phases txn.Deciding and txn.Notifying, as a commit does.
//
// The methods do no I/O: they add effects to out. out.Point adds a crash point, at which a crash
// can be injected. C11 to C17 are rules in docs/internals/protocol.md.
type basic struct {
	twoPhase
	stage basicStage
	// reason is what the client is told when ABORT is durable. It is zero afterwards, and after a
	// crash, when there is no client.
	reason msg.Reason
}

// basicStage is the progress of a transaction under basic two-phase commit.
type basicStage uint8

const (
	asTwoPhase          basicStage = iota // the votes or a commit, which twoPhase handles
	loggingParticipants                   // PREPARING is appended
	recoveredUndecided                    // recovery found PREPARING and no decision
	abortDecided                          // ABORT is appended
)

func newBasic(*Coordinator) Protocol { return &basic{} }

// isInBasicStage reports whether c commits by the basic protocol, and is in the given stage.
func (c *Coordinator) isInBasicStage(stage basicStage) bool {
	return variants[c.variant].AcknowledgesAbort && c.protocol.(*basic).stage == stage
}

// IsLoggingParticipants reports whether the coordinator waits for the sync of PREPARING.
func (c *Coordinator) IsLoggingParticipants() bool { return c.isInBasicStage(loggingParticipants) }

// IsAborting reports whether the coordinator has appended ABORT (rule C13 in protocol.md).
func (c *Coordinator) IsAborting() bool { return c.isInBasicStage(abortDecided) }

func (b *basic) PhaseName() string {
	switch b.stage {
	case loggingParticipants:
		return view.PhaseLoggingParticipants
	case recoveredUndecided:
		return view.PhaseLoggingAbort
	}
	return b.twoPhase.PhaseName()
}

// SendRequests appends PREPARING, and Advance sends PREPARE when that is durable (C11). If a split
// adds a participant, the record is written again.
func (b *basic) SendRequests(c *Coordinator, out *effect.List) {
	if !variants[c.variant].LogsParticipants {
		b.twoPhase.SendRequests(c, out)
		return
	}
	if b.mutantPreparesEarly(c, out) {
		return
	}
	b.stage = loggingParticipants
	out.AppendDecision(c.BasicRecord())
}

// Advance runs after the last vote, and after each record has become durable.
func (b *basic) Advance(c *Coordinator, out *effect.List) {
	switch b.stage {
	case loggingParticipants:
		b.stage = asTwoPhase
		out.Point(crashpoint.PrepareSend, c.ID)
		b.twoPhase.SendRequests(c, out)
	case abortDecided:
		b.announceAbort(c, out)
	default:
		b.twoPhase.Advance(c, out)
	}
}

// Abort stops waiting for the votes or the commit timestamp, and appends ABORT (C13).
func (b *basic) Abort(c *Coordinator, reason msg.Reason, out *effect.List) {
	for i := range c.Parts {
		c.Parts[i].Close(out)
	}
	if c.AwaitsTimestamp() {
		c.CloseTimestampRequest(out)
	}
	out.StopTimer(&c.retransmitTimer) // it times a commit wait
	c.EndSnapshot(&out.Shared)
	c.record.CommitTS = 0
	b.reason = reason
	out.Point(crashpoint.AbortSend, c.ID)
	b.appendAbort(c, out)
}

// appendAbort appends the decision. Advance is called when the record is durable.
func (b *basic) appendAbort(c *Coordinator, out *effect.List) {
	b.stage = abortDecided
	c.Phase = txn.Deciding
	if mutant.Active(mutant.AbortNotLogged) {
		b.announceAbort(c, out)
		return
	}
	out.AppendDecision(c.BasicRecord())
	out.Point(crashpoint.DecisionAppended, c.ID)
}

// awaitsAbortAck reports whether p is to acknowledge ABORT. One that has voted no is not prepared,
// so only presumed nothing waits for it (C14, C17).
func (c *Coordinator) awaitsAbortAck(p *txn.Participant) bool {
	return p.Vote != txn.VoteNo || variants[c.variant].ForcesNoVote
}

// announceAbort replies to the client and sends ABORT to every participant.
func (b *basic) announceAbort(c *Coordinator, out *effect.List) {
	c.Phase = txn.Notifying
	out.Point(crashpoint.DecisionLogged, c.ID)
	if b.reason.Code != msg.None {
		c.SetReply(c.AbortReply(), out)
		b.reason = msg.Reason{}
		out.Point(crashpoint.ClientTold, c.ID)
	}
	c.StartRound()
	for i := range c.Parts {
		p := &c.Parts[i]
		if !c.awaitsAbortAck(p) {
			c.MarkAnswered(p)
		}
		b.Send(c, p, out)
		out.Point(crashpoint.AbortSent, c.ID)
		if i == 0 {
			out.Point(crashpoint.DecisionSentFirst, c.ID)
		}
	}
	out.Point(crashpoint.DecisionSent, c.ID)
	c.ReleaseLocks(out)
	if c.NumUnanswered() == 0 || mutant.Active(mutant.AbortEndsWithoutAcks) {
		b.endAbort(c, out)
		return
	}
	c.startRetransmitTimer(out)
}

// AbortReply returns the reply that the client gets when ABORT is durable. IsAborting must be true.
func (c *Coordinator) AbortReply() txn.Reply {
	reason := c.protocol.(*basic).reason
	return txn.Reply{Failure: reason, Aborted: true, Phases: c.Phases(), Votes: c.Votes()}
}

// Send sends PREPARE before the decision, and COMMIT or ABORT after it.
func (b *basic) Send(c *Coordinator, p *txn.Participant, out *effect.List) {
	if b.stage != abortDecided {
		b.twoPhase.Send(c, p, out)
		return
	}
	m := &msg.Abort{Start: c.Start, NeedsAck: c.awaitsAbortAck(p)}
	m.Header = c.Head(p.Addr)
	out.Send(m)
}

func (b *basic) HandleReply(c *Coordinator, p *txn.Participant, m msg.Message, out *effect.List) {
	switch m := m.(type) {
	case *msg.Vote:
		if p.Pending && !m.Yes && !c.collectsAllVotes(out) {
			p.Vote = txn.VoteNo
			b.Abort(c, m.Reason, out)
			return
		}
	case *msg.Ack:
		if b.stage == abortDecided {
			isAwaited := c.Phase == txn.Notifying && !p.Answered
			if isAwaited && c.MarkAnswered(p) { // it was the last ACK
				b.endAbort(c, out)
			}
			return
		}
	}
	b.twoPhase.HandleReply(c, p, m, out)
}

// endAbort appends END and forgets the transaction (C14).
func (b *basic) endAbort(c *Coordinator, out *effect.List) {
	out.Point(crashpoint.AcksIn, c.ID)
	out.AppendDecision(&wal.AbortEnd{Txn: c.ID})
	c.finish(out)
}

// Irrevocable is true for a recovered transaction, which has no client and no open snapshot.
func (b *basic) Irrevocable() bool { return b.stage == recoveredUndecided }

// BasicRecord returns the PREPARING or ABORT record that describes the coordinator's state, and
// that a checkpoint must keep (C15). It is nil under another protocol, and after COMMIT or END.
func (c *Coordinator) BasicRecord() wal.Record {
	if !variants[c.variant].AcknowledgesAbort || c.Phase == txn.Ended {
		return nil
	}
	preparing := wal.Preparing{Txn: c.ID, StartTS: c.Start, Participants: c.Addrs}
	switch {
	case c.IsAborting():
		return &wal.Abort{Preparing: preparing}
	case c.IsDecided(), !variants[c.variant].LogsParticipants:
		return nil
	}
	return &preparing
}

// RecoverBasic initializes c, which must be zero, from a PREPARING or ABORT record that is the
// transaction's last in the log. Resend then aborts the transaction, or resends ABORT (C15).
// From there on, presumed nothing is the same as basic, because the votes are not known.
func (c *Coordinator) RecoverBasic(rec wal.Record, node base.NodeID) {
	c.Protocol = protocol.Basic
	c.setVariant(protocol.Basic)
	b := c.protocol.(*basic)
	switch rec := rec.(type) {
	case *wal.Preparing:
		c.Txn.Recover(rec.Txn, node, rec.StartTS, rec.Participants)
		c.Phase = txn.Preparing
		b.stage = recoveredUndecided
	case *wal.Abort:
		c.Txn.Recover(rec.Txn, node, rec.StartTS, rec.Participants)
		b.stage = abortDecided
	}
	for i := range c.Parts {
		c.Parts[i].Vote = txn.VoteNone // the votes were not logged
	}
}

// abortIfRecoveredUndecided decides a transaction for which recovery found only PREPARING (C15).
func (c *Coordinator) abortIfRecoveredUndecided(out *effect.List) {
	if c.isInBasicStage(recoveredUndecided) {
		c.protocol.(*basic).appendAbort(c, out)
	}
}

func (b *basic) AppendProtocolState(_ *Coordinator, state []byte) []byte {
	return msg.AppendReason(append(state, byte(b.stage)), b.reason)
}

func (b *basic) DecodeProtocolState(_ *Coordinator, d *codec.Decoder) {
	b.stage = basicStage(d.Byte())
	b.reason = msg.DecodeReason(d)
	if b.stage > abortDecided {
		d.Fail(errState)
	}
}
