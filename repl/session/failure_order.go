package session

import (
	"slices"

	"conclave/engine/errcode"
)

// An error becomes a failure only when its session runs another statement, because until then an
// EXPECT may match it. So a later error of another session can become a failure first. To be reported in
// the order in which they occurred, failures wait in Sessions.heldFailures while an earlier error is open.

// maxHeldFailures bounds Sessions.heldFailures, so that the memory of an endless script does not grow.
const maxHeldFailures = 1000

// TakeFailures removes and returns the failures that no open error precedes, for a caller that prints them.
// After the end of a script, these are all. The error of an idle session stays open until then, so the
// oldest failures are also returned if too many wait.
func (t Tooling) TakeFailures() []Failure {
	s := t.sessions
	s.holdNewFailures()
	numReady := max(0, len(s.heldFailures)-maxHeldFailures)
	for numReady < len(s.heldFailures) && !s.hasOpenErrorBefore(s.heldFailures[numReady]) {
		numReady++
	}
	ready := s.heldFailures[:numReady]
	s.heldFailures = s.heldFailures[numReady:]
	return ready
}

// holdNewFailures moves the script's failures to heldFailures. The script keeps a copy of the first, for its
// report. The failures of a file that is sourced at the prompt stay, because they become the error of SOURCE.
func (s *Sessions) holdNewFailures() {
	failures := s.script.untakenFailures()
	isSourcedAtPrompt := s.config.Policy == Prompt && s.script.depth > 0
	if len(failures) == 0 || isSourcedAtPrompt {
		return
	}
	for _, f := range failures {
		i := len(s.heldFailures)
		for i > 0 && f.occurredBefore(s.heldFailures[i-1]) {
			i--
		}
		s.heldFailures = slices.Insert(s.heldFailures, i, f)
	}
	first := s.script.failures[0]
	first.isTaken = true
	s.script.failures = []Failure{first}
}

// untakenFailures returns the failures that TakeFailures has not seen, or nil.
func (sc *script) untakenFailures() []Failure {
	failures := sc.failures
	if len(failures) > 0 && failures[0].isTaken {
		failures = failures[1:]
	}
	if len(failures) == 0 {
		return nil
	}
	return failures
}

// occurredBefore reports whether the error of f occurred before that of other. A failure that no
// statement has returned, such as a crash point that was not reached, precedes no other. A failed
// expectation counts as simultaneous with an error on its line.
func (f Failure) occurredBefore(other Failure) bool {
	isOfStatement := f.order > 0
	isExpectationOfLine := other.Code == errcode.Expectation && f.File == other.File && f.Line == other.Line
	return isOfStatement && !isExpectationOfLine && f.order < other.order
}

// hasOpenErrorBefore reports whether an error that occurred before f may still become a failure.
func (s *Sessions) hasOpenErrorBefore(f Failure) bool {
	if s.script.halted {
		return false
	}
	for _, c := range s.clients.all {
		for _, open := range c.openErrors {
			if open.canFailScript && open.occurredBefore(f) {
				return true
			}
		}
	}
	return false
}

// FailedStatement returns the Session and the Statement of the result that has caused f. Both are "" if f is
// no error of a statement.
func (f Failure) FailedStatement() (session, statement string) { return f.session, f.canonical }
