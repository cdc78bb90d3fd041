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

// VerifyInvariants is the part of [Cluster.Verify] that returns ErrInvariant.
func (t Tooling) VerifyInvariants() error {
	defer lock(t.cluster).Unlock()
	return clientsOf(t.cluster).History.VerifyInvariants()
}

// TakeUnreportedViolation returns ErrInvariant if, since the last call, a commit has left an
// invariant violated and its client was not told, as after ErrOutcomeUnknown.
func (t Tooling) TakeUnreportedViolation() error {
	defer lock(t.cluster).Unlock()
	return clientsOf(t.cluster).History.TakeUnreportedViolation()
}
