package inspect_test

import (
	"errors"
	"testing"

	"conclave/engine"
	"conclave/engine/enginetest"
)

// The entry of an isolated leader stays uncommitted, although its successor commits that index.
func TestEntryOfADeposedLeader(t *testing.T) {
	c := enginetest.Cluster(t, engine.Options{Replicas: 3, OneRange: true})
	txn := enginetest.Begin(t, c, engine.TxnOptions{Node: "n1"})
	enginetest.Must(t, errors.Join(txn.Put("bob", "1"), c.Partition([][]string{{"n1"}})))
	c.Settle(txn.Submit(engine.Op{Kind: engine.OpCommit}))
	enginetest.Must(t, c.Kill("n1"))
	replicas := c.ReplicaViews("bob")
	if replicas[0].Last != 2 || replicas[0].Committed != 1 || replicas[1].Committed < 2 {
		t.Errorf("the replicas are %+v", replicas)
	}
	records, _ := c.Records("n1", 0)
	for _, r := range records {
		if r.Txn != 0 && !r.Uncommitted {
			t.Errorf("LSN %d counts as committed", r.LSN)
		}
	}
}
