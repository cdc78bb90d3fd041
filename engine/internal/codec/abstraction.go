package codec

import (
	"slices"

	"conclave/engine/internal/base"
)

// SetAbstract says whether the encodings that follow are abstract. It must precede Reset. An
// abstract encoding leaves out what no later step can observe, so that more states share it:
//
//   - The outcomes of retired transactions. A transaction is live while a message, a coordinator,
//     an intent, a lock, or a log that recovery may read can still cause a step on its behalf. The
//     formats report those with MarkLive. Any other is retired, and never becomes live again.
//   - The exact values of watermarks and snapshots (see rankWatermark and rankSnapshot).
//   - The counters from which lock grants are made, while no grant exists (see GrantCounter).
func (c *Canonicalizer) SetAbstract(on bool) {
	if on != c.abstract {
		c.abstract, c.cache = on, nil
	}
}

// IsAbstract reports whether d decodes a part for an abstract encoding (see SetAbstract).
func (d *Decoder) IsAbstract() bool { return d.canon != nil && d.canon.abstract }

// MarkGrant reports that the part being decoded contains a lock grant.
func (d *Decoder) MarkGrant() {
	if d.canon != nil && d.canon.scanning != nil {
		d.canon.scanning.hasGrant = true
	}
}

// GrantCounter returns the value with which to encode a node's incarnation, or a participant's
// count of grants. These only serve to make a new grant differ from all earlier ones. If the state
// contains no grant, any value does that, and an abstract encoding has 1.
func GrantCounter[T ~uint32 | ~uint64](d *Decoder, n T) T {
	if !d.IsAbstract() {
		return n
	}
	return T(d.canon.replace(number{uint64(n), grantCounter}))
}

// MarkLive reports that the part being decoded keeps a transaction live.
func (d *Decoder) MarkLive(id base.TxnID) {
	// Only the first pass over a part counts, in which IDs are not renumbered yet.
	if c := d.canon; c != nil && c.scanning != nil && !slices.Contains(c.scanning.live, id) {
		c.scanning.live = append(c.scanning.live, id)
	}
}

// AppendLive appends the transactions that each part added so far keeps live.
func (c *Canonicalizer) AppendLive(ids []base.TxnID) []base.TxnID {
	for _, p := range c.parts {
		ids = append(ids, p.live...)
	}
	return ids
}

// Timestamps yields the timestamps in the parts added so far, except watermarks and snapshots.
func (c *Canonicalizer) Timestamps(yield func(base.TS) bool) {
	for _, s := range c.used {
		ts := base.TS(s.raw)
		if s.kind == timestamp && ts != 0 && ts != base.MaxTS && !yield(ts) {
			return
		}
	}
}

// SetStarts gives the start timestamps of the current state two roles. Those of the live writers
// are what watermarks are compared with. The detached ones, of read-only and retired transactions,
// are never compared with each other; they replace the readers of Reset. Both lists must ascend.
func (c *Canonicalizer) SetStarts(live, detached []base.TS) {
	c.liveStarts, c.ranks.readers = live, detached
}

// IsDetached reports whether a rank is that of a detached timestamp (see SetStarts and Ranks).
func IsDetached(rank base.TS) bool { return rank%2 == 1 }

// Watermark reads a transaction watermark (rule G2 in protocol.md). Unless the encoding is
// abstract, it is an ordinary timestamp.
func (d *Decoder) Watermark() base.TS {
	if !d.IsAbstract() {
		return d.TS()
	}
	return base.TS(d.canon.replace(number{d.Uint(), watermark}))
}

// Snapshot reads the timestamp at which a transaction or request reads. Unless the encoding is
// abstract, it is an ordinary timestamp.
func (d *Decoder) Snapshot() base.TS {
	if !d.IsAbstract() {
		return d.TS()
	}
	return base.TS(d.canon.replace(number{d.Uint(), snapshot}))
}

// rankSnapshot returns the detached rank at which a read has the same result as at ts. A read sees
// the commits up to and including ts (rule R3), and waits for the writers that began before ts
// (R2). So ts is as good as a timestamp just above an equal commit, or just below an equal start.
func (c *Canonicalizer) rankSnapshot(ts base.TS) base.TS {
	if ts == 0 || ts == base.MaxTS {
		return ts
	}
	c.ranks.sort()
	below, equal := slices.BinarySearch(c.ranks.seen, ts)
	if equal && !slices.Contains(c.liveStarts, ts) {
		below++
	}
	return base.TS(2*below + 1)
}

// rankWatermark returns the smallest rank that is above the same live writers as the watermark.
// A watermark is compared only with other watermarks, and with the start timestamp of a writer
// that a message names. That writer is live, or begins later and so above every watermark.
func (c *Canonicalizer) rankWatermark(ts base.TS) base.TS {
	below, _ := slices.BinarySearch(c.liveStarts, ts)
	if below == 0 {
		return 0
	}
	return c.ranks.Rank(c.liveStarts[below-1]) + 1
}
