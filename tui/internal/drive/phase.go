package drive

import (
	"cmp"
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/safety"
	"conclave/engine/tooling"
	"conclave/engine/view"
	"conclave/explain/recordtext"
	"conclave/explain/txntrace"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
)

// This file chooses the subject, and gives each node's state in it. A state has three sources: the
// node's role in memory, which ends when it is done; its progress, which is the outcome that it
// remembers; and the trace.
//
// A transaction's anchor is the range that holds its transaction record, or Percolator's primary
// key.

// subject is the transaction whose phase the cards show.
type subject struct {
	*txnModel
	state        txntrace.State         // as WHY gives it, even if the trace has lost its beginning
	progress     tooling.ProgressByNode // from the nodes' memory
	writes       []*txntrace.Event      // its latest write of each key, for at most maxWrites keys
	keys         []string               // those that its latest statements name, at most maxWrites
	isPrepared   bool                   // on a live participant
	isReplicated bool
}

// subjectTxn returns the first transaction in focus that is in a commit protocol, so that a reader
// gives way to the commit that blocks it, and otherwise the first in focus. With no focus, caption
// or LOAD, it returns the transaction of the latest trace event that the script does not hide. It
// returns 0 if there is none.
func (b *sceneBuilder) subjectTxn() uint64 {
	for i, txn := range b.focus.Txns {
		// A commit that is prepared nowhere blocks nothing. It goes before the first in focus only
		// if it needs explaining: if a fault has hit it, or if the user has intervened in a script,
		// so that its account replaces the caption.
		isTopicOfStep := func() bool {
			return i == 0 || b.accountReplacesCaption || b.hasMetFaultAndActsInStep(txn)
		}
		if b.isPrepared(txn) || (b.model(txn).HasAskedForVotes() && isTopicOfStep()) {
			return txn
		}
	}
	if len(b.focus.Txns) == 0 && !b.hasCaption() && !b.driver.showsLoad() {
		for i := range slices.Backward(b.trace) {
			if txn := b.trace[i].Txn; txn != 0 && b.trace[i].Seq >= b.driver.firstUnhiddenSeq {
				return txn
			}
		}
	}
	return b.focus.Txn()
}

func (b *sceneBuilder) subjectOf(txn uint64) *subject {
	s := &subject{
		txnModel:     b.model(txn),
		state:        b.account(txn).State,
		isPrepared:   b.isPrepared(txn),
		isReplicated: b.c.Replicas() > 1,
	}
	if txn != 0 {
		s.progress = b.c.Tooling().Progress(txn)
	}
	for _, e := range slices.Backward(s.Events) {
		hasSameKey := func(other *txntrace.Event) bool { return other.Key() == e.Key() }
		isWrite := s.IsWrite(e)
		if isWrite && len(s.writes) < maxWrites && !slices.ContainsFunc(s.writes, hasSameKey) {
			s.writes = append(s.writes, e)
		}
		namesKey := e.EventKind() == engine.TraceSubmit && e.Key() != ""
		if namesKey && len(s.keys) < maxWrites && !slices.Contains(s.keys, e.Key()) {
			s.keys = append(s.keys, e.Key())
		}
	}
	return s
}

// hasOutcome reports whether the subject has committed or aborted, on all nodes or on some.
func (s *subject) hasOutcome() bool {
	return s.state == txntrace.Committed || s.state == txntrace.Aborted || s.state == txntrace.Split
}

func (s *subject) isInDoubt() bool { return s.state == txntrace.InDoubt }

// isInDoubtOn reports whether a live node has a participant that cannot learn the outcome.
func (s *subject) isInDoubtOn(node string) bool {
	isOnNode := func(p *txntrace.Participant) bool { return p.Node == node }
	return s.isInDoubt() && !s.IsDown(node) && slices.ContainsFunc(s.Ending.Uninformed, isOnNode)
}

func (s *subject) isThreePhase() bool {
	return s.Protocol == protocol.ThreePhase && s.HasAskedForVotes()
}

const stateDeciding = "DECIDING"

