package session

import (
	"fmt"
	"hash/fnv"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/repl/once"
	"conclave/repl/retry"
	"conclave/repl/session/internal/errs"
	"conclave/sql/advisory"
	"conclave/sql/catalog"
	"conclave/sql/conn"
	sqlexec "conclave/sql/exec"
	"conclave/sql/placement"
)

// program is a statement that consists of several operations, such as SQL, MSET or IMPORT. Its
// state must be plain data, because BACK and EXPLORE snapshot it.
type program interface {
	retry.Program
	// fill completes the result of a statement that succeeded.
	fill(r *Result)
}

// chain runs the operations of a program one after another, and presents them as a single Ticket, a
// future for the statement's result. Outside a transaction it begins its own, and retries after a
// conflict like any autocommit statement.
//
// The state machine is retry.Loop, which calls the chain back to begin, submit, commit and retry.
// Its stage is Working while the program's operations run, and then Committing.
type chain struct {
	sessions *Sessions
	client   *client
	program  program // nil if the chain only ends the open transaction
	loop     retry.Loop
	txn      Txn
	sqlTxn   *catalog.Txn // the SQL layer's state for txn; its Own is true for autocommit
	router   conn.Router
	ticket   Ticket // of the operation in flight
	// placement splits and moves ranges before the loop starts. It is nil for most statements.
	placement *placement.Run

	attempts   int
	noRetry    bool       // the current attempt is the last
	steps      int        // operations completed
	digest     uint64     // a hash of their results since the chain first blocked, for Progress
	hasBlocked bool       // it has blocked at least once
	inSideTxn  bool       // the operation in flight runs in a separate transaction
	prepares   bool       // it ends in PREPARE name instead of COMMIT
	endOp      *engine.Op // the user's COMMIT or PREPARE, or nil
	isVictim   bool       // its wait has been interrupted, to break a deadlock
	stopped    bool       // Follow must not continue: it is being cancelled, or its client is gone
	doneAt     int64

	// awaitsSideTxn is set while a side transaction of SQL is in flight, which may wait for a lock or an intent.
	awaitsSideTxn bool
}

// run runs the program until it finishes or blocks. It uses the session's open transaction, or an
// autocommit transaction if sqlTxn.Own is set.
func (ch *chain) run(s *Sessions, call *callState) *Error {
	ch.sessions, ch.client, ch.txn = s, call.client, call.client.Txn
	if ch.sqlTxn.Own {
		node, note, err := s.coordinatorFor(&call.client.Client)
		if err != nil {
			return err
		}
		call.Note(note)
		ch.sqlTxn.Options.Node = node
	}
	ch.loop.Program, ch.loop.LeaveOpen = ch.program, !ch.sqlTxn.Own
	ch.start()
	return s.submit(call, ch)
}

// start completes the placement, and then starts the loop. If a step of the placement has to wait,
// Follow calls start again.
func (ch *chain) start() {
	if ch.placement != nil {
		if step := ch.placement.Advance(); step != nil {
			ch.ticket = clusterTicket{step}
			ch.steps++
			step.Then(ch)
			return
		}
	}
	if ch.isSplitAt() {
		ch.loop.Done, ch.loop.Err = true, ch.placement.Err
	} else {
		ch.loop.Start(ch)
	}
	ch.advance()
}

// isPlacing reports whether the operation in flight is a step of the placement.
func (ch *chain) isPlacing() bool { return ch.placement != nil && ch.attempts == 0 }

// isSplitAt reports whether the statement is SPLIT AT, which consists of its placement alone.
func (ch *chain) isSplitAt() bool { return ch.placement != nil && ch.program.(*query).Splits() }

// fill completes the result of a statement that succeeded.
func (ch *chain) fill(r *Result) {
	if ch.isSplitAt() {
		r.HasAuto, r.Told = false, ch.program.(*query).Told
		return
	}
	if p := ch.placement; p != nil && p.Err != nil {
		r.Notes = append(r.Notes, "not spread over all nodes: "+errs.From(p.Err).Message)
	}
	ch.program.fill(r)
}

