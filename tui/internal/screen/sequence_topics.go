package screen

import (
	"slices"

	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/explain/txntrace"
)

// This file gives each event of the sequence diagram its topic, and thereby its importance.

// eventTopics returns the topic of each event. The events are in the order of the trace.
func (p *painter) eventTopics(events []event) []topic {
	c := classifier{events: events, statementStart: p.s.Step.Start, isPlaying: p.isPlaying()}
	if a := p.account(); a != nil {
		c.subject = a.Txn
		c.isPartialCommit = a.State == txntrace.Split
	}
	topics := make([]topic, len(events))
	for i := range events {
		topics[i] = c.topicOf(i)
	}
	if p.drawsAccount() {
		p.promoteSteps(events, topics)
	} else {
		p.promoteLatest(events, topics)
	}
	return topics
}

// promoteSteps raises the most important event of each step of the account. Unless the steps are
// listed, the cards suffice for a record, a timestamp, a message to itself, a node that is
// blocked by a crash, and a harmless ACK after a restart.
func (p *painter) promoteSteps(events []event, topics []topic) {
	original := slices.Clone(topics)
	hasCrash := slices.ContainsFunc(events, func(e event) bool { return e.Kind == sequence.Crash })
	isRestart := func(e event) bool { return e.Kind == sequence.Restart }
	isHarmed := p.account() != nil && p.account().IsHarmed
	for _, step := range sequence.StepsIn(events).Numbers() {
		best := -1
		for i := range events {
			if events[i].Steps.Has(step) && (best < 0 || original[i] < original[best]) {
				best = i
			}
		}
		e := &events[best]
		isAckAfterRestart := e.Type == view.MsgAck && slices.ContainsFunc(events[:best], isRestart)
		isRoutine := e.Effect == sequence.Routine || (isAckAfterRestart && !isHarmed)
		isLocal := e.IsRecord() || e.From == e.To
		isOnCard := isLocal || isRoutine || (e.Kind == sequence.Blocked && hasCrash)
		if p.listsAccount() {
			topics[best] = min(topics[best], topicListedStep)
		} else if !isOnCard {
			topics[best] = min(topics[best], topicAccountStep)
		}
	}
}

// promoteLatest raises the last message that the key press has delivered, so that the key press
// has a visible effect. After a whole commit, that would only be an acknowledgement or a retry.
func (p *painter) promoteLatest(events []event, topics []topic) {
	isStepping := p.s.Step.IsRunning || len(p.s.Network.Messages) > 0
	latest := -1
	for i := range events {
		e := &events[i]
		isNewArrow := e.IsMessage() && !e.IsRemark() && e.EndsAtOrAfter(p.s.Step.From)
		if isNewArrow && (latest < 0 || e.EndSeq > events[latest].EndSeq) {
			latest = i
		}
	}
	if latest >= 0 && (isStepping || topics[latest] == topicCause) {
		topics[latest] = min(topics[latest], topicLatestMessage)
	}
}

// classifier finds the topic of an event from the event itself and from those around it.
type classifier struct {
	events          []event
	statementStart  uint64 // the Seq of the latest statement's first event
	subject         uint64 // the transaction of the account, or 0
	isPlaying       bool
	isPartialCommit bool // the subject has committed on some nodes only
}

func (c *classifier) topicOf(i int) topic {
	e := &c.events[i]
	var t topic
	switch {
	case e.Kind == sequence.InFlight:
		return topicInFlight
	case e.IsCatchUp:
		return topicCatchUp
	case e.IsFault():
		t = topicFault
	case e.IsMessage():
		t = c.messageTopic(i)
	case e.IsRecord():
		t = c.recordTopic(i)
	default:
		t = c.noteTopic(i)
	}
	if c.isContext(i) {
		return max(t, topicContext)
	}
	if isOfOtherTxn := c.subject != 0 && !e.HasNoTxn() && e.Txn != c.subject; isOfOtherTxn {
		return max(t, topicCause)
	}
	return t
}

// isContext reports whether an event is of an earlier statement and has no part in the subject's
// outcome: it belongs to another transaction, or precedes the events of the subject.
func (c *classifier) isContext(i int) bool {
	e := &c.events[i]
	if c.subject == 0 || e.IsInAccount() || e.EndsAtOrAfter(c.statementStart) {
		return false
	}
	if !e.HasNoTxn() {
		return e.Txn != c.subject
	}
	isOfSubject := func(o event) bool { return o.Txn == c.subject && !o.IsRemark() }
	return !slices.ContainsFunc(c.events[:i], isOfSubject)
}

