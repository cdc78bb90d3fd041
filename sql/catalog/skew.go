package catalog

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
)

// The catalog clock orders commits as they happen, and a snapshot normally has all earlier ones. If timestamps come
// from skewed clocks, it can lack one that has a later timestamp. A schema change would then miss a row, or a writer a
// schema change, although the two do not overlap. So COMMIT validates the tables if their timestamps allow that.

// Timestamps gives the timestamps of a store that takes them from the clocks of its nodes.
type Timestamps interface {
	// StartTS returns the start timestamp of an open transaction. None of its snapshots is earlier.
	StartTS(txn uint64) uint64
	// LastTS returns the highest timestamp so far.
	LastTS() uint64
	// AreSkewed reports whether two clocks differ by more than the source of timestamps tolerates. Local clocks
	// tolerate no difference. Hybrid clocks and TrueTime tolerate max-offset.
	AreSkewed() bool
}

// SetTimestamps tells the catalog that timestamps come from clocks.
func SetTimestamps(c *Catalog, ts Timestamps) { c.timestamps = ts }

// UsesClocks reports whether SetTimestamps has been called.
func UsesClocks(c *Catalog) bool { return c.timestamps != nil }

// commitTimestamps has upper bounds for the timestamps of the commits that have concerned a table.
type commitTimestamps struct{ anyChange, schemaChange uint64 }

// changesSchema reports whether some effects are more than those of a writer of rows, or of LOCK TABLE.
func changesSchema(effects Effects) bool {
	return effects&^(effectsOfWriter|claimsTable|validatesParents) != 0
}

// noteTimestamps is called when t has committed.
func (c *Catalog) noteTimestamps(t *Txn) {
	last := c.timestamps.LastTS()
	for i := range t.accesses {
		a := &t.accesses[i]
		if a.change.Effects == 0 {
			continue
		}
		committed := &c.tables[a.name].committedBy
		committed.anyChange = last
		if changesSchema(a.change.Effects) {
			committed.schemaChange = last
		}
	}
}

// mayMissSchemaChange reports whether the snapshot of t may lack a committed schema change of a table.
func (c *Catalog) mayMissSchemaChange(t *Txn, table string) bool {
	return UsesClocks(c) && c.entry(table).committedBy.schemaChange > c.timestamps.StartTS(t.ID)
}

// checkSkew fails if t would leave its tables, or the other sides of their foreign keys, unsound because its snapshot
// lacks a commit on one of them. One of the two transactions must change a schema.
func (c *Catalog) checkSkew(t *Txn) error {
	if !UsesClocks(c) {
		return nil
	}
	isSchemaChange := slices.ContainsFunc(t.accesses, func(a access) bool { return changesSchema(a.change.Effects) })
	start := c.timestamps.StartTS(t.ID)
	mayMissCommit := func(table string) bool {
		committed := c.entry(table).committedBy
		return committed.schemaChange > start || (isSchemaChange && committed.anyChange > start)
	}
	tables, _ := c.relatedTables(t)
	if !slices.ContainsFunc(tables, mayMissCommit) || c.isLeftToStore(t) {
		return nil
	}
	isSound, err := c.validate(t, tables)
	switch {
	// Without skew, the later timestamp hides no earlier commit, so a node that is down does not matter.
	case isSound, err != nil && !c.timestamps.AreSkewed():
		return nil
	case err != nil:
		return err
	}
	return skewError()
}

func skewError() error {
	return view.Errorf(engine.ErrConflict,
		"the snapshot lacks rows or a schema with a later timestamp. CLOCKS shows whether a clock is ahead.")
}
