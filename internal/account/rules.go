package account

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/protocol"
)

// rule is a rule of a protocol as a textbook states it, and the lesson that teaches it.
type rule struct{ text, lesson string }

// The rules of two-phase commit.
var (
	ruleTwoPhase = rule{
		"A transaction commits only if every participant votes yes (two-phase commit).", "two-phase"}
	ruleNoVote = rule{
		"One no vote aborts the transaction on every site (unilateral abort).", "two-phase"}
	ruleTimeout = rule{
		"Until it has decided, a coordinator may abort if a reply is missing (timeout action).", "lost-messages"}
	ruleUnreachable = rule{
		"Until it has decided, a coordinator may abort if a participant is down (unilateral abort).", "lost-messages"}
	ruleRetransmission = rule{
		"A logged decision is final, and is resent until every participant has acknowledged it (commit point).",
		"lost-messages"}
	ruleBlocking = rule{
		"A site that has voted yes may neither commit nor abort alone (the blocking problem).", "in-doubt"}
	rulePresumedAbort = rule{
		"A transaction without a COMMIT record at its coordinator counts as aborted (presumed abort).", "crash-table"}
	ruleCoordinatorRecovery = rule{
		"A coordinator that restarts sends the decision in its log, and aborts if there is none (coordinator recovery).",
		"crash-table"}
	ruleParticipantRecovery = rule{
		"A site that restarts in doubt must learn the outcome from another (participant recovery).", "crash-table"}
	ruleUnvotedPeer = rule{
		"A site that has not voted may abort, and then no site can commit (cooperative termination).", "crash-table"}
	ruleInformedPeer = rule{
		"A site that cannot reach the coordinator may learn the outcome from another site (cooperative termination).",
		"crash-table"}
	ruleIdempotence = rule{
		"A site repeats its answer to a repeated message, and does the work once (idempotence).", "lost-messages"}
	ruleHeuristic = rule{
		"An operator may decide for a site in doubt, and a wrong decision is not undone (heuristic decision).", "in-doubt"}
	ruleStableStorage = rule{
		"Every commit protocol assumes that a synced record is never lost (stable storage).", "torn-log"}
	rulePrepared = rule{
		"No timeout or restart ends a prepared transaction; only a client does (XA).", "promise"}
)

// The rules of the other protocols.
var (
	ruleOnePhase = rule{
		"A single participant needs no vote, and decides alone (one-phase commit).", "one-phase"}
	ruleNoProtocol = rule{
		"Without a vote, a part that has committed stays even if another fails (the atomic commit problem).", "no-protocol"}
	ruleNoVoting = rule{
		"Without a commit protocol, each participant decides for itself (the atomic commit problem).", "no-protocol"}
	ruleThreePhase = rule{
		"No site commits until all that are running know that all voted yes (three-phase commit).", "three-phase"}
	ruleTermination = rule{
		"Sites without a coordinator commit if they reach a PRECOMMITTED one, and else abort (termination protocol).",
		"three-phase"}
	ruleRestartedSite = rule{
		"A site that crashed in doubt may not decide: the others may have decided without it (termination protocol).",
		"three-phase"}
	ruleSplitBrain = rule{
		"Three-phase commit takes a silent site for crashed, so two sides can decide differently (split brain).",
		"three-phase"}
	rulePrimary = rule{
		"The primary lock alone decides, and a request that meets another lock asks the primary (Percolator).", "percolator"}
	ruleAnchor = rule{
		"The decision is a Raft entry of the anchor range, so it does not depend on the coordinator (transaction record).",
		"replicas"}
	ruleQuorum = rule{
		"A range keeps working, and loses no committed entry, while most of its replicas are connected (quorum).", "replicas"}
	ruleNoQuorum = rule{
		"A range commits nothing without a majority of its replicas (quorum).", "minority"}
	ruleCommitWait = rule{
		"No one learns of a commit before its timestamp has passed on every clock (commit wait).", "spanner"}
)

