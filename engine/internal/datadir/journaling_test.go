package datadir

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"conclave/engine/internal/node"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/vfs"
	"conclave/engine/internal/wal"
)

// journaled is a folder of one node, whose manifest names a journal of 4 KiB.
type journaled struct {
	*Dir
	t    *testing.T
	root *watchedRoot
	disk *Disk
	meta *node.Metadata
}

func newJournaled(t *testing.T) *journaled {
	d, root := newWatchedDir(t)
	j := &journaled{Dir: d, t: t, root: root, disk: fill(t, d.Files(1, sim.NewDisk()))}
	j.meta = &node.Metadata{NextRange: 2, Ranges: make([]node.RangeMetadata, 1)}
	j.meta.Ranges[0].ID, j.meta.Ranges[0].Node = 1, 1
	d.Journal = JournalOptions{Size: 4 << 10}
	d.PrepareJournal()
	j.save()
	t.Cleanup(d.CloseDisks)
	return j
}

func (j *journaled) save() { must(j.t, j.Save(j.meta)) }

// add appends n bytes to the log, and reports whether the journal takes them.
func (j *journaled) add(n int) bool {
	must(j.t, j.disk.Open(wal.LogFile).Append([]byte(strings.Repeat("x", n)), false))
	return j.disk.Journal()
}

func (j *journaled) countEntries() int { return len(slices.Collect(j.journal.entries())) }

// A sync goes to the journal only if appending to the log is all that it has to do.
func TestWhatTheJournalTakes(t *testing.T) {
	for name, change := range map[string]func(j *journaled){
		"":                         func(*journaled) {},
		"a new epoch":              func(j *journaled) { j.journal.reset(j.run) },
		"a failed Save":            func(j *journaled) { j.saveErr = errInjected },
		"a pending rename":         func(j *journaled) { j.disk.dirOps = []step{func(*writer) {}} },
		"a checkpoint in progress": func(j *journaled) { j.disk.Create("next"); must(t, j.disk.Sync()) },
		"a log that starts later":  func(j *journaled) { j.disk.files[wal.LogFile].start-- },
		"bytes before the file":    func(j *journaled) { j.disk.inFile.Store(-1); j.disk.inJournal = -1 },
		"a log of another run":     func(j *journaled) { j.disk.files[wal.LogFile].run++ },
		"a journal of another run": func(j *journaled) { j.journal.run++ },
		"a deleted log":            func(j *journaled) { must(t, j.root.Remove("n1/log")) },
		"a failing disk":           func(j *journaled) { j.disk.buffers.SetMode(sim.DiskFail) },
	} {
		j := newJournaled(t)
		change(j)
		if isTaken := j.add(10); isTaken != (name == "") || isTaken != (j.countEntries() == 1) {
			t.Errorf("%s: the journal has %d entries, and returns %t", name, j.countEntries(), isTaken)
		}
	}
}

func TestJournalThatFillsUp(t *testing.T) {
	j := newJournaled(t)
	quarter := j.journal.size / 4
	if j.add(quarter+1) || j.disk.Sync() != nil || !j.add(0) || j.countEntries() != 0 {
		t.Fatal("neither a long append nor an empty one may get an entry")
	}
	rest := j.journal.size - headerSize - 3*quarter - 4*entryHeaderSize
	for range 3 {
		j.add(quarter)
	}
	if j.journal.hasSpace(int64(rest+1)) || !j.add(rest) || j.countEntries() != 4 {
		t.Fatal("the entries do not fill the journal exactly")
	}
	if j.DropJournal(); j.journal == nil || j.PrepareJournal() {
		t.Fatal("the journal is dropped, or needs a Save, although the log lacks its entries")
	}
	epoch := j.journal.epoch
	if j.add(1) || j.journal.epoch != epoch || j.disk.Err() != nil || j.disk.lagsJournal() {
		t.Fatal("a full journal must have the log flushed, and be kept until then")
	}
	if j.add(1) || j.journal.epoch != epoch+1 || !j.PrepareJournal() {
		t.Fatal("the next epoch must wait for the manifest")
	}
	if j.saveErr = errInjected; j.PrepareJournal() {
		t.Fatal("a failed Save must not be repeated for the journal's sake")
	}
	if j.save(); !j.add(1) || j.countEntries() != 1 {
		t.Fatal("the next epoch is not used")
	}
	must(t, j.disk.Sync())
	open := j.root.open
	j.DropJournal()
	j.save()
	if _, err := j.root.ReadFile(journalFile); j.root.open != open-1 || err == nil {
		t.Errorf("the file of a dropped journal is still open, or still there: %v", err)
	}
}

