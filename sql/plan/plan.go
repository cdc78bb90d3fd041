package plan

import (
	"cmp"
	"slices"

	"conclave/engine/tooling"
	"conclave/sql/bind"
	"conclave/sql/internal/lazymap"
	"conclave/sql/schema"
)

// Plan is the plan of a statement. Its operators pass rows in slots: positions in one array of
// values, which the binder has assigned. A term is one operand of the top-level ANDs of a
// condition.
type Plan struct {
	*bind.Statement
	Root     Node
	Subplans []Node // by Query.ID; those of the planner's own subqueries follow
	// SemiJoins has a second plan for some subqueries of EXISTS.
	SemiJoins map[*bind.Query]*SemiJoin
	// Scanned is one of the tables whose rows the statement searches, or nil if there is none.
	Scanned *schema.Table
	// Allocation is the memory of the plan with its trees and their source. The executor sets it.
	Allocation *tooling.Allocation
}

// Node is an operator: a pointer to one of the types below, or a *bind.Relation without inputs.
type Node any

// Scan reads rows of a table, in the order of their primary key unless it has an Order.
type Scan struct {
	*bind.Relation
	Access
	Filter []*bind.Expr
	// StopsEarly is set if the rows are needed in this order, and perhaps only the first ones.
	StopsEarly bool
	Limit      *Limit // set if the scan may stop after OFFSET + LIMIT matches
	Order      *Order
	// Alternatives, if set, together contain all matching rows, and are read in place of Access.
	Alternatives []Access
	// Candidates are other scans of the same rows. The executor runs the one that reads the fewest.
	Candidates []*Scan
	// IsRepeated is set in a correlated subquery. The executor may then read a copy of the table, which
	// is in the order of the primary key, in place of the index.
	IsRepeated bool
	// IsUnordered is set if the rows may come in any order, and all are needed.
	IsUnordered bool
	// IsCounted is set if only the number of the rows is needed, and no column but those of Filter.
	IsCounted bool
}

// Score is Access.Score, and 1 for alternatives.
func (s *Scan) Score() int { return max(s.Access.Score(), min(len(s.Alternatives), 1)) }

// IsPlain reports whether every key that the scan reads is one matching row.
func (s *Scan) IsPlain() bool { return s.Exact && s.Index == &s.Table.Key && !s.Table.ByColumn }

// Probe returns a column that the filter requires to equal a value that does not depend on the row.
// The value is nil if there is none. A value that depends on an outer row is preferred.
func (s *Scan) Probe() (c int, value *bind.Expr) {
	for _, term := range s.Filter {
		for i := 0; term.Op == bind.Compare && i < len(s.Table.Columns); i++ {
			list := column{s.Relation, s.Lo + i}.equalValues(term)
			if len(list) == 1 && (value == nil || value.Op == bind.Const ||
				value.Op == bind.Param) {
				c, value = i, list[0]
			}
		}
	}
	return c, value
}

// Equality is the condition that a column equals a value that does not depend on the row.
type Equality struct {
	Column int
	Value  *bind.Expr
}

// Equalities returns conditions of which each matching row satisfies at least one: that of each
// alternative, or else that of Probe. It returns nil if there are none.
func (s *Scan) Equalities() (list []Equality) {
	if !s.HasOnlyEqualAlternatives() {
		if column, value := s.Probe(); value != nil {
			list = []Equality{{column, value}}
		}
		return list
	}
	for _, a := range s.Alternatives {
		list = append(list, Equality{a.Index.Columns[0], a.Equal[0][0]})
	}
	return list
}

// HasOnlyEqualAlternatives reports whether there are alternatives, and each is one equality.
func (s *Scan) HasOnlyEqualAlternatives() bool {
	return s.Alternatives != nil && !slices.ContainsFunc(s.Alternatives, func(a Access) bool {
		return len(a.Equal) != 1 || !a.IsOneSpan()
	})
}

