package session

import (
	"cmp"
	"sync/atomic"

	"conclave/repl/session/internal/journal"
	"conclave/util/osfile/signals"
)

// interruptState is the state of Interrupt, which accesses its atomic fields from another goroutine.
type interruptState struct {
	store     atomic.Pointer[Store]
	running   atomic.Bool // a statement is running
	cancelled atomic.Bool // Interrupt was called during this statement
	// replay belongs to the sessions in which BACK or SAVE is running the journal, or is nil.
	replay atomic.Pointer[interruptState]

	polls    int // the calls of pollInterrupt during this statement
	stopPoll int // in a replay, the statement's journal.Interrupts.FirstPoll
}

// loadStore returns a copy of Sessions.store.
func (i *interruptState) loadStore() Store { return *i.store.Load() }

// setRunning records whether a statement is running that Interrupt can stop.
func (i *interruptState) setRunning(running bool) {
	if running && i.cancelled.Load() {
		i.cancelled.Store(false)
	}
	i.running.Store(running)
}

// Interrupt stops the running statement, if any. It may be called from any goroutine.
func (s *Sessions) Interrupt() {
	if !s.interrupt.running.Load() {
		return
	}
	for i := &s.interrupt; i != nil; i = i.replay.Load() {
		i.cancelled.Store(true)
		i.loadStore().Interrupt()
	}
}

// forwardTo passes interrupts on to a replay, until stop is called.
func (i *interruptState) forwardTo(replay *interruptState) (stop func()) {
	i.replay.Store(replay)
	return func() { i.replay.Store(nil) }
}

// cancelled reports whether Interrupt was called during this statement.
func (s *Sessions) cancelled() bool {
	signals.Poll()
	return s.interrupt.cancelled.Load()
}

// pollInterrupt reports whether a SQL statement must stop computing. It journals that point, so that
// a replay stops there too.
func pollInterrupt(s *Sessions) bool {
	i := &s.interrupt
	i.polls++
	if !s.cancelled() && (i.stopPoll == 0 || i.polls < i.stopPoll) {
		return false
	}
	if !s.replaying && s.runningEntry >= 0 {
		e := s.journal.Extra(s.runningEntry)
		e.FirstPoll = cmp.Or(e.FirstPoll, i.polls)
	}
	s.appendStop(journal.Stop{IsAtPoll: true})
	return true
}
