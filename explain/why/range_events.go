package why

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/safety"
	"conclave/engine/view"
	"conclave/explain/rafttrace"
	"conclave/util/text/phrase"
)

// This file words the events of a Raft group's elections and repairs.

// describeElection returns a sentence for each event, after the time if that has changed.
func describeElection(events []rafttrace.Event) (sentences []string) {
	isDescribed := map[rafttrace.Event]bool{}
	var lastPrintedTime int64
	for i, e := range events {
		if isDescribed[e] {
			continue
		}
		h := e.Head()
		nodes := []string{h.Node}
		for _, similar := range similarEvents(e, events[i+1:]) {
			nodes = append(nodes, similar.Head().Node)
			isDescribed[similar] = true
		}
		slices.SortFunc(nodes, h.Source.Names.Compare)
		text := describeEvent(e, nodes)
		// Every replica omits this rule at every entry, so one sentence names them all.
		if isUnforcedEntry(e) {
			var laterNodes []string
			for _, later := range events[i+1:] {
				if isUnforcedEntry(later) && !isDescribed[later] {
					laterNodes = append(laterNodes, later.Head().Node)
					isDescribed[later] = true
				}
			}
			if laterNodes != nil {
				text += ", and so did " + phrase.And(laterNodes) + " later"
			}
		}
		if startsExchange(e) && h.Source.Time != lastPrintedTime {
			lastPrintedTime = h.Source.Time
			text = "At " + phrase.Duration(time.Duration(lastPrintedTime)) + " " + text
		} else if h.Node == "" {
			text = strings.ToUpper(text[:1]) + text[1:]
		}
		sentences = append(sentences, text)
	}
	return sentences
}

func isUnforcedEntry(e rafttrace.Event) bool {
	omission, is := e.(*rafttrace.Omission)
	return is && omission.Rule == safety.ForcedEntry
}

// startsExchange reports whether an event begins an exchange of messages, whose steps differ only by the latency.
func startsExchange(e rafttrace.Event) bool {
	switch e.(type) {
	case *rafttrace.Fault, *rafttrace.Campaign, *rafttrace.StepDown:
		return true
	}
	return false
}

// similarEvents returns the later events that share the sentence of e, because they differ only in their node.
func similarEvents(e rafttrace.Event, later []rafttrace.Event) (similar []rafttrace.Event) {
	for _, next := range later {
		isSimilar, canSkip := relate(e, next)
		switch {
		case isSimilar:
			similar = append(similar, next)
		case !canSkip:
			return similar
		}
	}
	return similar
}

// relate reports whether a later event shares the sentence of e, and whether a still later one may if it does not.
func relate(e, later rafttrace.Event) (isSimilar, canSkip bool) {
	switch e := e.(type) {
	case *rafttrace.Vote:
		vote, isVote := later.(*rafttrace.Vote)
		// A second vote in a term must stay after the sentence that announces it.
		omission, isOmission := later.(*rafttrace.Omission)
		return isVote && areSimilarVotes(e, vote), isVote || (isOmission && omission.Rule != safety.OneVote)
	case *rafttrace.Fault:
		fault, isFault := later.(*rafttrace.Fault)
		_, isLoss := later.(*rafttrace.CorruptLoss)
		return isFault && areSimilarFaults(e, fault), isLoss
	case *rafttrace.Repair:
		repair, isRepair := later.(*rafttrace.Repair)
		return isRepair && areSimilarRepairs(e, repair), false
	case *rafttrace.Omission:
		// The votes share a sentence, so the omissions that precede each of them do too.
		if e.Rule == safety.ElectionRestriction || e.Rule == safety.ForcedVote {
			_, isVote := later.(*rafttrace.Vote)
			omission, isOmission := later.(*rafttrace.Omission)
			return isOmission && omission.Rule == e.Rule, isVote
		}
		return isUnforcedEntry(e) && isUnforcedEntry(later), isUnforcedEntry(e) && !startsExchange(later)
	}
	return false, false
}

func areSimilarVotes(a, b *rafttrace.Vote) bool {
	if a.Campaign != b.Campaign || a.Refusal != b.Refusal || a.Fate != b.Fate {
		return false
	}
	if a.VotedFor == a.Node || b.VotedFor == b.Node {
		return a.VotedFor == a.Node && b.VotedFor == b.Node
	}
	return a.VotedFor == b.VotedFor
}

