package sim

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
)

// Sim is the event queue, the virtual clock and the network.
type Sim struct {
	now        base.Time
	seq        uint64
	messages   uint64 // the number of messages sent so far
	foreground int    // the number of pending foreground events, excluding timers
	ready      ring   // events of the current instant
	future     heap   // later events, and the overflow of ready
	timers     timers
	current    Event       // the event that TakeNext last took from a heap
	nodes      []nodeState // indexed by node ID
	settings   *base.Settings
	network    network
	random     *Rand // for latencies

	// Stamper, if not nil, supplies the clock reading that each message carries in Event.Arg.
	Stamper interface {
		StampMessage(from base.NodeID, m msg.Message) uint64
	}
}

type nodeState struct {
	up          bool
	removed     bool
	incarnation base.Incarnation
}

// New returns a simulator at time 0 with the given number of nodes, all down. It reads the latency
// from settings each time a message is sent.
func New(seed uint64, nodes int, settings *base.Settings) *Sim {
	return &Sim{
		nodes:    make([]nodeState, nodes+1),
		settings: settings,
		network:  newNetwork(nodes),
		random:   NewRand(seed, "network"),
		timers:   newTimers(),
	}
}

// Now returns the virtual time.
func (s *Sim) Now() base.Time { return s.now }

// Foreground returns the number of pending events that statements wait for, excluding timers.
func (s *Sim) Foreground() int { return s.foreground }

// SetUp marks node n as running with incarnation i.
func (s *Sim) SetUp(n base.NodeID, i base.Incarnation) {
	s.nodes[n] = nodeState{up: true, incarnation: i}
}

// AddNode adds a node that is down. In a partition it is with the nodes of group 0.
func (s *Sim) AddNode() {
	s.nodes = append(s.nodes, nodeState{})
	s.network.grow()
}

// RemoveNode omits node n, which is down, from Partitions and LinkFaults.
func (s *Sim) RemoveNode(n base.NodeID) { s.nodes[n].removed = true }

// SetDown marks node n as crashed, and discards its timers, its syncs and the messages in flight to
// it.
func (s *Sim) SetDown(n base.NodeID) {
	s.nodes[n].up = false
	s.timers.dropNode(n)
	for i := s.ready.len() - 1; i >= 0; i-- {
		if s.ready.at(i).To == n {
			s.dequeued(s.ready.remove(i))
		}
	}
	for i := 0; i < len(s.future.events); {
		if s.future.events[i].To == n {
			s.dequeued(s.future.remove(i))
			i = 0 // the removal may have moved unvisited events before i
		} else {
			i++
		}
	}
}

// dequeued updates the foreground count for an event that has left the queue, and returns it.
func (s *Sim) dequeued(e Event) Event {
	if !e.Background {
		s.foreground--
	}
	return e
}

func (s *Sim) enqueue(e Event) {
	e.Seq = s.seq
	s.seq++
	if !e.Background {
		s.foreground++
	}
	if e.At != s.now || s.ready.full() {
		s.future.push(e)
	} else {
		*s.ready.push() = e
	}
}

// SendResult is the outcome of Send.
type SendResult uint8

// The results of Send. Refused means that the recipient is down.
const (
	InFlight SendResult = iota
	Refused
	Dropped
)

// Send puts a message on the network and returns its number and the outcome. The outcome is for the
// trace; the sending state machine does not learn of a dropped message.
func (s *Sim) Send(
	from, to base.NodeID, m msg.Message, background bool,
) (id uint64, result SendResult) {
	s.messages++
	if node := &s.nodes[to]; from == to || node.up && s.IsInstant() {
		s.enqueue(Event{
			At: s.now, Kind: Deliver, Background: background, From: from, To: to, ID: s.messages,
			Incarnation: node.incarnation, Msg: m,
		})
		return s.messages, InFlight
	}
	return s.sendSlow(from, to, m, background)
}

