package exec

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/builtin"
	"conclave/sql/plan"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// The operators for aggregates and for set-returning functions. query_operators.go has their contract.

// group computes GROUP BY and the aggregates.
type group struct {
	*bind.Query
	node        *plan.Group
	input       input
	byKey       hashTable[*groupState]
	groups      []*groupState
	current     *groupState // that of the current row, once it is known
	added       int         // the number of aggregates that have taken the current row
	isInputDone bool
	// If isStreaming is set, a group is returned at the first row of the next, which is then pending.
	isStreaming    bool
	pending        types.Row
	hasFallenBack  bool  // the input is node.Fallback
	onTrial        *scan // that input, if it is read only because it may be small
	rows, returned int   // the numbers of rows and groups that have been streamed
}

// maxStreamedRows is the number of rows after which a group operator turns to its fallback.
const maxStreamedRows = 1024

// groupState is one group: its values of GROUP BY, its first row, and the state of each aggregate.
type groupState struct {
	key, first   types.Row
	accumulators []builtin.Accumulator
	collected    [][]types.Row     // the arguments of each aggregate that has an Order
	seen         []hashTable[bool] // the arguments of each other aggregate with DISTINCT
}

// openGroup opens a group operator. If it has a fallback, that is tried first.
func (r *Executor) openGroup(n *plan.Group) *group {
	g := &group{Query: n.Query, node: n}
	if n.Fallback != nil {
		g.onTrial = r.openOnTrial(n.Fallback)
	}
	if g.onTrial == nil {
		g.openInput(r)
		return g
	}
	g.input.operator = g.onTrial
	g.hasFallenBack = true
	return g
}

// openInput starts the operator on the input of its plan.
func (g *group) openInput(r *Executor) {
	*g = group{Query: g.Query, node: g.node, isStreaming: g.node.IsStreaming}
	g.input.operator = r.open(g.node.Input)
}

func (g *group) next(r *Executor) bool {
	if g.pending != nil {
		copy(r.row(g.Range), g.pending)
		g.pending = nil
	}
	for !g.isInputDone && g.input.peek(r) {
		if g.isStreaming && g.node.Fallback != nil && g.rows > maxStreamedRows {
			*g = group{Query: g.Query, node: g.node, returned: g.returned, hasFallenBack: true}
			g.input.operator = r.open(g.node.Fallback)
			continue
		}
		if g.isStreaming && len(g.groups) > 0 && g.groups[0].key[0].Compare(r.slots[g.GroupBy[0].Slot]) != 0 {
			g.pending = r.save(r.row(g.Range))
			g.byKey = hashTable[*groupState]{}
			g.returned++
			return g.takeGroup(r)
		}
		g.add(r)
		if !g.input.consume(r) {
			return false
		}
		g.rows++
	}
	if r.halted {
		return false
	}
	if g.onTrial != nil && g.onTrial.hasOverflowed {
		g.openInput(r)
		return g.next(r)
	}
	if !g.isInputDone {
		// Without GROUP BY there is one group, even if there are no rows.
		g.isInputDone = true
		if g.GroupBy == nil {
			g.find(r, nil)
		}
		g.sortGroups(r)
	}
	return len(g.groups) > 0 && g.takeGroup(r)
}

// sortGroups orders the groups by their keys. After a fallback they must have the order of ORDER BY, and
// those that were streamed are dropped.
func (g *group) sortGroups(r *Executor) {
	if !g.hasFallenBack {
		slices.SortFunc(g.groups, func(a, b *groupState) int {
			if !r.spend(workPerComparison + totalLength(a.key) + totalLength(b.key)) {
				return 0
			}
			return slices.CompareFunc(a.key, b.key, types.Value.Compare)
		})
		return
	}
	keys := []bind.SortKey{{Desc: g.Order[0].Desc, NullsFirst: g.Order[0].NullsFirst}}
	slices.SortFunc(g.groups, func(a, b *groupState) int { return compareByKeys(a.key, b.key, keys) })
	g.groups = g.groups[g.returned:]
}

// takeGroup puts the first group into the slots.
func (g *group) takeGroup(r *Executor) bool {
	s := g.groups[0]
	g.groups = g.groups[1:]
	copy(r.row(g.Range), s.first)
	for i, a := range g.Aggregates {
		r.slots[a.Slot] = s.result(r, a, i)
	}
	return !r.halted
}

// find returns the group with a key. If there is none, it creates one, whose first row is the
// current row.
func (g *group) find(r *Executor, key types.Row) *groupState {
	if g.GroupBy == nil && g.groups != nil {
		return g.groups[0]
	}
	s := g.byKey.get(r, key)
	if s == nil {
		s = &groupState{key: slices.Clone(key), first: r.save(r.row(g.Range))}
		s.accumulators = make([]builtin.Accumulator, len(g.Aggregates))
		g.byKey.set(r, key, s)
		g.groups = append(g.groups, s)
		// The numbers estimate the bytes of a group and of an accumulator.
		r.hold(0, 200+totalLength(key)+64*len(g.Aggregates))
	}
	return s
}

// findCurrent sets g.current.
func (g *group) findCurrent(r *Executor) {
	if g.GroupBy == nil {
		g.current = g.find(r, nil)
		return
	}
	key := r.evalAll(g.GroupBy)
	if r.halted {
		return
	}
	for i, slot := range g.KeySlots {
		r.slots[slot] = key[i]
	}
	g.current = g.find(r, key)
}

