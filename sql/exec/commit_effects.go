package exec

import (
	"slices"

	"conclave/engine"
	"conclave/sql/catalog"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// A finished statement tells the catalog what it has done to each table, so that COMMIT can find the
// conflicts that the store does not see (catalog/conflicts.go). The effects follow from the keys that the
// statement has written. So the catalog finds no conflict between two changes of an empty table, or of
// different columns. The store still finds one if both write the descriptor.

// recordWrites reports the row writes of an INSERT, UPDATE, DELETE or COPY.
func (r *Executor) recordWrites() {
	for _, t := range r.tables {
		since := r.since
		if t.Name == r.target {
			since = max(since, r.targetSince)
		}
		id, isReplaced := r.replacementOf(t)
		usesOnlyNewTable := isReplaced && r.sequences.areAllOf(id) &&
			!catalog.HasEffect(r.Txn, t.Name, catalog.InsertsRows|catalog.UpdatesRows)
		catalog.WroteRowsOf(r.Catalog, r.Txn, t, since, r.rowEffects)
		if usesOnlyNewTable {
			catalog.WroteReplacement(r.Txn, t.Name, id)
		}
	}
}

// replacementOf returns the table that has taken the name of t while the statement waited for a lock, if there is
// one. A statement that locks its rows, and reads their latest versions, then writes that table.
func (r *Executor) replacementOf(t *schema.Table) (id catalog.TableID, isReplaced bool) {
	locksRows := r.Txn.Options.Pessimistic || r.Txn.Options.Locking
	if !locksRows || r.Env.Postgres || !r.hasStatementSnapshots() {
		return id, false
	}
	return catalog.ReplacementOf(r.Catalog, t.Name, r.since)
}

// recordParents reports the foreign keys whose parents the statement has found.
func (r *Executor) recordParents() {
	// A statement that removes all parents locks the tables of their children.
	isLocked := r.usesTableLocks() && r.hasStatementSnapshots()
	for _, fk := range r.checkedKeys {
		change := catalog.Change{Effects: catalog.ReferencesRows, Columns: fk.ParentColumns}
		catalog.Changed(r.Catalog, r.Txn, fk.Parent, change, r.since, isLocked)
	}
}

// keyWrites says what the writes of a statement do to the keys of a table.
type keyWrites struct{ adds, deletes bool }

// recordEffects reports what the edits have done to existing tables.
func (d *definer) recordEffects() {
	byTable := map[*schema.Table]keyWrites{}
	for i := range d.writes {
		if w := &d.writes[i]; w.exists != w.existed {
			old := byTable[w.table]
			byTable[w.table] = keyWrites{adds: old.adds || w.exists, deletes: old.deletes || w.existed}
		}
	}
	for _, e := range d.edits {
		d.recordRewrite(e)
		if e.after != nil {
			for _, fk := range e.newForeignKeys() {
				d.recordChange(fk.Parent, catalog.Change{Effects: catalog.ReferencesKey, Columns: fk.ParentColumns}, d.since)
			}
		}
		if e.before == nil && e.after.IsTable() {
			catalog.NamedTable(d.Catalog, d.Txn, e.name, e.formerName())
		}
		if e.before == nil && (e.hasRows || d.root != nil) {
			d.recordChange(e.name, catalog.Change{Effects: catalog.ChangesText}, d.since)
		}
		if e.before.IsTable() {
			d.recordEffectsOf(e, keyWrites{adds: byTable[e.after].adds, deletes: byTable[e.before].deletes})
		}
	}
}

// recordRewrite reports what an edit that replaces or removes rows expects of them.
func (d *definer) recordRewrite(e *edit) {
	if !e.source().IsTable() {
		return
	}
	rewrite := catalog.Rewrite{Kind: d.rewriteKind(e), Table: e.source(), Rows: e.oldRows, FillsColumn: e.fillsColumn()}
	rewrite.ReplacesSequence = e.replacesSequence() || (e.truncates && len(e.counts) > 0)
	storesRows := e.rewrites && (e.hasRows || e.changesDescriptor())
	if !storesRows && !rewrite.RemovesRows() && !rewrite.ReplacesSequence {
		return
	}
	if name := e.source().Name; d.mayOverwriteChanges(name) {
		rewrite.HasFoundKeys = true
		rewrite.FoundKeys = d.writtenKeys(rowsOf(name))
	}
	if d.needsRewriteFunction(e) && !rewrite.RemovesRows() {
		rewrite.Functions = []catalog.RowFunction{d.rewriteFunction(e)}
	}
	rewrite.OwnKeys = e.ownKeys
	rewrite.NewKeys = d.uncheckedNewKeys(e)
	catalog.Rewrote(d.Catalog, d.Txn, rewrite, d.since)
}

// fillsColumn reports whether the edit adds a column with a new name, and a default or a sequence.
func (e *edit) fillsColumn() bool {
	return e.before != nil && slices.ContainsFunc(e.added, func(name string) bool {
		c := e.after.Column(name)
		return c >= 0 && e.before.Column(name) < 0 && hasDefault(&e.after.Columns[c])
	})
}

func hasDefault(col *schema.Column) bool { return col.DefaultExpr != nil || col.Sequence != nil }

func (d *definer) rewriteKind(e *edit) catalog.RewriteKind {
	switch {
	case e.movedFrom != nil:
		return catalog.Move
	case e.after != nil && !e.truncates:
		return catalog.InPlace
	case d.isMoved(e) || catalog.IsSource(d.Txn, e.name):
		return catalog.Removal
	}
	return catalog.Discard
}

// uncheckedNewKeys returns the sorted keys to which a rewrite has moved rows, if a concurrent INSERT can take them
// unnoticed.
func (d *definer) uncheckedNewKeys(e *edit) (keys []string) {
	if !e.rewrites || e.before == nil || !d.mayOverwriteChanges(e.name) {
		return nil
	}
	for i := range d.writes {
		w := &d.writes[i]
		isNewRow := w.exists && !w.existed && w.unique == &e.after.Key
		if isNewRow && !hasKey(e.ownKeys, w.key) {
			keys = append(keys, w.key)
		}
	}
	return keys
}

// replacesSequence reports whether the edit drops a column, and adds one with its name and a sequence.
func (e *edit) replacesSequence() bool {
	return e.before != nil && slices.ContainsFunc(e.added, func(name string) bool {
		c := e.after.Column(name)
		return c >= 0 && e.after.Columns[c].Sequence != nil && e.before.Column(name) >= 0
	})
}

func (d *definer) recordChange(table string, change catalog.Change, since uint64) {
	catalog.Changed(d.Catalog, d.Txn, table, change, since, d.excludesChanges(table))
}

// excludesChanges reports whether a table lock has kept all changes of a table out since the statement's snapshot.
func (d *definer) excludesChanges(table string) bool {
	return d.usesTableLocks() && d.hasStatementSnapshots() && d.Txn.LockOf(table) == engine.Exclusive
}

// mayOverwriteChanges reports whether the store would let a rewrite of a table overwrite a change that its snapshot
// lacks. With skewed clocks, a snapshot can lack one that precedes the table lock.
func (d *definer) mayOverwriteChanges(table string) bool {
	return d.hasStatementSnapshots() && (!d.excludesChanges(table) || catalog.UsesClocks(d.Catalog))
}

func (d *definer) recordEffectsOf(e *edit, keys keyWrites) {
	since := catalog.SinceOf(d.Catalog, d.Txn, e.before, d.since)
	record := func(applies bool, effects catalog.Effects, columns []string) {
		if applies {
			d.recordChange(e.name, catalog.Change{Effects: effects, Columns: columns}, since)
		}
	}
	record(e.changesDescriptor() && (e.visitsRows() || len(e.listings()) > 0), catalog.ScansRows, nil)
	// Until a table is referenced, its writers need not lock the guards of the rows that they remove.
	record(e.before.Children == nil && e.after != nil && e.after.Children != nil, catalog.ScansRows, nil)
	record(e.after == nil, catalog.DropsTable, nil)
	restartsSequence := e.truncates && len(e.counts) > 0 && !d.usesTableLocks()
	record(e.replacesSequence() || restartsSequence, catalog.ReplacesSequence, nil)
	if e.after == nil || e.truncates {
		record(keys.deletes, catalog.RemovesRows|catalog.RemovesParents, nil)
		record(keys.deletes && d.isMoved(e), catalog.RewritesRows|catalog.MovesRows, nil)
		record(keys.deletes && e.after == nil && catalog.IsSource(d.Txn, e.name), catalog.MovesRows, nil)
		return
	}
	record(e.hasRows && e.rewrites, catalog.RewritesRows, nil)
	dropped := e.droppedKeyColumns()
	record(dropped != nil, catalog.DropsKey, dropped)
	record(keys.deletes && len(e.oldIndexes()) > 0, catalog.RemovesEntries, nil)
	// New constraints and indexes count even in an empty table, which the transaction may go on to fill.
	checked := e.checkedColumns()
	record(checked != nil, catalog.ChecksRows, checked)
	required := e.newNotNullColumns()
	record(required != nil, catalog.ChecksNulls, required)
	record(e.rewrites && e.changesDescriptor(), catalog.ChecksRows, nil)
	if !e.rewrites || !e.hasRows {
		record(len(e.newIndexes()) > 0, catalog.AddsEntries, indexedColumns(e.after, e.newIndexes()))
		return
	}
	record(keys.adds, catalog.MovesRows, nil)
	record(e.changesPrimaryKeys(), catalog.MayChangeKeys, nil)
	record(len(e.before.Indexes) > 0 && catalog.HasNewRows(d.Catalog, e.name, since), catalog.MissesEntries, nil)
	record(e.changesDescriptor(), catalog.ConvertsRows, nil)
	record(e.changedColumns != nil, catalog.ConvertsRows, e.changedColumns)
	record(e.nulledColumns != nil, catalog.WritesNulls, e.nulledColumns)
	removed := e.changedKeyColumns()
	record(removed != nil, catalog.RemovesParents, removed)
	record(removed != nil && e.replacesKey, catalog.ReplacesKey, removed)
	respelled := e.columnsWithNewText()
	record(respelled != nil, catalog.ChangesText, respelled)
}

// noteRow is called with each row that the edit visits, as it was and as it becomes.
func (d *definer) noteRow(e *edit, old, row types.Row) {
	source := e.source()
	isUnchecked := e.rewrites && d.mayOverwriteChanges(source.Name)
	if isUnchecked && !e.hasRows {
		e.ownKeys = d.writtenKeys(rowsOf(source.Name))
	}
	// Under two-phase locking, the rows that it has read stay as they are.
	areRowsLocked := d.Txn.Options.Locking && !catalog.UsesClocks(d.Catalog)
	if isUnchecked && !areRowsLocked && !e.isOwnRow(old) {
		e.oldRows = append(e.oldRows, slices.Clone(old))
	}
	if e.rewrites && d.needsRewriteFunction(e) {
		d.rewriteFunction(e).record(old, row)
	}
	e.hasRows = true
	// The search for the latest children of a removed parent must not find the row as it was.
	if e.converted != nil && source.ForeignKeys != nil && !d.hasStatementSnapshots() {
		d.Txn.ChangedRow(source.RowKey(old))
	}
	for c := 0; e.rewrites && c < len(row); c++ {
		col := &e.after.Columns[c]
		if e.converted[col.Name] == nil && !slices.Contains(e.added, col.Name) {
			continue
		}
		was := source.Column(col.Name)
		if was < 0 || old[was] == row[c] {
			continue
		}
		if !slices.Contains(e.changedColumns, col.Name) {
			e.changedColumns = append(e.changedColumns, col.Name)
		}
		if row[c].IsNull() && !slices.Contains(e.nulledColumns, col.Name) {
			e.nulledColumns = append(e.nulledColumns, col.Name)
		}
		if !slices.Contains(e.respelledColumns, col.Name) && !hasSameText(old[was], row[c]) {
			e.respelledColumns = append(e.respelledColumns, col.Name)
		}
	}
}

// isOwnRow reports whether earlier statements of the transaction have written all keys of an old row that the edit
// can overwrite. The row is then checked as part of those writes.
func (e *edit) isOwnRow(old types.Row) bool {
	t := e.source()
	if e.ownKeys == nil || !t.ByColumn {
		return e.ownKeys != nil && hasKey(e.ownKeys, t.RowKey(old))
	}
	prefix := t.RowKey(old)
	for c := range t.Columns {
		name := t.Columns[c].Name
		staysNull := old[c].IsNull() && e.converted[name] == nil && !slices.Contains(e.added, name)
		if !staysNull && !hasKey(e.ownKeys, prefix+name) {
			return false
		}
	}
	return true
}

// hasSameText reports whether two values of different types are stored alike. A char(n) loses its padding.
func hasSameText(a, b types.Value) bool {
	isPlain := func(v types.Value) bool { return !v.IsNull() && v.Type != types.Char }
	return isPlain(a) && isPlain(b) && a.String() == b.String()
}

// columnsWithNewText returns the old columns under whose names the rewrite stores other text, or none.
// The key of a row has no names, so it survives a RENAME COLUMN.
func (e *edit) columnsWithNewText() (names []string) {
	for was := range e.before.Columns {
		name := e.before.Columns[was].Name
		c := e.after.Column(name)
		if c < 0 && slices.Contains(e.before.Key.Columns, was) && e.oldNames != nil && e.converted == nil {
			continue
		}
		isKept := c >= 0 && e.sourceOf(&e.after.Columns[c]) == was && e.relabeled == nil
		if !isKept || slices.Contains(e.respelledColumns, name) {
			names = append(names, name)
		}
	}
	return names
}

func namesOf(t *schema.Table, columns []int) (names []string) {
	for _, c := range columns {
		names = append(names, t.Columns[c].Name)
	}
	return names
}

// indexedColumns returns the columns whose values are in the keys of some indexes, which end with the primary key.
func indexedColumns(t *schema.Table, indexes []schema.Index) []string {
	names := namesOf(t, t.Key.Columns)
	for i := range indexes {
		names = append(names, namesOf(t, t.DependsOn(&indexes[i]))...)
	}
	return names
}

// newForeignKeys returns the foreign keys that the table did not have before the edit.
func (e *edit) newForeignKeys() (added []*schema.ForeignKey) {
	for i := range e.after.ForeignKeys {
		if fk := &e.after.ForeignKeys[i]; e.before == nil || sameForeignKey(e.before, e.after, fk) == nil {
			added = append(added, fk)
		}
	}
	return added
}

// checkedColumns returns the columns of the new CHECK and foreign key constraints.
func (e *edit) checkedColumns() (names []string) {
	t := e.after
	for _, check := range t.Checks {
		if !slices.Contains(e.before.Checks, check) {
			names = append(names, namesOf(t, t.CheckColumns(check))...)
		}
	}
	for _, fk := range e.newForeignKeys() {
		names = append(names, namesOf(t, fk.Columns)...)
	}
	return names
}

// newNotNullColumns returns the existing columns that the edit makes NOT NULL.
func (e *edit) newNotNullColumns() (names []string) {
	for i := range e.after.Columns {
		col := &e.after.Columns[i]
		if was := e.sourceOf(col); col.NotNull && was >= 0 && !e.before.Columns[was].NotNull {
			names = append(names, col.Name)
		}
	}
	return names
}

// changesPrimaryKeys reports whether the edit has changed the columns of the primary key, or one of their values.
func (e *edit) changesPrimaryKeys() bool {
	return !slices.EqualFunc(e.before.Key.Columns, e.after.Key.Columns, func(was, is int) bool {
		col := &e.after.Columns[is]
		return e.sourceOf(col) == was && !slices.Contains(e.changedColumns, col.Name)
	})
}

// changedKeyColumns returns the columns of the unique indexes, and of the primary key, in which the edit
// has changed a value.
func (e *edit) changedKeyColumns() (names []string) {
	for _, i := range e.before.AllIndexes() {
		columns := namesOf(e.before, e.before.DependsOn(i))
		isChanged := slices.ContainsFunc(columns, func(c string) bool { return slices.Contains(e.changedColumns, c) })
		if i.Unique && isChanged {
			names = append(names, columns...)
		}
	}
	return names
}

// droppedKeyColumns returns the columns of the keys that a foreign key could reference before the edit,
// but cannot reference in the same way afterwards.
func (e *edit) droppedKeyColumns() (names []string) {
	for _, i := range e.before.AllIndexes() {
		if !i.IsKey() {
			continue
		}
		columns, areKept := sameColumns(e.before, e.after, i.Columns)
		if !areKept || e.after.UniqueOn(columns) == nil {
			names = append(names, namesOf(e.before, i.Columns)...)
		}
	}
	return names
}
