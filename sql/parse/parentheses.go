package parse

import (
	"cmp"
	"slices"
)

// WithoutParentheses returns the query inside parentheses, with the clauses that follow them. Its NULLs
// and quoted literals can then take their types from outside. It keeps the parentheses if the clauses
// would mean something else inside.
func WithoutParentheses(st *Statement) *Statement {
	if st.Set == nil || st.Set.Right != nil {
		return st
	}
	inner := WithoutParentheses(st.Set.Left)
	switch {
	case !st.hasOuterClauses():
		return inner
	case !inner.canTakeClausesOf(st):
		return st
	}
	merged := *inner
	merged.With, merged.Order = slices.Concat(st.With, inner.With), slices.Concat(st.Order, inner.Order)
	merged.LimitBy, merged.Offset = cmp.Or(st.LimitBy, inner.LimitBy), cmp.Or(st.Offset, inner.Offset)
	return &merged
}

// hasOuterClauses reports whether a query has a clause that can be written outside its parentheses.
func (st *Statement) hasOuterClauses() bool {
	return st.With != nil || st.Order != nil || st.limitsRows() || st.For
}

func (st *Statement) limitsRows() bool { return st.LimitBy != nil || st.Offset != nil }

// canTakeClausesOf reports whether the clauses around the parentheses of st mean the same inside them.
func (st *Statement) canTakeClausesOf(outer *Statement) bool {
	isExpression := func(o Order) bool { return o.Expr.Op != Literal && !o.Expr.IsColumn() }
	switch {
	case outer.For, outer.With != nil && st.With != nil:
		return false
	case outer.Order != nil:
		return st.Order == nil && st.DistinctOn == nil && !st.limitsRows() &&
			!slices.ContainsFunc(outer.Order, isExpression)
	}
	return !outer.limitsRows() || !st.limitsRows()
}
