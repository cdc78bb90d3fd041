package client

import (
	"cmp"

	"conclave/engine/internal/base"
	"conclave/engine/internal/clienterr"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/node"
	"conclave/engine/internal/txn"
	"conclave/engine/operation"
	"conclave/engine/view"
)

// autoStatement is a statement that runs in its own transaction, in three steps: begin, the
// operation, commit. The client has seen no result of a failed attempt, so a conflict is safe to
// retry. The ticket (the future that the client holds) and the first transaction share one
// allocation, which is reused after Take.
type autoStatement struct {
	ticket       Ticket
	firstTxn     Txn // the transaction of the first attempt
	options      Options
	attempts     int
	waitingSince base.Time   // when it first waited for another transaction
	committing   bool        // the operation succeeded, so the transaction is committed
	rollingBack  bool        // the operation failed, so the transaction is rolled back
	opResult     view.Result // the operation's result
	approver     Approver    // may be nil
	mustRetry    bool        // the approver has refused the attempt because of a conflict
}

// Approver is engine.CommitApprover.
type Approver interface {
	ApproveCommit(txn uint64, op *view.Op, level base.Isolation, locks bool) error
}

// SetApprover makes each attempt of an autocommit statement ask a before it commits.
func (tk *Ticket) SetApprover(a Approver) { tk.auto.approver = a }

// commitIfApproved commits the current attempt of an autocommit statement, or rolls it back.
func (tk *Ticket) commitIfApproved() {
	a := tk.auto
	err := tk.askApprover()
	if err == nil {
		tk.txn.commit()
		return
	}
	a.opResult = view.Result{Err: err}
	a.rollingBack = true
	a.mustRetry = operation.IsRetryable(err) && a.attempts < operation.MaxAutocommitAttempts
	tk.txn.coord.Rollback()
}

// askApprover calls the approver, if there is one, with the mutex released.
func (tk *Ticket) askApprover() error {
	if tk.auto.approver == nil {
		return nil
	}
	o := &tk.auto.options
	tk.clients.Mutex.Unlock()
	defer tk.clients.Mutex.Lock()
	return tk.auto.approver.ApproveCommit(uint64(tk.txn.id), &tk.op, o.Isolation,
		o.Pessimistic || o.Locking)
}

// SubmitAuto starts op in its own transaction (autocommit). After a conflict or a deadlock the
// statement is retried, up to operation.MaxAutocommitAttempts in all. SubmitAuto runs no events.
func (c *Clients) SubmitAuto(o Options, op *view.Op) *Ticket {
	a := c.freeAuto
	c.freeAuto = nil
	if a == nil {
		a = new(autoStatement)
	}
	tk := &a.ticket
	tk.clients, tk.op, tk.state, tk.auto = c, *op, running, a
	a.options = o
	if op.Kind.Decides() {
		// COMMIT PREPARED and ROLLBACK PREPARED act on an existing transaction and begin none.
		tk.auto = nil
		c.decide(tk)
		return tk
	}
	if err := clienterr.CheckOp(op, o.isReadOnly()); err != nil {
		tk.End(err)
		return tk
	}
	if op.Lock != 0 || op.Kind.OnSavepoint() {
		tk.End(view.Errorf(view.ErrNoTxn, "this statement needs an open transaction."))
		return tk
	}
	c.startAttempt(tk)
	return tk
}

// Take reports whether the operation has ended, and if so stores its result in e. The caller must
// not use the ticket or its autocommit transaction afterwards, because the next autocommit
// statement reuses their memory.
func (tk *Ticket) Take(e *view.Completion) bool {
	c, a := tk.clients, tk.auto
	if tk.state != done {
		return false
	}
	e.Result, e.At = tk.result, int64(tk.endedAt)
	c.ReadCounters(&e.Now)
	isReusable := a != nil && !tk.waited && a.firstTxn.state == ended
	// coord becomes nil once no node refers to the transaction (see Recycle).
	if isReusable && a.attempts == 1 && a.firstTxn.coord == nil {
		*a = autoStatement{}
		c.freeAuto = a
	}
	return true
}

