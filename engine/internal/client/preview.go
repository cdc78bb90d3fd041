package client

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// This file predicts the result of commits from the state of the whole cluster. The protocol does
// not depend on it.

// writesOf returns the writes of a transaction to a span. Those of a transaction that is no longer
// open are its intents on the ranges that are available.
func (c *Clients) writesOf(id base.TxnID, span base.Span) (writes []base.Write) {
	if t := c.findOpen(id); t != nil && t.coord != nil && !t.lost {
		return t.coord.WritesIn(span)
	}
	c.eachIntent(span, func(owner base.TxnID, w base.Write) {
		if owner == id {
			writes = append(writes, w)
		}
	})
	return writes
}

// eachIntent calls fn for each prepared write to a span, on the ranges that are available.
func (c *Clients) eachIntent(span base.Span, fn func(owner base.TxnID, w base.Write)) {
	for _, d := range c.sched.World.Shared.Directory.Overlapping(span) {
		if p := c.sched.World.CommittedState(d.ID); p != nil {
			p.EachPreparedWrite(func(owner base.TxnID, w base.Write) {
				if span.Contains(w.Key) {
					fn(owner, w)
				}
			})
		}
	}
}

// Committing returns the sorted IDs of the transactions that write to a span, and whose COMMIT or
// PREPARE has begun and has not been aborted.
func (c *Clients) Committing(span base.Span) (ids []uint64) {
	for t := c.first; t != nil; t = t.next {
		if t.coord != nil && t.coord.Phase != txn.Active && t.coord.WritesIn(span) != nil {
			ids = append(ids, uint64(t.id))
		}
	}
	c.eachIntent(span, func(owner base.TxnID, _ base.Write) { ids = append(ids, uint64(owner)) })
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id uint64) bool {
		return c.Outcome(base.TxnID(id)) == view.OutcomeAborted
	})
}

// WrittenKeys returns the sorted keys in a span that an open or a prepared transaction writes or
// deletes.
func (c *Clients) WrittenKeys(id base.TxnID, span base.Span) (keys []string) {
	for _, w := range c.writesOf(id, span) {
		keys = append(keys, w.Key)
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

// StartTS returns the timestamp at which an open transaction has begun, or 0.
func (c *Clients) StartTS(id base.TxnID) base.TS {
	if t := c.findOpen(id); t != nil && t.coord != nil {
		return t.coord.Start
	}
	return 0
}

// Preview returns the contents of a span after txns have committed in that order. If a crash hides
// a part of them, it returns the rest, and the error that the last of txns would get from its node.
func (c *Clients) Preview(span base.Span, txns []uint64) (values map[string]string, err error) {
	values = map[string]string{}
	apply := func(key string, v base.Value) {
		if v.Tombstone {
			delete(values, key)
		} else {
			values[key] = v.Data
		}
	}
	for _, d := range c.sched.World.Shared.Directory.Overlapping(span) {
		if p := c.sched.World.CommittedState(d.ID); p != nil {
			p.NewestValues(span, apply)
		} else {
			err = c.nodeDownError(d.Node, d.ID, txns)
		}
	}
	// A participant may not have learnt yet that a transaction has committed.
	var owner base.TxnID
	var outcome string
	c.eachIntent(span, func(id base.TxnID, w base.Write) {
		if id != owner {
			owner, outcome = id, c.Outcome(id)
		}
		switch outcome {
		case view.OutcomeCommitted:
			apply(w.Key, w.Value)
		case view.OutcomeUnknown:
			err = view.Errorf(view.ErrUnavailable, "a crash hides the outcome of %v.", id)
		}
	})
	for _, id := range txns {
		for _, w := range c.writesOf(base.TxnID(id), span) {
			apply(w.Key, w.Value)
		}
	}
	return values, err
}

// nodeDownError returns the error of the last of txns for a write to a range whose node is down.
func (c *Clients) nodeDownError(node base.NodeID, id base.RangeID, txns []uint64) error {
	var t *Txn
	if len(txns) > 0 {
		t = c.findOpen(base.TxnID(txns[len(txns)-1]))
	}
	if t == nil || t.coord == nil {
		return view.Errorf(view.ErrUnavailable, "%s is down.", c.sched.World.Name(node))
	}
	var result view.Result
	refusal := txn.Reply{Failure: msg.Reason{Code: msg.Refused, Node: node, Range: id}}
	t.fillFailure(&result, &view.Op{Kind: view.OpPut}, &refusal)
	return result.Err
}
