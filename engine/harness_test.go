package engine

import (
	"testing"
	"time"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/node"
	"conclave/engine/internal/scheduler"
	"conclave/engine/internal/wal"
)

// The tests in package engine are white-box tests: they run a cluster's events one at a time and
// read the state of its nodes. The black-box tests are in package engine_test.
//
// Most tests use the default cluster, in which n1 has the keys below "j", n2 those below "s", and
// n3 the rest. Submit returns a Ticket, a future that is done once the operation's events have run.

// harness is a cluster whose events the test runs.
type harness struct {
	*testing.T
	*Cluster
	world *node.World
}

func newHarness(t *testing.T, o Options) *harness {
	t.Helper()
	c, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	return &harness{t, c, worldOf(c)}
}

// step runs the next event, and reports whether there was one.
func (h *harness) step() bool {
	e, ok := h.world.Sim.Next()
	if ok {
		h.world.Fire(e)
		schedOf(h.Cluster).RunDeferred()
	}
	return ok
}

// runUntil runs events until cond holds.
func (h *harness) runUntil(what string, cond func() bool) {
	h.Helper()
	for n := 0; !cond(); n++ {
		if n == 50_000 || !h.step() {
			h.Fatalf("never happened: %s", what)
		}
	}
}

// advance advances virtual time by d and runs the events that become due.
func (h *harness) advance(d time.Duration) {
	until := h.world.Sim.Now() + base.Time(d)
	for {
		e, ok := h.world.Sim.NextUntil(until)
		if !ok {
			break
		}
		h.world.Fire(e)
		schedOf(h.Cluster).RunDeferred()
	}
	h.world.Sim.Advance(until)
}

func (h *harness) begin(o TxnOptions) *Txn {
	h.Helper()
	t, err := h.Begin(o)
	if err != nil {
		h.Fatal(err)
	}
	return t
}

// put buffers alternating keys and values.
func (h *harness) put(t *Txn, pairs ...string) *Txn {
	h.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if err := t.Put(pairs[i], pairs[i+1]); err != nil {
			h.Fatal(err)
		}
	}
	return t
}

// store commits alternating keys and values in a new transaction.
func (h *harness) store(pairs ...string) {
	h.Helper()
	if _, err := h.put(h.begin(TxnOptions{}), pairs...).Commit(); err != nil {
		h.Fatal(err)
	}
}

// value reads a key in a new transaction. It fails the test if the read would wait.
func (h *harness) value(key string) string {
	h.Helper()
	t := h.begin(TxnOptions{NoWait: true})
	v, _, err := t.Get(key)
	if err != nil {
		h.Fatalf("GET %s: %v", key, err)
	}
	t.Rollback()
	return v
}

func (h *harness) kill(name string) {
	h.Helper()
	if err := h.Kill(name); err != nil {
		h.Fatal(err)
	}
}

func (h *harness) recover(name string) {
	h.Helper()
	if err := h.Recover(name); err != nil {
		h.Fatal(err)
	}
}

// crashAt makes a node crash the first time that it reaches a crash point.
func (h *harness) crashAt(n base.NodeID, p effect.Point) {
	h.world.ArmCrashPoint(node.ArmedCrashPoint{Node: n, Point: p, Count: 1})
}

func (h *harness) isDown(n base.NodeID) bool { return h.world.Nodes[n].State == node.Down }

// inDoubt returns the number of in-doubt transactions on a node.
func (h *harness) inDoubt(n base.NodeID) int {
	count := 0
	for _, r := range h.world.Nodes[n].Participants() {
		count += len(r.InDoubt())
	}
	return count
}

// checkClean fails the test if any transaction has left state behind; see leftovers.
func (h *harness) checkClean() {
	h.Helper()
	for _, why := range leftovers(h.world) {
		h.Error(why)
	}
}

// records counts the records of a type in a node's log.
func (h *harness) records(n base.NodeID, typ wal.Type) int {
	count := 0
	for _, e := range scheduler.LogOf(h.world.Nodes[n]).Tail(1 << 20) {
		if e.Record != nil && e.Record.Type() == typ {
			count++
		}
	}
	return count
}
