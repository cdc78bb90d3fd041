package session

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session/internal/journal"
)

// In a lecture, an error such as CONFLICT is often the point of the script, and its author has written
// no `=> ERROR`. So the commands that present a script (dash, lesson and diagram) pass such an error: it
// is reported, and the command exits with 1, but the script goes on. As in a replay that has differed,
// the later statements must then change nothing outside the process.

// passableCodes are the errors that concurrency and faults cause in a correct script.
var passableCodes = []string{
	errcode.Conflict, errcode.Deadlock, errcode.Locked,
	errcode.Unavailable, errcode.OutcomeUnknown, errcode.TxnAborted,
}

// isViolation reports whether an error reports a violated invariant or an anomaly, which can be the point
// of a script too. The statement that returns it has had its effect, so no transaction lacks a write.
func isViolation(code string) bool { return code == errcode.Invariant || code == errcode.Anomaly }

// PassErrors makes scripts pass errors until stop is called. It is for a dashboard that borrows the sessions
// of the prompt.
func (t Tooling) PassErrors() (stop func()) {
	s := t.sessions
	before, passed := s.config.Tooling.PassesErrors, s.script.passed
	s.config.Tooling.PassesErrors = true
	return func() {
		s.config.Tooling.PassesErrors = before
		s.script.passed = passed
	}
}

// canPass reports whether the script goes on after the error f. It does not if the rest of the script could
// commit a part of a transaction. Sourced files and saved runs have rules of their own.
func (s *Sessions) canPass(f Failure) bool {
	if !s.config.Tooling.PassesErrors || s.outsideState() != "" {
		return false
	}
	hasOwnRule := f.isSourced || s.script.saved.isDifference(f)
	isHarmless := isViolation(f.Code) || (slices.Contains(passableCodes, f.Code) && !f.splitsTxn)
	return isHarmless && !hasOwnRule
}

// PassedBefore returns the error that the script would pass if it ran st now, or nil. Under any other
// command, the script would halt there.
func (t Tooling) PassedBefore(st lang.Statement) (passed *Failure) {
	c := t.sessions.clients.of(st)
	if c == nil || journal.KeepsLastResult(st.Node) {
		return nil
	}
	for _, f := range c.openErrors {
		switch {
		case !f.canFailScript:
		case !t.sessions.canPass(f):
			return nil
		default:
			passed = &f
		}
	}
	return passed
}

// PassOpenErrors passes the open errors that can be passed. It is called when no EXPECT can follow.
func (t Tooling) PassOpenErrors() { t.sessions.passOpenErrors() }

// PassErrorsOfLine is PassOpenErrors for one line of the script. An EXPECT may still match the other errors.
func (t Tooling) PassErrorsOfLine(line int) {
	t.sessions.passSelectedErrors(func(f Failure) bool { return f.Line == line })
}

func (s *Sessions) passOpenErrors() { s.passSelectedErrors(func(Failure) bool { return true }) }

func (s *Sessions) passSelectedErrors(isSelected func(Failure) bool) {
	for _, c := range s.clients.all {
		var rest []Failure
		for _, f := range c.openErrors {
			if f.canFailScript && s.canPass(f) && isSelected(f) {
				s.script.passed = append(s.script.passed, f)
			} else {
				rest = append(rest, f)
			}
		}
		c.openErrors = rest
	}
}

// PassedErrors returns the errors that the script has passed, in the order in which they occurred. Each
// message ends with the expectation that would match it.
func (r ScriptReport) PassedErrors() []Failure {
	passed := inOrder(slices.Clone(r.passed))
	for i := range passed {
		// The message of any other error already advises an EXPECT.
		if f := &passed[i]; f.statement != "" {
			f.Message += " If this is intended, " + f.expectationAdvice()
		}
	}
	return passed
}

// isUnsafeAfterPassing reports whether a script that has passed an error must halt before st.
func (s *Sessions) isUnsafeAfterPassing(st *lang.Statement) bool {
	return s.config.Tooling.PassesErrors && s.tracksFailures() && journal.TraitsOf(st.Node).Has(journal.OutsideEffect)
}

// unsafeFailure returns the failure of a script that has passed an error, and halts before st.
func (sc *script) unsafeFailure(st *lang.Statement, at Place) Failure {
	return Failure{
		File: at.File, Line: cmp.Or(at.Line, st.Pos.Line), Code: errcode.Expectation, kind: unsafeStatement,
		Message: fmt.Sprintf("%s was not run, to change nothing outside the process after the error in line %d.",
			lang.Keyword(st.Node), sc.passed[0].Line),
	}
}

// adviceAfterUnsafe is stopAdvice for an unsafeFailure.
func (r ScriptReport) adviceAfterUnsafe(count string) []string {
	lines := []string{count + " To go on, expect each earlier error:"}
	for _, f := range inOrder(slices.Clone(r.passed)) {
		lines = append(lines, "  "+f.howToExpect())
	}
	return lines
}

// StopSentences returns the lines of Describe as one line, for a script that passes errors and has halted
// nevertheless. Otherwise, and for a saved run, it returns "".
func (r ScriptReport) StopSentences() string {
	if r.hasKeepGoing || r.FirstDifference != nil {
		return ""
	}
	return joinAdvice(r.Describe(false))
}

// joinAdvice joins the lines of a stopAdvice. An indented line is an item, which has no punctuation.
func joinAdvice(lines []string) string {
	var text strings.Builder
	followsItem := false
	for i, line := range lines {
		isItem := strings.HasPrefix(line, " ")
		switch {
		case followsItem && isItem:
			text.WriteString(", and ")
		case followsItem:
			text.WriteString(". ")
		case i > 0:
			text.WriteString(" ")
		}
		text.WriteString(strings.TrimSpace(line))
		followsItem = isItem
	}
	return text.String()
}

// HasOutsideEffect reports whether st writes a file, or lets a later COMMIT call another process.
func HasOutsideEffect(st lang.Stmt) bool {
	return journal.TraitsOf(st).Has(journal.OutsideEffect)
}
