package engine_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"conclave/engine"
	"conclave/engine/cycles"
	kit "conclave/engine/enginetest"
	_ "conclave/engine/enginetest/steady" // makes garbage collection less frequent
)

// The following tests cover documented behaviour of the Go API that no statement can reach.

func TestInvalidArguments(t *testing.T) {
	c := kit.Cluster(t, engine.Options{History: true, Trace: 100})
	begin := func(o engine.TxnOptions) error { _, err := c.Begin(o); return err }
	submit := func(kind engine.OpKind) error {
		op := engine.Op{Kind: kind, Key: "a"}
		if k := kit.Begin(t, c, engine.TxnOptions{}).Submit(op); kind != engine.OpCommit && !k.Done() {
			t.Errorf("operation %d was accepted", kind)
		}
		return c.SubmitAuto(engine.TxnOptions{}, op).Result().Err
	}
	for what, test := range map[string]struct{ got, want error }{
		"a negative duration": {
			func() error { _, err := engine.New(engine.Options{Settings: engine.Settings{Sync: -1}}); return err }(),
			engine.ErrLimit,
		},
		"an isolation level":                  {begin(engine.TxnOptions{Isolation: 9}), engine.ErrLimit},
		"no operation":                        {submit(0), engine.ErrLimit},
		"an unknown operation":                {submit(99), engine.ErrLimit},
		"COMMIT as an autocommit":             {submit(engine.OpCommit), engine.ErrLimit},
		"a disk mode":                         {c.Disk("n1", 9), engine.ErrLimit},
		"dropping -1 messages":                {c.Drop("n1", "n2", -1), engine.ErrLimit},
		"duplicating -1 messages":             {c.Duplicate("n1", "n2", -1), engine.ErrLimit},
		"an armed crash point without a node": {c.KillAt("", "votes.in", 1), engine.ErrNoSuchNode},
	} {
		if !errors.Is(test.got, test.want) {
			t.Errorf("%s: got %v, want %v", what, test.got, test.want)
		}
	}
	if all := len(c.Trace(0)); len(c.Trace(-1)) != all {
		t.Error("Trace(-1) does not return all events")
	}
	c.LimitTrace(-1)
	kit.Store(t, c, "a", "1", "z", "2")
}

// A NoWait client repeats a call until it completes. The repetitions are one operation, even if
// their arguments are at different addresses. An equal operation started by Submit is a separate
// one, with its own result.
func TestNoWaitRepeatRunsOnce(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	kit.Store(t, c, "a", "1")
	holder := kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, holder.Lock("a"))
	x := kit.Begin(t, c, engine.TxnOptions{NoWait: true, Pessimistic: true})
	if err := x.CompareAndPut("a", new("1"), new("2")); !errors.Is(err, engine.ErrWaiting) {
		t.Fatalf("got %v, want ErrWaiting", err)
	}
	kit.Must(t, holder.Rollback())
	kit.Must(t, x.CompareAndPut("a", new("1"), new("2")))
	kit.Commit(t, x)

	holder = kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, holder.Lock("a"))
	x = kit.Begin(t, c, engine.TxnOptions{NoWait: true, Pessimistic: true})
	k := x.Submit(engine.Op{Kind: engine.OpIncr, Key: "a", By: 1})
	c.Settle(k)
	kit.Must(t, holder.Rollback())
	sum, err := x.Increment("a", 1)
	if kit.Must(t, err); k.Result().Value != "3" || sum != "4" {
		t.Errorf("sums are %s and %s, want 3 and 4", k.Result().Value, sum)
	}
}

// Interrupt applies only to Settle, Await, Run and Advance. An interrupted blocking method would
// hang, or with NoWait return ErrWaiting, unless another caller ran its events.
func TestInterruptIgnoredByBlockingMethods(t *testing.T) {
	var splits []string
	for i := 1; i < engine.MaxNodes; i++ {
		splits = append(splits, string(rune(i)))
	}
	c := kit.Cluster(t, engine.Options{Splits: splits, Settings: engine.Settings{Sync: time.Millisecond}})
	x := kit.Begin(t, c, engine.TxnOptions{NoWait: true})
	for _, key := range splits {
		kit.Must(t, x.Put(key, "1"))
	}
	c.Interrupt()
	kit.Commit(t, x)
}

