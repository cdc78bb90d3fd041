package engine

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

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
