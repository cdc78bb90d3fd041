package screen

import (
	"cmp"
	"slices"

	"conclave/explain/sequence"
)

// This file puts the events of the sequence diagram in rows, so that each lifeline has its events
// in the order of the trace. The Seq and Time of a message are those of its send, and EndSeq and
// EndTime those of its arrival.

// arrowLayout says whether the messages from one node, or to one node, may share a row as a fan.
type arrowLayout int

const (
	separateRows arrowLayout = iota
	sharedRows
)

// orderEvents returns the events from top to bottom. A message is one arrow, at its send or else at
// its arrival, if no event is in the way (see join). Otherwise it has a row for its Send and a row
// for its Arrival. The margin shows the time of an arrow's arrival, so the arrow is not above an
// earlier event. Only if rows are short, and fans are drawn, it may be: it then has the time of its
// send, where a broadcast also stays together.
//
//	split:  ├╌╌ YES ╌╌╌│    joined at the send:  ├── YES ──▸│    but not at the arrival, where it
//	        ✗ crash    │                         ✗ crash    │    would be sent after the crash
//	        ┊╌╌ YES ╌╌▸│
func orderEvents(events []event, arrows arrowLayout) []event {
	split := sequence.Split(events)
	messages := splitMessagesIn(split)

	// Three passes try to join the two ends of each message into one arrow, and the first success
	// decides its place. Instant messages and broadcasts prefer their send.
	for _, m := range messages {
		isInstant := m.send().Time == m.send().EndTime
		isBroadcast := m.send().Hub() == m.send().From
		if isInstant || (arrows == sharedRows && isBroadcast && m.mayArriveEarly()) {
			m.joinAtSend(arrows)
		}
	}
	// The others prefer their arrival. A later send goes first, because it may be in the way of an
	// earlier one.
	lastSentFirst := slices.Clone(messages)
	slices.SortFunc(lastSentFirst, func(a, b splitMessage) int {
		return cmp.Compare(b.send().Seq, a.send().Seq)
	})
	for _, m := range lastSentFirst {
		m.joinAtArrival()
	}
	// For the rest, one arrow at the send is still better than two rows.
	for _, m := range messages {
		if m.mayArriveEarly() && (arrows == sharedRows || !m.hasEarlierEvent()) {
			m.joinAtSend(arrows)
		}
	}
	for _, m := range lastSentFirst {
		send := m.send()
		isStillSplit := send.Kind == sequence.Send
		if isStillSplit {
			// The message does not end in this row.
			send.EndSeq = 0
		}
		// The margin shows an event's EndTime, which must not go back in the next row.
		if isStillSplit || m.hasEarlierEvent() {
			send.EndTime = send.Time
		}
	}
	return slices.DeleteFunc(split, func(e event) bool { return e.Kind == joinedEnd })
}

// splitMessagesIn returns the messages of which split has both ends, in the order of their
// arrivals.
func splitMessagesIn(split []event) (messages []splitMessage) {
	for i := range split {
		e := &split[i]
		// A duplicate that the network has made has only an arrival.
		hasSend := e.Seq != e.EndSeq
		if e.Kind == sequence.Arrival && hasSend {
			send := i - 1
			for split[send].Kind != sequence.Send || split[send].Seq != e.Seq {
				send--
			}
			messages = append(messages, split[send:i+1])
		}
	}
	return messages
}

// splitMessage is a Send, the events that happen while the message is in flight, and its Arrival.
// It is a part of the slice of all events, so a change of its ends changes that slice.
type splitMessage []event

func (m splitMessage) send() *event    { return &m[0] }
func (m splitMessage) arrival() *event { return &m[len(m)-1] }

// joinedEnd is the kind of the end of a message whose other end has become the whole Message.
// orderEvents deletes such ends. No other Kind is 0.
const joinedEnd sequence.Kind = 0

// mayArriveEarly reports whether a message that takes time may be drawn as arriving at its send.
// Raft's messages of no transaction may not, since their arrival decides an election, nor may one
// that ends at its receiver's crash.
func (m splitMessage) mayArriveEarly() bool {
	return !m.send().HasNoTxn() && !m.send().IsLostInCrash
}

// hasEarlierEvent reports whether a row between the send and the arrival has a time before the
// arrival. The row of a message in flight has no time.
func (m splitMessage) hasEarlierEvent() bool {
	return slices.ContainsFunc(m[1:], func(e event) bool {
		at := max(e.Time, e.EndTime)
		if e.Kind == sequence.Send {
			at = e.Time
		}
		hasTime := e.Kind != joinedEnd && e.Kind != sequence.InFlight
		return hasTime && at < m.send().EndTime
	})
}

// joinAtSend moves the arrival up to the send, unless it would pass an event of the receiver. An
// inquiry may pass the outcome that crosses it, which would otherwise be above its question. If
// rows are short, any message may pass a partition, which affects only later messages.
func (m splitMessage) joinAtSend(arrows arrowLayout) {
	m.join(m.send(), m.arrival(), func(e, send *event) bool {
		crossesInquiry := send.IsInquiry() && bringsOutcome(e) && e.From == send.To
		isPassable := crossesInquiry || (arrows == sharedRows && e.IsNetworkChange())
		return e.Touches(send.To) && !isPassable
	})
}

// joinAtArrival moves the send down to the arrival, unless it would pass an event such as the
// sender's crash.
func (m splitMessage) joinAtArrival() { m.join(m.arrival(), m.send(), (*event).MustFollow) }

// join makes one end the whole Message, unless the ends are joined already or an event is in the
// way.
func (m splitMessage) join(end, otherEnd *event, isInTheWay func(e, send *event) bool) {
	if isJoined := m.send().Kind != sequence.Send; isJoined {
		return
	}
	for i := 1; i < len(m)-1; i++ {
		if m[i].Kind != joinedEnd && isInTheWay(&m[i], m.send()) {
			return
		}
	}
	end.Kind = sequence.Message
	otherEnd.Kind = joinedEnd
}