func (c *classifier) messageTopic(i int) topic {
	e := &c.events[i]
	isVote := e.Type == view.MsgVote || e.Type == view.MsgOnePhaseReply
	isCited := e.EndsInListedFault || (e.IsInAccount() && !bringsOutcome(e))
	switch {
	case isVote && e.Effect == sequence.Failure && !c.isRepeat(i):
		return topicDecision
	case e.IsRemark():
		return c.selfMessageTopic(i)
	case e.Subject == sequence.SubjectRecoveryInquiry:
		return topicOutcome
	case e.Kind == sequence.Arrival && e.EndsInListedFault:
		// The account names this duplicate.
		return topicAccountStep
	case c.isRepeat(i):
		return topicRepeat
	case e.IsInquiry():
		return c.inquiryTopic(i)
	case e.Type == view.MsgPrecommit && (c.isPartialCommit || c.precedesTakeover(i)):
		// The outcome depends on which nodes it has reached.
		return topicDecision
	case isCited && e.Kind == sequence.Lost:
		return topicLoss
	case bringsOutcome(e) && e.IsOfOtherTxn && e.Txn == c.subject:
		return c.causeOrContext(e)
	case bringsOutcome(e) && e.HasFailed():
		return topicBlocking
	case bringsOutcome(e):
		return topicOutcome
	}
	switch e.Type {
	case view.MsgPrepare, view.MsgVote, view.MsgPrecommit, view.MsgOnePhase, view.MsgDecide:
		return topicVoting
	case view.MsgStateRequest:
		return topicTermination
	case view.MsgPrecommitAck:
		if e.HasFailed() {
			return topicTermination
		}
	case view.MsgAck:
		return topicAck
	case view.MsgOutcome, view.MsgStateReply:
		// A backup coordinator's PRECOMMIT is acknowledged with the new state.
		request := e.Round.Request
		if request != nil && request.Events[0].Type == view.MsgPrecommit {
			return topicAck
		}
		return topicFurtherInquiry
	case view.MsgRelease:
		return topicContext
	case view.MsgInstallSnapshot:
		return topicCatchUp
	case view.MsgEnd, view.MsgGetTimestamp, view.MsgTimestamp:
		return topicRemark
	}
	isRaftToDownNode := protocol.IsRaft(e.Type) && e.Kind == sequence.Refused
	if e.IsRecordOrReplication() && e.Type == view.MsgAppendEntries {
		return topicReplication
	}
	if e.IsRecordOrReplication() || isRaftToDownNode || c.isReadBeforeCommit(i) {
		return topicContext
	}
	return c.causeOrContext(e)
}

// precedesTakeover reports whether a backup coordinator takes over the transaction after an event.
func (c *classifier) precedesTakeover(i int) bool {
	takesOver := func(o event) bool { return o.IsTakeover() && o.Txn == c.events[i].Txn }
	return slices.ContainsFunc(c.events[i:], takesOver)
}

// isReadBeforeCommit reports whether a message is part of a read or a lock request that has not
// affected the outcome, and whose transaction has since begun to commit.
func (c *classifier) isReadBeforeCommit(i int) bool {
	e := &c.events[i]
	if !e.Round.Events[0].IsReadOrLock() || e.IsInAccount() || e.Effect != sequence.Neutral {
		return false
	}
	return slices.ContainsFunc(c.events[i:], func(o event) bool {
		return o.Txn == e.Txn && (o.Type == view.MsgPrepare || o.Type == view.MsgOnePhase)
	})
}

func (c *classifier) selfMessageTopic(i int) topic {
	e := &c.events[i]
	switch {
	case e.Type == view.MsgVote && !c.isRepeat(i):
		return topicOwnVote
	case bringsOutcome(e) && e.IsInAccount() && !c.showsOutcomeOn(e.To, e.Txn):
		// The node has become the leader of the range that has the decision.
		return topicCause
	}
	return topicSelfMessage
}

// showsOutcomeOn reports whether a node is seen to decide a transaction, or is at one end of an
// arrow with the outcome. If not, only its log record shows that the transaction has ended there.
func (c *classifier) showsOutcomeOn(node string, txn uint64) bool {
	for i := range c.events {
		e := &c.events[i]
		if e.Txn != txn || e.IsFault() {
			continue
		}
		commits := e.Kind == sequence.CommitPoint || (e.IsRecord() && e.Effect == sequence.Success)
		if e.From == node && (isVerdictOfAbort(e) || commits) {
			return true
		}
		isItsArrow := (e.To == node) != (e.From == node)
		if isItsArrow && bringsOutcome(e) && !e.HasFailed() {
			return true
		}
	}
	return false
}

// isVerdictOfAbort reports whether e is a no vote, or a note that its node aborts.
func isVerdictOfAbort(e *event) bool {
	return (e.IsMark() || e.Type == view.MsgVote) && e.Effect == sequence.Failure
}

