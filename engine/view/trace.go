package view

import (
	"time"

	"conclave/engine/internal/base"
	"conclave/engine/protocol/nodename"
	"conclave/engine/protocol/timestamp"
	"conclave/engine/safety"
)

// Trace is an event of the trace: a row of TRACE, with its content as typed data.
//
// [Trace.EventKind] tells what happened. The other methods and Payload each give one detail, which
// is zero in an event that does not have it:
//
//	if e.EventKind() == engine.TraceSend && e.MessageType() == view.MsgVote {
//		fmt.Println(e.Node, "votes", e.Status())
//	}
type Trace struct {
	Time   int64
	Node   string // "" for an event outside the nodes
	Event  string // the name that TRACE prints: a crash point (a Point constant), or that of the kind
	Txn    uint64
	Detail string // the rest of the row, for people

	Seq     uint64 // numbers all events since the cluster started, from 1
	Message uint64 // the message's number: 12 for m12
	Peer    string // the other end of the message
	LSN     uint64 // of an append or a sync
	Range   string // the range of a record, or of a message's participant
	Raft    string // a Raft message's arguments, or a Raft entry's action (see RaftEntry)
	Forced  bool   // the event appends a record that is forced (see Record)

	Payload Payload

	// Names has the names of the nodes of the cluster, and so gives their order.
	Names nodename.Table
	// Settings were in effect when the event happened. They are no part of the supported API.
	Settings TraceSettings

	// A full trace drops the rounds that a waiting cluster repeats, which leaves gaps in Seq. Repeats
	// counts the dropped events that repeated this one, and RepeatedUntil is the time of the last.
	Repeats       int
	RepeatedUntil int64

	// The methods decode these three fields, which are no part of the supported API. The meaning of
	// RawWord, and of some of RawFacts, depends on RawKind.
	RawKind  base.TraceKind
	RawWord  string
	RawFacts Facts
}

// TraceSettings has the settings of the cluster on which the explanation of an event depends.
type TraceSettings struct {
	Deadlock   base.DeadlockPolicy
	Timestamps timestamp.Source
	Without    safety.Rule
	// HasReplicas is true if each range has several replicas.
	HasReplicas bool
	// These are true under SET ask-peers off and SET votes all.
	NoPeerInquiry, CollectAllVotes bool
}

// EventKind returns the kind of the event: one of package engine's Trace constants, such as
// TraceSend.
func (t *Trace) EventKind() base.TraceKind { return t.RawKind }

// MessageType returns the type of the message that is sent, delivered, refused or lost: a Msg
// constant.
func (t *Trace) MessageType() string { return t.wordAs(base.WordIsMessageType) }

// RecordType returns the type of the log record that is appended: a Record constant.
func (t *Trace) RecordType() string { return t.wordAs(base.WordIsRecordType) }

// Statement returns the keyword of the statement that a client submits, such as PUT or COMMIT.
func (t *Trace) Statement() string { return t.wordAs(base.WordIsStatement) }

// ReplyType returns the type of the reply that a client receives: a Reply constant.
func (t *Trace) ReplyType() string { return t.wordAs(base.WordIsReplyType) }

// WaitingRequest returns the type of the request that waits for a key: a Msg constant.
func (t *Trace) WaitingRequest() string {
	if t.Statement() != "" {
		return ""
	}
	return t.RawFacts.Request
}

// Key returns the key that is read, written, locked or waited for.
func (t *Trace) Key() string { return t.RawFacts.Key }

// Value returns the argument or the result that the event carries: the value that is written or
// read, the name of a savepoint, LockShared in a shared MsgLock, the content of a Raft entry, or
// the heuristic decision that a real one follows.
func (t *Trace) Value() string { return t.RawFacts.Value }

// Status returns the state or the result that the event reports: VoteYes, VoteNo, or a Status,
// Timestamp, Uncertain or Checkpoint constant.
func (t *Trace) Status() string { return t.RawFacts.Status }

// Reason returns why a request was rejected, or a statement or transaction failed: a Reason
// constant. A campaign has ReasonTimeout if the election timer has started it, and a step-down has
// its cause.
func (t *Trace) Reason() string { return t.RawFacts.Why }

// NoVoteReason returns the reason that the statement VOTE has given a no vote, such as "sold out",
// or "". The refusal has it, and so has the reply that reports the refusal to the client.
func (t *Trace) NoVoteReason() string {
	if t.Reason() != ReasonVotedNo {
		return ""
	}
	return t.RawFacts.Value
}

// Timestamp returns the timestamp that is allocated, read at or committed at.
func (t *Trace) Timestamp() uint64 { return t.RawFacts.TS }

// UncertaintyLimit returns the timestamp at which a snapshot's uncertainty interval ends.
func (t *Trace) UncertaintyLimit() uint64 { return t.countAs(base.CountIsUncertaintyLimit) }

// Term returns the Raft term of an election, a Raft message, a Raft entry or a TERM record.
func (t *Trace) Term() uint64 {
	isRaftMessage := t.MessageType() != "" && t.Payload.Group != ""
	if isRaftMessage {
		return t.RawFacts.Count
	}
	return t.countAs(base.CountIsTerm)
}

// EntryIndex returns the index of the Raft entry that is appended, of the first entry that
// AppendEntries carries, or of the last entry that its reply acknowledges. TraceLeaderReady has the
// leader's commit index.
func (t *Trace) EntryIndex() uint64 { return t.RawFacts.Index }

// Duration returns the length of a commit wait or of an injected delay, the time to live of a
// Percolator lock, or the time that is left of a leader lease.
func (t *Trace) Duration() time.Duration { return time.Duration(t.countAs(base.CountIsDuration)) }

// AffectedLSN returns the LSN of the record that is corrupted or found torn, or of the last record
// that a checkpoint covers. At a missing rule such as forced-prepare, it is the unsynced record's.
func (t *Trace) AffectedLSN() uint64 { return t.countAs(base.CountIsLSN) }

// Content returns what the message, record or other event contains, as text for people. Unlike
// Detail, it has no message number, LSN, type or peer.
func (t *Trace) Content() string { return t.RawFacts.String() }

func (t *Trace) wordAs(meaning base.WordMeaning) string {
	if base.TraceKinds[t.RawKind].Word != meaning {
		return ""
	}
	return t.RawWord
}

func (t *Trace) countAs(meaning base.CountMeaning) uint64 {
	if base.TraceKinds[t.RawKind].Count != meaning {
		return 0
	}
	return t.RawFacts.Count
}
