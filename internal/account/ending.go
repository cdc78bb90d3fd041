package account

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/protocol"
)

// ending is the state that a history results in.
type ending struct {
	state State

	// commit is the event that committed the transaction: its commit point, or the reply to a client
	// that wrote nothing. abort is the first event after which it could only abort. A transaction that
	// is split can have both, and one that is in doubt can have either.
	commit, abort *event

	committed, aborted []*participant // those that have applied an outcome, heuristic ones included
	uninformed         []*participant // those that have prepared, and do not know the outcome
}

func (e *ending) isSettled() bool {
	hasOutcome := e.state == Committed || e.state == Aborted || e.state == Split
	return hasOutcome && len(e.uninformed) == 0
}

func (h *history) ending() *ending {
	end := &ending{commit: h.commitPoint(), abort: h.abortPoint()}
	for _, p := range h.voters() {
		switch h.outcomeOn(p) {
		case Committed:
			end.committed = append(end.committed, p)
		case Aborted:
			end.aborted = append(end.aborted, p)
		case InDoubt:
			end.uninformed = append(end.uninformed, p)
		}
	}
	end.state = h.state(end)
	return end
}

// outcomeOn returns Committed, Aborted or InDoubt for a participant, or Unknown if it has neither
// prepared nor learned the outcome, or has committed no writes under protocol.None.
func (h *history) outcomeOn(p *participant) State {
	switch {
	case p.heuristic != nil && p.heuristic.isCommit():
		return Committed
	case p.heuristic != nil:
		return Aborted
	case h.lostWrites(p) != nil && h.commitPoint() != nil:
		return Aborted
	case !h.hasLearned(p) && p.prepared != nil && !p.prepared.isLost:
		return InDoubt
	case !h.hasLearned(p):
		return Unknown
	case p.learned.rec == nil || !p.learned.rec.isCommit(): // only an abort can go unlogged
		return Aborted
	case h.protocol == protocol.None && !p.learned.rec.hasWrites():
		return Unknown
	}
	return Committed
}

// hasLearned reports whether a participant has applied the protocol's outcome, and the record of it, if
// there is one, is durable. A heuristic decision does not count.
func (h *history) hasLearned(p *participant) bool {
	return p.learned != nil && (p.learned.rec == nil || p.learned.rec.isDurable)
}

// commitPoint returns the event for ending.commit, or nil.
func (h *history) commitPoint() *event {
	for _, r := range h.records {
		isEmptyPart := h.protocol == protocol.None && !r.hasWrites()
		isDurableCommit := r.isCommit() && r.isDurable
		if isDurableCommit && !r.isHeuristic && !isEmptyPart {
			return r.event
		}
	}
	if h.hasReportedCommit() {
		return h.coordinator.lastAnswer
	}
	return nil
}

// abortPoint returns the event for ending.abort, or nil.
func (h *history) abortPoint() (first *event) {
	keepEarliest := func(e *event) {
		if e != nil && (first == nil || e.Seq < first.Seq) {
			first = e
		}
	}
	if abort := h.coordinator.abort; abort != nil && (abort.rec == nil || abort.rec.isDurable) {
		keepEarliest(abort)
	}
	for _, p := range h.voters() {
		for _, e := range p.learnings {
			// An event without a record is an abort that the participant did not log.
			isFinalAbort := e.rec == nil || (e.rec.isDurable && !e.rec.isCommit())
			isOwnRejection := e.rec != nil && p.isRecordOfRejection(e.rec)
			if isFinalAbort && !isOwnRejection {
				keepEarliest(e)
			}
		}
		// A rejection is final, even if its reply is lost, once the request cannot be sent again.
		if p.hasRejected() && (p.vote.msg.is(view.MsgOnePhaseReply) || h.coordinator.crash != nil) {
			keepEarliest(p.vote)
		}
	}
	if first == nil {
		return h.presumedAbort()
	}
	if restart := h.presumedAbort(); restart != nil && restart.kind == kindRepair {
		keepEarliest(restart)
	}
	return first
}

