package sequence

import (
	"cmp"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/util/draw/cells"
)

// Effect is what an event means for the outcome of its transaction or election.
type Effect uint8

// The effects.
const (
	Neutral   Effect = iota // a step that decides nothing, such as a request
	Routine                 // bookkeeping, such as a heartbeat or the allocation of a timestamp
	Success                 // a yes vote, a commit, an election that is won
	Undecided               // a node waits or asks, or answers that it does not know
	Failure                 // a no vote, an abort, a timeout, a crash
)

// Tones has the tone of each effect. Only tests change it.
var Tones = [...]cells.Tone{
	Neutral: cells.Plain, Routine: cells.Dim, Success: cells.Good, Undecided: cells.Doubt, Failure: cells.Bad,
}

// Tone returns the colour in which an event with this effect is drawn.
func (e Effect) Tone() cells.Tone { return Tones[e] }

// MessageEffect returns the effect of the message of a trace event, if it arrives.
func MessageEffect(v *engine.TraceView) Effect {
	status := v.Status()
	switch v.MessageType() {
	case view.MsgCommit:
		return Success
	case view.MsgAbort:
		return Failure
	case view.MsgVote, view.MsgOnePhaseReply:
		return cmp.Or(verdicts[status], Failure)
	case view.MsgOutcome, view.MsgStateReply:
		return cmp.Or(verdicts[status], Undecided)
	case view.MsgDecideReply, view.MsgRequestVoteReply:
		return verdicts[status]
	case view.MsgPreVoteReply, view.MsgPrecommitAck: // only a rejection settles anything
		if verdicts[status] == Failure {
			return Failure
		}
	case view.MsgInquire, view.MsgAskPeer, view.MsgStateRequest, view.MsgWaiting, view.MsgWithdraw,
		view.MsgPreVote, view.MsgRequestVote:
		return Undecided
	case view.MsgHeartbeat:
		return Routine
	}
	return Neutral
}

// verdicts has the effects of the votes and outcomes that a message or a result may report.
var verdicts = map[string]Effect{
	view.VoteYes: Success, view.StatusCommitted: Success, view.VoteNo: Failure, view.StatusAborted: Failure,
}

var replyEffects = map[string]Effect{
	view.ReplyCommitted: Success, view.ReplyAborted: Failure, view.ReplyError: Failure, view.ReplyUnknown: Undecided,
}

// EffectOf returns the effect of any trace event.
func EffectOf(v *engine.TraceView) Effect {
	switch v.EventKind() {
	case engine.TraceSend, engine.TraceDeliver:
		return MessageEffect(v)
	case engine.TraceReply:
		return replyEffects[v.ReplyType()]
	case engine.TraceAppend, engine.TraceRecover, engine.TraceSubmit:
		return Neutral
	case engine.TraceBlocked, engine.TraceWait, engine.TraceTimeout, engine.TraceResolved:
		return Undecided
	case engine.TraceRefused, engine.TraceLost, engine.TraceCrash, engine.TraceDeadlock,
		engine.TraceTornTail, engine.TraceSyncFailed, engine.TraceDied, engine.TraceWounded:
		return Failure
	}
	return Routine
}
