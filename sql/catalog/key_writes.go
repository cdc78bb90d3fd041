package catalog

import (
	"slices"
	"strings"

	"conclave/sql/internal/lazymap"
	"conclave/sql/schema"
)

// This file finds the tables that a write of a key-value statement could damage.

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

// NamesChangedSince returns the sorted names whose schemas have been written since t began, or may yet be.
func (c *Catalog) NamesChangedSince(t *Txn) (names []string) {
	isOpen := func(d draft) bool { return c.Store.Outcome(d.txn) == Undecided }
	for name, cached := range c.tables {
		if cached.schemaChangedAt > t.beganAt || slices.ContainsFunc(cached.drafts, isOpen) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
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
// A concurrent change of that schema then conflicts with t.
func (c *Catalog) WroteRowKey(t *Txn, table *schema.Table) { c.WroteRows(t, table, c.clock) }
