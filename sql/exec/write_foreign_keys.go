package exec

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/tablelock"
	"conclave/sql/types"
)

// Foreign keys are enforced after a statement's writes. A child is a row with a foreign key, and
// its parent is the row that it references. Each parent has a guard: a key whose lock protects the
// referenced values, but not the other columns (Table.GuardKey).
//
// A transaction that writes a child takes a shared lock on the guard, and then reads the parent.
// One that removes a parent locks the guard exclusively, writes it, and then looks for children. So
// one of the two waits for the other, while other updates of the parent do not touch the guard.
//
// Above READ COMMITTED, the one that waited has a snapshot from before the other's commit. If it
// writes the child, it gets CONFLICT because the guard was written. If it removes the parent, it
// finds the new child by also reading the latest committed rows. write_guards.go has the operations on
// guards.

// referenceTask enforces one foreign key for a list of changes.
type referenceTask struct {
	parent, child *schema.Table
	fk            *schema.ForeignKey
	referenced    []int       // the parent's columns
	changes       []rowChange // of the parent if removesParent is set, or else of the child
	removesParent bool
	// wasDeferred is set for a deferred check. Its changes are values that must have a parent or no child.
	wasDeferred bool
	missing     []rowChange // the parents that a deferred check did not find; a further task seeks their children
	// action is that of ON DELETE or ON UPDATE, and "" for NO ACTION.
	action string
	// keepsPlace is set by inTriggerOrder, so that a NO ACTION check is not moved after the actions.
	keepsPlace bool

	// isWaiting is set once reads are queued. The run halts, and resumes with the results in
	// r.pairs.
	isWaiting bool
	// On a store that other processes share, found has the parents that exist, and confirmations counts
	// the calls of confirmParents.
	found         []engine.Pair
	confirmations int
	parents       legacyScan

	// The remaining fields are the state of findChildren and handleChildren.
	byKey    map[string]rowChange // by the hash of the removed values
	children []types.Row          // not yet locked
	cascaded []rowChange          // the results of the action
	seen     map[string]bool      // the keys of the children in the transaction's own view
	isLocked bool                 // the first of children is locked, and has been read again
	values   types.Row            // the new values of its foreign key, as far as they are computed
	// batch is the attempt to lock the first numBatched of children at once.
	batch      lockBatch
	numBatched int
	// reader finds the children in the transaction's own view. It is nil once it is exhausted.
	reader *reader
	// latest finds the children that were committed since. It is used only with a fixed snapshot.
	latest latestSearch
}

// removesKey reports whether the row had non-NULL values in the columns, and no longer has them.
func (c *rowChange) removesKey(columns []int) bool {
	return c.before != nil && !hasNull(c.before, columns) &&
		(c.after == nil || schema.CompareColumns(columns, c.before, c.after) != 0)
}

// respellsKey reports whether an update changes how some columns are written, as from 1.0 to 1.00.
// Even if the values are equal, that triggers a referential action.
func (c *rowChange) respellsKey(columns []int) bool {
	return c.before != nil && c.after != nil && !hasNull(c.before, columns) &&
		slices.ContainsFunc(columns, func(i int) bool { return c.before[i] != c.after[i] })
}

func (c *rowChange) addsKey(columns []int) bool {
	return (&rowChange{before: c.after, after: c.before}).removesKey(columns)
}

func hasNull(row types.Row, columns []int) bool {
	return slices.ContainsFunc(columns, func(c int) bool { return row[c].IsNull() })
}

