package session

import "conclave/internal/engineapi/errcode"

// TakeFailures returns the failures that were confirmed since its last call, for a caller that prints
// them. The sessions then keep only the script's first failure, which StopAdvice needs. The failures of
// a file that is sourced at the prompt are not returned, because they become the error of SOURCE.
func (hooks) TakeFailures(s *Sessions) []Failure {
	taken := s.script.failures
	if len(taken) > 0 && taken[0].isTaken {
		taken = taken[1:]
	}
	isSourcedAtPrompt := s.config.Policy == Prompt && s.script.depth > 0
	if len(taken) == 0 || isSourcedAtPrompt {
		return nil
	}
	first := s.script.failures[0]
	first.isTaken = true
	s.script.failures = []Failure{first}
	return taken
}

// OccurredBefore reports whether the error of a occurred before that of b. A failure that no
// statement has returned, such as a crash point that was not reached, precedes no other. A failed
// expectation counts as simultaneous with an error on its line.
func (hooks) OccurredBefore(a, b Failure) bool {
	isOfStatement := a.order > 0
	isExpectationOfLine := b.Code == errcode.Expectation && a.File == b.File && a.Line == b.Line
	return isOfStatement && !isExpectationOfLine && a.order < b.order
}

// HasOpenErrorBefore reports whether an error that occurred before f may still become a failure.
func (h hooks) HasOpenErrorBefore(s *Sessions, f Failure) bool {
	if s.script.halted {
		return false
	}
	for _, c := range s.clients.all {
		for _, open := range c.openErrors {
			if open.canFailScript && h.OccurredBefore(open, f) {
				return true
			}
		}
	}
	return false
}
