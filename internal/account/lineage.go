package account

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/engineapi/enginehook"
)

// lineage returns the events that an ending depends on, in the order of the trace.
func (h *history) lineage(end *ending) []*event {
	roots := slices.Concat(
		[]*event{end.commit, end.abort, h.coordinator.abort},
		h.milestones(),
		h.faultEffects(),
		h.corruptions(),
		h.resendsAfterRestart(),
		h.clientEvents(end),
	)
	for _, p := range end.uninformed {
		roots = append(roots, h.whyUninformed(p, now)...)
	}
	if end.commit == nil && end.abort == nil {
		roots = append(roots, h.whyUndecided(now)...)
	}
	events := h.ancestry(roots...)
	events = append(events, h.repairs(events, end)...)
	for _, p := range h.voters() {
		h.keepRecordWithVote(p)
	}
	slices.SortStableFunc(events, func(a, b *event) int {
		return cmp.Or(cmp.Compare(a.place(), b.place()), cmp.Compare(a.rank(), b.rank()))
	})
	for _, e := range events {
		e.isInLineage = true
	}
	return events
}

// keepRecordWithVote places a participant's first PREPARED record just before its vote, so that the events
// of other nodes do not come between them. An event that concerns the participant stays between them.
func (h *history) keepRecordWithVote(p *participant) {
	if p.prepared == nil || p.vote == nil || p.prepared.wasUnsynced {
		return
	}
	vote := p.vote.msg.first().sent
	isUninterrupted := vote.Node == p.prepared.Node && (p.heuristic == nil || p.heuristic.Seq > vote.Seq)
	hasCrashed := slices.ContainsFunc(h.faults, func(f *fault) bool {
		isInBetween := f.event.Seq > p.prepared.Seq && f.event.Seq < vote.Seq
		return f.kind == faultCrash && f.event.Node == vote.Node && isInBetween
	})
	if vote.Seq > p.prepared.Seq && isUninterrupted && !hasCrashed {
		p.prepared.order = vote.Seq
	}
}

// place returns the sequence number by which an event is sorted in the lineage.
func (e *event) place() uint64 { return cmp.Or(e.order, e.Seq) }

// rank orders the events that share a place, lowest first: a record precedes the vote that reports it,
// and the implicit consequences of a trace event follow that event.
func (e *event) rank() int {
	switch e.kind {
	case kindRecord:
		return -1
	case kindFailure, kindUnseenVersion:
		return 1
	case kindNoQuorum:
		return 2
	}
	return 0
}

