package admin

import (
	"slices"

	"conclave/engine/crashpoint"
	"conclave/engine/view"
	"conclave/repl/lang/warning"
	"conclave/repl/result"
	"conclave/repl/session/internal/stmt"
)

// ExplainAbort adds a warning to the result of a commit that has aborted after asking for votes, if the abort passes
// a crash point or a breakpoint by.
func (a *Admin) ExplainAbort(r *result.Result, votes []result.Participant, coordinator string) {
	for _, t := range a.armedTriggers() {
		point := crashpoint.Lookup(t.Point).Describe()
		isElsewhere := point.Role == crashpoint.Coordinator && t.Node != "" && t.Node != coordinator
		if point.InAbort != crashpoint.None && !isElsewhere && a.isPassedByAbort(t, votes) {
			stmt.Warn(r, t.PassedByAbort(point.InAbort.String()).Warning)
			return
		}
	}
}

// isPassedByAbort reports whether an abort with these votes reaches the point of t neither before nor after its result.
func (a *Admin) isPassedByAbort(t warning.Trigger, votes []result.Participant) bool {
	id := crashpoint.Lookup(t.Point)
	point, rules := id.Describe(), a.commitProtocol()
	own := slices.DeleteFunc(slices.Clone(votes), func(p result.Participant) bool {
		return t.Node != "" && p.Node != t.Node
	})
	hasOnlyVotedNo := !slices.ContainsFunc(own, func(p result.Participant) bool { return p.Vote != view.VoteNo })
	switch {
	case point.Role == crashpoint.Participant && len(own) == 0:
		return false
	case point.InAbort == crashpoint.NoSent:
		return hasOnlyVotedNo
	case id == crashpoint.VotesIn:
		hasYesVotes := !slices.ContainsFunc(votes, func(p result.Participant) bool { return p.Vote != view.VoteYes })
		return !a.Host.Settings().CollectAllVotes && !hasYesVotes
	case !rules.AcknowledgesAbort:
		return true
	}
	isOfAck := id == crashpoint.DecisionApplied || id == crashpoint.AckSent
	return isOfAck && hasOnlyVotedNo && !rules.ForcesNoVote
}