// IsInstant reports whether the network has neither faults nor latency, so that a message to a
// running node arrives at the current instant, and whether messages carry no clock.
func (s *Sim) IsInstant() bool {
	return s.settings.LatencyMax == 0 && !s.network.faulty && s.Stamper == nil
}

// ReadyQueueFull reports whether the queue of the current instant has no capacity for SendNow.
func (s *Sim) ReadyQueueFull() bool { return s.ready.full() }

// SendNow is a faster Send for a message that arrives at the current instant. The caller fills in
// From, To, Incarnation, Msg and Owner.
func (s *Sim) SendNow(background bool) *Event {
	e := s.ready.push()
	s.messages++
	e.At, e.Seq, e.ID, e.Kind, e.Background = s.now, s.seq, s.messages, Deliver, background
	s.seq++
	if !background {
		s.foreground++
	}
	return e
}

// sendSlow is Send when there is latency or a fault, or when the recipient is down.
func (s *Sim) sendSlow(
	from, to base.NodeID, m msg.Message, background bool,
) (id uint64, result SendResult) {
	e := Event{
		At: s.now, Kind: Deliver, Background: background, From: from, To: to, ID: s.messages,
		Incarnation: s.nodes[to].incarnation, Msg: m,
	}
	deliveries := 1
	if s.network.faulty {
		deliveries = s.network.deliveries(from, to)
	}
	switch {
	case deliveries == 0:
		return e.ID, Dropped
	case !s.nodes[to].up:
		e.Kind, e.From, e.To, e.Incarnation = Refuse, to, from, s.nodes[from].incarnation
		s.enqueue(e)
		return e.ID, Refused
	}
	if s.Stamper != nil {
		e.Arg = s.Stamper.StampMessage(from, m)
	}
	if deliveries > 1 {
		e.Owner = duplicated{}
	}
	for ; deliveries > 0; deliveries-- {
		e.At = s.now + s.latency(from, to)
		s.enqueue(e)
	}
	return e.ID, InFlight
}

func (s *Sim) latency(from, to base.NodeID) base.Time {
	d := s.random.Between(s.settings.LatencyMin, s.settings.LatencyMax)
	if s.network.faulty {
		d += s.network.delay(from, to)
	}
	return d
}

// ScheduleSync schedules the completion of a sync of n's disk, and returns the event's sequence
// number for Promote.
func (s *Sim) ScheduleSync(n base.NodeID, after base.Time, background bool) uint64 {
	s.enqueue(Event{
		At: s.now + after, Kind: SyncEnd, Background: background, To: n,
		Incarnation: s.nodes[n].incarnation,
	})
	return s.seq - 1
}

// ScheduleCheckpointStep schedules the given step of a checkpoint on node n.
func (s *Sim) ScheduleCheckpointStep(n base.NodeID, step uint64, after base.Time, background bool) {
	s.enqueue(Event{
		At: s.now + after, Kind: CheckpointStep, Background: background, To: n, Arg: step,
		Incarnation: s.nodes[n].incarnation,
	})
}

// Promote moves a future event to the foreground, because a statement now depends on it.
func (s *Sim) Promote(seq uint64) {
	for i := range s.future.events {
		if e := &s.future.events[i]; e.Seq == seq && e.Background {
			e.Background = false
			s.foreground++
		}
	}
}

// DemoteAll moves all pending events to the background, because no statement waits for them any
// more.
func (s *Sim) DemoteAll() {
	for e := range s.EachPending {
		e.Background = true
	}
	s.foreground = 0
}

// NextSeq returns the sequence number that the next event or timer will get.
func (s *Sim) NextSeq() uint64 { return s.seq }

// LastDeadlineBefore returns when the last of the pending events and timers with a sequence number
// below seq is due, or 0 if there is none.
func (s *Sim) LastDeadlineBefore(seq uint64) (deadline base.Time) {
	for _, e := range s.timers.appendAll(slices.Collect(s.EachPending)) {
		if e.Seq < seq {
			deadline = max(deadline, e.At)
		}
	}
	return deadline
}

