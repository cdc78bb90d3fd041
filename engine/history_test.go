package engine

import (
	"fmt"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"conclave/engine/internal/check"
	"conclave/engine/view"
)

// chunkSize is the granularity at which the history's limit is enforced.
const chunkSize = 64

// randomWorkload returns a cluster that has run txns overlapping random transactions, with its
// history bounded to limit.
func randomWorkload(t *testing.T, txns, limit int) *Cluster {
	t.Helper()
	c, err := New(Options{History: true, KeepOutcomes: true})
	if err != nil {
		t.Fatal(err)
	}
	c.LimitHistory(limit)
	return runRandomTxns(t, c, txns)
}

// runRandomTxns runs overlapping random transactions until c has begun txns in all, and returns c.
func runRandomTxns(t *testing.T, c *Cluster, txns int) *Cluster {
	t.Helper()
	w := newWorkload(c, 1)
	for int(clientsOf(c).LastTxnID()) < txns {
		w.stepClient()
	}
	w.finish()
	return c
}

// A bounded history is a suffix of the complete one and is marked Partial. It has no anomaly that
// the complete one lacks.
func TestBoundedHistoryIsSuffix(t *testing.T) {
	const limit, txns = 300, 1000
	whole, bounded := randomWorkload(t, txns, 0), randomWorkload(t, txns, limit)
	w, b := whole.History(), bounded.History()
	n := len(b.Txns)
	if n < limit || n > limit+2*chunkSize || len(w.Txns) < txns {
		t.Fatalf("the histories have %d and %d transactions", len(w.Txns), n)
	}
	if !reflect.DeepEqual(b.Txns, w.Txns[len(w.Txns)-n:]) {
		t.Error("the transactions differ")
	}
	of := func(h *History) (mine []Install) {
		for _, i := range h.Installs {
			if i.Txn >= b.Txns[0].ID {
				mine = append(mine, i)
			}
		}
		return mine
	}
	if m := len(of(b)); m < n/4 || !reflect.DeepEqual(of(b), of(w)) || len(b.Installs) > 2*m {
		t.Errorf("%d of %d installs differ", m, len(b.Installs))
	}
	if w.Partial || !b.Partial {
		t.Error("only the bounded history should be Partial")
	}
	for _, level := range []Level{CheckOwn, CheckReadCommitted} {
		if found := whole.Tooling().Search(level).Anomalies; len(found) > 0 {
			t.Fatal(found)
		}
		if found := bounded.Tooling().Search(level).Anomalies; len(found) > 0 {
			t.Errorf("the bounded history has %v", found)
		}
	}
	if len(whole.Tooling().Search(CheckSerializable).Anomalies) == 0 || len(bounded.Tooling().Search(CheckSerializable).Anomalies) == 0 {
		t.Error("the workload has no anomaly at SERIALIZABLE, so the test proves nothing")
	}
}

// Status returns the reported outcome of any transaction, also after its page was packed, until the
// history's limit drops it.
func TestOutcomesSurvivePacking(t *testing.T) {
	c := randomWorkload(t, 2000, 0)
	checked := 0
	for i, s := range c.History().Txns {
		if i%10 > 0 {
			continue
		}
		v, err := c.Status(s.ID)
		want := map[check.Outcome]string{check.Committed: "committed", check.Aborted: "aborted"}[s.Answer]
		if err != nil || want != "" && (v.Outcome != want || v.CommitTS != s.Commit) {
			t.Fatalf("T%d was reported as %v @%d, but Status = %+v, %v", s.ID, s.Answer, s.Commit, v, err)
		}
		checked += len(want)
	}
	if s := clientsOf(c).History.Sizes(clientsOf(c).LastTxnID()); checked == 0 || s.Outcomes != 2000 || s.OutcomesBytes > 5*2000+2*256*24 {
		t.Errorf("%+v", s)
	}
	c.LimitHistory(100)
	if s := clientsOf(c).History.Sizes(clientsOf(c).LastTxnID()); s.Outcomes < 100 || s.Outcomes > 100+2*chunkSize {
		t.Errorf("%d outcomes are kept", s.Outcomes)
	}
}

// An invariant still covers all commits after the history has been bounded, and its memory is
// bounded too. A new invariant is rejected.
func TestInvariantWithBoundedHistory(t *testing.T) {
	c, _ := New(Options{History: true})
	put := func(key, value string) (err error) {
		k := c.SubmitAuto(TxnOptions{}, Op{Kind: OpPut, Key: key, Value: value})
		c.Settle(k)
		return k.Result().Err
	}
	if err := c.SetInvariant(Invariant{Name: "sum", Sum: 7}); err == nil {
		t.Error("the invariant holds on an empty cluster")
	}
	put("a", "3")
	if err := put("z", "4"); err != nil {
		t.Fatal(err)
	}
	c.LimitHistory(100)
	for range 1000 {
		if err := put("z", "4"); err != nil {
			t.Fatal(err)
		}
	}
	if err := put("z", "5"); err == nil {
		t.Error("the invariant holds with a sum of 8")
	}
	if err := put("z", "4"); err != nil {
		t.Error(err)
	}
	if err := c.SetInvariant(Invariant{Name: "other", Sum: 7}); err == nil {
		t.Error("an invariant was accepted on a partial history")
	}
	if n := worldOf(c).DecisionLog.Len(); n > 300 {
		t.Errorf("%d records are kept", n)
	}
}

