package plan

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// Order says that a scan reads its index in the order of ORDER BY, so that it can stop at LIMIT.
type Order struct {
	IsReverse bool
	// NullsLast is set if the NULLs of the first column come last in a forward walk of the index,
	// although their keys sort first.
	NullsLast bool
	// KeepsTies is set if rows with equal values come in the order of their primary key even in
	// reverse, as they do from a stable sort.
	KeepsTies bool
	// Presorted is set if the index gives only a part of the order: that of these slots. The rows that
	// agree in them have yet to be sorted (incremental sort).
	Presorted []int
	// ByPrefix is set if the last of those slots is a string, and only its schema.OrderedPrefix counts.
	ByPrefix bool
	// SortsStrings is set if the first open column is a string whose keys sort otherwise, and the
	// executor must restore its order.
	SortsStrings bool
	IsAny        bool // the query needs no order
	// MergeKeys is set if the access has several spans, as for IN. Each is read in order, and their rows
	// are merged by these keys, of which each Index is a column.
	MergeKeys []bind.SortKey
}

// sortColumn is an element of ORDER BY. column is -1 unless it is a column of the scanned table.
type sortColumn struct {
	column int
	bind.SortKey
}

func sortColumns(q *bind.Query, scan *Scan) (list []sortColumn) {
	for _, key := range q.Order {
		c := sortColumn{-1, key}
		if e := q.Outputs[key.Index]; e.Op == bind.Slot && scan.Has(e.Slot) {
			c.column = e.Slot - scan.Lo
		}
		list = append(list, c)
	}
	return list
}

// leftmostScan returns the scan whose order n keeps, or nil.
func leftmostScan(n Node) *Scan {
	switch n := n.(type) {
	case *Scan:
		return n
	case *Join:
		if n.Kind != "FULL" {
			return leftmostScan(n.Left)
		}
	}
	return nil
}

// readInOrder makes a scan return its rows in the given order, or in a part of it, if an index can do
// that and reads no more rows than the scan's own. Otherwise it returns the best access that has the
// order, or nil. It merges at most maxMerged spans. sortsStrings allows Order.SortsStrings.
func (s *Scan) readInOrder(order []sortColumn, maxMerged int, sortsStrings bool) (best *Scan) {
	if len(order) == 0 || s.Table.ByColumn {
		return nil
	}
	rank := func(c *Scan) int {
		switch {
		case c == nil:
			return -1
		case c.Order.Presorted == nil:
			return 2*c.Score() + 1
		}
		return 2 * c.Score()
	}
	for _, index := range slices.Concat([]*schema.Index{s.Index}, s.Table.AllIndexes()) {
		a := AccessThrough(index, s.Relation, s.Filter)
		a.addImpliedBounds(s.Relation, s.Filter)
		c := s.through(a)
		if c.Order = c.orderOf(order, sortsStrings); c.Order == nil || rank(c) <= rank(best) {
			continue
		}
		if a.IsOneSpan() {
			best = c
		} else if a.countSpans() <= maxMerged && !c.Order.ByPrefix {
			best, c.Order.MergeKeys = c, mergeKeys(order, s.Table)
		}
	}
	if best != nil && s.Alternatives == nil && best.isWithin(&s.Access) {
		s.Access, s.Order = best.Access, best.Order
		return nil
	}
	return best
}

// mergeKeys returns the leading elements of an order that are columns, and then the primary key.
func mergeKeys(order []sortColumn, t *schema.Table) (keys []bind.SortKey) {
	for _, c := range order {
		if c.column < 0 {
			return keys
		}
		keys = append(keys, bind.SortKey{Index: c.column, Desc: c.Desc, NullsFirst: c.NullsFirst})
	}
	return append(keys, keyOrder(&bind.Relation{Table: t})...)
}

