package engine

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"conclave/util/testutil/testsize"
)

// increment returns a function for Update that adds 1 to each key, and counts its calls.
func increment(calls *int, keys ...string) func(*Txn) error {
	return func(t *Txn) error {
		*calls++
		for _, key := range keys {
			if _, err := t.Increment(key, 1); err != nil {
				return err
			}
		}
		return nil
	}
}

func TestUpdateLosesNoIncrement(t *testing.T) {
	for _, policy := range []DeadlockPolicy{DetectDeadlocks, WaitDie, WoundWait} {
		h := newHarness(t, Options{Settings: Settings{Deadlock: policy}})
		var wg sync.WaitGroup
		for worker := range 4 {
			keys := [][]string{{"a", "z"}, {"z", "a"}}[worker%2]
			wg.Go(func() {
				for round := range 50 {
					err := h.Update(t.Context(), func(x *Txn) error {
						if round%2 == 0 {
							if err := x.Lock(keys[0]); err != nil {
								return err
							}
						}
						return increment(new(int), keys...)(x)
					})
					if err != nil {
						t.Error(err)
					}
				}
			})
		}
		wg.Wait()
		if a, z := h.value("a"), h.value("z"); a != "200" || z != "200" {
			t.Errorf("policy %v: a is %s and z is %s", policy, a, z)
		}
	}
}

// Under wait-die, a retry that has lost its age would die at the lock of a transaction that began
// during the first attempt. With its age, it waits.
func TestUpdateKeepsItsAge(t *testing.T) {
	h := newHarness(t, Options{Settings: Settings{Deadlock: WaitDie}})
	calls := 0
	err := h.Update(t.Context(), func(x *Txn) error {
		if calls++; calls == 1 {
			h.must(h.begin(TxnOptions{}).Lock("z"))
			h.store("a", "1")
			return x.Put("a", "2") // conflicts at COMMIT
		}
		ticket := x.Submit(Op{Kind: OpLock, Key: "z"})
		h.Cluster.Run(0)
		if ticket.Done() {
			t.Errorf("the retry does not wait: %v", ticket.Result().Err)
		}
		return ErrLimit
	})
	if calls != 2 || err != ErrLimit {
		t.Errorf("%d calls: %v", calls, err)
	}
}

func TestUpdateRollsBack(t *testing.T) {
	h, own := newHarness(t, Options{}), errors.New("no funds")
	write := func(x *Txn) { h.must(errors.Join(x.Lock("a"), x.Put("a", "1"))) }
	if err := h.Update(t.Context(), func(x *Txn) error { write(x); return own }); err != own {
		t.Errorf("the error is %v", err)
	}
	func() {
		defer func() {
			if r := recover(); r != own {
				t.Errorf("the panic is %v", r)
			}
		}()
		h.Update(t.Context(), func(x *Txn) error { write(x); panic(own) })
	}()
	if v := h.value("a"); v != "" {
		t.Errorf("a is %q", v)
	}
	h.must(h.begin(TxnOptions{NoWait: true}).Lock("a"))
}

func TestUpdateNamesAFunctionThatEndsItsTransaction(t *testing.T) {
	commit := func(x *Txn) error {
		_, err := x.Commit()
		return err
	}
	for want, end := range map[string]func(*Txn) error{"1": commit, "": (*Txn).Rollback} {
		h := newHarness(t, Options{})
		write := func(x *Txn) error { return errors.Join(x.Put("a", "1"), end(x)) }
		for i, err := range []error{h.Update(t.Context(), write), h.View(t.Context(), end)} {
			text := fmt.Sprintf("the function has ended T%d itself", i+1)
			if !errors.Is(err, ErrNoTxn) || !strings.Contains(err.Error(), text) {
				t.Errorf("got %v, want ErrNoTxn and %q", err, text)
			}
		}
		if got := h.value("a"); got != want {
			t.Errorf("a is %q, want %q", got, want)
		}
	}
}

