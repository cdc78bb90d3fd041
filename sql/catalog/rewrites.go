package catalog

import (
	"slices"

	"conclave/sql/schema"
	"conclave/sql/types"
)

// RewriteKind says what becomes of the rows of a Rewrite.
type RewriteKind uint8

// The kinds of a Rewrite.
const (
	// InPlace stores the rows anew in their table.
	InPlace RewriteKind = iota
	// Move stores them under the new name of their table.
	Move
	// Removal deletes rows that the transaction has moved or copied.
	Removal
	// Discard deletes rows of which it has no copy.
	Discard
)

// Rewrite is what a statement that replaces or removes the rows of a table expects of them.
type Rewrite struct {
	Kind RewriteKind
	// Table is the schema with which the statement has read the rows.
	Table *schema.Table
	// Rows has the rows whose changes the statement would lose. It is empty if locks or the store
	// exclude those.
	Rows []types.Row
	// Functions has what the statement makes of a row, if it or an earlier rewrite has Rows. RewritesOf adds those of
	// the later statements.
	Functions []RowFunction
	// OthersFunctions is set by RewritesOf to the functions that concurrent writers of the table have shared.
	OthersFunctions []RowFunction
	// MayMissMovedRow is set by RewritesOf if another transaction may have given a row a new key.
	MayMissMovedRow bool
	// OwnKeys has the sorted keys that the transaction had written before. Rows has its values for those.
	OwnKeys []string
	// NewKeys has the sorted keys that the statement gives to rows without checking that they are still unused.
	NewKeys []string
	// NeedsAllRows is set by RewritesOf if the table must have no row that the statement has missed.
	// Otherwise a row that another has inserted meanwhile counts as inserted afterwards, if it fits the new schema.
	NeedsAllRows bool
	// ReplacesSequence is set if the sequence of a column starts again.
	ReplacesSequence bool
	// FillsColumn is set if the statement gives each row the default of a new column.
	FillsColumn bool
	// HasFoundKeys is set if a later statement may find and store a row that this one has missed. FoundKeys then
	// has the sorted keys that it has not missed.
	HasFoundKeys bool
	FoundKeys    []string

	// laterFunctions is the position in Txn.rowFunctions of the first later statement. It is noLaterFunctions if those
	// do not count.
	laterFunctions int
}

// RemovesRows reports whether the statement is a TRUNCATE or a DROP TABLE, or the half of RENAME TO that drops.
func (r *Rewrite) RemovesRows() bool { return r.Kind == Removal || r.Kind == Discard }

// Rewrote records a Rewrite by a statement of t that has started at the clock since. If t has given the table a
// new name, others cannot have changed the rows under that.
func Rewrote(c *Catalog, t *Txn, r Rewrite, since uint64) {
	name := r.Table.Name
	hasNewName := t.last(tableNamed, name) >= 0 && (c.hasNewOwner(t, name) || c.lookCommitted(name) == nil)
	if hasNewName {
		return
	}
	t.addRewriteFunctions(&r)
	t.accesses = append(t.accesses, access{kind: rowsRewritten, name: name, rewrite: &r, since: since})
}

// RewritesOf returns what Rewrote has recorded for a table, for a commit of t after some earlier ones. It leaves
// out the rows that t has gone on to discard.
func RewritesOf(c *Catalog, t *Txn, table string, earlier []*Txn) (list []Rewrite) {
	others := slices.DeleteFunc(slices.Concat(earlier, c.pending), func(other *Txn) bool { return other == t })
	othersHave := func(effects Effects, since uint64) bool {
		a := &access{name: table, conflicting: effects, since: since}
		return c.isInvalidatedByCommitted(a) || slices.ContainsFunc(others, a.isInvalidatedByTxn)
	}
	areDiscarded := false
	for _, a := range slices.Backward(t.accesses) {
		if a.kind != rowsRewritten || a.name != table {
			continue
		}
		r := *a.rewrite
		switch {
		case r.Kind == Discard:
			areDiscarded = true
		case r.Kind == Move && c.hasNewOwner(t, table): // the discarded rows were those of another table
			areDiscarded = false
		case areDiscarded:
			continue
		}
		if len(r.Rows) > 0 {
			r.Functions = slices.Concat(r.Functions, t.functionsAfter(&r))
			r.OthersFunctions = c.functionsOfOthers(table, a.since, earlier)
		}
		// An old row that has got a new key looks like a new row.
		r.MayMissMovedRow = othersHave(MayChangeKeys|MovesRows, a.since)
		mayMissOldRow := r.RemovesRows() && r.MayMissMovedRow
		mayRepeatValue := r.ReplacesSequence && othersHave(drawsValues, a.since)
		r.NeedsAllRows = mayMissOldRow || mayRepeatValue || c.hasNewOwner(t, table)
		list = append(list, r)
	}
	return list
}
