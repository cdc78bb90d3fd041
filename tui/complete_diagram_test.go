package tui

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
)

// This file lists the facts of the sequence diagram, from the engine's trace.

func (e *expectation) expectDiagram() {
	// The cards keep their transaction while the focus is on an election.
	if !slices.Contains(e.related, e.txn) {
		e.events = nil
	}
	e.expectFaults()
	if e.firstPrepare == never || e.events == nil {
		return
	}
	var messages []*fact
	for _, f := range newTruth(e.trace, nil, never).facts {
		switch {
		case f.Txn != e.txn:
		case f.Message != 0:
			messages = append(messages, f)
		case f.RecordType() == view.RecordPrepared && f.sync != 0:
			e.expectPrepared(f)
		}
	}
	e.rankLatest(messages)
	e.expectRounds(messages)
	e.separateVotes()
	for _, node := range e.c.NodeNames() {
		e.expectOutcome(node, messages)
	}
	e.expectDecision()
	e.expectBlocking(messages)
}

func (e *expectation) expectPrepared(record *fact) {
	isDrawn := func(it item) bool {
		return it.form == synced && it.from == record.Node && strings.HasPrefix(it.label, "PRE") &&
			record.isRecord(it.label)
	}
	// The diagram has the records of the participants, and not those of their followers.
	isParticipant := e.hasEvent(func(v *engine.TraceView) bool {
		return v.MessageType() == view.MsgPrepare && v.EventKind() == engine.TraceDeliver &&
			v.Node == record.Node && v.Seq < record.Seq && (e.c.Replicas() == 1 || v.Range == record.Range)
	})
	if isParticipant {
		f := e.add(inDiagram, "record", supporting, "PREPARED on "+record.Node, "")
		f.items = []func(item) bool{isDrawn}
		e.joinRound(f)
		// While the second phase plays, the table does not move for a record of the first.
		if e.isPaused && (e.hasEvent(announcesCommit) || e.hasEvent(announcesAbort)) {
			f.level = background
			f.levelIfShown = supporting
		}
	}
	// The record shows how far a node had come before its crash.
	isLaterCrash := func(v engine.TraceView) bool {
		return v.EventKind() == engine.TraceCrash && v.Node == record.Node && v.Seq > record.Seq
	}
	if slices.ContainsFunc(e.trace, isLaterCrash) {
		e.addRank(inDiagram, supporting).items = []func(item) bool{isDrawn}
	}
}

// joinRound gives a row to each record that equals f. A node that leads two ranges has two, and the
// diagram shows both or none.
func (e *expectation) joinRound(f *lectureFact) {
	isOther := func(o *lectureFact) bool { return o.place != f.place || o.text != f.text }
	round := slices.DeleteFunc(slices.Clone(e.facts), isOther)
	for _, record := range round {
		record.numRoundRows = len(round)
	}
}

// rankLatest makes the messages of the last key press essential, with the rest of their rounds.
func (e *expectation) rankLatest(messages []*fact) {
	for _, latest := range messages {
		isNew := max(latest.Seq, latest.arrival, latest.failure) >= e.actionStart
		if !isNew || latest.Node == latest.Peer || (!e.isPaused && len(e.c.Messages()) == 0) {
			continue
		}
		for _, m := range messages {
			if m.MessageType() == latest.MessageType() && m.Node != m.Peer {
				e.addRank(inDiagram, essential).items = []func(item) bool{m.isDrawnAs}
			}
		}
	}
}

// rankFailedMessages makes the first failed message of each link and type essential in an ending,
// where it is a step of WHY.
func (e *expectation) rankFailedMessages() {
	for _, m := range newTruth(e.trace, nil, never).facts {
		if m.Txn == e.txn && m.failure != 0 {
			e.addRank(inDiagram, essential).items = []func(item) bool{m.isDrawnAs}
		}
	}
}

// isDrawnAs reports whether an item of the diagram stands for a message.
func (f *fact) isDrawnAs(it item) bool {
	hasFate := f.arrival == 0 || (it.form != failed && it.form != losing)
	return it.from == f.Node && it.to == f.Peer && hasFate && f.isNamed(it.label)
}

func (e *expectation) addItems(kind string, l factLevel, text string, items ...func(item) bool) {
	e.add(inDiagram, kind, l, text, "").items = items
}

// addMessages expects an arrow for each message, in the given order.
func (e *expectation) addMessages(kind string, level factLevel, messages ...*fact) {
	var items []func(item) bool
	for _, m := range messages {
		items = append(items, m.isDrawnAs)
	}
	m := messages[len(messages)-1]
	e.addItems(kind, level, fmt.Sprint(m.MessageType(), " from ", m.Node, " to ", m.Peer), items...)
}

func (e *expectation) hasEvent(matches func(*engine.TraceView) bool) bool {
	return slices.ContainsFunc(e.events, matches)
}

// expectFaults expects the crashes and restarts of the last line, and those within the commit.
func (e *expectation) expectFaults() {
	for i := range e.trace {
		v := &e.trace[i]
		var mark form
		switch v.EventKind() {
		case engine.TraceCrash:
			mark = crash
		case engine.TraceRecover:
			mark = recovery
		default:
			continue
		}
		isInCommit := v.Seq > e.firstPrepare && e.hasEvent(func(later *engine.TraceView) bool {
			return later.Seq > v.Seq && (later.Node == v.Node || later.Peer == v.Node)
		})
		if isInCommit || v.Seq > e.before.seq {
			e.addItems(string(mark), essential, v.Node, func(it item) bool {
				return it.form == mark && it.from == v.Node
			})
		}
		hasReached := func(point string) bool {
			return e.hasEvent(func(earlier *engine.TraceView) bool {
				return earlier.Seq < v.Seq && earlier.Node == v.Node && earlier.Event == point
			})
		}
		isInDoubt := hasReached("prepare.logged") && !hasReached("decision.applied")
		// A replica restarts as a follower, which has no role.
		hasUnfinishedRole := e.c.Replicas() == 1 && (isInDoubt || hasReached("decision.logged"))
		// Percolator's coordinator logs nothing: its decision is the primary's record.
		if e.protocol.Describe().UsesAnchor && hasReached("decision.logged") {
			hasUnfinishedRole = false
		}
		if mark == recovery && isInCommit && hasUnfinishedRole {
			e.add(inDiagram, "what recovery read", supporting, v.Node, `(reads|finds) \w+`)
		}
	}
}

