package exec

import (
	"slices"

	"conclave/engine"
	"conclave/sql/catalog"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// rewriteCheck validates one rewrite of a table at COMMIT. The rewrite must undo no change that others have made to
// the rows that it has read, and the rows that it has missed must be fit to stay.
type rewriteCheck struct {
	catalog.Rewrite
	// exec evaluates expressions, and has the transaction of the rewrite.
	exec *Executor
	// before and after are the table without and with the commit of that transaction.
	before, after *tableImage
	// renamed is the table after that commit, under its new name. It is set only if the transaction renames the table,
	// and the rewrite removes rows of which one may have got a new key.
	renamed *tableImage
	// written has the sorted keys of rows that any statement of the transaction writes or deletes.
	written []string
}

func (check *rewriteCheck) isSound() bool {
	if check.before.table == nil {
		// Another transaction has discarded the rows too, unless it has moved them.
		return check.Kind == catalog.Discard && !check.NeedsAllRows
	}
	if slices.ContainsFunc(check.before.pairs, check.conflictsWithKey) {
		return false
	}
	return check.losesNoChange() && check.admitsMissedRows()
}

func (check *rewriteCheck) hasEffect(effects catalog.Effects) bool {
	return catalog.HasEffect(check.exec.Txn, check.Table.Name, effects)
}

// mayHaveCopied reports whether the transaction may have stored the rows in another table, also by RENAME TO.
func (check *rewriteCheck) mayHaveCopied() bool {
	mayHaveRenamed := check.hasEffect(catalog.RemovesRows) && check.hasEffect(catalog.MovesRows)
	return mayHaveRenamed || catalog.IsSource(check.exec.Txn, check.Table.Name)
}

// mayHaveMoved reports whether a row that the transaction has deleted may live on under another key.
func (check *rewriteCheck) mayHaveMoved() bool {
	return check.mayHaveCopied() || check.hasEffect(catalog.MayChangeKeys)
}

// isMissed reports whether the rewrite has not seen a committed key. A later statement may have.
func (check *rewriteCheck) isMissed(p engine.Pair) bool {
	if check.HasFoundKeys {
		return !hasKey(check.FoundKeys, p.Key)
	}
	return !hasKey(check.written, p.Key)
}

// conflictsWithKey reports whether the rewrite gives a committed key to another row, or has missed a key that must not
// survive it.
func (check *rewriteCheck) conflictsWithKey(p engine.Pair) bool {
	if hasKey(check.NewKeys, p.Key) {
		return true
	}
	if !check.isMissed(p) {
		return false
	}
	value, remains := check.after.value(p.Key)
	if !remains {
		// Under its new key, the row would lack a default, or have a number that the sequence repeats.
		needsValue := check.FillsColumn || (check.ReplacesSequence && check.NeedsAllRows)
		return (needsValue && check.mayHaveMoved()) || check.remainsInRenamedTable(p.Key)
	}
	// A row that survives TRUNCATE counts as inserted after the transaction, which thus cannot have changed it.
	return check.NeedsAllRows || (check.RemovesRows() && value != p.Value)
}

// remainsInRenamedTable reports whether a later RENAME TO has taken a row along that the rewrite should have removed.
func (check *rewriteCheck) remainsInRenamedTable(key string) bool {
	if check.renamed == nil || check.renamed.table == nil {
		return false
	}
	return check.renamed.has(check.renamed.table.Name + key[len(check.Table.Name):])
}

// expectedRows returns the rows whose changes still matter at the commit. A row does not if the transaction has
// deleted all rows, or if both it and another transaction have deleted that one.
func (check *rewriteCheck) expectedRows() []types.Row {
	if len(check.after.pairs) == 0 && !check.mayHaveCopied() {
		return nil
	}
	if check.mayHaveMoved() || check.mayMissConversion() {
		return check.Rows
	}
	return slices.DeleteFunc(slices.Clone(check.Rows), func(row types.Row) bool {
		span := check.Table.SpanAround(check.Table.OwnedKey(&check.Table.Key, row))
		return !check.before.hasKeyIn(span) && !check.after.hasKeyIn(span)
	})
}

// mayMissConversion reports whether a row that is gone may live on under another key, with values that the rewrite
// should have changed.
func (check *rewriteCheck) mayMissConversion() bool {
	return check.MayMissMovedRow && check.hasEffect(catalog.ChangesText)
}

// losesNoChange reports whether the transaction leaves the rows that it has read as a serial order with the others would.
func (check *rewriteCheck) losesNoChange() bool {
	// The other keys keep their changes. With LAYOUT COLUMNS they include those of a new column.
	overwritten := tableImage{table: check.before.table}
	overwritten.pairs = slices.DeleteFunc(slices.Clone(check.before.pairs), check.isMissed)
	expected := check.expectedRows()
	if len(expected) == 0 {
		return true
	}
	rows, areValid := overwritten.decode(check.Table)
	if !areValid || !overwritten.hasSameValues(check.Table, rows) {
		return false
	}
	byKey := map[string]types.Row{}
	for _, row := range rows {
		byKey[check.Table.RowKey(row)] = row
	}
	var versions []catalog.RowVersions
	for _, read := range expected {
		committed := check.withOwnColumns(byKey[check.Table.RowKey(read)], read)
		if committed == nil && check.mayMissConversion() {
			return false
		}
		versions = append(versions, catalog.RowVersions{Table: check.Table, Read: read, Missed: committed})
	}
	// All rows must agree on the order, or a statement of the others would be applied only in part.
	rewrite := check.Functions[:min(1, len(check.Functions))]
	return check.canFollowOthers(versions) || check.canPrecedeOthers(versions, check.Functions) ||
		check.canPrecedeOthers(versions, rewrite)
}

// canFollowOthers reports whether the rewrite and the later statements make the same of both versions of each row.
// USING NULL, for example, loses no change of its column, and neither does a rewrite that is followed by a DELETE.
func (check *rewriteCheck) canFollowOthers(versions []catalog.RowVersions) bool {
	for _, v := range versions {
		for i := 0; !slices.Equal(v.Read, v.Missed); i++ {
			if i == len(check.Functions) || !check.Functions[i].Apply(&v) {
				return false
			}
		}
	}
	return true
}

// canPrecedeOthers reports whether the statements of the others would select and return the same rows after some
// functions of this transaction, and would change nothing then. If USING v + 1 has read 1, that is so for SET v = 2,
// but neither for SET v = v + 1 nor for SET v = 2 WHERE v = 1.
func (check *rewriteCheck) canPrecedeOthers(versions []catalog.RowVersions, own []catalog.RowFunction) bool {
	if check.OthersFunctions == nil {
		return false
	}
	// The statements may be invalid under another schema, so the rewrite must then keep the values that they have stored.
	changesSchema := check.after.table == nil || check.after.table.Descriptor() != check.Table.Descriptor()
	for _, row := range versions {
		committed := row.Missed
		rewritten, isKnown := check.rewriteInOldSchema(row.Read, own)
		v := catalog.RowVersions{Table: check.Table, Read: row.Read, Missed: rewritten, MustAgree: true}
		if !isKnown || !applyAll(check.OthersFunctions, &v) {
			return false
		}
		if changesSchema && !keepsChanges(row, rewritten) {
			return false
		}
		// INSERT has no function. It stores the same row in either order, once a DELETE has freed the key.
		if v.Read == nil && v.Missed == nil {
			v.Read = committed
			v.Missed = committed
		}
		if !slices.Equal(v.Read, committed) || !slices.Equal(v.Missed, rewritten) {
			return false
		}
	}
	return true
}

// keepsChanges reports whether a row has each value in which the missed version differs from the one that was read.
func keepsChanges(v catalog.RowVersions, row types.Row) bool {
	if slices.Equal(v.Read, v.Missed) {
		return true
	}
	if v.Missed == nil || row == nil {
		return v.Missed == nil && row == nil
	}
	for c, value := range v.Missed {
		if value != v.Read[c] && value != row[c] {
			return false
		}
	}
	return true
}

// rewriteInOldSchema returns what some functions make of a row, with the columns and types for which the statements of
// the others were bound. It reports false if those types cannot hold the values.
func (check *rewriteCheck) rewriteInOldSchema(read types.Row, own []catalog.RowFunction) (row types.Row, isKnown bool) {
	v := catalog.RowVersions{Table: check.Table, Read: read, Missed: read}
	if !applyAll(own, &v) {
		return nil, false
	}
	if v.Read == nil {
		return nil, true
	}
	row = make(types.Row, len(check.Table.Columns))
	for c := range row {
		col := &check.Table.Columns[c]
		at := v.Table.Column(col.Name)
		if at < 0 {
			continue
		}
		if types.CoercionOf(v.Table.Columns[at].Decl, col.Decl) == types.Never {
			return nil, false
		}
		value, err := types.Cast(v.Read[at], col.Decl, true, check.exec.Env.Zone)
		if err != nil || (value != v.Read[at] && !hasSameText(value, v.Read[at])) {
			return nil, false
		}
		row[c] = value
	}
	return row, true
}

// applyAll applies functions in order, and reports whether their result is known.
func applyAll(functions []catalog.RowFunction, v *catalog.RowVersions) bool {
	for _, f := range functions {
		if !f.Apply(v) {
			return false
		}
	}
	return true
}

// admitsMissedRows reports whether each row that was written with the old schema ends up as an INSERT would store it
// with the new one. A later statement that writes the row gives it the new form, but not a default that it lacks.
func (check *rewriteCheck) admitsMissedRows() bool {
	t := check.after.table
	if t == nil || t.Descriptor() == check.Table.Descriptor() {
		return true
	}
	isOld := func(p engine.Pair) bool {
		mayLackDefault := check.FillsColumn && check.before.has(p.Key) && check.isMissed(p)
		return mayLackDefault || !hasKey(check.written, p.Key)
	}
	for pairs := check.after.pairs; len(pairs) > 0; {
		row := make(types.Row, len(t.Columns))
		n, isValid := t.DecodeRow(pairs, row)
		if !isValid {
			return false
		}
		if slices.ContainsFunc(pairs[:n], isOld) && !check.exec.isStoredAsNew(check.Table, t, pairs[:n], row) {
			return false
		}
		pairs = pairs[n:]
	}
	return true
}

// isStoredAsNew reports whether some pairs, which are a row of t, have their text in the form of t's types, and
// lack no default of a column that old does not have.
func (r *Executor) isStoredAsNew(old, t *schema.Table, pairs []engine.Pair, row types.Row) bool {
	for c := range t.Columns {
		col := &t.Columns[c]
		lacksDefault := row[c].IsNull() && old.Column(col.Name) < 0 && hasDefault(col)
		value, err := types.Cast(row[c], col.Decl, false, r.Env.Zone)
		if lacksDefault || err != nil || value != row[c] {
			return false
		}
	}
	// With LAYOUT COLUMNS, decode has compared the key, and no statement compares the text of a value.
	return t.ByColumn || t.EncodeValue(row) == pairs[0].Value
}

// withOwnColumns returns a committed row as the rewrite would read it. With LAYOUT COLUMNS, the columns that the
// transaction had written have their values from the row that it has read.
func (check *rewriteCheck) withOwnColumns(committed, read types.Row) types.Row {
	t := check.Table
	if !t.ByColumn || committed == nil {
		return committed
	}
	row := slices.Clone(committed)
	prefix := t.RowKey(committed)
	for c := range t.Columns {
		if hasKey(check.OwnKeys, prefix+t.Columns[c].Name) && !slices.Contains(t.Key.Columns, c) {
			row[c] = read[c]
		}
	}
	return row
}
