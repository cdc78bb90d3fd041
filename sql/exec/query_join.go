package exec

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/plan"
	"conclave/sql/types"
)

const (
	// maxLookups is the number of outer rows after which a join or a semi-join starts to read the other
	// side into a hash table, so as to end its lookups in an index.
	maxLookups = 200
	// From manyLookups expected lookups on, a hash table is likely to pay. A semi-join then starts on it
	// after minLookups.
	manyLookups, minLookups = 2000, 32
)

// maxPairedRows is the number of right rows that a join without an equality can test in about the
// time of one lookup. If the right side has more, the lookups go on.
const maxPairedRows = 100

// join runs a lookup join or a hash join. After the run has halted, it continues from the position
// that these fields record.
type join struct {
	*plan.Join
	left    operator // nil once it is exhausted
	hasLeft bool     // the slots hold a left row
	matched bool     // that row has had a match
	lookups int
	lookup  operator // the matches of the left row, if they are looked up

	// selected is the result of tablesSelectedBy.
	selected []*bind.Relation

	ahead *rowsAhead // see readAhead
	hashTrial
	demand demand
	// hasFailed is set if a condition has failed on a row that the lookups need not reach. They then go on.
	hasFailed bool
	// probes is that of the right side. After a swap, leftProbes takes its place. Both may be nil.
	probes, leftProbes *probes

	right     operator // fills the hash table
	hasRight  bool     // the slots hold a right row that is not yet in it
	isBuilt   bool
	kept      []int // the slots whose values a joinRow holds
	rows      []joinRow
	chains    hashTable[[2]int32] // the first and last row with each key, counted from 1
	candidate int                 // the next row to test, counted from 1; -1 before the probe

	// With keepsKeys, keys has the values of RightKeys for a lockRecorder. It stops growing once it
	// has more than maxResolvedValues rows.
	keepsKeys bool
	keys      []types.Row
}

// joinRow is a right row in the hash table. next is the following row with the same key, counted
// from 1, or 0.
type joinRow struct {
	row     types.Row
	next    int
	matched bool
}

func (j *join) next(r *Executor) bool {
	hasRow := j.nextPair(r)
	if hasRow {
		r.observeRows(j.selected)
	}
	return hasRow
}

func (j *join) nextPair(r *Executor) bool {
	for j.left != nil {
		if !j.hasLeft && !j.advance(r) {
			if r.halted {
				return false
			}
			// From here on, candidate is the position of nextUnmatched in rows.
			j.left, j.candidate = nil, 0
			break
		}
		if j.maySwap() {
			if j.readAhead(r); r.halted {
				return false
			}
			continue
		}
		if j.match(r) {
			j.matched = true
			return true
		} else if r.halted {
			return false
		}
		// An outer join returns an unmatched left row with NULLs on the right.
		j.hasLeft = false
		if !j.matched && (j.Kind == "LEFT" || j.Kind == "FULL") {
			clear(r.row(j.RightSlots))
			return true
		}
	}
	return j.returnsUnmatchedRight() && j.nextUnmatched(r)
}

func (j *join) returnsUnmatchedRight() bool { return j.Kind == "RIGHT" || j.Kind == "FULL" }

// advance moves to the next left row.
func (j *join) advance(r *Executor) bool {
	if !j.left.next(r) {
		return false
	}
	previous := j.lookup
	j.hasLeft, j.matched, j.lookup, j.candidate = true, false, nil, -1
	j.lookups++
	if j.Lookup != nil && j.prefersLookup(r) {
		j.lookup = r.reopen(previous, j.Lookup)
	}
	return true
}

// prefersLookup reports whether the matches of the new left row are looked up.
func (j *join) prefersLookup(r *Executor) bool {
	if j.Right == nil || j.hasFailed || j.hasTooManyPairs() {
		return true
	}
	if j.lookups > maxLookups {
		return false
	}
	j.maybeStartTrial(r)
	return !j.isOnTrial
}

// hasTooManyPairs reports whether lookups are cheaper than testing each row of the right side.
func (j *join) hasTooManyPairs() bool {
	return j.Lookup != nil && j.LeftKeys == nil && len(j.rows) > maxPairedRows
}

