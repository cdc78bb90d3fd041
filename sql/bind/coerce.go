package bind

import (
	"cmp"
	"slices"
	"strings"

	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file converts expressions between types. A quoted literal, a NULL and an undeclared
// parameter start with an unknown type (the kind types.Null), and are resolved to the type that
// their context needs.

var (
	boolean = types.Of(types.Bool)
	text    = types.Of(types.Text)
	bigint  = types.Of(types.Int)
)

func isUnknown(e *Expr) bool { return e.Type.Kind == types.Null }

// convert returns e as a value of type to, or nil if the context does not allow that. A quoted
// literal is parsed, and a parameter of unknown type gets this one.
func (b *binder) convert(e *Expr, to types.Type, context types.Coercion) *Expr {
	if to.Kind == types.Null {
		to = text
	}
	if isUnknown(e) {
		e = b.resolve(e, to.Base())
	}
	from := e.Type
	switch {
	case from == to:
		return e
	case types.CoercionOf(from, to) > context:
		return nil
	case context == types.Implicit && to.Len == 0 && from.Kind.Class() == to.Kind.Class() &&
		from.Elem == to.Elem:
		return e // the values are the same
	// A constant is cast now, unless that needs a setting and the result may outlive its value.
	case e.Op == Const && !dependsOnSetting(from) && (b.catalog != nil || !hasZone(to)):
		v, err := types.Cast(e.Value, to, context == types.Explicit, b.env.Zone)
		if err == nil { // otherwise it fails only if it is evaluated
			return b.constant(v, to, e.Source)
		}
	}
	cast := b.node(Cast, to, e.Source, e)
	cast.Explicit = context == types.Explicit
	return cast
}

// dependsOnSetting reports whether TimeZone or IntervalStyle decides the text of a type's values.
func dependsOnSetting(t types.Type) bool { return hasZone(t) || t.Scalar().Kind == types.Interval }

func hasZone(t types.Type) bool {
	return t.Kind == types.TimestampTZ || t.Elem == types.TimestampTZ
}

// resolve gives a type to a literal or parameter that has none.
func (b *binder) resolve(e *Expr, to types.Type) *Expr {
	switch {
	case e.Op == Param:
		if b.Params[e.Slot].Kind == types.Null {
			b.Params[e.Slot] = to
		}
		e.Type = b.Params[e.Slot]
		return e
	case e.Value.IsNull():
		return b.constant(e.Value, to, e.Source)
	case to.Kind >= types.Date && to.Kind <= types.TimestampTZ:
		if relative := b.relativeTime(e); relative != nil {
			return b.noteLiteral(b.require(relative, to, types.Explicit, "this literal"))
		}
	}
	v, err := types.Parse(e.Value.S, to, b.env.Zone)
	if err == nil && to.Kind == types.Enum && b.catalog != nil {
		err = b.catalog.CheckLabel(to, v.S)
	}
	if err != nil {
		panic(err.At(e.Pos()))
	}
	return b.noteLiteral(b.constant(v, to, e.Source))
}

// noteLiteral records e in b.literals, and returns it.
func (b *binder) noteLiteral(e *Expr) *Expr {
	if b.catalog == nil {
		b.literals = append(b.literals, e)
	}
	return e
}

// relativeTime returns the expression for a literal such as 'now' or 'tomorrow', or else nil.
func (b *binder) relativeTime(e *Expr) *Expr {
	word := strings.ToLower(strings.TrimSpace(e.Value.S))
	if word == "now" || word == "now()" {
		return b.call("now", e.Source, nil)
	}
	i := slices.Index([]string{"yesterday", "today", "tomorrow"}, word)
	if i < 0 {
		return nil
	}
	days := b.constant(types.OfInt(int64(i-1)), types.Of(types.Int4), e.Source)
	return b.call("+", e.Source, []*Expr{b.call("current_date", e.Source, nil), days})
}

// require converts e, or fails. what names the clause or column that needs the type.
func (b *binder) require(e *Expr, to types.Type, context types.Coercion, what string) *Expr {
	converted := b.convert(e, to, context)
	if converted == nil {
		panic(b.mismatch(e, to, what))
	}
	return converted
}

func (b *binder) mismatch(e *Expr, to types.Type, what string) *sqlerr.Error {
	return sqlerr.New(sqlerr.DatatypeMismatch, "%s requires %s, but %s is %s", what, b.typeName(to),
		describe(e), b.typeName(e.Type)).At(startOf(e))
}

// startOf returns the position of the first token of e. Expr.Pos is that of its operator.
func startOf(e *Expr) parse.Pos {
	start := e.Pos()
	for node := e.Source; node != nil; {
		p := node.Pos
		if p.Line > 0 && cmp.Or(p.Line-start.Line, p.Col-start.Col) < 0 {
			start = p
		}
		if node.L == nil && len(node.List) > 0 {
			node = node.List[0]
		} else {
			node = node.L
		}
	}
	return start
}

// assign converts e to the value that INSERT or UPDATE gives a column.
func (b *binder) assign(e *Expr, col *schema.Column) *Expr {
	converted := b.convert(e, col.Decl, types.Assignment)
	if converted == nil {
		panic(sqlerr.WithRoutine(b.mismatch(e, col.Decl, col.Name), sqlerr.RoutineAssign))
	}
	return converted
}

// condition binds a boolean expression, which may be nil.
func (b *binder) condition(e *parse.Expr, s *scope, what string) *Expr {
	if e == nil {
		return nil
	}
	return b.require(b.expr(e, s), boolean, types.Implicit, what)
}

// commonType returns the type to which all of a list convert. what names the construct.
func (b *binder) commonType(list []*Expr, what string) types.Type {
	t := list[0].Type
	for _, e := range list[1:] {
		common, ok := types.Common(t, e.Type)
		if !ok {
			fail(sqlerr.DatatypeMismatch, e.Pos(), "%s cannot combine %s and %s", what,
				b.typeName(t), b.typeName(e.Type))
		}
		t = common
	}
	if t.Kind == types.Null {
		return text
	}
	return t
}

// unify converts a list in place to its common type, and returns that.
func (b *binder) unify(list []*Expr, what string) types.Type {
	t := b.commonType(list, what)
	for i, e := range list {
		list[i] = b.require(e, t, types.Implicit, what)
	}
	return t
}

// operandType returns the type in which an operator compares or combines two values.
func operandType(a, b types.Type) (types.Type, bool) {
	t, ok := types.Common(a, b)
	switch {
	case t.Kind == types.Null:
		return text, true
	case a.Kind == types.Null || b.Kind == types.Null || a.Kind == b.Kind:
	case t.Kind == types.Float4:
		t.Kind = types.Real
	case t.Kind.IsString() && (a.Kind == types.Text || b.Kind == types.Text):
		t.Kind = types.Text
	case t.Kind.IsString() && b.Kind == types.Char:
		t.Kind = types.Char
	}
	if t.Kind == types.Varchar {
		t.Kind = types.Text
	}
	return t.Base(), ok && t.Kind != types.JSON
}

// comparedAs returns the type in which e, taken to have type t, is compared with other. It fails if
// there is none. from is the comparison in the statement, or nil.
func (b *binder) comparedAs(from *parse.Expr, e *Expr, t types.Type, other *Expr) types.Type {
	common, ok := operandType(t, other.Type)
	if !ok && (isTextOfOID(t) || isTextOfOID(other.Type)) {
		panic(sqlerr.Unsupported("the OID of a function, or of the result of pg_typeof").At(other.Pos()))
	} else if !ok {
		err := sqlerr.New(sqlerr.UndefinedFunction, "%s is %s and %s is %s: they cannot be compared",
			describe(e), b.typeName(t), describe(other), b.typeName(other.Type)).At(other.Pos())
		if from != nil {
			sqlerr.WithPosition(err, from.Pos)
		}
		panic(err)
	}
	return common
}

// isTextOfOID reports whether t is an alias of OID whose values are only names here.
func isTextOfOID(t types.Type) bool {
	return t.Kind == types.Text && strings.HasPrefix(t.Name(), "reg")
}

// requireOrder fails if values of the type of e can be neither sorted nor grouped.
func requireOrder(e *Expr) {
	if e.Type.Kind == types.JSON {
		panic(sqlerr.New(sqlerr.UndefinedFunction, "json values cannot be compared").At(e.Pos()).
			Advise("Use jsonb."))
	}
}

// typeName returns the name of a type in the session's dialect.
func (b *binder) typeName(t types.Type) string {
	// The conclave dialect has names of its own only for the kinds up to Real. An untyped literal
	// has the kind Null, and is called unknown in both dialects.
	if b.env.Postgres || t.Kind > types.Real || t.Kind == types.Null {
		return t.Base().String()
	}
	return t.Kind.String()
}

// describe returns a description of e for an error message.
func describe(e *Expr) string {
	switch from := e.Source; {
	case from == nil:
	case from.Op == parse.Literal:
		return schema.FormatValue(from.Value)
	case from.IsColumn():
		return schema.FormatName(from.Value.S)
	case from.Op == parse.Call:
		return "the result of " + from.Name
	case from.Op.String() != "":
		return "the result of " + from.Op.String()
	}
	return "the expression"
}

// resolveAsText gives the type text to the columns of q whose type is unknown, and returns q.
func (b *binder) resolveAsText(q *Query) *Query {
	for i := range q.Columns {
		if q.Columns[i].Decl.Kind == types.Null {
			b.resolveColumn(q, i, text)
		}
	}
	return q
}

func (b *binder) resolveColumn(q *Query, i int, to types.Type) {
	q.Outputs[i] = b.resolve(q.Outputs[i], to.Base())
	q.Columns[i] = schema.NewColumn(q.Columns[i].Name, q.Outputs[i].Type)
}

// convertQuery returns a query with the rows of q, in the types of the given columns.
func (b *binder) convertQuery(q *Query, to []schema.Column, context types.Coercion) *Query {
	outer := &Query{Range: q.Range, Outer: q.Outer, From: &Relation{Range: q.Range, Query: q},
		Columns: to}
	same := true
	for i := range to {
		if isUnknown(q.Outputs[i]) {
			b.resolveColumn(q, i, to[i].Decl)
		}
		e := b.slot(q.Out[i], q.Columns[i].Decl, q.Outputs[i].Source)
		if context == types.Assignment {
			b.addOutput(outer, b.assign(e, &to[i]))
		} else {
			b.addOutput(outer, b.require(e, to[i].Decl, context, to[i].Name))
		}
		same = same && outer.Outputs[i] == e
	}
	outer.Hi = b.Slots
	if same {
		return q
	}
	return outer
}
