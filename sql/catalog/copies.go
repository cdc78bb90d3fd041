package catalog

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/sql/internal/lazymap"
	"conclave/sql/schema"
	"conclave/sql/types"
)

// In conclave's dialect no writer waits for LOCK TABLE. Under READ COMMITTED the holder need not conflict
// with writers, because each of its statements sees their rows. That is not enough for a migration that
// copies data in one statement and removes the original in another: it would lose what a writer commits
// in between. Two-phase locking at the level SNAPSHOT has the same gap, for rows that are inserted.
// If there has been a writer, COMMIT therefore validates the reads of the copy.

// Copy is the reads of some columns of a table by statements that store what they read.
type Copy struct {
	Table   *schema.Table
	Columns []int
	// IsInPlace is set if the statements write the same table, as in UPDATE t SET new = old.
	IsInPlace bool
	// IsQuery is set if the statements only return the values. The client can store those with later statements.
	IsQuery bool
	// ReadSets has an element for each statement.
	ReadSets []*ReadSet
}

// ReadSet is what one statement has read of a table.
type ReadSet struct {
	Reads []SpanRead
	// Filters has the condition of each scan. The statement has not used a row that matches none.
	Filters []interface{ Matches(types.Row) bool }
	// Target is the table that the statement writes, and Since the catalog clock at its start.
	Target string
	Since  uint64
	// NumStored counts the rows that it has inserted or updated, and NumDeleted those that it has deleted. Both
	// are 0 if ROLLBACK TO can undo the statement.
	NumStored, NumDeleted int
	// IsErased is set once the transaction has truncated or dropped the target for good.
	IsErased bool
}

// SpanRead is the result of a GET or a SCAN.
type SpanRead struct {
	// From and To are the first key and the exclusive end.
	From, To string
	Pairs    []engine.Pair
	// OwnKeys has the sorted keys of the span that the transaction had written.
	OwnKeys []string
}

// Original is the data from which some columns of a Copy were read.
type Original struct {
	*Copy
	// Part has those columns.
	Part []int
	// IsRemovedWithRows is set if the transaction has removed whole rows, and not only these columns.
	IsRemovedWithRows bool
	// All has each Copy that the transaction had made of the table before the removal.
	All []*Copy
}

// UsedAsSource records that a statement of t reads a table, and writes another.
func UsedAsSource(t *Txn, table string) { lazymap.Set(&t.sources, table, true) }

// IsSource reports whether UsedAsSource has recorded a table.
func IsSource(t *Txn, table string) bool { return t.sources[table] }

// HasUncheckedClaim reports whether t has locked a table, but does not conflict with its writers.
func HasUncheckedClaim(t *Txn, table string) bool {
	return slices.ContainsFunc(t.accesses, func(a access) bool {
		return a.name == table && a.change.Effects == claimsTable && a.isLocked
	})
}

// Copied records a Copy by a statement of t that has started at the clock since. The reads of a statement
// like an earlier one join that one's, so that a loop adds no accesses.
func Copied(t *Txn, c *Copy, since uint64) {
	for _, a := range t.copiesOf(c.Table.Name) {
		earlier := a.original.Copy
		isAlike := earlier.IsInPlace == c.IsInPlace && earlier.IsQuery == c.IsQuery
		if isAlike && earlier.Table == c.Table && slices.Equal(earlier.Columns, c.Columns) {
			earlier.ReadSets = append(earlier.ReadSets, c.ReadSets...)
			return
		}
	}
	a := access{kind: rowsCopied, name: c.Table.Name, since: since, isLocked: true}
	a.original = &Original{Copy: c, Part: c.Columns}
	for _, column := range c.Columns {
		a.change.Columns = append(a.change.Columns, c.Table.Columns[column].Name)
	}
	t.accesses = append(t.accesses, a)
}

// copiesOf returns the copies that t has made of the table that has, or has had, a name. Their
// change.Columns has a name for each element of Original.Part.
func (t *Txn) copiesOf(table string) (copies []access) {
	for _, a := range t.accesses {
		if a.kind == rowsCopied && a.name == table {
			copies = append(copies, a)
		}
	}
	return copies
}

