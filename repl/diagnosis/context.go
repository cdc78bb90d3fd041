package diagnosis

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/repl/lang/warning"
)

// This file adds what the user has seen around a transaction, beyond its own account.

// explainFormerHolder says how the holder of an awaited lock has ended, if it has aborted or met a fault.
func (e *explanation) explainFormerHolder(t *txntrace.Txn) {
	wait := t.Coordinator.Wait
	if wait == nil || t.Ending.State == txntrace.Aborted || t.EndOfWait(wait) == txntrace.WaitSkipped {
		return
	}
	holders := view.Items(wait.Payload.Holders)
	if len(holders) != 1 || t.Wounder(holders[0], wait.Key()) != 0 { // the account tells of a wound
		return
	}
	a := e.accountOf(holders[0])
	isInSteps := a.IsRolledBack && t.ReadResult() != nil
	isEventful := a.State == txntrace.Aborted || (a.State == txntrace.Committed && a.Faults != nil)
	if isEventful && !a.IsTruncated && !isInSteps {
		e.addParagraph(a.Summary)
	}
}

// explainOlderRival applies to a victim of wait-die whose rival is still open, and to one of several victims of a wound.
func (e *explanation) explainOlderRival(t *txntrace.Txn) {
	if death := t.LastOfKind(txntrace.Now, engine.TraceDied); death != nil && e.modelOf(death.Payload.Other).Ending.State == txntrace.Open {
		e.addf("%s must end first, or a retry dies at %s again.", e.name(death.Payload.Other), e.quoteKey(death.Key()))
	}
	wound := t.LastOfKind(txntrace.Now, engine.TraceWounded)
	if wound == nil {
		return
	}
	if wait := e.modelOf(wound.Payload.Other).LastOfKind(wound.Seq, engine.TraceWait); wait != nil && len(t.Wounded(wait)) > 1 {
		e.addf("That one request wounded %s.", e.listTxns(t.Wounded(wait)))
	}
}

// explainEarlierAttempt gives the outcome of the previous writer of a transaction's keys, if that writer is recent,
// and its client was not told the outcome. A retry may have applied the write twice.
func (e *explanation) explainEarlierAttempt(t *txntrace.Txn) {
	if t.Coordinator.Wait != nil { // see explainFormerHolder
		return
	}
	const maxDistance = 3
	for id := t.ID - 1; id > 0 && t.ID-id <= maxDistance; id-- {
		earlier := e.modelOf(id)
		write := earlier.Last(txntrace.Now, earlier.IsWrite)
		if write == nil || !t.HasWritten(write.Key()) {
			continue
		}
		if answer := earlier.Coordinator.LastAnswer; answer != nil && answer.ReplyType() == view.ReplyUnknown {
			e.addParagraph("An earlier write of " + e.quoteKey(write.Key()) + " got OUTCOME_UNKNOWN. " + e.accountOf(id).Summary)
		}
		return
	}
}

// explainHarmlessFaults says why the first few faults that a commit could have met have not affected it.
func (e *explanation) explainHarmlessFaults(t *txntrace.Txn) {
	absences, _ := t.Absences()            // the account names those
	hasWaited := t.Coordinator.Wait != nil // a fault may have held up the holder of its lock
	isPlainCommit := t.CommitPoint() != nil && t.IsOver() && !hasWaited
	if t.Cluster == nil || !isPlainCommit || absences != nil {
		return
	}
	// Only the whole trace has a harmless fault from before the BEGIN.
	if _, links := t.Cluster.Network(); len(links) > 0 || len(e.planFor(t.Cluster.NodeNames(), nil)) > 0 {
		t = txntrace.Read(e.Cluster.Trace(0), t.ID)
	}
	const maxSentences = 2
	var sentences []string
	for _, f := range t.Faults {
		text := describeHarmless(t, f, e.name(t.ID))
		if text != "" && len(sentences) < maxSentences && !slices.Contains(sentences, text) {
			sentences = append(sentences, text)
			e.addParagraph(text)
		}
	}
}

// describeHarmless returns a sentence on a fault that is not in the account of a committed transaction, or "" if the
// fault is too early or too late to raise the question.
func describeHarmless(t *txntrace.Txn, f *txntrace.Fault, name string) string {
	commit := t.CommitPoint()
	node := f.Event.Node
	isCrash := f.Kind == txntrace.FaultCrash
	isLater := f.Event.Seq > commit.DurableAt.Seq
	isOfLink := f.Kind == txntrace.FaultDrop || f.Kind == txntrace.FaultDelay
	isUnmetLinkFault := isOfLink && !slices.ContainsFunc(t.Messages, func(m *txntrace.Message) bool { return m.HasMet(f) })
	hasWrites := len(txntrace.Writers(t.ParticipantsOn(node))) > 0
	switch {
	case f.PrecedesTxn && (f.End != nil || isUnmetLinkFault):
		return ""
	case isLater && commit.IsEntry() && t.Settings.Without.GuardsRaftLog(): // the entry may still be lost
		return ""
	case isLater && isCrash && commit.IsEntry():
		return "When " + node + " crashed later, a majority of the replicas already had the writes of " + name + " (durability)."
	case isLater && isCrash && hasWrites:
		return "When " + node + " crashed later, the writes of " + name + " were already in its log (durability)."
	case isLater, f.Kind == txntrace.FaultCorruption:
		return ""
	case f.Kind == txntrace.FaultPartition:
		return "The partition lost no message that " + name + " needed."
	case f.Kind == txntrace.FaultDrop:
		return "The DROP lost no message that " + name + " needed."
	case f.Kind == txntrace.FaultDelay:
		return "The DELAY caused no timeout for " + name + "."
	case hasWrites && f.Event.Seq < t.Coordinator.FirstRequest.Seq:
		return warning.BufferedWrites(node, name).Message
	}
	return name + " did not need " + node + " while that node was down."
}
