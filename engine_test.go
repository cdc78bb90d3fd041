package main_test

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"conclave/engine"
	kit "conclave/engine/enginetest"
	"conclave/util/testutil/testsize"
)

// These black-box tests cover what a Go program that imports the engine can rely on. They are in
// six sections: basic operations, isolation, concurrency, conflicts, recovery and stress.

// checkErr fails the test unless err is of the given kind.
func checkErr(t testing.TB, err, kind error) {
	t.Helper()
	if !errors.Is(err, kind) {
		t.Errorf("got error %v, want %v", err, kind)
	}
}

// checkMentions fails the test unless the error's text contains all the words.
func checkMentions(t testing.TB, err error, words ...string) {
	t.Helper()
	for _, w := range words {
		if err == nil || !strings.Contains(err.Error(), w) {
			t.Errorf("%q does not mention %s", err, w)
		}
	}
}

// 1. Basic operations.

func TestWriteVisibility(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	x := kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, x.Put("bob", "3"))
	kit.Must(t, x.Put("zoe", "9"))
	kit.Must(t, x.Delete("zoe"))
	if v, found, _ := x.Get("zoe"); found {
		t.Errorf("read its own deleted key as %q", v)
	}
	if kit.Get(t, x, "bob") != "3" || kit.Read(t, c, "bob") != "" {
		t.Error("a buffered write must be visible only to its own transaction")
	}
	kit.Commit(t, x)
	if kit.Read(t, c, "bob") != "3" {
		t.Error("a committed write is missing")
	}
}

func TestIncrementAndCompareAndPut(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	x := kit.Begin(t, c, engine.TxnOptions{})
	for _, want := range []string{"5", "10"} {
		if got, err := x.Increment("n", 5); got != want || err != nil {
			t.Errorf("Increment = %q, %v", got, err)
		}
	}
	kit.Must(t, x.Put("word", "not a number"))
	_, err := x.Increment("word", 1)
	checkErr(t, err, engine.ErrNotInteger)
	one, two := "1", "2"
	checkErr(t, x.CompareAndPut("k", &one, &two), engine.ErrConditionFailed)
	kit.Must(t, x.CompareAndPut("k", nil, &one))
	kit.Must(t, x.CompareAndPut("k", &one, &two))
	kit.Must(t, x.CompareAndPut("k", &two, nil))
	kit.Commit(t, x)
	if kit.Read(t, c, "n") != "10" || kit.Read(t, c, "k") != "" {
		t.Errorf("n is %q, k is %q", kit.Read(t, c, "n"), kit.Read(t, c, "k"))
	}
}

func TestUsageErrorsKeepTxnOpen(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	x := kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, x.Put("a", "1"))
	checkErr(t, x.Put("", "1"), engine.ErrLimit)
	checkErr(t, x.Put(strings.Repeat("k", engine.MaxKey+1), "1"), engine.ErrLimit)
	checkErr(t, x.Put("a", strings.Repeat("v", engine.MaxValue+1)), engine.ErrLimit)
	checkErr(t, x.Scan("a", "", -1, nil), engine.ErrLimit)
	kit.Commit(t, x)
	checkErr(t, x.Put("a", "2"), engine.ErrNoTxn)
	checkErr(t, x.Rollback(), engine.ErrNoTxn)
	r := kit.Begin(t, c, engine.TxnOptions{ReadOnly: true})
	checkErr(t, r.Put("a", "2"), engine.ErrReadOnly)
	checkErr(t, r.Lock("a"), engine.ErrReadOnly)
	if kit.Get(t, r, "a") != "1" {
		t.Error("a read-only transaction cannot read after a rejected write")
	}
}

func TestScanMergesOwnWrites(t *testing.T) {
	c := kit.Cluster(t, engine.Options{Nodes: 5})
	kit.Store(t, c, "a", "1", "f", "2", "k", "3", "p", "4", "u", "5")
	x := kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, x.Put("b", "own"))
	kit.Must(t, x.Put("k", "own"))
	kit.Must(t, x.Delete("f"))
	kit.Must(t, x.Delete("u"))
	for _, scan := range []struct {
		from, to string
		limit    int
		want     string
	}{
		{"", "", 0, "a=1 b=own k=own p=4"},
		{"b", "p", 0, "b=own k=own"},
		{"", "", 3, "a=1 b=own k=own"},
		{"c", "", 1, "k=own"},
		{"q", "", 5, ""},
		{"z", "a", 0, ""},
	} {
		if got := kit.Pairs(t, x, scan.from, scan.to, scan.limit); got != scan.want {
			t.Errorf("SCAN %q %q LIMIT %d = %q, want %q", scan.from, scan.to, scan.limit, got, scan.want)
		}
	}
}

