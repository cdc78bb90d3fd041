package drive

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/engineapi/enginehook"
	"conclave/internal/engineapi/hooktype"
	"conclave/internal/protocol"
	"conclave/repl/diagram"
	"conclave/tui/internal/detail"
)

// subject is the transaction whose phase the cards show.
type subject struct {
	*txnTrace
	txn          uint64
	progress     map[string]hooktype.Progress // by node
	outcome      string                       // committed, aborted, or "" if no live node knows it
	isPrepared   bool                         // on a live participant
	isThreePhase bool
	isMixed      bool // some nodes have committed it, and others have not and never will
}

// subjectTxn returns the transaction in focus. One that is not in a commit protocol gives way to the
// prepared or failed commit that it has met. At the prompt, a step without any keeps the latest one.
func (b *sceneBuilder) subjectTxn() uint64 {
	for i, txn := range b.focus.Txns {
		t := b.txnTrace(txn)
		isResolvedNow := t.hadFault && t.lastSeq >= b.driver.from
		isOfInterest := i == 0 || isResolvedNow || b.showsAccount
		if b.isPrepared(txn) || (t.hasPrepare && isOfInterest) {
			return txn
		}
	}
	if b.focus.Txns == nil && b.caption == nil && b.driver.cache.load == nil {
		for i := range slices.Backward(b.trace) {
			if txn := b.trace[i].Txn; txn != 0 && b.trace[i].Seq >= b.driver.shownFrom {
				return txn
			}
		}
	}
	return b.focus.Txn()
}

func (b *sceneBuilder) isPrepared(txn uint64) bool {
	return slices.ContainsFunc(b.cards, func(card engine.NodeSummary) bool {
		return slices.ContainsFunc(card.Parts, func(p engine.TxnRoleView) bool {
			return p.Txn == txn && p.Phase == view.PhasePrepared
		})
	})
}

// subjectOf determines the outcome of a transaction, and its progress on each node.
func (b *sceneBuilder) subjectOf(txn uint64) *subject {
	s := &subject{txnTrace: b.txnTrace(txn), txn: txn, isPrepared: b.isPrepared(txn)}
	if txn == 0 {
		return s
	}
	s.progress = enginehook.Engine.Progress(b.c, txn)
	s.isAnchored, s.isPercolator = s.hasPrepare && b.c.Replicas() > 1, b.isPercolator(txn)
	settings, _ := b.driver.settingsOf(txn)
	s.isThreePhase = s.hasPrepare && !s.isAnchored && settings.protocol == protocol.ThreePhase.String()
	isAtomic := settings.protocol != protocol.None.String()
	state := b.txnView(txn).State
	isOpen := s.isPrepared || s.reply == "" && state != "" && state != view.TxnFailed
	isCommitted := s.reply == view.ReplyCommitted
	isAborted := s.reply == view.ReplyAborted || s.reply == view.ReplyRolledBack
	if !isCommitted && !isAborted && isAtomic && !isOpen {
		if s.status == "" && s.lastSeq != 0 {
			s.status = b.c.Outcome(txn)
		}
		isCommitted, isAborted = s.status == view.OutcomeCommitted, s.status == view.OutcomeAborted
	}
	if isCommitted {
		s.outcome = view.OutcomeCommitted
	} else if isAborted {
		s.outcome = view.OutcomeAborted
	}
	for _, p := range s.progress {
		isCommitted = isCommitted || p == hooktype.Committed || p == hooktype.HeuristicCommit
		isAborted = isAborted || p == hooktype.Aborted || p == hooktype.HeuristicAbort
	}
	s.isMixed = isCommitted && isAborted
	return s
}

// The states of a phase that several roles have.
const (
	stateActive     = "ACTIVE"
	statePrepared   = "PREPARED"
	stateCommitting = "COMMITTING"
	stateCommitted  = "COMMITTED"
	stateAborted    = "ABORTED"
	stateUnknown    = "UNKNOWN"
)

// stateTones has the tone of each state that is not plain.
var stateTones = map[string]diagram.Tone{
	stateCommitted: diagram.Good, stateAborted: diagram.Bad, "PARTIAL": diagram.Bad,
	statePrepared: diagram.Doubt, "PRECOMMITTED": diagram.Doubt, "PREWRITE": diagram.Doubt,
	"WAITING": diagram.Doubt, stateUnknown: diagram.Doubt,
	"HEURISTIC COMMIT": diagram.Doubt, "HEURISTIC ABORT": diagram.Doubt,
}