// isWithin reports whether a uses all the conditions that other does.
func (a *Access) isWithin(other *Access) bool {
	fixed := a.Index.Columns[:len(a.Equal)]
	for _, c := range other.Index.Columns[:len(other.Equal)] {
		if !slices.Contains(fixed, c) {
			return false
		}
	}
	return len(other.Bounds) == 0 ||
		len(a.Bounds) > 0 && a.Index.Columns[len(a.Equal)] == other.Index.Columns[len(other.Equal)]
}

// orderOf returns how to read a span of the scan in an order, or nil if that is impossible.
func (s *Scan) orderOf(order []sortColumn, sortsStrings bool) *Order {
	if s.IsPointLookup() || s.Index.HasExpression() || schema.IsLegacyIndex(s.Index) {
		return nil
	}
	t, own := s.Table, len(s.Index.Columns)-len(s.Equal)
	columns, isKey := s.Index.Columns[len(s.Equal):], s.Index == &t.Key
	if !isKey {
		columns = slices.Concat(columns, t.Key.Columns)
	}
	order = slices.DeleteFunc(slices.Clone(order), func(c sortColumn) bool {
		return slices.Contains(s.Index.Columns[:len(s.Equal)], c.column)
	})
	if len(order) == 0 {
		return nil
	}
	o := &Order{IsReverse: order[0].Desc, KeepsTies: !isKey && len(order) == own}
	isComplete := own <= len(order) && len(order) <= len(columns)
	for n, c := range columns {
		col, isLastPart := &t.Columns[c], n == len(columns)-1 && (isKey || n >= own)
		isExact := sortsAsKey(col.Type, isLastPart)
		if n == 0 && own > 0 && !isExact && col.Type.IsString() && sortsStrings {
			isExact, o.SortsStrings = true, true
		}
		if n >= len(order) { // the remaining columns break ties
			isComplete = isComplete && isExact
			continue
		}
		movesNulls := !col.NotNull && order[n].NullsFirst == o.IsReverse
		isNextKey := order[n].column == c && order[n].Desc == o.IsReverse && col.Type < types.JSON
		misplacesNulls := movesNulls || !isExact && !col.NotNull // a walk moves only those of its first column
		if !isNextKey || n > 0 && misplacesNulls {
			isComplete = false
			break
		}
		o.NullsLast, o.Presorted = o.NullsLast || movesNulls, append(o.Presorted, s.Lo+c)
		if !isExact {
			o.ByPrefix, isComplete = true, false
			break
		}
	}
	switch {
	case isComplete:
		o.Presorted = nil
	case o.Presorted == nil:
		return nil
	default:
		o.KeepsTies = false
	}
	return o
}

// addImpliedBounds bounds the next column by the terms like "c > 5 OR c = 5 AND d > 7", with which
// applications page through a table.
func (a *Access) addImpliedBounds(r *bind.Relation, terms []*bind.Expr) {
	if len(a.Equal) == len(a.Index.Columns) {
		return
	}
	c := a.Index.Columns[len(a.Equal)]
	for _, term := range terms {
		for _, ops := range [...][2]parse.Op{{parse.Gt, parse.Ge}, {parse.Lt, parse.Le}} {
			if term.Op != bind.Or || r.Table.Columns[c].Type >= types.JSON {
				continue
			}
			if value := (column{r, r.Lo + c}).impliedBound(term, ops[0], ops[1]); value != nil {
				a.Bounds = append(a.Bounds, Bound{ops[1], value})
			}
		}
	}
}

