package engine

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/inspect"
	"conclave/engine/internal/vfs"
)

// This file has what a program needs when it starts on a data folder: to fill a new one
// atomically, and to rebuild its own state from a recovered one.

// NewProvisional is like New, but a cluster that it creates in o.Dir counts as absent until
// [Tooling.Establish]. If the program ends before it has stored its initial data, the next start
// begins anew.
func NewProvisional(o Options) (*Cluster, error) {
	if o.Dir == "" {
		return New(o)
	}
	return open(o, vfs.OS, true)
}

// Establish ends the effect of NewProvisional: from now on New recovers this cluster. It does
// nothing for any other cluster.
func (t Tooling) Establish() error {
	c := t.cluster
	defer lock(c).Unlock()
	if stateOf(c).dir == nil {
		return nil
	}
	return stateOf(c).dir.Establish()
}

// InitialNodes returns the number of nodes with which the cluster was created.
func (t Tooling) InitialNodes() int { return stateOf(t.cluster).shape.Nodes }

// InitialSplits returns the split keys with which the cluster in a data folder was created. It
// returns none if that had one range, or is in memory.
func (c *Cluster) InitialSplits() []string {
	if stateOf(c).dir == nil {
		return nil
	}
	return slices.Clone(stateOf(c).shape.Splits)
}

// EachValue calls fn, in key order, for each key of the reachable ranges that has a committed
// value. It runs no events. fn must not use the cluster.
func (c *Cluster) EachValue(fn func(key, value string)) {
	defer lock(c).Unlock()
	inspect.EachValue(schedOf(c), fn)
}

// EachPreparedWrite is like EachValue, for the writes of the undecided transactions, by range and
// transaction. value is "" for a deletion.
func (c *Cluster) EachPreparedWrite(fn func(txn uint64, key, value string)) {
	defer lock(c).Unlock()
	inspect.EachPreparedWrite(schedOf(c), func(id base.TxnID, w base.Write) {
		fn(uint64(id), w.Key, w.Value.Data)
	})
}

// PreparedDeletions returns the keys that each undecided transaction deletes, in key order.
func (t Tooling) PreparedDeletions() map[uint64][]string {
	defer lock(t.cluster).Unlock()
	keys := map[uint64][]string{}
	inspect.EachPreparedWrite(schedOf(t.cluster), func(id base.TxnID, w base.Write) {
		if w.Value.Tombstone {
			keys[uint64(id)] = append(keys[uint64(id)], w.Key)
		}
	})
	return keys
}

// StoredClock returns the virtual time that a recovered cluster had reached, and the argument of
// the last [Tooling.RestartClock]. After a crash, the time may be too early.
func (t Tooling) StoredClock() (elapsed int64, deadlines map[uint64]int64) {
	defer lock(t.cluster).Unlock()
	clock := worldOf(t.cluster).StoredClock()
	return int64(clock.Elapsed), clock.Deadlines
}

// RestartClock stores deadlines in the virtual time of this run, by the commit timestamps of the
// values that they belong to. The next [Tooling.StoredClock] counts from the start of this run.
func (t Tooling) RestartClock(deadlines map[uint64]int64) {
	defer lock(t.cluster).Unlock()
	worldOf(t.cluster).RestartClock(deadlines)
}
