package datadir

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"conclave/engine/internal/base"
	"conclave/engine/internal/node"
	"conclave/engine/internal/sim"
	"conclave/engine/internal/vfs"
	"conclave/engine/internal/vfs/memfs"
	"conclave/engine/internal/wal"
)

// watchedRoot is a folder that counts its open files, and logs the calls that change its names.
type watchedRoot struct {
	vfs.Root
	open    int
	calls   []string
	failing string // calls that start with it fail
}

type watchedFile struct {
	vfs.File
	root *watchedRoot
}

var errInjected = errors.New("injected")

func (r *watchedRoot) call(text string, do func() error) error {
	if r.calls = append(r.calls, text); r.failing != "" && strings.HasPrefix(text, r.failing) {
		return errInjected
	}
	return do()
}

func (r *watchedRoot) watch(f vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	r.open++
	return watchedFile{f, r}, nil
}

func (r *watchedRoot) Open(path string) (vfs.File, error) { return r.watch(r.Root.Open(path)) }

func (r *watchedRoot) Create(path string) (f vfs.File, err error) {
	err = r.call("create "+path, func() error { f, err = r.watch(r.Root.Create(path)); return err })
	return f, err
}

func (r *watchedRoot) Rename(from, to string) error {
	return r.call("rename "+from, func() error { return r.Root.Rename(from, to) })
}

func (r *watchedRoot) Remove(path string) error {
	return r.call("remove "+path, func() error { return r.Root.Remove(path) })
}

func (r *watchedRoot) SyncDir(path string) error {
	return r.call("sync "+path, func() error { return r.Root.SyncDir(path) })
}

