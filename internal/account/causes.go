package account

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/engineapi/enginehook"
	"conclave/internal/protocol"
	"conclave/internal/text/phrase"
)

// This file has, for each kind of event, the rule that finds its direct causes.

// causesOf returns the direct causes of an event, the most decisive first. Some may be nil.
func (h *history) causesOf(e *event) []*event {
	if e.hasCauses {
		return e.causes
	}
	e.causes = h.findCauses(e)
	e.hasCauses = true
	return e.causes
}

func (h *history) findCauses(e *event) []*event {
	switch e.kind {
	case kindSend:
		return h.causesOfSend(e.msg)
	case kindDelivery, kindDuplicate:
		return []*event{e.msg.sent}
	case kindFailure:
		if e.msg.isRaft || e.msg.isInquiryOrAnswer() { // these are repeated anyway
			return []*event{e.fault.event}
		}
		return []*event{e.fault.event, e.msg.sent}
	case kindRefusal:
		return []*event{e.msg.failure}
	case kindRecord:
		return h.causesOfRecord(e.rec)
	case kindRepair, kindNewLeader:
		if e.fault != nil {
			return []*event{e.fault.event}
		}
		onlyRaft := func(*message) bool { return false }
		return h.obstacles(e.Says.Who, 0, e.Seq, onlyRaft)
	case kindNoQuorum:
		var causes []*event
		for _, f := range e.quorumFaults {
			causes = append(causes, f.event)
		}
		return causes
	case kindOther:
		return h.causesOfOther(e)
	}
	return nil
}

func (h *history) causesOfOther(e *event) []*event {
	switch e.What {
	case engine.TraceReply:
		return h.causesOfFailure(e, e.Says.Why)
	case engine.TraceTimeout:
		if request := h.unansweredRequest(e); request != nil {
			return append(h.whyUnanswered(request, e.Seq), request.first().sent)
		}
	case engine.TraceDeadlock:
		return append(h.otherWaits(e), h.last(e.Seq, (*event).isWait))
	case engine.TraceDied:
		return []*event{h.last(e.Seq, (*event).isWait)}
	case engine.TraceLeaseExpired:
		for _, rng := range h.node(e.Node).ranges {
			if found := h.obstacles(rng, 0, e.Seq, (*message).isInquiryOrAnswer); found != nil {
				return found
			}
		}
	case engine.TracePoint: // a participant becomes the backup coordinator
		return []*event{h.lastInquiry(e.Node, view.MsgInquire, e.Seq)}
	case engine.TraceBlocked:
		var causes []*event
		for _, m := range h.roundBefore(e) {
			if failure := m.failureBefore(e.Seq); failure != nil && failure.fault.kind != faultDrop {
				causes = append(causes, failure.fault.event)
			} else {
				causes = append(causes, failure)
			}
		}
		return causes
	}
	return nil
}

// otherWaits returns the waits of the other transactions in a deadlock, if its cycle is short.
func (h *history) otherWaits(deadlock *event) (waits []*event) {
	cycle := strings.Fields(deadlock.Says.Who)
	if h.cluster == nil || len(cycle) > maxNames {
		return nil
	}
	slices.Sort(cycle)
	for _, name := range slices.Compact(cycle) {
		txn, _ := phrase.ParseTxn(name)
		if txn == h.txn {
			continue
		}
		for _, v := range slices.Backward(enginehook.Engine.TxnEvents(h.cluster, txn)) {
			if v.Txn == txn && v.What == engine.TraceWait && v.Seq < deadlock.Seq {
				waits = append(waits, &event{TraceView: &v})
				break
			}
		}
	}
	return waits
}

// lastInquiry returns a node's latest send of a kind before a sequence number, or nil.
func (h *history) lastInquiry(node, kind string, before uint64) *event {
	return h.last(before, func(e *event) bool { return e.kind == kindSend && e.Node == node && e.msg.is(kind) })
}

// roundBefore returns the messages of the round of inquiries that ends with an event of a participant:
// its latest INQUIRE, its latest question to each peer, and their answers.
func (h *history) roundBefore(e *event) (round []*message) {
	seen := map[route]bool{}
	for _, m := range slices.Backward(h.messages) {
		isQuestion := m.isInquiry() || m.is(view.MsgStateRequest)
		isOwnEarlier := m.from.node == e.Node && m.sent.Seq <= e.Seq
		if !isQuestion || !isOwnEarlier || seen[m.route()] {
			continue
		}
		seen[m.route()] = true
		round = append(round, m)
		if m.reply != nil && m.reply.sent.Seq < e.Seq {
			round = append(round, m.reply)
		}
		if m.is(view.MsgInquire) {
			break
		}
	}
	return round
}