// impliedBound returns a value v such that e implies "column weak v", or nil. strict is > or <, and
// weak is that with equality.
func (c column) impliedBound(e *bind.Expr, strict, weak parse.Op) *bind.Expr {
	switch e.Op {
	case bind.And, bind.Or:
		left, right := c.impliedBound(e.Args[0], strict, weak), c.impliedBound(e.Args[1], strict, weak)
		switch {
		case e.Op == bind.And && left == nil:
			return right
		case e.Op == bind.And:
			return left
		case left != nil && right != nil && left.Type.Kind == right.Type.Kind:
			return &bind.Expr{Op: bind.Extreme, Cmp: bind.Mirrored[strict], Type: left.Type,
				Args: []*bind.Expr{left, right}}
		}
	case bind.Compare:
		if values := c.equalValues(e); values != nil {
			return values[0]
		}
		if b, ok := c.bound(e); ok && (b.Op == strict || b.Op == weak) {
			return b.Value
		}
	}
	return nil
}

// extremes returns the rows that decide a query whose only aggregates are the min and max of columns,
// or nil unless indexes give them all. Several aggregates need one snapshot for their scans, which could
// otherwise find a minimum above the maximum.
func (p planner) extremes(q *bind.Query, scan *Scan) Node {
	if len(q.Aggregates) == 0 || q.Lock != nil {
		return nil
	}
	mayRepeatScan := p.hasOneSnapshot && !slices.ContainsFunc(scan.Filter, (*bind.Expr).IsVolatile)
	if len(q.Aggregates) > 1 && !mayRepeatScan {
		return nil
	}
	var rows []Node
	for _, a := range q.Aggregates {
		isExtreme := a.Name == "min" || a.Name == "max"
		if !isExtreme || a.Filter != nil {
			return nil
		}
		isOfColumn := a.Args[0].Op == bind.Slot && scan.Has(a.Args[0].Slot)
		// Equal numerics can be written differently: of 1.0 and 1.00, the last one read is the result.
		if !isOfColumn || a.Type.Kind == types.Numeric {
			return nil
		}
		own := *scan
		key := bind.SortKey{Index: a.Args[0].Slot, Desc: a.Name == "max"}
		p.preferOrder(&own, []sortColumn{{key.Index - scan.Lo, key}})
		if own.Ordered() == nil {
			return nil
		}
		var n Node = &own
		if !own.isSorted() {
			n = &Sort{Input: n, Slots: scan.Range, Keys: []bind.SortKey{key}, FollowsScan: true}
		}
		rows = append(rows, &Limit{Input: n, Count: one})
	}
	if len(rows) == 1 {
		return rows[0]
	}
	return &Extremes{Whole: scan, Ends: rows}
}

var one = &bind.Expr{Op: bind.Const, Value: types.OfInt(1)}

// keyOrder returns the sort keys of the primary key of a table.
func keyOrder(r *bind.Relation) (keys []bind.SortKey) {
	for _, c := range r.Table.Key.Columns {
		keys = append(keys, bind.SortKey{Index: r.Lo + c})
	}
	return keys
}

// sort returns the node for ORDER BY. If a scan may deliver its rows in part of that order, ties are
// broken by its primary key, as they are in any other case.
func sort(input Node, q *bind.Query, first *Scan, limit *Limit) *Sort {
	s := &Sort{Input: input, Slots: q.Range, Keys: slices.Clone(q.Order)}
	// DISTINCT and a lock can discard sorted rows.
	if q.Distinct == nil && q.Lock == nil {
		s.Limit = repeatable(limit)
	}
	for i := range s.Keys {
		s.Keys[i].Index = q.Out[s.Keys[i].Index]
	}
	if first != nil && first.Ordered() != nil {
		s.Keys, s.FollowsScan = append(s.Keys, keyOrder(first.Relation)...), true
	}
	return s
}

// isKeyOrder reports whether the order of a table's primary key satisfies ORDER BY.
func isKeyOrder(q *bind.Query, scan *Scan) bool {
	key := scan.Table.Key.Columns
	for n, o := range q.Order {
		if e := q.Outputs[o.Index]; n < len(key) && (o.Desc || e.Op != bind.Slot ||
			e.Slot != scan.Lo+key[n]) {
			return false
		}
	}
	return true
}

