package view

import "slices"

// OpKind is the kind of an operation.
type OpKind uint8

// The kinds of operation. Their values are released, so a new kind goes at the end.
const (
	OpGet OpKind = iota + 1
	OpPut
	OpDelete
	OpScan
	OpCPut
	OpIncr
	OpLock
	OpCommit
	OpRollback
	OpSavepoint // for these three, Key is the savepoint's name
	OpRollbackTo
	OpRelease
	OpPrepare // for these three, Key is the prepared transaction's name
	OpCommitPrepared
	OpRollbackPrepared
)

// OnSavepoint reports whether k is OpSavepoint, OpRollbackTo or OpRelease.
func (k OpKind) OnSavepoint() bool {
	return k == OpSavepoint || k == OpRollbackTo || k == OpRelease
}

// Op is one operation of a transaction.
type Op struct {
	Kind     OpKind
	Lock     LockMode // Get, Scan: locks each key returned; Lock: 0 means Exclusive
	IfLocked IfLocked // for an operation that locks; a plain read may use NoWait
	Part     OpPart   // for a statement of several operations
	// SameSnapshot makes a non-locking read use the snapshot of the previous operation, even under
	// ReadCommitted. After a read with SetsSnapshot, it uses the snapshot of that one.
	SameSnapshot bool
	// SetsSnapshot makes a non-locking read keep its snapshot for later reads with SameSnapshot,
	// whatever runs in between. On a Lock that only such locks precede, it moves the snapshot of the
	// transaction to after the grant.
	SetsSnapshot bool
	// NoLock makes a write of a pessimistic transaction skip the request for its key's lock. It is
	// for a caller that holds that lock already, or another one that all writers of the key take.
	//
	// On a Savepoint it has another meaning: RollbackTo also releases the locks that were acquired
	// since. Under two-phase locking, a key that was read keeps a shared lock.
	NoLock bool
	// Reverse makes a Scan start at the end of its span, and return its pairs in descending order.
	Reverse bool

	Key   string  // Scan: the first key; unused by Commit and Rollback
	To    string  // Scan: the exclusive end; "" is unbounded
	Value string  // Put
	Limit int     // Scan: 0 is unlimited
	By    int64   // Incr
	Old   *string // CPut: the expected value; nil expects no value
	New   *string // CPut: the new value; nil deletes

	// Keys, if not nil, makes a Scan a batched read of these keys; see [BatchedRead]. It is a pointer
	// so that operations can be compared with ==.
	Keys *[]string

	Filter RowFilter // Get, Scan: which changes of the keys read would matter; nil means all
}

// BatchedRead returns a Scan that reads the given keys with one request to each of their ranges. It
// returns the keys that have a value. It waits, locks and conflicts as a Get of each key would, and
// ignores the keys in between. The keys must ascend, and must not change until the result is there.
func BatchedRead(keys []string) Op {
	op := Op{Kind: OpScan, Keys: &keys}
	if len(keys) > 0 {
		op.Key, op.To = keys[0], keys[len(keys)-1]+"\x00"
	}
	return op
}

// BatchKeys returns the keys of a batched read, or nil for any other operation.
func (op *Op) BatchKeys() []string {
	if op.Keys == nil {
		return nil
	}
	return *op.Keys
}

// RowFilter describes a read whose result depends only on some of the keys or values that it
// returns. The history check reports no anomaly for a change that would not have altered that
// result.
type RowFilter interface {
	// Matters reports whether the result could differ if key had held other in place of read. A nil
	// value is absent.
	Matters(key string, read, other *string) bool
}

// Same reports whether two operations are equal, comparing Old, New and Keys by value.
func (op *Op) Same(other *Op) bool {
	a, b := *op, *other
	a.Old, a.New, b.Old, b.New, a.Filter, b.Filter = nil, nil, nil, nil, nil, nil
	a.Keys, b.Keys = nil, nil
	hasSameOperands := equalStrings(op.Old, other.Old) && equalStrings(op.New, other.New)
	return a == b && hasSameOperands && slices.Equal(op.BatchKeys(), other.BatchKeys())
}

func equalStrings(a, b *string) bool { return a == b || a != nil && b != nil && *a == *b }
