package exec

import (
	"maps"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/internal/sql/bind"
	"conclave/internal/sql/builtin"
	"conclave/internal/sql/catalog"
	"conclave/internal/sql/parse"
	"conclave/internal/sql/schema"
	"conclave/internal/sql/sqlerr"
	"conclave/internal/sql/types"
)

// validator implements catalog.Validator.
type validator struct {
	store catalog.Previewer
	// env has the dialect and the time zone of the latest schema change, in which constraints are evaluated.
	env builtin.Env
}

// setValidator gives the catalog a validator, if the store can be examined. That has no callback of the
// statement's environment, because other sessions use it.
func (r *Executor) setValidator() {
	if store := r.previewer(); store != nil {
		env := builtin.Env{Postgres: r.Env.Postgres, IsClient: r.Env.IsClient, Zone: r.Env.Zone}
		catalog.SetValidator(r.Catalog, &validator{store: store, env: env})
	}
}

// tableImage is a table as it would be after some commits.
type tableImage struct {
	// table is nil if there would be no such table.
	table *schema.Table
	// pairs has the keys of the rows, in order.
	pairs []engine.Pair
	// indexKeys has the index entries and the uniqueness keys.
	indexKeys map[string]string
}

func idsOf(order []*catalog.Txn) (ids []uint64) {
	for _, t := range order {
		ids = append(ids, t.ID)
	}
	return ids
}

// WouldRefuse implements catalog.Validator.
func (v *validator) WouldRefuse(order []*catalog.Txn) bool {
	return v.store.WouldRefuse(idsOf(order))
}

// IsSound implements catalog.Validator.
func (v *validator) IsSound(c *catalog.Catalog, tables []string, order []*catalog.Txn) (bool, error) {
	earlier, last := order[:len(order)-1], order[len(order)-1]
	r := inspect(Job{Catalog: c, Txn: last, Env: &v.env, Now: last.Start})
	schemas := map[string]*schema.Table{}
	rows := map[string][]types.Row{}
	for _, name := range tables {
		image, err := v.preview(c, name, order)
		if err != nil {
			return false, err
		}
		for _, rewrite := range catalog.RewritesOf(c, last, name, earlier) {
			before, err := v.preview(c, name, earlier)
			if err != nil {
				return false, err
			}
			rewrite.Rows = remainingRows(last, &rewrite, &before, &image)
			written := v.writtenRows(name, last)
			isLost := !before.fits(r, &rewrite, written) || before.hasSurvivor(last, &rewrite, written, &image)
			if isLost || !image.admitsMissedRows(r, rewrite.Table, written) {
				return false, nil
			}
		}
		decoded, areValid := image.decode(image.table)
		if !areValid || !image.matches(r, decoded) {
			return false, nil
		}
		schemas[name] = image.table
		rows[name] = decoded
	}
	for _, name := range tables {
		child := schemas[name]
		for i := 0; child != nil && i < len(child.ForeignKeys); i++ {
			fk := child.ForeignKeys[i]
			parent, isExamined := schemas[fk.Parent]
			if !isExamined {
				continue
			}
			isDefined := (&definer{Executor: r}).validateReference(child, &fk, parent) == nil
			if !isDefined || hasOrphan(rows[name], fk.Columns, rows[fk.Parent], parent.Referenced(&fk)) {
				return false, nil
			}
		}
	}
	return true, nil
}

// mayHaveCopied reports whether t may have stored the rows of a table in another, also by RENAME TO.
func mayHaveCopied(t *catalog.Txn, table string) bool {
	mayHaveRenamed := catalog.HasEffect(t, table, catalog.RemovesRows) && catalog.HasEffect(t, table, catalog.MovesRows)
	return mayHaveRenamed || catalog.IsSource(t, table)
}

// remainingRows returns the rows of a rewrite by t whose changes still matter at its commit. A row does not if t has
// deleted all rows, or if both t and another transaction have deleted it.
func remainingRows(t *catalog.Txn, rewrite *catalog.Rewrite, before, after *tableImage) []types.Row {
	name := rewrite.Table.Name
	switch {
	case mayHaveCopied(t, name):
		return rewrite.Rows
	case len(after.pairs) == 0:
		return nil
	case catalog.HasEffect(t, name, catalog.MayChangeKeys):
		return rewrite.Rows
	}
	return slices.DeleteFunc(slices.Clone(rewrite.Rows), func(row types.Row) bool {
		key := rewrite.Table.OwnedKey(&rewrite.Table.Key, row)
		return !before.has(key) && !after.has(key)
	})
}

