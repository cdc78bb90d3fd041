package datadir

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	"conclave/engine/internal/base"
	"conclave/engine/internal/node"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/vfs"
	"conclave/engine/internal/wal"
	"conclave/engine/view"
)

// tempSuffix marks a file that is being written, and is then renamed. Recovery never reads one.
const tempSuffix = ".tmp"

// ignoredNames may exist in a directory that counts as empty.
var ignoredNames = []string{
	manifestFile + tempSuffix, "lock", "lost+found", ".DS_Store", ".gitkeep",
}

// Dir is a locked data folder. It implements node.Store.
type Dir struct {
	Path  string
	Shape Shape
	// Format is the version that Open found, or 0. The first Save upgrades the directory.
	Format int
	// Stored is the metadata that Open found, or nil if the directory holds no cluster yet.
	Stored *node.Metadata
	// OnSync is called after each background sync, on that sync's goroutine.
	OnSync func()
	// Provisional makes Save mark the directory as still being created. Establish clears it.
	Provisional bool
	Journal     JournalOptions

	system  vfs.System
	root    vfs.Root // all files are opened through it
	disks   []*Disk
	running sync.WaitGroup // the background syncs, and the wait of Linger
	linger  linger

	journal        *journal // nil while all syncs go to the logs
	directSyncs    int      // the background syncs that have gone to the logs
	hasJournalFile bool

	// saveErr is the error of the last Save. While it is set no disk writes, because a record may
	// depend on what the manifest lacks.
	saveErr error
	saved   *node.Metadata // the argument of the last Save

	manifest   *manifest // the last one that was read or saved
	run        randomID  // of this process; 0 until a Save has succeeded
	generation uint64    // of the last attempt to save
	// contents is what the manifest's file may hold: several versions after a Save has failed.
	contents [][]byte
	// replaced is the first error that wraps vfs.ErrReplaced. The files then belong to another
	// program, so nothing is written any more.
	replaced atomic.Pointer[error]
}

