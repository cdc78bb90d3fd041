package wal

import (
	"errors"
	"maps"
	"reflect"
	"slices"
	"testing"

	"conclave/engine/internal/base"
	"conclave/engine/internal/sim"
)

// droppedLog returns a log of n records, of which a checkpoint has dropped the first ten.
func droppedLog(t *testing.T, n int) (*sim.Disk, *Log, []Record) {
	t.Helper()
	disk := sim.NewDisk()
	l := Create(disk)
	records := randomRecords(1, n)
	mustAppend(t, l, records[:10]...)
	if err := l.Checkpoint(nil); err != nil {
		t.Fatal(err)
	}
	mustAppend(t, l, records[10:]...)
	return disk, l, records
}

func TestAbridgedTail(t *testing.T) {
	_, l, records := droppedLog(t, 45)
	for n := range 40 {
		entries := l.AbridgedTail(n)
		want := min(n, 35)
		if len(entries) != want {
			t.Fatalf("AbridgedTail(%d) has %d entries", n, len(entries))
		}
		for i, e := range entries {
			lsn := 45 - want + i + 1
			if e.LSN != base.LSN(lsn) || !reflect.DeepEqual(e.Record, records[lsn-1]) || !e.Synced {
				t.Fatalf("AbridgedTail(%d)[%d] is %+v", n, i, e)
			}
		}
	}
	l.Append(&End{9}, false)
	if e := l.AbridgedTail(2); !e[0].Synced || e[1].Synced {
		t.Errorf("synced: %t, %t", e[0].Synced, e[1].Synced)
	}
	if got, ok := l.Record(46); !ok || !reflect.DeepEqual(got, &End{9}) {
		t.Errorf("record 46 is %v", got)
	}
	for _, lsn := range []base.LSN{0, 10, 47, 1 << 63} {
		if _, ok := l.Record(lsn); ok {
			t.Errorf("there is a record %d", lsn)
		}
	}
}

func TestCorruptIsReversible(t *testing.T) {
	disk, l, _ := droppedLog(t, 25)
	before := contents(disk)
	for lsn := base.LSN(11); lsn <= 25; lsn++ {
		for _, bit := range []int{0, 35, 70, PayloadBit - 1, PayloadBit} {
			if err := l.Corrupt(lsn, bit); err != nil {
				t.Fatal(err)
			}
			if _, ok := l.Record(lsn); ok {
				t.Fatalf("LSN %d, bit %d: the damaged record can be read", lsn, bit)
			}
			if _, _, err := Open(disk.Clone()); (err == nil) != (lsn == 25) {
				t.Fatalf("LSN %d, bit %d: %v", lsn, bit, err)
			}
			// Flipping the same bit on a stopped node repairs the record.
			down := disk.Clone()
			if err := Inspect(down).Corrupt(lsn, bit); err != nil {
				t.Fatal(err)
			}
			if !maps.Equal(before, contents(down)) {
				t.Fatalf("LSN %d, bit %d: the damage cannot be undone", lsn, bit)
			}
			l.Corrupt(lsn, bit)
		}
	}
	if !maps.Equal(before, contents(disk)) {
		t.Error("the damage was not undone")
	}
	for _, lsn := range []base.LSN{0, 10, 26, 1 << 63} {
		if err := l.Corrupt(lsn, 0); !errors.Is(err, ErrNoRecord) {
			t.Errorf("LSN %d: %v", lsn, err)
		}
	}
	for _, bit := range []int{-1, 8 * 1000} {
		if err := l.Corrupt(11, bit); !errors.Is(err, ErrNoRecord) {
			t.Errorf("bit %d: %v", bit, err)
		}
	}
}

// Inspect lists all records despite damage, and does not change the disk.
func TestInspect(t *testing.T) {
	if Inspect(sim.NewDisk()) != nil {
		t.Error("there is a log on an empty disk")
	}
	disk, l, records := droppedLog(t, 25)
	for _, damaged := range [][]base.LSN{
		nil, {11}, {14, 15, 16}, {11, 12}, {19, 20, 25}, {24, 25},
	} {
		isDamaged := map[base.LSN]bool{}
		for _, lsn := range damaged {
			l.Corrupt(lsn, PayloadBit)
			isDamaged[lsn] = true
		}
		before := contents(disk)
		at := base.LSN(10)
		Inspect(disk).Entries(0, func(e Entry) bool {
			at++
			switch {
			case e.LSN != at || e.Offset < 0:
				t.Fatalf("damaged %v: entry %d is %+v", damaged, at, e)
			case isDamaged[at] && e.Record != nil:
				t.Fatalf("damaged %v: entry %d can be read", damaged, at)
			case !isDamaged[at] && !reflect.DeepEqual(e.Record, records[at-1]):
				t.Fatalf("damaged %v: entry %d is %+v", damaged, at, e)
			}
			return true
		})
		want := base.LSN(25)
		if isDamaged[24] && isDamaged[25] {
			want = 24 // two invalid records at the end look like one
		}
		if at != want {
			t.Fatalf("damaged %v: %d entries", damaged, at)
		}
		if !maps.Equal(before, contents(disk)) {
			t.Fatal("the disk was changed")
		}
		for _, lsn := range damaged {
			l.Corrupt(lsn, PayloadBit)
		}
	}
}

