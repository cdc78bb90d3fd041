package exec

import "conclave/sql/types"

// hashTable maps keys to values. Two keys are the same if their values are not distinct.
type hashTable[V any] struct {
	byInt   map[int64]V // for a key that is one integer
	byValue map[types.Value]V
}

func newHashTable[V any](integers int) hashTable[V] {
	return hashTable[V]{make(map[int64]V, integers), map[types.Value]V{}}
}

// canonical returns a value that is the same for two values exactly if appendHash is.
func canonical(v types.Value) (_ types.Value, isInt bool) {
	v = v.Canonical()
	if v.IsNull() {
		return types.Value{}, false
	}
	return types.Value{Type: types.Int, N: v.N, S: v.S}, v.S == "" // the kind must not tell two values apart
}

// get returns the value of a key, or zero.
func (h *hashTable[V]) get(r *Executor, key []types.Value) V {
	if len(key) != 1 {
		return h.byValue[types.Value{S: string(r.hashKey(key))}]
	}
	v, isInt := canonical(key[0])
	if isInt {
		return h.byInt[v.N]
	}
	return h.byValue[v]
}

func (h *hashTable[V]) set(r *Executor, key []types.Value, value V) {
	if len(key) != 1 {
		h.byValue[types.Value{S: string(r.hashKey(key))}] = value
	} else if v, isInt := canonical(key[0]); isInt {
		h.byInt[v.N] = value
	} else {
		h.byValue[v] = value
	}
}

// rowBuckets groups rows by one column. The rows with one value are adjacent, and in their original
// order.
type rowBuckets struct {
	rows   []types.Row
	starts []int32          // of each group of rows with one value, and the end of the last
	groups hashTable[int32] // the number of each group, counted from 1
}

func newRowBuckets(r *Executor, rows []types.Row, column int) rowBuckets {
	b := rowBuckets{groups: newHashTable[int32](0)}
	if len(rows) > 0 && rows[0][column].Type == types.Int {
		b.groups = newHashTable[int32](len(rows))
	}
	groups, counts := make([]int32, len(rows)), make([]int32, 0, len(rows))
	for i, row := range rows {
		key := row[column : column+1]
		groups[i] = b.groups.get(r, key) - 1
		if groups[i] < 0 {
			groups[i], counts = int32(len(counts)), append(counts, 0)
			b.groups.set(r, key, groups[i]+1)
		}
		counts[groups[i]]++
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

// find returns the rows whose value is not distinct from v.
func (b *rowBuckets) find(r *Executor, v types.Value) []types.Row {
	if n := b.groups.get(r, []types.Value{v}); n > 0 {
		return b.rows[b.starts[n-1]:b.starts[n]]
	}
	return nil
}

// meanSize returns the size of the group of a random row, on average.
func (b *rowBuckets) meanSize() (size int) {
	for i, end := range b.starts[1:] {
		size += int(end-b.starts[i]) * int(end-b.starts[i])
	}
	return size / max(len(b.rows), 1)
}
