package why

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/explain/txntrace"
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
	ruleUnaskedPeer = rule{
		"Sites in doubt ask the others; one that has not voted aborts, and tells them (cooperative termination).", "crash-table"}
	ruleInformedPeer = rule{
		"A site with no answer from the coordinator may learn the outcome from another site (cooperative termination).",
		"crash-table"}
	ruleIdempotence = rule{
		"A site that gets a message twice does the work only once (idempotence).", "lost-messages"}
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
	ruleUnknownOutcome = rule{
		"Without a reply, the sender of a request cannot tell whether it was carried out (unknown outcome).", "one-phase"}
	ruleNoProtocol = rule{
		"Without a vote, a part that has committed stays even if another fails (the atomic commit problem).", "no-protocol"}
	ruleNoVoting = rule{
		"Without a commit protocol, each participant decides for itself (the atomic commit problem).", "no-protocol"}
	ruleThreePhase = rule{
		"PRECOMMIT needs every yes vote; after it, a missing reply does not stop the commit (three-phase commit).",
		"three-phase"}
	ruleTermination = rule{
		"Sites without a coordinator commit if they reach a PRECOMMITTED one, and else abort (termination protocol).",
		"three-phase"}
	ruleRestartedSite = rule{
		"A site that crashed in doubt may not decide without the others and the coordinator: any may have decided " +
			"(termination protocol).",
		"three-phase"}
	ruleSplitBrain = rule{
		"Three-phase commit takes a silent site for crashed, so two sides can decide differently (split brain).",
		"three-phase"}
	rulePrimary = rule{
		"One lock is the primary: only its commit commits the transaction, and the other locks follow it (Percolator).",
		"percolator"}
	ruleAnchor = rule{
		"The anchor range $anchor logs the decision in Raft, so it outlives the coordinator (transaction record).",
		"replicas"}
	ruleUndecidedAnchor = rule{
		"The anchor range $anchor logs the decision, and may abort until it has one (transaction record).", "replicas"}
	ruleQuorum = rule{
		"A range keeps working, and loses no committed entry, while most of its replicas are connected (quorum).", "replicas"}
	ruleNoQuorum = rule{
		"A range commits nothing without a majority of its replicas (quorum).", "minority"}
	ruleNoQuorumToRead = rule{
		"Unless it has a lease, a replica serves no read or lock without a majority, which may have newer data (quorum).",
		"minority"}
	ruleCommitWait = rule{
		"No one learns of a commit before its timestamp has passed on every clock (commit wait).", "spanner"}
)

