package engine

import (
	"conclave/engine/internal/base"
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

// RemoveInvariant stops checking the invariant with a name, if there is one.
func (t Tooling) RemoveInvariant(name string) {
	defer lock(t.cluster).Unlock()
	clientsOf(t.cluster).History.RemoveInvariant(name)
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

// describeGap says which part of the run a search has missed, or returns "". Those are the limits
// that leave no verdict in package explain/verdict, which the engine cannot import.
func describeGap(c *Cluster, search AnomalySearch) string {
	coverage := c.Tooling().Coverage()
	switch {
	case !c.HasHistory():
		return "no history is recorded; set Options.History"
	case coverage.HasUncheckedTxns:
		return "the history lacks earlier transactions of the run"
	case coverage.SpanningTxn != 0:
		return base.TxnID(coverage.SpanningTxn).String() + " spans a cut of the history"
	case coverage.OversizeTxn != 0:
		return "the reads of " + base.TxnID(coverage.OversizeTxn).String() + " were too many to keep"
	case search.HasUntestedVersions:
		return "the budget for the versions of SQL rows is spent"
	case len(search.UnevaluatedStatements) > 0:
		return "a cycle needs an unknown dependency of " + search.UnevaluatedStatements[0]
	}
	return ""
}
