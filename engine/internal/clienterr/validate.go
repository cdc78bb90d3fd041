package clienterr

import (
	"conclave/engine/operation"
	"conclave/engine/tooling"
	"conclave/engine/view"
)

// Size limits, in bytes.
const (
	MaxKey   = 1024
	MaxValue = operation.MaxValue
)

// CheckKey returns ErrLimit if key is empty or too long.
func CheckKey(key string) error {
	if key == "" || len(key) > MaxKey {
		return lengthError("key", len(key), MaxKey)
	}
	return nil
}

// CheckName returns ErrLimit if the name of a savepoint or prepared transaction is empty or too
// long.
func CheckName(name string) error {
	if name == "" || len(name) > MaxKey {
		return lengthError("name", len(name), MaxKey)
	}
	return nil
}

// CheckValue returns ErrLimit if value is too long.
func CheckValue(value string) error {
	if len(value) > MaxValue {
		return lengthError("value", len(value), MaxValue)
	}
	return nil
}

func lengthError(what string, length, limit int) error {
	if length == 0 {
		return Limitf("a %s cannot be empty.", what)
	}
	return Limitf("a %s has at most %d bytes, not %d.", what, limit, length)
}

// Limitf returns an ErrLimit with a formatted message.
func Limitf(format string, args ...any) error { return view.Errorf(view.ErrLimit, format, args...) }

func readOnlyError(op *view.Op) error {
	return &view.Error{
		Kind: view.ErrReadOnly, Key: op.Key,
		Message: "the transaction is READ ONLY: it cannot write or lock.",
	}
}

// checkLockOptions validates the lock mode and the wait policy of op.
func checkLockOptions(op *view.Op, readOnly bool) error {
	isRead := operation.Of(op.Kind).OnlyReads()
	switch {
	case op.Lock > view.Exclusive || op.IfLocked > view.TimeOut:
		return Limitf("the lock mode must be Shared or Exclusive, optionally with NoWait or SkipLocked.")
	case isRead && op.Lock == 0 && op.IfLocked == view.NoWait: // valid: a read that fails at an intent
	case op.Kind != view.OpLock && (!isRead || op.Lock == 0):
		return Limitf("a lock mode or SkipLocked applies only to a lock or a locking read.")
	case !isRead && op.IfLocked == view.SkipLocked:
		return Limitf("only a read can skip locked keys.")
	case readOnly:
		return readOnlyError(op)
	}
	return nil
}

// checkScan validates the limit of a scan, and the keys of a batched read.
func checkScan(op *view.Op) error {
	keys := op.BatchKeys()
	switch {
	case op.Limit < 0:
		return Limitf("a limit must not be negative. 0 means no limit.")
	case op.Keys == nil:
		return nil
	case len(keys) == 0:
		return Limitf("a batched read needs at least one key.")
	case op.Limit > 0 || op.Reverse || op.IfLocked == view.SkipLocked:
		return Limitf("a batched read reads all its keys. It cannot have Limit, Reverse or SkipLocked.")
	case keys[0] < op.Key || (op.To != "" && keys[len(keys)-1] >= op.To):
		return Limitf("the keys of a batched read must lie in [Key, To). view.BatchedRead sets both.")
	}
	for i, key := range keys {
		if err := CheckKey(key); err != nil {
			return err
		}
		if i > 0 && keys[i-1] >= key {
			return Limitf("the keys of a batched read must ascend, but %q follows %q.", key, keys[i-1])
		}
	}
	return nil
}

// CheckOp validates op, independently of what its transaction has done so far.
func CheckOp(op *view.Op, readOnly bool) error {
	// As in PostgreSQL, a read-only transaction may lock a table (rule L18 in protocol.md).
	if readOnly && op.Kind == view.OpLock && op.Filter == (tooling.TableLock{}) {
		readOnly = false
	}
	if op.Lock != 0 || op.IfLocked != 0 {
		if err := checkLockOptions(op, readOnly); err != nil {
			return err
		}
	}
	switch {
	case op.Kind == view.OpScan:
		return checkScan(op)
	case op.Reverse, op.Keys != nil:
		return Limitf("only a scan can have Reverse or Keys.")
	case op.Kind.OnSavepoint():
		return CheckName(op.Key)
	case operation.Of(op.Kind).OnlyReads():
		return CheckKey(op.Key)
	case !operation.AccessesKeys(op.Kind):
		return Limitf("operation kind %d is not a key operation.", op.Kind)
	}
	if readOnly {
		return readOnlyError(op)
	}
	if err := CheckKey(op.Key); err != nil {
		return err
	}
	if op.New != nil {
		if err := CheckValue(*op.New); err != nil {
			return err
		}
	}
	return CheckValue(op.Value)
}
