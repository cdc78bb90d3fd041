package history

import (
	"conclave/engine/internal/check"
	"conclave/engine/internal/codec"
)

// A finished transaction is stored as bytes: about 40 for a PUT, a sixth of the size of its
// structs. Most numbers are close to one that is already known, and are stored as a delta from it.

// Flags in the first byte of an encoded operation. The low four bits hold its kind.
const (
	opNone    = 1 << (4 + iota) // the key had no value
	opFrom                      // a version follows
	opAt                        // the read timestamp follows
	opAtStart                   // the read timestamp is the transaction's snapshot
	opKind    = 1<<4 - 1
)

// txnAsOf is a flag in the first byte of an encoded transaction, between its level and its outcome.
const txnAsOf = 1 << 3

// packTxn appends the encoding of t. t.Began is stored as a delta from prev.
func packTxn(b []byte, t *check.Txn, prev uint64) []byte {
	// Answer is the outcome that was reported to the client.
	head := byte(t.Level)<<4 | byte(t.Answer)
	if t.AsOf {
		head |= txnAsOf
	}
	b = append(b, head)
	b = codec.AppendUint(b, t.Start)
	b = appendDelta(b, t.Commit, t.Start)
	b = appendDelta(b, t.Began, prev)
	b = appendDelta(b, t.Ended, t.Began)
	b = codec.AppendUint(b, uint64(len(t.Ops)))
	for i := range t.Ops {
		b = packOp(b, &t.Ops[i], t.Start)
	}
	return b
}

func packOp(b []byte, op *check.Op, start uint64) []byte {
	flags := byte(op.Kind)
	if op.None {
		flags |= opNone
	}
	if op.From != (check.Version{}) {
		flags |= opFrom
	}
	switch op.At {
	case 0: // no read timestamp
	case start:
		flags |= opAtStart
	default:
		flags |= opAt
	}
	b = codec.AppendString(codec.AppendString(append(b, flags), op.Key), op.Value)
	if flags&opFrom != 0 {
		b = appendVersion(b, op.From)
	}
	if flags&opAt != 0 {
		b = codec.AppendUint(b, op.At)
	}
	if op.Kind == check.Scan {
		b = codec.AppendString(codec.AppendString(b, op.Range.Lo), op.Range.Hi)
	} else if op.Kind != batchedRead {
		return b
	}
	return codec.AppendList(b, op.Found, func(b []byte, i check.Item) []byte {
		b = codec.AppendString(codec.AppendString(b, i.Key), i.Value)
		return appendVersion(codec.AppendBool(b, i.None), i.Version)
	})
}

// unpackTxn decodes what packTxn appended. It stores the operations in buf if they fit.
func unpackTxn(d *codec.Decoder, id, prev uint64, buf []check.Op) (t check.Txn) {
	head := d.Byte()
	t.ID, t.Level, t.Answer = id, check.Level(head>>4), check.Outcome(head&(txnAsOf-1))
	t.AsOf = head&txnAsOf != 0
	t.Start = d.Uint()
	t.Commit = readDelta(d, t.Start)
	t.Began = readDelta(d, prev)
	t.Ended = readDelta(d, t.Began)
	if n := d.Count(); n > 0 {
		t.Ops = buf[:min(n, cap(buf))]
		if len(t.Ops) < n {
			t.Ops = make([]check.Op, n)
		}
		for i := range t.Ops {
			t.Ops[i] = unpackOp(d, t.Start)
		}
	}
	return t
}

func unpackOp(d *codec.Decoder, start uint64) check.Op {
	flags := d.Byte()
	op := check.Op{
		Kind: check.Kind(flags & opKind), None: flags&opNone != 0, Key: d.String(), Value: d.String(),
	}
	if flags&opFrom != 0 {
		op.From = readVersion(d)
	}
	switch {
	case flags&opAtStart != 0:
		op.At = start
	case flags&opAt != 0:
		op.At = d.Uint()
	}
	if op.Kind == check.Scan {
		op.Range = &check.Range{Lo: d.String(), Hi: d.String()}
	} else if op.Kind != batchedRead {
		return op
	}
	op.Found = make([]check.Item, d.Count())
	for i := range op.Found {
		op.Found[i] = check.Item{
			Key: d.String(), Value: d.String(), None: d.Bool(), Version: readVersion(d),
		}
	}
	return op
}

func readVersion(d *codec.Decoder) check.Version {
	return check.Version{Txn: d.Uint(), TS: d.Uint()}
}

// appendDelta appends v as a zigzag-encoded difference from another number.
func appendDelta(b []byte, v, from uint64) []byte {
	delta := int64(v - from)
	return codec.AppendUint(b, uint64(delta<<1^delta>>63))
}

// readDelta decodes what appendDelta appended.
func readDelta(d *codec.Decoder, from uint64) uint64 {
	v := d.Uint()
	return from + uint64(int64(v>>1)^-int64(v&1))
}

func appendVersion(b []byte, v check.Version) []byte {
	return codec.AppendUint(codec.AppendUint(b, v.Txn), v.TS)
}
