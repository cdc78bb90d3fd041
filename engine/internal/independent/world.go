package independent

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
	"conclave/engine/view"
)

// Two events are independent if running them in either order gives the same state, so the model
// checker need try only one order. An event is a message delivery, a log sync or a timer, and a
// step is what a state machine does for one event. This file has the inputs of that analysis.

// Future describes what clients and fault injection may still do.
type Future struct {
	MayCrash       base.NodeID      // the node that may still crash; 0 for none
	Claims         []view.KeyAccess // the accesses of statements not yet submitted
	TakesTimestamp bool             // one of those statements allocates a timestamp
	Lossy          bool             // a message may still be dropped or duplicated
	MayCancel      bool             // a client may cancel a waiting operation
	// OneWriter is set if at most one transaction ever writes or locks. No other then meets its
	// locks, which do not block reads, and the transaction watermark has no effect.
	OneWriter bool
	// PreventsDeadlocks is set under wait-die and wound-wait, which can abort an active transaction
	// at any moment.
	PreventsDeadlocks bool
	// Compound has the transactions whose clients may submit another operation in the event that
	// answers the current one. No Footprint includes that operation.
	Compound []uint64
}

// Footprint describes the consequences of an event for its transaction, as far as other
// transactions can observe them. The zero value means that they are unknown.
type Footprint struct {
	Known          bool      // the other fields are complete
	Ends           bool      // the transaction finishes
	TakesTimestamp bool      // it allocates a timestamp
	Logs           bool      // it appends a WAL record on the node of the event
	Touches        KeySet    // the keys that a message touches at its participant
	Requests       []Request // the requests that it sends in the same step
}

// KeySet says which keys a message touches at its participant.
type KeySet uint8

// The key sets, from smallest to largest.
const (
	NoKeys    KeySet = iota
	NamedKeys        // the keys named in the message
	HeldKeys         // the keys that the transaction holds at the participant
	AllKeys          // all keys of the transaction, in any range
)

// Request is a request that a step sends. If its span covers several ranges, it goes to all at once
// if MustBeRemote is set, and otherwise to one after another.
type Request struct {
	Span         base.Span
	Writes       bool
	MustBeRemote bool    // the step is not independent if a range is on the coordinator's node
	IsLast       bool    // the reply from its last range finishes the transaction
	ConflictTS   base.TS // for a lock: a version newer than this aborts the transaction
}

// Txn is a transaction at its coordinator.
type Txn interface {
	Footprint(m msg.Message) Footprint            // the footprint of m at its recipient
	EachAccess(fn func(s base.Span, writes bool)) // the keys it has read and will write
	MayDrawTimestamp() bool                       // it may still allocate a timestamp
	IsDecided() bool                              // it can no longer be aborted
	OnlyReads() bool                              // it holds nothing that others can wait for
}

// Range is the participant of a range.
type Range interface {
	EachAccess(fn func(id base.TxnID, s base.Span, writes bool)) // keys held or waited for
	EachHolder(fn func(id base.TxnID))                           // lock holders and waiters
	EachQueued(fn func(m msg.Message))                           // the waiting requests
	UnchangedSince(key string, ts base.TS) bool                  // key has no version above ts
}

// World is the view of a cluster that Rules needs.
type World interface {
	IsUp(n base.NodeID) bool
	LogDurable(n base.NodeID) bool                   // the node's WAL has no unsynced record
	Locate(key string) (id base.RangeID, end string) // end is the range's Span.Hi
	NodeOf(r base.RangeID) base.NodeID
	UnfinishedTxns() int             // the oracle's count
	Messages(fn func(m msg.Message)) // in flight or held in an outbox
	// HasCompetingMessage reports whether another message of the same transaction and range is in
	// flight or held in the same direction as m, or can cause one, so that their order may matter.
	HasCompetingMessage(m msg.Message) bool
	Txn(n base.NodeID, id base.TxnID) Txn // nil if there is none
	Txns(fn func(id base.TxnID, t Txn))
	Range(r base.RangeID) Range // nil if its node is down
	Ranges(fn func(r Range))
}
