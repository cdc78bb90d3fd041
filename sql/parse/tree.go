package parse

import (
	"slices"

	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file defines the syntax tree. The target of a statement is the table that it changes.

// Pos is a position in a script.
type Pos = sqlerr.Pos

// Name is an identifier and its position. Is holds the text, in lower case unless it was quoted.
type Name struct {
	Is     string
	Pos    Pos
	Schema string // of a table, index, sequence or type; "" if the search path decides
}

// StoredName as the Schema of a Name means that Is is the key of the object's descriptor.
const StoredName = "\x00"

// Kind is the kind of a statement.
type Kind uint8

// The kinds of statement. Those from CreateTable to Maintenance work on whole tables.
const (
	Select Kind = iota
	Insert
	Update
	Delete
	CreateTable
	CreateIndex
	DropTable
	DropIndex
	AlterTable
	Truncate
	LockTable
	Maintenance // VACUUM, ANALYZE or COMMENT, which have no effect
	Prepare     // PREPARE name AS statement
	Execute
	Deallocate

	// The other utility statements, whose clauses UtilityOf returns.
	Begin
	Commit
	Rollback
	Savepoint
	Release
	RollbackTo
	PrepareTransaction
	CommitPrepared
	RollbackPrepared
	SetTransaction
	SetDefaults // SET SESSION CHARACTERISTICS
	SetConstraints
	Set
	Reset
	Show
	Discard
	Declare
	Fetch
	Move
	Close
	Copy
)

// IsUtility reports whether a kind of statement concerns the connection and not only its tables.
func IsUtility(k Kind) bool { return k >= Prepare }

// ChangesSchema reports whether a kind of statement is a CREATE, an ALTER or a DROP.
func ChangesSchema(k Kind) bool { return CreateTable <= k && k <= AlterTable }

// Statement is a parsed statement. Fields that do not apply to its Kind are zero.
type Statement struct {
	Kind    Kind
	Explain bool
	Text    string // canonical, on one line, without the ;
	Source  string // the text as it was parsed, into which names and literals point
	Table   Name   // the target, or the first table of a SELECT
	Params  int    // the largest n of a parameter $n
	Refs    int    // the number of column references and aggregates in its expressions

	Items   []Item    // SELECT: the select list; UPDATE: the assignments
	Where   *Expr     // nil selects all rows
	Columns []Name    // the columns of INSERT, an index, the primary key or GROUP BY
	Rows    [][]*Expr // VALUES; nil means DEFAULT
	Order   []Order
	Limit   int // the value of LimitBy if that is a literal, or else -1
	Locking

	With    []CTE
	From    []*Source // also USING of DELETE
	Alias   Name      // of the target
	LimitBy *Expr
	Offset  *Expr
	GroupBy []*Expr
	Having  *Expr
	Query   *Statement // the rows of CREATE TABLE AS, or of an INSERT without Rows

	Distinct    bool
	DistinctOn  []*Expr
	Set         *SetOp // set for UNION and the like; of the clauses, only ORDER BY and LIMIT apply
	Conflict    *OnConflict
	Returning   []Item
	HasLocks    bool   // it or a subquery has a locking clause; set in the outermost statement
	SkipsLocked bool   // one of those clauses has SKIP LOCKED
	Overriding  bool   // OVERRIDING SYSTEM VALUE
	LockOf      []Name // FOR UPDATE OF
	LocksNoKey  bool   // FOR NO KEY UPDATE, or with Share, FOR KEY SHARE

	*Definition // set for the Kinds from CreateTable to Maintenance

	Prepared *Prepared // set for Prepare, Execute and Deallocate
	utility  *Utility  // set for the Kinds from Begin on

	// Nodes has all expression nodes in the order of their creation, for Shape. It is nil in a
	// nested or a large statement.
	Nodes []*Expr
}

// Prepared holds the clauses of PREPARE, EXECUTE and DEALLOCATE.
type Prepared struct {
	Name  Name       // "" for DEALLOCATE ALL
	Types []TypeName // PREPARE: the types of the first parameters
	Body  *Statement // PREPARE
	Args  []*Expr    // EXECUTE
}

// Writes reports whether the statement inserts, updates or deletes rows.
func (st *Statement) Writes() bool {
	return Insert <= st.Kind && st.Kind <= Delete ||
		slices.ContainsFunc(st.With, func(c CTE) bool { return c.Query.Writes() })
}

// MayWrite reports whether st inserts, updates or deletes rows, or executes a prepared statement, which may.
func MayWrite(st *Statement) bool { return st.Writes() || st.Kind == Execute }

// CTE is a common table expression: one element of WITH.
type CTE struct {
	Name      Name
	Columns   []Name
	Query     *Statement
	Recursive bool
}

// SetOp combines two queries. Without Right, it is a query in parentheses with further clauses.
type SetOp struct {
	Op          string // UNION, INTERSECT or EXCEPT
	All         bool
	Left, Right *Statement
}

// Source is an element of FROM: a table, a subquery, a function or a join.
type Source struct {
	Schema   string // "" for public
	Table    Name
	Query    *Statement
	Function *Expr
	Lateral  bool
	Alias    Name
	Columns  []Name // the aliases of its columns

	Ordinality bool // WITH ORDINALITY

	Join        string // INNER, LEFT, RIGHT or FULL
	Left, Right *Source
	On          *Expr
	Using       []Name
	Natural     bool
}

// OnConflict is the ON CONFLICT clause of an INSERT.
type OnConflict struct {
	Columns    []Name
	Constraint Name
	Set        []Item // nil for DO NOTHING
	Where      *Expr

	target *IndexClause
}

// Locking is FOR UPDATE|SHARE [NOWAIT | SKIP LOCKED]. For reports whether the clause is present.
// LOCK TABLE also uses Share and NoWait.
type Locking struct{ For, Share, NoWait, Skip bool }

// Item is a named expression. A nil Expr is the * of SELECT or the DEFAULT of UPDATE.
type Item struct {
	Name     Name // for *, the table before it, or ""
	Expr     *Expr
	HasAlias bool
}

// Order is one element of ORDER BY.
type Order struct {
	Expr       *Expr
	Desc       bool
	NullsFirst bool
}

// Definition holds the clauses of the statements that work on whole tables.
type Definition struct {
	If       bool // IF EXISTS, IF NOT EXISTS
	Fields   []Field
	Checks   []Item // each is named by its own text
	ByColumn bool   // LAYOUT COLUMNS
	Index    Name
	Unique   bool

	Constraints []Constraint // all of CREATE TABLE, in order
	Names       []Name       // the tables of DROP, TRUNCATE and LOCK; the indexes of DROP INDEX
	Actions     []Action     // ALTER TABLE
	Cascade     bool
	Restart     bool   // RESTART IDENTITY
	LockMode    string // of LOCK TABLE, such as ROW SHARE
	Command     string // the command tag of a Maintenance statement, ALTER INDEX or ALTER SEQUENCE
	NoData      bool   // CREATE TABLE ... AS ... WITH NO DATA

	// Prefix is the start of a stored name that stands for its database and schema.
	Prefix string

	forbidsBlock bool // VACUUM, CONCURRENTLY, or a statement on a database
	object       *Object
	index        *IndexClause
	deferral     Deferral // of SET CONSTRAINTS
	storage      Storage
}

// ForbidsBlock reports whether PostgreSQL refuses to run a statement in a transaction block.
func ForbidsBlock(st *Statement) bool { return st.Definition != nil && st.forbidsBlock }

// Constraint is a table constraint.
type Constraint struct {
	Kind    string // PRIMARY, UNIQUE, CHECK or FOREIGN
	Name    Name
	Columns []Name
	Check   Item // named by its text

	Parent             Name
	ParentColumns      []Name
	OnDelete, OnUpdate string // RESTRICT, CASCADE, SET NULL, SET DEFAULT, or "" for NO ACTION
	Deferral           Deferral
}

// The values of Action.Kind.
const (
	ActionAdd              = "ADD" // with a Field, or only Constraints
	ActionDropColumn       = "DROP COLUMN"
	ActionDropConstraint   = "DROP CONSTRAINT"
	ActionSetDefault       = "SET DEFAULT"  // also DROP DEFAULT
	ActionSetNotNull       = "SET NOT NULL" // also DROP NOT NULL
	ActionSetType          = "TYPE"
	ActionRestart          = "RESTART"
	ActionRenameTable      = "RENAME TABLE"
	ActionRenameColumn     = "RENAME COLUMN"
	ActionRenameConstraint = "RENAME CONSTRAINT"
	ActionSplit            = "SPLIT"
	ActionAddIdentity      = "ADD IDENTITY"
	ActionSetIdentity      = "SET IDENTITY" // also DROP IDENTITY
	ActionSetSchema        = "SET SCHEMA"
	ActionSetDeferral      = "ALTER CONSTRAINT"
	ActionEnableTriggers   = "ENABLE TRIGGER"
	ActionDisableTriggers  = "DISABLE TRIGGER"
	ActionComment          = "COMMENT" // on the column Name, or on the table; the text is in NewName
	ActionNothing          = "NOTHING" // such as OWNER TO
	// ActionReferencedBy occurs only in a stored schema. It names a table that has a foreign key to
	// this one.
	ActionReferencedBy = "REFERENCED BY"
	// ActionCanonicalKeys occurs only in a stored schema. It says how arrays are encoded in keys.
	ActionCanonicalKeys = "CANONICAL KEYS"
	// ActionExpressions occurs only in a stored schema. Its name, such as v2, is the version of the computed keys.
	ActionExpressions = "EXPRESSIONS"
)

// Action is one action of ALTER TABLE.
type Action struct {
	Part string // INDEX or CONSTRAINT, if COMMENT or RENAME is on one of those
	// Kind is ADD, DROP COLUMN, DROP CONSTRAINT, SET DEFAULT, SET NOT NULL, TYPE, RESTART, RENAME
	// TABLE, RENAME COLUMN, RENAME CONSTRAINT or SPLIT.
	Kind        string
	Name        Name
	NewName     Name   // RENAME
	RestartAt   *int64 // nil for the start of the sequence
	If, Cascade bool
	Field       *Field
	Constraints []Constraint
	Rows        [][]*Expr // SPLIT AT
}

// TypeName is a type as it is written.
type TypeName struct {
	Type types.Type // its meaning in PostgreSQL
	// IsLoose is set for INT, INTEGER, SERIAL, VARCHAR and CHAR, which in conclave's dialect are a
	// bigint or a text.
	IsLoose bool
	// Named is set for an enum, until its labels have been looked up.
	Named Name
}

// In returns the type that the name has in a dialect.
func (t TypeName) In(postgres bool) types.Type {
	switch {
	case postgres || !t.IsLoose:
		return t.Type
	case t.Type.Kind == types.Array:
		return t.Type.Base()
	case t.Type.Kind.IsString():
		return types.Of(types.Text)
	}
	return types.Of(types.Int)
}

// Sequence holds the options of a SERIAL or identity column.
type Sequence struct {
	Identity               string // ALWAYS, BY DEFAULT, or "" for SERIAL
	Start, Step            int64
	Epoch                  int64  // counts restarts; each epoch keeps its counter under a new key
	FirstName              string // its name before its table or column was renamed; it stays valid
	Offset                 int64  // moves all values, after RESTART or a new INCREMENT
	Min, Max               int64
	HasMin, HasMax, Cycles bool
	Name                   string // "" for the one that follows from its table and column
	Counter                string // the key of epoch 0; "" for the one that follows from its table and column

	// kind is the result of SequenceKind.
	kind types.Kind
}

// Field is a column as CREATE TABLE declares it.
type Field struct {
	Name    Name
	Type    types.Kind // the kind of its values
	NotNull bool
	Default *Expr

	Decl        TypeName
	DefaultText string
	Sequence    *Sequence
}

// Op is the operator of an expression.
type Op uint8

// The operators.
const (
	Literal Op = iota
	Column
	Or
	And
	Not
	IsNull
	Eq
	Ne
	Lt
	Le
	Gt
	Ge
	In
	Between
	Like
	Concat
	Add
	Sub
	Mul
	Div
	Mod
	Neg
	Count // this and the next four are aggregates; COUNT(*) has no operand
	Sum
	Min
	Max
	Avg
	Call       // Name(List): a function, or an operator that is not listed above
	Param      // $n, with n in Value.N
	Cast       // L as the type To
	Case       // CASE [L] WHEN List[0] THEN List[1] ... [ELSE R]
	Subquery   // (Query), or with the Name "array", ARRAY(Query)
	Exists     // EXISTS (Query)
	Any        // L Name ANY (R or Query)
	All        // L Name ALL (R or Query)
	RowOf      // (List)
	ArrayOf    // ARRAY[List]
	IsDistinct // L IS DISTINCT FROM R
)

var opNames = [IsDistinct + 1]string{"", "", "OR", "AND", "NOT", "IS NULL", "=", "<>", "<", "<=",
	">", ">=", "IN", "BETWEEN", "LIKE", "||", "+", "-", "*", "/", "%", "-", "COUNT", "SUM", "MIN",
	"MAX", "AVG"}

// String returns the operator's SQL spelling.
func (o Op) String() string { return opNames[o] }

// Expr is an expression.
type Expr struct {
	Op       Op
	Ref      int32 // for a column or aggregate, its index among the statement's references
	Pos      Pos
	Value    types.Value // a literal's value; for a column, S is the name
	L, R     *Expr
	List     []*Expr // IN: the values; BETWEEN: the two bounds
	Name     string  // a column's table qualifier; for other operators, see Op
	*Details         // set for Cast, subqueries and calls

	// A number or string as typed is at Statement.Text[textFrom:textTo]. Other nodes have zeros.
	textFrom, textTo uint16
	index            uint16 // in Statement.Nodes
}

// Details holds the fields that few expressions need.
type Details struct {
	Query      *Statement
	To         TypeName
	Distinct   bool
	IsOperator bool
	Filter     *Expr
	Order      []Order
	// A Subquery that gives a row has Fields columns, and the node stands for the column Field.
	// Fields is 0 for a subquery that gives one value.
	Field, Fields int

	schema string // of the table of a column
}

// QualifierOf returns the table before a column, with its schema if that is given.
func QualifierOf(e *Expr) Name {
	if e.Details == nil {
		return Name{Is: e.Name, Pos: e.Pos}
	}
	return Name{Is: e.Name, Pos: e.Pos, Schema: e.schema}
}

// FieldOf returns the expression for column i of the subquery e, which must give n columns.
func FieldOf(e *Expr, i, n int) *Expr {
	return &Expr{Op: Subquery, Pos: e.Pos, Details: &Details{Query: e.Query, Field: i, Fields: n}}
}

// Find returns the first node of e, in preorder, for which test is true, or nil. e may be nil.
func (e *Expr) Find(test func(*Expr) bool) *Expr {
	if e == nil || test(e) {
		return e
	}
	found := e.L.Find(test)
	if found == nil {
		found = e.R.Find(test)
	}
	for i := 0; found == nil && i < len(e.List); i++ {
		found = e.List[i].Find(test)
	}
	return found
}

// IsColumn reports whether e is a column reference.
func (e *Expr) IsColumn() bool { return e.Op == Column }

// IsAggregate reports whether e is COUNT, SUM, MIN, MAX or AVG.
func (e *Expr) IsAggregate() bool { return Count <= e.Op && e.Op <= Avg }

// LockingClause returns the words of the locking clause of a query.
func LockingClause(st *Statement) string {
	switch {
	case st.Share && st.LocksNoKey:
		return "FOR KEY SHARE"
	case st.Share:
		return "FOR SHARE"
	case st.LocksNoKey:
		return "FOR NO KEY UPDATE"
	}
	return "FOR UPDATE"
}