func TestErrorFields(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	late := kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, late.Put("zoe", "2"))
	kit.Store(t, c, "zoe", "1")
	_, conflict := late.Commit()
	holder := kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, holder.Lock("zoe"))
	waits := kit.Begin(t, c, engine.TxnOptions{NoWait: true}).Lock("zoe")
	condition := kit.Begin(t, c, engine.TxnOptions{}).CompareAndPut("zoe", nil, nil)
	for _, test := range []struct {
		err        error
		kind       error
		txn, other uint64
	}{
		{conflict, engine.ErrConflict, 1, 2},
		{waits, engine.ErrWaiting, 4, 3},
		{condition, engine.ErrConditionFailed, 5, 0},
	} {
		var e *engine.Error
		if !errors.As(test.err, &e) {
			t.Fatalf("%v is not an *Error", test.err)
		}
		want := *e
		want.Kind, want.Cause = test.kind, nil
		want.Key, want.Node = "zoe", "n3"
		want.Txn, want.Other = test.txn, test.other
		if *e != want {
			t.Errorf("got %#v, want %#v", *e, want)
		}
	}
}

// The goroutine that runs events starts the next attempt of an autocommit statement. Run with the
// race detector.
func TestTicketTxnDuringRetry(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	holder := kit.Begin(t, c, engine.TxnOptions{Pessimistic: true})
	kit.Must(t, holder.Put("a", "1"))
	k := c.SubmitAuto(engine.TxnOptions{}, engine.Op{Kind: engine.OpIncr, Key: "a", By: 1})
	c.Settle(k)
	first := k.Txn().ID()
	var poller sync.WaitGroup
	poller.Go(func() {
		for k.Txn().ID() == first {
			runtime.Gosched()
		}
	})
	kit.Commit(t, holder)
	poller.Wait()
	if r := k.Result(); r.Value != "2" {
		t.Errorf("%+v", r)
	}
}

// Without KeepOutcomes, a transaction of which no node has a record is presumed aborted, until a
// checkpoint may have dropped its records.
func TestStatusPresumesAbort(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	x := kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, x.Put("a", "1"))
	kit.Must(t, x.Rollback())
	for _, want := range []string{"aborted", "unknown"} {
		if v, err := c.Status(x.ID()); err != nil || v.Outcome != want {
			t.Errorf("Status = %+v, %v; want %s", v, err, want)
		}
		kit.Must(t, c.Checkpoint(""))
	}
}

func TestEffectiveSettingsHaveAllDefaults(t *testing.T) {
	s := engine.Settings{}.Effective()
	if s.LockTTL != 3*time.Second || s.MaxOffset != 10*time.Millisecond {
		t.Errorf("LockTTL is %v and MaxOffset is %v, want 3s and 10ms", s.LockTTL, s.MaxOffset)
	}
}

// RollbackTo also restores a write buffer that has grown into a tree. Recycling the state of a
// prepared transaction does not affect its first client's handle.
func TestSavepointsAndPreparedTxns(t *testing.T) {
	c, _ := engine.New(engine.Options{})
	for round := range 20 {
		x, _ := c.Begin(engine.TxnOptions{})
		err := errors.Join(x.Put("k7", fmt.Sprint(round)), x.Savepoint("s"))
		for i := range 200 {
			err = errors.Join(err, x.Put(fmt.Sprint("k", i), "undone"))
		}
		err = errors.Join(err, x.RollbackTo("s"), x.Release("s"), x.Prepare("x"))
		_, late := c.CommitPrepared("x")
		y, _ := c.Begin(engine.TxnOptions{})
		if !errors.Is(x.Rollback(), engine.ErrNoTxn) || !x.HasWritten() ||
			!errors.Is(c.RollbackPrepared("x"), engine.ErrNoSuchTxn) {
			t.Fatal("the transaction has not ended")
		}
		pairs, unread := y.ScanFor("", "", 0, engine.Shared, 0)
		if err = errors.Join(err, late, unread, y.Rollback()); err != nil ||
			fmt.Sprint(pairs) != fmt.Sprintf("[{k7 %d}]", round) {
			t.Fatal(pairs, err)
		}
	}
}

