package engine

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"conclave/engine/internal/base"
	"conclave/engine/internal/client"
	"conclave/engine/internal/mutex"
	"conclave/engine/internal/sim"
	"conclave/engine/view"
	"conclave/util/testutil/testsize"
)

// Whether a write skips the mutex is not observable: not by its client, by other clients or by
// inspection. Two clusters get the same calls, and in one of them every write takes the mutex.
func TestUnlockedWritesAreUnobservable(t *testing.T) {
	seeds := testsize.Pick(20, 100)
	buffered := 0
	for seed := range uint64(seeds) {
		got, count := runRandomCalls(t, seed, false)
		want, none := runRandomCalls(t, seed, true)
		if got != want || none > 0 {
			t.Fatalf("seed %d: %d writes skipped the mutex in the reference run\ngot\n%s\nwant\n%s", seed, none, got, want)
		}
		buffered += count
	}
	if buffered < 5*seeds {
		t.Errorf("only %d writes skipped the mutex", buffered)
	}
}

// randomDriver makes random calls on a cluster and keeps a transcript of the results.
type randomDriver struct {
	*harness
	rand       *sim.Rand
	txns       []*Txn
	ticket     *Ticket // of the last Submit
	alwaysLock bool    // every write takes the mutex
	buffered   int     // number of writes that skipped it
	strings.Builder
}

func runRandomCalls(t *testing.T, seed uint64, alwaysLock bool) (transcript string, buffered int) {
	d := &randomDriver{rand: sim.NewRand(seed, "talk"), alwaysLock: alwaysLock}
	o := Options{Seed: seed, History: d.oneIn(8)}
	if d.oneIn(3) {
		o.Settings.LatencyMax = 5 * time.Millisecond
	}
	if d.oneIn(4) {
		o.Settings.Sync = time.Millisecond
	}
	d.harness = newHarness(t, o)
	for range 150 {
		switch {
		case len(d.txns) < 2 || len(d.txns) < 5 && d.oneIn(5):
			d.begin()
		case d.oneIn(12):
			d.disturb()
		default:
			d.operate(d.rand.IntN(len(d.txns)))
		}
		d.observe()
	}
	return d.String(), d.buffered
}

func (d *randomDriver) oneIn(in int) bool { return d.rand.IntN(in) == 0 }

func (d *randomDriver) log(what ...any) { fmt.Fprintln(d, what...) }

func (d *randomDriver) key() string { return string(rune('a' + 4*d.rand.IntN(6))) }

func (d *randomDriver) begin() {
	o := TxnOptions{Isolation: Isolation(d.rand.IntN(3)), ReadOnly: d.oneIn(9), NoWait: d.oneIn(9)}
	if last := int(d.world.Shared.Oracle.Last()); last > 0 && d.oneIn(9) {
		o.AsOf = uint64(1 + d.rand.IntN(last))
	}
	txn, err := d.Begin(o)
	if d.log("begin", o, err); err == nil {
		if d.alwaysLock {
			// A transaction with a context always takes the mutex.
			txnOf(txn).SetContext(&client.Context{
				Source: context.Background(), Stop: func() bool { return true },
			})
		}
		d.txns = append(d.txns, txn)
	}
}

// operate runs a random operation of transaction i.
func (d *randomDriver) operate(i int) {
	txn, key, value := d.txns[i], d.key(), fmt.Sprint(d.rand.IntN(100))
	ends := false
	switch n := d.rand.IntN(20); {
	case n < 9:
		switch {
		case d.oneIn(20):
			key = ""
		case d.oneIn(20):
			value = strings.Repeat("v", MaxValue+1)
		}
		if mutex.CanWriteUnlocked(txnOf(txn)) {
			d.buffered++
		}
		if n < 7 {
			d.log(i, "put", key, txn.Put(key, value))
		} else {
			d.log(i, "delete", key, txn.Delete(key))
		}
	case n < 12:
		got, found, err := txn.Get(key)
		d.log(i, "get", key, got, found, err)
	case n < 13:
		sum, err := txn.Increment(key, 1)
		d.log(i, "increment", key, sum, err)
	case n < 14:
		d.log(i, "scan", txn.Scan(key, "", 3, func(key, value string) bool { d.log(key, value); return true }))
	case n < 15:
		d.log(i, "has written", txn.HasWritten(), txn.State(), txn.Snapshot())
	case n < 16:
		// no LOCK, so nothing blocks
		kinds := []OpKind{OpGet, OpPut, OpDelete, OpIncr, OpScan, OpCommit, OpRollback}
		d.ticket = txn.Submit(Op{Kind: kinds[d.rand.IntN(len(kinds))], Key: key, Value: value})
	case n < 17:
		ends = true
		d.log(i, "rollback", txn.Rollback())
	default:
		info, err := txn.Commit()
		d.log(i, "commit", info, err)
		ends = !d.oneIn(5) // otherwise keep using the ended transaction
	}
	if ends {
		d.txns = append(d.txns[:i:i], d.txns[i+1:]...)
	}
}

