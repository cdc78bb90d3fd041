package why

import (
	"slices"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/txntrace"
)

// This file finds the rule that explains what has happened. selectRule then checks its premise.

// rule returns the rule that explains the ending and holds in the transaction's configuration, or nil. The rule of
// an anomaly is that of the transaction whose read was not checked.
func (w *writer) rule() *rule {
	if w.harm != nil {
		return w.ruleOfHarm(w.harm.Rule)
	}
	candidate := w.candidateRule()
	if candidate == nil {
		return nil
	}
	subject := w.Txn
	if w.anomaly != nil && w.Ending.IsSettled() {
		subject = w.Related(w.anomaly.Reader)
	}
	c := configurationOf(subject)
	if c.refutes(candidate) && w.Coordinator.FirstRequest == nil { // no commit protocol has run
		return nil
	}
	return c.selectRule(candidate, w.ruleOfLoneDecision(), w.ruleOfProtocol())
}

// ruleOfLoneDecision returns the rule by which a participant in doubt will stop waiting, or nil if it waits.
func (w *writer) ruleOfLoneDecision() *rule {
	switch w.LoneOutcome() {
	case txntrace.Aborted:
		return ruleLoneAbort
	case txntrace.Committed:
		return ruleLoneCommit
	}
	return nil
}