func TestVerify(t *testing.T) {
	for _, test := range []struct {
		name       string
		hasHistory bool
		level      engine.Level
		want       error
	}{
		{"a level that allows write skew", true, engine.CheckSnapshot, nil},
		{"a level that forbids it", true, engine.CheckStrictSerializable, engine.ErrAnomaly},
		{"no history", false, engine.CheckSnapshot, engine.ErrLimit},
		{"an unknown level", true, engine.CheckStrictSerializable + 1, engine.ErrLimit},
	} {
		c := kit.Cluster(t, engine.Options{History: test.hasHistory})
		x, y := kit.Begin(t, c, engine.TxnOptions{}), kit.Begin(t, c, engine.TxnOptions{})
		_, _, errX := x.Get("a")
		_, _, errY := y.Get("z")
		kit.Must(t, errors.Join(errX, errY, x.Put("z", "1"), y.Put("a", "1")))
		kit.Commit(t, x)
		kit.Commit(t, y)
		if err := c.Verify(test.level); !errors.Is(err, test.want) {
			t.Errorf("%s: got %v, want %v", test.name, err, test.want)
		}
	}
}

func TestVerifyNeedsTheCrashToHappen(t *testing.T) {
	c := kit.Cluster(t, engine.Options{History: true})
	x := kit.Begin(t, c, engine.TxnOptions{})
	kit.Must(t, errors.Join(c.KillAt("n1", "decision.logged", 1), x.Put("alice", "1"), x.Put("bob", "1")))
	kit.Commit(t, x)
	if err := c.Verify(engine.CheckOwn); !errors.Is(err, engine.ErrNotChecked) {
		t.Errorf("got %v, want ErrNotChecked", err)
	}
	c.KillClear()
	kit.Must(t, c.Verify(engine.CheckOwn))
}

func TestStatusOfAPartialCommitNeedsNoOption(t *testing.T) {
	c := kit.Cluster(t, engine.Options{Settings: engine.Settings{Protocol: engine.NoProtocol}})
	x := kit.Begin(t, c, engine.TxnOptions{})
	id := x.ID()
	kit.Must(t, errors.Join(c.KillAt("n1", "onephase.logged", 1), x.Put("a", "1"), x.Put("z", "1")))
	if _, err := x.Commit(); !errors.Is(err, engine.ErrOutcomeUnknown) {
		t.Fatal(err)
	}
	kit.Must(t, c.Recover("n1"))
	if status, err := c.Status(id); !status.Split || status.Outcome == "committed" {
		t.Errorf("got %+v and %v, want a partial commit", status, err)
	}
}

func TestOutcomeOfAPartialCommit(t *testing.T) {
	c := kit.Cluster(t, engine.Options{Settings: engine.Settings{Protocol: engine.NoProtocol}})
	x := kit.Begin(t, c, engine.TxnOptions{})
	id := x.ID()
	kit.Must(t, errors.Join(c.Kill("n3"), x.Put("a", "1"), x.Put("z", "1")))
	if _, err := x.Commit(); err == nil {
		t.Fatal("it has committed without n3")
	}
	if status, _ := c.Status(id); status.Outcome != "partial" || c.Outcome(id) != "partial" {
		t.Errorf("Status returns %+v, and Outcome %s", status, c.Outcome(id))
	}
}

