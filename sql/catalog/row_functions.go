package catalog

import (
	"conclave/sql/internal/lazymap"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// Under READ COMMITTED, a rewrite hides the changes that others commit from the later statements of its transaction,
// and its commit overwrites them. Such a change is not lost if the transaction would have made the same of it:
//
//	                              row that was read    row that was committed
//	                              v = 1                v = 4
//	ALTER v TYPE INT USING v + 1  v = 2                v = 5
//	UPDATE t SET v = 9            v = 9                v = 9
//
// So the transaction keeps its statements on that table as functions of a row, and COMMIT applies them to both versions.

// RowVersions is two versions of one row. An absent one is nil.
type RowVersions struct {
	// Table is the schema of both.
	Table *schema.Table
	// Read is the version that a statement has read, and Missed the one that it would have read after a concurrent
	// transaction.
	Read, Missed types.Row
	// MustAgree is set if a write must select both versions or neither, because its client has got the count.
	MustAgree bool
}

// RowFunction is what a statement does with a row of one table.
type RowFunction interface {
	// Apply replaces both versions by what the statement makes of them. It reports false if that is unknown, or if
	// the statement has passed on a value in which they differ.
	Apply(v *RowVersions) bool
}

// UnknownFunction is the RowFunction of a statement that may do anything with any row.
type UnknownFunction struct{}

// Apply implements RowFunction.
func (UnknownFunction) Apply(*RowVersions) bool { return false }

// recordedFunction is a RowFunction with the name of its table.
type recordedFunction struct {
	RowFunction
	table string
	// isQuery is set if the statement only returns values. The client can store those with later statements.
	isQuery bool
}

// rowFunctions has functions of a transaction's statements, in order.
type rowFunctions struct {
	// tables has those that the transaction has rewritten. The list has all later functions on these.
	tables map[string]bool
	list   []recordedFunction
	// queried has the columns that queries without a function have used.
	queried []queriedColumns
}

func (t *Txn) ensureRowFunctions() *rowFunctions {
	if t.rowFunctions == nil {
		t.rowFunctions = new(rowFunctions)
	}
	return t.rowFunctions
}

// len returns the number of functions. all may be nil.
func (all *rowFunctions) len() int {
	if all == nil {
		return 0
	}
	return len(all.list)
}

// truncate keeps the first n functions. all may be nil.
func (all *rowFunctions) truncate(n int) {
	if all != nil {
		all.list = all.list[:n]
	}
}

// noLaterFunctions is the value of Rewrite.laterFunctions if later statements cannot make up for a lost change.
const noLaterFunctions = -1

// NeedsRowFunctions reports whether t has rewritten rows of a table that others can change unnoticed.
func NeedsRowFunctions(t *Txn, table string) bool {
	return t.rowFunctions != nil && t.rowFunctions.tables[table]
}

// AddRowFunction records what a statement of t does with the rows of a table.
func AddRowFunction(t *Txn, table string, f RowFunction, isQuery bool) {
	all := t.ensureRowFunctions()
	all.list = append(all.list, recordedFunction{f, table, isQuery})
}

// addRewriteFunctions records the functions of a rewrite for the earlier rewrites of its table, and lets it find
// those of the later statements.
func (t *Txn) addRewriteFunctions(r *Rewrite) {
	table := r.Table.Name
	r.laterFunctions = noLaterFunctions
	if NeedsRowFunctions(t, table) {
		f := RowFunction(UnknownFunction{})
		if r.Kind == InPlace {
			f = r.Functions[0]
		}
		AddRowFunction(t, table, f, false)
	}
	// An earlier statement may have copied the rows, and its copy would lack the change.
	if r.Kind != InPlace || len(r.Rows) == 0 || IsSource(t, table) {
		return
	}
	lazymap.Set(&t.ensureRowFunctions().tables, table, true)
	r.laterFunctions = t.rowFunctions.len()
}

// functionsAfter returns the functions of the statements that follow a rewrite by t.
func (t *Txn) functionsAfter(r *Rewrite) (list []RowFunction) {
	if r.laterFunctions == noLaterFunctions {
		return nil
	}
	mayStoreResults := t.hasWrittenRows()
	for _, f := range t.rowFunctions.list[r.laterFunctions:] {
		if f.table == r.Table.Name && (mayStoreResults || !f.isQuery) {
			list = append(list, f.RowFunction)
		}
	}
	return list
}