// disturb crashes a node, or changes the cluster in another way.
func (d *randomDriver) disturb() {
	name := fmt.Sprint("n", 1+d.rand.IntN(3))
	switch d.rand.IntN(4) {
	case 0: // settle first, so that no transaction is left in doubt
		d.Settle(nil)
		d.kill(name)
		d.observe()
		d.recover(name)
	case 1:
		d.SetHistory(d.oneIn(4))
	case 2:
		d.SubmitAuto(TxnOptions{}, Op{Kind: OpPut, Key: d.key(), Value: "7"})
	case 3:
		d.must(d.Checkpoint(""))
	}
}

// observe logs the cluster's state. It mostly reads fields directly, because a method that locks
// the cluster would make the next write take the mutex too, and few writes would then skip it.
func (d *randomDriver) observe() {
	if d.ticket != nil {
		d.log("ticket", ticketOf(d.ticket).Ended(), ticketOf(d.ticket).WaitsFor(), *ticketOf(d.ticket).Result())
	}
	d.log(schedOf(d.Cluster).EventCount, d.world.Sim.Now(), d.world.Sim.Foreground(), d.world.Shared.Oracle.Last())
	if d.oneIn(8) {
		d.log(d.TxnViews(), d.VersionViews(""), d.Stats(), d.Check(CheckOwn))
	}
	if d.oneIn(8) {
		d.log(new(Fingerprinter).Of(d.Cluster, ClientState{}, func(string) bool { return true }))
	}
}

// Clients write while another goroutine inspects the cluster and crashes its nodes. Run with the
// race detector.
func TestUnlockedWritesDoNotRace(t *testing.T) {
	c, err := New(Options{})
	if err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	for g := range 4 {
		all.Go(func() {
			for i := range 300 {
				txn, err := c.Begin(TxnOptions{})
				if err != nil {
					continue
				}
				for _, key := range []string{"a", "k", "z"} {
					txn.Put(fmt.Sprint(key, (g+i)%5), "1")
				}
				txn.Commit()
			}
		})
	}
	for i := range 100 {
		name := fmt.Sprint("n", 1+i%3)
		c.Kill(name)
		c.SetHistory(i%2 == 0)
		c.TxnViews()
		c.NodeViews()
		c.Stats()
		c.Recover(name)
	}
	all.Wait()
}

// On one core, a waiter never sees a busy client pause. That client must give way after its batch.
func TestBeginIsNotStarvedOnOneCore(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	c, err := New(Options{Nodes: 1})
	if err != nil {
		t.Fatal(err)
	}
	transact := func() uint64 {
		txn, _ := c.Begin(TxnOptions{})
		defer txn.Rollback()
		return txn.ID()
	}
	waiter := make(chan uint64, 1)
	stateOf(c).mu.With(func() {
		go func() { waiter <- transact() }()
		for range 20 { // it finds the mutex held, and starts to poll
			runtime.Gosched()
		}
	})
	const busyTxns = 5000
	for range busyTxns {
		transact()
	}
	if id := <-waiter; id > busyTxns {
		t.Errorf("the waiter began T%d, after all transactions of the busy client", id)
	}
}