func TestVerifyInvariant(t *testing.T) {
	for _, test := range []struct {
		name     string
		protocol engine.Protocol
		crashAt  string   // in the first commit after SetInvariant
		before   string   // the value of bob and of zoe, whose sum must be 20
		after    []string // their values in the later commits
		want     error
		wantTxn  uint64
	}{
		{"violated", engine.TwoPhase, "", "10", []string{"1", "2"}, engine.ErrInvariant, 2},
		{"outcome unknown", engine.TwoPhase, "decision.logged", "10", []string{"1"}, engine.ErrInvariant, 2},
		{"repaired", engine.TwoPhase, "decision.logged", "10", []string{"x", "10"}, engine.ErrInvariant, 2},
		{"aborted", engine.TwoPhase, "votes.in", "10", []string{"1"}, nil, 0},
		{"never held", engine.TwoPhase, "", "1", nil, engine.ErrInvariant, 0},
		{"violated only before it was set", engine.TwoPhase, "", "1", []string{"10"}, nil, 0},
		{"committed in parts", engine.NoProtocol, "", "1", []string{"10"}, nil, 0},
	} {
		c := kit.Cluster(t, engine.Options{History: true, Settings: engine.Settings{Protocol: test.protocol}})
		write := func(value string) error {
			return c.Update(t.Context(), func(x *engine.Txn) error {
				return errors.Join(x.Put("bob", value), x.Put("zoe", value))
			})
		}
		kit.Must(t, write(test.before))
		_ = c.SetInvariant(engine.Invariant{Name: "total", Sum: 20}) // it need not hold yet
		if test.crashAt != "" {
			kit.Must(t, c.KillAt("n1", test.crashAt, 1))
		}
		for _, value := range test.after {
			if err := write(value); errors.Is(err, engine.ErrOutcomeUnknown) {
				kit.Must(t, c.Recover("n1"))
			}
		}
		kit.Must(t, c.SetInvariant(engine.Invariant{Name: "other", Keys: []string{"kim"}}))
		for range 2 { // Verify changes nothing
			err, e := c.Verify(engine.CheckOwn), new(engine.Error)
			errors.As(err, &e)
			if !errors.Is(err, test.want) || e.Txn != test.wantTxn || len(c.ArmedCrashPoints()) > 0 {
				t.Errorf("%s: got %v, want %v of T%d", test.name, err, test.want, test.wantTxn)
			}
		}
	}
}

func TestStringOfUnknownConstant(t *testing.T) {
	got := fmt.Sprint(engine.Level(99), engine.HistoryOutcome(99), engine.Isolation(99), cycles.Other,
		engine.Protocol(99), engine.TimestampSource(99))
	if got != "Level(99) HistoryOutcome(99) Isolation(99) Kind(5) Protocol(99) TimestampSource(99)" {
		t.Errorf("got %q", got)
	}
}

// The following tests cover contexts that end while a call waits.

// expiringContext exceeds its deadline when a caller first waits for it, after Begin.
type expiringContext struct {
	context.Context
	cancel   func()
	hasBegun bool
}

func (c *expiringContext) Done() <-chan struct{} {
	if c.hasBegun {
		c.cancel()
	}
	return c.Context.Done()
}

func (c *expiringContext) Err() error {
	if c.Context.Err() != nil {
		return context.DeadlineExceeded
	}
	return nil
}

// beginWithDeadline begins a transaction whose context ends as soon as the transaction blocks.
func beginWithDeadline(t *testing.T, c *engine.Cluster, o engine.TxnOptions) *engine.Txn {
	t.Helper()
	ctx := new(expiringContext)
	ctx.Context, ctx.cancel = context.WithCancel(t.Context())
	x, err := c.BeginContext(ctx, o)
	ctx.hasBegun = true
	kit.Must(t, err)
	return x
}

// Only the context can end this wait, because the lock holder's coordinator is down.
func TestContextEndsWait(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	holder := kit.Begin(t, c, engine.TxnOptions{Node: "n2"})
	kit.Must(t, holder.Lock("zoe"))
	kit.Must(t, c.Kill("n2"))
	x := beginWithDeadline(t, c, engine.TxnOptions{})
	kit.Must(t, x.Lock("bob"))
	err := x.Lock("zoe")
	var e *engine.Error
	switch {
	case !errors.Is(err, context.DeadlineExceeded), !errors.Is(err, engine.ErrCanceled):
		t.Fatalf("%v is not a context error", err)
	case !errors.As(err, &e), e.Key != "zoe", e.Node != "n3", e.Other != holder.ID():
		t.Errorf("%#v", e)
	case !strings.Contains(err.Error(), "zoe on n3: T1 holds it, and its coordinator n2 is down"):
		t.Errorf("%v does not explain the wait", err)
	}
	if x.State() != "ended" || !errors.Is(x.Rollback(), engine.ErrNoTxn) {
		t.Errorf("state is %s, want ended", x.State())
	}
	kit.Store(t, c, "bob", "1") // its lock has been released
}

