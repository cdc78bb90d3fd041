package verdict

import (
	"strings"

	"conclave/internal/text/phrase"
)

// BackgroundViolation means that background work has violated an invariant, or failed a CHECK. No
// session receives that error, so it cannot fail a script.
type BackgroundViolation struct {
	notChecked
	Statement    string
	ErrorCode    string
	ErrorMessage string
}

// Message implements Limit.
func (l BackgroundViolation) Message() string {
	return phrase.Clip(l.Statement) + " returned " + l.ErrorCode + " in the background: " + asClause(l.ErrorMessage)
}

// SagaViolation means that a saga's compensation has violated an invariant, while no statement
// was waiting for it.
type SagaViolation struct {
	notChecked
	Saga         string
	ErrorMessage string
}

// Message implements Limit.
func (l SagaViolation) Message() string {
	return "saga " + l.Saga + " violated an invariant in the background: " + asClause(l.ErrorMessage)
}

func asClause(message string) string { return strings.TrimSuffix(message, ".") }

// PendingCheck means that a script has ended before a CHECK that it has scheduled was due.
type PendingCheck struct {
	notChecked
	Statement string
}

// Message implements Limit.
func (l PendingCheck) Message() string {
	return l.Statement + " never ran, because the script ended before it was due"
}
