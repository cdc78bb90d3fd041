package check

import (
	"slices"
	"sort"
	"strings"

	"conclave/engine/tooling"
)

// WriteSet has the uncommitted writes that a read of their own transaction sees.
type WriteSet struct {
	// writes is sorted by key, and then by position.
	writes []positionedWrite
	// end is the position of the read. The writes from there on are not in the set.
	end int
}

// positionedWrite is a write with its index in a list of operations.
type positionedWrite struct {
	key, value string
	isDelete   bool
	position   int
}

// NewWriteSet returns the writes of some operations.
func NewWriteSet(ops []Op) WriteSet {
	var writes []positionedWrite
	for i := range ops {
		if o := &ops[i]; o.Kind == Write || o.Kind == Delete {
			writes = append(writes, positionedWrite{o.Key, o.Value, o.Kind == Delete, i})
		}
	}
	slices.SortStableFunc(writes, func(a, b positionedWrite) int {
		return strings.Compare(a.key, b.key)
	})
	return WriteSet{writes, len(ops)}
}

// Before returns the writes that precede the operation with an index.
func (s WriteSet) Before(position int) WriteSet { return WriteSet{s.writes, position} }

// value returns the last write of a key, which is nil for a deletion.
func (s WriteSet) value(key string) (value *string, isWritten bool) {
	i := sort.Search(len(s.writes), func(i int) bool {
		w := &s.writes[i]
		return w.key > key || (w.key == key && w.position >= s.end)
	})
	switch {
	case i == 0 || s.writes[i-1].key != key:
		return nil, false
	case s.writes[i-1].isDelete:
		return nil, true
	}
	return &s.writes[i-1].value, true
}

// firstKey returns the first key in [from, to) that the set may have, or else to.
func (s WriteSet) firstKey(from, to string) string {
	i := sort.Search(len(s.writes), func(i int) bool { return s.writes[i].key >= from })
	if i == len(s.writes) {
		return to
	}
	return min(s.writes[i].key, to)
}

// keyBefore returns the last written key below to, or else "".
func (s WriteSet) keyBefore(to string) string {
	i := sort.Search(len(s.writes), func(i int) bool { return s.writes[i].key >= to })
	if i == 0 {
		return ""
	}
	return s.writes[i-1].key
}

// AfterUndoneWrites returns the filter of a read that has seen writes which ROLLBACK TO removes
// from the history. Its Evaluator still sees them.
func AfterUndoneWrites(filter Filter, undone WriteSet) Filter {
	evaluator := tooling.EvaluatorOf(filter)
	if evaluator == nil {
		return filter
	}
	if partial, isPartial := filter.(*tooling.PartialRead); isPartial {
		inner := AfterUndoneWrites(partial.Filter, undone)
		return &tooling.PartialRead{Filter: inner, Unused: partial.Unused}
	}
	return &undoneFilter{filter, undoneEvaluator{evaluator, undone}}
}

type undoneFilter struct {
	Filter
	evaluator undoneEvaluator
}

// Evaluator implements tooling.EvaluatingFilter.
func (f *undoneFilter) Evaluator() tooling.Evaluator { return &f.evaluator }

// RowOf implements tooling.IndexFilter.
func (f *undoneFilter) RowOf(entry string) (rowKey string, isEntry bool) {
	if index, hasIndex := f.Filter.(tooling.IndexFilter); hasIndex {
		return index.RowOf(entry)
	}
	return "", false
}

type undoneEvaluator struct {
	tooling.Evaluator
	undone WriteSet
}

// Evaluate implements tooling.Evaluator.
func (e *undoneEvaluator) Evaluate(
	key string, read, other *string, rows tooling.Rows,
) (effect tooling.Effect, isForAllVersions bool) {
	extended := *rows.(*pastRows)
	extended.ownWrites = append(slices.Clip(extended.ownWrites), e.undone)
	return e.Evaluator.Evaluate(key, read, other, &extended)
}
