package drive

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/explain/txntrace"
	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/tui/internal/scene"
)

// This file decides when the screen shows the summary of a transaction's account, usually the
// subject's:
//
//   - as an alarm, called its announcement, when the transaction reaches an ending: it has
//     committed or aborted, is in doubt, has an unknown outcome, or has different outcomes on its
//     nodes (txntrace.Split);
//   - in place of a script's caption that does not apply, as after the user has killed a node.

// announcement returns the summary of a transaction's account as an alarm, and reports whether the
// divider shows it. That depends on the ending:
//
//   - A violation of atomicity (Split) is announced at once.
//   - Nothing else is announced too early: while a participant is prepared, a running statement or
//     a lesson's next step may still resolve it.
//   - Voting that has ended in an abort, or in a commit despite a fault, is announced even beside a
//     caption.
//   - So is a commit without a write that has failed, and one that a missing rule has harmed.
//   - Anything else is left to the caption, if there is one: a lesson may be about to ask how it
//     ends.
//   - A commit without a fault is announced only in the step that ends it. The alarm for a problem
//     stays on until a later fault.
//   - A one-phase commit without a fault or an anomaly, and a ROLLBACK before any vote, need no
//     explanation.
//   - A commit of a saga that has not succeeded is left to the saga's verdict.
func (b *sceneBuilder) announcement(txn uint64) (alarm scene.Alarm, isShown bool) {
	if txn == 0 || b.driver.showsLoad() {
		return alarm, false
	}
	a := b.account(txn)
	t := b.model(txn)
	hasFault := len(a.Faults) > 0
	isPrepared := b.isPrepared(txn)
	isNarrated := b.hasCaption()
	isMidStatement := b.driver.active != nil
	isInProgress := isMidStatement || b.driver.atBreakpoint() || isPrepared
	// A script's hidden statements and a server's clients leave no results, and their ordinary
	// endings no alarm.
	stepHasResults := b.driver.numStepResults > 0
	isIncomplete := b.incompleteCommit(a) != ""
	switch a.State {
	case txntrace.Split:
		return b.splitAlarm(txn), true
	case txntrace.InDoubt:
		// Without a fault, the decision is about to arrive.
		isShown = hasFault && !isNarrated
	case txntrace.Unknown:
		// An old transaction whose end has left the trace has this state too, which is no problem.
		isShown = t.clientWasTold(view.ReplyUnknown) && !isNarrated
	case txntrace.Committed:
		hasJustEnded := stepHasResults && b.hasEventInStep(txn) && !isInProgress
		needsExplaining := t.HasAskedForVotes() || a.HasAnomaly()
		survivesFault := hasFault && (t.HasAskedForVotes() || !isNarrated)
		isDue := needsExplaining && hasJustEnded && !isNarrated
		isLeftToSaga := !isPrepared && b.driver.isOfUnsuccessfulSaga(txn)
		isDamaged := isIncomplete || a.IsHarmed
		isShown = (isDamaged || survivesFault || isDue) && !isLeftToSaga
	case txntrace.Aborted:
		isUnexpected := !isNarrated && !t.clientWasTold(view.ReplyRolledBack)
		isShown = t.HasAskedForVotes() || (isUnexpected && stepHasResults)
	}
	isTooEarly := isPrepared && (isMidStatement || isNarrated)
	if isTooEarly || b.isOutdatedByFault(txn) {
		return alarm, false
	}
	alarm = scene.Alarm{Words: a.Summary, Tone: diagram.Doubt, AccountOf: txn}
	if worded := a.InWords(); worded != a && a.State == txntrace.Aborted {
		alarm.LinearWords = lang.Escape(worded.Summary)
	}
	switch {
	case isPrepared:
		// A participant has yet to learn the outcome.
	case a.State == txntrace.Aborted, a.IsHarmed:
		alarm.Tone = diagram.Bad
	case a.State == txntrace.Committed && !isIncomplete:
		alarm.Tone = diagram.Good
	}
	return alarm, isShown
}

// isOutdatedByFault reports whether a fault has followed the end of a transaction, about which the
// user has not asked since.
func (b *sceneBuilder) isOutdatedByFault(txn uint64) bool {
	hasEndedEarlier := b.account(txn).IsSettled && !b.hasEventInStep(txn)
	last := b.model(txn).Last(txntrace.Now, func(e *txntrace.Event) bool { return e.Txn == txn })
	if b.driver.isTxnRequested() || !hasEndedEarlier || last == nil {
		return false
	}
	return slices.ContainsFunc(b.traceDigest.Faults, func(e sequence.Event) bool {
		isFault := e.Kind == sequence.Crash || e.Kind == sequence.Partition
		return isFault && e.Seq > last.Seq && !slices.Contains(b.account(txn).Faults, e.Seq)
	})
}

func (b *sceneBuilder) splitAlarm(txn uint64) scene.Alarm {
	return scene.Alarm{
		Words:     b.splitLabel(txn) + ": " + b.account(txn).Summary,
		Tone:      diagram.Bad,
		AccountOf: txn,
	}
}

