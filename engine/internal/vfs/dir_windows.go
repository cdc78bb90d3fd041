package vfs

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// SyncDir does nothing, because Windows cannot sync a directory.
func (osFS) SyncDir(string) error { return nil }

// Constants of the Windows API that package syscall lacks.
const (
	flagDeleteOnClose     = 0x04000000
	errorSharingViolation = syscall.Errno(32)
)

// Lock opens the file "lock" without sharing. Windows removes it when it is closed. The lock is
// always exclusive.
func (osFS) Lock(dir string, _ bool) (io.Closer, error) {
	path := filepath.Join(dir, "lock")
	name, err := syscall.UTF16PtrFromString(path)
	if err != nil {
		return nil, err
	}
	handle, err := syscall.CreateFile(
		name, syscall.GENERIC_WRITE, 0, nil, syscall.OPEN_ALWAYS, flagDeleteOnClose, 0)
	switch {
	case err == errorSharingViolation:
		return nil, ErrLocked
	case err != nil:
		return nil, &fs.PathError{Op: "lock", Path: path, Err: err}
	}
	return os.NewFile(uintptr(handle), path), nil
}
