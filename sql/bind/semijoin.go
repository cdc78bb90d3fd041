package bind

import "slices"

// IsSemiJoin reports whether PostgreSQL plans an EXISTS or an ANY as a join, if it is a term of WHERE.
func IsSemiJoin(e *Expr) bool {
	q := e.Query
	switch {
	case q == nil || e.IsVolatile():
		return false
	case e.Op == Any:
		return q.Outer == nil
	}
	hasSimpleLimit := (q.Limit == nil || q.Limit.Op == Const) && q.Offset == nil
	changesRowCount := q.Aggregates != nil || q.Having != nil || q.SetCalls != nil
	if !hasSimpleLimit || changesRowCount || q.Lock != nil {
		return false
	}
	// The subquery must refer to the enclosing query in its WHERE, and not in its FROM.
	outer := Range{0, q.Lo}
	return q.Where.Reads(outer) && !q.From.reads(outer)
}

// reads reports whether r, which may be nil, or one of its join conditions reads some slots.
func (r *Relation) reads(slots Range) bool {
	return r != nil && (slices.ContainsFunc(r.Outer, slots.Has) || r.On.Reads(slots) ||
		r.Left.reads(slots) || r.Right.reads(slots))
}
