package engine

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"conclave/engine/view"
)

// The following tests cover the locking scan of one key that takes a single request (rule L9).

var locksRows = TxnOptions{Isolation: ReadCommitted, Pessimistic: true, Node: "n1"}

// doAsServer starts an operation as the server does. The function that it returns reports the result.
func doAsServer(t *Txn, op Op) func() (Result, bool) { return doWithParent(t, op, "") }

func doWithParent(t *Txn, op Op, parent string) func() (Result, bool) {
	return pollOf(t.Do(&op, parent))
}

func pollOf(done *Result, ticket *Ticket, _ int64) func() (Result, bool) {
	if ticket == nil {
		result := *done
		return func() (Result, bool) { return result, true }
	}
	return func() (Result, bool) { return ticket.Result(), ticket.Done() }
}

func lockRow(key string) Op { return Op{Kind: OpScan, Key: key, To: key + "\x00", Lock: Exclusive} }

func TestLockReadsRow(t *testing.T) {
	for _, test := range []struct {
		name, key string
		other     Op // of a transaction that commits after the scan has started
		waits     bool
		want      string
		messages  int64 // if it does not wait
	}{
		{"free", "zoe", Op{Kind: OpGet, Key: "zoe"}, false, "[{zoe 1}]", 2},
		{"absent", "zed", Op{Kind: OpGet, Key: "zed"}, false, "[]", 4},
		{"being inserted", "zed", Op{Kind: OpPut, Key: "zed", Value: "2"}, false, "[]", 4},
		{"being updated", "zoe", Op{Kind: OpPut, Key: "zoe", Value: "2"}, true, "[{zoe 2}]", 0},
		{"being deleted", "zoe", Op{Kind: OpDelete, Key: "zoe"}, true, "[]", 0},
	} {
		h := newHarness(t, Options{})
		h.store("zoe", "1")
		other, x := h.begin(locksRows), h.begin(locksRows)
		doAsServer(other, test.other)
		before := h.Counters().Messages
		poll := doAsServer(x, lockRow(test.key))
		sent := h.Counters().Messages - before
		if _, isDone := poll(); isDone == test.waits || isDone && sent != test.messages {
			t.Errorf("%s: done is %v after %d messages", test.name, isDone, sent)
		}
		_, err := other.Commit()
		h.advance(time.Second)
		if got, _ := poll(); err != nil || got.Err != nil || fmt.Sprint(got.Pairs) != test.want {
			t.Errorf("%s: got %v, %v and %v", test.name, got.Pairs, got.Err, err)
		}
		probe := h.begin(locksRows)
		got, _ := doAsServer(probe, Op{Kind: OpLock, Key: test.key, IfLocked: NoWait})()
		if errors.Is(got.Err, ErrLocked) != (test.want != "[]") {
			t.Errorf("%s: another lock request got %v", test.name, got.Err)
		}
	}
}

// isLocked reports whether another transaction holds a key in any mode.
func (h *harness) isLocked(key string) bool {
	locks, _ := h.LockViews("")
	return slices.ContainsFunc(locks, func(l view.Lock) bool { return l.Key == key })
}

