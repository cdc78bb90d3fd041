package txntrace

import (
	"slices"

	"conclave/engine"
	"conclave/engine/crashpoint"
	"conclave/engine/view"
)

// Fault is a crash, a partition, a fault of a link, or the corruption of a record.
type Fault struct {
	Kind  FaultKind
	Event *Event // its Seq is 0 if the trace has lost it
	End   *Event // the restart or HEAL, or nil

	// Corrupt is the record that a corruption has damaged or, of a crash, the corrupt record that the
	// restart has dropped.
	Corrupt *Record

	// The remaining fields describe a crash.
	IsSyncFailure bool
	PrecedesTxn   bool      // it happened before the transaction began
	HasEffect     bool      // the node had unfinished work for the transaction
	Situation     Situation // how far that work had come
	Restart       *Restart  // nil until the node has read its log
	takeover      *Event    // with which the node had become a backup coordinator, or nil
	unforced      []*Record // those that it has lost because a missing rule had left them unsynced
	losesTxn      bool      // the node was the coordinator, and had not finished
}

// FaultKind is the kind of a Fault.
type FaultKind uint8

// The kinds of fault.
const (
	FaultCrash FaultKind = iota
	FaultPartition
	FaultDrop
	FaultDelay
	FaultCorruption
)

// isActiveAt reports whether the fault has begun before a sequence number, and has not ended by then.
func (f *Fault) isActiveAt(seq uint64) bool {
	return f.Event.Seq < seq && (f.End == nil || f.End.Seq >= seq)
}

// groupOf returns the side of a partition that a node is on.
func (f *Fault) groupOf(node string) int {
	return slices.IndexFunc(view.Items(f.Event.Payload.Sides), func(side view.List[string]) bool {
		return slices.Contains(view.Items(side), node)
	})
}

// separates reports whether the fault is a partition between two nodes. f may be nil.
func (f *Fault) separates(a, b string) bool {
	return f != nil && f.Kind == FaultPartition && f.groupOf(a) != f.groupOf(b)
}

// linkFault identifies the DROP or the DELAY of a link.
type linkFault struct {
	kind     FaultKind
	from, to string
}

func (t *Txn) addFault(kind FaultKind, v *engine.TraceView) *Fault {
	f := &Fault{Kind: kind, PrecedesTxn: !t.hasEvents() || v.Seq == 0}
	f.Event = &Event{TraceView: v, Type: EventFault, Fault: f}
	t.Faults = append(t.Faults, f)
	return f
}

func (f *Fault) repair(v *engine.TraceView) {
	if f != nil && f.End == nil {
		f.End = &Event{TraceView: v, Type: EventRepair, Fault: f}
	}
}

// readFault reads a fault or its repair, and ignores any other event.
func (t *Txn) readFault(v *engine.TraceView) {
	from, to := v.Payload.Link.From, v.Payload.Link.To
	switch v.Event {
	case view.EventCrash:
		t.readCrash(v)
	case view.EventRecover:
		t.node(v.Node).crash.repair(v)
		if !t.hasEvents() { // the trace of the transaction lacks the START record
			t.node(v.Node).crash = nil
		}
	case view.EventPartition:
		t.partition.repair(v)
		t.partition = t.addFault(FaultPartition, v)
	case view.EventDrop:
		t.linkFaults[linkFault{FaultDrop, from, to}] = t.addFault(FaultDrop, v)
	case view.EventDelay:
		delete(t.linkFaults, linkFault{FaultDelay, from, to})
		if v.Payload.Link.Delay != 0 {
			t.linkFaults[linkFault{FaultDelay, from, to}] = t.addFault(FaultDelay, v)
		}
	case view.EventCorrupt:
		t.readCorruption(v)
	case view.EventHeal:
		t.partition.repair(v)
		t.partition = nil
		clear(t.linkFaults)
	}
}

