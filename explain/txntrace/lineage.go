package txntrace

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/safety"
	"conclave/engine/view"
)

// Lineage returns the events that the ending depends on, in the order of the trace.
func (t *Txn) Lineage() []*Event {
	end := t.Ending
	roots := slices.Concat(
		[]*Event{end.Commit, t.LateMajority(), end.Abort, t.Coordinator.Abort},
		t.milestones(),
		t.faultEffects(),
		t.corruptions(),
		t.Omissions,
		t.ElectionDelays(),
		t.clientEvents(),
	)
	for _, p := range end.Uninformed {
		roots = append(roots, t.WhyUninformed(p, Now)...)
	}
	if !end.IsDecided() {
		roots = append(roots, t.WhyUndecided(Now)...)
	}
	events := t.Ancestry(roots...)
	events = append(events, t.repairs(events)...)
	for _, p := range t.Voters() {
		t.keepRecordWithVote(p, events)
		if learned := t.OutcomeBeforeVote(p); learned != nil {
			learned.order = p.Vote.Msg.First().Sent.Seq
		}
		if p.stepDown != nil && slices.Contains(events, p.noQuorum) {
			events = append(events, p.stepDown)
		}
	}
	slices.SortStableFunc(events, func(a, b *Event) int {
		return cmp.Or(cmp.Compare(a.place(), b.place()), cmp.Compare(a.rank(), b.rank()))
	})
	return events
}

// keepRecordWithVote places a participant's first PREPARED record just before its vote, so that the events
// of other nodes do not come between them. An event that concerns the participant stays between them,
// and so does a record of a coordinator on its node.
func (t *Txn) keepRecordWithVote(p *Participant, lineage []*Event) {
	if p.Prepared == nil || p.Vote == nil || p.Prepared.WasUnsynced {
		return
	}
	vote := p.Vote.Msg.First().Sent
	precedesVote := func(e *Event) bool { return e.isBetween(p.Prepared.Seq, vote.Seq) }
	hasOutcome := slices.ContainsFunc(p.Learnings, precedesVote) || (p.Heuristic != nil && precedesVote(p.Heuristic.Event))
	isAskedAgain := slices.ContainsFunc(lineage, func(e *Event) bool {
		isResend := e.Type == EventSend && e.Msg.IsRepeatedRequest()
		return isResend && e.Msg.To.Range == p.Range && precedesVote(e)
	})
	hasCoordinatorLogged := slices.ContainsFunc(lineage, func(e *Event) bool {
		return e.Type == EventRecord && e.Node == vote.Node && e.Record.By.Range == "" && precedesVote(e)
	})
	isInterrupted := hasOutcome || isAskedAgain || hasCoordinatorLogged
	hasCrashed := t.HasCrashedBetween(vote.Node, p.Prepared.Seq, vote.Seq)
	hasElection := slices.ContainsFunc(t.newLeaders, func(e *Event) bool {
		return e.place() > p.Prepared.Seq && e.place() < vote.Seq
	})
	isAdjacent := !isInterrupted && !hasCrashed && !hasElection
	if vote.Node == p.Prepared.Node && vote.Seq > p.Prepared.Seq && isAdjacent {
		p.Prepared.order = vote.Seq
	}
}

// OutcomeBeforeVote returns the event at which a participant learned the outcome while its first yes vote was
// waiting for PREPARED to become durable, or nil. The participant had cast that vote before, so the event follows
// the vote in the lineage.
func (t *Txn) OutcomeBeforeVote(p *Participant) *Event {
	if p.Prepared == nil || p.Vote == nil || p.Vote.Msg.First().IsRejection() {
		return nil
	}
	vote := p.Vote.Msg.First().Sent
	return findFirst(p.Learnings, func(e *Event) bool {
		isRemembered := e.Node == vote.Node && !t.HasCrashedBetween(e.Node, e.Seq, vote.Seq)
		return e.isBetween(p.Prepared.Seq, vote.Seq) && isRemembered
	})
}

