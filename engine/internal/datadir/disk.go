package datadir

import (
	"path/filepath"
	"slices"
	"sync/atomic"

	"conclave/engine/internal/base"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/vfs"
	"conclave/engine/internal/wal"
)

// Disk is the directory of one node. It implements node.Files.
//
// The contents of its files are buffered in a simulated disk, from which package wal reads and to
// which it appends. A flush makes the files equal to the buffers, durably. It is planned as a list
// of steps while the cluster's mutex is held; the steps carry copies of the bytes, so they can run
// without the mutex. Flushes run one at a time, in order.
type Disk struct {
	buffers *sim.Disk
	dir     *Dir
	id      base.NodeID
	files   map[string]*file // by name
	dirOps  []step           // the creations, renames and removals since the last flush
	// logLimit is the end of the log as the node's last crash left it, or noLimit. A failed flush
	// may have left more in the file, on which nothing depends.
	logLimit int64
	// durable is the end of the records on which other files may depend. No crash loses one.
	durable logMark
	// The log is durable in its file up to inFile, and its entries in the journal end at inJournal.
	inFile    atomic.Int64
	inJournal int64

	// writer belongs to the last background flush until done is closed.
	writer  writer
	done    chan struct{}
	started bool // StartSync has started the sync that EndSync will complete
}

const noLimit = 1<<63 - 1

// step is a part of a flush.
type step func(*writer)

// file is the state of a real file once the planned flushes have run.
type file struct {
	header
	durable int64 // the position up to which it equals its buffer, durably
	end     int64 // the position of its end
}

func (d *Dir) newDisk(id base.NodeID, buffers *sim.Disk) *Disk {
	disk := &Disk{
		buffers: buffers, dir: d, id: id, files: map[string]*file{}, logLimit: noLimit,
		writer: writer{
			fs: d.root, dir: id.String(), replaced: &d.replaced, open: map[string]vfs.File{},
		},
		durable: logMark{Node: id}, done: make(chan struct{}),
	}
	close(disk.done)
	d.disks = append(d.disks, disk)
	return disk
}

// path returns the path of a file, for messages.
func (d *Disk) path(name string) string { return filepath.Join(d.dir.Path, d.writer.path(name)) }

// Open returns the buffer of a file, or nil.
func (d *Disk) Open(name string) *sim.File { return d.buffers.Open(name) }

// Create creates an empty file.
func (d *Disk) Create(name string) *sim.File {
	empty := header{stamp: d.dir.stamp()}
	d.files[name] = &file{header: empty}
	d.dirOps = append(d.dirOps, func(w *writer) {
		w.create(name)
		w.write(name, empty.encode(d.id), 0)
		w.sync(name)
	})
	return d.buffers.Create(name)
}

// Remove removes a file, if it exists.
func (d *Disk) Remove(name string) {
	if d.files[name] != nil {
		delete(d.files, name)
		d.dirOps = append(d.dirOps, func(w *writer) { w.remove(name) })
		d.buffers.Remove(name)
	}
}

// Rename renames a file, which must be synced.
func (d *Disk) Rename(from, to string) {
	d.buffers.Rename(from, to)
	d.files[to] = d.files[from]
	delete(d.files, from)
	d.dirOps = append(d.dirOps, func(w *writer) { w.rename(from, to) })
}

// LastKnownSync returns the position up to which a file is known to have been durable.
func (d *Disk) LastKnownSync(name string) (position int64, known bool) {
	return min(max(d.files[name].synced, d.inJournal), d.logLimit), true
}

// BeginSync notes what the next EndSync makes durable.
func (d *Disk) BeginSync() sim.Sync { return d.buffers.BeginSync() }

// EndSync completes a sync. It waits for the flush that StartSync has started, or else flushes.
func (d *Disk) EndSync(s sim.Sync) error {
	if !d.started {
		d.run(d.plan(nil))
	}
	d.started = false
	if d.Err() != nil {
		return d.Err()
	}
	defer d.noteDurable()
	return d.buffers.EndSync(s)
}

// noteDurable is called after a successful flush. What the simulation regards as unsynced does not
// count, because Crash may still discard it.
func (d *Disk) noteDurable() {
	d.durable.Run = d.files[wal.LogFile].run
	d.durable.Position = d.buffers.Open(wal.LogFile).SyncedSize()
}

// Sync flushes, and marks the buffers as synced.
func (d *Disk) Sync() error {
	if err := d.Flush(); err != nil {
		return err
	}
	defer d.noteDurable()
	return d.buffers.Sync()
}

// Flush flushes on the calling goroutine.
func (d *Disk) Flush() error {
	d.run(d.plan(nil))
	if d.Err() == nil {
		d.noteDurable()
	}
	return d.Err()
}

// StartSync syncs the journal in the background if that takes the new records, and else flushes.
func (d *Disk) StartSync() {
	d.started, d.dir.linger.hasWaited = true, false
	if !d.Journal() {
		d.dir.directSyncs++
		d.start(d.plan(nil))
		return
	}
	f := d.files[wal.LogFile]
	size := f.offset(f.end)
	d.start([]step{d.dir.syncJournal(), func(w *writer) { w.check(wal.LogFile, size) }})
}

