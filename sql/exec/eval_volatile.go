package exec

import (
	"conclave/sql/bind"
	"conclave/sql/internal/lazymap"
	"conclave/sql/types"
)

// A volatile call, such as nextval or random, must run once for each row. Two things would repeat
// it: the binder shares a node between the comparisons of a simple CASE, and an evaluation that
// halts the run starts again from its beginning. So an evaluation remembers the results of its calls
// until it is complete. An evaluation is one call of eval, evalAll or allTrue by an operator.

// volatileState holds the results of the volatile calls of unfinished evaluations.
type volatileState struct {
	isOpen  bool             // an evaluation is in progress in the current query
	results []volatileResult // of that evaluation
	// halted has the results of the evaluations that will start again.
	halted map[*bind.Expr]types.Value
}

type volatileResult struct {
	call  *bind.Expr
	value types.Value
}

// beginEvaluation begins an evaluation of a list, if one is needed and none is in progress. If it
// returns true, the caller must call endEvaluation.
func (r *Executor) beginEvaluation(list ...*bind.Expr) bool {
	for _, e := range list {
		if e.IsVolatile() && !r.volatile.isOpen {
			r.volatile.isOpen = true
			return true
		}
	}
	return false
}

func (r *Executor) endEvaluation() {
	s := &r.volatile
	for i := 0; r.halted && i < len(s.results); i++ {
		lazymap.Set(&s.halted, s.results[i].call, s.results[i].value)
	}
	s.isOpen, s.results = false, s.results[:0]
}

// evalVolatile is eval for a volatile expression.
func (r *Executor) evalVolatile(e *bind.Expr) types.Value {
	if r.beginEvaluation(e) {
		defer r.endEvaluation()
	}
	isSubquery := e.Op == bind.Scalar || e.Op == bind.Exists || e.Op == bind.ArrayOfQuery
	isVolatileCall := e.Op.UsesSequence() || e.Op == bind.Advisory || e.Func != nil && e.Func.Volatile
	if !isSubquery && !isVolatileCall {
		return r.evalNode(e) // only its operands are volatile
	}
	if r.rerun != nil && isVolatileCall {
		r.rerun.giveUp()
		return null
	}
	s := &r.volatile
	for _, result := range s.results {
		if result.call == e {
			return result.value
		}
	}
	v, isKnown := s.halted[e]
	delete(s.halted, e)
	if !isKnown {
		v = r.evalNode(e)
		if r.halted {
			return null
		}
		if isSubquery { // it must run again, even for the same values of the enclosing query
			r.subqueries[e.Query.ID].input = nil
		}
	}
	s.results = append(s.results, volatileResult{e, v})
	return v
}

// nextOfSubquery gets the next row of a subquery, whose evaluations are not part of the enclosing
// one.
func (r *Executor) nextOfSubquery(input operator) bool {
	s := &r.volatile
	if !s.isOpen {
		return input.next(r)
	}
	enclosing := s.results
	s.isOpen, s.results = false, nil
	hasRow := input.next(r)
	s.isOpen, s.results = true, enclosing
	return hasRow
}
