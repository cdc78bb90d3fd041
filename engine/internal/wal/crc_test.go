package wal

import (
	"encoding/binary"
	"testing"

	"pgregory.net/rapid"

	_ "conclave/engine/enginetest/steady"
	"conclave/engine/internal/sim"
)

// The CRC derived from two prefix CRCs equals the CRC of the whole frame.
func TestPrefixCRCMatchesFrameCRC(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := sim.NewRand(rapid.Uint64().Draw(t, "seed"), "bytes")
		data := make([]byte, 300_000) // more than a chunk of the disk
		for i := range data {
			data[i] = byte(r.Uint64())
		}
		file := diskOf("f", data).Open("f")
		start := rapid.IntRange(0, len(data)-headerSize).Draw(t, "start")
		sums := newPrefixCRC(file, int64(start))
		for range 10 {
			at := rapid.IntRange(start, len(data)-headerSize).Draw(t, "at")
			length := rapid.IntRange(minLength, len(data)-at-prefixSize).Draw(t, "length")
			data := append([]byte(nil), data[at:at+prefixSize+length]...)
			// prefixCRC takes the length from the header argument, so store it in the frame too.
			binary.LittleEndian.PutUint32(data, uint32(length))
			got := sums.frame(int64(at), header{length: uint32(length)})
			if want := frameCRC(data); got != want {
				t.Fatalf("frame at %d of length %d: %08x, want %08x", at, length, got, want)
			}
		}
	})
}

// hostileTail returns a log with one record, followed by n bytes of frame headers that each claim
// to extend to the end of the file.
func hostileTail(n int) *sim.Disk {
	frame := makeFrame(1, &End{1})
	data := append([]byte(nil), frame...)
	size := len(frame) + n/16*16
	for at := len(frame); at < size; at += 16 {
		data = binary.LittleEndian.AppendUint32(data, uint32(size-at-prefixSize))
		data = binary.LittleEndian.AppendUint32(data, 0)
		data = binary.LittleEndian.AppendUint64(data, 2)
	}
	return diskOf(LogFile, data)
}

func TestHostileTailIsTorn(t *testing.T) {
	if got := mustOpen(t, hostileTail(1<<16)); len(got.records) != 1 || got.Torn == nil {
		t.Errorf("%d records, torn %v", len(got.records), got.Torn)
	}
}

// BenchmarkSearchHostile must show the same throughput at both sizes.
func BenchmarkSearchHostile(b *testing.B) {
	for _, size := range []int{1 << 16, 1 << 20} {
		b.Run("", func(b *testing.B) {
			disk := hostileTail(size)
			b.SetBytes(int64(size))
			for b.Loop() {
				(&index{file: disk.Open(LogFile), first: 2}).findNextFrame(18)
			}
		})
	}
}
