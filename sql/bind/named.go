package bind

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/sql/builtin"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file binds what depends on the name of a type, and not only on its kind: enums, the aliases
// of OID such as regclass, the catalog's vectors, and whole rows.

// typeOf returns the type that a name stands for.
func (b *binder) typeOf(name parse.TypeName) types.Type {
	t := name.In(b.env.Postgres)
	if name.Named.Is == "" {
		return t
	}
	if b.enums != nil {
		enum := must(b.enums.Type(name))
		b.uses(name.Named, enum)
		return t.WithEnum(enum.EnumType())
	}
	if enum := schema.EnumNamed(b.columns, name.Named); enum.IsEnum() {
		return t.WithEnum(enum)
	}
	panic(NoType(name))
}

// typeText returns the result of pg_typeof: a name that the session would read as t.
func (b *binder) typeText(t types.Type) string {
	switch {
	case t.Kind == types.Text:
		return cmp.Or(t.Name(), t.Base().String())
	case !t.IsEnum():
		return strings.Replace(t.Base().String(), "bpchar", "character", 1)
	case b.enums == nil:
		return builtin.EnumText(t, false)
	}
	b.IsPrivate = true // the search path decides
	found, _ := b.enums.Type(parse.TypeName{Named: parse.Name{Is: t.LocalName()}})
	return builtin.EnumText(t, found == nil || found.Name != t.Name())
}

// NoType returns the error for an unknown type.
func NoType(t parse.TypeName) *sqlerr.Error {
	err := sqlerr.New(sqlerr.UndefinedObject, "%s", parse.NoTypeInScript(t.Named)).
		At(t.Named.Pos).WithCode(errcode.Syntax)
	return sqlerr.WithWireMessage(err, "%s", parse.NoTypeOnWire(t))
}

// withEnumOf returns t with the enum of the first argument that has one, if t is any enum.
func withEnumOf(args []*Expr, t types.Type) types.Type {
	i := slices.IndexFunc(args, func(e *Expr) bool { return e.Type.IsEnum() })
	if i < 0 || !t.IsEnum() {
		return t
	}
	return t.WithEnum(args[i].Type)
}

// displayed returns e as PostgreSQL writes it. A function such as regclassout turns an OID into the
// name of its object, and a vector has spaces between its elements.
func (b *binder) displayed(e *Expr) *Expr {
	switch name := e.Type.Name(); {
	case e.Type.IsVector():
		return b.call("array_to_string", e.Source, []*Expr{e, b.constant(types.OfText(" "), text, nil)})
	case e.Type.Kind == types.OID && name != "":
		return b.call(name+"out", e.Source, []*Expr{e})
	}
	return e
}

// displayedQuery returns q with each column displayed. A select list has done that, but * and UNION have not.
func (b *binder) displayedQuery(q *Query) *Query {
	if !slices.ContainsFunc(q.Columns, func(c schema.Column) bool {
		return c.Decl.IsVector() || c.Decl.Kind == types.OID && c.Decl.Name() != ""
	}) || q.From != nil && q.From.Write != nil {
		return q
	}
	outer := &Query{Range: q.Range, From: &Relation{Range: q.Range, Query: q}, isVolatile: q.isVolatile}
	for i, c := range q.Columns {
		e := b.displayed(b.slot(q.Out[i], c.Decl, nil))
		b.addOutput(outer, e)
		outer.Columns = append(outer.Columns, schema.NewColumn(c.Name, e.Type))
	}
	outer.Hi = b.Slots
	return outer
}

// regclass binds a cast to that type. A literal is looked up at once, so that an unknown name fails even
// if no row needs it. Not so a table of the system: clients name many that are missing here.
func (b *binder) regclass(e *parse.Expr, args []*Expr) *Expr {
	isName := isUnknown(args[0]) && args[0].Value.Type == types.Text
	call := b.call(e.Name, e, args)
	if name := args[0].Value; isName && !strings.Contains(name.S, "pg_") {
		if _, err := call.Func.Call(nil, []types.Value{name}); err != nil {
			panic(sqlerr.WithPosition(err, args[0].Pos()))
		}
	}
	return call
}

