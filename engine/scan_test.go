package engine

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"conclave/engine/view"
)

const numScannedKeys = 400

func scannedKey(i int) string { return fmt.Sprintf("%c%03d", 'a'+i/16, i) }

// writeRandomly puts or deletes n random keys.
func writeRandomly(t *testing.T, x *Txn, random *rand.Rand, n int) {
	for range n {
		op := Op{Kind: OpPut, Key: scannedKey(random.IntN(numScannedKeys)), Value: fmt.Sprint(random.Int())}
		if random.IntN(3) == 0 {
			op.Kind = OpDelete
		}
		noError(t, x.do(&op).Err)
	}
}

// forRandomData calls fn with transactions that see values, tombstones and own writes in many ranges.
func forRandomData(t *testing.T, fn func(c *harness, x *Txn, random *rand.Rand)) {
	for seed := range uint64(12) {
		random := rand.New(rand.NewPCG(seed, 0))
		c := newHarness(t, Options{History: true, KeepVersions: true, Replicas: 1 + 2*int(seed%2)})
		for range 3 {
			x := c.begin(TxnOptions{})
			writeRandomly(t, x, random, 150)
			noError(t, c.await(x.Submit(Op{Kind: OpCommit})))
			_ = c.Split(scannedKey(random.IntN(numScannedKeys)), "") // it may be a boundary already
		}
		x := c.begin(TxnOptions{Isolation: Serializable, Locking: seed%4 == 3})
		writeRandomly(t, x, random, []int{0, 20, 200}[seed%3])
		fn(c, x, random)
		noError(t, x.Rollback())
	}
}

// runRead returns the pairs of a read, and what it has added to the history.
func (h *harness) runRead(x *Txn, op Op) ([]Pair, []HistoryOp) {
	h.Helper()
	recorded := func() []HistoryOp {
		return lastOf(h.History().Txns, func(t HistoryTxn) bool { return t.ID == x.ID() }).Ops
	}
	before := len(recorded())
	ticket := x.Submit(op)
	noError(h.T, h.await(ticket))
	ops := slices.Clone(recorded()[before:])
	for i := range ops {
		ops[i].At = 0 // under two-phase locking each read has its own snapshot
	}
	if r := ticket.Result(); r.Found {
		return []Pair{{Key: op.Key, Value: r.Value}}, ops
	}
	return ticket.Result().Pairs, ops
}

func TestReverseScanMirrorsAScan(t *testing.T) {
	forRandomData(t, func(c *harness, x *Txn, random *rand.Rand) {
		bound := func() string {
			ranges := c.RangeViews()
			return []string{"", scannedKey(random.IntN(numScannedKeys)), ranges[random.IntN(len(ranges))].From}[random.IntN(3)]
		}
		for range 20 {
			forward := Op{Kind: OpScan, Key: bound(), To: bound()}
			reverse := forward
			reverse.Reverse, reverse.Limit = true, []int{0, 1, 7, 150}[random.IntN(4)]
			want, wantOps := c.runRead(x, forward)
			if reverse.Limit > 0 && len(want) >= reverse.Limit {
				forward.Key = want[len(want)-reverse.Limit].Key
				want, wantOps = c.runRead(x, forward)
			}
			got, gotOps := c.runRead(x, reverse)
			slices.Reverse(got)
			if !slices.Equal(got, want) || !reflect.DeepEqual(gotOps, wantOps) {
				t.Fatalf("%+v\ngot  %v %+v\nwant %v %+v", reverse, got, gotOps, want, wantOps)
			}
		}
	})
}

func TestBatchedReadEqualsItsGets(t *testing.T) {
	forRandomData(t, func(c *harness, x *Txn, random *rand.Rand) {
		for _, n := range []int{1, 3, 90} {
			var keys []string
			var want []Pair
			var wantOps []HistoryOp
			for _, i := range slices.Sorted(slices.Values(random.Perm(numScannedKeys)[:n])) {
				keys = append(keys, scannedKey(i))
			}
			got, gotOps := c.runRead(x, view.BatchedRead(keys))
			for _, key := range keys {
				pairs, ops := c.runRead(x, Op{Kind: OpGet, Key: key})
				want, wantOps = append(want, pairs...), append(wantOps, ops...)
			}
			if !slices.Equal(got, want) || !reflect.DeepEqual(gotOps, wantOps) {
				t.Fatalf("%q\ngot  %v %+v\nwant %v %+v", keys, got, gotOps, want, wantOps)
			}
		}
	})
}

func TestTraceNamesTheOptionsOfAScan(t *testing.T) {
	var many []string
	for i := range 70 {
		many = append(many, fmt.Sprintf("a%02d", i))
	}
	for want, op := range map[string]Op{
		"reverse limit 2":            {Kind: OpScan, Key: "a", To: "b", Reverse: true, Limit: 2},
		"batch of 2 keys from a00 ":  view.BatchedRead(many[:2]),
		"batch of 70 keys from a00 ": view.BatchedRead(many),
	} {
		c := newHarness(t, Options{Trace: 100})
		x := c.begin(TxnOptions{Node: "n2"})
		noError(t, c.await(x.Submit(op)))
		events := c.Trace(100)
		statement := lastOf(events, func(e TraceView) bool { return e.Statement() == "SCAN" })
		request := lastOf(events, func(e TraceView) bool { return e.MessageType() == view.MsgScan })
		if text := fmt.Sprint(request.Event, request.Detail); !strings.Contains(text, want) {
			t.Errorf("%q lacks %q", text, want)
		}
		for _, p := range []view.Payload{statement.Payload, request.Payload} {
			isBatch := op.Keys != nil
			if p.IsReverse != op.Reverse || p.NumKeys != len(op.BatchKeys()) || !p.ReadsKey("a01") || p.ReadsKey("a00x") == isBatch {
				t.Errorf("%s: the payload is %+v", want, p)
			}
		}
		noError(t, x.Rollback())
	}
}

// The history packs its older transactions, and keeps the keys of a long batch by reference.
func TestBatchedReadsSurvivePacking(t *testing.T) {
	c := newHarness(t, Options{History: true})
	c.store("a", "1", "k", "2")
	var want [][]HistoryOp
	for _, n := range []int{2, 5, 40} {
		keys := []string{"a", "k"}
		for i := len(keys); i < n; i++ {
			keys = append(keys, fmt.Sprint("x", 10+i))
		}
		x := c.begin(TxnOptions{})
		noError(t, c.await(x.Submit(view.BatchedRead(keys))))
		noError(t, x.Rollback())
		if want = append(want, c.History().Txns[len(want)+1].Ops); len(want[len(want)-1]) != n {
			t.Fatalf("%d keys are recorded as %+v", n, want[len(want)-1])
		}
	}
	for range 200 {
		c.store("z", "1")
	}
	for i, txn := range c.History().Txns[1:4] {
		if !reflect.DeepEqual(txn.Ops, want[i]) {
			t.Errorf("got %+v, want %+v", txn.Ops, want[i])
		}
	}
}
