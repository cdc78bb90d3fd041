package verdict

import (
	"fmt"
	"strings"

	"conclave/util/text/phrase"
)

// This file has what EXPLORE, COMPARE and `conclave test`, which judge a whole script, have in common.

// Statement identifies a statement of a script.
type Statement struct {
	Session string // "" if it goes without saying
	Text    string
	File    string // "" for the script itself
	Line    int    // 0 if the statement is in no file
}

// String returns a phrase such as "a's GET bob in line 3 of setup.kv".
func (s Statement) String() string {
	const maxWidth = 70
	text := phrase.Cut(s.Text, maxWidth)
	if s.Session != "" {
		text = s.Session + "'s " + text
	}
	if s.Line != 0 {
		text += fmt.Sprintf(" in line %d", s.Line)
	}
	if s.File != "" {
		text += " of " + s.File
	}
	return text
}

// StatementError is the error of a statement.
type StatementError struct {
	Code  string
	Cause string // without a final full stop; may be ""
}

// NewStatementError returns an error whose cause is message without its suffix advice, which may be "".
func NewStatementError(code, message, advice string) StatementError {
	cause := strings.TrimSpace(strings.TrimSuffix(message, advice))
	return StatementError{Code: code, Cause: strings.TrimSuffix(cause, ".")}
}

// String returns the code and the cause, to end a sentence.
func (e StatementError) String() string {
	if e.Cause == "" {
		return e.Code
	}
	return e.Code + ": " + e.Cause
}

// UnendedTxn means that a script never commits a transaction that has written. The transaction is
// therefore in no cycle, whatever it has read.
type UnendedTxn struct {
	notChecked
	Session    string
	IsPrepared bool // by PREPARE TRANSACTION
}

// Message implements Limit.
func (l UnendedTxn) Message() string {
	state := "has written"
	if l.IsPrepared {
		state = "is prepared"
	}
	return fmt.Sprintf("%s's transaction %s, but the script never ends it, and only committed transactions "+
		"are checked for cycles", l.Session, state)
}

// SkippedStatement means that the replay of a saved run has left out a statement that the run records as refused.
type SkippedStatement struct {
	notChecked
	Statement Statement
}

// Message implements Limit.
func (l SkippedStatement) Message() string {
	return l.Statement.String() + " was not run, because it was refused when this run was saved"
}

// UnusedSettings means that the user has configured the current cluster, on which the script did
// not run.
type UnusedSettings struct {
	noEffect
	Checker    string   // EXPLORE or COMPARE
	Statements []string // each a SET, a CLUSTER or an INVARIANT
}

// Message implements Limit.
func (l UnusedSettings) Message() string {
	n := len(l.Statements)
	return fmt.Sprintf("%s %s not used, because %s starts a new cluster: %s in the file",
		phrase.And(l.Statements), phrase.Form(n, "was", "were"), l.Checker,
		phrase.Form(n, "it belongs", "they belong"))
}
