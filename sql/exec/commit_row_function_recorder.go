package exec

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/catalog"
	"conclave/sql/parse"
	"conclave/sql/plan"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// A statement notes its row functions while it runs, and reports them to the catalog if it succeeds. It does so for
// the tables that its transaction has rewritten, and for all tables if it shares its functions with the rewrites of
// other transactions.

// notedFunction is a function that the statement reports if it succeeds. It has either read or write.
type notedFunction struct {
	table string
	// slots identifies the scan that the function stands for. It is empty if there is none.
	slots bind.Range
	read  catalog.RowFunction
	write *rowWrite
}

func columnSlot(row bind.Range, column int) bind.Range {
	return bind.Range{Lo: row.Lo + column, Hi: row.Lo + column + 1}
}

// columnsReadBy returns the columns of a row that some expressions read.
func columnsReadBy(row bind.Range, list ...*bind.Expr) (columns []int) {
	for c := range row.Hi - row.Lo {
		if slices.ContainsFunc(list, func(e *bind.Expr) bool { return e.Reads(columnSlot(row, c)) }) {
			columns = append(columns, c)
		}
	}
	return columns
}

// notesFunctionsOf reports whether the statement's functions on a table are needed.
func (r *Executor) notesFunctionsOf(table string) bool {
	return r.sharesFunctions || catalog.NeedsRowFunctions(r.Txn, table)
}

// maxSharedWrites limits a statement that keeps data for each row, although no rewrite has begun.
const maxSharedWrites = 1000

// notesRowsOf is notesFunctionsOf for data that is kept for each row.
func (r *Executor) notesRowsOf(table string) bool {
	if len(r.writes)+len(r.rowFunctions) >= maxSharedWrites && !catalog.HasRecentRewrite(r.Catalog) {
		r.sharesFunctions = false
	}
	return r.notesFunctionsOf(table)
}

// noteScanFunction notes what the statement does with the rows of a scan, unless it updates or deletes them.
func (r *Executor) noteScanFunction(n *plan.Scan) {
	if slices.ContainsFunc(r.rowFunctions, func(f notedFunction) bool { return f.slots == n.Range }) {
		return
	}
	f := &rowRead{filter: r.predicateOnRow(n.Relation, n.Filter), unused: r.plan.Unused(n.Range)}
	r.rowFunctions = append(r.rowFunctions, notedFunction{table: n.Table.Name, slots: n.Range, read: f})
}

// noteUpdateFunction notes the function of an UPDATE or a DELETE, and returns it.
func (r *Executor) noteUpdateFunction(w *bind.Write) *rowWrite {
	f := r.newRowWrite(w, w.Source.Where, w.Columns, w.Set)
	f.deletes = w.Kind == parse.Delete
	if isJoin := w.Source.From.Table == nil; isJoin {
		f.recordResults()
	}
	r.rowFunctions = append(r.rowFunctions, notedFunction{table: w.Table.Name, slots: w.Row, write: f})
	return f
}

// noteUpsertFunction notes what ON CONFLICT DO UPDATE does with a row that conflicts in an arbiter. The slots have the
// proposed row. after is nil if the clause's WHERE has rejected the row.
func (r *Executor) noteUpsertFunction(w *bind.Write, arbiter *schema.Index, before, after types.Row) {
	t := w.Table
	if !r.notesRowsOf(t.Name) {
		return
	}
	f := r.newRowWrite(w, w.Conflict.Where, w.Conflict.Columns, w.Conflict.Set)
	f.key = t.RowKey(before)
	f.filter.slots = slices.Clone(r.slots)
	if arbiter != &t.Key {
		f.recordResults(t.DependsOn(arbiter)...)
	}
	if after != nil {
		f.record(before, after)
	}
	r.rowFunctions = append(r.rowFunctions, notedFunction{table: t.Name, write: f})
}

// noteActionFunction notes the changes that a referential action makes to the children of a foreign key.
func (r *Executor) noteActionFunction(task *referenceTask) {
	child, fk := task.child, task.fk
	if !r.notesRowsOf(child.Name) {
		return
	}
	// One statement can delete some parents and update others.
	for _, deletes := range []bool{true, false} {
		f := &rowWrite{filter: r.predicateOnTable(child), result: child, deletes: deletes}
		f.recordResults(fk.Columns...)
		if !deletes {
			f.recorded.outputs = fk.Columns
		}
		// A change of a child that has children of its own may have led to further actions.
		if child.Children == nil {
			f.removedParents = &removedParents{columns: fk.Columns, byKey: task.byKey}
		}
		for _, c := range task.cascaded {
			if deletes == (c.after == nil) {
				f.record(c.before, c.after)
			}
		}
		r.rowFunctions = append(r.rowFunctions, notedFunction{table: child.Name, write: f})
	}
}

// predicateOnTable returns a predicate that all rows match, for expressions whose slots are the columns of t.
func (r *Executor) predicateOnTable(t *schema.Table) *predicate {
	return r.newPredicate(&bind.Relation{Table: t, Range: bind.Range{Hi: len(t.Columns)}}, nil)
}

