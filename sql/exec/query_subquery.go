package exec

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/internal/lazymap"
	"conclave/sql/parse"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// subquery is the latest execution of a subquery. outer has the values that it read from enclosing
// queries. Its rows are reused while those are unchanged, so an uncorrelated subquery runs once. If
// it halts the run to wait for a read, the next evaluation continues where it stopped.
type subquery struct {
	outer []types.Value
	input operator // nil before the first run
	done  bool
	valueSet
	memory operatorMemory
	slots  []types.Value // of an element of WITH, as they were after its latest row
}

// operatorMemory is the memory of a query's operators and rows. Each subquery has its own, which is
// released when it runs again. A batch of rows that it shared would live as long as any of them.
type operatorMemory struct {
	spare       []types.Value // storage for the next rows
	rows, bytes int           // what hold has charged
}

// subquery returns the rows of q: all, or at most limit if that is positive. It returns nil if the
// run is halted.
func (r *Executor) subquery(q *bind.Query, limit int) *valueSet {
	if r.halted {
		return nil
	}
	s := r.startSubquery(q, limit > 0) // with a limit, no caller keeps the list
	r.mayStopEarly = r.mayStopEarly || q.IsExistence
	s.fill(r, q, limit)
	if r.halted {
		return nil
	}
	s.finish()
	return &s.valueSet
}

// startSubquery returns the execution of q for the current values of the enclosing queries.
func (r *Executor) startSubquery(q *bind.Query, reusesList bool) *subquery {
	if r.subqueries == nil {
		r.subqueries = make([]subquery, len(r.plan.Subplans))
	}
	s := &r.subqueries[q.ID]
	if !r.hasSameOuter(q) {
		r.countRun(q)
		r.chargeMemory(-s.memory.rows, -s.memory.bytes)
		rows := s.rows
		*s = subquery{outer: s.outer[:0], input: r.reopen(s.input, r.plan.Subplans[q.ID]),
			memory: operatorMemory{spare: s.memory.spare}}
		if reusesList {
			s.rows = rows[:0]
		}
		for _, slot := range q.Outer {
			s.outer = append(s.outer, r.slots[slot])
		}
	}
	return s
}

// hasSameOuter reports whether the latest execution of q is for the current values of the enclosing queries.
func (r *Executor) hasSameOuter(q *bind.Query) bool {
	s := &r.subqueries[q.ID]
	isSame := s.input != nil
	for i := 0; isSame && i < len(q.Outer); i++ {
		isSame = s.outer[i] == r.slots[q.Outer[i]]
	}
	return isSame
}

// fill computes more rows: all, or until there are limit if that is positive.
func (s *subquery) fill(r *Executor, q *bind.Query, limit int) {
	if s.done {
		return
	}
	r.memory, s.memory = s.memory, r.memory
	for (limit == 0 || len(s.rows) < limit) && r.nextOfSubquery(s.input) {
		s.rows = append(s.rows, r.gather(q.Out[:len(q.Columns)]))
	}
	r.memory, s.memory = s.memory, r.memory
}

// finish notes that no more rows of the subquery are needed.
func (s *subquery) finish() {
	if !s.done {
		s.done = true
		stopReading(s.input)
	}
}

// cteScan returns the rows of an element of WITH. It computes only those that are read.
type cteScan struct {
	*bind.Relation
	position int
}

func (c *cteScan) next(r *Executor) bool {
	s := r.startSubquery(c.CTE, false)
	own := r.row(c.CTE.Range)
	if !s.done && c.position >= len(s.rows) {
		copy(own, s.slots) // a sort in the enclosing query overwrites them
		s.fill(r, c.CTE, c.position+1)
		s.slots = append(s.slots[:0], own...)
		s.done = !r.halted && c.position == len(s.rows)
	}
	if c.position >= len(s.rows) || !r.tick() {
		return false
	}
	copy(r.row(c.Range), s.rows[c.position])
	c.position++
	return true
}

func (r *Executor) evalSubquery(e *bind.Expr) types.Value {
	limit := 0
	if e.Op == bind.Exists {
		if exists, isEvaluated := r.evalSemiJoin(e.Query); isEvaluated {
			return types.OfBool(exists)
		}
		limit = 1
	} else if e.Op == bind.Scalar {
		// A second row is enough to detect the error.
		limit = 2
	}
	s := r.subquery(e.Query, limit)
	switch {
	case s == nil:
	case e.Op == bind.Exists:
		return types.OfBool(len(s.rows) > 0)
	case e.Op == bind.ArrayOfQuery:
		if s.array.IsNull() {
			s.array = types.OfArray(e.Type.Elem, slices.Concat(s.rows...))
		}
		return s.array
	case len(s.rows) > 1:
		r.fail(sqlerr.New(sqlerr.CardinalityViolation,
			"a subquery that gives a value returned several rows").At(r.position(e)))
	case len(s.rows) == 1:
		return s.rows[0][e.Slot]
	}
	return null
}