// enforceReferences runs the tasks that the applied writes have caused. The writes of each are applied
// before the next task runs.
func (r *Executor) enforceReferences() {
	if r.changes != nil {
		tasks := r.referenceTasks()
		if r.halted {
			return
		}
		tasks = slices.DeleteFunc(tasks, deferrer{r}.postpones)
		tasks = inTriggerOrder(tasks, r.changes)
		r.tasks = append(r.tasks, tasks...)
		deferrer{r}.addUniqueChecks()
		addLegacyChecks(r)
		r.changes = nil
		slices.SortStableFunc(r.tasks, func(a, b referenceTask) int {
			return b.priority() - a.priority()
		})
	}
	for len(r.tasks) > 0 {
		task := &r.tasks[0]
		if task.removesParent {
			r.writes = r.writes[:0]
			if task.findChildren(r) {
				task.handleChildren(r)
			}
		} else {
			task.checkParents(r)
		}
		if r.halted {
			return
		}
		if done := r.tasks[0]; done.missing != nil {
			r.tasks = append(r.tasks, referenceTask{parent: done.parent, child: done.child, fk: done.fk,
				referenced: done.referenced, changes: done.missing, removesParent: true, wasDeferred: true})
		}
		r.tasks = r.tasks[1:]
		if r.changes != nil {
			r.step = (*Executor).validate
			return
		}
	}
	for ; len(r.uniqueChecks) > 0; r.uniqueChecks = r.uniqueChecks[1:] {
		r.uniqueChecks[0].run(r)
		if r.halted {
			return
		}
	}
	r.step = (*Executor).finish
}

// priority is highest for the tasks that run first: referential actions, then the checks of NO
// ACTION, then the checks that parents exist.
func (task *referenceTask) priority() int {
	switch {
	case !task.removesParent:
		return 0
	case task.action == "" && !task.keepsPlace:
		return 1
	}
	return 2
}

// maxOrderedRows limits the rows for which inTriggerOrder has the children searched one by one.
const maxOrderedRows = 100

// inTriggerOrder orders tasks as PostgreSQL fires its triggers: row by row, and for each in the order
// of the foreign keys. The order of the rows matters only if different actions share a child table.
// Updates stay together: one row may take over the key of another, whose children must not move twice.
func inTriggerOrder(tasks []referenceTask, changes []rowChange) (ordered []referenceTask) {
	var rowByRow []referenceTask // each becomes one task for each deleted row
	for _, task := range tasks {
		orderMatters := task.removesParent && slices.ContainsFunc(tasks, func(o referenceTask) bool {
			return o.removesParent && o.child == task.child && o.action != task.action
		})
		task.keepsPlace = !orderMatters || len(changes) <= maxOrderedRows
		if orderMatters && task.keepsPlace && task.changes[0].after == nil {
			rowByRow = append(rowByRow, task)
		} else {
			ordered = append(ordered, task)
		}
	}
	for _, c := range changes {
		for i, task := range rowByRow {
			// A task has copies of some of the changes, in order. A copy shares the memory of its row.
			rest := task.changes
			isNext := len(rest) > 0 && len(c.before) > 0 && &rest[0].before[0] == &c.before[0]
			if isNext {
				task.changes = rest[:1]
				rowByRow[i].changes = rest[1:]
				ordered = append(ordered, task)
			}
		}
	}
	return ordered
}

// referenceTasks returns the tasks for the run's changes. It also records in r.Txn the changed children,
// for findChildren, and the locked parents, whose guards guardParent must not request.
func (r *Executor) referenceTasks() (tasks []referenceTask) {
	for _, t := range r.tables {
		if r.ddl == nil && (t.SkipsForeignKeys || r.Env.SkipsForeignKeys) {
			continue
		}
		tasks = r.appendChildTasks(tasks, t)
		tasks = r.appendParentTasks(tasks, t)
	}
	for _, c := range r.changes {
		if c.before == nil {
			continue
		}
		if c.table.ForeignKeys != nil && !r.hasStatementSnapshots() {
			r.Txn.ChangedRow(c.table.RowKey(c.before))
		}
		// On a shared store, ROLLBACK TO can release the lock.
		keepsLock := r.Txn.Options.Pessimistic && !r.Catalog.Shared
		if c.table.Children != nil && keepsLock && !c.table.ByColumn {
			r.Txn.LockedParent(c.table.RowKey(c.before))
		}
	}
	return tasks
}

