package wal

import (
	"bytes"
	"encoding/hex"
	"errors"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/codec"
	"conclave/engine/internal/sim"
	"conclave/util/testutil/fuzzseed"
	"conclave/util/testutil/testsize"
)

func TestRecordRoundTrip(t *testing.T) {
	for i, rec := range randomRecords(1, 4000) {
		payload := AppendRecord(nil, rec)
		got, err := DecodeRecord(new(codec.Decoder), rec.Type(), payload)
		if err != nil {
			t.Fatalf("%d: %v of %+v", i, err, rec)
		}
		if !reflect.DeepEqual(got, rec) {
			t.Fatalf("%d: %+v, want %+v", i, got, rec)
		}
	}
}

// A truncated payload, or one with a trailing byte, must not decode.
func TestDecodeRejectsTruncatedRecords(t *testing.T) {
	for _, rec := range randomRecords(2, 200) {
		payload := AppendRecord(nil, rec)
		for n := range payload {
			if got, err := DecodeRecord(new(codec.Decoder), rec.Type(), payload[:n]); err == nil {
				t.Fatalf("%d of %d bytes of %+v gave %+v", n, len(payload), rec, got)
			}
		}
		_, err := DecodeRecord(new(codec.Decoder), rec.Type(), append(payload, 0))
		if !errors.Is(err, codec.ErrTrailing) {
			t.Fatalf("with a trailing byte: %v", err)
		}
	}
	for _, typ := range []Type{0, typeLimit, 255} {
		if _, err := DecodeRecord(new(codec.Decoder), typ, nil); !errors.Is(err, ErrUnknownType) {
			t.Errorf("type %d: %v", typ, err)
		}
	}
}

// A false list length must not cause a large allocation.
func TestFalseLengthDoesNotAllocate(t *testing.T) {
	head := bytes.Repeat([]byte{1}, 5) // range, epoch, txn, start_ts, coordinator
	payload := codec.AppendUint(head, 1<<20)
	payload = append(payload, bytes.Repeat([]byte{0xff}, 1<<20)...)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for range 10 {
		if _, err := DecodeRecord(new(codec.Decoder), TypePrepared, payload); err == nil {
			t.Fatal("the record decoded")
		}
	}
	runtime.ReadMemStats(&after)
	if n := (after.TotalAlloc - before.TotalAlloc) / 10; n > 64<<10 {
		t.Errorf("a false length costs %d bytes", n)
	}
}

func TestNumbersBeyond32BitsAreErrors(t *testing.T) {
	if _, err := DecodeRecord(new(codec.Decoder), TypeStart, codec.AppendUint(nil, 1<<32)); err == nil {
		t.Error("an incarnation of 2^32 was read")
	}
}

