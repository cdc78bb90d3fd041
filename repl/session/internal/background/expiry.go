package background

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/once"
	"conclave/repl/result"
	"conclave/repl/retry"
	"conclave/repl/saga"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
)

// This file runs the sagas that have a TIMEOUT (rules J7 and J8 in docs/reference/sagas.md). An
// expiry is a job without a session that compensates a saga at its deadline.

// sagaEnv adapts a Runner to the interface through which package saga learns of time and deadlines.
type sagaEnv struct{ r *Runner }

func (e sagaEnv) Now() time.Duration             { return e.r.now() }
func (e sagaEnv) Latest(name string) saga.Record { return e.r.latestRecord(name) }

func (e sagaEnv) Deadline(name string, record saga.Record) time.Duration {
	return e.r.deadlines.effective(name, record)
}

func (e sagaEnv) ResetDeadline(name string, turn int) {
	stored, _ := saga.Parse(e.r.newest(saga.Key(name)))
	if stored.Turn < turn { // otherwise another client has won that turn
		e.r.deadlines.reset(name, turn)
	}
}

func (e sagaEnv) ScheduleExpiry(name string, record saga.Record) {
	e.r.deadlines.add(deadlineOf(name, record))
}

// now returns the time with which deadlines are compared.
func (r *Runner) now() time.Duration {
	return time.Duration(min(r.store.Now(), r.frozenAt))
}

// FreezeDeadlines stops the time for sagas, so that only STEP SAGA makes a deadline pass.
func (r *Runner) FreezeDeadlines() { r.frozenAt = r.store.Now() }

// isExpiring reports whether an expiry is making progress. Sagas often compensate on the same keys,
// so expiries run one at a time. One that is blocked or failing does not hold up the others.
func (r *Runner) isExpiring() bool {
	j := r.expiring
	return j != nil && !j.done && j.failures == 0 && j.isRunnable()
}

// nextExpiry returns the virtual time at which the next expiry can start.
func (r *Runner) nextExpiry() int64 {
	pending := r.deadlines.pending
	if len(pending) == 0 || int64(pending[0].at) > r.frozenAt || r.isExpiring() {
		return engine.Never
	}
	// A DO or SAGA END in flight gets its result first, since the expiry would only conflict with it.
	isInFlight := func(j *job) bool { return j.isOverdue() && j.isRunnable() }
	if slices.ContainsFunc(r.jobs.byKey[saga.Key(pending[0].name)], isInFlight) {
		return engine.Never
	}
	return int64(pending[0].at)
}

// rescheduleWritten repeats each expiry that ran too early to see its record, once that exists.
func (r *Runner) rescheduleWritten() {
	r.deadlines.unwritten = slices.DeleteFunc(r.deadlines.unwritten, func(d deadline) bool {
		record, _ := saga.Parse(r.newest(saga.Key(d.name)))
		if record.Turn < d.turn {
			return false
		}
		// The repeated expiry retries a stale snapshot by itself, so it never returns to this list.
		d.turn = 0
		d.isRepeat = true
		r.deadlines.add(d)
		return true
	})
}

// runExpiries continues the expiries that have lost a conflict, and starts those that are due.
func (r *Runner) runExpiries() {
	for !r.isExpiring() {
		if len(r.jobs.queued) > 0 {
			r.expiring = r.jobs.queued.removeFirst()
			r.expiring.isQueued = false
			r.expiring.advance()
			continue
		}
		if at := r.nextExpiry(); at == engine.Never || at > r.store.Now() {
			return
		}
		r.startExpiry(r.deadlines.pop())
	}
}

func (r *Runner) startExpiry(d deadline) {
	client := &stmt.Client{Name: d.owner}
	if owner, _ := r.Host.Session(d.owner); owner != nil {
		client.Home = owner.Home
	}
	run := &SagaRun{call: saga.Expire(sagaEnv{r}, d.name, d.isRepeat), returned: true, detached: true}
	run.deadline = d
	run.job = job{program: run.call, owner: run, client: client, isExpiry: true}
	r.expiring = &run.job
	r.start(&run.job)
}

// fastExpiryAttempts is the number of attempts before an expiry's backoff grows while all nodes are
// up. Messages are being lost then, and no RECOVER will end the backoff.
const fastExpiryAttempts = 16

func (r *Runner) areAllNodesUp() bool { return len(r.store.LiveNodes()) == len(r.store.NodeNames()) }

