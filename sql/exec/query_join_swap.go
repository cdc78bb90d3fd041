package exec

import (
	"slices"

	"conclave/sql/plan"
	"conclave/sql/types"
)

// A hash table costs several times as much for a row as a probe does, so it should hold the smaller side of
// a join. Where the order of its rows does not matter, a join therefore reads ahead in its left side before
// it reads the right. If the left side ends soon, the two change roles.

// maxRowsAhead is the number of left rows at which a join keeps the roles of its sides.
const maxRowsAhead = 16_384

// rowsAhead returns the rows that have been read ahead, and then the remaining ones of their scan.
type rowsAhead struct {
	slots []int // those whose values a row holds
	rows  []types.Row
	rest  *scan // nil if it has ended
}

func (a *rowsAhead) next(r *Executor) bool {
	if len(a.rows) == 0 {
		return a.rest != nil && a.rest.next(r)
	}
	r.scatter(a.slots, a.rows[0])
	a.rows = a.rows[1:]
	return true
}

// maySwap reports whether the join's next step is to read its right side, and it may read ahead instead.
func (j *join) maySwap() bool {
	if j.lookup != nil || j.right != nil || j.LeftKeys == nil {
		return false
	}
	left, isScan := j.left.(*scan)
	if !isScan || !left.IsUnordered {
		return false
	}
	// After a swap the right side has no quota.
	if j.ahead == nil && j.Lookup != nil && float64(j.lookups)*left.growth() < manyLookups {
		return false
	}
	// A subquery runs again for each change of its outer row, so its cost depends on the order of the pairs.
	return !slices.ContainsFunc(slices.Concat(j.LeftKeys, j.Terms), needsRun)
}

// readAhead reads the left side from its current row on. Unless that halts the run, it then starts the join
// again with those rows, on either side.
func (j *join) readAhead(r *Executor) {
	if j.ahead == nil {
		j.ahead = &rowsAhead{slots: usedSlots(j.left, j.LeftSlots), rest: j.left.(*scan)}
		j.ahead.rows = append(j.ahead.rows, r.gather(j.ahead.slots))
	}
	a := j.ahead
	for len(a.rows) < maxRowsAhead && a.rest.next(r) {
		a.rows = appendDoubling(a.rows, r.gather(a.slots))
	}
	if r.halted {
		return
	}
	if len(a.rows) == maxRowsAhead {
		j.left, j.hasLeft = a, false
		return
	}
	a.rest = nil
	swapped := &plan.Join{
		Kind: j.Kind, Terms: j.Terms,
		LeftSlots: j.RightSlots, LeftKeys: j.RightKeys,
		RightSlots: j.LeftSlots, RightKeys: j.LeftKeys,
	}
	if j.Kind == "LEFT" {
		swapped.Kind = "RIGHT"
	}
	left := r.open(j.Right)
	*j = join{Join: swapped, left: left, right: a, kept: a.slots, leftProbes: j.newProbes(r, left), selected: j.selected}
}