// CheckChildren implements catalog.Validator.
func (v *validator) CheckChildren(c *catalog.Catalog, name string, order []*catalog.Txn) error {
	parent, err := v.preview(c, name, order)
	if err != nil {
		return err
	}
	parents, _ := parent.decode(parent.table)
	for i := 0; parent.table != nil && i < len(parent.table.Children); i++ {
		child, err := v.preview(c, parent.table.Children[i], order)
		if err != nil {
			return err
		}
		children, _ := child.decode(child.table)
		for k := 0; child.table != nil && k < len(child.table.ForeignKeys); k++ {
			fk := &child.table.ForeignKeys[k]
			referenced := parent.table.Referenced(fk)
			isDefined := fk.Parent == name && !slices.Contains(referenced, -1)
			if isDefined && hasOrphan(children, fk.Columns, parents, referenced) {
				err := sqlerr.New(sqlerr.ForeignKeyViolation, "%s references values that %s has lost with its column %s",
					schema.FormatTable(child.table), schema.FormatTable(parent.table), parent.table.ColumnList(referenced))
				setViolated(err, child.table, fk.Name)
				return err.Advise("Fill the new column in the same transaction, or drop the foreign key with CASCADE.")
			}
		}
	}
	return nil
}

// writtenRows returns the sorted keys of the rows of a table that t writes or deletes.
func (v *validator) writtenRows(table string, t *catalog.Txn) []string {
	span := rowsOf(table)
	return v.store.WrittenKeys(span.From, span.To, t.ID)
}

func (v *validator) preview(c *catalog.Catalog, name string, order []*catalog.Txn) (tableImage, error) {
	// Of the characters that follow a table's name in its keys, @ is the greatest.
	values, err := v.store.Preview(name, schema.PrefixEnd(name+"@"), idsOf(order))
	if err != nil {
		return tableImage{}, catalog.PreviewError("the rows of "+catalog.FormatStored(c, name), err)
	}
	image := tableImage{indexKeys: map[string]string{}}
	if t := schema.Described(name, values[name]); t.IsTable() {
		image.table = t
	}
	for _, key := range slices.Sorted(maps.Keys(values)) {
		rest := key[len(name):]
		switch {
		case strings.HasPrefix(rest, "/"):
			image.pairs = append(image.pairs, engine.Pair{Key: key, Value: values[key]})
		case strings.HasPrefix(rest, "#/"): // the counter of a sequence
		case strings.HasPrefix(rest, "@"), strings.HasPrefix(rest, "#"):
			image.indexKeys[key] = values[key]
		}
	}
	return image, nil
}

// decode returns the rows, and whether all of them are valid under t, which may be nil.
func (image *tableImage) decode(t *schema.Table) (rows []types.Row, areValid bool) {
	if t == nil {
		return nil, len(image.pairs) == 0
	}
	for pairs := image.pairs; len(pairs) > 0; {
		row := make(types.Row, len(t.Columns))
		n, isValid := t.DecodeRow(pairs, row)
		if !isValid {
			return nil, false
		}
		// With LAYOUT COLUMNS, columns that are stored under the key of another row can be decoded too.
		key := t.OwnedKey(&t.Key, row)
		if !slices.ContainsFunc(pairs[:n], func(p engine.Pair) bool { return p.Key == key }) {
			return nil, false
		}
		rows = append(rows, row)
		pairs = pairs[n:]
	}
	return rows, true
}

// fits reports whether the table has the rows that a rewrite expects. written has the sorted keys that the
// transaction of the rewrite writes.
func (image *tableImage) fits(r *Executor, rewrite *catalog.Rewrite, written []string) bool {
	isMissed := func(p engine.Pair) bool { return !hasKey(written, p.Key) }
	if image.table == nil || (rewrite.NeedsAllRows && slices.ContainsFunc(image.pairs, isMissed)) {
		return false
	}
	if slices.ContainsFunc(image.pairs, func(p engine.Pair) bool { return hasKey(rewrite.NewKeys, p.Key) }) {
		return false
	}
	// The other keys keep their changes. With LAYOUT COLUMNS they include those of a new column.
	overwritten := tableImage{table: image.table, pairs: slices.DeleteFunc(slices.Clone(image.pairs), isMissed)}
	// Both lists are in the order of their keys, and the table may have gained rows.
	expected := rewrite.Rows
	rows, _ := overwritten.decode(rewrite.Table)
	if len(expected) > 0 && !overwritten.hasSameValues(rewrite.Table, rows) {
		return false
	}
	for _, row := range rows {
		if len(expected) > 0 && r.convertsAlike(rewrite, row, expected[0]) {
			expected = expected[1:]
		}
	}
	return len(expected) == 0
}

// has reports whether a key is that of a row, or of one of its columns.
func (image *tableImage) has(key string) bool {
	_, exists := slices.BinarySearchFunc(image.pairs, key, compareKey)
	return exists
}

