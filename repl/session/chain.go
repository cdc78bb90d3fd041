package session

import (
	"fmt"
	"hash/fnv"

	"conclave/engine"
	"conclave/repl/internal/retry"
	"conclave/repl/once"
	"conclave/repl/session/internal/errs"
	"conclave/repl/sql"
)

// program is a statement that consists of several operations. Its state must be plain data.
type program interface {
	retry.Program
	// fill completes the result of a statement that succeeded.
	fill(r *Result)
}

// chain runs the operations of a program one after another, and presents them as a single Ticket.
// Outside a transaction it begins its own, and retries after a conflict like any autocommit
// statement. It is the retry.Client of its loop.
type chain struct {
	s       *Sessions
	c       *client
	program program // nil if the chain only ends the open transaction
	loop    retry.Loop
	txn     Txn
	tables  *sql.Txn // the SQL layer's state for txn
	ticket  Ticket   // of the operation in flight

	attempts int
	steps    int    // operations completed
	digest   uint64 // a hash of their results since the chain first blocked
	waited   bool   // it has blocked at least once
	locks    bool   // it takes locks, so the lock timeout applies
	started  bool   // this attempt has submitted an operation
	isAside  bool   // the operation in flight has a transaction of its own
	prepares bool   // it ends in PREPARE name instead of COMMIT
	stopped  bool   // Follow must not continue: it is being cancelled, or its client is gone
	yielded  bool   // it has no operation in flight, and waits for ResumeSQL
	doneAt   int64
}

// maxAttempts limits how often an autocommit statement is run.
const maxAttempts = 10

// run runs the program until it finishes or blocks. It uses the session's open transaction, or an
// autocommit transaction if tables.Own is set.
func (k *chain) run(s *Sessions, x *call) *Error {
	k.s, k.c, k.txn = s, x.c, x.c.Txn
	if k.tables.Own {
		node, note, err := s.coordinatorFor(&x.c.Client)
		if err != nil {
			return err
		}
		x.Note(note)
		k.tables.Options.Node = node
	}
	k.loop.Program, k.loop.LeaveOpen = k.program, !k.tables.Own
	k.loop.Start(k)
	k.advance()
	return s.submit(x, k)
}

// submitCommit submits op, the COMMIT or PREPARE of the open transaction. If that has written SQL
// tables, the catalog must take part, and the ticket is a chain.
func (s *Sessions) submitCommit(c *client, op engine.Op) Ticket {
	if !c.tables.HasWritten() {
		return c.Txn.Submit(op)
	}
	tables := c.tables // the catalog may keep it longer than the session does
	k := &chain{s: s, c: c, txn: c.Txn, tables: &tables, prepares: op.Kind == engine.OpPrepare}
	k.loop.EndTxn(explicitCommit{k, op})
	k.advance()
	return k
}

// explicitCommit is a chain that ends its transaction with the user's COMMIT or PREPARE.
type explicitCommit struct {
	*chain
	op engine.Op
}

// CommitOp implements retry.Client.
func (k explicitCommit) CommitOp() (engine.Op, error) { return k.op, k.s.catalog.Commit(k.tables) }

// Begin implements retry.Client.
func (k *chain) Begin() error {
	k.started = false
	if k.attempts++; !k.tables.Own {
		return nil
	}
	if k.s.server != nil {
		k.s.server.Use(k.c.Name)
	}
	txn, err := k.s.store.Begin(k.tables.Options)
	if err != nil {
		return err
	}
	k.txn, k.tables.ID = txn, txn.ID()
	k.s.recordOwner(&k.c.Client, txn)
	k.s.catalog.Begin(k.tables)
	return nil
}

// Submit implements retry.Client. The operations of a program share one lock timeout.
func (k *chain) Submit(op engine.Op) {
	q, isSQL := k.program.(*query)
	if k.yielded = isSQL && k.loop.Stage == retry.Working && q.IsYield(); k.yielded {
		return
	}
	if k.isAside = isSQL && k.loop.Stage == retry.Working && q.IsAside(); k.isAside {
		k.submitAside(op)
		return
	}
	if k.loop.Stage == retry.Working {
		if k.locks && !k.started {
			op.Part = engine.FirstPart
		} else if k.locks {
			op.Part = engine.NextPart
		}
		if isSQL && k.s.server != nil {
			k.s.server.Narrow(k.txn, q.TakeMerged())
		}
	}
	k.started, k.ticket = true, k.txn.Submit(op)
}

// submitAside starts an operation in a transaction of its own.
func (k *chain) submitAside(op engine.Op) {
	o := engine.TxnOptions{Node: k.txn.Node(), ReadOnly: true}
	if op.Kind == engine.OpIncr {
		o = engine.TxnOptions{Node: o.Node, Isolation: engine.ReadCommitted, Pessimistic: true}
	}
	if k.s.server != nil {
		k.s.server.Use(k.c.Name)
	}
	k.ticket = k.s.store.SubmitAuto(o, op)
}

// CommitOp implements retry.Client.
func (k *chain) CommitOp() (engine.Op, error) {
	op := engine.Op{Kind: engine.OpCommit}
	// an IMPORT of keys waits like an explicit COMMIT
	if _, imports := k.program.(*pairWriter); k.s.settings.LockTimeout != 0 && !imports {
		op.IfLocked = engine.TimeOut
	}
	return op, k.s.catalog.Commit(k.tables)
}

// Rollback implements retry.Client.
func (k *chain) Rollback() bool {
	k.Submit(engine.Op{Kind: engine.OpRollback})
	return true
}

