package drive

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/timeaxis"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/repl/diagram"
	"conclave/repl/lang"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

func alarmf(tone diagram.Tone, format string, args ...any) scene.Alarm {
	return scene.Alarm{Words: fmt.Sprintf(format, args...), Tone: tone}
}

// isInStep reports whether the step has an event of a transaction, other than the replication of
// its Raft entries.
func (in *inspection) isInStep(txn uint64) bool {
	return in.events(in.s.Step.Start, func(e *engine.TraceView) bool {
		isOnLeader := func(r *txntrace.Record) bool { return r.Seq == e.Seq }
		isOwnEntry := e.Txn == txn && e.EventKind() == engine.TraceAppend && e.Payload.Index != 0
		if isOwnEntry {
			return slices.ContainsFunc(in.why(txn).Records, isOnLeader)
		}
		isRaft := protocol.IsRaft(e.MessageType()) || strings.HasPrefix(e.Event, "entry.")
		return e.Txn == txn && !isRaft
	}) != nil
}

func (in *inspection) isResumed(txn uint64) bool {
	return in.isInStep(txn) && len(in.why(txn).account.Faults) > 0
}

func (in *inspection) checkAccount() {
	step := &in.s.Step
	subject := cmp.Or(find(step.Focus.Txns, func(txn uint64) bool {
		isOfInterest := txn == in.s.Txn || in.isResumed(txn)
		return in.isPrepared(txn) || (isOfInterest && in.why(txn).HasAskedForVotes())
	}), in.s.Txn)
	latest := lastOf(in.recent(0, func(e *engine.TraceView) bool { return e.Txn != 0 }))
	if latest != nil && in.s.Caption == nil && in.s.Load == nil {
		subject = cmp.Or(subject, latest.Txn)
	}
	in.equal("the subject", step.Subject, subject)
	in.equal("the transaction in focus", in.s.Txn, cmp.Or(in.chosen, step.Focus.Txn()))
	hasAccount := step.Facts.Account != nil
	in.equal("has an account", hasAccount, subject != 0 && in.s.Load == nil)
	if step.Facts.Account == nil {
		return
	}
	txn := subject
	isRunning := isOneOf(in.why(subject).account.State, txntrace.Open, txntrace.Waiting)
	if victim := lastOf(in.victims()); victim != nil && isRunning && in.chosen == 0 {
		txn = victim.Txn
	}
	account := *in.why(txn).account
	account.Summary = cmp.Or(in.incompleteCommit(txn), account.Summary)
	in.equal("the account", step.Facts.Account, &account)
	in.equal("lacks a write", step.Facts.LacksWrite, in.incompleteCommit(txn) != "")
	in.equal("is a victim", step.IsVictim, in.wantBox(txn).Fate != "")
	if step.Diagram != nil {
		in.equal("the diagram of the account", step.Diagram.Txn, txn)
	}
	hasStopped := !in.d.UnderWay() && in.c.Auto() && in.s.Mode != scene.Held
	isInView := in.s.Caption == nil && isOneOf(txn, step.Focus.Txns...)
	in.equal("is an ending", step.IsEnding,
		hasStopped && isInView && isOneOf(in.wantEnding(txn), in.alarmsOnScreen()...))
	steps := in.why(txn).account.Steps
	tellsSchedule := slices.ContainsFunc(steps, func(s why.Step) bool { return s.OfOther != nil })
	for i, s := range steps {
		note := step.Facts.StepNotes[i]
		var want scene.Event
		// The wait of another transaction may count too.
		isOwn := func(seq uint64) bool {
			e := &in.trace[seq-1]
			return e.Node != "" && (isOneOf(e.Txn, 0, txn) || seq == note.Seq)
		}
		seq := find(s.Events, isOwn)
		if seq == 0 && s.OfOther != nil {
			seq = s.OfOther.Seq
		}
		if seq != 0 {
			e := &in.trace[seq-1]
			shown := in.wantEvent(e)
			usesStepText := tellsSchedule && (e.Txn != txn || e.EventKind() == engine.TraceReply)
			want = scene.Event{Seq: seq, Time: shown.Time, Node: e.Node, Tone: shown.Tone}
			want.Words = cmp.Or(
				onlyIf(e.EventKind() == engine.TraceWait, "waits for "+literal(e.Key())),
				onlyIf(e.Txn == txn && e.ReplyType() == "aborted", "reports the failure"),
				onlyIf(usesStepText, strings.TrimSuffix(s.Text, ".")),
				shown.Words,
			)
		}
		var got scene.Event
		if note.From != "" && len(note.Labels) > 0 {
			got = scene.Event{
				Seq: note.Seq, Time: note.Time, Node: note.From, Words: note.Labels[0], Tone: note.Effect.Tone(),
			}
		}
		in.equal("the start of a step of the account", got, want)
	}
}