func TestUpdateRetriesOnlyWhatIsSafe(t *testing.T) {
	once := func(action func(*harness, *Txn) error) func(*harness, *Txn, int) error {
		return func(h *harness, x *Txn, call int) error {
			if call > 1 {
				return nil
			}
			return action(h, x)
		}
	}
	conflict := once(func(h *harness, _ *Txn) error { h.store("z", "10"); return nil })
	for name, c := range map[string]struct {
		protocol Protocol
		after    func(h *harness, x *Txn, call int) error // runs after the increments
		calls    int
		err      error
		a        string
	}{
		"conflict":       {after: conflict, calls: 2, a: "1"},
		"partial commit": {protocol: NoProtocol, after: conflict, calls: 1, err: ErrConflict, a: "1"},
		"coordinator crash": {calls: 2, a: "1", after: once(func(h *harness, _ *Txn) error {
			return errors.Join(h.Kill("n1"), h.Recover("n1"))
		})},
		"node stays down": {calls: 4, err: ErrUnavailable, after: once(func(h *harness, _ *Txn) error {
			return h.Kill("n3")
		})},
		"unknown outcome": {calls: 1, err: ErrOutcomeUnknown, a: "1", after: once(func(h *harness, _ *Txn) error {
			return h.KillAt("n1", "decision.logged", 1)
		})},
		"committed by fn": {calls: 1, err: ErrConflict, a: "1", after: once(func(_ *harness, x *Txn) error {
			_, err := x.Commit()
			return errors.Join(err, ErrConflict)
		})},
	} {
		h, calls := newHarness(t, Options{Settings: Settings{Protocol: c.protocol}}), 0
		err := h.Update(t.Context(), func(x *Txn) error {
			if err := increment(&calls, "a", "z")(x); err != nil {
				return fmt.Errorf("wrapped: %w", err)
			}
			return c.after(h, x, calls)
		})
		recoverAll(h.Cluster)
		if a := h.value("a"); calls != c.calls || !errors.Is(err, c.err) || a != c.a {
			t.Errorf("%s: %d calls, a is %q: %v", name, calls, a, err)
		}
	}
}

// In every sequence of errors, Update gives up at the fourth ErrUnavailable, and only then.
func TestUpdateCountsOnlyUnavailableAttempts(t *testing.T) {
	const length = 6
	h := newHarness(t, Options{})
	for isUnavailable := range uint(1 << length) { // has a bit for each attempt
		calls, unavailable := 0, 0
		err := h.Update(t.Context(), func(*Txn) error {
			if calls++; calls > length {
				return nil
			} else if isUnavailable>>(calls-1)&1 == 0 {
				return ErrConflict
			}
			unavailable++
			return ErrUnavailable
		})
		if want := min(bits.OnesCount(isUnavailable), 4); unavailable != want || (err != nil) != (want == 4) {
			t.Errorf("%06b: %v after %d calls", isUnavailable, err, calls)
		}
	}
}

func TestUpdateStopsWithItsContext(t *testing.T) {
	h, calls := newHarness(t, Options{}), 0
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	err := h.Update(ctx, func(*Txn) error {
		if calls++; calls == 6 {
			cancel()
		}
		return ErrConflict
	})
	if calls != 6 || !errors.Is(err, context.Canceled) || !errors.Is(err, ErrCanceled) ||
		!errors.Is(err, ErrConflict) {
		t.Errorf("%d calls: %v", calls, err)
	}
}

func TestViewReadsOneSnapshot(t *testing.T) {
	h := newHarness(t, Options{})
	h.store("a", "1")
	err := h.View(t.Context(), func(x *Txn) error {
		h.store("a", "2")
		if v, _, err := x.Get("a"); v != "1" {
			t.Errorf("a is %q: %v", v, err)
		}
		return x.Put("a", "3")
	})
	if !errors.Is(err, ErrReadOnly) {
		t.Errorf("a write gives %v", err)
	}
}

func TestUpdateCanceledAfterCoordinatorCrash(t *testing.T) {
	h := newHarness(t, Options{})
	h.must(h.put(h.begin(TxnOptions{Node: "n2"}), "k", "1").Prepare("p")) // its timers never stop
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	mustReturn(t, func() {
		err := h.Update(ctx, func(x *Txn) error {
			h.Kill(x.Node())
			cancel()
			_, _, err := x.Get("z")
			return err
		})
		if !errors.Is(err, ErrCanceled) {
			t.Errorf("Update = %v", err)
		}
	})
}

func TestUpdateLeavesPartitionedCoordinator(t *testing.T) {
	for replicas, wantCalls := range map[int]int{1: 3, 3: 1} {
		h, calls := newHarness(t, Options{Replicas: replicas}), 0
		groups := [][]string{{"n1"}}
		if replicas == 1 {
			groups = append(groups, []string{"n2"})
		}
		h.must(h.Partition(groups))
		if err := h.Update(t.Context(), increment(&calls, "z")); err != nil || calls != wantCalls {
			t.Errorf("%d replicas, %d calls: %v", replicas, calls, err)
		}
	}
}

