package engine

import (
	"conclave/engine/internal/clienterr"
	"conclave/engine/internal/effect"
	"conclave/engine/safety"
	"conclave/engine/view"
)

// Rule is a rule of a protocol that Settings.Without can leave out, for teaching. The cluster then
// loses writes or isolation in the runs that need the rule.
type Rule = safety.Rule

// The rules. HELP WITHOUT says what happens without each.
const (
	ForcedPrepare       = safety.ForcedPrepare
	ForcedDecision      = safety.ForcedDecision
	ForcedCommit        = safety.ForcedCommit
	AllVotes            = safety.AllVotes
	AllAcks             = safety.AllAcks
	WaitBeforeAbort     = safety.WaitBeforeAbort
	WaitBeforeCommit    = safety.WaitBeforeCommit
	HeldLocks           = safety.HeldLocks
	ConflictCheck       = safety.ConflictCheck
	PrimaryFirst        = safety.PrimaryFirst
	ElectionRestriction = safety.ElectionRestriction
	OneVote             = safety.OneVote
	ForcedVote          = safety.ForcedVote
	ForcedEntry         = safety.ForcedEntry
	CommitQuorum        = safety.CommitQuorum
	OwnTermCommit       = safety.OwnTermCommit
	ConsistencyCheck    = safety.ConsistencyCheck
	ReadQuorum          = safety.ReadQuorum
	CommitWait          = safety.CommitWait
)

// TraceOmission is the kind of the trace event at which the missing rule, Status, changes a step of
// Node. Some rules have details:
//
//	forced-...            AffectedLSN is the record that is not synced, except for forced-vote
//	all-votes             the vote of Payload.Node is missing
//	wait-before-...       Payload.Group is the range that decides alone
//	held-locks            Payload.Group is the range that releases its keys
//	conflict-check        Payload.Other has committed Key at Timestamp
//	election-restriction  Payload.Node is a candidate in Payload.Group; its log ends in Payload.Term
//	own-term-commit       Payload.Index and Payload.Term are those of the no-op that is left out
//	Raft's other rules    Payload.Group is the range
const TraceOmission = effect.RuleOmitted

// Without returns the rule that the cluster leaves out, or 0.
func (t Tooling) Without() Rule {
	defer lock(t.cluster).Unlock()
	return stateOf(t.cluster).settings.Without
}

// CanOmitRule reports whether the rule of Settings.Without applies to a transaction that begins
// now. It returns false if no rule is left out.
func (t Tooling) CanOmitRule() bool {
	defer lock(t.cluster).Unlock()
	s := &stateOf(t.cluster).settings
	return s.Without != safety.Nothing && s.OmitsUnder(s.Without, s.Protocol)
}

// checkStoredRule returns an error if a cluster with a data folder would leave out a rule.
func checkStoredRule(r Rule) error {
	if r == safety.Nothing {
		return nil
	}
	return view.Errorf(view.ErrUnsupported, "a data folder needs every rule: without %v, its data "+
		"could be wrong.", r)
}

// checkRuleChange returns an error if the running cluster cannot switch to leaving out r.
func (c *Cluster) checkRuleChange(r Rule) error {
	switch {
	case r == stateOf(c).settings.Without:
		return nil
	case stateOf(c).dir != nil:
		return checkStoredRule(r)
	case c.hasAllocatedTimestamp():
		return clienterr.Limitf("a rule can be left out or restored only before the first transaction. "+
			"RESET, and then SET without %v.", r)
	}
	return nil
}
