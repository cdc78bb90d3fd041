package txntrace

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/safety"
	"conclave/engine/view"
)

// This file reads the steps that a missing rule (SET without) has changed. Each has one trace event, an omission.

// Omits reports whether a rule is left out of the protocol that the transaction runs.
func (t *Txn) Omits(r safety.Rule) bool {
	s := t.Settings
	return r != safety.Nothing && s.Without == r && r.Describe().AppliesTo(t.Protocol, s.HasReplicas, s.Timestamps)
}

// IsOmission reports whether the event is a step that the missing rule has changed. e may be nil.
func (e *Event) IsOmission() bool { return e != nil && e.EventKind() == engine.TraceOmission }

// IsLoneDecision reports whether the event is that of a blocked participant which decides alone.
func (e *Event) IsLoneDecision() bool {
	return e.IsOmission() && (e.Settings.Without == safety.WaitBeforeAbort || e.Settings.Without == safety.WaitBeforeCommit)
}

// LoneOutcome returns the outcome that a participant in doubt applies by itself once it is blocked: Aborted or
// Committed. It returns Unknown if every participant waits for the decision, or none is in doubt.
func (t *Txn) LoneOutcome() State {
	switch {
	case len(t.Ending.Uninformed) == 0:
	case t.Omits(safety.WaitBeforeAbort):
		return Aborted
	case t.Omits(safety.WaitBeforeCommit):
		return Committed
	}
	return Unknown
}

// readOmission reads an omission of the transaction.
func (t *Txn) readOmission(e *Event) {
	t.Omissions = append(t.Omissions, e)
	switch {
	case e.Settings.Without.IsOfForcedWrite():
		isSkipped := func(r *Record) bool { return r.Node == e.Node && r.LSN == e.AffectedLSN() }
		if r := findLast(t.Records, isSkipped); r != nil {
			r.Omission = e
			r.becomeDurable(e.TraceView)
		}
	case e.IsLoneDecision():
		t.node(e.Node).lastInput = e
		if e.Settings.Without == safety.WaitBeforeAbort { // a record may follow, and then takes its place
			t.participant(e.Payload.Group).learn(e)
		}
	}
}

// loseUnforced notes that a crash has lost the records that the missing rule has left unsynced (rule Z2).
func (t *Txn) loseUnforced(crash *Fault) {
	for _, a := range t.appends {
		isUnsynced := a.syncSeq == 0 && !a.hasCrashed
		if a.Node == crash.Event.Node && a.record.IsUnforced() && isUnsynced {
			t.lose(a.record, crash.Event.TraceView)
			crash.unforced = append(crash.unforced, a.record)
			crash.HasEffect = true
			crash.Situation = Situation{Stage: BeforeSync, Word: a.record.RecordType()}
		}
	}
}

// loseOverwritten notes the committed entries that a range's new leader lacks, and reports whether there are any.
// noOp begins that leader's term, and at is the event that shows the loss. Only a missing rule or a corrupt log lets
// such a leader win.
func (t *Txn) loseOverwritten(p *Participant, noOp, at *engine.TraceView) (hasLost bool) {
	vote := p.voteForOlderLog[noOp.Node]
	delete(p.voteForOlderLog, noOp.Node)
	omission := cmp.Or(vote, p.raftOmission)
	if omission == nil && noOp.EventKind() == engine.TraceOmission {
		omission = &Event{TraceView: noOp}
	}
	for _, r := range t.Records {
		isCommitted := r.Range == p.Range && r.IsEntry() && r.IsDurable && r.Payload.Term < noOp.Payload.Term
		isNewerThanLog := vote != nil && r.Seq < vote.Seq && r.Payload.Term > vote.Payload.Term
		isMissing := r.Payload.Index >= noOp.Payload.Index || isNewerThanLog
		switch {
		case !isCommitted || !isMissing:
			continue
		case r.corruptReplica != nil:
			t.addCorruption(r, r.corruptReplica)
		case omission != nil:
			r.Omission = omission
			if !slices.Contains(t.Omissions, omission) {
				t.Omissions = append(t.Omissions, omission)
			}
		default:
			continue
		}
		r.LeaderWithout = noOp.Node
		t.lose(r, at)
		hasLost = true
	}
	return hasLost
}

