package engine

import "conclave/engine/internal/base"

// Preview returns the values of the keys in [from, to) if some transactions committed now, in
// the given order. It runs no events. The second result is false if a crash hides some of the keys
// or of the writes.
func (hooks) Preview(c *Cluster, from, to string, txns []uint64) (map[string]string, bool) {
	defer lock(c).Unlock()
	return clientsOf(c).Preview(base.Span{Lo: from, Hi: to}, txns)
}

// WrittenKeys returns the sorted keys in [from, to) that an open or a prepared transaction writes
// or deletes.
func (hooks) WrittenKeys(c *Cluster, txn uint64, from, to string) []string {
	defer lock(c).Unlock()
	return clientsOf(c).WrittenKeys(base.TxnID(txn), base.Span{Lo: from, Hi: to})
}

// WouldRefuse reports whether the participants would certainly refuse one of some transactions
// for a conflict, if they committed in the given order. It runs no events.
func (hooks) WouldRefuse(c *Cluster, txns []uint64) bool {
	defer lock(c).Unlock()
	return clientsOf(c).WouldRefuse(txns)
}

// StartTS returns the start timestamp of an open transaction, or 0 if it has none.
func (hooks) StartTS(c *Cluster, txn uint64) uint64 {
	defer lock(c).Unlock()
	return uint64(clientsOf(c).StartTS(base.TxnID(txn)))
}
