package repl

import (
	"bytes"
	"errors"

	"conclave/repl/lang"
	"conclave/repl/lang/input"
	"conclave/repl/session"
	"conclave/repl/terminal"
)

// maybeTurnPage waits for a key if the next statement of a lesson would scroll unread output off
// the screen. It never splits a caption (consecutive SAY lines), a question and its PAUSE, or a
// statement and its `=>` expectation (Arrow).
func (r *runner) maybeTurnPage(rest []lang.Statement) {
	if r.page != nil {
		r.page.beforeStatement(rest[0])
		return
	}
	if pauseRows(rest[0]) > 0 || r.tty == nil || rest[0].Arrow {
		return
	}
	inside := r.inCaption
	say, ok := rest[0].Node.(lang.Say)
	r.inCaption = ok && say.Text != ""
	_, height := terminal.Size(r.opts.Stdout)
	if !(inside && r.inCaption) && r.out.rows > maxUsedRows(rest, height) {
		r.pause()
	}
}

// maxUsedRows returns how many rows may already be in use if the next unit is still to fit on the
// screen. A unit is a caption, including its PAUSE if it has one, or a statement and its result.
func maxUsedRows(rest []lang.Statement, height int) int {
	const resultRows = 7
	lines := 0
	for lines < len(rest) {
		if _, ok := rest[lines].Node.(lang.Say); !ok {
			break
		}
		lines++
	}
	switch {
	case lines == 0:
		return height - resultRows
	case lines < len(rest) && pauseRows(rest[lines]) > 0:
		return height - pauseRows(rest[lines]) - lines
	}
	return min(height*2/3, height-resultRows-lines)
}

// pauseRows returns the rows that st needs while it waits for a key, or 0 if it does not wait.
func pauseRows(st lang.Statement) int {
	switch st.Node.(type) {
	case lang.Pause:
		return 1
	case lang.Ask:
		return 2
	}
	return 0
}

// waitForKey waits for a key and reports whether the user has started typing a line instead.
func (r *runner) waitForKey() (typed bool) {
	r.flushBeforePrompt()
	typed = r.tty.Pause()
	r.out.rows = 0
	return typed
}

// pause implements PAUSE. It waits for a key, and runs any lines that the user types meanwhile.
func (r *runner) pause() {
	if r.page != nil && !r.page.beforeWait() {
		return
	}
	for r.waitForKey() && r.runLineAtPause() {
		if r.page != nil {
			r.page.show()
		}
	}
}

// runLineAtPause reads and runs a line during a PAUSE, and reports whether the pause continues.
func (r *runner) runLineAtPause() bool {
	for entry, err := range r.readEntries(input.NewPrompt()) {
		if err != nil {
			return errors.Is(err, terminal.ErrInterrupted)
		}
		if !r.runAtPause(entry) {
			return false
		}
	}
	return true
}

// runAtPause runs a line typed at a PAUSE or a question, and reports whether the script continues.
// TakePart keeps the line's errors from failing the script. Left means that the user has quit or
// has started another lesson.
func (r *runner) runAtPause(entry input.Entry) bool {
	sess := r.sess.Load()
	_ = r.addToHistory(entry) // the main prompt loop reports such errors
	saved := r.echoState
	r.echoState = echoState{}
	sess.TakePart(entry.Stmts, func() { r.runLine(entry.Stmts) })
	r.echoState = saved
	return !sess.Left()
}

// printPaged prints HELP, or the rows of a typed SELECT, one screen at a time. It reports whether
// it handled res.
func (r *runner) printPaged(res *session.Result) bool {
	_, help := res.Stmt.(lang.HelpOn)
	// Of tables, only those of a typed SQL statement are paged.
	rows := res.Became != nil && res.Rows != nil && res.File == "-"
	isLong := help || rows
	canPage := r.tty != nil && r.text != nil && r.out.isTerminal
	if !isLong || !canPage || r.inDashboard.Load() {
		return false
	}
	r.printPages(r.printer.Append(nil, res), help)
	return true
}

// printPages prints help, or else rows, one screen at a time.
func (r *runner) printPages(text []byte, isHelp bool) {
	lines := bytes.SplitAfter(text, []byte("\n"))
	for _, height := terminal.Size(r.opts.Stdout); ; {
		n := min(height-1, len(lines))
		r.out.lines(func(dst []byte) []byte { return append(dst, bytes.Join(lines[:n], nil)...) })
		if lines = lines[n:]; len(lines) < 2 { // the last element is empty
			return
		}
		if r.quitsPaging(isHelp, len(lines)-1) || r.interrupted.Load() {
			return
		}
	}
}

// quitsPaging waits for the user's key after a page, and reports whether the remaining lines are unwanted.
func (r *runner) quitsPaging(isHelp bool, numLeft int) bool {
	if isHelp {
		return r.waitForKey()
	}
	return !r.wantsNextPage(numLeft)
}
