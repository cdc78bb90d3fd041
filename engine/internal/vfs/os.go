package vfs

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// OS is the file system of the operating system. What it creates is private to the user.
var OS System = osFS{calls: processCalls{}}

// calls is the part of os.Root that osFS uses.
type calls interface {
	Mkdir(name string, perm fs.FileMode) error
	OpenFile(name string, flag int, perm fs.FileMode) (*os.File, error)
	ReadFile(name string) ([]byte, error)
	Rename(from, to string) error
	Remove(name string) error
}

// processCalls resolves paths as package os does.
type processCalls struct{}

func (processCalls) Mkdir(name string, perm fs.FileMode) error { return os.Mkdir(name, perm) }
func (processCalls) ReadFile(name string) ([]byte, error)      { return os.ReadFile(name) }
func (processCalls) Rename(from, to string) error              { return os.Rename(from, to) }
func (processCalls) Remove(name string) error                  { return os.Remove(name) }

func (processCalls) OpenFile(name string, flag int, perm fs.FileMode) (*os.File, error) {
	return os.OpenFile(name, flag, perm)
}

type osFS struct {
	calls calls
	dir   string // the name of the root, for errors; "" for processCalls
}

func (o osFS) Mkdir(path string) error      { return o.explain(path, o.calls.Mkdir(path, 0o700)) }
func (o osFS) Remove(path string) error     { return o.explain(path, o.calls.Remove(path)) }
func (o osFS) Rename(from, to string) error { return o.explain(from, o.calls.Rename(from, to)) }

func (o osFS) Create(path string) (File, error) { return o.openFile(path, os.O_CREATE|os.O_TRUNC) }
func (o osFS) Open(path string) (File, error)   { return o.openFile(path, 0) }

func (o osFS) ReadFile(path string) ([]byte, error) {
	b, err := o.calls.ReadFile(path)
	return b, o.explain(path, err)
}

func (o osFS) List(dir string) ([]string, error) {
	f, err := o.calls.OpenFile(dir, os.O_RDONLY|directoryFlag, 0)
	if err != nil {
		return nil, o.explain(dir, err)
	}
	defer f.Close()
	names, err := f.Readdirnames(0)
	slices.Sort(names)
	return names, err
}

func (o osFS) openFile(path string, flags int) (File, error) {
	f, err := o.calls.OpenFile(path, os.O_WRONLY|flags, 0o600)
	if err != nil {
		return nil, o.explain(path, err)
	}
	return osFile{f}, nil
}

// explain puts the whole path into an error, which may be nil. os.Root reports relative ones.
func (o osFS) explain(path string, err error) error {
	switch e := err.(type) {
	case *fs.PathError:
		e.Path = filepath.Join(o.dir, path)
	case *os.LinkError:
		return &fs.PathError{Op: e.Op, Path: filepath.Join(o.dir, path), Err: e.Err}
	}
	return err
}

func (osFS) Lock(dir string, shared bool) (Root, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	lock, err := lockRoot(root, shared)
	if err != nil {
		root.Close()
		return nil, err
	}
	return osRoot{osFS{root, dir}, root, lock}, nil
}

type osRoot struct {
	FS
	root *os.Root
	lock io.Closer
}

func (r osRoot) Close() error {
	defer r.root.Close()
	return r.lock.Close()
}

// osFile lets Linux replace fsync by fdatasync, and fstat by statx (sync_linux.go).
type osFile struct{ *os.File }

func (f osFile) check(size int64) error {
	info, err := f.Stat()
	if err == nil && (isUnlinked(info) || info.Size() != size) {
		return &fs.PathError{Op: "write", Path: f.Name(), Err: ErrReplaced}
	}
	return err
}