func TestCommitPhases(t *testing.T) {
	for name, c := range map[string]struct {
		settings engine.Settings
		options  engine.TxnOptions
		reads    string
		writes   []string
		phases   int
		nodes    string
	}{
		"nothing written":            {reads: "a", phases: 0},
		"one range":                  {writes: []string{"a", "b"}, phases: 1, nodes: "n1"},
		"two ranges":                 {writes: []string{"a", "z"}, phases: 2, nodes: "n1 n3"},
		"one range, reads elsewhere": {reads: "z", writes: []string{"a"}, phases: 1, nodes: "n1"},
		"one range, validated reads elsewhere": {
			options: engine.TxnOptions{Isolation: engine.Serializable}, reads: "z", writes: []string{"a"},
			phases: 2, nodes: "n1 n3",
		},
		"one range, one-phase switched off": {
			settings: engine.Settings{TwoPhaseAlways: true}, writes: []string{"a"}, phases: 2, nodes: "n1",
		},
		"three ranges, ordered prepare": {
			settings: engine.Settings{OrderedPrepare: true}, writes: []string{"z", "k", "a"},
			phases: 2, nodes: "n1 n2 n3",
		},
	} {
		t.Run(name, func(t *testing.T) {
			k := kit.Cluster(t, engine.Options{Settings: c.settings})
			x := kit.Begin(t, k, c.options)
			if c.reads != "" {
				kit.Get(t, x, c.reads)
			}
			for _, key := range c.writes {
				kit.Must(t, x.Put(key, "1"))
			}
			info := kit.Commit(t, x)
			var nodes []string
			for _, p := range info.Participants {
				nodes = append(nodes, p.Node)
				if p.Vote != "yes" {
					t.Errorf("%s voted %s", p.Node, p.Vote)
				}
			}
			if info.Phases != c.phases || strings.Join(nodes, " ") != c.nodes ||
				(info.CommitTS == 0) != (c.phases == 0) {
				t.Errorf("%+v", info)
			}
		})
	}
}

func TestSplit(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	kit.Store(t, c, "a", "1", "d", "1")
	holder := kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, holder.Lock("e"))
	checkErr(t, c.Split("c", ""), engine.ErrBusy)
	kit.Must(t, holder.Rollback())
	checkErr(t, c.Split("j", ""), engine.ErrLimit)
	checkErr(t, c.Split("c", "n2"), engine.ErrBusy) // the right half has d
	kit.Must(t, c.Split("c", ""))
	kit.Must(t, c.Split("f", "n3"))
	if info := kit.Store(t, c, "a", "2", "d", "2"); info.Phases != 2 || len(info.Participants) != 2 {
		t.Errorf("two ranges of one node: %+v", info)
	}
	if info := kit.Store(t, c, "g", "1"); info.Participants[0].Node != "n3" {
		t.Errorf("g is on %+v", info.Participants)
	}
	kit.Must(t, c.Kill("n1"))
	kit.Must(t, c.Recover("n1"))
	if got := kit.Pairs(t, kit.Begin(t, c, engine.TxnOptions{}), "", "", 0); got != "a=2 d=2 g=1" {
		t.Errorf("scan = %q", got)
	}
}

// 2. Isolation.

func TestAsOf(t *testing.T) {
	for _, kept := range []bool{true, false} {
		c := kit.Cluster(t, engine.Options{KeepVersions: kept})
		first := kit.Store(t, c, "a", "1", "z", "1").CommitTS
		kit.Store(t, c, "a", "2")
		kit.Store(t, c, "a", "3")
		x := kit.Begin(t, c, engine.TxnOptions{AsOf: first})
		v, _, err := x.Get("a")
		if kept && (v != "1" || err != nil) {
			t.Errorf("past value of a = %q, %v", v, err)
		}
		if !kept {
			checkErr(t, err, engine.ErrLimit)
		}
		checkErr(t, x.Put("a", "4"), engine.ErrReadOnly)
		_, err = c.Begin(engine.TxnOptions{AsOf: 1000})
		checkErr(t, err, engine.ErrLimit)
	}
}

