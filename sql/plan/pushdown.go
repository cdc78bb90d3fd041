package plan

import (
	"slices"

	"conclave/sql/bind"
)

// pushable returns the terms on a subquery in FROM that can also be tested inside it, where they may
// narrow an index. Each compares a column with values, and so cannot fail for a row that the subquery
// would have left out. isKnown reports whether an operand is such a value.
func pushable(q *bind.Query, terms []*bind.Expr, isKnown func(*bind.Expr) bool) []*bind.Expr {
	if q.From == nil || q.From.Write != nil || q.IsVolatile() {
		return nil
	}
	// With these clauses, which rows remain depends on the rows that a term would remove.
	picksRows := q.Limit != nil || q.Offset != nil || q.Distinct != nil
	if picksRows || q.SetCalls != nil {
		return nil
	}
	isColumn := func(e *bind.Expr) bool {
		if e.Op != bind.Slot || !q.From.Has(e.Slot) {
			return false
		}
		return !q.IsGrouped || slices.ContainsFunc(q.GroupBy, column{q.From, e.Slot}.is)
	}
	isComputed := func(e *bind.Expr) bool { return !isColumn(e) && !isKnown(e) }
	list, _ := partition(terms, func(e *bind.Expr) bool {
		isComparison := e.Op == bind.Compare || e.Op == bind.In
		return isComparison && slices.ContainsFunc(e.Args, isColumn) && !slices.ContainsFunc(e.Args, isComputed)
	})
	return list
}

// subquery plans a subquery in FROM. It runs again for each outer row, so unlike an element of WITH it can
// take comparisons with the columns of that row. One that locks rows takes none, because CHECK repeats its
// reads as those of an uncorrelated query.
func (p planner) subquery(r *bind.Relation, terms []*bind.Expr) Node {
	isKnown := func(e *bind.Expr) bool {
		isOuterColumn := isColumnOrWidened(e) && !e.Reads(r.Range)
		return isValue(e) || (isOuterColumn && r.Query.Lock == nil)
	}
	return filter(p.query(r.Query, pushable(r.Query, terms, isKnown)...), terms)
}

// pushIntoCTE notes the terms that can be tested inside an element of WITH, if only r reads that. One
// that locks rows takes none, as in PostgreSQL.
func (p planner) pushIntoCTE(r *bind.Relation, terms []*bind.Expr) {
	if r.CTE.References > 1 || r.CTE.Lock != nil {
		return
	}
	var inner []*bind.Expr
	for _, term := range terms {
		e := *term
		e.Args = slices.Clone(e.Args)
		for i, arg := range e.Args {
			if arg.Op == bind.Slot && r.Has(arg.Slot) {
				e.Args[i] = &bind.Expr{Op: bind.Slot, Type: arg.Type, Slot: r.CTE.Out[arg.Slot-r.Lo]}
			}
		}
		inner = append(inner, &e)
	}
	p.uses[r.CTE.ID].terms = pushable(r.CTE, inner, isValue)
}

func isValue(e *bind.Expr) bool {
	return e.Op == bind.Const || e.Op == bind.Param
}

// rejectsNulls reports whether a term cannot be true if all columns of a table are NULL, so that an
// outer join with that table is an inner join.
func rejectsNulls(terms []*bind.Expr, table *bind.Relation) bool {
	isColumn := func(e *bind.Expr) bool { return e.Op == bind.Slot && table.Has(e.Slot) }
	return slices.ContainsFunc(terms, func(e *bind.Expr) bool {
		return e.Op == bind.Compare && slices.ContainsFunc(e.Args, isColumn) || e.Op == bind.In && isColumn(e.Args[0])
	})
}
