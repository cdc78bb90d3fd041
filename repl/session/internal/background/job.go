package background

import (
	"cmp"
	"errors"
	"fmt"

	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/once"
	"conclave/repl/result"
	"conclave/repl/retry"
	"conclave/repl/saga"
	"conclave/repl/session/internal/backend"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/keyguard"
	"conclave/repl/session/internal/stmt"
	"conclave/sql/catalog"
	"conclave/util/text/phrase"
)

// job runs a once.Program: a saga statement, or a service's reaction to one change. It is both the
// retry.Program and the retry.Client of its loop.
type job struct {
	runner  *Runner
	program once.Program
	owner   interface{ jobDone() } // nil for a probe
	client  *stmt.Client
	number  int    // its place in the order in which the jobs started, from 1
	cause   uint64 // the transaction to whose change it reacts, or 0

	loop       retry.Loop
	txn        backend.Txn       // of the current or latest attempt
	sqlTxn     *catalog.Txn      // the catalog's state of txn
	firstTxn   uint64            // the ID of the first attempt, whose age the retries keep
	ticket     backend.Ticket    // of the operation in flight; nil between attempts
	op         engine.Op         // the operation that Next returned last
	hasRead    bool              // this attempt has read the program's key, and any archived step
	record     string            // the value of that key, while an archived step is being read
	writes     lang.Writes       // not yet submitted
	err        error             // the latest failure; it outlasts the start of the next attempt
	rowCheck   keyguard.RowCheck // of this attempt's writes
	done       bool
	cancelling bool

	commits    []uint64          // the transactions that have committed, or may have
	commit     engine.CommitInfo // of the latest COMMIT, if it succeeded
	unanswered []backend.Txn     // the attempts that ended with an unknown outcome
	violation  error             // an INVARIANT that one of them violated
	note       string            // set if the client's home node did not coordinate

	// partialCommit is the latest attempt that failed but committed on some nodes, under protocol none, or 0.
	partialCommit uint64

	failures  int   // consecutive attempts for which the program returned once.Retry
	began     int64 // when the first of them began
	retryAt   int64 // the end of the current backoff, or 0
	attemptAt int64 // when the latest attempt began
	lock      lockWait

	// deadlineAt is the time of the job's entry in jobSet.deadlines, or engine.Never.
	deadlineAt int64

	isExpiry       bool
	isQueued       bool // it is an expiry that has lost a conflict, and waits for the other expiries
	wasInterrupted bool // the deadline of its saga has ended one of its waits
}

// immediateAttempts is the number of attempts made without backoff. After a lost message or the
// crash of a coordinator, the next attempt usually succeeds.
const immediateAttempts = 3

// backoffsPerTimeout limits the backoff of a saga with a deadline to this fraction of its timeout, so
// that the deadline does not pass in a long backoff after an outage has ended.
const backoffsPerTimeout = 16

// errNoWrites rolls back an attempt whose read shows that nothing is left to write.
var errNoWrites = errors.New("nothing to write")

// start registers a job and submits its first operation.
func (r *Runner) start(j *job) {
	j.runner, j.loop.Program = r, j
	r.jobs.add(j)
	j.advance()
}

func (j *job) mayContinue() bool {
	isWaiting := j.retryAt != 0 || j.isQueued
	return !j.done && !j.cancelling && !isWaiting
}

// advance continues the job until it needs an event, backs off, or is done.
func (j *job) advance() {
	defer j.runner.jobs.reindex(j)
	for r := j.runner; j.mayContinue(); {
		if j.ticket == nil {
			j.loop.Start(j)
			continue
		}
		if r.cluster == nil {
			r.Host.Settle(j.ticket) // a real database has no alarm to give the job its next turn
		}
		if !j.ticket.Take(&r.ending) {
			r.Host.Listen(j.ticket, j)
			return
		}
		j.loop.Receive(j, &r.ending.Result)
	}
}

// OnDone is called when the operation in flight ends.
func (j *job) OnDone() { j.runner.jobs.markReady(j) }

// Start implements retry.Program.
func (j *job) Start() {
	j.hasRead = false
	j.record = ""
	j.rowCheck = keyguard.RowCheck{}
}

