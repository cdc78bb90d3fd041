package sequence

import (
	"time"

	"conclave/engine"
	"conclave/engine/view"
)

// Client stands for the client at an end of a message.
const Client = "client"

// Event is a message, or a mark on one node.
type Event struct {
	Kind    Kind
	Subject Subject
	Effect  Effect
	// Type is the type of a message or of a record, or the crash point of a crash or of a new backup
	// coordinator (see package view). Status is the vote, outcome or state that a message reports.
	Type, Status string
	Labels       []string // alternatives, longest first; safe to print
	// Words replaces the label in linear text. It is "" unless the label draws a wait-for cycle.
	Words string
	// From is the sender of a message, or the node of a mark. To is "" for a mark. Both are "" for a mark
	// that spans all nodes.
	From, To string
	Txn      uint64 // the transaction of its chart; 0 for an event of the whole cluster, such as a crash

	// A PREPARE is sent at 10 and arrives at 12. The vote is sent at 15, arrives at 17, and its duplicate at 19:
	//
	//	            Seq  EndSeq  Origin  Cause
	//	PREPARE     10   12      10      0
	//	YES         15   17      15      10
	//	YES, again  19   19      15      10
	//
	// A loss or a refusal is an end too, but changes EndTime only in a Tail. A mark has no EndSeq. The Cause of a
	// record's sync or loss is its write.
	Seq, EndSeq   uint64
	Time, EndTime time.Duration
	Origin, Cause uint64

	IsCatchUp     bool // it brings a replica the entries that it has missed
	IsMajority    bool // the Note says that a majority of replicas has an entry
	IsLostInCrash bool // the Message ends at EndSeq, the crash of its receiver, and never arrives
	IsOfOtherTxn  bool // the message is about another transaction, such as a lock holder
	IsUnforced    bool // nothing waits for the sync of the record
	HasLongKey    bool // a label has a long key; once that is fitted, some Labels differ only in its width
	IsExternal    bool // its cause is outside the diagram, such as a KILL, so no event may be drawn past it

	// Merge sets the remaining fields.
	Entry       RaftEntry // that the label of a message of no transaction names
	FlightIndex int       // of an InFlight message: its index in Input.InFlight
	RestartSeq  uint64    // of a SubjectReplay note: the Seq of its node's restart
	Steps       StepSet   // the steps of the account that describe the event
	Round       *Round
	// EndsInListedFault means that the account lists the message's end, such as its loss, among the faults.
	EndsInListedFault bool
}

// RaftEntry identifies the entry that a Raft message carries or acknowledges.
type RaftEntry struct {
	Range string
	Index uint64
}

// Kind is the fate of a message, or the kind of a mark.
type Kind uint8

// The kinds of messages, followed by the kinds of marks.
const (
	Message     Kind = iota + 1 // it has arrived (but see Event.IsLostInCrash)
	Send                        // the send of a Message, which Split has parted from its arrival
	Arrival                     // an arrival without its send: from Split, or of a duplicate
	InFlight                    // it has not ended yet
	Lost                        // the network has dropped it
	Refused                     // its receiver was down
	LocalResult                 // the client gets a result that no node has sent
	SelfMessage                 // a node's message to itself has arrived

	Note        // text without a symbol
	Written     // a log record is written, but not yet synced
	Synced      // a log record is synced
	RecordLost  // a log record was lost in a crash, or overwritten
	CommitPoint // the transaction can no longer abort
	Crash
	Restart
	Blocked     // no reachable node knows the outcome
	RepeatCount // it counts the repeated messages that a chart hides
	Partition   // the network is partitioned
	Heal        // the partition ends
)

func (k Kind) isMark() bool { return k >= Note }

// Subject is what an event is about. Package diagram has released the type and its values.
type Subject uint8

// The subjects.
const (
	SubjectOther           Subject = iota
	SubjectMessage                 // a message between nodes, other than an inquiry
	SubjectInquiry                 // a participant asks for the outcome
	SubjectRecoveryInquiry         // the first inquiry of a node that has restarted in doubt
	SubjectRecord                  // a log record is written, synced or lost
	SubjectReplay                  // what a restarted node reads from its log
	SubjectNewLeader               // a node has won an election
	SubjectRollback                // the client requests ROLLBACK
	SubjectCluster                 // a message of no transaction, among those of transactions
)

// newMark returns a mark on the node of a trace event.
func newMark(v *engine.TraceView, kind Kind, effect Effect, labels ...string) *Event {
	at := time.Duration(v.Time)
	return &Event{
		Kind: kind, Effect: effect, Labels: labels, From: v.Node, Seq: v.Seq, Origin: v.Seq, Time: at, EndTime: at,
	}
}

// newMessage returns the message of a send, in flight.
func newMessage(v *engine.TraceView, labels []string) *Event {
	m := newMark(v, InFlight, MessageEffect(v), labels...)
	m.To = v.Peer
	m.Type = v.MessageType()
	m.Status = v.Status()
	m.Subject = SubjectMessage
	if m.Type == view.MsgInquire || m.Type == view.MsgAskPeer {
		m.Subject = SubjectInquiry
	}
	return m
}