func TestExportedHistoryIsStable(t *testing.T) {
	c, err := New(Options{History: true})
	if err != nil {
		t.Fatal(err)
	}
	put := func(value string) {
		for range 3 * chunkSize / 2 {
			k := c.SubmitAuto(TxnOptions{}, Op{Kind: OpPut, Key: "bob", Value: value})
			c.Settle(k)
			k.Take(new(Completion))
		}
	}
	put("1")
	h := c.History()
	was := *h
	was.Txns = nil
	for _, txn := range h.Txns {
		txn.Ops = append([]HistoryOp(nil), txn.Ops...)
		was.Txns = append(was.Txns, txn)
	}
	put("2")
	put("3")
	if !reflect.DeepEqual(*h, was) {
		t.Error("an earlier History was modified")
	}
	for i, txn := range c.History().Txns {
		if want := string('1' + byte(i/(3*chunkSize/2))); txn.Ops[0].Value != want || len(txn.Ops) != 1 {
			t.Fatalf("T%d has %+v, want one PUT of %s", txn.ID, txn.Ops, want)
		}
	}
}

// The monitors of invariants keep every change since the oldest open snapshot. With clocks, that need
// not belong to the transaction that began first.
func TestOldestStartUnderClockSkew(t *testing.T) {
	h := newHarness(t, Options{Settings: Settings{Timestamps: LocalClocks}})
	noError(t, h.SetClock("n1", time.Minute, 100))
	h.begin(TxnOptions{Node: "n1"})
	behind := h.begin(TxnOptions{Node: "n2"})
	if got := clientsOf(h.Cluster).History.OldestStartTS(); uint64(got) != behind.StartTS() {
		t.Errorf("the oldest start is %d, want %d", got, behind.StartTS())
	}
}

// A crash removes from the history only the unsynced records of its own node.
func TestHistoryKeepsTheRecordsOfOtherNodes(t *testing.T) {
	h := newHarness(t, Options{History: true, Settings: Settings{Sync: time.Millisecond}})
	h.store("zoe", "1")
	h.SetAuto(false)
	for _, key := range []string{"kim", "zoe"} {
		h.put(h.begin(TxnOptions{}), key, "2").Submit(Op{Kind: OpCommit})
	}
	h.RunFor(0)
	h.kill("n2")
	h.SetAuto(true)
	if got := where(h.History().Installs, func(v Install) bool { return v.Key == "zoe" }); len(got) != 2 {
		t.Errorf("the versions of zoe are %+v", got)
	}
}

func newBudgetCluster(t *testing.T, replicas, bytes int) *Cluster {
	t.Helper()
	c, err := New(Options{History: true, KeepOutcomes: true, Replicas: replicas})
	if err != nil {
		t.Fatal(err)
	}
	c.Tooling().LimitHistoryBytes(bytes)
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
			if found := c.Tooling().Search(CheckOwn).Anomalies; found != nil || partial != wantPartial || size > budget ||
				clientsOf(c).History.OversizeTxns() != wantOversize {
				t.Fatalf("%d replicas, %s: anomalies %v, partial %v, %d bytes, %d oversize",
					replicas, when, found, partial, size, clientsOf(c).History.OversizeTxns())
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
	want, run := c.Tooling().Search(CheckSerializable).Anomalies, c.Tooling().PrepareCheck(CheckSerializable, new(sync.Mutex), nil)
	runRandomTxns(t, c, 800)
	if got := run().Anomalies; len(want) == 0 || !reflect.DeepEqual(got, want) {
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

// Once the nodes have forgotten a transaction, Outcome takes what was reported to its client. A search of the logs
// would allocate for each record that it decodes.
func TestOutcomeOfForgottenTxnSearchesNothing(t *testing.T) {
	c, err := New(Options{KeepOutcomes: true})
	noError(t, err)
	committed, err := c.Begin(TxnOptions{})
	noError(t, err, committed.Put("a", "1"), committed.Put("z", "1"))
	_, err = committed.Commit()
	noError(t, err)
	aborted, err := c.Begin(TxnOptions{})
	noError(t, err, aborted.Put("a", "2"), aborted.Rollback())
	for range 20 {
		overwriteAll(t, c, 200)
	}
	for id, want := range map[uint64]string{committed.ID(): view.OutcomeCommitted, aborted.ID(): view.OutcomeAborted} {
		var got string
		allocs := testing.AllocsPerRun(1, func() { got = c.Outcome(id) })
		allocsOfSearch := testing.AllocsPerRun(1, func() { _, _ = c.Status(id) })
		if got != want || allocs >= allocsOfSearch {
			t.Errorf("got %s with %v allocations, want %s with fewer than %v", got, allocs, want, allocsOfSearch)
		}
	}
}
