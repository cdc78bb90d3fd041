package txntrace

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/protocol"
	"conclave/engine/view"
)

// Situation is how far a node had come with the transaction when it crashed. The functions of this file run
// while the trace is read, so the model is that of the moment.
type Situation struct {
	Stage Stage
	Word  string  // the type of the record or message that the stage refers to
	Peers []Actor // for BeforePrepare and BeforeAsking, those not asked yet; for AfterPrecommit, its receivers
}

// Stage is a place in a node's part of the protocol.
type Stage uint8

// The stages. Those from AfterLogging on name the last thing that the node did.
const (
	NoStage Stage = iota
	WhileOpen
	WhileLocking
	WhileWaiting // for a lock on that node
	DuringCommit // without a commit protocol
	BeforeRequest
	BeforePrepare
	BeforeAsking // to commit, without a commit protocol
	BeforeVote
	BeforeDecision
	BeforeAskingPrimary
	BeforePrimaryCommit
	BeforeLogging
	BeforeSync
	BeforeMajority
	BeforeSending
	BeforePrecommit // it has sent PRECOMMIT only to its own node
	BeforeAck
	BeforeReply  // to the coordinator
	BeforeResult // to the client
	AfterLogging
	AfterVote
	AfterPrecommit
	AfterAskingPrimary
	AfterAskingAnchor
)

// noteSituation sets the situation of a crash, and whether it has an effect on the transaction.
func (t *Txn) noteSituation(f *Fault) {
	node := f.Event.Node
	// An abort before the commit, or in one phase, leaves the coordinator nothing to do.
	hasEnded := t.Coordinator.IsFinished || (t.Coordinator.Abort != nil && !t.HasAskedForVotes())
	if node == t.Coordinator.Node && !hasEnded {
		f.HasEffect = true
		f.Situation = t.coordinatorSituation()
		return
	}
	for _, p := range t.ParticipantsOn(node) {
		isReplaced := p.elected != nil && t.partition.separates(node, p.elected.Node)
		if situation := t.participantSituation(p); situation.Stage != NoStage && !isReplaced {
			f.HasEffect = true
			f.Situation = situation
			return
		}
	}
}

func (t *Txn) coordinatorSituation() Situation {
	c := &t.Coordinator
	decision := t.loggedDecision()
	point := t.node(c.Node).lastPoint
	isAboutToAbort := point != nil && crashpoint.Lookup(point.Event) == crashpoint.AbortSend
	switch {
	case c.FirstRequest == nil && t.isCommitRequested():
		return Situation{Stage: BeforeRequest}
	case c.FirstRequest == nil:
		return Situation{Stage: WhileOpen}
	case c.Crash != nil && decision == nil: // it has crashed before, and remembers nothing
		return Situation{}
	case decision != nil && decision.Node == c.Node:
		return situationOfRecord(decision)
	case c.Abort != nil, isAboutToAbort:
		return Situation{Stage: BeforeSending, Word: view.MsgAbort}
	case t.Protocol == protocol.None && t.unasked() != nil:
		return Situation{Stage: BeforeAsking, Peers: t.unasked()}
	case t.Protocol == protocol.None && slices.ContainsFunc(t.ParticipantsOn(c.Node), (*Participant).hasYetToLog):
		return Situation{Stage: BeforeLogging, Word: view.RecordCommitted}
	case t.Protocol == protocol.None && len(t.Voters()) > 1:
		return Situation{Stage: DuringCommit}
	case !c.FirstRequest.Msg.Is(view.MsgPrepare):
		return t.onePhaseSituation()
	}
	return t.votingSituation()
}

// situationOfRecord describes a node whose latest step was to append a record.
func situationOfRecord(r *Record) Situation {
	switch {
	case r.IsDurable:
		return Situation{Stage: AfterLogging, Word: r.RecordType()}
	case r.IsEntry():
		return Situation{Stage: BeforeMajority, Word: r.RecordType()}
	}
	return Situation{Stage: BeforeSync, Word: r.RecordType()}
}

// onePhaseSituation describes a coordinator that has asked for no votes. If the only participant is on its node,
// the outcome depends on that participant's log.
func (t *Txn) onePhaseSituation() Situation {
	request := t.Coordinator.FirstRequest.Msg
	p := t.ByRange[request.To.Range]
	switch {
	case !request.Is(view.MsgOnePhase) || p.Node != t.Coordinator.Node || p.HasRejected():
		return Situation{Stage: BeforeResult}
	case p.Learned != nil && p.Learned.Record != nil:
		return situationOfRecord(p.Learned.Record)
	}
	return Situation{Stage: BeforeLogging, Word: view.RecordCommitted}
}

func (p *Participant) hasYetToLog() bool { return p.HasWrites && p.Learned == nil && p.Vote == nil }

// unasked returns the voters to which the coordinator has not sent their commit request.
func (t *Txn) unasked() (actors []Actor) {
	for _, p := range t.Voters() {
		if p.Request == nil {
			actors = append(actors, p.Actor)
		}
	}
	return actors
}

