package tooling

// PartialRead is the engine.RowFilter of reads whose statement may stop before it has used all
// their keys, as at a LIMIT. The statement sets Unused when it stops, which is after the history
// has recorded the reads. Only CHECK and SAVE HISTORY look at Unused: locks and validation cover
// the whole reads.
type PartialRead struct {
	// Filter is the engine.RowFilter of the keys that are used. It may be nil.
	Filter interface {
		Matters(key string, read, other *string) bool
	}
	// Unused is sorted. Its spans are not empty, and do not overlap.
	Unused []Span
}

// Span is the keys in [From, To).
type Span struct{ From, To string }

// Matters implements engine.RowFilter for the keys that are used.
func (p *PartialRead) Matters(key string, read, other *string) bool {
	return p.Filter == nil || p.Filter.Matters(key, read, other)
}

// IndexFilter is a further method that an engine.RowFilter has if its read may go through a
// secondary index. CHECK then judges an entry by the versions of its row.
type IndexFilter interface {
	// RowOf returns the key that holds the whole row to which an index entry points. It returns false
	// for any other key.
	RowOf(entry string) (rowKey string, isEntry bool)
}

// SizedFilter is a further method that an engine.RowFilter has if it keeps memory alive. The
// history holds the filter, and charges that memory to its budget.
type SizedFilter interface {
	// Allocations returns the memory of the statement's parameters and of its plan. Either may be nil.
	Allocations() (parameters, plan *Allocation)
}

// Allocation is memory that the filters of many reads can share.
type Allocation struct {
	Bytes int
	// ChargedUntil belongs to the history. It does not charge Bytes again before it has spent that
	// much in all.
	ChargedUntil int64
}

// Allocations implements SizedFilter.
func (p *PartialRead) Allocations() (parameters, plan *Allocation) {
	if sized, isSized := p.Filter.(SizedFilter); isSized {
		return sized.Allocations()
	}
	return nil, nil
}