// Next implements retry.Program. It reads the program's key, and then returns the writes that the
// program derives from the value.
func (j *job) Next(last *engine.Result) (*engine.Op, error) {
	switch {
	case last == nil:
		j.op = engine.Op{Kind: engine.OpGet, Key: j.program.Key()}
		return &j.op, nil
	case j.rowCheck.IsRunning():
	case last.Err != nil:
		j.err = last.Err
		return nil, last.Err
	case !j.hasRead:
		value := last.Value
		if call, ok := j.program.(*saga.Call); ok && j.record != "" {
			call.SetStep(value)
			value = j.record
		} else if ok {
			if key := call.StepKey(value); key != "" {
				j.record, j.op = value, engine.Op{Kind: engine.OpGet, Key: key}
				return &j.op, nil
			}
		}
		if run, isSaga := j.owner.(*SagaRun); isSaga {
			if err := run.prepareRead(value); err != nil {
				return nil, err
			}
		}
		j.hasRead, j.writes = true, j.program.Read(value)
		if j.writes == nil {
			return nil, errNoWrites
		}
	}
	if len(j.writes) == 0 {
		return j.checkRows(last)
	}
	j.op, _ = stmt.OpOf(j.writes[0])
	j.writes = j.writes[1:]
	if err := j.admit(); err != nil {
		j.err = err
		return nil, err
	}
	j.runner.catalog.Sees(nil, &j.op)
	j.sqlTxn.WroteKey(&j.op)
	return &j.op, nil
}

// admit returns an error if the write j.op could damage a table. A compensation has been admitted with its step, and
// is judged again only at its commit.
func (j *job) admit() error {
	r := j.runner
	if !r.catalog.MayHaveTables() {
		return nil
	}
	call, isSaga := j.program.(*saga.Call)
	if isSaga {
		if _, isStep := call.Running(); !isStep {
			return nil
		}
	}
	guard := r.Host.KeyGuard(j.txn)
	// A refusal makes a service skip its change for good, so it must not rest on a schema that may be rolled back.
	// The commit fails with a conflict instead, which the service retries.
	guard.IgnoresDrafts = !isSaga && !guard.Format.Has(saveformat.ServiceSkipsOnUncommittedSchema)
	ops := [...]engine.Op{j.op}
	err := guard.Admit(ops[:], &j.rowCheck)
	j.op = ops[0]
	return err
}

// checkRows is Next after the last write.
func (j *job) checkRows(last *engine.Result) (*engine.Op, error) {
	if j.rowCheck.IsEmpty() {
		return nil, nil
	}
	op, err := j.rowCheck.Next(j.runner.Host.KeyGuard(j.txn), last)
	if err != nil {
		j.err = err
	}
	return op, err
}

// Begin implements retry.Client.
func (j *job) Begin() error {
	j.attemptAt = j.runner.store.Now()
	if j.failures == 0 {
		j.began = j.attemptAt
	}
	txn, note, err := j.runner.Host.BeginJobTxn(j.client, j.program.Key(), j.cause, j.firstTxn)
	j.note = note
	if err == nil {
		j.txn, j.firstTxn = txn, cmp.Or(j.firstTxn, txn.ID())
		// No write of a job is blind, because its level is at least SNAPSHOT.
		j.sqlTxn = &catalog.Txn{ID: txn.ID(), Own: true, Options: j.runner.Host.Settings().TxnOptions()}
		if j.sqlTxn.Options.Isolation == engine.ReadCommitted {
			j.sqlTxn.Options.Isolation = engine.Snapshot
		}
		j.runner.catalog.Begin(j.sqlTxn)
	}
	return err
}

// Submit implements retry.Client.
func (j *job) Submit(op engine.Op) { j.ticket = j.txn.Submit(op) }

// Rollback implements retry.Client.
func (j *job) Rollback() bool {
	j.Submit(engine.Op{Kind: engine.OpRollback})
	return true
}

// CommitOp implements retry.Client. The lock timeout applies to a saga step, as it does to an
// autocommit write.
func (j *job) CommitOp() (engine.Op, error) {
	op := engine.Op{Kind: engine.OpCommit}
	if run, ok := j.owner.(*SagaRun); ok && j.runner.Host.Settings().LockTimeout != 0 {
		if _, isStep := run.call.Running(); isStep {
			op.IfLocked = engine.TimeOut
		}
	}
	if err := j.runner.catalog.Commit(j.sqlTxn); err != nil {
		return op, err
	}
	// If the job is cancelled or its service is killed, the catalog must ask for the outcome.
	j.runner.catalog.End(j.sqlTxn, catalog.Undecided)
	return op, nil
}

