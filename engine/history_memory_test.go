package engine_test

import (
	"fmt"
	"runtime"
	"testing"

	"conclave/engine"
	"conclave/engine/enginetest"
)

// Neither the history nor the simulator's queue may keep a copy of each result.
func TestRepeatedScansKeepNoCopies(t *testing.T) {
	const numRows, numScans, bytesPerRow = 5000, 150, 48
	c := enginetest.Cluster(t, engine.Options{History: true})
	var pairs []string
	for i := range numRows {
		pairs = append(pairs, fmt.Sprintf("k/%05d", i), "v")
	}
	enginetest.Store(t, c, pairs...)
	before := heapInUse()
	for range numScans {
		txn := enginetest.Begin(t, c, engine.TxnOptions{})
		ticket := txn.Submit(scanOfRows())
		c.Settle(ticket)
		enginetest.Must(t, ticket.Result().Err)
		enginetest.Commit(t, txn)
	}
	if copies := (heapInUse() - before) / (numRows * bytesPerRow); copies > 10 {
		t.Errorf("%d scans of the same rows keep as much as %.0f results", numScans, copies)
	}
	runtime.KeepAlive(c)
}