func TestLockTakesParent(t *testing.T) {
	nothing, update := Op{Kind: OpGet, Key: "ann"}, Op{Kind: OpPut, Key: "zoe", Value: "2"}
	for _, test := range []struct {
		name, parent, key string
		other             Op // of a transaction that commits after the scan has started
		interrupts        bool
		want              string // the pairs, or the key that is locked
	}{
		{"free", "z", "zoe", nothing, false, "[{zoe 1}]"},
		{"absent", "z", "zed", nothing, false, "[]"},
		{"shared", "z", "zoe", Op{Kind: OpLock, Key: "z", Lock: Shared}, false, "[{zoe 1}]"},
		{"exclusive", "z", "zoe", Op{Kind: OpLock, Key: "z"}, false, "z"},
		{"in another range", "a", "zoe", nothing, false, "a"},
		{"waiting", "z", "zoe", update, false, "[{zoe 2}]"},
		{"interrupted", "z", "zoe", update, true, "zoe"},
	} {
		for _, end := range []OpKind{OpCommit, OpRollback, OpRollbackTo} {
			h := newHarness(t, Options{})
			h.store("zoe", "1")
			other, x := h.begin(locksRows), h.begin(locksRows)
			doAsServer(other, test.other)
			doAsServer(x, Op{Kind: OpSavepoint, Key: "s", NoLock: true})
			op := lockRow(test.key)
			got, ticket, _ := x.Do(&op, test.parent)
			if ticket == nil {
				got = &Result{Pairs: got.Pairs, Err: got.Err}
			} else if test.interrupts {
				ticket.InterruptWait()
			}
			doAsServer(other, Op{Kind: OpCommit})
			if ticket != nil {
				got = new(ticket.Result())
			}
			text := fmt.Sprint(got.Pairs)
			if e, is := got.Err.(*Error); is && e.Kind == ErrLocked {
				text = e.Key
			}
			if text != test.want || h.isLocked(test.parent) != (got.Err == nil) {
				t.Errorf("%s: got %s and %v; the parent is locked: %v", test.name, text, got.Err,
					h.isLocked(test.parent))
			}
			if doAsServer(x, Op{Kind: end, Key: "s"}); h.isLocked(test.parent) || h.isLocked(test.key) {
				t.Errorf("%s: a lock is left after the operation of kind %d", test.name, end)
			}
		}
	}
}

// Rule L9: the grant brings the version for any operation that locks and reads one key.
func TestGrantReplacesRead(t *testing.T) {
	one, two := "1", "2"
	for _, test := range []struct {
		name string
		op   Op
		want string
	}{
		{"present", Op{Kind: OpGet, Key: "zoe", Lock: Exclusive}, "1"},
		{"shared", Op{Kind: OpGet, Key: "zoe", Lock: Shared}, "1"},
		{"absent", Op{Kind: OpGet, Key: "zed", Lock: Exclusive}, ""},
		{"deleted", Op{Kind: OpGet, Key: "zip", Lock: Exclusive}, ""},
		{"own write", Op{Kind: OpGet, Key: "zak", Lock: Exclusive}, "own"},
		{"insert", Op{Kind: OpCPut, Key: "zip", New: &two}, "2"},
		{"update", Op{Kind: OpCPut, Key: "zoe", Old: &one, New: &two}, "2"},
		{"increment", Op{Kind: OpIncr, Key: "zoe", By: 2}, "3"},
	} {
		h := newHarness(t, Options{History: true})
		h.store("zoe", "1", "zip", "1")
		remover := h.begin(locksRows)
		doAsServer(remover, Op{Kind: OpDelete, Key: "zip"})
		doAsServer(remover, Op{Kind: OpCommit})
		x := h.put(h.begin(locksRows), "zak", "own")
		before := h.Counters().Messages
		got, _ := doAsServer(x, test.op)()
		sent := h.Counters().Messages - before
		if got.Err != nil || got.Value != test.want || sent != 2 || !h.isLocked(test.op.Key) {
			t.Errorf("%s: got %q and %v after %d messages", test.name, got.Value, got.Err, sent)
		}
		if _, err := x.Commit(); err != nil || len(h.Check(CheckOwn)) > 0 {
			t.Errorf("%s: %v, %v", test.name, err, h.Check(CheckOwn))
		}
	}
}

// lockRows returns the operation for Tooling.LockBatch.
func lockRows(keys ...string) Op {
	op := view.BatchedRead(keys)
	op.Lock, op.IfLocked, op.Part = Exclusive, NoWait, FirstPart
	return op
}

// doWithGuard starts the operation of lockRows, and locks a guard with it.
func doWithGuard(t *Txn, op Op, guard string) func() (Result, bool) {
	return pollOf(Tooling{}.LockBatch(t, &op, append(slices.Clone(*op.Keys), guard)))
}