// Ordered returns the scan itself or a candidate that has an Order, or nil.
func (s *Scan) Ordered() *Scan {
	if s.Order != nil {
		return s
	}
	if i := slices.IndexFunc(s.Candidates, func(c *Scan) bool { return c.Order != nil }); i >= 0 {
		return s.Candidates[i]
	}
	return nil
}

// isSorted reports whether the scan is certain to return its rows in all of its Order.
func (s *Scan) isSorted() bool {
	return s.Order != nil && s.Order.Presorted == nil && s.Candidates == nil && !s.IsRepeated
}

// preferOrder is readInOrder, and adds an access that may read more rows to the candidates.
func (p planner) preferOrder(s *Scan, order []sortColumn) {
	maxMerged := 16
	if !p.hasOneSnapshot {
		maxMerged = 0
	} else if p.of.Lock != nil { // a queue's finished rows pile up, so a walk would pass many
		maxMerged = maxSpans
	}
	if ordered := s.readInOrder(order, maxMerged, p.hasOneSnapshot); ordered != nil && !s.IsPointLookup() {
		s.Candidates = append(slices.Clip(s.Candidates), ordered)
	}
}

// readFirstRows prepares the first scan of a query with LIMIT to stop early. inKeyOrder says that
// the order of the primary key satisfies the query. It reports whether no sort is needed now.
func (p planner) readFirstRows(q *bind.Query, s *Scan, inKeyOrder bool) (isSorted bool) {
	switch {
	case q.Order == nil && s.canReadInAnyOrder() && isInFrom(q.From, s.Relation):
		unsorted := s.through(s.Access)
		unsorted.Order = &Order{IsAny: true}
		s.Candidates = append(s.Candidates, unsorted)
	case q.Order == nil && q.Lock != nil && !s.IsOneSpan(): // a queue without an order
		p.preferOrder(s, []sortColumn{{column: s.Table.Key.Columns[0]}})
	default:
		p.preferOrder(s, sortColumns(q, s))
	}
	ordered := s.Ordered()
	return s.isSorted() || inKeyOrder && (ordered == nil || ordered.Order.Presorted == nil)
}

// readsGroupsInOrder makes the first scan of a query with LIMIT read in the order of ORDER BY, if that
// is the one column of GROUP BY. It reports whether it did.
func (p planner) readsGroupsInOrder(q *bind.Query, s *Scan, hasJoin bool) bool {
	if q.Limit == nil || len(q.GroupBy) != 1 || len(q.Order) != 1 || q.Lock != nil || s.Order != nil {
		return false
	}
	own, order := *s, sortColumns(q, s)
	if order[0].column < 0 || !(column{s.Relation, s.Lo + order[0].column}).is(q.GroupBy[0]) {
		return false
	}
	mayRestart := p.hasOneSnapshot && !hasJoin && !q.IsVolatile() // see Group.Fallback
	if own.readInOrder(order, 0, mayRestart); !own.isSorted() {
		return false
	}
	*s = own
	return true
}

// isInFrom reports whether from has a table outside its subqueries, whose order may matter.
func isInFrom(from, table *bind.Relation) bool {
	return from == table || from.Join != "" && (isInFrom(from.Left, table) || isInFrom(from.Right, table))
}

// canReadInAnyOrder reports whether the scan's first rows come sooner if it need not sort its index's
// entries by the primary key.
func (s *Scan) canReadInAnyOrder() bool {
	usesOneSecondaryIndex := s.Index != &s.Table.Key && s.Alternatives == nil
	if !usesOneSecondaryIndex || s.Order != nil || s.Table.ByColumn {
		return false
	}
	return s.IsOneSpan() && !s.IsPointLookup()
}

// readAnyRow prepares the first scan of an EXISTS to stop early.
func (s *Scan) readAnyRow() {
	for _, c := range append(slices.Clip(s.Candidates), s) {
		if c.canReadInAnyOrder() {
			c.Order = &Order{IsAny: true}
		}
	}
}