func TestOpenSnapshotBlocksGC(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	kit.Store(t, c, "a", "old", "z", "old")
	r := kit.Begin(t, c, engine.TxnOptions{})
	for i := range 20 {
		kit.Store(t, c, "a", fmt.Sprint(i), "z", fmt.Sprint(i))
	}
	x := kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, x.Delete("a"))
	kit.Commit(t, x)
	if got := kit.Pairs(t, r, "", "", 0); got != "a=old z=old" {
		t.Errorf("snapshot scan = %q", got)
	}
}

// anomaly tries to produce an anomaly at an isolation level, and reports whether it occurred.
type anomaly func(t *testing.T, c *engine.Cluster, level engine.TxnOptions) bool

func TestAnomaliesByIsolationLevel(t *testing.T) {
	levels := []engine.Isolation{engine.ReadCommitted, engine.Snapshot, engine.Serializable}
	const none = ""
	for name, a := range map[string]struct {
		happens anomaly
		// allowed lists the isolation levels at which the anomaly must occur.
		allowed string
	}{
		"dirty read":                {dirtyRead, none},
		"dirty write":               {dirtyWrite, none},
		"non-repeatable read":       {nonRepeatableRead, "read-committed"},
		"read skew":                 {readSkew, "read-committed"},
		"phantom":                   {phantom, "read-committed"},
		"lost update":               {lostUpdate, "read-committed"},
		"lost increment":            {lostIncrement, none},
		"long fork":                 {longFork, none},
		"write skew":                {writeSkew, "read-committed snapshot"},
		"write skew over a range":   {rangeWriteSkew, "read-committed snapshot"},
		"read-only anomaly of 2004": {readOnlyAnomaly, "read-committed snapshot"},
	} {
		for _, level := range levels {
			t.Run(name+"/"+level.String(), func(t *testing.T) {
				c := kit.Cluster(t, engine.Options{})
				kit.Store(t, c, "x", "50", "b", "50")
				allowed := strings.Contains(a.allowed, level.String())
				if happened := a.happens(t, c, engine.TxnOptions{Isolation: level}); happened != allowed {
					t.Errorf("occurred = %v, allowed = %v", happened, allowed)
				}
			})
		}
	}
}

// commitBoth commits the transactions in order, and reports whether both succeeded.
func commitBoth(one, two *engine.Txn) bool {
	_, err1 := one.Commit()
	_, err2 := two.Commit()
	return err1 == nil && err2 == nil
}

func dirtyRead(t *testing.T, c *engine.Cluster, o engine.TxnOptions) bool {
	w, r := kit.Begin(t, c, o), kit.Begin(t, c, o)
	kit.Must(t, w.Put("x", "dirty"))
	seen := kit.Get(t, r, "x")
	kit.Must(t, w.Rollback())
	return seen == "dirty" || kit.Get(t, r, "x") == "dirty"
}

func dirtyWrite(t *testing.T, c *engine.Cluster, o engine.TxnOptions) bool {
	one, two := kit.Begin(t, c, o), kit.Begin(t, c, o)
	kit.Must(t, one.Put("x", "1"))
	kit.Must(t, two.Put("x", "2"))
	kit.Must(t, two.Put("b", "2"))
	kit.Must(t, one.Put("b", "1"))
	one.Commit()
	two.Commit()
	return kit.Read(t, c, "x") != kit.Read(t, c, "b")
}

func nonRepeatableRead(t *testing.T, c *engine.Cluster, o engine.TxnOptions) bool {
	r := kit.Begin(t, c, o)
	first := kit.Get(t, r, "x")
	kit.Store(t, c, "x", "changed")
	return kit.Get(t, r, "x") != first
}

func readSkew(t *testing.T, c *engine.Cluster, o engine.TxnOptions) bool {
	r := kit.Begin(t, c, o)
	x := kit.Get(t, r, "x")
	kit.Store(t, c, "x", "0", "b", "100")
	b := kit.Get(t, r, "b")
	return x == "50" && b == "100"
}

func phantom(t *testing.T, c *engine.Cluster, o engine.TxnOptions) bool {
	r := kit.Begin(t, c, o)
	before := kit.Pairs(t, r, "", "", 0)
	kit.Store(t, c, "m", "new")
	return kit.Pairs(t, r, "", "", 0) != before
}