// Rule L9: a batch returns what a read of each key would, with one request.
func TestLockBatchReadsItsKeys(t *testing.T) {
	h := newHarness(t, Options{})
	h.store("za", "1", "zb", "2", "zc", "3", "zd", "4")
	x := h.begin(locksRows)
	doAsServer(x, Op{Kind: OpPut, Key: "zb", Value: "own"})
	doAsServer(x, Op{Kind: OpDelete, Key: "zc"})
	other := h.begin(locksRows)
	doAsServer(other, Op{Kind: OpDelete, Key: "zd"})
	doAsServer(other, Op{Kind: OpPut, Key: "za", Value: "new"})
	doAsServer(other, Op{Kind: OpCommit})
	h.advance(time.Second)
	before := h.Counters().Messages
	got, _ := doWithGuard(x, lockRows("za", "zb", "zc", "zd", "ze"), "za#key")()
	if sent := h.Counters().Messages - before; fmt.Sprint(got.Pairs) != "[{za new} {zb own}]" || sent != 2 {
		t.Errorf("got %v and %v after %d messages", got.Pairs, got.Err, sent)
	}
	got, _ = doWithGuard(x, lockRows("ann", "zf"), "ann#key")()
	if !errors.Is(got.Err, ErrLocked) || h.isLocked("ann") || !h.isLocked("ze") {
		t.Errorf("a batch over two ranges: got %v", got.Err)
	}
}

// Rule L9: one request locks both a row and its guard, or neither, and never waits.
func TestLockTakesGuard(t *testing.T) {
	const row, guard = "zoe", "zoe#key"
	nothing, sharesGuard := Op{Kind: OpGet, Key: "ann"}, Op{Kind: OpLock, Key: guard, Lock: Shared}
	for _, test := range []struct {
		name       string
		own, other Op
		isGranted  bool
	}{
		{"free", nothing, nothing, true},
		{"upgrade", sharesGuard, nothing, true},
		{"guard is shared", nothing, sharesGuard, false},
		{"both share the guard", sharesGuard, sharesGuard, false},
		{"row is shared", nothing, Op{Kind: OpLock, Key: row, Lock: Shared}, false},
		{"row is written", sharesGuard, Op{Kind: OpPut, Key: row, Value: "2"}, false},
	} {
		h := newHarness(t, Options{})
		h.store(row, "1")
		other, x := h.begin(locksRows), h.begin(locksRows)
		doAsServer(other, test.other)
		doAsServer(x, test.own)
		doAsServer(x, Op{Kind: OpSavepoint, Key: "s", NoLock: true})
		got, isDone := doWithGuard(x, lockRows(row), guard)()
		isRefused := errors.Is(got.Err, ErrLocked)
		if !isDone || isRefused == test.isGranted || (fmt.Sprint(got.Pairs) == "[{zoe 1}]") != test.isGranted {
			t.Errorf("%s: got %v and %v; done is %v", test.name, got.Pairs, got.Err, isDone)
		}
		doAsServer(other, Op{Kind: OpRollback})
		locks := func() (modes []string) {
			h.advance(time.Millisecond)
			views, _ := h.LockViews("")
			for _, l := range views {
				modes = append(modes, l.Key+" "+l.Mode)
			}
			return modes
		}
		var earlier []string
		if test.own == sharesGuard {
			earlier = []string{guard + " shared"}
		}
		want := earlier
		if test.isGranted {
			want = []string{row + " exclusive", guard + " exclusive"}
		}
		if got := locks(); !slices.Equal(got, want) {
			t.Errorf("%s: the locks are %v, want %v", test.name, got, want)
		}
		doAsServer(x, Op{Kind: OpRollbackTo, Key: "s"})
		if got := locks(); !slices.Equal(got, earlier) {
			t.Errorf("%s: after ROLLBACK TO the locks are %v, want %v", test.name, got, earlier)
		}
	}
}

func TestLockReadsOwnWrite(t *testing.T) {
	h := newHarness(t, Options{})
	h.store("zoe", "1")
	got, _ := doAsServer(h.put(h.begin(locksRows), "zoe", "2"), lockRow("zoe"))()
	if fmt.Sprint(got.Pairs) != "[{zoe 2}]" {
		t.Errorf("got %v", got)
	}
}