// shifted returns e + by.
func (b *binder) shifted(e *Expr, by int64) *Expr {
	sum := b.node(Arithmetic, e.Type, e.Source, e, b.constant(types.OfInt(by), e.Type, nil))
	sum.Cmp = parse.Add
	return sum
}

// vectorCall binds a function on the subscripts of a vector, which start at 0. It returns nil for any
// other call.
func (b *binder) vectorCall(e *parse.Expr, args []*Expr) *Expr {
	if len(args) != 2 || !args[0].Type.IsVector() {
		return nil
	}
	switch e.Name {
	case "[]":
		args[1] = b.shifted(b.require(args[1], bigint, types.Implicit, "a subscript"), 1)
		return b.call(e.Name, e, args)
	case "array_lower", "array_upper", "array_position":
		return b.shifted(b.call(e.Name, e, args), -1)
	}
	return nil
}

// takesRow reports whether a function accepts a whole row, which it turns into JSON.
func takesRow(name string) bool {
	return slices.Contains([]string{"json_agg", "jsonb_agg", "to_json", "to_jsonb", "row_to_json"}, name)
}

// arguments binds the arguments of a call.
func (b *binder) arguments(name string, list []*parse.Expr, s *scope) []*Expr {
	if len(list) == 1 && list[0].IsColumn() && takesRow(name) {
		if row := b.findRow(list[0], s); row != nil {
			return []*Expr{b.rowToJSON(row, list[0])}
		}
	}
	return b.exprs(list, s)
}

// findRow returns the source that t or t.* stands for, or nil if e is a column.
func (b *binder) findRow(e *parse.Expr, in *scope) *source {
	name := parse.QualifierOf(e)
	if name.Is += e.Value.S; e.Name != "" && e.Value.S != "" {
		return nil
	}
	for s := in; s != nil && e.Name == ""; s = s.parent {
		if column, _ := findColumn(s.sources, "", name); column != nil {
			return nil
		}
	}
	if s := b.findSource(name, in); s != nil && !s.sources[0].isScalar {
		return &s.sources[0]
	}
	return nil
}

// rowToJSON returns the object with the columns of a row, or NULL for the row that an outer join adds.
func (b *binder) rowToJSON(row *source, from *parse.Expr) *Expr {
	var args []*Expr
	columns := row.columns
	if r := row.relation; r != nil && r.Table != nil { // the row type of a table ignores aliases
		columns = r.Table.Columns
	}
	for c, col := range columns {
		if !col.Hidden {
			args = append(args, b.constant(types.OfText(col.Name), text, nil), b.columnOf(row, c, nil))
		}
	}
	object := b.call(builtin.RowToJSON, from, args)
	if !row.nullable {
		return object
	}
	c := slices.IndexFunc(row.columns, func(c schema.Column) bool { return c.NotNull })
	if c < 0 {
		panic(sqlerr.Unsupported("a whole row of a subquery on the nullable side of an outer join"))
	}
	isMissing := b.node(IsNull, boolean, from, b.columnOf(row, c, nil))
	return b.node(Case, object.Type, from, isMissing, b.constant(types.Value{}, object.Type, nil),
		object)
}

// matchesAny binds x LIKE ANY (...) and the like, with any operator on two strings.
func (b *binder) matchesAny(e *parse.Expr, s *scope) *Expr {
	left := b.expr(e.L, s)
	var patterns *Expr
	if e.Query != nil {
		patterns = b.subqueryValue(&parse.Expr{Op: parse.Subquery, Pos: e.Pos, Name: "array",
			Details: e.Details}, s)
	} else {
		patterns = b.expr(e.R, s)
	}
	one := b.call(e.Name, e, []*Expr{left, b.constant(types.Value{}, text, nil)})
	if one.Type != boolean {
		panic(sqlerr.Unsupported("ANY and ALL with the operator " + e.Name).At(e.Pos))
	}
	f := builtin.Quantified(one.Func, e.Op == parse.All)
	return b.callOneOf([]*builtin.Func{f}, e.Name, e, []*Expr{one.Args[0], patterns})
}
