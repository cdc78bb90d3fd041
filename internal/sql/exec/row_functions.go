package exec

import (
	"slices"

	"conclave/internal/sql/bind"
	"conclave/internal/sql/catalog"
	"conclave/internal/sql/parse"
	"conclave/internal/sql/plan"
	"conclave/internal/sql/schema"
	"conclave/internal/sql/types"
)

// The statements of a transaction as functions of a row, with which COMMIT validates a rewrite that another
// transaction has overlapped. See row_functions.go in package catalog.

// rowRead is the catalog.RowFunction of a scan.
type rowRead struct {
	filter *predicate
	// columns has those whose values the statement uses.
	columns []int
}

// Apply implements catalog.RowFunction.
func (f *rowRead) Apply(v *catalog.RowVersions) bool {
	arrangeColumns(v, f.filter.table)
	if v.Read != nil && v.Committed != nil && !differIn(f.columns, v.Read, v.Committed) {
		return true
	}
	matches := func(row types.Row) bool { return row != nil && f.filter.Matches(row) }
	return !matches(v.Read) && !matches(v.Committed)
}

// rowWrite is the catalog.RowFunction of an UPDATE, a DELETE or a rewrite whose expressions depend only on the row.
type rowWrite struct {
	filter *predicate
	// key is the key of the only row that ON CONFLICT DO UPDATE concerns, or "".
	key string
	// result is the schema of the new row, and values has an expression for each of its columns. A nil expression
	// gives NULL.
	result  *schema.Table
	values  []*bind.Expr
	deletes bool
}

// Apply implements catalog.RowFunction.
func (f *rowWrite) Apply(v *catalog.RowVersions) bool {
	arrangeColumns(v, f.filter.table)
	read, isReadKnown := f.applyTo(v.Read)
	committed, isCommittedKnown := f.applyTo(v.Committed)
	*v = catalog.RowVersions{Table: f.result, Read: read, Committed: committed}
	return isReadKnown && isCommittedKnown
}

// applyTo returns what the statement makes of a row. It reports false if an expression fails.
func (f *rowWrite) applyTo(old types.Row) (row types.Row, isKnown bool) {
	if old == nil || (f.key != "" && f.key != f.result.RowKey(old)) {
		return old, true
	}
	m := matchers.Get().(*matcher)
	defer matchers.Put(m)
	r := m.load(f.filter, old)
	if !r.allTrue(f.filter.terms) {
		return old, !r.halted
	}
	if f.deletes {
		return nil, true
	}
	row = make(types.Row, len(f.values))
	for c, e := range f.values {
		if e != nil {
			row[c] = r.eval(e)
		}
	}
	return row, !r.halted
}

// arrangeColumns gives both versions the columns of t, which may have gained some without a rewrite.
func arrangeColumns(v *catalog.RowVersions, t *schema.Table) {
	arrange := func(old types.Row) types.Row {
		if old == nil || t == v.Table {
			return old
		}
		row := make(types.Row, len(t.Columns))
		for c := range t.Columns {
			if was := v.Table.Column(t.Columns[c].Name); was >= 0 {
				row[c] = old[was]
			}
		}
		return row
	}
	*v = catalog.RowVersions{Table: t, Read: arrange(v.Read), Committed: arrange(v.Committed)}
}

func slotExpr(slot int) *bind.Expr { return &bind.Expr{Op: bind.Slot, Slot: slot} }

// rowFunctionsOf returns what a rewrite makes of a row.
func (d *definer) rowFunctionsOf(e *edit) []catalog.RowFunction {
	source := e.source()
	rules, err := bind.RulesOf(e.after, d.Env.Postgres)
	if err != nil {
		return []catalog.RowFunction{catalog.UnknownFunction{}}
	}
	relation := &bind.Relation{Table: source, Range: bind.Range{Hi: len(source.Columns)}}
	f := &rowWrite{filter: d.newPredicate(relation, nil), result: e.after, values: make([]*bind.Expr, len(e.after.Columns))}
	hasUnknownValues := e.relabeled != nil
	for c := range e.after.Columns {
		col := &e.after.Columns[c]
		conversion := e.converted[col.Name]
		switch {
		case conversion != nil && needsRun(conversion):
			return []catalog.RowFunction{catalog.UnknownFunction{}}
		case conversion != nil:
			f.values[c] = conversion
		case e.sourceOf(col) >= 0:
			f.values[c] = slotExpr(e.sourceOf(col))
		case col.Sequence != nil || (rules.Defaults[c] != nil && needsRun(rules.Defaults[c])):
			hasUnknownValues = true
		default:
			f.values[c] = rules.Defaults[c]
		}
	}
	// The function still shows whether the versions become equal, but later statements would get wrong values.
	if hasUnknownValues {
		return []catalog.RowFunction{f, catalog.UnknownFunction{}}
	}
	return []catalog.RowFunction{f}
}

