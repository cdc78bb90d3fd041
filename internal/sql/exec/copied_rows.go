package exec

import (
	"slices"

	"conclave/engine"
	"conclave/internal/sql/bind"
	"conclave/internal/sql/catalog"
	"conclave/internal/sql/parse"
	"conclave/internal/sql/plan"
	"conclave/internal/sql/schema"
)

// copiesUnlockedRows reports whether the statement stores what it reads of t, under a LOCK TABLE that does not
// keep t from changing afterwards (catalog/copies.go).
func (r *Executor) copiesUnlockedRows(t *schema.Table) bool {
	st := r.Statement
	if st == nil || r.Env.Postgres || !r.Txn.IsReadCommitted() {
		return false
	}
	// Under two-phase locking with SERIALIZABLE, the store refuses a scan that has missed a row.
	if r.Txn.Options.Isolation == engine.Serializable {
		return false
	}
	onlyDeletesRows := st.Kind == parse.Delete && t.Name == r.target
	storesValues := st.Kind == parse.CreateTable || (st.Writes() && !onlyDeletesRows)
	return storesValues && catalog.HasUncheckedClaim(r.Txn, t.Name)
}

// recordCopy reports a scan whose values the statement stores.
func (r *Executor) recordCopy(n *plan.Scan) {
	c := catalog.Copy{Table: n.Table, IsInPlace: n.Table.Name == r.target}
	updatesRows := c.IsInPlace && r.Statement.Kind == parse.Update
	c.LocksRows = r.Txn.Options.Locking || (r.Txn.Options.Pessimistic && updatesRows)
	for i := range n.Table.Columns {
		if r.plan.Unused(bind.Range{Lo: n.Lo + i, Hi: n.Lo + i + 1}) == 0 {
			c.Columns = append(c.Columns, n.Table.Columns[i].Name)
		}
	}
	catalog.Copied(r.Txn, c, r.since)
}

// recordRemoval reports the data that an edit removes or renames, which the transaction may have copied.
func (d *definer) recordRemoval(e *edit) {
	isDropped := e.after == nil && !d.isMoved(e)
	if isDropped || e.truncates || e.before == nil {
		catalog.RemovedAllRows(d.Txn, e.name)
	}
	if e.movedFrom != nil {
		catalog.RenamedTable(d.Txn, e.movedFrom.Name, e.name)
	}
	if !e.before.IsTable() || e.after == nil || !e.rewrites {
		return
	}
	removed := e.columnsWithNewText()
	for name, oldName := range e.oldNames {
		removed = slices.DeleteFunc(removed, func(column string) bool { return column == oldName })
		catalog.RemovedValues(d.Txn, e.name, []string{name})
		catalog.RenamedColumn(d.Txn, e.name, oldName, name)
	}
	catalog.RemovedValues(d.Txn, e.name, removed)
}
