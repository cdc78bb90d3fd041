package sqlerr

import (
	"cmp"
	"fmt"
	"strings"
	"unicode/utf8"
)

// Drivers read more of an error than its SQLSTATE: they parse some messages, and compare some
// fields. An Error therefore has a second form for connections, beside the sentence that scripts get.

// These are the functions of PostgreSQL that drivers look for in the field Routine, to decide
// whether to prepare a statement again.
const (
	RoutineRevalidate    = "RevalidateCachedQuery"
	RoutineFetchPrepared = "FetchPreparedStatement"
	RoutineAssign        = "transformAssignedExpr"
)

// Wire holds the fields of an ErrorResponse that only connections get.
type Wire struct {
	Message, Detail string // PostgreSQL's; if set, they replace Error.What and Error.Detail
	Hint            string // if set, it replaces Error.Fix
	Schema          string // of Error.Table
	Routine         string
	// Pos is set for the errors of the parser and the binder, for which PostgreSQL has a position too.
	Pos Pos
	// Position is Pos as the number of a character in the client's query, from 1. Locate sets it.
	Position int
}

// WithWireMessage sets the message that connections get, and returns e.
func WithWireMessage(e *Error, format string, args ...any) *Error {
	e.Wire.Message = fmt.Sprintf(format, args...)
	return e
}

// WithRoutine sets the field Routine, and returns e.
func WithRoutine(e *Error, routine string) *Error {
	e.Wire.Routine = routine
	return e
}

// WithWireHint sets the advice that connections get, where the prompt's would not work. It returns e.
func WithWireHint(e *Error, hint string) *Error {
	e.Wire.Hint = hint
	return e
}

// WithPosition sets the position that connections get, and returns e.
func WithPosition(e *Error, at Pos) *Error {
	e.Wire.Pos = at
	return e
}

// ReportPosition makes the argument of Error.At the position that connections get, unless
// WithPosition has set another. It returns e, which may be nil.
func ReportPosition(e *Error) *Error {
	if e == nil {
		return nil
	}
	return WithPosition(e, cmp.Or(e.Wire.Pos, e.at))
}

// Locate returns a copy of e with its Position, if it has one. The statement that has failed starts
// at the byte offset start of query.
func Locate(e *Error, query string, start int) *Error {
	pos := e.Wire.Pos
	if pos.Line == 0 {
		return e
	}
	for range pos.Line - 1 {
		start += strings.IndexByte(query[start:], '\n') + 1
	}
	located := *e
	located.Wire.Position = utf8.RuneCountInString(query[:start]) + pos.Col
	return &located
}

// WireMessage returns the field Message of e. It does not repeat the field Position.
func WireMessage(e *Error) string {
	message := strings.TrimSuffix(e.What, ".")
	if e.Wire.Position > 0 {
		message = strings.TrimSuffix(message, positionSuffix(e.at))
	}
	return cmp.Or(e.Wire.Message, message)
}
