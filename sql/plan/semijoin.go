package plan

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/parse"
)

// accessByExists returns an access to r for a term like EXISTS (SELECT FROM b WHERE b.r = r.id AND
// b.name = 'x'), if indexes fit on both sides. It finds the rows of b first, as for r.id IN (SELECT ...).
func (p planner) accessByExists(r *bind.Relation, e *bind.Expr) (a Access, ok bool) {
	q := e.Query
	if e.Op != bind.Exists {
		return a, false
	}
	readsOneTable := q.From != nil && q.From.Table != nil
	if !readsOneTable || q.IsGrouped || q.IsVolatile() {
		return a, false
	}
	correlated, own := partition(bind.Terms(nil, q.Where), func(term *bind.Expr) bool {
		return slices.ContainsFunc(q.Outer, func(slot int) bool { return term.Reads(bind.Range{Lo: slot, Hi: slot + 1}) })
	})
	inner := p.scan(q.From, own)
	i := slices.IndexFunc(correlated, func(term *bind.Expr) bool {
		isEquality := term.Op == bind.Compare && term.Cmp == parse.Eq
		equatesColumns := isEquality && term.Args[0].Op == bind.Slot && term.Args[1].Op == bind.Slot
		return equatesColumns && term.Reads(r.Range) && term.Reads(q.From.Range)
	})
	if i < 0 || len(inner.Equal) == 0 || slices.ContainsFunc(own, hasSubquery) {
		return a, false
	}
	// With a LIMIT, testing the first rows of r can be faster than finding all those of b.
	if !inner.IsPointLookup() && (p.of.Limit != nil || p.of.IsExistence) {
		return a, false
	}
	outer, key := correlated[i].Args[0], correlated[i].Args[1]
	if r.Has(key.Slot) {
		outer, key = key, outer
	}
	values := &bind.Query{Range: q.Range, ID: len(p.plan.Subplans), Out: []int{key.Slot},
		Columns: q.From.Table.Columns[key.Slot-q.From.Lo:][:1]}
	a = chooseAccess(r, []*bind.Expr{{Op: bind.Any, Cmp: parse.Eq, Args: []*bind.Expr{outer}, Query: values}})
	a.Exact = false
	if a.Score() > 0 {
		p.plan.Subplans = append(p.plan.Subplans, inner)
	}
	return a, a.Score() > 0
}

func hasSubquery(e *bind.Expr) bool {
	return e.Query != nil || slices.ContainsFunc(e.Args, hasSubquery)
}