// appendChildTasks appends a task for each foreign key of t that has new references.
func (r *Executor) appendChildTasks(tasks []referenceTask, t *schema.Table) []referenceTask {
	for i := range t.ForeignKeys {
		fk := &t.ForeignKeys[i]
		if r.Env.Postgres && r.ddl != nil && r.ddl.preserves(t, fk) {
			continue
		}
		tasks = r.appendTask(tasks, referenceTask{child: t, fk: fk}, func(c *rowChange) bool {
			return c.table == t && c.addsKey(fk.Columns)
		})
	}
	return tasks
}

// appendParentTasks appends, for each foreign key that references t, a task for the deleted rows of
// t and one for the updated rows.
func (r *Executor) appendParentTasks(tasks []referenceTask, t *schema.Table) []referenceTask {
	changesOldRow := func(c rowChange) bool { return c.table == t && c.before != nil }
	if !slices.ContainsFunc(r.changes, changesOldRow) {
		return tasks
	}
	for _, name := range t.Children {
		child := r.table(name)
		if child == nil {
			continue
		}
		for i := range child.ForeignKeys {
			if fk := &child.ForeignKeys[i]; fk.Parent == t.Name {
				tasks = r.appendRemovalTasks(tasks, referenceTask{parent: t, child: child, fk: fk})
			}
		}
		r.noteNewForeignKeys(t, child)
	}
	return tasks
}

// appendRemovalTasks appends one copy of task for the deleted rows of its parent, and one for the updated rows.
func (r *Executor) appendRemovalTasks(tasks []referenceTask, task referenceTask) []referenceTask {
	task.referenced = task.parent.Referenced(task.fk)
	// Most updates keep the referenced values, and need not look for their index.
	removesKey := func(c rowChange) bool { return c.table == task.parent && c.removesKey(task.referenced) }
	needsIndex := slices.Contains(task.referenced, -1) || slices.ContainsFunc(r.changes, removesKey)
	if needsIndex && task.referencedIndex(r) == nil {
		return tasks
	}
	task.removesParent = true
	task.action = task.fk.OnDelete
	tasks = r.appendTask(tasks, task, func(c *rowChange) bool {
		return c.after == nil && r.triggersAction(c, &task)
	})
	task.action = task.fk.OnUpdate
	return r.appendTask(tasks, task, func(c *rowChange) bool {
		return c.after != nil && r.triggersAction(c, &task)
	})
}

// referencedIndex returns the parent's key that the foreign key references. If there is none, it fails the statement.
// After a wait, the statement can have one of the two schemas from before a change, and the other from after it.
func (task *referenceTask) referencedIndex(r *Executor) *schema.Index {
	if index := task.parent.UniqueOn(task.referenced); index != nil {
		return index
	}
	for _, t := range []*schema.Table{task.parent, task.child} {
		if _, isNewer := r.newerSchema(t); isNewer {
			r.failMoved(t)
		}
	}
	r.fail(sqlerr.New(sqlerr.InvalidForeignKey, "%s has lost the key that %s references",
		schema.FormatTable(task.parent), schema.FormatName(task.fk.Name)))
	return nil
}

// triggersAction reports whether a change of a parent row triggers the referential action of task.
func (r *Executor) triggersAction(c *rowChange, task *referenceTask) bool {
	if c.table != task.parent {
		return false
	}
	if task.action == "" { // NO ACTION allows a key to be removed if another row takes it over
		return c.removesKey(task.referenced) && !r.isTakenOver(c.table, task.referenced, c.before)
	}
	return c.removesKey(task.referenced) || c.respellsKey(task.referenced)
}

// appendTask appends task with the changes that match, unless there are none.
func (r *Executor) appendTask(tasks []referenceTask, task referenceTask, matches func(*rowChange) bool) []referenceTask {
	for i := range r.changes {
		if matches(&r.changes[i]) {
			task.changes = append(task.changes, r.changes[i])
		}
	}
	if task.changes == nil {
		return tasks
	}
	task.lockChildTable(r)
	return append(tasks, task)
}

