package engine

import (
	"strings"
	"testing"
)

// Automatic checkpoints (rule G3) also happen on a node that is only ever a participant, where
// every append is followed by a message.
func TestParticipantOnlyNodeCheckpoints(t *testing.T) {
	c := newHarness(t, Options{})
	value := strings.Repeat("v", 100<<10)
	for range 100 {
		c.put(c.begin(TxnOptions{Node: "n1"}), "kim", value, "zoe", value).Commit()
	}
	for _, n := range worldOf(c.Cluster).Nodes[2:] {
		if n.LastCheckpointTS() == 0 {
			t.Errorf("%v appended 10 MB without a checkpoint", n.ID)
		}
	}
}
