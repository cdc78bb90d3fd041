package fuzz

import (
	"cmp"
	"math/rand/v2"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
)

const covAutoCheckpoint = "a node began an automatic checkpoint"

// A node checkpoints automatically after whichever step takes its log past 4 MiB (rule W5 in
// docs/internals/protocol.md). This scenario fills the log of n1 to just below that size, so that the
// checkpoint falls in the middle of the run.
var fullLogScenario = &scenario{
	name:   "logs",
	events: []string{covAutoCheckpoint},
	plan:   func(p *plan, _ *rand.Rand) { p.makeSmall(3) },
	setup: func(p *plan, r *rand.Rand, lines []string) []string {
		const puts = 64
		filled := []string{lines[0], "SET gc on"}
		size := int(cmp.Or(p.scenario.tuning.MinCheckpointSize, 4<<20))
		// The 42 bytes allow for the rest of each log record.
		put := "PUT FILL " + strings.Repeat("x", size/puts-42-r.IntN(8))
		for range puts {
			filled = append(filled, put)
		}
		return append(append(filled, "DELETE FILL"), lines[1:]...)
	},
	begin: (*client).beginMultiRange,
	checkers: checkers{func() checker {
		sawManualCheckpoint := false
		return checker{onTrace: func(sim *simulation, e *engine.TraceView) {
			line := sim.lines[len(sim.lines)-1]
			sawManualCheckpoint = sawManualCheckpoint || strings.Contains(line, "CHECKPOINT")
			if !sawManualCheckpoint && e.Status() == view.CheckpointWritten &&
				!strings.Contains(line, "FILL") {
				sim.covered[covAutoCheckpoint]++
			}
		}}
	}},
}
