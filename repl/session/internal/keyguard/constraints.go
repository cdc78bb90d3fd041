package keyguard

import (
	"errors"
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/lang/saveformat"
	"conclave/sql/exec"
	"conclave/sql/schema"
	"conclave/sql/sqlerr"
	"conclave/sql/types"
)

// A row that is written as keys must have the types of its table, and satisfy NOT NULL and CHECK. A key that holds
// a whole row is checked before it is written. Under LAYOUT COLUMNS, a row is known only after the statement's
// writes: one statement may set several columns, and the result of an INCR depends on the value that it reads.

// checkValue returns an error unless a key among the rows of a table may hold a value, whatever other keys hold.
func (g *Guard) checkValue(table *schema.Table, key string, value *string) *sqlerr.Error {
	if value == nil {
		return nil
	}
	row := decode(table, key, value)
	if row == nil || !fitsTypes(table, row) || contradictsKey(table, key, row) {
		return invalidRowError(table, key)
	}
	if table.ByColumn {
		return nil
	}
	return g.checkConstraints(table, row, nil)
}

// checkValueIn is checkValue for a key of a row under LAYOUT COLUMNS. row has been decoded from all keys of that row,
// and spares a valid value a second decoding. It may be nil.
func (g *Guard) checkValueIn(row types.Row, k columnKey, value *string) *sqlerr.Error {
	if row != nil && k.column >= 0 {
		isTooWide := func(column int) bool { return !fitsType(&k.table.Columns[column], row[column]) }
		hasValidTypes := !isTooWide(k.column) && !slices.ContainsFunc(k.table.Key.Columns, isTooWide)
		if hasValidTypes && !contradictsKey(k.table, k.key, row) {
			return nil
		}
	}
	return g.checkValue(k.table, k.key, value)
}

func fitsTypes(table *schema.Table, row types.Row) bool {
	for c, value := range row {
		if !fitsType(&table.Columns[c], value) {
			return false
		}
	}
	return true
}

// fitsType reports whether a value is within the width, length and scale of its column.
func fitsType(column *schema.Column, value types.Value) bool {
	if value.IsNull() || column.Decl == types.Of(types.Int) {
		return true
	}
	stored, err := types.Parse(value.String(), column.Decl, nil)
	return err == nil && (value.Type != types.Numeric || stored.Canonical() == value.Canonical())
}

// contradictsKey reports whether a row has another primary key than the key that stores it, as after PUT t/1/id 2.
func contradictsKey(table *schema.Table, key string, row types.Row) bool {
	isNull := func(column int) bool { return row[column].IsNull() }
	if slices.ContainsFunc(table.Key.Columns, isNull) {
		return false
	}
	if table.ByColumn {
		return !strings.HasPrefix(key, table.RowKey(row))
	}
	return key != table.RowKey(row)
}

func invalidRowError(table *schema.Table, key string) *sqlerr.Error {
	name := schema.FormatTable(table)
	err := sqlerr.New(sqlerr.InvalidText, "the key %s would not hold a valid row of %s", lang.Quote(key), name).
		WithCode(errcode.Type)
	if c := columnOf(table, key); c >= 0 && !slices.Contains(table.Key.Columns, c) {
		column := &table.Columns[c]
		return err.Advise("The column %s is %s.", schema.FormatName(column.Name), column.TypeText())
	}
	return err.Advise("Use INSERT INTO %s or UPDATE %[1]s, or a key that does not start with %s.",
		name, lang.Quote(table.Key.Prefix()))
}

// columnOf returns the column that a key holds under LAYOUT COLUMNS, or -1.
func columnOf(table *schema.Table, key string) int {
	return newColumnKey(table, key).column
}

// checkConstraints checks NOT NULL and CHECK. If isKnown is nil, all columns are known.
func (g *Guard) checkConstraints(table *schema.Table, row types.Row, isKnown func(column int) bool) *sqlerr.Error {
	return exec.CheckRow(exec.Job{Catalog: g.Catalog, Txn: g.sqlTxn(), Env: g.Env, Now: g.Now}, table, row, isKnown)
}

// columnKey is a key that holds one column of a row.
type columnKey struct {
	table       *schema.Table
	key, rowKey string
	// column is -1 if the key holds a whole row, or belongs to none.
	column int
}

// newColumnKey describes a key among the rows of a table.
func newColumnKey(table *schema.Table, key string) columnKey {
	if !table.ByColumn {
		return columnKey{table, key, key, -1}
	}
	rowKey, name := table.SplitColumnKey(key)
	return columnKey{table, key, rowKey, table.Column(name)}
}

// needsRowCheck reports whether a write that checkValue allows can still leave an invalid row. written is
// the column of its key, or -1.
func needsRowCheck(table *schema.Table, written int, op *engine.Op) bool {
	if written < 0 {
		return false
	}
	for c := range table.Columns {
		if table.Columns[c].NotNull && !slices.Contains(table.Key.Columns, c) {
			return true
		}
	}
	takesAnySum := table.Columns[written].Decl == types.Of(types.Int) && !slices.Contains(table.Key.Columns, written)
	return len(table.Checks) > 0 || (op.Kind == engine.OpIncr && !takesAnySum)
}

// knowledge reports whether a key is certain to have the value that Guard.value has returned.
type knowledge func(key string, value *string) bool

