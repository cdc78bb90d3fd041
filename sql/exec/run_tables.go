package exec

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/sql/internal/lazymap"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
)

// How a statement finds tables. A table's descriptor is its schema, stored under its
// name. To read one, the run halts, and the current step is called again afterwards. A
// shared store is PostgreSQL or etcd, where other processes can change descriptors.

// tableState is what a statement has learnt about tables.
type tableState struct {
	// by name, as read or written; nil if there is no such table
	loaded        map[string]*schema.Table
	isKeyTaken    bool   // the key Job.Name exists, as a table or other data
	isCatalogOnly bool   // it must not run operations, and uses only the catalog
	isBinding     bool   // it is looking up the tables that it reads
	target        string // the table that it writes, and has locked for that

	// targetSince is the result of Catalog.SinceOfWriter, if the statement has waited for a change of the
	// schema of target. Otherwise it is 0.
	targetSince uint64
	// outdated is a schema with which the statement has read rows of a later one, or nil; see run_outdated.go.
	outdated *schema.Table
	// hasMisread is set if the result of the statement may depend on the difference.
	hasMisread bool

	listed   []*schema.Table // the tables found so far on a shared store
	listing  bool
	isListed bool
}

func (r *Executor) setTable(name string, t *schema.Table) {
	lazymap.Set(&r.loaded, name, t)
}

// table is object for a table.
func (r *Executor) table(name string) *schema.Table {
	if t := r.object(name); t.IsTable() {
		return t
	}
	return nil
}

// object returns what has a stored name. It returns nil if there is none, or if it halts the run in order
// to read the descriptor.
func (r *Executor) object(name string) *schema.Table {
	if r.isBinding {
		if !r.Catalog.HasObjects() || r.Catalog.Look(r.Txn, name).IsTable() {
			r.lockForReading(name)
		}
	}
	if t, known := r.loaded[name]; known || r.halted {
		return t
	}
	if r.isCatalogOnly || r.Inspects() && !r.Catalog.Shared {
		return r.Catalog.Look(r.Txn, name)
	}
	t := r.Catalog.Cached(r.Txn, r.since, name)
	if t == nil {
		r.enqueue(engine.Op{Kind: engine.OpGet, Key: name, Filter: irrelevant{}})
		r.loadsTable = true
		// The search for the children of changed rows takes a new snapshot too.
		readsRowsLater := (r.isBinding || r.changes != nil) && r.hasStatementSnapshots()
		r.awaitsSchema = readsRowsLater && r.Catalog.IsSchemaCommitting(name)
	}
	return t
}

// loadObjects queues the reads that object would make for each name, as one batch. The step then starts
// again once, instead of once for each name.
func (r *Executor) loadObjects(names []string) {
	if r.halted {
		return
	}
	for _, name := range names {
		r.object(name)
		r.halted = false // a halted run would queue no further read
	}
	r.halted = len(r.ops) > 0
}

// takeDescriptor takes the result of the read of a descriptor. A read that has waited for the commit
// of a schema change returns the old schema. Under READ COMMITTED the rows are read at a later
// snapshot, so they need the new one.
func (r *Executor) takeDescriptor(name, descriptor string) {
	t := r.Catalog.ParseSchema(name, descriptor)
	if t != nil && r.awaitsSchema {
		t = r.Catalog.Look(r.Txn, name)
	}
	if r.awaitsSchema && name == r.target {
		r.targetSince = r.Catalog.SinceOfWriter()
		r.hasNotedSnapshot = false
	}
	r.setTable(name, t)
}

func (r *Executor) noTable(name parse.Name) *sqlerr.Error {
	if name.Schema == parse.StoredName {
		name = r.Catalog.NameOf(name.Is)
	}
	var names []string
	prefixes := r.names().prefixes(name)
	for _, t := range r.Catalog.Tables(r.Txn) {
		if slices.Contains(prefixes, t.Prefix) {
			names = append(names, t.LocalName())
		}
	}
	err := schema.NoRelation("table", name).At(name.Pos)
	if r.Statement != nil && r.Statement.Kind == parse.DropTable {
		sqlerr.WithWireMessage(err, `table "%s" does not exist`, name.Is)
	}
	if slices.Contains(names, name.Is) {
		return err.Advise("It is not in the snapshot of this transaction: BEGIN a new one.")
	}
	return schema.Suggest(err.Advise("CREATE TABLE creates one."), name.Is, names)
}

// listPageSize is the number of keys per scan when searching a shared store for descriptors.
const listPageSize = 500

// allTables returns all tables. On a shared store it halts the run while it searches for them.
func (r *Executor) allTables() []*schema.Table {
	return slices.DeleteFunc(slices.Clone(r.allObjects()),
		func(t *schema.Table) bool { return !t.IsTable() })
}

// allObjects is allTables for the objects of all classes.
func (r *Executor) allObjects() []*schema.Table {
	if !r.Catalog.Shared || r.isCatalogOnly {
		return r.Catalog.Objects(r.Txn)
	}
	if r.isListed || r.halted {
		return r.listed
	}
	from := ""
	if r.listing {
		for _, p := range r.pairs {
			if t := r.Catalog.ParseSchema(p.Key, p.Value); t != nil {
				r.listed = append(r.listed, t)
			}
		}
		r.isListed = len(r.pairs) < listPageSize
		if r.isListed {
			return r.listed
		}
		from = r.pairs[listPageSize-1].Key + "\x00"
		if table, _, isRow := strings.Cut(from, "/"); isRow { // skip the rest of the table
			from = schema.PrefixEnd(table + "/")
		}
	}
	r.listing = true
	r.enqueue(engine.Op{Kind: engine.OpScan, Key: from, Limit: listPageSize, Filter: irrelevant{}})
	return nil
}
