package engine

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/client"
)

// Preview returns the values of the keys in [from, to) if some transactions committed now, in
// the given order. It runs no events. If a crash hides some of the keys, it returns the others and
// ErrUnavailable.
func (t Tooling) Preview(from, to string, txns []uint64) (map[string]string, error) {
	defer lock(t.cluster).Unlock()
	return clientsOf(t.cluster).Preview(base.Span{Lo: from, Hi: to}, txns)
}

// WrittenKeys returns the sorted keys in [from, to) that an open or a prepared transaction writes
// or deletes.
func (t Tooling) WrittenKeys(from, to string, txn uint64) []string {
	defer lock(t.cluster).Unlock()
	return clientsOf(t.cluster).WrittenKeys(base.TxnID(txn), base.Span{Lo: from, Hi: to})
}

// SnapshotTS returns the timestamp of the latest snapshot of an open transaction, or 0.
func (t Tooling) SnapshotTS(txn uint64) uint64 {
	defer lock(t.cluster).Unlock()
	return uint64(clientsOf(t.cluster).SnapshotTS(base.TxnID(txn)))
}

// StartTS returns the timestamp at which an open transaction has begun, or 0.
func (t Tooling) StartTS(txn uint64) uint64 {
	defer lock(t.cluster).Unlock()
	return uint64(clientsOf(t.cluster).StartTS(base.TxnID(txn)))
}

// Committing returns the transactions that write keys in [from, to), and whose COMMIT or PREPARE
// has begun and has not been aborted.
func (t Tooling) Committing(from, to string) []uint64 {
	defer lock(t.cluster).Unlock()
	return clientsOf(t.cluster).Committing(base.Span{Lo: from, Hi: to})
}

// CommitApprover decides whether an attempt of an autocommit statement may commit.
type CommitApprover interface {
	// ApproveCommit is called as Continuation.Follow is, after the operation has succeeded. An error
	// rolls the attempt back, and the statement is retried if that error is a conflict. locks says
	// that the transaction locks what it writes.
	ApproveCommit(txn uint64, op *Op, level Isolation, locks bool) error
}

// SubmitApproved is Cluster.SubmitAuto for a statement whose commits need the consent of a.
func (t Tooling) SubmitApproved(o TxnOptions, op Op, a CommitApprover) *Ticket {
	defer lock(t.cluster).Unlock()
	tk := clientsOf(t.cluster).SubmitAuto(client.Options(o), &op)
	tk.SetApprover(a)
	return (*Ticket)(tk.Handle())
}
