package inspect

import (
	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/verdict"
	"conclave/repl/lang/warning"
	"conclave/repl/session/internal/stmt"
)

// checkLimits returns what CHECK could not see. For a pass, it adds the damage that is no anomaly of the history.
func (in *Inspector) checkLimits(hasPassed bool) []verdict.Limit {
	if in.Cluster == nil {
		return in.externalLimits()
	}
	limits := verdict.LimitsOf(in.Cluster)
	if hasPassed {
		limits = append(limits, in.unloggedAborts()...)
	}
	return limits
}

// externalLimits returns the limits of CHECK on a real database.
func (in *Inspector) externalLimits() []verdict.Limit {
	txns, first, isPartial := in.Records.HistorySpan()
	if !isPartial {
		return nil
	}
	var limit verdict.PartialHistory
	if txns > 0 {
		limit.First = first
	}
	return []verdict.Limit{limit}
}

// unloggedAborts finds the aborted transactions that operators have committed on every participant.
func (in *Inspector) unloggedAborts() (limits []verdict.Limit) {
	isHeuristicCommit := func(r *engine.RecordView) bool { return r.Heuristic && r.Type == view.RecordCommitted }
	for _, txn := range in.loggedTxns(isHeuristicCommit) {
		if status, _ := in.Store.Status(txn); status.Outcome == view.OutcomeAborted {
			limits = append(limits, verdict.UnloggedAbort{Txn: txn})
		}
	}
	return limits
}

// numDropped returns the number of transactions that a LOAD has checked, and then dropped.
func (in *Inspector) numDropped() int {
	if in.Cluster == nil {
		return 0
	}
	return in.Cluster.Tooling().Coverage().NumDropped
}

func warnOf(x *stmt.Call, limits []verdict.Limit) {
	for _, limit := range limits {
		x.Warn(warning.ForLimit(limit))
	}
}
