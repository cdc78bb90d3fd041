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

// recordScans records transactions that scan a changing table, and returns them as they are read
// back, beside what each long scan has found. All scans reuse one list of pairs, as those of a
// server do. With isExported, the history is read after each transaction.
func recordScans(r *recorder, isExported bool) (txns []check.Txn, found [][]check.Item) {
	random := rand.New(rand.NewPCG(1, 2))
	pairs := make([]msg.Pair, 2*minSharedItems)
	for i := range pairs {
		pairs[i].Key = fmt.Sprint("key", i)
	}
	for id := range base.TxnID(3 * chunkSize) {
		switch p := &pairs[random.IntN(len(pairs))]; random.IntN(8) {
		case 0:
			p.Key += "x"
		case 1:
			p.Value += "x"
		case 2:
			p.TS++
		case 3:
			p.Txn++
		}
		var t txn.Txn
		t.ID = id + 1
		log := r.begin(&t)
		for _, n := range []int{1, len(pairs) - random.IntN(2)} {
			log.RecordOp(&txn.Op{Kind: view.OpScan}, &txn.Reply{Pairs: pairs[:n]}, 5)
			if n > 1 {
				found = append(found, itemsOf(pairs[:n], nil))
			}
		}
		value := strings.Repeat("v", random.IntN(2*minRefValueBytes))
		log.RecordOp(&txn.Op{Kind: view.OpPut, Key: "k", Value: value}, new(txn.Reply), 5)
		r.end(&log, check.Committed, 6)
		if isExported {
			r.each(func(t *check.Txn) {
				if t.ID == uint64(id+1) {
					txns = append(txns, *t)
				}
			}, nil)
		}
	}
	r.each(func(t *check.Txn) { txns = append(txns, *t) }, nil)
	return txns, found
}

func TestEqualScansShareTheirResults(t *testing.T) {
	for _, isExported := range []bool{false, true} {
		r := new(recorder)
		txns, want := recordScans(r, isExported)
		lists := map[*check.Item]bool{}
		for _, got := range txns {
			if !reflect.DeepEqual(got.Ops[1].Found, want[got.ID-1]) {
				t.Fatalf("T%d found %+v, want %+v", got.ID, got.Ops[1].Found, want[got.ID-1])
			}
			lists[&got.Ops[1].Found[0]] = true
		}
		if len(lists) >= len(want) {
			t.Errorf("%d scans have %d lists", len(want), len(lists))
		}
		if got := r.packed.Bytes(); got > int64(len(want)*minRefValueBytes) {
			t.Errorf("%d bytes were packed", got)
		}
	}
}
