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

// WouldRefuse reports whether the participants would certainly refuse one of some transactions
// for a conflict, if they committed in the given order. It runs no events.
func (t Tooling) WouldRefuse(txns []uint64) bool {
	defer lock(t.cluster).Unlock()
	return clientsOf(t.cluster).WouldRefuse(txns)
}

// StartTS returns the start timestamp of an open transaction, or 0 if it has none.
func (t Tooling) StartTS(txn uint64) uint64 {
	defer lock(t.cluster).Unlock()
	return uint64(clientsOf(t.cluster).StartTS(base.TxnID(txn)))
}
