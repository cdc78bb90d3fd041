package plan

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/parse"
)

// scan plans the rows of a table for which all terms are true.
func (p planner) scan(r *bind.Relation, terms []*bind.Expr) *Scan {
	p.plan.Scanned = r.Table
	s := &Scan{Relation: r, Access: chooseAccess(r, terms), Filter: terms, IsRepeated: p.isRepeated}
	if s.IsRepeated && !s.IsOneSpan() {
		s.preferOuterRow()
	}
	switch {
	case s.Score() == 0:
		s.Alternatives = alternatives(r, terms)
	case !s.IsPointLookup() && !s.Exact:
		s.Candidates = s.otherAccesses()
		for _, c := range append(slices.Clip(s.Candidates), s) {
			c.testIndexTermsFirst()
		}
	}
	return s
}

// preferOuterRow makes a repeated scan look up a value of the outer row, if an index allows that, in place of
// all values of an uncorrelated ANY. Those would give the same rows in every run.
func (s *Scan) preferOuterRow() {
	readsOuter := func(e *bind.Expr) bool { return readsOtherRow(e, s.Relation) }
	lists, others := partition(s.Filter, func(e *bind.Expr) bool { return e.Op == bind.Any && !readsOuter(e) })
	isCorrelated := func(a Access) bool { return slices.ContainsFunc(slices.Concat(a.Equal...), readsOuter) }
	if a := chooseAccess(s.Relation, others); lists != nil && isCorrelated(a) && !isCorrelated(s.Access) {
		s.Access = a
		s.Exact = false
	}
}

// testIndexTermsFirst moves the terms that narrow the index to the start of the filter. The executor may
// scan the table instead, and the other terms must not fail on a row that the index would have left out.
func (s *Scan) testIndexTermsFirst() {
	used := s.Index.Columns[:min(len(s.Equal)+1, len(s.Index.Columns))]
	first, others := partition(s.Filter, func(term *bind.Expr) bool {
		return s.Index != &s.Table.Key && slices.ContainsFunc(used, func(i int) bool {
			c := column{s.Relation, s.Lo + i}
			_, isBound := c.bound(term)
			return isBound || c.equalValues(term) != nil
		})
	})
	s.Filter = append(first, others...)
}

// otherAccesses returns a scan for each access that uses a condition which the scan's own does not.
func (s *Scan) otherAccesses() (list []*Scan) {
	for _, index := range s.Table.AllIndexes() {
		if a := AccessThrough(index, s.Relation, s.Filter); !index.HasExpression() && !s.isWithin(&a) {
			list = append(list, s.through(a))
		}
	}
	if parts := alternatives(s.Relation, s.Filter); parts != nil {
		either := s.through(Access{Index: &s.Table.Key})
		either.Alternatives = parts
		list = append(list, either)
	}
	return list
}

// through returns a scan of the same rows that uses another access.
func (s *Scan) through(a Access) *Scan {
	return &Scan{Relation: s.Relation, Access: a, Filter: s.Filter, IsRepeated: s.IsRepeated}
}

// alternatives returns an access for each operand of an OR among the terms, if all of them narrow an
// index.
func alternatives(r *bind.Relation, terms []*bind.Expr) []Access {
	for _, term := range terms {
		var list []Access
		for _, operand := range disjuncts(nil, term, r) {
			list = append(list, chooseAccess(r, bind.Terms(nil, operand)))
		}
		if len(list) > 1 && !slices.ContainsFunc(list, func(a Access) bool { return a.Score() == 0 }) {
			return list
		}
	}
	return nil
}

// disjuncts appends the operands of nested ORs. A value that is IN a list of r's columns counts as one.
func disjuncts(list []*bind.Expr, e *bind.Expr, r *bind.Relation) []*bind.Expr {
	switch {
	case e.Op == bind.Or:
		return disjuncts(disjuncts(list, e.Args[0], r), e.Args[1], r)
	case e.Op == bind.In && !e.Args[0].Reads(r.Range):
		for _, arg := range e.Args[1:] {
			list = append(list, &bind.Expr{Op: bind.Compare, Cmp: parse.Eq, Args: []*bind.Expr{e.Args[0], arg}})
		}
		return list
	}
	return append(list, e)
}