func TestInspectTornTail(t *testing.T) {
	data, ends := logOf(t, randomRecords(1, 5))
	l := Inspect(diskOf(LogFile, data[:len(data)-1]))
	entries := l.AbridgedTail(9)
	if len(entries) != 5 {
		t.Fatalf("%d entries", len(entries))
	}
	if want := (Entry{LSN: 5, File: LogFile, Offset: ends[4]}); entries[4] != want {
		t.Errorf("the last entry is %+v", entries[4])
	}
	if !entries[3].Synced || entries[3].Record == nil {
		t.Errorf("the one before it is %+v", entries[3])
	}
}

// After a damaged length field, the next invalid record is counted, but its offset is unknown.
func TestInspectAfterDamagedLength(t *testing.T) {
	_, l, _ := droppedLog(t, 19)
	l.Corrupt(14, 0)
	l.Corrupt(15, PayloadBit)
	entries := Inspect(l.disk).AbridgedTail(9)
	lost := Entry{LSN: 15, Synced: true, File: LogFile, Offset: noOffset}
	if len(entries) != 9 || entries[4] != lost || entries[5].Record == nil {
		t.Errorf("%d entries: %+v", len(entries), entries)
	}
	if err := Inspect(l.disk).Corrupt(15, PayloadBit); !errors.Is(err, ErrNoRecord) {
		t.Errorf("Corrupt of a record with unknown offset: %v", err)
	}
}

// Inspect lists the log even if the checkpoint is damaged.
func TestInspectWithDamagedCheckpoint(t *testing.T) {
	disk, _, records := droppedLog(t, 25)
	disk.Open(CheckpointFile).FlipBit(40, 1)
	entries := Inspect(disk).AbridgedTail(99)
	if len(entries) != 15 || entries[0].LSN != 11 {
		t.Fatalf("%d entries: %+v", len(entries), entries)
	}
	if !reflect.DeepEqual(entries[0].Record, records[10]) {
		t.Errorf("the first is %+v", entries[0])
	}
}

func TestEntriesOfSkipsOtherAndDamagedRecords(t *testing.T) {
	disk, l, _ := droppedLog(t, 10)
	mustAppend(t, l, &End{7}, &Commit{Txn: 8, CommitTS: 7}, &End{7}, &End{7}, &RaftEntry{Record: &Aborted{Txn: 7}})
	if err := errors.Join(l.Corrupt(13, 0), l.Corrupt(14, 0)); err != nil {
		t.Fatal(err)
	}
	var got []base.LSN
	Inspect(disk).EntriesOf(7, func(e Entry) { got = append(got, e.LSN) })
	if want := []base.LSN{11, 15}; !reflect.DeepEqual(got, want) {
		t.Errorf("T7 has the records %v, want %v", got, want)
	}
}

// A crash at the end of an unsynced record keeps that record, and a byte earlier it does not (D1).
func TestCrashAtUnsyncedEnds(t *testing.T) {
	const numSynced, numUnsynced = 12, 3
	for i := range numUnsynced {
		for short := range 2 {
			disk, l, _ := droppedLog(t, numSynced)
			for _, rec := range randomRecords(2, numUnsynced) {
				l.Append(rec, false)
			}
			err := l.TruncateUnsynced(l.UnsyncedEnds()[i] - int64(short))
			last := Inspect(disk).AbridgedTail(1)[0]
			isTorn := last.Record == nil
			if err != nil || int(last.LSN) != numSynced+i+1 || isTorn != (short > 0) {
				t.Errorf("%d bytes before end %d: the log ends with %+v: %v", short, i, last, err)
			}
		}
	}
}

func TestRaftEntryIsDescribedLikeItsRecord(t *testing.T) {
	describe := func(rec Record) []any {
		return []any{IsForced(rec), IsHeuristic(rec), Content(rec, ""), Facts(rec, "").TS, Facts(rec, "").Status, rec.TxnID()}
	}
	for _, rec := range []Record{
		&Committed{Txn: 1, CommitTS: 7, OnePhase: true}, &Committed{Heuristic: true}, &Aborted{Heuristic: true},
		&Aborted{IsNoVote: true, IsUnforced: true}, &AnchorEnd{},
	} {
		if got := describe(&RaftEntry{Term: 2, Index: 3, Record: rec}); !reflect.DeepEqual(got, describe(rec)) {
			t.Errorf("%+v: got %v, want %v", rec, got, describe(rec))
		}
	}
}

func TestAbridgedRecordReadsLikeTheWholeOne(t *testing.T) {
	random := sim.NewRand(1, "writes")
	for _, n := range []int{0, 5, MaxAbridgedWrites, MaxAbridgedWrites + 1, 1000} {
		var writes []base.Write
		for len(writes) < n {
			writes = append(writes, randomWrites(random)...)
		}
		writes = writes[:n]
		prepared := &Prepared{Writes: writes, Reads: randomReads(random)}
		records := []Record{prepared, &Committed{OnePhase: true, Writes: writes}, &RaftEntry{Record: prepared}}
		l := Create(sim.NewDisk())
		mustAppend(t, l, records...)
		for i, e := range l.AbridgedTail(len(records)) {
			if got, want := e.Record.Detail(""), records[i].Detail(""); got != want || NumWrites(e.Record) != n {
				t.Errorf("%q with %d writes, want %q with %d", got, NumWrites(e.Record), want, n)
			}
			if got := WritesOf(Inner(e.Record)); !slices.Equal(got, writes[:min(n, MaxAbridgedWrites)]) {
				t.Errorf("of %d writes, the abridged record has %v", n, got)
			}
			if whole, _ := l.Record(e.LSN); len(WritesOf(Inner(whole))) != n {
				t.Errorf("Record has abridged %d writes", n)
			}
		}
	}
}