// splitLabel returns a label such as "LOST COMMIT" for a split transaction, and "" for any other.
func (b *sceneBuilder) splitLabel(txn uint64) string {
	if b.account(txn).State != txntrace.Split {
		return ""
	}
	// Without the beginning of the trace, only the logs show the split, and they have a commit.
	kind := cmp.Or(b.model(txn).SplitKind(), txntrace.PartialCommit)
	return strings.ToUpper(kind.String())
}

// explainedTxn returns the transaction whose account the screen shows. That is the subject, unless
// the subject has survived a deadlock in the latest step and has no outcome yet. It is then the
// latest victim.
func (b *sceneBuilder) explainedTxn() uint64 {
	isRunning := b.subject.state == txntrace.Open || b.subject.state == txntrace.Waiting
	// A transaction that the user has pinned keeps its place.
	if isRunning && len(b.victims) > 0 && !b.driver.hasPinnedTxn() {
		return b.victims[len(b.victims)-1].Txn
	}
	return b.subject.ID
}

const offScriptCaption = "Your change has taken the run off the script."

// addAccount adds the account of explainedTxn to a scene that has its alarms.
func (b *sceneBuilder) addAccount(s *scene.Scene) {
	if len(s.Alarms) > 0 {
		// AccountOf is 0, whose account is empty, unless the alarm is an announcement.
		announced := b.account(s.Alarms[0].AccountOf)
		isCompletedMove := slices.Contains(b.completedMoves(), s.Alarms[0])
		s.Step.Facts.IsSuccessAnnounced = isCompletedMove ||
			(scene.IsSuccess(announced) && b.incompleteCommit(announced) == "")
		if v := b.driver.sagaWithVerdict(); v != nil && s.Alarms[0] == b.driver.sagaVerdict(v) {
			s.Step.Facts.AnnouncedSaga = v.Name
		}
	}
	if b.subject.ID == 0 || b.driver.showsLoad() {
		if b.accountReplacesCaption {
			// There is no account to replace the caption with.
			s.Caption = []string{offScriptCaption}
		}
		return
	}
	a := b.account(b.explainedTxn())
	s.Step.Facts.Account = a
	s.Step.Facts.SplitLabel = b.splitLabel(a.Txn)
	s.Step.Facts.LacksWrite = b.incompleteCommit(a) != ""
	isExplained := func(v *engine.TraceView) bool { return v.Txn == a.Txn }
	s.Step.IsVictim = slices.ContainsFunc(b.victims, isExplained)
	b.addAccountNotes(&s.Step, a.Txn)
	alarm := announcementIn(s.Alarms, a.Txn)
	// The step has run to its end if no events wait for STEP.
	hasRunToEnd := b.driver.active == nil && b.c.Auto() && !b.driver.atBreakpoint()
	// The subject may be that of an earlier step, and so not in focus.
	isUncaptionedFocus := !b.hasCaption() && slices.Contains(b.focus.Txns, a.Txn)
	// IsEnding makes the diagram show the whole account, which must not displace what the step is
	// about.
	s.Step.IsEnding = alarm != nil && hasRunToEnd && isUncaptionedFocus
	s.Step.Diagram = b.diagram(a.Txn)
	if s.Step.Diagram != nil {
		s.Step.Facts.DecidingLSN = s.Step.Diagram.Chart().DecidingRecord(a)
	}
	if !b.accountReplacesCaption {
		return
	}
	if b.driver.isOfUnsuccessfulSaga(a.Txn) {
		s.Caption = []string{offScriptCaption}
		return
	}
	s.Caption = []string{a.Summary}
	s.Step.Facts.IsCaptionOfAccount = true
	// The protocol's rule explains the ending, so it is shown only once the statement has ended.
	if a.Rule != "" && b.driver.active == nil {
		s.Caption = append(s.Caption, a.Rule)
	}
	if alarm != nil {
		// The caption has the summary.
		*alarm = b.shortAlarm(*alarm)
	}
}

// shortAlarm reduces an announcement to the transaction's ending and its damage, such as "T4 IN DOUBT".
func (b *sceneBuilder) shortAlarm(announcement scene.Alarm) scene.Alarm {
	txn := announcement.AccountOf
	a := b.account(txn)
	words := b.name(txn) + " " + cmp.Or(b.splitLabel(txn), endingNames[a.State])
	harm := b.model(txn).Harm()
	switch {
	case b.incompleteCommit(a) != "":
		words += " without a write that has failed"
	case harm == nil:
	case harm.Damage == txntrace.InAnomaly:
		words += ", and is part of the anomaly " + harm.Anomaly.Name
	case harm.Damage == txntrace.UnbackedCommit:
		words += ", but no decision is left to tell a participant in doubt"
	}
	return scene.Alarm{Words: words, Tone: announcement.Tone}
}

var endingNames = map[txntrace.State]string{
	txntrace.Unknown:   scene.StateUnknown,
	txntrace.InDoubt:   "IN DOUBT",
	txntrace.Committed: scene.StateCommitted,
	txntrace.Aborted:   scene.StateAborted,
}
