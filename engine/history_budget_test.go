package engine

import (
	"fmt"
	"reflect"
	"strings"
	"sync"
	"testing"

	"conclave/engine/view"
)

func newBudgetCluster(t *testing.T, replicas, bytes int) *Cluster {
	t.Helper()
	c, err := New(Options{History: true, KeepOutcomes: true, Replicas: replicas})
	if err != nil {
		t.Fatal(err)
	}
	c.LimitHistoryBytes(bytes)
	return c
}

// overwriteAll commits one transaction that writes every key of runRandomTxns, with values of the
// given size.
func overwriteAll(t *testing.T, c *Cluster, size int) {
	t.Helper()
	x, err := c.Begin(TxnOptions{})
	for i := 0; i < 26*3 && err == nil; i++ {
		err = x.Put(fmt.Sprintf("%c%d", 'a'+i/3, i%3), strings.Repeat("v", size))
	}
	if err == nil {
		_, err = x.Commit()
	}
	if err != nil {
		t.Fatal(err)
	}
}

// However the budget cuts the history, it stays within its size and shows no false anomaly.
func TestHistoryBudget(t *testing.T) {
	const budget = 200_000
	for _, replicas := range []int{1, 3} {
		c := newBudgetCluster(t, replicas, budget)
		check := func(when string, wantPartial bool, wantOversize int) {
			t.Helper()
			_, _, partial := c.HistorySpan()
			size := clientsOf(c).History.Sizes(clientsOf(c).LastTxnID()).HistoryBytes
			if found := c.Check(CheckOwn); found != nil || partial != wantPartial || size > budget ||
				c.OversizeTxns() != wantOversize {
				t.Fatalf("%d replicas, %s: anomalies %v, partial %v, %d bytes, %d oversize",
					replicas, when, found, partial, size, c.OversizeTxns())
			}
		}
		overwriteAll(t, c, 1)
		overwriteAll(t, c, 200)
		overwriteAll(t, c, 1)
		check("after an oversize transaction", false, 1)
		overwriteAll(t, c, 20_000)
		check("after a record that exceeds the budget", true, 0)
		overwriteAll(t, c, 1)
		runRandomTxns(t, c, 500)
		check("after many transactions", true, 0)
		if txns, _, _ := c.HistorySpan(); txns < 100 || txns > 400 {
			t.Errorf("%d replicas: the history has %d transactions", replicas, txns)
		}
	}
}

// PrepareCheck finds what Check found when it was called, whatever the cluster does afterwards.
func TestPrepareCheckUsesACopy(t *testing.T) {
	c := randomWorkload(t, 400, 200)
	want, run := c.Check(CheckSerializable), c.PrepareCheck(CheckSerializable, new(sync.Mutex))
	runRandomTxns(t, c, 800)
	if got := run(); len(want) == 0 || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// On a cluster with much data, Outcome follows a commit through its coordinator's crash without
// searching the logs and the versions.
func TestOutcomeOfLargeCluster(t *testing.T) {
	for point, want := range map[string]string{
		"prepare.send": view.OutcomeAborted, "votes.in": view.OutcomeAborted,
		"decision.logged": view.OutcomeCommitted,
	} {
		c := newBudgetCluster(t, 1, 1<<20)
		for range 20 {
			overwriteAll(t, c, 200)
		}
		x, err := c.Begin(TxnOptions{Node: "n1"})
		noError(t, err, x.Put("k", "1"), x.Put("z", "1"), c.KillAt("n1", point, 1))
		if _, err := x.Commit(); err == nil {
			t.Fatalf("%s: the commit succeeded", point)
		}
		var got string
		allocs := testing.AllocsPerRun(1, func() { got = c.Outcome(x.ID()) })
		if got != view.OutcomeInDoubt && got != view.OutcomeUnknown || allocs > 50 {
			t.Errorf("%s: %s with %v allocations while n1 is down", point, got, allocs)
		}
		err = c.Recover("n1")
		if got := c.Outcome(x.ID()); err != nil || got != want {
			t.Errorf("%s: %s, %v after the recovery, want %s", point, got, err, want)
		}
	}
}
