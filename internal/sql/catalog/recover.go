package catalog

import (
	"slices"
	"strings"

	"conclave/internal/sql/schema"
)

// A new Catalog knows only the tables that are created through it. For a store that already has
// data, the caller passes every committed key to RecoverValue, and then every write of a prepared
// transaction to RecoverPreparedWrite, and then calls RecoverDeletions.
//
// The effects of a prepared transaction (conflicts.go) are not stored, so they are inferred from the keys
// that it writes. Where those are ambiguous, it is assumed to have each effect that only DDL conflicts with.

// possibleSchemaEffects is what a transaction that writes a descriptor may also have done to the table.
const possibleSchemaEffects = DropsKey | ConvertsRows | WritesNulls | ChecksRows | ChecksNulls | MovesRows |
	AddsEntries | RemovesEntries | ChangesText

// RecoverValue caches the table that a committed key describes, if it describes one.
func (c *Catalog) RecoverValue(key, value string) {
	c.validateRecovered(key, value)
	if t := schema.Described(key, value); t != nil {
		*c.entry(key) = cacheEntry{table: t}
		c.note(t)
	}
}

// RecoverPreparedWrite records a write of a prepared transaction, if that is to a schema key or to the
// rows of a table. The transaction is then pending, as it was after its PREPARE. value is "" for a deletion.
func (c *Catalog) RecoverPreparedWrite(txn uint64, key, value string) {
	c.noteRawWrite(key)
	a := access{kind: schemaWrite, name: key, table: schema.Described(key, value)}
	a.change.Effects = writesSchema | possibleSchemaEffects
	if a.table == nil && c.tables[key] == nil {
		// The rows of a table that the transaction creates conflict with nothing, so it does not
		// matter whether that table is known yet.
		name, _, _ := strings.Cut(key, "/")
		if c.tables[name] == nil {
			return
		}
		change := Change{Effects: writesRows | InsertsRows | UpdatesRows | drawsValues}
		a = access{kind: rowWrite, name: name, table: c.tables[name].table, change: change}
	}
	i := slices.IndexFunc(c.pending, func(t *Txn) bool { return t.ID == txn })
	if i < 0 {
		i, c.pending = len(c.pending), append(c.pending, &Txn{ID: txn, outcomeUnknown: true})
	}
	c.add(c.pending[i], a)
	if a.table == nil {
		return
	}
	for _, fk := range a.table.ForeignKeys {
		change := Change{Effects: ReferencesKey | ReferencesRows, Columns: fk.ParentColumns}
		Changed(c, c.pending[i], fk.Parent, change, 0, false)
	}
}

// RecoverDeletions finds the prepared transactions that have truncated or rewritten a referenced table.
// Unlike DELETE, those remove a parent row without its guard, so the store would not stop a new child.
// deleted has the sorted keys that each transaction deletes.
func RecoverDeletions(c *Catalog, deleted map[uint64][]string) {
	for _, t := range c.pending {
		for _, key := range deleted[t.ID] {
			name, _, isRow := strings.Cut(key, "/")
			cached := c.tables[name]
			if !isRow || cached == nil || !cached.table.IsTable() || cached.table.Children == nil {
				continue
			}
			table := cached.table
			guard, hasGuard := schema.GuardOfStoredKey(table, key)
			if _, deletesGuard := slices.BinarySearch(deleted[t.ID], guard); hasGuard && !deletesGuard {
				firstKeyColumn := table.Columns[table.Key.Columns[0]].Name
				Changed(c, t, name, Change{Effects: RemovesParents, Columns: []string{firstKeyColumn}}, 0, false)
			}
		}
	}
}
