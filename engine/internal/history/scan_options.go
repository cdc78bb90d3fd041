package history

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// The checker knows neither reverse scans nor batched reads. It gets each as the plain reads that
// would have seen the same versions.

// forwardScanOf returns the forward scan, and its reply, that reads what a reverse scan has read.
func forwardScanOf(op *txn.Op, reply *txn.Reply) (*txn.Op, *txn.Reply) {
	span := base.Span{Lo: op.Key, Hi: op.To}
	if op.Limit > 0 && len(reply.Pairs) >= op.Limit {
		span = msg.Covered(span, reply.Pairs, true)
	}
	pairs := slices.Clone(reply.Pairs)
	slices.Reverse(pairs)
	return &txn.Op{Kind: view.OpScan, Key: span.Lo, To: span.Hi}, &txn.Reply{Pairs: pairs}
}

// batchedRead is the kind of the entry of a batched read, whose Found has an item for each key. It
// takes half the memory of a read of each, and shares its list as a scan does. It never leaves this
// package: see expandBatches.
const batchedRead check.Kind = opKind

// batchOf returns the entry of a batched read.
func (c *chunk) batchOf(keys []string, reply *txn.Reply, readTS uint64) check.Op {
	pairs, tombstones := reply.Pairs, reply.Tombstones
	if len(pairs) == len(keys) {
		return check.Op{Kind: batchedRead, At: readTS, Found: c.results.itemsOf(pairs)}
	}
	items := make([]check.Item, len(keys))
	for i, key := range keys {
		var p msg.Pair
		hasValue := len(pairs) > 0 && pairs[0].Key == key
		if hasValue {
			p, pairs = pairs[0], pairs[1:]
		} else if len(tombstones) > 0 && tombstones[0].Key == key {
			p, tombstones = tombstones[0], tombstones[1:]
		}
		version := check.Version{Txn: uint64(p.Txn), TS: uint64(p.TS)}
		items[i] = check.Item{Key: key, Value: p.Value, None: !hasValue, Version: version}
	}
	return check.Op{Kind: batchedRead, At: readTS, Found: items}
}

func isBatch(op check.Op) bool { return op.Kind == batchedRead }

// expandBatches returns ops with a read of each key in place of a batched read. As a scan, a batch
// would depend on the keys in between, and its anti-dependencies would be those of a predicate: G2
// in place of G2-item. ops is not modified.
func expandBatches(ops []check.Op) []check.Op {
	if !slices.ContainsFunc(ops, isBatch) {
		return ops
	}
	var expanded []check.Op
	for _, op := range ops {
		if !isBatch(op) {
			expanded = append(expanded, op)
			continue
		}
		expanded = slices.Grow(expanded, len(op.Found))
		for _, item := range op.Found {
			expanded = append(expanded, check.Op{
				Kind: check.Read, Key: item.Key, Value: item.Value, None: item.None,
				From: item.Version, At: op.At, Filter: op.Filter,
			})
		}
	}
	return expanded
}

// withSingleReads returns t, or a copy of it in which the batched reads are expanded.
func withSingleReads(t *check.Txn) *check.Txn {
	if !slices.ContainsFunc(t.Ops, isBatch) {
		return t
	}
	expanded := *t
	expanded.Ops = expandBatches(t.Ops)
	return &expanded
}