// causeOrContext returns the topic of an event that is no step of a commit protocol.
func (c *classifier) causeOrContext(e *event) topic {
	isOwn := !e.HasNoTxn() || c.subject == 0
	if e.IsInAccount() || (isOwn && e.EndsAtOrAfter(c.statementStart)) {
		return topicCause
	}
	return topicContext
}

// bringsOutcome reports whether e is a message that says how its transaction has ended.
func bringsOutcome(e *event) bool {
	switch e.Type {
	case view.MsgCommit, view.MsgAbort, view.MsgOnePhaseReply:
		return e.IsMessage()
	case view.MsgOutcome, view.MsgStateReply:
		return e.Effect == sequence.Success || e.Effect == sequence.Failure
	}
	return false
}

// isRepeat reports whether a message tells its receiver nothing new. A restart makes the receiver
// forget what it was told.
func (c *classifier) isRepeat(i int) bool {
	e := &c.events[i]
	if e.HasNoTxn() {
		return false
	}
	for k := i - 1; k >= 0; k-- {
		earlier := &c.events[k]
		if earlier.Kind == sequence.Restart && earlier.From == e.To {
			return false
		}
		isOfSameTxn := earlier.Txn == e.Txn && earlier.IsOfOtherTxn == e.IsOfOtherTxn
		if !isOfSameTxn || earlier.To != e.To || earlier.HasFailed() != e.HasFailed() {
			continue
		}
		// A replica may have ignored the outcome. The account then has a step for a later attempt.
		if bringsOutcome(earlier) && bringsOutcome(e) {
			return (e.Steps &^ earlier.Steps).IsEmpty()
		}
		isEqual := earlier.From == e.From && earlier.HasSameTypeAndStatus(e)
		if isEqual && (e.HasFailed() || slices.Contains(retransmittedTypes, e.Type)) {
			return true
		}
	}
	return false
}

// retransmittedTypes lists the messages that a transaction needs once, unlike a read or a lock.
var retransmittedTypes = []string{
	view.MsgPrepare, view.MsgVote, view.MsgPrecommit, view.MsgPrecommitAck, view.MsgCommit,
	view.MsgAbort, view.MsgAck, view.MsgOnePhase, view.MsgDecide, view.MsgInquire, view.MsgAskPeer,
	view.MsgStateRequest,
}

// inquiryTopic returns the topic of an inquiry. An answer with the outcome raises its whole round.
func (c *classifier) inquiryTopic(i int) topic {
	for k := range i {
		earlier := &c.events[k]
		if earlier.IsInquiry() && !earlier.IsRemark() && earlier.Txn == c.events[i].Txn {
			return topicFurtherInquiry
		}
	}
	return topicBlocking
}

func (c *classifier) recordTopic(i int) topic {
	e := &c.events[i]
	isAbortInAccount := e.Type == view.RecordAborted && e.IsInAccount()
	isNotApplied := e.Type == view.RecordCommitted && e.Status == view.StatusAborted
	isCommitPoint := func(o event) bool { return o.Kind == sequence.CommitPoint && o.Txn == e.Txn }
	isOutcome := e.Type == view.RecordAborted || e.Type == view.RecordCommitted
	takesOver := func(o event) bool { return o.IsTakeover() && o.From == e.From && o.Txn == e.Txn }
	switch {
	case e.Type == view.RecordEnd:
		return topicRemark
	case e.Effect == sequence.Failure, isNotApplied:
		return topicDecision
	case isAbortInAccount && (c.isPartialCommit || c.decidesAlone(i) || c.isSourceOfOutcome(i)):
		return topicDecision
	case isAbortInAccount && c.followsUncitedVerdict(i):
		return topicDecision
	case isOutcome && e.IsInAccount() && !c.showsOutcomeOn(e.From, e.Txn):
		return topicOutcome
	case e.Type == view.RecordPrecommitted && slices.ContainsFunc(c.events[i:], takesOver):
		return topicTakeover
	case e.Effect != sequence.Success:
	case len(e.Round.Events) == 1, !slices.ContainsFunc(c.events, isCommitPoint):
		// The record shares the row of the commit point, or takes its place.
		return topicDecision
	}
	if !c.isLastBeforeCrash(i) {
		if e.Type == view.RecordPrepared && !c.isPlayingSecondPhase(i) {
			return topicPreparedRecord
		}
		return topicDiagramRecord
	}
	restarts := func(o event) bool { return o.Kind == sequence.Restart && o.From == e.From }
	if slices.ContainsFunc(c.events[i:], restarts) {
		return topicReplay
	}
	return topicCrashRecord
}

// isPlayingSecondPhase reports whether a statement still plays, and the outcome of an event's
// transaction has been sent. The messages in flight then need the rows of the first phase.
func (c *classifier) isPlayingSecondPhase(i int) bool {
	sendsOutcome := func(o event) bool {
		return o.Txn == c.events[i].Txn && !o.IsOfOtherTxn && bringsOutcome(&o)
	}
	return c.isPlaying && slices.ContainsFunc(c.events[i:], sendsOutcome)
}

