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

// These tests cover the locking scan of one key that takes a single request (rule L9).

var locksRows = TxnOptions{Isolation: ReadCommitted, Pessimistic: true, Node: "n1"}

// doAsServer starts an operation as the server does. The function that it returns reports the result.
func doAsServer(t *Txn, op Op) func() (Result, bool) { return doWithParent(t, op, "") }

func doWithParent(t *Txn, op Op, parent string) func() (Result, bool) {
	done, ticket, _ := hooks{}.Do(t, &op, parent)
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
			got, ticket, _ := hooks{}.Do(x, &op, test.parent)
			if ticket == nil {
				got = &Result{Pairs: got.Pairs, Err: got.Err}
			} else if test.interrupts {
				hooks{}.InterruptWait(ticket)
			}
			doAsServer(other, Op{Kind: OpCommit})
			if ticket != nil {
				result := ticket.Result()
				got = &result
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
		c.op = lockRow(c.keys[0])
	case c.op.Kind == OpCommit:
		c.txn = nil
		return &last
	case c.op.Kind == OpRollback:
		c.txn = nil
		return nil
	case c.parent != "" && errors.Is(last.Err, ErrLocked): // the parent is in another range
	case last.Err != nil:
		c.op = Op{Kind: OpRollback}
	case c.op.Kind == OpScan:
		n, _ := strconv.Atoi(last.Pairs[0].Value)
		c.op = Op{Kind: OpPut, Key: c.keys[0], Value: strconv.Itoa(n + 1), NoLock: true}
		c.keys = c.keys[1:]
	case len(c.keys) > 0:
		c.op = lockRow(c.keys[0])
	default:
		c.op = Op{Kind: OpCommit}
	}
	if c.parent = ""; c.op.Kind == OpScan && last.Err == nil {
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