// votingSituation describes a coordinator that has sent PREPARE, and has not logged a decision.
func (t *Txn) votingSituation() Situation {
	var precommitted []Actor
	for _, p := range t.Voters() {
		if m := t.lastSent[route{view.MsgPrecommit, "", p.Range}]; m != nil {
			precommitted = append(precommitted, m.To)
		}
	}
	hasSentDecision := slices.ContainsFunc(t.Messages, func(m *Message) bool { return m.Is(view.MsgDecide) })
	switch {
	case t.unasked() != nil:
		return Situation{Stage: BeforePrepare, Peers: t.unasked()}
	case slices.ContainsFunc(precommitted, func(a Actor) bool { return a.Node != t.Coordinator.Node }):
		return Situation{Stage: AfterPrecommit, Peers: precommitted}
	case precommitted != nil:
		return Situation{Stage: BeforePrecommit}
	case t.Protocol == protocol.ThreePhase:
		return Situation{Stage: BeforeSending, Word: view.MsgPrecommit}
	case hasSentDecision && t.Protocol == protocol.Percolator:
		return Situation{Stage: AfterAskingPrimary}
	case hasSentDecision:
		return Situation{Stage: AfterAskingAnchor}
	case t.LastRecord(view.RecordPreparedTxn) != nil:
		return Situation{}
	case t.Protocol == protocol.Percolator:
		return Situation{Stage: BeforeAskingPrimary}
	}
	return Situation{Stage: BeforeDecision}
}

// isCommitRequested reports whether the client's latest statement is an unanswered COMMIT.
func (t *Txn) isCommitRequested() bool {
	input := t.node(t.Coordinator.Node).lastInput
	answer := t.Coordinator.LastAnswer
	isCommit := input != nil && input.Type == EventOther && input.Statement() == "COMMIT"
	return isCommit && (answer == nil || answer.Seq < input.Seq)
}

// loggedDecision returns the COMMIT record of the coordinator or the anchor, or else the coordinator's
// record of an abort. It returns nil if there is none, or it was lost.
func (t *Txn) loggedDecision() *Record {
	if commit := t.LastRecord(view.RecordCommit); commit != nil {
		return commit
	}
	if abort := t.Coordinator.Abort; abort != nil {
		return abort.Record
	}
	return nil
}

// participantSituation describes a participant at a crash. It has no stage if its work was finished.
func (t *Txn) participantSituation(p *Participant) Situation {
	hasVotedYes := p.Vote != nil && p.Vote.Status() == view.VoteYes
	isPrimary := p == t.Anchor && t.Protocol == protocol.Percolator
	isLogging := p.Learned != nil && p.Learned.Record != nil && p.Learned.Record.IsPending()
	isAsked := p.Pending != nil && p.Pending.Failure == nil && p.Pending.Reply == nil
	latest := findLast(t.Records, func(r *Record) bool { return r.Range == p.Range && !r.IsLost })
	switch {
	case isLogging:
		return situationOfRecord(p.Learned.Record)
	case p.IsInDoubt() && t.IsPrecommitted(p.Range, Now) && latest.IsDurable:
		return Situation{Stage: AfterLogging, Word: view.RecordPrecommitted}
	case p.IsInDoubt() && hasVotedYes && isPrimary:
		return Situation{Stage: BeforePrimaryCommit}
	case p.IsInDoubt() && hasVotedYes:
		return Situation{Stage: AfterVote}
	case p.IsInDoubt():
		return Situation{Stage: BeforeVote}
	case t.owesAckOfAbort(p):
		return Situation{Stage: BeforeAck}
	case t.Coordinator.Abort != nil || t.Coordinator.IsFinished:
		return Situation{}
	case isAsked && p.Pending.Is(view.MsgPrepare):
		return Situation{Stage: BeforeVote}
	case isAsked && p.Pending.Is(view.MsgCommit) && t.hasLearned(p):
		return Situation{Stage: AfterLogging, Word: view.RecordCommitted}
	case isAsked && p.Pending.Is(view.MsgCommit):
		return Situation{Stage: BeforeAck}
	case isAsked && p.Pending.Is(view.MsgOnePhase) && p.Learned == nil:
		return Situation{Stage: BeforeLogging, Word: view.RecordCommitted}
	case isAsked && t.Coordinator.isWaiting && t.Coordinator.Wait.Node == p.Node:
		return Situation{Stage: WhileWaiting}
	case isAsked && !t.hasOutlivedCoordinator(p):
		return Situation{Stage: BeforeReply}
	case t.node(p.Node).locks > 0 && p.Learned == nil:
		return Situation{Stage: WhileLocking}
	}
	return Situation{}
}

// hasOutlivedCoordinator reports whether a participant knows the outcome, and its coordinator has crashed. Nobody
// then waits for its reply to that coordinator's request.
func (t *Txn) hasOutlivedCoordinator(p *Participant) bool {
	return t.Coordinator.Crash != nil && t.hasLearned(p)
}

// owesAckOfAbort reports whether a participant has yet to acknowledge an ABORT.
func (t *Txn) owesAckOfAbort(p *Participant) bool {
	isAborting := t.IsAbortAcknowledged() && t.Coordinator.Abort != nil && !t.Coordinator.IsFinished
	isAwaited := p.Prepared != nil || t.Protocol.Describe().ForcesNoVote
	return isAborting && isAwaited && t.lastSent[route{view.MsgAck, p.Range, ""}] == nil
}
