package bind

import (
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
)

// This file binds WITH RECURSIVE. A recursive query is a UNION whose right operand reads the
// working table: the rows that the previous iteration has added, and at first those of the left
// operand.

// allowRecursion lets the right operand of st read the working table, if st is the query of an
// element of WITH RECURSIVE.
func (b *binder) allowRecursion(st *parse.Statement, s *scope, union *Relation, left *Query) {
	for ; s != nil && st.Set.Op == "UNION"; s = s.parent {
		if s.cte != nil && s.cte.definition != nil && s.cte.definition.Query == st {
			s.cte.union, s.cte.initial = union, left
			union.Iteration = b.allocate(1).Lo
			return
		}
	}
}

// workingTable binds r as the reference of c to itself, and returns its columns.
func (b *binder) workingTable(c *cte, r *Relation, at parse.Pos) []schema.Column {
	if c.definition == nil {
		panic(sqlerr.Unsupported("a reference to a later element of WITH RECURSIVE").At(at).
			Advise("Change their order."))
	}
	if c.union == nil || c.union.IsRecursive {
		fail(sqlerr.InvalidRecursion, at, "%s can refer to itself only once, after its last UNION",
			schema.FormatName(c.name))
	}
	r.Working, c.union.IsRecursive = c.union, true
	// This read makes an enclosing subquery correlated, so that it runs again in each iteration.
	b.recordRead(c.union.Iteration)
	return renamed(b.resolveAsText(c.initial).Columns, c.definition.Columns)
}

// checkRecursion checks the operands of a recursive UNION, whose result has the given columns.
func (b *binder) checkRecursion(st *parse.Statement, left, right *Query, columns []schema.Column) {
	switch {
	case st.Order != nil || st.LimitBy != nil || st.Offset != nil:
		panic(sqlerr.Unsupported("ORDER BY, LIMIT and OFFSET on a recursive UNION"))
	case right.Aggregates != nil:
		fail(sqlerr.InvalidRecursion, parse.Pos{}, "a recursive query cannot have an aggregate")
	}
	for i, col := range left.Columns {
		if have, want := col.Decl, columns[i].Decl; have != want {
			panic(sqlerr.New(sqlerr.DatatypeMismatch,
				"column %d of the recursive query starts as %s, but becomes %s", i+1, have, want).
				Advise("Cast it before UNION."))
		}
	}
}
