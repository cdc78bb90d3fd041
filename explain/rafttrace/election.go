package rafttrace

import (
	"cmp"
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
	Events      []Event
}

// All returns the events of type T.
func All[T Event](events []Event) (found []T) {
	for _, e := range events {
		if e, is := e.(T); is {
			found = append(found, e)
		}
	}
	return found
}

// Winners returns the nodes that the events show to have won Term.
func (e *Election) Winners() (nodes []string) {
	for _, win := range All[*Win](e.Events) {
		if win.Term == e.Term && !slices.Contains(nodes, win.Node) {
			nodes = append(nodes, win.Node)
		}
	}
	return nodes
}

// SinceLastWin returns the events from the last Win on, or all if there is none.
func (e *Election) SinceLastWin() []Event {
	return e.Events[max(lastIndex(e.Events, func(*Win) bool { return true }), 0):]
}

// Read returns the last election of a group from a trace. It keeps the latest rounds of campaigns before the win, and
// the latest after it. If one of Raft's properties is violated, it begins at the term that has caused that.
func Read(trace []engine.TraceView, g *view.Raft) *Election {
	election := &Election{Term: cmp.Or(g.LeaderTerm(), g.ElectedTerm)}
	all := readAll(trace, g)
	end := 1 + lastIndex(all, func(win *Win) bool { return win.Term == election.Term })
	if election.Term != 0 {
		election.IsAppointed = end == 0 && election.Term == g.FirstTerm
		election.IsForgotten = firstCandidacy(all[:end], election.Term) < 0 && !election.IsAppointed
	}
	s := &selection{term: election.Term, violatingTerms: violatingTerms(all, g), isKept: map[Event]bool{}}
	begin := s.beginOf(all[:end])
	if !election.IsForgotten {
		s.keepRounds(all[begin:end], beforeWin)
	}
	if g.Leader == "" {
		s.keepRounds(all[end:], withoutLeader)
	} else {
		s.keepRounds(all[end:], underLeader)
	}
	s.keepRepairs(all[begin:], g)
	s.keepFirstOmissions(all[begin:])
	s.keepCommits(all)
	for _, loss := range All[*CorruptLoss](all) {
		s.isKept[loss] = g.Violations != nil
	}
	election.Events = slices.DeleteFunc(all, func(e Event) bool {
		if vote, is := e.(*Vote); is {
			e = vote.Campaign
		}
		return !s.isKept[e]
	})
	return election
}

// LastCampaign returns the latest campaign of a node in a group, or nil if the trace has none.
func LastCampaign(trace []engine.TraceView, g *view.Raft, node string) *Campaign {
	all := readAll(trace, g)
	if i := lastIndex(all, func(c *Campaign) bool { return c.Node == node }); i >= 0 {
		return all[i].(*Campaign)
	}
	return nil
}

// violatingTerms returns the terms whose leaders have taken part in a violation.
func violatingTerms(events []Event, g *view.Raft) (terms []uint64) {
	for _, commit := range All[*Commit](events) {
		terms = append(terms, commit.Term)
	}
	for _, v := range g.Violations {
		if v.Property != view.StateMachineSafety { // its terms are those of entries
			terms = append(terms, v.Terms[1])
		}
	}
	return terms
}

// firstCandidacy returns the index of the first campaign that has asked for votes in a term, or -1.
func firstCandidacy(events []Event, term uint64) int {
	return slices.IndexFunc(events, func(e Event) bool {
		c, is := e.(*Campaign)
		return is && !c.IsPreVote && c.Term == term
	})
}

// selection chooses the events of an Election. A vote is kept with its campaign.
type selection struct {
	term           uint64
	violatingTerms []uint64 // their campaigns and repairs are kept, however old they are
	isKept         map[Event]bool
}

// requiredTerms returns the terms whose campaigns are kept in any case.
func (s *selection) requiredTerms() []uint64 { return append(slices.Clip(s.violatingTerms), s.term) }

// beginOf returns the index at which an account begins: after the last win that precedes all it must tell. The events
// end with the win of s.term.
func (s *selection) beginOf(events []Event) int {
	first := len(events)
	for _, term := range s.requiredTerms() {
		if i := firstCandidacy(events[:first], term); i >= 0 {
			first = i
		}
	}
	if commits := All[*Commit](events[:first]); commits != nil {
		first = slices.Index(events, Event(commits[0]))
	}
	return 1 + lastIndex(events[:first], func(win *Win) bool { return win.Term != s.term })
}

// subject identifies the faults that repeat each other.
type subject struct {
	event, node string
	link        view.Link
}

