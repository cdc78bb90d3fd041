package engine

import "conclave/engine/internal/base"

// Preview returns the values of the keys in [from, to) if some transactions committed now, in
// the given order. It runs no events. The second result is false if a crash hides some of the keys
// or of the writes.
func (t Tooling) Preview(from, to string, txns []uint64) (map[string]string, bool) {
	defer lock(t.cluster).Unlock()
	return clientsOf(t.cluster).Preview(base.Span{Lo: from, Hi: to}, txns)
}

// WrittenKeys returns the sorted keys in [from, to) that an open or a prepared transaction writes
// or deletes.
func (t Tooling) WrittenKeys(txn uint64, from, to string) []string {
	defer lock(t.cluster).Unlock()
	return clientsOf(t.cluster).WrittenKeys(base.TxnID(txn), base.Span{Lo: from, Hi: to})
}

// SnapshotTS returns the timestamp of the latest snapshot of an open transaction, or 0.
func (t Tooling) SnapshotTS(txn uint64) uint64 {
	defer lock(t.cluster).Unlock()
	return uint64(clientsOf(t.cluster).SnapshotTS(base.TxnID(txn)))
}
