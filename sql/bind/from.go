package bind

import (
	"cmp"
	"slices"
	"strings"

	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
)

// This file binds FROM. Each element becomes a Relation, which produces rows, and a source in the
// scope, which names their columns.

// from joins left, which may be nil, with the elements of FROM, and adds their columns to s.
func (b *binder) from(left *Relation, list []*parse.Source, s *scope) *Relation {
	target := left
	for _, item := range list {
		if right := b.relation(item, s); left == nil {
			left = right
		} else if target != nil && slices.ContainsFunc(right.Outer, target.Has) {
			fail(sqlerr.InvalidColumnRef, item.Table.Pos, "LATERAL cannot use the table that is changed")
		} else {
			left = newJoin("INNER", left, right)
		}
	}
	return left
}

func newJoin(kind string, left, right *Relation) *Relation {
	return &Relation{
		Range: Range{min(left.Lo, right.Lo), max(left.Hi, right.Hi)}, Join: kind, Left: left,
		Right: right,
		Outer: schema.Union(left.Outer, right.Outer),
	}
}

func (b *binder) relation(item *parse.Source, s *scope) *Relation {
	if item.Left != nil {
		return b.join(item, s)
	}
	// allocate(0) gives an empty range at the next free slot. Hi is set below.
	r := &Relation{Range: b.allocate(0), Name: cmp.Or(item.Alias.Is, item.Table.Is)}
	added := source{name: r.Name, base: r.Lo, relation: r}
	switch {
	case item.Query != nil:
		// Only a LATERAL subquery sees the earlier elements of the same FROM.
		visible := s.parent
		if item.Lateral {
			visible = s
		}
		r.Query = b.resolveAsText(b.statement(item.Query, visible))
		b.derived = append(b.derived, r.Query)
		added.columns, added.slots, r.Outer = r.Query.Columns, r.Query.Out, r.Query.Outer
	case item.Function != nil:
		added.columns = b.functionTable(item, r, s)
		added.base, added.isScalar = b.Slots-len(added.columns), len(added.columns) == 1
	default:
		added.columns = b.namedRelation(item, r, s)
		b.allocate(len(added.columns))
		added.schema = schemaOf(r, item.Schema, item.Alias)
	}
	r.Hi, added.columns = b.Slots, renamed(added.columns, item.Columns)
	s.add(added, item.Table.Pos)
	return r
}

// schemaOf returns the schema by which a relation can be named, or "". system is that of the catalog.
func schemaOf(r *Relation, system string, alias parse.Name) string {
	switch {
	case alias.Is != "":
	case r.Table != nil:
		return r.Table.Schema()
	case r.Virtual != nil:
		return cmp.Or(system, "pg_catalog")
	}
	return ""
}

func (s *scope) add(added source, at parse.Pos) {
	if added.name != "" && slices.ContainsFunc(s.sources, func(o source) bool {
		return o.name == added.name && (o.schema == added.schema || o.schema == "" || added.schema == "")
	}) {
		panic(sqlerr.New(sqlerr.DuplicateAlias, "the table name %s is used twice",
			schema.FormatName(added.name)).At(at).Advise("Give one of them an alias."))
	}
	s.sources = append(s.sources, added)
}

// namedRelation binds an element of WITH, a virtual table or a table, and returns its columns.
func (b *binder) namedRelation(item *parse.Source, r *Relation, s *scope) []schema.Column {
	name := item.Table
	for ; s != nil && item.Schema == "" && name.Schema == ""; s = s.parent {
		switch {
		case s.cte == nil || s.cte.name != name.Is:
			continue
		case s.cte.query == nil:
			return b.workingTable(s.cte, r, name.Pos)
		case s.cte.columns == nil:
			fail(sqlerr.FeatureNotSupported, name.Pos, "%s has no RETURNING",
				schema.FormatName(name.Is))
		}
		r.CTE = s.cte.query
		r.CTE.References++
		for _, slot := range r.CTE.Outer {
			b.recordRead(slot)
		}
		return s.cte.columns
	}
	if b.env.Virtual != nil && (item.Schema != "" || name.Schema == "" && strings.HasPrefix(name.Is,
		"pg_")) {
		r.Virtual = b.env.Virtual(item.Schema, name.Is)
		if r.Virtual != nil {
			b.IsPrivate = true
			return r.Virtual.Columns
		}
	}
	if item.Schema != "" {
		panic(sqlerr.Unsupported("the catalog table " + item.Schema + "." + name.Is).At(name.Pos))
	}
	r.Table = b.table(name)
	return r.Table.Columns
}

// rejectOmittedRows fails if WHERE asks a table of the catalog, by name, for rows that it lacks.
func rejectOmittedRows(where *Expr, s *scope) {
	for _, term := range Terms(nil, where) {
		if term.Op != In && (term.Op != Compare || term.Cmp != parse.Eq) || term.Args[0].Op != Slot {
			continue
		}
		for _, source := range s.sources {
			r, slot := source.relation, term.Args[0].Slot
			if r == nil || r.Virtual == nil || r.Virtual.Omits == nil || !r.Has(slot) {
				continue
			}
			for _, e := range term.Args[1:] {
				if e.Op == Call && len(e.Args) == 1 { // a cast to regclass or the like
					e = e.Args[0]
				}
				if e.Op == Const && r.Virtual.Omits(r.Virtual.Columns[slot-r.Lo].Name, e.Value.S) {
					panic(sqlerr.Unsupported("the rows of the catalog on " + e.Value.S).At(e.Pos()))
				}
			}
		}
	}
}

