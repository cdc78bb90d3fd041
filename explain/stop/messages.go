package stop

import (
	"cmp"

	"conclave/engine"
	"conclave/engine/protocol"
	"conclave/engine/view"
	"conclave/explain/recordtext"
)

// nouns has the types of message that the sentence calls by a noun. Any other message goes by its name in the
// diagram, such as PREPARE.
var nouns = map[string]string{
	view.MsgRead:          "read request",
	view.MsgScan:          "scan request",
	view.MsgLock:          "lock request",
	view.MsgGetTimestamp:  "request for a timestamp",
	view.MsgLookup:        "request for a route",
	view.MsgOnePhase:      "request to commit",
	view.MsgWithdraw:      "request to cancel the commit",
	view.MsgDecide:        "request to log the decision",
	view.MsgInquire:       "inquiry",
	view.MsgAskPeer:       "inquiry",
	view.MsgStateRequest:  "request for the state",
	view.MsgProbe:         "deadlock probe",
	view.MsgDeadlockProbe: "deadlock probe",
	view.MsgHeartbeat:     "heartbeat",

	view.MsgValue:         "reply",
	view.MsgPairs:         "reply",
	view.MsgGranted:       "reply",
	view.MsgWaiting:       "notice of a wait",
	view.MsgWrongRange:    "redirection",
	view.MsgTimestamp:     "timestamp",
	view.MsgRoute:         "reply",
	view.MsgValidateReply: "reply",
	view.MsgOnePhaseReply: "reply",
	view.MsgDecideReply:   "reply",
	view.MsgOutcome:       "answer",
	view.MsgStateReply:    "answer",
	view.MsgAck:           "acknowledgement",
	view.MsgPrecommitAck:  "acknowledgement",

	view.MsgVote:             "vote",
	view.MsgPreVoteReply:     "pre-vote",
	view.MsgRequestVoteReply: "vote",
}

// nounOf returns the noun for the message of an event, such as "yes vote", or "" if it goes by its name.
func nounOf(e *engine.TraceView) string {
	noun := nouns[e.MessageType()]
	switch e.MessageType() {
	case view.MsgVote, view.MsgPreVoteReply, view.MsgRequestVoteReply:
		return e.Status() + " " + noun
	}
	return noun
}

// nameOf returns the name of the message of an event, as on its arrow.
func (a *activity) nameOf(e *engine.TraceView) string {
	if protocol.IsRaft(e.MessageType()) {
		return protocol.MessageName(e.MessageType())
	}
	return recordtext.TypeName(e.MessageType(), a.txn.Protocol)
}

// nameInTransit names a message before "from n1 to n3": "the yes vote" or "PREPARE".
func (a *activity) nameInTransit(e *engine.TraceView) string {
	if noun := nounOf(e); noun != "" {
		return "the " + noun
	}
	return a.nameOf(e)
}

// nameReceived names a delivered message with its sender: "n3's yes vote" or "PREPARE from n1".
func (a *activity) nameReceived(e *engine.TraceView) string {
	noun := nounOf(e)
	switch {
	case e.Peer == a.node:
		return "its own " + cmp.Or(noun, a.nameOf(e))
	case noun != "":
		return e.Peer + "'s " + noun
	}
	return a.nameOf(e) + " from " + e.Peer
}

// lastSends returns the node's sends of the type that it has sent last. A message of the transaction's own
// protocol takes precedence over those of Raft, and a heartbeat counts only if nothing else has happened.
func (a *activity) lastSends() (sends []*engine.TraceView) {
	for _, e := range a.events {
		isIncidental := e.MessageType() == view.MsgHeartbeat && a.events[0].MessageType() != view.MsgHeartbeat
		if e.EventKind() != engine.TraceSend || isIncidental {
			continue
		}
		switch {
		case sends == nil || e.MessageType() == sends[0].MessageType():
			sends = append(sends, e)
		case !protocol.IsRaft(e.MessageType()) || protocol.IsRaft(sends[0].MessageType()):
			sends = []*engine.TraceView{e}
		}
	}
	return sends
}

func (a *activity) receiversOf(sends []*engine.TraceView) string {
	var nodes []string
	for _, e := range sends {
		nodes = append(nodes, e.Peer)
	}
	return a.listNodes(nodes)
}

// describeSends describes sends of one type: "has sent PREPARE to n2 and n3", or "its yes vote is on its way
// to n1".
func (a *activity) describeSends(sends []*engine.TraceView) string {
	first := sends[0]
	noun, receivers := nounOf(first), a.receiversOf(sends)
	m := a.txn.MessageByID[first.Message] // nil for a Raft message of no transaction
	isSingleReply := len(sends) == 1 && m != nil && m.Request != nil
	isOnItsWay := isSingleReply && m.Delivered == nil && m.Failure == nil
	switch {
	case first.MessageType() == view.MsgAppendEntries && a.describeRecord() != "":
		return "has sent it to " + receivers
	case first.MessageType() == view.MsgAskPeer:
		return "has asked " + a.describeAskedPeers()
	case first.MessageType() == view.MsgOutcome && !isSingleReply:
		return "has announced the outcome to " + receivers
	case noun == "" && m != nil && m.IsRepeatedRequest():
		return "has sent " + a.nameOf(first) + " to " + receivers + " again"
	case noun == "":
		return "has sent " + a.nameOf(first) + " to " + receivers
	case first.MessageType() == view.MsgVote && first.Peer == a.node:
		return "has sent its " + noun + " to itself as coordinator"
	case isOnItsWay && first.Peer != a.node && a.cause() != "":
		return "its " + noun + " is on its way to " + receivers
	}
	return "has sent its " + noun + " to " + receivers
}

// describeAskedPeers names the participants that an in-doubt participant asks for the outcome.
func (a *activity) describeAskedPeers() string {
	switch {
	case a.txn.Protocol == protocol.Percolator:
		return "the range of the primary lock"
	case a.txn.Protocol.Describe().UsesAnchor:
		return "the anchor range"
	}
	return "the other participants"
}

// describePartialDecision returns the sentence for a stop between two messages of a decision.
func (a *activity) describePartialDecision() string {
	sends := a.lastSends()
	sent := a.node + " has sent " + a.nameOf(sends[0])
	if sends[0].MessageType() == view.MsgAbort { // no other may follow: a participant that has voted no gets none
		return sent + " to " + a.receiversOf(sends)
	}
	return "so far, " + sent + " only to " + a.receiversOf(sends)
}