// causesOfFailure returns what made the coordinator abort, or report an error, at an event. This is the failure
// of a statement, not of a message. reason is what the client was told, or "" if it has no reply yet.
func (h *history) causesOfFailure(e *event, reason string) []*event {
	switch reason {
	case reasonCoordinatorLost:
		if crash := h.coordinatorCrashBefore(e.Seq); crash != nil {
			return []*event{crash.event}
		}
	case reasonLocked, reasonLockTimeout:
		return []*event{h.last(e.Seq, (*event).isWait)}
	case reasonRolledBack:
		isCause := func(other *event) bool { return other.isRollback() || other.isErrorOfAutocommit(e) }
		return []*event{h.last(e.Seq, isCause)}
	}
	var since uint64 // the beginning of the statement
	if statement := h.last(e.Seq, func(e *event) bool { return e.What == engine.TraceSubmit }); statement != nil {
		since = statement.Seq
	}
	if restart := h.coordinatorRestartBefore(e.Seq); restart != nil && restart.Seq > since {
		return []*event{restart}
	}
	// The search ends at the latest input that can cause the failure, or at the beginning of the statement.
	cause := h.last(e.Seq, func(input *event) bool { return input.Seq <= since || h.canCauseFailure(input, reason) })
	if cause != nil && h.canCauseFailure(cause, reason) {
		return []*event{cause}
	}
	if reason == view.ReasonLockLost {
		return h.lockLosses(e.Seq)
	}
	return nil
}

// coordinatorRestartBefore returns the restart after the latest crash in which the coordinator lost the
// transaction, if that restart precedes a sequence number. Otherwise it returns nil.
func (h *history) coordinatorRestartBefore(seq uint64) *event {
	crash := h.coordinator.crash
	if crash == nil || crash.end == nil || crash.end.Seq >= seq {
		return nil
	}
	return crash.end
}

func (e *event) isWait() bool { return e.What == engine.TraceWait }

func (e *event) isRollback() bool { return e.What == engine.TraceSubmit && e.Word == "ROLLBACK" }

// isErrorOfAutocommit reports whether the event is the error for which an autocommit statement was rolled
// back at another event.
func (e *event) isErrorOfAutocommit(rollback *event) bool {
	return e.What == engine.TraceReply && e.Word == view.ReplyError && e.Seq+1 == rollback.Seq
}

// canCauseFailure reports whether an input of the coordinator can make it fail for a reason. If reason is
// "", any failure matches.
func (h *history) canCauseFailure(input *event, reason string) bool {
	if input.Node != h.coordinator.node {
		return false
	}
	// These reasons do not say which kind of input has led to them.
	matchesAnyInput := reason == "" || reason == reasonUnknown || reason == reasonNoTimestamp
	switch {
	case input.kind == kindDelivery:
		isSameReason := input.Says.Why == reason || input.Says.Why == "" || input.Says.Why == view.ReasonWithdrawn
		isWithdrawal := input.msg.request.is(view.MsgWithdraw) && input.Says.Why == view.ReasonWithdrawn
		isRejected := input.msg.isRejection() && !isWithdrawal
		return isRejected && (matchesAnyInput || isSameReason)
	case input.isRollback():
		return reason == ""
	case input.kind == kindRefusal:
		isNeeded := input.msg.expectsReply() || input.msg.is(view.MsgLookup)
		matchesReason := matchesAnyInput || reason == reasonRefused
		return input.msg.isFromCoordinator() && isNeeded && matchesReason
	case input.What == engine.TraceTimeout:
		return matchesAnyInput || reason == reasonTimeout
	case input.What == engine.TraceDeadlock, input.What == engine.TraceDied, input.What == engine.TraceWounded:
		return matchesAnyInput || reason == reasonDeadlock
	}
	return false
}

// lockLosses returns the events that took the transaction's locks before a sequence number.
func (h *history) lockLosses(before uint64) (losses []*event) {
	for _, p := range h.participants {
		if p.lockLoss != nil && p.lockLoss.Seq < before {
			losses = append(losses, p.lockLoss)
		}
	}
	return losses
}

