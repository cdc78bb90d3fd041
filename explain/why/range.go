package why

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/safety"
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
	missing := c.Tooling().Without()
	a := &Account{Rule: ruleOfRange(missing, g, forecast, election)}
	stale := describeStaleLeaders(g, missing)
	var steps []string
	switch {
	case g.Leader != "":
		a.Summary = summaryOfLeader(g, election)
		steps = slices.Concat(describeElection(election.Events), describeViolations(g), stale, describeLostQuorum(g, forecast))
	// The account of a violation begins at its cause.
	case g.Violations != nil:
		a.Summary = summaryWithoutLeader(g, forecast, election)
		steps = slices.Concat(describeElection(election.Events), describeViolations(g), stale, DescribeCandidates(forecast))
	default:
		a.Summary = summaryWithoutLeader(g, forecast, election)
		steps = append(DescribeCandidates(forecast), describeGuaranteedEntries(forecast)...)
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

func summaryWithoutLeader(g *view.Raft, f rafttrace.Forecast, election *rafttrace.Election) string {
	need := fmt.Sprintf("a candidate needs %d of %d votes.", g.Quorum, g.Voters)
	switch {
	case !hasMajority(g, f):
		return g.Range + " has no leader, because there is no majority: " + need
	case isTooSlow(g, f):
		return g.Range + " has no leader, because the delay of the votes exceeds the election timeout: " + need
	case lostMessages(g, f, election) != nothingLost:
		return fmt.Sprintf("%s has no leader, because the %s were lost: %s", g.Range, lostMessages(g, f, election), need)
	case f.SplitVote != nil:
		return fmt.Sprintf("%s has no leader, because of a split vote between %s in term %d: %s", g.Range,
			phrase.And(f.SplitVote), g.Term, need)
	}
	if e := findDisruption(election.SinceLastWin()); e != nil {
		return fmt.Sprintf("%s has no leader, because the higher term of %s has deposed %s: %s", g.Range, e.Disruptor, e.Node, need)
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

// staleLeaders returns the replicas that have the role of leader, although a later term has been won.
func staleLeaders(g *view.Raft) (stale []view.RaftReplica) {
	for _, r := range g.Replicas {
		if r.Role == view.RoleLeader && (g.Leader == "" || r.Term < g.LeaderTerm()) {
			stale = append(stale, r)
		}
	}
	return stale
}

// describeStaleLeaders returns a sentence for each stale leader. missing is the rule of SET without.
func describeStaleLeaders(g *view.Raft, missing safety.Rule) (sentences []string) {
	for _, r := range staleLeaders(g) {
		text := fmt.Sprintf("%s is a stale leader: it has not learned of term %d, so it still takes itself for the leader of term %d",
			r.Node, g.ElectedTerm, r.Term)
		if !missing.GuardsRaftLog() {
			text += ". It can commit nothing new"
		}
		sentences = append(sentences, text)
	}
	return sentences
}
