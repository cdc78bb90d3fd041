package bind

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine/errcode"
	"conclave/sql/builtin"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file binds calls of functions, operators and aggregates. The value of a set-returning
// function, like that of an aggregate, is computed into a slot, which the bound expression reads.

// function binds a call, including the constructs that only look like one, such as COALESCE.
func (b *binder) function(e *parse.Expr, s *scope) *Expr {
	switch {
	// Only count(*) has no operand.
	case e.IsAggregate() && e.L == nil:
		return b.aggregate("count", nil, e, s)
	case e.IsAggregate():
		return b.aggregate(strings.ToLower(e.Op.String()), []*parse.Expr{e.L}, e, s)
	case builtin.IsAggregate(e.Name) && len(e.List) > 0:
		return b.aggregate(e.Name, e.List, e, s)
	case (e.Distinct || e.Filter != nil || e.Order != nil) && b.env.Overloads(e.Name) == nil:
		panic(b.noFunction(e.Name, e, nil, false))
	case e.Distinct || e.Filter != nil || e.Order != nil:
		fail("42809", e.Pos, "%s is not an aggregate function", e.Name)
	case e.Name == "nextval" && len(e.List) == 1, b.catalog != nil && e.Name == "currval" &&
		len(e.List) == 1,
		b.catalog != nil && e.Name == "lastval" && len(e.List) == 0:
		return b.sequenceCall(e, s)
	case b.catalog != nil && e.Name == "setval" && (len(e.List) == 2 || len(e.List) == 3):
		return b.setval(e, s)
	}
	args := b.arguments(e.Name, e.List, s)
	if call := b.vectorCall(e, args); call != nil {
		return call
	}
	switch name := e.Name; {
	case isAdvisory(name) && b.catalog != nil:
		return b.advisory(e, args)
	case len(args) == 0:
	case name == "coalesce":
		return s.rejectSetCalls(b.node(Coalesce, b.unify(args, "COALESCE"), e, args...), "COALESCE")
	case name == "greatest", name == "least":
		result := b.node(Extreme, b.unify(args, strings.ToUpper(name)), e, args...)
		result.Cmp = parse.Lt
		if name == "greatest" {
			result.Cmp = parse.Gt
		}
		return result
	case name == "nullif" && len(args) == 2:
		test := b.compare(parse.Eq, e, args[0], args[1])
		t := test.Args[0].Type
		if t.Kind == types.Varchar {
			t = text
		}
		return b.node(NullIf, t, e, test.Args...)
	case name == "pg_typeof" && len(args) == 1:
		return b.constant(types.OfText(b.typeText(args[0].Type)), text.Aliased("regtype"), e)
	case name == "regclass":
		return b.regclass(e, args)
	case isSetReturning(name):
		return b.selectedSetCall(e, args, s)
	}
	return b.call(e.Name, e, args)
}

// call binds the overload of a function or operator that fits the arguments.
func (b *binder) call(name string, from *parse.Expr, args []*Expr) *Expr {
	return b.callOneOf(b.env.Overloads(name), name, from, args)
}

func (b *binder) callOneOf(overloads []*builtin.Func, name string, from *parse.Expr,
	args []*Expr) *Expr {
	have := make([]types.Type, len(args))
	for i, arg := range args {
		have[i] = arg.Type
	}
	f := builtin.Choose(overloads, have)
	b.IsPrivate = b.IsPrivate || b.env.Defines(name)
	if f == nil {
		panic(b.noFunction(name, from, have, overloads != nil))
	}
	for i, arg := range args {
		want := f.Arg(i)
		if want.Kind == types.Null && arg.Type.Kind == types.OID {
			arg = b.displayed(arg)
			args[i] = arg
		}
		if want == bigint && b.env.Postgres && f.TakesInt4 {
			want = types.Of(types.Int4)
		}
		// A parameter that accepts any type, or any array, needs no cast of a typed argument.
		if isUnknown(arg) || want.Kind != types.Null && want != types.Of(types.Array) {
			args[i] = b.convert(arg, withEnumOf(args, want), types.Implicit)
		}
		if args[i] == nil {
			panic(b.noFunction(name, from, have, true))
		}
	}
	e := b.node(Call, withEnumOf(args, f.Result), from, args...)
	e.Func = f
	if f.Volatile {
		b.markVolatile(e)
	}
	switch {
	// A subscript has the type of the array's elements.
	case name == "[]" && args[0].Type.Kind == types.Array:
		e.Type = args[0].Type.Scalar().Base()
		if e.Type.IsEnum() { // the cast finds the position of the label
			return b.node(Cast, e.Type, from, e)
		}
	case e.Type.Kind == types.Int4 && !b.env.Postgres:
		e.Type = bigint
	}
	return e
}