// NewTimer adds a timer that fires after the given duration. The caller fills in To, Incarnation,
// Owner, TimerKind, Arg and Background. A timer with zero duration is noticed only after
// FlushTimers; the protocols set none.
func (s *Sim) NewTimer(after base.Time) *Event {
	e := s.timers.add(s.seq)
	e.At = s.now + after
	s.seq++
	return e
}

// TimerBufferFull reports whether FlushTimers must be called before the next NewTimer.
func (s *Sim) TimerBufferFull() bool { return s.timers.full() }

// FlushTimers moves the buffered timers into the heap.
func (s *Sim) FlushTimers() { s.timers.flush() }

// PostponeTimers delays each running timer so that it fires at least minDelay from now.
func (s *Sim) PostponeTimers(minDelay func(*Event) base.Time) {
	s.timers.flush()
	s.timers.postpone(func(e *Event) base.Time { return s.now + minDelay(e) })
}

// StopTimer cancels a timer. It does nothing if the timer has fired.
func (s *Sim) StopTimer(handle uint64) { s.timers.stop(handle) }

// Next removes the earliest event or timer and advances time to it. It returns false if there is
// none.
func (s *Sim) Next() (Event, bool) { return s.NextUntil(base.Forever) }

// NextUntil is like Next, but ignores events after limit.
func (s *Sim) NextUntil(limit base.Time) (Event, bool) {
	if e := s.TakeNext(limit); e != nil {
		return *e, true
	}
	return Event{}, false
}

// TakeNext is like NextUntil, but avoids copying the event: the result is valid until the next
// event is taken. It returns nil if there is none.
func (s *Sim) TakeNext(limit base.Time) *Event {
	var best *Event
	if !s.ready.empty() {
		best = s.ready.front()
	} else {
		s.timers.flush()
	}
	if len(s.future.events) > 0 && (best == nil || s.future.events[0].before(best)) {
		best = &s.future.events[0]
	}
	if first := s.timers.first(); first != nil && (best == nil || first.before(best)) {
		best = first
	}
	switch {
	case best == nil || best.At > limit:
		return nil
	case best.Kind == Timeout || len(s.future.events) > 0:
		return s.take(best)
	}
	s.now = max(s.now, best.At) // common case: the event is in the ring, and is not copied
	s.ready.head++
	if !best.Background {
		s.foreground--
	}
	return best
}

// CanTakeReady reports whether the common case applies: a foreground event is pending, and all
// pending events are in the queue of the current instant, with no timer due.
func (s *Sim) CanTakeReady() bool {
	return s.foreground > 0 && len(s.future.events) == 0 && !s.timers.anyDue(s.now)
}

// TakeReady is a faster TakeNext that requires CanTakeReady.
func (s *Sim) TakeReady() *Event {
	e := s.ready.front()
	s.ready.head++
	if !e.Background {
		s.foreground--
	}
	return e
}

// take removes the event that best points to and advances time to it. An event in the ring is
// returned in place, because copying it would double the cost.
func (s *Sim) take(best *Event) *Event {
	s.now = max(s.now, best.At)
	switch {
	case best.Kind == Timeout:
		s.current = s.timers.take(0)
		return &s.current
	case len(s.future.events) > 0 && best == &s.future.events[0]:
		s.current = s.future.remove(0)
		best = &s.current
	default:
		s.ready.head++
	}
	if !best.Background {
		s.foreground--
	}
	return best
}

// ReleaseHandled drops the references to messages that have been delivered. The simulator must be
// idle.
func (s *Sim) ReleaseHandled() { s.ready.releaseHandled() }

// Advance moves time forward to t. No event may be due before t.
func (s *Sim) Advance(t base.Time) {
	s.timers.flush()
	s.now = max(s.now, t)
}

