package rafttrace

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
)

// Election is the last election that a candidate of a group has won, and the repairs and campaigns that have followed it.
type Election struct {
	// Term is that of the group's leader, or else the last one that was won. If it is 0, no campaign has succeeded.
	Term uint64
	// IsAppointed means that the leader has had no election, because it has led since the group was created.
	IsAppointed bool
	// IsForgotten means that the trace no longer has the election of Term. The events are then only later ones.
	IsForgotten bool
	Events      []*Event
}

// Has reports whether an election has an event of a kind.
func (e *Election) Has(kind Kind) bool {
	return slices.ContainsFunc(e.Events, func(e *Event) bool { return e.Kind == kind })
}

// Winners returns the nodes that the events show to have won Term.
func (e *Election) Winners() (nodes []string) {
	for _, event := range e.Events {
		if event.Kind == Win && event.Term == e.Term && !slices.Contains(nodes, event.Node) {
			nodes = append(nodes, event.Node)
		}
	}
	return nodes
}

// Read returns the last election of a group from a trace. It keeps the latest rounds of campaigns before the win, and
// the latest after it. An election that has violated Election Safety is kept too.
func Read(trace []engine.TraceView, g *view.Raft) *Election {
	election := &Election{Term: g.ElectedTerm}
	for _, r := range g.Replicas {
		if r.Node == g.Leader {
			election.Term = r.Term
		}
	}
	all := readAll(trace, g)
	end := 1 + lastIndex(all, func(e *Event) bool { return e.Kind == Win && e.Term == election.Term })
	if election.Term != 0 {
		election.IsAppointed = end == 0 && election.Term == g.FirstTerm
		election.IsForgotten = firstCandidacy(all[:end], election.Term) < 0 && !election.IsAppointed
	}
	s := &selection{term: election.Term, isKept: map[*Event]bool{}}
	s.requiredTerms = []uint64{election.Term}
	for _, v := range g.Violations {
		if v.Property == view.ElectionSafety {
			s.requiredTerms = append(s.requiredTerms, v.Terms[0])
		}
	}
	begin := 1 + lastIndex(all[:end], func(e *Event) bool { return e.Kind == Win && e.Term != election.Term })
	for _, term := range s.requiredTerms {
		if first := firstCandidacy(all[:begin], term); first >= 0 {
			begin = first
		}
	}
	if !election.IsForgotten {
		s.keepRounds(all[begin:end], beforeWin)
	}
	if g.Leader == "" {
		s.keepRounds(all[end:], withoutLeader)
	} else {
		s.keepRounds(all[end:], underLeader)
		s.keepRepairs(all[end:])
	}
	s.keepFirstOmissions(all[begin:])
	election.Events = slices.DeleteFunc(all, func(e *Event) bool { return !s.isKept[e] && !s.isKept[e.campaign] })
	return election
}

// LastCampaign returns the latest campaign of a node in a group, or nil if the trace has none.
func LastCampaign(trace []engine.TraceView, g *view.Raft, node string) *Event {
	all := readAll(trace, g)
	if i := lastIndex(all, func(e *Event) bool { return e.Kind == Campaign && e.Node == node }); i >= 0 {
		return all[i]
	}
	return nil
}

// firstCandidacy returns the index of the first campaign that has asked for votes in a term, or -1.
func firstCandidacy(events []*Event, term uint64) int {
	return slices.IndexFunc(events, func(e *Event) bool { return e.Kind == Campaign && !e.IsPreVote && e.Term == term })
}

// selection chooses the events of an Election. A vote is kept with its campaign.
type selection struct {
	term          uint64
	requiredTerms []uint64 // their campaigns are kept, however old they are
	isKept        map[*Event]bool
}

// subject identifies the faults that repeat each other.
type subject struct {
	event, node string
	link        view.Link
}

func subjectOf(fault *Event) subject {
	link := fault.Source.Payload.Link
	return subject{event: fault.Source.Event, node: fault.Node, link: view.Link{From: link.From, To: link.To}}
}

// round identifies the campaigns that compete for the votes of one term. A PreVote is a round of its own.
type round struct {
	term    uint64
	preVote *Event
}

