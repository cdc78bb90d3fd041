package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/internal/protocol"
	"conclave/internal/sorting"
	"conclave/internal/txntrace"
	"conclave/repl/diagram"
)

// A shortened sequence diagram keeps, merges or omits a round as a whole, because a part of a round tells
// another story: a commit point below one vote of three. A round is a broadcast, or all replies to a
// broadcast, or the equal records of several nodes, or a crash and the restart that follows it. A backup
// coordinator's poll and its replies are one round, because the decision follows from the replies. Any other
// event is a round of its own.

// round is a set of events that are drawn together or not at all.
type round struct {
	events  []event
	request *round // the round that it answers, which is drawn whenever this one is; or nil
}

// roundKey is what the events of a round have in common.
type roundKey struct {
	txn      uint64
	subject  diagram.Subject
	typ      string
	hub      string // the sender of a broadcast, or the coordinator that the participants ask
	restarts int    // of the hub so far
	request  *round
	isToSelf bool // a node's message to itself is a note, and can be omitted apart
}

// assignRounds sets the round of each event. The events are in the order of the trace.
func assignRounds(events []event) {
	latest := map[roundKey]*round{}
	restarts := map[string]int{}
	crashes := map[string]*round{} // of each node that is down
	for i := range events {
		e := &events[i]
		if e.Kind == diagram.Recovery {
			restarts[e.from]++
		}
		if hasPeers := e.isMessage() || e.canShareRow(); !hasPeers {
			e.round = new(round)
			switch e.Kind {
			case diagram.Crash:
				crashes[e.from] = e.round
			case diagram.Recovery:
				e.round = cmp.Or(crashes[e.from], e.round)
				delete(crashes, e.from)
			}
			e.round.events = append(e.round.events, *e)
			continue
		}
		key := roundKey{txn: e.txn, subject: e.Subject, isToSelf: e.from == e.to}
		key.request = requestOf(e, events[:i])
		if key.request == nil {
			key.typ = e.Type
			key.hub = e.hub()
			key.restarts = restarts[key.hub]
		}
		if key.request != nil && key.request.events[0].Type == view.MsgStateRequest {
			latest[key] = key.request
		} else if r := latest[key]; r == nil || slices.ContainsFunc(r.events, e.repeats) {
			latest[key] = &round{request: key.request}
		}
		e.round = latest[key]
		e.round.events = append(e.round.events, *e)
	}
}

// isMessage reports whether e is a message that is no longer in flight.
func (e *event) isMessage() bool { return e.to != "" && e.inFlight == nil }

// hub returns the node that a message shares with the others of its round, or "" if e is no message.
func (e *event) hub() string {
	switch {
	case !e.isMessage():
		return ""
	case e.Cause != 0, e.Type == view.MsgInquire, protocol.IsRaftReply(e.Type):
		return e.to
	}
	return e.from
}

// repeats reports whether e is a later attempt of an earlier event of its kind.
func (e *event) repeats(earlier event) bool {
	return e.from == earlier.from && e.to == earlier.to && e.time > earlier.time
}

// requestOf returns the round of the message that e answers, or nil. A Raft reply answers the latest
// Raft request that has arrived from its receiver.
func requestOf(e *event, earlier []event) *round {
	isRaftReply := protocol.IsRaftReply(e.Type)
	if !e.isMessage() || (e.Cause == 0 && !isRaftReply) {
		return nil
	}
	for i := range slices.Backward(earlier) {
		o := &earlier[i]
		if o.from != e.to || o.to != e.from {
			continue
		}
		isRaftRequest := protocol.IsRaft(o.Type) && !protocol.IsRaftReply(o.Type)
		hasArrived := o.txn == e.txn && o.endSeq < e.seq
		if isRaftReply && isRaftRequest && hasArrived {
			return o.round
		}
		if !isRaftReply && o.originSeq == e.Cause {
			return o.round
		}
	}
	return nil
}

