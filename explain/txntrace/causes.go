package txntrace

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/safety"
	"conclave/engine/view"
)

// This file has, for each kind of event, the rule that finds its direct causes. A rule may list nil for a cause
// that the trace does not have.

// CausesOf returns the direct causes of an event, the most decisive first.
func (t *Txn) CausesOf(e *Event) []*Event {
	if !e.hasCauses {
		e.causes = filter(t.findCauses(e), isNotNil)
		e.hasCauses = true
	}
	return e.causes
}

func isNotNil(e *Event) bool { return e != nil }

func (t *Txn) findCauses(e *Event) []*Event {
	switch e.Type {
	case EventSend:
		return t.causesOfSend(e.Msg)
	case EventDelivery, EventDuplicate:
		return []*Event{e.Msg.Sent}
	case EventFailure:
		if e.Msg.IsRaft || e.Msg.isInquiryOrAnswer() { // these are repeated anyway
			return []*Event{e.Fault.Event}
		}
		return []*Event{e.Fault.Event, e.Msg.Sent}
	case EventRefusal:
		return []*Event{e.Msg.Failure}
	case EventMajority:
		return []*Event{e.Record.Event}
	case EventRecord:
		return t.causesOfRecord(e.Record)
	case EventRepair, EventNewLeader:
		if e.Fault != nil {
			return []*Event{e.Fault.Event}
		}
		if e.IsMove {
			return nil
		}
		onlyRaft := func(*Message) bool { return false }
		return filter(t.Obstacles(e.Payload.Group, 0, cmp.Or(e.Elected, e.TraceView).Seq, onlyRaft), func(cause *Event) bool {
			isDropped := cause.Type == EventFailure && cause.Fault.Kind == FaultDrop
			return !isDropped || cause.Msg.To.Node == e.Node || cause.Msg.From.Node == e.Node // else the winner has missed nothing
		})
	case EventNoQuorum:
		var causes []*Event
		for _, f := range e.QuorumFaults {
			causes = append(causes, f.Event)
		}
		return causes
	case EventOther:
		return t.causesOfOther(e)
	}
	return nil
}

func (t *Txn) causesOfOther(e *Event) []*Event {
	switch e.EventKind() {
	case engine.TraceReply:
		if e.ReplyType() != view.ReplyCommitted {
			return t.causesOfFailure(e, e.Reason())
		}
	case engine.TraceTimeout:
		if request := t.UnansweredRequest(e); request != nil {
			causes := addFailure(t.whyUnanswered(request, e.Seq), t.whyNoSuccessor(request.To.Range, e.Seq, e.linkFaults)...)
			return append(causes, request.First().Sent)
		}
		if statement := t.LastOfKind(e.Seq, engine.TraceSubmit); statement != nil { // its request was never sent
			return t.whyUnrouted(statement.Seq, e.Seq)
		}
	case engine.TraceDeadlock:
		return append(t.otherWaits(e), t.LastOfKind(e.Seq, engine.TraceWait))
	case engine.TraceDied:
		return []*Event{t.LastOfKind(e.Seq, engine.TraceWait)}
	case engine.TraceLeaseExpired:
		for _, rng := range t.node(e.Node).ranges {
			if found := t.Obstacles(rng, 0, e.Seq, (*Message).isInquiryOrAnswer); found != nil {
				return found
			}
		}
	case engine.TracePoint: // a participant becomes the backup coordinator
		return t.causesOfTermination(e)
	case engine.TraceBlocked:
		return t.whyBlocked(e)
	case engine.TraceOmission:
		if e.IsLoneDecision() {
			return addFailure(t.WhyUninformed(t.ByRange[e.Payload.Group], e.Seq), filter(t.whyBlocked(e), isNotNil)...)
		}
		if input := e.trigger; t.Omits(safety.AllVotes) && input != nil && t.canCauseFailure(input, "") {
			return []*Event{input}
		}
	}
	return nil
}

// whyBlocked returns the faults that have made a participant's round of inquiries fail at an event.
func (t *Txn) whyBlocked(e *Event) (causes []*Event) {
	for _, m := range t.RoundBefore(e) {
		if failure := m.failureBefore(e.Seq); failure != nil && failure.Fault.Kind != FaultDrop {
			causes = append(causes, failure.Fault.Event)
		} else {
			causes = append(causes, failure)
		}
	}
	return causes
}

// otherWaits returns the waits of the other transactions in a deadlock, if its cycle is short.
func (t *Txn) otherWaits(deadlock *Event) (waits []*Event) {
	const maxCycle = 5
	cycle := view.Items(deadlock.Payload.Path)
	if t.Cluster == nil || len(cycle) > maxCycle {
		return nil
	}
	slices.Sort(cycle)
	for _, txn := range slices.Compact(cycle) {
		if txn != t.ID {
			waits = append(waits, t.Related(txn).LastOfKind(deadlock.Seq, engine.TraceWait))
		}
	}
	return waits
}

