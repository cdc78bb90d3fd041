// Package background holds the work that continues between statements: the statements that AFTER
// has scheduled (Timers), and the transactions of sagas and services (Runner).
//
// Nothing here runs an event or has a goroutine. The sessions call the Runner between two events of
// the cluster; it collects the results that have arrived and submits the next operations. All state
// is plain data, so BACK and the model checker can snapshot it.
package background

import (
	"fmt"

	"conclave/engine"
	"conclave/repl/diagnosis"
	"conclave/repl/internal/service"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/repl/lang/trait"
	"conclave/repl/lang/warning"
	"conclave/repl/result"
	"conclave/repl/retry"
	"conclave/repl/saga"
	"conclave/repl/session/internal/backend"
	"conclave/repl/session/internal/keyguard"
	"conclave/repl/session/internal/settings"
	"conclave/repl/session/internal/stmt"
	"conclave/sql/catalog"
	"conclave/util/text/phrase"
)

// Host is what a Runner needs from the sessions.
type Host interface {
	// BeginJobTxn begins a transaction for c that reads key first. note is not empty if a node other
	// than c's home coordinates it. cause is the transaction to whose change it reacts, or 0. retryOf
	// is engine.TxnOptions.RetryOf.
	BeginJobTxn(c *stmt.Client, key string, cause, retryOf uint64) (_ backend.Txn, note string, err error)
	// KeyGuard returns the guard of a job's writes in txn.
	KeyGuard(txn backend.Txn) keyguard.Guard
	// Settle runs events until no foreground work remains and k, if not nil, is done or blocked.
	Settle(k backend.Ticket) bool
	// Listen has l called during the event that ends the operation of k. On a real database it does
	// nothing.
	Listen(k backend.Ticket, l interface{ OnDone() })
	// SetAlarm schedules the next turn, after the Runner's work has changed.
	SetAlarm()
	// IsIdle reports whether all work that was started has finished or is blocked.
	IsIdle() bool
	// Settings returns the settings, with the timeouts that the cluster really uses.
	Settings() settings.Settings
	// Format returns the format of saved runs whose rules apply.
	Format() saveformat.Number
	// Session returns the named session, or nil, and whether it has a blocked statement.
	Session(name string) (c *stmt.Client, isWaiting bool)
	// AddSession returns the named session, creating it if necessary.
	AddSession(name string) *stmt.Client
	// Explainer returns the state from which WHY is explained.
	Explainer() *diagnosis.World
	// SagaReturned is called when a saga statement has its result.
	SagaReturned(run *SagaRun)
	// Report queues a result of a service. fill completes it and returns its error.
	Report(service string, st lang.Stmt, at stmt.Place, fill func(*result.Result) *result.Error)
	// Lease keeps the transaction of a killed service open until the keepalive expires.
	Lease(service string, txn backend.Txn)
}

// Runner runs the sagas and services of one cluster.
type Runner struct {
	Host Host

	store   backend.Store
	cluster *engine.Cluster // nil on a real database
	catalog *catalog.Catalog

	jobs      jobSet
	lockWaits lockWaits
	ending    engine.Completion // result buffer for the operations of jobs
	repaired  bool              // a node may be reachable again, so backoffs should end
	liveNodes int               // the number of live nodes at the last check

	sagas     map[string]saga.Record // the latest record that a client has seen, by saga name
	actions   map[string]stepActions // by saga name
	endings   map[string]sagaEnding  // by saga name
	deadlines deadlines
	frozenAt  int64                     // the time of FreezeDeadlines, or engine.Never
	expiring  *job                      // the expiry that was started or continued last, or nil
	consumers []*consumer               // sorted by name
	unstored  map[string]unstoredOffset // by service name
	// stored has the services whose offsets were stored when they could last be read. A node that is down hides them.
	stored    map[string]bool
	retention retention
	chains    service.Chains
	notes     []string          // for the current statement
	warnings  []warning.Warning // for the current statement

	// violation and violatingSaga are the results of the next TakeViolation.
	violation     error
	violatingSaga string
}

// NewRunner returns an idle Runner. The caller must set Host.
func NewRunner(store backend.Store, cluster *engine.Cluster, catalog *catalog.Catalog) *Runner {
	return &Runner{
		store: store, cluster: cluster, catalog: catalog, frozenAt: engine.Never,
		sagas: map[string]saga.Record{}, endings: map[string]sagaEnding{},
		actions: map[string]stepActions{}, unstored: map[string]unstoredOffset{}, stored: map[string]bool{},
	}
}

// IsActive reports whether some job, service or deadline needs a turn after every event.
func (r *Runner) IsActive() bool {
	return !r.jobs.isEmpty() || len(r.consumers)+len(r.deadlines.unwritten) > 0
}

// HasWorkInFlight reports whether further events or a timeout will advance some job.
func (r *Runner) HasWorkInFlight() bool {
	return r.jobs.hasRunnable() || r.jobs.nextDetach() != engine.Never
}

// NextDue returns the virtual time of the next deadline or end of a backoff.
func (r *Runner) NextDue() int64 {
	at := min(r.nextExpiry(), r.jobs.nextDetach())
	if backoff, found := r.jobs.backoffs.first(isCurrentBackoff); found {
		at = min(at, backoff.at)
	}
	return at
}