// takesMutex calls a method with zero values, or a new transaction, while c is locked, and reports whether it waits.
func takesMutex(c *Cluster, method reflect.Value) bool {
	var args []reflect.Value
	for in := range method.Type().Ins() {
		arg := reflect.Zero(in)
		if in == reflect.TypeFor[*Txn]() {
			txn, _ := c.Begin(TxnOptions{})
			arg = reflect.ValueOf(txn)
		}
		args = append(args, arg)
	}
	call := method.Call
	if method.Type().IsVariadic() {
		call = method.CallSlice
	}
	mu, done := lock(c), make(chan bool, 1)
	defer func() {
		mu.Unlock()
		<-done
	}()
	go func() {
		defer func() { done <- recover() == nil }() // an argument may be a nil function
		call(args)
	}()
	for stacks := make([]byte, 1<<20); len(done) == 0; {
		runtime.Gosched()
		for stack := range bytes.SplitSeq(stacks[:runtime.Stack(stacks, true)], []byte("\n\n")) {
			if bytes.Contains(stack, []byte("takesMutex.func")) && bytes.Contains(stack, []byte("mutex.(*Mutex)")) {
				return true
			}
		}
	}
	return false
}

// A Cluster is safe for concurrent use, so its methods wait for its mutex.
func TestMethodsTakeTheMutex(t *testing.T) {
	// These need no state that changes, or refuse a zero argument before they look at any.
	exempt := []string{
		"Chooser", "Crowd", "Dir", "Explorer", "InitialSplits", "Interrupt", "NewMultiplexer", "Replicas",
		"Backup", "BeginContext", "Split", "Update", "View",
		"Tooling", "InitialNodes", "Recreate", "SiteKeys", "Names",
		"CutHistory", // it panics, with the mutex locked, unless the history is held
	}
	for _, receiverOf := range []func(*Cluster) any{
		func(c *Cluster) any { return c },
		func(c *Cluster) any { return c.Tooling() },
	} {
		typ := reflect.TypeOf(receiverOf(nil))
		for i := range typ.NumMethod() {
			c, name := newHarness(t, Options{}).Cluster, typ.Method(i).Name
			if !slices.Contains(exempt, name) && !takesMutex(c, reflect.ValueOf(receiverOf(c)).Method(i)) {
				t.Errorf("%v.%s does not wait", typ, name)
			}
		}
	}
	c := newHarness(t, Options{})
	if !takesMutex(c.Cluster, reflect.ValueOf(c.SubmitRebalance().Steps)) {
		t.Error("Ticket.Steps does not wait")
	}
}

// The following tests cover callers that block.

// A caller that is blocked by another transaction does not advance time. Once it is unblocked but
// has no result yet, it must resume by itself, because a lost message needs a timeout.
func TestUnblockedCallerAdvancesTime(t *testing.T) {
	h := newSlowHarness(t, Settings{})
	holder := h.begin(TxnOptions{Node: "n1"})
	if err := holder.Lock("a"); err != nil {
		t.Fatal(err)
	}
	x := h.put(h.begin(TxnOptions{Node: "n2"}), "a", "1", "z", "1")
	h.world.Sim.Drop(2, 3, 1) // its PREPARE to n3
	result := make(chan error)
	go func() {
		_, err := x.Commit()
		result <- err
	}()
	for !h.hasParkedCaller() {
		select {
		case err := <-result:
			t.Fatalf("Commit did not wait: %v", err)
		default:
			runtime.Gosched()
		}
	}
	holder.Rollback()
	if h.hasParkedCaller() {
		t.Fatal("still parked, although a is unlocked and n3 will never reply")
	}
	if err := <-result; !errors.Is(err, ErrUnavailable) {
		t.Errorf("Commit = %v", err)
	}
	h.advance(time.Minute)
	h.checkClean()
}

// The same if the wait ends before the caller parks.
func TestCallerUnblockedBeforeParking(t *testing.T) {
	h := newSlowHarness(t, Settings{})
	holder := h.begin(TxnOptions{Node: "n2"})
	if err := holder.Lock("a"); err != nil {
		t.Fatal(err)
	}
	x := h.put(h.begin(TxnOptions{Node: "n3"}), "a", "1", "z", "1", "k", "1")
	h.world.Sim.Delay(2, 1, 10*base.Millisecond) // for the RELEASE
	h.world.Sim.Drop(3, 2, 1)                    // its PREPARE for k
	holder.Submit(Op{Kind: OpRollback})
	if _, err := x.Commit(); !errors.Is(err, ErrUnavailable) {
		t.Errorf("Commit = %v", err)
	}
	h.Heal()
	h.advance(time.Minute)
	h.checkClean()
}

