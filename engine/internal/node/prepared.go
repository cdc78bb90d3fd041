package node

import (
	"cmp"
	"slices"

	"conclave/engine/internal/codec"
	"conclave/engine/internal/wal"
)

// preparedTxns holds the records of client-prepared transactions (PREPARE name) that have no
// decision in the WAL (rule C10 in protocol.md), sorted by transaction.
type preparedTxns []*wal.PreparedTxn

// apply replays a WAL record, and reports whether the record needs no further processing.
func (p *preparedTxns) apply(rec wal.Record) (done bool) {
	// A record with a range belongs to a participant, not to a coordinator.
	if rec.RangeID() != 0 {
		return false
	}
	i, found := slices.BinarySearchFunc(*p, rec, func(o *wal.PreparedTxn, rec wal.Record) int {
		return cmp.Compare(o.Txn, rec.TxnID())
	})
	if prepared, ok := rec.(*wal.PreparedTxn); ok {
		*p = slices.Insert(*p, i, prepared)
		return true
	}
	if !found {
		return false
	}
	// Any later record of the transaction is its decision. Only a COMMIT with participants needs
	// more processing, because it must be resent to them.
	*p = slices.Delete(*p, i, i+1)
	commit, ok := rec.(*wal.Commit)
	return !ok || len(commit.Participants) == 0
}

// encode appends the records at the start of a checkpoint. Each is prefixed with 0, which
// distinguishes it from the header that follows, since incarnations start at 1.
func (p preparedTxns) encode(b []byte) []byte {
	for _, rec := range p {
		b = wal.AppendRecord(append(b, 0), rec)
	}
	return b
}

// decode reads the records, and returns the header that follows them.
func (p *preparedTxns) decode(d *codec.Decoder) (head uint64) {
	for head = d.Uint(); head == 0 && d.Err() == nil; head = d.Uint() {
		*p = append(*p, wal.ReadRecord(d, wal.TypePreparedTxn).(*wal.PreparedTxn))
	}
	return head
}