// Filter passes the rows for which all terms are true. Without an input, it tests one empty row.
type Filter struct {
	Input Node
	Terms []*bind.Expr
}

// Join combines each row of Left with the matching rows of a relation. For the first left rows it
// runs Lookup, and for the others it uses a hash table of Right; without keys, only if Right has few
// rows. If one of the two is nil, the other serves all rows.
type Join struct {
	Kind                string // INNER, LEFT or FULL; the executor can turn LEFT into RIGHT
	Left, Lookup, Right Node
	LeftSlots           bind.Range
	RightSlots          bind.Range
	LeftKeys, RightKeys []*bind.Expr
	Terms               []*bind.Expr // the other conditions, for the rows of the hash table
}

// Lock locks the rows of its input, reads them again, and passes those that still match.
type Lock struct {
	*bind.Lock
	Input   Node
	Query   *bind.Query
	Slots   bind.Range
	Joins   *bind.Relation // the FROM clause, unless that is one table
	Recheck []*bind.Expr
	Direct  *Scan // a scan that can take the locks itself, because it reads only matching rows
}

// Group passes one row for each group, in the order of GROUP BY: its first row, and the aggregates.
type Group struct {
	Input Node
	Query *bind.Query
	// IsStreaming is set if the rows of each group are adjacent. The groups then keep their order.
	IsStreaming bool
	// Fallback, if set, has the rows of Input in any order. It takes the place of an input that is read
	// row by row through an index, if it has few rows, or once the groups have turned out to be large or many.
	Fallback *Scan
}

// Expand repeats each row for the values of set-returning functions. Input may be nil.
type Expand struct {
	Input Node
	Calls []bind.SetCall
}

// Project computes some outputs of a query.
type Project struct {
	Input   Node
	Query   *bind.Query
	Outputs []int
}

// Sort sorts the rows in some slots. It is stable.
type Sort struct {
	Input Node
	Slots bind.Range
	Keys  []bind.SortKey // each Index is a slot
	// FollowsScan is set if the Order of the leftmost scan below, if it has one, is that of Keys.
	FollowsScan bool
	// First is the table that is written first in a join, if the sort only restores its order.
	First *bind.Relation
	// Limit is set if only the first OFFSET + LIMIT rows are needed.
	Limit *Limit
}

// Extremes passes the rows that decide several calls of min and max: those of Whole if they are few, and
// otherwise those of each of Ends in turn.
type Extremes struct {
	Whole *Scan
	Ends  []Node
}

// Distinct passes the first of the rows that are equal in some slots.
type Distinct struct {
	Input Node
	Slots []int
}

// Limit applies OFFSET and LIMIT, either of which may be nil.
type Limit struct {
	Input         Node
	Count, Offset *bind.Expr
}

// SetOp is UNION, INTERSECT or EXCEPT.
type SetOp struct {
	*bind.Relation
	Inputs [2]Node
}

// Write changes the rows of its input.
type Write struct {
	*bind.Write
	Input Node
}

// Build plans a statement. hasOneSnapshot says that the store gives all reads of a statement the same
// snapshot, which PostgreSQL and etcd do not under READ COMMITTED.
func Build(st *bind.Statement, hasOneSnapshot bool) Plan {
	p := Plan{Statement: st, Subplans: make([]Node, len(st.Subqueries))}
	pl := planner{plan: &p, hasOneSnapshot: hasOneSnapshot, uses: make([]cteUse, len(st.Subqueries))}
	p.Root = pl.query(st.Query)
	for id, q := range slices.Backward(st.Subqueries) { // a query is after the elements of WITH that it reads
		pl.mayStopEarly = pl.uses[id].mayStopEarly || q.IsExistence
		n := pl.query(q, pl.uses[id].terms...) // it can append to Subplans
		p.Subplans[id] = n
		if j := pl.semiJoin(q); j != nil {
			lazymap.Set(&p.SemiJoins, q, j)
		}
	}
	return p
}