// incrementer adds 1 to two counters in each transaction, one operation at a time.
type incrementer struct {
	txn    *Txn
	keys   []string // still to be incremented
	op     Op
	parent string // what op locks too
	poll   func() (Result, bool)
}

// nextRead returns either form of a read that locks the next key and its parent.
func (c *incrementer) nextRead(random *rand.Rand) Op {
	return []Op{lockRow(c.keys[0]), lockRows(c.keys[0])}[random.IntN(2)]
}

// step starts the next operation if the last is done. It returns the result of a COMMIT.
func (c *incrementer) step(h *harness, random *rand.Rand) (commit *Result) {
	var last Result
	if c.txn != nil {
		var isDone bool
		if last, isDone = c.poll(); !isDone {
			return nil
		}
	}
	switch {
	case c.txn == nil:
		options := locksRows
		options.Node = fmt.Sprint("n", 1+random.IntN(3))
		if c.txn, _ = h.Begin(options); c.txn == nil {
			return nil
		}
		c.keys = [][]string{{"ann", "zoe"}, {"zoe", "ann"}}[random.IntN(2)]
		c.op = c.nextRead(random)
	case c.op.Kind == OpCommit:
		c.txn = nil
		return &last
	case c.op.Kind == OpRollback:
		c.txn = nil
		return nil
	case c.parent != "" && errors.Is(last.Err, ErrLocked): // the parent is in another range, or a key is not free
		c.op = Op{Kind: OpGet, Key: c.op.Key, Lock: Exclusive}
	case last.Err != nil:
		c.op = Op{Kind: OpRollback}
	case c.op.Lock == Exclusive:
		if c.op.Kind == OpScan {
			last.Value = last.Pairs[0].Value
		}
		n, _ := strconv.Atoi(last.Value)
		c.op = Op{Kind: OpPut, Key: c.keys[0], Value: strconv.Itoa(n + 1), NoLock: true}
		c.keys = c.keys[1:]
	case len(c.keys) > 0:
		c.op = c.nextRead(random)
	default:
		c.op = Op{Kind: OpCommit}
	}
	c.parent = ""
	if c.op.Keys != nil {
		c.parent = c.op.Key + "#key"
		c.poll = doWithGuard(c.txn, c.op, c.parent)
		return nil
	}
	if c.op.Kind == OpScan && last.Err == nil {
		c.parent = c.op.Key[:1]
	}
	c.poll = doWithParent(c.txn, c.op, c.parent)
	return nil
}

func TestLockReadLosesNoUpdateUnderFaults(t *testing.T) {
	total := 0
	for seed := range uint64(24) {
		h := newHarness(t, Options{Seed: seed + 1, Replicas: []int{1, 1, 3}[seed%3]})
		h.SetHistory(true)
		h.store("ann", "0", "zoe", "0")
		random := rand.New(rand.NewPCG(seed, 0))
		node := func() string { return fmt.Sprint("n", 1+random.IntN(3)) }
		clients, committed, unknown := make([]incrementer, 3), 0, 0
		for n := 0; n < 300 || clients[0].txn != nil || clients[1].txn != nil || clients[2].txn != nil; n++ {
			switch fault := random.IntN(60); { // an impossible fault is refused, and does nothing
			case n > 20_000:
				t.Fatalf("seed %d: a client is stuck", seed)
			case n >= 300:
				h.advance(50 * time.Millisecond)
			case fault == 0:
				name := node()
				_, _ = h.Kill(name), h.Recover(name)
			case fault < 3:
				_ = h.Drop(node(), node(), 1)
			case fault < 7:
				_ = h.Duplicate(node(), node(), 1)
			case fault == 7:
				_ = h.Split(fmt.Sprint("z", n), "")
			case fault < 12:
				h.advance(50 * time.Millisecond)
			}
			c := &clients[random.IntN(len(clients))]
			if n >= 300 && c.txn == nil {
				continue
			}
			if commit := c.step(h, random); commit != nil && commit.Err == nil {
				committed++
			} else if commit != nil && errors.Is(commit.Err, ErrOutcomeUnknown) {
				unknown++
			}
		}
		h.Heal()
		h.advance(time.Minute)
		ann, _ := strconv.Atoi(h.value("ann"))
		if zoe := h.value("zoe"); zoe != strconv.Itoa(ann) || ann < committed || ann > committed+unknown {
			t.Errorf("seed %d: %d and %s after %d commits and %d unknown", seed, ann, zoe, committed, unknown)
		}
		if anomalies := h.Check(CheckSerializable); len(anomalies) > 0 {
			t.Errorf("seed %d: %v", seed, anomalies)
		}
		total += committed
	}
	if total < 200 {
		t.Errorf("only %d commits", total)
	}
}

