package session

import (
	"cmp"
	"fmt"
	"slices"

	"conclave/engine/errcode"
	"conclave/engine/protocol/nodename"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/journal"
	"conclave/repl/session/internal/keyspread"
)

// Failure is a reason for a script to fail: an EXPECT that did not hold, or an error that no EXPECT
// matched. Like a Result, its text is not escaped.
type Failure struct {
	File    string
	Line    int
	Code    string
	Message string

	order         int  // sequence number, to report open errors in the order they occurred
	entry         int  // journal index of the statement, or -1
	canFailScript bool // it occurred while failures were tracked

	// session and canonical are the Session and the Statement of the result with the error.
	session, canonical string

	statement string         // that failed, if `=> ERROR` after it would match the error; otherwise ""
	names     nodename.Table // of the nodes in statement
	kind      statementKind
	typed     string // the statement, even if it did not parse
	// splitsTxn means that the statements after it would commit only a part of a transaction.
	splitsTxn bool
	// isSourced means that the error occurred while a SOURCE was running.
	isSourced bool
	// hasFailedExpectation means that an EXPECT of this error has failed, and is a failure of its own.
	hasFailedExpectation bool
	// remedy is nil unless the error is the NODE_UP of a node whose crash point has not fired.
	remedy *crashRemedy
	// isTaken means that TakeFailures has returned this failure.
	isTaken bool
}

// script tracks the failures of the running script. An error is first open: an EXPECT may still
// match it. It is confirmed as a failure when its session runs another statement, or ends.
type script struct {
	// setup is what was in force when Sandbox began.
	setup setupState

	depth          int // nesting depth of SOURCE
	failures       []Failure
	sandboxed      bool   // Sandbox is running
	halted         bool   // no further statement runs
	notRun         int    // the statements that were left out because of halted
	hasLeftOutQuit bool   // one of them is a QUIT, which ends the count
	expectFailed   bool   // the last statement was an EXPECT that did not hold
	failedIn       string // the session of the last statement, if that returned an error
	lastOrder      int
	changed        bool // the user changed state, so expectations need not hold
	abandoned      bool // the user started another lesson
	saved          savedRun
	// passed has the confirmed errors after which the script has gone on. They are not among failures.
	passed []Failure
	// spread finds out whether the keys of the script should be on more nodes.
	spread keyspread.Tracker
}

// Failures returns the confirmed failures, in the order they were confirmed. An error of a
// session's last statement is not among them yet, because an EXPECT ERROR may follow.
func (s *Sessions) Failures() []Failure { return s.script.failures }

// Halted reports whether a failure has ended the script. Execute then does nothing.
func (s *Sessions) Halted() bool { return s.script.halted }

// tracksFailures reports whether errors count as failures. They do in a script, and in a sourced
// file even at the prompt.
func (s *Sessions) tracksFailures() bool {
	return !s.script.changed && (s.config.Policy != Prompt || s.script.depth > 0)
}

// TakePart calls run, which executes the user's stmts while a script is paused. Their errors are
// not failures. Once one of them changes state, the rest of
// the script cannot fail either.
func (s *Sessions) TakePart(stmts []lang.Statement, run func()) {
	depth, policy, running, before := s.script.depth, s.config.Policy, s.interrupt.running.Load(),
		s.generation
	s.script.depth, s.config.Policy = 0, Prompt
	run()
	s.script.depth, s.config.Policy = depth, policy
	s.interrupt.running.Store(running)
	for _, st := range stmts {
		s.script.changed = s.script.changed || !lang.RowOf(st.Node).Does.Has(trait.Inspects)
		switch st.Node.(type) {
		case lang.Lesson, lang.Exercise, lang.Dashboard: // the dashboard can restart the lesson
			s.script.abandoned = s.script.abandoned || s.generation != before
		}
	}
}

// Left reports whether the rest of the script must be skipped, after QUIT or because the user
// started another lesson.
func (s *Sessions) Left() bool { return s.quit || s.script.abandoned }

