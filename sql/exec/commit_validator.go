package exec

import (
	"maps"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/sql/builtin"
	"conclave/sql/catalog"
	"conclave/sql/parse"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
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
	if r.Simulated == nil {
		return
	}
	if source, _ := r.Simulated.Clocks(); source != engine.Oracle {
		catalog.SetTimestamps(r.Catalog, clusterPreviewer{r.Simulated})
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
			written := v.writtenRows(name, last)
			check := rewriteCheck{Rewrite: rewrite, exec: r, before: &before, after: &image, written: written}
			if rewrite.RemovesRows() && rewrite.MayMissMovedRow {
				if check.renamed, err = v.previewRenamed(c, name, order); err != nil {
					return false, err
				}
			}
			if !check.isSound() {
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

// previewRenamed is preview under the name that the last transaction of order has given to a table. It returns nil
// if that transaction has not renamed the table.
func (v *validator) previewRenamed(c *catalog.Catalog, name string, order []*catalog.Txn) (*tableImage, error) {
	newName, isRenamed := catalog.LatestNameOf(c, order[len(order)-1], name)
	if !isRenamed {
		return nil, nil
	}
	image, err := v.preview(c, newName, order)
	return &image, err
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

// value returns the value of the key of a row, or of one of its columns.
func (image *tableImage) value(key string) (value string, exists bool) {
	if i, exists := slices.BinarySearchFunc(image.pairs, key, compareKey); exists {
		return image.pairs[i].Value, true
	}
	return "", false
}

func (image *tableImage) has(key string) bool {
	_, exists := image.value(key)
	return exists
}

func (image *tableImage) hasKeyIn(span schema.Span) bool {
	return len(pairsIn(image.pairs, span.From, span.To)) > 0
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