// submitCommit submits op, the COMMIT or PREPARE of the open transaction. If the transaction has
// written SQL tables, the catalog (the cache of schemas) must approve the commit and learn its
// outcome, so the ticket is a chain.
func (s *Sessions) submitCommit(c *client, op engine.Op) Ticket {
	if !s.catalog.MustApprove(&c.conn.Txn) {
		s.trackOp(c.Txn, &c.conn.Txn, op.Kind, op.Key)
		return c.Txn.Submit(op)
	}
	sqlTxn := c.conn.Txn // the catalog may keep it longer than the session does
	ch := &chain{sessions: s, client: c, txn: c.Txn, sqlTxn: &sqlTxn,
		prepares: op.Kind == engine.OpPrepare, endOp: &op}
	if call := sqlexec.CheckDeferred(&sqlTxn); call != nil {
		q := &query{conn: &c.conn, chain: chain{sessions: s, client: c}}
		q.Statement, q.Call, q.Catalog, q.Simulated = call.Prepared.Statement, call, s.catalog, s.cluster
		c.conn.Attach(&q.Job)
		q.Txn, ch.program, ch.loop.Program = &sqlTxn, q, q
		ch.loop.Start(ch)
	} else {
		ch.loop.EndTxn(ch)
	}
	ch.advance()
	return ch
}

// Begin implements retry.Client.
func (ch *chain) Begin() error {
	ch.router.HasBegun = false
	ch.attempts++
	if !ch.sqlTxn.Own {
		return nil
	}
	if ch.sessions.external != nil {
		ch.sessions.external.Use(ch.client.Name)
	}
	if ch.attempts > 1 && ch.sessions.counters().HasRetiredNode {
		ch.sqlTxn.Options.Node, _, _ = ch.sessions.coordinatorNow(&ch.client.Client)
	}
	if ch.attempts == 2 {
		ch.sqlTxn.Options.RetryOf = ch.txn.ID()
	}
	txn, err := ch.sessions.store.Begin(ch.sqlTxn.Options)
	if err != nil {
		return err
	}
	ch.txn, ch.sqlTxn.ID = txn, txn.ID()
	ch.sessions.recordOwner(&ch.client.Client, txn)
	ch.sessions.catalog.Begin(ch.sqlTxn)
	return nil
}

// Submit implements retry.Client. The operations of a program share one lock timeout.
func (ch *chain) Submit(op engine.Op) {
	var run *sqlexec.Run
	var holder *engine.Txn
	isWorking := ch.loop.Stage == retry.Working
	if q, isSQL := ch.program.(*query); isSQL && isWorking {
		run = &q.Run
	}
	ch.inSideTxn = ch.isRecording()
	if isWorking && !ch.inSideTxn {
		// After an error the statement's own node is down, so its operation fails there.
		holder, ch.inSideTxn, _ = ch.router.Route(run, &op, ch.txn)
	}
	switch {
	case holder != nil:
		ch.sessions.clients.hasUsedAdvisoryLocks = true
		ch.sessions.owners.add(holder.ID(), ch.client.Name)
		ch.inSideTxn, ch.ticket = true, clusterTicket{holder.Submit(op)}
		return
	case ch.inSideTxn:
		ch.submitInSideTxn(op)
		return
	case op.Kind == engine.OpScan:
		op.To = ch.sessions.enlisted.scanEnd(op.Key, op.To)
	}
	if run != nil && ch.sessions.external != nil {
		ch.sessions.external.Narrow(ch.txn, run.TakeMerged())
	}
	if _, isBatch := ch.program.(*batch); isBatch && ch.sqlTxn.Own {
		ch.sqlTxn.WroteKey(&op)
	}
	ch.sessions.trackOp(ch.txn, ch.sqlTxn, op.Kind, op.Key)
	ch.ticket = ch.txn.Submit(op)
}