// coordinatorPhases has the words for each phase of a coordinator. state is shown for the subject,
// and defaults to DECIDING. name and remark are shown in a card's list of roles; name defaults to
// the engine's name of the phase. PROMISED is the coordinator's record of a PREPARE TRANSACTION,
// which leaves the decision to a client, as in XA.
var coordinatorPhases = map[string]struct {
	state, name, remark string
}{
	view.PhaseActive:              {state: scene.StateActive, name: "open"},
	view.PhaseValidating:          {state: "VALIDATING"},
	view.PhaseOnePhase:            {state: scene.StateCommitting},
	view.PhaseNoProtocol:          {state: scene.StateCommitting, name: "no protocol"},
	view.PhaseLoggingParticipants: {state: scene.StatePreparing, name: "logs PREPARING"},
	view.PhasePrecommitting:       {state: "PRECOMMIT"},
	view.PhaseLoggingPrepare:      {state: scene.StatePreparing, name: "logs PROMISED"},
	view.PhaseAwaitingDecision: {
		state: scene.StatePrepared, name: "prepared", remark: "a client decides",
	},
	view.PhaseAwaitingAnchor: {name: "awaits decision"},
	view.PhaseLoggingCommit:  {name: "logs COMMIT"},
	view.PhaseLoggingAbort:   {state: scene.StateAborting, name: "logs the abort"},
	view.PhaseCommitWait:     {state: "COMMIT WAIT"},
	view.PhaseNotifying:      {state: scene.StateCommitted},
	view.PhaseNotifyingAbort: {state: scene.StateAborted, name: "aborted"},
	view.PhaseQuerying:       {state: scene.StateUnknown, name: "outcome unknown"},
}

// phases returns a node's state in the subject for each of its roles, the participant's first.
func (b *sceneBuilder) phases(summary *nodeSummary) (phases []scene.RolePhase) {
	s, node := b.subject, summary.Node
	add := func(role, state string) {
		// Percolator says PREWRITE for PREPARED.
		state = recordtext.TypeName(state, s.Protocol)
		p := scene.RolePhase{Role: role, State: state, Tone: scene.StateTones[state]}
		p.HasVoted = role == scene.Participant && s.hasVoted(node)
		p.HasOutcome = s.hasOutcome()
		p.IsPrimary = role == scene.Participant && s.isPrimaryOn(node)
		if role == scene.Coordinator && state == scene.StateAborted {
			p.IsPresumed = s.PresumesAbort()
			p.IsLearned = s.HasLeftDecisionToOthers()
		}
		hasWholeTrace := s.HasBegun
		wroteNothing := state == scene.StateCommitted && hasWholeTrace && len(s.Records) == 0
		if wroteNothing || role == scene.OnDisk {
			p.Tone = diagram.Dim
		}
		phases = append(phases, p)
	}
	asCoordinator := s.roleOn(summary, scene.Coordinator)
	asParticipant := s.roleOn(summary, scene.Participant)
	isCoordinator := s.isCoordinatedBy(summary)
	isAsked := asParticipant != nil || s.wasSentCommitOrLockRequest(node)
	hasState := len(s.RecordsOn(node)) > 0 || b.hasOwnProgress(summary)
	isFollower := b.c.Replicas() > 1 && asParticipant == nil && !s.isLedBy(summary)
	switch {
	case !isCoordinator && !isAsked && !hasState:
		// The node is not involved.
	case summary.State == view.NodeDown:
		add(scene.OnDisk, s.stateOnDisk(summary))
	case isCoordinator:
		hasBegunCommit := s.Coordinator.FirstRequest != nil
		hasVotingRange := s.CountVoters(node) > 0 && !isFollower
		// If the node commits alone, a second role would only repeat the first.
		commitsAlone := !s.HasAskedForVotes() && len(s.Voters()) <= 1
		isAlsoParticipant := hasBegunCommit && hasVotingRange && !commitsAlone
		if isAlsoParticipant {
			add(scene.Participant, s.participantState(summary, asParticipant))
		}
		add(scene.Coordinator, s.coordinatorState(summary, asCoordinator))
	case isFollower:
		add(scene.Replica, s.participantState(summary, nil))
	default:
		add(scene.Participant, s.participantState(summary, asParticipant))
	}
	return phases
}

// roleOn returns the subject's first role as scene.Coordinator or scene.Participant in a node's
// memory, or nil.
func (s *subject) roleOn(summary *nodeSummary, as string) *engine.TxnRoleView {
	for i := range summary.Parts {
		role := &summary.Parts[i]
		if role.Txn == s.ID && role.Coordinator == (as == scene.Coordinator) {
			return role
		}
	}
	return nil
}

func (s *subject) isCoordinatedBy(summary *nodeSummary) bool {
	return summary.Node == s.Coordinator.Node || s.roleOn(summary, scene.Coordinator) != nil
}

// hasVoted reports whether a participant on a node has sent its vote.
func (t *txnModel) hasVoted(node string) bool {
	return slices.ContainsFunc(t.Participants, func(p *txntrace.Participant) bool {
		return p.Vote != nil && p.Vote.Node == node
	})
}

