package exec

import "conclave/sql/bind"

// PostgreSQL evaluates the constant parts of a statement before it reads a row, so their errors do not
// depend on the data. It skips what a constant condition rules out.

// checkConstants fails if a constant part of the select list, of SET or of WHERE does.
func (r *Executor) checkConstants() {
	q := r.plan.Query
	list := q.Outputs
	if q.From != nil && q.From.Write != nil {
		list, q = q.From.Write.Set, q.From.Write.Source
	}
	for _, e := range list {
		r.fold(e)
	}
	if q.Where != nil {
		r.fold(q.Where)
	}
}

// fold evaluates the constant parts of e, and reports whether e is constant. It stops at a condition
// that may be constant in PostgreSQL, where parameters and many functions are.
func (r *Executor) fold(e *bind.Expr) bool {
	isConditional := e.Op == bind.And || e.Op == bind.Or || e.Op == bind.Case || e.Op == bind.Coalesce
	isConstant := r.isLiteral(e) || e.Op == bind.Arithmetic || e.Op == bind.Cast ||
		e.Op == bind.Call && r.ddl != nil // the calls in an index are immutable
	for i, arg := range e.Args {
		isConstant = r.fold(arg) && isConstant
		if isConditional && (e.Op != bind.Case || i%2 == 0) && !r.variesByRow(arg) {
			break
		}
	}
	if isConstant && (e.Op == bind.Arithmetic || r.ddl != nil) {
		r.eval(e)
	}
	return isConstant
}

// variesByRow reports whether e is a column, or a test of one that no NULL constant decides.
func (r *Executor) variesByRow(e *bind.Expr) bool {
	if e.Op != bind.Compare && e.Op != bind.IsNull {
		return e.Op == bind.Slot
	}
	other := e.Args[len(e.Args)-1]
	return e.Args[0].Op == bind.Slot && (other.Op == bind.Slot || r.isLiteral(other) && !r.eval(other).IsNull())
}

// isLiteral reports whether e is a constant, or a parameter that stands for one in a cached plan.
func (r *Executor) isLiteral(e *bind.Expr) bool {
	return e.Op == bind.Const || e.Op == bind.Param && r.cached != nil
}
