package exec

import (
	"slices"

	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// A statement that removes a parent's key finds the children, and applies the referential action of
// their foreign key to each: it fails, or it deletes or updates the child (write_foreign_keys.go).

// start indexes the removed keys, and opens the readers of the children.
func (task *referenceTask) start(r *Executor) {
	// Under READ COMMITTED, take a new snapshot, to see what committed while this statement waited.
	r.hasSnapshot = false
	task.byKey = map[string]rowChange{}
	for _, c := range task.changes {
		task.byKey[hashColumns(c.before, task.referenced)] = c
	}
	task.seen = map[string]bool{}
	task.reader = childReader(task.child, task.fk, task)
	// lockChild reads the whole row again.
	task.reader.ignored = allColumns
	for _, c := range task.fk.Columns {
		task.reader.ignored &^= 1 << c
	}
	if !r.hasStatementSnapshots() {
		task.latest = newLatestSearch(r, task)
	}
}

// childReader returns a reader of the rows of t that may reference a key that task removes. It uses an
// index that starts with a column of fk. Without one, or if fk is nil, it scans the table.
func childReader(t *schema.Table, fk *schema.ForeignKey, task *referenceTask) *reader {
	// The anomaly check can ignore these reads: each child is read again under a lock, and the
	// guard excludes new ones.
	in := &reader{table: t, index: &t.Key, filter: irrelevant{}}
	all := t.AllIndexes()
	usable := slices.IndexFunc(all, func(i *schema.Index) bool {
		hasEntries := !i.HasExpression() && !schema.IsLegacyIndex(i)
		return fk != nil && hasEntries && slices.Contains(fk.Columns, i.Columns[0])
	})
	if usable < 0 {
		in.spans = []schema.Span{schema.PrefixSpan(t.Key.Prefix())}
		return in
	}
	in.index = all[usable]
	row := make(types.Row, len(t.Columns))
	for _, c := range task.changes {
		copyColumns(row, fk.Columns, c.before, task.referenced)
		last := t.IsLastPart(in.index, 0)
		span := schema.Span{From: schema.WithPart(in.index.Prefix(), row[in.index.Columns[0]],
			last)}
		if !last {
			span = schema.PrefixSpan(span.From)
		}
		in.spans = append(in.spans, span)
	}
	in.spans = sortSpans(in.spans)
	return in
}

// findChildren collects the rows that reference a removed key, and reports whether it is done.
func (task *referenceTask) findChildren(r *Executor) bool {
	t := task.child
	if task.byKey == nil {
		task.start(r)
	}
	row := make(types.Row, len(t.Columns))
	for task.reader != nil && task.reader.next(r, row) {
		if _, refers := task.byKey[hashColumns(row, task.fk.Columns)]; refers {
			task.children = append(task.children, r.save(row))
			task.seen[t.RowKey(row)] = true
		}
	}
	if r.halted {
		return false
	}
	task.reader = nil
	return task.latest.run(r, task)
}

// handleChildren locks each child, because another transaction may be changing it. If it still
// references a removed key, the task fails or applies its action.
func (task *referenceTask) handleChildren(r *Executor) {
	for ; len(task.children) > 0; task.children = task.children[1:] {
		if task.lockChildrenAhead(r); r.halted {
			return
		}
		child := task.children[0]
		task.isLocked = task.isLocked || task.lockChild(r, child)
		if task.isLocked {
			task.applyAction(r, child)
		}
		if r.halted {
			return
		}
		task.isLocked = false
		task.numBatched--
		task.values = task.values[:0]
	}
	for _, c := range task.cascaded {
		r.addChange(c, WrittenColumns(task.child, task.fk.Columns))
	}
	task.cascaded = nil
}

// lockChildrenAhead tries to lock the next children at once, when those of the last batch are done. It can halt the run.
func (task *referenceTask) lockChildrenAhead(r *Executor) {
	// A default can wait for a sequence.
	if task.numBatched > 0 || task.restricts() || task.action == "SET DEFAULT" || !r.mayLockBatch(task.child) {
		return
	}
	rows := task.children[:min(len(task.children), maxLockedRows)]
	if task.batch.lock(r, task.child, rows, task.locksGuards(r)); !r.halted {
		task.numBatched = len(rows)
	}
}

// locksGuards reports whether the task deletes children whose guards guardRemovedKeys would lock.
func (task *referenceTask) locksGuards(r *Executor) bool {
	return r.Env.Postgres && task.action == "CASCADE" && task.changes[0].after == nil
}

// lockChild takes two calls, unless a batch has locked the child. The first queues the lock. The second reads the
// latest version into child, and reports whether there is one.
func (task *referenceTask) lockChild(r *Executor, child types.Row) bool {
	t := task.child
	if task.batch.supply(r, t, child) {
		return r.takeRow(t, child, noSlots)
	}
	task.isWaiting = !task.isWaiting
	switch {
	case !task.isWaiting:
		return r.takeRow(t, child, noSlots)
	case r.Catalog.Lockless:
		r.enqueue(t.RowSpan(t.RowKey(child)).Read())
	default:
		r.lockRow(t, t.RowKey(child), parse.Locking{Share: task.restricts()})
	}
	return false
}

// applyAction adds the change of a locked child to task.cascaded. A default that draws from a sequence halts
// the run, and the next call continues with that column.
func (task *referenceTask) applyAction(r *Executor, child types.Row) {
	columns := task.fk.Columns
	c, refers := task.byKey[hashColumns(child, columns)]
	if !refers {
		return
	}
	if task.restricts() {
		task.failStillReferenced(r, c)
		return
	}
	change := rowChange{table: task.child, before: child, isBlind: !r.Catalog.Lockless}
	if task.action == "CASCADE" && c.after == nil {
		change.holdsGuard = task.batch.isGranted && task.locksGuards(r)
		task.cascaded = append(task.cascaded, change)
		return
	}
	// PostgreSQL computes the defaults in the order of the table's columns.
	ordered := slices.Sorted(slices.Values(columns))
	for _, column := range ordered[len(task.values):] {
		v := task.newValue(r, c, slices.Index(columns, column))
		if r.halted {
			return
		}
		task.values = append(task.values, v)
	}
	change.after = r.save(child)
	for i, column := range ordered {
		change.after[column] = task.values[i]
	}
	if task.action == "SET DEFAULT" && schema.CompareColumns(columns, child, change.after) == 0 {
		task.failStillReferenced(r, c)
	}
	task.cascaded = append(task.cascaded, change)
}

// newValue returns the value that the action gives to the ith column of the foreign key.
func (task *referenceTask) newValue(r *Executor, c rowChange, i int) types.Value {
	col := &task.child.Columns[task.fk.Columns[i]]
	switch {
	case task.action == "CASCADE":
		v, err := types.Cast(c.after[task.referenced[i]], col.Decl, false, r.Env.Zone)
		r.fail(err)
		return v
	case task.action == "SET DEFAULT":
		return r.defaultOf(task.child, task.fk.Columns[i], 1)
	}
	return null
}