// loseCommitsOfDeposedLeaders notes the entries that a leader has committed alone after its successor had begun to
// serve. That election may precede the transaction, so it reads the cluster's whole trace.
func (t *Txn) loseCommitsOfDeposedLeaders() {
	if !t.Omits(safety.CommitQuorum) {
		return
	}
	noOps := map[Actor]*engine.TraceView{}
	trace := t.Cluster.Trace(0)
	for i := range trace {
		v := &trace[i]
		p := t.ByRange[v.Payload.Group]
		noOp := noOps[Actor{v.Node, v.Payload.Group}]
		switch {
		case beginsTerm(v):
			noOps[Actor{v.Node, v.Range}] = v
		case v.EventKind() == engine.TraceLeaderReady && p != nil && noOp != nil:
			t.loseOverwritten(p, noOp, &trace[len(trace)-1])
		}
	}
}

// IsUnforced reports whether the missing rule has let the protocol go on before the record was synced.
func (r *Record) IsUnforced() bool { return r.Omission != nil && !r.IsEntry() }

// isLostToOmission reports whether the protocol has relied on the record, and has lost it for want of a rule.
func (r *Record) isLostToOmission() bool { return r.Omission != nil && r.IsLost }

// hasMissedCommit reports whether the coordinator has committed without a participant that can no longer prepare.
func (t *Txn) hasMissedCommit(p *Participant, end *Ending) bool {
	return t.Omissions != nil && end.Commit != nil && t.cannotPrepare(p)
}

// cannotPrepare reports whether a participant has no PREPARED record, and no request for which it could log one.
func (t *Txn) cannotPrepare(p *Participant) bool {
	isPrepared := p.Prepared != nil && !p.Prepared.IsLost && !t.IsMissingOnDisk(p.Prepared)
	return !isPrepared && !t.MayHandleRequest(p)
}

// hasUnbackedCommit reports whether the transaction has committed somewhere, while a fault keeps a participant in
// doubt that could not learn of that commit from the decision. The decision is lost, is forgotten, or was never logged.
func (t *Txn) hasUnbackedCommit() bool {
	if t.Ending.Commit == nil || t.Protocol.Describe().CanTerminate {
		return false
	}
	// A coordinator forgets its decision at END, whereas Percolator's primary keeps its committed version.
	isForgotten := t.LastRecord(view.RecordEnd) != nil && t.Protocol != protocol.Percolator
	hasDecision := t.LastRecord(view.RecordCommit) != nil && !isForgotten
	return !hasDecision && slices.ContainsFunc(t.Ending.Uninformed, func(p *Participant) bool {
		return len(t.WhyUninformed(p, Now)) > 0
	})
}

// HasLockAfterEnd reports whether a secondary of Percolator has lost its unforced COMMITTED record, and so has its
// lock again, although the transaction has ended.
func (t *Txn) HasLockAfterEnd() bool {
	hasEnded := t.Protocol == protocol.Percolator && t.LastRecord(view.RecordEnd) != nil
	return hasEnded && t.Omits(safety.ForcedCommit) && slices.ContainsFunc(t.Ending.Uninformed, t.HasForgotten)
}

// AnswersAbort reports whether the coordinator, once it is up, answers abort to an inquiry about an UnbackedCommit.
func (t *Txn) AnswersAbort() bool {
	isForgotten := t.Coordinator.Crash != nil || t.Coordinator.IsFinished
	return isForgotten && t.coordinatorDecidesAlone() && t.LastRecord(view.RecordPreparedTxn) == nil
}

// isIrregularCommit reports whether the first record that commits the transaction is no decision that the protocol
// can rely on: it is not forced, or it is a participant's, and the decision was not durable before it.
func (t *Txn) isIrregularCommit(first *Record) bool {
	isOfParticipant := first.RecordType() == view.RecordCommitted && !first.Payload.IsOnePhase && first.Backup == nil
	return first.IsUnforced() || (isOfParticipant && t.Omissions != nil)
}

// NodesOfKey returns the nodes that the transaction has asked to read or to write a key.
func (t *Txn) NodesOfKey(key string) (nodes []string) {
	for _, m := range t.Messages {
		p := &m.Sent.Payload
		writesKey := slices.ContainsFunc(view.Items(p.Writes), func(w view.Write) bool { return w.Key == key })
		if writesKey || (m.Is(view.MsgRead, view.MsgScan) && p.ReadsKey(key)) {
			nodes = append(nodes, m.To.Node)
		}
	}
	return nodes
}

// IsDecidedAlone reports whether the record is the outcome that a blocked participant has decided alone.
func (r *Record) IsDecidedAlone() bool {
	return r.IsOutcome() && !r.IsHeuristic && r.trigger.IsLoneDecision() && r.trigger.Payload.Group == r.Range
}
