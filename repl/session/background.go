package session

import (
	"slices"
	"time"

	"conclave/engine"
	"conclave/repl/internal/service"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/background"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/stmt"
)

// Background work (AFTER, keepalives, sagas, services) runs while a statement advances virtual
// time. The cluster's alarm gives it a turn between two events. A turn only submits operations and
// collects results; events are run by the current statement, and then by finishBackground.

// turnState is what the current statement shares with the background turns.
type turnState struct {
	alarmSet    bool       // some background work needs turns
	interrupted bool       // the user interrupted the current statement
	active      *callState // the current statement, or nil
	unreported  []*wait    // started in a turn, and not yet reported as done or waiting
	ready       []*wait    // results not yet delivered, in order

	timers background.Timers
	leases leases
	jobs   *background.Runner
	// jobKeys maps each transaction of a job to the job's key. It is empty without KeepsWholeHistory.
	jobKeys owners
	// jobCauses maps each of those transactions to its Tooling.JobCause.
	jobCauses map[uint64]uint64

	published *service.Feed // the subscriber's feed
}

// runTurn runs a background turn now.
func (s *Sessions) runTurn() {
	if s.cluster == nil {
		(*host)(s).Ring(true)
		return
	}
	s.cluster.FireAlarm()
}

// nextTurn returns the virtual time at which background work is next due.
func (s *Sessions) nextTurn() int64 {
	return min(s.timers.NextDue((*host)(s)), s.leases.nextExpiry(s.active), s.jobs.NextDue())
}

// hasWorkInFlight reports whether further events or a timeout will complete some background work.
func (t *turnState) hasWorkInFlight() bool {
	return len(t.unreported) > 0 || t.jobs.HasWorkInFlight()
}

// setAlarm schedules the next turn.
func (s *Sessions) setAlarm() {
	a := engine.Alarm{At: s.nextTurn(), Busy: s.hasWorkInFlight()}
	// Always asks for a turn after every event, for work that depends on results and not on the
	// time.
	a.Always = s.ensureFeed() ||
		s.timers.HasDeferred() || len(s.unreported)+len(s.leases) > 0 || s.jobs.IsActive()
	s.alarmSet = a.Always || a.At != engine.Never
	if s.alarmSet {
		a.Listener = (*host)(s)
	}
	if s.cluster != nil {
		s.cluster.SetAlarm(a)
	}
}

// finishBackground runs after a statement. It starts the background work that is due, and runs
// events until all of that work has finished or is blocked.
func (s *Sessions) finishBackground(call *callState) {
	// Remember the armed crash points, to report those that the background work hits. Held means
	// that the cluster is stopped at a breakpoint.
	armed := s.admin.Triggers(call.after.Held)
	for more := s.alarmSet && !s.interrupted; more; {
		s.runTurn()
		more = s.settle(nil) && s.cluster != nil && s.nextTurn() <= s.store.Now()
		s.ready = s.takeResumed()
		s.reportWaiting()
		if s.interrupted {
			call.Note("interrupted: background work continues with the next statement")
		}
	}
	call.after = s.counters()
	s.admin.NoteTriggered(&call.Call, call.after.Held, armed)
	call.Note(s.jobs.TakeNotes()...)
	for _, w := range s.jobs.TakeWarnings() {
		call.Warn(w)
	}
}

// inTxnStatement reports whether the current statement uses a transaction.
func (t *turnState) inTxnStatement() bool {
	return t.active != nil && usesTxn(t.active.Result.Stmt)
}

// usesTxn reports whether a statement begins, uses or ends its session's transaction.
func usesTxn(st lang.Stmt) bool {
	_, rollback := st.(lang.Rollback)
	return rollback || needsUnblockedSession(st)
}

// newBackgroundCall returns the call for a statement started in a turn. It is not journaled,
// because replaying the statement that caused it starts it again.
func (s *Sessions) newBackgroundCall(c *client, st lang.Stmt, at Place, by result.By) *callState {
	call := &callState{client: c, entry: -1, before: s.counters(), generation: s.generation,
		emit: func(*Result) {}}
	call.Place = at
	call.Result = Result{
		File: at.File, Line: at.Line, Session: c.Name, Txn: c.TxnName(),
		Statement: s.canonical(st), Stmt: st, Names: s.names(), Status: OK, Time: -1, By: by,
	}
	return call
}

// finishBackgroundCall queues the result of a background call. If the call still needs events, it
// is reported later.
func (s *Sessions) finishBackgroundCall(call *callState, err *Error) {
	call.finish(s, err)
	if call.Result.Status != Waiting {
		s.violations.observe(call.client, &call.Result)
		s.ready = append(s.ready, &wait{client: call.client, entry: -1, result: call.Result})
		return
	}
	w := call.client.waits[len(call.client.waits)-1]
	w.unreported = true
	w.result.Notes = call.Result.Notes
	w.result.Warnings = call.Result.Warnings
	s.unreported = append(s.unreported, w)
}

// reportWaiting queues a Waiting result for each background call that is now blocked.
func (s *Sessions) reportWaiting() {
	s.unreported = slices.DeleteFunc(s.unreported, func(w *wait) bool {
		if s.waiting[w.ticket] != w {
			return true // it has finished
		}
		on, waits := w.ticket.Waits()
		// The call is not blocked, or events in flight may still unblock it.
		if !waits || !stmt.IsPaused(on) && !s.cluster.IsQuiescent() {
			return false
		}
		report := *w
		report.result.Status, report.result.WaitsFor = Waiting, &on
		report.result.Time = time.Duration(s.store.Now())
		s.ready = append(s.ready, &report)
		w.unreported = false
		w.result.Notes = nil
		w.result.Warnings = nil
		return true
	})
}

// endBackground stops all background work, and returns notes on what was unfinished.
func (s *Sessions) endBackground() []string {
	notes := append(s.timers.Stop(), s.jobs.Stop()...)
	s.unreported, s.leases = nil, nil
	s.setAlarm()
	return notes
}

// isReadOnly reports whether a statement runs no events. No background work may run after such a
// statement, because a replay skips it and would then miss that work.
func isReadOnly(st lang.Stmt) bool {
	return lang.ReplaysRun(st) || journal.TraitsOf(st).Has(journal.ReadOnly)
}
