package history

import (
	"math/rand/v2"
	"reflect"
	"strconv"
	"testing"

	"conclave/engine/internal/check"
	"conclave/engine/internal/codec"
)

func TestPackTxnRoundTrip(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	number := func() uint64 { return r.Uint64N(3) * r.Uint64() >> r.IntN(64) }
	text := func() string { return strconv.FormatUint(number(), 36) }
	version := func() check.Version { return check.Version{Txn: number(), TS: number()} }
	prev := uint64(7)
	for id := range uint64(2000) {
		txn := check.Txn{
			ID: id, Level: check.Level(r.IntN(4)), Answer: check.Outcome(r.IntN(4)),
			Start: number(), Commit: number(), Began: number(), Ended: number(), AsOf: r.IntN(2) > 0,
		}
		for range r.IntN(4) {
			op := check.Op{
				Kind: check.Kind(1 + r.IntN(4)), Key: text(), Value: text(), None: r.IntN(2) > 0,
				From: version(), At: [...]uint64{0, txn.Start, number()}[r.IntN(3)],
			}
			if op.Kind == check.Scan {
				op.Range = &check.Range{Lo: text(), Hi: text()}
				op.Found = make([]check.Item, r.IntN(3))
				for i := range op.Found {
					op.Found[i] = check.Item{Key: text(), Value: text(), None: r.IntN(2) > 0, Version: version()}
				}
			}
			txn.Ops = append(txn.Ops, op)
		}
		d := codec.NewDecoder(packTxn(nil, &txn, prev))
		if got := unpackTxn(d, id, prev, nil); !reflect.DeepEqual(got, txn) || d.Done() != nil {
			t.Fatalf("got %+v, want %+v", got, txn)
		}
		prev = txn.Began
	}
}
