package engine_test

import (
	"errors"
	"fmt"
	"runtime"
	"testing"
	"time"

	"conclave/engine"
	"conclave/engine/enginetest"
	"conclave/engine/protocol"
)

// Deadlock detection on a chain of waiters costs a few messages per waiter, whether each waits for
// an older or a younger transaction (rule L3).
func TestWaitChainMessagesAreLinear(t *testing.T) {
	messages := func(n, next int) int64 {
		c := enginetest.Cluster(t, engine.Options{})
		txns := make([]*engine.Txn, n)
		put := func(i, key int) {
			name := fmt.Sprintf("key%d", key)
			c.Settle(txns[i].Submit(engine.Op{Kind: engine.OpPut, Key: name, Value: "1"}))
		}
		for i := range txns {
			txns[i], _ = c.Begin(engine.TxnOptions{Pessimistic: true})
			put(i, i)
		}
		before := c.Counters().Messages
		for i := range txns {
			if 0 <= i+next && i+next < n {
				put(i, i+next)
			}
		}
		c.Advance(time.Second) // waiting requests are retransmitted
		return c.Counters().Messages - before
	}
	for _, next := range []int{-1, 1} {
		few, many := messages(100, next), messages(400, next)
		if many > 6*few {
			t.Errorf("direction %+d: %d messages for 100 waiters, %d for 400", next, few, many)
		}
	}
}

// Each new reader of a prepared key makes its node inquire again. The other readers are notified
// only when the answer changes (rule P5).
func TestReaderQueueMessagesAreLinear(t *testing.T) {
	messages := func(n int) int64 {
		c := enginetest.Cluster(t, engine.Options{})
		prepare(t, c, "1")
		var readers []*engine.Ticket
		read := func() {
			txn, _ := c.Begin(engine.TxnOptions{Node: "n3"})
			readers = append(readers, txn.Submit(engine.Op{Kind: engine.OpGet, Key: "k1"}))
			c.Settle(readers[len(readers)-1])
		}
		for range n {
			read()
		}
		c.Kill("n1")
		read()
		for i, k := range readers {
			if w, _ := k.Waits(); w.Reason != "indoubt" {
				t.Fatalf("reader %d of %d waits for %+v", i, n, w)
			}
		}
		return c.Counters().Messages
	}
	if few, many := messages(100), messages(400); many > 5*few {
		t.Errorf("%d messages for 100 readers, %d for 400", few, many)
	}
}

// prepare leaves a transaction of coordinator n1 prepared on n2 and n3.
func prepare(t *testing.T, c *engine.Cluster, name string) {
	txn, _ := c.Begin(engine.TxnOptions{})
	txn.Put("k"+name, "1")
	txn.Put("z"+name, "1")
	if err := txn.Prepare(name); err != nil {
		t.Fatal(err)
	}
}

func TestInDoubtSince(t *testing.T) {
	for trace, want := range map[int]string{1000: "[1s 2s 1s 2s]", 0: "[-1ns -1ns -1ns -1ns]"} {
		c := enginetest.Cluster(t, engine.Options{Trace: trace})
		for _, name := range []string{"1", "2"} {
			c.Advance(time.Second)
			prepare(t, c, name)
		}
		var since []time.Duration
		for _, d := range c.InDoubt() {
			since = append(since, time.Duration(d.Since))
		}
		if fmt.Sprint(since) != want {
			t.Errorf("trace length %d: Since = %v, want %s", trace, since, want)
		}
	}
}

func TestInDoubtReadsLogOnce(t *testing.T) {
	allocations := func(n int) float64 {
		c := enginetest.Cluster(t, engine.Options{})
		for i := range n {
			prepare(t, c, fmt.Sprint(i))
		}
		for i, d := range c.InDoubt()[:n] {
			if d.LSN != uint64(i+1) || d.Verdict != "undecided" {
				t.Fatalf("in-doubt transaction %d is %+v", i, d)
			}
		}
		return testing.AllocsPerRun(1, func() { c.InDoubt() })
	}
	if few, many := allocations(30), allocations(300); many > 15*few {
		t.Errorf("%.0f allocations for 30 in-doubt transactions, %.0f for 300", few, many)
	}
}

