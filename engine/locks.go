package engine

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/mutex"
	"conclave/engine/view"
)

type (
	// LockMode is the strength of a lock. [view.LockMode] has the values.
	LockMode = view.LockMode
	// IfLocked is the wait policy of an operation that another transaction blocks. The zero value
	// waits. Settings.LockTimeout bounds the wait of a write or a lock request, but not that of a
	// Commit or of a read that takes no lock. [view.IfLocked] has the values.
	IfLocked = view.IfLocked
	// RowFilter says which changes of the keys of a read would alter its result. [view.RowFilter]
	// has the methods.
	RowFilter = view.RowFilter
)

// The lock modes.
const (
	Shared    = view.Shared    // compatible with other shared locks; blocks writers
	Exclusive = view.Exclusive // compatible with no other lock
)

// Priority ranks a transaction among those that wait for the same keys. A higher priority goes
// first in a key's queue, and a deadlock aborts a transaction of the lowest priority in the cycle.
// A priority takes no lock away from its holder, and does not affect write-write conflicts.
// The values are [PriorityLow], [PriorityNormal] and [PriorityHigh].
type Priority = base.Priority

// The priorities. The zero value is PriorityNormal.
const (
	PriorityLow    = base.PriorityLow
	PriorityNormal = base.PriorityNormal
	PriorityHigh   = base.PriorityHigh
)

// DeadlockPolicy says how deadlocks are handled. Under each policy, the transaction that is aborted
// gets ErrDeadlock. A transaction is older than those that began after it. The values are
// [DetectDeadlocks], [WaitDie] and [WoundWait].
type DeadlockPolicy = base.DeadlockPolicy

// The deadlock policies. The zero value is DetectDeadlocks.
const (
	// DetectDeadlocks finds wait-for cycles, and aborts one transaction of each.
	DetectDeadlocks = base.DetectDeadlocks
	// WaitDie aborts a transaction that would wait for an older one.
	WaitDie = base.WaitDie
	// WoundWait aborts a transaction for which an older one would wait, unless it is prepared. If it
	// is idle then, its next operation returns the error.
	WoundWait = base.WoundWait
)

// The wait policies.
const (
	// NoWait returns ErrLocked. Unlike with TxnOptions.NoWait, the request does not stay queued.
	NoWait = view.NoWait
	// SkipLocked omits the key from the result.
	SkipLocked = view.SkipLocked
	// TimeOut applies Settings.LockTimeout to a Commit too. It is for the commit of an autocommit
	// statement.
	TimeOut = view.TimeOut
)

// The values of Op.Part, which groups several operations into one statement, as SQL does. Mark the
// first with FirstPart and the others with NextPart. One Settings.LockTimeout then covers the whole
// statement, including its reads. If an operation fails with ErrLocked, the locks that the
// statement has taken are released, and the caller must undo its writes with a savepoint.
const (
	FirstPart = view.FirstPart
	NextPart  = view.NextPart
)

// ErrLocked means that the operation would have had to wait, or waited for Settings.LockTimeout.
// The transaction stays open, with the locks that it held before.
var ErrLocked = view.ErrLocked

// LockFor locks a key in the given mode. A shared lock can be upgraded to an exclusive one.
func (t *Txn) LockFor(key string, mode LockMode, policy IfLocked) error {
	return t.do(&Op{Kind: OpLock, Key: key, Lock: mode, IfLocked: policy}).Err
}

// GetFor locks a key, whether or not it has a value, and then reads it.
func (t *Txn) GetFor(key string, mode LockMode, policy IfLocked) (string, bool, error) {
	r := t.do(&Op{Kind: OpGet, Key: key, Lock: mode, IfLocked: policy})
	return r.Value, r.Found, r.Err
}

// ScanFor returns the pairs that Scan would find in [from, to), and locks each key. With a limit
// and SkipLocked under ReadCommitted, it implements a job queue.
func (t *Txn) ScanFor(from, to string, limit int, mode LockMode, policy IfLocked) ([]Pair, error) {
	var pairs []Pair
	op := &Op{Kind: OpScan, Key: from, To: to, Limit: limit, Lock: mode, IfLocked: policy}
	err := mutex.Scan(txnOf(t), op, func(key, value string) bool {
		pairs = append(pairs, Pair{Key: key, Value: value})
		return true
	})
	return pairs, err
}

// IsOlder reports whether a transaction is older than another, as the deadlock policies see it.
func (t Tooling) IsOlder(txn, other uint64) bool {
	defer lock(t.cluster).Unlock()
	return worldOf(t.cluster).Shared.Ages.IsOlder(base.TxnID(txn), base.TxnID(other))
}
