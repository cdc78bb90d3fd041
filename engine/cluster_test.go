package engine

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/base"
	"conclave/engine/protocol"
	"conclave/engine/tooling"
)

func TestBoundsOfOptions(t *testing.T) {
	for _, test := range []struct {
		rule     string
		options  Options
		numNodes int // 0 if the options are invalid
	}{
		{"the split keys give the number of nodes", Options{Splits: []string{"m"}}, 2},
		{"no split key gives one node", Options{Splits: []string{}}, 1},
		{"the keys must fit the nodes", Options{Nodes: 3, Splits: []string{"m"}}, 0},
		{"each key is checked", Options{Splits: []string{"a", strings.Repeat("m", MaxKey+1)}}, 0},
		{"one range has no split key", Options{OneRange: true, Splits: []string{"m"}}, 0},
		{"the largest cluster", Options{Nodes: MaxNodes}, MaxNodes},
		{"one node too many", Options{Nodes: MaxNodes + 1}, 0},
		{"each node may have a replica", Options{Nodes: 5, Replicas: 5, OneRange: true}, 5},
		{"replicas need their nodes", Options{Splits: []string{"m"}, Replicas: 3}, 0},
		{"replicas are odd", Options{Replicas: 2}, 0},
		{"replicas are not negative", Options{Replicas: -1}, 0},
		{"only replicas select the anchored protocol",
			Options{Settings: Settings{Protocol: Protocol(protocol.Anchored)}}, 0},
	} {
		c, err := New(test.options)
		if errors.Is(err, ErrLimit) != (test.numNodes == 0) {
			t.Errorf("%s: got %v", test.rule, err)
		} else if err == nil && len(c.NodeNames()) != test.numNodes {
			t.Errorf("%s: got the nodes %v", test.rule, c.NodeNames())
		}
	}
}

func TestReductionsNeedAllTheirConditions(t *testing.T) {
	for _, lacks := range []string{"", "versions", "history", "readers", "single replicas"} {
		o := Options{KeepVersions: lacks != "versions", History: lacks != "history"}
		if lacks == "single replicas" {
			o.Replicas = 3
		}
		h := newHarness(t, o)
		if lacks != "readers" {
			h.Explorer().TrackReadOnly()
		}
		h.Explorer().Reduce(tooling.Reductions{On: true})
		if isOn := h.world.Reductions.On; isOn != (lacks == "") {
			t.Errorf("without %q, the reductions are on: %t", lacks, isOn)
		}
	}
}

// A retry goes to the next node, cyclically, that is up, is a member, and reaches a range.
func TestNextCoordinator(t *testing.T) {
	h := newHarness(t, Options{Nodes: 3})
	for range 3 { // n4 to n6 have no range
		_, err := h.AddNode()
		noError(t, err)
	}
	_, err := h.RemoveNode("n4")
	noError(t, err, h.Kill("n1"), h.Partition([][]string{{"n6"}, {"n1", "n2", "n3", "n5"}}))
	for previous, want := range []string{0: "n2", 1: "n2", 2: "n3", 3: "n5", 4: "n5", 5: "n2", 6: "n2"} {
		if got := schedOf(h.Cluster).NextCoordinator(base.NodeID(previous)); got != want {
			t.Errorf("after node %d: got %q, want %s", previous, got, want)
		}
	}
}

// The following tests cover the reuse of memory.