// isRecordOfRejection reports whether a participant logged a record because it rejected the commit request.
// The reply has the reason. A no vote also decides nothing until the coordinator or a peer hears of it.
func (p *participant) isRecordOfRejection(r *record) bool {
	if r.Says.Status == view.VoteNo {
		return true
	}
	isRejected := p.hasRejected() && p.vote.msg.request.isCommitRequest()
	return isRejected && p.vote.Seq > r.Seq && !r.input.isPeerInquiry()
}

// presumedAbort returns the event after which a crashed coordinator's transaction can no longer commit, or
// nil. That is the restart, if only the coordinator may decide and its log has no COMMIT. Otherwise it is
// the crash, provided that no participant has prepared or may still do so.
func (h *history) presumedAbort() *event {
	c := &h.coordinator
	if c.crash == nil || c.firstRequest == nil || h.commitPoint() != nil {
		return nil
	}
	if c.firstRequest.msg.is(view.MsgValidate) { // it wrote nothing, so no record can commit it
		return c.crash.event
	}
	// RecordPreparedTxn is the record of the client's PREPARE statement, after which a client decides (XA).
	mayStillCommit := h.lastRecord(view.RecordCommit) != nil || h.lastRecord(view.RecordPreparedTxn) != nil
	if mayStillCommit || slices.ContainsFunc(h.records, (*record).isPending) {
		return nil
	}
	descriptor := h.protocol.Describe()
	decidesAlone := c.firstRequest.msg.is(view.MsgPrepare) && !descriptor.UsesAnchor && !descriptor.CanTerminate
	if restart := c.crash.end; decidesAlone && restart != nil {
		return restart
	}
	mayPrepare := func(p *participant) bool {
		return h.mayHandleRequest(p) || p.isInDoubt() || p.heuristic != nil
	}
	if slices.ContainsFunc(h.voters(), mayPrepare) {
		return nil
	}
	return c.crash.event
}

// state classifies an ending whose other fields are set.
func (h *history) state(end *ending) State {
	c := &h.coordinator
	hasOutcome := end.commit != nil || end.abort != nil
	isOutcomeAwaited := hasOutcome && len(end.uninformed) > 0
	switch {
	case h.isSplit(end) && h.hasCommittedAllWrites():
		return Committed
	case h.isSplit(end):
		return Split
	case h.protocol == protocol.None && end.abort == nil && !h.hasCommittedAllParts():
		// The commit of one part decides nothing, so the state is one of those without an outcome.
	case isOutcomeAwaited && h.isAbandoned() && !h.isOutcomeKnown(end):
		return InDoubt
	case end.commit != nil:
		return Committed
	case end.abort != nil:
		return Aborted
	}
	isAbandoned := h.isAbandoned()
	isPreparedByClient := h.lastRecord(view.RecordPreparedTxn) != nil
	switch {
	case len(end.uninformed) > 0 && (isAbandoned || isPreparedByClient):
		return InDoubt
	case isAbandoned:
		return Unknown
	case c.isWaiting:
		return Waiting
	case c.firstRequest != nil || h.lastRecord(view.RecordPreparing) != nil:
		return Committing
	}
	return Open
}

// isSplit reports whether the transaction has committed in one place, and has aborted or can no longer
// commit in another.
func (h *history) isSplit(end *ending) bool {
	switch {
	case len(end.committed) > 0 && (len(end.aborted) > 0 || end.abort != nil):
		return true
	case len(end.aborted) > 0:
		return end.commit != nil
	case h.protocol == protocol.None && len(end.committed) > 0 && h.isAbandoned():
		return !h.hasCommittedAllParts() && !h.mayCommitAllParts()
	}
	return false
}

// hasCommittedAllWrites reports whether, without a commit protocol, only parts that had no writes have
// failed. It asks the logs, because the trace does not show whether a lost request had writes.
func (h *history) hasCommittedAllWrites() bool {
	if h.protocol != protocol.None || h.commitPoint() == nil {
		return false
	}
	status, known := h.status()
	return known && status.Outcome == view.OutcomeCommitted && !status.Split
}

// isAbandoned reports whether the coordinator has crashed, or has given up waiting for the outcome.
// coordinator.crash stays set after a restart, whereas node.crash is set only while the node is down.
func (h *history) isAbandoned() bool {
	c := &h.coordinator
	return c.crash != nil || (c.lastAnswer != nil && c.lastAnswer.Word == view.ReplyUnknown)
}