// causesOfTermination returns why a participant goes on without its coordinator at an event: its latest inquiry,
// and the coordinator's later crash or the delay that has kept the answer away.
func (t *Txn) causesOfTermination(e *Event) []*Event {
	inquiry := t.lastInquiry(e.Node, e.Seq)
	if crash := t.coordinatorCrashBefore(e.Seq); crash != nil && inquiry.isBetween(0, crash.Event.Seq) {
		return []*Event{inquiry, crash.Event}
	}
	// A coordinator that is up would have answered in time, but for a delay.
	if inquiry != nil && t.coordinatorCrashBefore(e.Seq) == nil {
		for _, m := range []*Message{inquiry.Msg, inquiry.Msg.Reply} {
			if m != nil && m.Failure == nil && m.Sent.Seq < e.Seq && !m.Delivered.isBetween(0, e.Seq) {
				return []*Event{inquiry, m.failureBefore(e.Seq)}
			}
		}
	}
	return []*Event{inquiry}
}

// lastInquiry returns a node's latest send of INQUIRE before a sequence number, or nil.
func (t *Txn) lastInquiry(node string, before uint64) *Event {
	return t.Last(before, func(e *Event) bool { return e.Type == EventSend && e.Node == node && e.Msg.Is(view.MsgInquire) })
}

// RoundBefore returns the messages of the round of inquiries that ends with an event of a participant:
// its latest INQUIRE, its latest question to each peer, and their answers.
func (t *Txn) RoundBefore(e *Event) (round []*Message) {
	seen := map[route]bool{}
	for _, m := range slices.Backward(t.Messages) {
		isQuestion := m.IsInquiry() || m.Is(view.MsgStateRequest)
		isOwnEarlier := m.From.Node == e.Node && m.Sent.Seq <= e.Seq
		if !isQuestion || !isOwnEarlier || seen[m.route()] {
			continue
		}
		seen[m.route()] = true
		round = append(round, m)
		if m.Reply != nil && m.Reply.Sent.Seq < e.Seq {
			round = append(round, m.Reply)
		}
		if m.Is(view.MsgInquire) {
			break
		}
	}
	return round
}

// causesOfFailure returns what made the coordinator abort, or report an error, at an event. This is the failure
// of a statement, not of a message. reason is what the client was told, or "" if it has no reply yet.
func (t *Txn) causesOfFailure(e *Event, reason string) []*Event {
	switch reason {
	case view.ReasonCoordinatorLost:
		if crash := t.coordinatorCrashBefore(e.Seq); crash != nil {
			return []*Event{crash.Event}
		}
	case view.ReasonLocked, view.ReasonLockTimeout:
		return []*Event{t.LastOfKind(e.Seq, engine.TraceWait)}
	case view.ReasonRolledBack:
		isCause := func(other *Event) bool { return other.isRollback() || other.isErrorOfAutocommit(e) }
		return []*Event{t.Last(e.Seq, isCause)}
	}
	var since uint64 // the beginning of the statement
	if statement := t.LastOfKind(e.Seq, engine.TraceSubmit); statement != nil {
		since = statement.Seq
	}
	if restart := t.coordinatorRestartBefore(e.Seq); restart != nil && restart.Seq > since {
		return []*Event{restart}
	}
	if refusals := t.refusals(since, e, reason); refusals != nil {
		return refusals
	}
	// The search ends at the latest input that can cause the failure, or at the beginning of the statement.
	cause := t.Last(e.Seq, func(input *Event) bool { return input.Seq <= since || t.canCauseFailure(input, reason) })
	if cause != nil && t.canCauseFailure(cause, reason) {
		return []*Event{cause}
	}
	if reason == view.ReasonLockLost {
		return t.LockLosses(e.Seq)
	}
	return nil
}

// refusals returns the inputs for which a coordinator that collects all votes aborts at an event (rule C16): the first
// no since a sequence number, or else the first failure, and then the timeouts for which it has waited. It returns nil
// for any other coordinator.
func (t *Txn) refusals(since uint64, e *Event, reason string) []*Event {
	if !e.Settings.CollectAllVotes || !t.HasAskedForVotes() {
		return nil
	}
	inputs := filter(t.Events, func(input *Event) bool { return input.isBetween(since, e.Seq) })
	isCause := func(input *Event) bool { return t.canCauseFailure(input, reason) }
	isNo := func(input *Event) bool { return input.Type == EventDelivery && isCause(input) }
	first := cmp.Or(findFirst(inputs, isNo), findFirst(inputs, isCause))
	if first == nil {
		return nil
	}
	if t.Omits(safety.AllVotes) { // a missing vote counts as yes
		return []*Event{first}
	}
	return append([]*Event{first}, filter(inputs, func(input *Event) bool {
		return input != first && t.canCauseFailure(input, view.ReasonTimeout) && input.EventKind() == engine.TraceTimeout
	})...)
}

