package plan

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/parse"
)

// SemiJoin answers a correlated EXISTS, or NOT EXISTS, from a hash table of the values that InnerKeys have
// in the rows of Scan. The subquery has a row exactly if the values of OuterKeys are among them, and all
// OuterTerms, which read only the outer row, are true.
type SemiJoin struct {
	Scan                 *Scan
	InnerKeys, OuterKeys []*bind.Expr
	OuterTerms           []*bind.Expr
	// HasLookups is set if the outer row narrows an index, so that a run of the subquery reads less than Scan.
	HasLookups bool
}

// semiJoin returns the semi-join for the subquery of an EXISTS, or nil. The subquery must read one table, and
// only equalities may relate that to the outer row.
func (p planner) semiJoin(q *bind.Query) *SemiJoin {
	if !q.IsExistence || q.Outer == nil || q.From == nil || q.From.Table == nil {
		return nil
	}
	hasComputedLimit := q.Limit != nil && !isValue(q.Limit)
	changesRowCount := q.IsGrouped || q.SetCalls != nil || q.Offset != nil || hasComputedLimit
	terms := bind.Terms(nil, q.Where)
	if changesRowCount || q.Lock != nil || q.IsVolatile() || slices.ContainsFunc(terms, hasSubquery) {
		return nil
	}
	readsOuter := func(e *bind.Expr) bool { return readsOuterRow(q, e) }
	correlated, own := partition(terms, readsOuter)
	j := new(SemiJoin)
	for _, term := range correlated {
		inner, outer, isKey := semiJoinKey(q, term)
		switch {
		case isKey:
			j.InnerKeys = append(j.InnerKeys, inner)
			j.OuterKeys = append(j.OuterKeys, outer)
		case !term.Reads(q.From.Range):
			j.OuterTerms = append(j.OuterTerms, term)
		default:
			return nil
		}
	}
	if j.InnerKeys == nil {
		return nil
	}
	j.Scan = p.scan(q.From, own)
	j.HasLookups = p.scan(q.From, terms).Score() > j.Scan.Score()
	j.Scan.StopsEarly = j.HasLookups // they may turn out to be cheaper
	return j
}

// semiJoinKey returns the sides of a term of q, if it equates a column of the outer row with a value that does
// not depend on that row.
func semiJoinKey(q *bind.Query, term *bind.Expr) (inner, outer *bind.Expr, ok bool) {
	if term.Op != bind.Compare || term.Cmp != parse.Eq {
		return nil, nil, false
	}
	inner, outer = term.Args[0], term.Args[1]
	if readsOuterRow(q, inner) {
		inner, outer = outer, inner
	}
	// The subquery evaluates the outer side only if its table has a row, so that side must not fail.
	return inner, outer, !readsOuterRow(q, inner) && isColumnOrWidened(outer)
}

// isColumnOrWidened reports whether e is a column, perhaps with an implicit cast.
func isColumnOrWidened(e *bind.Expr) bool {
	return e.Op == bind.Slot || (e.Op == bind.Cast && !e.Explicit && e.Args[0].Op == bind.Slot)
}

// readsOuterRow reports whether an expression of a subquery reads a row of an enclosing query.
func readsOuterRow(q *bind.Query, e *bind.Expr) bool {
	return slices.ContainsFunc(q.Outer, func(slot int) bool { return e.Reads(bind.Range{Lo: slot, Hi: slot + 1}) })
}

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
	correlated, own := partition(bind.Terms(nil, q.Where), func(term *bind.Expr) bool { return readsOuterRow(q, term) })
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
