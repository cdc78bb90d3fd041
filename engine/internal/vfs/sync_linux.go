package vfs

import (
	"io/fs"
	"syscall"

	"golang.org/x/sys/unix"

	"conclave/util/osfile/asyncsync"
)

// Sync makes the contents and the size of the file durable, but not its modification time.
func (f osFile) Sync() error {
	for {
		isDone, err := asyncsync.Fdatasync(f.Fd())
		if !isDone {
			err = syscall.Fdatasync(int(f.Fd()))
		}
		switch err {
		case nil:
			return nil
		case syscall.EINTR:
		default:
			return &fs.PathError{Op: "sync", Path: f.Name(), Err: err}
		}
	}
}

// Check asks for no timestamp. Otherwise each later write would have to record an exact one.
func (f osFile) Check(size int64) error {
	const wanted = unix.STATX_NLINK | unix.STATX_SIZE
	var info unix.Statx_t
	err := unix.Statx(int(f.Fd()), "", unix.AT_EMPTY_PATH, wanted, &info)
	if err == nil && info.Mask&wanted == wanted && info.Nlink > 0 && info.Size == uint64(size) {
		return nil
	}
	return f.check(size)
}
