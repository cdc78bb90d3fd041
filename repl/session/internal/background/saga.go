package background

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/warning"
	"conclave/repl/once"
	"conclave/repl/result"
	"conclave/repl/saga"
	"conclave/repl/session/internal/backend"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// A saga is a sequence of transactions (steps), each with a compensation that undoes it. Package
// saga supplies the program of each saga statement, a saga.Call. A job runs that program in
// transactions and retries them.

// SagaRun is a saga statement in progress: the orchestrator of its transactions. Its session sees
// it as one backend.Ticket.
type SagaRun struct {
	job  job
	call *saga.Call

	returned   bool // the statement has its result
	returnedAt int64
	err        error
	detached   bool // it continues to compensate, but no statement waits for it

	reportedState saga.State // of the last note by noteOvertaken
	deadline      deadline   // that has started it, if it is an expiry

	// lostTimeout is the timeout of an expired saga that SAGA name begins anew without one, or 0.
	lostTimeout time.Duration
}

// StartSaga starts SAGA name, DO, SAGA END or SAGA CANCEL for a session.
func (r *Runner) StartSaga(c *stmt.Client, st lang.Stmt) (*SagaRun, *result.Error) {
	call, err := r.newSagaCall(c, st)
	if err != nil {
		return nil, err
	}
	run := &SagaRun{call: call}
	if start, isStart := st.(lang.Saga); isStart && !start.HasTimeout {
		if last := r.latestRecord(start.Name); last.Expired && last.State.Over() {
			run.lostTimeout = last.Timeout
		}
	}
	run.job = job{program: call, owner: run, client: c}
	r.rememberSaga(call.Handle)
	r.start(&run.job)
	r.timeOutSagas()
	return run, nil
}

// newSagaCall checks that the session may run a saga statement, and returns its program.
func (r *Runner) newSagaCall(c *stmt.Client, st lang.Stmt) (*saga.Call, *result.Error) {
	start, isStart := st.(lang.Saga)
	_, isCancel := st.(lang.SagaCancel)
	var expired error
	if c.Saga != nil {
		expired = c.Saga.CheckExpiry()
	}
	switch hasSaga := c.Saga != nil && c.Saga.Mine; {
	case c.Txn != nil:
		return nil, errs.New(errcode.TxnOpen, "%s is open, and a saga runs its own transactions.",
			c.TxnID()).Advise("COMMIT or ROLLBACK it first.")
	case isStart && hasSaga:
		return nil, errs.New(errcode.TxnOpen, "%s has saga %s open.", c.Name, lang.Quote(c.Saga.Name)).
			Advise("SAGA END or SAGA CANCEL it first.")
	case isStart:
		return r.takeSaga(c, start)
	case expired != nil && !isCancel:
		return nil, errs.From(expired)
	case expired == nil && !hasSaga:
		return nil, errs.New(errcode.NoTxn, "%s has no open saga.", c.Name).
			Advise("SAGA name begins or resumes one.")
	}
	switch st := st.(type) {
	case lang.Do:
		key := saga.Key(c.Saga.Name)
		if slices.Contains(slices.Concat(st.Writes, st.Undo).Keys(), key) {
			return nil, errs.New(errcode.Limit, "the saga keeps its own state in %s.", lang.Quote(key)).
				Advise("Write another key.")
		}
		call := c.Saga.Do(st)
		r.rememberAction(call, st.Writes)
		return call, nil
	case lang.SagaEnd:
		return c.Saga.End(), nil
	}
	return c.Saga.Cancel(), nil
}