// coordinatorStates names the phases of a coordinator. Any other is DECIDING.
var coordinatorStates = map[string]string{
	view.PhaseActive: stateActive, view.PhaseValidating: "VALIDATING", view.PhaseOnePhase: stateCommitting,
	view.PhaseNoProtocol: stateCommitting, view.PhasePrecommitting: "PRECOMMIT",
	view.PhaseLoggingPrepare: "PREPARING", view.PhaseAwaitingDecision: statePrepared,
	view.PhaseLoggingAbort: "ABORTING", view.PhaseCommitWait: "COMMIT WAIT",
	view.PhaseNotifying: stateCommitted, view.PhaseQuerying: stateUnknown,
	view.PhaseLoggingParticipants: "PREPARING", view.PhaseNotifyingAbort: stateAborted,
}

// phase returns a node's role and state in the subject. A coordinator that is also a participant lists
// that role among its transactions.
func (b *sceneBuilder) phase(card *engine.NodeSummary) (p detail.Phase) {
	s, node := b.subject, card.Node
	var asCoordinator, asParticipant *engine.TxnRoleView
	for i := range card.Parts {
		if role := &card.Parts[i]; role.Txn == s.txn && role.Coordinator {
			asCoordinator = role
		} else if role.Txn == s.txn && asParticipant == nil {
			asParticipant = role
		}
	}
	durable := s.recordsUpTo(node, b.syncedLSN(card))
	isParticipant := asParticipant != nil || s.participants[node]
	switch {
	case asCoordinator != nil || node == s.coordinator:
		p = detail.Phase{Role: detail.Coordinator, State: s.coordinatorState(asCoordinator, durable)}
	case isParticipant, len(s.records[node]) > 0, s.progress[node] != hooktype.NoProgress:
		p = detail.Phase{Role: detail.Participant, State: s.participantState(card, asParticipant)}
		if b.c.Replicas() > 1 && asParticipant == nil && !s.isLedBy(card) {
			p.Role = detail.Replica
		}
	default:
		return p
	}
	if card.State == view.NodeDown {
		p = detail.Phase{Role: detail.OnDisk, State: s.stateOnDisk(card, durable)}
	}
	if s.isPercolator {
		p.State = percolatorTerms.Replace(p.State)
	}
	p.Tone = stateTones[p.State]
	wroteNothing := p.State == stateCommitted && len(s.participants) == 0
	if wroteNothing || p.Role == detail.OnDisk {
		p.Tone = diagram.Dim
	}
	return p
}

// isLedBy reports whether a node leads a range of the subject.
func (s *subject) isLedBy(card *engine.NodeSummary) bool {
	return s.participants[card.Node] && len(card.Ranges) > 0 ||
		slices.ContainsFunc(s.records[card.Node], func(v *engine.TraceView) bool {
			return slices.ContainsFunc(card.Ranges, func(r engine.RangeView) bool { return r.Range == v.Range })
		})
}

// syncedLSN returns the last durable record of a node.
func (b *sceneBuilder) syncedLSN(card *engine.NodeSummary) uint64 {
	for _, r := range slices.Backward(card.Log) {
		if r.Synced && r.Type != view.RecordDamaged {
			return r.LSN
		}
	}
	return b.checkpoints[card.Node] + card.LogBefore
}

// stateOnDisk returns the type of the subject's last durable record on a node, other than END.
func (s *subject) stateOnDisk(card *engine.NodeSummary, durable []*engine.TraceView) string {
	for _, v := range slices.Backward(durable) {
		if v.Word != view.RecordEnd {
			return shownType(v.Word, slices.ContainsFunc(card.Log, func(r engine.RecordView) bool {
				return r.LSN == v.LSN && r.Uncommitted
			}))
		}
	}
	return "no record"
}