// Without a protocol, a range that had only a lock or a read commits its part too. No data has
// changed then, so Update retries.
func TestUpdateRetriesAfterReadOnlyPartCommitted(t *testing.T) {
	for name, touch := range map[string]func(*Txn) error{
		"lock": func(x *Txn) error { return x.Lock("z") },
		"read": func(x *Txn) error { _, _, err := x.Get("z"); return err },
	} {
		h := newHarness(t, Options{Settings: Settings{Protocol: NoProtocol}})
		calls := 0
		err := h.Update(t.Context(), func(x *Txn) error {
			err := errors.Join(x.SetIsolation(Serializable), touch(x), increment(&calls, "a")(x))
			if calls == 1 {
				h.store("a", "10")
			}
			return err
		})
		if a := h.value("a"); err != nil || calls != 2 || a != "11" {
			t.Errorf("%s: %d calls, a is %q: %v", name, calls, a, err)
		}
	}
}

func TestCanceledUpdateReportsPartialCommit(t *testing.T) {
	h := newHarness(t, Options{Settings: Settings{Protocol: NoProtocol}})
	h.must(h.begin(TxnOptions{}).Lock("z"))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	impatient := &cancelOnWait{Context: ctx, cancel: cancel}
	err := h.Update(impatient, impatient.arm(increment(new(int), "a", "z")))
	if !errors.Is(err, ErrTxnAborted) || !strings.Contains(err.Error(), "n1 committed") || h.value("a") != "1" {
		t.Errorf("a is %q: %v", h.value("a"), err)
	}
}

var stressSeeds = flag.Int("stress-seeds", testsize.Scale(18, 90, 360), "seeds of TestBlockingAPIStress")

// Goroutines make transfers through the blocking API, while contexts end, functions panic and the
// cluster has faults or a draining node. Every call must return, and its result must agree with the
// data. The seed determines the settings and each goroutine's choices; Go's scheduler determines
// their order.
func TestBlockingAPIStress(t *testing.T) {
	for seed := range uint64(*stressSeeds) {
		if !t.Run(fmt.Sprint(seed), func(t *testing.T) { runStress(t, seed) }) {
			return
		}
	}
}

const (
	stressClients   = 12
	stressTransfers = 12 // of each client
)

var (
	stressAccounts = []string{"a", "b", "j", "k", "s", "z"} // two on each node
	errStressPanic = errors.New("the function panicked")
)

// stressOptions covers every pair of a protocol and a deadlock policy in 18 seeds.
func stressOptions(seed uint64, random *rand.Rand) Options {
	o := Options{Seed: seed + 1, Settings: Settings{
		Protocol:       []Protocol{TwoPhase, NoProtocol, ThreePhase, Percolator, TwoPhase, Percolator}[seed%6],
		Deadlock:       []DeadlockPolicy{DetectDeadlocks, WaitDie, WoundWait}[seed/6%3],
		TwoPhaseAlways: random.IntN(4) == 0,
		OrderedPrepare: random.IntN(4) == 0,
		LatencyMax:     time.Duration(random.IntN(2)) * time.Millisecond,
		Sync:           time.Duration(random.IntN(2)) * time.Millisecond,
		LockTimeout:    time.Duration(random.IntN(2)) * 300 * time.Millisecond,
	}}
	if seed%6 >= 4 {
		o.Replicas = 3
	}
	return o
}