// The rules of concurrency control.
var (
	ruleFirstCommitter = rule{
		"Of two concurrent writers of a key, only the first to commit may do so (first committer wins).", "conflict"}
	ruleValidation = rule{
		"A serializable transaction commits only if what it read is unchanged (read validation).", "write-skew"}
	rulePhantom = rule{
		"A serializable transaction commits only if the spans that it scanned are unchanged, and have no new key (phantom).",
		"write-skew"}
	ruleSnapshot = rule{
		"A read returns the newest version at or below its snapshot (multiversion concurrency control).", "snapshot"}
	ruleDeadlock = rule{
		"A wait-for cycle never ends by itself, so one transaction in it is aborted (deadlock detection).", "deadlock"}
	ruleWaitDie = rule{
		"An older transaction waits for a younger one, and a younger one aborts; a retry keeps its age (wait-die).", "locking"}
	ruleWoundWait = rule{
		"An older transaction aborts a younger one, and a younger one waits; a retry keeps its age (wound-wait).", "locking"}
	ruleLocking = rule{
		"A transaction keeps its locks until it ends, and conflicting requests wait (strict two-phase locking).", "locking"}
	ruleLostLock = rule{
		"A transaction may commit only if it still holds all its locks (two-phase locking).", "locking"}
	ruleUncertainty = rule{
		"A version within max-offset of the snapshot may be older than the reader (uncertainty interval).", "hlc"}
	ruleLockTimeout = rule{
		"A statement stops waiting for a lock after a set time (lock timeout).", "locking"}
	ruleLostCoordinator = rule{
		"Until its coordinator has asked for votes, a transaction exists only in memory (atomicity).", "crash"}
	ruleAvailability = rule{
		"A statement fails if it cannot reach a node that it needs (unavailability).", "partition"}
	ruleAtomicity = rule{
		"Writes are buffered until COMMIT, so an abort leaves nothing behind (atomicity).", "transfer"}
)

// rule returns the rule that explains an ending. events is its lineage.
func (h *history) rule(end *ending, events []*event) rule {
	committedWithoutProtocol := h.protocol == protocol.None && len(end.committed) > 0
	switch {
	case h.hasHeuristic():
		return ruleHeuristic
	case h.corruptLoss() != nil && end.state != Committed:
		return ruleStableStorage
	case committedWithoutProtocol && (len(h.voters()) > 1 || end.state == Split):
		return ruleNoProtocol
	case end.state == Split:
		return ruleSplitBrain
	case end.state == Aborted:
		return h.ruleOfAbort(end)
	case end.state == Committed:
		return h.ruleOfCommit(end, events)
	case findKind(events, kindNoQuorum) != nil:
		return ruleNoQuorum
	case end.state == Unknown && h.hasUncommittedEntry():
		return ruleNoQuorum
	case end.state == InDoubt:
		return h.ruleOfDoubt(end)
	case end.state == Waiting:
		return ruleLocking
	case end.state == Open:
		return ruleOfReads(events)
	}
	return h.ruleOfProtocol()
}

// hasUncommittedEntry reports whether a one-phase commit has appended an entry that Raft has not committed.
func (h *history) hasUncommittedEntry() bool {
	return slices.ContainsFunc(h.records, func(r *record) bool {
		isCommitEntry := r.isEntry() && r.isCommit()
		return isCommitEntry && !r.isDurable && h.ruleOfProtocol() == ruleOnePhase
	})
}

// ruleOfProtocol returns the rule of a commit in which nothing unusual has happened.
func (h *history) ruleOfProtocol() rule {
	request := h.coordinator.firstRequest
	switch {
	case h.protocol == protocol.None:
		return ruleNoVoting
	case request != nil && request.msg.is(view.MsgOnePhase):
		return ruleOnePhase
	case request != nil && request.msg.is(view.MsgValidate):
		return ruleLostLock
	case h.protocol == protocol.ThreePhase:
		return ruleThreePhase
	case h.protocol == protocol.Percolator:
		return rulePrimary
	}
	return ruleTwoPhase
}

func ruleOfReads(events []*event) rule {
	switch {
	case slices.ContainsFunc(events, func(e *event) bool { return e.What == engine.TraceUncertainRead }):
		return ruleUncertainty
	case findKind(events, kindUnseenVersion) != nil:
		return ruleSnapshot
	}
	return rule{}
}

