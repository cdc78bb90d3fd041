package engine

import (
	"time"

	"conclave/engine/internal/base"
	"conclave/engine/internal/scheduler"
	"conclave/engine/tooling"
)

// Settle runs the events that submitted operations have caused, as the REPL does after each
// statement. These are called foreground events, in contrast to background ones such as Raft
// heartbeats. Settle returns when none is pending and ticket, if not nil, is done or blocked by
// another transaction. It advances time to the next timer when necessary.
//
// With SetAuto(false), or at a breakpoint, it runs no events, and the ticket waits for Step or Run.
// It returns false if Interrupt stopped it early.
//
// Settle, Await and Run(0) also return when the cluster has stalled, as it does if a range holds
// elections for ever: after both a million events and twice the longest timeout have passed without
// progress. The pending events then move to the background. That limit does not apply before an
// Alarm's time.
func (c *Cluster) Settle(ticket *Ticket) bool {
	defer lockToRun(c).Unlock()
	if ticket == nil {
		return schedOf(c).Settle(nil) != scheduler.Interrupted
	}
	// RECOVER, HEAL, LEAD and MOVE have no transaction. Some end only when no sync is pending, which
	// a busy server would never let happen.
	if stateOf(c).dir != nil && ticketOf(ticket).Txn() == nil {
		worldOf(c).BeginInline()
		defer worldOf(c).EndInline()
	}
	return schedOf(c).Settle(ticketOf(ticket)) != scheduler.Interrupted
}

// Await runs events until ticket is done, or until a virtual minute passes without a new log
// record. Like Run, RunFor and Advance, it returns false if Interrupt stopped it early.
func (c *Cluster) Await(ticket *Ticket) bool {
	defer lockToRun(c).Unlock()
	return schedOf(c).Await(ticketOf(ticket))
}

// SetAuto implements the AUTO statement. If auto is false, the events that statements cause run
// only in Step and Run.
func (c *Cluster) SetAuto(auto bool) {
	defer lock(c).Unlock()
	schedOf(c).Manual = !auto
	schedOf(c).Settle(nil)
}

// Auto reports whether AUTO is ON.
func (c *Cluster) Auto() bool {
	defer lock(c).Unlock()
	return !schedOf(c).Manual
}

// Step runs the next n events: messages, syncs, and timers that are due. If no event is left and a
// statement is waiting for one, or LOGS has held the clock, time advances to the next timer.
func (c *Cluster) Step(n int) StepView {
	defer lockToRun(c).Unlock()
	if worldOf(c).IsClockHeld {
		return c.stepOrAdvance(n)
	}
	return schedOf(c).Step(n)
}

// StepOrAdvance is like Step(1), but advances time to the next timer even if no statement is
// waiting.
func (c *Cluster) StepOrAdvance() StepView {
	defer lockToRun(c).Unlock()
	return c.stepOrAdvance(1)
}

func (c *Cluster) stepOrAdvance(n int) StepView {
	saved := schedOf(c).WaitsForEvents
	defer func() { schedOf(c).WaitsForEvents = saved }()
	// Step advances time only for a waiting statement, so pretend that there is one.
	schedOf(c).WaitsForEvents = func() bool { return true }
	return schedOf(c).Step(n)
}

// Run resumes the cluster, also from a breakpoint. It runs until every statement that was waiting
// for Step has ended or is blocked, and the events that they caused have run. If d is positive, it
// runs for that much virtual time. A breakpoint pauses it again.
func (c *Cluster) Run(d time.Duration) bool {
	if d <= 0 {
		d = time.Duration(base.Forever)
	}
	return c.RunFor(d)
}

// RunFor is like Run for the duration d. If d is 0, it runs only the events that are due now.
func (c *Cluster) RunFor(d time.Duration) bool {
	defer lockToRun(c).Unlock()
	return schedOf(c).Run(base.Time(d))
}

// Advance advances virtual time by d, and fires every timer that becomes due.
func (c *Cluster) Advance(d time.Duration) bool {
	defer lockToRun(c).Unlock()
	return schedOf(c).Advance(base.Time(d))
}

