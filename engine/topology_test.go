package engine

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"conclave/engine/crashpoint"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/node"
	"conclave/engine/internal/vfs/memfs"
)

// REMOVE NODE says which transaction is in its way, and how to end that (rule N4).
func TestReasonsOfABlockedRemoval(t *testing.T) {
	for want, block := range map[string]func(c *harness, x *Txn){
		"which is still open": func(*harness, *Txn) {},
		"whose decision may be in its log. RECOVER n4": func(c *harness, x *Txn) {
			noError(t, c.KillAt("n4", "votes.in", 1))
			c.Await(x.Submit(Op{Kind: OpCommit}))
		},
		"whose participants have not all answered": func(c *harness, x *Txn) {
			noError(t, c.KillAt("n3", "vote.sent", 1))
			c.Await(x.Submit(Op{Kind: OpCommit}))
		},
	} {
		c := newHarness(t, Options{})
		name, _ := c.AddNode()
		block(c, c.put(c.begin(TxnOptions{Node: name}), "bob", "1", "zoe", "1"))
		var e *Error
		if _, err := c.RemoveNode(name); !errors.As(err, &e) || e.Node != name || e.Other != 1 ||
			!strings.Contains(e.Error(), want) {
			t.Errorf("got %#v, want %s", err, want)
		}
	}
}

// Whenever REMOVE NODE starts during a MOVE to its node, no replica stays on a removed node.
func TestRemovalAtEachStepOfAMove(t *testing.T) {
	for _, replicas := range []int{1, 3} {
		for steps, isMoved := 0, false; !isMoved; steps++ {
			c := newHarness(t, Options{Replicas: replicas})
			c.store("bob", "1")
			name, _ := c.AddNode()
			x := c.put(c.begin(TxnOptions{Node: name}), "zoe", "1") // the removal waits for it
			move := c.SubmitMove("bob", "n1", name)
			for range steps {
				c.step()
			}
			isMoved = move.Done()
			removal := c.SubmitRemoveNode(name)
			c.advance(100 * time.Millisecond)
			noError(t, x.Rollback())
			err := c.await(removal)
			if holders := fmt.Sprint(c.ReplicaViews("bob")); err != nil || strings.Contains(holders, name) ||
				c.value("bob") != "1" {
				t.Fatalf("%d replicas, after %d steps: got %v and %s", replicas, steps, err, holders)
			}
		}
	}
}

// A node that is down can be removed if its ranges have a quorum without it (rule N3).
func TestRemovalOfADeadNode(t *testing.T) {
	for replicas, want := range map[int]error{1: ErrUnavailable, 3: nil} {
		c := newHarness(t, Options{Nodes: 4, Replicas: replicas})
		c.kill("n2")
		if _, err := c.RemoveNode("n2"); !errors.Is(err, want) {
			t.Errorf("%d replicas: got %v", replicas, err)
		}
	}
}

// The recovery of a node may complete its split, so the target of that must stay.
func TestRemovalOfTheTargetOfASplit(t *testing.T) {
	c := newHarness(t, Options{})
	name, _ := c.AddNode()
	noError(t, c.KillAtEffect("n1", 1))
	_ = c.Split("c", name) // n1 crashes
	if _, err := c.RemoveNode(name); !strings.Contains(fmt.Sprint(err), "n1 crashed while it split") {
		t.Fatalf("got %v", err)
	}
	c.recover("n1")
	_, err := c.RemoveNode(name)
	noError(t, err)
}

// Rule K8 holds whichever of the two comes first.
func TestPlacedOracleExcludesProtocolNone(t *testing.T) {
	none := Settings{Protocol: NoProtocol}
	wantError(t, newHarness(t, Options{Settings: none}).PlaceOracle("n1"), ErrLimit, "protocol none")
	c := newHarness(t, Options{})
	noError(t, c.PlaceOracle("n1"))
	wantError(t, c.SetSettings(none), ErrLimit, "protocol none")
}

func TestAddNodeLeavesSyncsInTheBackground(t *testing.T) {
	c := openIn(t, memfs.New(), Options{})
	_, err := c.AddNode()
	if worldOf(c).SetBackgroundSyncs(true); err != nil || !worldOf(c).SyncsInBackground() {
		t.Errorf("syncs now run inline, or it has failed: %v", err)
	}
}

