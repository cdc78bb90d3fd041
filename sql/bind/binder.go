package bind

import (
	"slices"

	"conclave/engine/errcode"
	"conclave/sql/builtin"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// Catalog finds the tables of a statement.
type Catalog interface {
	// Table returns the named table, or an error.
	Table(name parse.Name) (*schema.Table, *sqlerr.Error)
	// SequenceOwner returns the table and the column that own the named sequence, or nil.
	SequenceOwner(name parse.Name) (*schema.Table, int)
	// Type returns the named enum, or an error.
	Type(name parse.TypeName) (*schema.Table, *sqlerr.Error)
	// CheckLabel fails for a label of an enum that the transaction must not use yet.
	CheckLabel(enum types.Type, label string) *sqlerr.Error
}

// binder binds one statement. It reports an error by a panic, which catch turns into a result.
type binder struct {
	Statement
	catalog Catalog // nil where subqueries are not allowed
	enums   Catalog // finds types; nil in a stored expression, which names those of its columns
	columns []schema.Column
	env     *builtin.Env
	open    []*Query // the queries being bound, outermost first
	free    []Expr   // preallocated nodes
	// rowQuery is the latest subquery that gives a row. The expressions for its fields share it.
	rowQuery  *Query
	sequences sequenceUse
	derived   []*Query // the subqueries in FROM
	literals  []*Expr  // the quoted ones, as they were resolved; only where there is no catalog
}

// evaluationError is an error that PostgreSQL finds only when it evaluates an expression, and
// therefore sends without a position.
type evaluationError struct{ err *sqlerr.Error }

func catch(err **sqlerr.Error) {
	switch e := recover().(type) {
	case nil:
	case *sqlerr.Error:
		sqlerr.ReportPosition(e)
		*err = e
	case evaluationError:
		*err = e.err
	default:
		panic(e)
	}
}

func fail(state string, at parse.Pos, format string, args ...any) {
	panic(sqlerr.New(state, format, args...).At(at))
}

func must[T any](v T, err *sqlerr.Error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// Bind binds a query, INSERT, UPDATE or DELETE. params has the types of the parameters that the
// client has declared.
func Bind(st *parse.Statement, c Catalog, env *builtin.Env, params []types.Type) (_ *Statement,
	err *sqlerr.Error) {
	defer catch(&err)
	all := new(struct { // one allocation holds most of a short statement
		binder
		open   [2]*Query
		tables [1]*schema.Table
		names  [1]parse.Name
		exprs  [3]Expr
	})
	b := &all.binder
	b.Names, b.enums = all.names[:0], c
	b.catalog, b.env, b.open, b.Tables, b.free = c, env, all.open[:0], all.tables[:0], all.exprs[:]
	if n := max(st.Params, len(params)); n > 0 {
		b.Params = make([]types.Type, n)
		copy(b.Params, params)
	}
	b.Query = b.resolveAsText(b.statement(st, nil))
	b.Query = b.displayedQuery(b.Query)
	b.dropUnusedOutputs()
	for i := range b.Params {
		if b.Params[i].Kind == types.Null {
			b.Params[i].Kind = types.Text
		}
	}
	return &b.Statement, nil
}

// allocate reserves n slots.
func (b *binder) allocate(n int) Range {
	b.Slots += n
	return Range{b.Slots - n, b.Slots}
}

// maxExprSize limits the work of evaluating one expression.
const maxExprSize = 5_000_000

// node returns a new expression. Nodes are allocated in batches.
func (b *binder) node(op Op, t types.Type, from *parse.Expr, args ...*Expr) *Expr {
	if len(b.free) == 0 {
		b.free = make([]Expr, 4)
	}
	e := &b.free[0]
	b.free = b.free[1:]
	e.Op, e.Type, e.Source, e.Args, e.size = op, t, from, args, 1
	for _, arg := range args {
		e.size += arg.size
		e.isVolatile = e.isVolatile || arg.isVolatile
	}
	if op == Arithmetic && args[0].Op == Const && args[1].Op == Const {
		b.HasConstantArithmetic = true
	}
	if e.size > maxExprSize {
		fail(sqlerr.StatementTooComplex, e.Pos(), "this expression is too complex")
	}
	return e
}

// markVolatile marks e and the queries that contain it as volatile.
func (b *binder) markVolatile(e *Expr) {
	e.isVolatile = true
	for _, q := range b.open {
		q.isVolatile = true
	}
}

func (b *binder) constant(v types.Value, t types.Type, from *parse.Expr) *Expr {
	e := b.node(Const, t, from)
	e.Value = v
	return e
}

// slot returns an expression that reads a slot.
func (b *binder) slot(slot int, t types.Type, from *parse.Expr) *Expr {
	b.markUsed(slot)
	e := b.node(Slot, t, from)
	e.Slot = slot
	b.recordRead(slot)
	return e
}

// recordRead records a read of a slot. Each query being bound whose own slots start after it is
// correlated, and lists the slot in Outer.
func (b *binder) recordRead(slot int) {
	for _, q := range b.open {
		if slot < q.Lo && !slices.Contains(q.Outer, slot) {
			q.Outer = append(q.Outer, slot)
		}
	}
}

func (b *binder) table(name parse.Name) *schema.Table {
	t := must(b.catalog.Table(name))
	b.uses(name, t)
	return t
}

// uses records that the statement depends on what a name stands for.
func (b *binder) uses(name parse.Name, t *schema.Table) {
	name.Pos = parse.Pos{}
	if !slices.Contains(b.Names, name) {
		b.Names, b.Tables = append(b.Names, name), append(b.Tables, t)
	}
}

// scope holds the names that an expression can use.
type scope struct {
	parent  *scope
	sources []source
	cte     *cte // each element of WITH has a scope of its own
	// collects the aggregates and set-returning calls; nil where they are not allowed
	query  *Query
	clause string // for errors
}

// forClause returns a scope with the same names, for a clause that allows no aggregate.
func (s *scope) forClause(clause string) *scope {
	return &scope{parent: s.parent, sources: s.sources, cte: s.cte, clause: clause}
}

// cte is a common table expression: an element of WITH.
type cte struct {
	name    string
	query   *Query // nil for a recursive one that is being bound, or comes later
	columns []schema.Column

	// These are set while an element of WITH RECURSIVE is being bound. union and initial, its left
	// operand, are set once the binder has reached the right operand.
	definition *parse.CTE
	union      *Relation
	initial    *Query
}

// source is a named list of columns.
type source struct {
	name     string
	schema   string // of a table without an alias
	columns  []schema.Column
	base     int     // the slot of the first column, unless slots or merged is set
	slots    []int   // the slot of each column of a subquery
	merged   []*Expr // the value of each column of USING
	replaced []int   // the columns that need a table's name, because USING has merged them
	relation *Relation
	nullable bool // an outer join can make it NULL
	isScalar bool // it is a function with one column, for which its own name also stands
}

// columnOf returns the expression for a column of a source.
func (b *binder) columnOf(s *source, c int, from *parse.Expr) *Expr {
	switch {
	case s.merged != nil:
		b.recordReads(s.merged[c])
		return s.merged[c]
	case s.slots != nil:
		return b.slot(s.slots[c], s.columns[c].Decl, from)
	}
	return b.slot(s.base+c, s.columns[c].Decl, from)
}

// recordReads calls recordRead for each slot in e.
func (b *binder) recordReads(e *Expr) {
	if e.Op == Slot {
		b.recordRead(e.Slot)
	}
	for _, arg := range e.Args {
		b.recordReads(arg)
	}
}

// findSource returns a scope that has only the source with a name, or nil. That is the nearest one.
// A stored expression has one table, which may have changed its schema.
func (b *binder) findSource(name parse.Name, in *scope) (found *scope) {
	for s := in; s != nil && found == nil; s = s.parent {
		for i := range s.sources {
			source := &s.sources[i]
			if source.name != name.Is || name.Schema != "" && name.Schema != source.schema && b.enums != nil {
				continue
			}
			if found != nil {
				fail(sqlerr.AmbiguousAlias, name.Pos, "the table name %s is ambiguous",
					schema.FormatName(name.Is))
			}
			found = &scope{sources: s.sources[i : i+1], clause: in.clause}
		}
	}
	return found
}

// findColumn returns the source and index of a column, or nil. table may be "".
func findColumn(sources []source, table string, name parse.Name) (found *source, column int) {
	for i := range sources {
		s := &sources[i]
		for c := 0; c < len(s.columns) && (table == "" || table == s.name); c++ {
			if s.columns[c].Name != name.Is || table == "" && slices.Contains(s.replaced, c) {
				continue
			}
			if found != nil {
				panic(sqlerr.New(sqlerr.AmbiguousColumn, "the column %s is ambiguous",
					schema.FormatName(name.Is)).At(name.Pos).
					Advise("Put its table before it: t.c."))
			}
			found, column = s, c
		}
	}
	return found, column
}

// column binds a reference to a column.
func (b *binder) column(e *parse.Expr, in *scope) *Expr {
	name := parse.Name{Is: e.Value.S, Pos: e.Pos}
	if name.Is == "" {
		panic(sqlerr.Unsupported("whole rows as values").At(e.Pos))
	}
	if table := parse.QualifierOf(e); table.Is != "" && in.clause != "DEFAULT" {
		if in = b.findSource(table, in); in == nil {
			panic(b.noSource(table))
		}
	}
	for s := in; s != nil; s = s.parent {
		if source, c := findColumn(s.sources, e.Name, name); source != nil {
			return b.columnOf(source, c, e)
		}
	}
	for s := in; s != nil && e.Name == ""; s = s.parent {
		for i := range s.sources {
			if source := &s.sources[i]; source.isScalar && source.name == name.Is {
				return b.columnOf(source, 0, e)
			}
		}
	}
	// No column has this name. Some functions are called without parentheses.
	switch name.Is {
	case "current_timestamp", "current_date", "localtimestamp", "localtime", "current_user",
		"session_user", "user", "current_schema", "current_catalog", "current_role":
		if e.Name == "" && (name.Is != "user" || b.env.Postgres) {
			return b.call(name.Is, e, nil)
		}
	case "current_time":
		panic(sqlerr.Unsupported("the type timetz").At(e.Pos).Advise("Use LOCALTIME."))
	}
	if feature := b.unsupportedColumn(e, in); feature != "" {
		panic(sqlerr.Unsupported(feature).At(e.Pos))
	}
	panic(noColumn(e, in).At(e.Pos))
}

// unsupportedColumn returns the feature of PostgreSQL that an unknown column stands for, or "". In
// conclave's dialect it is always an unknown column.
func (b *binder) unsupportedColumn(e *parse.Expr, in *scope) string {
	name := e.Value.S
	for s := in; s != nil && b.env.Postgres; s = s.parent {
		for _, source := range s.sources {
			if slices.Contains(parse.SystemColumns, name) {
				return "system columns such as " + name
			} else if e.Name == "" && name == source.name {
				return "whole rows as values"
			} else if r := source.relation; r != nil && r.Virtual != nil {
				return "the catalog column " + name
			}
		}
	}
	return ""
}

// noColumn returns the error for an unknown column, with suggestions from the columns in scope.
func noColumn(e *parse.Expr, in *scope) *sqlerr.Error {
	name, owner := schema.FormatName(e.Value.S), ""
	var names []string
	for s := in; s != nil; s = s.parent {
		for _, source := range s.sources {
			if names = append(names,
				(&schema.Table{Columns: source.columns}).ColumnNames()...); owner == "" {
				owner = schema.FormatName(source.name)
			} else {
				owner = "FROM"
			}
		}
	}
	switch {
	case owner == "" && in.clause == "DEFAULT":
		return sqlerr.New(sqlerr.FeatureNotSupported, "DEFAULT cannot use the column %s", name).
			WithCode(errcode.NoSuchColumn).Advise("Put strings in single quotes.")
	case owner == "":
		return sqlerr.New(sqlerr.UndefinedColumn, "%s is a column name, but a value is required",
			name).
			Advise("Put strings in single quotes: %s.", schema.FormatValue(types.OfText(e.Value.S)))
	}
	return schema.Suggest(sqlerr.New(sqlerr.UndefinedColumn, "%s has no column %s", owner, name),
		e.Value.S, names)
}

// noSource returns the error for a qualifier that is not in scope.
func (b *binder) noSource(name parse.Name) *sqlerr.Error {
	text := schema.FormatName(name.Is)
	if name.Schema != "" {
		text = schema.FormatName(name.Schema) + "." + text
	}
	err := sqlerr.New(sqlerr.UndefinedTable, "FROM has no table %s", text).At(name.Pos).
		Advise("A table with an alias is known only by that alias.")
	problem := "missing"
	if slices.ContainsFunc(b.Names, func(used parse.Name) bool { return used.Is == name.Is }) {
		problem = "invalid reference to"
	}
	return sqlerr.WithWireMessage(err, `%s FROM-clause entry for table "%s"`, problem, name.Is)
}
