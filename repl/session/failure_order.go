package session

import "conclave/internal/engineapi/errcode"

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
