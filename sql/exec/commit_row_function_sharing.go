package exec

import (
	"slices"

	"conclave/sql/bind"
	"conclave/sql/catalog"
	"conclave/sql/parse"
	"conclave/sql/plan"
)

// Which statements share their row functions with other transactions. See shared_functions.go in package catalog.

// shouldShareFunctions reports whether a rewrite by another transaction may need the functions of the statement. A
// rewrite that has yet to begin gets only those of blind writes, so that no transfer pays for them.
func (r *Executor) shouldShareFunctions() bool {
	switch {
	// In the postgres dialect, table locks keep a rewrite from overlapping a writer.
	case r.Env.Postgres:
		return false
	case r.isQuery():
		return catalog.HasRecentRewrite(r.Catalog)
	}
	return !r.withholdsFunction(r.plan.Query) && !slices.ContainsFunc(r.plan.Effects, r.withholdsFunction)
}

// writeIn returns the write of a query, or nil.
func writeIn(q *bind.Query) *bind.Write {
	if q.From == nil {
		return nil
	}
	return q.From.Write
}

// withholdsFunction reports whether q is a write whose function is not shared. The client may have computed its values
// from an earlier query, which has no function. Or it reads the values that it replaces, and no rewrite has begun.
func (r *Executor) withholdsFunction(q *bind.Query) bool {
	w := writeIn(q)
	if w == nil {
		return false
	}
	columns, values := w.Columns, w.Set
	if w.Conflict != nil {
		columns, values = w.Conflict.Columns, w.Conflict.Set
	}
	queried := catalog.QueriedColumns(r.Txn, w.Table.Name)
	if w.Kind == parse.Delete {
		return queried&^columnBits(w.Table.Key.Columns...) != 0
	}
	for i, value := range values {
		readsOldValue := value.Reads(columnSlot(w.Row, columns[i])) && !catalog.HasRecentRewrite(r.Catalog)
		if readsOldValue || queried&columnBits(columns[i]) != 0 {
			return true
		}
	}
	return false
}

// columnBits returns the bit set of some columns. The last bit stands for all that follow it too.
func columnBits(columns ...int) (set uint64) {
	for _, c := range columns {
		set |= 1 << min(c, 63)
	}
	return set
}

// noteQueriedColumns notes the columns that a query uses in a scan for which it shares no function.
func (r *Executor) noteQueriedColumns(n *plan.Scan) {
	numColumns := len(n.Table.Columns)
	used := ^r.plan.Unused(n.Range) & (1<<numColumns - 1)
	if numColumns > 64 {
		used |= columnBits(numColumns - 1)
	}
	catalog.Queried(r.Txn, n.Table.Name, used)
}
