package session

import "conclave/engine/tooling"

// Every way of running a script ends it and reports it through this file:
//
//	for each statement: Stream, or LeaveOut once the script has halted
//	EndScript, unless End follows at once
//	ScriptReport
//	ForgetScript, if another script or the prompt uses the same sessions

// EndScript is called after the last statement of a file that the caller runs itself. If the user takes over,
// no EXPECT can follow, so it confirms the open errors as failures. It does nothing if the script has halted.
func (t Tooling) EndScript(next tooling.Sequel) {
	s := t.sessions
	if s.script.halted {
		return
	}
	s.endSavedRun(s.script.saved.hasDiffered())
	if next == tooling.UserFollows {
		s.closeErrors(s.clients.all...)
	}
}

// ForgetScript forgets the script that has run, except for the failures that TakeFailures has not returned.
func (t Tooling) ForgetScript() {
	s := t.sessions
	// The numbering of errors continues.
	s.script = script{failures: s.script.untakenFailures(), lastOrder: s.script.lastOrder}
}

// ScriptReport is the outcome of a script so far.
type ScriptReport struct {
	// Failures are in the order in which they were confirmed. TakeFailures removes all but the first.
	Failures []Failure
	// FirstDifference is the first result of a saved run that has differed in its replay, or nil.
	FirstDifference *Failure

	hasHalted    bool
	numNotRun    int
	saved        savedRun
	passed       []Failure
	outsideState string // see Sessions.outsideState
	hasKeepGoing bool   // the command has the flag --keep-going
}

// ScriptReport returns the outcome of the script so far. It changes nothing.
func (t Tooling) ScriptReport() ScriptReport { return t.sessions.scriptReport() }

func (s *Sessions) scriptReport() ScriptReport {
	return ScriptReport{
		Failures:        s.script.failures,
		FirstDifference: s.script.saved.first,
		hasHalted:       s.script.halted,
		numNotRun:       s.script.notRun,
		saved:           s.script.saved,
		passed:          s.script.passed,
		outsideState:    s.outsideState(),
		hasKeepGoing:    !s.config.Tooling.PassesErrors,
	}
}

// WithoutKeepGoing returns the report for a command that has no flag --keep-going.
func (r ScriptReport) WithoutKeepGoing() ScriptReport {
	r.hasKeepGoing = false
	return r
}

// Describe returns the lines to print after a replay that has differed, or after a script that has left
// statements out or ends in an error that may be intended, and otherwise nil.
// isPartial means that statements remain which LeaveOut has not counted.
func (r ScriptReport) Describe(isPartial bool) []string {
	if r.FirstDifference != nil {
		return r.DescribeReplay(isPartial)
	}
	if !r.hasHalted || len(r.Failures) == 0 {
		return nil
	}
	return r.adviseAfterStop(isPartial, "run conclave with --keep-going")
}

// adviseAfterStop returns the stopAdvice for the first failure, which must exist.
func (r ScriptReport) adviseAfterStop(isPartial bool, keepGoing string) []string {
	first := r.Failures[0]
	if first.kind == unsafeStatement {
		return r.adviceAfterUnsafe(describeNotRun(r.numNotRun, isPartial))
	}
	if !r.hasKeepGoing {
		keepGoing = ""
	}
	return stopAdvice(first, r.numNotRun, isPartial, keepGoing)
}
