package drive

import (
	"strings"

	"conclave/repl/lang"
	"conclave/repl/session"
)

// A script that SAVE has written goes on after a result that differs from the saved one. It fails once
// it has ended, and the user can continue on its cluster.

// isSaved reports whether the script has SAVE's header.
func (s *Script) isSaved() bool { return len(s.stmts) > 0 && s.stmts[0].IsSaved }

// firstDifference returns the first result of a saved run that has differed so far, or nil.
func (d *Driver) firstDifference() *session.Failure {
	if !d.Scripted() {
		return nil
	}
	return d.sess.Tooling().ScriptReport().FirstDifference
}

// shownFailure returns the failure that the screen reports, or nil. That of a saved run which has
// reached its end is shown until the user changes the run.
func (d *Driver) shownFailure() *session.Failure {
	if d.intervened {
		return d.failed
	}
	return d.Failed()
}

// differenceReport returns the message that ends a replay that has differed, or "".
func (d *Driver) differenceReport() string {
	if d.shownFailure() == nil {
		return ""
	}
	lines := d.sess.Tooling().ScriptReport().DescribeReplay(!d.Ended())
	return lang.Escape(strings.Join(lines, " "))
}
