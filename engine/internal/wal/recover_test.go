package wal

import (
	"bytes"
	"errors"
	"maps"
	"strings"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/sim"
	"conclave/util/testutil/testsize"
)

func TestRecoveryFromEveryPrefix(t *testing.T) {
	records := randomRecords(1, testsize.Pick(80, 240))
	data, ends := logOf(t, records)
	whole := 0
	for n := range len(data) + 1 {
		if whole < len(records) && ends[whole+1] <= int64(n) {
			whole++
		}
		disk := diskOf(LogFile, data[:n])
		got := mustOpen(t, disk)
		if !bytes.Equal(framesOf(got.records), data[:ends[whole]]) {
			t.Fatalf("prefix of %d bytes: %d records, want %d, or they differ", n, len(got.records), whole)
		}
		checkTorn(t, got.Torn, n, ends[whole], base.LSN(whole+1))
		if size := disk.Open(LogFile).Size(); size != ends[whole] {
			t.Fatalf("prefix of %d bytes: %d are left, want %d", n, size, ends[whole])
		}
		_, again, err := Open(disk)
		if err != nil || again.Torn != nil || again.last != base.LSN(whole) {
			t.Fatalf("prefix of %d bytes: the second recovery differs from the first", n)
		}
	}
}

// framesOf encodes records as a log that starts at LSN 1.
func framesOf(records []Record) (data []byte) {
	for i, rec := range records {
		data = append(data, makeFrame(base.LSN(i+1), rec)...)
	}
	return data
}

func checkTorn(t *testing.T, torn *TornTail, n int, end int64, lsn base.LSN) {
	t.Helper()
	if int64(n) == end {
		if torn != nil {
			t.Fatalf("prefix of %d bytes: %+v, but the records end there", n, *torn)
		}
		return
	}
	want := TornTail{LogFile, end, lsn, int64(n) - end}
	if torn == nil || *torn != want {
		t.Fatalf("prefix of %d bytes: torn %+v, want %+v", n, torn, want)
	}
}

// After a torn tail is truncated, new records follow the last valid one.
func TestAppendAfterTornTail(t *testing.T) {
	records := randomRecords(2, 16)
	data, _ := logOf(t, records)
	disk := diskOf(LogFile, data[:len(data)-1])
	l := mustOpen(t, disk).log
	more := randomRecords(3, 16)
	mustAppend(t, l, more...)
	if got := mustOpen(t, disk); !equalRecords(got.records, append(records[:15:15], more...)) {
		t.Error("the records are not those before the tail and those after")
	}
}

func TestEveryFlippedBitInTheMiddleIsCorrupt(t *testing.T) {
	records := randomRecords(4, 24)
	data, ends := logOf(t, records)
	disk := diskOf(LogFile, data)
	file := disk.Open(LogFile)
	record := 0
	for at := range ends[len(records)-1] {
		if at == ends[record+1] {
			record++
		}
		for bit := range 8 {
			file.FlipBit(at, bit)
			before := contents(disk)
			_, _, err := Open(disk)
			var corrupt *CorruptError
			if !errors.As(err, &corrupt) {
				t.Fatalf("byte %d, bit %d, in LSN %d: %v", at, bit, record+1, err)
			}
			want := CorruptError{LogFile, ends[record], base.LSN(record + 1), corrupt.Reason}
			if *corrupt != want {
				t.Fatalf("byte %d, bit %d, in LSN %d: %v", at, bit, record+1, err)
			}
			if !maps.Equal(before, contents(disk)) {
				t.Fatalf("byte %d, bit %d: the disk was changed", at, bit)
			}
			file.FlipBit(at, bit)
		}
	}
	if got := mustOpen(t, disk); !equalRecords(got.records, records) {
		t.Error("the records differ after all bits were restored")
	}
}

func TestEveryFlippedBitInTheLastRecordIsTorn(t *testing.T) {
	records := randomRecords(5, 24)
	data, ends := logOf(t, records)
	last := ends[len(records)-1]
	for at := last; at < int64(len(data)); at++ {
		for bit := range 8 {
			disk := diskOf(LogFile, data)
			disk.Open(LogFile).FlipBit(at, bit)
			got := mustOpen(t, disk)
			if !equalRecords(got.records, records[:23]) {
				t.Fatalf("byte %d, bit %d: %d records", at, bit, len(got.records))
			}
			checkTorn(t, got.Torn, len(data), last, 24)
		}
	}
}

