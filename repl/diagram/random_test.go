package diagram_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"conclave/engine"
	"conclave/explain/txntrace"
	"conclave/repl/diagram"
	"conclave/util/testutil/testsize"
)

// TestRandomRuns draws every transaction of simulation runs with faults, from complete and
// truncated traces, and checks each diagram against its trace.
func TestRandomRuns(t *testing.T) {
	for seed := range testsize.PickExhaustive(10, 40) {
		t.Run(fmt.Sprintf("seed_%d", seed), func(t *testing.T) {
			r := newRun(t, uint64(seed))
			for range 14 {
				r.act()
			}
			trace := r.Trace(0)
			index := txntrace.NewIndex(trace)
			for txn := uint64(1); txn <= r.last; txn++ {
				d := diagram.Of(trace, r.NodeNames(), txn)
				checkDiagram(t, d)
				checkAgainstTrace(t, d, trace)
				if indexed := diagram.Of(index.Events(txn), r.NodeNames(), txn); indexed.Text(120) != d.Text(120) {
					t.Errorf("the index gives\n%s\nand the whole trace\n%s", indexed.Text(120), d.Text(120))
				}
				cut := trace[r.rand.IntN(len(trace)):]
				checkDiagram(t, diagram.Of(cut, r.NodeNames(), txn))
				checkAgainstTrace(t, diagram.Of(cut, r.NodeNames(), txn), cut)
				early := trace[:r.rand.IntN(len(trace))]
				checkAgainstTrace(t, diagram.Of(early, r.NodeNames(), txn), early)
			}
		})
	}
}

// run is a random workload with faults. last is the ID of its latest transaction.
type run struct {
	*testCluster
	rand  *rand.Rand
	nodes []string
	open  []*engine.Txn
	last  uint64
}

func newRun(t *testing.T, seed uint64) *run {
	r := rand.New(rand.NewPCG(seed, 7))
	o := engine.Options{Nodes: 2 + r.IntN(5), Seed: seed + 1}
	if r.IntN(2) == 0 {
		o.Settings = engine.Settings{
			LatencyMin: time.Millisecond,
			LatencyMax: time.Duration(1+r.IntN(20)) * time.Millisecond,
			Sync:       time.Duration(r.IntN(3)) * 2 * time.Millisecond,
		}
	}
	o.Settings.OrderedPrepare = r.IntN(4) == 0
	protocols := []engine.Protocol{
		engine.TwoPhase, engine.Percolator, engine.BasicTwoPhase, engine.ThreePhase, engine.NoProtocol,
	}
	which := r.IntN(len(protocols))
	o.Settings.Protocol = protocols[which]
	if allowsReplicas := which < 2 && o.Nodes >= 3; allowsReplicas && r.IntN(2) == 0 {
		o.Replicas = 3
	}
	s := newTestCluster(t, o)
	return &run{testCluster: s, rand: r, nodes: s.NodeNames()}
}

func (r *run) node() string { return r.nodes[r.rand.IntN(len(r.nodes))] }

func (r *run) key() string {
	keys := []string{
		"a", "b", "f", "j", "k", "p", "s", "w", "z", "\x1b[2J", "日本", "z to n1", "z T9 in doubt",
	}
	return keys[r.rand.IntN(len(keys))]
}

// act performs one random transaction or fault, ignoring errors. Of 14 draws, 5 are faults, 2
// repair all faults, 1 passes time, and 6 run statements.
func (r *run) act() {
	switch r.rand.IntN(14) {
	case 0:
		points := []string{
			"prepare.send", "prepare.sent", "votes.in", "decision.appended", "decision.logged",
			"client.told", "decision.sent.first", "prepare.received", "prepare.appended",
			"prepare.logged", "vote.sent", "decision.received", "decision.applied",
			"onephase.received", "onephase.logged", "recover.replayed",
		}
		r.KillAt(r.node(), points[r.rand.IntN(len(points))], 1)
	case 1:
		r.Kill(r.node())
	case 2:
		r.Drop(r.node(), r.node(), 1+r.rand.IntN(3))
	case 3:
		r.Duplicate(r.node(), r.node(), 1+r.rand.IntN(3))
	case 4:
		r.Partition([][]string{{r.node()}})
	case 5, 6:
		r.Heal()
		for _, n := range r.nodes {
			r.Recover(n)
		}
	case 7:
		r.Advance(time.Duration(r.rand.IntN(3000)) * time.Millisecond)
	case 8, 9:
		r.runStatements()
	default:
		r.transfer()
	}
}