// Retry implements retry.Client by asking the program.
func (j *job) Retry(stage retry.Stage, err error) bool {
	next := once.Over
	j.ticket = nil
	if err != errNoWrites {
		if stage == retry.Committing {
			j.sqlTxn.CommitTS = j.loop.Commit.CommitTS
			j.runner.catalog.End(j.sqlTxn, catalog.OutcomeOf(err, &j.loop.Commit, false))
			err = j.recordCommit(err)
		}
		if once.Unknown(err) {
			j.unanswered = append(j.unanswered, j.txn)
		}
		j.err, next = err, j.program.Ended(err)
		j.lock.update(j.runner.cluster, err)
	}
	switch r := j.runner; next {
	case once.Over:
		r.jobs.remove(j)
		if j.owner != nil {
			j.owner.jobDone()
		}
	case once.Again:
		r.jobs.resetFailures(j)
		if !once.IsConflict(err) { // the next transaction is no retry
			j.firstTxn = 0
		}
		j.isQueued = j.isExpiry && once.IsConflict(err) && j != r.expiring
		if j.isQueued {
			r.jobs.queued.add(j)
		}
	case once.Retry:
		r.liveNodes = len(r.store.LiveNodes())
		r.jobs.addFailure(j)
		if j.isExpiry {
			j.changeCoordinator()
		}
		j.maybeBackOff()
	}
	return j.mayContinue()
}

// maybeBackOff delays the next attempt after repeated failures. The backoff doubles, so a node that
// stays down costs almost nothing; a repair or the release of a lock ends the backoff early.
func (j *job) maybeBackOff() {
	now, shortest := j.runner.store.Now(), j.runner.Host.Settings().Inquiry
	delay := min(max(now-j.began, int64(shortest)), int64(lang.MaxTime))
	isImmediate := j.failures < immediateAttempts
	if left, _ := j.timeLeft(); left > 0 {
		timeout := j.program.(*saga.Call).Known.Timeout
		delay = min(delay, max(int64(timeout/backoffsPerTimeout), 1))
		// The user must get the prompt back before the deadline, to be able to end the outage.
		isImmediate = isImmediate && now-j.attemptAt < int64(left)
	}
	if j.isExpiry && j.failures < fastExpiryAttempts && j.runner.areAllNodesUp() {
		delay = int64(shortest)
	}
	if !isImmediate {
		j.retryAt = now + delay
		j.runner.jobs.backoffs.addAt(j, j.retryAt)
		j.runner.lockWaits.add(j)
	}
}

// recordCommit takes the error of a COMMIT, and returns nil if the transaction did commit.
func (j *job) recordCommit(err error) error {
	if errs.BrokeInvariant(err) {
		j.violation, err = err, nil
	}
	j.commit = (engine.CommitInfo{})
	if err == nil {
		j.commit = j.loop.Commit
	} else if !once.Unknown(err) && j.loop.Commit.WrittenOn() != nil {
		j.partialCommit = j.txn.ID()
	}
	if err == nil || once.Unknown(err) {
		j.commits = append(j.commits, j.txn.ID())
	}
	return err
}

// wroteNothing reports whether the latest attempt found the work already done.
func (j *job) wroteNothing() bool { return j.loop.Err == errNoWrites }

// isRunnable reports whether events alone will advance the job: it is neither blocked by another
// transaction nor backing off.
func (j *job) isRunnable() bool {
	if j.ticket == nil {
		return j.retryAt == 0 && !j.done
	}
	on, waits := j.ticket.Waits()
	return !waits || stmt.IsPaused(on)
}

// cancelAttempt rolls back the current attempt. Its error is that of Ticket.Cancel.
func (j *job) cancelAttempt() error {
	if j.ticket == nil {
		return nil
	}
	j.cancelling = true // Cancel may run events, and with them a turn
	err := j.ticket.Cancel()
	j.cancelling = false
	j.runner.jobs.markReady(j)
	if err == nil || once.Unknown(err) {
		j.ticket = nil
	}
	return err
}

// lastCommit returns the last transaction that has committed or may have, or 0.
func (j *job) lastCommit() uint64 {
	if len(j.commits) == 0 {
		return 0
	}
	return j.commits[len(j.commits)-1]
}

// notePartialCommit warns in r that the job's key no longer says which of its writes have taken effect.
func (j *job) notePartialCommit(r *result.Result) {
	if j.partialCommit != 0 {
		r.Notes = append(r.Notes, phrase.Txn(j.partialCommit)+" is a partial commit, so "+
			lang.Quote(j.program.Key())+" may not match the data")
	}
}

// fillCommit describes in r how the job's writes committed.
func (j *job) fillCommit(r *result.Result) *result.Error {
	r.Txn, r.HasAuto, r.Auto = phrase.Txn(j.lastCommit()), true, j.commit
	if j.wroteNothing() && j.partialCommit == 0 {
		r.Told = append(r.Told, fmt.Sprintf("%s got no reply, but %s shows that it committed",
			r.Txn, lang.Quote(j.program.Key())))
	}
	if j.violation == nil {
		return nil
	}
	stmt.FillCommit(r, &engine.Result{Commit: j.commit}, nil)
	return errs.From(j.violation)
}