// After a crash during random appends and syncs, the log is a prefix of the appended records that
// includes all synced ones.
func TestCrashKeepsSyncedRecords(t *testing.T) {
	for seed := range uint64(60) {
		r := sim.NewRand(seed, "test")
		records := randomRecords(seed, 100+r.IntN(100))
		disk := sim.NewDisk()
		l := Create(disk)
		sync := l.BeginSync()
		for _, rec := range records {
			if _, err := l.Append(rec, false); err != nil {
				t.Fatal(err)
			}
			if r.IntN(10) == 0 {
				if err := l.EndSync(sync); err != nil {
					t.Fatal(err)
				}
				sync = l.BeginSync()
			}
		}
		synced := l.SyncedLSN()
		disk.Crash(r)
		got := mustOpen(t, disk)
		n := len(got.records)
		if base.LSN(n) < synced || !equalRecords(got.records, records[:n]) {
			t.Fatalf("seed %d: %d records of %d, synced to %d", seed, n, len(records), synced)
		}
		if err := got.log.EndSync(sync); err == nil || got.log.SyncedLSN() != base.LSN(n) {
			t.Fatalf("seed %d: a sync from before the crash moved the synced LSN", seed)
		}
	}
}

func TestGarbageAfterLastRecord(t *testing.T) {
	records := randomRecords(6, 8)
	data, _ := logOf(t, records)
	name := LogFile
	old := makeFrame(3, records[2])
	later := makeFrame(9, &End{1})
	gap := makeFrame(12, &End{1})
	far := makeFrame(1<<40, &End{1})
	for _, test := range []struct {
		name    string
		tail    string
		corrupt bool
	}{
		{"zeros", string(make([]byte, 5000)), false},
		{"ones", strings.Repeat("\xff", 1000), false},
		{"an old record", string(old), false},
		{"a record with an implausible LSN", string(far), false},
		{"half a record, then zeros", string(later[:10]) + string(make([]byte, 100)), false},
		{"garbage, then the next record", "garbage" + string(later), true},
		{"zeros, then a later record", string(make([]byte, 100)) + string(gap), true},
		{"a record after an LSN gap", string(gap), true},
	} {
		t.Run(test.name, func(t *testing.T) {
			disk := diskOf(name, append(data[:len(data):len(data)], test.tail...))
			_, _, err := Open(disk)
			var corrupt *CorruptError
			if errors.As(err, &corrupt) != test.corrupt {
				t.Fatal(err)
			}
			if err != nil && (corrupt.LSN != 9 || corrupt.Offset != int64(len(data))) {
				t.Fatal(err)
			}
			if err == nil && !equalRecords(mustOpen(t, disk).records, records) {
				t.Error("the records differ")
			}
		})
	}
}

func TestOpenWithMissingFiles(t *testing.T) {
	if _, _, err := Open(sim.NewDisk()); !errors.Is(err, ErrNoLog) {
		t.Errorf("Open of an empty disk: %v", err)
	}
	if got := mustOpen(t, diskOf(LogFile, nil)); len(got.records) != 0 || got.Torn != nil {
		t.Errorf("Open of an empty log: %+v", got)
	}
	if _, _, err := Open(diskOf("log.x", []byte("not ours"))); !errors.Is(err, ErrNoLog) {
		t.Errorf("Open of a disk with other files: %v", err)
	}
	n := newFakeNode()
	n.append(t, randomRecords(1, 10)...)
	n.log.Checkpoint(n.state)
	for what, damage := range map[string]func(*sim.Disk){
		"the checkpoint": func(d *sim.Disk) { d.Remove(CheckpointFile) },
		"the log":        func(d *sim.Disk) { d.Remove(LogFile) },
		"the log's end":  func(d *sim.Disk) { d.Create(LogFile) },
	} {
		disk := n.disk.Clone()
		damage(disk)
		before := contents(disk)
		_, _, err := Open(disk)
		if _, ok := errors.AsType[*CorruptError](err); !ok || !maps.Equal(before, contents(disk)) {
			t.Errorf("without %s: %v", what, err)
		}
	}
}