// start runs steps on a new goroutine, and then calls Dir.OnSync.
func (d *Disk) start(steps []step) {
	previous, done := d.done, make(chan struct{})
	d.done = done
	d.dir.running.Go(func() {
		<-previous
		for _, s := range steps {
			s(&d.writer)
		}
		close(done)
		d.dir.OnSync()
	})
}

// IsIdle reports whether the background flushes have ended.
func (d *Disk) IsIdle() bool {
	select {
	case <-d.done:
		return true
	default:
		return false
	}
}

// Err waits for the background flushes, and returns the first error since Load.
func (d *Disk) Err() error {
	<-d.done
	return d.writer.err
}

func (d *Disk) run(steps []step) {
	<-d.done
	for _, s := range steps {
		s(&d.writer)
	}
}

// Crash keeps the synced bytes of each file and a random prefix of the others, as a simulated disk
// does, and closes the files. If they cannot be written, only the synced bytes of the log are kept.
func (d *Disk) Crash(random interface{ IntN(n int) int }) {
	synced := map[string]int64{}
	for _, f := range d.buffers.Files() {
		synced[f.Name()] = f.SyncedSize()
	}
	d.buffers.Crash(random)
	d.started = false
	d.run(d.plan(synced))
	log := d.buffers.Open(wal.LogFile)
	d.writer.sync(wal.LogFile) // for its header
	d.writer.check(wal.LogFile, d.files[wal.LogFile].offset(log.Size()))
	d.writer.closeAll()
	if d.writer.err != nil {
		log.Truncate(synced[wal.LogFile])
		if d.dir.replaced.Load() == nil { // a checkpoint may be what has filled the disk
			_ = d.writer.fs.Remove(d.writer.path(wal.CheckpointFile + tempSuffix))
		}
	}
	d.logLimit = log.Size()
}

// plan returns the steps of a flush. The headers record the end of each file as synced, unless
// synced has an earlier position for it, because its last record may be torn.
func (d *Disk) plan(synced map[string]int64) (steps []step) {
	err := d.dir.saveErr
	if err == nil && (len(d.dirOps) > 0 || d.dir.replaced.Load() != nil) {
		err = d.dir.checkNotReplaced()
	}
	if err != nil {
		return []step{func(w *writer) { w.fail(err) }}
	}
	steps = append(steps, d.dir.syncJournal())
	// The directory comes before the files: the log may drop its records only after the checkpoint
	// that replaces them durably has its name.
	if len(d.dirOps) > 0 {
		steps, d.dirOps = append(append(steps, d.dirOps...), (*writer).syncDir), nil
	}
	for _, buffer := range d.buffers.Files() {
		f, end := d.files[buffer.Name()], buffer.Size()
		next := header{start: buffer.Start(), synced: end, written: end, stamp: f.stamp}
		if position, ok := synced[buffer.Name()]; ok {
			next.synced = position
		}
		// Until this run has saved a manifest, the one that Open has read may not be durable. The
		// repairs of recovery therefore keep the old stamp, and the old format.
		hasSaved := d.dir.run != 0
		if *f == (file{next, end, end}) && !(hasSaved && f.isFormat1()) {
			continue
		}
		if hasSaved {
			next.stamp = d.dir.stamp()
		}
		steps = append(steps, d.planFile(buffer, *f, next))
		*f = file{next, end, end}
	}
	log := d.files[wal.LogFile]
	if log == nil { // the node is being created
		return steps
	}
	end := log.end
	return append(steps, func(w *writer) {
		if w.err == nil {
			d.inFile.Store(end)
		}
	})
}

// planFile returns the step that changes a file from the state old to the contents of its buffer,
// with the header next.
func (d *Disk) planFile(buffer *sim.File, old file, next header) step {
	name, end, after := buffer.Name(), buffer.Size(), next.encode(d.id)
	oldSize, newSize := old.offset(old.end), next.offset(end)
	// A checkpoint has dropped the beginning of the log, so that only the few later records are
	// copied, or the file is upgraded from format 1.
	if next.start != old.start || next.size() != old.size() {
		contents := buffer.Bytes()
		return func(w *writer) {
			w.check(name, oldSize)
			w.replace(name, after, contents)
		}
	}
	from := min(old.durable, end)
	var scratch []byte
	added := buffer.View(from, int(end-from), &scratch)
	if scratch == nil { // the view aliases the buffer
		added = slices.Clone(added)
	}
	// The last known sync must never promise more than the file has, so it is lowered before the
	// file is cut, and raised after the sync.
	lowersSync := next.synced < old.synced
	next.synced = min(next.synced, old.synced)
	before, offset := next.encode(d.id), next.offset(from)
	return func(w *writer) {
		w.check(name, oldSize)
		w.write(name, before, 0)
		if lowersSync {
			w.sync(name)
		}
		w.write(name, added, offset)
		if oldSize > newSize {
			w.truncate(name, newSize)
		}
		w.sync(name)
		w.check(name, newSize) // a write to a deleted file succeeds, but is lost
		w.write(name, after, 0)
	}
}
