package inspect

import (
	"fmt"

	"conclave/engine"
	"conclave/engine/protocol/anomaly"
	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/util/text/phrase"
)

// This file has what STATUS and CHECK say of a rule that SET without leaves out.

// missingRule returns the rule that the cluster leaves out, or safety.Nothing.
func (in *Inspector) missingRule() safety.Rule {
	if in.Cluster == nil {
		return safety.Nothing
	}
	return in.Cluster.Tooling().Without()
}

// applyHarm corrects the outcome of a transaction that the missing rule has committed in part, which neither its
// client nor the logs can tell. It returns the note that names the damage, or "".
func (in *Inspector) applyHarm(status *engine.StatusView) (note string) {
	if in.missingRule() == safety.Nothing {
		return ""
	}
	t := txntrace.Of(in.Cluster, status.Txn)
	harm := t.Harm()
	switch {
	// No damage is done, but saved runs expect this outcome.
	case harm == nil && t.HasLockAfterEnd():
		status.Outcome = view.OutcomeInDoubt
		return "it has committed, and a read rolls each remaining lock forward (without forced-commit)"
	case harm == nil, harm.Damage == txntrace.InAnomaly:
		return ""
	case harm.Damage == txntrace.UnbackedCommit:
		status.Outcome = view.OutcomeInDoubt
		note = "it has committed, but the participants in doubt may still abort"
	default:
		status.Outcome = view.OutcomePartial
		note = why.PartialCommit(t)
	}
	return fmt.Sprintf("%s (without %s)", note, harm.Rule)
}

// blameMissingRule returns the note on the anomalies of CHECK, or "" if every rule is in place.
func (in *Inspector) blameMissingRule(anomalies []engine.Anomaly) string {
	missing := in.missingRule()
	if missing == safety.Nothing {
		return ""
	}
	for _, a := range anomaly.CausesFirst(anomalies, func(a engine.Anomaly) string { return a.Name }) {
		for _, txn := range a.Txns {
			if t := txntrace.Of(in.Cluster, txn); t.Harm() != nil || t.ImpendingHarm() != nil {
				return fmt.Sprintf("the cause is that the rule %s is left out: see WHY %s", missing, phrase.Txn(txn))
			}
		}
	}
	for _, a := range anomalies {
		if a.Raft != nil && missing.GuardsRaftLog() {
			return fmt.Sprintf("the rule %s is left out: see WHY %s", missing, a.Raft.Range)
		}
	}
	return fmt.Sprintf("the rule %s is left out, but the trace does not show that as the cause", missing)
}

// noteOnMissingRule returns the note on a CHECK that has passed at a level, or "" if every rule is in place.
func (in *Inspector) noteOnMissingRule(level engine.Level) string {
	missing := in.missingRule()
	isStrict := level == engine.CheckStrictSnapshot || level == engine.CheckStrictSerializable
	switch {
	case missing == safety.Nothing:
		return ""
	case DeadNodes(in.Store) != nil || len(in.Cluster.InDoubt()) > 0:
		return fmt.Sprintf("the rule %s is left out, and damage may show once every node is up and knows the outcomes", missing)
	case missing == safety.CommitWait && !isStrict && len(in.search(txntrace.LevelOfRule(missing)).Anomalies) > 0:
		return "the rule commit-wait is left out, and CHECK STRICT SNAPSHOT fails"
	}
	return fmt.Sprintf("this run did not need the rule %s to stay correct; that is no proof of safety", missing)
}