// areSimilarFaults reports whether two faults are of one kind, and simultaneous. They are not simultaneous if time has
// passed, or a replica has appended an entry.
func areSimilarFaults(a, b *rafttrace.Fault) bool {
	x, y := a.Source, b.Source
	isSimultaneous := x.Time == y.Time && a.NumAppends == b.NumAppends
	hasSameEffect := x.Event == y.Event && x.Payload.Link == y.Payload.Link && x.Payload.Sides == y.Payload.Sides
	return isSimultaneous && hasSameEffect
}

func areSimilarRepairs(a, b *rafttrace.Repair) bool {
	if a.Leader != b.Leader || a.HasDiverged != b.HasDiverged || !slices.Equal(a.Discarded, b.Discarded) {
		return false
	}
	// The sentence on a follower that has diverged leaves out what it has received.
	return a.HasDiverged || (a.IsSnapshot == b.IsSnapshot && a.First == b.First && a.Last == b.Last)
}

// describeEvent words an event. nodes has its node, and those of its similar events.
func describeEvent(e rafttrace.Event, nodes []string) string {
	switch e := e.(type) {
	case *rafttrace.Fault:
		return describeGroupFault(e.Source, nodes)
	case *rafttrace.StepDown:
		return describeStepDown(e) + describeDisruption(e)
	case *rafttrace.Campaign:
		return describeCampaign(e) + describeLostRequests(e)
	case *rafttrace.Vote:
		return describeVote(e, nodes) + describeFate(e, len(nodes))
	case *rafttrace.Gap:
		return phrase.Count(e.NumCampaigns, "earlier campaign is", "earlier campaigns are") + " left out"
	case *rafttrace.Win:
		if e.NoOpIndex == 0 {
			return fmt.Sprintf("%s won term %d", e.Node, e.Term)
		}
		return fmt.Sprintf("%s won term %d, and appended a no-op as #%d", e.Node, e.Term, e.NoOpIndex)
	case *rafttrace.Serve:
		return fmt.Sprintf("%s committed its log up to #%d, and began to serve", e.Node, e.CommitIndex)
	case *rafttrace.Commit:
		return fmt.Sprintf("%s committed #%d of term %d", e.Node, e.Entry.Index, e.Entry.Term)
	case *rafttrace.Repair:
		return describeLogRepair(e, nodes)
	case *rafttrace.CorruptLoss:
		return describeCorruptLoss(e)
	}
	cause := missingRules[e.(*rafttrace.Omission).Rule].cause
	return phrase.And(nodes) + " " + choice().ReplaceAllString(cause, phrase.Form(len(nodes), "$1", "$2"))
}

func describeCorruptLoss(e *rafttrace.CorruptLoss) string {
	lost := "its " + e.Record.RecordType() + " record"
	if index := e.Record.EntryIndex(); index != 0 {
		lost = fmt.Sprintf("entry #%d", index)
	}
	return fmt.Sprintf("%s lost %s, because LSN %d was corrupt, and recovery took it for a torn write", e.Node, lost, e.Record.LSN)
}

