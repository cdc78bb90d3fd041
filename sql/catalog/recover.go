package catalog

import (
	"slices"
	"strconv"
	"strings"

	"conclave/sql/schema"
)

// A new Catalog knows only the tables that are created through it. For a store that already has
// data, the caller passes every committed key to RecoverValue, and then every write of a prepared
// transaction to RecoverPreparedWrite, and then calls FinishRecovery.
//
// The effects of a prepared transaction (conflicts.go) are not stored, so they are inferred from the keys
// that it writes. Where those are ambiguous, it is assumed to have each effect that only DDL conflicts with.
// So a TRUNCATE counts as a DELETE that removes parents, and a change to the same type as an UPDATE.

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

// RecoverPreparedWrite records a write of a prepared transaction, if that is to a schema key, a counter or the
// rows of a table. The transaction is then pending, as it was after its PREPARE. value is "" for a deletion.
func (c *Catalog) RecoverPreparedWrite(txn uint64, key, value string) {
	c.noteRawWrite(key)
	if name, _, _ := strings.Cut(key, "/"); strings.HasSuffix(name, "#") {
		count, _ := strconv.ParseInt(value, 10, 64) // a deleted counter is 0
		c.ResetCounterTo(c.recovered(txn), key, count)
		return
	}
	a := access{kind: schemaWrite, name: key, table: schema.Described(key, value)}
	a.change.Effects = writesSchema | possibleSchemaEffects
	if a.table == nil { // see recoverDrop
		a.change.Effects &^= MovesRows
	}
	if a.table == nil && c.tables[key] == nil {
		// The rows of a table that the transaction creates conflict with nothing, so it does not
		// matter whether that table is known yet.
		name, _, _ := strings.Cut(key, "/")
		if c.tables[name] == nil {
			return
		}
		change := Change{Effects: writesRows | InsertsRows | UpdatesRows | MayChangeKeys | drawsValues}
		a = access{kind: rowWrite, name: name, table: c.tables[name].table, change: change}
	}
	t := c.recovered(txn)
	c.add(t, a)
	if a.table == nil {
		return
	}
	for _, fk := range a.table.ForeignKeys {
		change := Change{Effects: ReferencesKey | ReferencesRows, Columns: fk.ParentColumns}
		Changed(c, t, fk.Parent, change, 0, false)
	}
}

// recovered returns the pending transaction with an ID, and adds it if necessary.
func (c *Catalog) recovered(id uint64) *Txn {
	if i := slices.IndexFunc(c.pending, func(t *Txn) bool { return t.ID == id }); i >= 0 {
		return c.pending[i]
	}
	t := &Txn{ID: id, outcomeUnknown: true}
	c.pending = append(c.pending, t)
	return t
}

// FinishRecovery infers the effects that follow from several writes of a prepared transaction. deleted has the
// sorted keys that each transaction deletes.
func FinishRecovery(c *Catalog, deleted map[uint64][]string) {
	for _, t := range c.pending {
		c.recoverRemovedParents(t, deleted[t.ID])
		for _, a := range t.accesses {
			if a.kind != schemaWrite {
				continue
			}
			old := c.tables[a.name].table
			switch {
			case a.table == nil:
				c.recoverDrop(t, old)
			case old == nil:
				// The schema or database of a new object must not be dropped.
				if container := c.tables[a.table.Prefix]; container != nil && container.table != nil {
					c.WroteRows(t, container.table, 0)
				}
			default:
				c.recoverSequences(t, old, a.table)
			}
		}
	}
}

// recoverDrop handles a deleted descriptor. If t creates an object, that may be the old one under a new name.
func (c *Catalog) recoverDrop(t *Txn, old *schema.Table) {
	for _, a := range t.accesses {
		if old == nil || a.name == old.Name {
			continue
		}
		isCreated := a.kind == schemaWrite && a.table != nil && c.tables[a.name].table == nil
		if isCreated || a.kind == rowWrite {
			Changed(c, t, old.Name, Change{Effects: MovesRows}, 0, false)
		}
		if isCreated && slices.Equal(a.table.ColumnNames(), old.ColumnNames()) {
			c.recoverSequences(t, old, a.table)
		}
	}
}

// recoverSequences records the continuations of the sequences of old, unless t has written their counters, so that
// draws wait.
func (c *Catalog) recoverSequences(t *Txn, old, changed *schema.Table) {
	for i := range old.Columns {
		was := &old.Columns[i]
		if was.Sequence == nil || was.Hidden || was.Sequence.Cycles {
			continue
		}
		at := changed.Column(was.Name)
		if at < 0 && len(changed.Columns) == len(old.Columns) { // as after RENAME COLUMN
			at = i
		}
		if at >= 0 && changed.Columns[at].Sequence != nil && !t.OwnsCounter(old.SequenceKey(was)) {
			c.recoverContinuation(t, old, changed, was, &changed.Columns[at])
		}
	}
}

// recoverContinuation is recoverSequences for the column was of old, which has become col of changed. t is assumed
// to have drawn each value up to its count, unless RESTART would have left the same keys.
func (c *Catalog) recoverContinuation(t *Txn, old, changed *schema.Table, was, col *schema.Column) {
	key, newKey := old.SequenceKey(was), changed.SequenceKey(col)
	count, _, _ := c.latestCount(key) // only a shared store fails
	draws := &concurrentDraws{key: key, old: was, seen: count}
	if own := t.counterOf(newKey); own != nil {
		last, _ := was.NthValue(count)
		count = own.Count
		next, _ := col.NthValue(count + 1)
		if isSetBack := count < draws.seen && !isBeyond(next, last, col.Sequence.Step); isSetBack {
			return
		}
	}
	mayBeRestarted := old.IsTable() && old.CounterOf(was) == changed.CounterOf(col) && schema.HaveSameValues(was, col)
	if !mayBeRestarted {
		draws.own = appendValues(nil, col, 0, count)
	}
	t.setContinuation(newKey, draws, col)
}

// recoverRemovedParents finds the referenced tables that t has truncated or rewritten. Unlike DELETE, that removes
// a parent row without its guard, so the store would not stop a new child.
func (c *Catalog) recoverRemovedParents(t *Txn, deleted []string) {
	for _, key := range deleted {
		name, _, isRow := strings.Cut(key, "/")
		cached := c.tables[name]
		if !isRow || cached == nil || !cached.table.IsTable() || cached.table.Children == nil {
			continue
		}
		table := cached.table
		guard, hasGuard := schema.GuardOfStoredKey(table, key)
		if _, deletesGuard := slices.BinarySearch(deleted, guard); hasGuard && !deletesGuard {
			firstKeyColumn := table.Columns[table.Key.Columns[0]].Name
			Changed(c, t, name, Change{Effects: RemovesParents, Columns: []string{firstKeyColumn}}, 0, false)
		}
	}
}
