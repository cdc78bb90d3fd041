package engine

import (
	"fmt"
	"slices"
	"testing"

	"conclave/engine/view"
	"conclave/internal/engineapi/hooktype"
)

// A heuristic commit stays a fact about the participant that made it, and never becomes the outcome,
// through splits, the transaction watermark, checkpoints and restarts (rule D7).
func TestStatusAfterHeuristicCommit(t *testing.T) {
	for _, test := range []struct {
		replicas        int
		splitAt, target string
		participant     string
	}{
		{1, "x", "n2", "n3"},
		{1, "t", "", "n3"}, // the right half takes the version
		{3, "t", "", "r3"},
	} {
		t.Run(fmt.Sprint(test), func(t *testing.T) {
			h := newHarness(t, Options{Replicas: test.replicas})
			txn := h.put(h.begin(TxnOptions{}), "t", "1")
			check := func(when, outcome string) {
				t.Helper()
				got, _ := h.Status(txn.ID())
				want := []view.Heuristic{{Participant: test.participant, Commit: true}}
				if got.Outcome != outcome || !slices.Equal(got.Heuristics, want) {
					t.Errorf("%s: got %s with %v, want %s with %v", when, got.Outcome, got.Heuristics, outcome, want)
				}
				if (hooks{}).Progress(h.Cluster, txn.ID())[test.target] != hooktype.NoProgress {
					t.Errorf("%s: the target of the split counts as a participant", when)
				}
			}
			h.Settle(txn.Submit(Op{Kind: OpPrepare, Key: "p"}))
			noError(t, h.Resolve(txn.ID(), true, "n3"), h.Split(test.splitAt, test.target))
			check("after the split", view.OutcomeInDoubt)

			h.Settle(h.SubmitAuto(TxnOptions{}, Op{Kind: OpRollbackPrepared, Key: "p"}))
			h.store("s", "1", "z", "1") // it passes the watermark to both halves
			for _, node := range h.NodeNames() {
				noError(t, h.Checkpoint(node))
			}
			check("after the checkpoints", view.OutcomeAborted)

			for _, node := range h.NodeNames() {
				h.kill(node)
				h.recover(node)
			}
			check("after the restarts", view.OutcomeAborted)
		})
	}
}
