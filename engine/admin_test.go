package engine

import (
	"testing"
	"time"

	"conclave/engine/internal/node"
)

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