// incompleteCommit returns what the sessions say of a transaction that has committed without a write.
func (in *inspection) incompleteCommit(txn uint64) string {
	hasCommitted := in.why(txn).account.State == txntrace.Committed
	return onlyIf(hasCommitted, in.d.sess.Tooling().IncompleteCommit(txn))
}

// wantEnding returns the alarm with the first sentence of WHY, or the zero value if it is not to be
// announced.
func (in *inspection) wantEnding(txn uint64) scene.Alarm {
	t, reply := in.why(txn), in.lastReply(txn)
	if t.account.State == txntrace.Split {
		words := strings.ToUpper(t.SplitKind().String()) + ": " + t.account.Summary
		return scene.Alarm{Words: words, Tone: diagram.Bad, AccountOf: txn}
	}
	hasFault, hasVotes := len(t.account.Faults) > 0, t.HasAskedForVotes()
	if in.isOutdated(txn) {
		return scene.Alarm{}
	}
	isInProgress := in.d.UnderWay() || in.s.Mode == scene.Held || in.isPrepared(txn)
	hasJustEnded := in.d.numStepResults > 0 && in.isInStep(txn) && !isInProgress
	isDue := map[txntrace.State]bool{
		txntrace.InDoubt:   hasFault,
		txntrace.Unknown:   reply == "unknown",
		txntrace.Committed: hasFault || (hasVotes && hasJustEnded),
		txntrace.Aborted:   hasVotes || (reply != "rolled back" && in.d.numStepResults > 0),
	}
	if in.s.Caption != nil {
		isDue = map[txntrace.State]bool{
			txntrace.Committed: hasFault && hasVotes,
			txntrace.Aborted:   hasVotes,
		}
	}
	tone, hasOutcome := map[txntrace.State]diagram.Tone{
		txntrace.Committed: diagram.Good,
		txntrace.Aborted:   diagram.Bad,
	}[t.account.State]
	if !hasOutcome || in.isPrepared(txn) {
		tone = diagram.Doubt
	}
	if v := in.sagaWrittenBy(txn); v.isUnsuccessful() && !in.isPrepared(txn) && !in.d.isTxnRequested() {
		isDue[txntrace.Committed] = false
	}
	isEarly := in.isPrepared(txn) && (in.d.UnderWay() || in.s.Caption != nil)
	alarm := scene.Alarm{Words: t.account.Summary, Tone: tone, AccountOf: txn}
	if verdict := in.incompleteCommit(txn); verdict != "" {
		alarm.Words, alarm.Tone = verdict, diagram.Doubt
		isDue[txntrace.Committed] = true
	}
	return onlyIf(isDue[t.account.State] && !isEarly && in.s.Load == nil, alarm)
}

// isOutdated reports whether a crash or a partition has followed a transaction, without affecting
// it.
func (in *inspection) isOutdated(txn uint64) bool {
	t := in.why(txn)
	last := lastOf(where(t.Events, func(e *txntrace.Event) bool { return e.Txn == txn }))
	isRequested := in.chosen != 0 || in.d.isDiagramRequested
	if last == nil || isRequested || !t.account.IsSettled || in.isInStep(txn) {
		return false
	}
	return in.recent(last.Seq, func(e *engine.TraceView) bool {
		isFault := e.EventKind() == engine.TraceCrash || e.Event == view.EventPartition
		return isFault && !isOneOf(e.Seq, t.account.Faults...)
	}) != nil
}

