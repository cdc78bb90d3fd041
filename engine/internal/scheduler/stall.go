package scheduler

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/txn"
)

// A range whose replies take longer than its election timeout holds elections for ever, and its
// events never end. A wait that has no time limit therefore gives up when the cluster has stalled:
// when both World.StallEvents and twice the longest timeout have passed without progress (rule U3
// in protocol.md). The pending events then move to the background.
//
// Progress is what World.Progress counts, and a client's next step. A wait looks for it only when
// it polls for an interrupt, so short waits pay nothing.

// progressWatch is the state of the cluster at the last poll of a wait that has seen progress.
type progressWatch struct {
	// advancesTime is set by Await and Run, whose callers have asked for timeouts to pass.
	advancesTime bool

	isStarted bool
	progress  uint64
	records   int64
	events    uint64
	time      base.Time
	// nextSeq is the sequence number of the first event or timer that was scheduled afterwards.
	nextSeq uint64
	// oldDeadline is when the last of the earlier events and timers is due. It can be later than the
	// present delays and settings suggest. It is 0 until half of World.StallEvents have passed.
	oldDeadline base.Time
}

// BlockingOperation is an Operation whose caller may be unable to return without its result.
type BlockingOperation interface {
	// IsBlocking reports whether that is so. An interrupt then ends only the wait for the events
	// that follow the operation.
	IsBlocking() bool
	// HasContextEnded reports whether the caller no longer wants the result.
	HasContextEnded() bool
}

// Agenda is a Listener that tells a wait what is still to come. Any other Listener counts as a
// scheduled statement until its alarm rings. The methods are called with the cluster's mutex held.
type Agenda interface {
	// HasScheduledStatement reports whether a statement is due later. It may repair the cluster.
	HasScheduledStatement() bool
	// LongestTimeout returns the longest of the listener's timeouts that are running, or 0.
	LongestTimeout() int64
}

// hasStalled reports whether a wait must give up before its n-th event. op may be nil.
func (s *Scheduler) hasStalled(n uint, watch *progressWatch, op Operation) bool {
	return n%interruptEvery == 0 && s.checkProgress(watch, op)
}

func (s *Scheduler) checkProgress(watch *progressWatch, op Operation) (hasStalled bool) {
	w := s.World
	progress := w.Progress() + s.clientSteps
	if !watch.isStarted || progress != watch.progress {
		s.restartWatch(watch, progress)
		return false
	}
	// Inquiry is longer than any round trip of a healthy cluster.
	isOverdue := w.Sim.Now()-watch.time >= w.Shared.Settings.Inquiry
	if s.isAbandoned(op) {
		return isOverdue
	}
	awaitsResult := watch.advancesTime || (op != nil && op.IsRunnable())
	// With short timers, virtual hours can take real hours, and a server must be able to stop.
	if !awaitsResult && s.EventCount-watch.events >= w.StallEvents() && w.IsClientInterrupted() {
		return true
	}
	if s.hasScheduledStatement() {
		s.restartWatch(watch, progress)
		return false
	}
	// Any statement can bring the elections of a stalled range back to the foreground, for example
	// by sharing a sync with them. It need not prove again that they are endless.
	hasNewElections := w.Counters.Records != watch.records
	if s.StalledAt != 0 && hasNewElections && !awaitsResult {
		return isOverdue
	}
	return s.isPastLimit(watch)
}

// isPastLimit reports whether enough events and enough time have passed without progress.
func (s *Scheduler) isPastLimit(watch *progressWatch) bool {
	w := s.World
	now, numEvents := w.Sim.Now(), s.EventCount-watch.events
	// The search takes time, so it is left until a stall is likely.
	if watch.oldDeadline == 0 && numEvents >= w.StallEvents()/2 {
		watch.oldDeadline = max(watch.time, w.Sim.LastDeadlineBefore(watch.nextSeq))
	}
	if numEvents < w.StallEvents() {
		return false
	}
	timeout := s.longestTimeout()
	return (now-watch.time)/2 >= timeout && now-watch.oldDeadline >= timeout
}

func (s *Scheduler) restartWatch(watch *progressWatch, progress uint64) {
	w := s.World
	watch.isStarted = true
	watch.progress = progress
	watch.records = w.Counters.Records
	watch.events = s.EventCount
	watch.time = w.Sim.Now()
	watch.nextSeq = w.Sim.NextSeq()
	watch.oldDeadline = 0
}

// isAbandoned reports whether the blocking caller of op has been told to stop waiting.
func (s *Scheduler) isAbandoned(op Operation) bool {
	caller := blockingCaller(op)
	return caller != nil && (caller.HasContextEnded() || (!op.IsRunnable() && s.Interrupted()))
}

// blockingCaller returns op if a blocking method waits for it, and otherwise nil.
func blockingCaller(op Operation) BlockingOperation {
	if caller, ok := op.(BlockingOperation); ok && caller.IsBlocking() {
		return caller
	}
	return nil
}

func (s *Scheduler) hasScheduledStatement() bool {
	if agenda, ok := s.Alarm.Listener.(Agenda); ok {
		return agenda.HasScheduledStatement()
	}
	return s.Alarm.Listener != nil && s.Alarm.At != base.Forever
}

// delaysPerTimeout is how many messages in a row may cross the slowest link without progress.
const delaysPerTimeout = 15

// longestTimeout returns the longest virtual time after which something that is waiting now can
// still make progress.
func (s *Scheduler) longestTimeout() base.Time {
	w := s.World
	settings := w.Shared.Settings
	longest := max(s.idleTimeout(), settings.VoteTimeout, settings.Inquiry, settings.LockLease,
		settings.LockTimeout, settings.LockTTL, settings.MaxOffset)
	if s.WaitsForEvents() { // new terms restart the timeout of a request (rule Q9)
		longest = max(longest, times(txn.MaxTerms+1, settings.VoteTimeout))
	}
	for _, n := range w.Members() {
		longest = max(longest, w.LongestElection(n.ID))
	}
	for _, link := range w.Sim.LinkFaults() {
		longest = max(longest, times(delaysPerTimeout, link.Delay))
	}
	if agenda, ok := s.Alarm.Listener.(Agenda); ok {
		longest = max(longest, base.Time(agenda.LongestTimeout()))
	}
	return longest
}

// times returns factor * d, or about base.Forever if that would overflow.
func times(factor, d base.Time) base.Time { return factor * min(d, base.Forever/factor) }

// giveUp ends a wait that has stalled. The events that are left run with later statements, or when
// time advances. op may be nil.
func (s *Scheduler) giveUp(op Operation) {
	s.StalledAt = s.EventCount
	s.World.MoveToBackground()
	s.expireInquiries()
	s.RunDeferred()
	s.suspend(op)
}