// The holder's ROLLBACK ends a wait even if no message tells the waiter's coordinator.
func TestWaitEndsWithItsHolder(t *testing.T) {
	kill := func(h *harness) error { return h.Kill("n3") }
	cutOff := func(h *harness) error { return h.Partition([][]string{{"n3"}}) }
	for name, c := range map[string]struct {
		replicas int
		fault    func(*harness) error
		want     error
	}{
		"leader crashes":    {3, kill, nil},
		"leader is cut off": {3, cutOff, nil},
		"node crashes":      {1, kill, ErrUnavailable},
		"node is cut off":   {1, cutOff, ErrUnavailable},
		"release is lost":   {1, func(h *harness) error { return h.Drop("n1", "n3", 1) }, nil},
		"grant is lost":     {1, func(h *harness) error { return h.Drop("n3", "n2", 1) }, nil},
	} {
		h := newHarness(t, Options{Replicas: c.replicas})
		holder, waiter := h.begin(TxnOptions{Node: "n1"}), h.begin(TxnOptions{Node: "n2"})
		h.must(holder.Lock("z"))
		result := make(chan error)
		go func() { result <- waiter.Lock("z") }()
		for !h.hasParkedCaller() {
			runtime.Gosched()
		}
		h.must(errors.Join(c.fault(h), holder.Rollback()))
		mustReturn(t, func() {
			if err := <-result; !errors.Is(err, c.want) {
				t.Errorf("%s: Lock = %v, want %v", name, err, c.want)
			}
		})
	}
}

// A wait for an intent ends even if the holder's decision is lost.
func TestWaitEndsWithLostDecision(t *testing.T) {
	for _, replicas := range []int{1, 3} {
		for _, commits := range []bool{false, true} {
			h := newHarness(t, Options{Replicas: replicas})
			holder := h.put(h.begin(TxnOptions{Node: "n1"}), "a", "1", "z", "1")
			h.must(holder.Prepare("p"))
			waiter := h.begin(TxnOptions{Node: "n2", Isolation: ReadCommitted})
			result := make(chan error)
			go func() { result <- waiter.Lock("z") }()
			for !h.hasParkedCaller() {
				runtime.Gosched()
			}
			h.must(h.Drop("n1", "n3", 1))
			if commits {
				_, err := h.CommitPrepared("p")
				h.must(err)
			} else {
				h.must(h.RollbackPrepared("p"))
			}
			mustReturn(t, func() {
				if err := <-result; err != nil {
					t.Errorf("%d replicas, commits %v: Lock = %v", replicas, commits, err)
				}
			})
		}
	}
}

func (h *harness) hasParkedCaller() bool {
	stateOf(h.Cluster).mu.Lock()
	defer stateOf(h.Cluster).mu.Unlock()
	return schedOf(h.Cluster).OnSettled != nil
}

func TestScanStopsWhenToldAndCanBeNested(t *testing.T) {
	h := newHarness(t, Options{})
	h.store("a", "1", "b", "2", "c", "3")
	x := h.begin(TxnOptions{})
	got := ""
	noError(t, x.Scan("", "", 3, func(key, _ string) bool {
		got += key
		noError(t, x.Scan("b", "", 2, func(_, value string) bool {
			got += value
			return true
		}))
		return key != "b"
	}))
	if got != "a23b23" {
		t.Errorf("the scans visit %s, want a23b23", got)
	}
}

// A COMMIT that is past its decision cannot be cancelled, so its caller must not be told so.
func TestContextEndsDuringTheSyncOfTheDecision(t *testing.T) {
	h := newHarness(t, Options{Settings: Settings{Sync: time.Millisecond}})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	x, err := h.BeginContext(ctx, TxnOptions{})
	noError(t, err, h.Break("n1", view.PointDecisionAppended))
	h.Explorer().OnPoint(func(string, string, uint64) { cancel() })
	_, err = h.put(x, "a", "1", "z", "1").Commit()
	if !errors.Is(err, ErrOutcomeUnknown) || !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want an unknown outcome with its cause", err)
	}
	h.Cluster.Run(0)
	if got := h.value("z"); got != "1" {
		t.Errorf("z is %q after the decision to commit", got)
	}
}
