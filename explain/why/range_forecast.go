package why

import (
	"fmt"
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/explain/rafttrace"
	"conclave/util/text/phrase"
)

// This file words who can win the next election of a Raft group, and why a campaign has failed.

// DescribeCandidates says of each voter whether it can win, and why. The sentences have no full stop.
func DescribeCandidates(f rafttrace.Forecast) (sentences []string) {
	var running []rafttrace.Candidate
	var down []string
	for _, c := range f.Candidates {
		if c.IsDown {
			down = append(down, c.Node)
		} else {
			running = append(running, c)
		}
	}
	hasObstacle := func(c rafttrace.Candidate) bool { return !c.CanWin || c.Spent != nil }
	if len(running) > 1 && !slices.ContainsFunc(running, hasObstacle) {
		sentences = append(sentences, describeOpenElection(running))
	} else {
		for _, c := range running {
			sentences = append(sentences, describeCandidate(&c))
		}
	}
	if down != nil {
		sentences = append(sentences, phrase.And(down)+" cannot win: "+phrase.Form(len(down), "it is", "they are")+" down")
	}
	return sentences
}

// describeOpenElection says in one sentence that all running candidates can win, and with whose votes.
func describeOpenElection(running []rafttrace.Candidate) string {
	var votes []string
	candidates := map[string][]string{} // by the words for their votes
	for _, c := range running {
		words := votesOf(c.Votes)
		if candidates[words] == nil {
			votes = append(votes, words)
		}
		candidates[words] = append(candidates[words], c.Node)
	}
	if len(votes) == 1 {
		return phrase.And(candidates[votes[0]]) + " can each win, with " + votes[0]
	}
	for i, words := range votes {
		votes[i] = phrase.And(candidates[words]) + " with " + words
	}
	return "Each running node can win: " + strings.Join(votes, "; ")
}

func describeCandidate(c *rafttrace.Candidate) string {
	switch {
	case c.Spent != nil:
		cause := phrase.Who(c.Spent.Voters, "has reached", "have reached")
		if c.Spent.HaveVoted {
			cause = phrase.Who(c.Spent.Voters, "has voted in", "have voted in")
		}
		return fmt.Sprintf("%s can win in a term above %d, since %s that one. It then gets %s", c.Node, c.Spent.Term, cause,
			votesOf(c.Votes))
	case c.CanWin:
		return fmt.Sprintf("%s can win, with %s", c.Node, votesOf(c.Votes))
	case c.Last.Index == 0:
		return c.Node + " cannot win: it has no log yet"
	}
	var reasons []string
	if c.NewerLogs != nil {
		reasons = append(reasons, fmt.Sprintf("its log ends with #%d of term %d, and %s", c.Last.Index, c.Last.Term,
			phrase.Who(c.NewerLogs, "has a newer one", "have newer ones")))
	}
	reasons = append(reasons, describeUnavailableVoters(c)...)
	return fmt.Sprintf("%s cannot win: it gets only %s; %s", c.Node, votesOf(c.Votes), strings.Join(reasons, "; "))
}

func votesOf(voters []string) string {
	if len(voters) == 1 {
		return "its own vote"
	}
	return "the votes of " + phrase.And(voters)
}

// describeUnavailableVoters returns the faults that keep answers from a candidate.
func describeUnavailableVoters(c *rafttrace.Candidate) (reasons []string) {
	if c.Down != nil {
		reasons = append(reasons, phrase.Who(c.Down, "is down", "are down"))
	}
	if c.CutOff != nil {
		reasons = append(reasons, "it is cut off from "+phrase.And(c.CutOff))
	}
	if c.Slow != nil {
		reasons = append(reasons, fmt.Sprintf("a round trip to %s takes %s, and its election timeout is at most %s",
			phrase.Or(c.Slow), phrase.Duration(c.SlowRoundTrip), phrase.Duration(c.MaxTimeout)))
	}
	return reasons
}

