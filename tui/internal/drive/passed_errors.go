package drive

import (
	"slices"

	"conclave/repl/lang"
	"conclave/repl/session"
)

// Under `conclave dash`, a script passes an error such as CONFLICT that it does not expect (see package
// session). A run to the end and automatic playback pause where any other command would halt: before the
// next statement of the error's session.

// errorAhead returns the error that the script passes when it runs its next statement, or nil.
func (d *Driver) errorAhead() *session.Failure {
	isBetweenGroups := d.active == nil && d.failed == nil && !d.Ended()
	if !isBetweenGroups || d.intervened {
		return nil
	}
	g := d.script.groupAt(d.nextStmt)
	if g.isCaption() {
		return nil
	}
	return d.sess.Tooling().PassedBefore(d.script.stmts[g.stmt])
}

// pauseAtErrors makes a step of the script end early before it passes an error, until restore is called.
func (d *Driver) pauseAtErrors() (restore func()) {
	before := d.pausesAtErrors
	d.pausesAtErrors = true
	return func() { d.pausesAtErrors = before }
}

// adviceAfterStop says how many statements the script, which has just halted, leaves out, and how to go on.
// It returns "" if there is nothing to say.
func (d *Driver) adviceAfterStop() string {
	if d.firstDifference() != nil {
		return ""
	}
	// The sessions have counted the current statement.
	rest := d.script.stmts[min(d.nextStmt+1, len(d.script.stmts)):]
	d.sess.Tooling().LeaveOut(rest)
	return lang.Escape(d.sess.Tooling().ScriptReport().StopSentences())
}

// expectsError reports whether an EXPECT at or after the statement of r names the error of r.
func (s *Script) expectsError(r *session.Result) bool {
	// The lines of a sourced file cannot be compared with those of the script.
	if r.File != s.Name {
		return true
	}
	return slices.ContainsFunc(s.stmts, func(st lang.Statement) bool {
		expect, isExpect := st.Node.(lang.Expect)
		return isExpect && st.Pos.Line >= r.Line && expect.Names(r.Error.Code)
	})
}
