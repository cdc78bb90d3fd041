package wal

import (
	"errors"
	"maps"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/sim"
	"conclave/util/testutil/fuzzseed"
)

// FuzzOpen uses arbitrary bytes as the log and the checkpoint. Open must either fail without
// changing the disk, or succeed and agree with a second Open.
func FuzzOpen(tf *testing.F) {
	f := fuzzseed.New(tf)
	data, ends := logOf(f, randomRecords(1, 16))
	f.Add(data, []byte(nil), uint16(0))
	f.Add(data, []byte(nil), uint16(ends[4]))
	f.Add(data[:len(data)-3], []byte("x"), uint16(0))
	f.Add(append(data[:40:40], data[41:]...), []byte(nil), uint16(0))
	disk := sim.NewDisk()
	l := Create(disk)
	mustAppend(f, l, randomRecords(1, 4)...)
	l.Checkpoint([]byte("payload"))
	f.Add(data, disk.Open(CheckpointFile).Bytes(), uint16(0))
	f.Add(data, disk.Open(CheckpointFile).Bytes(), uint16(ends[4]))
	f.Fuzz(func(t *testing.T, log, checkpoint []byte, drop uint16) {
		disk := diskOf(LogFile, log)
		disk.Open(LogFile).DropBefore(min(int64(drop), int64(len(log))))
		if len(checkpoint) > 0 {
			disk.Create(CheckpointFile).Append(checkpoint, false)
		}
		disk.Sync()
		before := contents(disk)
		Inspect(disk).AbridgedTail(100)
		l, rec, err := Open(disk)
		if err != nil {
			if _, ok := errors.AsType[*CorruptError](err); !ok || !maps.Equal(before, contents(disk)) {
				t.Fatalf("%v, and the disk was changed", err)
			}
			return
		}
		count := func(r *Recovered) (n int) {
			r.Each(func(base.LSN, Record) error { n++; return nil })
			return n
		}
		l2, rec2, err := Open(disk)
		if err != nil || rec2.Torn != nil || l2.LastLSN() != l.LastLSN() {
			t.Fatalf("the second recovery: %v", err)
		}
		if count(rec) != count(rec2) {
			t.Fatal("the second recovery gives other records")
		}
	})
}
