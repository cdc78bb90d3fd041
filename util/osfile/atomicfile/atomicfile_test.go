//go:build unix

package atomicfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"syscall"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func assertHolds(t *testing.T, path, want string) {
	t.Helper()
	if got, err := os.ReadFile(path); string(got) != want {
		t.Errorf("%s holds %.20q (%v), want %q", path, got, err, want)
	}
}

// withSizeLimit calls write while no file can grow beyond 100 bytes, as on a full disk.
func withSizeLimit(t *testing.T, write func() error) error {
	var limit syscall.Rlimit
	must(t, syscall.Getrlimit(syscall.RLIMIT_FSIZE, &limit))
	must(t, syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: 100, Max: limit.Max}))
	defer syscall.Setrlimit(syscall.RLIMIT_FSIZE, &limit)
	return write()
}

func TestFailureKeepsOldContents(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, Write("old", []byte("kept"), 0o644))
	large := make([]byte, 1000)
	for _, name := range []string{"old", "new"} {
		err := withSizeLimit(t, func() error { return Write(name, large, 0o644) })
		if !errors.Is(err, syscall.EFBIG) || !strings.HasPrefix(err.Error(), "write "+name+": file") {
			t.Errorf("%s: %v", name, err)
		}
	}
	if withSizeLimit(t, func() error { return overwrite("old", large, 4) }) == nil {
		t.Error("overwrite exceeded the limit")
	}
	assertHolds(t, "old", "kept")
	if files, _ := os.ReadDir("."); len(files) != 1 {
		t.Errorf("files left: %v", files)
	}
}

func TestLinksAndModeAreKept(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.MkdirAll("a/b", 0o755))
	must(t, os.Symlink("a/b", "dir"))
	must(t, os.Symlink("../file", "dir/link")) // dangling, and relative to a/b
	must(t, os.Symlink("dir/link", "link"))
	must(t, Write("link", []byte("first"), 0o600))
	must(t, os.Chmod("a/file", 0o662))
	must(t, Write("link", []byte("2nd"), 0o600))
	assertHolds(t, "a/file", "2nd")
	if info, _ := os.Stat("a/file"); info.Mode() != 0o662 {
		t.Errorf("the mode is %v", info.Mode())
	}
	if info, _ := os.Lstat("link"); info.Mode()&fs.ModeSymlink == 0 {
		t.Error("the link was replaced")
	}
}

func TestOverwrite(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, Write("f", nil, 0o644))
	size := 0
	for _, text := range []string{"abc", "longer", "x"} {
		must(t, overwrite("f", []byte(text), int64(size)))
		assertHolds(t, "f", text)
		size = len(text)
	}
}

func TestPipesAndDescriptorsAreWrittenDirectly(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, syscall.Mkfifo("pipe", 0o600))
	for _, name := range []string{"pipe", "file"} {
		f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o600)
		must(t, err)
		defer f.Close()
		path := name
		if name == "file" {
			path = fmt.Sprint("/dev/fd/", f.Fd())
		}
		must(t, Write(path, []byte("x"), 0o644))
		before, _ := f.Stat()
		if after, _ := os.Stat(name); !os.SameFile(before, after) {
			t.Errorf("%s was replaced", name)
		}
	}
	assertHolds(t, "file", "x")
}
