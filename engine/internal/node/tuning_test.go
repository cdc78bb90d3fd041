package node

import (
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/effect"
	"conclave/engine/internal/oracle"
	"conclave/engine/internal/ranges"
	"conclave/engine/tooling"
)

// Without this, the tests that compare the two paths could be comparing one path with itself.
func TestTuningDisablesFastPathOfOneWorld(t *testing.T) {
	start := func() *World {
		shared := effect.Shared{
			Settings: new(base.Settings), Oracle: oracle.New(), Directory: ranges.New(nil),
		}
		return NewWorld(1, 1, shared, nil, nil)
	}
	tuned, other := start(), start()
	tuned.Tune(tooling.Tuning{DisableFastPath: true})
	tuned.selectPath()
	other.selectPath()
	if tuned.fast.enabled || !other.fast.enabled {
		t.Errorf("fast path: tuned %t, other %t", tuned.fast.enabled, other.fast.enabled)
	}
}
