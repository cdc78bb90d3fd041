package catalog

import "slices"

// Under Percolator, a transaction whose coordinator has crashed stays in doubt until a request meets one of its locks.
// A statement can conflict with that transaction in the catalog although it meets none, as an INSERT does with a
// TRUNCATE. Every retry would fail alike, so the catalog asks the store before it refuses. It does not ask earlier,
// because a pending transaction decides which descriptors a statement reads, and so its virtual time.

// isAbandoned reports whether a pending transaction can no longer commit, although the store has not aborted it yet.
func (c *Catalog) isAbandoned(t *Txn) bool {
	return t.outcomeUnknown && c.Store.IsAbandoned(t.ID)
}

// endAbandoned ends the abandoned transactions as aborted, and reports whether there were any.
func (c *Catalog) endAbandoned() (hasEnded bool) {
	for _, t := range slices.Clone(c.pending) {
		if c.isAbandoned(t) {
			c.End(t, Aborted)
			hasEnded = true
		}
	}
	return hasEnded
}
