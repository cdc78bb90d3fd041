package oracle

import (
	"errors"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
)

var errState = errors.New("oracle: state is not in canonical form")

// AppendState appends the canonical encoding of the oracle: the last timestamp, its distance from
// the high-water mark, and the open entries of each set in ascending order. The last timestamp is
// encoded as a timestamp, so that a decoder that renumbers timestamps keeps the next one above all
// others.
func (o *Oracle) AppendState(b []byte) []byte {
	b = codec.AppendUint(b, uint64(o.Last()))
	b = codec.AppendUint(b, uint64(o.persisted-o.Last()))
	b = o.pinned.append(o.snapshots.append(b))
	return o.unfinished.append(b)
}

// DecodeState decodes the output of AppendState into an oracle that behaves like the original.
func DecodeState(d *codec.Decoder) *Oracle {
	last, ahead := d.TS(), base.TS(d.Uint())
	if last+ahead < last || last == base.MaxTS {
		d.Fail(errState)
	}
	if d.MapsTimestamps() {
		ahead = 0 // meaningless after renumbering
	}
	o := &Oracle{next: last + 1, persisted: last + ahead}
	o.snapshots.decode(d)
	o.pinned.decode(d)
	o.unfinished.decode(d)
	return o
}

// AppendUnfinished appends the number of unfinished transactions and their start timestamps.
func (o *Oracle) AppendUnfinished(b []byte) []byte { return o.unfinished.append(b) }

func (s *openSet) append(b []byte) []byte {
	b = codec.AppendUint(b, uint64(s.len()))
	for _, e := range s.entries[s.head:] {
		if !e.closed {
			b = codec.AppendUint(b, uint64(e.ts))
		}
	}
	return b
}

func (s *openSet) decode(d *codec.Decoder) {
	last := base.TS(0)
	s.entries = codec.List(d, func(d *codec.Decoder) entry {
		ts := d.TS()
		if ts < last {
			d.Fail(errState)
		}
		last = ts
		return entry{ts: ts}
	})
}
