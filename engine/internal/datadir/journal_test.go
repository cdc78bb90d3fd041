package datadir

import (
	"errors"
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
	d.MaybeCreateJournal()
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