// Changed reports whether the user has changed state during the running script.
func (s *Sessions) Changed() bool { return s.script.changed }

// trackResult makes r the result that the session's next EXPECT compares, and records its error as
// an open error or a failure. r must not be changed afterwards.
func (s *Sessions) trackResult(c *client, r *Result, entry int) {
	_, expects := r.Stmt.(lang.Expect)
	if !r.Resumed {
		s.script.expectFailed, s.script.failedIn = expects && r.Error != nil, ""
		if r.Error != nil {
			s.script.failedIn = c.Name
		}
	}
	if expects {
		if r.Error != nil && s.tracksFailures() {
			if n := len(c.openErrors); n > 0 && c.last != nil && c.last.Error != nil {
				c.openErrors[n-1].hasFailedExpectation = true
			}
			s.addFailures(s.newFailure(c, r, entry))
		}
		return
	}
	// USE, SAY, PAUSE and AWAIT replace the last result only if they fail, so that an EXPECT can
	// match the error.
	if journal.KeepsLastResult(r.Stmt) && r.Error == nil {
		if _, is := r.Stmt.(lang.Use); is && s.clients.current.last == nil {
			// there is no earlier result to preserve
			s.clients.current.last, s.clients.current.lastEntry = r, entry
		}
		return
	}
	entry = s.recordResult(r, entry)
	if r.Error != nil {
		c.openErrors = append(c.openErrors, s.newFailure(c, r, entry))
	}
	c.last, c.lastEntry = r, entry
}

// hasWaited reports whether r, which is about to replace the last result of c, ends a wait that the script
// can see. A statement that has only waited for the steps of a dashboard has no such wait.
func (s *Sessions) hasWaited(c *client, r *Result) bool {
	isPlayedBack := s.isPlayingBack != nil && s.isPlayingBack()
	if !r.Resumed || !isPlayedBack || c.last == nil {
		return r.Resumed
	}
	return c.last.WaitsFor == nil || c.last.WaitsFor.Reason != view.WaitStep
}

func (s *Sessions) newFailure(c *client, r *Result, entry int) Failure {
	s.script.lastOrder++
	message, statement := r.Error.Message, ""
	switch {
	case isWrongName(r.Error.Code): // it gets no advice to expect it
	case isPlayedStep(r):
		message += fmt.Sprintf(" If %s is meant to fail, add `%s: EXPECT ERROR %s` after the statement that "+
			"runs it.", r.Subject, r.Session, r.Error.Code)
	case s.hasWaited(c, r):
		message += fmt.Sprintf(" If this end of the wait is intended, add `%s: EXPECT ERROR %s` after the "+
			"statement that causes it.", r.Session, r.Error.Code)
	default:
		statement = s.clients.expectableStatement(r)
	}
	typed := r.Statement
	if bad, isInvalid := r.Stmt.(lang.Invalid); isInvalid {
		typed = bad.Err.Text
	}
	_, losesBegin := r.Stmt.(lang.Begin)
	return Failure{
		File: r.File, Line: r.Line, Code: r.Error.Code, Message: message,
		order: s.script.lastOrder, entry: entry, canFailScript: s.tracksFailures(),
		session: r.Session, canonical: r.Statement, remedy: s.crashRemedyFor(r),
		statement: statement, names: r.Names, kind: statementKindOf(r.Stmt),
		typed: typed, splitsTxn: c.canCommit() || losesBegin, isSourced: len(s.sources.running) > 0,
	}
}

// matchError removes session c's latest open error that want names, and reports whether there was one.
// An error that is expected causes no warning, and stops no paste.
func (s *Sessions) matchError(c *client, want lang.Expectation) bool {
	expect := lang.Expect{Alternatives: []lang.Expectation{want}}
	for i, f := range slices.Backward(c.openErrors) {
		if !expect.Names(f.Code) {
			continue
		}
		c.openErrors = slices.Delete(c.openErrors, i, i+1)
		if len(c.missing.now) > 0 {
			s.setMissing(c, c.missing.now.Without(f.typed))
		}
		if s.paste.failedBegin == c.Name {
			s.paste.failedBegin = ""
		}
		return true
	}
	return false
}