// The flush that a full journal asks for is started once, and not at all if another one is due.
func TestFlushesForAFullJournal(t *testing.T) {
	for name, change := range map[string]func(d *Disk){
		"":                 func(*Disk) {},
		"a planned flush":  func(d *Disk) { d.plan(nil) },
		"a pending rename": func(d *Disk) { d.dirOps = []step{func(*writer) {}} },
	} {
		j := newJournaled(t)
		j.add(10)
		j.journal.run++
		change(j.disk)
		before := j.disk.done
		if j.makeJournalSpace(1) || (j.disk.done != before) != (name == "") {
			t.Errorf("%s: a flush is started: %t", name, j.disk.done != before)
		}
	}
}

func TestWhenAJournalIsCreated(t *testing.T) {
	for name, change := range map[string]func(d *Dir, root *watchedRoot){
		"":                    func(*Dir, *watchedRoot) {},
		"one sync too few":    func(d *Dir, _ *watchedRoot) { d.directSyncs-- },
		"a replaced manifest": func(_ *Dir, root *watchedRoot) { must(t, root.Remove(manifestFile)) },
		"a failure":           func(_ *Dir, root *watchedRoot) { root.failing = "rename journal" },
	} {
		d, root := newWatchedDir(t)
		d.Journal.Size, d.directSyncs = 4<<10, d.Journal.After
		change(d, root)
		if needsSave := d.PrepareJournal(); needsSave != (name == "") || needsSave != (d.journal != nil) {
			t.Errorf("%s: got %t", name, needsSave)
		}
		if root.failing = ""; name == "a failure" && d.PrepareJournal() {
			t.Error("the next attempt does not wait for as many syncs again")
		}
		if must(t, d.Close()); root.open != 0 {
			t.Errorf("%s: %d files are open", name, root.open)
		}
	}
}

// The manifest has the run 2, and names the epoch 2^40 of a journal of run 1.
func TestWhichJournalBelongsToTheManifest(t *testing.T) {
	const epoch, older, foreign = 1 << 40, "journal is older than", "different copies"
	for _, c := range []struct {
		run, epoch randomID
		generation uint64 // of its entry
		want       string
	}{
		{1, epoch, 5, ""}, {2, epoch + 1, 5, ""}, {1, epoch, 6, ""}, {2, epoch, 6, "manifest is older than"},
		{1, epoch - 1, 5, older}, {1, epoch - 1<<32 + 1, 5, older},
		{1, epoch - 1<<32, 5, foreign}, {1, epoch + 2, 5, foreign}, {3, epoch, 5, foreign},
	} {
		d, _ := newWatchedDir(t)
		written := &journal{size: 1 << 10, epoch: c.epoch - 1}
		written.reset(c.run)
		written.add(journalEntry{node: 1, generation: c.generation})
		must(t, replaceFile(d.root, journalFile, written.contents[:written.size]))
		d.manifest = &manifest{Run: 2, Generation: 5, Journal: 1, JournalEpoch: epoch}
		if err := d.readJournal(); (d.journal != nil) != (c.want == "") || (err == nil) != (c.want == "") ||
			!strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

// A write of the old epoch that ends after a reset makes nothing of the new one durable.
func TestResetDuringASync(t *testing.T) {
	j := newJournaled(t)
	j.add(10)
	w := &j.journal.writer
	w.open[journalFile] = syncHook{w.open[journalFile], func() { j.journal.reset(j.run) }}
	if must(t, j.journal.sync(j.journal.end())); j.journal.synced != 0 {
		t.Errorf("%d bytes count as durable", j.journal.synced)
	}
}

// syncHook is a file that calls a function in place of a sync.
type syncHook struct {
	vfs.File
	call func()
}

func (f syncHook) Sync() error {
	f.call()
	return nil
}

// The entries are random parts of two logs, which overlap each other and the file.
func TestOverlayOfRandomEntries(t *testing.T) {
	const log = "abcdefghijklmnopqrstuvwxyz0123456789"
	random := rand.New(rand.NewPCG(1, 2))
	for range 1000 {
		d := &Dir{journal: &journal{size: 4 << 10}}
		d.journal.reset(1)
		start, valid, torn := random.IntN(6), random.IntN(6), strings.Repeat("?", random.IntN(6))
		end, inJournal, hasGap := start+valid, 0, false
		for position := random.IntN(8); random.IntN(4) > 0 && position < 30; {
			next := position + 1 + random.IntN(5)
			d.journal.add(journalEntry{node: 2, position: int64(position), bytes: []byte("other")})
			d.journal.add(journalEntry{node: 1, position: int64(position), bytes: []byte(log[position:next])})
			if hasGap = hasGap || position > end; next > start {
				end, inJournal = max(end, next), next
			}
			position = next
		}
		disk := d.newDisk(1, nil)
		got, err := disk.overlayJournal([]byte(log[start:start+valid]+torn), int64(start), int64(valid))
		want := log[start:end] + torn[min(len(torn), end-start-valid):]
		if (err != nil) != hasGap || !hasGap && (string(got) != want || disk.inJournal != int64(inJournal)) {
			t.Fatalf("got %q up to %d, %v; want %q up to %d", got, disk.inJournal, err, want, inJournal)
		}
	}
}