// Exists reports whether there is anything at path.
func Exists(fsys vfs.FS, path string) bool {
	_, err := fsys.List(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// Make creates a directory and its missing parents, durably.
func Make(fsys vfs.FS, path string) error {
	parent := parentOf(path)
	if !Exists(fsys, parent) && parent != path {
		if err := Make(fsys, parent); err != nil {
			return err
		}
	}
	err := fsys.Mkdir(path)
	if err == nil || errors.Is(err, fs.ErrExist) {
		err = fsys.SyncDir(parent)
	}
	return ioError(path, err)
}

// parentOf returns path without its last element. Unlike filepath.Dir, it does not clean the path:
// the system resolves new/. and new/../db only if new exists.
func parentOf(path string) string {
	dir, _ := filepath.Split(trimSeparators(path))
	return cmp.Or(trimSeparators(dir), ".")
}

// trimSeparators removes the separators at the end of path, except for that of a root.
func trimSeparators(path string) string {
	rootLen := len(filepath.VolumeName(path)) + 1
	for len(path) > rootLen && os.IsPathSeparator(path[len(path)-1]) {
		path = path[:len(path)-1]
	}
	return path
}

// Open locks an existing directory and reads its manifest. It changes nothing.
func Open(fsys vfs.System, path string, readOnly bool) (*Dir, error) {
	root, err := fsys.Lock(path, readOnly)
	switch {
	case errors.Is(err, vfs.ErrLocked):
		return nil, view.Errorf(view.ErrBusy,
			"%s is in use by another process, or is still open in this one. "+
				"Close it there, or name another folder.", path)
	case err != nil:
		return nil, ioError(path, err)
	}
	d := &Dir{Path: path, Journal: defaultJournal, system: fsys, root: root, manifest: new(manifest)}
	if err := d.readManifest(); err != nil {
		root.Close()
		return nil, err
	}
	return d, nil
}

// listUsed returns the names in a directory that keep it from counting as empty.
func listUsed(fsys vfs.FS, dir string) ([]string, error) {
	names, err := fsys.List(dir)
	isIgnored := func(name string) bool { return slices.Contains(ignoredNames, name) }
	return slices.DeleteFunc(names, isIgnored), err
}

func (d *Dir) manifestPath() string { return filepath.Join(d.Path, manifestFile) }

func (d *Dir) readManifest() error {
	names, err := listUsed(d.root, ".")
	if err != nil || len(names) == 0 {
		return ioError(d.Path, err)
	}
	path := d.manifestPath()
	var b []byte
	if slices.Contains(names, manifestFile) {
		b, err = d.root.ReadFile(manifestFile)
		if err != nil {
			return ioError(d.Path, err)
		}
	}
	switch version := formatOf(b); {
	case version > Format:
		return view.Errorf(view.ErrUnsupported, "%s has format %d, and this conclave reads only up "+
			"to format %d. Use a newer conclave.", d.Path, version, Format)
	case version == 0 && hasMagic(d.firstLog()):
		return damageError(path, 0, "the file is missing, or its first line is invalid")
	case version == 0:
		return view.Errorf(view.ErrLimit, "%s is not a conclave data folder: it contains %s. "+
			"Name a new or an empty folder.", d.Path, names[0])
	}
	m, err := decodeManifest(b)
	if err != nil {
		return damageError(path, 0, err.Error())
	}
	d.manifest, d.generation, d.contents, d.Format = m, m.Generation, [][]byte{b}, formatOf(b)
	if !m.Creating {
		d.Shape, d.Stored = m.shape(), m.metadata()
		return d.readJournal()
	}
	d.hasJournalFile = slices.Contains(names, journalFile)
	// The directory counts as empty, so an outdated manifest would have its data discarded.
	h, problem := decodeHeader(d.firstLog(), 1)
	if problem == "" && h.cluster == m.Cluster && h.generation > m.Generation {
		return mismatchError("%s is older than %s", path, filepath.Join(d.Path, firstLogPath))
	}
	return nil
}

var firstLogPath = filepath.Join(base.NodeID(1).String(), wal.LogFile)

// firstLog returns the log of node n1, or nil.
func (d *Dir) firstLog() []byte {
	b, _ := d.root.ReadFile(firstLogPath)
	return b
}

// Create prepares the directory for a new cluster, and discards any that it holds. The directory
// counts as empty until the first Save.
func (d *Dir) Create(shape Shape) error {
	d.CloseDisks()
	d.Shape, d.Stored, d.manifest, d.journal = shape, nil, new(manifest), nil
	if err := d.Save(nil); err != nil {
		return err
	}
	err := d.removeNodes()
	for id := base.NodeID(1); int(id) <= shape.Nodes && err == nil; id++ {
		err = d.root.Mkdir(id.String())
	}
	if err == nil {
		err = d.root.SyncDir(".")
	}
	// The directory itself may be new. A parent that cannot be read was not changed by this user.
	if err == nil {
		err = d.system.SyncDir(filepath.Join(d.Path, ".."))
		if errors.Is(err, fs.ErrPermission) {
			err = nil
		}
	}
	return ioError(d.Path, err)
}

// removeNodes removes the directories of all nodes, with their files.
func (d *Dir) removeNodes() error {
	names, err := d.root.List(".")
	if err != nil {
		return err
	}
	for _, name := range names {
		if id, _ := strconv.Atoi(name[1:]); name != base.NodeID(id).String() {
			continue
		}
		if err := errors.Join(d.removeFiles(name), d.root.Remove(name)); err != nil {
			return err
		}
	}
	return nil
}

// removeFiles empties the directory of a node.
func (d *Dir) removeFiles(dir string) error {
	files, err := d.root.List(dir)
	for _, file := range files {
		err = errors.Join(err, d.root.Remove(filepath.Join(dir, file)))
	}
	return err
}

// Save atomically replaces the manifest.
func (d *Dir) Save(meta *node.Metadata) error {
	m := newManifest(d.Shape, meta)
	m.Creating = m.Creating || d.Provisional
	d.generation++
	m.Cluster, m.Run = cmp.Or(d.manifest.Cluster, newRandomID()), cmp.Or(d.run, newRandomID())
	m.Generation = d.generation
	for _, disk := range d.disks {
		m.Logs = append(m.Logs, disk.durable)
	}
	d.saved, d.saveErr = meta, d.checkNotReplaced()
	if j := d.journal; j != nil && d.saveErr == nil {
		m.Journal, m.JournalEpoch, d.saveErr = j.run, j.epoch, j.sync(j.end())
	}
	if d.saveErr != nil {
		return ioError(d.Path, d.saveErr)
	}
	b := m.encode()
	d.contents = append(d.contents, b)
	d.saveErr = replaceFile(d.root, manifestFile, b)
	if d.saveErr == nil {
		d.manifest, d.run, d.contents = m, m.Run, [][]byte{b}
		if d.hasJournalFile && d.journal == nil {
			d.hasJournalFile = d.root.Remove(journalFile) != nil // it is never read
		}
	}
	return ioError(d.Path, d.saveErr)
}

// checkNotReplaced returns an error if another program has replaced the files in the directory, as
// by restoring a backup into it. It precedes the operations that find a file by its name.
func (d *Dir) checkNotReplaced() error {
	if err := d.replaced.Load(); err != nil {
		return *err
	}
	if d.manifest.Nodes == 0 { // there is no manifest yet
		return nil
	}
	b, err := d.root.ReadFile(manifestFile)
	isOurs := slices.ContainsFunc(d.contents, func(ours []byte) bool { return bytes.Equal(b, ours) })
	if errors.Is(err, fs.ErrNotExist) || err == nil && !isOurs {
		err = &fs.PathError{Op: "write", Path: d.manifestPath(), Err: vfs.ErrReplaced}
		d.replaced.Store(&err)
	}
	return err
}

// Establish makes a provisional directory count as one that holds a cluster.
func (d *Dir) Establish() error {
	if !d.Provisional {
		return nil
	}
	d.Provisional = false
	err := d.Save(d.saved)
	d.Provisional = err != nil
	return err
}

// replaceFile atomically and durably replaces the contents of a file, which must not be open.
// The new contents are the concatenation of parts.
func replaceFile(fsys vfs.FS, path string, parts ...[]byte) error {
	f, err := fsys.Create(path + tempSuffix)
	if err != nil {
		return err
	}
	var size int64
	for i := 0; i < len(parts) && err == nil; i++ {
		_, err = f.WriteAt(parts[i], size)
		size += int64(len(parts[i]))
	}
	if err == nil {
		err = f.Sync()
	}
	if closeErr := f.Close(); err == nil {
		err = closeErr
	}
	if err == nil {
		err = fsys.Rename(path+tempSuffix, path)
	}
	if err != nil {
		_ = fsys.Remove(path + tempSuffix) // to free its space; it is never read
		return err
	}
	return fsys.SyncDir(filepath.Dir(path))
}

// Files returns the disk of a node, which keeps its buffers in the given simulated disk.
func (d *Dir) Files(id base.NodeID, buffers *sim.Disk) node.Files { return d.newDisk(id, buffers) }

// CreateFiles makes the directory of a node that the manifest does not list yet, and returns its
// disk.
func (d *Dir) CreateFiles(id base.NodeID, buffers *sim.Disk) (node.Files, error) {
	err := d.checkNotReplaced()
	if err == nil {
		err = d.root.Mkdir(id.String())
	}
	if errors.Is(err, fs.ErrExist) {
		err = d.removeFiles(id.String())
	}
	if err == nil {
		err = d.root.SyncDir(".")
	}
	if err != nil {
		return nil, ioError(d.Path, err)
	}
	return d.newDisk(id, buffers), nil
}

// CloseFiles closes the disk of a node, and leaves it out of later manifests.
func (d *Dir) CloseFiles(id base.NodeID) {
	i := slices.IndexFunc(d.disks, func(disk *Disk) bool { return disk.id == id })
	d.disks[i].run([]step{(*writer).closeAll})
	d.disks = slices.Delete(d.disks, i, i+1)
}

// Nodes returns the nodes of the stored cluster that have not been removed.
func (d *Dir) Nodes() (nodes []base.NodeID) {
	for id := base.NodeID(1); int(id) <= d.Shape.Nodes+d.Stored.AddedNodes; id++ {
		if !slices.Contains(d.Stored.RemovedNodes, id) {
			nodes = append(nodes, id)
		}
	}
	return nodes
}

// CloseDisks waits for the background syncs, and closes the files of all nodes.
func (d *Dir) CloseDisks() {
	d.running.Wait()
	for _, disk := range d.disks {
		disk.writer.closeAll()
	}
	if d.journal != nil {
		d.journal.writer.closeAll()
	}
	d.disks = nil
}

// Close closes the disks and unlocks the directory.
func (d *Dir) Close() error {
	d.CloseDisks()
	return ioError(d.Path, d.root.Close())
}

// ioError converts an error of the file system, which may be nil.
func ioError(dir string, err error) error {
	if err == nil {
		return nil
	}
	e := view.Errorf(view.ErrUnavailable, "cannot use %s: %v.", dir, err)
	e.Cause = errors.Unwrap(err) // the error number of a PathError, for errors.Is
	return e
}

func damageError(path string, offset int64, reason string) error {
	return view.Errorf(view.ErrCorrupt, "%s is damaged at offset %d: %s. Nothing was changed. "+
		"Restore the folder from a copy.", path, offset, reason)
}
