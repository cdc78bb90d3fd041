package plan

import (
	"math"
	"slices"

	"conclave/sql/bind"
	"conclave/sql/parse"
)

// Join planning. A term is one operand of the top-level ANDs of a condition. Each relation fills a
// Range of slots, which are positions in the statement's array of values; its Outer has the slots
// of other relations that it reads, as with LATERAL.

// flatten appends the operands of nested inner joins to list, and their conditions to terms.
func flatten(r *bind.Relation, list []*bind.Relation, terms []*bind.Expr) ([]*bind.Relation,
	[]*bind.Expr) {
	if r.Join != "INNER" {
		return append(list, r), terms
	}
	list, terms = flatten(r.Left, list, terms)
	list, terms = flatten(r.Right, list, terms)
	return list, bind.Terms(terms, r.On)
}

func partition(terms []*bind.Expr, test func(*bind.Expr) bool) (yes, no []*bind.Expr) {
	for _, e := range terms {
		if test(e) {
			yes = append(yes, e)
		} else {
			no = append(no, e)
		}
	}
	return yes, no
}

// innerJoins plans an inner join. The rows of two relations come in the order of the one written
// first, even if the other is read first.
func (p planner) innerJoins(list []*bind.Relation, terms []*bind.Expr) Node {
	if len(list) != 2 || list[1] != p.first && !p.shouldSwap(list[0], list[1], terms) {
		return p.joinAll(list, terms)
	}
	a, b := list[0], list[1]
	n := p.joinAll([]*bind.Relation{b, a}, terms)
	if b == p.first || ignoresOrder(p.of) {
		return n
	}
	slots := bind.Range{Lo: min(a.Lo, b.Lo), Hi: max(a.Hi, b.Hi)}
	return &Sort{Input: n, Slots: slots, Keys: keyOrder(a), First: a}
}

// shouldSwap reports whether to read b first and look up the matches in a, in place of reading all of a.
func (p planner) shouldSwap(a, b *bind.Relation, terms []*bind.Expr) bool {
	if a.Table == nil {
		return false
	}
	dependsOnA := slices.ContainsFunc(b.Outer, a.Has)
	isVolatile := slices.ContainsFunc(terms, (*bind.Expr).IsVolatile) || (b.Query != nil && b.Query.IsVolatile())
	if dependsOnA || isVolatile {
		return false
	}
	onB, ownA := partition(terms, func(e *bind.Expr) bool { return e.Reads(b.Range) })
	_, ownB := partition(onB, func(e *bind.Expr) bool { return e.Reads(a.Range) })
	alone := p.scan(a, ownA)
	switch {
	case p.scan(a, terms).Score() <= alone.Score():
		return false
	case b.Table == nil:
		return alone.Score() == 0
	case p.scan(b, ownB).IsPointLookup():
		return !alone.IsPointLookup()
	}
	// Without an equality, a join that cannot look up b would test all pairs, and one whose lookup is
	// open at one end half of them.
	j := p.join("INNER", nil, a.Range, b, onB).(*Join)
	if j.LeftKeys == nil {
		lookup, _ := j.Lookup.(*Scan)
		if lookup == nil || (lookup.isOpenEnded() && !p.scan(a, terms).isOpenEnded()) {
			return true
		}
	}
	readsAllOfA := alone.Score() == 0
	indexNarrowsB := p.scan(b, ownB).Score() > 0
	// A swapped join must be read to its end, to restore the order. With a LIMIT that can cost more.
	q := p.of
	needsOnlyFirstRows := (q.Limit != nil && !q.IsGrouped) || q.IsExistence
	if needsOnlyFirstRows {
		return readsAllOfA && indexNarrowsB && q.Order != nil
	}
	filtersOnlyB := len(ownB) > 0 && len(ownA) == 0
	return readsAllOfA && (indexNarrowsB || filtersOnlyB)
}

// isOpenEnded reports whether all that narrows the scan is one bound.
func (s *Scan) isOpenEnded() bool { return len(s.Equal) == 0 && len(s.Bounds) == 1 }

// swappedForOrder returns the second of two joined tables, if ORDER BY starts with a column of it and
// no index narrows the first.
func (p planner) swappedForOrder(q *bind.Query, n Node) *bind.Relation {
	j, _ := n.(*Join)
	if j == nil || p.first != nil || q.Order == nil || q.From.Join != "INNER" {
		return nil
	}
	left, _ := j.Left.(*Scan)
	right, e := q.From.Right, q.Outputs[q.Order[0].Index]
	if left == nil || left.Score() > 0 || right.Table == nil || e.Op != bind.Slot || !right.Has(e.Slot) {
		return nil
	}
	return right
}

// isOrderedLookupJoin reports whether n reads a table in the order of an index, and looks up the matches.
func isOrderedLookupJoin(n Node, table *bind.Relation) bool {
	first := leftmostScan(n)
	return first != nil && first.Relation == table && first.Order != nil && n.(*Join).Lookup != nil
}