// isPrimaryOn reports whether the subject uses Percolator, and has its primary key on a node.
func (s *subject) isPrimaryOn(node string) bool {
	return s.Protocol == protocol.Percolator && s.Anchor != nil && s.Anchor.Node == node
}

// progressOn returns a node's progress. If it leads any of the subject's ranges, only those count.
func (s *subject) progressOn(summary *nodeSummary) (progress tooling.Progress) {
	for keyRange, p := range s.progress[summary.Node] {
		if summary.leads(keyRange) || !s.isLedBy(summary) {
			// Prepared outranks a heuristic outcome, then Committed, then Aborted.
			progress = max(progress, p)
		}
	}
	return progress
}

// hasOwnProgress reports whether a node knows of the subject at first hand. A range that moves to a
// node brings along the outcomes of earlier transactions, in which that node took no part. Without
// replication, an outcome therefore counts only if a message of the subject has reached the node,
// or if the trace is too short to tell.
func (b *sceneBuilder) hasOwnProgress(summary *nodeSummary) bool {
	s := b.subject
	switch s.progressOn(summary) {
	case tooling.NoProgress:
		return false
	case tooling.Committed, tooling.Aborted:
		// A follower hears only from Raft.
		return b.c.Replicas() > 1 || !s.HasBegun || s.hasReached(summary.Node)
	}
	return true
}

// isLedBy reports whether a node leads a range that matters to the subject's commit. A range that
// votes always does. A range without a vote matters if the subject has sent its node more than
// reads: PREPARE, one-phase COMMIT or LOCK.
func (s *subject) isLedBy(summary *nodeSummary) bool {
	return slices.ContainsFunc(summary.Ranges, func(r engine.RangeView) bool {
		p := s.ByRange[r.Range]
		return p != nil && (p.IsVoter || s.wasSentCommitOrLockRequest(summary.Node))
	})
}

// stateOnDisk returns the type of the subject's last record on a node's disk, other than END. Only
// the disk shows whether a record that was not synced has survived the crash. A Raft entry that a
// new leader lacks is lost, but is still in the log of a replica that has logged it.
func (s *subject) stateOnDisk(summary *nodeSummary) string {
	for _, r := range slices.Backward(s.Records) {
		lsn := r.LSNOn[summary.Node]
		isSameRecord := func(v engine.RecordView) bool { return v.LSN == lsn && v.Txn == s.ID }
		isInLog := lsn != 0 && (!r.IsLost || slices.ContainsFunc(summary.Log, isSameRecord))
		if isInLog && r.RecordType() != view.RecordEnd && lsn <= summary.syncedLSN() {
			lacksRaftQuorum := r.IsEntry() && !r.IsDurable
			// A commit record without a quorum is only an ENTRY, and so is an abort that is not final.
			if r.RecordType() == view.RecordAborted && s.mayLoseAbortOn(summary.Node) {
				return uncommittedEntry
			}
			return shownType(r.RecordType(), lacksRaftQuorum)
		}
	}
	return "no record"
}

// coordinatorState returns the coordinator's state. role is nil once it has forgotten the subject.
func (s *subject) coordinatorState(summary *nodeSummary, role *engine.TxnRoleView) string {
	decision := s.LastRecord(view.RecordCommit)
	// A decision in a Raft entry is the anchor's, and the coordinator learns of it only from a
	// reply.
	isInOwnLog := decision != nil && decision.Node == s.Coordinator.Node && !decision.IsEntry()
	// If a participant has contradicted the protocol, the coordinator shows the protocol's
	// decision.
	isSplit := s.state == txntrace.Split
	hasReachedCommitPoint, hasDecidedToAbort := s.Ending.Commit != nil, s.Ending.Abort != nil
	isHarmed := s.Harm() != nil && s.Harm().Damage != txntrace.InAnomaly
	forgetsTooEarly := s.Omits(safety.AllAcks) || s.Omits(safety.ForcedCommit)
	hasOwnAbort := s.PresumesAbort() || s.Coordinator.Abort != nil
	switch {
	case isInOwnLog && role == nil && isHarmed && forgetsTooEarly:
		return scene.StateForgotten
	case isInOwnLog && decision.IsDurable:
		return scene.StateCommitted
	case role != nil && role.Phase == view.PhaseVoting:
		return fmt.Sprintf("votes %d/%d", role.Yes, role.All)
	case role != nil && role.Phase == view.PhaseAwaitingAnchor:
		return cmp.Or(s.decisionOfOwnAnchor(summary), stateDeciding)
	case role != nil:
		return cmp.Or(coordinatorPhases[role.Phase].state, stateDeciding)
	case s.isThreePhase() && s.progressOn(summary) == tooling.Aborted:
		// The participant on this node has aborted, although the other side of a partition may have
		// committed.
		return scene.StateAborted
	case s.IsCoordinatorUninformed():
		return scene.StateUnknown
	case isSplit && !s.HasAskedForVotes() && s.SplitKind() != txntrace.LostCommit:
		// The subject has run without a commit protocol.
		return scene.StatePartial
	case (isSplit || isHarmed) && hasOwnAbort, isSplit && s.HasLostDecision():
		// The coordinator has lost its COMMIT record, or a participant has committed without one.
		return scene.StateAborted
	case s.state == txntrace.Committed, isSplit && hasReachedCommitPoint:
		return scene.StateCommitted
	case s.state == txntrace.Aborted, isSplit && hasDecidedToAbort:
		return scene.StateAborted
	}
	return scene.StateUnknown
}