// addAlias records a copy under other names, unless it is known by those.
func (t *Txn) addAlias(c access) {
	isKnown := slices.ContainsFunc(t.copiesOf(c.name), func(a access) bool {
		isSameData := a.original.Copy == c.original.Copy && slices.Equal(a.original.Part, c.original.Part)
		return isSameData && slices.Equal(a.change.Columns, c.change.Columns)
	})
	if !isKnown {
		t.accesses = append(t.accesses, c)
	}
}

// RenamedTable records the copies of a table under its new name too.
func RenamedTable(t *Txn, from, to string) {
	for _, c := range t.copiesOf(from) {
		c.name = to
		t.addAlias(c)
	}
}

// RenamedColumn records the copies of a column under its new name too.
func RenamedColumn(t *Txn, table, from, to string) {
	for _, c := range t.copiesOf(table) {
		if part := c.partNamed([]string{from}); part != nil {
			c.original = &Original{Copy: c.original.Copy, Part: part}
			c.change.Columns = []string{to}
			t.addAlias(c)
		}
	}
}

// partNamed returns the columns of a copy that have one of the names.
func (a *access) partNamed(names []string) (part []int) {
	for i, name := range a.change.Columns {
		if slices.Contains(names, name) {
			part = append(part, a.original.Part[i])
		}
	}
	return part
}

// RemovedAllRows records that t has dropped or truncated a table, or given its name to another.
func RemovedAllRows(t *Txn, table string) {
	for _, a := range t.accesses {
		for i := 0; a.kind == rowsCopied && i < len(a.original.ReadSets); i++ {
			if set := a.original.ReadSets[i]; set.Target == table && !t.HasSavepoint() {
				set.IsErased = true
			}
		}
	}
	for _, c := range t.copiesOf(table) {
		if !c.original.IsInPlace {
			t.addRemoval(Original{Copy: c.original.Copy, Part: c.original.Part, IsRemovedWithRows: true}, c.since)
		}
	}
}

// RemovedValues records that t has dropped some columns, changed their values, or given their names to others.
func RemovedValues(t *Txn, table string, columns []string) {
	for _, c := range t.copiesOf(table) {
		if part := c.partNamed(columns); part != nil {
			t.addRemoval(Original{Copy: c.original.Copy, Part: part}, c.since)
		}
	}
}

// addRemoval records the removal of an original. Other transactions know its table by the name that it had
// at the time of the copy.
func (t *Txn) addRemoval(o Original, since uint64) {
	for _, c := range t.copiesOf(o.Table.Name) {
		o.All = append(o.All, c.original.Copy)
	}
	t.accesses = append(t.accesses, access{
		kind: originalRemoved, name: o.Table.Name, original: &o, since: since, isLocked: true,
		conflicting: writesRows | RemovesRows | RewritesRows,
	})
}

// hasWrittenRows reports whether t has run an INSERT, an UPDATE or a DELETE that has changed a row.
func (t *Txn) hasWrittenRows() bool {
	return slices.ContainsFunc(t.accesses, func(a access) bool { return a.kind == rowWrite && a.table.IsTable() })
}

// checkCopies fails if t has removed an original with a change that its copy has missed, or will miss if a
// pending transaction commits.
func (c *Catalog) checkCopies(t *Txn) error {
	for i := range t.accesses {
		a := &t.accesses[i]
		if a.kind != originalRemoved || !(c.isInvalidated(a) || UsesClocks(c)) {
			continue
		}
		if a.original.IsQuery && !t.hasWrittenRows() {
			continue
		}
		conflict := view.Errorf(engine.ErrConflict,
			"another transaction wrote rows of %s after this one had read them, and this one removes them.",
			FormatStored(c, a.name))
		if c.validator == nil {
			return conflict
		}
		for _, order := range c.possibleOrders(t, []string{a.name}) {
			others := slices.DeleteFunc(order, func(other *Txn) bool { return other == t })
			isCurrent, err := c.validator.IsCopyCurrent(c, t, a.original, others)
			if err != nil {
				return err
			}
			if !isCurrent {
				return conflict
			}
		}
	}
	return nil
}
