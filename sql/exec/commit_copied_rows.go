package exec

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/sql/bind"
	"conclave/sql/catalog"
	"conclave/sql/parse"
	"conclave/sql/plan"
	"conclave/sql/schema"
)

// noteScan is called for each scan that a statement opens. It notes those whose values the statement stores, and
// those of a query under LOCK TABLE, whose values the client may store.
func (r *Executor) noteScan(n *plan.Scan) {
	if r.notesFunctionsOf(n.Table.Name) {
		r.noteScanFunction(n)
	}
	st := r.Statement
	if st == nil || r.isAutocommit() {
		return
	}
	if r.isQuery() {
		if !r.Env.Postgres && !r.sharesFunctions {
			r.noteQueriedColumns(n)
		}
		if !r.Env.Postgres && catalog.HasUncheckedClaim(r.Txn, n.Table.Name) && r.readsUnlockedRows(n) {
			r.noteCopiedScan(n)
		}
		return
	}
	isTarget := n.Table.Name == r.target
	onlyDeletesRows := st.Kind == parse.Delete && isTarget
	if storesValues := st.Kind == parse.CreateTable || (st.Writes() && !onlyDeletesRows); !storesValues {
		return
	}
	if !isTarget {
		catalog.UsedAsSource(r.Txn, n.Table.Name)
	}
	if r.readsUnlockedRows(n) {
		r.noteCopiedScan(n)
	}
}

func (r *Executor) isQuery() bool { return r.Statement.Kind == parse.Select && !r.Statement.Writes() }

// readsUnlockedRows reports whether the locks of the transaction do not keep the rows of a scan from changing
// afterwards (catalog/copies.go).
func (r *Executor) readsUnlockedRows(n *plan.Scan) bool {
	level := r.Txn.Options.Isolation
	// Under two-phase locking with SERIALIZABLE, the store refuses a scan that has missed a row.
	if !r.Txn.IsReadCommitted() || level == engine.Serializable {
		return false
	}
	// At this level, the other modes refuse the removal of a row that is newer than the snapshot.
	mayMissPhantom := level == engine.Snapshot && !n.IsPointLookup()
	return mayMissPhantom || (!r.Env.Postgres && catalog.HasUncheckedClaim(r.Txn, n.Table.Name))
}

// copying is what a statement has read of the tables for which readsUnlockedRows holds.
type copying struct {
	scans []*plan.Scan
	// copies has an element with one read set for each of those tables.
	copies []*catalog.Copy
}

// noteCopiedScan notes the columns and the condition of a scan whose values the statement stores.
func (r *Executor) noteCopiedScan(n *plan.Scan) {
	if r.copying == nil {
		r.copying = new(copying)
	}
	if slices.Contains(r.copying.scans, n) {
		return
	}
	r.copying.scans = append(r.copying.scans, n)
	at := slices.IndexFunc(r.copying.copies, func(c *catalog.Copy) bool { return c.Table == n.Table })
	if at < 0 {
		at = len(r.copying.copies)
		r.copying.copies = append(r.copying.copies,
			&catalog.Copy{
				Table: n.Table, IsInPlace: n.Table.Name == r.target, IsQuery: r.isQuery(), ReadSets: []*catalog.ReadSet{{}},
			})
	}
	c := r.copying.copies[at]
	for i := range n.Table.Columns {
		isUsed := r.plan.Unused(bind.Range{Lo: n.Lo + i, Hi: n.Lo + i + 1}) == 0
		if isUsed && !r.assignsOnly(n.Table, i) && !slices.Contains(c.Columns, i) {
			c.Columns = append(c.Columns, i)
		}
	}
	c.ReadSets[0].Filters = append(c.ReadSets[0].Filters, r.predicateOnRow(n.Relation, n.Filter))
}

// assignsOnly reports whether the statement writes nothing but one column of t. What it reads of that column
// then has no copy, as in UPDATE t SET v = v + 1.
func (r *Executor) assignsOnly(t *schema.Table, column int) bool {
	if r.Statement.Kind != parse.Update || r.plan.Effects != nil {
		return false
	}
	update := r.plan.Query.From.Write
	return update.Table == t && slices.Equal(update.Columns, []int{column})
}

// noteCopiedRead notes the result of an operation, if that has read rows or index entries of a copied table.
func (r *Executor) noteCopiedRead(op *engine.Op, got *engine.Result) {
	read := catalog.SpanRead{From: op.Key, To: op.To}
	switch op.Kind {
	case engine.OpGet:
		read.To = op.Key + "\x00"
		if got.Found {
			read.Pairs = []engine.Pair{{Key: op.Key, Value: got.Value}}
		}
	case engine.OpScan:
		read.Pairs = slices.Clone(got.Pairs)
		if op.Limit > 0 && len(got.Pairs) == op.Limit {
			read.To = got.Pairs[op.Limit-1].Key + "\x00"
		}
	default:
		return
	}
	for _, c := range r.copying.copies {
		if !c.Table.IsRowKey(op.Key) && indexWithEntry(c.Table, op.Key) == nil {
			continue
		}
		read.OwnKeys = r.writtenKeys(schema.Span{From: read.From, To: read.To})
		c.ReadSets[0].Reads = append(c.ReadSets[0].Reads, read)
	}
}

// recordCopies reports the reads of a statement that has succeeded.
func (r *Executor) recordCopies() {
	for _, c := range r.copying.copies {
		if c.IsQuery && c.Columns == nil { // as in count(*)
			continue
		}
		set := c.ReadSets[0]
		set.Target = cmp.Or(r.target, r.Name)
		set.Since = r.since
		switch {
		case r.Txn.HasSavepoint():
		case r.Statement.Kind == parse.Delete:
			set.NumDeleted = r.Count
		default:
			set.NumStored = r.Count
		}
		catalog.Copied(r.Txn, c, r.since)
	}
	r.copying = nil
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
