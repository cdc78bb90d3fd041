package verdict

import (
	"slices"
	"strings"

	"conclave/engine/errcode"
)

// Verdict is the result of a checker. The verdicts are in order of rank, so the verdict of several
// checks is their maximum.
type Verdict int

// The verdicts.
const (
	// Pass means that the work ran and was checked, and that no violation was found.
	Pass Verdict = iota
	// None means that no violation was found, but that the check has missed a part of the run.
	None
	// Fail means that a violation was found, whatever else the check has missed.
	Fail
)

// Judge returns the verdict of a check that has the given limits.
func Judge(hasViolation bool, limits []Limit) Verdict {
	switch {
	case hasViolation:
		return Fail
	case slices.ContainsFunc(limits, Limit.IsGap):
		return None
	}
	return Pass
}

// OfError returns the verdict of a script in which a statement has returned an unexpected error.
func OfError(code string) Verdict {
	if code == errcode.NotChecked {
		return None
	}
	return Fail
}

// ExitCode returns the exit code of a command that has reached the verdict.
func (v Verdict) ExitCode() int {
	switch v {
	case Pass:
		return 0
	case None:
		return 2
	}
	return 1
}

// Explain says why a check with these limits has no verdict. The text is the message of the error
// NOT_CHECKED, without a full stop.
func Explain(limits []Limit) string {
	var reasons []string
	for _, limit := range limits {
		if limit.IsGap() {
			reasons = append(reasons, limit.Message())
		}
	}
	return "no verdict: " + strings.Join(reasons, "; ")
}

// WithoutGaps returns the limits that Explain omits.
func WithoutGaps(limits []Limit) []Limit {
	return slices.DeleteFunc(slices.Clone(limits), Limit.IsGap)
}
