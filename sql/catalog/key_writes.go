package catalog

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/operation"
	"conclave/sql/internal/lazymap"
	"conclave/sql/schema"
)

// This file finds the tables that a write of a key-value statement could damage, and has such
// writes judged at their commit.

// KeyWrite is a write of a key-value statement. It may have failed, or have been rolled back to a savepoint.
type KeyWrite struct {
	Key string
	// IsBlind is set if the store commits the write whatever a concurrent transaction has done to its key.
	IsBlind bool
}

// KeyChecker judges the rows that a commit would leave.
type KeyChecker interface {
	// CheckCommit fails if the commit of t could damage a table, alone or with one of the undecided transactions
	// that are committing. It reports the rows that t writes by key with WroteRowKey.
	CheckCommit(t *Txn, committing []*Txn) error
	// AllowsTakenPrefix reports whether a transaction may commit despite Txn.FoundPrefixTaken, as in an old saved run.
	AllowsTakenPrefix() bool
}

// WroteKey records an operation of a key-value statement of t, if it is a write.
func (t *Txn) WroteKey(op *engine.Op) {
	if !operation.Of(op.Kind).Writes() {
		return
	}
	o := &t.Options
	isValidated := o.Isolation != engine.ReadCommitted || o.Pessimistic || o.Locking
	isOverwrite := op.Kind == engine.OpPut || op.Kind == engine.OpDelete
	t.keyWrites = append(t.keyWrites, KeyWrite{op.Key, isOverwrite && !isValidated})
}

// KeyWrites returns what WroteKey has recorded.
func (t *Txn) KeyWrites() []KeyWrite { return t.keyWrites }

// NameIn returns the name of the only table that a key can belong to.
func NameIn(key string) string {
	if i := strings.IndexAny(key, "/@#"); i >= 0 {
		return key[:i]
	}
	return key
}

// MayOwn is false if no table or other object can own a key.
func (c *Catalog) MayOwn(key string) bool {
	if !c.MayHaveTables() {
		return false
	}
	name := NameIn(key)
	mayBeCounter := strings.HasPrefix(key[len(name):], "#/")
	return c.Knows(name) || mayBeCounter || (c.Shared && !c.plainKeys[name])
}

// MustApprove reports whether Commit has anything to check in t.
func (c *Catalog) MustApprove(t *Txn) bool {
	return t.HasWritten() || slices.ContainsFunc(t.keyWrites, func(w KeyWrite) bool { return c.MayOwn(w.Key) })
}

// ApproveCommit implements engine.CommitApprover: it is Commit for an autocommit write of one key. The catalog asks
// the store for the outcome, unless EndApproved reports that first.
func (c *Catalog) ApproveCommit(txn uint64, op *engine.Op, level engine.Isolation, locks bool) error {
	if !c.MayOwn(op.Key) {
		return nil
	}
	t := &Txn{ID: txn, Own: true, Options: engine.TxnOptions{Isolation: level, Pessimistic: locks}}
	c.Begin(t)
	t.WroteKey(op)
	if err := c.Commit(t); err != nil {
		return err
	}
	c.End(t, Undecided)
	return nil
}

// EndApproved is End for a transaction of ApproveCommit. It ignores one that is not pending.
func (c *Catalog) EndApproved(txn uint64, outcome Outcome) {
	if i := slices.IndexFunc(c.pending, func(t *Txn) bool { return t.ID == txn }); i >= 0 {
		c.End(c.pending[i], outcome)
	}
}

// checkKeyWrites calls the KeyChecker, unless no key-value statement can concern the commit of t.
func (c *Catalog) checkKeyWrites(t *Txn) error {
	if c.KeyChecker == nil || (len(t.keyWrites) == 0 && !c.hasKeyWriters) {
		return nil
	}
	var committing []*Txn
	for _, other := range c.pending {
		if c.Store.Outcome(other.ID) == Undecided {
			committing = append(committing, other)
		}
	}
	return c.KeyChecker.CheckCommit(t, committing)
}

// TablesWrittenBySQL returns the tables whose rows or schemas t's SQL statements have written. One may recur.
func (t *Txn) TablesWrittenBySQL() (names []string) {
	for i := range t.accesses {
		if a := &t.accesses[i]; (a.kind == rowWrite && !a.isByKey) || a.kind == schemaWrite {
			names = append(names, a.name)
		}
	}
	return names
}

