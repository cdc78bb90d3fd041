package exec

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/sql/bind"
	"conclave/sql/catalog"
	"conclave/sql/internal/lazymap"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/tablelock"
	"conclave/sql/types"
	"conclave/util/text/kvtext"
)

// The uniqueness keys of a computed index are the values of its expressions. They are stale if an expression has
// changed after the version in the descriptor. For example, regexp_replace('josé', '\W', '') was 'jos'.
//
// The first statement that writes such a table rebuilds the keys, and raises the version. That is a schema change in
// the statement's own transaction. If rows have become equal, all stay, and one owns their key. The version then stays
// too, so that the next write gives the key to another of the rows if its owner has gone.

// staleIndexes returns the indexes of t with stale keys, and the version that t has after their rebuild.
func (r *Executor) staleIndexes(t *schema.Table) (stale []*schema.Index, version int) {
	for n := 0; t != nil && n < len(t.Indexes); n++ {
		i := &t.Indexes[n]
		if !i.Unique || !i.IsComputed() {
			continue
		}
		rules, err := bind.RulesOf(t, r.Env.Postgres)
		if err == nil && rules.Indexes[i.Name].ChangedIn > t.ExpressionsVersion {
			stale = append(stale, i)
			version = max(version, rules.Indexes[i.Name].ChangedIn)
		}
	}
	return stale, version
}

// setExpressionsVersion raises the version of a sealed table, unless the edit keeps stale keys.
func (d *definer) setExpressionsVersion(e *edit) {
	wereStale, _ := d.staleIndexes(e.source())
	keepsStaleKeys := wereStale != nil && !e.rewrites && !e.truncates
	if stale, version := d.staleIndexes(e.after); stale != nil && !keepsStaleKeys {
		e.after.ExpressionsVersion = version
		e.after.Seal("")
	}
}

// keyRebuild is the progress of the rebuild of one table's stale keys.
type keyRebuild struct {
	table   *schema.Table
	indexes []*schema.Index
	version int
	resume  func(*Executor) // the step that the rebuild has interrupted
	reader  *reader
	// rowsByKey has, for each uniqueness key of today, the keys of the rows with that value.
	rowsByKey map[string][]string
	// refused has the rows whose expressions fail today, or give too long a key. They keep their stored keys.
	// An element is the prefix of the uniqueness keys, followed by the key of the row.
	refused map[string]bool
	// rebuilt is the schema with the new version, or nil if rows are equal.
	rebuilt *schema.Table
}

// rebuildStaleKeys halts the run until it has rebuilt the stale keys of a table, if there are any. It precedes a
// writer's shared lock on the table, because two writers that both had to upgrade that lock would deadlock.
func (r *Executor) rebuildStaleKeys(name string) {
	if r.halted || r.Inspects() || r.isCatalogOnly {
		return
	}
	// Look runs no operation. If the statement then reads another schema, its step calls this function again.
	t, isLoaded := r.loaded[name]
	if !isLoaded {
		t = r.Catalog.Look(r.Txn, name)
	}
	isOfTable := func(k *keyRebuild) bool { return k.table.Name == name }
	if stale, _ := r.staleIndexes(t); stale == nil || slices.ContainsFunc(r.rebuilds, isOfTable) {
		return
	}
	k := &keyRebuild{table: r.table(name), resume: r.step, rowsByKey: map[string][]string{}}
	k.indexes, k.version = r.staleIndexes(k.table)
	if k.indexes != nil && r.lockAmongClients(name, tablelock.ShareRowExclusive) && r.lockTable(name, engine.Exclusive) {
		// Without table locks, rebuilds conflict on this write. If another has committed, the statement starts again.
		descriptor := k.table.Descriptor()
		r.enqueue(engine.Op{Kind: engine.OpCPut, Key: name, Old: &descriptor, New: &descriptor})
		r.rebuilds = append(r.rebuilds, k)
		r.step = computeKeys
	}
}

