package txn

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/msg"
	"conclave/engine/view"
)

// The kinds of timers. Another package numbers its own from FirstFreeTimer.
const (
	TimerVote   uint8 = iota + 1 // a request timed out; the argument identifies the request
	TimerResend                  // a request is due to be resent (P5); same argument
	TimerLock                    // the lock-timeout expired (L8)
	FirstFreeTimer
)

// statementArg is the timer argument of the statement's request. A participant's request is
// identified by its range ID, which is never 0.
const statementArg = 0

// Request tracks a message that expects a reply. It is sent either for the client's current
// statement or, from COMMIT on, to a participant.
type Request struct {
	Addr        base.Addr
	Pending     bool         // sent, and no final reply has arrived
	HasWaited   bool         // the participant has answered WAITING at some time
	voteTimer   effect.Timer // runs for vote-timeout
	resendTimer effect.Timer // runs until the next resend (P5)
	waitID      uint64       // the number of the current wait, or 0 if not waiting
	reported    *Wait        // the wait last reported to the client, or nil
	Attempts
}

// Participant is the coordinator's view of one participant, from COMMIT on.
type Participant struct {
	Request
	Batch    msg.Batch
	Vote     VoteValue
	Answered bool // it has replied in the current round

	wasReadOnly bool // isReadOnly at the time of encoding, which omits the batch after the reply
}

// isReadOnly reports whether p is known to have no writes. A recovered participant has an empty
// batch, which says nothing.
func (p *Participant) isReadOnly() bool {
	b := &p.Batch
	hasOnlyReads := len(b.Writes) == 0 && (len(b.Locks) > 0 || len(b.Reads) > 0)
	return hasOnlyReads || p.wasReadOnly
}

// IsEmpty reports whether splits have moved all keys of p's batch to other participants (see
// Replan).
func (p *Participant) IsEmpty() bool {
	b := &p.Batch
	return len(b.Writes) == 0 && len(b.Locks) == 0 && len(b.Reads) == 0
}

// VoteValue is how a participant has voted.
type VoteValue uint8

// The vote values. VoteNone means that no vote has arrived.
const (
	VoteNone VoteValue = iota
	VoteYes
	VoteNo
)

// String returns the vote as it is reported to the client.
func (v VoteValue) String() string {
	return [...]string{view.VoteNone, view.VoteYes, view.VoteNo}[v]
}

// Vote is one participant's vote in a Reply.
type Vote struct {
	Range    base.RangeID
	Value    VoteValue
	ReadOnly bool // the participant had locks or reads, and no writes
}

// Votes returns the participants' votes in key order.
func (t *Txn) Votes() []Vote {
	votes := t.voteStorage()
	if len(t.Parts) <= cap(votes) {
		votes = votes[:len(t.Parts)]
	} else {
		votes = make([]Vote, len(t.Parts))
	}
	for i := range votes {
		p := &t.Parts[i]
		votes[i] = Vote{Range: p.Addr.Range, Value: p.Vote, ReadOnly: p.isReadOnly()}
	}
	return votes
}

// StartRound starts a round in which every participant must reply.
func (t *Txn) StartRound() {
	t.unanswered = len(t.Parts)
	for i := range t.Parts {
		t.Parts[i].Answered = false
	}
}

// MarkAnswered records p's reply, and reports whether it was the last of the round.
func (t *Txn) MarkAnswered(p *Participant) (last bool) {
	p.Answered = true
	t.unanswered--
	return t.unanswered == 0
}

// NumUnanswered returns the number of participants that have not replied in this round.
func (t *Txn) NumUnanswered() int { return t.unanswered }

// Unanswered returns the ranges that have not replied in this round, with a vote, a one-phase
// result or an acknowledgement.
func (t *Txn) Unanswered() (list []base.RangeID) {
	for i := range t.Parts {
		if p := &t.Parts[i]; !p.Answered && t.Phase != Ended {
			list = append(list, p.Addr.Range)
		}
	}
	return list
}

// FindPart returns the participant for a range, at any epoch, or nil.
func (t *Txn) FindPart(r base.RangeID) *Participant {
	parts := t.Parts
	for i := range parts {
		if p := &parts[i]; p.Addr.Range == r {
			return p
		}
	}
	return nil
}

// IsWaiting reports whether the request is blocked by another transaction.
func (r *Request) IsWaiting() bool { return r.Pending && r.waitID != 0 }

// timerArg returns the timer argument that identifies the participant's request.
func (p *Participant) timerArg() uint64 { return uint64(p.Addr.Range) }

// MarkSent marks the request as pending and starts its timeout. The timer goes to out as an effect,
// which the node performs.
func (p *Participant) MarkSent(out *effect.List) { p.markSent(p.timerArg(), out) }

func (r *Request) markSent(arg uint64, out *effect.List) {
	r.Pending = true
	out.SetTimer(&r.voteTimer, TimerVote, arg, out.Settings.VoteTimeout, effect.Foreground)
	if out.Settings.Replicated { // resend until a leader replies (Q9)
		r.terms = 0
		r.scheduleResend(arg, out)
	}
}

// restartTimers restarts the timeout and the resend timer after a WAITING reply (rule P5 in
// protocol.md).
func (r *Request) restartTimers(arg uint64, out *effect.List) {
	out.SetTimer(&r.voteTimer, TimerVote, arg, out.Settings.QueuedTimeout(), effect.Foreground)
	r.scheduleResend(arg, out)
}

// MarkResent schedules the next resend. The timeout is not restarted, so a participant that ignores
// resends still times out.
func (p *Participant) MarkResent(out *effect.List) { p.scheduleResend(p.timerArg(), out) }

func (r *Request) scheduleResend(arg uint64, out *effect.List) {
	out.SetTimer(&r.resendTimer, TimerResend, arg, out.Settings.Inquiry, effect.Background)
}

// Close stops the request's timers, because the final reply has arrived or is no longer needed.
func (r *Request) Close(out *effect.List) {
	r.Pending, r.waitID = false, 0
	out.StopTimer(&r.voteTimer)
	out.StopTimer(&r.resendTimer)
}

// TimerFired marks a timer as expired. It returns the timer's request and that request's
// participant, which is nil for the statement's request.
func (t *Txn) TimerFired(kind uint8, arg uint64) (r *Request, p *Participant) {
	r = &t.statement.Request
	if arg != statementArg {
		p = t.FindPart(base.RangeID(arg))
		r = &p.Request
	}
	if kind == TimerVote {
		r.voteTimer.Running = false
	} else {
		r.resendTimer.Running = false
	}
	return r, p
}

// StatementRange returns the range of the latest request of a statement, or 0.
func (t *Txn) StatementRange() base.RangeID { return t.statement.Addr.Range }

// AwaitedRange returns the range whose reply the timer with this argument waits for.
func (t *Txn) AwaitedRange(arg uint64) base.RangeID {
	if arg == statementArg {
		return t.statement.Addr.Range
	}
	return base.RangeID(arg)
}