func (h *history) ruleOfDoubt(end *ending) rule {
	hasCrashed := func(p *participant) bool {
		return slices.ContainsFunc(h.faults, func(f *fault) bool { return f.hasEffect && f.event.Node == p.node })
	}
	hasNeverCrashed := func(p *participant) bool { return !hasCrashed(p) }
	switch {
	case h.lastRecord(view.RecordPreparedTxn) != nil && end.commit == nil && end.abort == nil:
		return rulePrepared
	case h.protocol == protocol.ThreePhase && slices.ContainsFunc(end.uninformed, hasNeverCrashed):
		return ruleTermination
	case h.protocol == protocol.ThreePhase:
		return ruleRestartedSite
	case h.protocol == protocol.Percolator:
		return rulePrimary
	case h.protocol == protocol.Anchored:
		return ruleAnchor
	}
	return ruleBlocking
}

// ruleOfAbort returns the rule of the first event in the lineage of the abort that has one.
func (h *history) ruleOfAbort(end *ending) rule {
	causes := h.ancestry(end.abort, h.coordinator.abort)
	if findKind(causes, kindNoQuorum) != nil {
		return ruleNoQuorum
	}
	for _, e := range causes {
		if r := h.ruleOfAbortAt(e); r.text != "" {
			return r
		}
	}
	c := &h.coordinator
	hasRecord := func(kind string) bool { return h.lastRecord(kind) != nil }
	switch {
	case c.abortReason == reasonLockTimeout || h.lastResult().isErrorFor(reasonLockTimeout):
		return ruleLockTimeout
	case hasRecord(view.RecordPreparedTxn):
		return rulePrepared
	case h.hasUncommittedEntry() && findKind(causes, kindFault) != nil:
		return ruleNoQuorum
	case c.firstRequest != nil:
		return h.ruleOfProtocol()
	case c.crash != nil && hasRecord(view.RecordPreparing):
		return ruleCoordinatorRecovery
	case c.crash != nil && end.abort == c.crash.event:
		return ruleLostCoordinator
	case findKind(causes, kindFailure) != nil:
		return ruleAvailability
	}
	return ruleAtomicity
}

func (h *history) ruleOfAbortAt(e *event) rule {
	isVoting := h.coordinator.firstRequest != nil && h.coordinator.firstRequest.msg.is(view.MsgPrepare)
	isAnchorRecord := e.kind == kindRecord && e.rec.isOfAnchor
	switch {
	case e.kind == kindSend && e.msg.isRejection():
		return h.ruleOfRejection(e.msg)
	case e.kind == kindRecord && e.rec.backup != nil:
		return ruleTermination
	case isAnchorRecord && (e.rec.isAnchorTimeout() || e.rec.input.isPeerInquiry()):
		if h.protocol == protocol.Percolator {
			return rulePrimary
		}
		return ruleAnchor
	case e.kind == kindRecord && e.rec.input.isPeerInquiry():
		if vote := h.participant(e.Range).vote; vote != nil && vote.Seq < e.Seq {
			return ruleInformedPeer
		}
		return ruleUnvotedPeer
	case e.What == engine.TraceDeadlock:
		return ruleDeadlock
	case e.What == engine.TraceDied:
		return ruleWaitDie
	case e.What == engine.TraceWounded:
		return ruleWoundWait
	case e.kind == kindRepair && e.Node == h.coordinator.node && h.isAbortAcknowledged():
		return ruleCoordinatorRecovery
	case !isVoting:
	case e.kind == kindRefusal:
		return ruleUnreachable
	case e.What == engine.TraceTimeout:
		return ruleTimeout
	case e.kind == kindRepair && e.Node == h.coordinator.node:
		return rulePresumedAbort
	}
	return rule{}
}

func (h *history) ruleOfRejection(m *message) rule {
	why := m.sent.Says.Why
	switch {
	case m.status() == reasonUncertain:
		return ruleUncertainty
	case why == view.ReasonWriteConflict && h.hasWritten(m.sent.Payload.Key):
		return ruleFirstCommitter
	case why == view.ReasonWriteConflict && m.is(view.MsgGranted):
		return ruleFirstCommitter
	case why == view.ReasonWriteConflict && h.hasOnlyScanned(m.sent.Payload.Key):
		return rulePhantom
	case why == view.ReasonWriteConflict && m.sent.Payload.Key != "", why == view.ReasonReadConflict:
		return ruleValidation
	case why == view.ReasonLockLost:
		return ruleLostLock
	case m.is(view.MsgVote) && (why == reasonVotedNo || why == view.ReasonDiskFull):
		return ruleNoVote
	}
	return rule{}
}

