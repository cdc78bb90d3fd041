package exec

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/sql/catalog"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// A deferred check remembers only the values of the constraint's columns, and later looks at the rows
// as they are then. A foreign key holds if a parent has the values, or no child has. A unique
// constraint holds if at most one row has them.
//
// The index of a deferrable unique constraint allows duplicates. Its check locks and deletes the
// uniqueness key of the values, and then counts the entries. So of two transactions with the same
// values, the second sees the row of the first, or with an older snapshot gets CONFLICT.

// CheckDeferred returns the call that must succeed before a transaction commits, or nil.
func CheckDeferred(t *catalog.Txn) *Call {
	if t.Pending() == nil {
		return nil
	}
	return &Call{Prepared: &Prepared{Statement: parse.SetConstraintsStatement(nil, false)}}
}

// deferrer is an Executor that defers checks, or runs them.
type deferrer struct{ exec *Executor }

// defers reports whether the check of a constraint must wait.
func (d deferrer) defers(t *schema.Table, name string, deferral parse.Deferral) bool {
	return deferral != parse.NotDeferrable && d.exec.ddl == nil &&
		d.exec.Txn.Defers(catalog.Deferred{Table: t.Name, Constraint: name}.ID(), deferral == parse.InitiallyDeferred)
}

func valuesOf(row types.Row, columns []int) types.Row {
	values := make(types.Row, len(columns))
	for i, c := range columns {
		values[i] = row[c]
	}
	return values
}

// spread is the inverse of valuesOf.
func spread(values types.Row, t *schema.Table, columns []int) types.Row {
	row := make(types.Row, len(t.Columns))
	for i, c := range columns {
		row[c] = values[i]
	}
	return row
}

// postpones defers a task if its foreign key says so, and reports whether it has. Referential actions
// and RESTRICT are never deferred.
func (d deferrer) postpones(task referenceTask) bool {
	if task.action != "" || !d.defers(task.child, task.fk.Name, task.fk.Deferral) {
		return false
	}
	check := catalog.Deferred{Table: task.child.Name, Constraint: task.fk.Name,
		Changed: task.changes[0].table.Name}
	if task.removesParent {
		check = check.AsParentRemoval()
	}
	for _, c := range task.changes {
		if task.removesParent {
			check.Keys = append(check.Keys, valuesOf(c.before, task.referenced))
		} else {
			check.Keys = append(check.Keys, valuesOf(c.after, task.fk.Columns))
		}
	}
	d.exec.deferred = append(d.exec.deferred, check)
	return true
}

// addUniqueChecks schedules or defers the checks of the deferrable unique constraints.
func (d deferrer) addUniqueChecks() {
	for _, t := range d.exec.tables {
		for n := range t.Indexes {
			i := &t.Indexes[n]
			check := catalog.Deferred{Table: t.Name, Constraint: i.Name, Changed: t.Name}
			for k := 0; k < len(d.exec.changes) && i.Deferral != parse.NotDeferrable; k++ {
				if c := &d.exec.changes[k]; c.table == t && c.addsKey(i.Columns) {
					check.Keys = append(check.Keys, valuesOf(c.after, i.Columns))
				}
			}
			switch {
			case check.Keys == nil:
			case d.defers(t, i.Name, i.Deferral):
				d.exec.deferred = append(d.exec.deferred, check)
			default:
				d.exec.uniqueChecks = append(d.exec.uniqueChecks, uniqueCheck{table: t, index: i, keys: check.Keys})
			}
		}
	}
}

// setConstraints starts SET CONSTRAINTS. It schedules the checks that become due.
func (d deferrer) setConstraints() {
	st := d.exec.Statement
	d.exec.Tag, d.exec.tasks, d.exec.uniqueChecks = st.Command, nil, nil
	ids := d.namedConstraints()
	for _, check := range d.exec.Txn.Pending() {
		isDue := parse.ConstraintModeOf(st) == parse.InitiallyImmediate &&
			(ids == nil || slices.Contains(ids, check.ID()))
		if t := d.exec.table(check.Table); isDue && t != nil {
			d.schedule(t, check)
		}
	}
	if !d.exec.halted {
		d.exec.step = (*Executor).enforceReferences
	}
}

// schedule adds a deferred check to the task of its constraint, unless that has been dropped. Another
// transaction may have given its name to a constraint with other columns.
func (d deferrer) schedule(t *schema.Table, check catalog.Deferred) {
	fits := func(columns []int) bool { return len(columns) == len(check.Keys[0]) }
	if i := t.Index(check.Constraint); i != nil && i.Constraint && fits(i.Columns) {
		d.exec.uniqueChecks = append(d.exec.uniqueChecks, uniqueCheck{table: t, index: i, keys: check.Keys})
	}
	fk := t.ForeignKey(check.Constraint)
	if fk == nil || !fits(fk.Columns) {
		return
	}
	at := slices.IndexFunc(d.exec.tasks, func(task referenceTask) bool { return task.fk == fk })
	if at < 0 {
		at, d.exec.tasks = len(d.exec.tasks), append(d.exec.tasks, referenceTask{child: t, fk: fk, wasDeferred: true})
	}
	for _, key := range check.Keys {
		d.exec.tasks[at].changes = append(d.exec.tasks[at].changes, rowChange{
			table: t, after: spread(key, t, fk.Columns), wasParent: check.IsParentRemoval(),
		})
	}
}

