package wal

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/protocol/nodename"
)

// PreparedTxn is the coordinator's record of a client's PREPARE statement: all participants voted
// yes, and a client will commit or roll back the transaction by Name (rule C8 in protocol.md).
// A later Commit, or an Aborted with Range 0, ends it. The WAL table shows its type as PROMISED.
type PreparedTxn struct {
	Txn          base.TxnID
	StartTS      base.TS
	Name         string
	Participants []base.Addr
}

// The methods below implement Record.

func (*PreparedTxn) Type() Type            { return TypePreparedTxn }
func (r *PreparedTxn) TxnID() base.TxnID   { return r.Txn }
func (*PreparedTxn) RangeID() base.RangeID { return 0 }

// Detail returns the name and the participants: `order-7 r1, r3`.
func (r *PreparedTxn) Detail(nodename.Table) string {
	return base.JoinWords(shorten(r.Name), detailList(r.Participants, rangeText))
}

func (r *PreparedTxn) appendTo(b []byte) []byte {
	b = codec.AppendUint(codec.AppendUint(b, uint64(r.Txn)), uint64(r.StartTS))
	return codec.AppendAddrs(codec.AppendString(b, r.Name), r.Participants)
}

func (r *PreparedTxn) decode(d *codec.Decoder) {
	r.Txn, r.StartTS, r.Name, r.Participants = d.Txn(), d.TS(), d.String(), codec.Addrs(d)
}
