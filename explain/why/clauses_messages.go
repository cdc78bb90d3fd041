package why

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/explain/txntrace"
)

// sendClause returns the clause of a message, or nil if the clause of its effect implies it.
func (w *writer) sendClause(m *txntrace.Message) *clause {
	switch {
	case m.IsInquiry():
		return w.inquiryClause(m)
	case m.IsRejection():
		return w.rejectionClause(m)
	case m.Is(view.MsgVote):
		return w.yesVoteClause(m)
	case w.ReportsEarlierCommit(m):
		return says(m.From, "answered that {it|they} had committed")
	case m.Is(view.MsgValidateReply):
		return says(m.From, "confirmed them")
	case m.Is(view.MsgAck) && m.Request.Is(view.MsgCommit) && m.Previous == nil && w.hasNoRecord(m.From):
		return says(m.From, "had no record of %s, so {it|they} acknowledged without committing", w.txnName()).as(milestone)
	case m.Is(view.MsgAck, view.MsgPrecommitAck) && m.Previous == nil:
		return says(m.From, "acknowledged").as(epilogue)
	case m.Is(view.MsgAck):
		return says(m.From, "acknowledged again").as(detail)
	case m.Is(view.MsgOutcome):
		return w.answerToInquiryClause(m)
	case m.IsOfStatement() && m.Previous == nil && m.From.Node == m.To.Node:
		return says(m.From, "tried to "+verbOf[m.Kind]+" %s", w.keysOf(m)).as(detail)
	case m.IsOfStatement() && m.Previous == nil:
		return says(m.From, "asked {whom} to "+verbOf[m.Kind]+" %s", w.keysOf(m)).to(m.To).as(detail)
	case m.ExpectsReply() || m.Is(view.MsgAbort):
		return w.requestClause(m)
	}
	return nil
}

// hasNoRecord reports whether a participant has lost its PREPARED record, or has never had one, and has logged nothing else.
func (w *writer) hasNoRecord(a txntrace.Actor) bool {
	return !slices.ContainsFunc(w.Records, func(r *txntrace.Record) bool {
		isLostPrepared := r.RecordType() == view.RecordPrepared && r.IsLost
		return r.Range == a.Range && !isLostPrepared
	})
}

// ownRange names a participant that its own node asks.
const ownRange = "its own range"

var verbOf = map[string]string{view.MsgRead: "read", view.MsgScan: "scan", view.MsgLock: "lock"}

func (w *writer) keysOf(m *txntrace.Message) string {
	if m.Is(view.MsgScan) {
		return "its keys"
	}
	return w.quote(m.Sent.Key())
}

// requestClause returns the clause of a request of the commit protocol.
func (w *writer) requestClause(m *txntrace.Message) *clause {
	if m.Previous != nil && slices.Contains(w.lineage, m.First().Sent) {
		return w.repeatClause(m)
	}
	template := "sent " + w.term(m.Kind) + " to {whom}"
	switch {
	case m.IsOfStatement():
		return nil
	case m.Is(view.MsgGetTimestamp) && m.From.Node == m.To.Node:
		template = "asked its oracle for a timestamp"
	case m.Is(view.MsgGetTimestamp):
		template = "asked the oracle on {whom} for a timestamp"
	case m.Is(view.MsgOnePhase) && w.Protocol == protocol.None:
		template = "asked {whom} to commit, without a vote"
	case m.Is(view.MsgOnePhase) && m.From.Node == m.To.Node:
		template = "was the only participant"
	case m.Is(view.MsgOnePhase):
		template = "asked {whom} to commit in one phase"
	case m.Is(view.MsgWithdraw):
		template = "asked {whom} to withdraw the request, unless it had committed"
	case m.Is(view.MsgValidate):
		template = "asked {whom} to confirm its locks"
	case m.Is(view.MsgDecide) && w.LastOfKind(m.Sent.Seq, engine.TraceCommitWait) != nil, // the votes preceded the wait
		m.Is(view.MsgDecide) && w.Omits(safety.PrimaryFirst) && w.Omissions != nil:
		template = "then asked {whom} to log the decision"
		if w.Protocol == protocol.Percolator {
			template = "then asked {whom} to commit the primary lock"
		}
	case m.Is(view.MsgDecide) && m.From.Node == m.To.Node:
		template = "had all votes"
	case m.Is(view.MsgDecide) && w.Protocol == protocol.Percolator:
		template = "had all votes, and asked {whom} to commit the primary lock"
	case m.Is(view.MsgDecide):
		template = "had all votes, and asked {whom} to log the decision"
	}
	c := says(m.From, template).to(m.To)
	c.isTimed = m.Previous != nil
	if !m.Is(view.MsgPrepare, view.MsgPrecommit, view.MsgCommit, view.MsgAbort) {
		c.self = ownRange
	}
	if late := w.lateVoters(); m.Is(view.MsgAbort) && late != nil {
		c.note = "It had decided before the yes of " + w.names(late) + " arrived"
	}
	return c
}