// fates gives the kind of a message by the trace event that ends it.
var fates = map[engine.TraceKind]Kind{
	engine.TraceDeliver: Message, engine.TraceLost: Lost, engine.TraceRefused: Refused,
}

// end records the arrival, loss or refusal of a message. A message that the network has duplicated counts as
// arrived if any copy has. Each further arrival is an event of its own, which end returns.
func (e *Event) end(v *engine.TraceView) (duplicate *Event) {
	fate := fates[v.EventKind()]
	switch {
	case fate == Message && e.hasArrived():
		again := *e
		again.Labels = []string{e.Labels[0] + ", again", e.ShortestLabel() + " again", "again"}
		again.EndSeq, again.EndTime = v.Seq, time.Duration(v.Time)
		again = again.arrivalAlone()
		return &again
	case fate == Message:
		e.EndSeq, e.EndTime = v.Seq, time.Duration(v.Time)
		e.Kind = Message
		if e.From == e.To {
			e.Kind = SelfMessage
		}
	case !e.hasArrived():
		e.EndSeq = v.Seq
		e.Kind = fate
	}
	return nil
}

func (e *Event) hasArrived() bool { return e.Kind == Message || e.Kind == SelfMessage }

// arrivalAlone returns the arrival of a message as an event that has no send.
func (e *Event) arrivalAlone() Event {
	arrival := *e
	arrival.Seq = e.EndSeq
	arrival.Time = e.EndTime
	if e.Kind == Message {
		arrival.Kind = Arrival
	}
	return arrival
}

// ShortestLabel returns the last of the labels: "COMMIT" of "COMMIT @7" and "COMMIT".
func (e *Event) ShortestLabel() string { return e.Labels[len(e.Labels)-1] }

// IsMark reports whether e is no message, but a mark on one node or across all nodes.
func (e *Event) IsMark() bool { return e.To == "" }

// HasNoTxn reports whether e belongs to no transaction, as an election or a crash does.
func (e *Event) HasNoTxn() bool { return e.Txn == 0 }

// IsInAccount reports whether a step of the account describes e.
func (e *Event) IsInAccount() bool { return !e.Steps.IsEmpty() }

// IsMessage reports whether e is a message that is no longer in flight.
func (e *Event) IsMessage() bool { return e.To != "" && e.Kind != InFlight }

// IsWithClient reports whether e is a request of the client, or a result for it.
func (e *Event) IsWithClient() bool { return e.From == Client || e.To == Client }

// IsInquiry reports whether e is a participant's request for the outcome.
func (e *Event) IsInquiry() bool {
	return e.Subject == SubjectInquiry || e.Subject == SubjectRecoveryInquiry
}

// IsRecord reports whether e is the write or the sync of a log record.
func (e *Event) IsRecord() bool { return e.Kind == Written || e.Kind == Synced }

// IsNodeFault reports whether e is a crash or a restart.
func (e *Event) IsNodeFault() bool { return e.Kind == Crash || e.Kind == Restart }

// IsNetworkChange reports whether e is a partition or its end.
func (e *Event) IsNetworkChange() bool { return e.Kind == Partition || e.Kind == Heal }

// IsFault reports whether e is a fault of a node or of the network, or its repair.
func (e *Event) IsFault() bool { return e.IsNodeFault() || e.IsNetworkChange() }

// HasSameTypeAndStatus reports whether two events agree in subject, type and status, as those of a broadcast do.
func (e *Event) HasSameTypeAndStatus(other *Event) bool {
	return e.Subject == other.Subject && e.Type == other.Type && e.Status == other.Status
}

// IsRemark reports whether e is a note that decides nothing, or a node's message to itself.
func (e *Event) IsRemark() bool {
	if e.Kind == Note {
		return e.Subject != SubjectReplay && (e.Effect == Neutral || e.Effect == Routine)
	}
	// Only the probes that have found a deadlock are events, and each is a link of its cycle.
	isProbe := e.Type == view.MsgProbe || e.Type == view.MsgDeadlockProbe
	return e.IsMessage() && e.From == e.To && !isProbe
}

// IsRecordOrReplication reports whether e is a log record, or a Raft message that replicates one.
func (e *Event) IsRecordOrReplication() bool {
	isReplication := e.Txn != 0 && (e.Type == view.MsgAppendEntries || e.Type == view.MsgAppendEntriesReply)
	return e.IsRecord() || isReplication
}

// IsTakeover reports whether e is the note that a node becomes the backup coordinator.
func (e *Event) IsTakeover() bool {
	return e.Kind == Note && e.Type == view.PointTerminationStarted
}

// HasFailed reports whether e is a message that never arrives.
func (e *Event) HasFailed() bool { return e.Kind == Lost || e.Kind == Refused || e.IsLostInCrash }

// OtherEnd returns the end of a message that is not the given node.
func (e *Event) OtherEnd(node string) string {
	if e.From == node {
		return e.To
	}
	return e.From
}