// takeSaga returns the program of SAGA name.
func (r *Runner) takeSaga(c *stmt.Client, st lang.Saga) (call *saga.Call, _ *result.Error) {
	switch {
	case r.cluster != nil:
		call = saga.TakeWithDeadline(sagaEnv{r}, sagaEnv{r}, st.Name, c.Name, st.Timeout.D)
	case st.HasTimeout:
		return nil, errs.New(errcode.Unsupported, "TIMEOUT needs the simulated cluster: on a real "+
			"database, nothing would compensate the saga once conclave has exited.").
			Advise("Leave out TIMEOUT, or run without --store.")
	default:
		call = saga.Take(st.Name, c.Name)
	}
	// A saga that begins anew has none of its earlier steps.
	if r.sagas[st.Name].State.Over() {
		delete(r.actions, st.Name)
	}
	c.Saga = call.Handle
	return call, nil
}

// Disconnect handles a crash of client c. Its saga statements in flight pass to orphan, a copy of
// the client in which they finish without reporting a result. They are not retried.
func (r *Runner) Disconnect(c, orphan *stmt.Client) {
	if c.Saga == nil {
		return
	}
	for _, j := range r.jobs.byKey[saga.Key(c.Saga.Name)] {
		if run, ok := j.owner.(*SagaRun); ok && j.client == c {
			j.client = orphan
			run.call.Orphan()
		}
	}
}

// prepareRead runs before the call gets the record that its transaction has read. An error ends the
// attempt.
func (run *SagaRun) prepareRead(record string) error {
	r := run.job.runner
	if run.detached && record != r.newest(run.call.Key()) && !run.hasOtherCancel() {
		return run.call.CheckSnapshot(record)
	}
	cluster := r.cluster
	if cluster == nil || !run.call.IsUnanswered() {
		return nil
	}
	// If the name has been used again, the record no longer shows what this run has done.
	hasCommitted := func(txn backend.Txn) bool { return cluster.Outcome(txn.ID()) == view.OutcomeCommitted }
	if slices.ContainsFunc(run.job.unanswered, hasCommitted) {
		run.call.Confirm()
	}
	return nil
}

// hasOtherCancel reports whether another job is cancelling the saga's current turn in the background.
// That job finishes the compensations, so this one need not outlast a stale snapshot.
func (run *SagaRun) hasOtherCancel() bool {
	r := run.job.runner
	return slices.ContainsFunc(r.jobs.byKey[run.call.Key()], func(j *job) bool {
		other, isSaga := j.owner.(*SagaRun)
		isCancel := isSaga && other.detached && !j.isExpiry
		return isCancel && other != run && other.call.Handle.Owns(r.latestRecord(run.call.Name))
	})
}

// sagaEnding is how a saga ended, or last failed. The saga's record does not say that.
type sagaEnding struct {
	turn     int
	lastTxn  uint64        // of the statement that ended it or failed
	deadline time.Duration // if the saga has expired
	state    saga.State
	numSteps int // that were done, and not compensated
	text     string
}

func expiredEnding(record *saga.Record) sagaEnding {
	return sagaEnding{turn: record.Turn, state: saga.Undone, deadline: record.Deadline}
}

// noteEnding keeps the result of a statement that has ended its saga, or has failed.
func (run *SagaRun) noteEnding() {
	call := run.call
	endings := run.job.runner.endings
	known := &call.Known
	if call.Err == nil && call.Handle.IsFenced(*known) {
		return
	}
	if call.Err == nil && (!known.State.Over() || call.Told == "") {
		return
	}
	if known.Expired && known.State == saga.Undone { // the record says how it ended
		endings[call.Name] = expiredEnding(known)
		return
	}
	if earlier := endings[call.Name]; earlier.turn == known.Turn && earlier.state.Over() {
		return
	}
	ending := sagaEnding{turn: known.Turn, state: known.State, numSteps: known.Standing}
	if run.job.txn != nil {
		ending.lastTxn = run.job.txn.ID()
	}
	ending.text = "A client cancelled the saga, or resumed its compensation. The " + call.Told + "."
	switch {
	case call.Err == nil:
	case known.State != saga.Undone:
		ending.text = "Its last statement failed: " + errs.Symptom(call.Err)
	default:
		ending.text = "A step failed: " + errs.Symptom(call.Err)
	}
	endings[call.Name] = ending
}