// ReadsOnly reports whether l is the statement's only source of rows, and no subquery can wait before l
// begins, as a call of pg_advisory_lock does.
func (p *Plan) ReadsOnly(l *Lock) bool {
	readsOrWaits := func(q *bind.Query) bool { return q.From != nil || q.IsVolatile() }
	if slices.ContainsFunc(p.Subqueries, readsOrWaits) {
		return false
	}
	for n := p.Root; ; {
		switch parent := n.(type) {
		case *Project:
			n = parent.Input
		case *Limit:
			n = parent.Input
		case *Filter:
			n = parent.Input
		case *Sort:
			n = parent.Input
		case *Group:
			n = parent.Input
		case *Write:
			n = parent.Input
		default:
			return n == Node(l)
		}
	}
}

// planner has the state of the planning of one query.
type planner struct {
	plan *Plan
	// hasOneSnapshot allows plans that divide one read of a table into several.
	hasOneSnapshot bool
	of             *bind.Query // the query that is being planned
	// isLimited is set for a subquery in FROM of which the enclosing query takes only the first rows.
	isLimited bool
	// first, if not nil, is the relation with which a join of two should start.
	first *bind.Relation
	// mayStopEarly is set if any enclosing query may need only the first rows, and isRepeated if the
	// query runs for each row of one.
	mayStopEarly, isRepeated bool
	uses                     []cteUse // by Query.ID
}

// cteUse says how an element of WITH is read.
type cteUse struct {
	terms        []*bind.Expr // further ones for its WHERE
	mayStopEarly bool
}

// stopsEarly reports whether the query that is being planned may need only the first rows of FROM.
func (p planner) stopsEarly() bool {
	return !p.of.IsGrouped && p.of.Order == nil && (p.mayStopEarly || p.of.Limit != nil)
}

// from plans the FROM and WHERE of a query. It reports whether the rows satisfy ORDER BY.
func (p planner) from(q *bind.Query, terms []*bind.Expr, limit *Limit) (n Node, inOrder bool) {
	n = p.relation(q.From, terms)
	scan, _ := n.(*Scan)
	first := leftmostScan(n)
	returnsScannedRows := scan != nil && !q.IsGrouped && q.SetCalls == nil
	inOrder = returnsScannedRows && scan.IsKeyOrdered(scan.Table) && isKeyOrder(q, scan)
	hasLimit := q.Limit != nil
	locksFirstRows := q.Lock != nil && p.mayStopEarly
	hasOuterLimit := q.Order != nil && (p.isLimited || locksFirstRows)
	locksJoin := scan == nil && q.Lock != nil
	acceptsAnyRow := q.IsExistence && q.Order == nil && q.Offset == nil
	switch {
	case first == nil || q.SetCalls != nil:
	case q.IsGrouped && q.GroupBy == nil && scan != nil:
		n = cmp.Or(p.extremes(q, scan), n)
	case q.IsGrouped:
		inOrder = p.readsGroupsInOrder(q, first, scan == nil)
	case q.Distinct != nil:
		if !inOrder && hasLimit && q.Order != nil {
			inOrder = p.readFirstRows(q, first, false)
		}
	case hasLimit && inOrder && scan.Index == &scan.Table.Key:
		scan.Limit = repeatable(limit)
	case (hasLimit || hasOuterLimit) && !locksJoin:
		inOrder = p.readFirstRows(q, first, inOrder)
		if other := p.swappedForOrder(q, n); other != nil {
			p.first = other
			if swapped, ok := p.from(q, terms, limit); isOrderedLookupJoin(swapped, other) {
				return swapped, ok
			}
		}
	case acceptsAnyRow && q.Lock == nil:
		first.readAnyRow()
	}
	if q.IsGrouped && !inOrder && ignoresOrder(q) && !q.IsVolatile() {
		allowAnyOrder(n, q)
	}
	needsNoSort := inOrder || (q.Order == nil && !q.IsGrouped)
	if (hasLimit || locksFirstRows) && needsNoSort {
		stopEarly(n)
	}
	return n, inOrder
}