// computeKeys is the step that computes the uniqueness keys of each row, and then queues the scans of the stored ones.
func computeKeys(r *Executor) {
	k := r.rebuilds[len(r.rebuilds)-1]
	t := k.table
	if k.reader == nil {
		since := r.Catalog.SinceOf(r.Txn, t, r.since)
		r.Catalog.Changed(r.Txn, t.Name, catalog.ChangesTable, since, r.Txn.LockOf(t.Name) == engine.Exclusive)
		r.hasSnapshot = false // under READ COMMITTED, the scan must see what has committed during a wait
		k.reader = readAll(t)
		k.reader.pageForServer(r)
	}
	row := make(types.Row, len(t.Columns))
	for k.reader.next(r, row) {
		for n := 0; n < len(k.indexes) && !r.halted; n++ {
			k.addRow(r, k.indexes[n], row)
		}
	}
	if r.halted {
		return
	}
	for _, i := range k.indexes {
		scan := schema.PrefixSpan(t.UniquePrefix(i)).Read()
		k.reader.setReadOptions(r, &scan)
		r.enqueue(scan)
	}
	r.step = correctKeys
}

func (k *keyRebuild) addRow(r *Executor, i *schema.Index, row types.Row) {
	key := ownedKey(r, k.table, i, row)
	err, _ := r.err.(*sqlerr.Error)
	hasFailed := err != nil && (IsErrorOfRow(err) || err.State == sqlerr.FeatureNotSupported)
	if hasFailed || len(key) > kvtext.MaxKey {
		// One such row must not make the whole table read-only.
		r.err = nil
		r.halted = false
		lazymap.Set(&k.refused, k.table.UniquePrefix(i)+k.table.RowKey(row), true)
	} else if key != "" {
		k.rowsByKey[key] = append(k.rowsByKey[key], k.table.RowKey(row))
	}
}

// correctKeys is the step that turns the stored uniqueness keys, in r.pairs, into today's. The descriptor is written
// last, so a failed write needs no savepoint: the table is then still stale.
func correctKeys(r *Executor) {
	k := r.rebuilds[len(r.rebuilds)-1]
	isKept := map[string]bool{}
	for _, stored := range r.pairs {
		prefix, _, _ := strings.Cut(stored.Key, "/")
		rows := k.rowsByKey[stored.Key]
		if slices.Contains(rows, stored.Value) || k.refused[prefix+"/"+stored.Value] {
			isKept[stored.Key] = true
		} else if rows == nil {
			r.enqueue(engine.Op{Kind: engine.OpDelete, Key: stored.Key})
		}
	}
	hasEqualRows := false
	for _, key := range slices.Sorted(maps.Keys(k.rowsByKey)) {
		hasEqualRows = hasEqualRows || len(k.rowsByKey[key]) > 1
		if !isKept[key] {
			r.enqueue(engine.Op{Kind: engine.OpPut, Key: key, Value: slices.Max(k.rowsByKey[key])})
		}
	}
	if !hasEqualRows {
		k.rebuilt = k.table.Clone()
		k.rebuilt.ExpressionsVersion = k.version
		k.rebuilt.Seal("")
		r.enqueue(engine.Op{Kind: engine.OpPut, Key: k.table.Name, Value: k.rebuilt.Descriptor()})
	}
	r.step = endRebuild
}

// endRebuild is the step that returns to the statement. If the statement has set a savepoint before a cascade, it
// may yet undo the rebuild, so recordWrites reports that.
func endRebuild(r *Executor) {
	k := r.rebuilds[len(r.rebuilds)-1]
	if !r.hasSavepoint {
		k.record(r)
	}
	r.setTable(k.table.Name, cmp.Or(k.rebuilt, k.table))
	r.hasSnapshot = false
	r.step = k.resume
}

// record reports the new schema to the catalog.
func (k *keyRebuild) record(r *Executor) {
	if k.rebuilt != nil {
		r.Catalog.WroteSchema(r.Txn, k.table.Name, k.rebuilt, r.since)
	}
}
