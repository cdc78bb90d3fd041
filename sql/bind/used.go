package bind

import (
	"slices"

	"conclave/sql/types"
)

// usedSlots is the set of the slots that a statement's expressions read, among the first 256.
type usedSlots [4]uint64

func (s *Statement) markUsed(slot int) {
	if i := slot / 64; i < len(s.used) {
		s.used[i] |= 1 << (slot % 64)
	}
}

// Unused returns the slots of r that no expression reads, as bits counted from r.Lo. It may miss some.
func (s *Statement) Unused(r Range) (mask uint64) {
	for slot := r.Lo; slot < min(r.Hi, r.Lo+64, 64*len(s.used)); slot++ {
		if s.used[slot/64]&(1<<(slot%64)) == 0 {
			mask |= 1 << (slot - r.Lo)
		}
	}
	return mask
}

// dropUnusedOutputs replaces by NULL the columns of the subqueries in FROM that nothing reads, and that
// PostgreSQL therefore does not compute.
func (b *binder) dropUnusedOutputs() {
	for _, q := range b.derived {
		for i, e := range q.Outputs {
			isSorted := slices.ContainsFunc(q.Order, func(k SortKey) bool { return k.Index == i })
			if e.Op != Slot && q.Distinct == nil && !isSorted && !q.isVolatile &&
				b.Unused(Range{q.Out[i], q.Out[i] + 1}) != 0 {
				q.Outputs[i] = b.constant(types.Value{}, e.Type, e.Source)
			}
		}
	}
}
