package engine

import (
	"conclave/engine/internal/check"
	"conclave/engine/tooling"
)

// Coverage returns what Cluster.Check cannot see.
func (t Tooling) Coverage() tooling.Coverage {
	defer lock(t.cluster).Unlock()
	return clientsOf(t.cluster).History.Coverage()
}

// CoverageOf returns what CheckHistory cannot see.
func CoverageOf(h *History) tooling.Coverage { return check.CoverageOf(h) }

// Invariants returns the present state of each invariant. It begins no transaction.
func (t Tooling) Invariants() []tooling.InvariantState {
	defer lock(t.cluster).Unlock()
	return clientsOf(t.cluster).History.Invariants()
}