// notedFunction is a function that the statement records if it succeeds.
type notedFunction struct {
	catalog.RowFunction
	table string
	// scan is nil unless the function is that of a scan.
	scan *plan.Scan
}

// noteScanFunction notes what the statement does with the rows of a scan.
func (r *Executor) noteScanFunction(n *plan.Scan) {
	if slices.ContainsFunc(r.rowFunctions, func(f notedFunction) bool { return f.scan == n }) {
		return
	}
	noted := notedFunction{RowFunction: r.scanFunction(n), table: n.Table.Name, scan: n}
	r.rowFunctions = append(r.rowFunctions, noted)
}

func (r *Executor) scanFunction(n *plan.Scan) catalog.RowFunction {
	kind := r.Statement.Kind
	isTarget := (kind == parse.Update || kind == parse.Delete) && n.Table.Name == r.target
	if isTarget {
		w := r.plan.Query.From.Write
		if f := r.writeFunction(w, w.Source.Where, w.Columns, w.Set); f != nil && w.Source.From == n.Relation {
			f.deletes = kind == parse.Delete
			return f
		}
	}
	// Any other write has an unknown result, so all columns of its rows count as used.
	unused := uint64(0)
	if !isTarget && r.plan.Effects == nil {
		unused = r.plan.Unused(n.Range)
	}
	return &rowRead{filter: r.predicateOnRow(n.Relation, n.Filter), columns: columnsExcept(n.Table, unused)}
}

// writeFunction returns the function that assigns values to some columns if a condition holds, which may be nil. It
// returns nil if the statement's result may depend on more than the row, or if the statement returns the row.
func (r *Executor) writeFunction(w *bind.Write, where *bind.Expr, columns []int, values []*bind.Expr) *rowWrite {
	var terms []*bind.Expr
	if where != nil {
		terms = []*bind.Expr{where}
	}
	all := slices.Concat(terms, values)
	if w.Returns || r.plan.Effects != nil || slices.ContainsFunc(all, needsRun) {
		return nil
	}
	f := &rowWrite{filter: r.newPredicate(&bind.Relation{Table: w.Table, Range: w.Row}, all), result: w.Table}
	f.filter.terms = terms
	for c := range w.Table.Columns {
		value := slotExpr(w.Row.Lo + c)
		if i := slices.Index(columns, c); i >= 0 {
			value = values[i]
		}
		f.values = append(f.values, value)
	}
	return f
}

// noteUpsertFunction notes what ON CONFLICT DO UPDATE does with a row. The slots have the proposed row.
func (r *Executor) noteUpsertFunction(w *bind.Write, old types.Row) {
	f := r.writeFunction(w, w.Conflict.Where, w.Conflict.Columns, w.Conflict.Set)
	if f == nil {
		r.noteUnknownFunction(w.Table)
		return
	}
	f.key = w.Table.RowKey(old)
	r.rowFunctions = append(r.rowFunctions, notedFunction{RowFunction: f, table: w.Table.Name})
}

// noteUnknownFunction notes that the statement changes rows of a table in a way that cannot be repeated.
func (r *Executor) noteUnknownFunction(t *schema.Table) {
	r.rowFunctions = append(r.rowFunctions, notedFunction{RowFunction: catalog.UnknownFunction{}, table: t.Name})
}

// recordRowFunctions reports the functions of a statement that has succeeded.
func (r *Executor) recordRowFunctions() {
	for _, f := range r.rowFunctions {
		catalog.AddRowFunction(r.Txn, f.table, f.RowFunction, r.isQuery())
	}
}
