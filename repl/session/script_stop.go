package session

import (
	"fmt"
	"slices"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session/internal/journal"
	"conclave/util/text/phrase"
)

// This file tells the user of a script that has halted what was left out, and how to continue.

// statementKind distinguishes the failed statements that need advice of their own.
type statementKind uint8

const (
	otherStatement statementKind = iota
	invalidStatement
	beginStatement
	sqlStatement
	unsafeStatement // it has not run; see Sessions.isUnsafe
)

func statementKindOf(st lang.Stmt) statementKind {
	switch st.(type) {
	case lang.Invalid:
		return invalidStatement
	case lang.Begin:
		return beginStatement
	}
	if lang.TreeOf(st) != nil {
		return sqlStatement
	}
	return otherStatement
}

// haltsBefore reports whether st would not run: it confirms an open error of its session as the
// failure that halts the script, it is unsafe, or the script has halted already.
func (s *Sessions) haltsBefore(st lang.Statement) bool {
	if s.script.halted || s.isUnsafe(&st) {
		return true
	}
	if !s.tracksFailures() || s.config.Policy == KeepGoing || journal.KeepsLastResult(st.Node) {
		return false
	}
	c := s.clients.of(st)
	if c == nil || len(c.openErrors) == 0 {
		return false
	}
	hasOutsideEffect := s.isUnsafeAfterDifference(&st) || s.isUnsafeAfterPassing(&st)
	halts := func(f Failure) bool { return f.canFailScript && (hasOutsideEffect || s.isHaltedBy(f)) }
	return slices.ContainsFunc(c.openErrors, halts)
}

// of returns the session in which st would run, or nil if st would create it.
func (cs *clientSet) of(st lang.Statement) *client {
	if st.Session == "" {
		return cs.current
	}
	return cs.find(st.Session)
}

// leaveOut counts statements that do not run if the script has halted. An expectation after => is
// part of its statement. Pasted output, and statements after QUIT, would not have run anyway.
func (sc *script) leaveOut(stmts []lang.Statement) {
	for _, st := range stmts {
		if !sc.halted || sc.hasLeftOutQuit {
			return
		}
		invalid, isInvalid := st.Node.(lang.Invalid)
		isPastedOutput := isInvalid && invalid.Err.Answer != ""
		if !st.Arrow && !isPastedOutput {
			sc.notRun++
		}
		sc.spread.ObserveLeftOut(st.Node)
		_, sc.hasLeftOutQuit = st.Node.(lang.Quit)
	}
}

// expectableStatement returns the statement of the failed result r as it can be written before
// `=> ERROR`, or "" for an EXPECT. r must neither end a wait nor be a step of a PLAY.
func (cs *clientSet) expectableStatement(r *Result) string {
	_, isExpect := r.Stmt.(lang.Expect)
	switch {
	case isExpect, r.Statement == "":
		return ""
	case r.Session != cs.current.Name:
		return r.Session + ": " + r.Statement
	}
	return r.Statement
}

// stopAdvice returns lines that say how many statements the failure f has kept from running, and
// the ways to continue. isPartial means that there may be more statements than were counted.
// keepGoing says how to run the script with --keep-going, or is "" if the command has no such flag. For example:
//
//	3 statements were not run. To go on,
//	  in line 7, write COMMIT => ERROR CONFLICT
//	  or run conclave with --keep-going
func stopAdvice(f Failure, notRun int, isPartial bool, keepGoing string) []string {
	count := describeNotRun(notRun, isPartial)
	if f.remedy != nil {
		return f.remedy.stopAdvice(count)
	}
	if count == "" {
		return f.adviceAtEnd()
	}
	if f.kind == invalidStatement {
		return f.adviceAfterSyntaxError(count)
	}
	if isWrongName(f.Code) {
		return []string{count + " To go on, correct the name in " + f.place() + "."}
	}
	if f.splitsTxn {
		return f.adviceInTxn(count)
	}
	if keepGoing == "" {
		return f.adviceWithoutFlag(count)
	}
	if !f.takesExpectation() {
		return []string{count + " To go on after a failure, " + keepGoing + "."}
	}
	return []string{count + " To go on,", "  " + f.expectationAdvice(), "  or " + keepGoing}
}

