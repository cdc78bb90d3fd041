package session

import (
	"cmp"
	"fmt"
	"time"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/background"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/util/text/phrase"
)

// Timed is a statement scheduled by AFTER.
type Timed = background.Timed

// Fired returns the statements that AFTER has run since the last statement began, in order.
func (s *Sessions) Fired() []Timed { return s.timers.Fired }

// handleAfter schedules a statement to run in a session after a delay of virtual time.
func handleAfter(s *Sessions, call *callState, st lang.After) *Error {
	if journal.IsExternal(st.Then) {
		return errs.New(errcode.Syntax, "AFTER cannot run a statement that writes a file.").
			Advise("Put it on a line of its own.")
	}
	c, notes := s.clients.resolve(cmp.Or(st.Session, call.client.Name))
	call.Note(notes...)
	due := time.Duration(s.store.Now()) + st.Delay.D
	s.timers.Add(due, c.Name, st.Then, s.names(), call.Place)
	s.setAlarm() // so that the cluster calls runTimer when it is due
	call.Tell(fmt.Sprintf("%s will run it at %s", phrase.Session(c.Name), due))
	return nil
}

func handleAfterList(s *Sessions, call *callState, _ lang.AfterList) *Error {
	table := call.Table("time", "session", "statement")
	for _, t := range s.timers.Pending() {
		table.Add(t.Time.String(), t.Session, t.Statement)
	}
	return nil
}

func handleAfterClear(s *Sessions, call *callState, _ lang.AfterClear) *Error {
	call.Tell(phrase.Count(len(s.timers.Pending()), "statement") + " will not run")
	s.timers.Clear()
	s.setAlarm()
	return nil
}

// runTimer runs the first scheduled statement that is due. The next one runs in a later turn, after
// all immediate effects of this one.
func (s *Sessions) runTimer() {
	session, st, place := s.timers.Pop(time.Duration(s.store.Now()), (*host)(s))
	if st == nil {
		return
	}
	// A saved run may have scheduled an ENLIST before its first difference, and so may a script
	// before the first error that it passes.
	scheduled := lang.Statement{Node: st, IsSaved: place.File == s.script.saved.file}
	if s.tracksFailures() && s.isUnsafe(&scheduled) {
		s.script.haltBeforeUnsafe(&scheduled, place)
		return
	}
	call := s.newBackgroundCall(s.clients.find(session), st, place, result.ByAfter)
	// This statement runs in the middle of another, whose counters must be restored afterwards.
	outer := s.startCounters
	s.startCounters = call.before
	s.finishBackgroundCall(call, s.perform(call, st))
	s.startCounters = outer
}