// submitInSideTxn starts an operation in a separate transaction: the increment of a sequence,
// which is not rolled back with the statement, a read such as the check of a foreign key, or the
// record of a transaction's external participants.
func (ch *chain) submitInSideTxn(op engine.Op) {
	o := engine.TxnOptions{Node: ch.txn.Node()}
	if !ch.isRecording() {
		o = sqlexec.SideTxn(&op, o.Node, ch.sessions.catalog)
	}
	if !ch.isRecording() && ch.sessions.cluster != nil {
		ch.awaitsSideTxn = true
		ch.sessions.clients.numInSideTxn++
	}
	if ch.sessions.external != nil {
		ch.sessions.external.Use(ch.client.Name)
	}
	ch.ticket = ch.sessions.store.SubmitAuto(o, op)
}

// CommitOp implements retry.Client.
func (ch *chain) CommitOp() (engine.Op, error) {
	if ch.endOp != nil {
		return *ch.endOp, ch.sessions.catalog.Commit(ch.sqlTxn)
	}
	op := engine.Op{Kind: engine.OpCommit}
	// The lock timeout applies to an autocommit, but an IMPORT of keys waits like an explicit
	// COMMIT.
	keys, isBatch := ch.program.(*batch)
	imports := isBatch && keys.isImport
	if ch.sessions.settings.LockTimeout != 0 && !imports && !ch.isEnlistedCommit() {
		op.IfLocked = engine.TimeOut
	}
	return op, ch.sessions.catalog.Commit(ch.sqlTxn)
}

// Rollback implements retry.Client.
func (ch *chain) Rollback() bool {
	ch.Submit(engine.Op{Kind: engine.OpRollback})
	return true
}

// Retry implements retry.Client: an autocommit statement is retried after a conflict or deadlock,
// which once.IsConflict recognizes.
func (ch *chain) Retry(stage retry.Stage, err error) bool {
	if stage == retry.Committing {
		ch.sqlTxn.CommitTS = ch.loop.Commit.CommitTS
		ch.sessions.catalog.End(ch.sqlTxn, catalog.OutcomeOf(err, &ch.loop.Commit, ch.prepares))
	}
	ch.loop.Err = ch.endEnlisted(err)
	hasAttemptsLeft := ch.sqlTxn.Own && !ch.noRetry && ch.attempts < operation.MaxAutocommitAttempts
	return hasAttemptsLeft && once.IsConflict(err) && !ch.isPartlyCommitted()
}

// DisableRetry disables retries, after the client has disconnected. Inside an open transaction,
// which will be rolled back, the chain also submits nothing more. A COMMIT runs to its end.
func (ch *chain) DisableRetry() {
	ch.noRetry = true
	isWorking := ch.loop.Stage == retry.Working && !ch.Done()
	ch.stopped = isWorking && !ch.sqlTxn.Own && !ch.isEnlistedCommit()
}

// advance continues for as long as operations are done. The simulated cluster calls Follow when the
// next one completes, so STEP, RUN and ADVANCE carry the whole statement forward.
func (ch *chain) advance() {
	for got := &ch.sessions.chainCompletion; !ch.Done(); ch.steps++ {
		// Then returns true if the operation is still running, and has the engine call Follow later.
		if t, isSimulated := ch.ticket.(clusterTicket); isSimulated && t.Then(ch) {
			return
		}
		if !ch.ticket.Take(got) {
			return
		}
		if ch.awaitsSideTxn {
			ch.awaitsSideTxn = false
			ch.sessions.clients.numInSideTxn--
		}
		// Only the model checker needs the digest.
		if r := &got.Result; ch.hasBlocked && ch.loop.Stage == retry.Working {
			h := fnv.New64()
			fmt.Fprint(h, ch.digest, r.Found, r.Value, r.Pairs, r.Err != nil)
			ch.digest = h.Sum64()
		}
		if ch.inSideTxn && !ch.isRecording() {
			got.Result.Err = sqlexec.SideTxnError(got.Result.Err)
		}
		if ch.isVictim {
			ch.isVictim, got.Result.Err = false, advisory.ErrDeadlock()
			ch.noRetry = true // the session still holds its locks
		}
		ch.loop.Receive(ch, &got.Result)
	}
	ch.doneAt = ch.sessions.store.Now()
}