func lostUpdate(t *testing.T, c *engine.Cluster, o engine.TxnOptions) bool {
	one, two := kit.Begin(t, c, o), kit.Begin(t, c, o)
	kit.Get(t, one, "x")
	kit.Get(t, two, "x")
	kit.Must(t, one.Put("x", "60"))
	kit.Must(t, two.Put("x", "70"))
	return commitBoth(one, two)
}

func lostIncrement(t *testing.T, c *engine.Cluster, o engine.TxnOptions) bool {
	one, two := kit.Begin(t, c, o), kit.Begin(t, c, o)
	one.Increment("x", 10)
	two.Increment("x", 20)
	return commitBoth(one, two) && kit.Read(t, c, "x") != "80"
}

// longFork has two readers that disagree about the order of two writes.
func longFork(t *testing.T, c *engine.Cluster, o engine.TxnOptions) bool {
	r1 := kit.Begin(t, c, o)
	kit.Store(t, c, "x", "new")
	r2 := kit.Begin(t, c, o)
	x1, x2 := kit.Get(t, r1, "x"), kit.Get(t, r2, "x")
	kit.Store(t, c, "b", "new")
	b1, b2 := kit.Get(t, r1, "b"), kit.Get(t, r2, "b")
	forked := x1 == "50" && b1 == "new" && x2 == "new" && b2 == "50"
	// READ COMMITTED takes a new snapshot for each read, so these results are no fork there.
	return forked && o.Isolation != engine.ReadCommitted
}

func writeSkew(t *testing.T, c *engine.Cluster, o engine.TxnOptions) bool {
	one, two := kit.Begin(t, c, o), kit.Begin(t, c, o)
	kit.Get(t, one, "x")
	kit.Get(t, two, "b")
	kit.Must(t, one.Put("b", "-10"))
	kit.Must(t, two.Put("x", "-10"))
	return commitBoth(one, two)
}

func rangeWriteSkew(t *testing.T, c *engine.Cluster, o engine.TxnOptions) bool {
	one, two := kit.Begin(t, c, o), kit.Begin(t, c, o)
	kit.Pairs(t, one, "d", "e", 0)
	kit.Pairs(t, two, "t", "u", 0)
	kit.Must(t, one.Put("t1", "1"))
	kit.Must(t, two.Put("d1", "1"))
	return commitBoth(one, two)
}

// readOnlyAnomaly (Fekete, O'Neil and O'Neil 2004) has a reader that sees a deposit but not a
// withdrawal, although the withdrawal's overdraft penalty shows that it came first.
func readOnlyAnomaly(t *testing.T, c *engine.Cluster, o engine.TxnOptions) bool {
	withdraw := kit.Begin(t, c, o)
	kit.Get(t, withdraw, "x")
	kit.Get(t, withdraw, "b")
	kit.Store(t, c, "b", "70") // the deposit
	o.ReadOnly = true
	reader := kit.Begin(t, c, o)
	seen := kit.Get(t, reader, "x") == "50" && kit.Get(t, reader, "b") == "70"
	kit.Commit(t, reader)
	kit.Must(t, withdraw.Put("x", "-11"))
	_, err := withdraw.Commit()
	return seen && err == nil
}

// 3. Concurrency.

func TestNoWait(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	holder := kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, holder.Lock("bob"))
	x := kit.Begin(t, c, engine.TxnOptions{NoWait: true})
	err := x.Lock("bob")
	checkErr(t, err, engine.ErrWaiting)
	checkMentions(t, err, "T1", "T2", "bob")
	kit.Must(t, holder.Rollback())
	kit.Must(t, x.Lock("bob"))
}

func TestBlockedCallersAreWoken(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	holder := kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, holder.Lock("n"))
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			x := kit.Begin(t, c, engine.TxnOptions{Pessimistic: true, Isolation: engine.ReadCommitted})
			if _, err := x.Increment("n", 1); err != nil {
				t.Error(err)
			}
			if _, err := x.Commit(); err != nil {
				t.Error(err)
			}
		})
	}
	kit.Must(t, holder.Rollback())
	all.Wait()
	if got := kit.Read(t, c, "n"); got != "8" {
		t.Errorf("n is %s", got)
	}
}