// functionTable binds a function in FROM. Its columns are in the last slots allocated.
func (b *binder) functionTable(item *parse.Source, r *Relation, s *scope) []schema.Column {
	e := item.Function
	// This placeholder collects, in its Outer, the slots that the arguments read.
	arguments := &Query{Range: r.Range}
	b.open = append(b.open, arguments)
	defer func() { b.open, r.Outer = b.open[:len(b.open)-1], arguments.Outer }()
	if isSetReturning(e.Name) {
		return b.setTable(item, b.exprs(e.List, s.forClause("FROM")), r)
	} else if item.Ordinality {
		panic(sqlerr.Unsupported("WITH ORDINALITY after " + e.Name).At(e.Pos))
	}
	b.allocate(1)
	value := b.expr(e, s.forClause("FROM"))
	r.Values = [][]*Expr{{value}}
	if b.Slots > r.Lo+1 {
		panic(sqlerr.Unsupported("a subquery in a function of FROM").At(e.Pos))
	}
	return []schema.Column{schema.NewColumn(r.Name, value.Type)}
}

// setTable binds a set-returning function in FROM. There, unnest gives a column for each array.
func (b *binder) setTable(item *parse.Source, args []*Expr, r *Relation) (columns []schema.Column) {
	e, name, lists := item.Function, r.Name, [][]*Expr{args}
	if e.Name == "unnest" && len(args) > 1 {
		name, lists = e.Name, slices.Collect(slices.Chunk(args, 1))
	} else if strings.Contains(e.Name, "_array_elements") {
		name = "value"
	}
	for _, list := range lists {
		call, t := b.setCall(e, list)
		r.Calls, columns = append(r.Calls, call), append(columns, schema.NewColumn(name, t))
	}
	if item.Ordinality {
		r.Calls = append(r.Calls, SetCall{Slot: b.allocate(1).Lo})
		columns = append(columns, schema.NewColumn("ordinality", bigint))
	}
	return columns
}

func (b *binder) join(item *parse.Source, s *scope) *Relation {
	// The left side adds s.sources[first:middle], and the right side s.sources[middle:].
	first := len(s.sources)
	left := b.relation(item.Left, s)
	middle := len(s.sources)
	right := b.relation(item.Right, s)
	for i := first; i < len(s.sources); i++ {
		if item.Join == "FULL" || item.Join == "LEFT" && i >= middle || item.Join == "RIGHT" &&
			i < middle {
			s.sources[i].nullable = true
			if r := s.sources[i].relation; r != nil && r.Working != nil {
				fail(sqlerr.InvalidRecursion, parse.Pos{},
					"a recursive reference cannot be on the nullable side of an outer join")
			}
		}
	}
	r := newJoin(item.Join, left, right)
	if item.Join != "INNER" && item.Join != "LEFT" && slices.ContainsFunc(right.Outer, left.Has) {
		fail(sqlerr.InvalidColumnRef, parse.Pos{}, "LATERAL needs an inner or a left join")
	}
	if item.Join == "RIGHT" {
		r.Join, r.Left, r.Right = "LEFT", right, left
	}
	if item.On != nil {
		r.On = b.condition(item.On, &scope{parent: s.parent, sources: s.sources[first:],
			clause: "ON"}, "ON")
	} else if merged := b.using(item, r, s.sources[first:middle],
		s.sources[middle:]); merged.merged != nil {
		s.sources = slices.Insert(s.sources, first, merged)
	}
	return r
}

// using binds USING or NATURAL as the condition of r, and returns the merged columns.
func (b *binder) using(item *parse.Source, r *Relation, left, right []source) (merged source) {
	names := item.Using
	for i := 0; item.Natural && i < len(left); i++ {
		for c, col := range left[i].columns {
			name := parse.Name{Is: col.Name}
			if other, _ := findColumn(right, "", name); other != nil && !col.Hidden &&
				!slices.Contains(left[i].replaced, c) {
				names = append(names, name)
			}
		}
	}
	for _, name := range names {
		pair := make([]*Expr, 2)
		for i, side := range [][]source{left, right} {
			source, c := findColumn(side, "", name)
			if source == nil {
				fail(sqlerr.UndefinedColumn, name.Pos, "both sides of USING need a column %s",
					schema.FormatName(name.Is))
			}
			pair[i], source.replaced = b.columnOf(source, c, nil), append(source.replaced, c)
		}
		r.On = b.and(r.On, b.compare(parse.Eq, nil, pair[0], pair[1]))
		t := b.unify(pair, "USING")
		// The merged column comes from the side that is never NULL-extended; FULL coalesces both.
		switch item.Join {
		case "INNER", "LEFT":
			pair = pair[:1]
		case "RIGHT":
			pair = pair[1:]
		}
		if len(pair) > 1 || pair[0].Type != t {
			pair[0] = b.node(Coalesce, t, nil, slices.Clone(pair)...)
		}
		merged.columns, merged.merged = append(merged.columns,
			schema.NewColumn(name.Is, t)), append(merged.merged, pair[0])
	}
	return merged
}