// TestFrameFormat pins the on-disk format.
func TestFrameFormat(t *testing.T) {
	frame := makeFrame(5, &Committed{
		Range: 2, Txn: 300, StartTS: 6, CommitTS: 7, LowWatermark: 1, TxnWatermark: 4, Coordinator: 3,
		OnePhase: true, Writes: []base.Write{
			{Key: "bob", Value: base.Value{Data: "3"}, CheckTS: 6},
			{Key: "joe", Value: base.Value{Tombstone: true}, CheckTS: base.Unchecked},
		},
	})
	const want = "2b000000" + "b914696a" + // length and CRC
		"0500000000000000" + "04" + // LSN and COMMITTED
		"02" + "ac02" + "06" + "07" + "01" + "04" + "03" + "01" + "00" + // range to heuristic
		"02" + "03626f62" + "00" + "0133" + "06" + // two writes: bob=3, checked at 6
		"036a6f65" + "01" + "ffffffffffffffffff01" // joe deleted, unchecked
	if got := hex.EncodeToString(frame); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// hugeRecord is one byte over the limit.
type hugeRecord struct{ End }

func (*hugeRecord) appendTo([]byte) []byte { return make([]byte, prefixSize+MaxRecord+1) }

func TestAppendRejectsHugeRecord(t *testing.T) {
	testsize.NeedFull(t)
	l := Create(sim.NewDisk())
	if _, err := l.Append(&hugeRecord{}, false); !errors.Is(err, ErrTooLarge) {
		t.Errorf("a record of more than 1 GiB: %v", err)
	}
	if l.LastLSN() != 0 || l.Size() != 0 {
		t.Error("part of the record was written")
	}
}

func TestDetail(t *testing.T) {
	long := strings.Repeat("é", 30)
	bytes := strings.Repeat("\xff", 30)
	put := func(kv ...string) (writes []base.Write) {
		for i := 0; i < len(kv); i += 2 {
			writes = append(writes, base.Write{Key: kv[i], Value: base.Value{Data: kv[i+1]}})
		}
		return writes
	}
	gone := base.Write{Key: "joe", Value: base.Value{Tombstone: true}}
	point := base.Read{Span: base.Span{Lo: "a"}, Point: true}
	open := base.Read{Span: base.Span{Lo: "b"}}
	five := put("a", "1", "b", "1", "c", "1", "d", "1", "e", "1")
	six := append(five[:5:5], put("f", "1")...)
	addrs := []base.Addr{{Range: 1}, {Range: 3}}
	for _, test := range []struct {
		rec  Record
		want string
	}{
		{&Start{2}, "START incarnation 2"},
		{&Prepared{Writes: append(put("bob", "3"), gone)}, "PREPARED bob=3, joe deleted"},
		{&Prepared{Reads: []base.Read{point, open}}, "PREPARED read a, [b, )"},
		{&Prepared{Writes: put("k", "3"), Reads: []base.Read{point}}, "PREPARED k=3; read a"},
		{&Prepared{Writes: five}, "PREPARED a=1, b=1, c=1, d=1, e=1"},
		{&Prepared{Writes: six}, "PREPARED a=1, b=1, c=1, d=1, … 2 more"},
		{&Prepared{Writes: put("k", long[:48])}, "PREPARED k=" + long[:48]},
		{&Prepared{Writes: put("k", long)}, "PREPARED k=" + long[:46] + "…"},
		{&Prepared{Writes: put("k", bytes)}, "PREPARED k=" + bytes[:23] + "…"},
		{&Commit{CommitTS: 7, Participants: addrs}, "COMMIT @7 r1, r3"},
		{&Committed{CommitTS: 7}, "COMMITTED @7"},
		{&Committed{CommitTS: 7, OnePhase: true, Writes: put("k", "")},
			"COMMITTED @7 one phase k="},
		{&Committed{CommitTS: 7, Heuristic: true}, "COMMITTED @7 by an operator"},
		{&Aborted{}, "ABORTED "},
		{&Aborted{Heuristic: true}, "ABORTED by an operator"},
		{&End{}, "END "},
		{&Split{At: "m", Right: 4, To: 2, Epoch: 3}, "SPLIT at m, r4 on n2, epoch 3"},
		{&AdoptRange{Span: base.Span{Lo: "j", Hi: "s"}, Epoch: 1}, "RANGE [j, s), epoch 1"},
	} {
		if got := test.rec.Type().String() + " " + test.rec.Detail(""); got != test.want {
			t.Errorf("got %q, want %q", got, test.want)
		}
	}
	if got := Type(77).String(); got != "?" {
		t.Errorf("an unknown type is %q", got)
	}
}

func TestOnlyEndAndMarkedAbortsAreUnforced(t *testing.T) {
	for _, rec := range randomRecords(4, 200) {
		want := rec.Type().String() != "END"
		if aborted, is := rec.(*Aborted); is {
			want = !aborted.IsUnforced
		}
		if IsForced(rec) != want || IsForced(&RaftEntry{Record: rec}) != want {
			t.Errorf("%v %+v: want forced = %v", rec.Type(), rec, want)
		}
	}
}

func FuzzDecodeRecord(tf *testing.F) {
	f := fuzzseed.New(tf)
	for _, rec := range randomRecords(3, 32) {
		f.Add(byte(rec.Type()), AppendRecord(nil, rec))
	}
	f.Fuzz(func(t *testing.T, typ byte, payload []byte) {
		rec, err := DecodeRecord(new(codec.Decoder), Type(typ), payload)
		if err != nil {
			return
		}
		rec.Detail("")
		again, err := DecodeRecord(new(codec.Decoder), rec.Type(), AppendRecord(nil, rec))
		if err != nil || !reflect.DeepEqual(rec, again) {
			t.Fatalf("%+v came back as %+v, %v", rec, again, err)
		}
	})
}
