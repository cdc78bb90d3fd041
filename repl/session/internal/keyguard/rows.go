package keyguard

import (
	"slices"

	"conclave/engine"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// A key-value statement may write a row, because a saga cannot run SQL. But it writes that key alone, so it
// must not do what SQL would follow with the write of an index entry, or with the check of a foreign key.

// change is what a write may do to a row.
type change struct {
	creates, removes bool
	// sets reports whether it may give a column a new value, and isNull whether that is certainly NULL.
	sets, isNull func(column int) bool
}

func always(int) bool { return true }
func never(int) bool  { return false }

// bypassed names the index or foreign key of a table that a change would bypass, or returns "".
func (c change) bypassed(table *schema.Table) string {
	for i := range table.Indexes {
		index := &table.Indexes[i]
		if c.creates || c.removes || slices.ContainsFunc(table.DependsOn(index), c.sets) {
			return "the index " + schema.FormatName(index.Name)
		}
	}
	for _, fk := range table.ForeignKeys {
		if slices.ContainsFunc(fk.Columns, c.sets) && !slices.ContainsFunc(fk.Columns, c.isNull) {
			return "the foreign key " + schema.FormatName(fk.Name)
		}
	}
	// Any other referenced column has a unique index.
	if c.removes && len(table.Children) > 0 {
		return "a foreign key of " + table.Children[0]
	}
	return ""
}

// checkRow checks a write of a key among the rows of a table.
func (g *Guard) checkRow(table *schema.Table, op *engine.Op, isLater bool) *sqlerr.Error {
	if !slices.Contains(g.tables, table) {
		g.tables = append(g.tables, table)
	}
	after := newValue(op)
	bypassed := worstChange(table, op.Key, after).bypassed(table)
	switch {
	case bypassed == "":
	case table.ByColumn:
		bypassed = g.columnChange(table, op, isLater).bypassed(table)
	case !isLater && op.Kind != engine.OpIncr:
		g.expectValue(op)
		bypassed = rowChange(table, op.Key, op.Old, after).bypassed(table)
	}
	if bypassed == "" {
		if k := newColumnKey(table, op.Key); needsRowCheck(table, k.column, op) {
			g.columns = append(g.columns, k)
			// The sum of an INCR is checked with its row.
			if op.Kind == engine.OpIncr && table.Columns[k.column].Type == types.Int {
				return nil
			}
		}
		return g.checkValue(table, op.Key, after)
	}
	return bypassError(table, op.Key, after == nil, bypassed)
}

// bypassError refuses the write or the deletion of a key, which would bypass an index or a foreign key.
func bypassError(table *schema.Table, key string, isDeletion bool, bypassed string) *sqlerr.Error {
	err := refusal(key, "is in a row of", table)
	name := schema.FormatTable(table)
	if isDeletion && !table.ByColumn {
		return err.Advise("Deleting it would bypass %s: use DELETE FROM %s WHERE ...", bypassed, name)
	}
	return err.Advise("Writing it would bypass %s: use INSERT INTO %s, UPDATE %[2]s or DELETE FROM %[2]s.",
		bypassed, name)
}

// newValue returns the value that a write leaves, or nil if it deletes its key. For an INCR, it is some integer.
func newValue(op *engine.Op) *string {
	switch op.Kind {
	case engine.OpDelete:
		return nil
	case engine.OpCPut:
		return op.New
	case engine.OpIncr:
		return optional("0", true)
	}
	return optional(op.Value, true)
}

// expectValue makes a PUT or a DELETE fail if its key no longer has its present value, as after a wait for a lock.
func (g *Guard) expectValue(op *engine.Op) {
	if op.Kind != engine.OpCPut {
		*op = engine.Op{Kind: engine.OpCPut, Key: op.Key, Old: g.value(op.Key), New: newValue(op)}
	}
}

// decode returns the columns that a key and its value hold, or nil if they are no valid part of a row.
func decode(table *schema.Table, key string, value *string) types.Row {
	if value == nil {
		return nil
	}
	row := make(types.Row, len(table.Columns))
	if _, isValid := table.DecodeRow([]engine.Pair{{Key: key, Value: *value}}, row); !isValid {
		return nil
	}
	return row
}

// worstChange returns what a write may do, whatever the table holds.
func worstChange(table *schema.Table, key string, after *string) change {
	if table.ByColumn {
		return change{creates: true, removes: true, sets: always, isNull: never}
	}
	row := decode(table, key, after)
	isNull := func(column int) bool { return after == nil || (row != nil && row[column].IsNull()) }
	return change{creates: after != nil, removes: row == nil, sets: always, isNull: isNull}
}

// rowChange returns what it does to replace the value before of a key, which holds a whole row.
func rowChange(table *schema.Table, key string, before, after *string) change {
	c := worstChange(table, key, after)
	old, row := decode(table, key, before), decode(table, key, after)
	c.creates = c.creates && old == nil
	c.removes = c.removes && old != nil
	switch {
	case old == nil && after == nil:
		c.sets = never
	case old != nil && row != nil:
		c.sets = func(column int) bool { return old[column].Literal() != row[column].Literal() }
	}
	return c
}

// columnChange returns what a write does under LAYOUT COLUMNS.
func (g *Guard) columnChange(table *schema.Table, op *engine.Op, isLater bool) change {
	rowKey := table.SpanAround(op.Key).From
	column := columnOf(table, op.Key)
	after := newValue(op)
	isValid := func(value *string) bool { return decode(table, op.Key, value) != nil }
	isKey := slices.Contains(table.Key.Columns, column)
	c := change{
		removes: isKey && !isValid(after),
		sets:    func(other int) bool { return other == column },
		isNull:  func(other int) bool { return other == column && after == nil && !isKey },
	}
	if isLater {
		return c
	}
	if after == nil && c.bypassed(table) != "" {
		if g.expectValue(op); !isValid(op.Old) {
			return change{sets: never, isNull: never}
		}
	}
	// Any column makes a row, and with it the columns of the primary key. A row on a node that is down may exist.
	owned := rowKey + table.Columns[table.Key.Columns[0]].Name
	if after != nil && g.value(owned) == nil && !g.Catalog.Store.IsDown(owned) {
		c.creates = true
		c.sets = func(other int) bool { return other == column || slices.Contains(table.Key.Columns, other) }
	}
	return c
}
