package fuzz

import (
	"flag"
	"testing"

	"conclave/util/testutil/testsize"
)

var fastPathSeeds = flag.Uint64("fastpath-seeds", testsize.PickExhaustive[uint64](1, 20),
	"seeds per scenario to run on both paths")

// The engine's fast path and its general path produce the same trace and the same results.
func TestFastPathMatchesGeneralPath(t *testing.T) {
	for _, s := range append([]*scenario{general}, testsize.Sample(t, scenarios, 6)...) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			fast, buffered := shortened(s), shortened(s)
			buffered.tuning.DisableFastPath = true
			for seed := uint64(1); seed <= *fastPathSeeds; seed++ {
				if fast.simulate(seed).hash != buffered.simulate(seed).hash {
					t.Errorf("seed %d: the two paths differ", seed)
				}
			}
		})
	}
}