// A wait-for cycle loses exactly one victim as soon as the probes have arrived, without a timeout,
// whichever transaction closes it, and also if all begin to wait at once.
func TestDeadlockDetectedWithoutTimeout(t *testing.T) {
	for n := 2; n <= 14; n += 3 {
		for seed := uint64(1); seed <= 40; seed++ {
			o := engine.Options{Nodes: n, Seed: seed}
			together := seed%3 == 0 // they begin to wait at the same moment
			o.Settings.LatencyMin, o.Settings.LatencyMax = 10*time.Microsecond, 40*time.Microsecond
			if together {
				o.Settings.LatencyMax = 10 * time.Microsecond
			}
			c := enginetest.Cluster(t, o)
			txns := make([]*engine.Txn, n)
			put := func(i, key int) *engine.Ticket {
				name := string(rune('b' + key%n*26/n))
				return txns[i].Submit(engine.Op{Kind: engine.OpPut, Key: name, Value: "1"})
			}
			for i := range txns {
				coordinator := fmt.Sprintf("n%d", i+1)
				txns[i], _ = c.Begin(engine.TxnOptions{Pessimistic: true, Node: coordinator})
				c.Settle(put(i, i))
			}
			start, ended := c.Counters().Now, 0
			for i := range txns {
				// ascending or descending, from any start
				i = (i*(1+int(seed)%2*(n-2)) + int(seed)) % n
				if k := put(i, i+1); !together {
					c.Settle(k)
				}
			}
			c.Settle(nil)
			for _, txn := range txns {
				if txn.State() == "failed" {
					ended++
				}
			}
			if took := time.Duration(c.Counters().Now - start); ended != 1 || took > 50*time.Millisecond {
				t.Fatalf("%d nodes, seed %d: %d victims after %v", n, seed, ended, took)
			}
		}
	}
}

