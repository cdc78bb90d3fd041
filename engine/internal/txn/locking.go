package txn

import (
	"slices"

	"conclave/engine/internal/base"
	"conclave/engine/internal/mutant"
	"conclave/engine/view"
)

// Strict two-phase locking (rules L11 to L13 in protocol.md) is built from the locks of the
// other modes. Every read is FOR SHARE, and every write is pessimistic. As under READ COMMITTED, a
// statement takes its snapshot after its locks are granted, so it reads the latest committed value,
// and a grant needs no conflict check.

// readsLatest reports whether each statement takes a snapshot of its own.
func (t *Txn) readsLatest() bool { return t.Isolation == base.ReadCommitted || t.Locking }

// withSharedLock returns op, or for a read without a lock mode, a copy that takes a shared lock.
func (t *Txn) withSharedLock(op *Op) *Op {
	if op.Lock != 0 || !op.describe().OnlyReads() || mutant.Active(mutant.ReadTakesNoLock) {
		return op
	}
	shared := *op
	shared.Lock = view.Shared
	return &shared
}

// locksWrite reports whether op is a write that locks its key first. Two-phase locking ignores
// NoLock if the write also reads, because nothing else protects that read.
func (t *Txn) locksWrite(op *Op) bool {
	if !t.Pessimistic || !op.writes() {
		return false
	}
	return !op.NoLock || (t.Locking && op.readsValue())
}

// readsValue reports whether the operation reads its key.
func (o *Op) readsValue() bool { return o.describe().ReadsOneKey() }

// trackScan adds a scanned span to the read set. Under two-phase locking it is validated against
// the snapshot of the scan, which finds the keys that were inserted since (L12).
func (t *Txn) trackScan(span base.Span, readTS base.TS) {
	switch {
	case !t.Locking:
		t.reads = append(t.reads, base.Read{Span: span})
	case !mutant.Active(mutant.PhantomsNotValidated):
		t.reads = append(t.reads, base.Read{Span: span, ScanTS: readTS})
	}
}

// HasScanned reports whether key is in a span that t has scanned under two-phase locking.
func HasScanned(t *Txn, key string) bool {
	return slices.ContainsFunc(t.reads, func(r base.Read) bool { return r.AsSpan().Contains(key) })
}

// NeedsValidation reports whether a transaction that wrote nothing must check its locks and scans
// before it commits (L13). An autocommit statement need not, because it read at one snapshot.
func (t *Txn) NeedsValidation() bool {
	return t.Locking && !t.Autocommit && len(t.lockState.all())+len(t.reads) > 0 &&
		!mutant.Active(mutant.LocksNotValidated)
}
