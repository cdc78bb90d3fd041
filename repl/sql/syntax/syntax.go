// Package syntax parses SQL. It knows nothing about tables; package sql executes the statements.
//
// A tree is immutable once built, so goroutines can share a statement.
//
// Deprecated: use package lang, which parses SQL too. This package only forwards its released names
// to internal/sql/parse and internal/sql/types, and gets no new ones.
package syntax

import (
	"conclave/internal/sql/parse"
	"conclave/internal/sql/types"
)

type (
	// Pos is a position in a script. Line and column start at 1; the column counts characters.
	Pos = parse.Pos
	// Name is an identifier and its position.
	Name = parse.Name
	// Kind is the kind of a statement.
	Kind = parse.Kind
	// Statement is a parsed statement. Fields that do not apply to its Kind are zero.
	Statement = parse.Statement
	// Locking is FOR UPDATE|SHARE [NOWAIT | SKIP LOCKED].
	Locking = parse.Locking
	// Item is a named expression.
	Item = parse.Item
	// Order is one element of ORDER BY.
	Order = parse.Order
	// Definition holds the clauses of CREATE and DROP.
	Definition = parse.Definition
	// Field is a column as CREATE TABLE declares it.
	Field = parse.Field
	// Op is the operator of an expression.
	Op = parse.Op
	// Expr is an expression.
	Expr = parse.Expr
	// Error is a syntax error.
	Error = parse.Error
	// End finds the end of a statement that may span lines.
	End = parse.End
	// Type is the kind of a value.
	Type = types.Kind
	// Value is one value. The zero value is NULL.
	Value = types.Value
)

// The basic kinds of statement.
const (
	Select      = parse.Select
	Insert      = parse.Insert
	Update      = parse.Update
	Delete      = parse.Delete
	CreateTable = parse.CreateTable
	CreateIndex = parse.CreateIndex
	DropTable   = parse.DropTable
	DropIndex   = parse.DropIndex
)

// The basic operators. Count to Avg are aggregates.
const (
	Literal = parse.Literal
	Column  = parse.Column
	Or      = parse.Or
	And     = parse.And
	Not     = parse.Not
	IsNull  = parse.IsNull
	Eq      = parse.Eq
	Ne      = parse.Ne
	Lt      = parse.Lt
	Le      = parse.Le
	Gt      = parse.Gt
	Ge      = parse.Ge
	In      = parse.In
	Between = parse.Between
	Like    = parse.Like
	Concat  = parse.Concat
	Add     = parse.Add
	Sub     = parse.Sub
	Mul     = parse.Mul
	Div     = parse.Div
	Mod     = parse.Mod
	Neg     = parse.Neg
	Count   = parse.Count
	Sum     = parse.Sum
	Min     = parse.Min
	Max     = parse.Max
	Avg     = parse.Avg
)

// The basic kinds of value.
const (
	Null = types.Null
	Int  = types.Int
	Text = types.Text
	Bool = types.Bool
	Real = types.Real
)

// Placeholders for names. Next and Error.Wanted list them beside keywords and punctuation.
const (
	ATable  = parse.ATable
	AColumn = parse.AColumn
	AnIndex = parse.AnIndex
)

// Parse parses one statement, without its semicolon. at is the position of src, for errors.
func Parse(src string, at Pos) (*Statement, *Error) { return parse.Parse(src, at) }

// Next returns what can follow src, the start of a statement, and the statement's table if src
// names it.
func Next(src string) (wanted []string, table string) { return parse.Next(src) }

// Begins reports whether line starts with a SQL statement.
func Begins(line string) bool { return parse.Begins(line) }

// Instead returns the advice for an unsupported SQL statement that starts with word, or "".
func Instead(word string) string { return parse.Instead(word) }

// QuoteName returns name as a SQL identifier, quoted only if necessary.
func QuoteName(name string) string { return parse.QuoteName(name) }

// OfInt returns an INT value.
func OfInt(n int64) Value { return types.OfInt(n) }

// OfText returns a TEXT value.
func OfText(s string) Value { return types.OfText(s) }

// OfReal returns a REAL value.
func OfReal(f float64) Value { return types.OfReal(f) }

// OfBool returns a BOOL value.
func OfBool(b bool) Value { return types.OfBool(b) }
