package client

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/clienterr"
	"conclave/engine/internal/msg"
	"conclave/engine/view"
)

// This file implements the blocking methods of engine.Txn (Get, Put, Commit, ...) on top of
// tickets. A Ticket is a future for the result of one operation. No background goroutine runs the
// simulated cluster, so the caller itself runs events (message deliveries, log syncs, timers) until
// its ticket is done. If another transaction blocks the operation, package mutex parks the caller
// and later calls Resume.

// Call starts an operation for a blocking method and runs the events that it needs. The result is
// valid until the next call. A nil result means that the operation is blocked: the caller must wait
// for the returned ticket and then call Resume.
func (t *Txn) Call(op *view.Op) (*view.Result, *Ticket) {
	tk := t.ticket
	switch {
	case t.contextEnded() && op.Kind != view.OpRollback:
		return t.abortForContext(), nil
	// A NoWait operation that returned ErrWaiting is still queued. If the caller repeats it, its
	// ticket is resumed. Every other operation is submitted with a new ticket.
	case !t.options.NoWait || !t.repeatsWaitingOp(op):
		tk = t.clients.newBlockingTicket()
		t.submit(tk, op)
	}
	return t.Resume(tk), tk
}

// Resume runs events for the operation that Call started. It returns nil if the caller must wait
// again.
func (t *Txn) Resume(tk *Ticket) *view.Result {
	tk.RunEvents()
	if tk.state == done {
		if t.ticket == tk {
			// The next blocking call reuses this ticket, so t must not keep it.
			t.ticket = idleTicket
		}
		if err := t.takeContextError(); err != nil {
			return &view.Result{Err: err}
		}
		return &tk.result
	}
	// The operation is blocked, and other callers will run before it ends. They must not reuse its
	// ticket.
	t.clients.blockingTicket = nil
	switch {
	// A wait for a sync is short, and is neither reported nor cancelled.
	case tk.AwaitsSync():
	case t.options.NoWait:
		return &view.Result{Err: t.errors().Waiting(tk.currentWait())}
	case t.contextEnded():
		return t.abortForContext()
	}
	return nil
}

// RunEvents runs the events that the operation of a blocking method needs, and any others that are
// pending. Cluster.Interrupt does not stop the operation.
func (tk *Ticket) RunEvents() { tk.clients.sched.Settle(tk) }

// IsBlocking implements scheduler.BlockingOperation.
func (tk *Ticket) IsBlocking() bool { return tk.blocking }

// HasContextEnded implements scheduler.BlockingOperation.
func (tk *Ticket) HasContextEnded() bool {
	return tk.txn != nil && tk.txn.context != nil && tk.txn.context.Source.Err() != nil
}

// IsBlocked reports whether the operation is waiting for another transaction.
func (tk *Ticket) IsBlocked() bool { return tk.txn.coord.IsBlocked() }

// AwaitsSync reports whether the operation is not blocked, and a background sync is pending.
func (tk *Ticket) AwaitsSync() bool { return tk.clients.sched.AwaitsSync() && tk.IsRunnable() }

// newBlockingTicket returns a ticket for a blocking method. To save an allocation per operation, it
// normally returns the same ticket every time. That is safe because a caller holds the cluster's
// mutex until it has read the result. A ticket whose operation has waited is not reused, because
// its caller released the mutex meanwhile. Tests set base.Poison to disable all reuse of memory.
func (c *Clients) newBlockingTicket() *Ticket {
	tk := c.blockingTicket
	if tk == nil || tk.waited || base.Poison {
		tk = &Ticket{blocking: true}
		c.blockingTicket = tk
	}
	tk.result = view.Result{} // submit overwrites the other fields
	return tk
}

// repeatsWaitingOp reports whether a NoWait caller is repeating an operation that returned
// ErrWaiting. An operation started by Submit does not count: its result goes to its own ticket.
func (t *Txn) repeatsWaitingOp(op *view.Op) bool {
	tk := t.ticket
	return tk.blocking && tk.waited && tk.op.Same(op)
}

// Context is the cancellable context of a transaction.
type Context struct {
	// Source is a context.Context. Its Err returns nil while the client is willing to wait.
	Source interface{ Err() error }
	// Stop is called when the transaction ends. It withdraws the call of HandleContextEnd.
	Stop func() bool

	// unreported is the error of a rollback by HandleContextEnd, until the client has received it.
	unreported error
}

// SetContext makes the first Call, Resume or HandleContextEnd after ctx has ended roll back the
// transaction.
func (t *Txn) SetContext(ctx *Context) {
	t.context = ctx
	t.needsMutex = true
}

