package engine

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"conclave/engine/internal/mutex"
	"conclave/engine/internal/sim"
	"conclave/internal/testutil/testsize"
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
			txnOf(txn).SetContext(context.Background())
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