// The handle of an ended transaction stays valid after its coordinator state has been recycled. It
// keeps its own ID and timestamps, and rejects every operation with ErrNoTxn.
func TestEndedHandleIsIsolated(t *testing.T) {
	h := newHarness(t, Options{})
	old := h.put(h.begin(TxnOptions{Node: "n2"}), "a", "1", "z", "1")
	before := fmt.Sprint(old.ID(), old.Node(), old.StartTS(), old.Snapshot(), old.HasWritten())
	state := h.world.Nodes[2].Coordinator(txnOf(old).ID())
	if _, err := old.Commit(); err != nil {
		t.Fatal(err)
	}
	next := h.begin(TxnOptions{Node: "n3"})
	if state == nil || h.world.Nodes[3].Coordinator(txnOf(next).ID()) != state {
		t.Fatal("the coordinator state was not recycled")
	}
	h.put(next, "a", "2")
	for name, do := range map[string]func() error{
		"Put":      func() error { return old.Put("a", "3") },
		"Rollback": old.Rollback,
		"Get":      func() error { _, _, err := old.Get("a"); return err },
		"Commit":   func() error { _, err := old.Commit(); return err },
		"Cancel":   func() error { return old.Submit(Op{Kind: OpGet, Key: "a"}).Cancel() },
	} {
		if err := do(); !errors.Is(err, ErrNoTxn) {
			t.Errorf("%s on an ended transaction: %v", name, err)
		}
	}
	after := fmt.Sprint(old.ID(), old.Node(), old.StartTS(), old.Snapshot(), old.HasWritten())
	if after != before || old.State() != "ended" {
		t.Errorf("handle changed from %s to %s, state %s", before, after, old.State())
	}
	if info, err := next.Commit(); err != nil || info.Phases != 1 {
		t.Errorf("next Commit = %v, %v", info, err)
	}
	if v := h.value("a"); v != "2" {
		t.Errorf("a is %q", v)
	}
}

// The same from many goroutines. Run with the race detector.
func TestEndedHandlesDoNotRace(t *testing.T) {
	c, err := New(Options{})
	if err != nil {
		t.Fatal(err)
	}
	var all sync.WaitGroup
	for g := range 8 {
		all.Go(func() {
			for i := range 200 {
				txn, err := c.Begin(TxnOptions{})
				if err != nil {
					t.Error(err)
					return
				}
				from, to := fmt.Sprint("a", g), fmt.Sprint("z", (g+i)%8)
				txn.Get(from)
				txn.Put(from, "1")
				txn.Put(to, "2")
				if _, err := txn.Commit(); err != nil && !errors.Is(err, ErrConflict) {
					t.Error(err)
				}
				if txn.State() != "ended" || !errors.Is(txn.Rollback(), ErrNoTxn) {
					t.Errorf("T%d is %s", txn.ID(), txn.State())
				}
				_, _, _ = txn.Snapshot(), txn.Node(), txn.HasWritten()
			}
		})
	}
	all.Wait()
}

// The buffer of a scan's pairs is recycled, but not while its client is reading it: not by a nested
// scan, not by another client's scan, and not when the transaction ends.
func TestScanBufferNotReusedEarly(t *testing.T) {
	for _, poison := range []bool{false, true} {
		t.Run(fmt.Sprintf("poison=%v", poison), func(t *testing.T) {
			// Poison wipes freed memory instead of reusing it, which exposes a use after free.
			base.Poison = poison
			defer func() { base.Poison = false }()
			c, err := New(Options{})
			if err != nil {
				t.Fatal(err)
			}
			writer, _ := c.Begin(TxnOptions{})
			for i := range 40 {
				writer.Put(fmt.Sprintf("k%02d", i), fmt.Sprint(i))
			}
			if _, err := writer.Commit(); err != nil {
				t.Fatal(err)
			}
			scan := func(x *Txn, from int, fn func(i int)) {
				var got, want []string
				for i := range 10 {
					want = append(want, fmt.Sprintf("k%02d=%d", from+i, from+i))
				}
				err := x.Scan(fmt.Sprintf("k%02d", from), "", 10, func(key, value string) bool {
					got = append(got, key+"="+value)
					fn(len(got))
					return true
				})
				if err != nil || !slices.Equal(got, want) {
					t.Errorf("from %d: %v %v", from, got, err)
				}
			}
			for round := range 5 {
				x, _ := c.Begin(TxnOptions{ReadOnly: round%2 == 0})
				scan(x, round, func(i int) {
					switch i {
					case 3:
						scan(x, 20, func(int) {})
					case 5:
						x.Commit()
					case 7:
						for from := range 12 {
							y, _ := c.Begin(TxnOptions{})
							scan(y, 10+from, func(int) {})
							y.Commit()
						}
					}
				})
			}
		})
	}
}

