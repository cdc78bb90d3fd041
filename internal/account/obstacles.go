package account

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
)

// This file finds the causes of events that did not happen: why a reply or a decision did not arrive.

// obstacles returns the events that kept the messages of a range from getting through, among those that
// were sent between two sequence numbers. Each fault appears once. concerns selects among the messages
// other than Raft's. The failures of Raft's messages are returned only if there is no other obstacle.
func (h *history) obstacles(rng string, since, until uint64, concerns func(*message) bool) []*event {
	var found, ofRaft []*event
	for _, m := range h.messages {
		isInPeriod := m.sent.Seq >= since && m.sent.Seq < until
		if !isInPeriod || (m.to.rng != rng && m.from.rng != rng) {
			continue
		}
		failure := m.failureBefore(until)
		switch {
		case failure == nil:
		case m.isRaft && failure.fault.kind != faultCrash: // a crash matters only if it ends the quorum
			ofRaft = addFailure(ofRaft, failure)
		case !m.isRaft && concerns(m):
			found = addFailure(found, failure)
		}
	}
	for _, f := range h.faults {
		isOfRange := f.kind == faultCrash && slices.Contains(h.node(f.event.Node).ranges, rng)
		isInPeriod := f.event.Seq > since && f.event.Seq < until
		if isOfRange && f.hasEffect && isInPeriod {
			found = addFailure(found, f.event)
		}
	}
	if noQuorum := h.noQuorum(rng, until); noQuorum != nil {
		return append([]*event{noQuorum}, found...)
	}
	if len(found) == 0 {
		return ofRaft
	}
	return found
}

// addFailure appends the consequence of a fault, unless the list has one of that fault.
func addFailure(list []*event, e *event) []*event {
	if slices.ContainsFunc(list, func(other *event) bool { return other.fault == e.fault }) {
		return list
	}
	return append(list, e)
}

// failureBefore returns the event that the message had failed by a sequence number, or nil. A message
// on a delayed link counts as failed, whether it arrived by then or not.
func (m *message) failureBefore(until uint64) *event {
	switch {
	case m.failure != nil && m.failure.Seq < until:
		return m.failure
	case m.delay == nil:
		return nil
	case m.late == nil:
		m.late = &event{TraceView: m.sent.TraceView, kind: kindFailure, msg: m, fault: m.delay}
	}
	return m.late
}

// noQuorum returns the event that a range had no quorum just before a sequence number, or nil.
func (h *history) noQuorum(rng string, seq uint64) *event {
	faults := h.quorumFaults(rng, seq)
	if faults == nil {
		return nil
	}
	p := h.participant(rng)
	if p.noQuorum == nil || !slices.Equal(p.noQuorum.quorumFaults, faults) {
		// It follows the range's last request, and the last of the faults.
		v := &engine.TraceView{Range: rng}
		var unserved []*message
		if request := h.last(seq, func(e *event) bool { return e.kind == kindSend && e.msg.to.rng == rng }); request != nil {
			first := request.msg.first()
			unserved = []*message{first}
			v.Seq = first.sent.Seq
			v.Time = first.sent.Time
		}
		for _, f := range faults {
			if f.event.Seq > v.Seq {
				v.Seq = f.event.Seq
				v.Time = f.event.Time
			}
		}
		p.noQuorum = &event{TraceView: v, kind: kindNoQuorum, quorumFaults: faults, unserved: unserved}
	}
	return p.noQuorum
}

// whyUnanswered returns the obstacles to the coordinator's request, up to a sequence number.
func (h *history) whyUnanswered(request *message, until uint64) []*event {
	isRequestOrReply := func(m *message) bool {
		return m.kind == request.kind || m.request.is(request.kind) || m.is(view.MsgWrongRange)
	}
	found := h.obstacles(request.to.rng, request.first().sent.Seq, until, isRequestOrReply)
	if len(found) == 0 { // the request may have waited for a lock, and the notice of that was lost
		isNotice := func(m *message) bool { return m.is(view.MsgWaiting) }
		found = h.obstacles(request.to.rng, request.first().sent.Seq, until, isNotice)
	}
	if len(found) == 0 { // the request may have lacked a route
		isOfRoute := func(m *message) bool { return m.is(view.MsgLookup, view.MsgRoute) }
		return h.obstacles("", request.first().sent.Seq, until, isOfRoute)
	}
	return found
}