// The rules of concurrency control.
var (
	ruleFirstCommitter = rule{
		"Of two concurrent writers of a key, the first to commit succeeds and the other aborts (first committer wins).", "conflict"}
	ruleValidation = rule{
		"A serializable transaction that writes commits only if what it read is unchanged (read validation).", "write-skew"}
	rulePhantom = rule{
		"A serializable transaction commits only if the spans that it scanned are unchanged, and have no new key (phantom).",
		"write-skew"}
	ruleUnlockedGap = rule{
		"A scan locks the keys that it finds, but not the gaps; only under SERIALIZABLE does COMMIT check those (phantom).",
		"locking"}
	ruleSnapshot = rule{
		"A read returns the newest version at or below its snapshot (multiversion concurrency control).", "snapshot"}
	ruleNoDirtyRead = rule{
		"Until a write is committed, only its own transaction sees it (no dirty reads).", "snapshot"}
	ruleSavepoint = rule{
		"ROLLBACK TO undoes the writes after its savepoint, and keeps those before it (partial rollback).", ""}
	ruleConditionalWrite = rule{
		"Only a write that depends on a read, such as INCR or CPUT, must find its key unchanged (read committed).", "isolation"}
	ruleDeadlock = rule{
		"A wait-for cycle never ends by itself, so one transaction in it is aborted (deadlock detection).", "deadlock"}
	ruleWaitDie = rule{
		"A transaction waits for a younger lock holder, and aborts whenever it meets an older one; " +
			"BEGIN RETRY keeps its age (wait-die).", "locking"}
	ruleWoundWait = rule{
		"A transaction that needs a lock aborts a younger holder, and waits for an older one; " +
			"BEGIN RETRY keeps its age (wound-wait).", "locking"}
	ruleLocking = rule{
		"A transaction keeps its locks until it ends, and conflicting requests wait (strict two-phase locking).", "locking"}
	ruleLostLock = rule{
		"Here a lock is only in one node's memory until the commit. " +
			"A transaction commits only if it still holds all its locks (two-phase locking).", "locking"}
	ruleUncertainty = rule{
		"A version within max-offset of the snapshot may be older than the reader (uncertainty interval).", "hlc"}
	ruleClockSkew = rule{
		"A snapshot from a slow clock can be older than a commit that has already finished (clock skew).", "skew"}
	ruleReadAgain = rule{
		"After a wait a statement reads the newest version, on which SQL checks its WHERE again (read committed).", "isolation"}
	ruleLockTimeout = rule{
		"A statement stops waiting for a lock after a set time (lock timeout).", "locking"}
	ruleLostCoordinator = rule{
		"Until its coordinator has asked for votes, a transaction exists only in memory (atomicity).", "crash"}
	ruleAvailability = rule{
		"A statement fails if it cannot reach a node that it needs (unavailability).", "partition"}
	ruleAtomicity = rule{
		"Writes are buffered until COMMIT, so an abort leaves nothing behind (atomicity).", "transfer"}
)

// rule returns the rule that explains the ending. A protocol's general rule gives way to one for the fault.
func (w *writer) rule() rule {
	r := w.ruleOfEnding()
	isUnknownOutcome := func(e *txntrace.Event) bool { return e.ReplyType() == view.ReplyUnknown && e.Node != "" }
	switch {
	case r == ruleOnePhase && w.has(isUnknownOutcome):
		return ruleUnknownOutcome
	case r == ruleOnePhase && w.Ending.Commit != nil && find(w.lineage, txntrace.EventDuplicate) != nil:
		return ruleIdempotence
	case r == ruleAnchor && w.Ending.Commit == nil:
		return ruleUndecidedAnchor
	}
	return r
}

func (w *writer) ruleOfEnding() rule {
	contention, _ := w.describeContention()
	hasWonContention := contention != "" && w.Ending.State == txntrace.Committed
	committedWithoutProtocol := w.Protocol == protocol.None && len(w.Ending.Committed) > 0 && !hasWonContention
	switch {
	case w.anomaly != nil && w.Ending.IsSettled() && w.anomaly.Reader == w.ID && w.HasReadAgain():
		return ruleReadAgain
	case w.anomaly != nil && w.Ending.IsSettled():
		return weakLevels[w.anomaly.Level].rule
	case w.HasHeuristic():
		return ruleHeuristic
	case w.CorruptLoss() != nil && w.Ending.State != txntrace.Committed:
		return ruleStableStorage
	case committedWithoutProtocol && (len(w.Voters()) > 1 || w.Ending.State == txntrace.Split):
		return ruleNoProtocol
	case w.Ending.State == txntrace.Split:
		return ruleSplitBrain
	case w.Ending.State == txntrace.Aborted:
		return w.ruleOfAbort()
	case w.Ending.State == txntrace.Committed:
		return w.ruleOfCommit()
	case w.Ending.State == txntrace.InDoubt && w.LastRecord(view.RecordPreparedTxn) != nil && !w.Ending.IsDecided():
		return rulePrepared
	case find(w.lineage, txntrace.EventNoQuorum) != nil:
		return w.ruleOfNoQuorum()
	case w.Ending.State == txntrace.Unknown && w.hasUncommittedEntry():
		return ruleNoQuorum
	case w.Ending.State == txntrace.InDoubt:
		return w.ruleOfDoubt()
	case w.Ending.State == txntrace.Waiting:
		return ruleLocking
	case w.Ending.State == txntrace.Open && find(w.Ancestry(w.Coordinator.LastAnswer), txntrace.EventFailure) != nil:
		return ruleAvailability
	case w.Ending.State == txntrace.Open:
		return w.ruleOfReads()
	}
	return w.ruleOfProtocol()
}