// startAttempt begins the next attempt of an autocommit statement.
func (c *Clients) startAttempt(tk *Ticket) {
	a := tk.auto
	t := &a.firstTxn
	a.attempts++
	if a.attempts > 1 {
		t = new(Txn)
		a.options.RetryOf = cmp.Or(a.options.RetryOf, uint64(a.firstTxn.id))
	}
	t.clients = tk.clients
	if c.sched.World.HasRetiredNode() && a.options.Node != "" {
		// A statement is not tied to its coordinator, so it avoids one that is draining, or that was
		// removed since the last attempt.
		n, err := c.sched.Node(a.options.Node)
		if err == nil && n.Membership == node.Draining || err != nil && a.attempts > 1 {
			a.options.Node = ""
		}
	}
	if err := t.begin(&a.options, true); err != nil {
		tk.End(err)
		return
	}
	tk.txn, tk.state = t, running
	t.ticket = tk
	if operation.Of(tk.op.Kind).OnlyReads() && !a.options.Locking {
		c.ReadOnlyTxns.Add(t.id, t.start)
	}
	if t.lost { // the coordinator crashed during BEGIN
		c.HandleCoordinatorCrash(t.coord)
		return
	}
	if tk.wait.Reason != "" {
		// An earlier attempt was blocked. Its wait counts toward the lock timeout of this one.
		t.coord.SetWaited(c.sched.World.Sim.Now() - a.waitingSince)
	}
	t.coord.Do((*txn.Op)(&tk.op))
}

// Next runs the next step of an autocommit statement, or the continuation of a finished ticket. The
// scheduler calls it between two events.
func (tk *Ticket) Next() {
	switch {
	case tk.state == done && tk.continuation != nil:
		tk.runContinuation()
	case tk.state == done: // it ended while this step was queued
	case tk.auto.rollingBack:
		tk.txn.coord.Rollback()
	case tk.auto.committing:
		tk.commitIfApproved()
	default:
		tk.clients.startAttempt(tk)
	}
}

// handleAutocommitReply handles the coordinator's reply to a step of an autocommit statement.
func (c *Clients) handleAutocommitReply(t *Txn, tk *Ticket, reply *txn.Reply) {
	a := tk.auto
	switch code := reply.Failure.Code; {
	case !a.committing && code == msg.None: // the operation succeeded; Next commits
		t.fillResult(&a.opResult, tk, reply)
		a.committing = true
		c.sched.Defer(tk)
		return
	// Next starts another attempt. Under wait-die it would meet the same holder, and die at once.
	case a.mustRetry, isRetryable(code) && a.attempts < operation.MaxAutocommitAttempts &&
		reply.Failure.Policy != base.WaitDie:
		a.opResult = view.Result{}
		a.committing = false
		a.rollingBack = false
		a.mustRetry = false
		c.recordOutcome(t, reply)
		c.end(t)
		c.sched.Defer(tk)
		return
	case !a.committing && !reply.Aborted: // the operation failed; Next rolls back
		t.fillResult(&a.opResult, tk, reply)
		a.rollingBack = true
		c.sched.Defer(tk)
		return
	}
	c.recordOutcome(t, reply)
	c.end(t)
	r := &tk.result
	t.fillResult(r, tk, reply)
	switch {
	case a.rollingBack:
		*r = a.opResult
	case reply.Failure.Code == msg.None:
		r.Value, r.Found, r.Pairs = a.opResult.Value, a.opResult.Found, a.opResult.Pairs
	}
	tk.markDone()
}

// isRetryable is operation.IsRetryable for a failure that has not been made into an error yet.
func isRetryable(code msg.Code) bool {
	kind := clienterr.KindOf(code)
	return kind == view.ErrConflict && code != msg.VotedNo || kind == view.ErrDeadlock
}

// DisableRetry makes the current attempt of an autocommit statement its last one, because its
// client is gone.
func (tk *Ticket) DisableRetry() {
	if tk.auto != nil {
		tk.auto.attempts = operation.MaxAutocommitAttempts
	}
}
