package sim

import (
	"errors"
	"fmt"
	"slices"
	"sort"

	"conclave/engine/internal/codec"
)

// Disk is the simulated disk of one node: a set of named, append-only files in memory. It tracks
// which bytes have been synced, because a crash keeps those and may lose the rest.
//
//	log.00000001   ████████████████▒▒▒▒▒▒▒▒░░░░
//	               synced          │       │  └─ size
//	                               │       └─ a sync that started at this size is in flight
//	                               └─ a crash can truncate at any byte from here on
//
// # Crashes
//
// A crash keeps each file's synced bytes and a random prefix of its unsynced bytes, chosen
// independently per file (rule D1 in protocol.md). The surviving bytes count as synced
// afterwards.
//
// Create, Rename, Remove, Truncate and DropBefore are atomic and durable when they return, as if
// the caller had synced a journaled directory each time. This is the only way in which the disk is
// more forgiving than a real one. Renaming a file with unsynced bytes therefore panics: it is a
// classic bug on real disks, and the simulation could not expose it.
//
// # Faults
//
// With DiskFull an append fails and writes nothing, unless it is a decision record that fits into a
// small reserve (rule W3). With DiskFail a sync fails and makes nothing durable. FlipBit simulates
// bit rot.
type Disk struct {
	files      []*File // sorted by name
	chunks     *ChunkPool
	mode       DiskMode
	reserve    int    // bytes left for decision records while the disk is full
	generation uint64 // incremented by a crash or a truncation, which voids syncs in flight
}

// DiskMode is the fault injected into a disk, if any.
type DiskMode uint8

// The disk modes.
const (
	DiskOK DiskMode = iota
	DiskFull
	DiskFail
)

// String returns the mode's keyword in the DISK statement.
func (m DiskMode) String() string { return [...]string{"OK", "FULL", "FAIL"}[m] }

// DiskReserve is the space that a full disk keeps for decision records (rule W3), which take a few
// tens of bytes each.
const DiskReserve = 1 << 20

var (
	// ErrDiskFull means that an append did not fit. Nothing was written.
	ErrDiskFull = errors.New("sim: disk full")
	// ErrDiskSync means that a sync failed. It must not be retried for the same bytes (rule W3).
	ErrDiskSync = errors.New("sim: disk sync failed")
	// ErrSyncLost means that the disk crashed while the sync was in flight.
	ErrSyncLost = errors.New("sim: disk crashed during the sync")
)

// NewDisk returns an empty, healthy disk.
func NewDisk() *Disk { return new(ChunkPool).NewDisk() }

// NewDisk returns an empty, healthy disk that allocates from the pool.
func (c *ChunkPool) NewDisk() *Disk { return &Disk{chunks: c} }

// SetMode sets the disk's mode and refills the reserve.
func (d *Disk) SetMode(m DiskMode) { d.mode, d.reserve = m, DiskReserve }

// Mode returns the disk's mode.
func (d *Disk) Mode() DiskMode { return d.mode }

// Bytes returns the total size of all files.
func (d *Disk) Bytes() (n int64) {
	for _, f := range d.files {
		n += f.size - f.start
	}
	return n
}

// Files returns the files sorted by name, in a new slice.
func (d *Disk) Files() []*File { return append([]*File(nil), d.files...) }

// Open returns the named file, or nil if it does not exist.
func (d *Disk) Open(name string) *File {
	if i, ok := d.find(name); ok {
		return d.files[i]
	}
	return nil
}

// Create creates an empty file, replacing any file of that name.
func (d *Disk) Create(name string) *File {
	d.Remove(name)
	f := &File{name: name, disk: d}
	i, _ := d.find(name)
	d.files = slices.Insert(d.files, i, f)
	return f
}

// Load creates a synced file whose contents begin at offset start, whatever the disk's mode is.
func (d *Disk) Load(name string, start int64, contents []byte) {
	f, mode := d.Create(name), d.mode
	f.start, f.base, f.size, d.mode = start, start, start, DiskOK
	_ = f.Append(contents, false) // only a full disk rejects it
	f.synced, d.mode = f.size, mode
}

// LoadReadOnly creates a synced file that will not be changed. It keeps contents without a copy.
func (d *Disk) LoadReadOnly(name string, contents []byte) {
	f := d.Create(name)
	f.readOnly, f.size, f.synced = contents, int64(len(contents)), int64(len(contents))
}