// repeatable returns limit if it has a count, and an operator below it can evaluate it a second time. Otherwise
// it returns nil.
func repeatable(limit *Limit) *Limit {
	if limit == nil || limit.Count == nil {
		return nil
	}
	if limit.Count.IsVolatile() || (limit.Offset != nil && limit.Offset.IsVolatile()) {
		return nil
	}
	return limit
}

// query plans q, with further terms for its WHERE.
func (p planner) query(q *bind.Query, terms ...*bind.Expr) Node {
	outer := p.of
	p.isLimited = outer != nil && outer.From.Query == q && outer.Limit != nil && outer.Order == nil && !outer.IsGrouped
	if outer != nil {
		p.mayStopEarly = p.stopsEarly()
	}
	p.of, p.first, p.isRepeated = q, nil, p.isRepeated || q.Outer != nil
	limit := (*Limit)(nil)
	if q.Limit != nil || q.Offset != nil {
		limit = &Limit{Count: q.Limit, Offset: q.Offset}
	}
	terms = append(bind.Terms(nil, q.Where), terms...)
	n, inOrder := p.from(q, terms, limit)
	scan, _ := n.(*Scan)
	first := leftmostScan(n)
	if q.IsGrouped {
		g := &Group{Input: expand(p.lock(n, q, scan), q, true), Query: q, IsStreaming: inOrder}
		if inOrder && first.Order.SortsStrings && first.Index != &first.Table.Key {
			g.Fallback = p.relation(q.From, terms).(*Scan)
		}
		n = filter(g, bind.Terms(nil, q.Having))
	}
	n = expand(n, q, false)
	// Outputs are computed as late as possible: after LIMIT, and after rows are locked and read
	// again. Only those that DISTINCT and ORDER BY need are computed early.
	early := q.Distinct
	for i := 0; !inOrder && i < len(q.Order); i++ {
		early = append(slices.Clip(early), q.Order[i].Index)
	}
	if n = project(n, q, func(i int) bool {
		return slices.Contains(early, i)
	}); q.Order != nil && !inOrder {
		n = sort(n, q, first, limit)
	}
	if q.Distinct != nil {
		d := &Distinct{Input: n}
		for _, i := range q.Distinct {
			d.Slots = append(d.Slots, q.Out[i])
		}
		n = d
	}
	if !q.IsGrouped {
		n = p.lock(n, q, scan)
	}
	if q.Offset != nil { // a row that OFFSET skips has the effects of its volatile outputs
		n = project(n, q, func(i int) bool {
			return q.Outputs[i].IsVolatile() && !slices.Contains(early, i)
		})
	}
	if limit != nil {
		limit.Input, n = n, limit
	}
	return project(n, q, func(i int) bool {
		if q.Outputs[i].IsVolatile() {
			return q.Offset == nil && !slices.Contains(early, i)
		}
		return q.Lock != nil || !slices.Contains(early, i)
	})
}

// expand adds the set-returning calls that run before grouping, or else the others.
func expand(n Node, q *bind.Query, isKey bool) Node {
	deepest := -1
	for _, c := range q.SetCalls {
		deepest = max(deepest, c.Depth)
	}
	for depth := range deepest + 1 {
		calls := slices.DeleteFunc(slices.Clone(q.SetCalls), func(c bind.SetCall) bool {
			return c.Depth != depth || c.IsKey != isKey
		})
		if len(calls) > 0 {
			n = &Expand{n, calls}
		}
	}
	return n
}

// stopEarly marks the scan that feeds n as one whose last rows may not be needed.
func stopEarly(n Node) {
	switch n := n.(type) {
	case *Scan:
		n.StopsEarly = true
	case *Filter:
		stopEarly(n.Input)
	case *Project:
		stopEarly(n.Input)
	case *Join:
		stopEarly(n.Left)
	}
}

