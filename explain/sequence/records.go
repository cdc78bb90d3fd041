package sequence

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/util/text/kvtext"
)

// This file adds a transaction's log records, its commit point, and what a restarted node reads.
//
// On a replicated range a log record is a Raft entry, and takes effect when a majority has it (Q2).
// Drawing every Raft message would hide the transaction, so only the entry that holds the decision
// is followed to the followers. For other entries the diagram shows the leader's append and the
// moment of commit.

// onAppend adds a log record as written but not synced.
func (col *collector) onAppend(v *engine.TraceView) {
	if v.RecordType() == view.RecordPreparing {
		col.beginCommit(v)
	}
	r := col.model.RecordAt(v.Seq)
	if isFollower := v.Seq != r.Seq; isFollower && !isPendingDecision(r, v.Seq) {
		return
	}
	e := col.markRecord(v, r, Written, col.recordLabels(r)...)
	if !v.Forced {
		e.IsUnforced = true
		e.Effect = Routine
	}
	// The label COMMIT would mislead on an entry that Raft never commits. So would COMMITTED in a one-phase commit,
	// where it is drawn above the commit point. Such an entry is labelled "entry #7".
	isMisleading := r.IsCommit() && (!r.IsDurable || r.Payload.IsOnePhase)
	if r.IsEntry() && isMisleading {
		index := fmt.Sprint("#", v.Payload.Index)
		e.Labels = []string{"entry " + index + " " + kvtext.Escape(v.Raft), "entry " + index, index}
	}
	col.writes[v.Seq] = e
}

func (col *collector) markRecord(v *engine.TraceView, r *txntrace.Record, kind Kind, labels ...string) *Event {
	e := col.mark(v, kind, Neutral, labels...)
	e.Subject = SubjectRecord
	e.Type = r.RecordType()
	e.Cause = r.Seq
	return e
}

func isDecisionToCommit(r *txntrace.Record) bool {
	return r.RecordType() == view.RecordCommit || r.Payload.IsOnePhase
}

// isPendingDecision reports whether a record would commit the transaction, and is neither durable nor lost at
// a sequence number.
func isPendingDecision(r *txntrace.Record, seq uint64) bool {
	end := cmp.Or(r.DurableAt, r.LostAt)
	isPending := r.Seq < seq && (end == nil || seq < end.Seq)
	return isDecisionToCommit(r) && isPending
}

// carriesDecision reports whether a Raft message is sent while its range replicates the decision.
func (col *collector) carriesDecision(v *engine.TraceView) bool {
	return slices.ContainsFunc(col.model.Records, func(r *txntrace.Record) bool {
		isEarlierAck := v.MessageType() == view.MsgAppendEntriesReply && v.EntryIndex() < r.Payload.Index
		return r.Range == v.Range && !isEarlierAck && isPendingDecision(r, v.Seq)
	})
}

// onSync marks records as synced. It updates the mark of the write if nothing was drawn since, and
// otherwise adds a new mark.
func (col *collector) onSync(v *engine.TraceView) {
	for _, seq := range col.model.SyncedBy(v.Seq) {
		write := col.writes[seq]
		if write == nil {
			continue
		}
		r := col.model.RecordAt(seq)
		e := write
		if write.Time != time.Duration(v.Time) || !col.isLatestOnLifeline(write) {
			e = col.markRecord(v, r, Synced, write.Labels...)
		}
		e.Kind = Synced
		e.Effect = cmp.Or(col.decisionEffect(r), write.Effect)
		e.IsUnforced = write.IsUnforced
		e.Cause = seq
		col.syncMarks[v.Seq] = min(e.Seq, cmp.Or(col.syncMarks[v.Seq], e.Seq))
	}
}

// isLatestOnLifeline reports whether only records and notes follow an event on its node.
func (col *collector) isLatestOnLifeline(write *Event) bool {
	for _, e := range slices.Backward(col.events) {
		if e == write {
			break
		}
		isTransparent := e.Kind == Note || col.writes[e.Seq] == e
		if !isTransparent && !e.IsNetworkChange() && e.Touches(write.From) {
			return false
		}
	}
	return col.lastArrival[write.From] < write.Seq
}

// decisionEffect returns Success or Failure if the sync of a record decides the transaction, and otherwise Neutral.
// The sync of a Raft entry on one node decides nothing.
func (col *collector) decisionEffect(r *txntrace.Record) Effect {
	switch {
	case r.IsEntry():
	case r.RecordType() == view.RecordAbort:
		return Failure
	case isDecisionToCommit(r), r == col.model.CommitPoint():
		return Success
	}
	return Neutral
}

// markDurable marks the Raft entries that an event commits, and the commit point.
func (col *collector) markDurable(v *engine.TraceView) {
	for _, r := range col.model.Records {
		if r.DurableAt != v {
			continue
		}
		if r.IsEntry() && !col.model.Omits(safety.CommitQuorum) {
			col.mark(v, Note, Routine, "on a majority", "majority").IsMajority = true
		}
		if r == col.model.CommitPoint() {
			col.mark(v, CommitPoint, Success, "commit point")
		}
	}
}

// markNotApplied marks that a node has learned a decision that contradicts its heuristic one. The record that
// it has just appended says so too, because a short diagram may have only that record.
func (col *collector) markNotApplied(v *engine.TraceView) {
	for _, r := range col.model.RecordsOn(v.Node) {
		if e := col.writes[r.Seq]; e != nil && r.RecordType() == view.RecordCommitted && !r.IsHeuristic {
			e.Labels = []string{r.RecordType() + ", not applied"}
			e.Status = view.StatusAborted
		}
	}
	col.mark(v, Note, Failure, "not applied: the heuristic "+v.Value()+" stays", "not applied")
}

// onRestart marks the records that a node has lost in its crash, those that have survived without a sync, and
// those that leave it with work to do. A record that is read gets no symbol, which would look like a write.
func (col *collector) onRestart(v *engine.TraceView) {
	restart := col.model.RestartAt(v.Seq)
	if restart == nil {
		return
	}
	for _, r := range restart.Lost {
		col.markRecord(v, r, RecordLost, col.recordName(r)+" was lost").Effect = Failure
	}
	for _, r := range restart.Read {
		isPrepared := r.RecordType() == view.RecordPrepared || r.RecordType() == view.RecordPrecommitted
		awaitsDecision := isPrepared && col.model.IsInDoubtAt(v.Node, v.Seq)
		mustAbort := r.RecordType() == view.RecordPreparing && restart.Finding == txntrace.NoDecisionAborts
		hasWork := awaitsDecision || mustAbort || r == restart.Decision
		if hasWork || r.DurableAt == v {
			e := col.markRecord(v, r, Note, "reads "+secondShortest(col.recordLabels(r)), "reads "+col.recordName(r))
			e.Subject = SubjectReplay
			e.Effect = col.decisionEffect(r)
		}
	}
	switch restart.Finding {
	case txntrace.NoDecisionAborts:
		col.mark(v, Note, Failure, "reads no COMMIT: abort", "no COMMIT").Subject = SubjectReplay
	case txntrace.NoDecisionUnknown:
		col.mark(v, Note, Undecided, "reads no COMMIT: unknown", "no COMMIT").Subject = SubjectReplay
	}
}
