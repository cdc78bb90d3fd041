package session

import (
	"fmt"
	"time"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/once"
	"conclave/repl/session/internal/background"
	"conclave/repl/session/internal/errs"
)

type (
	// SagaView is a snapshot of a saga.
	SagaView = background.SagaView
	// ServiceView is a snapshot of a service.
	ServiceView = background.ServiceView
)

// Sagas returns the sagas that the sessions have named, sorted by name.
func (s *Sessions) Sagas() (views []SagaView) { return s.jobs.Sagas() }

// HasSagas reports whether a session has named a saga.
func (t Tooling) HasSagas() bool { return t.sessions.jobs.HasSagas() }

// Saga returns the saga with a name.
func (t Tooling) Saga(name string) (v SagaView, exists bool) { return t.sessions.jobs.Saga(name) }

// CurrentSagas returns the sagas that have not ended or that their owner has named last, sorted by name.
func (t Tooling) CurrentSagas() []SagaView {
	var namedLast []string
	for _, c := range t.sessions.clients.all {
		if c.Saga != nil {
			namedLast = append(namedLast, c.Saga.Name)
		}
	}
	return t.sessions.jobs.CurrentSagas(namedLast)
}

// SagaExpiry reports whether a saga's expiry is overdue, or disabled, as SAGAS does.
func (t Tooling) SagaExpiry(v SagaView) (isOverdue, isDisabled bool) {
	return t.sessions.jobs.Expiry(v)
}

// SagaActions returns the writes of each of a saga's steps, and then those of its step in flight.
// They are nil for a step that another process has run.
func (t Tooling) SagaActions(v SagaView) []lang.Writes { return t.sessions.jobs.Actions(v) }

// Services returns the services, sorted by name.
func (s *Sessions) Services() (views []ServiceView) { return s.jobs.Services() }

// Business returns a fingerprint of the sagas and services for the model checker: a text that
// differs between states that would continue differently, and their transactions in flight.
func (s *Sessions) Business() (text string, txns []uint64) {
	text, txns = s.jobs.Fingerprint()
	for _, c := range s.clients.all {
		if c.Saga != nil && c.Saga.Mine {
			// The session is the orchestrator of this saga, so its view of the saga is part of the
			// state.
			text += fmt.Sprintln(c.Name, c.Saga.Known.Turn)
		}
	}
	return text, txns
}

// FreezeDeadlines keeps the clock out of the sagas' records, and so out of the model checker's states.
// From now on, only STEP SAGA makes a deadline pass.
func (t Tooling) FreezeDeadlines() { t.sessions.jobs.FreezeDeadlines() }

// handleSaga runs SAGA name, DO, SAGA END or SAGA CANCEL until it finishes or blocks.
func handleSaga(s *Sessions, call *callState, st lang.Stmt) *Error {
	if step, isStep := st.(lang.Do); isStep {
		if err := s.admitStep(call.client, step); err != nil {
			return err
		}
	}
	run, err := s.jobs.StartSaga(&call.client.Client, st)
	if err != nil {
		return err
	}
	s.setAlarm()
	if !s.settle(nil) && !run.Done() {
		defer s.setAlarm()
		if err := run.Cancel(); err == nil {
			return errs.New(errcode.Unavailable, "interrupted: the current transaction is rolled back.").
				Advise("SAGAS shows the state of the saga.")
		} else if once.Unknown(err) {
			return errs.From(err)
		}
	}
	if run.Done() {
		return run.Fill(&call.Result)
	}
	s.trackAutocommit(call.client, &call.Result, run)
	s.waiting.block(call, run)
	return nil
}

// awaitTicket is Store.Await for any ticket. The store knows only tickets of single operations, so
// a chain of operations or a saga statement is awaited one operation at a time. A saga statement is
// awaited for at most a minute, counted from its saga's deadline if there is one.
func (s *Sessions) awaitTicket(ticket Ticket) bool {
	run, ok := ticket.(*background.SagaRun)
	if !ok {
		return drive(s.store, ticket, Store.Await)
	}
	for until := s.store.Now() + int64(run.TimeLeft()+time.Minute); !run.Done(); {
		now, events := s.store.Now(), s.counters().Events
		completed := true
		if inFlight := run.InFlight(); inFlight != nil {
			completed = s.store.Await(inFlight)
		} else if s.cluster != nil {
			completed = s.cluster.Advance(time.Duration(max(0, min(until, s.nextTurn())-now)))
		}
		s.runTurn()
		if !completed || s.store.Now() >= until || s.counters().Events == events {
			return completed
		}
	}
	return true
}