// coordinatorRestartBefore returns the latest restart before a sequence number that follows a crash in which the
// coordinator lost the transaction, or nil.
func (t *Txn) coordinatorRestartBefore(seq uint64) *Event {
	if crash := findLast(t.Faults, func(f *Fault) bool { return f.losesTxn && f.End.isBetween(0, seq) }); crash != nil {
		return crash.End
	}
	return nil
}

func (e *Event) isRollback() bool {
	return e.EventKind() == engine.TraceSubmit && e.Statement() == "ROLLBACK"
}

// isErrorOfAutocommit reports whether the event is the error for which an autocommit statement was rolled
// back at another event.
func (e *Event) isErrorOfAutocommit(rollback *Event) bool {
	return e.EventKind() == engine.TraceReply && e.ReplyType() == view.ReplyError && e.Seq+1 == rollback.Seq
}

// canCauseFailure reports whether an input of the coordinator can make it fail for a reason. If reason is
// "", any failure matches.
func (t *Txn) canCauseFailure(input *Event, reason string) bool {
	if input.Node != t.Coordinator.Node {
		return false
	}
	// These reasons do not say which kind of input has led to them.
	matchesAnyInput := reason == "" || reason == view.ReasonOutcomeUnknown || reason == view.ReasonNoTimestamp
	switch {
	case input.Type == EventDelivery:
		isSameReason := input.Reason() == reason || input.Reason() == "" || input.Reason() == view.ReasonWithdrawn
		isWithdrawal := input.Msg.Request.Is(view.MsgWithdraw) && input.Reason() == view.ReasonWithdrawn
		isRejected := input.Msg.IsRejection() && !isWithdrawal
		return isRejected && (matchesAnyInput || isSameReason)
	case input.isRollback():
		return reason == ""
	case input.Type == EventRefusal:
		isNeeded := input.Msg.ExpectsReply() || input.Msg.Is(view.MsgLookup)
		matchesReason := matchesAnyInput || reason == view.ReasonNodeDown
		return input.Msg.IsFromCoordinator() && isNeeded && matchesReason
	case input.EventKind() == engine.TraceTimeout:
		return matchesAnyInput || reason == view.ReasonTimeout
	case input.EventKind() == engine.TraceDeadlock, input.EventKind() == engine.TraceDied, input.EventKind() == engine.TraceWounded:
		return matchesAnyInput || reason == view.ReasonDeadlock
	}
	return false
}

// LockLosses returns the events that took the transaction's locks before a sequence number.
func (t *Txn) LockLosses(before uint64) (losses []*Event) {
	for _, p := range t.Participants {
		if p.lockLoss != nil && p.lockLoss.Seq < before {
			losses = append(losses, p.lockLoss)
		}
	}
	return losses
}

func (t *Txn) causesOfSend(m *Message) []*Event {
	switch {
	case m.Is(view.MsgInquire), m.Is(view.MsgAskPeer) && t.Protocol == protocol.Percolator:
		return t.WhyUninformed(t.participant(m.From.Range), m.Sent.Seq)
	case m.Is(view.MsgAskPeer):
		return t.causesOfTermination(m.Sent)
	case m.Is(view.MsgStateRequest): // its sender has become the backup coordinator
		return []*Event{t.Last(m.Sent.Seq, func(e *Event) bool { return e.EventKind() == engine.TracePoint && e.Node == m.From.Node })}
	case m.Is(view.MsgWithdraw):
		return t.causesOfFailure(m.First().Sent, "")
	case m.Is(view.MsgAbort) && m.Sent == t.Coordinator.Abort:
		return t.causesOfFailure(m.Sent, t.Coordinator.AbortReason)
	case m.Is(view.MsgAbort):
		return []*Event{t.Coordinator.Abort}
	case m.Is(view.MsgDecide) && m.Previous == nil, m.Is(view.MsgPrecommit) && m.IsFromCoordinator():
		return t.repliesBefore(m.Sent)
	case m.Request != nil || m.Is(view.MsgOutcome):
		return t.causesOfReply(m)
	}
	return nil
}

