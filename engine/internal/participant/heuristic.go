package participant

import (
	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// A heuristic decision is an operator's order to commit or abort an in-doubt transaction at one
// participant. The real decision is the commit protocol's. It may arrive later, and may differ.

// Resolve applies an operator's heuristic decision to an in-doubt transaction, and marks its log
// record as heuristic (rule D7 in protocol.md). It returns false if the transaction is not in
// doubt here. The node performs the effects appended to out, such as the log write.
func (p *Participant) Resolve(id base.TxnID, commit bool, out *effect.List) bool {
	t := p.findPrepared(id)
	if t == nil {
		return false
	}
	t.stopTimers(out)
	if commit {
		rec := &wal.Committed{
			Range: p.ID, Txn: t.id, StartTS: t.start, CommitTS: out.NextCommitTS(t.id, p.Node).TS,
			Coordinator: t.coordinator, Heuristic: true,
		}
		out.AppendDecision(rec)
		p.noteAppended(out, crashpoint.None, t.id)
		p.applyCommittedTo(t, rec)
	} else {
		rec := &wal.Aborted{Range: p.ID, Txn: t.id, StartTS: t.start, Heuristic: true}
		out.AppendDecision(rec)
		p.noteAppended(out, crashpoint.None, t.id)
		p.applyAborted(rec)
	}
	out.Trace(effect.HeuristicDecision, t.id, base.Facts{Status: t.heuristicOutcome()})
	p.servePendingQueues(out)
	return true
}

// awaitsTimestamp reports whether t is a heuristic commit that the real decision has yet to follow.
func (t *txn) awaitsTimestamp() bool {
	return t.heuristic && t.phase == committed && !t.contradicted
}

// heuristicOutcome returns the operator's decision as a word.
func (t *txn) heuristicOutcome() string {
	if t.phase == committed {
		return view.DecisionCommit
	}
	return view.DecisionAbort
}

// logRealDecision logs the real decision about a transaction that was decided heuristically (D7).
func (t *txn) logRealDecision(
	p *Participant, decision wal.Record, kind string, ts base.TS, out *effect.List,
) {
	if !t.heuristic || t.contradicted {
		return
	}
	heuristic := t.heuristicOutcome()
	out.AppendDecision(decision)
	p.noteAppended(out, crashpoint.None, t.id)
	p.applyRealDecision(t, decision)
	out.Trace(effect.LateDecision, t.id, base.Facts{Status: kind, TS: uint64(ts), Value: heuristic})
	p.forwardCommit(t.id, out)
}

// applyRealDecision reconciles a heuristic decision with the real one. If they agree, the
// transaction is no longer heuristic, and its versions get the real commit timestamp. If they
// differ, the data stays as it is, because undoing writes that others have read would do more
// damage.
func (p *Participant) applyRealDecision(t *txn, decision wal.Record) {
	p.keys.SetProvisional(t.id, false)
	commit, isCommit := decision.(*wal.Committed)
	switch {
	case isCommit != (t.phase == committed):
		t.contradicted = true
		p.forwardings.Delete(t.id)
	case isCommit:
		p.keys.Retimestamp(t.id, t.commitTS, commit.CommitTS)
		t.commitTS, t.heuristic = commit.CommitTS, false
	default:
		t.isAbortLogged, t.heuristic = true, false
	}
}

// logRealCommit and logRealAbort log the real decision after a heuristic one.
func (t *txn) logRealCommit(p *Participant, ts base.TS, out *effect.List) {
	rec := &wal.Committed{
		Range: p.ID, Txn: t.id, StartTS: t.start, CommitTS: ts, Coordinator: t.coordinator,
	}
	t.logRealDecision(p, rec, view.DecisionCommit, ts, out)
}

func (t *txn) logRealAbort(p *Participant, out *effect.List) {
	rec := &wal.Aborted{Range: p.ID, Txn: t.id, StartTS: t.start}
	t.logRealDecision(p, rec, view.DecisionAbort, 0, out)
}