// isPartlyCommitted reports whether some participants committed and others did not, which can
// happen under SET protocol none.
func (ch *chain) isPartlyCommitted() bool {
	return (&Result{Phases: ch.loop.Commit.Phases, Participants: ch.loop.Commit.Participants}).Torn()
}

// Follow is called by the engine when the operation in flight has completed.
func (ch *chain) Follow() {
	if ch.stopped || ch.Done() {
		return
	}
	if ch.isPlacing() {
		ch.start()
	} else {
		ch.advance()
	}
	if ch.Done() && ch.hasBlocked {
		if s, w := ch.sessions, ch.sessions.waiting[ch]; w != nil {
			if s.cluster != nil {
				s.ready = s.takeResumed() // queue the statements that finished earlier first
			}
			s.enqueue(s.resume(w))
		}
	}
}

// drive calls run, which is Store.Settle or Store.Await, for a ticket that may be a chain. The
// store knows only single operations, so a chain is run one operation at a time until it finishes
// or makes no progress. drive returns false if it was interrupted.
func drive(store Store, ticket Ticket, run func(Store, Ticket) bool) bool {
	ch, ok := ticket.(*chain)
	if !ok {
		return run(store, ticket)
	}
	if ch.Done() {
		return store.Settle(nil)
	}
	for before := -1; !ch.Done() && before != ch.steps; {
		before = ch.steps
		if !run(store, ch.ticket) {
			return false
		}
		if ch.sessions.cluster == nil { // an external store does not call Follow
			ch.Follow()
		}
	}
	ch.hasBlocked = true
	return true
}

// Done reports whether the whole statement has finished.
func (ch *chain) Done() bool { return ch.loop.Done }

// Txn returns the transaction of the latest attempt.
func (ch *chain) Txn() Txn { return ch.txn }

// Waits returns what the operation in flight waits for.
func (ch *chain) Waits() (engine.Wait, bool) {
	if ch.Done() {
		return engine.Wait{}, false
	}
	return ch.ticket.Waits()
}

// Cancel rolls the transaction back, unless it is already decided.
func (ch *chain) Cancel() error {
	if ch.Done() {
		return &engine.Error{Kind: engine.ErrNoTxn, Message: "the statement has ended."}
	}
	ch.stopped = true
	err := ch.ticket.Cancel()
	if ch.inSideTxn || ch.isPlacing() && ch.txn != nil { // the statement's transaction is still open
		ch.txn.Submit(engine.Op{Kind: engine.OpRollback})
		err = nil
	}
	ch.stopped, ch.noRetry = false, true
	switch {
	case err == nil:
		ch.sessions.catalog.End(ch.sqlTxn, catalog.Aborted)
		_ = ch.endEnlisted(errCancelled) // the caller reports the rollback
	case once.Unknown(err):
		ch.sessions.catalog.End(ch.sqlTxn, catalog.Undecided)
		err = ch.endEnlisted(err)
	default: // the transaction is already decided, so the statement finishes normally
		ch.Follow()
		return err
	}
	ch.loop.Done, ch.loop.Err, ch.doneAt = true, err, ch.sessions.store.Now()
	return err
}

// Take stores the outcome of the statement in e, if it has finished.
func (ch *chain) Take(e *engine.Completion) bool {
	if ch.Done() {
		e.Result = engine.Result{Commit: ch.loop.Commit, Err: ch.loop.Err}
		e.At, e.Now = ch.doneAt, ch.sessions.counters()
	}
	return ch.Done()
}