// IsIdleUntil reports whether no event is pending, and no timer is due by t.
func (s *Sim) IsIdleUntil(t base.Time) bool {
	if !s.Idle() {
		return false
	}
	s.timers.flush()
	first := s.timers.first()
	return first == nil || first.At > t
}

// Pending returns the pending events, excluding timers, ordered by (time, sequence number).
func (s *Sim) Pending() []Event { return copyEvents(s.PendingIn(make([]*Event, base.SmallTable))) }

// PendingIn is like Pending, but returns pointers and uses buf if it is large enough. The result is
// valid until the queue changes.
func (s *Sim) PendingIn(buf []*Event) []*Event {
	all := buf[:0]
	for i := range s.ready.len() {
		all = append(all, s.ready.at(i))
	}
	for i := range s.future.events {
		all = append(all, &s.future.events[i])
	}
	return sortEvents(all)
}

// EachPending iterates over the pending events, without copying or sorting them.
func (s *Sim) EachPending(yield func(*Event) bool) {
	for i := range s.ready.len() {
		if !yield(s.ready.at(i)) {
			return
		}
	}
	for i := range s.future.events {
		if !yield(&s.future.events[i]) {
			return
		}
	}
}

// Find returns the earliest pending event that satisfies match, or nil. The result is valid until
// the queue changes.
func (s *Sim) Find(match func(*Event) bool) (first *Event) {
	try := func(e *Event) {
		if (first == nil || e.before(first)) && match(e) {
			first = e
		}
	}
	for i := range s.ready.len() {
		try(s.ready.at(i))
	}
	for i := range s.future.events {
		try(&s.future.events[i])
	}
	return first
}

// Timers returns the running timers, ordered by (time, sequence number).
func (s *Sim) Timers() []Event { return copyEvents(s.TimersIn(make([]*Event, base.SmallTable))) }

// TimersIn is like Timers, but returns pointers and uses buf, as PendingIn does.
func (s *Sim) TimersIn(buf []*Event) []*Event { return sortEvents(s.timers.appendAll(buf[:0])) }

// TakeTimer removes the timer with sequence number seq out of order, and advances time to it if it
// is in the future.
func (s *Sim) TakeTimer(seq uint64) (Event, bool) {
	s.timers.flush()
	for i := range s.timers.events {
		if e := &s.timers.events[i]; e.Seq == seq && s.timers.running[e.ID] {
			s.now = max(s.now, e.At)
			return s.timers.take(i), true
		}
	}
	return Event{}, false
}

// Take removes the pending event with sequence number seq out of order, and advances time to it if
// it is in the future.
func (s *Sim) Take(seq uint64) (Event, bool) {
	for i := range s.ready.len() {
		if s.ready.at(i).Seq == seq {
			return s.dequeued(s.ready.remove(i)), true
		}
	}
	for i := range s.future.events {
		if s.future.events[i].Seq == seq {
			e := s.dequeued(s.future.remove(i))
			s.Advance(e.At)
			return e, true
		}
	}
	return Event{}, false
}

// DuplicateEvent enqueues a duplicate of a pending event.
func (s *Sim) DuplicateEvent(e Event) {
	if first := s.Find(func(o *Event) bool { return o.Seq == e.Seq }); first != nil {
		first.Owner, e.Owner = duplicated{}, duplicated{}
	}
	s.enqueue(e)
}

// Reject returns a delivered message to its sender at once, as a Refuse event.
func (s *Sim) Reject(from, to base.NodeID, m msg.Message, background bool) {
	s.enqueue(Event{
		At: s.now, Kind: Refuse, Background: background, From: from, To: to,
		Incarnation: s.nodes[to].incarnation, Msg: m, Owner: rejected{},
	})
}

// Idle reports whether no event other than timers is pending.
func (s *Sim) Idle() bool { return s.ready.empty() && len(s.future.events) == 0 }

// MessageCount returns the number of messages sent so far.
func (s *Sim) MessageCount() uint64 { return s.messages }