// isCoordinatorRequest reports whether the event is the send of a request for whose reply the coordinator
// waits.
func (e *event) isCoordinatorRequest() bool {
	return e.kind == kindSend && e.msg.isFromCoordinator() && e.msg.expectsReply()
}

// unansweredRequest returns the coordinator's request that a timeout ended, or nil.
func (h *history) unansweredRequest(timeout *event) *message {
	isUnanswered := func(e *event) bool {
		if !e.isCoordinatorRequest() {
			return false
		}
		// The search goes back from the timeout. It reaches the send only if it meets no reply.
		replyOrSend := h.last(timeout.Seq, func(other *event) bool {
			isReply := other.kind == kindDelivery && other.msg.request != nil
			return other.Seq <= e.Seq || (isReply && other.msg.request.first() == e.msg.first())
		})
		return replyOrSend.Seq <= e.Seq
	}
	e := h.last(timeout.Seq, func(e *event) bool { return e.Peer == timeout.Says.Who && isUnanswered(e) })
	if e == nil { // the range has a new leader, which has not been asked yet
		e = h.last(timeout.Seq, isUnanswered)
	}
	if e == nil {
		return nil
	}
	return e.msg
}

// whyUninformed returns the events that kept a prepared participant from learning the outcome, up to a
// sequence number.
func (h *history) whyUninformed(p *participant, until uint64) (found []*event) {
	if p.prepared == nil {
		return nil
	}
	hasSentOutcome := func(m *message) bool {
		isToParticipant := m.isFromCoordinator() && m.to.rng == p.rng
		return m.carriesOutcome() && isToParticipant && m.sent.Seq < until
	}
	isOutcomeSent := slices.ContainsFunc(h.messages, hasSentOutcome)
	if isOutcomeSent {
		found = h.obstacles(p.rng, p.prepared.Seq, until, (*message).carriesOutcome)
	}
	if crash := h.coordinatorCrashBefore(until); crash != nil {
		found = addFailure(found, crash.event)
	}
	if !isOutcomeSent && len(found) == 0 {
		found = h.whyUndecided(until)
	}
	// Its own inquiries may have failed too. The crashes of its peers follow below.
	for _, e := range h.obstacles(p.rng, p.prepared.Seq, until, (*message).isInquiryOrAnswer) {
		isOfPeer := e.kind != kindNoQuorum && e.fault.kind == faultCrash && e.fault.event.Node != p.node
		isOfRaft := e.kind == kindFailure && e.msg.isRaft
		if !isOfPeer && (!isOfRaft || len(found) == 0) {
			found = addFailure(found, e)
		}
	}
	for _, crash := range h.peerCrashes(until) {
		found = addFailure(found, crash)
	}
	if h.protocol.Describe().UsesAnchor && len(h.voters()) > 0 {
		if noQuorum := h.noQuorum(h.anchor().rng, until); noQuorum != nil && !slices.Contains(found, noQuorum) {
			found = append(found, noQuorum)
		}
	}
	return found
}

// peerCrashes returns, if the coordinator has abandoned the transaction, the crashes before a sequence
// number of the participants that are still down, and could otherwise tell their peers the outcome.
func (h *history) peerCrashes(until uint64) (crashes []*event) {
	if !h.isAbandoned() {
		return nil
	}
	for _, peer := range h.voters() {
		crash := h.node(peer.node).crash
		isDown := crash != nil && crash.event.Seq < until
		isAsked := !h.protocol.Describe().UsesAnchor || peer == h.anchor()
		couldAnswer := isAsked && !peer.isInDoubt()
		if isDown && couldAnswer && h.isOnlyReplica(peer) {
			crashes = append(crashes, crash.event)
		}
	}
	return crashes
}

