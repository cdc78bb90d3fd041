package engine

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/inspect"
	"conclave/engine/view"
)

type (
	// Change is one committed write. [view.Change] has the fields.
	Change = view.Change
	// Changes is a page of the change feed. [view.Changes] has the fields.
	Changes = view.Changes
)

// Changes returns the committed writes under prefix with timestamps above after, in order. The list
// stops before the first transaction that is in doubt at such a key; for a Percolator lock, the
// primary decides. Changes runs no events, and returns ErrUnavailable while a node with such keys
// is down, or their range is being split.
func (c *Cluster) Changes(prefix string, after uint64) (Changes, error) {
	defer lock(c).Unlock()
	return inspect.Changes(schedOf(c), prefix, base.TS(after), 0)
}

// FirstChanges is like Changes, but returns only the first n changes above the GC threshold, or all
// changes if n is 0. Repeated calls take time proportional to n, however long the feed is. UpTo and
// Undecided describe the whole feed, and the list may end within a commit.
func (c *Cluster) FirstChanges(prefix string, after uint64, n int) (Changes, error) {
	defer lock(c).Unlock()
	return inspect.Changes(schedOf(c), prefix, base.TS(after), n)
}

// NewestVersion returns the last of VersionViews(key), if any, without visiting the others.
func (c *Cluster) NewestVersion(key string) (VersionView, bool) {
	defer lock(c).Unlock()
	return inspect.NewestVersion(schedOf(c), key)
}

// LastTS returns the most recently allocated timestamp.
func (c *Cluster) LastTS() uint64 {
	defer lock(c).Unlock()
	return uint64(worldOf(c).Shared.Oracle.Last())
}

// KeepSnapshot pins ts as if a transaction were reading at it, so that garbage collection keeps all
// later changes (rule G1 in protocol.md). It also unpins before, the ts of an earlier call.
// Either may be 0 for none.
func (c *Cluster) KeepSnapshot(ts, before uint64) {
	defer lock(c).Unlock()
	worldOf(c).KeepSnapshot(base.TS(ts), base.TS(before))
}

// LowWatermark returns the timestamp below which old versions may be garbage collected. isHeld
// means that a snapshot is open at it. holder is that snapshot's transaction, or 0 for one of
// KeepSnapshot.
func (t Tooling) LowWatermark() (low, holder uint64, isHeld bool) {
	defer lock(t.cluster).Unlock()
	ts, txn, isHeld := worldOf(t.cluster).LowWatermark()
	return uint64(ts), uint64(txn), isHeld
}
