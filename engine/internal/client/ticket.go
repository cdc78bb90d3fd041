package client

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/clienterr"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// ticketState is the progress of an operation, as recorded in its Ticket, the future for its
// result.
type ticketState uint8

const (
	running ticketState = iota + 1 // running events will advance it
	// waiting means that another transaction blocks the operation.
	waiting
	done
)

// Ticket is a future for the result of a submitted operation. It becomes done during an event of
// the simulated cluster, whichever caller is running the events.
type Ticket struct {
	handle       Handle
	clients      *Clients
	txn          *Txn
	op           view.Op
	state        ticketState
	waited       bool // the operation has waited at least once
	cancelled    bool // the client no longer wants the result
	blocking     bool // belongs to a blocking method; Finished omits it
	result       view.Result
	wait         view.Wait      // what it last waited for
	endedAt      base.Time      // when the operation ended
	auto         *autoStatement // nil inside an explicit transaction
	continuation Continuation   // see Then
	listener     Listener       // see SetListener

	steps *[]view.RebalanceStep // of REBALANCE and REMOVE NODE
}

// idleTicket is the ticket of a transaction that has no pending operation and no result to keep.
var idleTicket = &Ticket{state: done}

// Result returns the operation's result. It is valid once the operation has ended.
func (tk *Ticket) Result() *view.Result { return &tk.result }

// Clients returns the client side of the ticket's cluster.
func (tk *Ticket) Clients() *Clients { return tk.clients }

// Txn returns the ticket's transaction. For an autocommit statement that is the latest attempt, or
// nil if none was begun.
func (tk *Ticket) Txn() *Txn { return tk.txn }

// WaitsFor returns what the operation is waiting for. Reason is empty if it is not waiting.
func (tk *Ticket) WaitsFor() (w view.Wait) {
	c := tk.clients
	switch {
	case tk.state == waiting:
		w = tk.currentWait()
	case tk.state == running && c.sched.Paused:
		w.Reason = view.WaitBreakpoint
	case tk.state == running && c.sched.Manual:
		w.Reason = view.WaitStep
	case tk.state == running && tk.waited && c.sched.World.SyncsInBackground():
		w.Reason = view.WaitSync
	}
	return w
}

// currentWait compares the last reported wait with the lock table. A participant sends no WAITING
// when a lock passes to another transaction, so the reported holder may have ended long ago.
func (tk *Ticket) currentWait() view.Wait {
	reported := tk.wait
	if tk.state != waiting || tk.txn == nil || tk.txn.coord == nil {
		return reported
	}
	isReportedHolder := func(h msg.Holder) bool { return uint64(h.Txn) == reported.Txn }
	current := view.Wait{Key: reported.Key, Reason: reported.Reason}
	for _, m := range tk.txn.coord.CurrentWaits() {
		if m.Key == reported.Key && slices.ContainsFunc(m.Holders, isReportedHolder) {
			return reported
		}
		current = waitView(txn.Wait{
			Key: m.Key, Holder: m.Holders[0].Txn, InDoubt: m.InDoubt, UntilTTL: m.UntilTTL,
		})
	}
	return current
}

// Submit starts an operation and runs no events. The ticket is valid until the next Submit.
func (t *Txn) Submit(op *view.Op) *Ticket {
	t.needsMutex = true
	tk := t.ticket
	if tk == idleTicket || tk.state != done {
		tk = new(Ticket)
	} else {
		// Reuse the finished ticket of the previous operation.
		*tk, t.ticket = Ticket{}, idleTicket
	}
	t.submit(tk, op)
	return tk
}

