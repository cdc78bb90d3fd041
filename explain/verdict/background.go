package verdict

import "conclave/util/text/phrase"

// BackgroundViolation means that background work has violated an invariant, or failed a CHECK. No
// session receives that error, so it cannot fail a script.
type BackgroundViolation struct {
	notChecked
	Statement string
	Saga      string // if not "", this saga's compensation ran, and Statement is ""
	Error     StatementError
}

// Message implements Limit.
func (l BackgroundViolation) Message() string {
	work := phrase.Clip(l.Statement)
	if l.Saga != "" {
		work = "the compensation of saga " + l.Saga
	}
	return work + " ran in the background, and returned " + l.Error.String()
}