func runStress(t *testing.T, seed uint64) {
	random := rand.New(rand.NewPCG(seed, stressClients))
	o := stressOptions(seed, random)
	h := newHarness(t, o)
	// A prepared transaction keeps timers running, so a call that waits for the last one hangs.
	coordinator := fmt.Sprint("n", 1+random.IntN(3))
	h.must(h.put(h.begin(TxnOptions{Node: coordinator}), "prepared", "1").Prepare("p"))
	draining := ""
	if random.IntN(2) == 0 {
		draining = coordinator
		startDraining(h, draining)
	}
	transfers := make([]stressTransfer, stressClients*stressTransfers)
	var clients sync.WaitGroup
	for i := range stressClients {
		c := stressClient{
			Cluster: h.Cluster, t: t, random: rand.New(rand.NewPCG(seed, uint64(i))),
			protocol: o.Settings.Protocol, draining: draining,
		}
		clients.Go(func() {
			for id := i; id < len(transfers); id += stressClients {
				transfers[id] = c.transfer(id)
			}
		})
	}
	running, stop := context.WithCancel(t.Context())
	defer stop()
	var operator sync.WaitGroup
	operator.Go(func() {
		for running.Err() == nil {
			repairAll(h.Cluster)
			for range 8 {
				h.Advance(50 * time.Millisecond)
				runtime.Gosched()
			}
		}
	})
	mustReturn(t, func() { clients.Wait(); stop(); operator.Wait() })
	repairAll(h.Cluster)
	h.must(h.RollbackPrepared("p"))
	h.Advance(time.Minute)
	checkTransfers(h, transfers, o.Settings.Protocol)
	h.Advance(time.Minute)
	h.checkClean()
	if clientsOf(h.Cluster).HasOpenTxn() || len(h.world.Shared.Ages) > 0 || h.hasParkedCaller() {
		t.Errorf("a transaction, an age or a parked caller is left: %+v", h.TxnViews())
	}
}

// startDraining adds a node, and begins to remove one that coordinates a prepared transaction. That
// node stays draining.
func startDraining(h *harness, name string) {
	_, err := h.AddNode()
	h.must(err)
	if _, err := h.RemoveNode(name); !errors.Is(err, ErrBusy) || slices.Contains(h.ActiveNodes(), name) {
		h.Fatalf("%s is not draining: %v", name, err)
	}
}

// mustReturn calls fn, and fails the test with all stacks if fn hangs.
func mustReturn(t *testing.T, fn func()) {
	t.Helper()
	returned := make(chan struct{})
	go func() {
		defer close(returned)
		fn()
	}()
	select {
	case <-returned:
	case <-time.After(time.Minute):
		stacks := make([]byte, 1<<16)
		t.Fatalf("a call does not return:\n%s", stacks[:runtime.Stack(stacks, true)])
	}
}

func repairAll(c *Cluster) {
	c.KillClear()
	for _, name := range c.NodeNames() {
		c.Disk(name, DiskOK)
		c.Recover(name) // fails if the node is up
	}
	c.Heal()
}

// stressTransfer moves 1 from one account to another. In the range of each account it also
// increments a receipt, a key that counts how often that half of the transfer was applied.
type stressTransfer struct {
	id       int
	accounts [2]string
	err      error
}

var stressAmounts = [2]int64{-1, 1}

func (tr *stressTransfer) receipt(half int) string { return fmt.Sprint(tr.accounts[half], "/", tr.id) }

type stressClient struct {
	*Cluster
	t        *testing.T
	random   *rand.Rand
	protocol Protocol
	draining string // the node that is draining, or ""
}

func (c *stressClient) transfer(id int) (tr stressTransfer) {
	order := c.random.Perm(len(stressAccounts))
	tr = stressTransfer{id: id, accounts: [2]string{stressAccounts[order[0]], stressAccounts[order[1]]}}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer func() {
		if r := recover(); r == errStressPanic {
			tr.err = errStressPanic
		} else if r != nil {
			panic(r)
		}
	}()
	fn := func(x *Txn) error { return c.write(x, &tr, cancel) }
	if c.random.IntN(4) == 0 {
		impatient := &cancelOnWait{Context: ctx, cancel: cancel}
		ctx = impatient
		fn = impatient.arm(fn)
	}
	if c.random.IntN(3) > 0 {
		tr.err = c.Update(ctx, fn)
		if tr.err != nil && strings.Contains(tr.err.Error(), "is draining, and takes nothing new") {
			c.t.Errorf("Update has tried to begin on a draining node: %v", tr.err)
		}
	} else {
		tr.err = c.runOnce(ctx, fn)
	}
	return tr
}

// cancelOnWait is a context that ends when a caller first waits for it, once a function of arm has run.
type cancelOnWait struct {
	context.Context
	cancel  func()
	isArmed atomic.Bool
}

func (c *cancelOnWait) Done() <-chan struct{} {
	if c.isArmed.Load() {
		c.cancel()
	}
	return c.Context.Done()
}

// arm wraps the function of a transaction. The context must outlast Begin, which calls Done too.
func (c *cancelOnWait) arm(fn func(*Txn) error) func(*Txn) error {
	return func(x *Txn) error {
		c.isArmed.Store(true)
		return fn(x)
	}
}

