package bind

import (
	"slices"

	"conclave/sql/internal/lazymap"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// This file binds GROUP BY. The outputs of a group are computed from its first row.

// groupKey binds an element of GROUP BY. Here a column of FROM hides an output of the same name.
func (b *binder) groupKey(e *parse.Expr, q *Query, s *scope) (key *Expr) {
	b.rejectConstantKey(e)
	i := namedOutput(e, q)
	if e.IsColumn() && i >= 0 {
		if source, _ := findColumn(s.sources, "", parse.Name{Is: e.Value.S, Pos: e.Pos}); source != nil {
			i = -1
		}
	}
	b.rejectAmbiguous(e, q, i)
	if i < 0 {
		key = b.expr(e, s)
	} else {
		key = q.Outputs[i]
	}
	requireOrder(key)
	return key
}

// checkGrouping checks that each output of a grouped query has one value for all rows of a group.
func (b *binder) checkGrouping(q *Query, s *scope) {
	q.IsGrouped = len(q.GroupBy)+len(q.Aggregates) > 0 || q.Having != nil
	if !q.IsGrouped {
		return
	}
	if len(q.GroupBy)+len(q.Aggregates) == 0 { // PostgreSQL reads no row for HAVING alone
		q.Where = b.constant(types.OfBool(false), boolean, nil)
	}
	for _, key := range markKeyCalls(q) {
		for _, a := range q.Aggregates {
			if key.Reads(Range{a.Slot, a.Slot + 1}) {
				fail(sqlerr.GroupingError, key.Pos(), "an aggregate is not allowed in GROUP BY")
			}
		}
	}
	isKey := func(e *Expr) bool {
		return slices.ContainsFunc(q.GroupBy, func(key *Expr) bool { return equal(key, e) })
	}
	var check func(e *Expr)
	check = func(e *Expr) {
		switch {
		case e == nil || isKey(e):
			return
		case e.Op == Slot && variesInGroup(q, e.Slot) && !s.isDetermined(e.Slot, isKey):
			panic(sqlerr.New(sqlerr.GroupingError, "%s can have several values in one group",
				describe(e)).At(e.Pos()).
				Advise("Add it to GROUP BY, or use an aggregate such as MIN(%s).", describe(e)))
		case e.Query != nil:
			for _, slot := range e.Query.Outer {
				check(&Expr{Op: Slot, Slot: slot, Source: e.Source})
			}
		}
		for _, arg := range e.Args {
			check(arg)
		}
	}
	for _, e := range q.Outputs {
		check(e)
	}
	check(q.Having)
	for _, c := range q.SetCalls {
		if !c.IsKey {
			check(&Expr{Op: Call, Args: c.Args})
		}
	}
	b.storeVolatileKeys(q)
}

// variesInGroup reports whether a slot is filled before the rows are grouped.
func variesInGroup(q *Query, slot int) bool {
	return q.From != nil && q.From.Has(slot) ||
		slices.ContainsFunc(q.SetCalls, func(c SetCall) bool { return c.IsKey && c.Slot == slot })
}

// isDetermined reports whether a slot belongs to a table whose whole primary key is grouped.
func (s *scope) isDetermined(slot int, isKey func(*Expr) bool) bool {
	for _, source := range s.sources {
		if r := source.relation; r != nil && r.Table != nil && r.Has(slot) {
			return !slices.ContainsFunc(r.Table.Key.Columns, func(c int) bool {
				return !isKey(&Expr{Op: Slot, Slot: r.Lo + c})
			})
		}
	}
	return false
}

// storeVolatileKeys gives a slot to each volatile element of GROUP BY, and makes the outputs read
// that. Computed again from the group's first row, it would have another value.
func (b *binder) storeVolatileKeys(q *Query) {
	for i, key := range q.GroupBy {
		if !key.IsVolatile() {
			continue
		}
		lazymap.Set(&q.KeySlots, i, b.allocate(1).Lo)
		stored := b.slot(q.KeySlots[i], key.Type, key.Source)
		for k, e := range q.Outputs {
			q.Outputs[k] = replace(e, key, stored)
		}
		q.Having = replace(q.Having, key, stored)
	}
}

// replace returns e, which may be nil, with another node in place of each that equals a volatile one.
func replace(e, old, with *Expr) *Expr {
	switch {
	case e == nil || !e.IsVolatile():
		return e
	case equal(e, old):
		return with
	}
	for i, arg := range e.Args {
		e.Args[i] = replace(arg, old, with)
	}
	return e
}
