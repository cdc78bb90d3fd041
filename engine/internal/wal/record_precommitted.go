package wal

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/protocol/nodename"
)

// Precommitted is a participant's record, in three-phase commit, that all participants voted yes.
// The transaction is still in doubt; if it commits, it does so at CommitTS (rule H2 in
// protocol.md).
type Precommitted struct {
	Range    base.RangeID
	Txn      base.TxnID
	CommitTS base.TS
}

// The methods below implement Record.

func (*Precommitted) Type() Type              { return TypePrecommitted }
func (r *Precommitted) TxnID() base.TxnID     { return r.Txn }
func (r *Precommitted) RangeID() base.RangeID { return r.Range }

// Detail returns the commit timestamp: `@7`.
func (r *Precommitted) Detail(nodename.Table) string { return r.CommitTS.String() }

func (r *Precommitted) appendTo(b []byte) []byte {
	b = codec.AppendUint(b, uint64(r.Range))
	b = codec.AppendUint(b, uint64(r.Txn))
	return codec.AppendUint(b, uint64(r.CommitTS))
}

func (r *Precommitted) decode(d *codec.Decoder) {
	r.Range, r.Txn, r.CommitTS = base.RangeID(d.Uint32()), d.Txn(), d.TS()
}
