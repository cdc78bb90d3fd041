package engine

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"conclave/engine/view"
)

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

// A holder is unreachable if the key's node cannot reach its coordinator. The waiter need not.
func TestWaitBlamesOnlyAPartitionBetweenKeyAndHolder(t *testing.T) {
	for isolated, want := range map[string]bool{"n1": false, "n2": true, "n3": true} {
		h := newHarness(t, Options{})
		h.put(h.begin(TxnOptions{Node: "n2", Pessimistic: true}), "z", "1")
		waiter := h.begin(TxnOptions{Node: "n1", Pessimistic: true, NoWait: true})
		_ = waiter.Put("z", "2") // it joins the queue
		noError(t, h.Partition([][]string{{isolated}}))
		err := waiter.Put("z", "2")
		if !errors.Is(err, ErrWaiting) || strings.Contains(err.Error(), "HEAL") != want {
			t.Errorf("with %s isolated: %v", isolated, err)
		}
	}
}

func TestSameComparesOptionalValues(t *testing.T) {
	newOps := func() []Op {
		empty, one := "", "1"
		return []Op{{}, {Key: "a"}, {Old: &empty}, {Old: &one}, {New: &empty}, {New: &one}}
	}
	for i, a := range newOps() {
		for k, b := range newOps() {
			if a.Same(&b) != (i == k) {
				t.Errorf("operations %d and %d: Same is %t", i, k, a.Same(&b))
			}
		}
	}
}