// checkRows checks the rows of some keys, with the values that the statement has given them. It ignores a
// constraint that depends on a key for which isKnown is false.
func (g *Guard) checkRows(keys []columnKey, isKnown knowledge) error {
	isChecked := map[string]bool{}
	for _, k := range keys {
		value := g.value(k.key)
		var row types.Row
		var isKnownColumn func(column int) bool
		if !isChecked[k.rowKey] {
			isChecked[k.rowKey] = true
			row, isKnownColumn = g.readRow(k, value, isKnown)
		}
		var err *sqlerr.Error
		if isKnown(k.key, value) {
			err = g.checkValueIn(row, k, value)
		}
		if err == nil && row != nil {
			err = g.checkConstraints(k.table, row, isKnownColumn)
		}
		if err != nil && g.err == nil {
			return err
		}
	}
	return g.err
}

// readRow returns the row of a written key, which has a value or nil. It returns nil if the row has no constraints to
// satisfy. isKnownColumn is as in checkConstraints.
func (g *Guard) readRow(written columnKey, writtenValue *string, isKnown knowledge) (
	row types.Row, isKnownColumn func(column int) bool,
) {
	table := written.table
	pairs := make([]engine.Pair, 0, len(table.Columns))
	var unknown []int
	for column := range table.Columns {
		isKey := slices.Contains(table.Key.Columns, column)
		key, value := written.key, writtenValue
		if column != written.column {
			// The written key shows that the row exists, and spells its primary key.
			if isKey && writtenValue != nil && schema.IsInvertible(table.Columns[column].Type) {
				continue
			}
			key = written.rowKey + table.Columns[column].Name
			value = g.value(key)
		}
		if value != nil {
			pairs = append(pairs, engine.Pair{Key: key, Value: *value})
		}
		if !isKey && !isKnown(key, value) {
			unknown = append(unknown, column)
		}
	}
	if len(pairs) == 0 {
		return nil, nil // the row has been deleted
	}
	row = make(types.Row, len(table.Columns))
	if _, isValid := table.DecodeRow(pairs, row); !isValid {
		return nil, nil // if another column was invalid already, the user may be repairing them one by one
	}
	if unknown == nil {
		return row, nil
	}
	return row, func(column int) bool { return !slices.Contains(unknown, column) }
}

// RowCheck is the last part of a statement that writes columns of rows. It runs in the statement's transaction,
// which must undo the writes if the check fails. Guard.Admit adds the keys, and the zero value has none.
//
// Writers of different columns do not conflict, so two of them could together violate CHECK (reserved <= qty).
// As UPDATE does, a RowCheck therefore writes the other columns of such a CHECK again, with their present values.
type RowCheck struct {
	keys []columnKey
	// linked has the keys that remain to be written again. op is the operation in flight on the first of them.
	linked []string
	op     engine.Op
}

// IsEmpty reports whether there is nothing to check.
func (c *RowCheck) IsEmpty() bool { return c.keys == nil }

// IsRunning reports whether the latest call of Next has returned an operation.
func (c *RowCheck) IsRunning() bool { return c.op.Kind != 0 }

// Next returns the next operation, given the result of the last one, which it ignores unless c is running. At the
// end it returns nil and the verdict, and can then run again for another attempt.
func (c *RowCheck) Next(g Guard, last *engine.Result) (*engine.Op, error) {
	switch {
	case !c.IsRunning():
		c.linked = linkedKeys(c.keys)
	case errors.Is(last.Err, engine.ErrConditionFailed):
		// Under READ COMMITTED, the value has changed since the GET. Read it again.
	case last.Err != nil:
		c.op = engine.Op{}
		return nil, last.Err
	case c.op.Kind == engine.OpGet:
		value := optional(last.Value, last.Found)
		c.op = engine.Op{Kind: engine.OpCPut, Key: c.op.Key, Old: value, New: value}
		return &c.op, nil
	default:
		c.linked = c.linked[1:]
	}
	if len(c.linked) > 0 {
		c.op = engine.Op{Kind: engine.OpGet, Key: c.linked[0]}
		return &c.op, nil
	}
	c.op = engine.Op{}
	// If the statement has a transaction of its own, its commit follows at once, and checks the rows.
	if g.SQLTxn == nil && g.Cluster != nil && !g.Format.Has(saveformat.UncheckedCommits) {
		return nil, nil
	}
	return nil, g.checkRows(c.keys, g.isReadable)
}

// linkedKeys returns the keys of the other columns that share a CHECK with one of the written keys.
func linkedKeys(written []columnKey) (linked []string) {
	isWritten := map[string]bool{}
	for _, k := range written {
		isWritten[k.key] = true
	}
	for _, k := range written {
		for _, column := range exec.WrittenColumns(k.table, []int{k.column}) {
			if column == k.column || slices.Contains(k.table.Key.Columns, column) {
				continue
			}
			if key := k.rowKey + k.table.Columns[column].Name; !isWritten[key] {
				isWritten[key] = true
				linked = append(linked, key)
			}
		}
	}
	return linked
}

// isReadable reports whether Guard.value knows a key. A key on a node that is down may have any value.
func (g *Guard) isReadable(key string, value *string) bool {
	if g.Cluster == nil || value != nil {
		return true
	}
	_, isBuffered := g.buffered(key)
	return isBuffered || !g.Catalog.Store.IsDown(key)
}
