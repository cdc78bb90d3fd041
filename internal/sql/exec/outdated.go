package exec

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/sql/catalog"
	"conclave/internal/sql/schema"
	"conclave/internal/sql/sqlerr"
)

// Under READ COMMITTED and two-phase locking, a statement that has waited reads the latest rows. Unless
// it has locked their table, a schema change may have committed meanwhile, so that its schema is
// outdated. That matters only if the change has touched what the statement reads: the primary key, the
// index, or a column that it needs. The statement then goes on as far as its first write, its end or an
// error, and starts again.

// allColumns is the bit set of all columns.
const allColumns = ^uint64(0)

// checkSchema is called after a read of rows of t through an index. skipped is the bit set of the
// columns that are not needed. A read that has left nothing in r.pairs needs no column.
func (r *Executor) checkSchema(t *schema.Table, index *schema.Index, skipped uint64) {
	if len(r.pairs) == 0 {
		if r.isMigrating(t, index) && !catalog.HasMoved(r.Catalog, t.Name, r.since) {
			return
		}
		skipped = allColumns
	}
	if now, isNewer := r.newerSchema(t); isNewer && !canRead(t, now, index, skipped) {
		r.outdated = t
	}
}

// isMigrating reports whether a read through an index of t is the scan of all rows that a schema change
// makes. That finds the rows whatever their schema, unless they have moved to another table.
func (r *Executor) isMigrating(t *schema.Table, index *schema.Index) bool {
	isSchemaChange := r.ddl != nil && r.root == nil
	return isSchemaChange && index == &t.Key && r.ddl.find(t.Name) != nil
}

// failInvalidRow fails for a key that is no row of t. It may be one of a newer schema, or one that was
// written under an older schema in a transaction that overlaps the change.
func (r *Executor) failInvalidRow(t *schema.Table, key string) {
	if _, isNewer := r.newerSchema(t); isNewer {
		r.outdated = t
	}
	r.failWith(catalog.CheckTable(r.Catalog, r.Txn, t.Name))
	r.fail(invalidRow(t, key))
}

// newerSchema returns the schema that has replaced t while the statement ran, if its reads can see that.
func (r *Executor) newerSchema(t *schema.Table) (now *schema.Table, isNewer bool) {
	if !r.hasStatementSnapshots() || r.Txn.Options.AsOf != 0 {
		return nil, false
	}
	return catalog.NewerSchema(r.Catalog, r.Txn, t, r.since)
}

// canRead reports whether keys that are stored under the schema now mean the same under old, as far as
// a reader of an index and some columns is concerned. now may be nil.
func canRead(old, now *schema.Table, index *schema.Index, skipped uint64) bool {
	if !now.IsTable() || old.ByColumn != now.ByColumn || !hasSameKeys(old, now, &old.Key, &now.Key) {
		return false
	}
	if index != &old.Key && !hasSameKeys(old, now, index, now.Index(index.Name)) {
		return false
	}
	var needed []int
	for c := range old.Columns {
		if skipped&(1<<c) == 0 {
			needed = append(needed, c)
		}
	}
	_, areKept := sameColumns(old, now, needed)
	return areKept
}

// hasSameKeys reports whether the index was of old has the same keys as the index is of now, which may
// be nil.
func hasSameKeys(old, now *schema.Table, was, is *schema.Index) bool {
	columns, areKept := sameColumns(old, now, was.Columns)
	if !areKept || is == nil {
		return false
	}
	hasSameFormat := was.HasExpression() == is.HasExpression() && schema.IsLegacyIndex(was) == schema.IsLegacyIndex(is)
	return hasSameFormat && slices.Equal(columns, is.Columns)
}

// sameColumns returns the positions in now of some columns of old. It reports whether all of them still
// have their names and their kinds of values.
func sameColumns(old, now *schema.Table, columns []int) (positions []int, areKept bool) {
	for _, c := range columns {
		was := &old.Columns[c]
		at := now.Column(was.Name)
		if at < 0 {
			return nil, false
		}
		is := &now.Columns[at]
		if is.Type != was.Type || is.Decl.Elem.Class() != was.Decl.Elem.Class() || is.Decl.Name() != was.Decl.Name() {
			return nil, false
		}
		positions = append(positions, at)
	}
	return positions, true
}

// failIfOutdated ends the attempt if it has read rows with an outdated schema, and reports whether it has.
// A statement that writes that table goes on, unless it returns what it has read: the write of its
// descriptor fails, or else the COMMIT does.
func (r *Executor) failIfOutdated() bool {
	if r.outdated == nil {
		return false
	}
	name := r.outdated.Name
	writesTable := slices.ContainsFunc(r.tables, func(t *schema.Table) bool { return t.Name == name })
	if r.ddl != nil {
		e := r.ddl.find(name)
		writesTable = e != nil && e.changesDescriptor()
	}
	if writesTable && (len(r.Rows) == 0 || r.isAutocommit()) {
		return false
	}
	r.failWith(r.outdatedError())
	return true
}

func (r *Executor) outdatedError() error {
	return view.Errorf(engine.ErrConflict, "another transaction dropped or altered %s while the statement waited.",
		r.names().format(r.outdated.Name))
}

// retryOutdated follows the failure of an attempt that has read rows with an outdated schema, and whose
// error therefore means nothing. An autocommit statement is retried in a new transaction.
func (r *Executor) retryOutdated() {
	if own, isSQL := r.err.(*sqlerr.Error); isSQL && own.State == sqlerr.QueryCanceled {
		return
	}
	r.err = r.outdatedError()
	r.step = nil
	canUndoWrites := r.queued == 0 || r.hasSavepoint
	if canUndoWrites && !r.isAutocommit() {
		r.step = (*Executor).restart
	}
}