// IsQuiescent reports whether no foreground event is pending, that is, whether everything that
// statements have caused has finished.
func (c *Cluster) IsQuiescent() bool {
	defer lock(c).Unlock()
	return schedOf(c).IsQuiescent()
}

// Paused reports whether the cluster is paused at a breakpoint.
func (c *Cluster) Paused() bool {
	defer lock(c).Unlock()
	return schedOf(c).Paused
}

// Now returns the virtual time in nanoseconds since the cluster started.
func (c *Cluster) Now() int64 {
	defer lock(c).Unlock()
	return int64(worldOf(c).Sim.Now())
}

// EventCount returns the number of events run since the cluster started. It identifies the place at
// which Interrupt stopped a run.
func (c *Cluster) EventCount() uint64 {
	defer lock(c).Unlock()
	return schedOf(c).EventCount
}

// StopAt makes later runs stop when EventCount reaches each of counts, once for each. It replays
// earlier interrupts deterministically.
func (c *Cluster) StopAt(counts ...uint64) {
	defer lock(c).Unlock()
	schedOf(c).StopAt = counts
}

// Interrupt makes a running Settle, Await, Run or Advance stop within a bounded number of events.
// A blocking method, such as Txn.Commit, still finishes its operation, but does not wait for a
// cluster that makes no progress afterwards.
//
// Interrupt is the only method that does not take the mutex, so it may be called while a statement
// runs.
func (c *Cluster) Interrupt() { stateOf(c).mu.Interrupt() }

// Alarm lets a client act at a virtual time, between two events, whichever caller advances the
// time.
type Alarm struct {
	// Listener is called by the goroutine that runs the events. It may submit operations, inject
	// faults, inspect the cluster and set the next alarm. It must not call blocking methods,
	// because Settle runs no events during the call. due is true if the time At has been reached,
	// and false for the additional calls that Always requests.
	Listener interface{ Ring(due bool) }
	At       int64 // it fires once, after all events up to this time; see Never
	Always   bool  // it also fires after every event
	Busy     bool  // the listener has pending work, so Settle and Run advance time for it
}

// Never is a virtual time after every event.
const Never = int64(base.Forever)

// SetAlarm replaces the alarm. The zero Alarm removes it. A cluster with an alarm must be used by a
// single goroutine.
func (c *Cluster) SetAlarm(a Alarm) {
	defer lock(c).Unlock()
	schedOf(c).Alarm = scheduler.Alarm{
		Listener: a.Listener, At: base.Time(a.At), Always: a.Always, Busy: a.Busy,
		Mutex: &stateOf(c).mu,
	}
}

// FireAlarm fires the alarm now, if one is set.
func (c *Cluster) FireAlarm() {
	defer lock(c).Unlock()
	if schedOf(c).Alarm.Listener != nil && !schedOf(c).InAlarm {
		schedOf(c).Ring(true)
	}
}

// AdvanceIfIdle is Cluster.Advance if no event, timer or alarm is due within d, and Finished has
// nothing to report. Otherwise it does nothing, and returns false.
func (t Tooling) AdvanceIfIdle(d time.Duration) bool {
	c := t.cluster
	defer lock(c).Unlock()
	return !clientsOf(c).HasFinished() && schedOf(c).AdvanceIfIdle(base.Time(d))
}

// SettleAll is Cluster.Settle without a ticket. It returns the virtual time that has passed.
func (t Tooling) SettleAll() (elapsed int64) {
	c := t.cluster
	defer lockToRun(c).Unlock()
	before := clientsOf(c).Now()
	schedOf(c).Settle(nil)
	return int64(clientsOf(c).Now() - before)
}

// StepPoint implements STEP POINT.
func (t Tooling) StepPoint() StepView {
	defer lockToRun(t.cluster).Unlock()
	return schedOf(t.cluster).StepPoint()
}

// AtStop reports whether STEP POINT has stopped within an event.
func (t Tooling) AtStop() bool {
	defer lock(t.cluster).Unlock()
	return worldOf(t.cluster).AtStop()
}

// Pending describes the events and timers that are left.
func (t Tooling) Pending() tooling.Pending {
	defer lock(t.cluster).Unlock()
	return worldOf(t.cluster).Pending()
}
