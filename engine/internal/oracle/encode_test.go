package oracle

import (
	"bytes"
	"testing"

	"pgregory.net/rapid"

	_ "conclave/engine/enginetest/steady" // fixes the seed of rapid
	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/util/testutil/fuzzseed"
)

// step applies one operation to an oracle and returns its result.
type step func(o *Oracle) Stamp

func randomStep(t *rapid.T) step {
	ts := base.TS(rapid.IntRange(0, 40).Draw(t, "ts"))
	return rapid.SampledFrom([]step{
		func(o *Oracle) Stamp { return o.Begin() },
		func(o *Oracle) Stamp { return o.Next() },
		func(o *Oracle) Stamp { o.Pin(min(ts, o.Last())); return Stamp{LowWatermark: o.LowWatermark()} },
		func(o *Oracle) Stamp { o.EndSnapshot(ts); return Stamp{LowWatermark: o.LowWatermark()} },
		func(o *Oracle) Stamp { o.Unpin(ts); return Stamp{LowWatermark: o.LowWatermark()} },
		func(o *Oracle) Stamp { o.EndTxn(ts); return Stamp{LowWatermark: o.LowWatermark()} },
		func(o *Oracle) Stamp { return Stamp{TS: o.Last()} },
	}).Draw(t, "step")
}

func clone(t *rapid.T, o *Oracle) *Oracle {
	d := codec.NewDecoder(o.AppendState(nil))
	c := DecodeState(d)
	if err := d.Done(); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestDecodedOracleBehavesAlike(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		o := New()
		for range rapid.IntRange(0, 60).Draw(t, "before") {
			randomStep(t)(o)
		}
		c := clone(t, o)
		for range rapid.IntRange(0, 60).Draw(t, "after") {
			s := randomStep(t)
			if rapid.IntRange(0, 20).Draw(t, "restart") == 0 {
				s = func(o *Oracle) Stamp { o.Restart(); return o.Next() }
			}
			if want, got := s(o), s(c); got != want {
				t.Fatalf("the clone answered %+v, the original %+v", got, want)
			}
		}
		if !bytes.Equal(c.AppendState(nil), o.AppendState(nil)) {
			t.Fatal("the states differ at the end")
		}
	})
}

// The encoding does not depend on the order in which transactions ended.
func TestEncodingIgnoresEndOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, 200).Draw(t, "transactions")
		var ends []base.TS
		for ts := range n {
			if rapid.Bool().Draw(t, "ends") {
				ends = append(ends, base.TS(ts+1))
			}
		}
		one, other := New(), New()
		for range n {
			one.Begin()
			other.Begin()
		}
		shuffled := rapid.Permutation(ends).Draw(t, "order")
		for i := range ends {
			one.EndTxn(ends[i])
			one.EndSnapshot(ends[i])
			other.EndTxn(shuffled[i])
			other.EndSnapshot(shuffled[i])
		}
		if !bytes.Equal(one.AppendState(nil), other.AppendState(nil)) {
			t.Fatalf("%v and %v differ", ends, shuffled)
		}
	})
}

// After timestamps are renumbered by rank, the next timestamp is still the largest.
func TestRenumberingKeepsWatermarks(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		o := New()
		for range rapid.IntRange(0, 60).Draw(t, "steps") {
			randomStep(t)(o)
		}
		b := o.AppendState(nil)
		var ranks codec.Ranks
		d := codec.NewDecoder(b)
		d.MapTimestamps(ranks.Add)
		DecodeState(d)
		d = codec.NewDecoder(b)
		d.MapTimestamps(ranks.Rank)
		small := DecodeState(d)
		if err := d.Done(); err != nil {
			t.Fatal(err)
		}
		if low, last := small.LowWatermark(), small.Last(); low > last {
			t.Fatalf("low is %v, last %v", low, last)
		}
		for range 3 {
			a, b := o.Next(), small.Next()
			if (a.LowWatermark < a.TS) != (b.LowWatermark < b.TS) || (a.TxnWatermark < a.TS) != (b.TxnWatermark < b.TS) {
				t.Fatalf("%+v became %+v", a, b)
			}
		}
	})
}

func FuzzDecodeState(tf *testing.F) {
	f := fuzzseed.New(tf)
	o := New()
	f.Add(o.AppendState(nil))
	o.Begin()
	o.Begin()
	o.Pin(1)
	f.Add(o.AppendState(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		d := codec.NewDecoder(b)
		o := DecodeState(d)
		if d.Done() == nil && !bytes.Equal(o.AppendState(nil), b) {
			t.Fatalf("%x is written %x", b, o.AppendState(nil))
		}
	})
}

// LowWatermark returns the oldest open snapshot, or the last timestamp if none is open.
func (o *Oracle) LowWatermark() base.TS { return o.lowWatermarkOr(o.Last()) }