// runOnce runs fn in a transaction with options that Update does not offer.
func (c *stressClient) runOnce(ctx context.Context, fn func(*Txn) error) error {
	mode := c.random.IntN(3)
	x, err := c.BeginContext(ctx, TxnOptions{Node: c.anyNode(), Pessimistic: mode == 1, Locking: mode == 2})
	if err != nil {
		return err
	}
	defer x.Rollback()
	if err := fn(x); err != nil {
		return err
	}
	_, err = x.Commit()
	return err
}

func (c *stressClient) write(x *Txn, tr *stressTransfer, cancel func()) error {
	if x.Node() == c.draining {
		c.t.Errorf("a transaction has begun on %s, which is draining", c.draining)
	}
	err := x.SetIsolation(Isolation(c.random.IntN(3)))
	for half, account := range tr.accounts {
		if err == nil && c.random.IntN(3) == 0 {
			err = x.Lock(account)
			c.disturb(x, cancel)
		}
		if err == nil {
			_, err = x.Increment(account, stressAmounts[half])
			c.disturb(x, cancel)
		}
		if err == nil {
			_, err = x.Increment(tr.receipt(half), 1)
			c.disturb(x, cancel)
		}
	}
	return err
}

func (c *stressClient) anyNode() string { return fmt.Sprint("n", 1+c.random.IntN(3)) }

// disturb may inject a fault between two calls. It ignores errors, such as that a node is down.
func (c *stressClient) disturb(x *Txn, cancel func()) {
	node, other := c.anyNode(), c.anyNode()
	toleratesLoss := c.protocol != ThreePhase
	switch n := c.random.IntN(300); {
	case n < 3:
		cancel()
	case n < 6:
		panic(errStressPanic)
	case n == 6:
		c.Kill(node)
	case n == 7:
		c.Kill(x.Node())
		cancel()
	case n < 10:
		points := []string{"prepare.sent", "prepare.logged", "votes.in", "decision.logged", "onephase.logged"}
		c.KillAt(node, points[c.random.IntN(len(points))], 1)
	case n == 10:
		c.Disk(node, []DiskMode{DiskFull, DiskFail}[c.random.IntN(2)])
	case n == 11 && toleratesLoss:
		c.Partition([][]string{{node}})
	case n < 18 && toleratesLoss:
		c.Drop(node, other, 1)
	case n < 40:
		repairAll(c.Cluster)
	case n < 150:
		runtime.Gosched()
	}
}

// checkTransfers compares each result with its receipts, and the receipts with the balances.
func checkTransfers(h *harness, transfers []stressTransfer, protocol Protocol) {
	// Locking the keys also releases the locks of lost transactions (rule L4).
	x := h.begin(TxnOptions{Locking: true, NoWait: true})
	defer x.Rollback()
	read := func(key string) int64 {
		value, _, err := x.GetFor(key, Exclusive, NoWait)
		h.must(err)
		n, _ := strconv.ParseInt(value, 10, 64) // 0 without a value
		return n
	}
	balances, succeeded := map[string]int64{}, 0
	for _, tr := range transfers {
		var applied [2]int64
		for half, account := range tr.accounts {
			applied[half] = read(tr.receipt(half))
			balances[account] += applied[half] * stressAmounts[half]
		}
		if !resultAllows(tr.err, applied, protocol) {
			h.Errorf("the halves of transfer %d were applied %v times, but its result is: %v", tr.id, applied, tr.err)
		}
		if tr.err == nil {
			succeeded++
		}
	}
	for _, account := range stressAccounts {
		if got := read(account); got != balances[account] {
			h.Errorf("%s is %d, want %d", account, got, balances[account])
		}
	}
	h.Logf("%d of %d transfers succeeded", succeeded, len(transfers))
}

func resultAllows(err error, applied [2]int64, protocol Protocol) bool {
	halves := applied[0] + applied[1]
	switch {
	case max(applied[0], applied[1]) > 1:
		return false
	case err == nil:
		return halves == 2
	case errors.Is(err, ErrOutcomeUnknown):
		return halves != 1 || protocol == NoProtocol
	case strings.Contains(err.Error(), "committed, and that cannot be undone"):
		return halves == 1 && protocol == NoProtocol && !errors.Is(err, ErrCanceled)
	}
	return halves == 0
}
