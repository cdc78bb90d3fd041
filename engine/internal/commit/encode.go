package commit

import (
	"errors"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/msg"
	"conclave/engine/internal/txn"
	"conclave/engine/protocol"
)

var errState = errors.New("commit: malformed coordinator state")

// AppendState appends the canonical encoding of the coordinator: that of its txn.Txn, followed,
// after COMMIT, by the commit timestamp and the protocol's state.
func (c *Coordinator) AppendState(b []byte) []byte {
	b = c.Txn.AppendState(b)
	if c.Phase == txn.Active {
		return b
	}
	b = codec.AppendUint(b, uint64(c.record.CommitTS))
	if c.Phase == txn.Ended {
		return b
	}
	b = codec.AppendBool(b, c.retransmitTimer.Running)
	b = codec.AppendUint(b, uint64(c.backoff))
	if b = codec.AppendBool(b, c.refusal != nil); c.refusal != nil {
		b = msg.AppendReason(b, *c.refusal)
	}
	return c.protocol.AppendProtocolState(c, append(b, byte(c.variant)))
}

// DecodeState reads what AppendState wrote into c, which must be zero. It works in place because a
// Coordinator is embedded in a larger struct.
func (c *Coordinator) DecodeState(d *codec.Decoder) {
	c.Txn.DecodeState(d)
	if c.Phase == txn.Active {
		return
	}
	c.record.CommitTS = d.TS()
	if c.Phase == txn.Ended {
		return
	}
	if c.IsDecided() {
		c.record.Txn, c.record.StartTS, c.record.Participants = c.ID, c.Start, c.Addrs
	}
	c.retransmitTimer.Running = d.Bool()
	c.backoff = base.Time(d.Uint())
	if d.Bool() {
		c.refusal = new(msg.DecodeReason(d))
	}
	v := protocol.ID(d.Byte())
	if v >= numVariants || v != namedVariant && len(c.Parts) == 0 {
		d.Fail(errState)
		return
	}
	c.setVariant(v)
	c.protocol.DecodeProtocolState(c, d)
}
