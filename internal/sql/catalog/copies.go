package catalog

import (
	"slices"

	"conclave/internal/sql/schema"
)

// In conclave's dialect no writer waits for LOCK TABLE. Under READ COMMITTED the holder need not conflict
// with writers, because each of its statements sees their rows. That is not enough for a migration that
// copies data in one statement and removes the original in another: it would lose what a writer commits
// in between. The removal therefore conflicts with the writers that the copy may have missed.

// Copy is a read of a table by a statement that stores what it reads.
type Copy struct {
	Table *schema.Table
	// Columns has the names of the columns that the statement reads.
	Columns []string
	// IsInPlace is set if the statement writes the same table, as in UPDATE t SET new = old.
	IsInPlace bool
	// LocksRows is set if the statement locks each row before it reads it. It then misses only new rows.
	LocksRows bool
}

// HasUncheckedClaim reports whether t has locked a table, but does not conflict with its writers.
func HasUncheckedClaim(t *Txn, table string) bool {
	return slices.ContainsFunc(t.accesses, func(a access) bool {
		return a.name == table && a.change.Effects == claimsTable && a.isLocked
	})
}

// Copied records a Copy by a statement of t that has a snapshot at the clock since.
func Copied(t *Txn, c Copy, since uint64) {
	a := access{kind: rowsCopied, name: c.Table.Name, table: c.Table, since: since, isLocked: true}
	a.change.Columns = c.Columns
	a.conflicting = writesRows
	if c.LocksRows {
		a.conflicting = InsertsRows
	}
	if c.IsInPlace {
		a.kind = rowsCopiedInPlace
	}
	t.addCopy(a)
}

func (t *Txn) addCopy(c access) {
	isCovered := slices.ContainsFunc(t.accesses, func(a access) bool {
		isSameKind := a.kind == c.kind && a.conflicting == c.conflicting
		isSameData := a.name == c.name && a.table == c.table && slices.Equal(a.change.Columns, c.change.Columns)
		return isSameKind && isSameData && a.since <= c.since
	})
	if !isCovered {
		t.accesses = append(t.accesses, c)
	}
}

// copiesOf returns the copies that t has made of the table that has, or has had, a name.
func (t *Txn) copiesOf(table string) (copies []access) {
	for _, a := range t.accesses {
		if (a.kind == rowsCopied || a.kind == rowsCopiedInPlace) && a.name == table {
			copies = append(copies, a)
		}
	}
	return copies
}

// RenamedTable records the copies of a table under its new name too.
func RenamedTable(t *Txn, from, to string) {
	for _, c := range t.copiesOf(from) {
		c.name = to
		t.addCopy(c)
	}
}

// RenamedColumn records the copies of a column under its new name too.
func RenamedColumn(t *Txn, table, from, to string) {
	for _, c := range t.copiesOf(table) {
		if slices.Contains(c.change.Columns, from) {
			c.change.Columns = []string{to}
			t.addCopy(c)
		}
	}
}

// RemovedAllRows records that t has dropped or truncated a table, or given its name to another.
func RemovedAllRows(t *Txn, table string) {
	for _, c := range t.copiesOf(table) {
		if c.kind == rowsCopied {
			t.claimSince(c)
		}
	}
}

// RemovedValues records that t has dropped some columns, changed their values, or given their names to others.
func RemovedValues(t *Txn, table string, columns []string) {
	isRemoved := func(name string) bool { return slices.Contains(columns, name) }
	for _, c := range t.copiesOf(table) {
		if slices.ContainsFunc(c.change.Columns, isRemoved) {
			t.claimSince(c)
		}
	}
}

// claimSince makes t conflict with the writers that a copy may have missed. They know the table by the name
// that it had at the time of the copy.
func (t *Txn) claimSince(c access) {
	t.accesses = append(t.accesses, access{
		kind: tableChange, name: c.table.Name, since: c.since,
		change: Change{Effects: claimsTable}, conflicting: c.conflicting,
	})
}
