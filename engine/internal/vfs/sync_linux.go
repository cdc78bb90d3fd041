package vfs

import (
	"io/fs"
	"syscall"
)

// Sync makes the contents and the size of the file durable, but not its modification time.
func (f osFile) Sync() error {
	for {
		switch err := syscall.Fdatasync(int(f.Fd())); err {
		case nil:
			return nil
		case syscall.EINTR:
		default:
			return &fs.PathError{Op: "sync", Path: f.Name(), Err: err}
		}
	}
}