// Retry implements retry.Client: an autocommit statement is retried after a conflict or deadlock.
func (k *chain) Retry(stage retry.Stage, err error) bool {
	if stage == retry.Committing {
		k.s.catalog.End(k.tables, k.outcome(err))
	}
	return once.Lost(err) && k.tables.Own && k.attempts < maxAttempts && !k.isPartlyCommitted()
}

// DisableRetry disables retries, after the client has disconnected. Inside an open transaction,
// which will be rolled back, the chain also submits nothing more.
func (k *chain) DisableRetry() {
	k.attempts, k.stopped = maxAttempts, k.loop.Stage == retry.Working && !k.Done() && !k.tables.Own
}

// advance continues for as long as operations are done. The simulated cluster calls Follow when the
// next one completes, so STEP, RUN and ADVANCE carry the whole statement forward.
func (k *chain) advance() {
	for got := &k.s.chainEnding; !k.Done(); k.steps++ {
		if k.yielded {
			return
		}
		if t, ok := k.ticket.(clusterTicket); ok && t.Then(k) || !k.ticket.Take(got) {
			return
		}
		if r := &got.Result; k.waited && k.loop.Stage == retry.Working {
			h := fnv.New64()
			fmt.Fprint(h, k.digest, r.Found, r.Value, r.Pairs, r.Err != nil)
			k.digest = h.Sum64()
		}
		if k.isAside && once.Unknown(got.Result.Err) { // the statement itself has not committed
			got.Result.Err = &engine.Error{Kind: engine.ErrUnavailable,
				Message: "the node of a sequence has failed."}
		}
		k.loop.Receive(k, &got.Result)
	}
	k.doneAt = k.s.store.Now()
}

// isPartlyCommitted reports whether some participants committed and others did not, which can
// happen under SET protocol none.
func (k *chain) isPartlyCommitted() bool {
	return (&Result{Phases: k.loop.Commit.Phases, Participants: k.loop.Commit.Participants}).Torn()
}

// outcome converts the error of the chain's COMMIT to an outcome for the catalog.
func (k *chain) outcome(err error) sql.Outcome {
	switch {
	case err == nil && k.prepares, once.Unknown(err):
		return sql.Undecided
	case err == nil || errs.BrokeInvariant(err):
		return sql.Committed
	case k.isPartlyCommitted():
		return sql.Forgotten
	}
	return sql.Aborted
}

// Follow is called by the engine when the operation in flight has completed.
func (k *chain) Follow() {
	if k.stopped || k.Done() {
		return
	}
	if k.advance(); k.Done() && k.waited {
		if s, w := k.s, k.s.waiting[k]; w != nil {
			if s.cluster != nil {
				s.ready = s.takeResumed() // these finished earlier
			}
			s.enqueue(s.resume(w))
		}
	}
}

// drive calls run, which is Store.Settle or Store.Await, for a ticket that may be a chain.
func drive(store Store, ticket Ticket, run func(Store, Ticket) bool) bool {
	k, ok := ticket.(*chain)
	if !ok {
		return run(store, ticket)
	}
	if k.Done() {
		return store.Settle(nil)
	}
	for before := -1; !k.Done() && !k.yielded && before != k.steps; {
		before = k.steps
		if !run(store, k.ticket) {
			return false
		}
		if k.s.cluster == nil { // a Server does not call Follow
			k.Follow()
		}
	}
	k.waited = true
	return true
}

// Done reports whether the whole statement has finished.
func (k *chain) Done() bool { return k.loop.Done }

// Txn returns the transaction of the latest attempt.
func (k *chain) Txn() Txn { return k.txn }

// Waits returns what the operation in flight waits for.
func (k *chain) Waits() (engine.Wait, bool) {
	if k.Done() || k.yielded {
		return engine.Wait{}, false
	}
	return k.ticket.Waits()
}

// Cancel rolls the transaction back, unless it is already decided.
func (k *chain) Cancel() error {
	if k.Done() {
		return &engine.Error{Kind: engine.ErrNoTxn, Message: "the statement has ended."}
	}
	k.stopped = true
	err := k.ticket.Cancel()
	if k.isAside { // whatever became of that transaction, the statement's own is still open
		k.txn.Submit(engine.Op{Kind: engine.OpRollback})
		err = nil
	}
	switch k.stopped, k.attempts = false, maxAttempts; {
	case err == nil:
		k.s.catalog.End(k.tables, sql.Aborted)
	case once.Unknown(err):
		k.s.catalog.End(k.tables, sql.Undecided)
	default:
		k.Follow()
		return err
	}
	k.loop.Done, k.loop.Err, k.doneAt = true, err, k.s.store.Now()
	return err
}

// Take stores the outcome of the statement in e, if it has finished.
func (k *chain) Take(e *engine.Completion) bool {
	if k.Done() {
		e.Result = engine.Result{Commit: k.loop.Commit, Err: k.loop.Err}
		e.At, e.Now = k.doneAt, k.s.tally()
	}
	return k.Done()
}

// Progress returns a fingerprint of the session state that the cluster does not show: how far a
// multi-operation statement has got, and the SQL state of its transaction.
func (s *Sessions) Progress(name string) string {
	c := s.clients.find(name)
	if c == nil {
		return ""
	}
	if w := c.waiting(); w != nil {
		if k, ok := w.ticket.(*chain); ok {
			return fmt.Sprintln(k.loop.Stage, k.Done(), k.attempts, k.steps, k.digest,
				s.catalog.State(k.tables))
		}
	}
	if c.Txn == nil {
		return ""
	}
	return s.catalog.State(&c.tables)
}