// newRowWrite returns the function that assigns values to some columns if a condition holds, which may be nil.
func (r *Executor) newRowWrite(w *bind.Write, where *bind.Expr, columns []int, values []*bind.Expr) *rowWrite {
	f := &rowWrite{
		filter: r.newPredicate(&bind.Relation{Table: w.Table, Range: w.Row}, nil), result: w.Table,
		columns: columns, values: values, returnsRows: w.Returns,
	}
	f.filter.terms = appendConjuncts(nil, where)
	if slices.ContainsFunc(f.filter.terms, needsRun) || slices.ContainsFunc(values, needsRun) {
		f.mayNeedResults()
	}
	query := r.plan.Query
	for _, q := range r.plan.Effects {
		other := writeIn(q)
		switch {
		case other == w:
			query = q
		// Both writes see the rows as they were before the statement, so one function cannot follow the other.
		case other.Table == w.Table && (other.Kind != parse.Insert || other.Conflict != nil):
			r.rowFunctions = append(r.rowFunctions, notedFunction{table: w.Table.Name, read: catalog.UnknownFunction{}})
		}
	}
	if w.Returns {
		f.returned = columnsReadBy(w.Row, query.Outputs...)
	}
	return f
}

// appendConjuncts appends the operands of AND in a condition, which may be nil.
func appendConjuncts(terms []*bind.Expr, e *bind.Expr) []*bind.Expr {
	if e == nil {
		return terms
	}
	if e.Op != bind.And {
		return append(terms, e)
	}
	for _, arg := range e.Args {
		terms = appendConjuncts(terms, arg)
	}
	return terms
}

// needsRewriteFunction reports whether others can change, unnoticed, rows that the edit or an earlier one has read.
func (d *definer) needsRewriteFunction(e *edit) bool {
	return e.oldRows != nil || catalog.NeedsRowFunctions(d.Txn, e.source().Name)
}

// rewriteFunction returns what a rewrite makes of a row.
func (d *definer) rewriteFunction(e *edit) *rowWrite {
	if e.function != nil {
		return e.function
	}
	f := &rowWrite{filter: d.predicateOnTable(e.source()), result: e.after}
	assign := func(c int, value *bind.Expr) {
		f.columns = append(f.columns, c)
		f.values = append(f.values, value)
	}
	record := func(c int, inputs ...int) {
		f.recordResults(inputs...)
		f.recorded.outputs = append(f.recorded.outputs, c)
	}
	rules, err := bind.RulesOf(e.after, d.Env.Postgres)
	for c := range e.after.Columns {
		col := &e.after.Columns[c]
		conversion := e.converted[col.Name]
		switch {
		case conversion != nil && needsRun(conversion):
			record(c, columnsReadBy(f.filter.row, conversion)...)
		case conversion != nil:
			assign(c, conversion)
		case e.relabeled != nil && col.UsesEnum(e.relabeled.enum):
			record(c, e.sourceOf(col))
		case e.sourceOf(col) >= 0:
			assign(c, &bind.Expr{Op: bind.Slot, Slot: e.sourceOf(col)})
		case !hasDefault(col):
			assign(c, &bind.Expr{Op: bind.Const, Value: null})
		case err != nil || col.Sequence != nil || needsRun(rules.Defaults[c]):
			record(c)
		default:
			assign(c, rules.Defaults[c])
		}
	}
	e.function = f
	return f
}

// resolve puts the results of uncorrelated subqueries into the expressions of a function whose statement has ended.
// It leaves those that still cannot be evaluated to the recorded results.
func (r *Executor) resolve(f *rowWrite) {
	if f.recorded == nil {
		return
	}
	// evaluable returns nil for an expression that it has left to the recorded results.
	evaluable := func(e *bind.Expr) *bind.Expr {
		if hasOnlyValueSubqueries(e) {
			e = r.withSubqueryValues(e)
		}
		hasOtherRows := f.filter.slots != nil
		if needsRun(e) || (!hasOtherRows && readsOtherRows(e, f.filter.row)) {
			f.recordResults(columnsReadBy(f.filter.row, e)...)
			return nil
		}
		return e
	}
	terms, columns, values := f.filter.terms, f.columns, f.values
	f.filter.terms = nil
	f.columns = nil
	f.values = nil
	for _, term := range terms {
		if term = evaluable(term); term != nil {
			f.filter.terms = append(f.filter.terms, term)
		}
	}
	for i, c := range columns {
		if value := evaluable(values[i]); value != nil {
			f.columns = append(f.columns, c)
			f.values = append(f.values, value)
		} else {
			f.recorded.outputs = append(f.recorded.outputs, c)
		}
	}
	if !f.recorded.isNeeded {
		f.recorded = nil
	}
}

// recordRowFunctions reports the functions of a statement that has succeeded. The reads come first, because a
// statement does not see its own writes.
func (r *Executor) recordRowFunctions() {
	for _, f := range r.rowFunctions {
		if f.read != nil && r.notesFunctionsOf(f.table) {
			catalog.AddRowFunction(r.Txn, f.table, f.read, r.isQuery())
		}
	}
	for _, f := range r.rowFunctions {
		if f.write != nil && r.notesFunctionsOf(f.table) {
			r.resolve(f.write)
			catalog.AddRowFunction(r.Txn, f.table, f.write, false)
		}
	}
}
