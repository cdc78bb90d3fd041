// Package bind resolves the names in a syntax tree and gives each expression its type. It reads no
// row, so an invalid statement also fails on an empty table, and the types of a statement's result
// and parameters are known without running it.
//
// Every column of every relation in a statement gets a slot: an index into one array of values.
// Operators pass rows by filling slots, so a join copies nothing, and a correlated subquery reads
// the outer row where it is.
//
//	SELECT a.n + 1 FROM a JOIN b ON a.id = b.id        slots  0 1 | 2 3 | 4
//	                                                          a     b     a.n + 1
package bind

import (
	"slices"

	"conclave/sql/builtin"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// Statement is a bound query, INSERT, UPDATE or DELETE.
type Statement struct {
	Query      *Query   // without Columns if the statement returns no rows
	Subqueries []*Query // those in expressions and in WITH, by ID
	Effects    []*Query // the elements of WITH that write
	Slots      int
	Params     []types.Type
	Tables     []*schema.Table // all that it names, with its types and sequences
	Names      []parse.Name    // of each of those
	// IsPrivate is set if binding has used more than Tables and the built-in functions, so that the
	// result may be invalid for another session or at another time.
	IsPrivate bool
	// HasConstantArithmetic is set if both operands of an arithmetic operator are constants.
	HasConstantArithmetic bool

	used usedSlots
}

// Range is the slots in [Lo, Hi).
type Range struct{ Lo, Hi int }

// Has reports whether the range contains a slot.
func (r Range) Has(slot int) bool { return r.Lo <= slot && slot < r.Hi }

// Query is one SELECT, or a write with its RETURNING list.
type Query struct {
	Range       // all slots that it fills
	ID    int   // its index in Statement.Subqueries
	Outer []int // the slots of enclosing queries that it reads

	From      *Relation // nil gives one row
	Where     *Expr
	Lock      *Lock
	IsGrouped bool
	GroupBy   []*Expr
	// KeySlots has, for a volatile element of GroupBy, the slot in which the outputs find its value.
	KeySlots   map[int]int
	Aggregates []*Aggregate
	Having     *Expr
	SetCalls   []SetCall
	Outputs    []*Expr // the select list, followed by what only ORDER BY and DISTINCT ON need
	Out        []int   // the slot of each output
	Columns    []schema.Column
	Distinct   []int // the indexes of the outputs that DISTINCT compares
	Order      []SortKey
	Limit      *Expr
	Offset     *Expr
	// IsExistence is set for the query of an EXISTS, which needs only one row, and any will do.
	IsExistence bool
	References  int // how often FROM names it, if it is an element of WITH

	isVolatile bool   // it has a volatile expression
	text       string // of a subquery in an expression
}

// IsVolatile reports whether q has a volatile expression.
func (q *Query) IsVolatile() bool { return q.isVolatile }

// SortKey is an element of ORDER BY.
type SortKey struct {
	Index            int // of an output, or of an aggregate's argument
	Desc, NullsFirst bool
}

// Lock says which rows a query locks.
type Lock struct {
	parse.Locking
	Tables  []*Relation
	KeyOnly bool // FOR KEY SHARE
	NoKey   bool // the lock does not block FOR KEY SHARE
	// ForWrite is the lock of UPDATE and DELETE, which only pessimistic READ COMMITTED takes.
	ForWrite bool
	// Assigned has the columns that an UPDATE assigns.
	Assigned []int
	// NewKey has the values that an UPDATE assigns to primary key columns, by the column's slot. It
	// is nil if they cannot be computed ahead of the write.
	NewKey []KeyValue
}

// KeyValue is the new value of the column in a slot.
type KeyValue struct {
	Slot  int
	Value *Expr
}

// Aggregate is a call of an aggregate function.
type Aggregate struct {
	Name     string
	Type     types.Type
	Slot     int
	Args     []*Expr // its Arity arguments, followed by those of Order
	Arity    int
	Order    []SortKey
	Distinct bool
	Filter   *Expr
	// TrimsZeros is set if the result has no trailing zeros, as an average of integers in conclave's dialect.
	TrimsZeros bool
}

// DependsOnOrder reports whether the result can depend on the order of the rows. That is so for a sum of
// floats, and where it is one of several equal values with different texts, such as 1.0 and 1.00.
func (a *Aggregate) DependsOnOrder() bool {
	if a.Name == "count" {
		return false
	}
	argument := a.Args[0].Type
	// All values of a column of numeric(p, s) have the same scale.
	hasSeveralTexts := types.HasSeveralTexts(argument.Scalar().Kind.Class()) &&
		!(argument.Kind == types.Numeric && argument.Len > 0 && a.Args[0].Op == Slot)
	switch a.Name {
	case "sum", "avg":
		return argument.Kind.IsFloat() || (a.Distinct && hasSeveralTexts)
	case "min", "max", "bool_and", "bool_or", "every":
		return hasSeveralTexts
	}
	return true
}

// SetCall is a call of a set-returning function. All are forms of generate_series or unnest.
type SetCall struct {
	Args []*Expr // start, stop and step; or one array; or none for WITH ORDINALITY
	Slot int
	// Depth is 0 unless the arguments have set-returning calls, and then 1 more than the greatest
	// of theirs. In a select list, the calls of one depth run side by side.
	Depth int
	IsKey bool // GROUP BY needs its rows
}

// Relation is a source of rows. Exactly one group of its fields is set.
type Relation struct {
	Range
	Name  string // its alias or name
	Outer []int  // the slots outside it that it reads

	Table   *schema.Table
	Virtual *builtin.Virtual
	Query   *Query // a subquery, which fills the slots Query.Out
	CTE     *Query
	Working *Relation // the recursive UNION whose latest rows it reads
	Values  [][]*Expr
	Calls   []SetCall
	Write   *Write

	Join        string // INNER, LEFT or FULL
	Left, Right *Relation
	On          *Expr

	SetOp    *parse.SetOp
	Operands [2]*Query
	Out      Range // the slots of the result of SetOp
	// IsRecursive is set if the right operand reads the UNION's rows. The slot Iteration then has
	// another value in each run of that operand.
	IsRecursive bool
	Iteration   int
}

// Write is an INSERT, UPDATE or DELETE. As a relation, it has the rows that RETURNING sees.
type Write struct {
	Kind     parse.Kind
	Table    *schema.Table
	Row      Range  // the slots of the target's row
	Source   *Query // the rows to insert, or those to change
	Columns  []int  // the columns that INSERT gives, or that SET assigns
	Set      []*Expr
	Conflict *Conflict
	// Returns is set if the statement has RETURNING.
	Returns bool
}

// Conflict is the ON CONFLICT clause of an INSERT.
type Conflict struct {
	// Arbiters are the unique indexes on which a duplicate triggers the clause.
	Arbiters []*schema.Index
	// Excluded is the slots of the row proposed for insertion, which SQL calls "excluded".
	Excluded Range
	Columns  []int
	Set      []*Expr // nil for DO NOTHING
	Where    *Expr
}

// Op is the operator of a bound expression.
type Op uint8

// The operators.
const (
	Const Op = iota
	Slot
	Param // Slot is its index
	And
	Or
	Not
	IsNull
	Compare // Args[0] Cmp Args[1]
	IsDistinct
	In         // Args[0] IN Args[1:]
	Arithmetic // Args[0] Cmp Args[1]
	Call
	Cast
	Case // pairs of a condition and a result, and then the ELSE
	Coalesce
	NullIf
	Extreme // GREATEST or LEAST: the argument for which Cmp holds
	MakeArray
	Scalar // the column Slot of the only row of Query
	Exists
	ArrayOfQuery
	Any       // Args Cmp any row of Query or, without one, Args[0] Cmp any element of Args[1]
	Default   // the default of the column Slot of Table
	NextValue // the next value of the sequence of the column Slot of Table
	SetValue  // sets that sequence to Args[0]; Args[1] says whether that value counts as drawn
	LastValue // the session's latest value of that sequence or, without a Table, of any
	// In place of a Table, those three can have the name of a sequence as their last argument.

	Advisory // the function on advisory locks that Value names
)

// UsesSequence reports whether op reads or changes a sequence.
func (op Op) UsesSequence() bool { return op == NextValue || op == SetValue || op == LastValue }

// Mirrored maps each ordering to its equivalent with swapped operands.
var Mirrored = map[parse.Op]parse.Op{parse.Lt: parse.Gt, parse.Le: parse.Ge, parse.Gt: parse.Lt,
	parse.Ge: parse.Le}

// Expr is a bound expression.
type Expr struct {
	Op       Op
	Cmp      parse.Op
	Explicit bool // a Cast that the statement spells out
	Type     types.Type
	Slot     int
	Value    types.Value
	Args     []*Expr
	Func     *builtin.Func
	Query    *Query
	Table    *schema.Table
	Source   *parse.Expr // for errors; may be nil

	size int // the number of nodes, with shared ones counted each time
	// isVolatile is set if the node or one below it is a volatile call, uses a sequence, or is a
	// correlated subquery that does.
	isVolatile bool
}

// Pos returns the position of e in the statement.
func (e *Expr) Pos() parse.Pos {
	if e.Source == nil {
		return parse.Pos{}
	}
	return e.Source.Pos
}

// Reads reports whether e, which may be nil, reads a slot of r.
func (e *Expr) Reads(r Range) bool {
	switch {
	case e == nil:
		return false
	case e.Op == Slot:
		return r.Has(e.Slot)
	case e.Query != nil && slices.ContainsFunc(e.Query.Outer, r.Has):
		return true
	}
	for _, arg := range e.Args {
		if arg.Reads(r) {
			return true
		}
	}
	return false
}

// IsVolatile reports whether e can have another value each time it is evaluated.
func (e *Expr) IsVolatile() bool { return e.isVolatile }

// equal reports whether two expressions, which may be nil, compute the same.
func equal(a, b *Expr) bool {
	if a == b {
		return true
	}
	if a == nil || b == nil {
		return false
	}
	sameOperation := a.Op == b.Op && a.Cmp == b.Cmp && a.Func == b.Func
	sameSource := a.Slot == b.Slot && a.Value == b.Value && a.Table == b.Table
	castsDiffer := a.Op == Cast && a.Type != b.Type
	if !sameOperation || !sameSource || castsDiffer {
		return false
	}
	return equalQueries(a.Query, b.Query) &&
		slices.EqualFunc(a.Args, b.Args, func(a, b *Expr) bool { return equal(bare(a), bare(b)) })
}

// bare returns e without the casts between varchar and text, which change no value.
func bare(e *Expr) *Expr {
	isText := func(t types.Type) bool {
		return t.Scalar().Kind == types.Text || t.Scalar().Kind == types.Varchar
	}
	for e.Op == Cast && e.Type.Len == 0 && isText(e.Type) && isText(e.Args[0].Type) &&
		e.Type.Kind.Class() == e.Args[0].Type.Kind.Class() {
		e = e.Args[0]
	}
	return e
}

// equalQueries reports whether two subqueries, which may be nil, have the same text and read the same
// columns of the enclosing queries.
func equalQueries(a, b *Query) bool {
	if a == b {
		return true
	}
	if a == nil || b == nil {
		return false
	}
	sameText := a.text != "" && a.text == b.text
	return sameText && !a.isVolatile && slices.Equal(a.Outer, b.Outer)
}