// decisionOfOwnAnchor returns the outcome that the anchor has made durable if the anchor is on this
// node, and otherwise "". The anchor's reply to a coordinator on its own node is no news to it.
func (s *subject) decisionOfOwnAnchor(summary *nodeSummary) string {
	if s.Anchor == nil || !summary.leads(s.Anchor.Range) {
		return ""
	}
	progress := s.progress[summary.Node][s.Anchor.Range]
	switch {
	case progress == tooling.Committed && !hasUndurableCommit(summary, s.ID):
		return scene.StateCommitted
	case progress == tooling.Aborted && undurableRecord(summary, s.ID, view.RecordAborted) == nil:
		return scene.StateAborted
	}
	return ""
}

// unappliedStates has the state of a replica that has yet to apply an entry other than a commit.
var unappliedStates = map[string]string{
	view.RecordPrepared: scene.StatePreparing, view.RecordAborted: scene.StateAborting,
}

// participantState returns the state of a participant or a replica. role is nil unless it is
// prepared, waits or holds locks. A Raft follower never has one, and its memory has only entries
// that are durable already.
func (s *subject) participantState(summary *nodeSummary, role *engine.TxnRoleView) string {
	// A node's memory is ahead of its log: the record may not be durable or, at a breakpoint, not
	// even be written. The card then says PREPARING instead of PREPARED, and COMMITTING instead of
	// COMMITTED. Once the client has had its last reply, a missing record is no longer expected:
	// the node may have had nothing to log.
	hasRecord := len(s.RecordsOn(summary.Node)) > 0
	isUnwritten := !hasRecord && s.wasSentCommitOrLockRequest(summary.Node) &&
		!s.hasEndedForClient()
	isPreparing := isUnwritten ||
		(role != nil && undurableRecord(summary, s.ID, view.RecordPrepared) != nil)
	p := s.progressOn(summary)
	switch {
	case p == tooling.HeuristicCommit:
		return scene.StateHeuristicCommit
	case p == tooling.HeuristicAbort:
		return scene.StateHeuristicAbort
	case p == tooling.Prepared && isPreparing:
		return scene.StatePreparing
	case p == tooling.Prepared && role != nil && role.CommitTS != 0:
		// The timestamp has come with PRECOMMIT.
		return scene.StatePrecommitted
	case p == tooling.Prepared:
		return scene.StatePrepared
	case role != nil && role.Phase == view.PhaseWaiting:
		return scene.StateWaiting
	case p == tooling.Committed && (isUnwritten || hasUndurableCommit(summary, s.ID)):
		return scene.StateCommitting
	case p == tooling.Committed:
		return scene.StateCommitted
	case p == tooling.Aborted && s.mayLoseAbortOn(summary.Node):
		return scene.StateAborting
	case p == tooling.Aborted:
		return scene.StateAborted
	case role != nil:
		return scene.StateActive
	}
	return s.stateFromTrace(summary.Node)
}

// mayLoseAbortOn reports whether the subject can commit although a node has aborted it in memory. A leader
// that is cut off may refuse a PREPARE that its successor accepts, and its entry is then overwritten.
func (s *subject) mayLoseAbortOn(node string) bool {
	isDurableAbort := func(r *txntrace.Record) bool { return r.RecordType() == view.RecordAborted && r.IsDurable }
	return s.isReplicated && s.state != txntrace.Aborted && !slices.ContainsFunc(s.RecordsOn(node), isDurableAbort)
}

