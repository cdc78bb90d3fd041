package exec

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/types"
)

// Under READ COMMITTED a row that has changed since it was read is tested again. PostgreSQL then
// looks for no other partner in a join. It also plans most uses of IN, EXISTS and NOT EXISTS in WHERE
// as joins, so those too are tested only against the row that they had matched.

// recheck is the progress of that test for the current row.
type recheck struct {
	changed    []rowVersion
	tested     int  // the number of terms that still hold
	hasPartner bool // the slots of the current EXISTS have the row that the old versions matched
}

// rowVersion is the version of a locked row that is not in the slots.
type rowVersion struct {
	slots bind.Range
	row   types.Row
}

// swapVersions exchanges the old and the new versions of the changed rows.
func (c *recheck) swapVersions(r *Executor) {
	for _, v := range c.changed {
		for i := range v.row {
			v.row[i], r.slots[v.slots.Lo+i] = r.slots[v.slots.Lo+i], v.row[i]
		}
	}
}

// stillMatches reports whether the new versions satisfy the terms. It can halt the run.
func (c *recheck) stillMatches(r *Executor, terms []*bind.Expr) bool {
	for ; c.tested < len(terms); c.tested, c.hasPartner = c.tested+1, false {
		if !c.stillHolds(r, terms[c.tested]) || r.halted {
			return false
		}
	}
	return true
}

func (c *recheck) stillHolds(r *Executor, e *bind.Expr) bool {
	switch {
	case !r.Env.Postgres:
	case e.Op == bind.Not && e.Args[0].Op == bind.Exists && bind.IsSemiJoin(e.Args[0]):
		return true // there was no partner
	case e.Op == bind.Exists && bind.IsSemiJoin(e):
		return c.findPartner(r, e) && r.eval(e.Query.Where).IsTrue()
	case e.Op == bind.Any && bind.IsSemiJoin(e):
		return c.stillIn(r, e)
	}
	return r.eval(e).IsTrue()
}

// findPartner runs an EXISTS for the old versions, which leaves its first row in the slots.
func (c *recheck) findPartner(r *Executor, e *bind.Expr) bool {
	if c.hasPartner {
		return true
	}
	if id := e.Query.ID; r.subqueries != nil && r.subqueries[id].done {
		// Discard the cached result: the subquery must run again to leave its row in the slots.
		r.subqueries[id].input = nil
	}
	c.swapVersions(r)
	// A semi-join would not fill the slots.
	result := r.subquery(e.Query, 1)
	c.hasPartner = result != nil && len(result.rows) > 0
	c.swapVersions(r)
	return c.hasPartner
}

// stillIn compares the new versions with the first row of a subquery that the old ones matched.
func (c *recheck) stillIn(r *Executor, e *bind.Expr) bool {
	set := r.subquery(e.Query, 0)
	c.swapVersions(r)
	old := slices.Clone(r.evalAll(e.Args))
	c.swapVersions(r)
	left := r.evalAll(e.Args)
	if r.halted {
		return false
	}
	i := slices.IndexFunc(set.rows, func(row types.Row) bool { return compareRows(e.Cmp, old, row).IsTrue() })
	return i >= 0 && compareRows(e.Cmp, left, set.rows[i]).IsTrue()
}

// stillJoins tests the join conditions of the current row again. Like PostgreSQL it looks for no
// other partner: a row that has lost its match in an outer join gets NULLs. The nullable side of a
// join is never locked, and so is unchanged.
func (r *Executor) stillJoins(rel *bind.Relation) bool {
	if rel == nil || rel.Join != "INNER" && rel.Join != "LEFT" {
		return true
	}
	if !r.stillJoins(rel.Left) || rel.Join == "INNER" && !r.stillJoins(rel.Right) {
		return false
	}
	matches := rel.On == nil || r.eval(rel.On).IsTrue()
	if !matches && rel.Join == "LEFT" && !r.halted {
		clear(r.row(rel.Right.Range))
		return true
	}
	return matches
}