func (w *writer) ruleOfNoQuorum() rule {
	if w.Coordinator.FirstRequest == nil {
		return ruleNoQuorumToRead
	}
	return ruleNoQuorum
}

// hasUncommittedEntry reports whether a one-phase commit has appended an entry that Raft has not committed.
func (w *writer) hasUncommittedEntry() bool {
	return slices.ContainsFunc(w.Records, func(r *txntrace.Record) bool {
		isCommitEntry := r.IsEntry() && r.IsCommit()
		return isCommitEntry && !r.IsDurable && w.ruleOfProtocol() == ruleOnePhase
	})
}

// ruleOfProtocol returns the rule of a commit in which nothing unusual has happened.
func (w *writer) ruleOfProtocol() rule {
	request := w.Coordinator.FirstRequest
	switch {
	case w.Protocol == protocol.None:
		return ruleNoVoting
	case request != nil && request.Msg.Is(view.MsgOnePhase):
		return ruleOnePhase
	case request != nil && request.Msg.Is(view.MsgValidate):
		return ruleLostLock
	case w.Protocol == protocol.ThreePhase:
		return ruleThreePhase
	case w.Protocol == protocol.Percolator:
		return rulePrimary
	}
	return ruleTwoPhase
}

func (w *writer) ruleOfDoubt() rule {
	hasNeverCrashed := func(p *txntrace.Participant) bool {
		return !slices.ContainsFunc(w.Faults, func(f *txntrace.Fault) bool { return f.HasEffect && f.Event.Node == p.Node })
	}
	canAbort := func(p *txntrace.Participant) bool { return p.Request == nil && !w.IsDown(p.Node) }
	switch {
	case w.Protocol == protocol.ThreePhase && slices.ContainsFunc(w.Ending.Uninformed, hasNeverCrashed):
		return ruleTermination
	case w.Protocol == protocol.ThreePhase:
		return ruleRestartedSite
	case w.Protocol == protocol.Percolator:
		return rulePrimary
	case w.Protocol == protocol.Anchored:
		return ruleAnchor
	case w.IsDown(w.Coordinator.Node) && slices.ContainsFunc(w.Voters(), canAbort) && !slices.ContainsFunc(w.Voters(), w.isBlocked):
		return ruleUnaskedPeer
	}
	return ruleBlocking
}

// ruleOfAbort returns the rule of the first event in the lineage of the abort that has one.
func (w *writer) ruleOfAbort() rule {
	causes := w.Ancestry(w.Ending.Abort, w.Coordinator.Abort)
	if find(causes, txntrace.EventNoQuorum) != nil {
		return w.ruleOfNoQuorum()
	}
	for _, e := range causes {
		if r := w.ruleOfAbortAt(e); r.text != "" {
			return r
		}
	}
	c := &w.Coordinator
	hasRecord := func(kind string) bool { return w.LastRecord(kind) != nil }
	switch {
	case c.AbortReason == view.ReasonLockTimeout || w.LastResult().IsErrorFor(view.ReasonLockTimeout):
		return ruleLockTimeout
	case hasRecord(view.RecordPreparedTxn):
		return rulePrepared
	case w.hasUncommittedEntry() && find(causes, txntrace.EventFault) != nil:
		return ruleNoQuorum
	case c.AbortReason == view.ReasonNodeDown && !w.HasAskedForVotes():
		return ruleAvailability
	case c.FirstRequest != nil:
		return w.ruleOfProtocol()
	case c.Crash != nil && hasRecord(view.RecordPreparing):
		return ruleCoordinatorRecovery
	case w.Ending.Abort.Type == txntrace.EventFault:
		return ruleLostCoordinator
	case find(causes, txntrace.EventFailure) != nil:
		return ruleAvailability
	case !w.isRolledBack(): // the error of its statement says everything
		return rule{}
	}
	return ruleAtomicity
}

