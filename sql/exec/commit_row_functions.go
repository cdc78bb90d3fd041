package exec

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/catalog"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// The statements of a transaction as functions of a row, with which COMMIT validates a rewrite that another
// transaction has overlapped. See row_functions.go in package catalog.

// rowRead is the catalog.RowFunction of a scan.
type rowRead struct {
	filter *predicate
	// unused is the bit set of the columns whose values the statement does not use.
	unused uint64
}

// Apply implements catalog.RowFunction.
func (f *rowRead) Apply(v *catalog.RowVersions) bool {
	t := f.filter.table
	arrangeColumns(v, t)
	if v.Read != nil && v.Missed != nil && !differIn(columnsExcept(t, f.unused), v.Read, v.Missed) {
		return true
	}
	matches := func(row types.Row) bool { return row != nil && f.filter.Matches(row) }
	return !matches(v.Read) && !matches(v.Missed)
}

// rowWrite is the catalog.RowFunction of an UPDATE, a DELETE, a referential action or a rewrite.
type rowWrite struct {
	filter *predicate
	// key is the key of the only row that ON CONFLICT DO UPDATE concerns, or "".
	key string
	// result is the schema of the new row.
	result *schema.Table
	// values has an expression for each of the columns.
	columns []int
	values  []*bind.Expr
	deletes bool
	// returned has the columns that RETURNING reads, and returnsRows is set if the statement has that clause.
	returned    []int
	returnsRows bool
	// recorded is nil if the filter and the values are all that the statement does.
	recorded *recordedResults
	// removedParents is set for a referential action that affects nothing but the rows that it selects. Its client gets
	// no count of those, so it may select only one version of a row.
	removedParents *removedParents
}

// removedParents is the values whose removal has caused a referential action.
type removedParents struct {
	// columns has the columns of the foreign key in the child.
	columns []int
	// byKey is referenceTask.byKey.
	byKey map[string]rowChange
}

func (p *removedParents) areReferencedBy(child types.Row) bool {
	_, isReferenced := p.byKey[hashColumns(child, p.columns)]
	return isReferenced
}

// recordedResults stands for the parts of a statement that cannot be evaluated again, such as a join, a correlated
// subquery or nextval. They give the same results for any version of a row that has the same values in their inputs.
// The other rows that they read have functions of their own.
type recordedResults struct {
	// inputs has the columns that those parts read, and outputs the columns that they assign.
	inputs, outputs []int
	// rows has what the statement has made of each row that it has changed, by the key of the old row.
	rows map[string]types.Row
	// isNeeded is unset as long as the statement may turn out to have no such part.
	isNeeded bool
}

// mayNeedResults makes record keep the results of the statement.
func (f *rowWrite) mayNeedResults() {
	if f.recorded == nil {
		f.recorded = &recordedResults{rows: map[string]types.Row{}}
	}
}

// recordResults notes a part of the statement that cannot be evaluated again, and the columns that it reads.
func (f *rowWrite) recordResults(inputs ...int) {
	f.mayNeedResults()
	f.recorded.isNeeded = true
	f.recorded.inputs = append(f.recorded.inputs, inputs...)
}

// record notes the result of the statement for a row. after is nil if the row is deleted.
func (f *rowWrite) record(before, after types.Row) {
	if f.recorded != nil {
		f.recorded.rows[f.filter.table.RowKey(before)] = slices.Clone(after)
	}
}

// rowResult is what a rowWrite makes of one version of a row.
type rowResult struct {
	// row is nil if the version is absent afterwards.
	row types.Row
	// isSelected is set if the statement updates or deletes the version.
	isSelected bool
}

// Apply implements catalog.RowFunction.
func (f *rowWrite) Apply(v *catalog.RowVersions) bool {
	arrangeColumns(v, f.filter.table)
	read, isReadKnown := f.applyTo(v.Read, v.Read)
	missed, isMissedKnown := f.applyTo(v.Missed, v.Read)
	if !isReadKnown || !isMissedKnown {
		return false
	}
	mustAgree := (v.MustAgree && f.removedParents == nil) || f.returnsRows
	if mustAgree && !f.agree(v, read, missed) {
		return false
	}
	v.Table = f.result
	v.Read = read.row
	v.Missed = missed.row
	return true
}

// agree reports whether the statement selects both versions or neither, and returns the same values for both.
func (f *rowWrite) agree(v *catalog.RowVersions, read, missed rowResult) bool {
	if !read.isSelected || !missed.isSelected {
		return read.isSelected == missed.isSelected
	}
	if f.deletes {
		return !differIn(f.returned, v.Read, v.Missed)
	}
	return !differIn(f.returned, read.row, missed.row)
}

// applyTo returns what the statement makes of a version of a row, of which it has read the version read. It reports
// false if an expression fails, or if the recorded results do not tell.
func (f *rowWrite) applyTo(old, read types.Row) (result rowResult, isKnown bool) {
	t := f.filter.table
	unchanged := rowResult{row: old}
	if old == nil || (f.key != "" && f.key != t.RowKey(old)) {
		return unchanged, true
	}
	if f.removedParents != nil && !f.removedParents.areReferencedBy(old) {
		return unchanged, true
	}
	m := matchers.Get().(*matcher)
	defer matchers.Put(m)
	r := m.load(f.filter, old)
	if !r.allTrue(f.filter.terms) {
		return unchanged, !r.halted
	}
	row := make(types.Row, len(f.result.Columns))
	copy(row, old)
	if f.recorded != nil {
		if read == nil || differIn(f.recorded.inputs, read, old) {
			return unchanged, false
		}
		recorded, isSelected := f.recorded.rows[t.RowKey(read)]
		if !isSelected {
			// If the filter has rejected the row, the other conditions have not been tested.
			return unchanged, f.filter.Matches(read)
		}
		copyColumns(row, f.recorded.outputs, recorded, f.recorded.outputs)
	}
	if f.deletes {
		return rowResult{isSelected: true}, true
	}
	for i, c := range f.columns {
		row[c] = r.eval(f.values[i])
	}
	return rowResult{row: row, isSelected: true}, !r.halted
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
	v.Read = arrange(v.Read)
	v.Missed = arrange(v.Missed)
	v.Table = t
}
