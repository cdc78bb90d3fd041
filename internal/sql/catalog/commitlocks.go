package catalog

import (
	"slices"

	"conclave/engine"
	"conclave/internal/engineapi/enginehook"
	"conclave/internal/protocol"
)

// A table lock that excludes writers is an exclusive lock on the schema key. When its transaction
// prepares, also within a COMMIT, the lock becomes a read intent, which admits the shared locks of
// writers (rules P2 and L7 in protocol.md). Only a write intent still makes others wait. So the
// catalog remembers a key that the transaction has written in the range of the schema key, and a
// writer that has been admitted reads that key. Its intent is placed in the same event as the read
// intent, and is as durable.

// LockedOutWriters records that t has got an exclusive lock on a key, which may be a schema key.
// Unlike Txn.Locked, that is not forgotten after an error.
func LockedOutWriters(t *Txn, key string) {
	if t.last(exclusiveGrant, key) < 0 {
		t.accesses = append(t.accesses, access{kind: exclusiveGrant, name: key})
	}
}

// HasLockedOutWriters reports whether LockedOutWriters has recorded a lock.
func HasLockedOutWriters(t *Txn) bool {
	return slices.ContainsFunc(t.accesses, func(a access) bool { return a.kind == exclusiveGrant })
}

// KeepTableLocks makes the table locks of t exclude writers until its outcome is known. It must precede
// Commit, and returns the writes that txn must buffer first: a marker for each table in whose range it has
// written nothing. PREPARE TRANSACTION always writes the markers, from which RecoverPreparedWrite learns of
// the locks. A COMMIT without writes needs none, because it only releases its locks.
func KeepTableLocks(c *Catalog, t *Txn, cluster *engine.Cluster, txn *engine.Txn, prepares bool) (ops []engine.Op) {
	if !HasLockedOutWriters(t) || (!prepares && !txn.HasWritten()) {
		return nil
	}
	for _, a := range t.accesses {
		if a.kind != exclusiveGrant || t.last(schemaWrite, a.name) >= 0 || !c.Look(t, a.name).IsTable() {
			continue
		}
		key, isWritten := firstWriteInRange(cluster, txn, a.name)
		if prepares || !isWritten {
			key = a.name + protocol.LockMarkerSuffix(t.ID)
			ops = append(ops, engine.Op{Kind: engine.OpDelete, Key: key, NoLock: true, SameSnapshot: true})
		}
		t.accesses = append(t.accesses, access{kind: keptLock, name: a.name, keys: &[]string{key}})
	}
	return ops
}

// firstWriteInRange returns the first key that txn has written in the range that has the given key.
func firstWriteInRange(cluster *engine.Cluster, txn *engine.Txn, key string) (written string, exists bool) {
	for _, r := range cluster.RangeViews() {
		if r.To == "" || key < r.To {
			w, exists := enginehook.Engine.FirstBufferedWrite(txn, r.From)
			return w.Key, exists && (r.To == "" || w.Key < r.To)
		}
	}
	return "", false
}

// KeptLock returns the key that a writer of a table must read, in order to wait for a prepared
// transaction that has locked the table.
func KeptLock(c *Catalog, table string) (key string, isLocked bool) {
	for _, t := range c.pending {
		if i := t.last(keptLock, table); i >= 0 && c.Store.Outcome(t.ID) == Undecided {
			return (*t.accesses[i].keys)[0], true
		}
	}
	return "", false
}
