package fuzz

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"conclave/engine"
	"conclave/repl/session"
	"conclave/util/testutil/golden"
	"conclave/util/testutil/testsize"
)

// The invariants say what a run must never do. A lost timer, a needless message or a request that fails
// too early violates none, but changes these counts. So does a change of the generator: then use -update,
// with and without CONCLAVE_FULL_TESTS=exhaustive.
func TestCountsOfScenarios(t *testing.T) {
	var b strings.Builder
	for _, name := range []string{
		"hlc", "local", "truetime", "leases", "percolator", "moves", "topology", "topology-percolator",
	} {
		counts, s := map[string]int{}, *scenarioNamed(name)
		s.checkers = append(slices.Clip(s.checkers), func() checker {
			return checker{
				onTrace: func(_ *simulation, e *engine.TraceView) {
					if e.EventKind() == engine.TraceDeliver {
						counts[e.MessageType()]++
					} else {
						counts[e.Event]++
					}
				},
				onResult: func(_ *simulation, r *session.Result) {
					if r.Error != nil {
						counts["error "+r.Error.Code]++
					}
				},
			}
		})
		total := newStats()
		for seed := range testsize.PickExhaustive[uint64](4, 40) {
			sim := s.simulate(seed)
			if total.add(&sim.stats); sim.violations != nil {
				t.Errorf("conclave fuzz --from %d --seeds 1 --subject %s\n%+v", seed, name, sim.violations)
			}
		}
		fmt.Fprintf(&b, "%s: %d of %d transactions commit in %v\n", name, total.Committed,
			total.Transactions, total.Virtual)
		line := ""
		for _, what := range slices.Sorted(maps.Keys(counts)) {
			if line += fmt.Sprintf("  %s=%d", what, counts[what]); len(line) > 75 {
				b.WriteString(line + "\n")
				line = ""
			}
		}
		b.WriteString(line + "\n")
	}
	file := "testdata/counts.golden"
	if testsize.IsExhaustive() {
		file = "testdata/counts_full.golden"
	}
	golden.Hold(t, file, b.String())
}