// match finds the next right row that matches the left one.
func (j *join) match(r *Executor) bool {
	if j.lookup != nil {
		hasRow := j.lookup.next(r)
		j.hasReachedTable = j.hasReachedTable || r.halted
		return hasRow
	}
	if j.candidate < 0 {
		var key types.Row
		if j.build(r) {
			key = r.evalAll(j.LeftKeys)
		}
		if r.halted && j.Lookup != nil && r.clearErrorOfRow() {
			j.hasFailed, j.isBuilt = true, false
		}
		if r.halted {
			return false
		}
		first := 0
		if j.isBuilt {
			first = int(j.chains.get(r, key)[0])
		}
		if !j.isBuilt || j.hasTooManyPairs() || j.mayReachLimit(first) {
			j.lookup = r.open(j.Lookup)
			return j.lookup.next(r)
		}
		j.probes.add(r, key, noWitness)
		j.candidate = first
	}
	for j.candidate > 0 && r.tick() {
		c := &j.rows[j.candidate-1]
		r.scatter(j.kept, c.row)
		matches := r.allTrue(j.Terms)
		if r.halted {
			break
		}
		j.candidate = c.next
		if matches {
			c.matched = true
			return true
		}
	}
	return false
}

// build fills the hash table, and reports whether it is complete or has been given up. If there are lookups,
// it stops at the quota of its scan.
func (j *join) build(r *Executor) bool {
	if j.isBuilt {
		return true
	}
	if j.right == nil {
		j.setRight(r, r.open(j.Right))
	}
	right, isScan := j.right.(*scan)
	hasQuota := j.Lookup != nil && j.LeftKeys != nil && !j.isOnTrial
	if isScan && hasQuota {
		right.setQuota(r, growthOf(j.left))
	}
	for !j.hasTooManyPairs() && (j.hasRight || j.right.next(r)) {
		if isScan && j.rows == nil {
			j.chains.expectedSize = right.numFetched()
			j.rows = make([]joinRow, 0, right.numFetched())
		}
		key := r.evalAll(j.RightKeys)
		j.hasRight = r.halted
		if r.halted {
			return false
		}
		j.leftProbes.add(r, key, noWitness)
		// A NULL key matches nothing, so its row joins no chain. A FULL join still returns it.
		j.rows = appendDoubling(j.rows, joinRow{row: r.gather(j.kept)})
		if slices.Contains(key, null) {
			continue
		}
		chain := j.chains.get(r, key)
		if chain[0] == 0 {
			chain[0] = int32(len(j.rows))
			if j.keepsKeys && len(j.keys) <= maxResolvedValues {
				j.keys = append(j.keys, slices.Clone(key))
			}
		} else {
			j.rows[chain[1]-1].next = len(j.rows)
		}
		j.chains.set(r, key, [2]int32{chain[0], int32(len(j.rows))})
	}
	if j.hasTrialOverflowed(r, right) {
		j.right = nil
		return false
	}
	j.isBuilt = !r.halted && !(isScan && right.isPaused)
	return j.isBuilt
}

// setRight sets the operator that fills the hash table.
func (j *join) setRight(r *Executor, right operator) {
	j.right, j.kept = right, usedSlots(right, j.RightSlots)
	j.probes = j.newProbes(r, right)
}

// newProbes gives probes to the operator of the right side, unless all its rows matter.
func (j *join) newProbes(r *Executor, right operator) *probes {
	if j.RightKeys == nil || j.returnsUnmatchedRight() {
		return nil
	}
	p := attachProbes(right, j.RightKeys)
	if s, isScan := right.(*scan); isScan && p != nil {
		p.setTerms(r, j.Terms, s.Range)
	}
	return p
}

// usedSlots returns the slots that an operator fills, without the columns that it skips because the statement
// does not use them.
func usedSlots(o operator, slots bind.Range) []int {
	var skipped uint64
	if s, isScan := o.(*scan); isScan && s.Range == slots {
		skipped = s.reader.skipped
	}
	used := make([]int, 0, slots.Hi-slots.Lo)
	for column := range slots.Hi - slots.Lo {
		if skipped&(1<<column) == 0 {
			used = append(used, slots.Lo+column)
		}
	}
	return used
}

// nextUnmatched returns the right rows of a RIGHT or FULL join that had no match.
func (j *join) nextUnmatched(r *Executor) bool {
	for j.build(r) && j.candidate < len(j.rows) {
		j.candidate++
		if !j.rows[j.candidate-1].matched {
			clear(r.row(j.LeftSlots))
			r.scatter(j.kept, j.rows[j.candidate-1].row)
			return true
		}
	}
	return false
}
