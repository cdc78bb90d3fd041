package sequence

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/util/text/kvtext"
	"conclave/util/text/phrase"
)

// This file collects the requests and results between the client and the coordinator.

// clientState is what the diagram has shown of the client's requests.
type clientState struct {
	hasCommitRequest bool
	isPreparedByName bool   // with PREPARE TRANSACTION, after which the client decides the outcome
	lastReceived     *Event // by the coordinator, since its last reply to the client
}

// onSubmit adds the client's requests for a transaction that is prepared by name. For other requests, the
// reply and the resulting messages show enough.
func (col *collector) onSubmit(v *engine.TraceView) {
	col.isPreparedByName = col.isPreparedByName || v.Statement() == "PREPARE"
	if col.isPreparedByName {
		col.addRequest(v, v.Statement())
	}
}

// beginCommit adds the client's COMMIT before the coordinator's first action, unless it is drawn.
func (col *collector) beginCommit(v *engine.TraceView) {
	if !col.hasCommitRequest && !col.isPreparedByName {
		col.hasCommitRequest = true
		col.addRequest(v, "COMMIT")
	}
}

// addRequest adds a request of the client.
func (col *collector) addRequest(v *engine.TraceView, keyword string) {
	e := col.mark(v, Message, Neutral, keyword)
	e.From = Client
	e.To = v.Node
	if keyword == "ROLLBACK" {
		e.Subject = SubjectRollback
	}
}

// onReply adds the result that the client receives.
func (col *collector) onReply(v *engine.TraceView) {
	text := v.Detail
	switch v.ReplyType() {
	case view.ReplyValue:
		col.addReply(v, Neutral, kvtext.Escape(text))
	case view.ReplyCommitted:
		col.addReply(v, Success, text, "committed")
	case view.ReplyUnknown:
		col.addReply(v, Undecided, text, "unknown")
	case view.ReplyRolledBack:
		if !col.isPreparedByName {
			col.addRequest(v, "ROLLBACK")
		}
		col.addReply(v, Neutral, text)
	case view.ReplyAborted:
		col.onAborted(v)
	case view.ReplyError:
		col.addReply(v, Failure, "error: "+text, text, "error")
	default: // a statement that sent no message is not drawn
		switch {
		case col.lastReceived == nil:
		case col.lastReceived.Status == view.StatusNoValue:
			col.addReply(v, Neutral, "no value")
		default:
			col.addReply(v, Neutral, kvtext.Escape(text))
		}
	}
	col.lastReceived = nil
}

// onAborted adds an abort and its reason. In a one-phase commit the participant's own reply
// already shows the reason. The reason of a no vote may be too long for an arrow, so a note has it too.
func (col *collector) onAborted(v *engine.TraceView) {
	if v.Node == "" { // no node has sent the reply, so no lifeline can have the reason
		col.addReply(v, Failure, "aborted: "+v.Detail, v.Detail, "aborted")
		return
	}
	first := col.model.Coordinator.FirstRequest
	isOnePhase := first != nil && first.Msg.Is(view.MsgOnePhase)
	reason := kvtext.Escape(v.NoVoteReason())
	const shortWidth = 12 // of a reason that shares two rows between lifelines with its cause
	short := phrase.Cut(reason, shortWidth)
	switch {
	case reason != "" && isOnePhase:
		col.mark(v, Note, Failure, "refused: "+reason, "refused: "+short, "refused")
	case reason != "":
		cause := "aborts: " + col.abortCause(v)
		col.mark(v, Note, Failure, cause+" ("+reason+")", cause+" ("+short+")", cause, "aborts")
	case !isOnePhase:
		col.mark(v, Note, Failure, "aborts: "+col.abortCause(v), "aborts")
	}
	col.addReply(v, Failure, "aborted")
}

// abortCause returns the reason for an abort, in words that name the node if the trace's do not explain it.
func (col *collector) abortCause(reply *engine.TraceView) string {
	for _, e := range slices.Backward(col.model.Events) {
		switch {
		case e.Seq > reply.Seq || e.Node != reply.Node:
		case reply.Reason() == view.ReasonNodeDown && e.Type == txntrace.EventRefusal:
			return e.Msg.To.Node + " is down"
		case reply.Reason() == view.ReasonVotedNo && e.Type == txntrace.EventDelivery && e.Msg.IsRejection():
			return e.Msg.From.Node + " voted no"
		}
	}
	return reply.Detail
}

// addReply adds a result for the client.
func (col *collector) addReply(v *engine.TraceView, effect Effect, labels ...string) {
	e := col.mark(v, Message, effect, labels...)
	e.From = cmp.Or(v.Node, col.model.Coordinator.Node, Client)
	e.To = Client
	if v.Node == "" { // no node has sent it, for example because the coordinator has crashed
		e.Kind = LocalResult
		e.IsExternal = true
	}
}
