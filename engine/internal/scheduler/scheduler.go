package scheduler

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/node"
	"conclave/engine/internal/sim"
)

// Scheduler runs the events of a World, the simulated nodes and their network. An event is a
// message delivery, the completion of a log sync, or a timer. A foreground event is one that a
// client's statement has caused, in contrast to background work such as Raft heartbeats.
type Scheduler struct {
	World      *node.World
	Manual     bool   // AUTO OFF: only Step and Run run events
	Paused     bool   // a breakpoint has paused the cluster; cleared by Run
	EventCount uint64 // the number of events run so far
	// StopAt lists values of EventCount at which to stop, once each. It is used to replay a run
	// that was interrupted.
	StopAt []uint64
	// StalledAt is the EventCount at which a wait last gave up (stall.go), or 0 if none has.
	StalledAt uint64

	Alarm   Alarm
	InAlarm bool // the alarm's listener is running

	Interrupted    func() bool // reports whether the user has interrupted the run
	WaitsForEvents func() bool // reports whether a statement is waiting only for events to run
	OnSettled      func()      // if not nil, called when Settle finds no foreground event

	deferred       []Operation // operations whose Next must be called
	clientSteps    uint64      // the number of such calls so far
	onResolved     []func()    // called when the inquiries started by Resend are answered
	resendDeadline base.Time   // the time at which they are called at the latest
}

// Operation is a client's pending operation.
type Operation interface {
	IsRunnable() bool // events or a timeout will finish it; it waits for no other client
	Ended() bool
	MarkPaused() // called when no events can run for it now
	Next()       // runs its deferred step
}

// interruptEvery is the number of events between two calls of Interrupted.
const interruptEvery = 256

// SettleResult says why Settle has returned.
type SettleResult uint8

const (
	// Settled means that no event is left in the foreground, and that the operation has finished or
	// waits for another client.
	Settled SettleResult = iota
	// Paused means that the events must wait: for a step, for the end of a breakpoint or of an
	// alarm, or for the background syncs of real files (syncs.go).
	Paused
	// Stalled means that events ran without progress, and have moved to the background (stall.go).
	Stalled
	// Interrupted means that the user has stopped the run.
	Interrupted
)

// Settle runs events until none is in the foreground and op, if not nil, has finished or is waiting
// for another client. It advances time to timers if necessary.
func (s *Scheduler) Settle(op Operation) SettleResult {
	var watch progressWatch
	for n := uint(1); ; {
		if len(s.deferred) > 0 {
			s.RunDeferred()
		}
		if s.World.Paused() {
			s.handlePausedEvent()
		}
		switch {
		case s.Manual || s.Paused || s.InAlarm:
			if op != nil {
				op.MarkPaused()
			}
			return Paused
		case s.World.HasPendingSyncs() && s.World.Sim.Foreground() == 0:
			if !s.World.PollSyncs() {
				s.suspend(op)
				return Paused
			}
		case s.World.Sim.Foreground() == 0 && (op == nil || !op.IsRunnable()) && !s.Alarm.Busy:
			if s.OnSettled != nil {
				s.OnSettled()
			}
			return Settled
		// After an interrupt no other goroutine would run the events of a blocking caller.
		case s.shouldStop(n) && blockingCaller(op) == nil:
			return Interrupted
		case s.hasStalled(n, &watch, op):
			s.giveUp(op)
			return Stalled
		}
		// End the batch at the next multiple of interruptEvery, where shouldStop polls.
		fired := s.fireDue(int(interruptEvery - n%interruptEvery))
		if fired == 0 && s.FireNext(base.Forever) {
			fired = 1
		}
		if fired == 0 {
			// No event or timer is left that may run now.
			if s.World.HasPendingSyncs() {
				s.suspend(op)
				return Paused
			}
			s.expireInquiries()
			return Settled
		}
		n += uint(fired)
	}
}

// suspend ends a Settle that can do nothing more for op now. op may be nil.
func (s *Scheduler) suspend(op Operation) {
	if op != nil {
		op.MarkPaused()
	}
	if s.OnSettled != nil {
		s.OnSettled()
	}
}

// handlePausedEvent pauses the cluster if a submitted operation has hit a breakpoint at once. Under
// AUTO ON, it finishes an event that STEP POINT has left at a stop.
func (s *Scheduler) handlePausedEvent() {
	if s.World.AtBreakpoint() {
		s.Paused = true
	} else if !s.Manual && !s.Paused && !s.InAlarm {
		s.resume()
		s.RunDeferred()
	}
}

