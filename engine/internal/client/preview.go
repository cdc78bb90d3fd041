package client

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// This file predicts the result of commits from the state of the whole cluster. The protocol does
// not depend on it.

// writesOf returns the writes of an open or a prepared transaction. Those of a prepared one are its
// intents on the ranges that are available.
func (c *Clients) writesOf(id base.TxnID) (writes []base.Write, isKnown bool) {
	if _, isPrepared := c.PreparedByID(uint64(id)); !isPrepared {
		t := c.findOpen(id)
		if t == nil || t.coord == nil || t.lost {
			return nil, false
		}
		return t.coord.AllWrites(), true
	}
	for _, d := range c.sched.World.Shared.Directory.All() {
		if p := c.sched.World.CommittedState(d.ID); p != nil {
			p.EachPreparedWrite(func(owner base.TxnID, w base.Write) {
				if owner == id {
					writes = append(writes, w)
				}
			})
		}
	}
	return writes, true
}

// WrittenKeys returns the sorted keys in a span that an open or a prepared transaction writes or
// deletes.
func (c *Clients) WrittenKeys(id base.TxnID, span base.Span) (keys []string) {
	if t := c.findOpen(id); t != nil && t.coord != nil && t.coord.Phase == txn.Active {
		// Unlike writesOf, this does not visit the writes outside the span.
		return t.coord.BufferedKeys(span)
	}
	writes, _ := c.writesOf(id)
	for _, w := range writes {
		if span.Contains(w.Key) {
			keys = append(keys, w.Key)
		}
	}
	slices.Sort(keys)
	return keys
}

// SnapshotTS returns the timestamp of the latest snapshot of an open transaction, or 0.
func (c *Clients) SnapshotTS(id base.TxnID) base.TS {
	if t := c.findOpen(id); t != nil && t.coord != nil {
		return t.coord.Snapshot()
	}
	return 0
}

// Preview returns the contents of a span after txns have committed in that order.
func (c *Clients) Preview(span base.Span, txns []uint64) (values map[string]string, isKnown bool) {
	values = map[string]string{}
	apply := func(key string, v base.Value) {
		if v.Tombstone {
			delete(values, key)
		} else if span.Contains(key) {
			values[key] = v.Data
		}
	}
	isKnown = true
	for _, d := range c.sched.World.Shared.Directory.Overlapping(span) {
		p := c.sched.World.CommittedState(d.ID)
		if p == nil {
			return values, false
		}
		p.Versions(span, func(key string, v base.Version) { apply(key, v.Value) })
		// A participant may not have learnt yet that a transaction has committed.
		outcomes := map[base.TxnID]string{}
		p.EachPreparedWrite(func(owner base.TxnID, w base.Write) {
			if !span.Contains(w.Key) {
				return
			}
			if outcomes[owner] == "" {
				outcomes[owner] = c.Outcome(owner)
			}
			if outcomes[owner] == view.OutcomeCommitted {
				apply(w.Key, w.Value)
			}
			isKnown = isKnown && outcomes[owner] != view.OutcomeUnknown
		})
	}
	for _, id := range txns {
		writes, areKnown := c.writesOf(base.TxnID(id))
		isKnown = isKnown && areKnown
		for _, w := range writes {
			apply(w.Key, w.Value)
		}
	}
	return values, isKnown
}