// SubmitAndSettle is Submit followed by the events that are due. If the operation ends, it returns
// the result, which is valid until the next call, and otherwise the ticket. It is for the
// server, so it also turns on txn.Options.ReadsWithLock. parent is described at engine.Txn.Do,
// and batch at engine.Tooling.LockBatch.
func (t *Txn) SubmitAndSettle(op *view.Op, parent string, batch []string) (*view.Result, *Ticket) {
	c := t.clients
	t.needsMutex = true
	if t.coord != nil {
		t.coord.ReadsWithLock = true
	}
	shared, txnOp := &c.sched.World.Shared, (*txn.Op)(op)
	if parent != "" && !(t.reachesCoordinator(op) && t.coord.LockWithParent(txnOp, parent, shared)) {
		return &view.Result{Err: &view.Error{Kind: view.ErrLocked, Key: parent}}, nil
	}
	if batch != nil && !(t.reachesCoordinator(op) && t.coord.LockAsBatch(txnOp, batch, shared)) {
		return &view.Result{Err: &view.Error{Kind: view.ErrLocked, Key: op.Key}}, nil
	}
	tk := c.settledTicket
	c.settledTicket = nil // an event may lead to another call
	if tk == nil || base.Poison {
		tk = new(Ticket)
	} else {
		*tk = Ticket{}
	}
	tk.listener = silentListener{}
	t.submit(tk, op)
	c.sched.Settle(tk)
	if tk.listener = nil; tk.state != done {
		return nil, tk
	}
	if t.ticket == tk {
		t.ticket = idleTicket
	}
	// The result has a copy of the pairs.
	hasScanned := op.Kind == view.OpScan && op.Limit > 0 && tk.result.Err == nil
	if hasScanned && t.coord != nil && cap(t.ScanResult()) == op.Limit {
		t.ReleaseScanResult(t.ScanResult())
	}
	c.settledTicket = tk
	return &tk.result, nil
}

// reachesCoordinator reports whether op is certain to reach the coordinator next.
func (t *Txn) reachesCoordinator(op *view.Op) bool {
	return t.isUsable() && t.ticket.state == done && clienterr.CheckOp(op, t.options.ReadOnly) == nil
}

// silentListener keeps Finished from reporting a ticket.
type silentListener struct{}

func (silentListener) OnDone() {}

// submit starts op on tk, a new or reset ticket.
func (t *Txn) submit(tk *Ticket, op *view.Op) {
	tk.clients, tk.txn, tk.state = t.clients, t, running
	tk.op = *op
	if t.ticket.state != done {
		tk.End(t.rejectBusy(op))
		return
	}
	t.ticket = tk
	switch {
	case !t.isUsable():
		tk.End(t.rejectClosed(op))
	case op.Kind == view.OpPrepare:
		t.prepare(tk)
	case op.Kind == view.OpCommit:
		if op.IfLocked == view.TimeOut {
			t.coord.EnableLockTimeout()
		}
		t.commit()
	case op.Kind == view.OpRollback:
		t.coord.Rollback() // replies immediately
	default:
		if err := clienterr.CheckOp(op, t.options.ReadOnly); err != nil {
			tk.End(err)
			return
		}
		if op.Locks() {
			t.needsMutex = true // a lock holder can be wounded at any time
		}
		t.coord.Do((*txn.Op)(&tk.op))
	}
}

// commit submits COMMIT to the coordinator.
func (t *Txn) commit() {
	t.commitAt = t.clients.sched.World.Sim.Now()
	t.coord.Commit()
}

// rejectBusy returns the error for an operation that is submitted while another is pending.
// ROLLBACK is the exception: it cancels the pending operation.
func (t *Txn) rejectBusy(op *view.Op) error {
	if op.Kind == view.OpRollback {
		return t.cancel()
	}
	return t.errors().Waiting(t.ticket.currentWait())
}

// rejectClosed returns the error for an operation on a transaction that is not usable. COMMIT,
// PREPARE and ROLLBACK still end the transaction.
func (t *Txn) rejectClosed(op *view.Op) error {
	if err := t.takeContextError(); err != nil {
		if op.Kind == view.OpRollback {
			return nil
		}
		return err
	}
	err := t.errors().AlreadyFailed()
	switch {
	case t.state == ended:
		return t.errors().AlreadyEnded()
	case t.state == failed:
	case t.coord.WasWoundedIdle():
		err, t.state = t.errors().FromReason(t.coord.WoundReason()), failed
		t.clients.recordFailure(t, msg.Deadlock)
	default:
		err, t.state = t.errors().CoordinatorLost(), failed
		t.clients.recordFailure(t, msg.CoordinatorLost)
	}
	if op.Kind == view.OpRollback {
		t.clients.end(t)
		return nil
	}
	if op.Kind == view.OpCommit || op.Kind == view.OpPrepare {
		t.clients.end(t)
	}
	return err
}

// InterruptWait fails an operation that waits for another transaction, and reports whether it did.
func (tk *Ticket) InterruptWait() bool {
	t := tk.txn
	return t != nil && tk.state != done && t.state == open && t.coord.InterruptWait()
}

