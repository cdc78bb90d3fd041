package fuzz

import (
	"math/rand/v2"

	"conclave/engine"
)

// Scenarios use these helpers to make a rare situation frequent.

// pick returns one of the choices, uniformly.
func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// makeSmall sets the number of nodes, puts all keys on the first two, and reduces faults. It keeps
// AUTO mostly OFF, so that the generator chooses when each event happens.
func (p *plan) makeSmall(nodes int) {
	p.nodes, p.letters, p.theme = nodes, []string{"a", "n"}, noTheme
	p.stepping, p.faultRate, p.restartRate = 1000, p.faultRate/4, p.restartRate/4
}

// lastEvent returns the first trace event that the last executed line caused with this kind and
// this type of message or record, or nil.
func (sim *simulation) lastEvent(kind engine.TraceKind, typ string) *engine.TraceView {
	for i := range sim.latest {
		e := &sim.latest[i]
		if e.EventKind() == kind && (e.MessageType() == typ || e.RecordType() == typ) {
			return e
		}
	}
	return nil
}

// beginMultiRange usually begins a transaction that needs two-phase commit, usually coordinated by
// n3.
func (c *client) beginMultiRange() string {
	if c.chance(250) {
		return ""
	}
	c.planMultiRangeWrite()
	return "BEGIN ON " + c.oneOf("n3", "n3", c.anyNode())
}