func (run *SagaRun) jobDone() {
	r := run.job.runner
	// Several jobs can compensate one saga. Only the first to finish reports its expiry.
	isReported := r.endings[run.call.Name] == expiredEnding(&run.call.Known)
	run.noteEnding()
	r.retireDeadline(run.call.Handle)
	if run.call.Known.Turn < run.deadline.turn {
		r.deadlines.unwritten = append(r.deadlines.unwritten, run.deadline)
	}
	if !run.detached {
		r.noteOvertakenCancels(run.call.Handle)
		run.finish(run.call.Err)
		return
	}
	if run.job.violation != nil && r.violation == nil {
		r.violation = run.job.violation
		r.violatingSaga = run.call.Name
	}
	switch r.rememberSaga(run.call.Handle); {
	case run.call.Err == nil && run.call.Told == "": // an expiry has found nothing to do
	case run.call.Err == nil && isReported:
	case run.call.Err == nil:
		r.notes = append(r.notes, run.call.Told)
	case !once.IsConflict(run.call.Err): // otherwise another session has taken over the saga
		r.notes = append(r.notes, errs.From(run.call.Err).Message)
	default:
		run.noteOvertaken(run.call.Known)
	}
}

// noteOvertakenCancels reports the cancellations of earlier turns that h's client has made futile.
func (r *Runner) noteOvertakenCancels(h *saga.Handle) {
	for _, j := range r.jobs.byKey[saga.Key(h.Name)] {
		run, ok := j.owner.(*SagaRun)
		if ok && run.detached && run.call.Known.Turn < h.Known.Turn {
			run.noteOvertaken(h.Known)
		}
	}
}

// noteOvertaken reports it if a client has continued the saga before this call could record its
// cancellation. record is of that client's turn.
func (run *SagaRun) noteOvertaken(record saga.Record) {
	action := "has taken it over"
	switch {
	case !run.call.IsUnrecordedCancel(), run.reportedState == record.State:
		return
	case record.State == saga.Done:
		action = "has completed it"
	case record.State != saga.Open:
		return
	}
	run.reportedState = record.State
	r := run.job.runner
	r.notes = append(r.notes, fmt.Sprintf("saga %s is not cancelled: %s %s before %s's cancellation "+
		"was recorded", lang.Quote(run.call.Name), record.Owner, action, run.call.Owner))
}

// finish gives the statement its result.
func (run *SagaRun) finish(err error) {
	r := run.job.runner
	run.returned, run.err, run.returnedAt = true, err, r.store.Now()
	run.job.client.LastSagaTxn = run.job.client.LastTxn
	r.rememberSaga(run.call.Handle)
	r.Host.SagaReturned(run)
}

// Fill copies the result of the finished statement into r, and returns its error.
func (run *SagaRun) Fill(r *result.Result) *result.Error {
	j := &run.job
	r.Time = time.Duration(run.returnedAt)
	if j.note != "" {
		r.Notes = append(r.Notes, j.note)
	}
	j.notePartialCommit(r)
	if run.err != nil {
		if j.txn != nil {
			r.Txn = phrase.Txn(j.txn.ID())
		}
		return errs.From(run.err)
	}
	r.Txn, r.Told = phrase.Txn(j.lastCommit()), []string{run.call.Told}
	switch r.Stmt.(type) {
	case lang.Saga:
		// The value is the number of steps that have committed and are not compensated.
		r.HasValue, r.Value.S = true, strconv.Itoa(run.call.Known.Standing)
		// The sentence is printed after the value.
		unit := "steps"
		if run.call.Known.Standing == 1 {
			unit = "step"
		}
		r.Told[0] = unit + " completed; " + r.Told[0]
		if run.lostTimeout > 0 {
			r.Warnings = append(r.Warnings,
				warning.ExpiredSaga(lang.Quote(run.call.Name), lang.D(run.lostTimeout).String()))
		}
	case lang.SagaEnd:
		r.Outcome = view.OutcomeCommitted
	case lang.SagaCancel:
		r.Outcome = stmt.RolledBack
	case lang.Do:
		return j.fillCommit(r)
	}
	if j.violation != nil {
		return errs.From(j.violation)
	}
	return nil
}

