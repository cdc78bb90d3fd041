package view

import (
	"slices"
	"time"

	"conclave/engine/internal/base"
)

// Node is a row of NODES.
type Node struct {
	Node    string
	State   string // NodeUp, NodeDown, NodeRecovering, NodeDraining or NodeRemoved
	Ranges  int
	InDoubt int
	Armed   []string // its armed crash points, as "point" or "point n"
}

// ArmedCrashPoint is a crash that is set at a crash point of a node.
type ArmedCrashPoint struct {
	Number      int // armed crash points are numbered from 1, in the order in which they were set
	Node, Point string
	Count       int // it fires when the point has been reached this many more times
}

// Breakpoint is the breakpoint at which the cluster is paused.
type Breakpoint struct {
	Node, Point string
	Txn         uint64
	Now         bool // the cluster is at the point; false once STEP has moved past it
}

// Step is the result of Cluster.Step.
type Step struct {
	Taken int      // number of events run
	Lines []uint64 // the length of the trace before each of the first events
	Whole bool     // it ran to completion; false if Interrupt stopped it early
}

// Txn is a row of TXNS: a transaction that has not finished on every node.
type Txn struct {
	Txn         uint64
	State       string // TxnActive, TxnFailed, TxnCommitting or TxnInDoubt
	Isolation   string
	Mode        string // ModeOptimistic, ModePessimistic or ModeLocking
	Coordinator string
	StartTS     uint64
	ReadOnly    bool
	Priority    string // "high" or "low"; "" for the normal priority
}

// Lock is a row of LOCKS.
type Lock struct {
	Node    string
	Key     string
	Txn     uint64
	Mode    string // LockExclusive, LockShared, LockIntent or LockReadIntent
	Waiters []string
}

// Version is a row of VERSIONS.
type Version struct {
	Key      string
	CommitTS uint64
	Value    string
	Deleted  bool
	Txn      uint64
	Node     string
}

// Record is a row of WAL.
type Record struct {
	Node   string
	LSN    uint64
	Range  string // "r1", or "" for a record of the node or of a coordinator
	Type   string
	Txn    uint64 // 0 for none
	Synced bool
	Detail string
	// Uncommitted marks a Raft entry that its group has not committed. Such a record has no effect,
	// whatever its type.
	Uncommitted bool
	// Heuristic marks a COMMITTED or ABORTED record that RESOLVE wrote.
	Heuristic bool
	// ReadOnly marks the one-phase COMMITTED record of a range in which nothing was written.
	ReadOnly bool
	// Content is Detail without the term and index of a Raft entry or snapshot.
	Content string
	// Forced marks a record that must be durable before the protocol goes on. Nothing waits for any
	// other record, such as END.
	Forced bool

	Payload Payload // Detail as typed data
}

// Range is a row of RANGES. An empty From or To is unbounded.
type Range struct {
	Range    string
	From, To string
	Node     string
	Epoch    uint64
}

// RangeOf returns the range that contains key. ranges are all ranges of a cluster, in key order.
func RangeOf(ranges []Range, key string) Range {
	return ranges[slices.IndexFunc(ranges, func(r Range) bool {
		return r.To == "" || key < r.To
	})]
}

// Stat is a row of STATS.
type Stat struct {
	Name  string
	Value int64
}

// Status is the result of Cluster.Status.
type Status struct {
	Txn      uint64
	Outcome  string // one of the Outcome constants
	CommitTS uint64
	Phases   int // known only if the commit was reported to the client; else -1
	Records  []NodeRecord
	Split    bool // only some participants committed: under three-phase commit, or under none

	// Uncommitted lists the indexes of the Records that are uncommitted Raft entries, as in Record.
	Uncommitted []int

	// Heuristics lists the operator's decisions (RESOLVE) that a log or a participant still records.
	// They do not affect Outcome, which is the real decision.
	Heuristics []Heuristic
}

// Heuristic is a heuristic decision on one participant of a transaction.
type Heuristic struct {
	Participant string // its node or, in a replicated cluster, its range
	Commit      bool
}

// NodeRecord is a record of a transaction in a node's log.
type NodeRecord struct {
	Node     string
	Record   string // RecordPrepared, RecordCommitted, ...
	ReadOnly bool   // as in Record
}

// Counters holds the cluster's progress counters. Callers compare them before and after a
// statement.
type Counters struct {
	Events   uint64 // events run
	Now      int64  // virtual time
	Messages int64  // messages sent
	Records  int64  // log records appended
	Held     bool   // the cluster is paused at a breakpoint
	AllUp    bool   // no node is down
	Resumed  bool   // Cluster.Finished has tickets to return

	HasRetiredNode bool // a node is draining or has been removed

	// ForcedWrites counts the forced log records of transactions, on every replica, while the trace
	// or the history is recorded.
	ForcedWrites int64
	// NonTxnMessages counts those of Messages that belong to no transaction, such as Raft's heartbeats
	// and elections.
	NonTxnMessages int64
}

// Link holds the injected faults of the link from one node to another.
type Link struct {
	From, To  string
	Drop, Dup int // how many of the next messages are dropped, or duplicated
	Delay     time.Duration
}

// Message is a row of MESSAGES: a message in flight.
type Message struct {
	Message  string // "m12"
	From, To string
	Kind     string
	Txn      uint64
	At       int64 // virtual time of its arrival
	Text     string
	Says     Facts // Text as structured fields
	Range    string
	Raft     string // the arguments of a Raft message: "prev 2/1, entry #3"
	Payload  Payload
}

// Facts holds the content of a message in flight. Of its fields, Key, Value, Status, Why, TS and
// Index are what the methods Key, Value, Status, Reason, Timestamp and EntryIndex of [Trace] return
// for the message. In a Raft message, Who is the range and Count the term. Request is unused, and
// Text, if set, is what the method String returns.
type Facts = base.Facts

// Duration converts virtual time to a time.Duration.
func Duration(d base.Time) time.Duration { return time.Duration(d) }
