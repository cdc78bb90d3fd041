package catalog

import (
	"slices"

	"conclave/sql/internal/lazymap"
)

// A row that is deleted and inserted again has its old key, but is another row: a statement that has
// waited for the old one must skip it. The catalog remembers the latest such rows.

const (
	maxRemoved      = 10_000 // keys of one transaction
	maxReplacements = 64     // transactions
)

// replacement lists the rows that a transaction has deleted and inserted again.
type replacement struct {
	txn    uint64
	keys   []string // sorted
	number uint64   // in the order of the commits; 0 while the outcome is unknown
}

// Removed records that t has deleted the key of a row, or a uniqueness key.
func (t *Txn) Removed(key string) {
	if len(t.removed) < maxRemoved {
		lazymap.Set(&t.removed, key, true)
	}
}

// HasRemoved reports whether Removed has recorded a key. ROLLBACK TO may have restored it since.
func (t *Txn) HasRemoved(key string) bool { return t.removed[key] }

// Replaced records that t has inserted rows whose keys it had removed.
func (t *Txn) Replaced(keys []string) {
	t.accesses = append(t.accesses, access{kind: rowsReplaced, keys: &keys})
}

// addReplacement is called when t starts to commit.
func (c *Catalog) addReplacement(t *Txn) {
	var keys []string
	for _, a := range t.accesses {
		if a.kind == rowsReplaced {
			keys = append(keys, *a.keys...)
		}
	}
	if keys != nil {
		slices.Sort(keys)
		c.replaced = append(c.replaced[max(0, len(c.replaced)+1-maxReplacements):], replacement{txn: t.ID, keys: keys})
	}
}

// Replacements returns the number of committed transactions that have called Replaced. It asks the
// store, because a commit is visible before End is called.
func (c *Catalog) Replacements() uint64 {
	for i := len(c.replaced) - 1; i >= 0; i-- {
		if c.replaced[i].number != 0 {
			continue
		}
		switch c.Store.Outcome(c.replaced[i].txn) {
		case Committed:
			c.replacements++
			c.replaced[i].number = c.replacements
		case Aborted, Forgotten:
			c.replaced = slices.Delete(c.replaced, i, i+1)
		}
	}
	return c.replacements
}

// WasReplaced reports whether a row has been replaced since Replacements returned since.
func (c *Catalog) WasReplaced(key string, since uint64) bool {
	return slices.ContainsFunc(c.replaced, func(r replacement) bool {
		_, has := slices.BinarySearch(r.keys, key)
		return has && r.number > since
	})
}