// joinAll joins two relations in the given order. Of more, it starts with one that a term filters, and
// prefers to go on with one that adds no rows. Above all, it prefers a relation that an equality connects
// to those joined so far, and then one that any term connects. Each term is tested as soon as all its
// relations are joined.
func (p planner) joinAll(rest []*bind.Relation, terms []*bind.Expr) (n Node) {
	var joined bind.Range // it covers all relations so far, and perhaps others between them
	mayReorder := len(rest) > 2
	for len(rest) > 0 {
		next, best := 0, 0
		for i, r := range rest {
			later := slices.Delete(slices.Clone(rest), i, i+1)
			if dependsOn(r, later) || n != nil && !isConnected(r, later, joined, terms) {
				continue
			}
			rank := 1
			if mayReorder {
				rank += selectivity(r, later, terms)
			}
			if isConnected(r, later, joined, equalitiesOf(r, terms)) {
				rank += maxSelectivity + 1
			}
			if rank > best {
				next, best = i, rank
			}
		}
		r := rest[next]
		rest = slices.Delete(rest, next, next+1)
		var ready []*bind.Expr
		ready, terms = partition(terms, func(e *bind.Expr) bool {
			return len(rest) == 0 || !readsAny(e, rest) && !e.IsVolatile()
		})
		if n == nil {
			n, joined = p.relation(r, ready), r.Range
		} else {
			n = p.join("INNER", n, joined, r, ready)
			joined = bind.Range{Lo: min(joined.Lo, r.Lo), Hi: max(joined.Hi, r.Hi)}
		}
	}
	return n
}

// equalitiesOf returns the equalities of which exactly one side reads r.
func equalitiesOf(r *bind.Relation, terms []*bind.Expr) []*bind.Expr {
	list, _ := partition(terms, func(e *bind.Expr) bool {
		isEquality := e.Op == bind.Compare && e.Cmp == parse.Eq
		return isEquality && e.Args[0].Reads(r.Range) != e.Args[1].Reads(r.Range)
	})
	return list
}

const maxSelectivity = 2

// selectivity ranks r as the next relation of a join: 2 if the terms give at most one row of it, 1 if
// one compares a column of it with a constant, and otherwise 0.
func selectivity(r *bind.Relation, later []*bind.Relation, terms []*bind.Expr) int {
	ready, _ := partition(terms, func(e *bind.Expr) bool {
		return e.Reads(r.Range) &&
			!readsAny(e, later)
	})
	if r.Table != nil {
		if a := chooseAccess(r, ready); a.IsPointLookup() {
			return maxSelectivity
		}
	}
	if slices.ContainsFunc(ready, func(e *bind.Expr) bool { return !readsOtherRow(e, r) }) {
		return 1
	}
	return 0
}

// dependsOn reports whether r reads one of some relations, as with LATERAL.
func dependsOn(r *bind.Relation, others []*bind.Relation) bool {
	return slices.ContainsFunc(others, func(o *bind.Relation) bool { return slices.ContainsFunc(r.Outer, o.Has) })
}

func readsAny(e *bind.Expr, list []*bind.Relation) bool {
	return slices.ContainsFunc(list, func(r *bind.Relation) bool { return e.Reads(r.Range) })
}

// isConnected reports whether a term relates r to the joined relations, and to no later one.
func isConnected(r *bind.Relation, later []*bind.Relation, joined bind.Range,
	terms []*bind.Expr) bool {

	return slices.ContainsFunc(terms, func(e *bind.Expr) bool {
		return e.Reads(r.Range) && readsBeside(e, joined, r.Range) && !readsAny(e, later)
	})
}

// readsOtherRow reports whether e reads a row of any relation but r.
func readsOtherRow(e *bind.Expr, r *bind.Relation) bool {
	return readsBeside(e, bind.Range{Hi: math.MaxInt}, r.Range)
}

// readsBeside reports whether e reads a slot of within that is not in except.
func readsBeside(e *bind.Expr, within, except bind.Range) bool {
	return e.Reads(bind.Range{Lo: within.Lo, Hi: min(within.Hi, except.Lo)}) ||
		e.Reads(bind.Range{Lo: max(within.Lo, except.Hi), Hi: within.Hi})
}

// join plans the join of left, which fills slots, with r.
func (p planner) join(kind string, left Node, slots bind.Range, r *bind.Relation, terms []*bind.Expr) Node {
	j := &Join{Kind: kind, Left: left, LeftSlots: slots, RightSlots: r.Range}
	if slices.ContainsFunc(r.Outer, slots.Has) { // LATERAL
		j.Lookup = p.relation(r, terms)
		return j
	}
	readsLeft := func(e *bind.Expr) bool { return readsBeside(e, slots, r.Range) || e.IsVolatile() }
	// Terms on r alone filter it before the join. A FULL join must keep all its rows.
	across, own := partition(terms, func(e *bind.Expr) bool {
		return kind == "FULL" || readsLeft(e)
	})
	for _, e := range across {
		if e.Op == bind.Compare && e.Cmp == parse.Eq {
			a, b := e.Args[0], e.Args[1]
			if a.Reads(r.Range) {
				a, b = b, a
			}
			if !a.Reads(r.Range) && !a.IsVolatile() && !readsLeft(b) {
				j.LeftKeys, j.RightKeys = append(j.LeftKeys, a), append(j.RightKeys, b)
				continue
			}
		}
		j.Terms = append(j.Terms, e)
	}
	j.Right = p.relation(r, own)
	// Use lookups if the left row narrows an index further.
	if whole, is := j.Right.(*Scan); is && r.Table != nil && kind != "FULL" {
		if lookup := p.relation(r, terms).(*Scan); lookup.Score() > whole.Score() {
			j.Lookup = lookup
			whole.StopsEarly = j.LeftKeys != nil // the lookups may turn out to be cheaper
		}
	}
	return j
}
