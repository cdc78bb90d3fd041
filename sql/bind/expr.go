package bind

import (
	"cmp"
	"math"
	"slices"

	"conclave/engine/errcode"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file binds expressions: it turns a parse.Expr into an Expr with resolved names and a type.
// The kind types.Null marks a type that is still unknown, and e.Cmp holds the operator of a
// comparison or of arithmetic.

func (b *binder) expr(e *parse.Expr, s *scope) *Expr {
	switch e.Op {
	case parse.Literal:
		return b.literal(e)
	case parse.Column:
		return b.column(e, s)
	case parse.Param:
		if int(e.Value.N) > len(b.Params) {
			fail(sqlerr.UndefinedParameter, e.Pos, "there is no parameter $%d", e.Value.N)
		}
		p := b.node(Param, b.Params[e.Value.N-1], e)
		p.Slot = int(e.Value.N - 1)
		return p
	case parse.And:
		return b.connective(And, e, s)
	case parse.Or:
		return b.connective(Or, e, s)
	case parse.Not:
		// For a row, IS NOT NULL is not the negation of IS NULL: no field may be NULL.
		if e.L.Op == parse.IsNull && e.L.L.Op == parse.RowOf {
			return b.nullTest(e.L, s, true)
		}
		return b.not(b.condition(e.L, s, "NOT"))
	case parse.IsNull:
		return b.nullTest(e, s, false)
	case parse.Eq, parse.Ne, parse.Lt, parse.Le, parse.Gt, parse.Ge, parse.IsDistinct:
		if e.L.Op != parse.RowOf && e.R.Op != parse.RowOf {
			return b.compare(e.Op, e, b.expr(e.L, s), b.expr(e.R, s))
		}
		return b.compareRows(e.Op, e, b.fields(rowFor(e.L, e.R), s), b.fields(rowFor(e.R, e.L), s))
	case parse.In:
		return b.inList(e, s)
	case parse.Between:
		return b.between(e, s)
	case parse.Like, parse.Concat, parse.Add, parse.Sub, parse.Mul, parse.Div, parse.Mod:
		return b.operator(e, b.expr(e.L, s), b.expr(e.R, s))
	case parse.Neg:
		return b.negate(e, b.expr(e.L, s))
	case parse.Cast:
		return b.cast(e, s)
	case parse.Case:
		return b.caseExpr(e, s)
	case parse.Subquery, parse.Exists:
		return b.subqueryValue(e, s)
	case parse.Any, parse.All:
		if !slices.Contains(comparisons, e.Name) {
			return b.matchesAny(e, s)
		} else if e.Op == parse.Any {
			return b.quantified(e, s)
		}
		return b.not(b.quantified(e, s))
	case parse.ArrayOf:
		return b.array(e, s, types.Type{})
	case parse.RowOf:
		panic(sqlerr.Unsupported("rows as values, except in comparisons").At(e.Pos))
	}
	return b.function(e, s)
}

func (b *binder) exprs(list []*parse.Expr, s *scope) []*Expr {
	bound := make([]*Expr, len(list))
	for i, e := range list {
		bound[i] = b.expr(e, s)
	}
	return bound
}

// connective binds AND or OR.
func (b *binder) connective(op Op, e *parse.Expr, s *scope) *Expr {
	what := e.Op.String()
	result := b.node(op, boolean, e, b.condition(e.L, s, what), b.condition(e.R, s, what))
	s.rejectSetCalls(result, what)
	return result
}

func (b *binder) not(e *Expr) *Expr { return b.node(Not, boolean, e.Source, e) }

// and returns the conjunction of two conditions. The first may be nil.
func (b *binder) and(left, right *Expr) *Expr {
	if left == nil {
		return right
	}
	return b.node(And, boolean, right.Source, left, right)
}

// literal binds a constant. A quoted one has an unknown type until its context gives it one.
func (b *binder) literal(e *parse.Expr) *Expr {
	kind := e.Value.Type
	if kind == types.Text {
		kind = types.Null
	} else if kind == types.Int && b.env.Postgres && e.Value.N == int64(int32(e.Value.N)) {
		kind = types.Int4
	}
	return b.constant(e.Value, types.Of(kind), e)
}

// fields binds the fields of a row, or else one value.
func (b *binder) fields(e *parse.Expr, s *scope) []*Expr {
	if e.Op == parse.RowOf {
		return b.exprs(e.List, s)
	}
	return []*Expr{b.expr(e, s)}
}

// rowFor returns e as an operand to compare with other. If e is a subquery and other is a row, that
// is a row of the subquery's columns.
func rowFor(e, other *parse.Expr) *parse.Expr {
	if e.Op != parse.Subquery || e.Name != "" || other.Op != parse.RowOf {
		return e
	}
	row := &parse.Expr{Op: parse.RowOf}
	for i := range other.List {
		row.List = append(row.List, parse.FieldOf(e, i, len(other.List)))
	}
	return row
}

// nullTest binds IS NULL, or IS NOT NULL. For a row, it must hold for each field.
func (b *binder) nullTest(e *parse.Expr, s *scope, negated bool) (all *Expr) {
	for _, field := range b.fields(e.L, s) {
		// A stored table may have IS UNKNOWN of another type in its rules.
		if e.Name == "unknown" && b.columns == nil {
			field = b.require(field, boolean, types.Implicit, "IS UNKNOWN")
		}
		test := b.node(IsNull, boolean, e, field)
		if negated {
			test = b.not(test)
		}
		all = b.and(all, test)
	}
	return all
}

func (b *binder) compare(op parse.Op, from *parse.Expr, left, right *Expr) *Expr {
	t := b.comparedAs(from, left, left.Type, right)
	e := b.node(Compare, boolean, from, b.convert(left, t, types.Implicit),
		b.convert(right, t, types.Implicit))
	e.Cmp = op
	if op == parse.IsDistinct {
		e.Op = IsDistinct
	}
	return e
}

// compareRows compares two rows field by field, from the left.
func (b *binder) compareRows(op parse.Op, from *parse.Expr, left, right []*Expr) *Expr {
	if len(left) != len(right) {
		fail(sqlerr.SyntaxError, from.Pos, "these rows have different numbers of fields")
	}
	if len(left) == 1 {
		return b.compare(op, from, left[0], right[0])
	}
	rest := b.compareRows(op, from, left[1:], right[1:])
	switch op {
	case parse.Eq:
		return b.and(b.compare(op, from, left[0], right[0]), rest)
	case parse.Lt, parse.Le:
		op, rest = parse.Lt, b.and(b.compare(parse.Eq, from, left[0], right[0]), rest)
	case parse.Gt, parse.Ge:
		op, rest = parse.Gt, b.and(b.compare(parse.Eq, from, left[0], right[0]), rest)
	}
	return b.node(Or, boolean, from, b.compare(op, from, left[0], right[0]), rest)
}

// between binds BETWEEN as two comparisons. They share the left operand unless it is volatile, in
// which case PostgreSQL evaluates it for each.
func (b *binder) between(e *parse.Expr, s *scope) *Expr {
	const maxRebound = 1000 // nested operands must not double without a limit
	left := b.fields(e.L, s)
	low := b.compareRows(parse.Ge, e, left, b.fields(e.List[0], s))
	if slices.ContainsFunc(left, (*Expr).IsVolatile) && low.size < maxRebound &&
		e.L.Find(func(e *parse.Expr) bool { return e.Details != nil && e.Query != nil }) == nil {
		left = b.fields(e.L, s)
	}
	return b.node(And, boolean, e, low, b.compareRows(parse.Le, e, left, b.fields(e.List[1], s)))
}

func (b *binder) inList(e *parse.Expr, s *scope) *Expr {
	left := b.fields(e.L, s)
	if len(left) > 1 {
		return anyOf(b, e, e.List, func(row *parse.Expr) *Expr {
			return b.compareRows(parse.Eq, e, left, b.fields(row, s))
		})
	}
	args := append(left, b.exprs(e.List, s)...)
	b.unifyConstants(args)
	t := args[0].Type
	for _, other := range args[1:] {
		if !isUnknown(other) || t.Kind != types.Null {
			t = b.comparedAs(e, args[0], t, other)
		}
	}
	if (t.Kind.IsFloat() || t.Kind.IsString()) && !isUnknown(args[0]) && !args[0].IsVolatile() &&
		slices.ContainsFunc(args[1:], func(other *Expr) bool {
			return b.comparedAs(e, args[0], args[0].Type, other).Kind != t.Kind
		}) {
		return anyOf(b, e, args[1:], func(other *Expr) *Expr { return b.compare(parse.Eq, e, args[0], other) })
	}
	for i := range args {
		args[i] = b.require(args[i], t, types.Implicit, "IN")
	}
	return b.node(In, boolean, e, args...)
}

// unifyConstants prepares args[0] IN args[1:]. If several members read no column of the query,
// PostgreSQL first gives them a common type with args[0]. That matters if it rounds or pads them.
func (b *binder) unifyConstants(args []*Expr) {
	own := Range{0, math.MaxInt}
	if len(b.open) > 0 {
		own.Lo = b.open[len(b.open)-1].Lo
	}
	t, count := args[0].Type, 0
	for _, e := range args[1:] {
		if !e.Reads(own) {
			t, _ = types.Common(t, e.Type)
			count++
		}
	}
	for i, e := range args {
		isConstant := i > 0 && !e.Reads(own) || isUnknown(e) && i == 0
		if count > 1 && isConstant && (t.Kind == types.Float4 || t.Kind.IsString()) {
			args[i] = cmp.Or(b.convert(e, t.Base(), types.Implicit), e)
			// A cached plan would convert the literal only once, to the type of the comparison.
			b.IsPrivate = b.IsPrivate || t.Kind == types.Float4 && args[0].Type.Kind != t.Kind
		}
	}
}

// anyOf returns a balanced OR of a test of each element of a list.
func anyOf[T any](b *binder, e *parse.Expr, list []T, test func(T) *Expr) *Expr {
	if half := len(list) / 2; half > 0 {
		return b.node(Or, boolean, e, anyOf(b, e, list[:half], test), anyOf(b, e, list[half:], test))
	}
	return test(list[0])
}

var (
	// Both lists are in the order of the operators parse.Eq to parse.Ge.
	comparisons = []string{"=", "<>", "<", "<=", ">", ">="}
	negations   = []parse.Op{parse.Ne, parse.Eq, parse.Ge, parse.Gt, parse.Le, parse.Lt}
)

// quantified binds ANY and ALL. x < ALL (q) equals NOT (x >= ANY (q)), so for ALL it returns ANY
// with the opposite comparison, and the caller adds the NOT.
func (b *binder) quantified(e *parse.Expr, s *scope) *Expr {
	test := b.node(Any, boolean, e, b.fields(e.L, s)...)
	test.Cmp = parse.Eq + parse.Op(slices.Index(comparisons, e.Name))
	if e.Op == parse.All {
		test.Cmp = negations[test.Cmp-parse.Eq]
	}
	if e.Query == nil {
		array := b.expr(e.R, s)
		if len(test.Args) > 1 || array.Type.Kind != types.Array && !isUnknown(array) {
			fail("42809", e.Pos, "ANY and ALL compare a value with an array or a subquery")
		}
		t := b.comparedAs(e, test.Args[0], test.Args[0].Type,
			b.node(Const, array.Type.Scalar().Base(), e.R))
		test.Args = []*Expr{b.convert(test.Args[0], t, types.Implicit),
			b.convert(array, types.ArrayType(t), types.Implicit)}
		test.isVolatile = test.isVolatile || array.isVolatile
		return test
	}
	q := b.resolveAsText(b.subquery(e, s))
	if len(q.Columns) != len(test.Args) {
		fail(sqlerr.SyntaxError, e.Pos, "the subquery must return %d column(s), not %d",
			len(test.Args), len(q.Columns))
	}
	if len(test.Args) > 1 && test.Cmp != parse.Eq {
		panic(sqlerr.Unsupported("comparisons of rows with a subquery other than IN").At(e.Pos))
	}
	columns := make([]schema.Column, len(q.Columns))
	for i, arg := range test.Args {
		t := b.comparedAs(e, arg, arg.Type, q.Outputs[i])
		test.Args[i], columns[i] = b.convert(arg, t, types.Implicit), schema.NewColumn("", t)
	}
	test.Query = b.register(b.convertQuery(q, columns, types.Implicit))
	return test
}

func (b *binder) subquery(e *parse.Expr, s *scope) *Query {
	if b.catalog == nil {
		panic(sqlerr.Unsupported("subqueries in a table's definition or in EXECUTE").At(e.Pos))
	}
	q := b.statement(e.Query, s)
	q.text = e.Query.Text
	return q
}

// register gives a subquery its ID.
func (b *binder) register(q *Query) *Query {
	q.ID, b.Subqueries = len(b.Subqueries), append(b.Subqueries, q)
	return q
}

// subqueryValue binds EXISTS (query), ARRAY(query) or a scalar subquery.
func (b *binder) subqueryValue(e *parse.Expr, s *scope) *Expr {
	value := b.node(Exists, boolean, e)
	value.Query = b.rowQuery
	if e.Field == 0 {
		value.Query = b.register(b.resolveAsText(b.subquery(e, s)))
	}
	// Other subqueries run again only if a value that they read from outside has changed.
	if q := value.Query; q.isVolatile && q.Outer != nil && e.Fields == 0 {
		b.markVolatile(value)
	}
	switch columns := value.Query.Columns; {
	case e.Op == parse.Exists:
		b.dropOutputs(value.Query, e)
		value.Query.IsExistence = true
	case e.Fields > 0 && len(columns) != e.Fields:
		fail(sqlerr.SyntaxError, e.Pos, "the subquery must return %d column(s), not %d", e.Fields,
			len(columns))
	case e.Fields > 0:
		b.rowQuery, b.IsPrivate = value.Query, true // a parse.Shape has no position for a field
		value.Op, value.Slot, value.Type = Scalar, e.Field, columns[e.Field].Decl
	case len(columns) != 1:
		fail(sqlerr.SyntaxError, e.Pos, "a subquery that gives a value must return one column")
	case e.Name == "array" && columns[0].Decl.Kind == types.Array:
		panic(sqlerr.Unsupported("arrays of several dimensions").At(e.Pos))
	case e.Name == "array":
		value.Op, value.Type = ArrayOfQuery, types.ArrayType(columns[0].Decl)
	default:
		value.Op, value.Type = Scalar, columns[0].Decl
	}
	return value
}

// dropOutputs replaces the select list of the query of an EXISTS by NULLs, unless the query is one
// of those whose list PostgreSQL evaluates.
func (b *binder) dropOutputs(q *Query, exists *parse.Expr) {
	if len(q.Aggregates) > 0 || len(q.SetCalls) > 0 || q.Having != nil || q.Offset != nil ||
		q.Lock != nil {
		return
	}
	for i, output := range q.Outputs {
		if output.Op != Slot && output.Op != Const {
			q.Outputs[i] = b.constant(types.Value{}, output.Type, exists)
		}
	}
}

// operator binds LIKE, || or an arithmetic operator.
func (b *binder) operator(e *parse.Expr, left, right *Expr) *Expr {
	t, hasCommonType := operandType(left.Type, right.Type)
	areUntyped := left.Type.Kind == types.Null && right.Type.Kind == types.Null
	// PostgreSQL has no % for floating-point numbers.
	isUndefinedMod := e.Op == parse.Mod && t.Kind.IsFloat() && b.env.Postgres
	switch {
	// LIKE is PostgreSQL's operator ~~. For ILIKE, the parser has put ~~* in e.Name.
	case e.Op == parse.Like:
		return b.call(cmp.Or(e.Name, "~~"), e, []*Expr{left, right})
	case e.Op == parse.Concat:
		if concatenatesText(left.Type.Kind, right.Type.Kind, t.Kind) {
			left = b.convert(b.displayed(left), text, types.Explicit)
			right = b.convert(b.displayed(right), text, types.Explicit)
		}
	case areUntyped && b.env.Postgres:
		fail(sqlerr.AmbiguousFunction, e.Pos, "the operands of %s have no type", e.Op)
	case areUntyped:
		return b.operator(e, b.convert(left, bigint, types.Implicit), right)
	case hasCommonType && t.Kind.IsNumber() && !isUndefinedMod:
		result := b.node(Arithmetic, t, e, b.convert(left, t, types.Implicit),
			b.convert(right, t, types.Implicit))
		result.Cmp = e.Op
		return result
	}
	return b.call(e.Op.String(), e, []*Expr{left, right})
}

// concatenatesText reports whether || casts both operands to text. It does if one is a string or has
// no type, except for bytea, jsonb and arrays, which have a || of their own.
func concatenatesText(left, right, common types.Kind) bool {
	hasArray := left == types.Array || right == types.Array
	if common == types.Bytea || common == types.JSONB || hasArray {
		return false
	}
	hasString := left.IsString() || right.IsString()
	hasUntyped := left == types.Null || right == types.Null
	return hasString || hasUntyped
}

// negate binds unary minus. A number is multiplied by -1, which also detects overflow.
func (b *binder) negate(e *parse.Expr, operand *Expr) *Expr {
	if isUnknown(operand) {
		operand = b.convert(operand, bigint, types.Implicit)
	}
	t := operand.Type.Base()
	if !t.Kind.IsNumber() {
		return b.call("-", e, []*Expr{operand})
	}
	result := b.node(Arithmetic, t, e, operand, b.convert(b.constant(types.OfInt(-1), bigint, e), t,
		types.Explicit))
	result.Cmp = parse.Mul
	return result
}

func (b *binder) cast(e *parse.Expr, s *scope) *Expr {
	to := b.typeOf(e.To)
	var operand *Expr
	if e.L.Op == parse.ArrayOf && to.Kind == types.Array {
		operand = b.array(e.L, s, to.Scalar().Base())
	} else {
		operand = b.expr(e.L, s)
	}
	if to.Kind.IsString() {
		operand = b.displayed(operand)
	}
	// Conclave's dialect has no type with a length, but the cast still cuts its string.
	if written := e.To.Type; hasLength(written) && !hasLength(to) {
		operand = cmp.Or(b.convert(operand, written, types.Explicit), operand)
	}
	result := b.convert(operand, to, types.Explicit)
	if from := operand.Type.Kind; from == types.Time && to.Kind == types.Interval ||
		from == types.Interval && to.Kind == types.Time {
		panic(sqlerr.Unsupported("casts between time and interval").At(e.Pos).WithCode(errcode.Type))
	}
	isBoolOf := func(t, other types.Type) bool { // PostgreSQL converts only between boolean and integer
		return t == boolean && (other.Kind == types.Int || other.Kind == types.Int2)
	}
	if result == nil || b.env.Postgres && (isBoolOf(to, operand.Type) || isBoolOf(operand.Type, to)) {
		fail(sqlerr.CannotCoerce, e.Pos, "%s cannot be cast to %s", b.typeName(operand.Type),
			b.typeName(to))
	}
	return result
}

// array binds ARRAY[...]. elem is the type that a cast gives to its elements, or zero.
func (b *binder) array(e *parse.Expr, s *scope, elem types.Type) *Expr {
	args := b.exprs(e.List, s)
	switch {
	case elem.Kind != types.Null:
		for i := range args {
			args[i] = b.require(args[i], elem, types.Explicit, "ARRAY")
		}
	case len(args) == 0:
		fail("42P18", e.Pos, "an empty array needs a cast, as in ARRAY[]::int[]")
	default:
		elem = b.unify(args, "ARRAY")
	}
	if elem.Kind == types.Array {
		panic(sqlerr.Unsupported("arrays of several dimensions").At(e.Pos))
	}
	return b.node(MakeArray, types.ArrayType(elem), e, args...)
}

func (b *binder) caseExpr(e *parse.Expr, s *scope) *Expr {
	var subject *Expr
	if e.L != nil {
		subject = b.expr(e.L, s)
		if isUnknown(subject) && b.env.Postgres {
			subject = b.convert(subject, text, types.Implicit)
		}
	}
	conditions, results := []*Expr{}, []*Expr{b.node(Const, types.Type{}, e)} // ELSE comes first
	for pair := range slices.Chunk(e.List, 2) {
		if subject == nil {
			conditions = append(conditions, b.condition(pair[0], s, "WHEN"))
		} else {
			conditions = append(conditions, b.compare(parse.Eq, e, subject, b.expr(pair[0], s)))
		}
		results = append(results, b.expr(pair[1], s))
	}
	if e.R != nil {
		results[0] = b.expr(e.R, s)
	}
	t := b.unify(results, "CASE")
	var args []*Expr
	for i, condition := range conditions {
		args = append(args, condition, results[i+1])
	}
	return s.rejectSetCalls(b.node(Case, t, e, append(args, results[0])...), "CASE")
}
