package datadir

import (
	"errors"
	"io/fs"
	"path/filepath"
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