// Goroutines increment two keys in opposite orders with Get and Put. Under each deadlock policy all
// of them finish, and no increment is lost.
func TestLockingFromGoroutines(t *testing.T) {
	const clients, rounds = 4, 50
	policies := []engine.DeadlockPolicy{engine.DetectDeadlocks, engine.WaitDie, engine.WoundWait}
	for _, policy := range policies {
		c, err := engine.New(engine.Options{History: true, Settings: engine.Settings{Deadlock: policy}})
		if err != nil {
			t.Fatal(err)
		}
		var wg sync.WaitGroup
		for i := range clients {
			keys := []string{"bob", "zoe", "bob"}[i%2:][:2]
			wg.Go(func() {
				for done := 0; done < rounds; {
					if err := incrementUnderLocks(c, keys); err == nil {
						done++
					} else if !errors.Is(err, engine.ErrDeadlock) {
						t.Errorf("%v: %v", policy, err)
						return
					}
				}
			})
		}
		wg.Wait()
		versions := c.VersionViews("zoe")
		if got := versions[len(versions)-1].Value; got != strconv.Itoa(clients*rounds) {
			t.Errorf("%v: zoe is %s after %d increments", policy, got, clients*rounds)
		}
		if anomalies := c.Check(engine.CheckSerializable); len(anomalies) > 0 {
			t.Errorf("%v: %v", policy, anomalies)
		}
	}
}

func incrementUnderLocks(c *engine.Cluster, keys []string) error {
	txn, err := c.Begin(engine.TxnOptions{Locking: true})
	if err != nil {
		return err
	}
	defer txn.Rollback()
	for _, key := range keys {
		value, _, err := txn.Get(key)
		if err != nil {
			return err
		}
		n, _ := strconv.Atoi(value) // a missing key counts as 0
		if err := txn.Put(key, strconv.Itoa(n+1)); err != nil {
			return err
		}
	}
	_, err = txn.Commit()
	return err
}

// 4. Conflicts.

func TestFirstCommitterWins(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	one, two := kit.Begin(t, c, engine.TxnOptions{}), kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, one.Delete("bob"))
	kit.Must(t, two.Put("bob", "2"))
	kit.Must(t, two.Put("zoe", "2"))
	kit.Commit(t, one)
	info, err := two.Commit()
	checkErr(t, err, engine.ErrConflict)
	checkMentions(t, err, "bob", "T1", "T2", "@3", "@2")
	if want := (engine.Participant{Node: "n1", Vote: "no"}); info.Participants[0].Node != want.Node ||
		info.Participants[0].Vote != want.Vote {
		t.Errorf("votes = %+v", info.Participants)
	}
	var e *engine.Error
	if !errors.As(err, &e) || e.Key != "bob" || e.Txn != 2 || e.Other != 1 {
		t.Errorf("error fields = %+v", e)
	}
	if kit.Read(t, c, "zoe") != "" {
		t.Error("the aborted transaction left a write")
	}
	kit.Store(t, c, "bob", "3")
}

func TestFailedTxnRejectsOperations(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	x := kit.Begin(t, c, engine.TxnOptions{Pessimistic: true})
	kit.Get(t, x, "bob")
	kit.Store(t, c, "bob", "1")
	checkErr(t, x.Put("bob", "2"), engine.ErrConflict)
	checkErr(t, x.Put("other", "2"), engine.ErrTxnAborted)
	_, err := x.Commit()
	checkErr(t, err, engine.ErrTxnAborted)
	checkErr(t, x.Rollback(), engine.ErrNoTxn)
}

func TestDisjointWritesDoNotConflict(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	one, two := kit.Begin(t, c, engine.TxnOptions{}), kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, one.Put("a", "1"))
	kit.Must(t, two.Put("b", "2"))
	kit.Commit(t, one)
	kit.Commit(t, two)
}

func TestDeadlockAbortsYoungest(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	one, two := kit.Begin(t, c, engine.TxnOptions{}), kit.Begin(t, c, engine.TxnOptions{NoWait: true})
	kit.Must(t, one.Lock("a"))
	kit.Must(t, two.Lock("z"))
	checkErr(t, two.Lock("a"), engine.ErrWaiting)
	kit.Must(t, one.Lock("z")) // closes the cycle; T2 is the victim
	err := two.Lock("a")
	checkErr(t, err, engine.ErrDeadlock)
	checkMentions(t, err, "T1", "T2")
}

// 5. Recovery.