// causeOfLoss returns the partition or the DROP that has lost a message. A message that was dropped by
// its number is a fault of its own.
func (t *Txn) causeOfLoss(m *Message, v *engine.TraceView) *Fault {
	// A partition spares the messages that are already in flight.
	if t.partition.separates(v.Node, v.Peer) && t.partition.Event.Seq < m.Sent.Seq {
		return t.partition
	}
	if drop := t.linkFaults[linkFault{FaultDrop, v.Node, v.Peer}]; drop != nil {
		return drop
	}
	return t.addFault(FaultDrop, v)
}

func (t *Txn) readCrash(v *engine.TraceView) {
	n := t.node(v.Node)
	f := t.addFault(FaultCrash, v)
	f.IsSyncFailure = n.lastEvent != nil && n.lastEvent.EventKind() == engine.TraceSyncFailed
	if n.crash != nil && n.crash.Restart == nil { // it crashed during its recovery
		n.crash.Restart = &Restart{}
	}
	n.crash = f
	if !t.hasEvents() {
		return
	}
	if at := n.lastPoint; at != nil && at.Seq+1 == v.Seq {
		t.readCrashAt(crashpoint.Lookup(at.Event), f)
	}
	t.noteSituation(f)
	t.loseUnforced(f)
	for _, p := range t.Participants {
		if p.server == v.Node {
			p.server = ""
		}
	}
	for _, m := range t.Messages {
		if m.To.Node == v.Node && m.Delivered == nil && m.Failure == nil {
			m.fail(v, f)
		}
	}
	for _, a := range t.appends {
		a.hasCrashed = a.hasCrashed || a.Node == v.Node
		if a.record.Node == v.Node && a.record.IsPending() {
			a.record.WasUnsynced = true
		}
	}
	t.loseLocks(v.Node, f.Event)
	f.takeover = n.backup
	n.backup = nil
	n.lastInput = nil
	n.waiter = nil
	if c := &t.Coordinator; v.Node == c.Node && !c.IsFinished {
		c.Crash = f
		f.losesTxn = true
		c.isWaiting = false
		if c.FirstRequest == nil && !t.HasReportedCommit() {
			t.noteAbort(f.Event)
		}
	}
}

// readCrashAt corrects what the events before a crash point have suggested.
func (t *Txn) readCrashAt(point crashpoint.ID, f *Fault) {
	switch point {
	case crashpoint.AbortSent: // the coordinator has not finished
		f.HasEffect = true
	case crashpoint.AbortReceived: // the participant has not handled the ABORT
		for _, p := range t.ParticipantsOn(f.Event.Node) {
			if p.Learned != nil && p.Learned == t.node(p.Node).lastInput {
				p.Learned = nil
				p.Learnings = p.Learnings[:len(p.Learnings)-1]
			}
		}
	}
}

// HasReportedCommit reports whether the client has been told that the transaction is committed.
func (t *Txn) HasReportedCommit() bool {
	answer := t.Coordinator.LastAnswer
	return answer != nil && answer.ReplyType() == view.ReplyCommitted
}

// HasReportedAbort reports whether the client has been told that the transaction is aborted.
func (t *Txn) HasReportedAbort() bool {
	answer := t.Coordinator.LastAnswer
	return answer != nil && (answer.ReplyType() == view.ReplyAborted || answer.ReplyType() == view.ReplyRolledBack)
}

// loseLocks notes that an event has taken the transaction's locks on a node, if it had any.
func (t *Txn) loseLocks(node string, cause *Event) {
	n := t.node(node)
	if n.locks == 0 {
		return
	}
	n.locks = 0
	for _, p := range t.ParticipantsOn(node) {
		if p.Prepared == nil && p.Learned == nil {
			p.lockLoss = cause
		}
	}
}

// HasCrashedBetween reports whether a node has crashed between two sequence numbers.
func (t *Txn) HasCrashedBetween(node string, since, until uint64) bool {
	return slices.ContainsFunc(t.Faults, func(f *Fault) bool {
		return f.Kind == FaultCrash && f.Event.Node == node && f.Event.isBetween(since, until)
	})
}

// isBetween reports whether an event, which may be nil, lies between two sequence numbers.
func (e *Event) isBetween(since, until uint64) bool {
	return e != nil && e.Seq > since && e.Seq < until
}
