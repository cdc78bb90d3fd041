package check

import (
	"math/rand/v2"
	"slices"
	"testing"

	"conclave/engine/tooling"
)

// UsedOps keeps exactly the keys outside the unused spans, with their results and their filter.
func TestUsedOps(t *testing.T) {
	const numKeys = 8
	h := newScanHistory(numKeys + 1)
	writer := h.begin(Snapshot, 0)
	for key := range numKeys {
		h.write(writer, Write, key)
	}
	r := rand.New(rand.NewPCG(1, 0))
	for range 300 {
		partial := &tooling.PartialRead{Filter: oddValues{}}
		first, point := r.IntN(numKeys), r.IntN(numKeys)
		end := first + 1 + r.IntN(numKeys-first)
		var want []string
		for key := range numKeys {
			switch n := len(partial.Unused); {
			case r.IntN(2) == 0:
				if first <= key && key < end {
					want = append(want, h.keys[key])
				}
				if key == point {
					want = append(want, h.keys[key])
				}
			case n > 0 && partial.Unused[n-1].To == h.keys[key] && r.IntN(2) == 0:
				partial.Unused[n-1].To = h.keys[key+1]
			default:
				partial.Unused = append(partial.Unused, tooling.Span{From: h.keys[key], To: h.keys[key+1]})
			}
		}
		reader := &Txn{ID: 2, Start: writer.Commit + 1}
		h.scan(reader, first, end-1).Filter = partial
		h.read(reader, point, reader.Start).Filter = partial

		var covered, found []string
		for _, op := range UsedOps(reader.Ops) {
			if op.Filter != (oddValues{}) {
				t.Fatalf("the filter is %v", op.Filter)
			}
			for _, key := range h.keys {
				if op.Key == key || (op.Kind == Scan && op.Range.Contains(key)) {
					covered = append(covered, key)
				}
			}
			for _, item := range op.Found {
				found = append(found, item.Key)
			}
			if op.Kind == Read {
				found = append(found, op.Key)
			}
		}
		slices.Sort(covered)
		slices.Sort(found)
		if !slices.Equal(covered, want) || !slices.Equal(found, want) {
			t.Fatalf("%v without %v: covers %v and finds %v, want %v", reader.Ops, partial.Unused, covered, found, want)
		}
	}
}