// isSourceOfOutcome reports whether a node passes on the outcome of its record, although nothing
// before the record has decided it. The anchor does so if it finds no decision.
func (c *classifier) isSourceOfOutcome(i int) bool {
	record := &c.events[i]
	hasDecided := func(o event) bool {
		return o.Txn == record.Txn && !o.IsFault() && (bringsOutcome(&o) || isVerdictOfAbort(&o))
	}
	passesOn := func(o event) bool {
		return o.Txn == record.Txn && o.From == record.From && bringsOutcome(&o)
	}
	isFirst := !slices.ContainsFunc(c.events[:i], hasDecided)
	return isFirst && slices.ContainsFunc(c.events[i:], passesOn)
}

// followsUncitedVerdict reports whether a record follows its node's note of an abort, and the account
// cites only the record. It does so where a request rolls back Percolator's primary lock.
func (c *classifier) followsUncitedVerdict(i int) bool {
	if i == 0 {
		return false
	}
	record, note := &c.events[i], &c.events[i-1]
	isOwnNote := note.Kind == sequence.Note && note.From == record.From && note.Txn == record.Txn
	return isOwnNote && isVerdictOfAbort(note) && !note.IsInAccount()
}

// isLastBeforeCrash reports whether a record is the last act of its node before a crash that has
// interrupted the transaction. Nothing else tells how far the node had come, unless a note says
// what its recovery has read.
func (c *classifier) isLastBeforeCrash(i int) bool {
	node := c.events[i].From
	isReplay := func(o event) bool { return o.Subject == sequence.SubjectReplay && o.From == node }
	if slices.ContainsFunc(c.events[i:], isReplay) {
		return false
	}
	for k := i + 1; k < len(c.events); k++ {
		if next := &c.events[k]; next.From == node && !next.IsRemark() {
			return next.Kind == sequence.Crash && (next.IsInAccount() || !next.IsExternal)
		}
	}
	return false
}

// decidesAlone reports whether the node of an event has begun to decide without the coordinator:
// as the backup coordinator, or by asking its peers after a restart.
func (c *classifier) decidesAlone(i int) bool {
	hasRestarted := false
	for k := range i {
		earlier := &c.events[k]
		switch {
		case earlier.From != c.events[i].From:
		case earlier.Kind == sequence.Restart:
			hasRestarted = true
		case earlier.IsTakeover(), hasRestarted && earlier.Type == view.MsgAskPeer:
			return true
		}
	}
	return false
}

func (c *classifier) noteTopic(i int) topic {
	e := &c.events[i]
	isNewLeader := e.Subject == sequence.SubjectNewLeader
	switch {
	case e.Kind == sequence.CommitPoint:
		return topicDecision
	case e.Kind == sequence.RepeatCount:
		return topicRepeat
	case e.Kind == sequence.Blocked:
		return topicBlocked
	case e.Kind == sequence.RecordLost:
		return topicCause
	case e.Subject == sequence.SubjectReplay && e.Effect == sequence.Failure:
		return topicPresumedAbort
	case e.Subject == sequence.SubjectReplay:
		return topicReplay
	case e.IsTakeover(), isNewLeader && (e.IsInAccount() || c.subject == 0):
		return topicTakeover
	case isNewLeader:
		return topicCause
	case c.isAtCommitPoint(i), e.IsMajority && c.commitsInOnePhase(e.Txn):
		return topicMajority
	case e.IsRemark():
		return topicRemark
	case e.IsInAccount() && e.Txn == c.subject && !c.precedesAbortNote(i):
		// Such a note is a timeout, a heuristic decision, or the expiry of a lock.
		return topicDecision
	}
	return c.causeOrContext(e)
}

// isAtCommitPoint reports whether a note is about the trace event that is the commit point.
func (c *classifier) isAtCommitPoint(i int) bool {
	if i+1 == len(c.events) {
		return false
	}
	next := &c.events[i+1]
	return next.Kind == sequence.CommitPoint && next.Seq == c.events[i].Seq
}

// commitsInOnePhase reports whether a transaction's only log entry is also its decision.
func (c *classifier) commitsInOnePhase(txn uint64) bool {
	return slices.ContainsFunc(c.events, func(e event) bool {
		return e.Txn == txn && e.Type == view.MsgOnePhase
	})
}

// precedesAbortNote reports whether the next event is a note that says as much, as "aborts: no
// answer" does after a timeout.
func (c *classifier) precedesAbortNote(i int) bool {
	if i+1 == len(c.events) {
		return false
	}
	next := &c.events[i+1]
	isAbortNote := next.Kind == sequence.Note && next.Effect == sequence.Failure
	return isAbortNote && next.From == c.events[i].From && next.IsInAccount()
}