// hasWritten reports whether the client has submitted a write of a key.
func (h *history) hasWritten(key string) bool {
	return h.last(now, func(e *event) bool {
		isWrite := slices.Contains([]string{"PUT", "DELETE", "CPUT", "INCR"}, e.Word)
		return e.What == engine.TraceSubmit && isWrite && e.Says.Key == key
	}) != nil
}

// hasOnlyScanned reports whether a key is in a span that the transaction scanned, and was neither read nor
// written by itself.
func (h *history) hasOnlyScanned(key string) bool {
	isScanned := false
	for _, m := range h.messages {
		read := &m.sent.Payload
		if m.is(view.MsgRead) && read.From == key {
			return false
		}
		isInSpan := read.From <= key && (read.To == "" || key < read.To)
		isScanned = isScanned || (m.is(view.MsgScan) && isInSpan)
	}
	return key != "" && isScanned && !h.hasWritten(key)
}

// ruleOfCommit returns the rule that let a transaction commit in spite of its faults, if it had any.
func (h *history) ruleOfCommit(end *ending, events []*event) rule {
	has := func(matches func(*event) bool) bool { return slices.ContainsFunc(events, matches) }
	hasFaults := findKind(events, kindFault) != nil
	isFromPeer := func(e *event) bool {
		return e.kind == kindSend && e.msg.carriesOutcome() && !e.msg.isFromCoordinator()
	}
	isRestartInDoubt := func(e *event) bool { return e.kind == kindFault && e.fault.isRestartInDoubt }
	isReplicated := end.commit.rec != nil && end.commit.rec.isEntry()
	isReplicatedDespiteFaults := isReplicated && hasFaults
	mayNeedResend := len(end.uninformed) > 0 || h.coordinator.crash != nil
	switch {
	case end.commit.rec == nil:
		return ruleOfReads(events)
	case slices.ContainsFunc(h.records, func(r *record) bool { return r.backup != nil }):
		return ruleTermination
	case findKind(events, kindNoQuorum) != nil:
		return ruleNoQuorum
	case !h.protocol.Describe().UsesAnchor && slices.ContainsFunc(end.uninformed, h.isBlocked):
		return h.ruleOfDoubt(end)
	case has(isRestartInDoubt) && h.protocol != protocol.Percolator:
		return ruleParticipantRecovery
	case h.ruleOfProtocol() == ruleOnePhase && (!isReplicated || h.coordinator.crash != nil):
		return ruleOnePhase
	case h.protocol == protocol.Anchored && (has(isFromPeer) || h.coordinator.crash != nil):
		return ruleAnchor
	case h.protocol != protocol.Percolator && has(isFromPeer):
		return ruleInformedPeer
	case isReplicatedDespiteFaults && (findKind(events, kindNewLeader) != nil || !h.hasFailedMessage(events)):
		return ruleQuorum
	case h.ruleOfProtocol() == ruleOnePhase || h.protocol == protocol.Percolator:
		return h.ruleOfProtocol()
	case h.coordinator.crash != nil && h.coordinator.crash.end != nil && !isReplicated:
		return ruleCoordinatorRecovery
	case hasFaults && (mayNeedResend || has(isResentCommit)):
		return ruleRetransmission
	case findKind(events, kindDuplicate) != nil:
		return ruleIdempotence
	case has(func(e *event) bool { return e.What == engine.TraceCommitWait }):
		return ruleCommitWait
	}
	return h.ruleOfProtocol()
}

func isResentCommit(e *event) bool {
	isOfSecondPhase := e.msg.is(view.MsgCommit, view.MsgAck)
	return isOfSecondPhase && (e.kind == kindFailure || e.msg.previous != nil)
}

// hasFailedMessage reports whether a message of the commit protocol failed, and not only one of Raft.
func (h *history) hasFailedMessage(events []*event) bool {
	return slices.ContainsFunc(events, func(e *event) bool { return e.kind == kindFailure && !e.msg.isRaft })
}

// isBlocked reports whether a running participant has asked for the outcome in vain.
func (h *history) isBlocked(p *participant) bool {
	return p.blocked != nil && h.node(p.node).crash == nil
}

// isErrorFor reports whether the event is a reply that gives a reason. e may be nil.
func (e *event) isErrorFor(reason string) bool { return e != nil && e.Says.Why == reason }
