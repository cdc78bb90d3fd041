package catalog

import (
	"slices"

	"conclave/sql/internal/lazymap"
	"conclave/sql/schema"
)

// What a transaction has done to tables and sequences. Catalog.Commit checks these accesses for
// conflicts. The catalog clock counts commits, and a descriptor is a table's schema as stored under
// its name. A counter is the key behind a sequence; it is normally advanced in a separate
// transaction, so that it is never rolled back.

// Since returns the catalog clock of the snapshot of a statement that starts now.
func (c *Catalog) Since(t *Txn) uint64 {
	if t.IsReadCommitted() {
		c.resolvePending()
		return c.clock
	}
	return t.beganAt
}

// HasSchemaChanged reports whether any schema change has committed since the snapshot of t.
func (c *Catalog) HasSchemaChanged(t *Txn) bool {
	c.resolvePending()
	if c.clock == t.beganAt {
		return false
	}
	for _, cached := range c.tables {
		if cached.schemaChangedAt > t.beganAt {
			return true
		}
	}
	return false
}

// Renew records that t has taken a new snapshot before its first read.
func (c *Catalog) Renew(t *Txn) {
	c.resolvePending()
	t.beganAt = c.clock
}

// WroteRows records that t wrote rows of a table, after reading its schema at clock since.
func (c *Catalog) WroteRows(t *Txn, table *schema.Table, since uint64) {
	c.add(t, rowAccess(t, table, since))
}

func rowAccess(t *Txn, table *schema.Table, since uint64) access {
	a := access{kind: rowWrite, name: table.Name, table: table, since: since}
	a.change = change{effects: WritesRows, isLocked: t.LockOf(table.Name) != 0}
	a.conflicting = conflictingWith(WritesRows)
	if a.isLocked {
		a.ordered = allConflicting
	}
	return a
}

// WroteSchema records that t wrote a descriptor. table is nil after DROP TABLE.
func (c *Catalog) WroteSchema(t *Txn, name string, table *schema.Table, since uint64) {
	c.add(t, access{kind: schemaWrite, name: name, table: table, since: since})
}

// NoteRename records that a transaction gives a sequence or a type a new name.
func (c *Catalog) NoteRename(from, to string) { c.entry(from).renamedTo = to }

// RenamedTo returns the name that NoteRename has recorded, or "".
func (c *Catalog) RenamedTo(name string) string {
	if cached := c.tables[name]; cached != nil {
		return cached.renamedTo
	}
	return ""
}

// AddedLabel records that t ran ADD VALUE on an enum.
func (t *Txn) AddedLabel(enum, label string) {
	t.accesses = append(t.accesses, access{kind: labelAdded, name: enum + "\x00" + label})
}

// HasAddedLabel reports whether AddedLabel has recorded a label.
func (t *Txn) HasAddedLabel(enum, label string) bool {
	return slices.ContainsFunc(t.accesses, func(a access) bool {
		return a.kind == labelAdded && a.name == enum+"\x00"+label
	})
}

// HasAddedLabels reports whether AddedLabel has recorded any label.
func (t *Txn) HasAddedLabels() bool {
	return slices.ContainsFunc(t.accesses, func(a access) bool { return a.kind == labelAdded })
}

// Knows reports whether a table has, or once had, the name.
func (c *Catalog) Knows(name string) bool { return c.tables[name] != nil }

// LockedParent records that t holds the exclusive lock on a row of a referenced table.
func (t *Txn) LockedParent(key string) {
	lazymap.Set(&t.lockedParents, key, true)
}

// HasLockedParent reports whether LockedParent was called with key.
func (t *Txn) HasLockedParent(key string) bool { return t.lockedParents[key] }

// HasSavepoint reports whether the transaction has a savepoint.
func (t *Txn) HasSavepoint() bool {
	return slices.ContainsFunc(t.accesses, func(a access) bool { return a.kind == savepointMark })
}

