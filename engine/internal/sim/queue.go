package sim

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
)

// EventKind is the type of an Event.
type EventKind uint8

// The event kinds.
const (
	Deliver        EventKind = iota + 1 // Msg arrives at To
	Refuse                              // Msg, sent by To, returns because From did not accept it
	SyncEnd                             // a sync of To's disk completes
	CheckpointStep                      // To runs the next step of a checkpoint
	Timeout                             // a timer of To fires
)

// Event is a scheduled event or a timer.
type Event struct {
	At          base.Time
	Seq         uint64
	Kind        EventKind
	Background  bool
	TimerKind   uint8 // Timeout: which of the owner's timers it is
	From, To    base.NodeID
	Incarnation base.Incarnation // of To, when the event was scheduled
	// Deliver: the message number (12 for m12); Timeout: the timer's handle
	ID uint64
	// Timeout: the timer's argument; CheckpointStep: the step number; Deliver: see Sim.Stamper
	Arg   uint64
	Msg   msg.Message // Deliver, Refuse
	Owner any         // Timeout: the timer's owner; Deliver: the recipient, if known
}

// Markers stored in Event.Owner: duplicated for a message that is delivered twice, rejected for one
// that a running node has sent back.
type (
	duplicated struct{}
	rejected   struct{}
)

// IsDuplicated reports whether the message is delivered twice.
func (e *Event) IsDuplicated() bool { return e.Owner == duplicated{} }

// IsRejected reports whether the message was sent back by a node that is up.
func (e *Event) IsRejected() bool { return e.Owner == rejected{} }

func (e *Event) before(o *Event) bool {
	return e.At < o.At || e.At == o.At && e.Seq < o.Seq
}

// sortEvents sorts list by (time, sequence number) and returns it.
func sortEvents(list []*Event) []*Event {
	slices.SortFunc(list, func(a, b *Event) int {
		if a.before(b) {
			return -1
		}
		return 1
	})
	return list
}

func copyEvents(list []*Event) []Event {
	all := make([]Event, len(list))
	for i, e := range list {
		all[i] = *e
	}
	return all
}

// ring is a fixed-size FIFO queue for the events of the current instant. The slot before head is
// never written, because it holds the event that is being handled.
//
// The ring is rarely full; further events go to the heap.
type ring struct {
	events     [ringSize]Event
	head, tail uint
	// released is the head at the latest call of releaseHandled.
	released uint
}

const ringSize = 1 << 6

func (r *ring) empty() bool   { return r.head == r.tail }
func (r *ring) full() bool    { return r.tail-r.head == ringSize-1 }
func (r *ring) front() *Event { return &r.events[r.head%ringSize] }

// push adds a slot for the caller to fill in. The ring must not be full.
func (r *ring) push() *Event {
	r.tail++
	return &r.events[(r.tail-1)%ringSize]
}

// drop removes the front event.
func (r *ring) drop() {
	r.front().Msg = nil // let the message be garbage collected
	r.head++
}

// releaseHandled lets the messages of the handled events be garbage collected. Otherwise the ring
// would keep the results of its last few dozen scans. It must be empty.
func (r *ring) releaseHandled() {
	for i := range min(r.head-r.released, ringSize) {
		r.events[(r.released+i)%ringSize].Msg = nil
	}
	r.released = r.head
}

// at returns the i-th event from the front. i must be less than len.
func (r *ring) at(i int) *Event { return &r.events[(r.head+uint(i))%ringSize] }

func (r *ring) len() int { return int(r.tail - r.head) }

// remove removes and returns the i-th event from the front.
func (r *ring) remove(i int) Event {
	e := *r.at(i)
	for ; i > 0; i-- {
		*r.at(i) = *r.at(i - 1)
	}
	r.drop()
	return e
}

// heap is a binary min-heap of events ordered by (time, sequence number).
type heap struct{ events []Event }

func (h *heap) push(e Event) {
	h.events = append(h.events, e)
	h.up(len(h.events) - 1)
}

func (h *heap) up(i int) {
	for i > 0 {
		parent := (i - 1) / 2
		if !h.events[i].before(&h.events[parent]) {
			return
		}
		h.events[i], h.events[parent] = h.events[parent], h.events[i]
		i = parent
	}
}

// down moves the event at index i below all earlier ones. An event is large, so it is copied once
// rather than swapped at each level.
func (h *heap) down(i int) {
	if 2*i+1 >= len(h.events) {
		return
	}
	e := h.events[i]
	for child := 2*i + 1; child < len(h.events); child = 2*i + 1 {
		if child+1 < len(h.events) && h.events[child+1].before(&h.events[child]) {
			child++
		}
		if !h.events[child].before(&e) {
			break
		}
		h.events[i] = h.events[child]
		i = child
	}
	h.events[i] = e
}

// remove removes and returns the event at index i.
func (h *heap) remove(i int) Event {
	e := h.events[i]
	last := len(h.events) - 1
	h.events[i] = h.events[last]
	h.events[last] = Event{}
	h.events = h.events[:last]
	if i < last {
		h.down(i)
		h.up(i)
	}
	return e
}