// adviceAtEnd is stopAdvice for a script that has left nothing out. It covers the errors that can be the point
// of a file, because their own messages only advise a retry or a repair.
func (f Failure) adviceAtEnd() []string {
	isInFile := Place{File: f.File}.IsInFile()
	if !isInFile || !slices.Contains(passableCodes, f.Code) {
		return nil
	}
	return []string{"if the error is intended,", "  " + f.howToExpect()}
}

// isWrongName reports whether an error code means that a statement names something that does not exist,
// whatever the transactions of the script have done. To expect that error, or to keep going, would remove
// the effect of the statement, such as the crash that the script is about.
func isWrongName(code string) bool {
	switch code {
	case errcode.NoSuchPoint, errcode.NoSuchNode, errcode.NoSuchSession, errcode.NoSuchParticipant,
		errcode.NoSuchLesson:
		return true
	}
	return false
}

// describeNotRun says how many statements were not run, or returns "" if all were.
func describeNotRun(notRun int, isPartial bool) string {
	count := phrase.Count(notRun, "statement") + " were not run."
	if notRun == 1 {
		count = "1 statement was not run."
	}
	switch {
	case notRun == 0 && !isPartial:
		return ""
	case notRun == 0:
		return "the rest of the input was not run."
	case isPartial:
		return "at least " + count
	}
	return count
}

// adviceAfterSyntaxError is stopAdvice for a statement that did not parse. It does not offer --keep-going, because
// the later lines may be a part of that statement, such as the body of a procedure.
func (f Failure) adviceAfterSyntaxError(count string) []string {
	return []string{count + " To go on, correct " + f.place() + "."}
}

// adviceWithoutFlag is stopAdvice for a command that has no flag --keep-going.
func (f Failure) adviceWithoutFlag(count string) []string {
	if f.Code == errcode.Expectation {
		return []string{count + " To go on, correct " + f.place() + "."}
	}
	return []string{count + " To go on, remove the cause of the error or, if it is intended,", "  " + f.howToExpect()}
}

// adviceInTxn is stopAdvice for a failure after which --keep-going would commit a part of a transaction.
func (f Failure) adviceInTxn(count string) []string {
	if !f.takesExpectation() {
		return []string{count + " To go on, correct " + f.place() + "."}
	}
	consequence := "An open transaction then goes on without that statement."
	if f.kind == beginStatement && f.Code != errcode.TxnOpen {
		consequence = "No transaction then begins, so the statements after it autocommit."
	}
	return []string{
		count + " Remove the cause of the error or, if it is intended,",
		"  " + f.expectationAdvice(),
		consequence,
	}
}

func (f Failure) place() string { return describePlace(Place{File: f.File, Line: f.Line}) }

// describePlace returns the line of a place, and its file unless that is standard input.
func describePlace(at Place) string {
	if at.File == "-" || at.File == "" {
		return fmt.Sprintf("line %d", at.Line)
	}
	return fmt.Sprintf("line %d of %s", at.Line, at.File)
}

// howToExpect is like expectationAdvice, but also covers the errors that `=>` cannot match.
func (f Failure) howToExpect() string {
	if f.takesExpectation() {
		return f.expectationAdvice()
	}
	return fmt.Sprintf("for %s, add `%s: EXPECT ERROR %s` after the statement that causes the error",
		f.place(), f.session, f.Code)
}

// expectationAdvice says how to make the script expect the error of f. A SQL statement is not
// spelled out, because it may span lines, of which a replacement would leave all but the first.
func (f Failure) expectationAdvice() string {
	const longest = 200
	expectation := "=> ERROR " + f.Code
	if f.kind == sqlStatement || len(f.statement) > longest {
		return "add " + expectation + " at the end of the statement that starts in " + f.place()
	}
	return "in " + f.place() + ", write " + f.statement + " " + expectation
}

// takesExpectation reports whether => can follow the statement of f. Some take the rest of their line.
func (f Failure) takesExpectation() bool {
	stmts, syntaxErrs := lang.ParseLineFor(f.statement+" => OK", 1, f.names)
	return len(syntaxErrs) == 0 && len(stmts) == 2 // the statement and its expectation
}

// HaltsBefore reports whether the script would halt instead of running st.
func (t Tooling) HaltsBefore(st lang.Statement) bool { return t.sessions.haltsBefore(st) }

// LeaveOut counts statements that the caller does not submit because the script has halted.
func (t Tooling) LeaveOut(stmts []lang.Statement) { t.sessions.script.leaveOut(stmts) }