// fireDue runs up to limit events on the fast path and returns their number. It runs none if the
// scheduler has to act between events.
func (s *Scheduler) fireDue(limit int) (fired int) {
	if len(s.StopAt) == 0 && len(s.onResolved) == 0 && !s.Alarm.Always {
		fired = s.World.FireDue(limit)
		s.EventCount += uint64(fired)
	}
	return fired
}

// FireNext runs the earliest event or timer due by until, and reports whether there was one.
func (s *Scheduler) FireNext(until base.Time) bool {
	if s.World.AtStop() {
		s.resume()
		return true
	}
	if s.World.HasPendingSyncs() {
		return s.fireDuringSyncs(until)
	}
	return s.fire(until)
}

func (s *Scheduler) fire(until base.Time) bool {
	if s.Alarm.Listener != nil && !s.InAlarm {
		return s.fireNextOrAlarm(until)
	}
	if !s.World.FireNext(until) {
		return false
	}
	s.AfterEvent()
	return true
}

// Fire runs an event that was taken out of order, and then settles.
func (s *Scheduler) Fire(e sim.Event) {
	s.World.Fire(e)
	s.AfterEvent()
	s.Settle(nil)
}

// AfterEvent must be called after each event.
func (s *Scheduler) AfterEvent() {
	s.EventCount++
	s.AfterChange()
	if s.Alarm.Always && !s.InAlarm {
		s.Ring(false)
	}
}

// AfterChange must be called after any change to the cluster, whether by an event or not.
func (s *Scheduler) AfterChange() {
	s.Paused = s.Paused || s.World.AtBreakpoint()
	if len(s.onResolved) > 0 {
		s.checkInquiries()
	}
}

// Defer schedules op.Next to be called before the next event.
func (s *Scheduler) Defer(op Operation) { s.deferred = append(s.deferred, op) }

// HasDeferred reports whether any operation has a deferred step.
func (s *Scheduler) HasDeferred() bool { return len(s.deferred) > 0 }

// RunDeferred runs the deferred steps.
func (s *Scheduler) RunDeferred() {
	for len(s.deferred) > 0 {
		op := s.deferred[0]
		s.deferred = s.deferred[:copy(s.deferred, s.deferred[1:])]
		s.clientSteps++
		op.Next()
	}
}

// Resend makes all nodes send their pending retransmissions and inquiries now. An inquiry is a
// participant's request for a transaction's outcome. Resend skips the node except, which has just
// recovered and sent its own. It calls done when all inquiries are answered or a deadline passes.
func (s *Scheduler) Resend(except *node.Node, done func()) {
	s.onResolved = append(s.onResolved, done)
	// An inquiry goes to the coordinator, then to the other participants (rule D4 in
	// protocol.md), which takes two Inquiry timeouts. An inquiry about a lock can last until
	// the lease expires.
	settings := s.World.Shared.Settings
	s.resendDeadline = s.World.Sim.Now() + max(2*settings.Inquiry, settings.LockLease)
	s.World.SetAwaitingInquiries(true)
	s.World.Resend(except)
	s.AfterChange()
}

// checkInquiries completes the calls to Resend if the inquiries are answered or the deadline has
// passed. The deadline is needed because nodes also inquire on behalf of waiting requests, and such
// inquiries can overlap forever.
func (s *Scheduler) checkInquiries() {
	quiet := s.World.Sim.Foreground() == 0 && !s.World.Paused() && !s.World.HasPendingSyncs()
	expired := s.World.Sim.Now() >= s.resendDeadline
	s.World.SetAwaitingInquiries(!expired)
	if quiet && (expired || !s.World.HasOpenInquiries()) {
		s.World.SetAwaitingInquiries(false)
		for _, done := range s.onResolved {
			done()
		}
		s.onResolved = nil
	}
}

// expireInquiries completes the calls to Resend when no event or timer is left: nothing will answer
// the inquiries, and time will not reach the deadline.
func (s *Scheduler) expireInquiries() {
	if len(s.onResolved) > 0 {
		s.resendDeadline = s.World.Sim.Now()
		s.checkInquiries()
	}
}

// shouldStop reports whether a run must stop before its n-th event.
func (s *Scheduler) shouldStop(n uint) bool {
	return (n%interruptEvery == 0 || len(s.StopAt) > 0) && s.checkStop(n)
}

func (s *Scheduler) checkStop(n uint) bool {
	if len(s.StopAt) > 0 && s.EventCount == s.StopAt[0] {
		s.StopAt = s.StopAt[1:]
		return true
	}
	return n%interruptEvery == 0 && s.Interrupted()
}
