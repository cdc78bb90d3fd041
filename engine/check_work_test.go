package engine_test

import (
	"fmt"
	"runtime"
	"testing"

	"conclave/engine"
	"conclave/engine/enginetest"
	"conclave/util/testutil/testsize"
)

// checkedWorkload runs transactions for a check. It is also their filter, which selects nothing.
type checkedWorkload struct {
	t              *testing.T
	cluster        *engine.Cluster
	numFilterTests int
}

func (w *checkedWorkload) Matters(string, *string, *string) bool {
	w.numFilterTests++
	return false
}

func (w *checkedWorkload) begin(ops ...engine.Op) *engine.Txn {
	txn := enginetest.Begin(w.t, w.cluster, engine.TxnOptions{Isolation: engine.Snapshot})
	for _, op := range ops {
		ticket := txn.Submit(op)
		w.cluster.Settle(ticket)
		enginetest.Must(w.t, ticket.Result().Err)
	}
	return txn
}

func (w *checkedWorkload) commit(txns ...*engine.Txn) {
	for _, txn := range txns {
		_, err := txn.Commit()
		enginetest.Must(w.t, err)
	}
}

func opOnRow(kind engine.OpKind, row int) engine.Op {
	return engine.Op{Kind: kind, Key: fmt.Sprintf("k/%05d", row), Value: "1"}
}

func scanOfRows() engine.Op { return engine.Op{Kind: engine.OpScan, Key: "k/", To: "k0"} }

func (w *checkedWorkload) filtered(op engine.Op) engine.Op {
	op.Filter = w
	return op
}

// checkedRounds has one round of each workload. A round reads and writes a bounded number of keys.
var checkedRounds = map[string]func(w *checkedWorkload, round int){
	"counter": func(w *checkedWorkload, _ int) {
		w.commit(w.begin(opOnRow(engine.OpGet, 0), opOnRow(engine.OpPut, 0)))
	},
	"queue": func(w *checkedWorkload, i int) {
		w.commit(w.begin(scanOfRows(), opOnRow(engine.OpDelete, i), opOnRow(engine.OpPut, i+1)))
	},
	"queue with a filter": func(w *checkedWorkload, i int) {
		w.commit(w.begin(w.filtered(scanOfRows()), opOnRow(engine.OpDelete, i), opOnRow(engine.OpPut, i+1)))
	},
	"tail of a log": func(w *checkedWorkload, i int) {
		tail := opOnRow(engine.OpScan, i)
		w.commit(w.begin(tail, opOnRow(engine.OpPut, i)))
	},
	"small table with a filter": func(w *checkedWorkload, i int) {
		w.commit(w.begin(w.filtered(scanOfRows()), opOnRow(engine.OpPut, i%10)))
		w.commit(w.begin(w.filtered(opOnRow(engine.OpGet, 0)), w.filtered(opOnRow(engine.OpGet, 1))))
	},
	"write skews": func(w *checkedWorkload, _ int) {
		w.commit(w.begin(scanOfRows(), opOnRow(engine.OpPut, 0)), w.begin(scanOfRows(), opOnRow(engine.OpPut, 1)))
	},
	"queue after a write skew": func(w *checkedWorkload, i int) {
		if i == 0 {
			w.commit(w.begin(scanOfRows(), opOnRow(engine.OpPut, 0)), w.begin(scanOfRows(), opOnRow(engine.OpPut, 1)))
		}
		w.commit(w.begin(scanOfRows(), opOnRow(engine.OpDelete, i), opOnRow(engine.OpPut, i+1)))
	},
}

// workOfChecks runs a workload, and counts the work of each way to check it.
func workOfChecks(t *testing.T, round func(*checkedWorkload, int), numRounds int) map[string]int {
	w := &checkedWorkload{t: t, cluster: enginetest.Cluster(t, engine.Options{History: true})}
	w.cluster.Tooling().LimitHistoryBytes(1 << 30)
	w.cluster.Tooling().HoldHistory()
	for i := range numRounds {
		round(w, i)
	}
	work := map[string]int{}
	count := func(name string, check func()) {
		var before, after runtime.MemStats
		w.numFilterTests = 0
		runtime.ReadMemStats(&before)
		check()
		runtime.ReadMemStats(&after)
		work[name+", allocated bytes"] = int(after.TotalAlloc - before.TotalAlloc)
		work[name+", tests of filters"] = w.numFilterTests
	}
	for _, level := range []engine.Level{engine.CheckOwn, engine.CheckSerializable, engine.CheckStrictSerializable} {
		count(level.String(), func() { w.cluster.Check(level) })
	}
	count("cut", func() { w.cluster.Tooling().CutHistory(engine.CheckSerializable) })
	return work
}

// With 4 times the rounds, quadratic work would grow 16 times.
func TestWorkOfCheckIsLinear(t *testing.T) {
	const maxGrowth = 7
	numRounds := testsize.Pick(300, 1000)
	for name, round := range checkedRounds {
		small := workOfChecks(t, round, numRounds)
		for what, large := range workOfChecks(t, round, 4*numRounds) {
			if large > maxGrowth*small[what] {
				t.Errorf("%s, %s: %d for %d rounds, and %d for 4 times as many", name, what, small[what], numRounds, large)
			}
		}
	}
}
