package datadir

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"conclave/engine/internal/sim"
	"conclave/engine/internal/vfs"
	"conclave/engine/internal/wal"
)

// loggedFile notes the calls that change it.
type loggedFile struct {
	vfs.File
	calls []string
}

func logCalls(w *writer, name string) *loggedFile {
	f := &loggedFile{File: w.file(name)}
	w.open[name] = f
	return f
}

func (f *loggedFile) WriteAt(b []byte, offset int64) (int, error) {
	call := fmt.Sprintf("write %d at %d", len(b), offset)
	if h, problem := decodeHeader(b, 1); problem == "" {
		call = fmt.Sprintf("header %d/%d", h.synced, h.written)
	}
	f.calls = append(f.calls, call)
	return f.File.WriteAt(b, offset)
}

func (f *loggedFile) Truncate(size int64) error {
	f.calls = append(f.calls, fmt.Sprint("cut at ", size))
	return f.File.Truncate(size)
}

func (f *loggedFile) Sync() error {
	f.calls = append(f.calls, "sync")
	return f.File.Sync()
}

// A header never promises more than its file durably has. The log has 10 bytes, is cut, and then grows.
func TestWritesOfAFlush(t *testing.T) {
	for _, c := range []struct {
		kept, added int64
		want        string
	}{
		{10, 0, ""},
		{10, 1, "header 10/11, write 1 at 522, sync, header 11/11"},
		{9, 0, "header 9/9, sync, cut at 521, sync, header 9/9"},
		{0, 0, "header 0/0, sync, cut at 512, sync, header 0/0"},
	} {
		d, _ := newWatchedDir(t)
		disk := fill(t, d.Files(1, sim.NewDisk()))
		log := disk.Open(wal.LogFile)
		must(t, log.Append(make([]byte, 10), false))
		must(t, disk.Sync())
		f := logCalls(&disk.writer, wal.LogFile)
		log.Truncate(c.kept)
		must(t, log.Append(make([]byte, c.added), false))
		must(t, disk.Sync())
		if got := strings.Join(f.calls, ", "); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

// The entries of an epoch are overwritten only once the header of the next is durable.
func TestWritesOfANewEpoch(t *testing.T) {
	j := newJournaled(t)
	f := logCalls(&j.journal.writer, journalFile)
	j.journal.reset(j.run)
	for range 2 {
		j.journal.add(journalEntry{node: 1, bytes: []byte("x")})
		must(t, j.journal.sync(j.journal.end()))
	}
	const want = "write 512 at 0, sync, write 41 at 512, sync, write 41 at 553, sync"
	if got := strings.Join(f.calls, ", "); got != want {
		t.Errorf("got %s", got)
	}
}

func TestDamagedHeaderOfAJournal(t *testing.T) {
	j := &journal{size: 1 << 10}
	j.reset(1)
	file := append(j.contents[:j.size], 0)
	for size, want := range map[int]int{0: 0, headerSize - 1: 0, headerSize: headerSize, j.size + 1: j.size} {
		if offset, problem := new(journal).decode(file[:size]); offset != want || problem == "" {
			t.Errorf("with %d bytes: got %q at %d", size, problem, offset)
		}
	}
	for i := range headerSize {
		file[i]++
		if offset, problem := new(journal).decode(file[:j.size]); offset != 0 || problem == "" {
			t.Errorf("with damage at %d: got %q at %d", i, problem, offset)
		}
		file[i]--
	}
}

// readLog returns the log as another process would find it now.
func (j *journaled) readLog() string {
	d := &Dir{root: j.root.Root}
	must(j.t, d.readManifest())
	disk := d.newDisk(1, sim.NewDisk())
	must(j.t, disk.Load())
	must(j.t, d.CheckStamps())
	return string(disk.Open(wal.LogFile).Bytes())
}

// crash crashes the node during a sync, and recovers it.
func (j *journaled) crash(random *rand.Rand) {
	disk := j.disk
	if random.IntN(2) == 0 {
		disk.StartSync()
	}
	synced, fails := disk.Open(wal.LogFile).SyncedSize(), random.IntN(2) == 0
	if must(j.t, disk.Err()); fails {
		disk.writer.fail(errInjected)
	}
	disk.Crash(random)
	left := disk.Open(wal.LogFile).Size()
	if len(disk.writer.open) > 0 || left < synced || fails && left != synced {
		j.t.Fatalf("%d bytes were synced, and %d are left; the disk fails: %t", synced, left, fails)
	}
	if must(j.t, disk.Load()); disk.Open(wal.LogFile).Size() != left {
		j.t.Fatalf("the crash has left %d bytes, but %d are loaded", left, disk.Open(wal.LogFile).Size())
	}
	must(j.t, disk.Sync())
}

// Each way to sync puts the whole log into the files, and marks it as durable, whatever came before.
func TestRandomSyncs(t *testing.T) {
	for seed := range uint64(20) {
		random, j := rand.New(rand.NewPCG(seed, 1)), newJournaled(t)
		for step, disk := 0, j.disk; step < 30; step++ {
			added := strings.Repeat(string(rune('A'+step)), []int{0, 1, 900, 900, 1100}[random.IntN(5)])
			must(t, disk.Open(wal.LogFile).Append([]byte(added), false))
			switch sync := disk.BeginSync(); random.IntN(6) {
			case 0:
				must(t, disk.Sync())
			case 1:
				must(t, disk.EndSync(sync))
			case 2:
				j.crash(random)
			default:
				disk.StartSync()
				must(t, disk.EndSync(sync))
			}
			want := string(disk.Open(wal.LogFile).Bytes())
			if got := j.readLog(); got != want || disk.durable != (logMark{1, j.run, int64(len(want))}) {
				t.Fatalf("seed %d, step %d: %d of %d bytes, marked as %+v", seed, step, len(got), len(want), disk.durable)
			}
			if j.PrepareJournal() {
				j.save()
			}
		}
	}
}

func TestSyncIsPutOffAgainAfterAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j := newJournaled(t)
		j.Linger()
		j.running.Wait()
		if j.disk.StartSync(); !j.Linger() {
			t.Error("the sync is not put off")
		}
	})
}

