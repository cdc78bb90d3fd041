package catalog

import "slices"

// A rewrite also loses no change if the other transaction would have got the same replies after it, and would have
// left the rows as the rewrite stores them:
//
//	                    row that was read    row after ALTER v TYPE INT USING v + 1
//	                    v = 1                v = 2
//	UPDATE t SET v = 2  v = 2                v = 2
//
// SET v = v + 1 commits the same row, but one of the two increments would be lost. To tell them apart, writers share
// their row functions through the catalog. The list need not be complete, because the validation also checks that the
// functions lead to the committed rows.

// sharingCommits is the number of commits for which a rewrite counts as recent. The catalog does not learn of a
// ROLLBACK, so it cannot keep functions for as long as the rewrite is open.
const sharingCommits = 1000

// committedFunction is a function of a committed transaction, with the catalog clock at its commit.
type committedFunction struct {
	recordedFunction
	at uint64
}

// BeginRewrite is called before a statement that may rewrite rows which others can change unnoticed.
func BeginRewrite(c *Catalog) { c.sharesFunctionsUntil = c.clock + sharingCommits }

// HasRecentRewrite reports whether a transaction that needs the functions of others may still be open.
func HasRecentRewrite(c *Catalog) bool { return c.clock < c.sharesFunctionsUntil }

// queriedColumns is a bit set of the columns of a table.
type queriedColumns struct {
	table string
	set   uint64
}

// Queried records that a query of t has used a bit set of columns, and has shared no function.
func Queried(t *Txn, table string, columns uint64) {
	if columns&^QueriedColumns(t, table) != 0 {
		all := t.ensureRowFunctions()
		all.queried = append(all.queried, queriedColumns{table, columns})
	}
}

// QueriedColumns returns the union of what Queried has recorded for a table.
func QueriedColumns(t *Txn, table string) (set uint64) {
	if t.rowFunctions == nil {
		return 0
	}
	for _, q := range t.rowFunctions.queried {
		if q.table == table {
			set |= q.set
		}
	}
	return set
}

// sharedFunctions returns the functions of t up to that of its last write. Later queries have changed nothing. Those
// on a table that t has rewritten are incomplete, because they lack the rewrite.
func (t *Txn) sharedFunctions() (list []recordedFunction) {
	n := t.rowFunctions.len()
	for n > 0 && t.rowFunctions.list[n-1].isQuery {
		n--
	}
	for i := range n {
		if f := t.rowFunctions.list[i]; !NeedsRowFunctions(t, f.table) {
			list = append(list, f)
		}
	}
	return list
}

// keepRowFunctions is called when t has committed, before the clock advances.
func (c *Catalog) keepRowFunctions(t *Txn) {
	if !HasRecentRewrite(c) {
		c.functions = nil
		return
	}
	for _, f := range t.sharedFunctions() {
		c.functions = append(c.functions, committedFunction{f, c.clock + 1})
	}
	// A series of rewrites keeps one of them recent.
	for len(c.functions) > 0 && c.functions[0].at+sharingCommits <= c.clock {
		c.functions = c.functions[1:]
	}
}

// functionsOfOthers returns the functions on a table of the transactions that have committed after the clock since,
// and of some pending ones that commit next.
func (c *Catalog) functionsOfOthers(table string, since uint64, earlier []*Txn) (list []RowFunction) {
	var all []recordedFunction
	for _, f := range c.functions {
		if f.at > since {
			all = append(all, f.recordedFunction)
		}
	}
	isUndecided := func(t *Txn) bool { return c.Store.Outcome(t.ID) != Committed }
	committed := slices.DeleteFunc(slices.Clone(c.pending), isUndecided)
	for _, t := range slices.Concat(committed, earlier) {
		all = append(all, t.sharedFunctions()...)
	}
	for _, f := range all {
		if f.table == table {
			list = append(list, f.RowFunction)
		}
	}
	return list
}
