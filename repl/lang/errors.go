package lang

import (
	"fmt"

	"conclave/engine/errcode"
)

// The error codes that parsing can produce.
const (
	CodeSyntax = errcode.Syntax
	CodeLimit  = errcode.Limit // a line over 4 MiB, or a failed CheckLimits
)

// Error is a parse error. Message is one sentence, already escaped.
type Error struct {
	File    string // "" if the input is not a file
	Pos     Pos
	Session string // the session prefix in effect; "" means the current session
	Code    string // CodeSyntax or CodeLimit
	Message string
	State   string // the SQLSTATE, if it is not that of a syntax error
	InSQL   bool   // in a SQL statement, which can be long: always print Pos with the message
	// Answer is the shortened line if it looks like program output that was pasted along with
	// statements.
	Answer string
	// Meant is the statement that was probably meant, or "". If Txn is not 0, it is the statement
	// without the ID of that transaction.
	Meant string
	Txn   TxnID
	// IsTxnUncertain means that Txn may be a part of the data, or the name of a session.
	IsTxnUncertain bool
	// Text is the statement as it was written, on one line, or "" if the error is not that of one statement.
	Text string

	// isStep means that the unknown first word is a step of a schedule, such as r1(A).
	isStep bool
	// awaitsNames means that the statement may be valid once the names of the nodes are known, so
	// ParseFile does not report the error.
	awaitsNames bool
	// dependsOnNames means that the parser has rejected Text, and may accept it for other names.
	dependsOnNames bool
}

// Error formats e as file:line:column: CODE: message.
func (e *Error) Error() string {
	file := ""
	if e.File != "" {
		file = Escape(e.File) + ":"
	}
	return fmt.Sprintf("%s%d:%d: %s: %s", file, e.Pos.Line, e.Pos.Col, e.Code, e.Message)
}
