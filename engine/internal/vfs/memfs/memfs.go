// Package memfs is a vfs.System in memory, for tests. It tracks what has been synced, so it can
// show what a power failure would leave, and it can fail any operation.
package memfs

import (
	"errors"
	"io/fs"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"

	"conclave/engine/internal/vfs"
)

// sectorSize is the unit that a disk writes atomically.
const sectorSize = 512

// ErrSkip, returned by FS.Before, makes an operation succeed without any effect.
var ErrSkip = errors.New("skip the operation")

// FS is a file system with relative, slash-separated paths. Its root is ".".
type FS struct {
	// Before, if not nil, is called before each operation, which fails if it returns an error. op is
	// the name of the method. It may block and may call AfterPowerFailure.
	Before func(op, path string) error

	mu            sync.Mutex
	live, durable map[string]*inode // by path
	locked        map[string]bool
}

type inode struct {
	isDir        bool
	data, synced []byte
	dirty        map[int]bool // the sectors written since the last sync
}

// New returns an empty file system.
func New() *FS {
	root := map[string]*inode{".": {isDir: true}}
	return &FS{live: root, durable: maps.Clone(root), locked: map[string]bool{}}
}

// AfterPowerFailure returns what a power failure could leave now; m is not affected. Each unsynced
// change to a name, a file's size or a sector survives or not, independently. If random is nil,
// none does.
func (m *FS) AfterPowerFailure(random *rand.Rand) *FS {
	m.mu.Lock()
	defer m.mu.Unlock()
	survives := func() bool { return random != nil && random.IntN(2) == 0 }
	paths := maps.Clone(m.live)
	maps.Copy(paths, m.durable)
	after := New()
	for _, path := range slices.Sorted(maps.Keys(paths)) { // a directory precedes its files
		node := m.durable[path]
		if survives() {
			node = m.live[path]
		}
		if node != nil && after.live[parent(path)] != nil {
			data := node.contents(survives)
			after.live[path] = &inode{node.isDir, data, slices.Clone(data), map[int]bool{}}
		}
	}
	after.durable = maps.Clone(after.live)
	return after
}

// contents returns the synced contents with those unsynced changes for which keep is true.
func (n *inode) contents(keep func() bool) []byte {
	b := make([]byte, len(n.synced))
	if keep() {
		b = make([]byte, len(n.data))
	}
	copy(b, n.synced)
	n.copyDirty(b, keep)
	return b
}

// copyDirty copies to b the unsynced sectors for which keep is true.
func (n *inode) copyDirty(b []byte, keep func() bool) {
	for at := 0; at < min(len(b), len(n.data)); at += sectorSize {
		if n.dirty[at/sectorSize] && keep() {
			copy(b[at:], n.data[at:min(at+sectorSize, len(n.data))])
		}
	}
}

func parent(path string) string { return filepath.ToSlash(filepath.Dir(path)) }

// do runs an operation with the mutex held, unless Before prevents it.
func (m *FS) do(op, path string, run func() error) (err error) {
	if m.Before != nil {
		err = m.Before(op, path)
	}
	if err == nil {
		m.mu.Lock()
		defer m.mu.Unlock()
		err = run()
	}
	if err == nil || err == ErrSkip {
		return nil
	}
	return &fs.PathError{Op: op, Path: path, Err: err}
}

// with is do for an operation on something that must exist.
func (m *FS) with(op, path string, run func(*inode)) error {
	return m.do(op, path, func() error {
		if m.live[path] == nil {
			return fs.ErrNotExist
		}
		run(m.live[path])
		return nil
	})
}

// Mkdir implements vfs.FS.
func (m *FS) Mkdir(path string) error {
	return m.do("Mkdir", path, func() error {
		if m.live[path] != nil {
			return fs.ErrExist
		}
		m.live[path] = &inode{isDir: true}
		return nil
	})
}

// List implements vfs.FS.
func (m *FS) List(dir string) (names []string, err error) {
	err = m.with("List", dir, func(*inode) {
		for _, path := range slices.Sorted(maps.Keys(m.live)) {
			if parent(path) == dir && path != dir {
				names = append(names, filepath.Base(path))
			}
		}
	})
	return names, err
}

// ReadFile implements vfs.FS.
func (m *FS) ReadFile(path string) (b []byte, err error) {
	err = m.with("ReadFile", path, func(n *inode) { b = slices.Clone(n.data) })
	return b, err
}

// Create implements vfs.FS.
func (m *FS) Create(path string) (vfs.File, error) {
	f := &file{m, path, &inode{dirty: map[int]bool{}}}
	return f, m.do("Create", path, func() error {
		if old := m.live[path]; old != nil {
			f.inode, old.data = old, nil
		}
		m.live[path] = f.inode
		return nil
	})
}