// candidateRule returns the rule of the ending, or nil. A protocol's general rule gives way to one for the fault.
func (w *writer) candidateRule() *rule {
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

func (w *writer) ruleOfEnding() *rule {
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

func (w *writer) ruleOfNoQuorum() *rule {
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
func (w *writer) ruleOfProtocol() *rule {
	request := w.Coordinator.FirstRequest
	switch {
	case w.Protocol == protocol.None:
		return ruleNoVoting
	case request != nil && request.Msg.Is(view.MsgOnePhase):
		return ruleOnePhase
	case request != nil && request.Msg.Is(view.MsgValidate):
		return ruleLostLock
	case w.Ending.State == txntrace.Aborted && w.HasAskedForVotes() && !slices.ContainsFunc(w.Voters(), lacksYesVote):
		return ruleUnilateralAbort
	case w.Protocol == protocol.ThreePhase:
		return ruleThreePhase
	case w.Protocol == protocol.Percolator:
		return rulePrimary
	}
	return ruleTwoPhase
}

func lacksYesVote(p *txntrace.Participant) bool { return p.Vote == nil || p.HasRejected() }

func (w *writer) ruleOfDoubt() *rule {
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

// ruleOfAbort returns the rule of the first event in the lineage of the abort that has one. If several parts have
// failed, the rule of a deadlock policy goes first, because the advice for a retry depends on it.
func (w *writer) ruleOfAbort() *rule {
	for _, e := range w.abortOrigins() {
		switch e.EventKind() {
		case engine.TraceDeadlock, engine.TraceDied, engine.TraceWounded:
			return w.ruleOfAbortAt(e)
		}
	}
	causes := w.Ancestry(w.Ending.Abort, w.Coordinator.Abort)
	if find(causes, txntrace.EventNoQuorum) != nil {
		return w.ruleOfNoQuorum()
	}
	for _, e := range causes {
		if r := w.ruleOfAbortAt(e); r != nil {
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
	case w.HasAskedForVotes() && w.isRolledBack():
		return ruleUnilateralAbort
	case c.FirstRequest != nil:
		return w.ruleOfProtocol()
	case c.Crash != nil && hasRecord(view.RecordPreparing):
		return ruleCoordinatorRecovery
	case w.Ending.Abort.Type == txntrace.EventFault:
		return ruleLostCoordinator
	case find(causes, txntrace.EventFailure) != nil:
		return ruleAvailability
	case !w.isRolledBack(): // the error of its statement says everything
		return nil
	}
	return ruleAtomicity
}

func (w *writer) ruleOfAbortAt(e *txntrace.Event) *rule {
	isAnchorRecord := e.Type == txntrace.EventRecord && e.Record.IsOfAnchor
	hasRecordOfAbort := w.LastRecord(view.RecordPreparing) != nil || w.LastRecord(view.RecordAbort) != nil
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
	case e.IsLoneDecision():
		return w.ruleOfHarm(e.Settings.Without)
	case e.EventKind() == engine.TraceDeadlock && len(w.FormerWaiters(e)) > 0:
		return rulePhantomDeadlock
	case e.EventKind() == engine.TraceDeadlock:
		return ruleDeadlock
	case e.EventKind() == engine.TraceDied:
		return ruleWaitDie
	case e.EventKind() == engine.TraceWounded:
		return ruleWoundWait
	case e.Type == txntrace.EventRepair && e.Node == w.Coordinator.Node && hasRecordOfAbort:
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
	return nil
}

func (w *writer) ruleOfRejection(m *txntrace.Message) *rule {
	why := m.Sent.Reason()
	p := &m.Sent.Payload
	isPhantom := why == view.ReasonWriteConflict && w.hasOnlyScanned(p.Key) && w.IsPhantom(p.Key, p.Snapshot, p.Version)
	switch {
	case m.Status() == view.ReasonUncertain:
		return ruleUncertainty
	case w.IsConflictOfClocks(m) && w.KeepsSnapshot():
		return ruleClockSkew
	case w.IsConflictOfClocks(m):
		return ruleVersionOrder
	case why == view.ReasonWriteConflict && m.Request.Is(view.MsgLock) && m.Request.Sent.Value() == view.LockShared:
		return ruleSharedLockCheck
	case why == view.ReasonWriteConflict && w.IsReadCommitted():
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
	return nil
}

// readsSingleKey reports whether a message asks for a key by name, alone or in a batched read.
func readsSingleKey(m *txntrace.Message, key string) bool {
	read := &m.Sent.Payload
	return (m.Is(view.MsgRead) || read.NumKeys > 0) && read.ReadsKey(key)
}

// hasOnlyScanned reports whether a key is in a span that the transaction scanned, and was neither read nor
// written by itself.
func (w *writer) hasOnlyScanned(key string) bool {
	isScanned := false
	for _, m := range w.Messages {
		read := &m.Sent.Payload
		if readsSingleKey(m, key) {
			return false
		}
		isScanned = isScanned || (m.Is(view.MsgScan) && read.ReadsKey(key))
	}
	return key != "" && isScanned && !w.HasWritten(key)
}

// ruleOfCommit returns the rule that let a transaction commit in spite of its faults, if it had any.
func (w *writer) ruleOfCommit() *rule {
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
	case w.Ending.Commit.Record == nil, w.ReadResult() != nil && ruleOfContention == nil:
		return w.ruleOfReads()
	case ruleOfContention != nil:
		return ruleOfContention
	case hasBackup && lacksPrecommitAck && w.decisiveCommit().Backup == nil:
		return ruleThreePhase
	case hasBackup:
		return ruleTermination
	case find(w.lineage, txntrace.EventNoQuorum) != nil:
		return ruleNoQuorum
	case !w.Protocol.Describe().UsesAnchor && slices.ContainsFunc(w.Ending.Uninformed, w.isBlocked):
		return w.ruleOfDoubt()
	case slices.ContainsFunc(w.Faults, hasFoundPreparedTxn):
		return rulePrepared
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

// hasFoundPreparedTxn reports whether a fault is a crash after which the coordinator waited for a client's decision.
func hasFoundPreparedTxn(f *txntrace.Fault) bool {
	return f.Restart != nil && f.Restart.Finding == txntrace.FoundPreparedTxn
}

func isResentCommit(e *txntrace.Event) bool {
	isOfSecondPhase := e.Msg.Is(view.MsgCommit, view.MsgAck)
	return isOfSecondPhase && (e.Type == txntrace.EventFailure || e.Msg.Previous != nil)
}

// isBlocked reports whether a running participant has asked for the outcome in vain.
func (w *writer) isBlocked(p *txntrace.Participant) bool {
	return p.Blocked != nil && !w.IsDown(p.Node)
}
