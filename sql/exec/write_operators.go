package exec

import (
	"slices"

	"conclave/engine"
	"conclave/sql/bind"
	"conclave/sql/internal/lazymap"
	"conclave/sql/parse"
	"conclave/sql/plan"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// The operators of INSERT, UPDATE and DELETE, and COPY. They only collect row changes, which
// write.go applies afterwards. query_operators.go has their contract.

var verbs = [...]string{parse.Insert: "inserted", parse.Update: "updated", parse.Delete: "deleted"}

// writer is what INSERT, UPDATE and DELETE share. They consume all their input before they return
// the first row to RETURNING.
type writer struct {
	*bind.Write
	isMain   bool // it is the statement itself, not an element of WITH
	returned rowList
	assigned int // the number of assignments evaluated for the current row
}

func (r *Executor) openWrite(n *plan.Write) operator {
	w := writer{Write: n.Write, isMain: r.plan.Query.From != nil &&
		n.Write == r.plan.Query.From.Write}
	w.returned.slots = n.Row
	if w.isMain {
		r.Verb = verbs[n.Kind]
	}
	if n.Kind == parse.Insert {
		return &insert{writer: w, input: r.open(n.Input)}
	}
	w.returned.slots = n.Source.Range
	u := &r.inline.update
	if u.Write != nil {
		u = new(update)
	}
	u.writer, u.isBlind = w, r.isBlind()
	u.input.operator = r.open(n.Input)
	return u
}

// recordRow counts a row that was written, and keeps it for RETURNING.
func (w *writer) recordRow(r *Executor, row types.Row) {
	if r.halted { // a CHECK has called nextval, and the row will be written again
		return
	}
	if w.isMain {
		r.Count++
	}
	if w.Returns {
		saved := r.save(r.row(w.returned.slots))
		copy(saved, row)
		w.returned.rows = append(w.returned.rows, saved)
	}
}

// assign evaluates assignments into row, and reports whether all are done.
func (w *writer) assign(r *Executor, row types.Row, columns []int, values []*bind.Expr) bool {
	for ; w.assigned < len(values); w.assigned++ {
		row[columns[w.assigned]] = r.eval(values[w.assigned])
		if r.halted {
			return false
		}
	}
	w.assigned = 0
	return true
}

// markWritten records that the statement writes a row or a unique key, and reports whether this is
// the first time.
func (r *Executor) markWritten(key string) bool {
	first := !r.rowsWritten[key]
	lazymap.Set(&r.rowsWritten, key, true)
	return first
}

// isBlind reports whether an UPDATE or DELETE under READ COMMITTED can write its rows without
// checking that they are unchanged, because it has locked them. At other isolation levels it
// returns false, because the store detects the conflict.
func (r *Executor) isBlind() bool { return r.hasStatementSnapshots() && r.Txn.Options.Pessimistic }

// update runs UPDATE and DELETE.
type update struct {
	writer
	input   input
	isBlind bool
	change  rowChange // of the current row, while its assignments are evaluated
}

func (u *update) next(r *Executor) bool {
	t, c := u.Table, &u.change
	for u.input.operator != nil && u.input.peek(r) {
		row := r.row(u.Row)
		// A nil table means that the work on this row has not begun.
		if c.table == nil {
			// A join, or a write in WITH, can reach a row twice. Only the first change counts.
			if mayRepeat := u.Source.From.Table == nil || r.plan.Effects != nil; mayRepeat &&
				!r.markWritten(t.RowKey(row)) {
				u.input.consume(r)
				continue
			}
			*c = rowChange{table: t, before: r.save(row), isBlind: u.isBlind}
			// See guardMode. A script locks the guard again: without that message, now() in a saved run would differ.
			c.holdsGuard = u.isBlind && u.Kind == parse.Delete && r.isOnServer()
			if u.Kind == parse.Update {
				c.after = r.save(row)
				r.Txn.NotifyWatcher(t, row, u.Columns)
			}
		}
		if !u.assign(r, c.after, u.Columns, u.Set) {
			return false
		}
		r.addChange(*c, WrittenColumns(t, u.Columns))
		u.recordRow(r, c.after)
		c.table = nil
		if !u.input.consume(r) {
			return false
		}
	}
	if r.halted {
		return false
	}
	u.input.operator = nil
	return u.returned.next(r)
}

// insert runs INSERT.
type insert struct {
	writer
	input   operator    // nil once it is exhausted
	rows    []types.Row // not yet inserted
	n       int         // the position of rows[0] among all rows to insert
	filled  int         // the columns of rows[0] that have their value or default
	isFresh bool
	upsert  upsert
	// freed has the unique keys that DO UPDATE has taken from a row. The store still has them.
	freed map[string]bool

	legacyScans map[string]*legacyScan // by the name of an arbiter
}

func (in *insert) next(r *Executor) bool {
	t := in.Table
	for in.input != nil && in.input.next(r) {
		row := r.newRow(len(t.Columns))
		for i, c := range in.Columns {
			row[c] = r.slots[in.Source.Out[i]]
		}
		in.rows = append(in.rows, row)
	}
	if r.halted {
		return false
	}
	r.writes = slices.Grow(r.writes, len(in.rows))
	for in.input = nil; len(in.rows) > 0 &&
		r.tick(); in.rows, in.n, in.filled = in.rows[1:], in.n+1, 0 {
		c := rowChange{table: t, after: in.rows[0], n: in.n, isFresh: in.isFresh}
		for ; in.filled < len(t.Columns) && len(in.Columns) < len(t.Columns); in.filled++ {
			if slices.Contains(in.Columns, in.filled) {
				continue
			}
			c.after[in.filled] = r.defaultOf(t, in.filled, len(in.rows))
			if r.halted {
				return false
			}
		}
		r.sequences.rows = int64(in.n + 1)
		if in.Conflict == nil {
			r.addChange(c, nil)
			in.recordRow(r, c.after)
		} else {
			in.resolveConflict(r, c)
		}
		if r.halted {
			return false
		}
	}
	return !r.halted && in.returned.next(r)
}

// upsert is the progress of ON CONFLICT for one row. An arbiter is a unique index, or the primary
// key, in which ON CONFLICT looks for a conflicting row.
type upsert struct {
	stage     upsertStage
	arbiter   int
	old, row  types.Row
	isChecked bool
	hasWaited bool // for the removal of the conflicting key
	isLocking bool // no arbiter had a conflict, and their keys are now being locked
}

type upsertStage uint8

const (
	probing     upsertStage = iota // about to read the arbiter's key
	readKey                        // that read is done
	readRow                        // the conflicting row has been read
	rereadKey                      // DO NOTHING has read the latest version of the key
	testingRow                     // WHERE is being evaluated
	updatingRow                    // SET is being evaluated
)

// resolveConflict inserts a row unless it conflicts in an arbiter index. It halts the run until
// that is known. If a pessimistic transaction finds all keys unused, it reads them again under a
// lock, and so waits for a concurrent insert of the same key.
func (in *insert) resolveConflict(r *Executor, c rowChange) {
	t, u, arbiters := in.Table, &in.upsert, in.Conflict.Arbiters
	if !u.isChecked {
		r.checkRow(&c)
		u.isChecked = true
	}
	for ; !r.halted && u.arbiter < len(arbiters); u.arbiter, u.stage = u.arbiter+1, probing {
		i := arbiters[u.arbiter]
		stored := in.asStored(r, i, c.after)
		if r.halted {
			return
		}
		key := ownedKey(r, t, i, stored)
		switch found := len(r.pairs) > 0; {
		// A NULL conflicts with nothing.
		case key == "":
		case u.stage == probing && r.rowsWritten[key]:
			in.conflictWithOwnRow(r)
			return
		case in.freed[key]:
		case u.stage == probing && u.isLocking:
			u.stage = readKey
			r.enqueue(engine.Op{Kind: engine.OpGet, Key: key, Lock: engine.Exclusive})
			return
		case u.stage == probing:
			u.stage = readKey
			// The probe needs the latest version, but subqueries need a snapshot from before any wait.
			r.enqueue(engine.Op{Kind: engine.OpGet, Key: key, Filter: in.probeFilter(r),
				SetsSnapshot: !r.hasSnapshot})
			r.hasSnapshot = true
			return
		case u.stage >= readRow || found:
			in.updateConflicting(r, i, c.after)
			return
		}
	}
	if !r.halted && !u.isLocking && r.Txn.Options.Pessimistic {
		u.isLocking, u.arbiter = true, 0
		in.resolveConflict(r, c)
		return
	}
	in.writeRow(r, c, nil)
}

// asStored is legacyScan.asStored for an arbiter.
func (in *insert) asStored(r *Executor, i *schema.Index, row types.Row) types.Row {
	if r.halted || !isLegacyIndex(r, in.Table, i) {
		return row
	}
	if in.legacyScans[i.Name] == nil {
		lazymap.Set(&in.legacyScans, i.Name, new(legacyScan))
	}
	return in.legacyScans[i.Name].asStored(r, in.Table, i, row)
}

// probeFilter returns the filter for the first read of an arbiter's key.
func (in *insert) probeFilter(r *Executor) engine.RowFilter {
	if r.Txn.Options.Pessimistic {
		return irrelevant{}
	}
	return existence{}
}

// conflictWithOwnRow handles a conflict with a row that the statement itself has written: DO
// NOTHING skips the new row, and DO UPDATE fails.
func (in *insert) conflictWithOwnRow(r *Executor) {
	in.upsert = (upsert{})
	if in.Conflict.Set != nil {
		r.fail(sqlerr.New(sqlerr.CardinalityViolation,
			"ON CONFLICT DO UPDATE cannot change a row a second time").
			Advise("Remove the duplicates from the rows to insert."))
	}
}

func (in *insert) writeRow(r *Executor, c rowChange, columns []int) {
	for _, i := range in.Table.AllIndexes() {
		key := ownedKey(r, in.Table, i, c.after)
		r.markWritten(key)
		if c.before != nil && ownedKey(r, in.Table, i, c.before) != key {
			lazymap.Set(&in.freed, ownedKey(r, in.Table, i, c.before), true)
		}
	}
	r.addChange(c, columns)
	in.recordRow(r, c.after)
	if in.isMain && c.before != nil && !r.halted {
		r.numUpdated++
	}
	in.upsert = upsert{}
}

// updateConflicting runs DO NOTHING or DO UPDATE for the row that conflicts with proposed in i.
func (in *insert) updateConflicting(r *Executor, i *schema.Index, proposed types.Row) {
	t, u, clause := in.Table, &in.upsert, in.Conflict
	switch {
	case clause.Set == nil && u.stage == readKey && !u.hasWaited && r.awaitRemoval(r.pairs[0].Key):
		u.hasWaited = true
		return
	case clause.Set == nil && u.stage != rereadKey && r.readLatest(r.pairs[0].Key):
		u.stage = rereadKey
		return
	case clause.Set == nil:
		r.failIfRemoved(t)
		*u, r.pairs = upsert{}, nil
		return
	case u.stage < readRow:
		// The value of a unique index's key is the key of the row.
		key := r.pairs[0].Value
		u.stage = readRow
		if i == &t.Key {
			key = t.RowKey(in.asStored(r, i, proposed))
		}
		if r.Txn.Options.Pessimistic {
			r.lockRow(t, key, parse.Locking{})
		} else {
			r.enqueue(t.RowSpan(key).Read())
		}
		return
	case u.stage == readRow:
		u.old, u.stage = r.newRow(len(t.Columns)), testingRow
		if !r.takeRow(t, u.old, noSlots) ||
			ownedKey(r, t, i, u.old) != ownedKey(r, t, i, in.asStored(r, i, proposed)) {
			u.stage, u.arbiter = probing, 0 // the row has changed meanwhile: start again
			in.resolveConflict(r, rowChange{table: t, after: proposed, n: in.n})
			return
		}
		u.row = r.save(u.old)
		if r.rowsWritten[t.OwnedKey(&t.Key, u.old)] {
			in.conflictWithOwnRow(r)
			return
		}
	}
	copy(r.row(in.Row), u.old)
	copy(r.row(clause.Excluded), proposed)
	if u.stage == testingRow && clause.Where != nil && !r.eval(clause.Where).IsTrue() && !r.halted {
		*u = upsert{}
		return
	}
	if r.halted {
		return
	}
	u.stage = updatingRow
	switch {
	case !in.assign(r, u.row, clause.Columns, clause.Set):
	case r.rowsWritten[t.OwnedKey(&t.Key, u.old)]: // by an element of WITH that SET has read
		*u = upsert{}
	default:
		c := rowChange{table: t, before: u.old, after: u.row, isBlind: r.Txn.Options.Pessimistic}
		in.writeRow(r, c, WrittenColumns(t, clause.Columns))
	}
}

// insertRows starts an INSERT of rows in which the given columns are set.
func (r *Executor) insertRows(t *schema.Table, columns []int, rows []types.Row, isFresh bool) {
	w := writer{Write: &bind.Write{Kind: parse.Insert, Table: t, Columns: columns}, isMain: true}
	r.root, r.Verb = &insert{writer: w, rows: rows, isFresh: isFresh}, "inserted"
}

// copyRows runs COPY.
func (r *Executor) copyRows() {
	if r.root == nil {
		r.startCopy()
	}
	if !r.halted && !r.root.next(r) && !r.halted {
		r.step = (*Executor).validate
	}
}

func (r *Executor) startCopy() {
	st := r.Statement
	if !r.lockForWriting(r.names().locate(st.Table)) {
		return
	}
	t, err := r.names().Table(st.Table)
	r.fail(err)
	if r.halted {
		return
	}
	columns, err := t.Resolve(st.Columns...)
	r.fail(err)
	if st.Columns == nil {
		columns = t.Visible()
	}
	rows := make([]types.Row, len(r.Call.rows))
	for n := 0; n < len(rows) && !r.halted; n++ {
		values := r.Call.rows[n]
		// SQLSTATE 22P04 is bad_copy_file_format.
		rows[n] = r.newRow(len(t.Columns))
		if len(values) != len(columns) {
			r.fail(sqlerr.New("22P04", "line %d has %d fields for %d columns", n+1, len(values),
				len(columns)))
		}
		for i := 0; i < len(columns) && !r.halted; i++ {
			rows[n][columns[i]], err = types.Cast(values[i], t.Columns[columns[i]].Decl, false,
				r.Env.Zone)
			r.fail(err)
		}
	}
	r.insertRows(t, columns, rows, false)
	r.Tag = "COPY"
}