// place returns the sequence number by which an event is sorted in the lineage.
func (e *Event) place() uint64 { return cmp.Or(e.order, e.Seq) }

// rank orders the events that share a place, lowest first: a record precedes the vote that reports it,
// and the implicit consequences of a trace event follow that event. So does an outcome that was moved after a vote.
func (e *Event) rank() int {
	isMovedOutcome := e.order != 0 && (e.Type == EventDelivery || (e.Type == EventRecord && e.Record.IsOutcome()))
	if isMovedOutcome {
		return 1
	}
	switch e.Type {
	case EventRecord:
		return -1
	case EventFailure, EventUnseenVersion:
		return 1
	case EventNoQuorum:
		return 2
	}
	return 0
}

// Ancestry returns the events and all their causes, depth first. It skips nil.
func (t *Txn) Ancestry(events ...*Event) (all []*Event) {
	seen := map[*Event]bool{}
	var visit func(e *Event)
	visit = func(e *Event) {
		if e == nil || seen[e] {
			return
		}
		seen[e] = true
		all = append(all, e)
		for _, cause := range t.CausesOf(e) {
			visit(cause)
		}
	}
	for _, e := range events {
		visit(e)
	}
	return all
}

// milestones returns the steps of the commit protocol itself: the first transmission of each of the
// coordinator's requests, the first reply to each, the log records, and what each participant learned.
// A decision counts again after its coordinator's restart, a one-phase request if it goes to a new leader, and
// a reply if no earlier one arrived.
func (t *Txn) milestones() (events []*Event) {
	for _, m := range t.Messages {
		isRequest := m.isCommitRequest() || m.Is(view.MsgPrecommit, view.MsgDecide, view.MsgCommit, view.MsgAbort)
		isReply := m.Is(view.MsgVote, view.MsgPrecommitAck, view.MsgAck, view.MsgValidateReply)
		isReplyToCoordinator := isReply && m.To.Range == ""
		isProtocolStep := (isRequest && m.IsFromCoordinator()) || isReplyToCoordinator
		isResumed := m.IsRepeatedDecision() && isRequest && t.IsResumed()
		followsRestart := isResumed && t.Coordinator.Crash.End.isBetween(m.Previous.Sent.Seq, m.Sent.Seq)
		isRedirected := m.Is(view.MsgOnePhase) && m.Previous != nil && m.Previous.To.Node != m.To.Node
		if isProtocolStep && (m.Previous == nil || followsRestart || isRedirected) {
			events = append(events, m.Sent)
		}
	}
	for _, m := range t.firstArrivals(Now, view.MsgAck, view.MsgOnePhaseReply) {
		answersResend := m.Is(view.MsgAck) && m.Request != nil && m.Request.Previous != nil
		if answersResend || t.ReportsEarlierCommit(m) {
			events = append(events, m.Sent)
		}
	}
	// The coordinator stops waiting for a vote or for a reply to PRECOMMIT, and may crash before that timeout has an effect.
	if timeout := t.LastOfKind(Now, engine.TraceTimeout); timeout != nil && timeout.Node == t.Coordinator.Node {
		if request := t.UnansweredRequest(timeout); request.Is(view.MsgPrepare, view.MsgPrecommit) && request.IsFromCoordinator() {
			events = append(events, timeout)
		}
	}
	for _, r := range t.Records {
		events = append(events, r.Event)
	}
	for _, p := range t.Voters() {
		events = append(events, p.Learnings...)
		if !t.isBlockedByDelay(p) {
			events = append(events, p.Blocked)
		}
	}
	return slices.DeleteFunc(events, t.repeatsAbort)
}

