package exec

import "conclave/internal/sql/types"

// rowBuckets is a hash table of rows by one column. The rows with one value are adjacent, and in
// their original order.
type rowBuckets struct {
	rows   []types.Row
	starts []int32 // of each group of rows with one value, and the end of the last
	// The groups by their value: that of an integer, or the canonical form of any other.
	byInt   map[int64]int32
	byValue map[types.Value]int32
}

func newRowBuckets(rows []types.Row, column int) rowBuckets {
	b := rowBuckets{byInt: map[int64]int32{}, byValue: map[types.Value]int32{}}
	if len(rows) > 0 && isIntKey(bucketKey(rows[0][column])) {
		b.byInt = make(map[int64]int32, len(rows))
	}
	groups, counts := make([]int32, len(rows)), make([]int32, 0, len(rows))
	for i, row := range rows {
		key := bucketKey(row[column])
		group, exists := b.groupOf(key)
		if !exists {
			group, counts = int32(len(counts)), append(counts, 0)
			if isIntKey(key) {
				b.byInt[key.N] = group
			} else {
				b.byValue[key] = group
			}
		}
		groups[i] = group
		counts[group]++
	}
	b.starts = make([]int32, len(counts)+1)
	for group, n := range counts {
		b.starts[group+1] = b.starts[group] + n
	}
	b.rows = make([]types.Row, len(rows))
	for i, row := range rows {
		group := groups[i]
		b.rows[b.starts[group+1]-counts[group]] = row
		counts[group]--
	}
	return b
}

// bucketKey returns a value that is the same for two values exactly if appendHash is.
func bucketKey(v types.Value) types.Value {
	v = v.Canonical()
	return types.Value{Type: min(v.Type, 1), N: v.N, S: v.S}
}

func isIntKey(key types.Value) bool { return !key.IsNull() && key.S == "" }

func (b *rowBuckets) groupOf(key types.Value) (group int32, exists bool) {
	if isIntKey(key) {
		group, exists = b.byInt[key.N]
	} else {
		group, exists = b.byValue[key]
	}
	return group, exists
}

// find returns the rows whose value is not distinct from v.
func (b *rowBuckets) find(v types.Value) []types.Row {
	if group, exists := b.groupOf(bucketKey(v)); exists {
		return b.rows[b.starts[group]:b.starts[group+1]]
	}
	return nil
}