// Rule L9: a locking scan of one key reads it again only if it has changed before the grant.
func TestLockingScanOfOneKey(t *testing.T) {
	readCommitted := TxnOptions{Isolation: ReadCommitted, Pessimistic: true}
	scan := Op{Kind: OpScan, Key: "zoe", To: "zoe\x00", Lock: Exclusive}
	for _, tc := range []struct {
		meanwhile []Op // by the holder of the lock
		want      string
		scans     int
	}{
		{[]Op{{Kind: OpCommit}}, "[{zoe 1}]", 1},
		{[]Op{{Kind: OpPut, Key: "zoe", Value: "2"}, {Kind: OpRollback}}, "[{zoe 1}]", 1},
		{[]Op{{Kind: OpPut, Key: "zoe", Value: "2"}, {Kind: OpCommit}}, "[{zoe 2}]", 2},
		{[]Op{{Kind: OpDelete, Key: "zoe"}, {Kind: OpCommit}}, "[]", 2},
	} {
		h := newHarness(t, Options{Trace: 1000, History: true})
		holder, waiter := h.begin(readCommitted), h.begin(readCommitted)
		h.must(commitPairs(t, h.Cluster, "zoe", "1"))
		h.must(holder.Lock("zoe"))
		ticket := waiter.Submit(scan)
		h.Settle(ticket)
		for _, op := range tc.meanwhile {
			h.Settle(holder.Submit(op))
		}
		h.Settle(ticket)
		scans := 0
		for _, e := range h.TraceOf(waiter.ID()) {
			if e.Event == "send" && e.MessageType() == "SCAN" {
				scans++
			}
		}
		if got := fmt.Sprint(ticket.Result().Pairs); got != tc.want || scans != tc.scans {
			t.Errorf("after %v: %s in %d passes, want %s in %d", tc.meanwhile, got, scans, tc.want, tc.scans)
		}
		_, err := waiter.Commit()
		if h.must(err); len(h.Check(CheckOwn)) > 0 {
			t.Errorf("after %v: %v", tc.meanwhile, h.Check(CheckOwn))
		}
	}
}

func TestPauseTrace(t *testing.T) {
	h := newHarness(t, Options{Trace: 1000})
	commit := func() int {
		before := len(h.Trace(0))
		h.must(commitPairs(t, h.Cluster, "ann", "1", "zoe", "1"))
		return len(h.Trace(0)) - before
	}
	whole := commit()
	h.Cluster.Tooling().PauseTrace(true)
	commit()
	h.Cluster.Tooling().PauseTrace(false)
	if left := len(h.Trace(0)); left != 0 {
		t.Errorf("%d events are left from before the pause", left)
	}
	if again := commit(); again != whole {
		t.Errorf("a commit has %d events after the pause, and %d before", again, whole)
	}
}

// The following tests cover the queues of locks.

