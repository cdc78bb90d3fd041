package verdict

import (
	"slices"

	"conclave/engine"
	"conclave/engine/tooling"
)

// LimitsOf returns the limits of Cluster.Check. It returns none if no history is recorded, because there is
// no verdict then.
func LimitsOf(c *engine.Cluster) []Limit { return limitsOfCoverage(c.Tooling().Coverage()) }

// LimitsOfHistory returns the limits of engine.CheckHistory.
func LimitsOfHistory(h *engine.History) []Limit { return limitsOfCoverage(engine.CoverageOf(h)) }

// LimitsOfSearch returns the limits of a search for anomalies.
func LimitsOfSearch(search engine.AnomalySearch) (limits []Limit) {
	if engine.MayHaveOtherAnomalies(search.Anomalies) {
		limits = append(limits, TruncatedSearch{})
	}
	if search.HasUntestedVersions {
		limits = append(limits, UntestedVersions{})
	}
	for _, statement := range search.UnevaluatedStatements {
		limits = append(limits, UnknownDependency{Statement: statement})
	}
	return limits
}

// ViolatedInvariants returns a limit for each invariant that does not hold now. A check of the history
// ignores invariants.
func ViolatedInvariants(c *engine.Cluster) (limits []Limit) {
	for _, v := range c.Tooling().Invariants() {
		if !v.Holds {
			limits = append(limits, ViolatedInvariant{Name: v.Name, Want: v.Want, Sum: v.Sum, BadKey: v.BadKey})
		}
	}
	return limits
}

func limitsOfCoverage(coverage tooling.Coverage) (limits []Limit) {
	if coverage.HasUncheckedTxns {
		limits = append(limits, PartialHistory{First: coverage.FirstTxn})
	} else if coverage.HasEarlierRuns {
		limits = append(limits, EarlierRuns{First: coverage.FirstTxn})
	}
	if coverage.SpanningTxn != 0 {
		limits = append(limits, SpansCut{Txn: coverage.SpanningTxn})
	}
	if coverage.OversizeTxn != 0 {
		limits = append(limits, OversizeTxn{Txn: coverage.OversizeTxn})
	}
	if writes := coverage.UnknownWrites; len(writes) > 0 {
		limit := UnknownWrites{Count: len(writes), Txn: writes[0].Txn, Key: writes[0].Key}
		for _, w := range writes {
			if !slices.Contains(limit.Nodes, w.Node) {
				limit.Nodes = append(limit.Nodes, w.Node)
			}
		}
		limits = append(limits, limit)
	}
	if nodes := coverage.UnexaminedNodes; len(nodes) > 0 {
		limits = append(limits, DownNodes{Nodes: nodes})
	}
	return limits
}
