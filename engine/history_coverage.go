package engine

import (
	"conclave/engine/internal/check"
	"conclave/internal/engineapi/hooktype"
)

// Coverage returns what Cluster.Check cannot see.
func (hooks) Coverage(c *Cluster) hooktype.Coverage {
	defer lock(c).Unlock()
	return clientsOf(c).History.Coverage()
}

// CoverageOf returns what CheckHistory cannot see.
func (hooks) CoverageOf(h *History) hooktype.Coverage { return check.CoverageOf(h) }

// Invariants returns the present state of each invariant. It begins no transaction.
func (hooks) Invariants(c *Cluster) []hooktype.InvariantState {
	defer lock(c).Unlock()
	return clientsOf(c).History.Invariants()
}