// noFunction returns the error for a call that fits no overload. exists reports whether the name
// has any.
func (b *binder) noFunction(name string, from *parse.Expr, have []types.Type,
	exists bool) *sqlerr.Error {
	names := make([]string, len(have))
	for i, t := range have {
		names[i] = b.typeName(t)
	}
	list := strings.Join(names, ", ")
	switch {
	case name == "currval", name == "lastval", name == "nextval", name == "setval":
		return sqlerr.Unsupported("this use of " + name).At(from.Pos).
			Advise("Declare the column SERIAL, and get a new row's id with RETURNING.")
	case !exists && name == "pg_sleep":
		err := sqlerr.Unsupported("pg_sleep outside conclave serve").At(from.Pos).
			Advise("ADVANCE 1s moves virtual time forward.")
		// A connection has the function, except in the expressions that a table stores.
		sqlerr.WithWireMessage(err, "conclave does not support pg_sleep in the definition of a table")
		return sqlerr.WithWireHint(err, "Call it in a query.")
	case !exists && builtin.IsUnsupported(name):
		return sqlerr.Unsupported("the function " + name).At(from.Pos)
	case (!exists || b.env.Defines(name)) && builtin.IsKnownToPostgres(name):
		return sqlerr.Unsupported("the function " + name).At(from.Pos).WithCode(errcode.Syntax)
	case builtin.HasUnsupportedOverload(name, have):
		return sqlerr.Unsupported(name + " for (" + list + ")").At(from.Pos).WithCode(errcode.Type)
	// The comparison tells the name of a function from an operator such as +.
	case !exists && name[0] >= 'a':
		return sqlerr.New(sqlerr.UndefinedFunction, "there is no function %.40s", name).
			At(from.Pos).WithCode(errcode.Syntax)
	case from.Op != parse.Call || from.IsOperator:
		name = strings.NewReplacer("~~*", "ILIKE", "~~", "LIKE").Replace(name)
	}
	return sqlerr.New(sqlerr.UndefinedFunction, "%s does not accept (%s)", name, list).At(from.Pos).
		Advise("A cast converts a value: x::%s.", advisedCast(have))
}

// advisedCast returns the type to which to cast an argument of a call that has no overload. A function that
// refuses text, as avg does, most likely takes numbers.
func advisedCast(have []types.Type) string {
	isOtherThanText := func(t types.Type) bool { return !t.Kind.IsString() }
	if len(have) > 0 && !slices.ContainsFunc(have, isOtherThanText) {
		return "numeric"
	}
	return "text"
}

// aggregate adds an aggregate call to the query, and returns an expression that reads its result.
// Equal calls share one slot.
func (b *binder) aggregate(name string, list []*parse.Expr, e *parse.Expr, s *scope) *Expr {
	inner := s.forClause("an aggregate")
	a := &Aggregate{Name: name, Args: b.arguments(name, list, inner), Arity: len(list), Type: bigint}
	if e.Details != nil {
		a.Distinct, a.Filter = e.Distinct, b.condition(e.Filter, inner, "FILTER")
	}
	if b.readsOnlyOuter(append(slices.Clip(a.Args), a.Filter)) {
		panic(sqlerr.Unsupported("an aggregate of the outer query inside a subquery").At(e.Pos).
			Advise("Compute it in a subquery of FROM."))
	} else if s.query == nil {
		fail(sqlerr.GroupingError, e.Pos, "the aggregate %s is not allowed in %s",
			strings.ToUpper(name), s.clause)
	}
	have, given := make([]types.Type, len(a.Args)), slices.Clone(a.Args)
	for i, arg := range a.Args {
		if isUnknown(arg) && (name == "sum" || name == "avg") {
			a.Args[i] = b.convert(arg, bigint, types.Implicit)
		} else if isUnknown(arg) || name == "string_agg" && arg.Type.Kind.IsString() {
			a.Args[i] = b.convert(arg, text, types.Implicit)
		}
		have[i] = a.Args[i].Type
	}
	if ok := false; len(have) > 0 {
		a.Type, ok = builtin.AggregateType(name, have[0], b.env.Postgres)
		if !ok || len(have) != builtin.AggregateArity(name) {
			panic(b.noFunction(name, e, have, true))
		}
		a.TrimsZeros = !b.env.Postgres && a.Type.Kind == types.Numeric && have[0].Kind.Class() == types.Int
	}
	for i := 0; e.Details != nil && i < len(e.Order); i++ {
		o := e.Order[i]
		key := b.expr(o.Expr, inner)
		if a.Distinct && b.env.Postgres &&
			!slices.ContainsFunc(given, func(arg *Expr) bool { return equal(arg, key) }) {
			fail(sqlerr.InvalidColumnRef, o.Expr.Pos, "with DISTINCT, ORDER BY must use the arguments")
		}
		requireOrder(key)
		a.Order, a.Args = append(a.Order, SortKey{len(a.Args), o.Desc, o.NullsFirst}), append(a.Args, key)
	}
	if a.Distinct && a.Order == nil { // PostgreSQL removes duplicates by sorting
		requireOrder(a.Args[0])
		if a.DependsOnOrder() {
			a.Order = []SortKey{{}}
		}
	}
	if name == "json_agg" &&
		(have[0].Kind == types.Array || list[0].IsColumn() && b.findRow(list[0], inner) != nil) {
		a.Name = builtin.JSONAggOfLines
	}
	return b.addAggregate(a, s.query, e)
}