func (e *expectation) expectRounds(messages []*fact) {
	levels := map[string]factLevel{
		view.MsgPrepare: essential, view.MsgVote: essential, view.MsgAck: supporting,
	}
	isExpected := map[[3]string]bool{}
	for _, m := range messages {
		level, route := levels[m.MessageType()], [3]string{m.MessageType(), m.Node, m.Peer}
		if level == 0 || isExpected[route] {
			continue
		}
		isExpected[route] = true
		isVoteNo := m.MessageType() == view.MsgVote && m.Reason() != ""
		if m.Node != m.Peer || isVoteNo {
			e.addMessages(m.MessageType(), level, m)
		} else if m.arrival != 0 {
			e.addMessages("message to itself", optional, m)
		}
	}
}

// separateVotes gives each vote its own row if one is a no, or if a participant has crashed just
// after sending one. The diagram shows all votes or none.
func (e *expectation) separateVotes() {
	hasCrashedAtVote := false
	for i := 1; i < len(e.trace); i++ {
		followsVote := e.trace[i-1].Event == "vote.sent" && e.trace[i-1].Txn == e.txn
		hasCrashedAtVote = hasCrashedAtVote || (followsVote && e.trace[i].EventKind() == engine.TraceCrash)
	}
	isNo := func(v *engine.TraceView) bool { return v.MessageType() == view.MsgVote && v.Reason() != "" }
	if !hasCrashedAtVote && !e.hasEvent(isNo) {
		return
	}
	isOther := func(f *lectureFact) bool { return f.kind != view.MsgVote }
	votes := slices.DeleteFunc(slices.Clone(e.facts), isOther)
	for _, vote := range votes {
		vote.numRoundRows = len(votes)
	}
}

func isPartition(v engine.TraceView) bool { return v.Event == view.EventPartition }

func isInquiry(m *fact) bool {
	return m.MessageType() == view.MsgInquire || m.MessageType() == view.MsgAskPeer
}

func announcesAbort(v *engine.TraceView) bool {
	isAnswer := v.MessageType() == view.MsgOutcome && v.Status() == view.OutcomeAborted
	return isAnswer || v.MessageType() == view.MsgAbort
}

func announcesCommit(v *engine.TraceView) bool {
	isAnswer := v.MessageType() == view.MsgOutcome && v.Status() == view.OutcomeCommitted
	return isAnswer || v.MessageType() == view.MsgCommit
}

// expectOutcome expects the first message that has brought the outcome to a prepared node, below
// the inquiry that it answers.
func (e *expectation) expectOutcome(node string, messages []*fact) {
	i := slices.IndexFunc(messages, func(m *fact) bool {
		hasOutcome := announcesCommit(m.TraceView) || announcesAbort(m.TraceView)
		return hasOutcome && m.Peer == node && m.arrival != 0
	})
	hasPrepared := e.hasEvent(func(v *engine.TraceView) bool {
		return v.Node == node && v.RecordType() == view.RecordPrepared
	})
	if i < 0 || !hasPrepared || messages[i].Node == node {
		return
	}
	outcome := messages[i]
	// An answer is sent before its sender receives anything else.
	var cause *fact
	for _, m := range messages[:i] {
		if m.Peer == outcome.Node && m.arrival != 0 && m.arrival < outcome.Seq {
			cause = m
		}
	}
	isAsked := cause != nil && isInquiry(cause) && cause.Node == node
	if isAsked && outcome.MessageType() == view.MsgOutcome {
		e.addMessages("inquiry and answer", essential, cause, outcome)
	} else {
		e.addMessages("outcome", essential, outcome)
	}
}

func (e *expectation) expectDecision() {
	reaches := func(point string) bool {
		return e.hasEvent(func(v *engine.TraceView) bool { return v.Event == point })
	}
	status, _ := e.c.Status(e.txn)
	isDurable := reaches("decision.logged") || e.hasEvent(announcesCommit)
	if status.Outcome == view.OutcomeCommitted && isDurable {
		e.add(inDiagram, "commit point", essential, "commit point", "commit point")
	}
	if e.hasEvent(announcesAbort) {
		e.add(inDiagram, "abort", essential, "abort", `ABORT|abort|rolls T\d+ back`)
	}
	if reaches("termination.started") {
		e.add(inDiagram, "takeover", essential, "takes over", "takes over|backup coordinator")
	}
}

func (e *expectation) expectBlocking(messages []*fact) {
	if !e.hasEvent(func(v *engine.TraceView) bool { return v.EventKind() == engine.TraceBlocked }) {
		return
	}
	// Without a crash, nothing else says why the node waits.
	blocking := e.add(inDiagram, "blocking", supporting, "blocked", "blocked")
	blocking.levelIfShown = essentialIf(slices.ContainsFunc(e.trace, isPartition), 0)
	isUnanswered := func(m *fact) bool { return isInquiry(m) && m.failure != 0 }
	if i := slices.IndexFunc(messages, isUnanswered); i >= 0 {
		e.addMessages("unanswered inquiry", supporting, messages[i])
	}
}
