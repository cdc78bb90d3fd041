package diagram

import (
	"regexp"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
)

// This file draws a transaction's log records, and the crashes and recoveries of nodes, from trace
// events. The trace is read once, so a later event often updates an earlier mark:
//
//	append   marks the record as Written
//	sync     makes it Synced; a synced PREPARED puts the node in doubt
//	crash    leaves the fate of the unsynced records open
//	START    the record that a restarted node appends; its LSN shows which were lost
//
// Setting the life of an event changes its node's lifeline from there on: up, down or in doubt.

// hasBegun reports whether the transaction's first event has been read. Nothing is drawn before that.
func (col *collector) hasBegun() bool { return col.down != nil }

// onAppend draws a log record of the transaction as written but not synced.
func (col *collector) onAppend(v *engine.TraceView) {
	if v.Word == view.RecordPreparing {
		col.isBasic = true
		col.beginCommit(v)
	}
	l := col.log(v.Node)
	r := &record{lsn: v.LSN, typ: v.Word, facts: &v.Says}
	r.event = col.mark(v, Written, recordTone(v), col.withNodeNames(r, recordLabels(r))...)
	l.records = append(l.records, r)
	l.fresh = append(l.fresh, r)
	if r.resolvesPrepared() && l.inDoubt > 0 {
		l.inDoubt--
		r.event.life = lifeOf(l)
	}
}

// listedRange matches an item of the list of ranges that ends a coordinator's record.
var listedRange = regexp.MustCompile(`\br\d+(,|$)`)

// withNodeNames replaces the ranges in the labels of a coordinator's record with their nodes, which head the
// lifelines. If no message shows the node of some range, the record is drawn without its list.
func (col *collector) withNodeNames(r *record, labels []string) []string {
	if !slices.Contains([]string{view.RecordPreparing, view.RecordAbort, view.RecordPreparedTxn}, r.typ) {
		return labels
	}
	isKnown := true
	labels[0] = listedRange.ReplaceAllStringFunc(labels[0], func(item string) string {
		name := strings.TrimSuffix(item, ",")
		isKnown = isKnown && col.nodeOf[name] != ""
		return col.nodeOf[name] + item[len(name):]
	})
	if !isKnown {
		return []string{r.typ}
	}
	return labels
}

// recordTone returns the tone of an appended record, which is Dim if nothing waits for its sync.
func recordTone(v *engine.TraceView) Tone {
	if v.Forced {
		return Plain
	}
	return Dim
}

// onSync marks records as synced. It updates the mark of the write if nothing was drawn since, and
// otherwise adds a new mark.
func (col *collector) onSync(v *engine.TraceView) {
	l := col.logs[v.Node]
	if l == nil || l.awaitingStart {
		return
	}
	for _, r := range l.records {
		if r.synced || r.lsn > v.LSN {
			continue
		}
		r.synced = true
		e := r.event
		if !slices.Contains(l.fresh, r) || e.time != v.Time {
			e = col.mark(v, Synced, r.event.tone, r.event.labels...)
		}
		e.kind = Synced
		col.onDurable(v, r, e)
	}
}

// onDurable applies the consequences of a record becoming durable.
func (col *collector) onDurable(v *engine.TraceView, r *record, e *event) {
	l := col.log(v.Node)
	if r.typ == view.RecordPrepared && !col.hasDecided(v.Node) {
		l.inDoubt++
		e.life = lifeOf(l)
	}
	commits := r.typ == view.RecordCommit
	if r.typ == view.RecordCommitted {
		isOnePhase := r.facts.Status == view.StatusOnePhase
		// The backup coordinator decides (rule H4 in docs/internals/protocol.md).
		isBackupDecision := col.canTerminate && !col.commitPoint && !r.isHeuristic
		commits = isOnePhase || isBackupDecision
	}
	if r.typ == view.RecordAbort {
		e.tone = Bad
	}
	// The node knows the decision, so its ranges are not in doubt.
	if r.typ == view.RecordCommit || r.typ == view.RecordAbort {
		l.inDoubt = 0
		e.life = lifeOf(l)
	}
	if commits && !col.commitPoint {
		col.commitPoint = true
		col.mark(v, kindCommitPoint, Good, "commit point")
	}
	if commits {
		e.tone = Good
	}
}

// markNotApplied marks that a node has learned a decision that contradicts its heuristic one. The record that
// it has just appended says so too, because a short diagram may have only that record.
func (col *collector) markNotApplied(v *engine.TraceView) {
	if r := col.log(v.Node).last(view.RecordCommitted); r != nil && !r.isHeuristic {
		r.event.labels = []string{r.typ + ", not applied"}
	}
	col.mark(v, kindNote, Bad, "not applied: the heuristic "+v.Says.Value+" stays", "not applied")
}

// hasDecided reports whether a node is the coordinator and has made the decision. The participant
// on that node may not have logged the decision yet, but it is not in doubt.
func (col *collector) hasDecided(node string) bool {
	return node == col.coordinator && col.replied && !col.coordinatorCrashed
}

