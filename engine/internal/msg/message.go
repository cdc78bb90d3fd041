package msg

import (
	"conclave/engine/internal/base"
	"conclave/engine/protocol/nodename"
)

// Message is a pointer to one of the structs of this package.
type Message interface {
	// Head returns the message's header.
	Head() *Header
	// Kind returns the message's name in the trace, in capital letters.
	Kind() string
	// ToParticipant reports whether the recipient is the participant Head().Range rather than the
	// coordinator on Head().Node.
	ToParticipant() bool
	// Route returns the header and the recipient in one call, because sending needs both.
	Route() (*Header, Recipient)
	// Facts returns the content that the trace shows, in which nodes have their default names.
	Facts() base.Facts
}

// Facts returns the facts of m, with the names of the nodes that it mentions.
func Facts(m Message, names nodename.Table) base.Facts {
	if m, mentionsNodes := m.(interface {
		namedFacts(nodename.Table) base.Facts
	}); mentionsNodes {
		return m.namedFacts(names)
	}
	return m.Facts()
}

// Text formats a message's kind and facts.
func Text(m Message, names nodename.Table) string {
	f := Facts(m, names)
	return base.JoinWords(m.Kind(), f.String())
}

// Header identifies the transaction, participant and coordinator that a message concerns.
type Header struct {
	Txn   base.TxnID
	Range base.Addr   // the participant
	Node  base.NodeID // the coordinator's node
	TxnMeta
}

// TxnMeta has the attributes of a transaction that its messages carry. They are not fields of
// Header because the compiler keeps only structs of up to four fields in registers.
type TxnMeta struct {
	Protocol base.Protocol
	Priority base.Priority // only in a request from the coordinator
}

// Head implements Message for every struct that embeds a Header.
func (h *Header) Head() *Header { return h }

// A message embeds toParticipant or toCoordinator to declare its direction.
type (
	toParticipant struct{ Header }
	toCoordinator struct{ Header }
)

func (*toParticipant) ToParticipant() bool { return true }
func (*toCoordinator) ToParticipant() bool { return false }

func (m *toParticipant) Route() (*Header, Recipient) { return &m.Header, ForParticipant }
func (m *toCoordinator) Route() (*Header, Recipient) { return &m.Header, ForCoordinator }

// Recipient is the role that a message is addressed to.
type Recipient uint8

// The recipients, and the Header fields that identify them.
const (
	ForParticipant Recipient = iota // the participant that serves Range
	ForCoordinator                  // the coordinator of Txn, on Node
	ForReplica                      // the Raft replica of Range on Node
)

// Code is the reason why an operation failed.
type Code uint8

// The failure codes. The client can retry the transaction unless the comment says otherwise.
const (
	None                Code = iota
	NewerVersion             // a key has a version newer than the snapshot (P2.3)
	ReadConflict             // a key that was read has another transaction's intent (P2.5)
	LockLost                 // a lock that the transaction relied on was lost (P2.2, L5)
	Deadlock                 // the transaction was the deadlock victim (L3)
	AbortedByPeer            // it was aborted to answer another participant's inquiry (D4)
	BelowWatermark           // the request is too old for its outcome to be known (G2)
	DiskFull                 // a participant's disk is full (W3)
	Refused                  // the node is down
	Timeout                  // no reply came in time
	Withdrawn                // the coordinator cancelled its one-phase request (C6)
	CoordinatorLost          // the coordinator's node crashed
	SnapshotTooOld           // versions were garbage collected (G1); retrying does not help
	OutcomeUnknown           // the transaction may have committed (U1); a retry is not safe
	NotInteger               // INCR of a non-integer, or overflow; retrying does not help
	ConditionFailed          // CPUT found another value; the caller decides what to do
	Locked                   // NOWAIT found the key locked (L8)
	LockTimeout              // the wait exceeded the lock-timeout (L8)
	NoSavepoint              // there is no savepoint named Key; retrying does not help
	RangeSplit               // a split added a participant during the vote (H1)
	RolledBack               // the client asked for the rollback
	Uncertain                // a read found a version in its uncertainty interval (K6)
	LockExpired              // another transaction rolled back its primary lock (E3)
	NoTimestamp              // the placed oracle, on Node, did not answer (O2)
	VotedNo                  // VOTE NO made Node refuse the commit request, for the reason in Key (P6)
	TooManyParticipants      // three-phase commit would exceed protocol.MaxParticipants
	HeuristicAbort           // RESOLVE had aborted it on Node when a PREPARE was repeated (D7)
	ValueTooLong             // an operation has computed a value that exceeds the limit

	numCodes // at most wal.MaxReason + 1, because ABORTED records hold a code
)

// Reason is a failure code with the details that are reported to the client.
type Reason struct {
	Code       Code
	ByPriority bool // Deadlock: another transaction in the cycle has a higher priority
	// Policy is, for Deadlock, the policy that aborted the transaction.
	Policy base.DeadlockPolicy

	Key    string       // the key concerned, if any
	Txn    base.TxnID   // the conflicting transaction, if any
	TS     base.TS      // of the version in conflict; SnapshotTooOld: the oldest readable
	ReadTS base.TS      // the transaction's snapshot, if TS is set
	Node   base.NodeID  // Refused, Timeout, DiskFull, CoordinatorLost: the node
	Range  base.RangeID // Timeout, OutcomeUnknown: the range
}

// Holder is a transaction that blocks a request, with the node that coordinates it.
type Holder struct {
	Txn         base.TxnID
	Coordinator base.NodeID
	Prepared    bool // it holds an intent or a read intent rather than a lock
}

// Pair is one result of a scan: a key, its value, and the version's timestamp and writer. It takes
// six words where a key and a base.Version take seven, which matters because scans allocate
// hundreds.
type Pair struct {
	Key   string
	Value string
	TS    base.TS
	Txn   base.TxnID
}

// Version returns the version that was read.
func (p *Pair) Version() base.Version {
	return base.Version{TS: p.TS, Txn: p.Txn, Value: base.Value{Data: p.Value}}
}