// valueSet is the right-hand side of IN or ANY.
type valueSet struct {
	rows     []types.Row
	array    types.Value     // the same values as an array, if one was given or asked for
	hashed   map[string]bool // the rows without NULL; built at the second test for equality
	withNull []types.Row
	isTested bool
}

func setOf(values []types.Value) *valueSet {
	return &valueSet{rows: slices.Collect(slices.Chunk(types.Row(values), 1))}
}

// maxUnhashedRows is the size of the largest set that is always searched row by row.
const maxUnhashedRows = 8

// any compares left with each row, and returns the three-valued OR. From the second test for
// equality on, a large set uses a hash table, and compares only the rows with NULL.
func (s *valueSet) any(r *Executor, op parse.Op, left types.Row) types.Value {
	rows := s.rows
	isWorthHashing := s.isTested && len(rows) > maxUnhashedRows
	if op == parse.Eq && isWorthHashing && !slices.Contains(left, null) {
		s.hash(r)
		if s.hashed[string(r.hashKey(left))] {
			return sqlTrue
		}
		rows = s.withNull
	}
	// A single NULL gives the same result with every row.
	if len(left) == 1 && left[0].IsNull() {
		rows = rows[:min(len(rows), 1)]
	}
	s.isTested = true
	// Count the work in multiples of pollEvery, so that tick does not skip its next check.
	r.rowsExamined += len(rows) / pollEvery * pollEvery
	found := sqlFalse
	for i := 0; i < len(rows) && found != sqlTrue; i++ {
		if !r.spend(workPerComparison + totalLength(left) + totalLength(rows[i])) {
			return null
		}
		found = logical(sqlTrue, found, compareRows(op, left, rows[i]))
	}
	return found
}

// compareRows returns the three-valued AND of the comparisons of the fields.
func compareRows(op parse.Op, left, right types.Row) types.Value {
	match := sqlTrue
	for c, v := range left {
		match = logical(sqlFalse, match, compare(op, v, right[c]))
	}
	return match
}

func (s *valueSet) hash(r *Executor) {
	if s.hashed != nil {
		return
	}
	s.hashed = make(map[string]bool, len(s.rows))
	for _, row := range s.rows {
		if !slices.Contains(row, null) {
			s.hashed[string(r.hashKey(row))] = true
		} else if len(row) > 1 || s.withNull == nil {
			s.withNull = append(s.withNull, row)
		}
	}
}

func (r *Executor) keepSet(e *bind.Expr, s *valueSet) *valueSet {
	lazymap.Set(&r.sets, e, s)
	return s
}

func isConstant(e *bind.Expr) bool {
	return e.Op == bind.Const || e.Op == bind.Param || (e.Op == bind.Cast && isConstant(e.Args[0]))
}

// isLongConstantList reports whether a list has more than maxUnhashedRows values, and all are constants.
func isLongConstantList(list []*bind.Expr) bool {
	isVariable := func(e *bind.Expr) bool { return !isConstant(e) }
	return len(list) > maxUnhashedRows && !slices.ContainsFunc(list, isVariable)
}

// evalIn evaluates IN with a list. A long list of constants is evaluated once and kept.
func (r *Executor) evalIn(e *bind.Expr) types.Value {
	left := r.eval(e.Args[0])
	list := e.Args[1:]
	s := r.sets[e]
	if s == nil && isLongConstantList(list) && !r.halted {
		s = r.keepSet(e, setOf(slices.Clone(r.evalAll(list))))
	}
	if s != nil {
		return s.any(r, parse.Eq, types.Row{left})
	}
	found := sqlFalse
	for i := 0; i < len(list) && found != sqlTrue; i++ {
		found = logical(sqlTrue, found, compare(parse.Eq, left, r.eval(list[i])))
	}
	return found
}

// anyOperand returns the right-hand side of ANY. It returns nil for NULL, or if the run is halted.
func (r *Executor) anyOperand(e *bind.Expr) *valueSet {
	if e.Query != nil {
		return r.subquery(e.Query, 0)
	}
	array := r.eval(e.Args[1])
	s := r.sets[e]
	switch {
	case array.IsNull() || r.halted:
		return nil
	case s == nil || s.array != array:
		if s != nil {
			r.chargeMemory(0, -valueSize*len(s.rows))
		}
		s = r.keepSet(e, setOf(r.elementsOf(array)))
		s.array = array
	}
	return s
}

func (r *Executor) evalAny(e *bind.Expr) types.Value {
	s := r.anyOperand(e)
	if s == nil {
		return null
	}
	left := e.Args
	if e.Query == nil {
		left = left[:1]
	}
	return s.any(r, e.Cmp, r.evalAll(left))
}