// Context returns the context set by SetContext, or nil.
func (t *Txn) Context() *Context { return t.context }

// HandleContextEnd rolls the transaction back without its client, unless it has ended, or a COMMIT
// or PREPARE is in flight. The client's waiting call, or else its next one, reports the rollback.
func (t *Txn) HandleContextEnd() {
	kind := t.ticket.op.Kind
	isCommitting := t.ticket.state != done && (kind == view.OpCommit || kind == view.OpPrepare)
	if t.contextEnded() && !isCommitting {
		t.context.unreported = t.abortForContext().Err
	}
}

// takeContextError returns the error of a rollback by HandleContextEnd once, and otherwise nil.
func (t *Txn) takeContextError() (err error) {
	if t.context != nil {
		err, t.context.unreported = t.context.unreported, nil
	}
	return err
}

// contextEnded reports whether the transaction is open and its context has ended.
func (t *Txn) contextEnded() bool {
	return t.context != nil && t.state == open && t.context.Source.Err() != nil
}

// abortForContext rolls back a transaction whose context has ended, and returns ErrCanceled. If a
// COMMIT is in progress and can no longer be rolled back, it returns the result of that COMMIT.
func (t *Txn) abortForContext() *view.Result {
	tk, cause := t.ticket, t.context.Source.Err()
	canceled := &view.Result{Err: t.errors().ContextDone(cause, tk.WaitsFor())}
	if tk.state == done {
		// No operation is in progress, so an ordinary ROLLBACK ends the transaction. t keeps its
		// ticket, which therefore must not be the shared one.
		tk = &Ticket{blocking: true}
		t.submit(tk, &view.Op{Kind: view.OpRollback})
		if tk.state != done { // a breakpoint or a sync on its node holds back the reply
			t.clients.HandleReply(t.coord)
		}
		tk.RunEvents()
		return canceled
	}
	isRolledBack := t.cancel() == nil
	tk.RunEvents()
	if isRolledBack {
		return canceled
	}
	r := tk.result
	if tk.state != done {
		// The COMMIT has still not finished, and the caller will not wait for it.
		r.Err = t.errors().CommitPending()
	}
	if e, ok := r.Err.(*view.Error); ok {
		e.Cause = cause
	}
	return &r
}

// writesNeedMutex reports whether the writes of a new transaction must take the cluster's mutex. A
// write can skip the mutex if all that it does is add to the transaction's own write buffer. It
// does more if it allocates a timestamp, is rejected as read-only, takes a lock (Pessimistic), must
// check for a queued operation (NoWait), or is recorded in the trace or the history.
func (t *Txn) writesNeedMutex() bool {
	o := &t.options
	// Each statement gets a new snapshot, or the first one asks a placed oracle for start_ts.
	takesTimestamp := o.Isolation == base.ReadCommitted || t.start == 0
	locksOrQueues := o.Pessimistic || o.Locking || o.NoWait
	if takesTimestamp || o.ReadOnly || locksOrQueues {
		return true
	}
	return t.clients.sched.World.Recorder != nil || t.log.IsRecorded()
}

// CanBuffer reports whether a write may go directly to BufferWrite. The caller must also make sure
// that the transaction's coordinator has not crashed (see Clients.HasLostTxn). CanBuffer and
// BufferWrite touch only state that belongs to this transaction's client, so they need no lock.
func (t *Txn) CanBuffer() bool { return !t.needsMutex && t.state == open }

// BufferWrite adds a write to the coordinator's write buffer, where it stays until COMMIT (rule B1
// in protocol.md).
func (t *Txn) BufferWrite(key string, v base.Value) error {
	if err := clienterr.CheckKey(key); err != nil {
		return err
	}
	if err := clienterr.CheckValue(v.Data); err != nil {
		return err
	}
	t.coord.Write(key, v)
	return nil
}

// ScanResult returns the pairs of the scan that Call has just completed. They are not copied out of
// the coordinator's reply.
func (t *Txn) ScanResult() []msg.Pair { return t.coord.Reply.Pairs }

// ReleaseScanResult returns the slice from ScanResult to its pool. pairs must have capacity.
func (t *Txn) ReleaseScanResult(pairs []msg.Pair) {
	// If the coordinator's last reply still refers to the slice, clear that reference.
	if c := t.coord; c != nil && cap(c.Reply.Pairs) > 0 && &c.Reply.Pairs[:1][0] == &pairs[:1][0] {
		c.Reply.Pairs = nil
	}
	t.clients.sched.World.ReleasePairs(pairs)
}
