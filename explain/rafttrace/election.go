package rafttrace

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
)

// Election is the last election of a group, and the repairs that have followed it.
type Election struct {
	// Term is that of the group's leader, or 0 if it has none. The events are then the attempts to elect one.
	Term uint64
	// IsAppointed means that the leader has had no election, because it has led since the group was created.
	IsAppointed bool
	// IsForgotten means that the trace no longer has the leader's election. The events are then only repairs.
	IsForgotten bool
	Events      []*Event
}

// Read returns the last election of a group from a trace. Of the steps that a node has repeated, such as campaigns
// and restarts, it keeps the latest.
func Read(trace []engine.TraceView, g *view.Raft) *Election {
	election := &Election{}
	for _, r := range g.Replicas {
		if r.Node == g.Leader {
			election.Term = r.Term
		}
	}
	all := readAll(trace, g)
	end := len(all)
	if g.Leader != "" {
		end = 1 + lastIndex(all, func(e *Event) bool { return e.Kind == Win && e.Term == election.Term })
		hasCampaign := slices.ContainsFunc(all[:end], func(e *Event) bool {
			return e.Kind == Campaign && e.Term == election.Term
		})
		election.IsAppointed = end == 0 && election.Term == g.FirstTerm
		election.IsForgotten = !hasCampaign && !election.IsAppointed
	}
	begin := 1 + lastIndex(all[:end], func(e *Event) bool { return e.Kind == Win && e.Term != election.Term })
	isKept := map[*Event]bool{}
	if !election.IsForgotten {
		keepElection(all[begin:end], election.Term, isKept)
	}
	keepSequel(all[end:], election.Term, isKept)
	keepFirstOmissions(all[begin:], isKept)
	election.Events = slices.DeleteFunc(all, func(e *Event) bool { return !isKept[e] && !isKept[e.campaign] })
	return election
}

// subject identifies the events that repeat each other.
type subject struct {
	kind        Kind
	event, node string
	link        view.Link
}

func subjectOf(e *Event) subject {
	s := subject{kind: e.Kind, node: e.Node}
	if e.Kind == Fault {
		s.event = e.Source.Event
		s.link = view.Link{From: e.Source.Payload.Link.From, To: e.Source.Payload.Link.To}
	}
	return s
}

// keepElection selects from the events between the previous leader's win and the end of the election of a term.
func keepElection(events []*Event, term uint64, isKept map[*Event]bool) {
	isSeen := map[subject]bool{}
	isAnswered := map[*Event]bool{}
	for _, e := range slices.Backward(events) {
		isAnswered[e.campaign] = true
		// A PreVote that has reached no voter has had no effect on the winner's election.
		if e.Kind == Campaign && e.IsPreVote && !isAnswered[e] && term != 0 {
			continue
		}
		isOfPreviousLeader := e.Kind == Repair || (e.Kind == Serve && e.Term != term)
		isCandidacy := e.Kind == Campaign && e.Term == term && !e.IsPreVote
		isSelectedElsewhere := e.Kind == Vote || e.Kind == Omission
		if !isSelectedElsewhere && !isOfPreviousLeader && (isCandidacy || !isSeen[subjectOf(e)]) {
			isKept[e] = true
			isSeen[subjectOf(e)] = true
		}
	}
}

// keepSequel selects from the events after the election of a term. A repair comes with the restart or the HEAL that
// has allowed it.
func keepSequel(events []*Event, term uint64, isKept map[*Event]bool) {
	isSeen := map[subject]bool{}
	for i, e := range slices.Backward(events) {
		switch e.Kind {
		case Serve, StepDown:
			isKept[e] = (e.Kind == Serve) == (e.Term == term)
		case Repair:
			if e.Term != term || (isSeen[subjectOf(e)] && e.Discarded == nil) {
				continue
			}
			isKept[e] = true
			isSeen[subjectOf(e)] = true
			cause := lastIndex(events[:i], func(f *Event) bool {
				isOwnRestart := f.Source.Event == view.EventRecover && f.Node == e.Node
				return isOwnRestart || f.Source.Event == view.EventHeal
			})
			if cause >= 0 {
				isKept[events[cause]] = true
			}
		}
	}
}

// keepFirstOmissions selects the first step of each node that a missing rule has changed. Some rules change every step.
func keepFirstOmissions(events []*Event, isKept map[*Event]bool) {
	isSeen := map[string]bool{}
	for _, e := range events {
		if e.Kind == Omission && !isSeen[e.Node] {
			isKept[e] = true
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