// Cancel rolls back the transaction of a waiting operation. For an admin ticket it only ends the
// wait.
func (tk *Ticket) Cancel() error {
	if tk.txn == nil {
		tk.cancelled = true
		return nil
	}
	return tk.txn.cancel()
}

// cancel rolls back the transaction while an operation is in progress. It returns nil if the
// rollback succeeded. A COMMIT may be past the point at which it can be stopped; it then keeps its
// own result, and cancel returns an error.
func (t *Txn) cancel() error {
	tk, c := t.ticket, t.clients
	if tk.state == done {
		return t.errors().AlreadyEnded()
	}
	c.sched.World.BeginInline()
	defer c.sched.World.EndInline()
	tk.cancelled = true
	wasActive := t.coord.Phase == txn.Active
	if t.coord.Rollback() {
		// The rollback is usually complete at once. But a one-phase commit is decided by its
		// participant, so the coordinator must ask for it to be withdrawn and await the reply.
		c.sched.FinishRollback(tk)
		switch {
		case tk.state == done:
		case wasActive: // it is rolled back, but a breakpoint on its node holds back the reply
			c.HandleReply(t.coord)
		case t.coord.IsAborting(): // the sync of ABORT cannot change the outcome
			t.coord.Reply = t.coord.AbortReply()
			c.HandleReply(t.coord)
		default: // the wait for the reply has ended, so the outcome is unknown
			t.coord.GiveUp()
		}
	}
	failure, _ := tk.result.Err.(*view.Error)
	if tk.state == done && failure != nil && failure.Kind == clienterr.ErrRolledBack {
		tk.result.Err = t.errors().Cancelled()
		return nil
	}
	// The rollback did not succeed, so the client gets the operation's own result after all.
	tk.cancelled = false
	if tk.state == done && !tk.blocking {
		c.finished = append(c.finished, tk)
	}
	if tk.state == done && failure != nil && failure.Kind == view.ErrOutcomeUnknown {
		return failure
	}
	if tk.state != done && t.coord.Irrevocable() {
		return t.errors().Irrevocable()
	}
	return t.errors().AlreadyDecided()
}

// finish ends the ticket with the result r.
func (tk *Ticket) finish(r view.Result) {
	tk.result = r
	tk.markDone()
}

// markDone ends the ticket, whose result is already set, and notifies its client.
func (tk *Ticket) markDone() {
	tk.state = done
	c := tk.clients
	tk.endedAt = c.sched.World.Sim.Now()
	if tk.listener != nil {
		tk.listener.OnDone()
	} else if tk.continuation != nil {
		c.sched.Defer(tk)
	} else if tk.waited && !tk.cancelled && !tk.blocking {
		c.finished = append(c.finished, tk)
	}
}

// IsRunnable reports whether the operation is neither blocked nor ended, so that events or a
// timeout will end it. A ticket stays in the state waiting until its result arrives. For a blocking
// caller, IsRunnable therefore asks the nodes whether the wait is over.
func (tk *Ticket) IsRunnable() bool {
	return tk.state == running || tk.state == waiting && tk.blocking && !tk.IsBlocked()
}

// Ended reports whether the operation has ended.
func (tk *Ticket) Ended() bool { return tk.state == done }

// MarkPaused records that the operation must wait because no event may run now.
func (tk *Ticket) MarkPaused() {
	if tk.state == running {
		tk.waited = true
	}
}

// NewAdminTicket returns a ticket without a transaction, for RECOVER, HEAL, LEAD or MOVE.
func (c *Clients) NewAdminTicket() *Ticket { return &Ticket{clients: c, state: running} }

// AddStep records a completed step of REBALANCE or REMOVE NODE.
func (tk *Ticket) AddStep(s view.RebalanceStep) {
	if tk.steps == nil {
		tk.steps = new([]view.RebalanceStep)
	}
	*tk.steps = append(*tk.steps, s)
}

// Steps returns a copy of the steps that AddStep has recorded.
func (tk *Ticket) Steps() []view.RebalanceStep {
	if tk.steps == nil {
		return nil
	}
	return slices.Clone(*tk.steps)
}

// End ends the ticket with err, which may be nil, as its only result.
func (tk *Ticket) End(err error) { tk.finish(view.Result{Err: err}) }

// Succeed ends the ticket without an error.
func (tk *Ticket) Succeed() { tk.End(nil) }