// A record may depend on what the manifest lacks, so nothing is written after a failed Save.
func TestNoFlushAfterAFailedSave(t *testing.T) {
	j := newJournaled(t)
	j.root.failing = "rename manifest"
	_ = j.Save(j.meta)
	j.root.calls = nil
	if j.disk.Create("x"); j.disk.Sync() != errInjected || j.root.calls != nil {
		t.Errorf("got %v after %v", j.disk.Err(), j.root.calls)
	}
}

// Windows cannot rename or remove a file that is open.
func TestFilesAreClosedBeforeTheirNameChanges(t *testing.T) {
	for name, change := range map[string]func(w *writer){
		"rename": func(w *writer) { w.rename(wal.LogFile, wal.CheckpointFile) },
		"remove": func(w *writer) { w.remove(wal.LogFile); w.remove(wal.CheckpointFile) },
	} {
		d, root := newWatchedDir(t)
		if change(&fill(t, d.Files(1, sim.NewDisk())).writer); root.open != 0 {
			t.Errorf("%s: %d files are open", name, root.open)
		}
	}
}

// Other files take over the marks of a disk. A mark that a failed flush has advanced would make the
// next start refuse the folder, or let the journal drop entries that no log has.
func TestFailedFlushMarksNothingAsDurable(t *testing.T) {
	for name, flush := range map[string]func(d *Disk) error{
		"Flush":   (*Disk).Flush,
		"Sync":    (*Disk).Sync,
		"EndSync": func(d *Disk) error { return d.EndSync(d.BeginSync()) },
		"StartSync": func(d *Disk) error {
			sync := d.BeginSync()
			d.StartSync()
			return d.EndSync(sync)
		},
	} {
		j := newJournaled(t)
		j.add(10)
		before := j.disk.durable
		j.disk.writer.fail(errInjected)
		for range 2 {
			if err := flush(j.disk); err != errInjected || j.disk.durable != before || !j.disk.lagsJournal() {
				t.Errorf("%s: got %v, the mark %+v, and %d bytes in the file",
					name, err, j.disk.durable, j.disk.inFile.Load())
			}
		}
	}
}

// After a restart, a log gets the new run with its first write. Each way to sync must note that.
func TestFlushMarksTheRunAndThePosition(t *testing.T) {
	for name, flush := range map[string]func(d *Disk) error{
		"Flush":   func(d *Disk) error { return errors.Join(d.buffers.Sync(), d.Flush()) },
		"Sync":    (*Disk).Sync,
		"EndSync": func(d *Disk) error { return d.EndSync(d.BeginSync()) },
	} {
		j := newJournaled(t)
		j.run++
		j.save()
		must(t, j.disk.Open(wal.LogFile).Append([]byte("record"), false))
		must(t, flush(j.disk))
		if want := (logMark{Node: 1, Run: j.run, Position: 6}); j.disk.durable != want {
			t.Errorf("%s: got %+v, want %+v", name, j.disk.durable, want)
		}
	}
}

// A flush runs without the cluster's mutex, so the buffer may change before it writes.
func TestFlushWritesTheBytesOfItsPlan(t *testing.T) {
	j := newJournaled(t)
	log := j.disk.Open(wal.LogFile)
	must(t, log.Append([]byte("planned"), false))
	steps := j.disk.plan(nil)
	log.Truncate(1)
	must(t, log.Append([]byte("others"), false))
	j.disk.run(steps)
	if got := j.readLog(); got != "planned" {
		t.Errorf("the file has %q", got)
	}
}

// The flushes of a disk share its writer, and each starts from what the previous one has written.
func TestFlushWaitsForThePreviousOne(t *testing.T) {
	for name, flush := range map[string]func(*Disk, []step){"inline": (*Disk).run, "background": (*Disk).start} {
		synctest.Test(t, func(t *testing.T) {
			disk := newJournaled(t).disk
			endFirst := make(chan struct{})
			disk.start([]step{func(*writer) { <-endFirst }})
			var hasRun atomic.Bool
			go flush(disk, []step{func(*writer) { hasRun.Store(true) }})
			synctest.Wait()
			isEarly := hasRun.Load()
			close(endFirst)
			synctest.Wait()
			if isEarly || !hasRun.Load() {
				t.Errorf("%s: has run during the first flush: %t, at all: %t", name, isEarly, hasRun.Load())
			}
		})
	}
}

// Once another program has replaced the files, no caller may write or be told of success, whether or
// not the journal has entries to sync.
func TestNothingIsWrittenAfterAReplacement(t *testing.T) {
	for _, hasEntry := range []bool{false, true} {
		j := newJournaled(t)
		if hasEntry {
			j.add(10)
		}
		journal := logCalls(&j.journal.writer, journalFile)
		must(t, j.root.Remove(manifestFile))
		j.root.calls = nil
		for range 2 {
			if j.Save(j.meta) == nil {
				t.Errorf("with an entry: %t; Save succeeds", hasEntry)
			}
		}
		if err := j.journal.sync(j.journal.end()); hasEntry && !errors.Is(err, vfs.ErrReplaced) {
			t.Errorf("the sync of the journal returns %v", err)
		}
		if j.root.calls != nil || journal.calls != nil {
			t.Errorf("with an entry: %t; got %v, and in the journal %v", hasEntry, j.root.calls, journal.calls)
		}
	}
}
