package codec

import (
	"bytes"
	"errors"
	"math"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"conclave/engine/internal/base"
	"conclave/util/testutil/fuzzseed"
)

// sample has a field of every type that can be encoded.
type sample struct {
	Number uint64
	Small  uint32
	Yes    bool
	Text   string
	TS     base.TS

	Value   base.Value
	Version base.Version
	Span    base.Span
	Grant   base.Grant
	Writes  []base.Write
	Reads   []base.Read
	Addrs   []base.Addr
}

func (s *sample) append(b []byte) []byte {
	b = AppendUint(b, s.Number)
	b = AppendUint(b, uint64(s.Small))
	b = AppendBool(b, s.Yes)
	b = AppendString(b, s.Text)
	b = AppendUint(b, uint64(s.TS))
	b = AppendValue(b, s.Value)
	b = AppendVersion(b, s.Version)
	b = AppendSpan(b, s.Span)
	b = AppendGrant(b, s.Grant)
	b = AppendWrites(b, s.Writes)
	b = AppendReads(b, s.Reads)
	return AppendAddrs(b, s.Addrs)
}

func decodeSample(d *Decoder) *sample {
	return &sample{
		Number: d.Uint(), Small: d.Uint32(), Yes: d.Bool(), Text: d.String(), TS: d.TS(),
		Value: Value(d), Version: Version(d), Span: Span(d), Grant: Grant(d),
		Writes: Writes(d), Reads: Reads(d), Addrs: Addrs(d),
	}
}

func drawSample(t *rapid.T) *sample {
	number := rapid.Custom(func(t *rapid.T) uint64 {
		return rapid.Uint64().Draw(t, "number") >> rapid.IntRange(0, 63).Draw(t, "shift")
	})
	ts := rapid.Map(number, func(n uint64) base.TS { return base.TS(n) })
	value := rapid.Custom(func(t *rapid.T) (v base.Value) {
		if v.Tombstone = rapid.Bool().Draw(t, "tombstone"); !v.Tombstone {
			v.Data = rapid.String().Draw(t, "data")
		}
		return v
	})
	write := rapid.Custom(func(t *rapid.T) base.Write {
		return base.Write{
			Key: rapid.String().Draw(t, "key"), Value: value.Draw(t, "value"),
			CheckTS: ts.Draw(t, "check"),
		}
	})
	read := rapid.Custom(func(t *rapid.T) (r base.Read) {
		r.Span.Lo = rapid.String().Draw(t, "lo")
		if r.Point = rapid.Bool().Draw(t, "point"); !r.Point {
			r.Span.Hi = rapid.String().Draw(t, "hi")
		}
		return r
	})
	return &sample{
		Number: number.Draw(t, "number"), Small: rapid.Uint32().Draw(t, "small"),
		Yes: rapid.Bool().Draw(t, "yes"), Text: rapid.String().Draw(t, "text"),
		TS: ts.Draw(t, "ts"), Value: value.Draw(t, "value"),
		Version: base.Version{
			TS: ts.Draw(t, "ts"), Txn: base.TxnID(number.Draw(t, "txn")),
			Value: value.Draw(t, "value"),
		},
		Span:  base.Span{Lo: rapid.String().Draw(t, "lo"), Hi: rapid.String().Draw(t, "hi")},
		Grant: base.Grant{Incarnation: 3, Number: number.Draw(t, "grant")},

		Writes: drawList(t, write), Reads: drawList(t, read),
		Addrs: drawAddrs(t),
	}
}

// drawAddrs generates up to 60 ascending addresses, most of them consecutive.
func drawAddrs(t *rapid.T) (l []base.Addr) {
	a := base.Addr{Range: math.MaxUint32 - 200, Epoch: 7}
	for range rapid.IntRange(0, 60).Draw(t, "participants") {
		a.Range += base.RangeID(max(1, rapid.IntRange(-9, 3).Draw(t, "gap")))
		l = append(l, a)
	}
	return l
}

// drawList generates up to five items, or nil.
func drawList[T any](t *rapid.T, item *rapid.Generator[T]) (l []T) {
	for range rapid.IntRange(0, 5).Draw(t, "length") {
		l = append(l, item.Draw(t, "item"))
	}
	return l
}

func bothDecoders(b []byte) map[string]*Decoder {
	return map[string]*Decoder{"copying": NewDecoder(b), "sharing": NewSharedDecoder(b)}
}

func TestRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := drawSample(t)
		b := s.append(nil)
		for name, d := range bothDecoders(b) {
			got := decodeSample(d)
			if err := d.Done(); err != nil {
				t.Fatalf("%s decoder: %v", name, err)
			}
			if !reflect.DeepEqual(got, s) {
				t.Fatalf("%s decoder: got %+v, want %+v", name, got, s)
			}
		}
	})
}

// Every proper prefix of an encoding is an error, and so is a trailing byte.
func TestTruncatedAtEveryByte(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b := drawSample(t).append(nil)
		for n := range b {
			for name, d := range bothDecoders(b[:n]) {
				decodeSample(d)
				if d.Err() == nil {
					t.Fatalf("%s decoder accepted %d of %d bytes", name, n, len(b))
				}
			}
		}
		for name, d := range bothDecoders(append(b, 0)) {
			if decodeSample(d); !errors.Is(d.Done(), ErrTrailing) {
				t.Fatalf("%s decoder: trailing byte: got %v", name, d.Done())
			}
		}
	})
}

