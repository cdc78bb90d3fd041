package fuzz

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// Metamorphic tests run the same statements on clusters that differ only in ways that must not
// matter: the number of nodes, range boundaries, message and sync latency, the order of PREPAREs,
// one-phase commit, and gc. Each statement completes before the next begins, so the results must be
// identical apart from timestamps and node names.

// variants are the clusters whose results must agree.
var variants = []string{
	"CLUSTER NODES 1",
	"CLUSTER NODES 3",
	"CLUSTER NODES 7 SEED 9",
	"CLUSTER NODES 4 SPLIT a1 a2 im",
	"CLUSTER NODES 3; LATENCY 1ms 40ms",
	"CLUSTER NODES 3; SET sync 20ms",
	"CLUSTER NODES 3; SET prepare ordered; LATENCY 3ms",
	"CLUSTER NODES 5; SET one-phase off",
	"CLUSTER NODES 3; SET gc on",
	"CLUSTER NODES 3; CHECKPOINT n1; SPLIT b; SPLIT v ON n2; SET checkpoint off",
}

func TestResultsAreIndependentOfCluster(t *testing.T) {
	for seed := range uint64(*seeds) {
		script := interleavedScript(seed)
		want := ""
		for i, variant := range variants {
			got := resultsOf(append([]string{variant}, script...))
			if i == 0 {
				want = got
			} else if got != want {
				t.Fatalf("seed %d: results differ between %s and %s: %s\n%s", seed, variants[0],
					variant, firstDifference(want, got), strings.Join(script, "\n"))
			}
		}
	}
}

// interleavedScript returns random statements of a few clients. It takes no locks, because the
// results would then depend on which waiter is woken first.
func interleavedScript(seed uint64) []string {
	gen := &generator{simulation: general.newSimulation(), plan: newPlan(seed),
		Rand: rand.New(rand.NewPCG(seed, 5))}
	gen.plan.letters, gen.plan.locks, gen.plan.nodes, gen.plan.theme = []string{"a", "i", "v"}, false,
		1, noTheme
	for i := range gen.plan.numClients {
		gen.txnClients = append(gen.txnClients, &client{generator: gen, name: clientNames[i]})
	}
	for range 120 {
		c := gen.txnClients[gen.IntN(len(gen.txnClients))]
		line := c.name + ": " + c.next()
		if !strings.Contains(line, "LOCK") && !strings.Contains(line, "AS OF") {
			gen.exec(line)
		}
	}
	gen.exec("SCAN")
	return gen.lines
}

// resultsOf runs lines on a new cluster and returns their values, outcomes and error codes.
func resultsOf(lines []string) string { return resultsOn(general.newSimulation(), lines) }

func resultsOn(sim *simulation, lines []string) string {
	var b strings.Builder
	for _, line := range lines {
		results := sim.exec(line)
		if strings.HasPrefix(line, "CLUSTER") {
			continue
		}
		for _, r := range results {
			fmt.Fprintf(&b, "%s: %s %s %s %q %v %v", r.Session, r.Txn, r.Statement, r.Status, r.Value.S,
				r.Pairs, r.Outcome)
			if r.Error != nil {
				b.WriteString(" " + r.Error.Code)
			}
			b.WriteString("\n")
		}
	}
	return b.String()
}

func firstDifference(a, b string) string {
	as, bs := strings.Split(a, "\n"), strings.Split(b, "\n")
	i := 0
	for i < min(len(as), len(bs)) && as[i] == bs[i] {
		i++
	}
	return fmt.Sprintf("line %d\n%s\n%s", i, strings.Join(as[i:min(i+1, len(as))], ""),
		strings.Join(bs[i:min(i+1, len(bs))], ""))
}

// With a single waiter, the results of lock waits are also independent of the cluster.
func TestLockWaitIsIndependentOfCluster(t *testing.T) {
	script := []string{
		"alice: BEGIN PESSIMISTIC", "alice: PUT a1 1", "bob: PUT a1 2", "alice: PUT v1 1",
		"alice: COMMIT", "GET a1", "carol: BEGIN PESSIMISTIC", "carol: INCR i1 1", "dave: INCR i1 1",
		"carol: ROLLBACK", "GET i1",
	}
	want := resultsOf(append([]string{variants[0]}, script...))
	for _, variant := range variants[1:] {
		if got := resultsOf(append([]string{variant}, script...)); got != want {
			t.Errorf("%s: %s", variant, firstDifference(want, got))
		}
	}
}