// LastKnownSync implements wal.Disk. A simulated disk keeps no record of its syncs across a crash.
func (d *Disk) LastKnownSync(string) (offset int64, known bool) { return 0, false }

// Remove deletes the named file, if it exists, and frees its memory.
func (d *Disk) Remove(name string) {
	i, ok := d.find(name)
	if !ok {
		return
	}
	f := d.files[i]
	d.files = slices.Delete(d.files, i, i+1)
	d.chunks.put(f.chunks)
	*f = File{name: f.name}
}

// Rename renames a file, replacing any file with the new name. The file must be fully synced.
func (d *Disk) Rename(from, to string) {
	f := d.Open(from)
	switch {
	case f == nil:
		panic("sim: rename of " + from + ", which does not exist")
	case f.synced < f.size:
		panic(fmt.Sprintf("sim: rename of %s, synced to %d of %d bytes", from, f.synced, f.size))
	case from == to:
		return
	}
	d.Remove(to)
	i, _ := d.find(from)
	d.files = slices.Delete(d.files, i, i+1)
	i, _ = d.find(to)
	d.files = slices.Insert(d.files, i, f)
	f.name = to
}

// find returns the index at which name is or would be in d.files, and whether it is there.
func (d *Disk) find(name string) (int, bool) {
	i := sort.Search(len(d.files), func(i int) bool { return d.files[i].name >= name })
	return i, i < len(d.files) && d.files[i].name == name
}

// Sync is a sync in flight. It lists the data that will be durable when it completes.
type Sync struct {
	generation uint64
	first      extent   // almost always the only extent
	more       []extent // any further extents
}

// extent is the first size bytes of a file.
type extent struct {
	file *File
	size int64
}

// BeginSync starts a sync. Everything written so far becomes durable when EndSync completes it.
func (d *Disk) BeginSync() Sync {
	s := Sync{generation: d.generation}
	for _, f := range d.files {
		switch {
		// The file has nothing to sync.
		case f.synced == f.size:
		case s.first.file == nil:
			s.first = extent{f, f.size}
		default:
			s.more = append(s.more, extent{f, f.size})
		}
	}
	return s
}

// EndSync completes a sync. It fails, and makes nothing durable, if the disk is failing or has
// crashed since BeginSync.
func (d *Disk) EndSync(s Sync) error {
	switch {
	case d.mode == DiskFail:
		return ErrDiskSync
	case s.generation != d.generation:
		return ErrSyncLost
	}
	s.first.sync()
	for _, e := range s.more {
		e.sync()
	}
	return nil
}

// Sync syncs all files instantly. A disk has at most three files, so visiting all is cheaper than
// tracking the dirty ones.
func (d *Disk) Sync() error {
	if d.mode == DiskFail {
		return ErrDiskSync
	}
	for _, f := range d.files {
		f.synced = f.size
	}
	return nil
}

func (e extent) sync() {
	if f := e.file; f != nil && f.disk != nil && e.size > f.synced {
		f.synced = e.size
	}
}

// Crash keeps each file's synced bytes and a random prefix of the rest (rule D1). It draws one
// random number per file with unsynced bytes, in name order.
func (d *Disk) Crash(random interface{ IntN(n int) int }) {
	for _, f := range d.files {
		if unsynced := f.size - f.synced; unsynced > 0 {
			f.truncate(f.synced + int64(random.IntN(int(unsynced)+1)))
			f.synced = f.size
		}
	}
	d.generation++
}

// AppendSynced appends an encoding of the data that survives any crash.
func (d *Disk) AppendSynced(b []byte) []byte {
	for _, f := range d.files {
		b = codec.AppendUint(codec.AppendString(b, f.name), uint64(f.start))
		b = codec.AppendUint(b, uint64(f.synced))
		b = append(b, f.View(f.start, int(f.synced-f.start), new([]byte))...)
	}
	return b
}

// Clone returns a deep copy of the disk. Syncs in flight are not valid for the copy.
func (d *Disk) Clone() *Disk {
	c := *d
	c.generation++
	c.files, c.chunks = nil, new(ChunkPool)
	for _, f := range d.files {
		g := *f
		g.disk, g.chunks = &c, nil
		for _, chunk := range f.chunks {
			g.chunks = append(g.chunks, slices.Clone(chunk))
		}
		g.resetTail()
		c.files = append(c.files, &g)
	}
	return &c
}
