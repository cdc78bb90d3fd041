package datadir

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"conclave/engine/internal/node"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/vfs/memfs"
	"conclave/engine/internal/wal"
)

// A manifest says how far each log is durable, and counts the records in the journal.
func TestSaveSyncsTheJournal(t *testing.T) {
	must := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	fs, meta := memfs.New(), &node.Metadata{NextRange: 2, Ranges: make([]node.RangeMetadata, 1)}
	meta.Ranges[0].ID, meta.Ranges[0].Node = 1, 1
	must(Make(fs, "data"))
	d, err := Open(fs, "data", false)
	must(err, d.Create(Shape{Nodes: 1, Replicas: 1}))
	d.Journal.After, d.OnSync = 0, func() {}
	disk := d.newDisk(1, sim.NewDisk())
	log := disk.Create(wal.LogFile)
	disk.Create(wal.CheckpointFile)
	d.PrepareJournal()
	must(disk.Sync(), d.Save(meta), log.Append([]byte("first"), false))

	sync := disk.BeginSync()
	disk.StartSync()
	must(disk.Err(), log.Append([]byte(" second"), false))
	if !disk.Journal() {
		t.Fatal("the journal is not used")
	}
	must(disk.EndSync(sync), d.Save(meta))

	d, err = Open(fs.AfterPowerFailure(nil), "data", false)
	must(err)
	disk = d.newDisk(1, sim.NewDisk())
	must(disk.Load(), d.CheckStamps())
	if got := string(disk.Open(wal.LogFile).Bytes()); got != "first second" {
		t.Errorf("the log has %q", got)
	}
}

// Invalid entries are a torn tail only if no valid one knows that the first of them was durable.
// Several entries share a sync, so that entry may be far from the damage.
func TestJournalTellsDamageFromTornTail(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 1))
		j := &journal{size: 4 << 10, epoch: randomID(random.Uint64())}
		j.reset(1)
		j.synced = headerSize
		var starts, synced []int // of each entry
		for range 1 + random.IntN(12) {
			if random.IntN(3) == 0 {
				j.synced = len(j.contents)
			}
			starts, synced = append(starts, len(j.contents)), append(synced, j.synced)
			j.add(journalEntry{node: 1, bytes: make([]byte, 1+random.IntN(40))})
		}
		ends := append(slices.Clone(starts[1:]), len(j.contents))
		file, first, wasDurable := j.contents[:j.size], random.IntN(len(starts)), false
		for i := first; i < len(starts); i++ {
			if i == first || random.IntN(4) == 0 {
				file[starts[i]+random.IntN(ends[i]-starts[i])] ^= 1 << random.IntN(8)
			} else if synced[i] > starts[first] {
				wasDurable = true
			}
		}
		read := new(journal)
		offset, problem := read.decode(file)
		if (problem != "") != wasDurable || wasDurable && offset != starts[first] ||
			len(read.contents) != starts[first] {
			t.Fatalf("seed %d: entry %d of %v is invalid; their syncs are %v; decode keeps %d bytes: %q",
				seed, first, starts, synced, len(read.contents), problem)
		}
	}
}

// A crash can leave a journal whose entries end too close to its end for the header of another.
func TestJournalThatIsNearlyFullIsRead(t *testing.T) {
	for numFree := range entryHeaderSize + 1 {
		j := &journal{size: 1 << 10}
		j.reset(1)
		j.add(journalEntry{node: 1, bytes: make([]byte, j.size-headerSize-entryHeaderSize-numFree)})
		read := new(journal)
		if _, problem := read.decode(j.contents[:j.size]); problem != "" || !slices.Equal(read.contents, j.contents) {
			t.Errorf("with %d free bytes, decode keeps %d: %q", numFree, len(read.contents), problem)
		}
	}
}