// Every input that decodes must re-encode to the same bytes.
func FuzzDecoder(tf *testing.F) {
	f := fuzzseed.New(tf)
	samples := rapid.Custom(func(t *rapid.T) []byte { return drawSample(t).append(nil) })
	for seed := range 8 {
		f.Add(samples.Example(seed))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		d, shared := NewDecoder(b), NewSharedDecoder(b)
		s, s2 := decodeSample(d), decodeSample(shared)
		if !errors.Is(shared.Done(), d.Done()) {
			t.Fatalf("copying decoder: %v; sharing decoder: %v", d.Done(), shared.Done())
		}
		if d.Done() != nil {
			return
		}
		if again := s.append(nil); !bytes.Equal(again, b) || !reflect.DeepEqual(s, s2) {
			t.Fatalf("%x decodes to %+v and %+v, which encodes to %x", b, s, s2, again)
		}
	})
}

func TestRejectsNonCanonicalNumbers(t *testing.T) {
	for name, b := range map[string][]byte{
		"zero in two bytes":   {0x80, 0},
		"one in three bytes":  {0x81, 0x80, 0},
		"65 bits":             {0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 2},
		"eleven bytes":        {0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 1},
		"unterminated varint": {0x80},
		"nothing":             {},
	} {
		d := NewDecoder(b)
		if d.Uint(); d.Err() == nil {
			t.Errorf("%s was accepted", name)
		}
	}
	d := NewDecoder([]byte{2})
	if d.Bool(); d.Err() == nil {
		t.Error("2 was accepted as a boolean")
	}
	d = NewDecoder(AppendUint(nil, 1<<32))
	if d.Uint32(); d.Err() == nil {
		t.Error("Uint32 accepted a 33-bit number")
	}
}

func TestFirstErrorIsKept(t *testing.T) {
	d := NewDecoder([]byte{1, 2, 3})
	first := errors.New("first")
	d.Fail(first)
	d.Fail(errors.New("second"))
	if d.Uint() != 0 || d.String() != "" || d.Bool() || d.Count() != 0 || d.Byte() != 0 {
		t.Error("a read after an error returned a non-zero value")
	}
	if d.Err() != first || d.Done() != first {
		t.Errorf("got error %v, want the first", d.Done())
	}
}

// A corrupt length must not cause a large allocation.
func TestCorruptLengthAllocatesLittle(t *testing.T) {
	for _, length := range []uint64{1 << 16, 1 << 31, 1 << 40, math.MaxUint64} {
		b := append(AppendUint(nil, length), bytes.Repeat([]byte{0xff}, 1<<16)...)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for range 100 {
			if d := NewDecoder(b); Writes(d) == nil && d.Err() == nil {
				t.Fatal("a corrupt list length was accepted")
			}
			if d := NewDecoder(b); length > 1<<16 && d.String() == "" && d.Err() == nil {
				t.Fatal("a corrupt string length was accepted")
			}
		}
		runtime.ReadMemStats(&after)
		if n := (after.TotalAlloc - before.TotalAlloc) / 100; n > 16<<10 {
			t.Errorf("a corrupt length of %d allocated %d bytes", length, n)
		}
	}
}

func TestStringAllocations(t *testing.T) {
	var b []byte
	for range 100 {
		b = AppendString(b, strings.Repeat("x", 10))
	}
	read := func(d *Decoder) func() {
		start := *d
		return func() {
			*d = start
			for range 100 {
				_ = d.String()
			}
		}
	}
	if n := testing.AllocsPerRun(100, read(NewDecoder(b))); n != 100 {
		t.Errorf("the copying decoder made %v allocations, want 100", n)
	}
	if n := testing.AllocsPerRun(100, read(NewSharedDecoder(b))); n != 1 {
		t.Errorf("the sharing decoder made %v allocations, want 1", n)
	}
	d := NewSharedDecoder(b)
	s := d.String()
	clear(b)
	if s != strings.Repeat("x", 10) {
		t.Error("a decoded string aliases the input")
	}
}

func TestRanksPreserveOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		stamps := rapid.SliceOf(rapid.Uint64()).Draw(t, "stamps")
		b := AppendList(nil, stamps, AppendUint)
		ts := func(d *Decoder) base.TS { return d.TS() }
		var ranks Ranks
		d := NewDecoder(b)
		d.MapTimestamps(ranks.Add)
		before := List(d, ts)
		d = NewDecoder(b)
		d.MapTimestamps(ranks.Rank)
		after := List(d, ts)
		for i := range before {
			if special := before[i] == 0 || before[i] == base.MaxTS; special && after[i] != before[i] {
				t.Fatalf("%d became %d", before[i], after[i])
			}
			for k := range before {
				if (before[i] < before[k]) != (after[i] < after[k]) {
					t.Fatalf("%d and %d became %d and %d, which changes their order",
						before[i], before[k], after[i], after[k])
				}
			}
			if after[i] > 2*base.TS(len(before)) && after[i] != base.MaxTS {
				t.Fatalf("rank %d is too large for %d timestamps", after[i], len(before))
			}
		}
	})
}