// ancestry returns the events and all their causes, depth first. It skips nil.
func (h *history) ancestry(events ...*event) (all []*event) {
	seen := map[*event]bool{}
	var visit func(e *event)
	visit = func(e *event) {
		if e == nil || seen[e] {
			return
		}
		seen[e] = true
		all = append(all, e)
		for _, cause := range h.causesOf(e) {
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
func (h *history) milestones() (events []*event) {
	for _, m := range h.messages {
		isRequest := m.isCommitRequest() || m.is(view.MsgPrecommit, view.MsgDecide, view.MsgCommit, view.MsgAbort)
		isReply := m.is(view.MsgVote, view.MsgPrecommitAck, view.MsgAck, view.MsgValidateReply)
		isReplyToCoordinator := isReply && m.to.rng == ""
		isProtocolStep := (isRequest && m.isFromCoordinator()) || isReplyToCoordinator
		if isProtocolStep && m.previous == nil {
			events = append(events, m.sent)
		}
	}
	for _, r := range h.records {
		events = append(events, r.event)
	}
	for _, p := range h.voters() {
		events = append(events, p.learnings...)
		events = append(events, p.blocked)
	}
	return events
}

// faultEffects returns the first effects of each fault that affected the transaction.
func (h *history) faultEffects() (events []*event) {
	type effect struct {
		fault    *fault
		from, to actor
	}
	firstKind := map[*fault]string{} // of the first message that each fault made fail
	seen := map[effect]bool{}
	for _, m := range h.messages {
		if m.duplicate != nil && !m.isRaft && m.previous == nil {
			events = append(events, m.duplicate)
		}
		failure := m.failure
		if failure == nil || !h.isFailureRelevant(m) {
			continue
		}
		if firstKind[failure.fault] == "" {
			firstKind[failure.fault] = m.kind
		}
		// Messages of that kind count as the first effect too, once for each sender and receiver.
		key := effect{fault: failure.fault, from: m.from, to: m.to}
		if firstKind[failure.fault] == m.kind && !seen[key] {
			seen[key] = true
			events = append(events, failure)
		}
	}
	for _, f := range h.faults {
		if f.hasEffect {
			events = append(events, f.event, h.inquiryAfterRestart(f))
		}
	}
	return append(events, h.newLeaders...)
}

// isFailureRelevant reports whether the failure of a message is worth telling even if nothing depends
// on it. A follower that was down before the transaction began is not, nor is a lost heartbeat.
func (h *history) isFailureRelevant(m *message) bool {
	if m.isRaft {
		return !m.failure.fault.precedesTxn && m.sent.Txn == h.txn
	}
	return !m.is(view.MsgProbe, view.MsgDeadlockProbe, view.MsgWaiting)
}

// inquiryAfterRestart returns the first inquiry of a node that restarted in doubt, or nil. The inquiry
// is part of its recovery, even if a retransmitted decision overtakes the answer.
func (h *history) inquiryAfterRestart(crash *fault) *event {
	if crash.end == nil || !crash.isRestartInDoubt {
		return nil
	}
	for _, m := range h.messages {
		if m.isInquiry() && m.from.node == crash.event.Node && m.sent.Seq > crash.end.Seq {
			return m.sent
		}
	}
	return nil
}

// repairs returns the restarts and HEALs that end the faults among some events. One that comes after the
// transaction is settled is left out.
func (h *history) repairs(events []*event, end *ending) (repairs []*event) {
	var lastSeq uint64
	for _, e := range events {
		lastSeq = max(lastSeq, e.Seq)
	}
	for _, e := range events {
		if e.kind != kindFault || e.fault.end == nil || slices.Contains(events, e.fault.end) {
			continue
		}
		if e.fault.end.Seq < lastSeq || !end.isSettled() {
			repairs = append(repairs, e.fault.end)
		}
	}
	return repairs
}

// clientEvents returns what explains the results of the client's statements: a wait, a version that a
// read did not see, an unknown outcome, and the effects of clocks.
func (h *history) clientEvents(end *ending) []*event {
	events := []*event{h.coordinator.wait, h.unseenVersion(end)}
	for _, what := range []engine.TraceKind{
		engine.TraceLeaseExpired, engine.TraceUncertainRead, engine.TraceCommitWait, engine.TraceLeaseRead,
	} {
		events = append(events, h.last(now, func(e *event) bool { return e.What == what }))
	}
	if answer := h.lastResult(); answer != nil && answer.Node != "" {
		isError := answer.Word == view.ReplyUnknown || answer.Word == view.ReplyError
		if isError {
			events = append(events, answer)
		}
	}
	return events
}

// lastResult returns the latest reply to the client, or nil. If the client has rolled back after it did
// not get a lock, that error is returned instead.
func (h *history) lastResult() *event {
	last := h.coordinator.lastAnswer
	if last == nil || last.Word != view.ReplyRolledBack {
		return last
	}
	previous := h.last(last.Seq, func(e *event) bool { return e.What == engine.TraceReply })
	if previous.isErrorFor(reasonLocked) || previous.isErrorFor(reasonLockTimeout) {
		return previous
	}
	return last
}

// maxReads is the number of a transaction's latest reads that are checked for a newer version.
const maxReads = 20

// unseenVersion returns the event that a read did not see a version that is newer than its snapshot,
// and was committed while the transaction was running, or earlier. It returns nil if there is none.
func (h *history) unseenVersion(end *ending) *event {
	if h.cluster == nil {
		return nil
	}
	endSeq := now
	if decision := cmp.Or(end.commit, end.abort); decision != nil {
		endSeq = decision.Seq
	}
	type span struct{ from, to string }
	seen := map[span]bool{}
	for _, m := range slices.Backward(h.messages) {
		read := &m.sent.Payload
		isSnapshotRead := m.is(view.MsgRead, view.MsgScan) && read.Snapshot != 0
		hasSucceeded := m.reply != nil && !m.reply.isRejection()
		if !isSnapshotRead || !hasSucceeded || seen[span{read.From, read.To}] {
			continue
		}
		seen[span{read.From, read.To}] = true
		if len(seen) > maxReads {
			break
		}
		version, found := enginehook.Engine.NextVersion(h.cluster, read.From, read.To, read.Snapshot)
		if !found || version.Txn == h.txn || !h.hasCommittedBefore(version.Txn, endSeq) {
			continue
		}
		v := *m.reply.sent.TraceView
		v.Payload = view.Payload{Key: version.Key, Other: version.Txn, Version: version.CommitTS, Snapshot: read.Snapshot}
		return &event{TraceView: &v, kind: kindUnseenVersion, msg: m}
	}
	return nil
}

// hasCommittedBefore reports whether another transaction got its commit timestamp before a sequence
// number. If the trace has lost that event, it is older than any that the trace has.
func (h *history) hasCommittedBefore(txn, seq uint64) bool {
	if seq == now {
		return true
	}
	return !slices.ContainsFunc(enginehook.Engine.TxnEvents(h.cluster, txn), func(v engine.TraceView) bool {
		return v.Txn == txn && v.Says.Status == view.TimestampCommit && v.Seq > seq
	})
}

// faultsAmong returns the sequence numbers of the faults among some events.
func faultsAmong(events []*event) (seqs []uint64) {
	for _, e := range events {
		hasInjectedReason := e.Says.Why == reasonVotedNo || e.Says.Why == view.ReasonDiskFull
		isInjectedRejection := e.kind == kindSend && e.msg.isRejection() && hasInjectedReason
		isHeuristic := e.kind == kindRecord && e.rec.isHeuristic
		isNodeOrNetworkFault := e.kind == kindFault || e.kind == kindDuplicate
		isFault := isNodeOrNetworkFault || isInjectedRejection || isHeuristic
		if isFault && e.Seq != 0 {
			seqs = append(seqs, e.Seq)
		}
	}
	return seqs
}

// resendsAfterRestart returns the first decision that a restarted coordinator sends to each participant.
func (h *history) resendsAfterRestart() (events []*event) {
	if !h.isResumed() || h.coordinator.crash.end == nil {
		return nil
	}
	restart := h.coordinator.crash.end
	for _, m := range h.messages {
		isDecision := m.is(view.MsgCommit, view.MsgAbort) && m.isFromCoordinator()
		isFirst := m.previous == nil || m.previous.sent.Seq < restart.Seq
		if isDecision && isFirst && m.sent.Seq > restart.Seq {
			events = append(events, m.sent)
		}
	}
	return events
}