// ChangedRow records that t updated or deleted the row with the given key.
func (t *Txn) ChangedRow(key string) {
	lazymap.Set(&t.changedRows, key, true)
}

// HasChangedRow reports whether ChangedRow was called with key.
func (t *Txn) HasChangedRow(key string) bool { return t.changedRows[key] }

// Block is a range of reserved values of a counter: from Next up to Last.
type Block struct{ Next, Last int64 }

// RowIDs returns the unused row numbers that this process has reserved from a counter.
func (c *Catalog) RowIDs(key string) *Block {
	if c.rowIDs[key] == nil {
		lazymap.Set(&c.rowIDs, key, &Block{Next: 1})
	}
	return c.rowIDs[key]
}

// ResetCounterTo records that t wrote count to a sequence's counter. Until t ends, it advances the
// counter with its own writes.
func (c *Catalog) ResetCounterTo(t *Txn, key string, count int64) {
	delete(c.rowIDs, key)
	t.accesses = append(t.accesses, access{kind: counterReset, name: key})
	t.counters = append(t.counters, Counter{Key: key, Count: count})
}

// Counter is the state of a counter from one ResetCounterTo on.
type Counter struct {
	Key       string
	Count     int64
	isChanged bool
}

// SetCount records the new value of a counter, if t owns that.
func (t *Txn) SetCount(key string, count int64) {
	if counter := t.counterOf(key); counter != nil {
		counter.Count = count
		counter.isChanged = true
	}
}

// counterOf returns the state of a counter that t owns, or nil.
func (t *Txn) counterOf(key string) *Counter {
	for i := len(t.counters) - 1; i >= 0; i-- {
		if t.counters[i].Key == key {
			return &t.counters[i]
		}
	}
	return nil
}

// rollBackCounters drops the counters whose resets are no longer among the accesses.
func (t *Txn) rollBackCounters(keepsLocks bool) {
	if t.counters == nil {
		return
	}
	n := 0
	for _, a := range t.accesses {
		if a.kind == counterReset {
			n++
		}
	}
	if keepsLocks && (t.Options.Pessimistic || t.Options.Locking) {
		for _, counter := range t.counters[n:] {
			lazymap.Set(&t.lockedCounters, counter.Key, true)
		}
	}
	t.counters = t.counters[:n]
	t.hasRolledBackCounters = slices.ContainsFunc(t.counters,
		func(c Counter) bool { return c.isChanged })
}

// HasRolledBackCounters reports whether ROLLBACK TO may have undone t's writes of its counters.
func (t *Txn) HasRolledBackCounters() bool { return t.hasRolledBackCounters }

// TakeRolledBackCounters returns the counters that t must write again, and forgets that it must.
func (t *Txn) TakeRolledBackCounters() (list []Counter) {
	t.hasRolledBackCounters = false
	for i, c := range t.counters {
		isReplaced := slices.ContainsFunc(t.counters[i+1:], func(o Counter) bool { return o.Key == c.Key })
		if c.isChanged && !isReplaced {
			list = append(list, c)
		}
	}
	return list
}

// OwnsCounter reports whether t has reset a counter.
func (t *Txn) OwnsCounter(key string) bool { return t.last(counterReset, key) >= 0 }

// AdvancesCounter reports whether t must read and write a counter itself. That is so if it owns the counter, or has
// kept its lock after a ROLLBACK TO: a side transaction would wait for that lock forever.
func (t *Txn) AdvancesCounter(key string) bool {
	return t.OwnsCounter(key) || t.lockedCounters[key]
}

// Drew records that t has drawn a value from a sequence, whose counter a side transaction advanced.
func (t *Txn) Drew(key string) {
	if !t.IsReadCommitted() {
		lazymap.Set(&t.drawn, key, true)
	}
}

// CanWriteCounter reports whether t can write a counter. It cannot after Drew: that other
// transaction committed after t's snapshot, so the write would conflict.
func (t *Txn) CanWriteCounter(key string) bool { return !t.drawn[key] }
