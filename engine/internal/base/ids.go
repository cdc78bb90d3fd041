package base

import (
	"math"
	"strconv"

	"conclave/engine/protocol"
	"conclave/engine/protocol/nodename"
	"conclave/engine/protocol/timestamp"
)

// NodeID identifies a node: 1 is n1. Zero means no node.
type NodeID uint32

// MaxNodes is the highest node ID.
const MaxNodes = 99

// Name returns the name that is shown to users.
func (n NodeID) Name(names nodename.Table) string { return names.Name(int(n)) }

// String returns the default name, such as n2. It is for tests and for data folders, whose nodes
// have no other names. A lint forbids it elsewhere.
func (n NodeID) String() string { return n.Name("") }

// NodeNames returns the names of nodes.
func NodeNames(names nodename.Table, ids []NodeID) []string {
	list := make([]string, len(ids))
	for i, id := range ids {
		list[i] = id.Name(names)
	}
	return list
}

// RangeID identifies a range. IDs are never reused.
type RangeID uint32

// String returns the name that is shown to users.
func (r RangeID) String() string { return "r" + strconv.FormatUint(uint64(r), 10) }

// Epoch counts the changes to a range's bounds or location. A request carries the epoch that its
// sender looked up, and a participant at another epoch answers WRONG_RANGE (rule X1 in
// protocol.md).
type Epoch uint32

// Addr is the address of a participant: a range at an epoch. The node that serves the range is
// looked up when a message is sent.
type Addr struct {
	Range RangeID
	Epoch Epoch
}

// TxnID numbers transactions from 1 in the order in which they begin, except for ReservedIDs. Zero
// means no transaction.
type TxnID uint64

// String returns the name that is shown to users.
func (t TxnID) String() string { return "T" + strconv.FormatUint(uint64(t), 10) }

// TS is a timestamp from the timestamp oracle or a clock. Zero precedes all timestamps.
type TS uint64

// MaxTS is greater than every timestamp that the oracle allocates.
const MaxTS TS = math.MaxUint64

// String formats the timestamp as it is shown to users: @7, or @1005.002n3 for a clock's.
func (t TS) String() string { return string(t.Append(make([]byte, 0, 16))) }

// Append appends the result of String to b.
func (t TS) Append(b []byte) []byte { return timestamp.Append(b, uint64(t)) }

// Incarnation counts the starts of a node, from 1.
type Incarnation uint32

// LSN is the log sequence number of a record in one node's log. LSNs start at 1 and have no gaps.
type LSN uint64

// Grant identifies one acquisition of a lock, by the incarnation of the granting node and a counter
// of the participant. PREPARE carries it, so that the participant detects a lock that was lost in
// the meantime (L5).
type Grant struct {
	Incarnation Incarnation
	Number      uint64
}

// Time is virtual time in nanoseconds since the cluster was created. Only package sim advances it.
type Time int64

// Text formats a duration as it is shown to users: 1.5ms.
func (t Time) Text() string { return timestamp.FormatDuration(int64(t)) }

// Protocol identifies the commit protocol of a transaction that spans several ranges. PREPARE
// carries it, so that an in-doubt participant knows how to find the outcome if the coordinator
// does not answer.
type Protocol = protocol.ID

// Isolation is the isolation level of a transaction.
type Isolation uint8

// The isolation levels; the zero value is the default.
const (
	Snapshot Isolation = iota
	ReadCommitted
	Serializable
)

// String returns the level's name in settings and tables.
func (i Isolation) String() string {
	if i > Serializable {
		return "Isolation(" + strconv.Itoa(int(i)) + ")"
	}
	return [...]string{"snapshot", "read-committed", "serializable"}[i]
}
