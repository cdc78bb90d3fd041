package diagram

import (
	"cmp"
	"slices"
	"time"

	"conclave/explain/sequence"
)

// slot is a mark or one end of a message, which the arranger has to place in a row.
type slot struct {
	sequence.Event
	shape shape
	seq   uint64 // of its trace event
	time  time.Duration
	at    string // its column
	with  string // another column that it occupies, or ""

	changesLife bool
	life        Life // the new state of column at

	send      *slot // of an arrival
	arrival   *slot // the first arrival of a send
	row       int   // of a send that has been placed
	isSplit   bool  // the send needs another row for its arrival
	isPending bool  // the arranger has queued it, and not placed it
}

// shape is how a slot is laid out.
type shape uint8

const (
	shapeMark    shape = iota + 1 // a mark on one column
	shapeSend                     // a message is sent; its arrival is a separate slot
	shapeArrival                  // a message arrives
	shapeArrow                    // an instantaneous arrow between the columns at and with
	shapeHidden                   // keeps its place on a lifeline, and is not drawn
)

// slotsOf returns the slots of a chart, in the order of the trace.
func slotsOf(chart *sequence.Chart) (slots []*slot) {
	sends := map[uint64]*slot{} // by Origin
	for _, e := range sequence.Split(chart.Events) {
		s := &slot{Event: e, shape: shapeMark, at: cmp.Or(e.From, Client)}
		s.seq, s.time = e.Position()
		switch {
		case e.IsWithClient():
			s.shape = shapeArrow
			s.with = e.To
		case e.Kind == sequence.Arrival:
			s.shape = shapeArrival
			s.at = e.To
			s.send = sends[e.Origin]
			s.send.arrival = cmp.Or(s.send.arrival, s)
		case e.Kind == sequence.Send && e.From == e.To && !e.IsLostInCrash:
			s.shape = shapeHidden // a node's message to itself is drawn where it arrives
		case e.Kind == sequence.Refused:
			s.shape = shapeSend
			s.with = e.To
		case kinds[e.Kind].isArrow():
			s.shape = shapeSend
			sends[e.Origin] = s
		case e.Kind == sequence.Crash:
			s.changesLife, s.life = true, Down
		case e.Kind == sequence.Restart:
			s.changesLife, s.life = true, Up
		}
		slots = append(slots, s)
	}
	for i := len(slots) - 1; i >= 0; i-- {
		if slots[i].Kind == sequence.Send && slots[i].IsLostInCrash {
			slots = placeLoss(slots, i)
		}
	}
	for _, d := range chart.Doubts {
		slots = setLife(slots, d.Node, d.From, InDoubt)
		if d.To != 0 {
			slots = setLife(slots, d.Node, d.To, Up)
		}
	}
	return slots
}

// placeLoss moves the send slots[i] of a message that is lost in a crash below that crash. If the send cannot
// move down that far, it stays in flight, and the loss is a mark of its own.
func placeLoss(slots []*slot, i int) []*slot {
	send, loss := slots[i], slots[i].arrival
	end := i + slices.Index(slots[i:], loss)
	isInTheWay := func(s *slot) bool {
		isOnSender := s.at == send.From || s.with == send.From
		return isOnSender || kinds[s.Kind] == Across || s.Kind == sequence.CommitPoint
	}
	if send.time == loss.time && !slices.ContainsFunc(slots[i+1:end], isInTheWay) {
		send.Kind = sequence.Lost
		send.with = send.To
		slots[end] = send
		return slices.Delete(slots, i, i+1)
	}
	name := send.ShortestLabel()
	send.Kind = sequence.InFlight
	loss.shape = shapeMark
	loss.Event = sequence.Event{
		Kind: sequence.RecordLost, Effect: sequence.Failure, From: send.To, Origin: send.Origin, EndSeq: send.EndSeq,
		Labels: []string{name + " from " + send.From + " is lost", name + " lost"},
	}
	return slots
}

// setLife changes the state of a node's lifeline at a trace event. If that has no slot, it adds a hidden one.
func setLife(slots []*slot, node string, seq uint64, life Life) []*slot {
	at := slices.IndexFunc(slots, func(s *slot) bool { return s.at == node && s.seq == seq })
	if at < 0 {
		at = len(slots)
		for at > 1 && slots[at-1].seq > seq {
			at--
		}
		slots = slices.Insert(slots, at, &slot{seq: seq, time: slots[at-1].time, at: node, shape: shapeHidden})
	}
	if s := slots[at]; !s.changesLife { // a crash has its state already
		s.changesLife, s.life = true, life
	}
	return slots
}
