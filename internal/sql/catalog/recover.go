package catalog

import (
	"slices"
	"strings"

	"conclave/internal/sql/schema"
)

// A new Catalog knows only the tables that are created through it. For a store that already has
// data, the caller passes every committed key to RecoverValue, and then every write of a prepared
// transaction to RecoverPreparedWrite.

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
	a := access{kind: schemaWrite, name: key, table: schema.Described(key, value), change: Change{Effects: writesSchema}}
	if a.table == nil && c.tables[key] == nil {
		// The rows of a table that the transaction creates conflict with nothing, so it does not
		// matter whether that table is known yet.
		name, _, _ := strings.Cut(key, "/")
		if c.tables[name] == nil {
			return
		}
		change := Change{Effects: writesRows | InsertsRows | UpdatesRows}
		a = access{kind: rowWrite, name: name, table: c.tables[name].table, change: change}
	}
	i := slices.IndexFunc(c.pending, func(t *Txn) bool { return t.ID == txn })
	if i < 0 {
		i, c.pending = len(c.pending), append(c.pending, &Txn{ID: txn, outcomeUnknown: true})
	}
	c.add(c.pending[i], a)
}