// mayDetach reports whether the job is a saga statement that waits for a failing compensation.
func (j *job) mayDetach() bool {
	run, isSaga := j.owner.(*SagaRun)
	isAwaited := isSaga && !run.returned
	return isAwaited && j.failures > 0 && run.call.Undoing()
}

// detachAt returns when a saga statement stops waiting for a compensation that keeps failing (rule
// J3 in docs/reference/sagas.md). It is engine.Never for any other job.
func (j *job) detachAt() int64 {
	switch {
	case !j.mayDetach():
		return engine.Never
	case j.runner.cluster == nil && j.retryAt != 0:
		return 0 // already expired: on a real database there is no virtual time to wait in
	case j.retryAt == 0 && j.failures < 2 && j.isRunnable():
		return engine.Never // one lost message does not mean that a node is down
	}
	return j.began + int64(j.runner.Host.Settings().VoteTimeout)
}

// timeOutSagas fails the saga statements that have waited long enough. Their compensations continue in
// the background.
func (r *Runner) timeOutSagas() {
	r.jobs.detaching = slices.DeleteFunc(r.jobs.detaching, func(j *job) bool { return !j.mayDetach() })
	for _, j := range r.jobs.detaching {
		if at := j.detachAt(); at != engine.Never && at <= r.store.Now() {
			run := j.owner.(*SagaRun)
			run.finish(run.call.Overdue(j.err))
			run.detach()
		}
	}
}

func (run *SagaRun) detach() {
	// The compensations continue without a session.
	run.call.GoOnAlone()
	run.returned, run.detached = true, true
	// Use a copy, so that later attempts do not become the session's last transaction.
	run.job.client = &stmt.Client{Name: run.job.client.Name, Home: run.job.client.Home}
}

// InFlight returns the ticket of the current operation, or nil between attempts.
func (run *SagaRun) InFlight() backend.Ticket { return run.job.ticket }

// Done reports whether the statement has its result.
func (run *SagaRun) Done() bool { return run.returned }

// Txn returns the latest transaction that the statement began or, after Cancel, that may have committed.
func (run *SagaRun) Txn() backend.Txn { return run.job.txn }

// Take stores the statement's error and completion time in e.
func (run *SagaRun) Take(e *engine.Completion) bool {
	*e = engine.Completion{Err: run.err, At: run.returnedAt}
	return run.returned
}

// Waits returns what the current operation waits for. During a backoff, that is the end of an
// outage, or the outcome of the last attempt.
func (run *SagaRun) Waits() (engine.Wait, bool) {
	switch j := &run.job; {
	case run.returned, run.call.Undoing() && j.failures > 0: // timeOutSagas will end the statement
		return engine.Wait{}, false
	case j.ticket != nil:
		return j.ticket.Waits()
	}
	if on, isOutage := run.job.outageWait(); isOutage {
		return on, true
	}
	return engine.Wait{Key: run.call.Key(), Txn: run.job.lastCommit(), Reason: view.WaitInDoubt}, true
}

// Cancel abandons the statement. A step is rolled back and its saga stays open; compensations
// continue in the background.
func (run *SagaRun) Cancel() error {
	if run.call.Undoing() {
		run.detach()
		return nil
	}
	err := run.job.cancelAttempt()
	if err != nil && !once.Unknown(err) {
		return err
	}
	run.job.runner.jobs.remove(&run.job)
	run.returned = true
	if err == nil && run.call.Unsure() {
		// The result is about the attempt that may have committed, not the retry that is rolled back.
		run.job.txn = run.job.unanswered[len(run.job.unanswered)-1]
		return view.Errorf(engine.ErrOutcomeUnknown, "%s may have committed: check SAGAS later.",
			run.call.Doing())
	}
	return err
}