// isBlockedByDelay reports whether a participant was blocked only until a delayed message arrived.
func (t *Txn) isBlockedByDelay(p *Participant) bool {
	if p.Blocked == nil || p.Learned == nil {
		return false
	}
	return !slices.ContainsFunc(t.CausesOf(p.Blocked), func(e *Event) bool { return e.Fault.Kind != FaultDelay })
}

// repeatsAbort reports whether an event is the ABORTED record with which a participant answers a peer, after it has
// aborted without a record. e may be nil.
func (t *Txn) repeatsAbort(e *Event) bool {
	if e == nil || e.Type != EventRecord || !e.Record.Input.IsPeerInquiry() {
		return false
	}
	learnings := t.ByRange[e.Range].Learnings
	i := slices.Index(learnings, e)
	return i > 0 && learnings[i-1].Record == nil && !t.HasCrashedBetween(e.Node, learnings[i-1].Seq, e.Seq)
}

// faultEffects returns the first effects of each fault that affected the transaction, and the loss of its decision.
func (t *Txn) faultEffects() (events []*Event) {
	type effect struct {
		fault    *Fault
		from, to Actor
	}
	firstKind := map[*Fault]string{} // of the first message that each fault made fail
	seen := map[effect]bool{}
	hasTimeout := t.LastOfKind(Now, engine.TraceTimeout) != nil
	for _, m := range t.Messages {
		if m.Duplicate != nil && !m.IsRaft && m.Previous == nil {
			events = append(events, m.Duplicate)
		}
		failure := m.Failure
		if hasTimeout && !m.IsRaft { // otherwise a delay has changed nothing
			failure = m.failureBefore(Now)
		}
		if failure == nil || !t.isFailureRelevant(m) {
			continue
		}
		if firstKind[failure.Fault] == "" {
			firstKind[failure.Fault] = m.Kind
		}
		// Messages of that kind count as the first effect too, once for each sender and receiver.
		key := effect{fault: failure.Fault, from: m.From, to: m.To}
		isLostDecision := m.Is(view.MsgCommit, view.MsgAbort) && m.Previous == nil && failure.EventKind() == engine.TraceLost
		if isLostDecision || (firstKind[failure.Fault] == m.Kind && !seen[key]) {
			seen[key] = true
			events = append(events, failure)
		}
	}
	for _, f := range t.Faults {
		if f.HasEffect {
			events = append(events, f.takeover, f.Event, t.InquiryAfterRestart(f))
		}
	}
	return append(events, t.newLeaders...)
}

// isFailureRelevant reports whether the failure of a message is worth telling even if nothing depends
// on it. A follower that was down before the transaction began is not, nor is a lost heartbeat.
func (t *Txn) isFailureRelevant(m *Message) bool {
	if m.IsRaft {
		return !m.Failure.Fault.PrecedesTxn && m.Sent.Txn == t.ID
	}
	return !m.Is(view.MsgProbe, view.MsgDeadlockProbe, view.MsgWaiting)
}

// InquiryAfterRestart returns the first inquiry of a node that restarted in doubt, or nil. The inquiry
// is part of its recovery, even if a retransmitted decision overtakes the answer.
func (t *Txn) InquiryAfterRestart(crash *Fault) *Event {
	if crash.End == nil || !crash.IsRestartInDoubt() {
		return nil
	}
	return findFirst(t.Events, func(e *Event) bool {
		isInquiry := e.Type == EventSend && e.Msg.IsInquiry()
		return isInquiry && e.Node == crash.Event.Node && e.Seq > crash.End.Seq
	})
}

// repairs returns the restarts and HEALs that end the faults among some events. One that comes after the
// transaction is settled is left out.
func (t *Txn) repairs(events []*Event) (repairs []*Event) {
	var lastSeq uint64
	for _, e := range events {
		lastSeq = max(lastSeq, e.Seq)
	}
	for _, e := range events {
		if e.Type != EventFault || e.Fault.End == nil || slices.Contains(events, e.Fault.End) {
			continue
		}
		if e.Fault.End.Seq < lastSeq || !t.Ending.IsSettled() {
			repairs = append(repairs, e.Fault.End)
		}
	}
	return repairs
}

