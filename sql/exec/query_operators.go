package exec

import (
	"conclave/engine/errcode"
	"conclave/sql/bind"
	"conclave/sql/internal/lazymap"
	"conclave/sql/plan"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// operator produces the rows of a node of a plan, as in the iterator model. Rows are passed in
// r.slots, the statement's array of current column values, where each node has its own positions.
// An operator that needs keys queues their reads and halts the run until the results arrive. Any
// evaluation can halt it too, so each operator keeps its position in its fields.
type operator interface {
	// next puts the next row into the node's slots. It returns false at the end, and if the run is
	// halted. In the second case it is called again later, and continues where it stopped.
	next(r *Executor) bool
}

// open returns an operator that is before the first row of n. For nil, it has one empty row.
func (r *Executor) open(n plan.Node) operator {
	if r.rerun != nil {
		if replacement := r.rerun.open(n); replacement != nil {
			return replacement
		}
	}
	switch n := n.(type) {
	case nil:
		return &rowList{rows: []types.Row{nil}}
	case *plan.Scan:
		return r.openScan(n)
	case *plan.Filter:
		selected := r.tablesSelectedBy(n)
		return &filter{input: input{operator: r.open(n.Input)}, terms: n.Terms, selected: selected}
	case *plan.Project:
		return &project{Project: n, input: input{operator: r.open(n.Input)}}
	case *plan.Join:
		selected := r.tablesSelectedBy(n)
		return &join{Join: n, left: r.open(n.Left), selected: selected}
	case *plan.Lock:
		r.noteDirectLocks(n)
		return r.openLock(n)
	case *plan.Group:
		return r.openGroup(n)
	case *plan.Expand:
		return &expand{calls: n.Calls, input: input{operator: r.open(n.Input)}}
	case *plan.Sort:
		r.hasSorter = true
		return &sorter{Sort: n, input: r.open(n.Input)}
	case *plan.Extremes:
		return &extremes{whole: r.openOnTrial(n.Whole), ends: n.Ends}
	case *plan.Distinct:
		return &distinct{input: r.open(n.Input), slots: n.Slots, seen: map[string]bool{}}
	case *plan.Limit:
		r.mayStopEarly = r.mayStopEarly || n.Count != nil
		return &limit{Limit: n, input: r.open(n.Input)}
	case *plan.SetOp:
		if n.IsRecursive {
			return &recursiveUnion{SetOp: n, input: r.open(n.Inputs[0]), seen: map[string]bool{}}
		}
		return &setOp{SetOp: n, inputs: [2]operator{r.open(n.Inputs[0]), r.open(n.Inputs[1])},
			counts: map[string]int{}}
	case *plan.Write:
		return r.openWrite(n)
	}
	switch leaf := n.(*bind.Relation); {
	case leaf.Virtual != nil:
		return &rowList{slots: leaf.Range, rows: leaf.Virtual.Rows()}
	case leaf.Working != nil:
		return &rowList{slots: leaf.Range, rows: r.working[leaf.Working]}
	case leaf.CTE != nil:
		return &cteScan{Relation: leaf}
	default:
		return &values{Relation: leaf}
	}
}

// input wraps the input of an operator that can halt the run while it works on a row. The row stays
// current until it is consumed, so the operator finds it again when the run continues.
type input struct {
	operator
	hasRow bool // the slots hold a row that is not yet consumed
}

// peek fetches the next row unless the current one is still unconsumed, and reports whether there
// is a row.
func (in *input) peek(r *Executor) bool {
	in.hasRow = in.hasRow || in.next(r)
	return in.hasRow
}

// consume consumes the row and returns true, unless the run is halted.
func (in *input) consume(r *Executor) bool {
	in.hasRow = r.halted
	return !r.halted
}

// rowList returns rows that are in memory.
type rowList struct {
	slots bind.Range
	rows  []types.Row
}

func (l *rowList) next(r *Executor) bool {
	if len(l.rows) == 0 || !r.tick() {
		return false
	}
	copy(r.row(l.slots), l.rows[0])
	l.rows = l.rows[1:]
	return true
}

// values returns the rows of VALUES. row and column are the next expression to evaluate.
type values struct {
	*bind.Relation
	row, column int
}

func (v *values) next(r *Executor) bool {
	if v.row == len(v.Values) {
		return false
	}
	for list := v.Values[v.row]; v.column < len(list); v.column++ {
		r.slots[v.Lo+v.column] = r.eval(list[v.column])
		if r.halted {
			return false
		}
	}
	v.row, v.column = v.row+1, 0
	return true
}

type filter struct {
	input input
	terms []*bind.Expr
	// selected is the result of tablesSelectedBy.
	selected []*bind.Relation
}

func (f *filter) next(r *Executor) bool {
	for f.input.peek(r) {
		if matches := r.allTrue(f.terms); !f.input.consume(r) || matches {
			if !r.halted {
				r.observeRows(f.selected)
			}
			return matches
		}
	}
	return false
}

type project struct {
	*plan.Project
	input input
	done  int // the outputs of this row that are computed
}

func (p *project) next(r *Executor) bool {
	if !p.input.peek(r) {
		return false
	}
	for ; p.done < len(p.Outputs); p.done++ {
		i := p.Outputs[p.done]
		r.slots[p.Query.Out[i]] = r.eval(p.Query.Outputs[i])
		if r.halted {
			return false
		}
	}
	p.done = 0
	return p.input.consume(r)
}

// hashSlots returns a map key for some slots. It is valid until the next hashSlots or hashKey.
func (r *Executor) hashSlots(slots []int) []byte {
	r.hashBuf = r.hashBuf[:0]
	for _, slot := range slots {
		r.hashBuf = appendHash(r.hashBuf, r.slots[slot])
	}
	r.spend(len(r.hashBuf))
	return r.hashBuf
}

type distinct struct {
	input operator
	slots []int
	seen  map[string]bool
}

func (d *distinct) next(r *Executor) bool {
	for d.input.next(r) {
		if key := r.hashSlots(d.slots); !d.seen[string(key)] {
			d.seen[string(key)] = true
			r.hold(1, len(key))
			return !r.halted
		}
	}
	return false
}

type limit struct {
	*plan.Limit
	input         operator
	count, offset int64 // what remains of them; count is -1 without a LIMIT
	numTaken      int   // the rows of input so far, those that OFFSET has skipped included
	isStarted     bool
	isBelowLimit  bool
}

// evalLimit evaluates LIMIT and OFFSET. count is -1 for no limit.
func (r *Executor) evalLimit(l *plan.Limit) (count, offset int64) {
	eval := func(e *bind.Expr, otherwise int64, state, clause string) int64 {
		if e == nil {
			return otherwise
		}
		switch v := r.eval(e); {
		case v.N < 0:
			r.fail(sqlerr.New(state, "%s must not be negative", clause).At(r.position(e)).
				WithCode(errcode.Syntax))
		case !v.IsNull():
			return v.N
		}
		return otherwise
	}
	offset = eval(l.Offset, 0, sqlerr.InvalidOffset, "OFFSET")
	return eval(l.Count, -1, sqlerr.InvalidLimit, "LIMIT"), offset
}

func (l *limit) next(r *Executor) bool {
	if !l.isStarted {
		l.count, l.offset = r.evalLimit(l.Limit)
		l.isStarted = !r.halted
		passDemand(l.input, demand{by: l, isDirect: true, isUnpredictable: l.isBelowLimit})
	}
	for !r.halted && l.count != 0 && l.input.next(r) {
		l.numTaken++
		if l.offset == 0 {
			l.count--
			if l.count == 0 {
				stopReading(l.input)
			}
			return true
		}
		l.offset--
	}
	return false
}

// setOp runs a set operation. INTERSECT and EXCEPT first count the rows of the right side.
type setOp struct {
	*plan.SetOp
	inputs [2]operator // nil once exhausted
	counts map[string]int
}

func (s *setOp) next(r *Executor) bool {
	op, all := s.Relation.SetOp.Op, s.Relation.SetOp.All
	for side := range s.inputs {
		if op != "UNION" {
			side = 1 - side
		}
		out := s.Operands[side].Out[:s.Out.Hi-s.Out.Lo]
		for s.inputs[side] != nil && s.inputs[side].next(r) {
			if op == "UNION" && all || s.admits(r, string(r.hashSlots(out)), side) {
				for i, slot := range out {
					r.slots[s.Out.Lo+i] = r.slots[slot]
				}
				return !r.halted
			}
		}
		if r.halted {
			break
		}
		s.inputs[side] = nil
	}
	return false
}

// admits counts a row of one side (0 is left), and reports whether it belongs to the result. For a
// left row of INTERSECT or EXCEPT, n is the number of equal right rows not yet matched. UNION and
// EXCEPT without ALL set the count to 1 to suppress later duplicates.
func (s *setOp) admits(r *Executor, key string, side int) bool {
	op, all := s.Relation.SetOp.Op, s.Relation.SetOp.All
	n, known := s.counts[key]
	if !known {
		r.hold(1, len(key))
	}
	switch {
	case op != "UNION" && side == 1:
		s.counts[key]++
		return false
	case all:
		s.counts[key] = max(n-1, 0)
	case op == "INTERSECT":
		s.counts[key] = 0
	default:
		s.counts[key] = 1
	}
	return (n > 0) == (op == "INTERSECT")
}

// recursiveUnion returns the rows of its left operand. Then it runs its right operand on the rows
// of the previous iteration, until an iteration adds none.
type recursiveUnion struct {
	*plan.SetOp
	input operator
	side  int         // the operand that input runs
	added []types.Row // in this iteration
	seen  map[string]bool
}

func (u *recursiveUnion) next(r *Executor) bool {
	for {
		for out := u.Operands[u.side].Out[:u.Out.Hi-u.Out.Lo]; u.input.next(r); {
			if !u.Relation.SetOp.All {
				key := r.hashSlots(out)
				if u.seen[string(key)] {
					continue
				}
				u.seen[string(key)] = true
			}
			row := r.gather(out)
			u.added = append(u.added, row)
			copy(r.row(u.Out), row)
			return !r.halted
		}
		if r.halted || u.added == nil {
			return false
		}
		lazymap.Set(&r.working, u.Relation, u.added)
		u.added = nil
		// rowsExamined differs in each iteration, also if the whole UNION runs again.
		r.slots[u.Iteration] = types.OfInt(int64(r.rowsExamined))
		u.input, u.side = r.open(u.Inputs[1]), 1
	}
}
