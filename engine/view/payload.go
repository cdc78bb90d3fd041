package view

import (
	"slices"
	"time"
)

// Payload holds the content of a trace event, a message or a log record as typed data, so that no
// reader has to parse its text. The fields that do not apply are zero.
type Payload struct {
	// Protocol is an engine.Protocol, or 3 for two-phase commit on replicated ranges. It is set in a
	// client's statement, a PREPARE, a one-phase request and a PREPARED record.
	Protocol uint8
	// Isolation and Mode are set in a client's statement, and have the values of the fields of Txn.
	Isolation, Mode string

	// Plan lists the intended participants in key order. It is set at the crash point
	// PointPrepareSend, which precedes the first request of a commit that has writes.
	Plan List[PlannedParticipant]
	// Ranges lists the participants in a PREPARE, and in a record of the coordinator or the anchor.
	Ranges       List[string]
	Participants string // of a PREPARE: Ranges, separated by spaces
	Sender       string // the sending range, if one participant writes to another

	// A read, a SCAN statement and a RANGE record have the span [From, To). An empty To is unbounded.
	From, To   string
	Snapshot   uint64 // of a read
	Limit      int    // of a scan; 0 for none
	LockClause string // of a SCAN statement, as it is typed: "FOR UPDATE NOWAIT"
	NumPairs   int    // in the reply to a scan, from a participant or to the client
	IsReverse  bool   // of a scan

	// A batched read is a scan of only some keys of its span. Of a large one Keys has only the first,
	// and NumKeys counts them all. NumKeys is 0 for any other read.
	Keys    List[string]
	NumKeys int

	// Expected is the value that a CPUT statement expects, unless it expects none. Writes then has
	// the write that the statement asks for.
	Expected   string
	ExpectsNil bool

	// Reading is the clock reading at which a commit wait begins, or that of the snapshot of an
	// uncertain read.
	Reading time.Duration

	// A rejection has the Key and the Other transaction that caused it. If Other has committed,
	// Version is its commit timestamp, and Snapshot the older one against which Key was checked.
	// Under wait-die and wound-wait, Other is the older transaction. In the wait event of a
	// shared request that no holder excludes, Other has the exclusive request ahead of it.
	// In a SPLIT record, Key is the first key of the new range.
	Key     string
	Other   uint64
	Version uint64

	// Holders lists the transactions for which a request waits, in a wait event and in WAITING.
	Holders List[uint64]
	// Path lists transactions of which each waits for the next: the path of a deadlock probe, or the
	// cycle of a deadlock.
	Path List[uint64]

	// A PREPARE, a one-phase request and their records have writes and reads. Of a large
	// transaction the lists have only the first, and the numbers count them all.
	Writes              List[Write]
	Reads               List[KeySpan]
	NumWrites, NumReads int

	CommitTS    uint64 // of a record
	Term, Index uint64 // of a Raft entry or snapshot; PointEntryCommitted has the Index
	Name        string // of a PROMISED record: the name that PREPARE has given the transaction
	IsOnePhase  bool   // of a COMMITTED record
	IsHeuristic bool   // of a COMMITTED or ABORTED record: RESOLVE wrote it
	IsDecision  bool   // of an ABORTED record: it is the anchor range's decision

	// InDoubt lists, in the trace event of a START record, the transactions that recovery has found
	// in doubt. It omits those of replicated ranges, which only a leader serves.
	InDoubt List[uint64]

	// Group is the range of an election, a leader lease, a Raft message or PointEntryCommitted, or
	// of Percolator's primary lock when another lock is rolled forward or back.
	Group string
	// Node is the node that did not reply before a timeout, for which a TERM record votes, or to
	// which a MEMBERS record is moving a replica. In the trace event of a vote that is refused with
	// ReasonAlreadyVoted, it is the candidate that has the vote.
	Node string
	// Raft is set in the trace event of a step-down, and of a repair of a follower's log.
	Raft RaftFacts
	// RaftRequest is set in a Raft message that names an entry.
	RaftRequest RaftRequest

	Sides List[List[string]] // of a partition: the nodes on each side
	Link  Link               // of DROP, DUP and DELAY, with only that fault set
}

// ReadsKey reports whether the payload of a read or of a SCAN statement shows that it reads a key.
func (p *Payload) ReadsKey(key string) bool {
	isInSpan := p.From <= key && (p.To == "" || key < p.To)
	return isInSpan && (p.NumKeys == 0 || slices.Contains(Items(p.Keys), key))
}

// PlannedParticipant is a range that a coordinator is about to ask to commit.
type PlannedParticipant struct {
	Range     string
	Node      string // the node that served the range at that time
	NumWrites int    // 0 if the transaction has only read or locked there
}

// KeySpan is the keys in [From, To). An empty To is unbounded. The span of one key
// ends at From+"\x00".
type KeySpan struct{ From, To string }
