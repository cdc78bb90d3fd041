package account

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/protocol"
	"conclave/internal/text/phrase"
)

// message is a message of the transaction, and its fate.
type message struct {
	kind     string
	from, to actor
	isRaft   bool

	sent      *event
	delivered *event
	duplicate *event
	failure   *event // it was lost or refused, or its receiver crashed first
	delay     *fault // the DELAY of its link
	late      *event // the failure that the delay amounts to; see failureBefore

	request  *message // the message that it answers
	reply    *message // its first answer
	previous *message // its previous transmission
}

// requestsOf maps each kind of reply to the kinds of message that it can answer.
var requestsOf = map[string][]string{
	view.MsgValue:         {view.MsgRead},
	view.MsgPairs:         {view.MsgScan},
	view.MsgGranted:       {view.MsgLock},
	view.MsgTimestamp:     {view.MsgGetTimestamp},
	view.MsgValidateReply: {view.MsgValidate},
	view.MsgVote:          {view.MsgPrepare},
	view.MsgOnePhaseReply: {view.MsgOnePhase, view.MsgWithdraw},
	view.MsgPrecommitAck:  {view.MsgPrecommit},
	view.MsgDecideReply:   {view.MsgDecide},
	view.MsgAck:           {view.MsgCommit, view.MsgAbort},
	view.MsgOutcome:       {view.MsgInquire, view.MsgAskPeer, view.MsgStateRequest, view.MsgPrecommit},
	view.MsgStateReply:    {view.MsgAskPeer, view.MsgStateRequest, view.MsgPrecommit},
}

// toCoordinator lists the kinds of message that a participant sends to the coordinator. In the trace,
// the range of such a message is its sender. The range of any other is its receiver.
var toCoordinator = []string{
	view.MsgValue, view.MsgPairs, view.MsgGranted, view.MsgWaiting, view.MsgWrongRange,
	view.MsgValidateReply, view.MsgVote, view.MsgOnePhaseReply, view.MsgPrecommitAck, view.MsgDecideReply,
	view.MsgAck, view.MsgInquire, view.MsgDeadlockProbe, view.MsgWound,
}

// ofNoParticipant lists the kinds of message that neither come from a participant nor go to one.
var ofNoParticipant = []string{
	view.MsgGetTimestamp, view.MsgTimestamp, view.MsgLookup, view.MsgRoute, view.MsgVictim,
	view.MsgDeadlockProbe,
}

// newMessage returns the message of a send.
func newMessage(v *engine.TraceView) *message {
	m := &message{kind: v.Word, from: actor{node: v.Node}, to: actor{node: v.Peer}}
	m.isRaft = protocol.MessageName(v.Word) != v.Word
	switch {
	case slices.Contains(ofNoParticipant, v.Word):
	case m.isRaft:
		m.from.rng = v.Range
		m.to.rng = v.Range
	case v.Payload.Sender == "" && slices.Contains(toCoordinator, v.Word):
		m.from.rng = v.Range
	default:
		m.from.rng = v.Payload.Sender
		m.to.rng = v.Range
	}
	return m
}

// is reports whether the message is of one of the kinds.
func (m *message) is(kinds ...string) bool { return m != nil && slices.Contains(kinds, m.kind) }

// isCommitRequest reports whether the message asks a participant for its part in the commit.
func (m *message) isCommitRequest() bool {
	return m.is(view.MsgPrepare, view.MsgOnePhase, view.MsgValidate)
}

// isFromCoordinator reports whether the coordinator sent the message.
func (m *message) isFromCoordinator() bool { return m.from.rng == "" }

// expectsReply reports whether the message is a request for whose reply the coordinator waits.
func (m *message) expectsReply() bool {
	return m.isCommitRequest() || m.isOfStatement() ||
		m.is(view.MsgGetTimestamp, view.MsgWithdraw, view.MsgPrecommit, view.MsgDecide, view.MsgCommit)
}

func (m *message) isRepeatedRequest() bool { return m.previous != nil && m.expectsReply() }

// isOfStatement reports whether the message is the request of a statement other than COMMIT.
func (m *message) isOfStatement() bool { return m.is(view.MsgRead, view.MsgScan, view.MsgLock) }

// isInquiry reports whether the message asks for the outcome.
func (m *message) isInquiry() bool { return m.is(view.MsgInquire, view.MsgAskPeer) }

// isInquiryOrAnswer reports whether the message is an inquiry, or the reply to one.
func (m *message) isInquiryOrAnswer() bool { return m.isInquiry() || m.request.isInquiry() }