// project computes the selected outputs that are not already in their slots.
func project(input Node, q *bind.Query, selected func(int) bool) Node {
	var outputs []int
	for i, e := range q.Outputs {
		if (e.Op != bind.Slot || e.Slot != q.Out[i]) && selected(i) {
			outputs = append(outputs, i)
		}
	}
	if outputs == nil {
		return input
	}
	return &Project{input, q, outputs}
}

// lock adds the query's locks to input. scan is nil unless the FROM clause is a single table.
func (p planner) lock(input Node, q *bind.Query, scan *Scan) Node {
	if q.Lock == nil || q.Lock.Tables == nil {
		return input
	}
	l := &Lock{Lock: q.Lock, Input: input, Query: q, Slots: q.Range}
	if scan == nil {
		l.Joins = q.From
		l.Recheck = bind.Terms(nil, q.Where)
		return l
	}
	l.Recheck = scan.Filter
	if !scan.IsPlain() || scan.Order != nil {
		return l
	}
	// The scan may take the locks itself only if the query uses every row that the scan reads.
	outerQueryUsesAll := !p.mayStopEarly || (scan.IsPointLookup() && scan.IsOneSpan())
	limitKeepsAll := q.Limit == nil || (scan.Limit != nil && scan.IsOneSpan())
	if outerQueryUsesAll && limitKeepsAll {
		l.Direct = scan
	}
	return l
}

func filter(input Node, terms []*bind.Expr) Node {
	if len(terms) == 0 && input != nil {
		return input
	}
	return &Filter{input, terms}
}

// relation plans the rows of r, which may be nil, for which all terms are true.
func (p planner) relation(r *bind.Relation, terms []*bind.Expr) Node {
	switch {
	case r == nil:
		return filter(nil, terms)
	case r.Table != nil:
		s := p.scan(r, terms)
		for i := 0; i < len(terms) && s.Score() == 0; i++ {
			if a, ok := p.accessByExists(r, terms[i]); ok {
				s.Access = a
			}
		}
		return s
	case r.Join == "INNER":
		return p.innerJoins(flatten(r, nil, slices.Clip(terms)))
	case r.Join == "LEFT" && r.Left.Table != nil && r.Right.Table != nil && rejectsNulls(terms, r.Right):
		return p.innerJoins([]*bind.Relation{r.Left, r.Right}, append(bind.Terms(nil, r.On), terms...))
	case r.Join == "LEFT":
		// Terms that read only the left side can be tested before the join. The others must see the
		// NULLs of unmatched rows.
		below, above := partition(terms, func(e *bind.Expr) bool {
			return !e.Reads(r.Right.Range) && !e.IsVolatile()
		})
		return filter(p.join(r.Join, p.relation(r.Left, below), r.Left.Range, r.Right,
			bind.Terms(nil, r.On)), above)
	case r.Join == "FULL":
		return filter(p.join(r.Join, p.relation(r.Left, nil), r.Left.Range, r.Right,
			bind.Terms(nil, r.On)), terms)
	case r.Query != nil:
		return p.subquery(r, terms)
	case r.CTE != nil:
		p.pushIntoCTE(r, terms)
		p.uses[r.CTE.ID].mayStopEarly = p.uses[r.CTE.ID].mayStopEarly || p.stopsEarly()
	case r.Calls != nil:
		return filter(&Expand{Calls: r.Calls}, terms)
	case r.SetOp != nil:
		return filter(&SetOp{r, [2]Node{p.query(r.Operands[0]), p.query(r.Operands[1])}}, terms)
	case r.Write != nil:
		p.mayStopEarly = false // a write takes all its rows
		return &Write{r.Write, p.query(r.Write.Source)}
	}
	return filter(r, terms)
}
