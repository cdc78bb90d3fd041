package why

import (
	"cmp"
	"fmt"
	"slices"

	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/explain/rafttrace"
)

// This file chooses the closing rule of the account of a Raft group: the one that has decided the run.

const (
	ruleElectionRestriction = "A replica votes only for a log that is as up to date as its own: the last term decides, and then " +
		"the length (election restriction)."
	ruleMajorityVote   = "A candidate wins a term with the votes of a majority, and each replica has one vote in a term."
	ruleLogMatching    = "A follower discards the entries that conflict with its leader's, and takes the leader's (Log Matching)."
	ruleRandomTimeouts = "Candidates that campaign at the same time can split the vote. Election timeouts are random, so that one " +
		"of them usually begins the next term first, and wins."
	ruleElectionTiming = "A candidate that times out before the votes arrive campaigns again, so the election timeout must be " +
		"longer than a round trip."
	rulePreVote    = "A replica that hears from its leader refuses a PreVote, so that a candidate cannot depose a leader that works."
	ruleNoMajority = "Without a majority no candidate can win. PreVote keeps the terms from rising meanwhile, and " +
		"SET raft paper turns it off."
	ruleNoMajorityInPaper = "Without a majority no candidate can win, and each campaign raises the term. SET raft thesis turns on " +
		"PreVote, which prevents that."
	ruleDisruption = "A replica that loses contact with its leader keeps raising its term, and a higher term deposes any leader. " +
		"PreVote prevents that, and SET raft thesis turns it on."
	ruleStaleLeader = "A leader commits only with a majority, and a majority has moved on to a later term. SET raft thesis " +
		"turns on CheckQuorum, with which a leader that lacks a majority steps down."
	ruleNoCheckQuorum = "Without CheckQuorum, a leader that lacks a majority keeps its role until it learns of a later " +
		"term. SET raft thesis turns CheckQuorum on."
	ruleRaftStorage  = "Raft assumes that a replica never loses a synced entry or vote (stable storage)."
	ruleLaterTerm    = "A candidate that learns of a later term becomes a follower, and its votes no longer count."
	ruleLostMessages = "A candidate needs the answers of a majority. If messages are lost, it times out and campaigns again."
)

// ruleOfRange returns the closing rule, or "" if nothing has happened that needs one. missing is the rule of SET without.
func ruleOfRange(missing safety.Rule, g *view.Raft, f rafttrace.Forecast, election *rafttrace.Election) string {
	if rafttrace.All[*rafttrace.CorruptLoss](election.Events) != nil {
		// The trace does not show whether the corruption or the missing rule alone would have caused the violation.
		if rafttrace.All[*rafttrace.Omission](election.Events) != nil {
			return ruleRaftStorage + " " + ruleOfOmission(missing)
		}
		return ruleRaftStorage
	}
	if hasMattered(missing, g, f, election) {
		return ruleOfOmission(missing)
	}
	if g.Leader == "" {
		return ruleWithoutLeader(g, f, election)
	}
	return ruleUnderLeader(missing, g, f, election)
}

func ruleOfOmission(missing safety.Rule) string {
	return fmt.Sprintf("The rule %s is left out. %s", missing, missing.Describe().Purpose)
}

func ruleUnderLeader(missing safety.Rule, g *view.Raft, f rafttrace.Forecast, election *rafttrace.Election) string {
	discards := func(e *rafttrace.Repair) bool { return e.Discarded != nil }
	if slices.ContainsFunc(rafttrace.All[*rafttrace.Repair](election.Events), discards) {
		return ruleLogMatching
	}
	if findDisruption(election.Events) != nil {
		return ruleDisruption
	}
	if g.IsPaper && staleLeaders(g) != nil && !missing.GuardsRaftLog() {
		return cmp.Or(ruleOfDefeats(election.Events), ruleStaleLeader)
	}
	if g.IsPaper && describeLostQuorum(g, f) != nil {
		return ruleNoCheckQuorum
	}
	campaigns := rafttrace.All[*rafttrace.Campaign](election.Events)
	if rule := ruleOfDefeats(election.Events); rule != "" || !election.IsAppointed {
		return cmp.Or(rule, ruleMajorityVote)
	}
	if campaigns == nil {
		return ""
	}
	// No candidate has ever won, so the account is about one that keeps trying.
	isInMinority := func(c rafttrace.Candidate) bool {
		return c.Node == campaigns[len(campaigns)-1].Node && c.CutOff != nil && c.NumReachable() < g.Quorum
	}
	if slices.ContainsFunc(f.Candidates, isInMinority) {
		return ruleWithoutMajority(g)
	}
	return ruleMajorityVote
}

// findDisruption returns the first step-down of a working leader that a replica has deposed, or nil.
func findDisruption(events []rafttrace.Event) *rafttrace.StepDown {
	for _, e := range rafttrace.All[*rafttrace.StepDown](events) {
		if e.Disruptor != "" {
			return e
		}
	}
	return nil
}

// hasMattered reports whether a missing rule has changed the run, or changes who can win.
func hasMattered(missing safety.Rule, g *view.Raft, f rafttrace.Forecast, election *rafttrace.Election) bool {
	switch {
	case !missing.GuardsRaftLog() || g.Voters == 1:
		return false
	case g.Violations != nil:
		return true
	case g.Leader != "":
		return rafttrace.All[*rafttrace.Omission](election.Events) != nil
	}
	hasOtherLog := func(c rafttrace.Candidate) bool { return c.Last != f.Candidates[0].Last }
	canElect := hasMajority(g, f) && !isTooSlow(g, f)
	return missing == safety.ElectionRestriction && canElect && slices.ContainsFunc(f.Candidates, hasOtherLog)
}

