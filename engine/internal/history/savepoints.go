package history

import (
	"slices"

	"conclave/engine/internal/check"
	"conclave/engine/internal/txn"
	"conclave/engine/view"
)

// A history has no savepoints. ROLLBACK TO removes the undone writes from the transaction's log,
// and any reads of those writes. Reads of other transactions' data remain.

// applySavepointOp applies a savepoint operation and returns the resulting list of operations.
func (l *TxnLog) applySavepointOp(op *txn.Op) []check.Op {
	if l.savepoints == nil {
		l.savepoints = new(txn.Savepoints)
	}
	ops := l.txn().Ops
	at, found := l.savepoints.Apply(op, len(ops))
	if !found || op.Kind != view.OpRollbackTo {
		return ops
	}
	reads := externalReads(expandBatches(ops[at:]))
	// An exported history may still refer to ops, which must then not be overwritten.
	if ops = ops[:at]; l.chunk.shared {
		ops = slices.Clone(ops)
	}
	// Move the savepoint past the reads that remain, so that another ROLLBACK TO need not examine
	// them again.
	(*l.savepoints)[len(*l.savepoints)-1].At += len(reads)
	return append(ops, reads...)
}

// externalReads returns the reads in ops, except those of keys that ops had written before.
func externalReads(ops []check.Op) (reads []check.Op) {
	var keys []string
	written := map[string]bool{}
	undone := check.NewWriteSet(ops)
	for i, op := range ops {
		if len(keys) > 0 {
			op.Filter = check.AfterUndoneWrites(op.Filter, undone.Before(i))
		}
		switch {
		case op.Kind == check.Scan:
			slices.Sort(keys)
			reads = appendScanExcluding(reads, op, keys)
		case written[op.Key]: // a read of an undone write, or another write
		case op.Kind == check.Read:
			reads = append(reads, op)
		default:
			written[op.Key], keys = true, append(keys, op.Key)
		}
	}
	return reads
}

// appendScanExcluding appends a scan, split into pieces that exclude the given sorted keys.
func appendScanExcluding(ops []check.Op, scan check.Op, keys []string) []check.Op {
	piece := func(lo, hi string) {
		span, n := &check.Range{Lo: lo, Hi: hi}, 0
		// Skip the pair of the excluded key that precedes this piece.
		if len(scan.Found) > 0 && scan.Found[0].Key < lo {
			scan.Found = scan.Found[1:]
		}
		for n < len(scan.Found) && span.Contains(scan.Found[n].Key) {
			n++
		}
		if hi == "" || lo < hi {
			part := scan
			part.Range = span
			part.Found = scan.Found[:n]
			ops = append(ops, part)
		}
		scan.Found = scan.Found[n:]
	}
	lo := scan.Range.Lo
	for _, key := range keys {
		if scan.Range.Contains(key) {
			piece(lo, key)
			lo = key + "\x00"
		}
	}
	piece(lo, scan.Range.Hi)
	return ops
}