// lateVoters returns the participants whose yes votes arrived just after the decision to abort.
func (w *writer) lateVoters() (late []txntrace.Actor) {
	abort := w.Coordinator.Abort
	for _, m := range w.Messages {
		isFirstYes := m.Is(view.MsgVote) && !m.IsRejection() && m.Previous == nil
		isLate := abort != nil && m.Delivered != nil && m.Delivered.Seq > abort.Seq
		if isFirstYes && isLate && m.Delivered.Time == abort.Time {
			late = append(late, m.From)
		}
	}
	return late
}

// repeatClause returns the clause of a retransmission. A request is also resent while it waits for a
// lock, which is not worth telling.
func (w *writer) repeatClause(m *txntrace.Message) *clause {
	isOfExchange := func(other *txntrace.Message) bool { return other.Kind == m.Kind || other.Request.Is(m.Kind) }
	if m.Failure != nil && w.isIsolatedBy(m.Failure.Fault) {
		if m.To.Node == m.Previous.To.Node {
			return nil
		}
		return says(m.From, "resent %s to {whom} in vain", w.nounOf(m).definite).to(m.To).timed()
	}
	first := m.First().Sent.Seq
	hasRestarted := w.HasCrashedBetween(m.From.Node, first, m.Sent.Seq)
	isRedirected := m.To.Node != m.First().To.Node
	if !hasRestarted && !isRedirected && w.Obstacles(m.To.Range, first, m.Sent.Seq, isOfExchange) == nil {
		return nil
	}
	return says(m.From, "resent %s to {whom}", w.nounOf(m).definite).to(m.To).timed()
}

func (w *writer) yesVoteClause(m *txntrace.Message) *clause {
	if m.Previous != nil {
		return says(m.From, "voted yes again")
	}
	c := says(m.From, "voted yes").as(milestone)
	p := w.ByRange[m.From.Range]
	switch {
	case w.OutcomeBeforeVote(p) != nil:
		c.template += ", but had learned the outcome while the vote waited for the log"
	case p.Heuristic != nil && p.Heuristic.Seq < m.Sent.Seq:
		c.template += ", because the vote had only waited for the log"
	case w.Protocol == protocol.Percolator:
		c.note = "{Its|Their} keys were then locked"
	default:
		c.note = "{It was|They were} then in doubt"
	}
	return c
}

func (w *writer) rejectionClause(m *txntrace.Message) *clause {
	verb := "refused"
	switch {
	case m.Is(view.MsgVote):
		verb = "voted no"
	case m.Request.Is(view.MsgWithdraw) && m.Sent.Reason() == view.ReasonWithdrawn:
		if learned := w.ByRange[m.From.Range].Learned; learned != nil && learned.Record != nil {
			return nil // the record has the clause
		}
		return says(m.From, "had not committed %s, so it aborted", w.txnName()).as(essential)
	case m.Is(view.MsgOnePhaseReply):
		verb = "refused to commit"
	case m.Is(view.MsgValidateReply) && m.Sent.Reason() == view.ReasonWriteConflict:
		verb = "checked the reads again, and refused"
	case m.Is(view.MsgGranted):
		verb = "refused the lock"
	case m.Status() == view.ReasonUncertain: // the coordinator's reaction has a clause
		return nil
	}
	if m.Sent.NoVoteReason() != "" {
		return says(m.From, verb+"%s", noVoteSuffix(m)).as(essential)
	}
	if m.Sent.Reason() == view.ReasonVotedNo {
		return says(m.From, verb+", as VOTE had ordered").as(essential)
	}
	if w.isInSummary[m.Sent] && m.Sent.Reason() != view.ReasonLockLost {
		return says(m.From, verb).as(essential)
	}
	return says(m.From, verb+", because %s", w.reasonOf(m)).as(essential)
}