func (f watchedFile) Close() error {
	f.root.open--
	return f.File.Close()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newWatchedDir returns a new folder for one node.
func newWatchedDir(t *testing.T) (*Dir, *watchedRoot) {
	fsys := memfs.New()
	must(t, Make(fsys, "db"))
	d, err := Open(fsys, "db", false)
	must(t, err)
	root := &watchedRoot{Root: d.root}
	d.root, d.OnSync = root, func() {}
	must(t, d.Create(Shape{Nodes: 1, Replicas: 1}))
	return d, root
}

// fill gives a disk a checkpoint and a log.
func fill(t *testing.T, files node.Files) *Disk {
	disk := files.(*Disk)
	disk.Create(wal.CheckpointFile)
	disk.Create(wal.LogFile)
	must(t, disk.Sync())
	return disk
}

func TestFilesAreClosed(t *testing.T) {
	for name, end := range map[string]func(*Dir, *Disk){
		"Close":      func(d *Dir, _ *Disk) { must(t, d.Close()) },
		"Create":     func(d *Dir, _ *Disk) { must(t, d.Create(d.Shape)) },
		"CloseFiles": func(d *Dir, _ *Disk) { d.CloseFiles(1) },
	} {
		d, root := newWatchedDir(t)
		disk := fill(t, d.Files(1, sim.NewDisk()))
		disk.Create(wal.CheckpointFile + tempSuffix)
		disk.Create(wal.CheckpointFile + tempSuffix)
		disk.Rename(wal.CheckpointFile+tempSuffix, wal.CheckpointFile)
		disk.writer.replace(wal.LogFile, disk.files[wal.LogFile].encode(1))
		if must(t, disk.Sync()); root.open > 2 || len(disk.files) != 2 {
			t.Errorf("%d files are open, of %d", root.open, len(disk.files))
		}
		if end(d, disk); root.open != 0 || len(d.disks) != 0 {
			t.Errorf("after %s, %d files and %d disks are open", name, root.open, len(d.disks))
		}
	}
}

func TestRemovedFileLeavesNothing(t *testing.T) {
	d, root := newWatchedDir(t)
	disk := fill(t, d.Files(1, sim.NewDisk()))
	disk.Create("x")
	must(t, disk.Sync())
	disk.Remove("x")
	must(t, disk.Sync())
	if names, _ := root.List("n1"); len(names) != 2 || disk.Open("x") != nil || disk.files["x"] != nil {
		t.Errorf("the folder has %v", names)
	}

	// Load starts from the files alone.
	disk.Create("unsynced")
	if must(t, disk.Load()); disk.Open("unsynced") != nil || root.open != 0 {
		t.Errorf("after Load, %d files are open", root.open)
	}
}

// After a failed sync the files may have lost data, so no later step may touch them.
func TestFailedWriterChangesNothing(t *testing.T) {
	d, root := newWatchedDir(t)
	w := &fill(t, d.Files(1, sim.NewDisk())).writer
	root.calls = nil
	w.fail(errInjected)
	w.fail(errors.New("later"))
	w.create("x")
	w.rename(wal.LogFile, "x")
	w.replace(wal.LogFile, nil)
	w.remove(wal.LogFile)
	w.syncDir()
	if root.calls != nil || w.err != errInjected {
		t.Errorf("%v, and the error %v", root.calls, w.err)
	}
}

// The manifest may list a node only once its folder is durable.
func TestFoldersOfNodesAreSynced(t *testing.T) {
	d, root := newWatchedDir(t)
	if root.calls[len(root.calls)-1] != "sync ." || slices.Index(root.calls, "sync .") == len(root.calls)-1 {
		t.Errorf("Create: %v", root.calls)
	}
	root.failing = "sync ."
	if _, err := d.CreateFiles(2, sim.NewDisk()); err == nil {
		t.Error("a node has been added without a sync")
	}
}

func TestFailedEstablishCanBeRepeated(t *testing.T) {
	d, root := newWatchedDir(t)
	d.Provisional = true
	must(t, d.Save(new(node.Metadata)))
	root.failing = "sync"
	if generation := d.manifest.Generation; d.Establish() == nil || d.manifest.Generation != generation {
		t.Fatal("a manifest that is not durable counts as saved")
	}
	root.failing = ""
	if must(t, d.Establish()); d.manifest.Creating {
		t.Error("the folder still counts as empty")
	}
}

func TestSyncWithoutClientIsPutOffOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var calls atomic.Int32
		d := &Dir{OnSync: func() { calls.Add(1) }}
		start := time.Now()
		for range 2 {
			if !d.Linger() {
				t.Error("the sync is not put off")
			}
		}
		if d.CloseDisks(); time.Since(start) != lingerTime || calls.Load() != 1 || d.Linger() {
			t.Errorf("%d calls after %v", calls.Load(), time.Since(start))
		}
	})
}

// A header has a slot for the first nodes. The others rely on the manifest alone.
func TestStampsOfTheLastSlot(t *testing.T) {
	d, _ := newWatchedDir(t)
	var disks []*Disk
	for _, id := range []base.NodeID{1, seenSlots, seenSlots + 1} {
		files, err := d.CreateFiles(id, sim.NewDisk())
		must(t, err)
		disks = append(disks, fill(t, files))
	}
	must(t, d.Save(new(node.Metadata)))
	must(t, d.CheckStamps())
	disks[1].durable.Position, disks[2].durable.Position = 7, 7
	disks[0].files[wal.LogFile].stamp = d.stamp()
	if err := disks[1].checkStamp(); err == nil || disks[2].checkStamp() != nil {
		t.Errorf("a log that is older than the stamp of n1: %v", err)
	}

	// A stamp of another run says nothing, but that run's log must be as the manifest has it.
	first := disks[0].files[wal.LogFile]
	first.run++
	d.manifest.Logs[0].Run = first.run
	must(t, d.CheckStamps())
	if d.manifest.Logs[0].Position--; d.CheckStamps() == nil {
		t.Error("a log that another run has extended is accepted")
	}
}

func TestHeaderOfFormat1EndsWithItsFile(t *testing.T) {
	for _, size := range []int64{0, 10} {
		b := append((&header{start: 100, synced: 100}).encode(1), make([]byte, size)...)
		if h, problem := decodeHeader(b, 1); problem != "" || h.written != 100+size {
			t.Errorf("with %d bytes: %+v, %s", size, h, problem)
		}
	}
}
