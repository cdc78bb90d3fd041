package why

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/explain/rafttrace"
	"conclave/util/text/phrase"
)

// This file words the account of a Raft group (WHY r1): who can win if it has no leader, and how its last election
// went.

const (
	ruleElectionRestriction = "A replica votes only for a log that is as up to date as its own: the last term decides, and then " +
		"the length (election restriction)."
	ruleMajorityVote = "A candidate wins a term with the votes of a majority, and each replica has one vote in a term."
	ruleLogMatching  = "A follower discards the entries that conflict with its leader's, and takes the leader's (Log Matching)."
)

// OfRange returns the account of a Raft group. Only its Summary, the Text of its Steps, and its Rule are set.
func OfRange(c *engine.Cluster, g *view.Raft) *Account {
	a := &Account{Rule: ruleElectionRestriction}
	forecast := rafttrace.ForecastOf(c, g)
	election := rafttrace.Read(c.Trace(0), g)
	var steps []string
	if g.Leader == "" {
		a.Summary = fmt.Sprintf("%s has no leader, and a candidate needs %d of %d votes.", g.Range, g.Quorum, g.Voters)
		steps = append(DescribeCandidates(forecast), describeGuaranteedEntries(forecast)...)
		stale := describeStaleLeaders(g)
		wordLimit := maxRangeWords - countNumberedWords(steps) - countWords(a.Summary+" "+a.Rule)
		// The votes explain a violation or a stale leader, so they are then described at any length.
		if g.Violations != nil || stale != nil {
			wordLimit = math.MaxInt
		}
		steps = slices.Concat(steps, describePastCampaigns(g, election, wordLimit), stale)
	} else {
		a.Summary = summaryOfLeader(g, election)
		a.Rule = ruleOfElection(election)
		steps = append(describeElection(election.Events), describeLostQuorum(g, forecast)...)
	}
	for _, v := range g.Violations {
		steps = append(steps, v.Property+" is violated: "+strings.Join(v.Words(), ", and "))
	}
	for _, text := range steps {
		a.Steps = append(a.Steps, Step{Text: text + "."})
	}
	if missing := c.Tooling().Without(); missing.GuardsRaftLog() && c.Replicas() > 1 {
		a.Rule = fmt.Sprintf("The rule %s is left out. %s", missing, missing.Describe().Purpose)
	}
	return a
}

// DescribeCandidates says of each voter whether it can win, and why. The sentences have no full stop.
func DescribeCandidates(f rafttrace.Forecast) (sentences []string) {
	for _, c := range f.Candidates {
		switch {
		case c.CanWin:
			sentences = append(sentences, fmt.Sprintf("%s can win, with %s", c.Node, votesOf(c.Votes)))
		case c.IsDown:
			sentences = append(sentences, c.Node+" cannot win: it is down")
		case c.Last.Index == 0:
			sentences = append(sentences, c.Node+" cannot win: it has no log yet")
		default:
			sentences = append(sentences, fmt.Sprintf("%s cannot win: it gets only %s; %s", c.Node, votesOf(c.Votes),
				describeMissingVotes(&c)))
		}
	}
	return sentences
}

func votesOf(voters []string) string {
	if len(voters) == 1 {
		return "its own vote"
	}
	return "the votes of " + phrase.And(voters)
}

func describeMissingVotes(c *rafttrace.Candidate) string {
	var reasons []string
	if c.NewerLogs != nil {
		reasons = append(reasons, fmt.Sprintf("its log ends with #%d of term %d, and %s", c.Last.Index, c.Last.Term,
			phrase.Who(c.NewerLogs, "has a newer one", "have newer ones")))
	}
	if c.Down != nil {
		reasons = append(reasons, phrase.Who(c.Down, "is down", "are down"))
	}
	if c.CutOff != nil {
		reasons = append(reasons, "it is cut off from "+phrase.And(c.CutOff))
	}
	return strings.Join(reasons, "; ")
}

func describeGuaranteedEntries(f rafttrace.Forecast) []string {
	if f.SureIndex == 0 {
		return nil
	}
	return []string{fmt.Sprintf("The next leader is sure to have %s, even if all nodes return. It may lack any later entry",
		indexes(1, f.SureIndex))}
}

