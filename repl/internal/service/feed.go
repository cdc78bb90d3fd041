package service

import (
	"errors"

	"conclave/engine"
	"conclave/engine/protocol/repair"
	"conclave/repl/lang"
	"conclave/repl/once"
)

// Source supplies changes. engine.Cluster implements it.
type Source interface {
	Changes(prefix string, after uint64) (engine.Changes, error)
	KeepSnapshot(ts, before uint64)
}

// Feed returns the changes under a prefix, in commit order. It pins a snapshot, so that garbage
// collection keeps the changes not yet taken.
type Feed struct {
	// A feed is blocked while it cannot know all changes up to some timestamp. Undecided is then
	// the transaction that may still commit there, or Err says which node is unavailable.
	Undecided  uint64
	Err        error
	blockedKey string // a key whose read meets Undecided or Err, or "" if not blocked
	// probed is the obstacle for which Probe has last returned a key. It is nil if Probe has since
	// found the feed unblocked.
	probed *obstacle

	source   Source
	prefix   string
	readTS   uint64          // changes up to here have been read
	queue    []engine.Change // read but not yet taken
	pinnedTS uint64          // the pinned snapshot
}

// obstacle identifies what blocks a feed. The repair that Err advises is no part of it, so a partial
// repair does not make a new obstacle.
type obstacle struct {
	undecided uint64
	outage    repair.Outage
	// node is the Node of an error that has no outage, because its Source is not a cluster.
	node string
}

func (f *Feed) obstacle() obstacle {
	o := obstacle{undecided: f.Undecided}
	var engineErr *engine.Error
	if !errors.As(f.Err, &engineErr) {
		return o
	}
	o.outage = engineErr.Outage
	if o.outage == (repair.Outage{}) {
		o.node = engineErr.Node
	}
	return o
}

// NewFeed returns a feed of the changes after a timestamp.
func NewFeed(source Source, prefix string, after uint64) *Feed {
	f := &Feed{source: source, prefix: prefix, readTS: after}
	f.pin(after)
	return f
}

// Next returns the first change not yet taken, or nil if none is available.
func (f *Feed) Next() *engine.Change {
	if len(f.queue) == 0 {
		got, err := f.source.Changes(f.prefix, f.readTS)
		f.queue, f.readTS, f.Undecided, f.Err = got.List, max(f.readTS, got.UpTo), got.Undecided, err
		f.blockedKey = got.Key
	}
	if len(f.queue) == 0 {
		f.pin(f.readTS)
		return nil
	}
	// Keep the snapshot just before the first change not yet taken, so that Forget can read it
	// again.
	f.pin(f.queue[0].TS - 1)
	return &f.queue[0]
}

// Take consumes the change that Next returned.
func (f *Feed) Take() { f.queue = f.queue[1:] }

// Forget drops the read-ahead buffer, as a crash would. The changes of one commit may be delivered
// again.
func (f *Feed) Forget() {
	if len(f.queue) > 0 {
		f.readTS, f.queue = f.queue[0].TS-1, nil
	}
}

// Close releases the pinned snapshot. KeepSnapshot pins its first timestamp in place of its second,
// and 0 means none.
func (f *Feed) Close() { f.source.KeepSnapshot(0, f.pinnedTS) }

// PinnedTS returns the snapshot that the feed keeps from garbage collection.
func (f *Feed) PinnedTS() uint64 { return f.pinnedTS }

func (f *Feed) pin(ts uint64) {
	if ts = max(ts, 1); ts != f.pinnedTS { // 0 would unpin; nothing commits at 1
		f.source.KeepSnapshot(ts, f.pinnedTS)
		f.pinnedTS = ts
	}
}

// Probe is a once.Program that only reads a key. Listing changes has no side effects, but a read
// makes a node inquire about an in-doubt transaction, and waits for a leader election.
type Probe string

// Probe returns a read of the key at which the feed is blocked. It returns "" if the feed is not
// blocked, or if it has already returned a probe for the same transaction, node or range.
func (f *Feed) Probe() Probe {
	if f.blockedKey == "" {
		f.probed = nil
		return ""
	}
	current := f.obstacle()
	if f.probed != nil && *f.probed == current {
		return ""
	}
	f.probed = &current
	return Probe(f.blockedKey)
}

// Key returns the key to read.
func (p Probe) Key() string { return string(p) }

// Read returns no writes.
func (Probe) Read(string) lang.Writes { return nil }

// Ended returns once.Over, which means that the transaction is not retried.
func (Probe) Ended(error) once.Next { return once.Over }

// State returns a constant, since a Probe has no state.
func (Probe) State() string { return "" }