func describeGroupFault(v *engine.TraceView, nodes []string) string {
	switch v.Event {
	case view.EventCrash:
		return phrase.And(nodes) + " crashed"
	case view.EventRecover:
		return phrase.And(nodes) + " restarted"
	case view.EventDrop:
		return fmt.Sprintf("the link from %s to %s began to drop messages", v.Payload.Link.From, v.Payload.Link.To)
	case view.EventDelay:
		link := v.Payload.Link
		if link.Delay == 0 {
			return fmt.Sprintf("the delay from %s to %s ended", link.From, link.To)
		}
		return fmt.Sprintf("messages from %s to %s began to take %s longer", link.From, link.To, phrase.Duration(link.Delay))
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

func describeStepDown(e *rafttrace.StepDown) string {
	leader := fmt.Sprintf("%s, the leader of term %d,", e.Node, e.Term)
	switch e.Reason {
	case view.ReasonNewerTerm:
		return fmt.Sprintf("%s learned of term %d from %s, and stepped down", leader, e.PeerTerm, e.Peer)
	case view.ReasonOtherLeader:
		return fmt.Sprintf("%s learned that %s also led term %d, and stepped down", e.Node, e.Peer, e.Term)
	case view.ReasonRemoved:
		return leader + " stepped down, because its replica was removed"
	}
	return leader + " stepped down, because no majority answered it"
}

// describeDisruption returns the end of the sentence on a step-down, or "" if no replica has disrupted the leader.
func describeDisruption(e *rafttrace.StepDown) string {
	switch {
	case e.Disruptor == "":
		return ""
	case e.HasReturned:
		return ": " + e.Disruptor + " had returned with a higher term, and so deposed a working leader"
	}
	return ": the higher term of " + e.Disruptor + " deposed a working leader"
}

// describeLostRequests returns the end of the sentence on a campaign, or "" if it has won, or lost no request.
func describeLostRequests(e *rafttrace.Campaign) string {
	if e.HasWon || e.Unreached == nil {
		return ""
	}
	n := len(e.Unreached)
	return fmt.Sprintf(", but the %s to %s %s lost", phrase.Form(n, "request"), phrase.And(e.Unreached), phrase.Form(n, "was", "were"))
}

func describeCampaign(e *rafttrace.Campaign) string {
	request := fmt.Sprintf("asked for votes in term %d", e.Term)
	switch {
	case !e.HasAsked:
		request = fmt.Sprintf("began a campaign for term %d", e.Term)
	case e.IsPreVote:
		request = "asked whether it could win (PreVote)"
	}
	switch {
	case e.TransferredBy != "":
		return fmt.Sprintf("%s transferred leadership to %s, which %s", e.TransferredBy, e.Node, request)
	case e.IsTimeout():
		return e.Node + " timed out, and " + request
	}
	return e.Node + " " + request
}

func describeVote(e *rafttrace.Vote, voters []string) string {
	refusal := phrase.And(voters) + " refused " + e.Campaign.Node
	switch e.Refusal {
	case "":
		if e.Campaign.IsPreVote {
			return phrase.And(voters) + " would have voted for " + e.Campaign.Node
		}
		return phrase.And(voters) + " voted for " + e.Campaign.Node
	case view.ReasonStaleLog:
		return refusal + ", whose log was older"
	case view.ReasonStaleTerm:
		return refusal + ", whose term was out of date"
	case view.ReasonHasLeader:
		return refusal + ", having a leader"
	}
	if e.VotedFor == e.Node {
		return refusal + ", having voted for " + phrase.Form(len(voters), "itself", "themselves")
	}
	return refusal + ", having voted for " + e.VotedFor
}

// describeFate returns the end of the sentence on n answers like vote, or "" if they have arrived in time.
func describeFate(vote *rafttrace.Vote, n int) string {
	switch vote.Fate {
	case rafttrace.Outdated:
		return fmt.Sprintf(", but %s had learned of the later term %d, and was no longer a candidate", vote.Campaign.Node,
			vote.Campaign.LaterTerm)
	case rafttrace.Lost:
		return ", but the " + phrase.Form(n, "answer was", "answers were") + " lost"
	case rafttrace.InFlight:
		return ", but the " + phrase.Form(n, "answer has", "answers have") + " not arrived yet"
	case rafttrace.Late:
		return ", but the " + phrase.Form(n, "answer") + " arrived too late to count"
	}
	return ""
}

func describeLogRepair(e *rafttrace.Repair, followers []string) string {
	received := indexes(e.First, e.Last)
	if e.IsSnapshot {
		received = fmt.Sprintf("a snapshot up to #%d", e.Last)
	}
	switch {
	// Raft has no step that undoes an applied entry. That the simulation sends a snapshot for it is no part of the lesson.
	case e.HasDiverged && e.Discarded == nil:
		return fmt.Sprintf("%s overwrote entries that %s had already applied", e.Leader, phrase.And(followers))
	case e.HasDiverged:
		return fmt.Sprintf("%s overwrote %s on %s, which had already applied %s", e.Leader, describeEntries(e.Discarded),
			phrase.And(followers), phrase.Form(len(e.Discarded), "it", "entries among them"))
	case e.Discarded == nil:
		return fmt.Sprintf("%s took %s from %s", phrase.And(followers), received, e.Leader)
	}
	return fmt.Sprintf("%s discarded %s, and took %s from %s", phrase.And(followers), describeEntries(e.Discarded),
		received, e.Leader)
}

// describeEntries names consecutive entries, as in "#3 to #5 of terms 2 and 3".
func describeEntries(entries []view.EntryID) string {
	var terms []string
	for _, entry := range entries {
		terms = append(terms, fmt.Sprint(entry.Term))
	}
	terms = slices.Compact(terms)
	return fmt.Sprintf("%s of %s %s", indexes(entries[0].Index, entries[len(entries)-1].Index),
		phrase.Form(len(terms), "term"), phrase.And(terms))
}

// indexes returns "#3", or "#3 to #5".
func indexes(first, last uint64) string {
	if first == last {
		return fmt.Sprintf("#%d", first)
	}
	return fmt.Sprintf("#%d to #%d", first, last)
}