// REBALANCE gives up if its leadership transfers are undone as fast as it makes them.
func TestRebalanceLimitsItsTransfers(t *testing.T) {
	c := newHarness(t, Options{Nodes: 5, Replicas: 5})
	keys := []string{"a", "h", "m", "s", "y"} // one of each range
	for _, key := range keys {
		noError(t, c.Lead(key, "n1"))
	}
	limit := 4 * (len(keys) + 1) // range IDs start at 1
	rebalance, undo := c.SubmitRebalance(), map[string]*Ticket{}
	for !rebalance.Done() && len(rebalance.Steps()) <= limit && c.step() {
		for _, key := range keys {
			leader, _ := c.Leader(key)
			if leader != "n1" && leader != "" && (undo[key] == nil || undo[key].Done()) {
				undo[key] = c.SubmitLead(key, "n1")
			}
		}
	}
	err, steps := rebalance.Result().Err, len(rebalance.Steps())
	if !errors.Is(err, ErrUnavailable) || !strings.Contains(err.Error(), "keep undoing") || steps != limit {
		t.Errorf("got %v after %d steps", err, steps)
	}
}

// endCounter owns an admin operation.
type endCounter int

func (n *endCounter) AdminOpEnded(*node.AdminOp) { *n++ }

// One event can ask an operation to advance several times. Its owner must hear of its end only once.
func TestAdminOpEndsOnce(t *testing.T) {
	for _, op := range []node.AdminOp{
		{Kind: node.AdminLead, Range: 1, To: 2}, {Kind: node.AdminSplit, Range: 1, Key: "c"},
		{Kind: node.AdminMove, Range: 1, From: 1, To: 4}, {Kind: node.AdminMove, Range: 1, From: 3, To: 4},
	} {
		for _, crashing := range []string{"", "n1", "n2", "n4"} {
			for events := range 12 {
				c := newHarness(t, Options{Nodes: 4, Replicas: 3, OneRange: true})
				op, ends := op, endCounter(0)
				op.Owner = &ends
				c.world.StartAdminOp(&op)
				for range events {
					c.step()
				}
				if crashing != "" {
					c.kill(crashing)
				}
				if c.advance(10 * time.Second); ends != 1 {
					t.Fatalf("%+v ends %d times if %s crashes after %d events", op, ends, crashing, events)
				}
			}
		}
	}
}

// The following tests cover splits. Keys a to d start in one range on n1, which the tests split.

// deliver delivers a message in flight now.
func (h *harness) deliver(kind string, to int) {
	h.Helper()
	e, _ := h.world.Sim.Take(h.inFlight(kind, to).Seq)
	h.world.Fire(e)
}

// splitAt splits a range immediately, keeping both halves on its node.
func (h *harness) splitAt(key string) {
	d := *h.world.Shared.Directory.Locate(key)
	n := h.world.Nodes[d.Node]
	n.Split(d.ID, key, n)
}

// A participant checks for a duplicate (rule P2.1) before it checks the range (rule X1). A
// one-phase request that is repeated after a split gets its outcome. After WRONG_RANGE, the
// coordinator would commit the moved keys a second time.
func TestDuplicateRequestAfterSplit(t *testing.T) {
	h := newHarness(t, Options{Settings: Settings{LatencyMin: time.Millisecond}})
	k := h.put(h.begin(TxnOptions{Node: "n2"}), "c", "1").Submit(Op{Kind: OpCommit})
	request := h.inFlight("ONEPHASE", 1)
	h.deliver("ONEPHASE", 1)
	h.splitAt("b")
	h.world.Sim.Take(h.inFlight("ENDED", 2).Seq) // drop the reply
	h.world.Fire(request)
	h.advance(time.Minute)
	if !k.Done() || k.Result().Err != nil || h.value("c") != "1" {
		t.Errorf("Commit = %v, c is %q", k.Result().Err, h.value("c"))
	}
	h.checkClean()
}

