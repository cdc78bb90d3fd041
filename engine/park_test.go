package engine

import (
	"errors"
	"runtime"
	"testing"
	"time"

	"conclave/engine/internal/base"
)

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
	parked := func() bool {
		stateOf(h.Cluster).mu.Lock()
		defer stateOf(h.Cluster).mu.Unlock()
		return schedOf(h.Cluster).OnSettled != nil // set while any caller is parked
	}
	for !parked() {
		select {
		case err := <-result:
			t.Fatalf("Commit did not wait: %v", err)
		default:
			runtime.Gosched()
		}
	}
	holder.Rollback()
	if parked() {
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
