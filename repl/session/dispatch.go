package session

import (
	"conclave/engine"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
)

// dispatch calls the handler of a statement.
func (s *Sessions) dispatch(call *callState, st lang.Stmt) *Error {
	if op, is := stmt.OpOf(st); is {
		if op.Kind == engine.OpSavepoint { // in the postgres dialect, ROLLBACK TO releases locks
			op.NoLock = s.isPostgres()
		}
		return s.runData(call, op)
	}
	return handlers[lang.RowOf(st)](s, call, st)
}

// handleSay does nothing: the printer shows the text.
func handleSay(*Sessions, *callState, lang.Say) *Error { return nil }

// handleAsk does nothing: the prompt or the dashboard shows the question and takes the answer.
func handleAsk(*Sessions, *callState, lang.Ask) *Error { return nil }

func handlePause(s *Sessions, _ *callState, _ lang.Pause) *Error {
	if s.config.Pause != nil {
		s.config.Pause()
	}
	return nil
}

func handleTiming(s *Sessions, _ *callState, st lang.Timing) *Error {
	s.timing = st.On
	return nil
}

func handleHelpOn(_ *Sessions, call *callState, st lang.HelpOn) *Error {
	result.SetPieces(&call.Result, lang.HelpPieces(st.Word)...)
	return nil
}

func handleQuit(s *Sessions, _ *callState, _ lang.Quit) *Error {
	s.quit = true
	return nil
}

// OpOf converts a data statement to an engine operation. It returns false for any other statement.
func OpOf(st lang.Stmt) (engine.Op, bool) { return stmt.OpOf(st) }

// CodeOf returns the error code with which a statement reports an error of the engine.
func CodeOf(err error) string { return errs.From(err).Code }
