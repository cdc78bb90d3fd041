package check

import (
	"math/rand/v2"
	"slices"
	"testing"

	"conclave/engine/tooling"
)

// rowsAt returns the rows of a snapshot, with the version of the first key that it has.
func rowsAt(c *Checker, snapshot uint64, budget int64) *pastRows {
	c.buildIndex()
	version := chainPosition{0, int32(newestAt(c.chain(0), snapshot))}
	return c.rowsWith(&evaluatedRead{snapshot: snapshot}, version, &evaluationWork{rowsLeft: budget})
}

// valuesChecker is checkerFor, but keeps the values although no read has a filter.
func valuesChecker(h *History) *Checker {
	c := checkerFor(h)
	for _, v := range h.Installs {
		c.keepValue(v.Key, v.TS, v.Value)
	}
	return c
}

func TestPastRowsHaveTheSnapshot(t *testing.T) {
	const numKeys, numTxns = 37, 60
	for seed := range uint64(20) {
		r := rand.New(rand.NewPCG(seed, 0))
		h := newScanHistory(numKeys)
		for range numTxns {
			h.write(h.begin(Snapshot, 0), []Kind{Write, Delete}[r.IntN(2)], r.IntN(numKeys))
		}
		c := valuesChecker(&h.History)
		for range 50 {
			snapshot, limit := 1+r.Uint64N(2*numTxns), r.IntN(4)
			first := r.IntN(numKeys)
			keys := h.keys[first : first+1+r.IntN(numKeys-first)]
			var want []tooling.Pair
			isReverse, ordered := r.IntN(2) == 0, slices.Clone(keys)
			if isReverse {
				slices.Reverse(ordered)
			}
			for _, key := range ordered {
				item, exists := h.visibleAt(new(Txn), key, snapshot)
				if exists && !item.None && (limit == 0 || len(want) < limit) {
					want = append(want, tooling.Pair{Key: key, Value: item.Value})
				}
			}
			span := tooling.Span{From: keys[0], To: keys[len(keys)-1] + "\x00"}
			got, isKnown := rowsAt(c, snapshot, maxEvaluationRows).Read(span, limit, isReverse)
			if !isKnown || !slices.Equal(got, want) {
				t.Fatalf("seed %d: %v at %d has %v, want %v", seed, span, snapshot, got, want)
			}
		}
	}
}

// In a queue, the keys of the finished jobs and of the future ones cost nearly nothing.
func TestPastRowsSkipKeysWithoutValues(t *testing.T) {
	const numJobs = 5000
	h := newScanHistory(numJobs)
	for job := range numJobs {
		h.write(h.begin(Snapshot, 0), Write, job)
		h.write(h.begin(Snapshot, 0), Delete, job)
	}
	c := valuesChecker(&h.History)
	snapshot := h.Txns[numJobs].Commit
	all := tooling.Span{From: "k", To: "l"}
	for _, isReverse := range []bool{false, true} {
		pairs, isKnown := rowsAt(c, snapshot, 50).Read(all, 0, isReverse)
		if !isKnown || len(pairs) != 1 {
			t.Errorf("with a budget of 50 rows: %v, known: %v", pairs, isKnown)
		}
	}
	if _, isKnown := rowsAt(c, snapshot, 1).Read(all, 0, false); isKnown {
		t.Error("a read has exceeded its budget")
	}
}