// clientEvents returns what explains the results of the client's statements: a wait, a version that a
// read did not see, a ROLLBACK TO, an unknown outcome, the report of a lost commit, and the effects of clocks.
func (t *Txn) clientEvents() []*Event {
	events := []*Event{t.Coordinator.Wait, t.unseenVersion()}
	if result := t.ReadResult(); result != nil {
		events = append(events, result.Event)
		if m := result.Request; m != nil && m.To.Node != m.First().To.Node { // it was resent to a new leader
			events = append(events, m.Sent)
		}
	}
	if t.Ending.State != Aborted {
		events = append(events, t.Last(Now, func(e *Event) bool { return e.Statement() == "ROLLBACK TO" }))
	}
	for _, what := range []engine.TraceKind{
		engine.TraceLeaseExpired, engine.TraceUncertainRead, engine.TraceCommitWait, engine.TraceLeaseRead,
	} {
		events = append(events, t.LastOfKind(Now, what))
	}
	if answer := t.LastResult(); answer != nil && answer.Node != "" {
		isError := answer.ReplyType() == view.ReplyUnknown || (answer.ReplyType() == view.ReplyError && !t.AreErrorsHandled)
		isLostCommit := t.HasReportedCommit() && t.SplitKind() == LostCommit
		if isError || isLostCommit {
			events = append(events, answer)
		}
	}
	return events
}

// LastResult returns the latest reply to the client, or nil. If the client has rolled back after it did
// not get a lock, that error is returned instead.
func (t *Txn) LastResult() *Event {
	last := t.Coordinator.LastAnswer
	if last == nil || last.ReplyType() != view.ReplyRolledBack {
		return last
	}
	previous := t.LastOfKind(last.Seq, engine.TraceReply)
	if previous.IsErrorFor(view.ReasonLocked) || previous.IsErrorFor(view.ReasonLockTimeout) {
		return previous
	}
	return last
}

// HasFailedLastStatement reports whether the engine's latest reply to the client is an error.
func (t *Txn) HasFailedLastStatement() bool {
	answer := t.Coordinator.LastAnswer
	return answer != nil && answer.ReplyType() == view.ReplyError && !t.AreErrorsHandled
}

// FaultsAmong returns the sequence numbers of the faults among some events.
func FaultsAmong(events []*Event) (seqs []uint64) {
	for _, e := range events {
		hasInjectedReason := e.Reason() == view.ReasonVotedNo || e.Reason() == view.ReasonDiskFull
		isInjectedRejection := e.Type == EventSend && e.Msg.IsRejection() && hasInjectedReason
		isHeuristic := e.Type == EventRecord && e.Record.IsHeuristic
		isNodeOrNetworkFault := e.Type == EventFault || e.Type == EventDuplicate
		isFault := isNodeOrNetworkFault || isInjectedRejection || isHeuristic
		if isFault && e.Seq != 0 {
			seqs = append(seqs, e.Seq)
		}
	}
	return seqs
}

// LateMajority returns an event for the commit point, if that is a Raft entry's, and a fault, a repair or an
// election came between the append and the majority. Otherwise it returns nil.
func (t *Txn) LateMajority() *Event {
	if t.Omits(safety.CommitQuorum) {
		return nil
	}
	r := t.CommitPoint()
	if r == nil || !r.IsEntry() {
		return nil
	}
	isBetween := func(e *Event) bool { return e.isBetween(r.Seq, r.DurableAt.Seq) }
	hasFault := slices.ContainsFunc(t.Faults, func(f *Fault) bool { return isBetween(f.Event) || isBetween(f.End) })
	if !hasFault && r.DurableAt.Node == r.Node {
		return nil
	}
	return &Event{TraceView: r.DurableAt, Type: EventMajority, Record: r}
}