// onCrash marks a node as down. Which unsynced records survive is unknown until it recovers.
func (col *collector) onCrash(v *engine.TraceView) {
	l := col.log(v.Node)
	l.down = true
	l.inDoubt = 0
	l.fresh = nil
	l.awaitingStart = true
	l.recovery = nil
	delete(col.waits, v.Node)
	col.coordinatorCrashed = col.coordinatorCrashed || v.Node == col.coordinator
	if !col.hasBegun() {
		return
	}
	e := col.mark(v, Crash, Bad, "crash")
	e.barrier = true
	// A crash that directly follows a crash point was caused by it. If that point belongs to the
	// transaction, the crash has no external cause, and so is not a barrier to reordering.
	if p := l.lastPoint; p != nil && p.Seq+1 == v.Seq {
		e.barrier = p.Txn == 0
		e.labels = []string{"crash at " + p.Event, "crash"}
	}
	e.life = lifeOf(l)
}

// onCheckpoint notes which records a complete checkpoint replaces.
func (col *collector) onCheckpoint(v *engine.TraceView) {
	if v.What == engine.TraceCheckpoint && v.Says.Status == view.CheckpointRenamed {
		col.log(v.Node).checkpointLSN = v.Says.Count
	}
}

// onRecover marks the moment at which a node starts to replay its log.
func (col *collector) onRecover(v *engine.TraceView) {
	l := col.log(v.Node)
	l.down = false
	if !col.hasBegun() {
		return
	}
	e := col.mark(v, Recovery, Plain, "recovers")
	e.barrier = true
	e.life = lifeOf(l)
	l.recovery = e
}

// onStart handles a node's START record, whose LSN shows which earlier records survived the crash.
func (col *collector) onStart(v *engine.TraceView) {
	l := col.logs[v.Node]
	if l == nil || !l.awaitingStart {
		return
	}
	l.awaitingStart = false
	for _, r := range l.records {
		if r.lsn >= v.LSN && col.hasBegun() {
			e := col.mark(v, kindRecordLost, Bad, r.typ+" was lost")
			e.life = lifeOf(l)
		}
	}
	l.records = slices.DeleteFunc(l.records, func(r *record) bool { return r.lsn >= v.LSN })
	if col.hasBegun() {
		col.markReplayed(v, l)
	}
}

// markReplayed marks the replayed records that leave the restarted node with work to do, or that
// survived without having been synced. They get no symbol, which would look like a write.
func (col *collector) markReplayed(v *engine.TraceView, l *nodeLog) {
	undecided := l.unresolved() > 0
	for _, r := range l.records {
		survived := !r.synced
		r.synced = true
		awaitsDecision := undecided && (r.typ == view.RecordPrepared || r.typ == view.RecordPrecommitted)
		awaitsAcks := r == l.lastOfCoordinator() && !l.has(view.RecordEnd)
		isShown := survived || awaitsDecision || awaitsAcks
		if !isShown || r.lsn <= l.checkpointLSN {
			continue
		}
		// The second shortest label, such as "COMMIT @7". The shortest is the record's type alone.
		long := r.event.labels[max(len(r.event.labels)-2, 0)]
		e := col.mark(v, kindNote, Plain, "reads "+long, "reads "+r.typ)
		if r.typ == view.RecordPrepared && undecided {
			l.recovery = e
		}
		if r.typ != view.RecordPrepared {
			col.onDurable(v, r, e)
		}
	}
	if l.lastOfCoordinator() == nil && v.Node == col.coordinator {
		col.markMissingCommit(v, l)
	}
}

// markMissingCommit marks what the restarted coordinator concludes from a log without a COMMIT
// record, if its log is where the decision would be.
func (col *collector) markMissingCommit(v *engine.TraceView, l *nodeLog) {
	needsDecision := col.committing && !col.onePhase && !l.has(view.RecordPreparedTxn)
	isReplicated := col.hidden > 0 // there were Raft messages, so a range holds the decision (Q7)
	// markReplayed has moved l.recovery to the note "reads PREPARED" if that record is unresolved.
	readNoPrepared := l.recovery == nil || l.recovery.kind == Recovery
	isForgotten := col.isAborted && readNoPrepared // the client has the abort, and nothing is left to resolve
	if !needsDecision || isReplicated {
		return
	}
	if col.truncated || isForgotten {
		return
	}
	if col.canTerminate { // three-phase commit does not presume abort (H6)
		col.mark(v, kindNote, Doubt, "reads no COMMIT: unknown", "no COMMIT")
	} else {
		col.mark(v, kindNote, Bad, "reads no COMMIT: abort", "no COMMIT")
	}
}

// restoreInDoubt is called when a node inquires about the outcome. If the node has restarted, the
// inquiry shows that recovery found the transaction in doubt. A PREPARED record alone does not show
// that, because later records can imply an abort.
func (col *collector) restoreInDoubt(node string) {
	l := col.log(node)
	if l.recovery == nil || l.unresolved() == 0 {
		return
	}
	l.inDoubt = l.unresolved()
	l.recovery.life = lifeOf(l)
	l.recovery = nil
}
