package history

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/check"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// The history knows neither reverse scans nor batched reads. It records each as the plain reads
// that would have seen the same versions.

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

// appendBatch appends a read of each key of a batched read. As a scan it would depend on the keys
// in between, and its anti-dependencies would be those of a predicate: G2 in place of G2-item.
func appendBatch(ops []check.Op, keys []string, reply *txn.Reply, readTS uint64) []check.Op {
	ops = slices.Grow(ops, len(keys))
	pairs, tombstones := reply.Pairs, reply.Tombstones
	for _, key := range keys {
		var v base.Version
		switch {
		case len(pairs) > 0 && pairs[0].Key == key:
			v, pairs = pairs[0].Version(), pairs[1:]
		case len(tombstones) > 0 && tombstones[0].Key == key:
			v, tombstones = tombstones[0].Version(), tombstones[1:]
			v.Value.Tombstone = true
		}
		ops = append(ops, readOf(key, v, readTS))
	}
	return ops
}