func (w *writer) inquiryClause(m *txntrace.Message) *clause {
	isOwnNode := m.From.Node == m.To.Node
	endsItsRound := func(e *txntrace.Event) bool {
		return e.EventKind() == engine.TraceBlocked && slices.Contains(w.RoundBefore(e), m)
	}
	var template string
	switch {
	case w.isToldWithLoss(m), m.Is(view.MsgInquire) && w.has(endsItsRound): // see lostInquiryClause and blockedClause
		return nil
	case m.Is(view.MsgInquire) && wasReceiverUnreachable(m):
		template = "could not reach {whom}"
	case m.Is(view.MsgInquire) && isOwnNode: // see isAnswer
		return nil
	case m.Is(view.MsgInquire):
		template = "asked {whom} for the outcome"
	case w.Protocol == protocol.Percolator && m.From == m.To:
		template = "checked its own primary lock"
	case w.Protocol == protocol.Percolator:
		template = "checked the primary lock on {whom}"
	case w.Anchor != nil && isOwnNode:
		template = "asked the anchor range, which it led"
	case w.Anchor != nil:
		template = "asked the anchor range on {whom}"
	default:
		template = "asked {whom}"
	}
	c := says(m.From, template).to(m.To)
	c.isTimed = !slices.ContainsFunc(w.Faults, func(f *txntrace.Fault) bool { return w.InquiryAfterRestart(f) == m.Sent })
	c.opening = w.openingOf(m)
	c.self = ownRange
	return c
}

// isToldWithLoss reports whether a message is an inquiry whose send and immediate loss share one clause.
func (w *writer) isToldWithLoss(m *txntrace.Message) bool {
	loss := m.Failure
	isLostAtOnce := slices.Contains(w.lineage, loss) && loss.EventKind() == engine.TraceLost && loss.Time == m.Sent.Time
	return m.IsInquiry() && isLostAtOnce && !w.isIsolatedBy(loss.Fault)
}

func (w *writer) lostInquiryClause(m *txntrace.Message) *clause {
	c := says(m.From, "sent {whom} an inquiry, which was lost")
	if f := m.Failure.Fault; f.Kind == txntrace.FaultPartition {
		c = says(m.From, c.template+" in %s", "the partition "+sidesOf(f.Event))
	}
	c.opening = w.openingOf(m)
	return c.to(m.To).showing([]*txntrace.Message{m}).as(essential).timed()
}

// wasReceiverUnreachable reports whether a message failed because of a crash or a partition that preceded its
// send. A fault that hits a message in flight has a later clause, which the clause of the send must not anticipate.
func wasReceiverUnreachable(m *txntrace.Message) bool {
	if m.Failure == nil {
		return false
	}
	fault := m.Failure.Fault
	return fault.Kind != txntrace.FaultDrop && fault.Event.Seq < m.Sent.Seq
}

// openingOf names the request for which an inquiry was made, or returns "".
func (w *writer) openingOf(inquiry *txntrace.Message) string {
	waiter := inquiry.Sent.Waiter
	if waiter == nil {
		return ""
	}
	return "When " + w.namer.Full(waiter.Txn) + " needed " + w.quote(waiter.Key()) + ","
}

// blockedClause returns the clause of a round of inquiries from which a participant learned nothing.
func (w *writer) blockedClause(e *txntrace.Event) *clause {
	asksThirdNode := func(m *txntrace.Message) bool {
		isOwnQuestion := m.Is(view.MsgAskPeer, view.MsgStateRequest) && m.From.Node == e.Node && m.Sent.Seq < e.Seq
		return isOwnQuestion && m.To.Node != e.Node && m.To.Node != w.Coordinator.Node
	}
	isToldInquiry := func(m *txntrace.Message) bool { return m.Is(view.MsgInquire) && w.isToldWithLoss(m) }
	round := w.RoundBefore(e)
	template := "asked the coordinator and the other sites, but learned nothing"
	switch {
	case w.Protocol == protocol.Percolator:
		template = "could not reach the primary lock"
	case w.Protocol == protocol.Anchored:
		template = "got no answer from the anchor range"
	case !slices.ContainsFunc(w.Messages, asksThirdNode):
		template = "asked the coordinator, but learned nothing"
	case slices.ContainsFunc(round, isToldInquiry):
		template = "asked the other sites, but learned nothing"
		round = slices.DeleteFunc(round, isToldInquiry)
	}
	c := says(txntrace.Actor{Node: e.Node}, template).showing(round).as(detail).timed()
	c.note = "{It was|They were} blocked"
	if slices.ContainsFunc(w.ParticipantsOn(e.Node), (*txntrace.Participant).IsInDoubt) {
		c.importance = essential
	}
	if peers := w.UnaskedPeers(e); len(peers) > 0 {
		c.note += ", although " + w.names(actorsOf(peers)) + " knew the outcome (ask-peers is off)"
		c.importance = essential
	}
	for _, m := range round {
		c.opening = cmp.Or(c.opening, w.openingOf(m))
		c.isInterval = c.isInterval || m.Sent.Time < e.Time
	}
	return c
}

