package codec

import (
	"slices"

	"conclave/engine/internal/base"
)

// Ranks replaces timestamps by their rank in sorted order. Two states whose timestamps differ in
// value but not in order then have the same encoding, so the model checker treats them as one
// state.
//
//	@3 @7 @8 @1024   become   @2 @4 @6 @8
//
// Decode the whole state once with Add as the timestamp mapping, then again with Rank. The engine
// only ever compares timestamps, so the resulting state behaves like the original. 0 and base.MaxTS
// have special meanings and are unchanged.
//
// The timestamp of a read-only transaction is compared only with those of writers, never with
// another reader's. All readers between the same two writers therefore get the same, odd rank:
//
//	@3 @7, readers @8 @9, @1024   become   @2 @4, readers @5 @5, @6
type Ranks struct {
	readers []base.TS // ascending
	seen    []base.TS // ascending and without duplicates, if sorted is set
	sorted  bool
}

// Add records ts and returns it unchanged. It can be passed to Decoder.MapTimestamps.
func (r *Ranks) Add(ts base.TS) base.TS {
	if ts != 0 && ts != base.MaxTS && !r.isReader(ts) {
		r.seen, r.sorted = append(r.seen, ts), false
	}
	return ts
}

// Rank returns the rank of ts, which must have been added. It can be passed to
// Decoder.MapTimestamps.
func (r *Ranks) Rank(ts base.TS) base.TS {
	if ts == 0 || ts == base.MaxTS {
		return ts
	}
	r.sort()
	i, found := slices.BinarySearch(r.seen, ts)
	switch {
	case found:
		return base.TS(2*i + 2)
	case r.isReader(ts):
		return base.TS(2*i + 1)
	}
	panic("codec: Rank of a timestamp that was not added")
}

// isReader reports whether ts belongs to a read-only transaction.
func (r *Ranks) isReader(ts base.TS) bool {
	_, found := slices.BinarySearch(r.readers, ts)
	return found
}

func (r *Ranks) sort() {
	if !r.sorted {
		slices.Sort(r.seen)
		r.seen, r.sorted = slices.Compact(r.seen), true
	}
}
