package engine

import (
	"reflect"
	"testing"
	"time"

	"conclave/engine/internal/check"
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
		if found := whole.Check(level); len(found) > 0 {
			t.Fatal(found)
		}
		if found := bounded.Check(level); len(found) > 0 {
			t.Errorf("the bounded history has %v", found)
		}
	}
	if len(whole.Check(CheckSerializable)) == 0 || len(bounded.Check(CheckSerializable)) == 0 {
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