func (h *history) causesOfSend(m *message) []*event {
	switch {
	case m.isRaft:
		return nil
	case m.is(view.MsgInquire):
		return h.whyUninformed(h.participant(m.from.rng), m.sent.Seq)
	case m.is(view.MsgAskPeer) && h.protocol == protocol.Percolator:
		return h.whyUninformed(h.participant(m.from.rng), m.sent.Seq)
	case m.is(view.MsgAskPeer):
		return []*event{h.lastInquiry(m.from.node, view.MsgInquire, m.sent.Seq)}
	case m.is(view.MsgWithdraw):
		return h.causesOfFailure(m.first().sent, "")
	case m.is(view.MsgAbort) && m.sent == h.coordinator.abort:
		return h.causesOfFailure(m.sent, h.coordinator.abortReason)
	case m.is(view.MsgAbort):
		return []*event{h.coordinator.abort}
	case m.is(view.MsgDecide) && m.previous == nil, m.is(view.MsgPrecommit) && m.isFromCoordinator():
		return h.repliesBefore(m.sent)
	case m.request != nil || m.is(view.MsgOutcome):
		return h.causesOfReply(m)
	}
	return nil
}

// causesOfReply returns the request that a reply answers, and the event that determined the answer.
func (h *history) causesOfReply(m *message) (causes []*event) {
	if m.sent.Says.Why == view.ReasonLockLost {
		causes = h.lockLosses(m.sent.Seq)
	}
	if p := h.byRange[m.from.rng]; p != nil && (m.carriesOutcome() || m.isRejection()) {
		for _, learned := range slices.Backward(p.learnings) {
			if learned.Seq < m.sent.Seq {
				causes = append(causes, learned)
				break
			}
		}
	}
	if m.isFromCoordinator() && m.is(view.MsgOutcome) {
		if abort := h.coordinator.abort; abort != nil && abort.Seq < m.sent.Seq {
			causes = append(causes, abort)
		} else if restart := h.coordinatorRestartBefore(m.sent.Seq); restart != nil {
			causes = append(causes, restart)
		}
	}
	if m.request != nil {
		causes = append(causes, m.request.delivered)
	}
	return causes
}

// repliesBefore returns what let the coordinator go on at an event: from each participant the vote that
// arrived, and the timeouts or refusals with which it skipped a participant under three-phase commit.
func (h *history) repliesBefore(e *event) (causes []*event) {
	counted := map[route]bool{}
	for _, m := range h.messages {
		isCounted := m.is(view.MsgVote, view.MsgPrecommitAck) && m.delivered != nil && m.delivered.Seq < e.Seq
		if isCounted && !counted[m.route()] {
			counted[m.route()] = true
			causes = append(causes, m.delivered)
		}
	}
	if input := e.trigger; input != nil && h.protocol == protocol.ThreePhase && h.canCauseFailure(input, "") {
		causes = append(causes, input)
	}
	return causes
}

func (h *history) causesOfRecord(r *record) []*event {
	switch {
	case r.isHeuristic || r.Word == view.RecordEnd || r.Word == view.RecordPreparing:
		return nil
	case r.event == h.coordinator.abort:
		return h.causesOfFailure(r.event, h.coordinator.abortReason)
	case r.by.rng == "": // another record of the coordinator
		return h.repliesBefore(r.event)
	case r.backup != nil:
		return append([]*event{r.backup}, h.whyPrecommitUnseen(r)...)
	case r.isAnchorTimeout():
		return []*event{h.lastInquiry(r.Node, view.MsgInquire, r.Seq)}
	}
	causes := []*event{r.input}
	if r.Word == view.RecordAborted && r.input.isPeerInquiry() {
		causes = append(h.whyUnprepared(h.participant(r.by.rng), r.Seq), causes...)
		causes = append(causes, h.last(r.input.msg.sent.Seq, func(e *event) bool {
			return e.What == engine.TraceLockExpired && e.Node == r.input.msg.from.node
		}))
	}
	return causes
}

// whyUnprepared returns why a participant had not voted yes by a sequence number: its no vote, or the
// obstacles to its PREPARE. It returns nil if it was not asked, or has prepared.
func (h *history) whyUnprepared(p *participant, until uint64) []*event {
	hasPrepared := p.prepared != nil && !p.prepared.isLost && p.prepared.Seq < until
	switch {
	case p.request == nil || hasPrepared:
		return nil
	case p.request.reply != nil && p.request.reply.isRejection() && p.request.reply.sent.Seq < until:
		return []*event{p.request.reply.sent}
	}
	return h.whyUnanswered(p.request, until)
}

func (e *event) isArrival() bool { return e.kind == kindDelivery || e.kind == kindDuplicate }

// isPeerInquiry reports whether the event is the arrival of a peer's inquiry. e may be nil.
func (e *event) isPeerInquiry() bool {
	return e != nil && e.isArrival() && e.msg.is(view.MsgAskPeer, view.MsgStateRequest)
}
