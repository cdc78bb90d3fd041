package engine

import (
	"context"

	"conclave/engine/internal/base"
	"conclave/engine/internal/client"
	"conclave/engine/internal/mutex"
	"conclave/engine/view"
)

// Txn is a transaction. It must be used by one goroutine at a time.
type Txn client.Handle

func txnOf(t *Txn) *client.Txn     { return client.Target[client.Txn]((*client.Handle)(t)) }
func txnMutex(t *Txn) *mutex.Mutex { return mutex.Of(txnOf(t).Clients()) }

// lockTxn locks the cluster and returns its mutex, for a deferred Unlock.
func lockTxn(t *Txn) *mutex.Mutex {
	mu := txnMutex(t)
	mu.Lock()
	return mu
}

// do runs an operation to completion. It is inlined, so the result stays on the caller's stack.
func (t *Txn) do(op *Op) *Result {
	r := new(Result)
	mutex.Do((*client.Handle)(t), op, r)
	return r
}

// Begin starts a transaction. It never waits and runs no events.
func (c *Cluster) Begin(o TxnOptions) (*Txn, error) {
	t, err := stateOf(c).mu.Begin((*client.Options)(&o))
	return (*Txn)(t.Handle()), err
}

// BeginContext is like Begin, but the transaction is rolled back when ctx ends, as in database/sql,
// unless it is prepared or committing. The waiting method, or the next one called, returns
// ErrCanceled; Rollback returns nil. The error names the key and its holder, and errors.Is also
// matches the context's error. A waiting Commit is rolled back too. If it is too far along for
// that, it returns its own result, which may be ErrOutcomeUnknown, or under NoProtocol
// ErrTxnAborted with the nodes that have committed their part.
func (c *Cluster) BeginContext(ctx context.Context, o TxnOptions) (*Txn, error) {
	t, err := stateOf(c).mu.BeginContext(ctx, (*client.Options)(&o))
	return (*Txn)(t.Handle()), err
}

// ID returns the transaction's number: 4 for T4.
func (t *Txn) ID() uint64 { return uint64(txnOf(t).ID()) }

// Node returns the name of the transaction's coordinator.
func (t *Txn) Node() string { return txnOf(t).NodeName() }

// StartTS returns the timestamp allocated at Begin. After PlaceOracle it is 0 until the first data
// operation has ended.
func (t *Txn) StartTS() uint64 { return uint64(txnOf(t).Start()) }

// Snapshot returns the timestamp at which the transaction reads: StartTS, AsOf, or under
// ReadCommitted that of its last statement.
func (t *Txn) Snapshot() (ts uint64) {
	txnMutex(t).With(func() { ts = uint64(txnOf(t).Snapshot()) })
	return ts
}

// State returns "active", "waiting", "failed" or "ended". A failed transaction was aborted by an
// error, and its client has not ended it yet.
func (t *Txn) State() (state string) {
	txnMutex(t).With(func() { state = txnOf(t).State() })
	return state
}

// HasWritten reports whether the transaction has buffered a write.
func (t *Txn) HasWritten() (wrote bool) {
	txnMutex(t).With(func() { wrote = txnOf(t).HasWritten() })
	return wrote
}

// FirstBufferedWrite returns the buffered write with the smallest key at or after from.
func (t *Txn) FirstBufferedWrite(from string) (_ view.Write, exists bool) {
	defer lockTxn(t).Unlock()
	w, exists := txnOf(t).FirstBufferedWrite(from)
	return view.Write{Key: w.Key, Value: w.Value.Data, Deleted: w.Value.Tombstone}, exists
}

// Get returns the value of a key, and whether it has one.
func (t *Txn) Get(key string) (value string, found bool, err error) {
	r := t.do(&Op{Kind: OpGet, Key: key})
	return r.Value, r.Found, r.Err
}

// Put writes a value. The strings are retained, not copied.
func (t *Txn) Put(key, value string) error {
	// Usually a write only goes into the transaction's own buffer, which needs no mutex.
	if mutex.CanWriteUnlocked(txnOf(t)) {
		return txnOf(t).BufferWrite(key, base.Value{Data: value})
	}
	return t.do(&Op{Kind: OpPut, Key: key, Value: value}).Err
}

// Delete deletes a key.
func (t *Txn) Delete(key string) error {
	if mutex.CanWriteUnlocked(txnOf(t)) {
		return txnOf(t).BufferWrite(key, base.Value{Tombstone: true})
	}
	return t.do(&Op{Kind: OpDelete, Key: key}).Err
}

// CompareAndPut writes new if the current value equals expected, and otherwise returns
// ErrConditionFailed. In both arguments, nil means no value.
func (t *Txn) CompareAndPut(key string, expected, new *string) error {
	return t.do(&Op{Kind: OpCPut, Key: key, Old: expected, New: new}).Err
}

// Increment adds to a 64-bit integer value and returns the sum. A missing key counts as 0.
func (t *Txn) Increment(key string, by int64) (string, error) {
	r := t.do(&Op{Kind: OpIncr, Key: key, By: by})
	return r.Value, r.Err
}

// Lock acquires the exclusive lock of a key.
func (t *Txn) Lock(key string) error { return t.do(&Op{Kind: OpLock, Key: key}).Err }

// Scan calls fn for the pairs in [from, to), in key order, until fn returns false. An empty to or a
// limit of 0 is unbounded. All pairs are read before the first call, so fn may use the transaction.
func (t *Txn) Scan(from, to string, limit int, fn func(key, value string) bool) error {
	return mutex.Scan(txnOf(t), &Op{Kind: OpScan, Key: from, To: to, Limit: limit}, fn)
}

// Commit makes the transaction's writes visible atomically. It ends the transaction whatever the
// result, except ErrWaiting.
func (t *Txn) Commit() (CommitInfo, error) {
	r := t.do(&Op{Kind: OpCommit})
	return r.Commit, r.Err
}

// Rollback aborts the transaction. It returns ErrNoTxn if the transaction has already ended.
func (t *Txn) Rollback() error { return t.do(&Op{Kind: OpRollback}).Err }

// Savepoint names the current state of the transaction's writes. A reused name hides the earlier
// savepoint. It sends no message.
func (t *Txn) Savepoint(name string) error { return t.do(&Op{Kind: OpSavepoint, Key: name}).Err }

// RollbackTo undoes the writes made since a savepoint, and discards later savepoints. It keeps that
// savepoint, all locks and the read set. It returns ErrNoSuchSavepoint for an unknown name.
func (t *Txn) RollbackTo(name string) error { return t.do(&Op{Kind: OpRollbackTo, Key: name}).Err }

// Release discards a savepoint and all later ones, and keeps the writes.
func (t *Txn) Release(name string) error { return t.do(&Op{Kind: OpRelease, Key: name}).Err }

// SetIsolation changes the isolation level. It returns ErrTxnOpen if the transaction has already
// read or written. The snapshot remains the one taken at Begin.
func (t *Txn) SetIsolation(level Isolation) error {
	defer lockTxn(t).Unlock()
	return txnOf(t).SetIsolation(level)
}

// RenewSnapshot moves the snapshot to the present, unless the transaction has already read or
// written. It reports whether the snapshot is then at the present.
func (t *Txn) RenewSnapshot() bool {
	defer lockTxn(t).Unlock()
	return txnOf(t).RenewSnapshot()
}

// SetReadOnly makes the transaction read-only, under the same condition as SetIsolation.
func (t *Txn) SetReadOnly() error {
	defer lockTxn(t).Unlock()
	return txnOf(t).SetReadOnly()
}
