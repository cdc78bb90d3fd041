package datadir

import (
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"conclave/engine/internal/vfs"
	"conclave/engine/internal/wal"
)

// A busy cluster sends its background syncs to the journal (journal.go), and writes the logs only
// now and then. Four rules keep the files consistent:
//
//  1. Bytes in the journal count as synced: no crash of their node discards them.
//  2. Before another file is written, the journal is synced. So no record is durable without those
//     that were in the journal before it, on whichever node.
//  3. A log is its file, overlaid with its entries in the journal.
//  4. An epoch gets no entry before the manifest names it. So a journal of an earlier epoch, which
//     lacks acknowledged commits, is recognized when it is restored from an old copy.

// JournalOptions say when a directory gets a journal, and how large that is.
type JournalOptions struct {
	After int // background syncs
	Size  int // in bytes
}

var defaultJournal = JournalOptions{After: 256, Size: 1 << 20}

func (d *Dir) journalPath() string { return filepath.Join(d.Path, journalFile) }

func (d *Dir) newJournal() *journal {
	return &journal{
		size:   d.Journal.Size,
		writer: writer{fs: d.root, dir: ".", replaced: &d.replaced, open: map[string]vfs.File{}},
	}
}

// PrepareJournal implements node.Store. After a failure the logs are synced directly.
func (d *Dir) PrepareJournal() (needsSave bool) {
	if d.journal != nil {
		return !d.isJournalInManifest() && d.saveErr == nil
	}
	if d.directSyncs < d.Journal.After || d.checkNotReplaced() != nil {
		return false
	}
	j := d.newJournal()
	j.epoch = newRandomID()
	j.reset(d.run)
	d.directSyncs, d.hasJournalFile = 0, true
	if j.create() != nil {
		return false
	}
	d.journal = j
	return true
}

// isJournalInManifest reports whether the manifest names the journal's current epoch.
func (d *Dir) isJournalInManifest() bool {
	return d.journal != nil && d.manifest.JournalEpoch == d.journal.epoch
}

// DropJournal implements node.Store.
func (d *Dir) DropJournal() {
	if d.journal != nil && d.logsHoldJournal() {
		d.journal.writer.closeAll()
		d.journal = nil
	}
}

// readJournal reads the journal that a crash has left, if the manifest refers to one.
func (d *Dir) readJournal() error {
	m, path := d.manifest, d.journalPath()
	b, err := d.root.ReadFile(journalFile)
	switch d.hasJournalFile = err == nil; {
	case errors.Is(err, fs.ErrNotExist) && m.Journal != 0:
		return damageError(path, 0, "the file is missing")
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return ioError(d.Path, err)
	}
	j := d.newJournal()
	offset, problem := j.decode(b)
	for e := range j.entries() {
		if j.run == m.Run && e.generation > m.Generation {
			return mismatchError("%s is older than %s", d.manifestPath(), path)
		}
	}
	// The journal is one epoch ahead from its reset until the next Save. The first epoch of a
	// journal is random, so that of another journal is far away.
	const maxEpochs = 1 << 32
	isCurrent := m.JournalEpoch == 0 || j.epoch == m.JournalEpoch || j.epoch == m.JournalEpoch+1
	switch {
	case m.Journal == 0: // it was about to be used, or to be removed
		return nil
	case problem != "":
		return damageError(path, int64(offset), problem)
	case !isCurrent && m.JournalEpoch-j.epoch < maxEpochs:
		return mismatchError("%s is older than %s", path, d.manifestPath())
	case !isCurrent || j.run != m.Journal && j.run != m.Run:
		return mismatchError("%s and %s are of different copies of the folder", path, d.manifestPath())
	}
	d.journal = j
	return nil
}

// logsHoldJournal reports whether all entries of the journal are durable in the logs' files.
func (d *Dir) logsHoldJournal() bool { return !slices.ContainsFunc(d.disks, (*Disk).lagsJournal) }

func (d *Disk) lagsJournal() bool { return d.inFile.Load() < d.inJournal }

// makeJournalSpace reports whether the journal has space for n more bytes. If it is full, the logs
// are flushed in the background, and it is reset once they have been.
func (d *Dir) makeJournalSpace(n int64) bool {
	j := d.journal
	switch {
	case n > int64(j.size/4):
		return false
	case j.run == d.run && j.hasSpace(n): // the journal of an earlier run may end in a torn tail
		return true
	case d.logsHoldJournal():
		j.reset(d.run)
		return false // until the manifest names the new epoch
	}
	for _, disk := range d.disks {
		// A disk with directory operations is about to flush anyway, or has failed to recover.
		isPlanned := disk.files[wal.LogFile].durable >= disk.inJournal
		if !isPlanned && len(disk.dirOps) == 0 {
			disk.start(disk.plan(nil))
		}
	}
	return false
}

// Journal implements node.Files.
func (d *Disk) Journal() bool {
	dir := d.dir
	if !dir.isJournalInManifest() || dir.saveErr != nil {
		return false
	}
	f, log := d.files[wal.LogFile], d.buffers.Open(wal.LogFile)
	from := max(d.inFile.Load(), d.inJournal)
	const filesOutsideCheckpoint = 2
	if len(d.dirOps) > 0 || len(d.files) > filesOutsideCheckpoint || f.start != log.Start() ||
		from < f.start || f.run != dir.run {
		return false
	}
	if d.IsIdle() { // otherwise the flush in flight checks
		if d.writer.check(wal.LogFile, f.offset(f.end)); d.writer.err != nil {
			return false
		}
	}
	n := log.Size() - from
	if !dir.makeJournalSpace(n) || d.buffers.Sync() != nil {
		return false
	}
	if n > 0 {
		dir.journal.add(journalEntry{
			node: d.id, generation: dir.manifest.Generation,
			position: from, bytes: log.View(from, int(n), new([]byte)),
		})
		d.inJournal = log.Size()
	}
	return true
}

// syncJournal returns a step that syncs the entries that the journal has now.
func (d *Dir) syncJournal() step {
	j, end := d.journal, d.journal.end()
	return func(w *writer) {
		if w.err == nil {
			w.err = j.sync(end)
		}
	}
}

// overlayJournal applies the node's entries to records, the part of its log from position start on.
// The result is not shorter, and anything after the first valid bytes is a torn tail.
func (d *Disk) overlayJournal(records []byte, start, valid int64) ([]byte, error) {
	for e := range d.dir.journal.entries() {
		end := e.position + int64(len(e.bytes))
		if e.node != d.id || end <= start {
			continue
		}
		if e.position > start+valid {
			return nil, mismatchError("%s is older than %s", d.path(wal.LogFile), d.dir.journalPath())
		}
		added := e.bytes[max(0, start-e.position):]
		n := copy(records[end-start-int64(len(added)):], added)
		records, valid, d.inJournal = append(records, added[n:]...), max(valid, end-start), end
	}
	return records, nil
}