// add adds the current row to its group.
func (g *group) add(r *Executor) {
	if g.current == nil {
		g.findCurrent(r)
	}
	if r.halted {
		return
	}
	for s := g.current; g.added < len(g.Aggregates); g.added++ {
		a := g.Aggregates[g.added]
		var args types.Row
		passesFilter := a.Filter == nil || r.eval(a.Filter).IsTrue()
		if passesFilter && len(a.Args) > 0 {
			args = r.evalAll(a.Args)
		}
		switch {
		case r.halted:
			return
		// Skip a row that FILTER rejects, and a NULL that the aggregate ignores.
		case !passesFilter, a.Arity > 0 && args[0].IsNull() && !builtin.KeepsNull(a.Name):
		case a.Order == nil && a.Distinct && !g.isNewArgument(r, args):
		case a.Order == nil:
			r.accumulate(&s.accumulators[g.added], a, args)
		default:
			if s.collected == nil {
				s.collected = make([][]types.Row, len(g.Aggregates))
			}
			s.collected[g.added] = append(s.collected[g.added], r.save(args))
		}
	}
	g.added = 0
	if g.GroupBy != nil {
		g.current = nil
	}
}

// isNewArgument reports whether the aggregate that takes the current row has not seen its arguments in the
// current group, and notes them.
func (g *group) isNewArgument(r *Executor, args types.Row) bool {
	s := g.current
	if s.seen == nil {
		s.seen = make([]hashTable[bool], len(g.Aggregates))
		r.hold(0, 200*len(g.Aggregates))
	}
	seen := &s.seen[g.added]
	if seen.get(r, args) {
		return false
	}
	seen.set(r, args, true)
	r.hold(1, valueSize+totalLength(args))
	return true
}

// result returns the value of the ith aggregate.
func (s *groupState) result(r *Executor, a *bind.Aggregate, i int) types.Value {
	if s.collected != nil {
		seen := map[string]bool{}
		for _, args := range r.sortRows(s.collected[i], a.Order) {
			if key := string(r.hashKey(args[:a.Arity])); !seen[key] {
				// Without DISTINCT nothing is marked as seen, so duplicates count.
				seen[key] = a.Distinct
				r.accumulate(&s.accumulators[i], a, args)
			}
		}
	}
	v, err := s.accumulators[i].Result(&r.context, a.Name, a.Type)
	r.fail(err)
	if a.TrimsZeros {
		v = v.Canonical()
	}
	r.chargeMemory(0, len(v.S))
	return v
}

// accumulate adds a row to an aggregate, and charges for the values that it keeps.
func (r *Executor) accumulate(to *builtin.Accumulator, a *bind.Aggregate, args types.Row) {
	before := to.Kept()
	if r.Env.HasISOIntervals {
		args = r.inIntervalStyle(args, a.Type)
	}
	r.fail(to.Add(&r.context, a.Name, a.Type.Kind, args))
	if more := to.Kept() - before; more > 0 {
		r.hold(0, more*valueSize)
	}
}

// expand runs set-returning functions side by side. One that ends before the others gives NULL.
type expand struct {
	calls  []bind.SetCall
	input  input
	series []series
}

// series is the remaining values of generate_series or unnest.
type series struct {
	current, stop, step types.Value // current is NULL at the end
	direction           int
	elements            []types.Value
	held                int // the number of elements at the start
}

func (e *expand) next(r *Executor) bool {
	for r.tick() && e.input.peek(r) {
		for len(e.series) < len(e.calls) {
			args := e.calls[len(e.series)].Args
			s := r.startSeries(r.evalAll(args))
			for i := 0; i < len(s.elements) && args[0].Type.IsEnum(); i++ { // the cast finds their positions
				s.elements[i], _ = types.Cast(s.elements[i], args[0].Type.Scalar(), false, nil)
			}
			if r.halted {
				return false
			}
			e.series = append(e.series, s)
		}
		found := false
		for i, call := range e.calls {
			v, ok := e.series[i].next(r)
			// WITH ORDINALITY, which has no arguments, only numbers the rows of the others.
			r.slots[call.Slot], found = v, found || ok && call.Args != nil
		}
		if found {
			return true
		}
		for i := range e.series {
			r.chargeMemory(0, -valueSize*e.series[i].held)
		}
		e.series = e.series[:0]
		e.input.consume(r)
	}
	return false
}

// startSeries takes the array of unnest, or the start, stop and step of generate_series.
func (r *Executor) startSeries(args []types.Value) series {
	switch {
	case r.halted || slices.Contains(args, null):
		return series{}
	case len(args) == 0: // WITH ORDINALITY
		return series{current: types.OfInt(1), step: types.OfInt(1)}
	case len(args) == 1:
		elements := r.elementsOf(args[0])
		return series{elements: elements, held: len(elements)}
	}
	zero := types.OfReal(0)
	if args[2].Type == types.Interval {
		zero = types.OfInterval(0, 0, 0)
	}
	s := series{current: args[0], stop: args[1], step: args[2], direction: args[2].Compare(zero)}
	if s.direction == 0 {
		r.fail(sqlerr.New(sqlerr.InvalidParameter, "the step of generate_series must not be zero"))
	}
	return s
}

func (s *series) next(r *Executor) (v types.Value, ok bool) {
	if len(s.elements) > 0 {
		v, s.elements = s.elements[0], s.elements[1:]
		return v, true
	}
	if v = s.current; v.IsNull() || s.direction != 0 && v.Compare(s.stop)*s.direction > 0 {
		return null, false
	}
	if s.step.Type == types.Interval { // an overflow gives NULL, which ends the series
		s.current, _ = types.AddInterval(v, s.step, r.Env.Zone)
	} else {
		s.current, _ = builtin.Arithmetic('+', v, s.step, v.Type)
	}
	return v, true
}
