package datadir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"testing"

	"conclave/engine/internal/vfs"
)

func TestOSKeepsTheContractOfFS(t *testing.T) {
	expect := func(got, want error) {
		t.Helper()
		if !errors.Is(got, want) {
			t.Fatalf("got error %v, want %v", got, want)
		}
	}
	dir := t.TempDir()
	a, b := filepath.Join(dir, "a"), filepath.Join(dir, "b")
	for range 2 { // the second Create empties the file
		f, err := vfs.OS.Create(a)
		expect(err, nil)
		expect(f.Check(0), nil)
		expect(f.Truncate(2), nil)
		expect(f.Check(1), vfs.ErrReplaced)
		expect(f.Check(3), vfs.ErrReplaced)
		expect(f.Close(), nil)
	}
	expect(vfs.OS.Rename(a, b), nil)
	f, err := vfs.OS.Open(b)
	expect(err, nil)
	expect(f.Check(2), nil)
	expect(f.Close(), nil)
	if f.Sync() == nil {
		t.Error("the sync of a closed file succeeds")
	}
	expect(vfs.OS.Remove(b), nil)
	_, err = vfs.OS.Open(b)
	expect(err, fs.ErrNotExist)

	root, err := vfs.OS.Lock(dir, false)
	expect(err, nil)
	defer root.Close()
	for _, err := range []error{root.Remove("a"), root.Rename("a", "b")} {
		if e, is := err.(*fs.PathError); !is || e.Path != a {
			t.Errorf("error %v does not have the whole path %s", err, a)
		}
	}
}

// A server syncs its folder for as long as it runs, so no call may leave a descriptor open, whether it
// succeeds or fails.
func TestOSClosesItsDescriptors(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the test counts descriptors in /proc")
	}
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // a finalizer would close them
	countOpen := func() int {
		entries, err := os.ReadDir("/proc/self/fd")
		must(t, err)
		return len(entries)
	}
	dir := t.TempDir()
	before := countOpen()
	root, err := vfs.OS.Lock(dir, false)
	must(t, err)
	_, err = root.List(".")
	must(t, errors.Join(err, root.SyncDir(".")))
	_, listErr := root.List("missing")
	_, missingErr := vfs.OS.Lock(filepath.Join(dir, "missing"), false)
	for _, err := range []error{listErr, missingErr, root.SyncDir("missing")} {
		if !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("got %v for a missing directory", err)
		}
	}
	if _, err := vfs.OS.Lock(dir, true); err != vfs.ErrLocked {
		t.Errorf("got %v for a locked directory", err)
	}
	must(t, root.Close())
	if after := countOpen(); after > before {
		t.Errorf("%d descriptors are left open", after-before)
	}
}

func TestOSReadersShareALock(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the lock is always exclusive")
	}
	dir := t.TempDir()
	for range 2 {
		root, err := vfs.OS.Lock(dir, true)
		must(t, err)
		defer root.Close()
	}
	if _, err := vfs.OS.Lock(dir, false); err != vfs.ErrLocked {
		t.Errorf("a writer gets %v", err)
	}
}
