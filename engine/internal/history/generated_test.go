package history

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// randomRead returns a GET or a SCAN, its reply, and what the history must have of them. The sizes
// are on both sides of those from which results are shared, or kept by reference.
func randomRead(random *rand.Rand) (op txn.Op, reply txn.Reply, want check.Op) {
	value := strings.Repeat("v", minRefValueBytes-random.IntN(2))
	from := check.Version{Txn: 1, TS: 2}
	if random.IntN(2) == 0 {
		filter := numberedFilter(random.IntN(100))
		op.Filter, want.Filter = filter, filter
	}
	if random.IntN(3) == 0 {
		op.Kind, want.Kind = view.OpGet, check.Read
		reply.Version = base.Version{Txn: 1, TS: 2, Value: base.Value{Data: value}}
		want.Value, want.From = value, from
		return op, reply, want
	}
	op.Kind, want.Kind = view.OpScan, check.Scan
	op.Key, op.To = "a", "z"
	want.Range = &check.Range{Lo: "a", Hi: "z"}
	want.Found = []check.Item{}
	sizes := []int{0, 1, 2, minRefItems, minSharedItems, minSharedItems + 1}
	n := sizes[random.IntN(len(sizes))]
	op.Limit = []int{0, n, n + 1}[random.IntN(3)]
	for i := range n {
		key := fmt.Sprintf("k%02d", i)
		reply.Pairs = append(reply.Pairs, msg.Pair{Key: key, Value: value, Txn: 1, TS: 2})
		want.Found = append(want.Found, check.Item{Key: key, Value: value, Version: from})
		if i+1 == op.Limit {
			want.Range.Hi = key + "\x00"
		}
	}
	return op, reply, want
}

// The history returns the operations as they ran, whether it has packed them or not. Packing does
// not change the transactions that a caller already has.
func TestPackingChangesNoOperation(t *testing.T) {
	for _, r := range []*recorder{{}, {budget: &budget{max: 1 << 30}}} {
		random := rand.New(rand.NewPCG(1, 2))
		want := map[uint64][]check.Op{}
		var retained []check.Txn
		for id := uint64(1); id < 5*chunkSize; id++ {
			var running txn.Txn
			running.ID = base.TxnID(id)
			log := r.begin(&running)
			for range 1 + random.IntN(4) {
				op, reply, recorded := randomRead(random)
				log.RecordOp(&op, &reply, 0)
				want[id] = append(want[id], recorded)
			}
			r.end(&log, check.Committed, 6)
			if id == chunkSize+chunkSize/2 {
				r.each(func(got *check.Txn) { retained = append(retained, *got) }, nil)
			}
		}
		compare := func(got *check.Txn) {
			if !reflect.DeepEqual(got.Ops, want[got.ID]) {
				t.Fatalf("budget %v, T%d:\n got %+v\nwant %+v", r.budget, got.ID, got.Ops, want[got.ID])
			}
		}
		r.each(compare, make([]check.Op, 0, 4))
		r.each(compare, nil)
		for i := range retained {
			compare(&retained[i])
		}
	}
}

// A history does not copy a large result, but counts it, and a shared list only once.
func TestLargeResultsAreKeptByReference(t *testing.T) {
	long := strings.Repeat("v", minRefValueBytes)
	for _, test := range []struct {
		op        check.Op
		wantBytes int64
	}{
		{check.Op{Value: long[1:]}, 0},
		{check.Op{Value: long}, minRefValueBytes},
		{check.Op{Found: make([]check.Item, minRefItems-1)}, 0},
		{check.Op{Found: make([]check.Item, minRefItems)}, minRefItems * itemBytes},
		{check.Op{Found: []check.Item{{Value: long}}}, itemBytes},
	} {
		c := &chunk{live: []check.Txn{{Ops: []check.Op{test.op, {Found: test.op.Found}}}}}
		r := recorder{chunks: []*chunk{c}}
		r.pack(c)
		if got := r.size() - r.packed.Bytes(); got != test.wantBytes {
			t.Errorf("%+v: %d bytes are kept by reference, want %d", test.op, got, test.wantBytes)
		}
	}
}
