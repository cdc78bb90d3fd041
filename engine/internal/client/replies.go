package client

import (
	"conclave/engine/internal/check"
	"conclave/engine/internal/clienterr"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/mutant"
	"conclave/engine/internal/node"
	"conclave/engine/internal/txn"
	"conclave/engine/operation"
	"conclave/engine/view"
)

// This file implements node.Client: it turns what coordinators report into results and history
// entries. A node.Txn is a transaction's state at its coordinator. Its Owner is the client's
// handle, a Txn, whose ticket (a future) receives the result of the current operation.

// HandleReply handles the coordinator's reply to an operation. It reports whether a further step is
// scheduled to run after the current event.
func (c *Clients) HandleReply(coord *node.Txn) (hasNextStep bool) {
	t := coord.Owner.(*Txn)
	tk := t.ticket
	if tk.state == done {
		return false // already ended: cancelled, or its coordinator crashed
	}
	reply := &coord.Reply
	if t.start != coord.Start { // it came from a placed oracle, or a read restarted (rules O2, K6)
		t.start = coord.Start
		if !coord.Locking { // under two-phase locking it is not a snapshot
			t.log.SetStart(t.start)
		}
	}
	// The history records the client's operation, but not the implicit COMMIT or ROLLBACK that
	// follows an autocommit statement.
	if t.log.IsRecorded() && (tk.auto == nil || !tk.auto.committing && !tk.auto.rollingBack) {
		t.log.RecordOp((*txn.Op)(&tk.op), reply, t.Snapshot())
	}
	switch {
	case tk.auto != nil:
		c.handleAutocommitReply(t, tk, reply)
		return c.sched.HasDeferred()
	case tk.op.Kind == view.OpPrepare || tk.op.Kind.Decides():
		c.handlePreparedReply(t, reply)
	case tk.op.Kind == view.OpCommit, tk.op.Kind == view.OpRollback,
		reply.Failure.Code == msg.RolledBack:
		c.recordOutcome(t, reply)
		c.end(t)
	case reply.Aborted:
		c.recordOutcome(t, reply)
		t.state = failed
	}
	t.fillResult(&tk.result, tk, reply)
	tk.markDone()
	return tk.continuation != nil
}

// recordOutcome records the outcome that is reported to the client of t.
func (c *Clients) recordOutcome(t *Txn, reply *txn.Reply) {
	outcome := check.Aborted
	if reply.Committed {
		outcome = check.Committed
		c.outcomes.commits++
		if reply.CommitTS != 0 {
			c.outcomes.latency.Add(c.sched.World.Sim.Now() - t.commitAt)
		}
	} else {
		c.outcomes.addFailure(reply.Failure.Code)
		if reply.Failure.Code == msg.OutcomeUnknown {
			outcome = check.Unknown
		}
		if outcome == check.Unknown || reply.Phases == 1 {
			c.History.RecordParts(t.coord)
		}
	}
	c.History.End(&t.log, t.id, outcome, reply.CommitTS, reply.Phases)
}

// recordFailure is recordOutcome for a failure that no coordinator has reported.
func (c *Clients) recordFailure(t *Txn, cause msg.Code) {
	c.recordOutcome(t, &txn.Reply{Failure: msg.Reason{Code: cause}})
}

// HandleWait handles the coordinator's report that an operation is blocked.
func (c *Clients) HandleWait(coord *node.Txn) {
	t := coord.Owner.(*Txn)
	tk := t.ticket
	if tk.state == done {
		return
	}
	if tk.auto != nil && tk.wait.Reason == "" {
		tk.auto.waitingSince = c.sched.World.Sim.Now()
	}
	tk.state = waiting
	tk.waited = true
	tk.wait = waitView(coord.Wait)
}

func waitView(w txn.Wait) view.Wait {
	v := view.Wait{Key: w.Key, Txn: uint64(w.Holder), Reason: view.WaitLock}
	if w.InDoubt {
		v.Reason = view.WaitInDoubt
	} else if w.UntilTTL {
		v.Reason = view.WaitTTL
	}
	return v
}