// hasSurvivor reports whether the table has a row that a rewrite should have removed or numbered, and that is still
// there after the commit. A row that a removal admits counts only if its transaction has written it later.
func (image *tableImage) hasSurvivor(t *catalog.Txn, rewrite *catalog.Rewrite, written []string, after *tableImage) bool {
	// A number that the new sequence repeats does harm under any key.
	name := rewrite.Table.Name
	mayMoveNumber := rewrite.ReplacesSequence && rewrite.NeedsAllRows &&
		(mayHaveCopied(t, name) || catalog.HasEffect(t, name, catalog.MayChangeKeys))
	return rewrite.HasFoundKeys && slices.ContainsFunc(image.pairs, func(p engine.Pair) bool {
		isRestored := rewrite.RemovesRows() && hasKey(written, p.Key)
		remains := mayMoveNumber || after.has(p.Key)
		return (rewrite.NeedsAllRows || isRestored) && remains && !hasKey(rewrite.FoundKeys, p.Key)
	})
}

// admitsMissedRows reports whether each row that the transaction does not write is stored as an INSERT would store
// it now, although it was written with the schema old.
func (image *tableImage) admitsMissedRows(r *Executor, old *schema.Table, written []string) bool {
	t := image.table
	if t == nil || t.Descriptor() == old.Descriptor() {
		return true
	}
	for pairs := image.pairs; len(pairs) > 0; {
		row := make(types.Row, len(t.Columns))
		n, isValid := t.DecodeRow(pairs, row)
		if !isValid {
			return false
		}
		isMissed := slices.ContainsFunc(pairs[:n], func(p engine.Pair) bool { return !hasKey(written, p.Key) })
		if isMissed && !r.isStoredAsNew(old, t, pairs[:n], row) {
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
		lacksDefault := row[c].IsNull() && old.Column(col.Name) < 0 && (col.DefaultExpr != nil || col.Sequence != nil)
		value, err := types.Cast(row[c], col.Decl, false, r.Env.Zone)
		if lacksDefault || err != nil || value != row[c] {
			return false
		}
	}
	// With LAYOUT COLUMNS, decode has compared the key, and no statement compares the text of a value.
	return t.ByColumn || t.EncodeValue(row) == pairs[0].Value
}

// hasSameValues reports whether the rows, as decoded with an older schema, have lost nothing. An INT column
// reads the TEXT '07' as 7, for example.
func (image *tableImage) hasSameValues(old *schema.Table, rows []types.Row) bool {
	present, _ := image.decode(image.table)
	for c := range old.Columns {
		at := image.table.Column(old.Columns[c].Name)
		for i := 0; at >= 0 && i < min(len(rows), len(present)); i++ {
			if a, b := rows[i][c], present[i][at]; a != b && !hasSameText(a, b) {
				return false
			}
		}
	}
	return true
}

// convertsAlike reports whether two rows have the same key, and a rewrite would make the same row of both.
// USING NULL, for example, loses no change of its column.
func (r *Executor) convertsAlike(rewrite *catalog.Rewrite, a, b types.Row) bool {
	if slices.Equal(a, b) {
		return true
	}
	differs := func(c int) bool { return a[c] != b[c] }
	if slices.ContainsFunc(rewrite.Table.Key.Columns, differs) || slices.ContainsFunc(rewrite.Copied, differs) {
		return false
	}
	return !slices.ContainsFunc(rewrite.Conversions, func(e *bind.Expr) bool {
		return e.IsVolatile() || r.evalOn(e, a) != r.evalOn(e, b) || r.halted
	})
}

// matches reports whether the rows of the table satisfy its constraints, other than foreign keys, and its
// indexes have exactly their keys.
func (image *tableImage) matches(r *Executor, rows []types.Row) bool {
	t := image.table
	r.writes = nil
	deferrable := map[string]bool{}
	for _, row := range rows {
		c := rowChange{table: t, after: row}
		r.checkRow(&c)
		for n := range t.Indexes {
			i := &t.Indexes[n]
			r.addIndexKeys(i, row, write{exists: true, rowChange: c})
			if i.Deferral == parse.NotDeferrable || hasNull(row, i.Columns) {
				continue
			}
			key := t.IndexPrefix(i, row)
			if deferrable[key] {
				return false
			}
			deferrable[key] = true
		}
	}
	// A uniqueness key has the key of its row as its value, so it cannot match two rows.
	isMissing := func(w write) bool {
		value, exists := image.indexKeys[w.key]
		return !exists || value != w.new
	}
	return !r.halted && len(r.writes) == len(image.indexKeys) && !slices.ContainsFunc(r.writes, isMissing)
}

// hasOrphan reports whether a child has values in some columns that no parent has in the referenced ones.
func hasOrphan(children []types.Row, columns []int, parents []types.Row, referenced []int) bool {
	keys := map[string]bool{}
	for _, row := range parents {
		keys[hashColumns(row, referenced)] = true
	}
	return slices.ContainsFunc(children, func(row types.Row) bool {
		return !hasNull(row, columns) && !keys[hashColumns(row, columns)]
	})
}
