package exec

import (
	"conclave/sql/internal/lazymap"
	"conclave/sql/types"
)

// hashTable maps keys to values. Two keys are the same if their values are not distinct. The zero value is
// an empty table.
type hashTable[V any] struct {
	// Most keys are one value that has only a number or only a string.
	byNumber   map[int64]V
	byString   map[string]V
	byEncoding map[string]V
	// expectedSize is an estimate of the number of keys, or 0.
	expectedSize int
}

// onlyValue returns the canonical form of a key's value. It returns NULL unless there is exactly one value.
func onlyValue(key []types.Value) types.Value {
	switch {
	case len(key) != 1:
		return null
	case key[0].Type == types.Int || key[0].Type == types.Text:
		return key[0]
	}
	return key[0].Canonical()
}

// get returns the value of a key, or zero.
func (h *hashTable[V]) get(r *Executor, key []types.Value) V {
	v := onlyValue(key)
	switch {
	case !v.IsNull() && v.S == "":
		return h.byNumber[v.N]
	case !v.IsNull() && v.N == 0:
		return h.byString[v.S]
	}
	return h.byEncoding[string(r.hashKey(key))]
}

func (h *hashTable[V]) set(r *Executor, key []types.Value, value V) {
	v := onlyValue(key)
	switch {
	case !v.IsNull() && v.S == "":
		if h.byNumber == nil {
			h.byNumber = make(map[int64]V, h.expectedSize)
		}
		h.byNumber[v.N] = value
	case !v.IsNull() && v.N == 0:
		lazymap.Set(&h.byString, v.S, value)
	default:
		lazymap.Set(&h.byEncoding, string(r.hashKey(key)), value)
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
	var b rowBuckets
	b.groups.expectedSize = len(rows)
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