// mayCommitAllParts reports whether every part of a transaction without a commit protocol has committed
// or may still do so, because its request is in flight or queued, or its record is not durable yet.
func (h *history) mayCommitAllParts() bool {
	hasOpenPart := false
	for _, p := range h.voters() {
		if h.hasLearned(p) {
			continue
		}
		hasOpenPart = true
		if p.learned == nil && !h.mayHandleRequest(p) {
			return false
		}
		if p.learned != nil && h.node(p.node).crash != nil { // only its disk shows whether the record survived
			status, known := h.status()
			return !known || !status.Split
		}
	}
	return hasOpenPart
}

// mayHandleRequest reports whether a participant's request is in flight, or waits there for a lock.
func (h *history) mayHandleRequest(p *participant) bool {
	if p.request == nil {
		return false
	}
	latest := h.lastSent[p.request.route()]
	if latest.delivered == nil {
		return latest.failure == nil
	}
	hasCrashedSince := slices.ContainsFunc(h.faults, func(f *fault) bool {
		return f.kind == faultCrash && f.event.Node == p.node && f.event.Seq > latest.delivered.Seq
	})
	return p.vote == nil && !hasCrashedSince
}

// hasCommittedAllParts reports whether a transaction without a commit protocol has committed on every
// participant.
func (h *history) hasCommittedAllParts() bool {
	if h.hasReportedCommit() {
		return true
	}
	isMissing := func(p *participant) bool { return !h.hasLearned(p) || !p.learned.rec.isCommit() }
	if slices.ContainsFunc(h.voters(), isMissing) {
		return false
	}
	if h.coordinator.crash == nil { // it has asked all participants once it has replied
		return h.isAbandoned()
	}
	// The trace does not show the participants that the coordinator had yet to ask.
	status, known := h.status()
	return known && !status.Split
}

// status returns what the logs say of the transaction. Its cost depends on their length.
func (h *history) status() (_ engine.StatusView, known bool) {
	if h.cluster == nil {
		return engine.StatusView{}, false
	}
	status, err := h.cluster.Status(h.txn)
	return status, err == nil
}

// isOutcomeKnown reports whether the client or a running node knows the outcome.
func (h *history) isOutcomeKnown(end *ending) bool {
	c := &h.coordinator
	if answer := c.lastAnswer; answer != nil && answer.Word != view.ReplyUnknown && answer.Seq > c.firstRequest.Seq {
		if answer.Word != view.ReplyOK { // OK answers the client's PREPARE, and tells no outcome
			return true
		}
	}
	isUp := func(node string) bool { return h.node(node).crash == nil }
	for _, p := range h.voters() {
		isReplicated := p.learned != nil && p.learned.rec != nil && p.learned.rec.isEntry()
		knowsOutcome := h.hasLearned(p) || p.hasRejected()
		if knowsOutcome && (isUp(p.node) || isReplicated) {
			return true
		}
	}
	for _, decision := range []*event{end.commit, end.abort} {
		if decision != nil && decision.Node == c.node && isUp(c.node) {
			return true
		}
	}
	return false
}

// awaitedNodes returns the nodes that are still down after a crash in the lineage of an unsettled ending.
func (h *history) awaitedNodes(end *ending, events []*event) (nodes []string) {
	if end.isSettled() {
		return nil
	}
	for _, e := range events {
		if e.kind == kindFault && e.fault == h.node(e.Node).crash {
			nodes = append(nodes, e.Node)
		}
	}
	slices.SortFunc(nodes, compareNames)
	return nodes
}

// settledAt returns the sequence number of the event after which every participant knew the outcome. Later
// clauses are the epilogue. It returns the constant now, which follows all events, if there is to be none.
func (h *history) settledAt(end *ending) (seq uint64) {
	if !end.isSettled() || h.hasHeuristic() || h.isResumed() {
		return now
	}
	for _, e := range []*event{end.commit, end.abort} {
		if e != nil {
			seq = max(seq, e.Seq)
		}
	}
	for _, p := range h.voters() {
		if p.learned == nil { // it has nothing to log, so only the coordinator's messages end its part
			return now
		}
		seq = max(seq, p.learned.Seq)
	}
	return seq
}
