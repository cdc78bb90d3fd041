package fuzz

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"conclave/engine/enginetest"
	"conclave/repl/session"
)

// When tracing is off, the engine reuses memory (base.Slab, base.Pool). A replayed run must have
// the same results and final state in three modes: traced, so that nothing is reused; untraced; and
// untraced with freed memory poisoned, so that a use after free shows.
func TestMemoryReuseIsInvisible(t *testing.T) {
	for seed := range uint64(*seeds) {
		lines := slices.DeleteFunc(simulate(seed).lines, func(line string) bool {
			// tracing adds effects, which shifts the effect count
			return strings.HasPrefix(line, "SAY ")
		})
		want := replay(t, lines, traceKept)
		if got := replay(t, lines, -1); got != want {
			t.Fatalf("seed %d, untraced: %s", seed, firstDifference(want, got))
		}
		restore := enginetest.Poison()
		got := replay(t, lines, -1)
		restore()
		if got != want {
			t.Fatalf("seed %d, with freed memory poisoned: %s", seed, firstDifference(want, got))
		}
	}
}

// replay runs lines, and returns their results and the final state of the cluster.
func replay(t *testing.T, lines []string, trace int) string {
	p := general.newSimulation()
	s, err := session.New(session.Config{Trace: trace})
	if err != nil {
		t.Fatal(err)
	}
	p.sessions = s
	results := resultsOn(p, lines)
	c := p.Cluster()
	return results + fmt.Sprintln(c.Now(), c.EventCount(), c.VersionViews(""), c.NodeViews(),
		c.Check(0))
}