// status returns what a reply says: a vote, an outcome or a state.
func (m *message) status() string { return m.sent.Says.Status }

// isRejection reports whether a participant refuses a request with the message.
func (m *message) isRejection() bool {
	switch m.kind {
	case view.MsgVote, view.MsgValidateReply, view.MsgGranted:
		return m.status() == view.VoteNo
	case view.MsgOnePhaseReply, view.MsgDecideReply, view.MsgPrecommitAck:
		return m.status() == view.StatusAborted
	case view.MsgValue, view.MsgPairs:
		return m.status() == view.StatusRefused || m.status() == reasonUncertain
	}
	return false
}

// carriesOutcome reports whether the message tells a participant the outcome.
func (m *message) carriesOutcome() bool {
	if m.is(view.MsgOutcome) {
		return m.status() == view.StatusCommitted || m.status() == view.StatusAborted
	}
	return m.is(view.MsgCommit, view.MsgAbort)
}

// first returns the first transmission of the message.
func (m *message) first() *message {
	for m.previous != nil {
		m = m.previous
	}
	return m
}

// route identifies the transmissions of one message. It has no nodes, because a leader can change:
// from and to are ranges, or "" for the coordinator.
type route struct{ kind, from, to string }

func (m *message) route() route { return route{m.kind, m.from.rng, m.to.rng} }

func (h *history) readSend(e *event) {
	m := newMessage(e.TraceView)
	m.sent = e
	e.kind = kindSend
	e.msg = m
	h.messages = append(h.messages, m)
	h.messageByID[e.Message] = m
	m.delay = h.network.delays[link{m.from.node, m.to.node}]
	if crash := h.node(m.to.node).crash; crash != nil {
		h.fail(m, e.TraceView, crash)
	}
	if m.isCommitRequest() && h.coordinator.firstRequest == nil {
		h.coordinator.firstRequest = e
		h.protocol = protocol.ID(e.Payload.Protocol)
	}
	if m.isRaft {
		h.network.addReplicas(m.to.rng, m.from.node, m.to.node)
		return
	}
	h.events = append(h.events, e)
	if !m.is(view.MsgEnd) {
		h.locate(m.from)
		h.locate(m.to)
	}
	h.linkMessage(m)
	h.noteProgress(m)
}

// linkMessage connects a message to its previous transmission, and a reply to its request.
func (h *history) linkMessage(m *message) {
	isStatement := m.isOfStatement() || m.is(view.MsgGetTimestamp)
	if previous := h.lastSent[m.route()]; previous != nil {
		isSameStatement := h.coordinator.lastAnswer == nil || h.coordinator.lastAnswer.Seq < previous.sent.Seq
		if !isStatement || (isSameStatement && previous.sent.Says == m.sent.Says) {
			m.previous = previous
		}
	}
	h.lastSent[m.route()] = m

	for _, kind := range requestsOf[m.kind] {
		request := h.lastDelivered[route{kind, m.to.rng, m.from.rng}]
		if request == nil || (m.request != nil && m.request.sent.Seq > request.sent.Seq) {
			continue
		}
		// The outcome that a backup coordinator announces answers nothing.
		if request.reply == nil || request.duplicate != nil || m.kind != view.MsgOutcome {
			m.request = request
		}
	}
	if m.request != nil && m.request.reply == nil {
		m.request.reply = m
	}
}

// noteProgress updates the milestones that a send reaches.
func (h *history) noteProgress(m *message) {
	switch {
	case m.isCommitRequest():
		for rng := range strings.FieldsSeq(m.sent.Payload.Participants) {
			h.participant(rng).isVoter = true
		}
		p := h.participant(m.to.rng)
		p.isVoter = true
		if p.request == nil {
			p.request = m
		}
	case m.is(view.MsgVote, view.MsgOnePhaseReply, view.MsgValidateReply):
		h.participant(m.from.rng).vote = m.sent
	case m.is(view.MsgAbort):
		h.noteAbort(m.sent)
		h.coordinator.isFinished = !h.isAbortAcknowledged()
	case m.is(view.MsgEnd):
		h.coordinator.isFinished = true
	case m.isInquiry():
		n := h.node(m.from.node)
		isPercolator := h.protocol == protocol.Percolator // it inquires only for a waiter
		if n.waiter != nil && (isPercolator || n.waiter.TraceView == n.lastEvent) {
			m.sent.waiter = n.waiter
		}
	}
	if m.isFromCoordinator() && m.to.rng != "" && m.expectsReply() {
		h.participant(m.to.rng).pending = m
	}
}