// transfer runs a transaction that writes several keys and commits.
func (r *run) transfer() {
	x, err := r.Begin(engine.TxnOptions{Pessimistic: r.rand.IntN(3) == 0, Node: r.node()})
	if err != nil {
		return
	}
	r.last = x.ID()
	for range 2 + r.rand.IntN(3) {
		r.testCluster.run(x, engine.Op{Kind: engine.OpPut, Key: r.key(), Value: "1"})
	}
	r.commit(x)
}

// runStatements runs a few statements in open transactions, which may stay open or wait.
func (r *run) runStatements() {
	x, err := r.Begin(engine.TxnOptions{
		Isolation: engine.Isolation(r.rand.IntN(3)), Pessimistic: r.rand.IntN(2) == 0,
		Node: r.node(),
	})
	if err != nil {
		return
	}
	r.last = x.ID()
	r.open = append(r.open, x)
	for range 1 + r.rand.IntN(8) {
		x := r.open[r.rand.IntN(len(r.open))]
		kinds := []engine.OpKind{
			engine.OpGet, engine.OpPut, engine.OpPut, engine.OpPut, engine.OpScan, engine.OpIncr,
			engine.OpCommit, engine.OpCommit, engine.OpRollback,
		}
		kind := kinds[r.rand.IntN(len(kinds))]
		r.testCluster.run(x, engine.Op{Kind: kind, Key: r.key(), Value: "deadlock", By: 1})
	}
}

// checkAgainstTrace checks that each arrow is a message of the trace with the same direction, that
// time never decreases, and that a node does nothing while it is down.
func checkAgainstTrace(t *testing.T, d *diagram.Diagram, trace []engine.TraceView) {
	t.Helper()
	sent := map[string]int{}
	for i := range trace {
		if v := &trace[i]; v.EventKind() == engine.TraceSend {
			sent[v.Node+" to "+v.Peer]++
		}
	}
	for i, row := range d.Rows {
		if i > 0 && row.Time < d.Rows[i-1].Time {
			t.Errorf("%s, row %d: time goes back", d.Title(), i)
		}
		for _, item := range row.Items {
			checkItem(t, d, i, &item, sent)
		}
	}
}

// checkItem checks one item of a row. sent counts, by link, the messages of the trace that have no
// arrow yet.
func checkItem(t *testing.T, d *diagram.Diagram, row int, item *diagram.Item, sent map[string]int) {
	t.Helper()
	from, to := d.Columns[item.From].Name, d.Columns[item.To].Name
	where := fmt.Sprintf("%s, row %d, %s to %s, %v", d.Title(), row, from, to, item.Labels)
	if len(item.Labels) == 0 || item.Labels[0] == "" {
		t.Errorf("%s: no label", where)
	}
	switch item.Kind {
	case diagram.Arrow, diagram.Leaves, diagram.InFlight, diagram.Lost, diagram.Refused,
		diagram.SelfMessage:
		if item.Kind == diagram.Arrow && (from == diagram.Client || to == diagram.Client) {
			break
		}
		if link := from + " to " + to; sent[link] == 0 {
			t.Errorf("%s: more arrows than messages in this direction", where)
		} else {
			sent[link]--
		}
	case diagram.Arrives:
		left := d.Rows[item.Other].Items[0]
		if left.From != item.From || left.To != item.To || item.Other >= row {
			t.Errorf("%s: arrival without an earlier send", where)
		}
	}
	dead := d.Rows[row].Lives[item.From] == diagram.Down
	switch item.Kind {
	case diagram.Crash, diagram.LocalResult, diagram.Across, diagram.Arrives, diagram.Leaves, diagram.RecordLost:
	default:
		if dead {
			t.Errorf("%s: %s is down", where, from)
		}
	}
}