// changeCoordinator makes the next live node coordinate an expiry. The node of the saga's owner may
// be partitioned from the saga's keys.
func (j *job) changeCoordinator() {
	live := j.runner.store.LiveNodes()
	if len(live) > 0 {
		current := max(slices.Index(live, j.client.Home), 0)
		j.client.Home = live[(current+1)%len(live)]
	}
}

// retireDeadline drops the deadline of a saga that has ended. If the saga has expired, its owner
// learns that now, because a later use of the name overwrites the record.
func (r *Runner) retireDeadline(h *saga.Handle) {
	if h.Known.Timeout > 0 && h.Known.State.Over() {
		r.deadlines.remove(deadlineOf(h.Name, h.Known))
	}
	owner, _ := r.Host.Session(h.Known.Owner)
	if h.Known.Expired && owner != nil && owner.Saga != nil {
		_ = owner.Saga.CheckExpiry() // the owner's next statement returns the error
	}
}

// timeLeft returns the time until the deadline of a DO or SAGA END, and whether the job has one.
func (j *job) timeLeft() (time.Duration, bool) {
	if call, ok := j.program.(*saga.Call); ok {
		return call.TimeLeft()
	}
	return 0, false
}

// isOverdue reports whether the job is a DO or SAGA END whose deadline has passed.
func (j *job) isOverdue() bool {
	left, hasDeadline := j.timeLeft()
	return hasDeadline && left <= 0
}

// TimeLeft returns the time until the deadline of the statement's saga, or 0.
func (run *SagaRun) TimeLeft() time.Duration {
	left, _ := run.job.timeLeft()
	return max(left, 0)
}

// errDeadline is the outcome of an attempt that was waiting at the deadline.
var errDeadline = view.Errorf(engine.ErrUnavailable, "the deadline of the saga has passed.")

// interruptAtDeadline ends the wait of each DO and SAGA END whose deadline has passed. Its
// transaction may hold locks that the expiry needs.
func (r *Runner) interruptAtDeadline() {
	for _, j := range r.jobs.deadlines.takeDue(int64(r.now()), isCurrentDeadline) {
		r.jobs.overdue.add(j)
	}
	r.jobs.overdue = slices.DeleteFunc(r.jobs.overdue, func(j *job) bool {
		return j.done || j.wasInterrupted || !j.isOverdue()
	})
	var overdue []*SagaRun
	for _, j := range r.jobs.overdue {
		if !j.cancelling && !j.isRunnable() {
			j.wasInterrupted = true
			overdue = append(overdue, j.owner.(*SagaRun))
		}
	}
	for _, run := range overdue {
		j := &run.job
		j.retryAt = 0
		// A saga with a pivot does not expire (J4), so its statement only gets a last attempt.
		if run.call.Known.Pivot() == 0 {
			if err := j.cancelAttempt(); err == nil || once.Unknown(err) {
				j.Retry(retry.Working, cmp.Or(err, error(errDeadline)))
			}
		}
		j.advance()
	}
}

// outageWait returns what a DO or SAGA END waits for between two attempts, and whether that is the
// end of an outage.
func (j *job) outageWait() (engine.Wait, bool) {
	if _, hasDeadline := j.timeLeft(); !hasDeadline || !errors.Is(j.err, engine.ErrUnavailable) {
		return engine.Wait{}, false
	}
	on := engine.Wait{Reason: view.WaitRetry}
	var cause *engine.Error
	if errors.As(j.err, &cause) && !slices.Contains(j.runner.store.LiveNodes(), cause.Node) {
		on.DownNode = cause.Node
	}
	return on, true
}

// StepSaga runs STEP SAGA, which moves the deadline of a saga to the present.
func (r *Runner) StepSaga(x *stmt.Call, st lang.StepSaga) *result.Error {
	name := lang.Quote(st.Name)
	if _, isKnown := r.sagas[st.Name]; !isKnown {
		return errs.New(errcode.NoTxn, "there is no saga %s.", name).Advise("SAGAS lists them.")
	}
	text := "saga " + name + " has no pending deadline"
	for _, d := range slices.Clone(r.deadlines.pending) {
		if d.name == st.Name {
			r.deadlines.move(d, min(d.at, r.now()))
			text = "saga " + name + " has reached its deadline"
		}
	}
	for _, j := range r.jobs.byKey[saga.Key(st.Name)] {
		r.jobs.reindex(j)
	}
	x.Tell(text)
	r.Host.SetAlarm()
	return nil
}
