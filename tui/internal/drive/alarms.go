package drive

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/protocol/anomaly"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

const maxAlarms = 6

// announcementRank is the place among the alarms of the subject's announcement, which is the alarm
// that has the summary of its account.
type announcementRank int

const (
	rankNotShown announcementRank = iota
	rankFirst                     // only a failed script and a violation come before it
	rankAfterDeadlocks
	rankBeforeFaults // before the alarms of addFaultAlarms, and after all others
	rankOnlyIfAlone  // shown only if there is no other alarm
)

// subjectAnnouncement returns the subject's announcement, and its place.
func (b *sceneBuilder) subjectAnnouncement() (scene.Alarm, announcementRank) {
	s := b.subject
	alarm, isShown := b.announcement(s.ID)
	// isPrepared is about running nodes. A transaction can also be in doubt with all its prepared
	// participants down.
	isFromEarlierStep := !b.hasEventInStep(s.ID) && !s.isPrepared && !s.isInDoubt()
	switch {
	case !isShown:
		// The subject is still running, or its ending needs no explanation.
		return alarm, rankNotShown
	case s.state == txntrace.Split, !isFromEarlierStep && b.incompleteCommit(b.account(s.ID)) != "":
		return alarm, rankFirst
	case isFromEarlierStep || scene.IsRoutine(b.account(s.ID)):
		// A routine ending is a commit without a fault.
		return alarm, rankOnlyIfAlone
	case b.hasCaption():
		// The caption explains the step.
		return alarm, rankBeforeFaults
	case s.isPrepared || !s.hasOutcome():
		// The subject blocks a running node, or has neither committed nor aborted.
		return alarm, rankFirst
	case b.isDeadlockVictim(s.ID):
		// The deadlock's alarm explains the abort.
		return alarm, rankOnlyIfAlone
	}
	return alarm, rankAfterDeadlocks
}

type alarmList []scene.Alarm

func (list *alarmList) add(tone diagram.Tone, format string, args ...any) {
	*list = append(*list, scene.Alarm{Words: fmt.Sprintf(format, args...), Tone: tone})
}

// alarms returns the problems, and the outcomes of the latest step, most severe first.
func (b *sceneBuilder) alarms(nodes []scene.Node) []scene.Alarm {
	var list alarmList
	announcement, rank := b.subjectAnnouncement()
	announceIf := func(here announcementRank) {
		if rank == here {
			list = append(list, announcement)
		}
	}
	if f := b.driver.shownFailure(); f != nil {
		list.add(diagram.Bad, "the script failed: %s:%d: %s: %s",
			baseName(f.File), f.Line, f.Code, sanitizeSentence(b.driver.namedMessage(f), maxTextLen))
	}
	if b.driver.violation != "" {
		list.add(diagram.Bad, "%s", sanitizeTo(b.driver.violation, maxDetailLen))
	}
	announceIf(rankFirst)
	for _, txn := range b.splitTxns() {
		if txn != b.subject.ID || rank == rankNotShown {
			list = append(list, b.splitAlarm(txn))
		}
	}
	b.addReplicaMoveAlarms(&list)
	b.addRaftAlarms(&list)
	addServiceAlarms(&list, nodes)
	b.addNodeClockAlarms(&list)
	b.addInDoubtAlarms(&list)
	for _, v := range b.traceFrom(b.driver.stepStart) {
		if v.EventKind() == engine.TraceDeadlock {
			list = append(list, b.deadlockAlarm(&v))
		}
	}
	if v := b.driver.sagaWithVerdict(); v != nil {
		list = append(list, b.driver.sagaVerdict(v))
	}
	announceIf(rankAfterDeadlocks)
	// Another transaction may need an announcement too, such as one that was in doubt until this
	// step, and has blocked the subject.
	for _, txn := range b.focus.Txns {
		if txn != b.subject.ID && b.hasMetFaultAndActsInStep(txn) {
			if other, ok := b.announcement(txn); ok && announcementIn(list, txn) == nil {
				list = append(list, other)
			}
		}
	}
	announceIf(rankBeforeFaults)
	hasNewAnnouncement := rank != rankNotShown && b.hasEventInStep(b.subject.ID)
	b.addFaultAlarms(&list, len(list) > 0 || hasNewAnnouncement)
	if len(list) == 0 {
		announceIf(rankOnlyIfAlone)
	}
	return firstN(list, maxAlarms)
}

// announcementIn returns the alarm that has the summary of a transaction's account, or nil.
func announcementIn(alarms []scene.Alarm, txn uint64) *scene.Alarm {
	announcesTxn := func(a scene.Alarm) bool { return a.AccountOf == txn }
	if i := slices.IndexFunc(alarms, announcesTxn); i >= 0 {
		return &alarms[i]
	}
	return nil
}