// eventsAt returns the events that a density keeps, with the rest of their rounds and their requests.
func (s *sequence) eventsAt(d density) []event {
	isKept := map[*round]bool{}
	for _, e := range s.events {
		if !d.omits(e) {
			isKept[e.round] = true
			isKept[e.round.request] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(s.events), func(e event) bool { return !isKept[e.round] })
}

// roundRank orders the rounds by importance. shorten omits the lowest first.
type roundRank int

const (
	rankIdle            roundRank = iota // an inquiry or a reply that no step describes
	rankNote                             // a remark, or a node's message to itself
	rankRepeat                           // a message like one of an earlier round of the same steps
	rankMinor                            // a message that has achieved nothing
	rankLocal                            // a log record, or its replication
	rankOther                            // any other event that no step describes
	rankRecovery                         // a restart without its crash, or a new leader that a step describes
	rankReplay                           // what a node has read from its log in recovery
	rankMessage                          // any other event that a step describes
	rankCommitPoint                      // also an outcome without the coordinator, and the causes of a half commit
	rankFault                            // a crash, a partition or its end, or another fault that the account lists
	rankRecoveryInquiry                  // omitted only if the steps leave no row for it
	rankInFlight                         // never omitted
)

// rankOf returns the rank of events[i].
func (p *painter) rankOf(events []event, i int) roundRank {
	e := &events[i]
	blocksInStep := func(o event) bool { return o.Kind == diagram.Blocked && o.steps&e.steps != 0 }
	isRepeatOf := func(o event) bool {
		isEqual := o.Kind == e.Kind && o.IsLike(&e.Item)
		return isEqual && o.steps == e.steps && o.round != e.round
	}
	switch {
	case e.inFlight != nil && p.showsSteps():
		return rankOther
	case e.inFlight != nil:
		return rankInFlight
	case e.isRecoveryInquiry():
		return rankRecoveryInquiry
	case e.Kind == diagram.Crash, e.isNetworkChange(), e.isCause && !e.IsInquiry():
		return rankFault
	case e.Kind == diagram.Point, p.explainsSplit(e), isOutcomeWithoutCoordinator(events, i):
		return rankCommitPoint
	case e.Kind == diagram.Recovery, e.Subject == diagram.SubjectNewLeader && e.steps != 0:
		return rankRecovery
	case e.Subject == diagram.SubjectReplay:
		return rankReplay
	case e.isIdle():
		return rankIdle
	case e.isNote():
		return rankNote
	case e.isLocal():
		return rankLocal
	case e.isMessage() && slices.ContainsFunc(events[:i], isRepeatOf):
		return rankRepeat
	case e.Kind == diagram.Refused, e.isInconclusive() && e.Cause != 0:
		return rankMinor
	case e.isInconclusive() && slices.ContainsFunc(events, blocksInStep): // the Blocked row implies it
		return rankMinor
	case e.steps == 0:
		return rankOther
	}
	return rankMessage
}

// isOutcomeWithoutCoordinator reports whether events[i] is a record in the account with the outcome that its node
// has found as the backup coordinator, or by asking its peers after a restart.
func isOutcomeWithoutCoordinator(events []event, i int) bool {
	e := &events[i]
	isOutcome := e.Type == view.RecordCommitted || e.Type == view.RecordAborted
	if !e.isRecord() || !isOutcome || e.steps == 0 {
		return false
	}
	hasRestarted := false
	for _, o := range events[:i] {
		switch {
		case o.from != e.from:
		case o.Kind == diagram.Recovery:
			hasRestarted = true
		case o.Type == view.PointTerminationStarted, hasRestarted && o.Type == view.MsgAskPeer:
			return true
		}
	}
	return false
}

// explainsSplit reports whether e is a PRECOMMIT or an ABORTED record in the account of a half commit.
func (p *painter) explainsSplit(e *event) bool {
	isDecisive := e.Type == view.MsgPrecommit || e.Type == view.RecordAborted
	return isDecisive && e.steps != 0 && p.account().State == txntrace.Split
}

// rankRounds returns the rounds of the events, the least important and then the latest first. A round has the
// highest rank among its events and its replies, so it follows its replies.
func (p *painter) rankRounds(events []event) (rounds []*round, ranks map[*round]roundRank) {
	ranks = map[*round]roundRank{}
	for i := range events {
		r := events[i].round
		if _, isListed := ranks[r]; !isListed {
			rounds = append(rounds, r)
		}
		ranks[r] = max(ranks[r], p.rankOf(events, i))
		ranks[r.request] = max(ranks[r.request], ranks[r])
	}
	slices.Reverse(rounds)
	sorting.SortStableFunc(rounds, func(a, b *round) int { return cmp.Compare(ranks[a], ranks[b]) })
	return rounds, ranks
}

// shorten omits and merges rounds, up to the rank highest, until the events fit in h rows. It keeps a row for
// each step of the account.
func (p *painter) shorten(events []event, h int, highest roundRank) (rows [][]event, kept []event) {
	stages := []struct {
		upTo   roundRank
		change func([]event, *round) (_ []event, isChanged bool)
	}{
		{rankOther, omitRound},
		{rankMessage, p.mergeRound},
		{rankMessage, omitRound},
		{highest, p.mergeRound},
		{highest, omitRound},
	}
	events = slices.Clone(events)
	rounds, ranks := p.rankRounds(events)
	rows = p.arrangeRows(events, densest)
	for _, stage := range stages {
		numArranged := len(events)
		for _, r := range rounds {
			if len(rows) <= h || ranks[r] > stage.upTo {
				break
			}
			shorter, isChanged := stage.change(events, r)
			if !isChanged {
				continue
			}
			events = shorter
			// Arranging is the costly part, so it waits until half of the excess may be gone.
			if numRemoved := numArranged - len(events); numRemoved == 0 || 2*numRemoved >= len(rows)-h {
				rows = p.arrangeRows(events, densest)
				numArranged = len(events)
			}
		}
		if numArranged != len(events) {
			rows = p.arrangeRows(events, densest)
		}
	}
	return rows, events
}

// refill adds omitted rounds to the events that a density keeps, the most important first, until h rows are
// full. A request comes back only with its replies.
func (p *painter) refill(s *sequence, kept []event, d density, h int) []event {
	isKept := map[*round]bool{}
	for _, e := range kept {
		isKept[e.round] = true
	}
	rounds, _ := p.rankRounds(s.events)
	rounds = slices.DeleteFunc(rounds, func(r *round) bool { return isKept[r] || r.request != nil })
	const maxAttempts = 8 // arranging is costly
	for _, r := range slices.Backward(rounds[max(len(rounds)-maxAttempts, 0):]) {
		more := slices.DeleteFunc(slices.Clone(s.events), func(e event) bool {
			return !isKept[e.round] && e.round != r && e.round.request != r
		})
		numRows := len(p.arrangeRows(more, d))
		if numRows == h {
			return more
		}
		if numRows < h {
			kept = more
			for _, e := range kept {
				isKept[e.round] = true
			}
		}
	}
	return kept
}

func (r *round) has(e event) bool { return e.round == r }

// omitRound removes a round, unless its replies are drawn or some step has no other event. It reuses
// the array of events.
func omitRound(events []event, r *round) (rest []event, isOmitted bool) {
	var ownSteps, otherSteps stepSet
	isDrawn := false
	for i := range events {
		e := &events[i]
		switch {
		case e.round == r:
			isDrawn = true
			ownSteps |= e.steps
		case e.round.request == r:
			return nil, false
		default:
			otherSteps |= e.steps
		}
	}
	if !isDrawn || ownSteps&^otherSteps != 0 {
		return nil, false
	}
	return slices.DeleteFunc(events, r.has), true
}

// mergeRound replaces the events of a round with one note, if that saves a row.
func (p *painter) mergeRound(events []event, r *round) (merged []event, isShorter bool) {
	isSingleNote := len(r.events) == 1 && !r.events[0].isMessage()
	if isSingleNote || r.events[0].isFault() || !slices.ContainsFunc(events, r.has) {
		return nil, false
	}
	merged = slices.DeleteFunc(slices.Clone(events), r.has)
	if isWhole := len(events)-len(merged) == len(r.events); !isWhole {
		return nil, false
	}
	merged = append(merged, r.summary())
	sorting.SortStableFunc(merged, bySeq)
	return merged, len(p.arrangeRows(merged, densest)) < len(p.arrangeRows(events, densest))
}

// summary returns a note for a round, such as "YES from n2, n3; NO from n4". It is at the round's first
// event, or at the last arrival of a reply.
func (r *round) summary() event {
	first := &r.events[0]
	note := event{
		Item: diagram.Item{Kind: diagram.Word, Tone: first.Tone}, from: cmp.Or(first.hub(), first.from), txn: first.txn,
		seq: first.seq, time: first.time, steps: stepsIn(r.events), round: r, isSummary: true,
	}
	var groups [][]event // of equal messages with the same fate
	for _, e := range r.events {
		if r.request != nil && e.endSeq > note.seq {
			note.seq, note.time = e.endSeq, e.endTime
		}
		i := slices.IndexFunc(groups, func(g []event) bool { return e.hasFateOf(&g[0]) && e.IsLike(&g[0].Item) })
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], e)
	}
	var named, counted []string
	for _, group := range groups {
		labels := fanLabels(group, note.from)
		if len(group) == 1 {
			labels[1] = labels[0]
		}
		suffix := group[0].suffix()
		if group[0].IsInquiry() && group[0].Kind == diagram.Refused { // it follows no question mark here
			suffix = "," + suffix
		}
		named = append(named, labels[0]+suffix)
		counted = append(counted, labels[1]+suffix)
	}
	note.Labels = []string{strings.Join(named, "; "), strings.Join(counted, "; ")}
	return note
}

// hasFateOf reports whether two messages have both arrived, or have failed in the same way.
func (e *event) hasFateOf(o *event) bool {
	return e.Kind == o.Kind && e.isLostInCrash == o.isLostInCrash
}

// fanLabels returns the labels of equal messages from or to one node: "YES from n2, n3", "YES ×2" and "YES".
// Equal notes of several nodes get "blocked on n2, n3".
func fanLabels(messages []event, hub string) []string {
	word := " from "
	if !messages[0].isMessage() {
		word = " on "
	} else if messages[0].from == hub {
		word = " to "
	}
	var nodes []string
	for _, e := range messages {
		nodes = append(nodes, cmp.Or(e.otherEnd(hub), hub))
	}
	name := shortest(messages[0].Labels)
	return []string{name + word + strings.Join(nodes, ", "), fmt.Sprint(name, " ×", len(nodes)), name}
}

// otherEnd returns the end of a message that is not the given node.
func (e *event) otherEnd(node string) string {
	if e.from == node {
		return e.to
	}
	return e.from
}
