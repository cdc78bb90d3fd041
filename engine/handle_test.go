package engine

import (
	"errors"
	"fmt"
	"sync"
	"testing"
)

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
