package catalog

import "slices"

// A rewrite also loses no change if the other transaction would have stored the same values after it, and those are
// the values that the rewrite stores:
//
//	                    row that was read    row after ALTER v TYPE INT USING v + 1
//	                    v = 1                v = 2
//	UPDATE t SET v = 2  v = 2                v = 2
//
// SET v = v + 1 commits the same row, but one of the two increments would be lost. To tell them apart, writers share
// their row functions through the catalog. The list need not be complete, because the validation also checks that the
// functions lead to the committed rows.

// MaxSharedRowFunctions limits the functions that the catalog keeps for a table, and the rows that each has recorded.
const MaxSharedRowFunctions = 100

// committedFunction is a function of a committed transaction, with the catalog clock at its commit.
type committedFunction struct {
	RowFunction
	at uint64
}

// CanShareRowFunctions reports whether the functions of t's next statement can be of use to others.
func CanShareRowFunctions(t *Txn) bool {
	return !t.hasStoppedSharing && t.rowFunctions.len() < MaxSharedRowFunctions
}

// StopSharingRowFunctions records that a statement of t has no function, although later writes may depend on it.
func StopSharingRowFunctions(t *Txn) { t.hasStoppedSharing = true }

// HasRecentRewrite reports whether a transaction that needs the functions of others may still be open.
func HasRecentRewrite(c *Catalog) bool { return c.clock < c.sharesFunctionsUntil }

// eachSharedFunction visits the functions of t up to that of its last write. Later queries have changed nothing.
func (t *Txn) eachSharedFunction(visit func(recordedFunction)) {
	n := t.rowFunctions.len()
	for n > 0 && t.rowFunctions.list[n-1].isQuery {
		n--
	}
	for i := range n {
		visit(t.rowFunctions.list[i])
	}
}

// keepRowFunctions is called when t has committed.
func (c *Catalog) keepRowFunctions(t *Txn) {
	t.eachSharedFunction(func(f recordedFunction) {
		cached := c.tables[f.table]
		// The functions of a rewrite can be as large as its table.
		if cached == nil || NeedsRowFunctions(t, f.table) {
			return
		}
		if len(cached.functions) == MaxSharedRowFunctions {
			cached.functions = slices.Delete(cached.functions, 0, 1)
		}
		cached.functions = append(cached.functions, committedFunction{f.RowFunction, c.clock})
	})
}

// functionsOfOthers returns the functions on a table of the transactions that have committed after the clock since,
// and of some pending ones that commit next.
func (c *Catalog) functionsOfOthers(table string, since uint64, earlier []*Txn) (list []RowFunction) {
	for _, f := range c.entry(table).functions {
		if f.at > since {
			list = append(list, f.RowFunction)
		}
	}
	isUndecided := func(t *Txn) bool { return c.Store.Outcome(t.ID) != Committed }
	committed := slices.DeleteFunc(slices.Clone(c.pending), isUndecided)
	for _, t := range slices.Concat(committed, earlier) {
		t.eachSharedFunction(func(f recordedFunction) {
			if f.table == table && !NeedsRowFunctions(t, table) {
				list = append(list, f.RowFunction)
			}
		})
	}
	return list
}
