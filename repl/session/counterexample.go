package session

import (
	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
)

// counterexample is what DASHBOARD COUNTEREXAMPLE plays.
type counterexample struct {
	// script is that of the latest EXPLORE. It is "" if that search has found no violation.
	script string
	// isRequested means that the statement has run, and the dashboard has yet to open the script.
	isRequested bool
}

func handleDashboard(s *Sessions, _ *callState, st lang.Dashboard) *Error {
	switch {
	case !s.config.Screen:
		return errs.New(errcode.IO, "DASHBOARD needs a terminal.").
			Advise("TRACE and DIAGRAM work without one.")
	case st.Counterexample && s.counterexample.script == "":
		return errs.New(errcode.IO, "there is no counterexample to play.").
			Advise("It needs a search that has found a violation.")
	}
	s.counterexample.isRequested = st.Counterexample
	return nil
}

// TakeCounterexample returns the script that DASHBOARD COUNTEREXAMPLE has asked for since the last call, and new
// sessions on which to play it. Otherwise those are nil.
func (t Tooling) TakeCounterexample() (_ *Sessions, script string) {
	c, own := &t.sessions.counterexample, &t.sessions.config
	if !c.isRequested {
		return nil, ""
	}
	c.isRequested = false
	// The script describes its cluster, and the default one is valid.
	s, _ := New(Config{
		Screen: true, ReadFile: own.ReadFile, WriteFile: own.WriteFile, Lessons: own.Lessons,
		Explore: own.Explore, Compare: own.Compare,
		Tooling: ToolingConfig{PassesErrors: true, Exercises: own.Tooling.Exercises},
	})
	return s, c.script
}