func TestCommitsSurviveCrashOfAllNodes(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	kit.Store(t, c, "a", "1", "k", "2", "z", "3")
	open := kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, open.Put("a", "never committed"))
	for _, n := range c.NodeNames() {
		kit.Must(t, c.Kill(n))
	}
	_, err := c.Begin(engine.TxnOptions{})
	checkErr(t, err, engine.ErrUnavailable)
	for _, n := range c.NodeNames() {
		kit.Must(t, c.Recover(n))
	}
	if got := kit.Pairs(t, kit.Begin(t, c, engine.TxnOptions{}), "", "", 0); got != "a=1 k=2 z=3" {
		t.Errorf("scan = %q", got)
	}
	_, err = open.Commit()
	checkErr(t, err, engine.ErrUnavailable)
	checkMentions(t, err, "T2", "n1")
}

func TestOneNodeDown(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	kit.Store(t, c, "a", "1", "z", "1")
	kit.Must(t, c.Kill("n3"))
	checkErr(t, c.Kill("n3"), engine.ErrNodeDown)
	checkErr(t, c.Recover("n1"), engine.ErrNodeUp)
	checkErr(t, c.Kill("n9"), engine.ErrNoSuchNode)
	kit.Store(t, c, "a", "2", "k", "2")
	x := kit.Begin(t, c, engine.TxnOptions{})
	_, _, err := x.Get("z")
	checkErr(t, err, engine.ErrUnavailable)
	checkMentions(t, err, "n3")
	kit.Must(t, x.Put("a", "3"))
	kit.Must(t, x.Put("z", "3"))
	_, err = x.Commit()
	checkErr(t, err, engine.ErrUnavailable)
	checkMentions(t, err, "n3")
	kit.Must(t, c.Recover("n3"))
	if kit.Read(t, c, "a") != "2" || kit.Read(t, c, "z") != "1" {
		t.Errorf("a is %q, z is %q", kit.Read(t, c, "a"), kit.Read(t, c, "z"))
	}
}

func TestUnknownOutcomeResolvedByStatus(t *testing.T) {
	for point, outcome := range map[string]string{
		"prepare.send": "aborted", "votes.in": "aborted", "decision.logged": "committed",
	} {
		t.Run(point, func(t *testing.T) {
			c := kit.Cluster(t, engine.Options{KeepOutcomes: true})
			x := kit.Begin(t, c, engine.TxnOptions{Node: "n2"})
			kit.Must(t, x.Put("a", "1"))
			kit.Must(t, x.Put("z", "1"))
			kit.Must(t, c.KillAt("n2", point, 1))
			_, err := x.Commit()
			checkErr(t, err, engine.ErrOutcomeUnknown)
			checkMentions(t, err, "T1", "n2")
			kit.Must(t, c.Recover("n2"))
			status, err := c.Status(x.ID())
			kit.Must(t, err)
			if status.Outcome != outcome || (kit.Read(t, c, "a") == "1") != (outcome == "committed") {
				t.Errorf("STATUS says %s, a is %q", status.Outcome, kit.Read(t, c, "a"))
			}
		})
	}
}

