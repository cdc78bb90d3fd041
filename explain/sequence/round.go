package sequence

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"conclave/engine/protocol"
	"conclave/engine/view"
)

// Round is a set of events that a shortened diagram keeps or omits as a whole, because a part of it
// would mislead: a commit point below one vote of three. A round is a broadcast, or all replies to a
// broadcast, or the equal marks of several nodes with no fault between them, or a crash and the restart that
// follows it. An inquiry, a poll, a read or a lock request includes its replies, because it would
// otherwise seem unanswered. Peers that ask each other at once have one round.
// Any other event is a round of its own.
type Round struct {
	Events  []Event
	Request *Round // the round that it answers, which is drawn whenever this one is; or nil
}

// roundKey is what the events of a round have in common.
type roundKey struct {
	txn         uint64
	subject     Subject
	typ         string
	hub         string        // the sender of a broadcast, or the coordinator that the participants ask
	numFaults   int           // the crashes and restarts of the hub so far
	askedAt     time.Duration // in place of a hub, for the inquiries of peers
	request     *Round
	isMark      bool
	isToSelf    bool // a node's message to itself is a note, and can be omitted apart
	isDuplicate bool // so can a second arrival
}

// AssignRounds sets the round of each event. The events are in the order of the trace.
func AssignRounds(events []Event) {
	latest := map[roundKey]*Round{}
	numFaults := map[string]int{}
	crashes := map[string]*Round{} // of each node that is down
	for i := range events {
		e := &events[i]
		// The record of a backup coordinator or of the anchor decides, unlike those that follow its
		// announcement.
		isAnnouncement := e.Type == view.MsgOutcome && (!e.IsReply() || e.Effect == Failure)
		if e.IsFault() || isAnnouncement {
			maps.DeleteFunc(latest, func(key roundKey, _ *Round) bool { return key.isMark })
		}
		// The inquiry of a node that has restarted is no part of an earlier round, even if no time has passed.
		if e.Kind == Restart {
			maps.DeleteFunc(latest, func(key roundKey, _ *Round) bool { return key.typ == view.MsgAskPeer })
		}
		// The records before a takeover are the states from which the backup coordinator decides.
		if e.IsTakeover() {
			isOfRecords := func(key roundKey, _ *Round) bool { return key.subject == SubjectRecord }
			maps.DeleteFunc(latest, isOfRecords)
		}
		switch {
		case e.IsMessage() || e.IsPerNode():
			key := roundKeyOf(e, events[:i], numFaults)
			if key.request != nil && key.request.includesReplies() {
				latest[key] = key.request
			} else if r := latest[key]; r == nil || r.endsBefore(e) {
				latest[key] = &Round{Request: key.request}
			}
			e.Round = latest[key]
		case e.Kind == Crash:
			e.Round = new(Round)
			crashes[e.From] = e.Round
			numFaults[e.From]++
		case e.Kind == Restart:
			e.Round = cmp.Or(crashes[e.From], new(Round))
			delete(crashes, e.From)
			numFaults[e.From]++
		default:
			e.Round = new(Round)
		}
		e.Round.Events = append(e.Round.Events, *e)
	}
}

func roundKeyOf(e *Event, earlier []Event, numFaults map[string]int) roundKey {
	key := roundKey{txn: e.Txn, subject: e.Subject, isToSelf: e.From == e.To, isDuplicate: e.Kind == Arrival}
	key.isMark = e.IsMark()
	key.request = requestOf(e, earlier)
	switch {
	case key.request != nil: // all replies to a broadcast belong together, whatever their types
	case e.Type == view.MsgAskPeer:
		key.typ, key.askedAt = e.Type, e.Time
	default:
		key.typ, key.hub = e.Type, e.Hub()
		key.numFaults = numFaults[key.hub]
	}
	return key
}

func (r *Round) includesReplies() bool {
	first := &r.Events[0]
	return first.IsInquiry() || first.Type == view.MsgStateRequest || first.IsReadOrLock()
}

// IsReadOrLock reports whether e is a request to read, scan or lock keys.
func (e *Event) IsReadOrLock() bool {
	return e.Type == view.MsgRead || e.Type == view.MsgScan || e.Type == view.MsgLock
}

// IsReply reports whether e answers a request, other than one of Raft.
func (e *Event) IsReply() bool { return e.IsMessage() && e.Cause != 0 }

// IsPerNode reports whether e is a mark that several nodes may have at once.
func (e *Event) IsPerNode() bool {
	return e.IsRecord() || e.Kind == Blocked || e.IsTakeover()
}

// Hub returns the node that a message shares with the others of its round, or "" if e is no message.
func (e *Event) Hub() string {
	switch {
	case !e.IsMessage():
		return ""
	case e.IsReply(), e.Type == view.MsgInquire, protocol.IsRaftReply(e.Type):
		return e.To
	}
	return e.From
}

// endsBefore reports whether e is a later attempt of one of the round's events. A round never ends in the
// middle of a broadcast.
func (r *Round) endsBefore(e *Event) bool {
	// A request after a reply belongs to the next operation, even if no time has passed.
	if e.IsReadOrLock() && r.Events[len(r.Events)-1].IsReply() {
		return true
	}
	isEarlierAttempt := func(o Event) bool {
		answersOtherRange := e.IsReply() && o.Cause != e.Cause
		return o.From == e.From && o.To == e.To && o.Time < e.Time && !answersOtherRange
	}
	isSameBroadcast := func(o Event) bool { return o.From == e.From && o.Time == e.Time && o.Type == e.Type }
	return slices.ContainsFunc(r.Events, isEarlierAttempt) && !slices.ContainsFunc(r.Events, isSameBroadcast)
}

// requestOf returns the round of the message that e answers, or nil. A Raft reply answers the latest
// Raft request that has arrived from its receiver.
func requestOf(e *Event, earlier []Event) *Round {
	isRaftReply := protocol.IsRaftReply(e.Type)
	if !e.IsMessage() || (e.Cause == 0 && !isRaftReply) {
		return nil
	}
	for i := range slices.Backward(earlier) {
		o := &earlier[i]
		if o.From != e.To || o.To != e.From {
			continue
		}
		isRaftRequest := protocol.IsRaft(o.Type) && !protocol.IsRaftReply(o.Type)
		hasArrived := o.Txn == e.Txn && o.EndSeq < e.Seq
		if isRaftReply && isRaftRequest && hasArrived {
			return o.Round
		}
		if !isRaftReply && o.Origin == e.Cause {
			return o.Round
		}
	}
	return nil
}