// causesOfReply returns the request that a reply answers, and the event that determined the answer.
func (t *Txn) causesOfReply(m *Message) (causes []*Event) {
	if m.Sent.Reason() == view.ReasonLockLost {
		causes = t.LockLosses(m.Sent.Seq)
	}
	if p := t.ByRange[m.From.Range]; p != nil && (m.CarriesOutcome() || m.IsRejection()) {
		causes = append(causes, findLast(p.Learnings, func(e *Event) bool { return e.Seq < m.Sent.Seq && !t.repeatsAbort(e) }))
	}
	if m.IsFromCoordinator() && m.Is(view.MsgOutcome) {
		if abort := t.Coordinator.Abort; abort != nil && abort.Seq < m.Sent.Seq {
			causes = append(causes, abort)
		} else {
			causes = append(causes, t.coordinatorRestartBefore(m.Sent.Seq))
		}
	}
	if m.Request != nil {
		causes = append(causes, m.Request.Delivered)
	}
	return causes
}

// repliesBefore returns what let the coordinator go on at an event: from each participant the vote that
// arrived, and the timeouts or refusals with which it skipped a participant under three-phase commit.
func (t *Txn) repliesBefore(e *Event) (causes []*Event) {
	for _, m := range t.firstArrivals(e.Seq, view.MsgVote, view.MsgPrecommitAck) {
		causes = append(causes, m.Delivered)
	}
	if input := e.trigger; input != nil && t.Protocol == protocol.ThreePhase && t.canCauseFailure(input, "") {
		causes = append(causes, input)
	}
	return causes
}

// firstArrivals returns, for each route of some kinds, the message that arrived first before a sequence number.
func (t *Txn) firstArrivals(before uint64, kinds ...string) (messages []*Message) {
	hasArrived := map[route]bool{}
	for _, e := range t.Events {
		isCandidate := e.Type == EventDelivery && e.Seq < before && e.Msg.Is(kinds...)
		if isCandidate && !hasArrived[e.Msg.route()] {
			hasArrived[e.Msg.route()] = true
			messages = append(messages, e.Msg)
		}
	}
	return messages
}

func (t *Txn) causesOfRecord(r *Record) []*Event {
	switch {
	case r.IsHeuristic || r.RecordType() == view.RecordEnd || r.RecordType() == view.RecordPreparing:
		return nil
	case r.Event == t.Coordinator.Abort:
		return t.causesOfFailure(r.Event, t.Coordinator.AbortReason)
	case r.By.Range == "" && r.RecordType() == view.RecordAborted: // a crash has lost the record of ROLLBACK PREPARED
		return []*Event{t.Last(r.Seq, (*Event).isRollback)}
	case r.By.Range == "": // another record of the coordinator
		return t.repliesBefore(r.Event)
	case r.IsDecidedAlone():
		return []*Event{r.trigger}
	case r.Backup != nil:
		return append([]*Event{r.Backup}, t.whyPrecommitUnseen(r)...)
	case r.IsAnchorTimeout():
		return t.causesOfTermination(r.Event)
	}
	causes := []*Event{r.Input}
	if r.RecordType() == view.RecordAborted && r.Input.IsPeerInquiry() {
		causes = append(t.whyUnprepared(t.participant(r.By.Range), r.Seq), causes...)
		causes = append(causes, t.Last(r.Input.Msg.Sent.Seq, func(e *Event) bool {
			return e.EventKind() == engine.TraceLockExpired && e.Node == r.Input.Msg.From.Node
		}))
	}
	return causes
}

// whyUnprepared returns why a participant had not voted yes by a sequence number: its no vote, or the
// obstacles to its PREPARE. It returns nil if it was not asked, or has prepared.
func (t *Txn) whyUnprepared(p *Participant, until uint64) []*Event {
	hasPrepared := p.Prepared != nil && !p.Prepared.IsLost && p.Prepared.Seq < until
	switch {
	case p.Request == nil || hasPrepared:
		return nil
	case p.Request.Reply != nil && p.Request.Reply.IsRejection() && p.Request.Reply.Sent.Seq < until:
		return []*Event{p.Request.Reply.Sent}
	}
	return t.whyUnanswered(p.Request, until)
}

func (e *Event) isArrival() bool { return e.Type == EventDelivery || e.Type == EventDuplicate }

// IsPeerInquiry reports whether the event is the arrival of a peer's inquiry. e may be nil.
func (e *Event) IsPeerInquiry() bool {
	return e != nil && e.isArrival() && e.Msg.Is(view.MsgAskPeer, view.MsgStateRequest)
}

// IsErrorFor reports whether the event is a reply that gives a reason. e may be nil.
func (e *Event) IsErrorFor(reason string) bool { return e != nil && e.Reason() == reason }
