package load

import (
	"encoding/xml"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"conclave/engine"
	_ "conclave/engine/enginetest/steady" // makes garbage collection less frequent
	"conclave/repl/lang"
	"conclave/util/text/phrase"
)

const ms = time.Millisecond

// start begins a LOAD on three nodes, with latency for messages and syncs.
func start(t *testing.T, args string, seed uint64) *Run {
	t.Helper()
	stmts, errs := lang.ParseLine("LOAD "+args, 1)
	c, err := engine.New(engine.Options{Seed: seed, History: true, KeepOutcomes: true,
		Settings: engine.Settings{LatencyMin: ms, LatencyMax: 3 * ms, Sync: 2 * ms}})
	if err != nil || errs != nil {
		t.Fatal(err, errs)
	}
	p := PlanOf(stmts[0].Node.(lang.Load))
	p.Seed = seed
	return Start(c, p)
}

func finish(r *Run) Figures {
	r.To(r.For)
	return r.End().Total()
}

// totalChange returns the sum of all values minus their initial sum.
func totalChange(t *testing.T, r *Run) (sum int64) {
	t.Helper()
	txn, _ := r.cluster.Begin(engine.TxnOptions{NoWait: true})
	defer txn.Rollback()
	for _, key := range r.keys.names {
		v, _, err := txn.Get(key)
		if err != nil {
			t.Fatal(err)
		}
		n, _ := strconv.ParseInt(v, 10, 64)
		sum += n - initialValue
	}
	return sum
}

func TestWorkloadsCommitAndClose(t *testing.T) {
	for _, name := range lang.Workloads() {
		for _, keys := range []string{"1", "2", "100"} {
			r := start(t, name+" FOR 300ms KEYS "+keys, 1)
			r.Txn.Pessimistic = keys == "2"
			f := finish(r)
			r.cluster.Settle(nil)
			open, anomalies := r.cluster.TxnViews(), r.cluster.Tooling().Search(engine.CheckOwn).Anomalies
			if f.Committed == 0 || len(open)+len(anomalies) > 0 || len(r.Intervals()) != 20 {
				t.Errorf("%s, %s keys: %+v, open %v, anomalies %v", name, keys, f, open, anomalies)
			}
		}
	}
}

// Each committed order must have taken exactly one item, despite crashes and retries.
func TestJobRunsAtMostOnce(t *testing.T) {
	for seed := uint64(1); seed <= 12; seed++ {
		r := start(t, "orders CLIENTS 16 FOR 3s RETRY 5 BACKOFF 10ms", seed)
		r.To(300 * ms)
		_ = r.cluster.Kill("n2")
		r.To(500 * ms)
		_ = r.cluster.Recover("n2")
		f := finish(r)
		if taken := -totalChange(t, r); taken < f.Committed || taken > f.Committed+f.Unknown {
			t.Errorf("seed %d: %d taken, %d committed, %d unknown", seed, taken, f.Committed, f.Unknown)
		}
	}
}

func TestDeterministic(t *testing.T) {
	const args = "hot FOR 1s RETRY 2 BACKOFF 3ms"
	pieces := start(t, args, 1)
	for at := time.Duration(0); at < time.Second; at += 700 * time.Microsecond {
		pieces.To(at)
	}
	whole := finish(start(t, args, 1))
	if !reflect.DeepEqual(whole, finish(pieces)) {
		t.Error("the figures depend on the steps in which time advances")
	}
	if reflect.DeepEqual(whole, finish(start(t, args, 2))) {
		t.Error("two seeds give the same figures")
	}
}

func TestBackoffBreakerAndGroupCommit(t *testing.T) {
	under := func(args string, fault func(*engine.Cluster)) Figures {
		r := start(t, args, 1)
		r.To(100 * ms)
		fault(r.cluster)
		return finish(r)
	}
	kill := func(c *engine.Cluster) { _ = c.Kill("n2") }
	eager := under("read KEYS 2 FOR 1s RETRY 50", kill)
	// With a backoff that doubles from 5ms, each of the 8 clients has time for at most 8 retries.
	if backedOff := under("read KEYS 2 FOR 1s RETRY 50 BACKOFF 5ms", kill); backedOff.Retried > 8*8 ||
		eager.Retried < 10*backedOff.Retried {
		t.Errorf("%d retries with a backoff that doubles, %d without", backedOff.Retried, eager.Retried)
	}
	slow := func(c *engine.Cluster) { _ = c.Delay("n2", "n1", time.Minute) }
	with := under("update CLIENTS 1 FOR 9s BREAKER 1", slow)
	if without := under("update CLIENTS 1 FOR 9s", slow); with.Committed < 2*without.Committed {
		t.Errorf("%d commits with a breaker, %d without", with.Committed, without.Committed)
	}
	one := finish(start(t, "update CLIENTS 1 FOR 1s", 1))
	many := finish(start(t, "update CLIENTS 200 KEYS 5000 FOR 300ms", 1))
	if one.Syncs != one.Committed || 2*many.Syncs > many.Committed {
		t.Errorf("group commit: alone %d/%d, many %d/%d", one.Syncs, one.Committed, many.Syncs,
			many.Committed)
	}
}

func TestPercentiles(t *testing.T) {
	var f Figures
	for i := range time.Duration(200) {
		f.addCommit((i+1)*ms + 7)
	}
	if f.Percentile(50) != 100*ms || f.Percentile(99) != 198*ms {
		t.Error(f.Percentile(50), f.Percentile(99))
	}
}

func TestChartFitsSize(t *testing.T) {
	for _, length := range []string{"1ms", "777ms", "90s", "87600h"} {
		r := start(t, "hot FOR "+length, 1)
		r.To(time.Second)
		for _, at := range []time.Duration{0, r.For / 2, r.For} {
			r.Marks = append(r.Marks, Mark{at, "PUT <a&> " + strings.Repeat("漢", 60)})
		}
		for _, report := range []*Report{r.SoFar(), r.End()} {
			for width := 58; width < 200; width += 47 {
				lines := report.Chart(width, 12)
				for _, l := range lines {
					if phrase.Width(l.Axis+l.Plot) > width || len(lines) > 12 {
						t.Errorf("%s in %d by %d: %q", length, width, len(lines), l.Axis+l.Plot)
					}
				}
			}
			if err := xml.Unmarshal([]byte(report.SVG()), new(struct{})); err != nil {
				t.Error(err)
			}
		}
	}
}

// A retry is as old as its first attempt, so it can wound a transaction with a lower number.
func TestRetriesKeepTheirAge(t *testing.T) {
	c, err := engine.New(engine.Options{Trace: 100_000,
		Settings: engine.Settings{LatencyMin: ms, LatencyMax: ms, Deadlock: engine.WoundWait}})
	if err != nil {
		t.Fatal(err)
	}
	stmts, _ := lang.ParseLine("LOAD hot FOR 300ms RETRY 8", 1)
	r := Start(c, PlanOf(stmts[0].Node.(lang.Load)))
	r.Txn.Locking = true
	finish(r)
	for _, e := range c.Trace(0) {
		if e.EventKind() == engine.TraceWounded && e.Payload.Other > e.Txn {
			return
		}
	}
	t.Error("no transaction was wounded by one with a higher number")
}
