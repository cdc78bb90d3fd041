package plan

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/types"
)

// ignoresOrder reports whether the order of the rows of FROM has no effect on q.
func ignoresOrder(q *bind.Query) bool {
	if q.Lock != nil || slices.ContainsFunc(q.Aggregates, (*bind.Aggregate).DependsOnOrder) {
		return false
	}
	// A group shows the values of its first row.
	hasSeveralTexts := func(key *bind.Expr) bool { return types.HasSeveralTexts(key.Type.Scalar().Kind.Class()) }
	return q.IsExistence || (q.IsGrouped && !slices.ContainsFunc(q.GroupBy, hasSeveralTexts))
}

// allowAnyOrder sets IsUnordered in the scan that n reads first and in its candidates, unless they read in an
// Order. It also sets IsCounted. n has the rows of the FROM of q, which is grouped.
func allowAnyOrder(n Node, q *bind.Query) {
	if f, isFilter := n.(*Filter); isFilter {
		n = f.Input
	}
	s := leftmostScan(n)
	if s == nil || !isInFrom(q.From, s.Relation) {
		return
	}
	readsRow := func(a *bind.Aggregate) bool { return len(a.Args) > 0 || a.Filter != nil }
	onlyCounts := q.From.Table != nil && q.GroupBy == nil && !slices.ContainsFunc(q.Aggregates, readsRow)
	for _, c := range append(slices.Clip(s.Candidates), s) {
		c.IsUnordered = c.Order == nil
		c.IsCounted = onlyCounts
	}
}