// A step that is paused at a breakpoint still has messages to send, so no memory may be recycled
// under it. Recycling happens only after several idle moments, which the reads provide.
func TestNoReuseAtBreakpoint(t *testing.T) {
	base.Poison = true
	defer func() { base.Poison = false }()
	for p := crashpoint.PrepareSend; p <= crashpoint.OnePhaseAnswered; p++ {
		for reads := range 20 {
			for _, keys := range [][]string{{"a", "1"}, {"a", "1", "z", "1"}} {
				h := newHarness(t, Options{})
				for range reads {
					h.value("q")
				}
				h.must(h.Break("", p.String()))
				k := h.startCommit(keys...)
				for range 40 { // each Run continues to the next breakpoint
					h.Cluster.Run(0)
				}
				h.BreakClear()
				h.Cluster.Run(time.Minute)
				if !k.Done() || k.Result().Err != nil {
					t.Fatalf("%v after %d reads: done %v, %v", p, reads, k.Done(), k.Result().Err)
				}
				for i := 0; i < len(keys); i += 2 {
					if v := h.value(keys[i]); v != "1" {
						t.Fatalf("%v after %d reads: %s is %q", p, reads, keys[i], v)
					}
				}
			}
		}
	}
}

// The following tests cover breakpoints. In the default cluster, n1 has the keys below "j"
// (ann, bob), n2 those below "s" (kim), and n3 the rest (zoe).

func (h *harness) must(err error) {
	h.Helper()
	if err != nil {
		h.Fatal(err)
	}
}

// startCommit submits a COMMIT of alternating keys and values, and lets the cluster settle.
func (h *harness) startCommit(pairs ...string) *Ticket {
	h.Helper()
	k := h.put(h.begin(TxnOptions{}), pairs...).Submit(Op{Kind: OpCommit})
	h.Settle(k)
	return k
}

func (h *harness) checkWaits(k *Ticket, reason string) {
	h.Helper()
	if w, waits := k.Waits(); !waits || w.Reason != reason {
		h.Fatalf("Waits = %v, %+v; want reason %s", waits, w, reason)
	}
}

func TestBreakpointDuringSubmit(t *testing.T) {
	h := newHarness(t, Options{Trace: 100})
	h.must(h.Kill("n2"))
	h.store("ann", "1") // leaves no event pending that would advance time
	h.must(h.Break("n1", "prepare.send"))
	k := h.startCommit("bob", "1", "zoe", "2")
	h.checkWaits(k, "break")
	if at, paused := h.PausedAt(); !paused || at != (BreakpointView{Node: "n1", Point: "prepare.send", Txn: 2, Now: true}) {
		t.Errorf("PausedAt = %v, %+v", paused, at)
	}
	if n := h.world.Sim.MessageCount(); n != 2 {
		t.Errorf("%d messages sent, want 2", n)
	}
	h.Cluster.Run(0)
	if r := k.Result(); !k.Done() || r.Err != nil || r.Commit.Phases != 2 {
		t.Errorf("after Run: done %v, %+v", k.Done(), r)
	}
}

func TestRecoverPausesAtBreakpoint(t *testing.T) {
	h := newHarness(t, Options{Trace: 100})
	h.must(h.Kill("n2"))
	h.must(h.Break("n2", "recover.replayed"))
	k := h.SubmitRecover("n2")
	h.Settle(k)
	h.checkWaits(k, "break")
	if state := h.NodeViews()[1].State; state != "recovering" {
		t.Errorf("n2 is %s", state)
	}
	h.Cluster.Run(0)
	if !k.Done() || h.NodeViews()[1].State != "up" {
		t.Errorf("after Run: done %v, n2 is %s", k.Done(), h.NodeViews()[1].State)
	}
}