// addAggregate returns an expression that reads the result of a, or of an equal aggregate of q.
func (b *binder) addAggregate(a *Aggregate, q *Query, e *parse.Expr) *Expr {
	i := slices.IndexFunc(q.Aggregates, a.canReuse)
	if i < 0 {
		i = len(q.Aggregates)
		a.Slot = b.allocate(1).Lo
		q.Aggregates = append(q.Aggregates, a)
	}
	return b.slot(q.Aggregates[i].Slot, a.Type, e)
}

// canReuse reports whether a always has the same result as other.
func (a *Aggregate) canReuse(other *Aggregate) bool {
	sameCall := other.Name == a.Name && slices.EqualFunc(other.Args, a.Args, equal)
	if !sameCall || slices.ContainsFunc(a.Args, drawsValue) {
		return false
	}
	return other.Distinct == a.Distinct && equal(other.Filter, a.Filter) && slices.Equal(other.Order, a.Order)
}

// drawsValue reports whether e has a call of nextval or random, each of which gives a value of its own.
func drawsValue(e *Expr) bool {
	return e.Op == NextValue || e.Op == Call && e.Func.Volatile && len(e.Args) == 0 ||
		slices.ContainsFunc(e.Args, drawsValue)
}

// readsOnlyOuter reports whether the arguments of an aggregate read columns of an enclosing query,
// and none of their own. SQL then computes the aggregate over the rows of that enclosing query.
func (b *binder) readsOnlyOuter(args []*Expr) bool {
	if len(b.open) < 2 {
		return false
	}
	reads := func(r Range) bool {
		return slices.ContainsFunc(args, func(e *Expr) bool { return e.Reads(r) })
	}
	own := b.open[len(b.open)-1].Lo
	return reads(Range{0, own}) && !reads(Range{own, b.Slots})
}

// columnName returns PostgreSQL's name for a result column without an alias. strong is false for a
// fallback name, which an enclosing cast or CASE replaces with its own. The name is "" if it comes
// from a SELECT *; see starName.
func columnName(e *parse.Expr) (name string, strong bool) {
	switch e.Op {
	case parse.Column:
		return e.Value.S, true
	case parse.Count, parse.Sum, parse.Min, parse.Max, parse.Avg:
		return strings.ToLower(e.Op.String()), true
	case parse.Call:
		// The parser turns a subscript, and a cast to regclass or the like, into a call.
		isCast := (strings.HasPrefix(e.Name, "reg") || e.Name == "char") && len(e.List) == 1
		if e.Name == "[]" || isCast && (e.List[0].IsColumn() || e.List[0].Name == "[]") {
			return columnName(e.List[0])
		} else if !e.IsOperator {
			return e.Name, !isCast
		}
	case parse.Exists:
		return "exists", true
	case parse.ArrayOf:
		return "array", true
	case parse.Subquery:
		q := e.Query
		for q.Set != nil {
			q = q.Set.Left
		}
		switch {
		case e.Name != "":
			return e.Name, true
		case len(q.Items) == 0:
			return "column1", true
		case q.Items[0].Expr == nil:
			return "", true
		case q.Items[0].HasAlias:
			return q.Items[0].Name.Is, true
		}
		name, _ = columnName(q.Items[0].Expr)
		return name, true
	case parse.Cast:
		if name, strong = columnName(e.L); strong {
			return name, true
		}
		return cmp.Or(e.To.Named.Is, e.To.Type.Scalar().Kind.ShortName()), false
	case parse.Case:
		if e.R != nil {
			if name, strong = columnName(e.R); strong {
				return name, true
			}
		}
		return "case", false
	}
	return "?column?", false
}

// starName returns the name of the column of the (SELECT * ...) that gives e its name. That subquery
// can be inside casts and subscripts, or be the ELSE of a CASE.
func starName(e *Expr) string {
	switch {
	case e.Query != nil:
		return e.Query.Columns[0].Name
	case e.Op == Case:
		return starName(e.Args[len(e.Args)-1])
	}
	return starName(e.Args[0])
}