func (in *inspection) checkAlarms() {
	var want []scene.Alarm
	add := func(alarms ...scene.Alarm) {
		want = append(want, where(alarms, func(a scene.Alarm) bool {
			return a.Words != "" && (a.AccountOf == 0 || !isOneOf(a, want...))
		})...)
	}
	subject := in.s.Step.Subject
	ending, account := in.wantEnding(subject), in.why(subject).account
	isCurrent := in.isInStep(subject) || in.isPrepared(subject) || account.State == txntrace.InDoubt
	news := onlyIf(isCurrent && !scene.IsRoutine(account), ending)
	headline := onlyIf(in.s.Caption == nil, news)

	add(onlyIf(account.State == txntrace.Split || headline.Tone == diagram.Doubt, ending))
	add(mapped(in.partialCommits(), in.wantEnding)...)
	add(in.wantClusterAlarms()...)
	add(in.wantClockAlarms()...)
	prepared := mapped(in.prepared, func(p engine.InDoubtView) uint64 { return p.Txn })
	for _, txn := range distinct(prepared) {
		add(onlyIf(txn != ending.AccountOf && in.inDoubtOn(txn) != nil, in.wantDoubtAlarm(txn)))
	}
	for _, e := range in.deadlocks() {
		cycle := mapped(view.Items(e.Payload.Path), in.name)
		add(alarmf(diagram.Bad, "deadlock: %s → %s; %s is the victim",
			strings.Join(cycle, " → "), cycle[0], in.name(e.Txn)))
		headline = onlyIf(e.Txn != subject, headline)
	}
	add(in.wantSagaVerdict(), headline)
	for _, txn := range in.s.Step.Focus.Txns {
		if txn != subject && in.isResumed(txn) {
			add(in.wantEnding(txn))
		}
	}
	add(onlyIf(in.s.Caption != nil, news))
	isDividerFree := want == nil && (ending.Words == "" || !in.isInStep(subject))
	for _, card := range in.s.Nodes {
		node, _ := in.c.NodeSummary(card.Name, engine.SummaryLimits{})
		add(onlyIf(node.State == view.NodeDown && isDividerFree,
			alarmf(diagram.Bad, "%s is down: %s", card.Name, card.Reason)))
		add(onlyIf(node.State == view.NodeRecovering,
			alarmf(diagram.Doubt, "%s is recovering", card.Name)))
		add(onlyIf(node.State == view.NodeUp && node.Disk != "",
			alarmf(diagram.Doubt, "the disk of %s is %s", card.Name, node.Disk)))
	}
	var sides []string
	for i, side := range in.s.Network.Cuts {
		sides = append(sides, fmt.Sprintf("side %c is %s", 'A'+i, strings.Join(side.Nodes, ", ")))
	}
	partition := alarmf(diagram.Doubt, "network partition: %s", strings.Join(sides, "; "))
	add(onlyIf(sides != nil, partition))
	add(onlyIf(want == nil, ending))
	for _, alarm := range in.s.Alarms {
		const drawing = "→├"
		isWorded := alarm.LinearWords != "" && !strings.ContainsAny(alarm.LinearWords, drawing)
		in.equal("an alarm has words for its drawing", isWorded, strings.ContainsAny(alarm.Words, drawing))
	}
	in.equal("the alarms", in.alarmsOnScreen(), head(want, 6))
}

// alarmsOnScreen returns the scene's alarms without their words for a screen reader.
func (in *inspection) alarmsOnScreen() []scene.Alarm {
	alarms := slices.Clone(in.s.Alarms)
	for i := range alarms {
		alarms[i].LinearWords = ""
	}
	return alarms
}

func (in *inspection) wantSagaVerdict() scene.Alarm {
	v, hasRun := in.wantSaga()
	isDue := hasRun || (in.s.Saga != nil && !v.State.Over())
	isCovered := in.d.isTxnRequested() || in.s.Load != nil
	return onlyIf(v.isUnsuccessful() && isDue && !isCovered, in.d.sagaVerdict(&v))
}

func (in *inspection) deadlocks() []*engine.TraceView {
	return in.recent(in.s.Step.Start, func(e *engine.TraceView) bool {
		return e.EventKind() == engine.TraceDeadlock
	})
}

// partialCommits returns the transactions that are not atomic, of those with a heuristic decision
// or both outcomes on the cards.
func (in *inspection) partialCommits() (txns []uint64) {
	types := map[uint64][]string{}
	for _, r := range in.records {
		types[r.Txn] = append(types[r.Txn], r.Type)
		hasBoth := isOneOf("COMMITTED", types[r.Txn]...) && isOneOf("ABORTED", types[r.Txn]...)
		if (hasBoth || r.Heuristic) && in.why(r.Txn).account.State == txntrace.Split {
			txns = append(txns, r.Txn)
		}
	}
	return slices.Sorted(slices.Values(distinct(txns)))
}

func (in *inspection) wantDoubtAlarm(txn uint64) scene.Alarm {
	nodes := phrase.And(in.inDoubtOn(txn))
	if in.usesPercolator(txn) {
		return alarmf(diagram.Doubt, "%s has left locks on %s", in.name(txn), nodes)
	}
	parts := where(in.prepared, func(p engine.InDoubtView) bool { return p.Txn == txn })
	coordinator, _ := in.c.NodeSummary(parts[0].Coordinator, engine.SummaryLimits{})
	isUnreachable := func(p engine.InDoubtView) bool { return !p.Reachable }
	state := cmp.Or(
		onlyIf(coordinator.State != view.NodeUp, "is "+coordinator.State),
		onlyIf(slices.ContainsFunc(parts, isUnreachable), "is unreachable"),
		"has given no decision",
	)
	return alarmf(diagram.Doubt, "%s is in doubt on %s: coordinator %s %s",
		in.name(txn), nodes, coordinator.Node, state)
}