func (w *writer) ruleOfAbortAt(e *txntrace.Event) rule {
	isAnchorRecord := e.Type == txntrace.EventRecord && e.Record.IsOfAnchor
	switch {
	case e.Type == txntrace.EventSend && e.Msg.IsRejection():
		return w.ruleOfRejection(e.Msg)
	case e.Type == txntrace.EventRecord && e.Record.Backup != nil:
		return ruleTermination
	case isAnchorRecord && (e.Record.IsAnchorTimeout() || e.Record.Input.IsPeerInquiry()):
		if w.Protocol == protocol.Percolator {
			return rulePrimary
		}
		return ruleAnchor
	case e.Type == txntrace.EventRecord && e.Record.Input.IsPeerInquiry():
		if vote := w.ByRange[e.Range].Vote; vote != nil && vote.Seq < e.Seq {
			return ruleInformedPeer
		}
		return ruleUnvotedPeer
	case e.EventKind() == engine.TraceDeadlock:
		return ruleDeadlock
	case e.EventKind() == engine.TraceDied:
		return ruleWaitDie
	case e.EventKind() == engine.TraceWounded:
		return ruleWoundWait
	case e.Type == txntrace.EventRepair && e.Node == w.Coordinator.Node && w.IsAbortAcknowledged():
		return ruleCoordinatorRecovery
	case !w.HasAskedForVotes():
	case e.Type == txntrace.EventRefusal && e.Msg.Is(view.MsgDecide) && w.Protocol == protocol.Percolator:
		return rulePrimary
	case e.Type == txntrace.EventRefusal:
		return ruleUnreachable
	case e.EventKind() == engine.TraceTimeout:
		return ruleTimeout
	case e.Type == txntrace.EventRepair && e.Node == w.Coordinator.Node:
		return rulePresumedAbort
	}
	return rule{}
}

func (w *writer) ruleOfRejection(m *txntrace.Message) rule {
	why := m.Sent.Reason()
	p := &m.Sent.Payload
	isPhantom := why == view.ReasonWriteConflict && w.hasOnlyScanned(p.Key) && w.IsPhantom(p.Key, p.Snapshot, p.Version)
	switch {
	case m.Status() == view.ReasonUncertain:
		return ruleUncertainty
	case why == view.ReasonWriteConflict && w.isReadCommitted():
		return ruleConditionalWrite
	case why == view.ReasonWriteConflict && (w.HasWritten(p.Key) || m.Is(view.MsgGranted)):
		return ruleFirstCommitter
	case isPhantom && w.Mode == view.ModeLocking:
		return ruleUnlockedGap
	case isPhantom:
		return rulePhantom
	case why == view.ReasonWriteConflict && p.Key != "", why == view.ReasonReadConflict:
		return ruleValidation
	case why == view.ReasonLockLost:
		return ruleLostLock
	case m.Is(view.MsgVote) && (why == view.ReasonVotedNo || why == view.ReasonDiskFull):
		return ruleNoVote
	}
	return rule{}
}

// hasOnlyScanned reports whether a key is in a span that the transaction scanned, and was neither read nor
// written by itself.
func (w *writer) hasOnlyScanned(key string) bool {
	isScanned := false
	for _, m := range w.Messages {
		read := &m.Sent.Payload
		if m.Is(view.MsgRead) && read.From == key {
			return false
		}
		isInSpan := read.From <= key && (read.To == "" || key < read.To)
		isScanned = isScanned || (m.Is(view.MsgScan) && isInSpan)
	}
	return key != "" && isScanned && !w.HasWritten(key)
}

