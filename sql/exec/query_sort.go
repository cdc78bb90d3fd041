package exec

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/plan"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// buffer reads all of its input before it returns the first row.
type buffer struct {
	rowList
	input operator // nil once it is exhausted
}

func (b *buffer) next(r *Executor) bool {
	for b.input != nil && b.input.next(r) {
		b.rows = append(b.rows, r.save(r.row(b.slots)))
	}
	if r.halted {
		return false
	}
	b.input = nil
	return b.rowList.next(r)
}

// sorter sorts its input. If an index gives a part of the order, it sorts one group of rows at a time.
//
// Below a LIMIT it keeps only the best rows of a group. Whenever it has twice as many as are needed, it sorts
// them and drops the worse half. It then ignores the rows that do not precede the worst of the others.
type sorter struct {
	*plan.Sort
	input  operator    // nil once it is exhausted
	group  []types.Row // read, and not yet sorted
	sorted []types.Row
	isOut  bool // the slots hold a sorted row, and not the input's latest

	rowKeys []bind.SortKey // Keys, with positions in a row in place of slots; nil before the start
	needed  int            // the number of rows that Limit takes; 0 for all
	worst   types.Row      // the last of the needed rows at the latest sort of this group, or nil
	dropped []types.Row    // their memory is reused
}

// start evaluates the limit. It can halt the run.
func (s *sorter) start(r *Executor) {
	if s.Limit != nil {
		count, offset := r.evalLimit(s.Limit)
		if r.halted {
			return
		}
		if count > 0 && count < maxHeldRows && offset < maxHeldRows {
			s.needed = int(count + offset)
		}
	}
	s.rowKeys = slices.Clone(s.Keys)
	for i := range s.rowKeys {
		s.rowKeys[i].Index -= s.Slots.Lo
	}
}

// add adds the row in the slots to the group, unless it cannot be needed.
func (s *sorter) add(r *Executor) {
	row := r.row(s.Slots)
	if s.worst != nil && compareByKeys(row, s.worst, s.rowKeys) >= 0 {
		return
	}
	if last := len(s.dropped) - 1; last >= 0 {
		copy(s.dropped[last], row)
		s.group = append(s.group, s.dropped[last])
		s.dropped = s.dropped[:last]
	} else {
		s.group = append(s.group, r.save(row))
	}
	if s.needed > 0 && len(s.group) >= max(2*s.needed, minDroppingSort) {
		sorted := r.sortRows(s.group, s.rowKeys)
		s.group = append(s.group[:0], sorted[:s.needed]...)
		s.dropped = sorted[s.needed:]
		s.worst = s.group[s.needed-1]
	}
}

// minDroppingSort is the least number of rows that are sorted in order to drop some.
const minDroppingSort = 64

func (s *sorter) next(r *Executor) bool {
	if s.rowKeys == nil {
		if s.start(r); r.halted {
			return false
		}
	}
	for len(s.sorted) == 0 && s.input != nil {
		if s.isOut { // a join continues from the values that it has left in the slots
			copy(r.row(s.Slots), s.group[0])
			s.isOut = false
		}
		if !s.input.next(r) {
			if r.halted {
				return false
			}
			s.input = nil
			s.sortGroup(r)
			break
		}
		if order := s.orderOfInput(); order != nil && order.Presorted == nil {
			return true
		} else if order != nil && len(s.group) > 0 && !s.isInGroup(r, order) {
			s.sortGroup(r)
		}
		s.add(r)
	}
	if len(s.sorted) == 0 || !r.tick() {
		return false
	}
	copy(r.row(s.Slots), s.sorted[0])
	s.sorted, s.isOut = s.sorted[1:], true
	return true
}

// orderOfInput returns the order in which the first scan below reads, or nil. That is known only
// once it has returned a row.
func (s *sorter) orderOfInput() *plan.Order {
	for o := s.input; s.FollowsScan; {
		switch below := o.(type) {
		case *scan:
			if below.copy != nil {
				return nil
			}
			return below.Order
		case *project:
			o = below.input.operator
		case *join:
			o = below.left
		default:
			return nil
		}
	}
	return nil
}

// isInGroup reports whether the row in the slots agrees with the group in the presorted values.
func (s *sorter) isInGroup(r *Executor, order *plan.Order) bool {
	for i, slot := range order.Presorted {
		a, b := s.group[0][slot-s.Slots.Lo], r.slots[slot]
		if order.ByPrefix && i == len(order.Presorted)-1 && !a.IsNull() && !b.IsNull() {
			return schema.OrderedPrefix(a.S) == schema.OrderedPrefix(b.S)
		}
		if a.Compare(b) != 0 {
			return false
		}
	}
	return true
}

func (s *sorter) sortGroup(r *Executor) {
	s.sorted = r.sortRows(s.group, s.rowKeys)
	s.group = s.group[:0]
	s.worst = nil
}

// sortRows returns rows in the order of the keys. Equal rows keep their order. If the run is
// halted, the order is meaningless.
func (r *Executor) sortRows(rows []types.Row, keys []bind.SortKey) []types.Row {
	positions := make([]int32, len(rows))
	for i := range positions {
		positions[i] = int32(i)
	}
	slices.SortFunc(positions, func(i, j int32) int {
		if !r.spend(workOfComparing(rows[i], rows[j], keys)) {
			return 0
		}
		if order := compareByKeys(rows[i], rows[j], keys); order != 0 {
			return order
		}
		return int(i - j)
	})
	sorted := make([]types.Row, len(rows))
	for i, from := range positions {
		sorted[i] = rows[from]
	}
	return sorted
}

// workOfComparing returns what compareByKeys counts as; see Executor.spend.
func workOfComparing(x, y types.Row, keys []bind.SortKey) int {
	work := workPerComparison
	for _, k := range keys {
		work += len(x[k.Index].S) + len(y[k.Index].S)
	}
	return work
}

func compareByKeys(x, y types.Row, keys []bind.SortKey) int {
	for _, k := range keys {
		a, b := &x[k.Index], &y[k.Index]
		order, reverse := a.Compare(*b), k.Desc
		// Compare sorts NULL last. NULLS FIRST reverses that, whatever the direction.
		if a.IsNull() || b.IsNull() {
			reverse = k.NullsFirst
		}
		if order != 0 && reverse {
			return -order
		} else if order != 0 {
			return order
		}
	}
	return 0
}