func subjectOf(f *Fault) subject {
	link := f.Source.Payload.Link
	return subject{event: f.Source.Event, node: f.Node, link: view.Link{From: link.From, To: link.To}}
}

// round identifies the campaigns that compete for the votes of one term. A PreVote is a round of its own.
type round struct {
	term    uint64
	preVote *Campaign
}

func roundOf(c *Campaign) round {
	if c.IsPreVote {
		return round{preVote: c}
	}
	return round{term: c.Term}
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
func (p period) ignores(c *Campaign) bool {
	return p != withoutLeader && c.IsPreVote && len(c.Votes) == 0
}

// keepRounds selects the latest rounds, the changes of leader, and the faults before each campaign that it keeps. Of
// the faults that repeat each other between two such campaigns, it keeps the latest. The faults after the last campaign
// matter only if they come before the win, or if the group has no leader.
func (s *selection) keepRounds(events []Event, p period) {
	isTold := s.roundsToTell(events, p)
	keepsFaults := p != underLeader
	isSeen := map[subject]bool{}
	var gap *Gap
	for i, e := range slices.Backward(events) {
		switch e := e.(type) {
		case *Campaign:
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
				gap = &Gap{Header: Header{Source: e.Source}, NumCampaigns: 1}
				events[i] = gap
				s.isKept[gap] = true
			}
		case *Win:
			s.isKept[e] = isTold[round{term: e.Term}]
		case *Serve:
			s.isKept[e] = e.Term == s.term
		case *StepDown:
			s.isKept[e] = true
		case *Fault:
			s.isKept[e] = keepsFaults && !isSeen[subjectOf(e)]
			isSeen[subjectOf(e)] = true
		}
	}
}

// roundsToTell returns the latest rounds, the required ones, and those whose term has made a leader step down.
func (s *selection) roundsToTell(events []Event, p period) map[round]bool {
	isTold := map[round]bool{}
	for _, c := range slices.Backward(All[*Campaign](events)) {
		if !p.ignores(c) && len(isTold) < maxRounds {
			isTold[roundOf(c)] = true
		}
	}
	for _, e := range All[*StepDown](events) {
		if e.Reason == view.ReasonNewerTerm {
			isTold[round{term: e.PeerTerm}] = true
		}
	}
	for _, term := range s.requiredTerms() {
		isTold[round{term: term}] = true
	}
	return isTold
}

// keepRepairs selects the repairs by the current leader and by those of the violating terms: the latest of each
// follower, and all that discard entries. Each comes with the restart or the HEAL that has allowed it.
func (s *selection) keepRepairs(events []Event, g *view.Raft) {
	type follower struct {
		node string
		term uint64
	}
	isSeen := map[follower]bool{}
	for i, e := range slices.Backward(events) {
		repair, is := e.(*Repair)
		if !is {
			continue
		}
		f := follower{repair.Node, repair.Term}
		isOfToldTerm := repair.Term == g.LeaderTerm() || slices.Contains(s.violatingTerms, repair.Term)
		isWorthTelling := !isSeen[f] || repair.Discarded != nil
		if !repair.HasDiverged && !(isOfToldTerm && isWorthTelling) {
			continue
		}
		s.isKept[e] = true
		isSeen[f] = true
		sinceWin := events[1+lastIndex(events[:i], func(win *Win) bool { return win.Term == repair.Term }) : i]
		cause := lastIndex(sinceWin, func(fault *Fault) bool {
			isOwnRestart := fault.Source.Event == view.EventRecover && fault.Node == repair.Node
			return isOwnRestart || fault.Source.Event == view.EventHeal
		})
		if cause >= 0 {
			s.isKept[sinceWin[cause]] = true
		}
	}
}

// keepFirstOmissions selects the first step of each node that a missing rule has changed. Some rules change every step.
func (s *selection) keepFirstOmissions(events []Event) {
	isSeen := map[string]bool{}
	for _, e := range All[*Omission](events) {
		s.isKept[e] = !isSeen[e.Node]
		isSeen[e.Node] = true
	}
}

// keepCommits selects the commits that violations name, unless the Serve of their leader tells them.
func (s *selection) keepCommits(events []Event) {
	for _, commit := range All[*Commit](events) {
		tellsIt := func(e *Serve) bool {
			return s.isKept[e] && e.Term == commit.Term && e.CommitIndex >= commit.Entry.Index
		}
		s.isKept[commit] = lastIndex(events, tellsIt) < 0
	}
}

// lastIndex returns the index of the last event of type T that matches, or -1.
func lastIndex[T Event](events []Event, matches func(T) bool) int {
	for i, e := range slices.Backward(events) {
		if e, is := e.(T); is && matches(e) {
			return i
		}
	}
	return -1
}