// A read intent is the marker that a prepared SERIALIZABLE transaction leaves on the keys that it
// read. The PREPARE of a lock holder can wait at the key for such an intent. It must not also wait
// for the requests that are queued for its own lock.
func TestLockHolderBypassesItsWaiters(t *testing.T) {
	for name, two := range map[string]bool{"one phase": false, "two phases": true} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t, Options{Settings: Settings{
				LatencyMin: time.Millisecond, Sync: time.Millisecond, TwoPhaseAlways: two,
			}})
			holder := h.begin(TxnOptions{Node: "n1", Pessimistic: true})
			h.put(holder, "a", "1")
			waiter := h.begin(TxnOptions{Node: "n1"}).Submit(Op{Kind: OpLock, Key: "a"})
			h.runUntil("waits", func() bool { return waiter.Txn().State() == "waiting" })
			scanner := h.begin(TxnOptions{Node: "n2", Isolation: Serializable})
			scanner.Scan("a", "b", 0, func(string, string) bool { return true })
			h.put(scanner, "z", "1").Submit(Op{Kind: OpCommit})
			h.runUntil("read intent", func() bool { return h.inDoubt(1) == 1 })
			k := holder.Submit(Op{Kind: OpCommit})
			h.advance(10 * time.Second)
			if !k.Done() || k.Result().Err != nil {
				t.Errorf("done: %v, %v", k.Done(), k.Result().Err)
			}
			if !waiter.Done() {
				t.Error("the request for the lock is still waiting")
			}
		})
	}
}

// A participant inquires about a new lock holder whose coordinator has crashed, even if the
// coordinators of all waiters have crashed too (rule L4).
func TestOrphanedLockIsReleased(t *testing.T) {
	h := newHarness(t, Options{Settings: Settings{TwoPhaseAlways: true}})
	holder := h.begin(TxnOptions{Node: "n1"})
	if err := holder.Lock("a"); err != nil {
		t.Fatal(err)
	}
	lock := h.begin(TxnOptions{Node: "n2"}).Submit(Op{Kind: OpLock, Key: "a"})
	h.runUntil("the first waits", func() bool { return lock.Txn().State() == "waiting" })
	write := h.put(h.begin(TxnOptions{Node: "n3"}), "a", "1").Submit(Op{Kind: OpCommit})
	h.runUntil("the second waits", func() bool { return write.Txn().State() == "waiting" })
	h.kill("n2")
	h.kill("n3")
	holder.Rollback()
	for _, n := range h.world.Nodes[2:] {
		if err := n.Recover(); err != nil {
			t.Fatal(err)
		}
	}
	h.advance(time.Minute)
	h.checkClean()
}

// A waiter gets no message when the lock passes to the request ahead of it.
func TestWaitsNamesThePresentHolder(t *testing.T) {
	h := newHarness(t, Options{})
	first, second, third := h.begin(TxnOptions{}), h.begin(TxnOptions{}), h.begin(TxnOptions{})
	h.must(first.Lock("bob"))
	h.Settle(second.Submit(Op{Kind: OpLock, Key: "bob"}))
	ticket := third.Submit(Op{Kind: OpLock, Key: "bob"})
	h.Settle(ticket)
	h.must(first.Rollback())
	if w, _ := ticket.Waits(); w.Txn != second.ID() {
		t.Errorf("it waits for T%d, and T%d holds the lock", w.Txn, second.ID())
	}
}

// Garbage collection drops a tombstone that no open snapshot needs (rule G1). It must keep one
// against which a queued PREPARE has yet to check for conflicts (rule P2.3).
func TestGCKeepsTombstoneForQueuedPrepare(t *testing.T) {
	for name, o := range map[string]Options{
		"one phase":  {Settings: Settings{LatencyMin: time.Millisecond}},
		"two phases": {Settings: Settings{LatencyMin: time.Millisecond, TwoPhaseAlways: true}},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarness(t, o)
			h.store("a", "old")
			loser := h.begin(TxnOptions{Node: "n1"})
			if v, _, _ := loser.Get("a"); v != "old" {
				t.Fatal(v)
			}
			h.put(loser, "a", "lost update")
			winner := h.put(h.begin(TxnOptions{Node: "n2"}), "z", "1")
			winner.Delete("a")
			winner.Submit(Op{Kind: OpCommit})
			h.runUntil("winner prepared", func() bool { return h.inDoubt(1) == 1 })
			k := loser.Submit(Op{Kind: OpCommit})
			h.advance(time.Second)
			if err := k.Result().Err; !errors.Is(err, ErrConflict) {
				t.Errorf("second commit: %v, want ErrConflict", err)
			}
			if got := h.value("a"); got != "" {
				t.Errorf("a is %q", got)
			}
			h.checkClean()
		})
	}
}
