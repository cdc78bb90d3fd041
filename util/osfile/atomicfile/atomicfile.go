// Package atomicfile writes files so that a failure, such as a full disk, leaves the old contents
// in place. Package userfile adds the backups that a user's files need.
package atomicfile

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"conclave/util/osfile/internal/access"
)

// Write is like os.WriteFile, but replaces a regular file atomically: it writes and syncs a
// temporary file in the same directory, and renames that. Symbolic links are followed. An existing
// file keeps its owner, group, mode and ACL; a new one gets perm, less the umask.
//
// Devices, pipes and names of open descriptors (/dev/stdout) are written directly. A writable file
// that cannot be replaced, for example in a read-only directory or because it has another owner, is
// overwritten in place.
func Write(path string, data []byte, perm fs.FileMode) error {
	old, err := os.Stat(path)
	if err == nil && !old.Mode().IsRegular() || err != nil && !errors.Is(err, fs.ErrNotExist) {
		return os.WriteFile(path, data, perm)
	}
	target, isDescriptor := resolve(path)
	switch {
	case isDescriptor:
		return os.WriteFile(path, data, perm)
	case old == nil:
		err = replace(target, data, perm, false)
	default:
		err = update(target, data, old)
	}
	if err == nil {
		return nil
	}
	if cause := errors.Unwrap(err); cause != nil {
		err = cause // without the name of the temporary file
	}
	return &fs.PathError{Op: "write", Path: path, Err: err}
}

// maxLinks bounds a chain of symbolic links that changes while it is followed.
const maxLinks = 255

// resolve follows symbolic links to a name that need not exist, and reports whether one of them
// names an open descriptor. Paths are not cleaned, because dir/.. depends on what dir links to.
func resolve(path string) (target string, isDescriptor bool) {
	for range maxLinks {
		dir, _ := filepath.Split(path)
		realDir, _ := filepath.EvalSymlinks(dir)
		if realDir == "/dev/fd" || strings.HasPrefix(realDir, "/proc/") {
			return path, true
		}
		link, err := os.Readlink(path)
		if err != nil {
			break
		}
		if path = link; !filepath.IsAbs(link) {
			path = dir + link
		}
	}
	return path, false
}

// update changes the contents of an existing regular file.
func update(path string, data []byte, old fs.FileInfo) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0) // a rename would ignore write protection
	if err != nil {
		return err
	}
	if err := f.Close(); err != nil {
		return err
	}
	err = replace(path, data, 0o600, true)
	// A file that is a mount point, as in a container, gives EBUSY or EROFS.
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EBUSY) ||
		errors.Is(err, syscall.EROFS) {
		return overwrite(path, data, old.Size())
	}
	return err
}

// replace renames a new file to path. If path exists, the new file gets its access rights.
func replace(path string, data []byte, perm fs.FileMode, exists bool) (err error) {
	dir, _ := filepath.Split(path)
	temp := dir + ".conclave-" + strconv.FormatUint(rand.Uint64(), 36) + ".tmp"
	f, err := os.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			_, _ = f.Close(), os.Remove(temp) // the first error is the one to report
		}
	}()
	if exists { // before the data, because Windows ignores perm
		if err := access.Copy(f, path); err != nil {
			return err
		}
	}
	if _, err := f.Write(data); err != nil {
		return err
	}
	if err := f.Sync(); err != nil && !errors.Is(err, errors.ErrUnsupported) {
		return err
	}
	if err := f.Close(); err != nil {
		return err
	}
	return os.Rename(temp, path)
}

// overwrite writes a file of the given size in place. The bytes that extend it are written first,
// so a full disk is detected before any old byte has changed.
func overwrite(path string, data []byte, size int64) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	common := min(size, int64(len(data)))
	if _, err := f.WriteAt(data[common:], common); err != nil {
		_ = f.Truncate(size) // the first error is the one to report
		return err
	}
	if _, err := f.WriteAt(data[:common], 0); err != nil {
		return err
	}
	if err := f.Truncate(int64(len(data))); err != nil {
		return err
	}
	return f.Close()
}