func ruleWithoutLeader(g *view.Raft, f rafttrace.Forecast, election *rafttrace.Election) string {
	switch {
	case !hasMajority(g, f):
		return ruleWithoutMajority(g)
	case isTooSlow(g, f):
		return ruleElectionTiming
	case lostMessages(g, f, election) != nothingLost:
		return ruleLostMessages
	case f.SplitVote != nil:
		return ruleRandomTimeouts
	}
	// The events before the last win do not explain why there is no leader now.
	events := election.SinceLastWin()
	if findDisruption(events) != nil {
		return ruleDisruption
	}
	if rule := ruleOfDefeats(events); rule != "" {
		return rule
	}
	isExcludedByLog := func(c rafttrace.Candidate) bool { return !c.CanWin && len(c.Votes)+len(c.NewerLogs) >= g.Quorum }
	if slices.ContainsFunc(f.Candidates, isExcludedByLog) {
		return ruleElectionRestriction
	}
	return ruleMajorityVote
}

func ruleWithoutMajority(g *view.Raft) string {
	if g.IsPaper {
		return ruleNoMajorityInPaper
	}
	return ruleNoMajority
}

// hasMajority reports whether a majority of the voters is up and connected.
func hasMajority(g *view.Raft, f rafttrace.Forecast) bool {
	return slices.ContainsFunc(f.Candidates, func(c rafttrace.Candidate) bool { return c.NumReachable() >= g.Quorum })
}

// isTooSlow reports whether no candidate can win, although one could if the votes arrived in time.
func isTooSlow(g *view.Raft, f rafttrace.Forecast) bool {
	canWin := func(c rafttrace.Candidate) bool { return c.CanWin }
	couldWin := func(c rafttrace.Candidate) bool { return c.Slow != nil && len(c.Votes)+len(c.Slow) >= g.Quorum }
	return !slices.ContainsFunc(f.Candidates, canWin) && slices.ContainsFunc(f.Candidates, couldWin)
}

// loss names the messages that an election has lost.
type loss string

const (
	nothingLost  loss = ""
	lostRequests loss = "requests for votes"
	lostVotes    loss = "votes"
)

// lostMessages returns which lost messages have kept a candidate of the latest term from a majority. A message to or
// from a voter whose vote the candidate could not get anyway, as across a partition, does not count.
func lostMessages(g *view.Raft, f rafttrace.Forecast, election *rafttrace.Election) loss {
	events := election.SinceLastWin()
	// The group still had a working leader during the campaigns before a disruption.
	if disruption := findDisruption(events); disruption != nil {
		events = events[slices.Index(events, rafttrace.Event(disruption)):]
	}
	campaigns := rafttrace.All[*rafttrace.Campaign](events)
	for _, c := range slices.Backward(campaigns) {
		i := slices.IndexFunc(f.Candidates, func(candidate rafttrace.Candidate) bool { return candidate.Node == c.Node })
		if i < 0 || c.Term != campaigns[len(campaigns)-1].Term {
			continue
		}
		possible := f.Candidates[i].Votes
		numVotes, numLost := 1, 0 // the candidate votes for itself
		lost := lostVotes
		for _, vote := range c.Votes {
			switch {
			case vote.Refusal != "":
			case vote.Fate != rafttrace.Lost:
				numVotes++
			case slices.Contains(possible, vote.Node):
				numLost++
			}
		}
		for _, voter := range c.Unreached {
			if slices.Contains(possible, voter) {
				numLost++
				lost = lostRequests
			}
		}
		if numVotes < g.Quorum && numVotes+numLost >= g.Quorum {
			return lost
		}
	}
	return nothingLost
}

// ruleOfDefeats returns the rule by which the latest campaign that has failed has done so, or "" if there is none.
func ruleOfDefeats(events []rafttrace.Event) string {
	campaigns := rafttrace.All[*rafttrace.Campaign](events)
	for _, c := range slices.Backward(campaigns) {
		isRefused := func(reason string) bool {
			return slices.ContainsFunc(c.Votes, func(vote *rafttrace.Vote) bool { return vote.Refusal == reason })
		}
		switch {
		case c.HasWon:
		case isRefused(view.ReasonStaleLog):
			return ruleElectionRestriction
		case isRefused(view.ReasonAlreadyVoted) && isSplit(campaigns, c.Term):
			return ruleRandomTimeouts
		case isRefused(view.ReasonAlreadyVoted):
			return ruleMajorityVote
		case isRefused(view.ReasonHasLeader):
			return rulePreVote
		case slices.ContainsFunc(c.Votes, func(vote *rafttrace.Vote) bool { return vote.Fate == rafttrace.Late }):
			return ruleElectionTiming
		case slices.ContainsFunc(c.Votes, func(vote *rafttrace.Vote) bool { return vote.Fate == rafttrace.Outdated }):
			return ruleLaterTerm
		}
	}
	return ""
}

// isSplit reports whether several candidates of a term have refused each other, and none has won.
func isSplit(campaigns []*rafttrace.Campaign, term uint64) bool {
	numRefused := 0
	for _, c := range campaigns {
		switch {
		case c.Term != term || c.IsPreVote:
		case c.HasWon:
			return false
		case slices.ContainsFunc(c.Votes, func(vote *rafttrace.Vote) bool { return vote.Refusal == view.ReasonAlreadyVoted }):
			numRefused++
		}
	}
	return numRefused > 1
}
