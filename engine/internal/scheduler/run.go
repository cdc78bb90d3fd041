package scheduler

import (
	"conclave/engine/internal/base"
	"conclave/engine/view"
)

// idleTimeout returns how much virtual time Await lets pass without a new WAL record: one minute,
// or more if the latency is so high that a minute proves nothing.
func (s *Scheduler) idleTimeout() base.Time {
	return max(60*base.Second, 30*s.World.Shared.Settings.LatencyMax)
}

// Await runs events until op has finished, idleTimeout passes without a new WAL record, or the
// cluster has stalled. Like Run and Advance, it returns false if it was interrupted.
func (s *Scheduler) Await(op Operation) bool {
	s.World.BeginInline()
	defer s.World.EndInline()
	records, until := s.World.Counters.Records, s.World.Sim.Now()+s.idleTimeout()
	watch := progressWatch{advancesTime: true}
	for n := uint(1); !op.Ended() && !s.Paused; n++ {
		if s.shouldStop(n) {
			return false
		}
		if s.hasStalled(n, &watch, op) {
			s.giveUp(op)
			return true
		}
		if !s.FireNext(until) {
			s.World.Sim.Advance(until)
			break
		}
		s.RunDeferred()
		if total := s.World.Counters.Records; total != records {
			records, until = total, s.World.Sim.Now()+s.idleTimeout()
		}
	}
	return s.Settle(nil) != Interrupted
}

// FinishRollback runs events until op, whose transaction is being rolled back, has finished. It
// cannot be interrupted. It returns early if no event may run, or if the cluster has stalled.
func (s *Scheduler) FinishRollback(op Operation) {
	watch := progressWatch{advancesTime: true}
	for n := uint(1); !op.Ended() && !s.Manual && !s.Paused; n++ {
		if s.hasStalled(n, &watch, op) || !s.FireNext(base.Forever) {
			return
		}
		s.RunDeferred()
	}
}

// Step runs the next n events. If only timers are left and a statement is waiting, time advances to
// the next timer.
func (s *Scheduler) Step(n int) (v view.Step) {
	s.World.BeginInline()
	defer s.World.EndInline()
	// Whole stays true unless the run is interrupted. Lines records where the trace of each event
	// begins.
	v.Whole = true
	for v.Whole && v.Taken < n {
		lines := s.TraceLen()
		if !s.step() {
			break
		}
		v.Taken++
		if len(v.Lines) < maxStepLines {
			v.Lines = append(v.Lines, lines)
		}
		s.RunDeferred()
		v.Whole = !s.shouldStop(interruptEvery) // this argument polls after every event
	}
	v.Whole = s.Settle(nil) != Interrupted && v.Whole
	return v
}

// StepPoint is Step(1), but under AUTO OFF it ends at the event's next stop, if there is one.
func (s *Scheduler) StepPoint() view.Step {
	s.World.EnableStops(s.Manual)
	defer s.World.EnableStops(false)
	return s.Step(1)
}

// maxStepLines is the maximum number of events whose trace position a view.Step lists.
const maxStepLines = 1000

// step runs one event. The remainder of a paused event counts as one.
func (s *Scheduler) step() bool {
	switch {
	case s.World.Paused():
		s.resume()
		return true
	case !s.World.Sim.Idle(), s.World.HasPendingSyncs(), s.hasWaiters():
		if s.FireNext(base.Forever) {
			return true
		}
		if !s.World.HasPendingSyncs() {
			s.expireInquiries()
		}
	}
	return false
}

// resume continues a paused event to its end or to the next breakpoint.
func (s *Scheduler) resume() {
	s.World.Resume()
	s.AfterEvent()
}

// hasWaiters reports whether anything waits for events or timers to run: a RECOVER or HEAL, a LEAD
// or MOVE, the alarm's listener, or a statement.
func (s *Scheduler) hasWaiters() bool {
	return len(s.onResolved) > 0 || len(s.World.AdminOps()) > 0 || s.Alarm.Busy || s.WaitsForEvents()
}

// FinishPausedEvent finishes the event that a breakpoint has paused, if any, so that another event
// can be chosen. It returns ErrBusy if the event hits another breakpoint.
func (s *Scheduler) FinishPausedEvent() error {
	if s.World.Paused() {
		s.resume()
	}
	if s.World.Paused() {
		return view.Errorf(view.ErrBusy, "the current event has stopped at another breakpoint.")
	}
	return nil
}

// StepWith is Step for a chosen event: fire runs the event, and reports whether it exists. A paused
// event is finished first.
func (s *Scheduler) StepWith(fire func() bool) (v view.Step, err error) {
	if err := s.FinishPausedEvent(); err != nil {
		return v, err
	}
	v.Whole = true
	lines := s.TraceLen()
	if fire() {
		s.AfterEvent()
		v.Taken, v.Lines = 1, []uint64{lines}
	}
	s.Settle(nil)
	return v, nil
}

// Run runs events for the virtual duration d, resuming from a breakpoint if necessary. If d is
// Forever, it runs until no statement is waiting for events, or the cluster has stalled. It stops
// early at the next breakpoint.
func (s *Scheduler) Run(d base.Time) bool {
	s.World.BeginInline()
	defer s.World.EndInline()
	s.Paused = false
	if s.World.Paused() {
		s.resume()
	}
	until := base.Forever
	if d != base.Forever {
		until = s.World.Sim.Now() + d
	}
	return s.run(until)
}

// Advance advances virtual time by d, running all events and timers that become due.
func (s *Scheduler) Advance(d base.Time) bool {
	if d > maxBackgroundAdvance {
		s.World.BeginInline()
		defer s.World.EndInline()
	}
	return s.run(s.World.Sim.Now() + d)
}

// AdvanceIfIdle advances virtual time by d if nothing else would happen meanwhile, and reports
// whether it did.
func (s *Scheduler) AdvanceIfIdle(d base.Time) bool {
	w := s.World
	until := w.Sim.Now() + d
	if s.Paused || s.Alarm.Listener != nil || s.HasDeferred() {
		return false
	}
	if until > w.SyncHorizon() || w.Paused() || !w.Sim.IsIdleUntil(until) {
		return false
	}
	w.Sim.Advance(until)
	return true
}

func (s *Scheduler) run(until base.Time) bool {
	if until != base.Forever {
		s.World.IsClockHeld = false
	}
	watch := progressWatch{advancesTime: true}
	for n := uint(1); !s.Paused; n++ {
		s.RunDeferred()
		switch {
		case s.shouldStop(n):
			return false
		case until == base.Forever && s.World.Sim.Foreground() == 0 && !s.hasWaiters():
			return s.Settle(nil) != Interrupted
		case until == base.Forever && s.hasStalled(n, &watch, nil):
			s.giveUp(nil)
			return true
		case !s.FireNext(until):
			if until != base.Forever {
				s.World.Sim.Advance(min(until, s.World.SyncHorizon()))
			}
			return s.Settle(nil) != Interrupted
		}
	}
	return true
}

// IsQuiescent reports whether all consequences of the submitted statements are finished: no
// foreground event, paused event, deferred step or background sync is left.
func (s *Scheduler) IsQuiescent() bool {
	return s.World.Sim.Foreground() == 0 && !s.World.Paused() && len(s.deferred) == 0 &&
		!s.World.HasPendingSyncs()
}

// TraceLen returns the number of trace events recorded so far.
func (s *Scheduler) TraceLen() uint64 {
	if s.World.Recorder == nil {
		return 0
	}
	return s.World.Recorder.Total()
}
