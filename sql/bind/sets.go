package bind

import (
	"slices"

	"conclave/sql/builtin"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file binds set-returning functions. In a select list they run after grouping, except for
// those that GROUP BY needs.

func isSetReturning(name string) bool {
	return name == "generate_series" || name == "generate_subscripts" || name == "unnest" ||
		builtin.ReturnsSet(name)
}

// setCall binds a set-returning function, and returns the type of its rows.
func (b *binder) setCall(e *parse.Expr, args []*Expr) (SetCall, types.Type) {
	if builtin.ReturnsSet(e.Name) {
		array := b.call(e.Name, e, args)
		return SetCall{Args: []*Expr{array}, Slot: b.allocate(1).Lo}, types.Of(array.Type.Elem)
	} else if e.Name == "generate_subscripts" { // the series from 1 to the array's length
		first, last := b.constant(types.OfInt(1), types.Of(types.Int4), e), b.call("array_length", e, args)
		if args[0].Type.IsVector() {
			first, last = b.shifted(first, -1), b.shifted(last, -1)
		}
		args = []*Expr{first, last}
	}
	have := make([]types.Type, len(args))
	var t types.Type
	for i, arg := range args {
		have[i] = arg.Type
		if i < 2 || t.Kind.IsNumber() {
			t, _ = types.Common(t, arg.Type)
		}
	}
	step := t.Base()
	switch k := t.Kind; {
	case e.Name == "unnest" && len(args) == 1 && k == types.Array:
		return SetCall{Args: args, Slot: b.allocate(1).Lo}, t.Scalar().Base()
	case e.Name == "unnest" || len(args) < 2 || len(args) > 3:
		panic(b.noFunction(e.Name, e, have, true))
	case k == types.Int2 || k == types.Null:
		t, step = types.Of(types.Int4), types.Of(types.Int4)
	case k == types.Date:
		t, step = types.Of(types.TimestampTZ), types.Of(types.Interval)
	case k == types.Timestamp || k == types.TimestampTZ:
		step = types.Of(types.Interval)
	case k != types.Numeric && k.Class() != types.Int:
		panic(b.noFunction(e.Name, e, have, true))
	}
	if len(args) == 2 {
		args = append(args, b.constant(types.OfInt(1), types.Of(types.Int2), e))
	}
	for i, want := range []types.Type{t.Base(), t.Base(), step} {
		args[i] = b.convert(args[i], want, types.Implicit)
		if args[i] == nil {
			panic(b.noFunction(e.Name, e, have, true))
		}
	}
	return SetCall{Args: args, Slot: b.allocate(1).Lo}, t.Base()
}

// selectedSetCall adds a set-returning call to the query, and returns an expression that reads its
// current value. Equal calls share one slot.
func (b *binder) selectedSetCall(e *parse.Expr, args []*Expr, s *scope) *Expr {
	q := s.query
	if q == nil || s.clause == "HAVING" {
		panic(sqlerr.Unsupported(e.Name + " outside FROM and the select list").At(e.Pos))
	}
	call, t := b.setCall(e, args)
	for _, other := range q.SetCalls {
		if other.isReadBy(call.Args...) {
			call.Depth = max(call.Depth, other.Depth+1)
		}
		if slices.EqualFunc(other.Args, call.Args, equal) &&
			!slices.ContainsFunc(call.Args, (*Expr).IsVolatile) {
			return b.slot(other.Slot, t, e)
		}
	}
	q.SetCalls = append(q.SetCalls, call)
	return b.slot(call.Slot, t, e)
}

func (c SetCall) isReadBy(list ...*Expr) bool {
	return slices.ContainsFunc(list, func(e *Expr) bool { return e.Reads(Range{c.Slot, c.Slot + 1}) })
}

// rejectSetCalls fails if e, a construct that evaluates only some of its operands, has a
// set-returning call. Otherwise it returns e.
func (s *scope) rejectSetCalls(e *Expr, what string) *Expr {
	if s.query != nil &&
		slices.ContainsFunc(s.query.SetCalls, func(c SetCall) bool { return c.isReadBy(e) }) {
		panic(sqlerr.Unsupported("set-returning functions in " + what).At(e.Pos()).
			Advise("Call the function in FROM."))
	}
	return e
}

// markKeyCalls sets IsKey in the calls that GROUP BY reads, and returns all that it evaluates.
func markKeyCalls(q *Query) []*Expr {
	needed := slices.Clip(q.GroupBy)
	for i := len(q.SetCalls) - 1; i >= 0; i-- { // a call comes after those in its arguments
		if c := &q.SetCalls[i]; c.isReadBy(needed...) {
			c.IsKey, needed = true, append(needed, c.Args...)
		}
	}
	return needed
}

// checkDistinctOn fails if PostgreSQL would postpone a set-returning call until after DISTINCT ON.
func checkDistinctOn(q *Query) {
	if q.Order != nil && q.Distinct != nil && !slices.ContainsFunc(q.Order, func(k SortKey) bool {
		return slices.ContainsFunc(q.SetCalls, func(c SetCall) bool {
			return c.isReadBy(q.Outputs[k.Index])
		})
	}) {
		panic(sqlerr.Unsupported("DISTINCT ON with a set-returning function that is not sorted"))
	}
}