// indexes returns "#3", or "#3 to #5".
func indexes(first, last uint64) string {
	if first == last {
		return fmt.Sprintf("#%d", first)
	}
	return fmt.Sprintf("#%d to #%d", first, last)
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
	if !election.Has(rafttrace.Campaign) {
		return nil
	}
	const prefix = "So far: "
	sentences := describeElection(election.Events)
	win := slices.IndexFunc(election.Events, func(e *rafttrace.Event) bool {
		return e.Kind == rafttrace.Win && e.Term == election.Term
	})
	if countWords(prefix)+countNumberedWords(sentences) >= wordLimit && win >= 0 && election.Has(rafttrace.Serve) {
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

// describeLostQuorum says who can succeed a leader that no longer reaches a majority.
func describeLostQuorum(g *view.Raft, f rafttrace.Forecast) []string {
	var winners []string
	leaders := g.Leaders()
	isVoter := func(c rafttrace.Candidate) bool { return c.Node == g.Leader }
	hasQuorum := !slices.ContainsFunc(f.Candidates, isVoter)
	for _, c := range f.Candidates {
		if slices.Contains(leaders, c.Node) {
			hasQuorum = hasQuorum || len(c.Votes)+len(c.NewerLogs) >= g.Quorum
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

func ruleOfElection(election *rafttrace.Election) string {
	has := func(matches func(*rafttrace.Event) bool) bool { return slices.ContainsFunc(election.Events, matches) }
	switch {
	case has(func(e *rafttrace.Event) bool { return e.Discarded != nil }):
		return ruleLogMatching
	case has(func(e *rafttrace.Event) bool { return e.Refusal == view.ReasonStaleLog }):
		return ruleElectionRestriction
	case election.IsAppointed:
		return ""
	}
	return ruleMajorityVote
}

// describeElection returns a sentence for each event, after the time if that has changed.
func describeElection(events []*rafttrace.Event) (sentences []string) {
	isDescribed := map[*rafttrace.Event]bool{}
	var lastPrintedTime int64
	for i, e := range events {
		if isDescribed[e] {
			continue
		}
		nodes := []string{e.Node}
		for _, similar := range similarEvents(e, events[i+1:]) {
			nodes = append(nodes, similar.Node)
			isDescribed[similar] = true
		}
		text := describeEvent(e, nodes)
		// The steps of one exchange of messages differ only by the latency.
		startsExchange := e.Kind == rafttrace.Fault || e.Kind == rafttrace.Campaign || e.Kind == rafttrace.StepDown
		if startsExchange && e.Source.Time != lastPrintedTime {
			lastPrintedTime = e.Source.Time
			text = "At " + phrase.Duration(time.Duration(lastPrintedTime)) + " " + text
		} else if e.Node == "" {
			text = strings.ToUpper(text[:1]) + text[1:]
		}
		sentences = append(sentences, text)
	}
	return sentences
}

// similarEvents returns the events that share the sentence of e: the equal answers among the votes that follow it, or
// the equal faults that directly follow it, before any replica has appended an entry.
func similarEvents(e *rafttrace.Event, later []*rafttrace.Event) (similar []*rafttrace.Event) {
	anyNode := []string{e.Node}
	for _, next := range later {
		isEqual := next.Kind == e.Kind && describeEvent(next, anyNode) == describeEvent(e, anyNode)
		// A second vote in a term must stay after the sentence that announces it.
		isOmissionOfVoter := next.Kind == rafttrace.Omission && next.Source.Status() != safety.OneVote.String()
		isAmongVotes := e.Kind == rafttrace.Vote && (next.Kind == rafttrace.Vote || isOmissionOfVoter)
		isSimultaneousFault := e.Kind == rafttrace.Fault && next.Source.Time == e.Source.Time &&
			next.NumAppends == e.NumAppends
		switch {
		case isEqual && (isAmongVotes || isSimultaneousFault):
			similar = append(similar, next)
		case !isAmongVotes:
			return similar
		}
	}
	return similar
}

// describeEvent words an event. nodes has its node, and those of its similar events.
func describeEvent(e *rafttrace.Event, nodes []string) string {
	switch e.Kind {
	case rafttrace.Fault:
		return describeGroupFault(e.Source, nodes)
	case rafttrace.StepDown:
		if e.NewerTerm != 0 {
			return fmt.Sprintf("%s, the leader of term %d, learned of term %d and stepped down", e.Node, e.Term, e.NewerTerm)
		}
		if e.Peer != "" {
			return fmt.Sprintf("%s learned that %s also led term %d, and stepped down", e.Node, e.Peer, e.Term)
		}
		return fmt.Sprintf("%s, the leader of term %d, stepped down, because no majority answered it", e.Node, e.Term)
	case rafttrace.Campaign:
		return describeCampaign(e)
	case rafttrace.Vote:
		return describeVote(e, nodes) + describeArrival(e, len(nodes))
	case rafttrace.Gap:
		return phrase.Count(e.NumCampaigns, "earlier campaign is", "earlier campaigns are") + " left out"
	case rafttrace.Win:
		if e.Last == 0 {
			return fmt.Sprintf("%s won term %d", e.Node, e.Term)
		}
		return fmt.Sprintf("%s won term %d, and appended a no-op as #%d", e.Node, e.Term, e.Last)
	case rafttrace.Serve:
		if e.Last == 0 {
			return e.Node + " had committed its whole log, and began to serve"
		}
		return fmt.Sprintf("%s committed its log up to #%d, and began to serve", e.Node, e.Last)
	case rafttrace.Repair:
		return describeLogReplication(e)
	}
	rule, _ := safety.Lookup(e.Source.Status())
	return e.Node + " " + missingRules[rule].cause
}

func describeGroupFault(v *engine.TraceView, nodes []string) string {
	switch v.Event {
	case view.EventCrash:
		return phrase.And(nodes) + " crashed"
	case view.EventRecover:
		return phrase.And(nodes) + " restarted"
	case view.EventDrop:
		return fmt.Sprintf("the link from %s to %s began to drop messages", v.Payload.Link.From, v.Payload.Link.To)
	case view.EventPartition:
		var sides []string
		for _, side := range view.Items(v.Payload.Sides) {
			sides = append(sides, phrase.And(view.Items(side)))
		}
		if len(sides) == 1 {
			sides = append(sides, "the others")
		}
		return "a partition separated " + sides[0] + " from " + strings.Join(sides[1:], ", and from ")
	}
	return "the network was healed"
}

func describeCampaign(e *rafttrace.Event) string {
	request := fmt.Sprintf("asked for votes in term %d", e.Term)
	if e.IsPreVote {
		request = "asked whether it could win (PreVote)"
	}
	switch {
	case e.Peer != "":
		return fmt.Sprintf("%s transferred leadership to %s, which %s", e.Peer, e.Node, request)
	case e.IsTimeout():
		return e.Node + " timed out, and " + request
	}
	return e.Node + " " + request
}

func describeVote(e *rafttrace.Event, voters []string) string {
	refusal := phrase.And(voters) + " refused " + e.Peer
	switch e.Refusal {
	case "":
		if e.IsPreVote {
			return phrase.And(voters) + " would have voted for " + e.Peer
		}
		return phrase.And(voters) + " voted for " + e.Peer
	case view.ReasonStaleLog:
		return refusal + ", whose log was older"
	case view.ReasonStaleTerm:
		return refusal + ", whose term was out of date"
	case view.ReasonHasLeader:
		return refusal + ", having a leader"
	}
	switch e.VotedFor {
	case "":
		return refusal + ", having voted in that term"
	case e.Node:
		return refusal + ", having voted for " + phrase.Form(len(voters), "itself", "themselves")
	}
	return refusal + ", having voted for " + e.VotedFor
}

// describeArrival returns the end of the sentence on n answers to a campaign, or "" if they have arrived in time.
func describeArrival(e *rafttrace.Event, n int) string {
	switch {
	case e.IsLost:
		return ", but the " + phrase.Form(n, "answer was", "answers were") + " lost"
	case !e.HasArrived:
		return ", but the " + phrase.Form(n, "answer has", "answers have") + " not arrived yet"
	case e.IsLate:
		return ", but the " + phrase.Form(n, "answer") + " arrived too late to count"
	}
	return ""
}

func describeLogReplication(e *rafttrace.Event) string {
	received := indexes(e.First, e.Last)
	if e.IsSnapshot {
		received = fmt.Sprintf("a snapshot up to #%d", e.Last)
	}
	if e.Discarded == nil {
		return fmt.Sprintf("%s took %s from %s", e.Node, received, e.Peer)
	}
	var terms []string
	for _, entry := range e.Discarded {
		terms = append(terms, fmt.Sprint(entry.Term))
	}
	terms = slices.Compact(terms)
	return fmt.Sprintf("%s discarded %s of %s %s, and took %s from %s", e.Node,
		indexes(e.Discarded[0].Index, e.Discarded[len(e.Discarded)-1].Index), phrase.Form(len(terms), "term"),
		phrase.And(terms), received, e.Peer)
}
