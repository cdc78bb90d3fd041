// Package checklimit finds the limits of a check of a history, for every checker that runs one.
package checklimit

import (
	"slices"

	"conclave/engine"
	"conclave/internal/engineapi/hooktype"
	"conclave/internal/verdict"
)

// Of returns the limits of Cluster.Check. It returns none if no history is recorded, because there is
// no verdict then.
func Of(c *engine.Cluster) []verdict.Limit { return limitsOf(c.Tooling().Coverage()) }

// OfHistory returns the limits of engine.CheckHistory.
func OfHistory(h *engine.History) []verdict.Limit { return limitsOf(engine.CoverageOf(h)) }

// OfSearch returns the limits of a search for anomalies.
func OfSearch(search engine.AnomalySearch) (limits []verdict.Limit) {
	if engine.MayHaveOtherAnomalies(search.Anomalies) {
		limits = append(limits, verdict.TruncatedSearch{})
	}
	if search.HasUntestedVersions {
		limits = append(limits, verdict.UntestedVersions{})
	}
	for _, statement := range search.UnevaluatedStatements {
		limits = append(limits, verdict.UnknownDependency{Statement: statement})
	}
	return limits
}

// ViolatedInvariants returns a limit for each invariant that does not hold now. A check of the history
// ignores invariants.
func ViolatedInvariants(c *engine.Cluster) (limits []verdict.Limit) {
	for _, v := range c.Tooling().Invariants() {
		if !v.Holds {
			limits = append(limits, verdict.ViolatedInvariant{Name: v.Name, Want: v.Want, Sum: v.Sum, BadKey: v.BadKey})
		}
	}
	return limits
}

func limitsOf(coverage hooktype.Coverage) (limits []verdict.Limit) {
	if coverage.IsPartial {
		limits = append(limits, verdict.PartialHistory{First: coverage.FirstTxn})
	}
	if coverage.NumOversize > 0 {
		limits = append(limits, verdict.OversizeTxns{Count: coverage.NumOversize})
	}
	if writes := coverage.UnknownWrites; len(writes) > 0 {
		limit := verdict.UnknownWrites{Count: len(writes), Txn: writes[0].Txn, Key: writes[0].Key}
		for _, w := range writes {
			if !slices.Contains(limit.Nodes, w.Node) {
				limit.Nodes = append(limit.Nodes, w.Node)
			}
		}
		limits = append(limits, limit)
	}
	if nodes := coverage.UnexaminedNodes; len(nodes) > 0 {
		limits = append(limits, verdict.DownNodes{Nodes: nodes})
	}
	return limits
}