// isAbortAcknowledged reports whether the coordinator waits for acknowledgements of ABORT, as it does
// in the basic protocol.
func (h *history) isAbortAcknowledged() bool { return h.lastRecord(view.RecordPreparing) != nil }

func (h *history) readDelivery(e *event) {
	m := h.messageByID[e.Message]
	if m == nil { // the trace has lost its send
		return
	}
	e.kind = kindDelivery
	e.msg = m
	if m.delivered == nil {
		m.delivered = e
	} else {
		e.kind = kindDuplicate
		m.duplicate = e
	}
	if m.isRaft {
		return
	}
	h.events = append(h.events, e)
	h.node(e.Node).lastInput = e
	h.lastDelivered[m.route()] = m
	switch {
	case m.to.rng != "":
		h.readAbortInMemory(e)
	case m.request != nil && m.from.rng != "":
		h.participant(m.from.rng).pending = nil
		if wait := h.coordinator.wait; wait != nil && wait.Node == m.from.node {
			h.coordinator.isWaiting = false
		}
	}
}

// readAbortInMemory notes that a delivery has made an in-doubt participant abort. If the participant
// then logs the abort, the record replaces the delivery. Where aborts are acknowledged, only the record
// counts.
func (h *history) readAbortInMemory(e *event) {
	if h.isAbortAcknowledged() {
		return
	}
	m := e.msg
	p := h.participant(m.to.rng)
	isAbort := m.is(view.MsgAbort) || (m.is(view.MsgOutcome) && m.status() == view.StatusAborted)
	// Only the anchor's answer counts where an anchor decides (rules Q8, E3).
	isIgnored := m.is(view.MsgOutcome) && m.isFromCoordinator() && h.protocol.Describe().UsesAnchor
	if isAbort && !isIgnored && p.isInDoubt() {
		p.learn(e)
	}
}

// readFailure reads the loss or the refusal of a message.
func (h *history) readFailure(e *event) {
	m := h.messageByID[e.Message]
	if m == nil {
		return
	}
	if e.What == engine.TraceLost {
		h.fail(m, e.TraceView, h.causeOfLoss(e.TraceView))
		return
	}
	if m.failure == nil { // the trace has lost the crash
		crash := h.addFault(faultCrash, &engine.TraceView{Node: m.to.node})
		h.node(m.to.node).crash = crash
		h.fail(m, m.sent.TraceView, crash)
	}
	if !m.isRaft {
		e.kind = kindRefusal
		e.msg = m
		h.events = append(h.events, e)
		h.node(e.Node).lastInput = e
	}
}

// fail notes that a fault has kept a message from arriving. v is the trace event that shows it.
func (h *history) fail(m *message, v *engine.TraceView, cause *fault) {
	m.failure = &event{TraceView: v, kind: kindFailure, msg: m, fault: cause}
}

// readRaftLoss reads the loss of a Raft message that carries no entry of the transaction. It matters
// while the transaction waits for that range.
func (h *history) readRaftLoss(v *engine.TraceView) {
	if p := h.byRange[v.Range]; p == nil || p.pending == nil {
		return
	}
	m := newMessage(v)
	m.sent = &event{TraceView: v, kind: kindSend, msg: m}
	h.fail(m, v, h.causeOfLoss(v))
	h.messages = append(h.messages, m)
}

// isBlockerOf reports whether another transaction's request waits for this one.
func (h *history) isBlockerOf(wait *engine.TraceView) bool {
	return slices.Contains(strings.Fields(wait.Says.Who), phrase.Txn(h.txn))
}

func firstField(list string) string {
	first, _, _ := strings.Cut(list, " ")
	return first
}

// countMessages returns the number of the transaction's messages from the first request of its commit
// on, and how many of those belong to an inquiry or repeat an earlier one.
func (h *history) countMessages() (all, extra int) {
	first := h.coordinator.firstRequest
	if preparing := h.lastRecord(view.RecordPreparing); first == nil && preparing != nil {
		first = preparing.event
	}
	for _, m := range h.messages {
		if first == nil || m.sent.Seq < first.Seq || m.sent.Txn != h.txn {
			continue
		}
		all++
		if m.isInquiry() || m.request.isInquiry() || m.previous != nil {
			extra++
		}
	}
	return all, extra
}