// wantClusterAlarms returns the alarms about moves, Raft groups and placed services.
func (in *inspection) wantClusterAlarms() (want []scene.Alarm) {
	for _, g := range slices.Backward(in.d.replicaMovesBefore) {
		now := find(in.c.Groups(), func(now engine.GroupView) bool { return now.Range == g.Range })
		nodes := mapped(now.Copies, func(r engine.ReplicaView) string { return r.Node })
		if now.MovesFrom != g.MovesFrom && !isOneOf(g.MovesFrom, nodes...) {
			want = append(want, alarmf(diagram.Good,
				"%s has moved from %s to %s, stage 4 of 4: old replica removed",
				g.Range, g.MovesFrom, g.MovesTo))
		}
	}
	inFocus := in.s.Step.Focus.Ranges
	if in.s.Raft != nil {
		inFocus = []string{in.s.Raft.Table.Range}
	}
	for _, g := range in.c.Groups() {
		if in.c.Replicas() == 1 {
			want = append(want, wantMoveAlarm(g))
		} else if inFocus == nil || isOneOf(g.Range, inFocus...) || g.MovesTo != "" {
			want = append(want, in.wantRaftAlarm(g))
		}
	}
	for _, n := range in.s.Nodes {
		for _, service := range onlyIf(n.State == view.NodeDown, n.Services) {
			want = append(want, alarmf(diagram.Bad, "the %s is down with %s", service, n.Name))
		}
	}
	return want
}

func wantMoveAlarm(g engine.GroupView) scene.Alarm {
	stage := map[string]int{"snapshot": 1, "catch-up": 2, "switch": 3}[g.MoveStage]
	return onlyIf(g.MovesTo != "", alarmf(diagram.Doubt,
		"%s moves from %s to %s, stage %d of 4: %s",
		g.Range, g.MovesFrom, g.MovesTo, stage, g.MoveStage))
}

func (in *inspection) wantRaftAlarm(g engine.GroupView) scene.Alarm {
	switch {
	case g.Majority == nil:
		raft := find(in.c.RaftViews("", 1), func(r engine.RaftView) bool { return r.Range == g.Range })
		if slices.ContainsFunc(raft.Replicas, func(r view.RaftReplica) bool { return r.Lease > 0 }) {
			return alarmf(diagram.Bad, "%s has no quorum: no writes, and reads only until its lease ends", g.Range)
		}
		return alarmf(diagram.Bad, "%s has no quorum: its keys cannot be read or written", g.Range)
	case g.Serves && isOneOf(g.Leader, g.Majority...):
		return wantMoveAlarm(g)
	}
	return scene.Alarm{Words: describeElection(&g), Tone: diagram.Doubt}
}

func (in *inspection) wantClockAlarms() (want []scene.Alarm) {
	hasAxis := map[uint64]bool{}
	for _, r := range in.s.Step.Tables {
		hasAxis[onlyIf(isA[lang.Why](r.Stmt), idOf(r.Subject))] = true
	}
	for _, e := range slices.Backward(in.recent(0, func(e *engine.TraceView) bool {
		return e.Seq >= in.s.Step.Start || e.EventKind() == engine.TraceCommitWait
	})) {
		axis := timeaxis.Of(e)
		switch e.EventKind() {
		case engine.TraceUncertainty:
			axis = onlyIf(in.unfinished(e.Txn).State == view.TxnActive, axis)
		case engine.TraceCommitWait:
			if progress, _ := in.c.CommitProgress(e.Txn); progress.Phase != view.PhaseCommitWait {
				axis = onlyIf(e.Seq >= in.s.Step.Start, timeaxis.OfEndedWait(e))
			}
		case engine.TraceRollForward:
			want = append(want, alarmf(diagram.Doubt,
				"%s rolls %s forward: the primary of %s has committed",
				e.Node, literal(e.Key()), in.name(e.Txn)))
		case engine.TraceRollBack:
			want = append(want, alarmf(diagram.Doubt,
				"%s rolls %s back: the primary of %s has aborted",
				e.Node, literal(e.Key()), in.name(e.Txn)))
		}
		if axis != "" && !hasAxis[e.Txn] {
			hasAxis[e.Txn] = true
			want = append(want, scene.Alarm{Words: axis, Tone: diagram.Doubt})
		}
	}
	return want
}