// coordinatorState returns the coordinator's state. role is nil once it has forgotten the subject.
func (s *subject) coordinatorState(role *engine.TxnRoleView, durable []*engine.TraceView) string {
	hasLoggedCommit := slices.ContainsFunc(durable, func(v *engine.TraceView) bool {
		return v.Word == view.RecordCommit && v.Says.Index == 0
	})
	hasSentAbort := s.decision != nil && s.decision.Peer == s.coordinator &&
		(s.decision.Word == view.MsgAbort || s.decision.Says.Status == view.StatusAborted)
	switch {
	case hasLoggedCommit:
		return stateCommitted
	case role != nil && role.Phase == view.PhaseVoting:
		return fmt.Sprintf("votes %d/%d", role.Yes, role.All)
	case role != nil && coordinatorStates[role.Phase] != "":
		return coordinatorStates[role.Phase]
	case role != nil:
		return "DECIDING"
	case s.isMixed && !s.hasPrepare:
		return "PARTIAL"
	case s.isThreePhase && s.reply == view.ReplyUnknown && !s.participants[s.coordinator]:
		return stateUnknown // the participants decide, and do not tell it (rule H6)
	case s.isThreePhase && s.progress[s.coordinator] == hooktype.Aborted:
		return stateAborted // even if the other side of a partition has committed
	case s.outcome != "":
		return strings.ToUpper(s.outcome)
	case hasSentAbort:
		return stateAborted
	}
	return stateUnknown
}

// participantState returns the state of a participant or a replica. role is nil unless it is prepared,
// waits or holds locks.
func (s *subject) participantState(card *engine.NodeSummary, role *engine.TxnRoleView) string {
	// A node changes its state before the record is durable, and at a breakpoint before it is written.
	isUnwritten := len(s.records[card.Node]) == 0 && s.participants[card.Node] && s.reply == ""
	isLogging := func(typ string) bool {
		return isUnwritten || role != nil && isUndurable(card, s.txn, typ)
	}
	switch p := s.progress[card.Node]; {
	case p == hooktype.HeuristicCommit:
		return "HEURISTIC COMMIT"
	case p == hooktype.HeuristicAbort:
		return "HEURISTIC ABORT"
	case p == hooktype.Prepared && isLogging(view.RecordPrepared):
		return "PREPARING"
	case p == hooktype.Prepared && role != nil && role.CommitTS != 0:
		return "PRECOMMITTED"
	case p == hooktype.Prepared:
		return statePrepared
	case role != nil && role.Phase == view.PhaseWaiting:
		return "WAITING"
	case p == hooktype.Committed && (isUnwritten || isPending(card, s.txn)):
		return stateCommitting
	case p == hooktype.Committed:
		return stateCommitted
	case p == hooktype.Aborted:
		return stateAborted
	case role != nil, s.outcome == "" && s.reply == "":
		return stateActive
	case s.outcome == view.OutcomeAborted && !s.isMixed && s.receivers[card.Node]:
		return stateAborted
	case len(s.records[card.Node]) == 0:
		return "NO RECORD"
	case s.outcome == view.OutcomeCommitted: // it has forgotten the subject (rule G2)
		return stateCommitted
	}
	return stateUnknown
}

// serviceOf says what a node does for the sender of a message that gives it no role in a commit. The name
// of the transaction follows the words.
func serviceOf(message string) string {
	switch message {
	case view.MsgRead, view.MsgScan:
		return "only read by"
	case view.MsgGetTimestamp:
		return "oracle for"
	case view.MsgLookup:
		return "directory for"
	}
	return ""
}

// unfinishedReason says why a node has not finished the subject, if neither its role nor a timer does. It
// returns several wordings, longest first.
func (b *sceneBuilder) unfinishedReason(card *engine.NodeSummary, phase detail.Phase) []string {
	s := b.subject
	isUnvoted := phase.Role == detail.Participant && phase.State == stateActive
	isCutOff := s.coordinator != "" && !b.c.Reaches(card.Node, s.coordinator)
	hasEnded := s.outcome != "" || s.reply != ""
	isAbandoned := (isCutOff || hasEnded) && s.outcome != view.OutcomeCommitted
	isUninformed := s.isThreePhase && phase.Role == detail.Coordinator && phase.State == stateUnknown
	switch {
	case isUnvoted && isAbandoned && slices.Contains(lockUsers(card), s.txn):
		return []string{
			"has not voted, so it may abort alone, and will when another transaction needs its lock",
			"not voted: may abort alone, and will if its lock is needed",
			"not voted: aborts alone if its lock is needed",
		}
	case isUninformed && s.outcome != "":
		return []string{"does not ask: the others have decided without it", "does not ask: others decided without it"}
	case isUninformed:
		return []string{"does not ask: the others decide without it"}
	}
	return nil
}