// whyUndecided returns the obstacles to the coordinator's requests that have no reply by a sequence
// number.
func (h *history) whyUndecided(until uint64) (found []*event) {
	for _, p := range h.participants {
		e := h.last(until, func(e *event) bool {
			return e.isCoordinatorRequest() && e.msg.to.rng == p.rng
		})
		if e == nil {
			continue
		}
		if reply := e.msg.reply; reply != nil && reply.delivered != nil && reply.delivered.Seq < until {
			continue
		}
		obstacles := h.whyUnanswered(e.msg, until)
		if e.msg.is(view.MsgWithdraw) { // the request that it withdraws has failed first
			obstacles = append(h.whyUnanswered(p.request, until), obstacles...)
		}
		for _, obstacle := range obstacles {
			found = addFailure(found, obstacle)
		}
	}
	return found
}

// coordinatorCrashBefore returns the first crash in which the coordinator lost the transaction, if that
// precedes a sequence number.
func (h *history) coordinatorCrashBefore(until uint64) *fault {
	for _, f := range h.faults {
		isCoordinatorCrash := f.kind == faultCrash && f.event.Node == h.coordinator.node
		if isCoordinatorCrash && f.hasEffect && f.event.Seq < until {
			return f
		}
	}
	return nil
}

// anchor returns the participant that logs the decision where an anchor or a primary does. PREPARE lists
// it first.
func (h *history) anchor() *participant {
	return h.participant(firstField(h.coordinator.firstRequest.Payload.Participants))
}

// isOnlyReplica reports whether a participant's range is unavailable while its node is down.
func (h *history) isOnlyReplica(p *participant) bool { return len(h.replicasOf(p.rng)) < 2 }

// whyPrecommitUnseen returns, for a backup coordinator's abort, the faults that hid the PRECOMMITTED
// participants from it.
func (h *history) whyPrecommitUnseen(abort *record) (faults []*event) {
	if abort.isCommit() {
		return nil
	}
	for _, m := range h.roundBefore(abort.event) {
		failure := m.failureBefore(abort.Seq)
		isHidden := h.isPrecommitted(m.to.rng, abort.Seq) || h.isPrecommitted(m.from.rng, abort.Seq)
		switch {
		case failure == nil || !isHidden:
		case failure.fault.kind == faultCrash || failure.fault.kind == faultPartition:
			faults = addFailure(faults, failure.fault.event)
		default:
			faults = addFailure(faults, failure)
		}
	}
	return faults
}

// isPrecommitted reports whether a participant had logged PRECOMMITTED before a sequence number.
func (h *history) isPrecommitted(rng string, before uint64) bool {
	return slices.ContainsFunc(h.records, func(r *record) bool {
		wasLogged := r.Seq < before && !r.isLost
		return r.Word == view.RecordPrecommitted && r.Range == rng && wasLogged
	})
}

// silentNodes returns the nodes whose reply to a kind of commit request had not arrived by a sequence
// number.
func (h *history) silentNodes(kind string, until uint64) (nodes []actor) {
	if kind != view.MsgPrepare && kind != view.MsgPrecommit {
		return nil
	}
	asked := map[string]string{} // by range, the node that was asked last
	hasReplied := map[string]bool{}
	for _, m := range h.messages {
		switch {
		case m.sent.Seq > until:
		case m.is(kind) && m.isFromCoordinator():
			asked[m.to.rng] = m.to.node
		case m.request.is(kind) && m.delivered != nil && m.delivered.Seq < until:
			hasReplied[m.from.rng] = true
		}
	}
	for _, p := range h.voters() {
		if node := asked[p.rng]; node != "" && !hasReplied[p.rng] {
			nodes = append(nodes, actor{node: node})
		}
	}
	return nodes
}