// stateFromTrace returns the state of a participant or a replica that has nothing of the subject in
// memory.
func (s *subject) stateFromTrace(node string) string {
	isOpen := !s.hasOutcome() && !s.hasEndedForClient()
	wasReached, hasRecord := s.hasReached(node), len(s.RecordsOn(node)) > 0
	unapplied := s.UnappliedEntry(node)
	switch {
	case unapplied != nil:
		return cmp.Or(unappliedStates[unapplied.RecordType()], scene.StateCommitting)
	case wasReached && isOpen && !s.IsLostOn(node):
		// The node has not crashed since, nor lost its locks.
		return scene.StateActive
	case s.state == txntrace.Aborted && s.hasLearnedOutcome(node):
		return scene.StateAborted
	case wasReached && s.state == txntrace.Committed && !hasRecord && !s.IsLostOn(node):
		return scene.StateReadOnly
	case !hasRecord:
		return scene.StateNoRecord
	case s.state == txntrace.Committed && s.hasLearnedOutcome(node):
		// The node has since dropped the outcome from its memory.
		return scene.StateCommitted
	}
	return scene.StateUnknown
}

// hasLearnedOutcome reports whether a node has the outcome in its log, or has been told it or has
// refused the transaction since its last crash.
func (t *txnModel) hasLearnedOutcome(node string) bool {
	isInMemory := func(e *txntrace.Event) bool {
		return e != nil && e.Node == node && !t.HasCrashedBetween(node, e.Seq, txntrace.Now)
	}
	hasTold := func(m *txntrace.Message) bool {
		// RELEASE ends a transaction that has not asked for a vote.
		isOutcome := m.CarriesOutcome() || m.Is(view.MsgRelease)
		return (isOutcome && isInMemory(m.Delivered)) || (m.IsRejection() && isInMemory(m.Sent))
	}
	isLoggedOutcome := func(r *txntrace.Record) bool { return r.IsOutcome() && !r.IsLost }
	return isInMemory(t.Coordinator.Abort) || slices.ContainsFunc(t.Messages, hasTold) ||
		slices.ContainsFunc(t.RecordsOn(node), isLoggedOutcome)
}

// nonParticipantLabel says what a node has done for the subject. The subject's name follows the
// words.
func (s *subject) nonParticipantLabel(node string) string {
	switch {
	case s.hasReached(node, view.MsgRead, view.MsgScan):
		return "read by"
	case s.hasReached(node, view.MsgGetTimestamp):
		return "oracle for"
	case s.hasReached(node, view.MsgLookup):
		// The node has said which node has a range.
		return "directory for"
	}
	return ""
}

// whySubjectIsUnfinished says why a node has not finished the subject, in the cases that its role
// and its timer do not explain, or else why it keeps a lock whose coordinator is gone. It returns
// several wordings, longest first.
func (b *sceneBuilder) whySubjectIsUnfinished(summary *nodeSummary, phase scene.Phase) []string {
	s := b.subject
	isUnvoted := phase.Role == scene.Participant && phase.State == scene.StateActive
	isCutOff := s.Coordinator.Node != "" && !b.c.Reaches(summary.Node, s.Coordinator.Node)
	hasEnded := s.hasOutcome() || s.hasEndedForClient()
	// If the subject has committed, it has not needed this node's vote.
	isAbandoned := (isCutOff || hasEnded) && s.state != txntrace.Committed
	// In three-phase commit, the participants decide without a lost coordinator, which never asks
	// them for the outcome.
	isUninformed := s.isThreePhase() &&
		phase.Role == scene.Coordinator && phase.State == scene.StateUnknown
	orphan := find(summary.Parts, func(p engine.TxnRoleView) bool {
		coordinator := p.Home
		isOtherHolder := p.Phase == view.PhaseHoldingLocks && p.Txn != s.ID
		return isOtherHolder && !b.c.Reaches(summary.Node, coordinator)
	})
	switch {
	case isUnvoted && isAbandoned && slices.Contains(lockUsers(summary), s.ID):
		return []string{
			"has not voted, so it may abort alone, " +
				"and will when another transaction needs its lock",
			"not voted: aborts alone if its lock is needed",
		}
	case isUninformed && s.hasOutcome():
		return []string{
			"does not ask: the others have decided without it",
			"does not ask: others decided without it",
		}
	case isUninformed:
		return []string{"does not ask: the others decide without it"}
	case orphan.Txn != 0:
		return []string{b.name(orphan.Txn) + "'s lock stays until another needs it"}
	}
	return nil
}