// ruleOfCommit returns the rule that let a transaction commit in spite of its faults, if it had any.
func (w *writer) ruleOfCommit() rule {
	hasFaults := find(w.lineage, txntrace.EventFault) != nil
	isFromPeer := func(e *txntrace.Event) bool {
		return e.Type == txntrace.EventSend && e.Msg.CarriesOutcome() && !e.Msg.IsFromCoordinator()
	}
	isRestartInDoubt := func(e *txntrace.Event) bool { return e.Type == txntrace.EventFault && e.Fault.IsRestartInDoubt() }
	isProtocolFailure := func(e *txntrace.Event) bool { return e.Type == txntrace.EventFailure && !e.Msg.IsRaft }
	isReplicated := w.Ending.Commit.Record != nil && w.Ending.Commit.Record.IsEntry()
	absences, _ := w.Absences()
	isReplicatedDespiteFaults := isReplicated && (hasFaults || absences != nil)
	_, ruleOfContention := w.describeContention()
	hasElection := w.has(isElection)
	hasBackup := slices.ContainsFunc(w.Records, func(r *txntrace.Record) bool { return r.Backup != nil })
	lacksPrecommitAck := w.Protocol == protocol.ThreePhase && len(w.Unanswered(w.Ending.Commit.Seq)) > 0
	mayNeedResend := !w.IsOver() || w.Coordinator.Crash != nil
	switch {
	case w.Ending.Commit.Record == nil, w.ReadResult() != nil && ruleOfContention.text == "":
		return w.ruleOfReads()
	case ruleOfContention.text != "":
		return ruleOfContention
	case hasBackup && lacksPrecommitAck && w.decisiveCommit().Backup == nil:
		return ruleThreePhase
	case hasBackup:
		return ruleTermination
	case find(w.lineage, txntrace.EventNoQuorum) != nil:
		return ruleNoQuorum
	case !w.Protocol.Describe().UsesAnchor && slices.ContainsFunc(w.Ending.Uninformed, w.isBlocked):
		return w.ruleOfDoubt()
	case w.has(isRestartInDoubt) && w.Protocol != protocol.Percolator:
		return ruleParticipantRecovery
	case w.ruleOfProtocol() == ruleOnePhase && (!isReplicated || w.Coordinator.Crash != nil):
		return ruleOnePhase
	case w.Protocol == protocol.Anchored && (w.has(isFromPeer) || w.Coordinator.Crash != nil):
		return ruleAnchor
	case w.Protocol != protocol.Percolator && w.has(isFromPeer):
		return ruleInformedPeer
	case isReplicatedDespiteFaults && (hasElection || absences != nil || !w.has(isProtocolFailure)):
		return ruleQuorum
	case w.ruleOfProtocol() == ruleOnePhase, w.Protocol == protocol.Percolator, w.Protocol == protocol.None && hasFaults:
		return w.ruleOfProtocol()
	case w.Coordinator.Crash != nil && w.Coordinator.Crash.End != nil && !isReplicated:
		return ruleCoordinatorRecovery
	case lacksPrecommitAck:
		return ruleThreePhase
	case hasFaults && (mayNeedResend || w.has(isResentCommit)):
		return ruleRetransmission
	case find(w.lineage, txntrace.EventDuplicate) != nil:
		return ruleIdempotence
	case w.LastOfKind(txntrace.Now, engine.TraceCommitWait) != nil:
		return ruleCommitWait
	}
	return w.ruleOfProtocol()
}

func isResentCommit(e *txntrace.Event) bool {
	isOfSecondPhase := e.Msg.Is(view.MsgCommit, view.MsgAck)
	return isOfSecondPhase && (e.Type == txntrace.EventFailure || e.Msg.Previous != nil)
}

// isBlocked reports whether a running participant has asked for the outcome in vain.
func (w *writer) isBlocked(p *txntrace.Participant) bool {
	return p.Blocked != nil && !w.IsDown(p.Node)
}