func TestCancelledCommitAfterSplit(t *testing.T) {
	h := newHarness(t, Options{Settings: Settings{LatencyMin: time.Millisecond}})
	x := h.put(h.begin(TxnOptions{Node: "n2"}), "c", "1")
	k := x.Submit(Op{Kind: OpCommit})
	h.splitAt("b")
	if err := k.Cancel(); err != nil {
		t.Errorf("Cancel = %v", err)
	}
	h.advance(time.Minute)
	if got := h.value("c"); got != "" {
		t.Errorf("c is %q", got)
	}
	h.checkClean()
}

// A one-phase commit becomes a two-phase commit if a split separates its keys before the request
// arrives. The half that keeps the range ID remains a participant.
func TestOnePhaseCommitAcrossSplit(t *testing.T) {
	h := newHarness(t, Options{Settings: Settings{LatencyMin: time.Millisecond}})
	k := h.put(h.begin(TxnOptions{Node: "n2"}), "a", "1", "c", "1").Submit(Op{Kind: OpCommit})
	h.splitAt("b")
	h.advance(time.Minute)
	if r := k.Result(); r.Err != nil || r.Commit.Phases != 2 || len(r.Commit.Participants) != 2 {
		t.Errorf("%+v", r)
	}
	h.checkClean()
}

// A lock grant includes the node's incarnation, so that a lock lost in a crash differs from one
// granted after the restart (rule L5).
func TestGrantsDifferAcrossRestarts(t *testing.T) {
	h := newHarness(t, Options{Settings: Settings{LatencyMin: time.Millisecond}})
	seen := map[any]bool{}
	for range 4 {
		x := h.begin(TxnOptions{Node: "n2"})
		x.Submit(Op{Kind: OpLock, Key: "a"})
		h.deliver("LOCK", 1)
		grant := h.inFlight("GRANTED", 2).Msg.(*msg.LockReply).Grant
		if seen[grant] {
			t.Errorf("grant %+v was issued twice", grant)
		}
		seen[grant] = true
		h.kill("n1")
		x.Rollback()
		h.recover("n1")
	}
}

// A failing disk crashes its node during SPLIT, before the other node learns of the new range (rule
// W3).
func TestSplitOnFailingDisk(t *testing.T) {
	for _, failing := range []string{"n1", "n2"} {
		t.Run(failing, func(t *testing.T) {
			h := newHarness(t, Options{})
			h.store("a", "1")
			if err := h.Disk(failing, DiskFail); err != nil {
				t.Fatal(err)
			}
			if err := h.Split("b", "n2"); !errors.Is(err, ErrUnavailable) {
				t.Errorf("Split = %v", err)
			}
			h.Disk(failing, DiskOK)
			h.recover(failing)
			if err := h.Split("c", "n3"); err != nil {
				t.Fatal(err)
			}
			h.store("b", "1", "d", "1", "k", "1")
			for _, n := range h.NodeNames() {
				h.kill(n)
			}
			if got := len(h.RangeViews()); got != 4 {
				t.Errorf("%d ranges, want 4", got)
			}
			for _, n := range h.NodeNames() {
				h.recover(n)
			}
			h.checkClean()
			if b, d := h.value("b"), h.value("d"); b != "1" || d != "1" {
				t.Errorf("b is %q, d is %q", b, d)
			}
		})
	}
}

// A "logged" crash point means that the participant's own record is durable, regardless of what
// else the node has synced.
func TestLoggedPointWaitsForOwnRecord(t *testing.T) {
	h := newHarness(t, Options{Trace: 1000, Settings: Settings{Sync: 5 * time.Millisecond}})
	h.splitAt("b")
	h.advance(time.Second)
	first := h.put(h.begin(TxnOptions{Node: "n1"}), "a", "1")
	second := h.put(h.begin(TxnOptions{Node: "n1"}), "aa", "1")
	first.Submit(Op{Kind: OpCommit})
	h.runUntil("the first record is being synced", func() bool { return h.world.Nodes[1].Log().LastLSN() == 2 })
	second.Submit(Op{Kind: OpCommit})
	h.runUntil("the second record is appended", func() bool { return h.world.Nodes[1].Log().LastLSN() == 3 })
	h.world.ArmCrashPoint(node.ArmedCrashPoint{Node: 1, Point: crashpoint.OnePhaseLogged, Count: 2})
	h.advance(time.Second)
	h.recover("n1")
	if got := h.value("aa"); got != "1" {
		t.Errorf("onephase.logged was reached, but aa is %q", got)
	}
}
