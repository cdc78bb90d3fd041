package engine_test

import (
	"errors"
	"testing"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/verdict"
)

// recordedRun is a cluster with a history, whose operations must succeed.
type recordedRun struct {
	*testing.T
	*engine.Cluster
}

func newRecordedRun(t *testing.T) recordedRun {
	c, err := engine.New(engine.Options{History: true})
	if err != nil {
		t.Fatal(err)
	}
	return recordedRun{t, c}
}

func (r recordedRun) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r recordedRun) read(key string) *engine.Txn {
	txn, err := r.Begin(engine.TxnOptions{})
	r.must(err)
	_, _, err = txn.Get(key)
	r.must(err)
	return txn
}

func (r recordedRun) commit(txn *engine.Txn, key string) {
	r.must(txn.Put(key, "1"))
	_, err := txn.Commit()
	r.must(err)
}

func (r recordedRun) fill() {
	for range 300 {
		r.commit(r.read("filler"), "filler")
	}
}

func TestVerifyAfterTransactionsAreDropped(t *testing.T) {
	checkAndDrop := func(r recordedRun) {
		r.fill()
		r.Tooling().CheckAndDropHistory(100)
	}
	for _, test := range []struct {
		name string
		run  func(recordedRun)
		want error
	}{
		{"checked first", checkAndDrop, nil},
		{"checked first, twice", func(r recordedRun) { checkAndDrop(r); checkAndDrop(r) }, nil},
		{"dropped unchecked", func(r recordedRun) { r.LimitHistory(100); r.fill() }, engine.ErrNotChecked},
		{"dropped unchecked after a cut", func(r recordedRun) {
			checkAndDrop(r)
			r.LimitHistory(100)
			r.fill()
		}, engine.ErrNotChecked},
		{"a dropped write skew", func(r recordedRun) {
			a, b := r.read("x"), r.read("y")
			r.commit(a, "y")
			r.commit(b, "x")
			checkAndDrop(r)
		}, engine.ErrAnomaly},
		{"a commit that spans the cut", func(r recordedRun) {
			a, b := r.read("x"), r.read("y")
			r.commit(a, "y")
			checkAndDrop(r)
			r.commit(b, "x")
		}, engine.ErrNotChecked},
		{"a rollback that spans the cut", func(r recordedRun) {
			a := r.read("x")
			checkAndDrop(r)
			r.must(a.Rollback())
		}, nil},
	} {
		r := newRecordedRun(t)
		test.run(r)
		if err := r.Verify(engine.CheckSerializable); !errors.Is(err, test.want) {
			t.Errorf("%s: got %v, want %v", test.name, err, test.want)
		}
		if found := r.Check(engine.CheckSerializable); (found == nil) != (test.want == nil) {
			t.Errorf("%s: Check returns %v", test.name, found)
		}
		hasGap := verdict.Judge(false, verdict.LimitsOf(r.Cluster)) == verdict.None
		if hasGap != (test.want == engine.ErrNotChecked) {
			t.Errorf("%s: package verdict disagrees with Verify", test.name)
		}
	}
}

func TestNoAnswerAboutWhatWasNotRecorded(t *testing.T) {
	r := newRecordedRun(t)
	r.SetHistory(false)
	if found := r.Check(engine.CheckOwn); len(found) != 1 || found[0].Name != "NOT_CHECKED" {
		t.Errorf("Check without a history returns %v", found)
	}
	if got := r.Outcome(99); got != view.OutcomeUnknown {
		t.Errorf("the outcome of no transaction is %q", got)
	}
}
