package database

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/sql/catalog"
)

// This file is for `conclave race`, which returns to one state after each run, and skips the orders of
// statements that touch different keys.

// Values returns the committed value of each key.
func (db *DB) Values() map[string]string {
	db.lock()
	defer db.unlock()
	all := map[string]string{}
	db.cluster().EachValue(func(key, value string) { all[key] = value })
	return all
}

// Write is the committed state of a key.
type Write struct {
	Key, Value string
	Exists     bool
}

// Written returns, in order, the keys that statements have tried to write since RecordAccesses or
// SetValues.
func (db *DB) Written() (all []Write, err error) {
	err = db.retryWhileBlocked(func() error {
		all, err = db.readWritten()
		return err
	})
	return all, err
}

// retryWhileBlocked calls attempt with the mutex, until it does not return engine.ErrWaiting. attempt
// must not wait for a key's lock, because the holder needs the mutex to end its transaction.
func (db *DB) retryWhileBlocked(attempt func() error) error {
	const timeout = 10 * time.Second
	start := time.Now()
	for pause := time.Millisecond; ; pause += time.Millisecond {
		db.lock()
		err := attempt()
		db.unlock()
		if !errors.Is(err, engine.ErrWaiting) {
			return err
		}
		if time.Since(start) >= timeout {
			return fmt.Errorf("the application must end a transaction that has held a lock for %v: %w", timeout, err)
		}
		time.Sleep(pause)
	}
}

func (db *DB) readWritten() (all []Write, err error) {
	txn, err := db.cluster().Begin(engine.TxnOptions{ReadOnly: true, NoWait: true})
	if err != nil {
		return nil, err
	}
	defer txn.Rollback()
	for _, key := range slices.Sorted(maps.Keys(db.written)) {
		w := Write{Key: key}
		if w.Value, w.Exists, err = txn.Get(key); err != nil {
			return nil, err
		}
		all = append(all, w)
	}
	return all, nil
}

// SetValues returns to the result that Values had at RecordAccesses, by writing the keys that differ.
// Unlike RESET, it keeps the cluster, and its cost does not depend on the size of the data. It waits for
// the transactions that have locked those keys, such as an application's heartbeat.
func (db *DB) SetValues(saved map[string]string) error {
	return db.retryWhileBlocked(func() error { return db.setValues(saved) })
}

func (db *DB) setValues(saved map[string]string) error {
	written, err := db.readWritten()
	if err != nil {
		return err
	}
	txn, err := db.cluster().Begin(engine.TxnOptions{NoWait: true})
	if err != nil {
		return err
	}
	defer db.console.Settle()
	defer txn.Rollback()
	schemas := db.console.Catalog()
	for _, w := range written {
		key, op := w.Key, engine.Op{Kind: engine.OpDelete, Key: w.Key}
		switch value, existed := saved[key]; {
		case existed == w.Exists && value == w.Value:
			continue
		case existed:
			op.Kind, op.Value = engine.OpPut, value
		}
		schemas.Sees(new(catalog.Txn), &op)
		if strings.Contains(key, "#/") { // a counter, of which the catalog may have reserved values
			*schemas.RowIDs(key) = catalog.Block{Next: 1}
		}
		if op.Kind == engine.OpPut {
			err = txn.Put(key, op.Value)
		} else {
			err = txn.Delete(key)
		}
		if err != nil {
			return err
		}
	}
	if _, err = txn.Commit(); err != nil {
		return err
	}
	clear(db.accesses)
	for _, c := range db.conns {
		if c.txn != nil && c.SQL.Txn.HasWritten() {
			return nil // it may yet commit one of the written keys
		}
	}
	clear(db.written)
	return nil
}

// Access is a read or a write of the keys in [From, To), or of the key From if To is "". A shared lock
// counts as a read, and an exclusive one as a write.
type Access struct {
	From, To string
	IsWrite  bool
}

// RecordAccesses makes the connections record the keys that their statements touch.
func (db *DB) RecordAccesses() {
	db.lock()
	defer db.unlock()
	db.accesses, db.written = map[uint32][]Access{}, map[string]bool{}
}

// TakeAccesses returns what a connection has touched since the last call, except for sequences.
func (db *DB) TakeAccesses(id uint32) []Access {
	db.lock()
	defer db.unlock()
	defer delete(db.accesses, id)
	return db.accesses[id]
}

// TakeRacingCreate returns the latest CREATE ... IF NOT EXISTS since the last call that has waited for another
// creator of its object, and was then skipped. It returns "" if there is none, or without RecordAccesses.
func (db *DB) TakeRacingCreate() (text string) {
	db.lock()
	defer db.unlock()
	text, db.racingCreate = db.racingCreate, ""
	return text
}

func (c *Conn) recordAccess(op *engine.Op, inSideTxn bool) {
	a := Access{From: op.Key, IsWrite: op.Lock == engine.Exclusive}
	switch {
	case !operation.AccessesKeys(op.Kind):
		return
	case op.Keys != nil:
		for _, key := range *op.Keys {
			a.From = key
			c.db.accesses[c.ID] = append(c.db.accesses[c.ID], a)
		}
		return
	case op.Kind == engine.OpScan:
		a.To = op.To
	case op.Kind == engine.OpLock:
		a.IsWrite = op.Lock != engine.Shared
	case operation.Of(op.Kind).Writes():
		c.db.written[op.Key] = true
		if inSideTxn {
			return
		}
		a.IsWrite = true
	}
	c.db.accesses[c.ID] = append(c.db.accesses[c.ID], a)
}