func TestCheckpointTruncatesLog(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	for i := range 100 {
		kit.Store(t, c, fmt.Sprintf("a%02d", i), "1", fmt.Sprintf("z%02d", i), "1")
	}
	x := kit.Begin(t, c, engine.TxnOptions{})
	before := kit.Pairs(t, x, "", "", 0)
	kit.Must(t, c.Checkpoint(""))
	kit.Store(t, c, "b", "after")
	for _, n := range c.NodeNames() {
		kit.Must(t, c.Kill(n))
		kit.Must(t, c.Recover(n))
	}
	records, err := c.Records("n1", 0)
	kit.Must(t, err)
	if len(records) > 3 {
		t.Errorf("the log of n1 still has %d records", len(records))
	}
	after := kit.Pairs(t, kit.Begin(t, c, engine.TxnOptions{}), "", "", 0)
	if strings.Replace(after, "b=after ", "", 1) != before {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
}

func TestCorruptLogStopsRecovery(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	kit.Store(t, c, "a", "1")
	kit.Store(t, c, "b", "1")
	kit.Must(t, c.Corrupt("n1", 1))
	kit.Must(t, c.Kill("n1"))
	err := c.Recover("n1")
	checkErr(t, err, engine.ErrCorrupt)
	checkMentions(t, err, "n1", "LSN 1")
	kit.Must(t, c.Corrupt("n1", 1)) // flips the bit back
	kit.Must(t, c.Recover("n1"))
	if kit.Read(t, c, "a") != "1" {
		t.Error("a is lost")
	}
}

// 6. Stress.

func TestDeterministicTrace(t *testing.T) {
	run := func(seed uint64) string {
		c := kit.Cluster(t, engine.Options{Seed: seed, Nodes: 5, Trace: 1 << 16, Settings: engine.Settings{
			Sync: 5 * time.Millisecond, LatencyMin: time.Millisecond, LatencyMax: 9 * time.Millisecond,
		}})
		for i := range 40 {
			level := engine.Isolation(i % 3)
			x := kit.Begin(t, c, engine.TxnOptions{Isolation: level, Node: c.LiveNodes()[0]})
			for k := range 1 + i%4 {
				x.Increment(string(rune('a'+(i*7+k*5)%26)), int64(i))
			}
			x.Commit()
			if i%10 == 3 {
				kit.Must(t, c.Kill(fmt.Sprintf("n%d", 1+i%5)))
			} else if i%10 == 8 {
				kit.Must(t, c.Recover(fmt.Sprintf("n%d", 1+(i-5)%5)))
			}
		}
		return fmt.Sprint(c.Trace(0), c.Stats(), c.Now())
	}
	first := run(1)
	if again := run(1); again != first {
		t.Error("two runs of seed 1 differ")
	}
	if run(2) == first {
		t.Error("seeds 1 and 2 give the same trace")
	}
}

// Goroutines transfer money across five nodes. Every 500 transactions a node is killed, sometimes
// during a commit, and it is recovered later. The total is conserved, every acknowledged write
// survives, and no failed write appears.
func TestBankUnderCrashes(t *testing.T) {
	b := newBank(t, testsize.Pick[int64](5_000, 30_000))
	var all sync.WaitGroup
	for w := range 16 {
		all.Go(func() { b.runWorker(w) })
	}
	all.Wait()
	b.recoverAll()
	b.audit()
	b.verify()
}

const (
	accounts = 200
	deposit  = 100
)

// bank holds the cluster and the results that its clients received.
type bank struct {
	*testing.T
	*engine.Cluster
	transfers int64 // the number to run
	done      atomic.Int64
	mu        sync.Mutex // guards the fields below
	acked     map[ackedWrite]bool
	failed    map[string]bool // the values written by failed transactions
	unknown   int
}

// ackedWrite is a version whose commit was acknowledged.
type ackedWrite struct {
	key, value string
	ts         uint64
}

func newBank(t *testing.T, transfers int64) *bank {
	b := &bank{
		T: t, transfers: transfers, acked: map[ackedWrite]bool{}, failed: map[string]bool{},
		Cluster: kit.Cluster(t, engine.Options{Nodes: 5, KeepVersions: true}),
	}
	x := kit.Begin(t, b.Cluster, engine.TxnOptions{})
	for i := range accounts {
		kit.Must(t, x.Put(account(i), amount(deposit, "first")))
	}
	kit.Commit(t, x)
	return b
}

func account(i int) string { return fmt.Sprintf("%c%03d", 'a'+i%26, i) }

// amount formats a balance. The name makes the value unique.
func amount(n int, name string) string { return fmt.Sprintf("%d of %s", n, name) }

func balanceOf(value string) (n int) {
	fmt.Sscanf(value, "%d", &n)
	return n
}

// runWorker runs transfers until the total is reached. Every second worker uses NoWait, so that
// some worker always makes progress and recovers the killed nodes.
func (b *bank) runWorker(worker int) {
	random := uint64(worker + 1)
	draw := func(n int) int {
		// A linear congruential generator, with the constants of Knuth's MMIX.
		random = random*6364136223846793005 + 1442695040888963407
		return int(random>>33) % n
	}
	for {
		n := b.done.Add(1)
		if n > b.transfers {
			return
		}
		switch {
		case n%500 == 0 && n < b.transfers: // after the last transfer no worker would recover it
			b.crash(draw(5), draw(3), draw(4))
		case n%500 == 250:
			b.recoverAll()
		case n%1000 == 100:
			b.audit()
		}
		from, to := draw(accounts), draw(accounts)
		if from != to {
			b.transfer(account(from), account(to), 1+draw(9), worker, n)
		}
	}
}

func (b *bank) transfer(from, to string, money, w int, n int64) {
	levels := []engine.Isolation{engine.Snapshot, engine.Serializable}
	x, err := b.Begin(engine.TxnOptions{
		Isolation: levels[w/2%2], NoWait: w%2 == 0, Pessimistic: w%5 == 4,
	})
	if err != nil {
		return // no node is up
	}
	name := fmt.Sprintf("w%d-%d", w, n)
	var left, right string
	for _, step := range []func() error{
		func() error { v, _, err := x.Get(from); left = amount(balanceOf(v)-money, name); return err },
		func() error { v, _, err := x.Get(to); right = amount(balanceOf(v)+money, name); return err },
		func() error { return x.Put(from, left) },
		func() error { return x.Put(to, right) },
	} {
		if err := step(); err != nil {
			b.checkExpected(err)
			x.Rollback()
			return
		}
	}
	info, err := x.Commit()
	// A NoWait COMMIT is blocked, so give it up. If the rollback succeeds, the transaction counts
	// as failed; otherwise the COMMIT may have been decided.
	if errors.Is(err, engine.ErrWaiting) {
		if err = x.Rollback(); err == nil {
			err = engine.ErrConflict
		} else {
			err = engine.ErrOutcomeUnknown
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case err == nil:
		b.acked[ackedWrite{from, left, info.CommitTS}] = true
		b.acked[ackedWrite{to, right, info.CommitTS}] = true
	case errors.Is(err, engine.ErrOutcomeUnknown):
		b.unknown++
	default:
		b.checkExpected(err)
		b.failed[left], b.failed[right] = true, true
	}
}

// checkExpected fails the test on an error that neither a crash nor a concurrent client can cause.
func (b *bank) checkExpected(err error) {
	for _, kind := range []error{
		engine.ErrConflict, engine.ErrDeadlock, engine.ErrUnavailable, engine.ErrWaiting,
		engine.ErrTxnAborted,
	} {
		if errors.Is(err, kind) {
			return
		}
	}
	b.Error(err)
}

// crash kills a node, either now or during a future commit.
func (b *bank) crash(n, how, point int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	name := fmt.Sprintf("n%d", n+1)
	if how == 0 {
		b.Kill(name)
		return
	}
	points := []string{"votes.in", "decision.logged", "vote.sent", "decision.received"}
	if err := b.KillAt(name, points[point], 1); err != nil {
		b.Error(err)
	}
}

func (b *bank) recoverAll() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.KillClear()
	for _, n := range b.NodeNames() {
		if !slices.Contains(b.LiveNodes(), n) {
			if err := b.Recover(n); err != nil && !errors.Is(err, engine.ErrNodeUp) {
				b.Error(err)
			}
		}
	}
}

// audit checks the total of one snapshot, if every node replies.
func (b *bank) audit() {
	x, err := b.Begin(engine.TxnOptions{ReadOnly: true, NoWait: true})
	if err != nil {
		return
	}
	defer x.Rollback()
	total, n := 0, 0
	err = x.Scan("", "", 0, func(_, v string) bool { total, n = total+balanceOf(v), n+1; return true })
	if err != nil {
		b.checkExpected(err)
		return
	}
	if total != accounts*deposit || n != accounts {
		b.Errorf("total is %d in %d accounts", total, n)
	}
}

// verify compares the clients' results with the stored versions.
func (b *bank) verify() {
	if views, err := b.LockViews(""); err != nil || len(views) > 0 || len(b.TxnViews()) > 0 {
		b.Errorf("leftover locks and transactions: %v %v %v", views, b.TxnViews(), err)
	}
	have := map[ackedWrite]bool{}
	for _, v := range b.VersionViews("") {
		have[ackedWrite{v.Key, v.Value, v.CommitTS}] = true
		if b.failed[v.Value] {
			b.Errorf("%s has %q, written by a transaction that was reported as failed", v.Key, v.Value)
		}
	}
	for w := range b.acked {
		if !have[w] {
			b.Errorf("acknowledged write %+v is lost", w)
		}
	}
	if len(b.acked) < int(b.transfers) {
		b.Errorf("of %d transfers only %d were acknowledged", b.transfers, len(b.acked)/2)
	}
	b.Logf("%d acknowledged, %d unknown, %v", len(b.acked)/2, b.unknown, b.Stats())
}