// Open implements vfs.FS.
func (m *FS) Open(path string) (vfs.File, error) {
	f := &file{fs: m, path: path}
	return f, m.with("Open", path, func(n *inode) { f.inode = n })
}

// Rename implements vfs.FS.
func (m *FS) Rename(from, to string) error {
	return m.with("Rename", from, func(n *inode) {
		m.live[to] = n
		delete(m.live, from)
	})
}

// Remove implements vfs.FS.
func (m *FS) Remove(path string) error {
	return m.with("Remove", path, func(*inode) { delete(m.live, path) })
}

// SyncDir implements vfs.FS.
func (m *FS) SyncDir(dir string) error {
	return m.with("SyncDir", dir, func(*inode) {
		maps.DeleteFunc(m.durable, func(path string, _ *inode) bool { return parent(path) == dir })
		for path, n := range m.live {
			if parent(path) == dir {
				m.durable[path] = n
			}
		}
	})
}

// Lock implements vfs.System. The lock is always exclusive.
func (m *FS) Lock(dir string, _ bool) (vfs.Root, error) {
	return root{m, dir}, m.do("Lock", dir, func() error {
		if m.locked[dir] {
			return vfs.ErrLocked
		}
		m.locked[dir] = true
		return nil
	})
}

// root is a locked directory. FS cannot rename directories, so its path identifies it.
type root struct {
	fs  *FS
	dir string
}

func (r root) path(name string) string { return filepath.ToSlash(filepath.Join(r.dir, name)) }

func (r root) Mkdir(name string) error              { return r.fs.Mkdir(r.path(name)) }
func (r root) List(name string) ([]string, error)   { return r.fs.List(r.path(name)) }
func (r root) ReadFile(name string) ([]byte, error) { return r.fs.ReadFile(r.path(name)) }
func (r root) Create(name string) (vfs.File, error) { return r.fs.Create(r.path(name)) }
func (r root) Open(name string) (vfs.File, error)   { return r.fs.Open(r.path(name)) }
func (r root) Remove(name string) error             { return r.fs.Remove(r.path(name)) }
func (r root) SyncDir(name string) error            { return r.fs.SyncDir(r.path(name)) }

func (r root) Rename(from, to string) error { return r.fs.Rename(r.path(from), r.path(to)) }

func (r root) Close() error {
	r.fs.mu.Lock()
	defer r.fs.mu.Unlock()
	delete(r.fs.locked, r.dir)
	return nil
}

type file struct {
	fs   *FS
	path string
	*inode
}

// WriteAt writes some whole sectors of a long b even if it fails, as happens on a full disk.
func (f *file) WriteAt(b []byte, offset int64) (int, error) {
	err := f.fs.do("WriteAt", f.path, func() error { return nil })
	if err != nil {
		b = b[:len(b)/2&^(sectorSize-1)]
	}
	f.fs.mu.Lock()
	defer f.fs.mu.Unlock()
	if len(b) > 0 {
		end := int(offset) + len(b)
		f.resize(max(end, len(f.data)))
		copy(f.data[offset:], b)
		for sector := int(offset) / sectorSize; sector*sectorSize < end; sector++ {
			f.dirty[sector] = true
		}
	}
	return len(b), err
}

func (f *file) resize(size int) {
	f.data = append(f.data[:min(size, len(f.data))], make([]byte, max(0, size-len(f.data)))...)
}

func (f *file) Truncate(size int64) error {
	return f.fs.do("Truncate", f.path, func() error {
		f.resize(int(size))
		return nil
	})
}

// Sync forgets which sectors are dirty even if it fails, as Linux does. They can still be read, but
// a later Sync does not make them durable.
func (f *file) Sync() error {
	err := f.fs.do("Sync", f.path, func() error {
		growth := max(len(f.data)-len(f.synced), 0)
		f.synced = append(f.synced, make([]byte, growth)...)[:len(f.data)]
		f.copyDirty(f.synced, func() bool { return true })
		clear(f.dirty)
		return nil
	})
	if err != nil {
		f.fs.mu.Lock()
		defer f.fs.mu.Unlock()
		clear(f.dirty)
	}
	return err
}

func (f *file) Check(size int64) error {
	f.fs.mu.Lock()
	defer f.fs.mu.Unlock()
	if f.fs.live[f.path] != f.inode || int64(len(f.data)) != size {
		return &fs.PathError{Op: "write", Path: f.path, Err: vfs.ErrReplaced}
	}
	return nil
}

func (f *file) Close() error { return nil }
