package sequence

import (
	"cmp"
	"slices"
	"time"
)

// Split returns the events in the order of the trace, with a Send and an Arrival in place of each Message. A
// SelfMessage is preceded by its Send. An event that begins and ends at the same trace event stays whole.
func Split(events []Event) []Event {
	parts := make([]part, 0, 2*len(events))
	for i := range events {
		e := &events[i]
		if e.hasArrived() && e.EndSeq > e.Seq {
			parts = append(parts, part{e, Send, e.Seq}, part{e, Arrival, e.EndSeq})
		} else {
			seq, _ := e.Position()
			parts = append(parts, part{e, e.Kind, seq})
		}
	}
	slices.SortStableFunc(parts, func(a, b part) int {
		if a.seq == b.seq && a.event.IsLostInCrash != b.event.IsLostInCrash {
			// A crash has no EndSeq, and precedes the losses that it causes.
			return cmp.Compare(a.event.EndSeq, b.event.EndSeq)
		}
		return cmp.Compare(a.seq, b.seq)
	})
	split := make([]Event, len(parts))
	for i, p := range parts {
		if p.kind == Arrival && p.event.Kind == SelfMessage {
			split[i] = p.event.arrivalAlone()
		} else {
			split[i] = *p.event
			split[i].Kind = p.kind
		}
	}
	return split
}

// part is a whole event, or the Send or the Arrival of a message. It is quicker to sort than an Event.
type part struct {
	event *Event
	kind  Kind
	seq   uint64 // at which it happens
}

// Position returns the trace event at which an event from Split happens, and its time.
func (e *Event) Position() (seq uint64, at time.Duration) {
	if e.Kind == Arrival {
		return e.EndSeq, e.EndTime
	}
	return e.Seq, e.Time
}

// BySeq orders events by their Seq.
func BySeq(a, b Event) int { return cmp.Compare(a.Seq, b.Seq) }

// Touches reports whether an event happens on the lifeline of a node.
func (e *Event) Touches(node string) bool {
	switch e.Kind {
	case Message:
		return node == e.From || node == e.To
	case Arrival:
		return node == e.To
	case Partition, Heal:
		return true
	}
	return node == e.From
}

// MustFollow reports whether e, which happens while a message is in flight, would be misread above the send
// of that message. A crash of n1 above n1's COMMIT, for example, would show a dead node sending. The sender's inquiries
// and the rest of its broadcast may be drawn in any order. In an election every order matters.
func (e *Event) MustFollow(send *Event) bool {
	switch {
	case !e.Touches(send.From):
		return e.Kind == Note && e.From == send.To && e.Effect == Failure // the receiver has given up
	case e.Kind.isMark(), e.Subject == SubjectCluster, send.Subject == SubjectCluster:
		return true
	}
	isSameTime := e.Time == send.Time
	isInquiry := e.Effect == Undecided && (isSameTime || send.Effect == Undecided)
	isBroadcast := e.From == send.From && isSameTime && e.HasSameTypeAndStatus(send)
	return !isInquiry && !isBroadcast
}
