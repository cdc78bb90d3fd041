package bind

import (
	"slices"
	"strconv"

	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file binds queries. The outputs of a query are the expressions that it computes for each
// row: first the select list, then those that only ORDER BY and DISTINCT ON need.

// statement binds a query or a write. Columns of quoted literals are left without a type.
func (b *binder) statement(st *parse.Statement, parent *scope) *Query {
	// One allocation holds the query, its scope and its first source.
	all := new(struct {
		Query
		scope
		sources [1]source
	})
	q, s := &all.Query, &all.scope
	q.Lo, b.open = b.Slots, append(b.open, q)
	s.parent, s.sources = b.with(st.With, parent), all.sources[:0]
	switch {
	case st.Kind != parse.Select:
		b.write(st, q, s)
	case st.Set != nil:
		b.selectAll(q, s, b.setOp(st, s))
	case st.Rows != nil:
		b.selectAll(q, s, b.values(st.Rows, s))
	default:
		b.selectClauses(st, q, s)
	}
	if st.Kind == parse.Select {
		b.order(st, q, s)
		b.checkGrouping(q, s)
		if st.DistinctOn != nil && q.SetCalls != nil {
			checkDistinctOn(q)
		}
		q.Limit = b.limitOrOffset(st.LimitBy, s, "LIMIT")
		q.Offset = b.limitOrOffset(st.Offset, s, "OFFSET")
		b.lock(st, q, s)
	}
	q.Hi, b.open = b.Slots, b.open[:len(b.open)-1]
	return q
}

// with binds the elements of WITH, and returns a scope that has them.
func (b *binder) with(list []parse.CTE, s *scope) *scope {
	for i, c := range list {
		if slices.ContainsFunc(list[:i], func(o parse.CTE) bool { return o.Name.Is == c.Name.Is }) {
			fail(sqlerr.DuplicateAlias, c.Name.Pos, "WITH defines %s twice",
				schema.FormatName(c.Name.Is))
		}
		inner := s
		if c.Recursive {
			for k := i + 1; k < len(list) && b.env.Postgres; k++ {
				inner = &scope{parent: inner, cte: &cte{name: list[k].Name.Is}}
			}
			inner = &scope{parent: inner, cte: &cte{name: c.Name.Is, definition: &list[i]}}
		}
		q := b.register(b.resolveAsText(b.statement(c.Query, inner)))
		if c.Query.Writes() {
			b.Effects = append(b.Effects, q)
		}
		s = &scope{parent: s,
			cte: &cte{name: c.Name.Is, query: q, columns: renamed(q.Columns, c.Columns)}}
	}
	return s
}

// renamed returns columns, with new names for the first ones.
func renamed(columns []schema.Column, names []parse.Name) []schema.Column {
	if names == nil {
		return columns
	}
	visible := (&schema.Table{Columns: columns}).Visible()
	if len(names) > len(visible) {
		fail(sqlerr.InvalidColumnRef, names[len(visible)].Pos, "there are %d names for %d column(s)",
			len(names), len(visible))
	}
	columns = slices.Clone(columns)
	for i, name := range names {
		columns[visible[i]].Name = name.Is
	}
	return columns
}

func (b *binder) selectClauses(st *parse.Statement, q *Query, s *scope) {
	q.From = b.from(nil, st.From, s)
	s.clause = "WHERE"
	q.Where = b.condition(st.Where, s, "WHERE")
	if b.IsPrivate {
		rejectOmittedRows(q.Where, s)
	}
	s.query, s.clause = q, ""
	b.selectList(st.Items, q, s)
	for _, e := range st.GroupBy {
		q.GroupBy = append(q.GroupBy, b.groupKey(e, q, s))
	}
	if st.Having != nil {
		s.clause = "HAVING"
		q.Having, s.clause = b.condition(st.Having, s, "HAVING"), ""
	}
	for i := 0; st.Distinct && i < len(q.Outputs); i++ {
		b.compareBy(q, i)
		q.Distinct = append(q.Distinct, i)
	}
	for _, e := range st.DistinctOn {
		q.Distinct = append(q.Distinct, b.outputFor(e, q, s))
	}
}

// selectAll makes q return the columns of a relation, which is the only source of s.
func (b *binder) selectAll(q *Query, s *scope, from *Relation) {
	q.From, s.clause = from, "this ORDER BY"
	b.star(parse.Name{}, q, s)
}

func (b *binder) selectList(items []parse.Item, q *Query, s *scope) {
	for _, item := range items {
		if item.Expr == nil {
			b.star(item.Name, q, s)
			continue
		}
		e, name := b.expr(item.Expr, s), item.Name.Is
		if b.env.Postgres && !item.HasAlias {
			if name, _ = columnName(item.Expr); name == "" {
				name = starName(e)
			}
		}
		if len(b.open) == 1 { // the outermost query, whose rows go to the client
			e = b.displayed(e)
		}
		b.addOutput(q, e)
		q.Columns = append(q.Columns, schema.NewColumn(name, e.Type))
	}
	const maxColumns = 10_000
	if len(q.Columns) > maxColumns {
		fail(sqlerr.ProgramLimitExceeded, parse.Pos{}, "a result can have at most %d columns",
			maxColumns)
	}
}

// star adds the columns of the named source, or of all.
func (b *binder) star(table parse.Name, q *Query, s *scope) {
	if table.Is != "" {
		if s = b.findSource(table, s); s == nil {
			panic(b.noSource(table))
		}
	} else if len(s.sources) == 0 {
		fail(sqlerr.SyntaxError, table.Pos, "SELECT * needs a FROM")
	}
	for i := range s.sources {
		source := &s.sources[i]
		n := len(source.columns)
		q.Outputs, q.Out = slices.Grow(q.Outputs, n), slices.Grow(q.Out, n)
		// Allocate the nodes for all the columns at once.
		if len(b.free) < n {
			b.free = make([]Expr, n)
		}
		for c := range source.columns {
			if source.columns[c].Hidden || table.Is == "" && slices.Contains(source.replaced, c) {
				continue
			}
			b.addOutput(q, b.columnOf(source, c, nil))
			if len(q.Columns) == c &&
				(c == 0 || &q.Columns[0] == &source.columns[0]) {
				q.Columns = source.columns[: c+1 : c+1] // shared, to save a copy
			} else {
				q.Columns = append(q.Columns, source.columns[c])
			}
		}
	}
}

// addOutput appends an output, and returns its index. A plain column of q's own sources keeps its
// slot; any other expression gets a new one.
func (b *binder) addOutput(q *Query, e *Expr) int {
	slot := e.Slot
	if e.Op != Slot || slot < q.Lo {
		slot = b.allocate(1).Lo
	}
	q.Outputs, q.Out = append(q.Outputs, e), append(q.Out, slot)
	return len(q.Outputs) - 1
}

// namedOutput returns the output that e denotes by its name or number, or -1.
func namedOutput(e *parse.Expr, q *Query) int {
	if n := e.Value.N; e.Op == parse.Literal && e.Value.Type == types.Int {
		if n < 1 || n > int64(len(q.Columns)) {
			fail(sqlerr.InvalidColumnRef, e.Pos, "the result has no column number %d", n)
		}
		return int(n - 1)
	}
	return slices.IndexFunc(q.Columns, func(c schema.Column) bool {
		return e.IsColumn() && e.Name == "" && c.Name == e.Value.S
	})
}

// rejectConstantKey fails for an element of ORDER BY or GROUP BY that is a literal, but no position.
func (b *binder) rejectConstantKey(e *parse.Expr) {
	if e.Op == parse.Literal && e.Value.Type != types.Int && b.env.Postgres {
		fail(sqlerr.SyntaxError, e.Pos, "a constant here must be the number of a column")
	}
}

// rejectAmbiguous fails in the postgres dialect if e names the output i, and also a different one.
func (b *binder) rejectAmbiguous(e *parse.Expr, q *Query, i int) {
	for k := i + 1; i >= 0 && e.IsColumn() && b.env.Postgres && k < len(q.Columns); k++ {
		if q.Columns[k].Name == e.Value.S && !equal(q.Outputs[k], q.Outputs[i]) {
			fail(sqlerr.AmbiguousColumn, e.Pos, "the column %s is ambiguous",
				schema.FormatName(e.Value.S))
		}
	}
}

// outputFor returns the output for an element of ORDER BY or DISTINCT ON. It adds one if necessary.
func (b *binder) outputFor(e *parse.Expr, q *Query, s *scope) int {
	b.rejectConstantKey(e)
	i := namedOutput(e, q)
	b.rejectAmbiguous(e, q, i)
	// In the conclave dialect, a repeated name can be given with its suffix, as in sum_2.
	for k := 0; i < 0 && !b.env.Postgres && e.IsColumn() && e.Name == "" &&
		k < len(q.Columns); k++ {
		if UniqueName(q.Columns, k) == e.Value.S {
			i = k
		}
	}
	if i < 0 {
		bound := b.expr(e, s)
		if i = slices.IndexFunc(q.Outputs, func(o *Expr) bool { return equal(o, bound) }); i < 0 {
			i = b.addOutput(q, bound)
		}
	}
	b.compareBy(q, i)
	return i
}

// compareBy checks an output by which rows are sorted or made distinct. As in PostgreSQL, that makes
// a NULL or a quoted literal a text.
func (b *binder) compareBy(q *Query, i int) {
	if i < len(q.Columns) && isUnknown(q.Outputs[i]) {
		b.resolveColumn(q, i, text)
	}
	requireOrder(q.Outputs[i])
}

// UniqueName returns the name by which scripts refer to column c of a result. A name that an
// earlier column has gets the column's number as a suffix.
func UniqueName(columns []schema.Column, c int) string {
	has := func(list []schema.Column, name string) bool {
		return slices.ContainsFunc(list, func(o schema.Column) bool { return o.Name == name })
	}
	name := columns[c].Name
	for taken := has(columns[:c], name); taken; taken = has(columns, name) {
		name += "_" + strconv.Itoa(c+1)
	}
	return name
}

func (b *binder) order(st *parse.Statement, q *Query, s *scope) {
	for n, o := range st.Order {
		i := b.outputFor(o.Expr, q, s)
		if i >= len(q.Columns) && st.Set != nil && st.Set.Right != nil && b.env.Postgres {
			panic(sqlerr.Unsupported("expressions in the ORDER BY of " + st.Set.Op).At(o.Expr.Pos))
		}
		if st.Distinct && i >= len(q.Columns) || n < len(q.Distinct) &&
			!slices.Contains(q.Distinct, i) {
			fail(sqlerr.InvalidColumnRef, o.Expr.Pos,
				"ORDER BY must use the expressions of DISTINCT")
		}
		q.Order = append(q.Order, SortKey{i, o.Desc, o.NullsFirst})
	}
}

// limitOrOffset binds LIMIT or OFFSET, which may be nil.
func (b *binder) limitOrOffset(e *parse.Expr, s *scope, clause string) *Expr {
	if e == nil {
		return nil
	}
	visible := s.forClause(clause) // the query's own columns hide those of enclosing queries
	count := b.require(b.expr(e, visible), bigint, types.Assignment, clause)
	if count.Reads(Range{b.open[len(b.open)-1].Lo, b.Slots}) {
		fail(sqlerr.InvalidColumnRef, e.Pos, "%s cannot use a column of its own query", clause)
	}
	return count
}

// lock binds FOR UPDATE or FOR SHARE, and lists the tables whose rows it locks.
func (b *binder) lock(st *parse.Statement, q *Query, s *scope) {
	if !st.For {
		return
	}
	if st.Set != nil || q.Distinct != nil || (q.IsGrouped || q.SetCalls != nil) && b.env.Postgres {
		panic(sqlerr.Unsupported("FOR UPDATE with UNION, DISTINCT, aggregates or set-returning calls"))
	}
	q.Lock = &Lock{Locking: st.Locking, KeyOnly: st.Share && st.LocksNoKey, NoKey: st.Share ||
		st.LocksNoKey}
	for _, name := range st.LockOf {
		if !slices.ContainsFunc(s.sources, func(s source) bool { return s.name == name.Is }) {
			panic(sqlerr.WithWireMessage(b.noSource(name),
				`relation "%s" in %s clause not found in FROM clause`, name.Is, parse.LockingClause(st)))
		}
	}
	for _, source := range s.sources {
		named := slices.ContainsFunc(st.LockOf, func(n parse.Name) bool {
			return n.Is == source.name
		})
		switch r := source.relation; {
		case r != nil && r.Virtual != nil && (st.LockOf == nil || named):
			panic(sqlerr.Unsupported("FOR UPDATE on the catalog"))
		// Skip a source that OF does not name, or that is neither a table nor a subquery.
		case r == nil || st.LockOf != nil && !named || r.Table == nil && r.Query == nil:
		case source.nullable:
			panic(sqlerr.Unsupported("FOR UPDATE on the nullable side of an outer join").
				Advise("Use FOR UPDATE OF."))
		case r.Table != nil:
			q.Lock.Tables = append(q.Lock.Tables, r)
		case r.Query.From != nil && r.Query.From.Values == nil:
			panic(sqlerr.Unsupported("FOR UPDATE on a subquery").
				Advise("Put it inside, or use FOR UPDATE OF."))
		}
	}
}

// setOp binds UNION, INTERSECT, EXCEPT or a query in parentheses, and adds its result to s.
func (b *binder) setOp(st *parse.Statement, s *scope) *Relation {
	r := &Relation{Range: b.allocate(0)}
	left := b.statement(parse.WithoutParentheses(st.Set.Left), s.parent)
	if st.Set.Right == nil {
		r.Query, r.Hi = b.resolveAsText(left), b.Slots
		s.sources = append(s.sources, source{columns: left.Columns, slots: left.Out})
		return r
	}
	b.allowRecursion(st, s, r, left)
	right := b.statement(parse.WithoutParentheses(st.Set.Right), s.parent)
	if len(left.Columns) != len(right.Columns) {
		err := sqlerr.New(sqlerr.SyntaxError, "both sides of %s need the same number of columns", st.Set.Op)
		if len(right.Outputs) > 0 {
			sqlerr.WithPosition(err, right.Outputs[0].Pos())
		}
		panic(err)
	}
	columns := make([]schema.Column, len(left.Columns))
	for i := range columns {
		t := b.commonType([]*Expr{left.Outputs[i], right.Outputs[i]}, st.Set.Op)
		columns[i] = schema.NewColumn(left.Columns[i].Name, t)
		if !st.Set.All {
			requireOrder(&Expr{Type: t})
		}
	}
	r.SetOp = st.Set
	if r.IsRecursive {
		b.checkRecursion(st, left, right, columns)
	}
	r.Operands = [2]*Query{b.convertQuery(left, columns, types.Implicit),
		b.convertQuery(right, columns, types.Implicit)}
	r.Out = b.allocate(len(columns))
	r.Hi, s.sources = b.Slots, append(s.sources, source{columns: columns, base: r.Out.Lo})
	return r
}

// values binds VALUES as a query, and adds its result to s.
func (b *binder) values(rows [][]*parse.Expr, s *scope) *Relation {
	r := &Relation{Range: b.allocate(len(rows[0])), Values: make([][]*Expr, len(rows))}
	inner := s.forClause("VALUES")
	for i, row := range rows {
		if slices.Contains(row, nil) {
			fail(sqlerr.SyntaxError, parse.Pos{},
				"DEFAULT is allowed only in the VALUES of an INSERT")
		}
		r.Values[i] = b.exprs(row, inner)
	}
	var columns []schema.Column
	for c := range rows[0] {
		column := make([]*Expr, len(rows))
		for i := range rows {
			column[i] = r.Values[i][c]
		}
		columns = append(columns, schema.NewColumn("column"+strconv.Itoa(c+1),
			b.unify(column, "VALUES")))
		for i := range rows {
			r.Values[i][c] = column[i]
		}
	}
	s.sources = append(s.sources, source{columns: columns, base: r.Lo})
	return r
}