// Two waiters make their nodes inquire repeatedly and alternately: n3 about a transaction whose
// coordinator is unreachable, and n2 about a lock holder. Some inquiry is therefore always pending.
func TestRecoverEndsDespiteOtherInquiries(t *testing.T) {
	h := newHarness(t, Options{})
	h.must(h.Break("n2", "votes.in"))
	h.Settle(h.put(h.begin(TxnOptions{Node: "n2"}), "bob", "1", "zoe", "2").Submit(Op{Kind: OpCommit}))
	h.must(h.Partition([][]string{{"n3"}}))
	h.Cluster.Run(0)
	if d := h.InDoubt(); len(d) != 1 || d[0].Node != "n3" {
		t.Fatalf("in doubt: %+v", d)
	}
	h.must(h.begin(TxnOptions{Node: "n2"}).Lock("kim"))
	h.must(h.Kill("n1"))
	wait := func(node string, op Op) {
		k := h.begin(TxnOptions{Node: node}).Submit(op)
		h.Settle(k)
		if _, waits := k.Waits(); !waits {
			t.Fatalf("%+v does not wait: %+v", op, k.Result())
		}
	}
	wait("n2", Op{Kind: OpLock, Key: "kim"})
	wait("n3", Op{Kind: OpGet, Key: "zoe"})
	recovery := h.SubmitRecover("n1")
	if h.RunFor(time.Minute); !recovery.Done() {
		t.Error("RECOVER is still waiting after a minute")
	}
}

func TestCancelAtBreakpointIsUnknown(t *testing.T) {
	h := newHarness(t, Options{Trace: 100, KeepOutcomes: true})
	h.must(h.Break("", "onephase.received"))
	k := h.startCommit("bob", "1")
	h.checkWaits(k, "break")
	if err := k.Cancel(); !errors.Is(err, ErrOutcomeUnknown) || !k.Done() {
		t.Fatalf("Cancel = %v, done %v", err, k.Done())
	}
	h.Cluster.Run(0)
	h.Advance(time.Second)
	if v, err := h.Status(1); err != nil || v.Outcome != "committed" {
		t.Errorf("STATUS: %+v, %v", v, err)
	}
	if left := leftovers(h.world); len(left) > 0 {
		t.Error(left)
	}
}

func TestCrashPointsCountIndependently(t *testing.T) {
	h := newHarness(t, Options{})
	for range 2 {
		h.must(h.KillAt("n1", "onephase.received", 1))
	}
	h.must(h.KillAt("n1", "onephase.received", 2))
	h.startCommit("bob", "1")
	if left := h.ArmedCrashPoints(); len(left) != 1 || left[0] != (ArmedCrashPointView{Number: 3, Node: "n1", Point: "onephase.received", Count: 1}) {
		t.Fatalf("remaining armed crash points: %+v", left)
	}
	h.must(h.Recover("n1"))
	h.startCommit("bob", "1")
	if left := h.ArmedCrashPoints(); len(left) != 0 || h.NodeViews()[0].State != "down" {
		t.Errorf("remaining armed crash points: %+v", left)
	}
}

func TestStopAt(t *testing.T) {
	h := newHarness(t, Options{})
	h.must(h.KillAt("n3", "vote.sent", 1)) // n1 keeps retransmitting its decision to n3
	h.startCommit("bob", "1", "zoe", "2")
	at := h.EventCount() + 50
	h.StopAt(at)
	if finished := h.Advance(10 * time.Hour); finished || h.EventCount() != at {
		t.Errorf("Advance = %v after %d events, want false after %d", finished, h.EventCount(), at)
	}
	stopped := h.Now()
	if finished := h.Advance(time.Hour); !finished || h.Now() != stopped+int64(time.Hour) {
		t.Errorf("second Advance = %v, from %d to %d", finished, stopped, h.Now())
	}
}