// arrangeRows returns the rows of the events. Log records of different nodes share a row.
func (p *painter) arrangeRows(events []event, arrows arrowLayout) (rows [][]event) {
	ordered := orderEvents(events, arrows)
	for i := range ordered {
		e := &ordered[i]
		last := len(rows) - 1
		shared := p.rowToShare(rows, e, arrows)
		if e.IsMessage() && arrows == sharedRows {
			shared = p.fanToJoin(rows, e)
		}
		switch {
		case shared >= 0:
			rows[shared] = append(rows[shared], *e)
		case last >= 0 && isCommitPointOf(e, rows[last]):
			// The record and the commit point get one label: "COMMIT: commit point".
			e.Labels = []string{rows[last][0].ShortestLabel() + ": " + e.Labels[0], e.Labels[0]}
			e.Steps |= rows[last][0].Steps
			rows[last][0] = *e
		default:
			rows = append(rows, slices.Clip(ordered[i:i+1]))
		}
	}
	return rows
}

// isCommitPointOf reports whether e is the commit point, and row holds only a synced record of the
// same node.
func isCommitPointOf(e *event, row []event) bool {
	isLoneSync := len(row) == 1 && row[0].Kind == sequence.Synced
	return e.Kind == sequence.CommitPoint && isLoneSync && row[0].From == e.From
}

// rowToShare returns the row of equal notes that e can join, or -1. It searches upwards, and may
// pass the messages of other nodes. Notes of different times share a row only if arrows do.
func (p *painter) rowToShare(rows [][]event, e *event, arrows arrowLayout) int {
	// Only a note that several nodes may have at once shares a row, and only if its node has a
	// lifeline.
	if !e.IsPerNode() || p.lacksCard(e.From) {
		return -1
	}
	touchesNode := func(o event) bool { return o.Touches(e.From) }
	for i, row := range slices.Backward(rows) {
		first := &row[0]
		isOnLifeline := slices.ContainsFunc(row, touchesNode)
		isTogether := first.Time == e.Time || (arrows == sharedRows && first.Round == e.Round)
		// A message in flight has no Txn.
		isOfOtherTxn := first.Txn != e.Txn && first.Kind != sequence.InFlight
		switch {
		case isOnLifeline || isOfOtherTxn:
			// Passing the row would misorder the events of a node, or of two transactions.
			return -1
		case first.IsMark() && p.lacksCard(first.From):
			// A note without a lifeline fills its row, and may be passed.
		case first.Kind == e.Kind && isTogether && first.HasSameTypeAndStatus(e):
			return i
		case first.IsMark():
			// A different note is not passed.
			return -1
		}
	}
	return -1
}

// fanToJoin returns the row of messages that e can join, or -1. That is the last row, except that
// an inquiry may pass the answers to other nodes. A round of inquiries then takes two rows.
func (p *painter) fanToJoin(rows [][]event, e *event) int {
	isInTheWay := func(o event) bool {
		isAnswer := o.Round == e.Round && o.IsReply() && o.Kind == sequence.Message
		return !isAnswer || o.Touches(e.From)
	}
	for i, row := range slices.Backward(rows) {
		if p.canFan(row, e) {
			return i
		}
		if !e.IsInquiry() || slices.ContainsFunc(row, isInTheWay) {
			break
		}
	}
	return -1
}

// canFan reports whether a message can join a row of messages that fan out from its sender, or in
// to its receiver. The messages on one side of that node share a line, and so must be equal.
func (p *painter) canFan(row []event, e *event) bool {
	for i := range row {
		o := &row[i]
		if !p.isWholeArrow(o) || !p.isWholeArrow(e) {
			return false
		}
		isSimultaneous := o.Txn == e.Txn && o.EndTime == e.EndTime
		isTogether := o.Type == e.Type && (o.Round == e.Round || isSimultaneous)
		sharesOneEnd := (o.From == e.From) != (o.To == e.To)
		isOnSameSide := p.pointsRight(o) == p.pointsRight(e)
		if !isTogether || !sharesOneEnd || (isOnSameSide && !canShareLine(o, e)) {
			return false
		}
		// A label that names its nodes may need the whole row.
		if !isOnSameSide && (p.hasEndWithoutCard(*o) || p.hasEndWithoutCard(*e)) {
			return false
		}
	}
	return true
}

// isWholeArrow reports whether e is a message from its send to its end, and touches a lifeline.
func (p *painter) isWholeArrow(e *event) bool {
	isWhole := e.Kind == sequence.Message || e.Kind == sequence.Lost || e.Kind == sequence.Refused
	hasLifeline := !p.lacksCard(e.From) || !p.lacksCard(e.To)
	return isWhole && hasLifeline && e.From != e.To
}

func (p *painter) hasEndWithoutCard(e event) bool {
	return p.lacksCard(e.From) || p.lacksCard(e.To)
}

func (p *painter) pointsRight(e *event) bool { return p.s.Names.Compare(e.From, e.To) < 0 }

// canShareLine reports whether one line and one label describe two messages. The label of a refusal
// names the node that is down, so only lost messages may fail at different receivers.
func canShareLine(a, b *event) bool {
	hasSameContent := a.HasSameTypeAndStatus(b) && a.Entry == b.Entry
	if a.Kind == sequence.Lost || b.Kind == sequence.Lost {
		return hasSameContent && a.Kind == b.Kind
	}
	hasSameFate := a.HasFailed() == b.HasFailed()
	return hasSameContent && hasSameFate && (!a.HasFailed() || a.To == b.To)
}
