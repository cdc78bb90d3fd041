package fuzz

import (
	"math/rand/v2"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
)

const checkpointInSync = "a checkpoint began while a decision was not yet synced"

// In this scenario syncs are slow, and a checkpoint begins just after a record that is not yet
// durable (rule W5 in docs/internals/protocol.md). The node is then partitioned and restarted, so the
// checkpoint holds its only copy of the record.
var checkpointScenario = &scenario{
	name:   "checkpoints",
	events: []string{checkpointInSync},
	plan:   func(p *plan, _ *rand.Rand) { p.makeSmall(3) },
	setup: func(_ *plan, r *rand.Rand, lines []string) []string {
		return append(lines, "SET sync "+millis(2+r.IntN(20)))
	},
	begin: (*client).beginMultiRange,
	next: func(gen *generator) string {
		e := gen.lastEvent(engine.TraceAppend, gen.oneOf(view.RecordCommit, view.RecordCommit,
			view.RecordCommit, view.RecordPrepared, view.RecordCommitted))
		if e == nil || !slices.Contains(nodes(gen.Cluster(), view.NodeUp), e.Node) {
			return ""
		}
		if gen.chance(700) {
			gen.queue = append(gen.queue, "PARTITION "+e.Node)
		}
		gen.queue = append(gen.queue, "ADVANCE "+millis(1+gen.IntN(120)), "KILL "+e.Node,
			"RECOVER "+e.Node,
			"HEAL")
		return "CHECKPOINT " + e.Node
	},
	checkers: checkers{func() checker {
		decided := map[string]uint64{} // the LSN of each node's last COMMIT record
		return checker{onTrace: func(sim *simulation, e *engine.TraceView) {
			switch {
			case e.EventKind() == engine.TraceAppend && e.RecordType() == view.RecordCommit:
				decided[e.Node] = e.LSN
			case e.EventKind() == engine.TraceCrash:
				delete(decided, e.Node)
			case e.Status() == view.CheckpointWritten && decided[e.Node] > sim.protocol.synced[e.Node]:
				sim.covered[checkpointInSync]++
			}
		}}
	}},
}