func roundOf(campaign *Event) round {
	if campaign.IsPreVote {
		return round{preVote: campaign}
	}
	return round{term: campaign.Term}
}

// maxRounds is how many of the latest rounds are kept, on each side of the win.
const maxRounds = 3

// period says where a stretch of events lies.
type period uint8

const (
	beforeWin     period = iota
	underLeader          // after the win, if the group has a leader now
	withoutLeader        // after the win, if any, if the group has no leader now
)

// ignores reports whether a campaign is not worth telling. A PreVote that has reached no voter has had no effect, and
// is told only to show what a group without a leader has tried.
func (p period) ignores(campaign *Event) bool {
	return p != withoutLeader && campaign.IsPreVote && !campaign.isAnswered
}

// keepRounds selects the latest rounds, the changes of leader, and the faults before each campaign that it keeps. Of
// the faults that repeat each other between two such campaigns, it keeps the latest. The faults after the last campaign
// matter only if they come before the win, or if the group has no leader.
func (s *selection) keepRounds(events []*Event, p period) {
	isTold := s.roundsToTell(events, p)
	keepsFaults := p != underLeader
	isSeen := map[subject]bool{}
	var gap *Event
	for i, e := range slices.Backward(events) {
		switch e.Kind {
		case Campaign:
			switch {
			case isTold[roundOf(e)]:
				s.isKept[e] = true
				keepsFaults = true
				clear(isSeen)
			case p.ignores(e):
			case gap != nil:
				gap.NumCampaigns++
			default:
				// The Gap takes the place of the latest campaign that is left out.
				gap = &Event{Kind: Gap, Source: e.Source, NumCampaigns: 1}
				events[i] = gap
				s.isKept[gap] = true
			}
		case Win:
			s.isKept[e] = isTold[round{term: e.Term}]
		case Serve:
			s.isKept[e] = e.Term == s.term
		case StepDown:
			s.isKept[e] = true
		case Fault:
			s.isKept[e] = keepsFaults && !isSeen[subjectOf(e)]
			isSeen[subjectOf(e)] = true
		}
	}
}

// roundsToTell returns the latest rounds, the required ones, and those whose term has made a leader step down.
func (s *selection) roundsToTell(events []*Event, p period) map[round]bool {
	isTold := map[round]bool{}
	for _, e := range slices.Backward(events) {
		if e.Kind == Campaign && !p.ignores(e) && len(isTold) < maxRounds {
			isTold[roundOf(e)] = true
		}
	}
	for _, e := range events {
		if e.NewerTerm != 0 {
			isTold[round{term: e.NewerTerm}] = true
		}
	}
	for _, term := range s.requiredTerms {
		isTold[round{term: term}] = true
	}
	return isTold
}

// keepRepairs selects the leader's repairs. Each comes with the restart or the HEAL that has allowed it.
func (s *selection) keepRepairs(events []*Event) {
	isSeen := map[string]bool{}
	for i, e := range slices.Backward(events) {
		if e.Kind != Repair || e.Term != s.term || (isSeen[e.Node] && e.Discarded == nil) {
			continue
		}
		s.isKept[e] = true
		isSeen[e.Node] = true
		cause := lastIndex(events[:i], func(f *Event) bool {
			isOwnRestart := f.Source.Event == view.EventRecover && f.Node == e.Node
			return isOwnRestart || f.Source.Event == view.EventHeal
		})
		if cause >= 0 {
			s.isKept[events[cause]] = true
		}
	}
}

// keepFirstOmissions selects the first step of each node that a missing rule has changed. Some rules change every step.
func (s *selection) keepFirstOmissions(events []*Event) {
	isSeen := map[string]bool{}
	for _, e := range events {
		if e.Kind == Omission && !isSeen[e.Node] {
			s.isKept[e] = true
			isSeen[e.Node] = true
		}
	}
}

// lastIndex returns the index of the last event that matches, or -1.
func lastIndex(events []*Event, matches func(*Event) bool) int {
	for i, e := range slices.Backward(events) {
		if matches(e) {
			return i
		}
	}
	return -1
}
