package catalog

import (
	"maps"
	"slices"

	"conclave/sql/internal/lazymap"
	"conclave/sql/schema"
)

// This file caches schemas, and looks them up.

// cacheEntry is the catalog's state for one table name.
type cacheEntry struct {
	table     *schema.Table // nil after DROP
	renamedTo string        // the name that the latest RENAME of a sequence or type has given it
	stale     bool          // the schema key may differ from table
	// parsed is the latest descriptor other than that of table that has been parsed, or nil.
	parsed *schema.Table
	// drafts has the schemas that transactions have written, of which some may have ended since.
	drafts []draft
	// schemaChangedAt is the clock at the last commit of the schema.
	schemaChangedAt uint64
	// changes has each distinct change of the table that has been committed.
	changes []committedChange
}

// entry returns the cache entry for a name, creating it if necessary.
func (c *Catalog) entry(name string) *cacheEntry {
	cached := c.tables[name]
	if cached == nil {
		cached = &cacheEntry{stale: true}
		lazymap.Set(&c.tables, name, cached)
	}
	return cached
}

func sameSchema(a, b *schema.Table) bool {
	return a == b || (a != nil && b != nil && a.Descriptor() == b.Descriptor())
}

// Cached returns the cached schema if it is valid for a snapshot at catalog clock since. If it
// returns nil, the transaction must read the schema key.
func (c *Catalog) Cached(t *Txn, since uint64, name string) *schema.Table {
	cached := c.tables[name]
	if cached == nil || c.Shared || cached.stale {
		return nil
	}
	mayPredateSchema := cached.schemaChangedAt > since || t.Options.AsOf != 0
	if mayPredateSchema {
		return nil
	}
	isBeingChanged := t.last(schemaWrite, name) >= 0 || c.committing(schemaWrite, name) != nil
	if isBeingChanged {
		return nil
	}
	return cached.table
}

// ParseSchema returns the table that a key and value define, or nil, using and filling the cache.
func (c *Catalog) ParseSchema(key, value string) *schema.Table {
	t := c.parse(key, value)
	c.note(t)
	if t != nil && (c.tables[key] == nil || (c.Shared && c.tables[key].schemaChangedAt == 0)) {
		c.entry(key).table = t
	}
	return t
}

// parse is schema.Described, but does not parse a descriptor that the key's entry has.
func (c *Catalog) parse(key, value string) *schema.Table {
	cached := c.tables[key]
	if cached == nil {
		return schema.Described(key, value)
	}
	for _, known := range [...]*schema.Table{cached.table, cached.parsed} {
		if known != nil && known.Descriptor() == value {
			return known
		}
	}
	t := schema.Described(key, value)
	if t != nil {
		cached.parsed = t
	}
	return t
}

// Look looks up a table's schema: as changed by t, or else as last committed, or nil. It runs no
// operation.
func (c *Catalog) Look(t *Txn, name string) *schema.Table {
	if i := t.last(schemaWrite, name); i >= 0 {
		return t.accesses[i].table
	}
	return c.lookCommitted(name)
}

// lookCommitted returns the last committed schema of a table, or nil.
func (c *Catalog) lookCommitted(name string) *schema.Table {
	cached := c.tables[name]
	if cached != nil && (c.Shared || (!cached.stale && c.committing(schemaWrite, name) == nil)) {
		return cached.table
	}
	return c.lookInStore(name)
}

// lookInStore returns the last committed schema of a table whose cache entry may be out of date.
func (c *Catalog) lookInStore(name string) *schema.Table {
	// A transaction can be committed before the node of the schema key has learnt that.
	if t := c.committer(schemaWrite, name); t != nil && c.Store.Outcome(t.ID) == Committed {
		if table := t.accesses[t.last(schemaWrite, name)].table; table != nil {
			return c.parse(name, table.Descriptor())
		}
		return nil
	}
	descriptor := c.Store.Newest(name)
	// A table whose node is down still exists, and hides others of its name in the search path.
	if cached := c.tables[name]; descriptor == "" && cached != nil && cached.table != nil {
		if c.Store.IsDown(name) {
			return cached.table
		}
	}
	return c.parse(name, descriptor)
}

// NewerSchema reports whether another transaction has changed a schema that was current at the catalog
// clock since, and returns the result of Look if so.
func (c *Catalog) NewerSchema(t *Txn, old *schema.Table, since uint64) (now *schema.Table, isNewer bool) {
	cached := c.tables[old.Name]
	if cached == nil || c.Shared {
		return nil, false
	}
	if cached.schemaChangedAt <= since && c.committing(schemaWrite, old.Name) == nil {
		return nil, false
	}
	now = c.Look(t, old.Name)
	return now, !sameSchema(now, old)
}

// Names returns the sorted names of all current, dropped and uncommitted tables.
func (c *Catalog) Names() []string { return slices.Sorted(maps.Keys(c.tables)) }

// Tables returns the result of Look for every table, sorted by name.
func (c *Catalog) Tables(t *Txn) []*schema.Table {
	return slices.DeleteFunc(c.Objects(t), func(o *schema.Table) bool { return !o.IsTable() })
}

// Objects is Tables for the objects of all classes.
func (c *Catalog) Objects(t *Txn) (all []*schema.Table) {
	// Look would search the accesses of t for each name, which is slow if t creates many tables.
	own := descriptors{}
	own.apply(t)
	for _, name := range c.Names() {
		object, isOwn := own[name]
		if !isOwn {
			object = c.lookCommitted(name)
		}
		if object != nil {
			all = append(all, object)
		}
	}
	return all
}

// HasObjects reports whether there may be any object that is not a table.
func (c *Catalog) HasObjects() bool { return c.hasObjects }

// note is called with each descriptor that the catalog learns of, which may be nil.
func (c *Catalog) note(t *schema.Table) { c.hasObjects = c.hasObjects || (t != nil && !t.IsTable()) }
