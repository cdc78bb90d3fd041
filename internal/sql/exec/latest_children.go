package exec

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/sql/catalog"
	"conclave/internal/sql/parse"
	"conclave/internal/sql/schema"
	"conclave/internal/sql/types"
)

// A transaction with a fixed snapshot that removes a parent also looks for children among the latest
// committed rows, in a separate transaction (references.go). Those rows are stored under the latest
// committed schema, whose columns, indexes and foreign keys may differ from those in the snapshot.

// latestSearch is the state of that search.
type latestSearch struct {
	// reader is nil if there is nothing, or nothing more, to read.
	reader *reader
	// tasks has the foreign keys that each row is tested for, as the reader's schema defines them.
	tasks []referenceTask
}

// sameForeignKey returns the foreign key of t that links the same columns as fk does in other, or nil.
func sameForeignKey(t, other *schema.Table, fk *schema.ForeignKey) *schema.ForeignKey {
	if t == other {
		return fk
	}
	for i := range t.ForeignKeys {
		own := &t.ForeignKeys[i]
		hasSameParent := own.Parent == fk.Parent && slices.Equal(own.ParentColumns, fk.ParentColumns)
		if hasSameParent && slices.Equal(namesOf(t, own.Columns), namesOf(other, fk.Columns)) {
			return own
		}
	}
	return nil
}

// appendNewKeyTasks adds a task for each foreign key from child to parent that has been committed since
// the snapshot. The tasks from the index first on are those of the snapshot's foreign keys. If one of them
// runs in this statement, its search does the work of the new tasks too.
func (r *Executor) appendNewKeyTasks(tasks []referenceTask, first int, parent, child *schema.Table) []referenceTask {
	if r.hasStatementSnapshots() {
		return tasks
	}
	now, isNewer := catalog.NewerSchema(r.Catalog, r.Txn, child, r.since)
	if !isNewer || !now.IsTable() {
		return tasks
	}
	var added []referenceTask
	for i := range now.ForeignKeys {
		fk := &now.ForeignKeys[i]
		isNew := fk.Parent == parent.Name && sameForeignKey(child, now, fk) == nil
		// Without the referenced key, the parent's schema has changed too, and so COMMIT will fail.
		if isNew && parent.UniqueOn(parent.Referenced(fk)) != nil {
			added = r.appendRemovalTasks(added, referenceTask{parent: parent, child: now, fk: fk, isNewKey: true})
		}
	}
	for i := first; i < len(tasks); i++ {
		if tasks[i].fk.Deferral == parse.NotDeferrable {
			tasks[i].newKeyTasks = added
			return tasks
		}
	}
	return append(tasks, added...)
}

// newLatestSearch returns the search of a task, which has nothing to read unless the table is committed.
func newLatestSearch(r *Executor, task *referenceTask) (s latestSearch) {
	// An empty catalog.Txn sees only the committed schema.
	now := r.Catalog.Look(new(catalog.Txn), task.child.Name)
	if !now.IsTable() {
		return s
	}
	// The catalog of a shared store may not know the latest schema, but the statement has read it.
	if r.Catalog.Shared {
		now = task.child
	}
	var indexed *referenceTask
	for _, t := range append([]referenceTask{*task}, task.newKeyTasks...) {
		t.fk = sameForeignKey(now, t.child, t.fk)
		t.child = now
		if t.fk != nil {
			t.indexChanges()
			s.tasks = append(s.tasks, t)
		}
	}
	if len(s.tasks) == 1 {
		indexed = &s.tasks[0]
	}
	s.reader = childReader(now, indexed)
	s.reader.isAside = true
	// After TRUNCATE of the child table, a new child makes COMMIT fail.
	if catalog.HasEffect(r.Txn, now.Name, catalog.RemovesRows) {
		s.tasks = nil
	}
	return s
}

// run fails the statement if it finds a child that the transaction has neither seen nor changed. seen has
// the keys of the children in its own view. run reports whether the search is complete.
func (s *latestSearch) run(r *Executor, seen map[string]bool) bool {
	if s.reader == nil {
		return true
	}
	t := s.reader.table
	row := make(types.Row, len(t.Columns))
	for s.reader.next(r, row) {
		for i := range s.tasks {
			task := &s.tasks[i]
			c, refers := task.byKey[hashColumns(row, task.fk.Columns)]
			switch {
			case !refers || seen[t.RowKey(row)] || r.Txn.HasChangedRow(t.RowKey(row)):
			case task.restricts():
				task.failStillReferenced(r, c)
			default:
				r.failWith(view.Errorf(engine.ErrConflict, "another transaction has added a row of %s that "+
					"references a row that this one removes.", schema.FormatTable(t)))
			}
		}
	}
	if !r.halted {
		s.reader = nil
	}
	return !r.halted
}
