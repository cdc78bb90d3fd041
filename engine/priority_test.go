package engine_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/enginetest"
)

// A transaction that has overtaken a waiter closes a cycle with its first wait. The cycle is longer
// than a limited probe travels, and must be found before any request is resent (rule L10).
func TestOvertakingHidesNoDeadlock(t *testing.T) {
	const chain = 20
	for skipped := range 4 { // the reach of a limited probe depends on the IDs
		c := enginetest.Cluster(t, engine.Options{})
		begin := func(p engine.Priority) *engine.Txn {
			return enginetest.Begin(t, c, engine.TxnOptions{Priority: p})
		}
		lock := func(txn *engine.Txn, key int, mode engine.LockMode) *engine.Ticket {
			ticket := txn.Submit(engine.Op{Kind: engine.OpLock, Key: fmt.Sprint("k", key), Lock: mode})
			c.Settle(ticket)
			return ticket
		}
		lock(begin(engine.PriorityNormal), 0, engine.Shared)
		var last *engine.Ticket
		for i := 1; i <= chain; i++ { // each holds key i and waits for key i-1
			txn := begin(engine.PriorityNormal)
			lock(txn, i, engine.Exclusive)
			last = lock(txn, i-1, engine.Exclusive)
		}
		for range skipped {
			begin(engine.PriorityNormal)
		}
		high := begin(engine.PriorityHigh)
		lock(high, 0, engine.Shared)
		closing := lock(high, chain, engine.Exclusive)
		if now := c.Counters().Now; !closing.Done() || !last.Done() || now != 0 {
			t.Fatalf("T%d: the deadlock is not resolved at time %d", high.ID(), now)
		}
		err := last.Result().Err
		if !errors.Is(err, engine.ErrDeadlock) || !strings.Contains(err.Error(), "lowest priority") {
			t.Errorf("the youngest of the normal priority got %v", err)
		}
	}
}

func TestUnknownPriority(t *testing.T) {
	c := enginetest.Cluster(t, engine.Options{})
	if _, err := c.Begin(engine.TxnOptions{Priority: 2}); !errors.Is(err, engine.ErrLimit) {
		t.Errorf("Begin returned %v", err)
	}
}
