package why

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/rafttrace"
	"conclave/util/text/phrase"
)

// This file puts together the account of a Raft group (WHY r1): who can win if it has no leader (range_forecast.go),
// how its last election went (range_events.go), and the rule that has decided that (range_rules.go).

// OfRange returns the account of a Raft group. Only its Summary, the Text of its Steps, and its Rule are set.
func OfRange(c *engine.Cluster, g *view.Raft) *Account {
	forecast := rafttrace.ForecastOf(c, g)
	election := rafttrace.Read(c.Trace(0), g)
	a := &Account{Rule: ruleOfRange(c.Tooling().Without(), g, forecast, election)}
	var steps []string
	switch {
	case g.Leader != "":
		a.Summary = summaryOfLeader(g, election)
		steps = slices.Concat(describeElection(election.Events), describeViolations(g), describeLostQuorum(g, forecast))
	// The account of a violation begins at its cause.
	case g.Violations != nil:
		a.Summary = summaryWithoutLeader(g, forecast)
		steps = slices.Concat(describeElection(election.Events), describeViolations(g), describeStaleLeaders(g),
			DescribeCandidates(forecast))
	default:
		a.Summary = summaryWithoutLeader(g, forecast)
		steps = append(DescribeCandidates(forecast), describeGuaranteedEntries(forecast)...)
		stale := describeStaleLeaders(g)
		wordLimit := maxRangeWords - countNumberedWords(steps) - countWords(a.Summary+" "+a.Rule)
		// The votes explain a stale leader, so they are then described at any length.
		if stale != nil {
			wordLimit = math.MaxInt
		}
		steps = slices.Concat(steps, describePastCampaigns(g, election, wordLimit), stale)
	}
	// The steps can be too many for a screen, so the summary names the violations too.
	if g.Violations != nil {
		var properties []string
		for _, v := range g.Violations {
			properties = append(properties, v.Property)
		}
		a.Summary = phrase.Who(properties, "is violated. ", "are violated. ") + a.Summary
	}
	for _, text := range steps {
		a.Steps = append(a.Steps, Step{Text: text + "."})
	}
	return a
}

func describeViolations(g *view.Raft) (sentences []string) {
	for _, v := range g.Violations {
		sentences = append(sentences, v.Property+" is violated: "+strings.Join(v.Words(), ", and "))
	}
	return sentences
}

func summaryWithoutLeader(g *view.Raft, f rafttrace.Forecast) string {
	need := fmt.Sprintf("a candidate needs %d of %d votes.", g.Quorum, g.Voters)
	switch {
	case !hasMajority(g, f):
		return g.Range + " has no leader, because there is no majority: " + need
	case isTooSlow(g, f):
		return g.Range + " has no leader, because the delay of the votes exceeds the election timeout: " + need
	case f.SplitVote != nil:
		return fmt.Sprintf("%s has no leader, because of a split vote between %s in term %d: %s", g.Range,
			phrase.And(f.SplitVote), g.Term, need)
	}
	return g.Range + " has no leader, and " + need
}

func summaryOfLeader(g *view.Raft, election *rafttrace.Election) string {
	summary := fmt.Sprintf("%s %s in term %d", phrase.Who(g.Leaders(), "leads", "lead"), g.Range, election.Term)
	switch {
	case election.IsAppointed:
		return summary + ", without an election: it has led since the range was created."
	case election.IsForgotten:
		return summary + ", but the trace no longer has that election."
	}
	return summary + "."
}

// maxRangeWords is the length from which the account of a group without a leader is shortened.
const maxRangeWords = 160

// countNumberedWords counts the words of some steps, and the number before each.
func countNumberedWords(steps []string) (n int) {
	for _, step := range steps {
		n += 1 + countWords(step)
	}
	return n
}

// describePastCampaigns describes the campaigns of a group that has no leader. If that takes wordLimit words or more,
// and the last winner has served, it leaves the votes for that winner to DIAGRAM.
func describePastCampaigns(g *view.Raft, election *rafttrace.Election, wordLimit int) []string {
	if rafttrace.All[*rafttrace.Campaign](election.Events) == nil {
		return nil
	}
	const prefix = "So far: "
	sentences := describeElection(election.Events)
	win := slices.IndexFunc(election.Events, func(e rafttrace.Event) bool {
		win, is := e.(*rafttrace.Win)
		return is && win.Term == election.Term
	})
	hasServed := rafttrace.All[*rafttrace.Serve](election.Events) != nil
	if countWords(prefix)+countNumberedWords(sentences) >= wordLimit && win >= 0 && hasServed {
		sentences = describeElection(election.Events[win:])
		sentences[0] += " (DIAGRAM " + g.Range + " draws the votes)"
	}
	sentences[0] = prefix + sentences[0]
	return sentences
}

// describeStaleLeaders names the replicas that have the role of leader in a group without a current one.
func describeStaleLeaders(g *view.Raft) (sentences []string) {
	for _, r := range g.Replicas {
		if r.Role == view.RoleLeader {
			sentences = append(sentences, fmt.Sprintf("%s is a stale leader of term %d: it has not learned of term %d",
				r.Node, r.Term, g.ElectedTerm))
		}
	}
	return sentences
}
