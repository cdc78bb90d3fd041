package exec

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/internal/lazymap"
	"conclave/sql/parse"
	"conclave/sql/types"
)

// resolvedTerms are conditions on one row, with the results of uncorrelated subqueries and the keys of
// hash joins as constants. CHECK can evaluate them after their statement has ended. Without them,
// DELETE ... WHERE p = (SELECT 1) would depend on every change of p.
//
// The reads that gave those constants have dependencies of their own.
type resolvedTerms struct {
	terms       []*bind.Expr
	memberships []membership
}

// membership is the condition that a value is in a sorted list.
type membership struct {
	value *bind.Expr
	list  []types.Value
}

// maxResolvedValues limits each set of values that a filter has, because the history keeps the filter.
const maxResolvedValues = 1000

// subqueryTerms returns the resolved terms that all runs of the scan share, or nil if there can be none.
// The first run fills them in.
func (s *scan) subqueryTerms(r *Executor) *resolvedTerms {
	if shared := r.resolved[s.Scan]; shared != nil {
		return shared
	}
	s.unresolved = nil
	for _, term := range s.Filter {
		if isUncorrelatedIn(term) || (needsRun(term) && hasOnlyValueSubqueries(term)) {
			s.unresolved = append(s.unresolved, term)
		}
	}
	if len(s.unresolved) > 0 {
		lazymap.Set(&r.resolved, s.Scan, new(resolvedTerms))
	}
	return r.resolved[s.Scan]
}

func isUncorrelatedIn(e *bind.Expr) bool {
	isIn := e.Op == bind.Any && e.Cmp == parse.Eq && len(e.Args) == 1
	return isIn && e.Query != nil && len(e.Query.Outer) == 0
}

// hasOnlyValueSubqueries reports whether each subquery in e is an uncorrelated scalar or EXISTS.
func hasOnlyValueSubqueries(e *bind.Expr) bool {
	if e.Query != nil {
		return len(e.Query.Outer) == 0 && (e.Op == bind.Scalar || e.Op == bind.Exists)
	}
	return !slices.ContainsFunc(e.Args, func(arg *bind.Expr) bool { return !hasOnlyValueSubqueries(arg) })
}

// resolveSubqueries fills in the scan's subqueryTerms. A subquery runs only when a row needs it, so the
// scan calls this at its first match, after which a LIMIT may stop it, and at its end.
func (s *scan) resolveSubqueries(r *Executor) {
	if len(s.unresolved) == 0 || r.halted {
		return
	}
	isDone := func(term *bind.Expr) bool { return r.resolved[s.Scan].addTerm(r, term, s.Range) }
	s.unresolved = slices.DeleteFunc(s.unresolved, isDone)
}

// allTrue reports whether the row in the slots satisfies the conditions. t may be nil.
func (t *resolvedTerms) allTrue(r *Executor) bool {
	if t == nil {
		return true
	}
	for _, m := range t.memberships {
		value := r.eval(m.value)
		if r.halted || value.IsNull() {
			return false
		}
		if _, isFound := slices.BinarySearchFunc(m.list, value, types.Value.Compare); !isFound {
			return false
		}
	}
	return r.allTrue(t.terms)
}

// addTerm adds a term if the results of its subqueries make it a condition on the row alone. It returns
// false if a later call may still do so.
func (t *resolvedTerms) addTerm(r *Executor, term *bind.Expr, row bind.Range) (isDone bool) {
	if rows, isKnown := r.constantRows(term.Query); isKnown && isUncorrelatedIn(term) {
		t.addMembership(term.Args[0], row, rows, 0)
		return true
	}
	resolved := r.withSubqueryValues(term)
	if !isFunctionOfRow(resolved, row) {
		return false
	}
	t.terms = append(t.terms, resolved)
	return true
}

// addJoin adds the equalities of an inner join that has the row on its left side.
func (t *resolvedTerms) addJoin(r *Executor, j *join, row bind.Range) {
	if !j.isBuilt || j.isOnTrial {
		return
	}
	numBefore := len(t.memberships)
	for i, key := range j.LeftKeys {
		if key.Reads(row) {
			t.addMembership(key, row, j.keys, i)
		}
	}
	if j.probes != nil && len(t.memberships) > numBefore {
		j.probes.rightKeys = new(hashTable[bool])
		for _, key := range j.keys {
			j.probes.rightKeys.set(r, key, true)
		}
	}
}

// addMembership adds the condition that value is in one column of some rows.
func (t *resolvedTerms) addMembership(value *bind.Expr, row bind.Range, rows []types.Row, column int) {
	if len(rows) > maxResolvedValues || !isFunctionOfRow(value, row) {
		return
	}
	list := make([]types.Value, len(rows))
	for i := range rows {
		list[i] = rows[i][column]
	}
	slices.SortFunc(list, types.Value.Compare)
	t.memberships = append(t.memberships, membership{value, list})
}

// withSubqueryValues returns e with a constant in place of each EXISTS and each scalar subquery whose
// result is known. e is not modified.
func (r *Executor) withSubqueryValues(e *bind.Expr) *bind.Expr {
	constant := func(v types.Value) *bind.Expr { return &bind.Expr{Op: bind.Const, Type: e.Type, Value: v} }
	rows, isKnown := r.constantRows(e.Query)
	switch {
	case isKnown && e.Op == bind.Exists:
		return constant(types.OfBool(len(rows) > 0))
	case isKnown && e.Op == bind.Scalar && len(rows) == 0:
		return constant(null)
	case isKnown && e.Op == bind.Scalar:
		return constant(rows[0][e.Slot])
	case len(e.Args) == 0:
		return e
	}
	resolved := *e
	resolved.Args = make([]*bind.Expr, len(e.Args))
	for i, arg := range e.Args {
		resolved.Args[i] = r.withSubqueryValues(arg)
	}
	return &resolved
}

// constantRows returns the result of an uncorrelated subquery, if it has run. q may be nil.
func (r *Executor) constantRows(q *bind.Query) (rows []types.Row, isKnown bool) {
	if q == nil || r.subqueries == nil {
		return nil, false
	}
	s := &r.subqueries[q.ID]
	return s.rows, s.done
}