// HandleCoordinatorCrash handles the crash of a transaction's coordinator. A COMMIT whose PREPARE
// was already sent may have been decided, so its outcome is unknown (rule U1 in protocol.md).
// Every other transaction is aborted.
func (c *Clients) HandleCoordinatorCrash(coord *node.Txn) {
	t, ok := coord.Owner.(*Txn)
	if !ok {
		return // recovery rebuilt this transaction from the log, so no client is waiting for it
	}
	if !t.lost && t.state != ended {
		c.lostCount++
	}
	t.lost = true
	tk := t.ticket
	// If no operation is in progress, the client learns of the crash at its next one.
	if t.state != open || tk.state != running && tk.state != waiting {
		return
	}
	committing := tk.op.Kind.Commits() || tk.auto != nil && tk.auto.committing
	// mutant.Active is false except in mutation tests, which inject the named bug.
	if committing && coord.Phase != txn.Active && !coord.IsValidating() &&
		!mutant.Active(mutant.UnknownReportedAsAborted) {
		c.end(t)
		c.recordFailure(t, msg.OutcomeUnknown)
		c.sched.World.TraceAnswer(t.id, view.ReplyUnknown, msg.OutcomeUnknown)
		tk.finish(view.Result{
			Err: t.errors().OutcomeUnknown(), Commit: view.Commit{Phases: coord.Phases()},
		})
		return
	}
	if tk.auto != nil || committing || tk.op.Kind == view.OpRollback {
		c.end(t)
	} else {
		t.state = failed
	}
	c.sched.World.TraceAnswer(t.id, view.ReplyAborted, msg.CoordinatorLost)
	c.recordFailure(t, msg.CoordinatorLost)
	if tk.auto == nil && tk.op.Kind == view.OpRollback {
		tk.finish(view.Result{}) // the rollback has effectively succeeded
		return
	}
	tk.End(t.errors().CoordinatorLost())
}

// fillResult converts the coordinator's reply into r, which must be zero.
func (t *Txn) fillResult(r *view.Result, tk *Ticket, reply *txn.Reply) {
	c := t.clients
	isRollback := tk.op.Kind == view.OpRollback || tk.op.Kind == view.OpRollbackPrepared
	if isRollback && reply.Failure.Code != msg.None { // not a failure
		return
	}
	if tk.op.Kind.Commits() || tk.auto != nil {
		r.Commit = view.Commit{CommitTS: uint64(reply.CommitTS), Phases: reply.Phases}
		r.Commit.Participants = c.participants.ForVotes(reply.Votes, c.sched.World)
	}
	switch {
	case reply.Failure.Code == msg.None:
		if reply.CommitTS != 0 {
			r.Err = c.History.CheckInvariants(t.id, reply.CommitTS)
		}
	case reply.Failure.Code == msg.ConditionFailed && operation.Of(tk.op.Kind).Has(operation.FieldOld):
		r.Err = t.errors().ConditionFailed(&tk.op, reply)
	default:
		t.fillFailure(r, &tk.op, reply)
	}
	if len(reply.Pairs) > 0 && !(tk.blocking && tk.op.Kind == view.OpScan) { // see ScanResult
		r.Pairs = make([]view.Pair, len(reply.Pairs))
		for i, p := range reply.Pairs {
			r.Pairs[i] = view.Pair{Key: p.Key, Value: p.Value}
		}
	}
	if reply.Found && !reply.Version.Value.Tombstone {
		r.Value, r.Found = reply.Version.Value.Data, true
	}
}

// fillFailure sets the error of r for a reply that reports a failure.
func (t *Txn) fillFailure(r *view.Result, op *view.Op, reply *txn.Reply) {
	builder := t.errors()
	builder.IsPartialCommit = !reply.Committed && len(r.Commit.WrittenOn()) > 0
	builder.IsOnePhase = reply.Phases == 1
	builder.State = &t.coord.Txn
	e, stated := builder.Symptom(reply.Failure)
	r.Err = e
	if builder.IsPartialCommit {
		clienterr.NotePartialCommit(r)
	}
	if !t.options.OmitsDiagnosis {
		builder.Diagnose(e, stated, op, reply)
	}
}
