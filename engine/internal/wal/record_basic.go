package wal

import (
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/protocol/nodename"
)

// This file has the records that a coordinator writes only under basic two-phase commit.

// Preparing lists a transaction's participants. The coordinator forces it before it sends PREPARE
// (rule C11 in protocol.md).
type Preparing struct {
	Txn          base.TxnID
	StartTS      base.TS
	Participants []base.Addr
}

// Abort is the coordinator's decision to abort (rule C13). It repeats the participants, because a
// checkpoint keeps only a transaction's latest record.
type Abort struct{ Preparing }

// AbortEnd is the End that follows an Abort. It has its own type, so that it still shows the
// outcome after a checkpoint has dropped the decision from the log.
type AbortEnd struct{ End }

// The methods below implement Record.

func (*Preparing) Type() Type { return TypePreparing }
func (*Abort) Type() Type     { return TypeAbort }
func (*AbortEnd) Type() Type  { return TypeAbortEnd }

func (r *Preparing) TxnID() base.TxnID   { return r.Txn }
func (*Preparing) RangeID() base.RangeID { return 0 }

// Detail returns the participants: `r1, r3`.
func (r *Preparing) Detail(nodename.Table) string { return detailList(r.Participants, rangeText) }

func (r *Preparing) appendTo(b []byte) []byte {
	b = codec.AppendUint(b, uint64(r.Txn))
	b = codec.AppendUint(b, uint64(r.StartTS))
	return codec.AppendAddrs(b, r.Participants)
}

func (r *Preparing) decode(d *codec.Decoder) {
	r.Txn = d.Txn()
	r.StartTS = d.TS()
	r.Participants = codec.Addrs(d)
}
