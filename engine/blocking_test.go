package engine

import (
	"context"
	"errors"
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