// addFailures confirms failures. It returns false if the script has halted.
func (s *Sessions) addFailures(f ...Failure) bool {
	if len(f) == 0 {
		return true
	}
	for _, failure := range f {
		if s.canPass(failure) {
			s.script.passed = append(s.script.passed, failure)
			continue
		}
		s.script.failures = append(s.script.failures, failure)
		s.script.saved.count(failure)
		s.script.halted = s.script.halted || s.isHaltedBy(failure)
	}
	lacksWrite := func(c *client) bool { return len(c.missing.now) > 0 }
	if s.script.halted && slices.ContainsFunc(s.clients.all, lacksWrite) {
		s.script.failures[0].splitsTxn = true
	}
	return !s.script.halted
}

// Pending returns the failures that End would add now: unmatched errors, and unfinished work such as
// a crash point that has not fired.
func (s *Sessions) Pending() []Failure {
	var pending []Failure
	for _, c := range s.clients.all {
		pending = append(pending, c.openErrors...)
	}
	return append(pending, s.unfinishedWork()...)
}

// closeErrors turns the open errors of clients into failures, when they run their next statement or
// end. It returns false if the script has halted.
func (s *Sessions) closeErrors(clients ...*client) bool {
	var open []Failure
	for _, c := range clients {
		for _, f := range c.openErrors {
			if f.canFailScript {
				open = append(open, f)
			}
		}
		c.openErrors = nil
	}
	return s.addFailures(inOrder(open)...)
}

// inOrder sorts failures by when they occurred.
func inOrder(list []Failure) []Failure {
	slices.SortStableFunc(list, func(a, b Failure) int { return cmp.Compare(a.order, b.order) })
	return list
}

// handleExpect compares the session's last result with the alternatives. An alternative that names
// an open error clears it, even if another alternative also holds. That includes an error that was
// followed at once by a resumed result of the same session.
func handleExpect(s *Sessions, call *callState, st lang.Expect) *Error {
	last := call.client.last
	holds := call.client.expectWaits(st)
	if last == nil && holds {
		return nil
	}
	if last == nil {
		return errs.New(errcode.Expectation, "%s has no result yet to compare.", call.client.Name)
	}
	// In a saved run or a student's submission, the refusal would cost the statements after it.
	isStored := call.isSaved || s.script.sandboxed
	if call.HasLowerCaseOK && !isStored && result.ReadsOneValue(last) {
		return errs.New(errcode.Expectation, "%s", result.AmbiguousOK)
	}
	if problem := last.CheckNodes(st); problem != "" {
		return errs.New(errcode.Expectation, "%s", problem)
	}
	for _, a := range st.Alternatives {
		fit := last.Fits(a)
		switch a.(type) {
		case lang.ExpectError, lang.ExpectCode:
			fit = s.matchError(call.client, a) || fit
		case lang.ExpectAnomaly:
			if fit {
				s.matchError(call.client, lang.ExpectError(last.Error.Code))
			}
		}
		holds = holds || fit
	}
	if holds {
		return nil
	}
	if w := call.client.waiting(); w != nil && last.Status == Waiting { // the lock may have passed on
		current := *last
		current.WaitsFor = w.waitsFor()
		last = &current
	}
	if last.Error != nil && last.Error.Code == errcode.NotChecked { // it is unknown whether st holds
		s.matchError(call.client, lang.ExpectError(errcode.NotChecked))
		return errs.New(errcode.NotChecked, "%s", last.Error.Message)
	}
	return errs.New(errcode.Expectation, "%s", last.Mismatch(st))
}
