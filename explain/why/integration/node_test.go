package integration

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// This file generates crashes, and node_claims_test.go checks what WHY says of the node.

func TestAccountOfRestartAgreesWithTheLog(t *testing.T) {
	isUsed := map[string]bool{}
	for seed := range testsize.Seeds(t, testsize.Scale(400, 1000, 20_000)) {
		g := &crashGenerator{Rand: rand.New(rand.NewPCG(uint64(seed), 1))}
		r, node := g.crash(t)
		checkRestart(r, node, isUsed)
		// The second crash follows a checkpoint, which takes in the transactions that are still in doubt.
		if r.isUp(node) && g.IntN(2) == 0 {
			r.exec(g.pick("CHECKPOINT "+node, "NODES") + "; KILL " + node)
			checkRestart(r, node, isUsed)
		}
		if t.Failed() {
			return
		}
	}
	for _, c := range claims {
		if testsize.IsFull() && !isUsed[c.pattern.String()] {
			t.Errorf("no account has had the claim %s", c.pattern)
		}
	}
}

type crashGenerator struct{ *rand.Rand }

func (g *crashGenerator) pick(choices ...string) string { return choices[g.IntN(len(choices))] }

func (g *crashGenerator) key() string { return g.pick("a", "b", "k", "l", "y", "z") }

func (g *crashGenerator) node() string { return g.pick("n1", "n2", "n3") }

// cluster returns the statements that create and configure a cluster.
func (g *crashGenerator) cluster() string {
	ids := protocol.Selectable()
	id := ids[g.IntN(len(ids))]
	replicas := 1
	if id.Describe().AllowsReplicas && g.IntN(2) == 0 {
		replicas = 3
	}
	script := fmt.Sprint("CLUSTER REPLICAS ", replicas)
	if g.IntN(3) == 0 {
		script = fmt.Sprintf("CLUSTER REPLICAS %d SITES a=1 b=1 | k l | y=1 z", replicas)
	}
	return fmt.Sprintf("%s; SET protocol %s; SET mode %s; SET sync %s", script, id,
		g.pick("optimistic", "optimistic", "pessimistic", "locking"), g.pick("0ms", "5ms"))
}

// transaction returns a transaction without its COMMIT.
func (g *crashGenerator) transaction(name string) string {
	script := fmt.Sprintf("%s: BEGIN ON %s; PUT %s 2", name, g.node(), g.key())
	for range g.IntN(3) {
		script += "; " + fmt.Sprintf(g.pick("PUT %s 3", "PUT %s 4", "GET %s", "LOCK %s"), g.key())
	}
	return script
}

// crash returns a run in which a node has crashed: at rest, or at a crash point of a commit.
func (g *crashGenerator) crash(t *testing.T) (r *run, node string) {
	r = start(t, g.cluster())
	for i := range g.IntN(6) {
		name := fmt.Sprint("s", i)
		// The abort of a transaction that has prepared need not reach the disk.
		if g.IntN(8) == 0 {
			r.exec("main: VOTE " + g.node() + " NO")
		}
		r.exec(g.pick(g.transaction(name)+"; COMMIT", g.transaction(name)+"; COMMIT", g.transaction(name),
			name+": PUT "+g.key()+" 5", "main: CHECKPOINT"))
	}
	r.exec(g.transaction("last"))
	if g.IntN(8) == 0 {
		r.exec("main: VOTE " + g.node() + " NO")
	}
	if g.IntN(4) == 0 {
		r.exec(g.transaction("xa") + "; PREPARE p; main: " + g.pick("CHECKPOINT", "NODES"))
	}
	// A rehearsal shows which crash points the commit reaches.
	rehearsal := start(t, strings.Join(r.script, "\n"))
	before := rehearsal.sessions.Cluster().TraceTotal()
	rehearsal.exec("last: COMMIT")
	points := slices.DeleteFunc(rehearsal.sessions.Cluster().Trace(0), func(v engine.TraceView) bool {
		return v.Seq <= before || v.EventKind() != engine.TracePoint
	})
	node = g.node()
	if len(points) > 0 && g.IntN(4) > 0 {
		point := points[g.IntN(len(points))]
		node = point.Node
		r.exec("main: KILL " + node + " AT " + point.Event + "; last: COMMIT")
	}
	// The crash of a second node can leave the first in doubt after its restart.
	r.exec("main: KILL CLEAR; KILL " + node + "; " + g.pick("NODES", "NODES", "KILL "+g.node()))
	if log, _ := r.sessions.Cluster().Records(node, 0); len(log) > 2 && g.IntN(10) == 0 {
		r.exec(fmt.Sprint("CORRUPT ", node, " ", log[0].LSN))
	}
	return r, node
}

func (r *run) isUp(node string) bool { return slices.Contains(r.sessions.Cluster().LiveNodes(), node) }

// accountOfNode runs WHY of a node.
func (r *run) accountOfNode(node string) *result.Account {
	statements, _ := lang.ParseFile("-", []byte("main: WHY "+node))
	results := r.sessions.Execute(statements[0], session.Place{File: "-"})
	res := results[len(results)-1]
	if res.Account == nil || !strings.Contains(res.Text, res.Account.Summary) {
		r.t.Fatalf("WHY %s has no account: %s\nafter: %s", node, res.Text, strings.Join(r.script, " / "))
	}
	return res.Account
}

// checkRestart recovers a node that is down, and checks the accounts before and after that.
func checkRestart(r *run, node string, isUsed map[string]bool) {
	cluster := r.sessions.Cluster()
	forecast := r.accountOfNode(node)
	disk, _ := cluster.Records(node, 0)
	e := &evidence{run: r, node: node, disk: disk, isUsed: isUsed}
	e.readTrace(cluster.Trace(0))
	r.exec("main: RECOVER " + node)
	if !r.isUp(node) {
		e.check(forecast)
		return
	}
	log, _ := cluster.Records(node, 0)
	e.checkpointLSN = log[0].LSN - 1
	if last := len(disk) - 1; last >= 0 && disk[last].Type == view.RecordDamaged {
		e.tornLSN = disk[last].LSN
		e.disk = disk[:last]
	}
	e.check(forecast)
	e.hasRestarted = true
	// A statement that has waited for the node runs there now, and WHY then explains that statement.
	if account := r.accountOfNode(node); strings.HasPrefix(account.Summary, node+" crashed") {
		e.check(account)
	}
}