// namedConstraints returns the IDs of the constraints that SET CONSTRAINTS names, or nil for ALL. A
// name stands for all that have it in the first schema that has any.
func (d deferrer) namedConstraints() (ids []string) {
	for _, name := range d.exec.Statement.Names {
		tables, before := d.exec.allTables(), len(ids)
		for _, prefix := range d.exec.names().prefixes(name) {
			for _, t := range tables {
				if t.Prefix == prefix && t.IsConstraint(name.Is) {
					d.requireDeferrable(t, name.Is)
					ids = append(ids, catalog.Deferred{Table: t.Name, Constraint: name.Is}.ID())
				}
			}
			if len(ids) > before {
				break
			}
		}
		if name.Schema != "" && !d.exec.names().hasSchema(name.Schema) {
			d.exec.fail(noSchema(name.Schema))
		} else if len(ids) == before {
			d.exec.fail(sqlerr.New(sqlerr.UndefinedObject, "constraint %q does not exist", name.Is))
		}
	}
	return ids
}

func (d deferrer) requireDeferrable(t *schema.Table, name string) {
	fk, index := t.ForeignKey(name), t.Index(name)
	isDeferrable := fk != nil && fk.Deferral != parse.NotDeferrable ||
		index != nil && index.Deferral != parse.NotDeferrable
	if !isDeferrable && parse.ConstraintModeOf(d.exec.Statement) == parse.InitiallyDeferred {
		d.exec.fail(sqlerr.New(sqlerr.WrongObjectType, "constraint %q is not deferrable", name))
	}
}

// record reports the finished statement to its transaction.
func (d deferrer) record() {
	d.exec.Txn.Defer(d.exec.deferred...)
	if mode := parse.ConstraintModeOf(d.exec.Statement); mode != parse.NotDeferrable {
		d.exec.Txn.SetConstraints(d.namedConstraints(), mode == parse.InitiallyDeferred)
	}
}

// rejectPending fails if an edit would change the meaning of a deferred check.
func (d *definer) rejectPending(pending []catalog.Deferred, e *edit) {
	if d.onlyRenames() {
		return
	}
	for _, check := range pending {
		isNamed := d.Statement != nil && d.Statement.Kind != parse.CreateTable &&
			d.names().locate(d.Statement.Table) == e.name
		isRewritten := e.after == nil || e.rewrites || e.truncates
		changesRows := e.name == check.Changed && (isNamed || isRewritten)
		losesCheck := e.name == check.Table && e.after != nil && d.follow(check).Constraint == ""
		if changesRows || losesCheck {
			d.fail(sqlerr.New(sqlerr.ObjectInUse, "cannot change %s because it has pending trigger events",
				d.names().format(e.name)).Advise("SET CONSTRAINTS ALL IMMEDIATE runs its deferred checks."))
		}
	}
}

// follow returns a check with the names and labels that the edits give it. It has no Constraint if they
// drop that.
func (d *definer) follow(check catalog.Deferred) catalog.Deferred {
	next := check
	if d.find(check.Table) != nil {
		next.Constraint = ""
	}
	for _, e := range d.edits {
		if e.source() == nil || e.after == nil {
			continue
		}
		if e.source().Name == check.Changed {
			next.Changed = e.name
		}
		name, isRenamed := e.newNames[check.Constraint]
		if !isRenamed {
			name = check.Constraint
		}
		if e.source().Name == check.Table && e.after.IsConstraint(name) {
			next.Table, next.Constraint, next.Keys = e.name, name, e.relabelKeys(name, check.Keys)
		}
	}
	return next
}

// relabelKeys returns the values of a deferrable constraint after the edit's RENAME VALUE, if any.
func (e *edit) relabelKeys(constraint string, keys []types.Row) (relabeled []types.Row) {
	if e.relabeled == nil {
		return keys
	}
	for _, key := range keys {
		var columns []int
		if fk := e.after.ForeignKey(constraint); fk != nil {
			columns = fk.Columns
		} else {
			columns = e.after.Index(constraint).Columns
		}
		key = slices.Clone(key)
		for i, c := range columns {
			if e.after.Columns[c].UsesEnum(e.relabeled.enum) {
				key[i] = e.relabeled.apply(key[i])
			}
		}
		relabeled = append(relabeled, key)
	}
	return relabeled
}

// uniqueCheck checks a deferrable unique constraint for some values.
type uniqueCheck struct {
	table   *schema.Table
	index   *schema.Index
	keys    []types.Row
	batches int // the batches of operations that it has queued
	scan    legacyScan
}

// run halts the run until the check is complete.
func (u *uniqueCheck) run(r *Executor) {
	t := u.table
	u.batches++
	if isLegacyIndex(r, t, u.index) {
		u.runLegacy(r)
		return
	}
	for _, key := range u.keys {
		switch prefix := t.IndexPrefix(u.index, spread(key, t, u.index.Columns)); u.batches {
		case 1:
			marker := t.UniqueKeyOf(u.index, key)
			r.enqueue(engine.Op{Kind: engine.OpLock, Key: marker, Lock: engine.Exclusive})
			r.enqueue(engine.Op{Kind: engine.OpDelete, Key: marker})
		case 2:
			scan := schema.PrefixSpan(prefix).Read()
			scan.Limit, scan.Filter = 2, irrelevant{}
			r.enqueue(scan)
		default:
			u.count(r, key, prefix)
		}
	}
}

// count takes the entries that the scan of one prefix has found.
func (u *uniqueCheck) count(r *Executor, key types.Row, prefix string) {
	has := func(n int) bool { return len(r.pairs) > n && strings.HasPrefix(r.pairs[n].Key, prefix) }
	if has(0) && has(1) && r.pairs[0].Key != r.pairs[1].Key { // the same values can be checked twice
		row := spread(key, u.table, u.index.Columns)
		r.fail(r.duplicate(&write{unique: u.index, table: u.table, after: row},
			alreadyHas))
	}
	if has(0) {
		r.pairs = r.pairs[1:]
	}
}