// Advance continues every job that can continue, times out overdue saga statements, and expires
// sagas.
func (r *Runner) Advance() {
	r.endBackoffs()
	if r.cluster == nil { // a real database calls no listener
		for _, j := range r.jobs.all() {
			r.jobs.markReady(j)
		}
	}
	r.jobs.advanceReady()
	r.lockWaits.retryReleased()
	r.interruptAtDeadline()
	r.timeOutSagas()
	r.rescheduleWritten()
	r.runExpiries()
}

// Observe must be called before each statement. One that may make a node reachable again ends the
// backoffs of all jobs.
func (r *Runner) Observe(st lang.Stmt) {
	if len(r.unstored) > 0 {
		r.forgetReplacedOffsets()
	}
	if len(r.stored) > 0 && !lang.RowOf(st).Does.Has(trait.Begins|trait.Transactional|trait.Ends) {
		r.forgetDeletedOffsets()
	}
	if r.jobs.isEmpty() || r.repaired {
		return
	}
	_, repartitions := st.(lang.Partition)
	traits := lang.RowOf(st).Does
	r.repaired = repartitions ||
		traits.Has(trait.AdminOp|trait.ChangesDisk) && !traits.Has(trait.Inspects)
}

// endBackoffs ends the backoffs that have expired, or all of them after a repair.
func (r *Runner) endBackoffs() {
	if r.jobs.numFailing == 0 {
		r.repaired = false
		return
	}
	live, now := len(r.store.LiveNodes()), r.store.Now()
	r.repaired, r.liveNodes = r.repaired || live > r.liveNodes, live
	retryAll := r.cluster == nil || r.repaired && r.cluster.IsQuiescent()
	ended := r.jobs.backoffs.takeDue(now, isCurrentBackoff)
	if retryAll {
		ended = r.jobs.all()
	}
	for _, j := range ended {
		if retryAll {
			j.failures = min(j.failures, 1)
		}
		j.retryAt = 0
		r.jobs.markReady(j)
	}
	r.repaired = r.repaired && !retryAll
}

// HasNotes reports whether a saga has finished in the background since the last TakeNotes.
func (r *Runner) HasNotes() bool { return r.notes != nil }

// TakeNotes returns the notes for the current statement: the sagas that have finished in the
// background, and the services that have become blocked.
func (r *Runner) TakeNotes() []string {
	notes := r.notes
	r.notes = nil
	for _, c := range r.consumers {
		if c.isBlocked() && !c.wasBlocked {
			notes = append(notes, c.Name+" waits")
		}
		c.wasBlocked = c.isBlocked()
	}
	return notes
}

// Stop discards all jobs and services at the end of a run, and returns notes on unfinished work.
func (r *Runner) Stop() (notes []string) {
	for _, v := range r.sagaViews() {
		if !v.State.Over() {
			notes = append(notes, fmt.Sprintf("saga %s of %s is left %s, with %s done",
				lang.Quote(v.Name), v.Owner, v.State, phrase.Count(v.Standing, "step")))
		}
		if r.expiryOf(v) == expiryOverdue {
			notes = append(notes, "its expiry is not recorded, so after a restart its period starts anew")
		}
	}
	for _, v := range r.Services() {
		if v.Doing != "" {
			notes = append(notes, v.Name+" had not finished its reaction to "+v.Doing)
		}
	}
	for _, j := range r.jobs.all() {
		r.jobs.remove(j)
	}
	for _, c := range r.consumers {
		if c.needsOffset && r.hasDataFolder() {
			notes = append(notes, c.Name+" has not started, because it could not read or store its offset in "+
				lang.Quote(c.Key()))
		}
	}
	r.consumers = nil
	r.deadlines.pending, r.deadlines.unwritten = nil, nil
	return notes
}

// Fingerprint returns a text that differs between states that would continue differently, and the
// transactions of the jobs in flight.
func (r *Runner) Fingerprint() (text string, txns []uint64) {
	for _, j := range r.jobs.all() {
		isReading := j.loop.Stage == retry.Working && !j.hasRead
		text += fmt.Sprintln(j.program.Key(), j.client.Name, j.program.State(), j.loop.Stage, isReading,
			j.record != "", j.wroteNothing(), len(j.writes), j.failures, j.retryAt != 0, j.lock.key,
			j.isQueued, j.wasInterrupted, j.client.Home)
		if j.ticket != nil {
			txns = append(txns, j.txn.ID())
		}
	}
	for _, c := range r.consumers {
		text += fmt.Sprintln(c.Name, c.Position, c.stopped, c.needsOffset)
	}
	if len(r.unstored) > 0 {
		text += fmt.Sprintln(r.unstored) // fmt sorts the keys
	}
	for _, d := range r.deadlines.pending {
		text += fmt.Sprintln(d.name, d.turn, d.at <= r.now())
	}
	for _, d := range r.deadlines.unwritten {
		text += fmt.Sprintln(d.name, d.turn)
	}
	return text, txns
}

// TakeViolation returns the first violation of an invariant by a compensation that no statement waited for,
// and the name of its saga. err is nil if there has been none since the last call.
func (r *Runner) TakeViolation() (saga string, err error) {
	err = r.violation
	r.violation = nil
	return r.violatingSaga, err
}
