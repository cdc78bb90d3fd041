package base

import (
	"conclave/engine/internal/mutant"
	"conclave/engine/safety"
)

// Omitted returns the rule that the state machines leave out: that of SET without or, in a mutation
// test, that of the active mutant.
func (s *Settings) Omitted() safety.Rule {
	if mutant.Enabled && s.Without == safety.Nothing {
		return mutant.ActiveRule()
	}
	return s.Without
}

// Omits reports whether a rule that belongs to no commit protocol is left out.
func (s *Settings) Omits(r safety.Rule) bool { return s.Omitted() == r && s.canOmit(r, 0) }

// OmitsUnder reports whether a rule is left out of the commit protocol of a transaction.
func (s *Settings) OmitsUnder(r safety.Rule, id Protocol) bool {
	return s.Omitted() == r && s.canOmit(r, id)
}

func (s *Settings) canOmit(r safety.Rule, id Protocol) bool {
	return r.Describe().AppliesTo(id, s.Replicated, s.Timestamps)
}

// UnforcingRule returns the rule that is left out if it is to force a record, and otherwise
// safety.Nothing. Replicated ranges have their own such rules, and keep the commit protocol's.
func (s *Settings) UnforcingRule() safety.Rule {
	r := s.Omitted()
	isOfRaft := r == safety.ForcedVote || r == safety.ForcedEntry
	if (r.IsOfForcedWrite() && !s.Replicated) || (isOfRaft && s.Replicated) {
		return r
	}
	return safety.Nothing
}
