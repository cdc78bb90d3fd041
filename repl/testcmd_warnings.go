package repl

import (
	"slices"

	"conclave/engine/errcode"
	"conclave/explain/verdict"
	"conclave/repl/lang"
	"conclave/repl/lang/warning"
	"conclave/repl/result"
	"conclave/repl/scriptrun"
	"conclave/repl/session"
)

// testWarnings collects the warnings of one script of `conclave test`. That command prints no results,
// so a violation in the background, which fails no script, becomes a warning too.
type testWarnings struct {
	list []placedWarning
	// isReported keeps a service from adding a warning with each of its reactions.
	isReported   map[violationSource]bool
	scriptLimits scriptrun.LimitTracker
}

// violationSource is an AFTER or a WHEN, with the code of its error.
type violationSource struct {
	file          string
	line          int
	session, code string
}

// addResult adds the warnings of a result.
func (w *testWarnings) addResult(sess *session.Sessions, res *session.Result) {
	w.list = append(w.list, warningsOf(res)...)
	w.scriptLimits.OnResult(sess, res)
	// The warnings of a CHECK, and of a saga's compensation, name the invariants that do not hold.
	if slices.ContainsFunc(res.Warnings, func(w warning.Warning) bool { return w.Code == verdict.CodeNotChecked }) {
		w.scriptLimits.MarkReported()
	}
	if !isBackgroundViolation(res) {
		return
	}
	source := violationSource{res.File, res.Line, res.Session, res.Error.Code}
	if w.isReported[source] {
		return
	}
	w.isReported[source] = true
	limit := verdict.BackgroundViolation{
		Statement: res.Statement,
		Error:     verdict.NewStatementError(res.Error.Code, res.Error.Message, res.Error.Advice),
	}
	w.list = append(w.list, placedWarning{warning.ForLimit(limit), res.File, res.Line})
}

// addPendingCheck adds a warning if the script has scheduled a CHECK that has not run.
func (w *testWarnings) addPendingCheck(sess *session.Sessions) {
	if check, at := sess.Tooling().PendingCheck(); check != nil {
		limit := verdict.PendingStatement{Statement: check.Statement, Due: check.Time}
		w.list = append(w.list, placedWarning{warning.ForLimit(limit), at.File, at.Line})
	}
}

// addLimitsOfPass adds the limits of a script that has passed.
func (w *testWarnings) addLimitsOfPass() {
	for _, placed := range w.scriptLimits.Limits() {
		w.list = append(w.list, placedWarning{warning.ForLimit(placed.Limit), placed.File, placed.Line})
	}
}

// isBackgroundViolation reports whether AFTER or a service has violated an invariant, or run a CHECK that
// did not pass.
func isBackgroundViolation(res *session.Result) bool {
	isBackground := res.By == result.ByAfter || res.By == result.ByService
	if !isBackground || res.Error == nil {
		return false
	}
	_, isCheck := res.Stmt.(lang.Check)
	return isCheck || res.Error.Code == errcode.Invariant
}
