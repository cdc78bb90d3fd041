package sequence

import (
	"fmt"
	"slices"

	"conclave/engine/view"
	"conclave/explain/rafttrace"
	"conclave/util/text/phrase"
)

// OfElection returns a chart of the steps that WHY tells of a range, for a slide. Unlike the charts of OfRange, it has
// only the messages of those steps, and each arrives at once. nodes lists all nodes in order.
func OfElection(election *rafttrace.Election, g *view.Raft, nodes []string) *Chart {
	c := &electionChart{Chart: &Chart{Name: g.Range, Summary: summaryOfElection(election, g), IsDownAtStart: map[string]bool{}}}
	numLeftOut := 0
	for _, e := range election.Events {
		c.Names = e.Head().Source.Names
		c.addStep(e)
		if gap, is := e.(*rafttrace.Gap); is {
			numLeftOut += gap.NumCampaigns
		}
	}
	isDrawn := nodesOf(c.Events)
	for _, r := range g.Replicas {
		isDrawn[r.Node] = true
		first := slices.IndexFunc(c.Events, func(e Event) bool { return e.From == r.Node || e.To == r.Node })
		if first < 0 {
			c.IsDownAtStart[r.Node] = r.Role == view.RoleDown
		} else {
			c.IsDownAtStart[r.Node] = c.Events[first].Kind == Restart
		}
	}
	c.addNodes(nodes, isDrawn)
	c.addNote("Only the requests that were answered are drawn, each with its answer.")
	if numLeftOut > 0 {
		c.addNote("%s left out.", phrase.Count(numLeftOut, "earlier campaign is", "earlier campaigns are"))
	}
	return c.Chart
}

func summaryOfElection(election *rafttrace.Election, g *view.Raft) string {
	winners := election.Winners()
	hasCampaign := rafttrace.All[*rafttrace.Campaign](election.Events) != nil
	switch {
	case len(winners) > 1:
		return fmt.Sprintf("election: term %d has several winners", election.Term)
	case len(winners) == 1 && g.Leader == "":
		return fmt.Sprintf("election: %s wins term %d, but no longer leads", winners[0], election.Term)
	case len(winners) == 1:
		return fmt.Sprintf("election: %s wins term %d", winners[0], election.Term)
	case g.Leader == "" && hasCampaign:
		return "election without a winner"
	case g.Leader == "":
		return "no leader"
	case hasCampaign:
		return fmt.Sprintf("campaigns while %s leads term %d", g.Leader, election.Term)
	}
	return fmt.Sprintf("repairs by %s in term %d", g.Leader, election.Term)
}

// electionChart is a chart that is being built. Its events have sequence numbers of its own.
type electionChart struct {
	*Chart
	seq uint64
}

func (c *electionChart) add(e *Event) {
	c.seq += 2
	e.Seq, e.Origin = c.seq, c.seq
	if !e.IsMark() {
		e.EndSeq = c.seq + 1
	}
	c.Events = append(c.Events, *e)
}

// arrow adds a message at the time of a step.
func (c *electionChart) arrow(step rafttrace.Event, from, to string, effect Effect, labels ...string) *Event {
	m := newMark(step.Head().Source, Message, effect, labels...)
	m.From, m.To = from, to
	m.Subject = SubjectMessage
	c.add(m)
	return &c.Events[len(c.Events)-1]
}

func (c *electionChart) addStep(e rafttrace.Event) {
	note := func(effect Effect, labels ...string) { c.add(newMark(e.Head().Source, Note, effect, labels...)) }
	switch e := e.(type) {
	case *rafttrace.Fault:
		if mark := Fault(e.Source); mark != nil {
			c.add(mark)
		}
	case *rafttrace.StepDown:
		note(Undecided, "steps down")
	case *rafttrace.Campaign:
		if e.TransferredBy != "" {
			c.arrow(e, e.TransferredBy, e.Node, Neutral, "TimeoutNow")
		}
		if e.IsTimeout() {
			note(Undecided, "times out")
		} else {
			note(Undecided, "campaigns")
		}
	case *rafttrace.Vote:
		c.addVote(e)
	case *rafttrace.Win:
		note(Success, fmt.Sprintf("leader of term %d", e.Term), "leader")
	case *rafttrace.Serve:
		note(Success, fmt.Sprintf("commits up to #%d", e.CommitIndex), "commits")
	case *rafttrace.Commit:
		note(Success, fmt.Sprintf("commits #%d", e.Entry.Index), "commits")
	case *rafttrace.Repair:
		c.addRepair(e)
	case *rafttrace.Omission:
		note(Failure, e.Rule.Describe().Step, "without "+e.Rule.String(), "without")
	}
}

func (c *electionChart) addVote(e *rafttrace.Vote) {
	candidate := e.Campaign.Node
	if e.Campaign.IsPreVote {
		c.arrow(e, candidate, e.Node, Neutral, "PreVote")
	} else {
		c.arrow(e, candidate, e.Node, Neutral, "RequestVote", "vote?")
	}
	effect, labels := Success, []string{view.VoteYes}
	if e.Refusal != "" {
		effect, labels = Failure, []string{view.VoteNo + ": " + e.Refusal, view.VoteNo}
	}
	if e.Fate == rafttrace.Late {
		effect, labels = Neutral, []string{view.VoteYes + ", too late to count", view.VoteYes + ", too late", "late"}
	}
	answer := c.arrow(e, e.Node, candidate, effect, labels...)
	switch e.Fate {
	case rafttrace.Lost:
		answer.Kind = Lost
	case rafttrace.InFlight:
		answer.Kind = InFlight
	}
}

func (c *electionChart) addRepair(e *rafttrace.Repair) {
	span := func(first, last uint64) string {
		if first == last {
			return fmt.Sprint("#", first)
		}
		return fmt.Sprintf("#%d–#%d", first, last)
	}
	switch {
	case e.HasDiverged:
		c.arrow(e, e.Leader, e.Node, Neutral, "overwrites its log", "overwrites")
	case e.IsSnapshot:
		c.arrow(e, e.Leader, e.Node, Neutral, fmt.Sprint("InstallSnapshot up to #", e.Last), "snapshot")
	default:
		entries := span(e.First, e.Last)
		c.arrow(e, e.Leader, e.Node, Neutral, "AppendEntries "+entries, "Append "+entries, entries)
	}
	if e.Discarded != nil {
		entries := span(e.Discarded[0].Index, e.Discarded[len(e.Discarded)-1].Index)
		c.add(newMark(e.Source, RecordLost, Failure, "discards "+entries, entries))
	}
}