// IsNewTo reports whether another transaction has given a table this schema since t began, or may yet do so.
func (c *Catalog) IsNewTo(t *Txn, table *schema.Table) bool {
	return c.IsDraft(t, table) || (c.HasNewSchema(table.Name, t.beganAt) && t.last(schemaWrite, table.Name) < 0)
}

// IsDraft reports whether one of SchemasOf is a schema that another transaction has not committed yet.
func (c *Catalog) IsDraft(t *Txn, table *schema.Table) bool {
	return !c.Shared && !sameSchema(c.Look(t, table.Name), table)
}

// MayMissRowDeletion reports whether another transaction has had the effect DeletesRowByKey since t began.
func (c *Catalog) MayMissRowDeletion(t *Txn, table string) bool {
	return c.HasChanged(table, DeletesRowByKey, t.beganAt)
}

// FoundPrefixTaken records that t gives a prefix to a table or an index, although a concurrent transaction writes
// a key with that prefix. t cannot commit then.
func (t *Txn) FoundPrefixTaken(prefix string) {
	t.accesses = append(t.accesses, access{kind: prefixTaken, name: prefix})
}

// draft is a schema that a transaction has written, and may yet commit.
type draft struct {
	txn   uint64
	table *schema.Table
}

// addDraft records the latest schema that a transaction has written under a name. table is nil after DROP.
func (c *Catalog) addDraft(txn uint64, name string, table *schema.Table) {
	cached := c.entry(name)
	cached.drafts = slices.DeleteFunc(cached.drafts, func(d draft) bool {
		return d.txn == txn || c.Store.Outcome(d.txn) != Undecided
	})
	if table != nil {
		cached.drafts = append(cached.drafts, draft{txn, table})
	}
}

// MayHaveTables is false if no key can belong to a table or to another object.
func (c *Catalog) MayHaveTables() bool { return c.tables != nil || c.Shared }

// SchemasOf returns the schemas under a name that a write of t must respect: the one that t sees, and those that
// other transactions may yet commit. On a shared store, it calls read for the committed descriptor.
func (c *Catalog) SchemasOf(t *Txn, name string, read func(key string) string) (all []*schema.Table) {
	var current *schema.Table
	if c.Shared && t.last(schemaWrite, name) < 0 {
		current = c.readShared(name, read)
	} else if c.Knows(name) {
		current = c.Look(t, name)
	}
	if current != nil {
		all = append(all, current)
	}
	if cached := c.tables[name]; cached != nil {
		for _, d := range cached.drafts {
			if d.txn != t.ID && !sameSchema(d.table, current) && c.Store.Outcome(d.txn) == Undecided {
				all = append(all, d.table)
			}
		}
	}
	return all
}

// readShared returns the committed schema under a name, or nil.
func (c *Catalog) readShared(name string, read func(key string) string) *schema.Table {
	if c.plainKeys[name] && !c.Knows(name) {
		return nil
	}
	return c.parse(name, read(name))
}

// NotePlainKey records that a key of a shared store holds no descriptor, so that SchemasOf does not read it
// for each write.
func (c *Catalog) NotePlainKey(key string) {
	const maxPlainKeys = 100_000
	if len(c.plainKeys) == maxPlainKeys {
		clear(c.plainKeys)
	}
	lazymap.Set(&c.plainKeys, key, true)
}

// OwnerOfCounter returns the table or sequence that counts in a key, or nil. A counter keeps its key when its
// owner is renamed, so the key does not tell.
func (c *Catalog) OwnerOfCounter(t *Txn, key string) *schema.Table {
	if !strings.Contains(key, "#/") {
		return nil
	}
	for _, object := range c.Objects(t) {
		if schema.ColumnWithCounter(object, key) >= 0 {
			return object
		}
	}
	return nil
}

// WroteRowKey records that a key-value statement of t writes a row, which the table's current schema allows.
// A concurrent change of that schema then conflicts with t. more is 0 or DeletesRowByKey.
func (c *Catalog) WroteRowKey(t *Txn, table *schema.Table, more Effects) {
	c.hasKeyWriters = true
	a := rowAccess(t, table, c.clock)
	a.effects |= more
	a.isByKey = true
	c.add(t, a)
}