func describeGuaranteedEntries(f rafttrace.Forecast) []string {
	if f.SureIndex == 0 {
		return nil
	}
	return []string{fmt.Sprintf("The next leader is sure to have %s, even if all nodes return. It may lack any later entry",
		indexes(1, f.SureIndex))}
}

// describeLostQuorum says who can succeed a leader that no longer reaches a majority.
func describeLostQuorum(g *view.Raft, f rafttrace.Forecast) []string {
	var winners []string
	leaders := g.Leaders()
	isVoter := func(c rafttrace.Candidate) bool { return c.Node == g.Leader }
	hasQuorum := !slices.ContainsFunc(f.Candidates, isVoter)
	for _, c := range f.Candidates {
		if slices.Contains(leaders, c.Node) {
			hasQuorum = hasQuorum || c.NumReachable() >= g.Quorum
		} else if c.CanWin {
			winners = append(winners, c.Node+" can win")
		}
	}
	switch {
	case hasQuorum:
		return nil
	case winners == nil:
		return []string{phrase.And(leaders) + " cannot reach a majority now, and no other replica can"}
	}
	return []string{phrase.And(leaders) + " cannot reach a majority now. In the next election, " + phrase.And(winners)}
}

// DescribeDefeat says why a campaign has failed, after a colon. It returns "" if the trace and the faults show no reason.
func DescribeDefeat(campaign *rafttrace.Campaign, f rafttrace.Forecast) string {
	var reasons []string
	voters := map[string][]string{} // by the words for their answer
	isTermSpent := false
	for _, vote := range campaign.Votes {
		if words := describeMissingVote(vote, 1); words != "" {
			voters[words] = append(voters[words], vote.Node)
		}
		isTermSpent = isTermSpent || vote.Refusal == view.ReasonAlreadyVoted || vote.Refusal == view.ReasonStaleTerm
	}
	for _, vote := range campaign.Votes {
		if nodes := voters[describeMissingVote(vote, 1)]; nodes != nil && nodes[0] == vote.Node {
			reasons = append(reasons, phrase.And(nodes)+" "+describeMissingVote(vote, len(nodes)))
		}
	}
	advice := ""
	for _, c := range f.Candidates {
		if c.Node != campaign.Node {
			continue
		}
		reasons = append(reasons, describeUnavailableVoters(&c)...)
		if silent := silentVoters(&c, campaign); silent != nil {
			reasons = append(reasons, phrase.And(silent)+" did not answer")
		}
		if isTermSpent && c.CanWin {
			advice = ". LEAD again, since it can win a later term"
		}
	}
	if reasons == nil {
		return ""
	}
	return ": " + strings.Join(reasons, "; ") + advice
}

// describeMissingVote returns the predicate for n voters whose answers have not counted, or "" if vote has counted.
func describeMissingVote(vote *rafttrace.Vote, n int) string {
	switch vote.Refusal {
	case view.ReasonStaleLog:
		return phrase.Form(n, "has a newer log", "have newer logs")
	case view.ReasonStaleTerm:
		return fmt.Sprintf("had already reached term %d", vote.Source.Term())
	case view.ReasonHasLeader:
		return "had a leader"
	case view.ReasonAlreadyVoted:
		return fmt.Sprintf("had already voted in term %d", vote.Source.Term())
	}
	if vote.Fate == rafttrace.Arrived {
		return ""
	}
	return "agreed" + describeFate(vote, n)
}

// silentVoters returns the voters that a candidate can reach, but that have not answered its campaign.
func silentVoters(c *rafttrace.Candidate, campaign *rafttrace.Campaign) (silent []string) {
	for _, voter := range slices.Concat(c.Votes, c.NewerLogs) {
		hasAnswered := slices.ContainsFunc(campaign.Votes, func(vote *rafttrace.Vote) bool { return vote.Node == voter })
		if voter != c.Node && !hasAnswered {
			silent = append(silent, voter)
		}
	}
	return silent
}