// addFaultAlarms adds the alarms for nodes, disks and the network. hasOthers says that there is
// another alarm, or an outcome of the latest step. A node that is down then gets no alarm, because
// its card shows it.
func (b *sceneBuilder) addFaultAlarms(list *alarmList, hasOthers bool) {
	for i := range b.summaries {
		summary := &b.summaries[i]
		switch {
		case summary.State == view.NodeDown && hasOthers:
		case summary.State == view.NodeDown:
			list.add(diagram.Bad, "%s is down: %s", summary.Node, downReason(summary))
		case summary.State == view.NodeRecovering:
			list.add(diagram.Doubt, "%s is recovering", summary.Node)
		case summary.Disk != "":
			list.add(diagram.Doubt, "the disk of %s is %s", summary.Node, summary.Disk)
		}
	}
	if len(b.partitions) > 0 {
		parts := make([]string, len(b.partitions))
		for i, g := range b.partitions {
			parts[i] = scene.SideName(i) + " is " + strings.Join(g, ", ")
		}
		list.add(diagram.Doubt, "network partition: %s", strings.Join(parts, "; "))
	}
}

// addInDoubtAlarms adds an alarm for each in-doubt transaction, except the subject if it has an
// announcement.
func (b *sceneBuilder) addInDoubtAlarms(list *alarmList) {
	_, isAnnounced := b.announcement(b.subject.ID)
	for _, t := range b.prepared {
		if len(t.inDoubtOn) == 0 || (t.id == b.subject.ID && isAnnounced) {
			continue
		}
		if b.usesPercolator(t.id) {
			list.add(diagram.Doubt, "%s has left locks on %s",
				b.name(t.id), phrase.And(t.inDoubtOn))
			continue
		}
		state := "has given no decision"
		isCutOff := func(node string) bool { return !b.c.Reaches(node, t.coordinator) }
		summary := find(b.summaries, func(c nodeSummary) bool { return c.Node == t.coordinator })
		if summary.State == view.NodeDown || summary.State == view.NodeRecovering {
			state = "is " + summary.State
		} else if slices.ContainsFunc(t.inDoubtOn, isCutOff) {
			state = "is unreachable"
		}
		list.add(diagram.Doubt, "%s is in doubt on %s: coordinator %s %s", b.name(t.id),
			phrase.And(t.inDoubtOn), t.coordinator, state)
	}
}

// trackViolation sets the alarm for a failed CHECK or a broken invariant.
// The alarm stays until a CHECK passes, or a statement runs that is not an inspection.
func (d *Driver) trackViolation(r *session.Result) {
	r = d.withTxnNames(r)
	switch {
	case len(r.Anomalies) > 0:
		var found []string
		for _, a := range anomaliesInCausalOrder(r) {
			name := anomaly.Label(a.Name, a.TextbookName)
			if len(a.Txns) > 0 {
				name += " in " + phrase.And(a.Txns)
			}
			found = append(found, name)
		}
		d.violation = "CHECK failed: " + strings.Join(found, "; ")
	case r.Error != nil && r.Error.Code == errcode.Invariant:
		d.violation = r.Error.Message
	case isA[lang.Check](r.Stmt) || !isInspection(r.Stmt):
		d.violation = ""
	}
}

// anomaliesInCausalOrder returns the anomalies of a CHECK, each before those that follow from it.
func anomaliesInCausalOrder(r *session.Result) []result.Anomaly {
	return anomaly.CausesFirst(r.Anomalies, func(a result.Anomaly) string { return a.Name })
}

// splitTxns returns the transactions that have committed on some nodes only, among those in the
// tails of the logs. An account is slow to build, so it is consulted only for a transaction that
// has a heuristic decision (an operator has forced a participant's outcome), or records of both
// outcomes, unless Raft has lost committed entries.
func (b *sceneBuilder) splitTxns() []uint64 {
	var txns []uint64
	outcomes := map[uint64]string{}
	mayHaveLostEntries := b.c.Tooling().RaftAnomalies() != nil
	for _, summary := range b.summaries {
		for _, r := range summary.Log {
			if r.Type != view.RecordCommitted && r.Type != view.RecordAborted {
				continue
			}
			other := outcomes[r.Txn]
			hasBothOutcomes := other != "" && other != r.Type
			if r.Heuristic || hasBothOutcomes || mayHaveLostEntries {
				txns = append(txns, r.Txn)
			}
			outcomes[r.Txn] = r.Type
		}
	}
	slices.Sort(txns)
	isAtomic := func(txn uint64) bool { return b.account(txn).State != txntrace.Split }
	return slices.DeleteFunc(slices.Compact(txns), isAtomic)
}
