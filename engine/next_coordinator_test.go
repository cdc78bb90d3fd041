package engine

import (
	"testing"

	"conclave/engine/internal/base"
)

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