func TestEndedContextFailsNextCall(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	ctx, cancel := context.WithCancel(context.Background())
	var open []*engine.Txn
	for range 3 {
		x, err := c.BeginContext(ctx, engine.TxnOptions{})
		kit.Must(t, err)
		kit.Must(t, x.Put("bob", "1"))
		open = append(open, x)
	}
	cancel()
	_, commit := open[0].Commit()
	_, begin := c.BeginContext(ctx, engine.TxnOptions{})
	for what, err := range map[string]error{"COMMIT": commit, "PUT": open[1].Put("bob", "2"), "BEGIN": begin} {
		if !errors.Is(err, context.Canceled) || !errors.Is(err, engine.ErrCanceled) {
			t.Errorf("%s: %v", what, err)
		}
	}
	kit.Must(t, open[2].Rollback())
	if v := kit.Read(t, c, "bob"); v != "" {
		t.Errorf("bob is %q", v)
	}
}

func TestIdleTxnEndsWithItsContext(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	kit.Store(t, c, "a", "old")
	ctx, cancel := context.WithCancel(t.Context())
	idle, err := c.BeginContext(ctx, engine.TxnOptions{})
	kit.Must(t, err)
	kit.Must(t, idle.Lock("bob"))
	defer cancel()
	keepsOldVersion := func() bool {
		for range 3 {
			kit.Store(t, c, "a", "new")
		}
		return c.VersionViews("a")[0].Value == "old"
	}
	if !keepsOldVersion() {
		t.Error("the idle transaction has lost its snapshot")
	}
	other := kit.Begin(t, c, engine.TxnOptions{NoWait: true})
	if err := other.Lock("bob"); !errors.Is(err, engine.ErrWaiting) {
		t.Errorf("Lock beside the idle transaction = %v, want a wait", err)
	}
	cancel()
	for idle.State() != "ended" {
		runtime.Gosched()
	}
	if _, _, err := idle.Get("a"); !errors.Is(err, engine.ErrCanceled) {
		t.Errorf("the next call = %v, want ErrCanceled", err)
	}
	kit.Must(t, other.Lock("bob"))
	if keepsOldVersion() {
		t.Error("the snapshot has outlived the rollback")
	}
}

// A COMMIT whose only participant does not reply may have committed. It returns ErrOutcomeUnknown,
// not ErrCanceled, even though its context has ended.
func TestUnknownOutcomeIsNotCanceled(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	kit.Must(t, c.Break("n3", "onephase.logged"))
	x := beginWithDeadline(t, c, engine.TxnOptions{})
	kit.Must(t, x.Put("zoe", "1"))
	_, err := x.Commit()
	if !errors.Is(err, engine.ErrOutcomeUnknown) || errors.Is(err, engine.ErrCanceled) ||
		!errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Commit = %v", err)
	}
	c.BreakClear()
	c.Run(0)
	if v := kit.Read(t, c, "zoe"); v != "1" {
		t.Errorf("zoe is %q", v)
	}
}

// Many clients wait for the same keys, some with a context that ends. None hangs, and cancelled
// transactions change nothing.
func TestConcurrentContextWaits(t *testing.T) {
	c := kit.Cluster(t, engine.Options{})
	kit.Store(t, c, "a", "0", "z", "0")
	var all sync.WaitGroup
	var done, canceled [8]int
	for g := range done {
		all.Go(func() {
			for i := range 60 {
				ctx, cancel := context.WithTimeout(context.Background(), time.Duration(i*g)*time.Microsecond)
				err := increment(ctx, c)
				cancel()
				switch {
				case err == nil:
					done[g]++
				case errors.Is(err, engine.ErrCanceled):
					canceled[g]++
				case !errors.Is(err, engine.ErrDeadlock) && !errors.Is(err, engine.ErrConflict):
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
	sum := 0
	for _, n := range done {
		sum += n
	}
	if a, z := kit.Read(t, c, "a"), kit.Read(t, c, "z"); a != fmt.Sprint(sum) || z != a {
		t.Errorf("a is %s and z is %s after %d increments; canceled: %v", a, z, sum, canceled)
	}
	if open := c.TxnViews(); len(open) > 0 {
		t.Errorf("leftover transactions: %+v", open)
	}
}

func increment(ctx context.Context, c *engine.Cluster) error {
	x, err := c.BeginContext(ctx, engine.TxnOptions{Pessimistic: true})
	if err != nil {
		return err
	}
	defer x.Rollback()
	if _, err := x.Increment("a", 1); err != nil {
		return err
	}
	if _, err := x.Increment("z", 1); err != nil {
		return err
	}
	_, err = x.Commit()
	return err
}