// Every PREPARED record lists all participants. Replay must not allocate that list once for each
// record.
func TestManyRangeReplayMemoryIsLinear(t *testing.T) {
	allocated := func(ranges int) uint64 {
		c := enginetest.Cluster(t, engine.Options{})
		c.SetHistory(true)
		for i := range ranges {
			c.Split(fmt.Sprint("k", 1000+i), "")
		}
		txn, _ := c.Begin(engine.TxnOptions{})
		for i := range ranges {
			txn.Put(fmt.Sprint("k", 1000+i), "1")
		}
		if _, err := txn.Commit(); err != nil {
			t.Fatal(err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if c.Kill("n2") != nil || c.Recover("n2") != nil || len(c.Check(engine.CheckOwn)) > 0 {
			t.Fatal("recovery failed, or the history has an anomaly")
		}
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	if few, many := allocated(100), allocated(1000); many > 20*few {
		t.Errorf("%d bytes for 100 ranges, %d for 1,000", few, many)
	}
}

// A SPLIT does not visit the other ranges of its node, or the keys of its larger half.
func TestSplitMemoryIsLinear(t *testing.T) {
	allocated := func(ranges, direction int) uint64 {
		c := enginetest.Cluster(t, engine.Options{})
		key := func(i int) string { return fmt.Sprint("k", 5000+direction*i) }
		txn, _ := c.Begin(engine.TxnOptions{})
		for i := range ranges {
			txn.Put(key(i), "1")
		}
		if _, err := txn.Commit(); err != nil {
			t.Fatal(err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for i := range ranges {
			if err := c.Split(key(i), ""); err != nil {
				t.Fatal(err)
			}
		}
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	for _, direction := range []int{-1, 1} {
		if few, many := allocated(200, direction), allocated(2000, direction); many > 15*few {
			t.Errorf("direction %+d: %d bytes for 200 splits, %d for 2,000", direction, few, many)
		}
	}
}

// Recovery does not replay the START records of all earlier restarts (rule G3).
func TestRestartsKeepLogShort(t *testing.T) {
	for _, o := range []engine.Options{
		{}, {Replicas: 3}, {Settings: engine.Settings{Sync: time.Millisecond}},
	} {
		c := enginetest.Cluster(t, o)
		prepare(t, c, "1")
		for i := range 250 {
			if err := errors.Join(c.Kill("n2"), c.Recover("n2")); err != nil {
				t.Fatal(err)
			}
			records, _ := c.Records("n2", 0)
			if len(records) > 150 || i < 99 && len(records) <= i {
				t.Fatalf("%+v: %d records after %d restarts", o, len(records), i+1)
			}
		}
		c.Advance(time.Second)
		if n := len(c.InDoubt()); n != 2 {
			t.Errorf("%+v: %d participants are in doubt, want 2", o, n)
		}
	}
}

// After a crash of the coordinator, very many participants do not all query each other, and still
// learn a decision that has reached only the first of them.
func TestManyRangeTerminationIsLinear(t *testing.T) {
	const ranges = protocol.MaxParticipants + 1
	c := enginetest.Cluster(t, engine.Options{})
	txn, _ := c.Begin(engine.TxnOptions{Node: "n1"})
	for i := range ranges {
		key := fmt.Sprint("k", 1000+i)
		if err := errors.Join(c.Split(key, ""), txn.Put(key, "1")); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.KillAt("n1", "decision.sent.first", 1); err != nil {
		t.Fatal(err)
	}
	if _, err := txn.Commit(); err != nil {
		t.Fatal(err)
	}
	if n := len(c.InDoubt()); n != ranges-1 {
		t.Fatalf("%d ranges are in doubt after the crash, want %d", n, ranges-1)
	}
	c.Advance(10 * time.Second)
	if n, messages := len(c.InDoubt()), c.Counters().Messages; n > 0 || messages > 30*ranges {
		t.Errorf("%d ranges are still in doubt, after %d messages", n, messages)
	}
}

// commitWork is what some transactions cost, counted and not timed.
type commitWork struct {
	events            uint64
	messages, records int64
	allocatedBytes    uint64
}

// The work of a commit depends neither on the size of the store nor on the number of earlier commits,
// whether or not old versions are collected.
func TestWorkPerCommitIsConstant(t *testing.T) {
	const smallStore, largeStore = 20, 1500
	for _, o := range []engine.Options{
		{}, {Replicas: 3}, {History: true, KeepOutcomes: true},
		{Settings: engine.Settings{Protocol: engine.Percolator}},
	} {
		for _, gc := range []string{"off", "on", "held back by a reader"} {
			o.KeepVersions = gc == "off"
			hasReader := gc == "held back by a reader"
			small, large := measureCommits(t, o, smallStore, hasReader), measureCommits(t, o, largeStore, hasReader)
			// Slabs and logs grow in steps of up to this size.
			const slack = 192 << 10
			isConstant := large.events == small.events && large.messages == small.messages &&
				large.records == small.records && large.allocatedBytes <= 2*small.allocatedBytes+slack
			if !isConstant {
				t.Errorf("%+v with gc %s:\n%d keys: %+v\n%d keys: %+v", o, gc, smallStore, small, largeStore, large)
			}
		}
	}
}

// measureCommits writes numKeys keys twice in each of two ranges, and returns the work of 40 further
// transactions, half of which commit in one phase.
func measureCommits(t *testing.T, o engine.Options, numKeys int, hasReader bool) commitWork {
	c := enginetest.Cluster(t, o)
	if hasReader {
		enginetest.Begin(t, c, engine.TxnOptions{})
	}
	var pairs []string
	for i := range numKeys {
		pairs = append(pairs, fmt.Sprint("a", i), "1", fmt.Sprint("z", i), "1")
	}
	enginetest.Store(t, c, pairs...)
	enginetest.Store(t, c, pairs...)
	commit := func(n int) {
		for range n / 2 {
			enginetest.Store(t, c, "a0", "2")
			enginetest.Store(t, c, "a1", "2", "z1", "2")
		}
		c.Advance(time.Second)
	}
	commit(4)
	enginetest.Must(t, c.CheckReplicas()) // followers apply their entries only when needed
	var memBefore, memAfter runtime.MemStats
	before := c.Counters()
	runtime.ReadMemStats(&memBefore)
	commit(40)
	runtime.ReadMemStats(&memAfter)
	after := c.Counters()
	return commitWork{
		events: after.Events - before.Events, messages: after.Messages - before.Messages,
		records: after.Records - before.Records, allocatedBytes: memAfter.TotalAlloc - memBefore.TotalAlloc,
	}
}