// isAbortAfterEnd reports whether a message is the answer abort of a coordinator that has forgotten its commit.
func (w *writer) isAbortAfterEnd(m *txntrace.Message) bool {
	isAbort := m.IsFromCoordinator() && isAnswer(m) && m.Status() == view.StatusAborted
	return isAbort && w.LastRecord(view.RecordCommit) != nil
}

// answerToInquiryClause returns the clause of a coordinator that answers without a record. Any other
// answer is implied by the clause of the participant that acts on it.
func (w *writer) answerToInquiryClause(m *txntrace.Message) *clause {
	abort := w.Coordinator.Abort
	switch {
	case !m.IsFromCoordinator(), !isAnswer(m):
		return nil
	case w.isAbortAfterEnd(m):
		return says(m.From, "had forgotten %s after its END record, so it answered abort", w.txnName()).as(essential)
	case m.Status() == view.StatusAborted && (abort == nil || abort.Seq > m.Sent.Seq):
		return says(m.From, "had no COMMIT record of %s, so it answered abort", w.txnName()).as(essential)
	case m.Status() == view.StatusUnknown:
		return says(m.From, "did not know the outcome")
	}
	return nil
}

// noun is the name of a kind of message in a sentence.
type noun struct {
	singular, plural     string
	definite, indefinite string // the singular with its article, which a name such as PREPARE does not take
	isOfSender           bool   // it is "the vote of n2", and not "the PREPARE to n2"
}

func (w *writer) nounOf(m *txntrace.Message) noun {
	switch m.Kind {
	case view.MsgVote:
		return noun{"vote", "votes", "the vote", "a vote", true}
	case view.MsgAck, view.MsgPrecommitAck:
		return noun{"acknowledgement", "acknowledgements", "the acknowledgement", "an acknowledgement", true}
	case view.MsgInquire, view.MsgAskPeer:
		return noun{"inquiry", "inquiries", "the inquiry", "an inquiry", true}
	case view.MsgOutcome:
		return noun{"answer", "answers", "the answer", "an answer", false}
	case view.MsgStateReply:
		return noun{"state", "states", "the state", "a state", true}
	case view.MsgOnePhase, view.MsgGetTimestamp:
		return noun{"request", "requests", "the request", "a request", false}
	case view.MsgDecide:
		return noun{"decision", "decisions", "the decision", "a decision", false}
	case view.MsgOnePhaseReply, view.MsgDecideReply, view.MsgValidateReply,
		view.MsgValue, view.MsgPairs, view.MsgGranted, view.MsgWaiting, view.MsgTimestamp:
		return noun{"reply", "replies", "the reply", "a reply", true}
	}
	name := w.term(m.Kind)
	return noun{name, name + "s", name, name, false}
}

// fateClause returns a clause whose subject is a failed message, as in "the vote of n2 was lost". fate is the
// template that follows "was".
func (w *writer) fateClause(m *txntrace.Message, fate string, args ...any) *clause {
	n := w.nounOf(m)
	subject := "the {" + n.singular + "|" + n.plural + "}"
	predicate := " {was|were} " + fate
	switch {
	case m.IsRaft:
		return sentence("{a Raft message|Raft messages} to {whom}"+predicate, args...).
			to(txntrace.Actor{Node: m.To.Node}).as(essential)
	case n.isOfSender:
		return sentence(subject+" of {whom}"+predicate, args...).to(m.From).as(essential)
	}
	return sentence(subject+" to {whom}"+predicate, args...).to(m.To).as(essential)
}