// lockChildTable locks the table in which the task looks for children. If that halts the run, the
// tasks are made again, with the schema that the table has after the wait.
//
// The lock is taken twice: in PostgreSQL's mode among the server's clients, and on a key, which is all that
// a prepared transaction keeps. lockShared locks the key for a reader, and lockTable the key for a writer.
func (task *referenceTask) lockChildTable(r *Executor) {
	switch {
	case !task.removesParent:
	case task.restricts():
		r.lockAmongClients(task.child.Name, tablelock.RowShare)
		r.lockShared(task.child.Name)
	default:
		r.rebuildStaleKeys(task.child.Name)
		r.lockAmongClients(task.child.Name, tablelock.RowExclusive)
		r.lockTable(task.child.Name, engine.Shared)
	}
}

// isTakenOver reports whether another row now has the values that row had in some unique columns.
func (r *Executor) isTakenOver(t *schema.Table, columns []int, row types.Row) bool {
	w := r.writeOf(t.OwnedKey(t.UniqueOn(columns), row))
	return w != nil && w.exists
}

// checkParents fails unless each new reference has its parent. The first call queues the locks and
// reads, and the second checks their results.
func (task *referenceTask) checkParents(r *Executor) {
	if task.parent == nil {
		r.lockAmongClients(task.fk.Parent, tablelock.RowShare)
		parent, err := r.names().Table(stored(task.fk.Parent))
		r.fail(err)
		if r.halted {
			return
		}
		task.parent, task.referenced = parent, parent.Referenced(task.fk)
		r.checkedKeys = append(r.checkedKeys, task.fk)
	}
	t := task.parent
	index := task.referencedIndex(r)
	if index == nil {
		return
	}
	if task.found != nil {
		task.confirmParents(r, index)
		return
	}
	if schema.IsLegacyIndex(index) && !task.parents.load(r, t, index) {
		return
	}
	row := make(types.Row, len(t.Columns))
	// In the first call, seen has the keys whose reads are queued. In the second, it has those that exist.
	seen := map[string]bool{}
	for i := 0; task.isWaiting && i < len(r.pairs); i++ {
		seen[r.pairs[i].Key] = true
	}
	// The server reads several parents as a batch, after all their locks.
	mayBatch := len(task.changes) > 1 && r.isOnServer()
	var batched []string
	for _, c := range task.changes {
		copyColumns(row, task.referenced, c.after, task.fk.Columns)
		stored := task.parents.asStored(r, t, index, row)
		key := t.OwnedKey(index, stored)
		switch {
		case seen[key]:
		case task.isWaiting && task.wasDeferred:
			task.missing = append(task.missing,
				rowChange{table: t, before: slices.Clone(row), wasParent: c.wasParent})
		case task.isWaiting:
			r.checkSchema(t, index, allColumns, noSlots)
			task.checkRewrittenRows(r)
			task.failWithoutParent(r, row, c.n)
			return
		default:
			seen[key] = true
			r.guardParent(t, index, stored)
			if mayBatch {
				batched = append(batched, key)
			} else {
				r.enqueue(engine.Op{Kind: engine.OpGet, Key: key, Filter: existence{}})
			}
		}
	}
	slices.Sort(batched)
	for keys := range slices.Chunk(batched, maxBatchKeys) {
		op := view.BatchedRead(keys)
		op.Filter = existence{}
		r.enqueue(op)
	}
	if task.isWaiting && r.Catalog.Shared {
		task.found = slices.Clone(r.pairs)
		task.confirmParents(r, index)
	}
	task.isWaiting = true
	r.pairs = nil
}

func copyColumns(to types.Row, toColumns []int, from types.Row, fromColumns []int) {
	for i, c := range toColumns {
		to[c] = from[fromColumns[i]]
	}
}

func (task *referenceTask) restricts() bool {
	return task.action == "" || task.action == "RESTRICT"
}

func hashColumns(row types.Row, columns []int) string {
	var b []byte
	for _, c := range columns {
		b = appendHash(b, row[c])
	}
	return string(b)
}
