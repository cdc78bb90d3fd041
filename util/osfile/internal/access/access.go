// Package access gives a new file the owner, group, mode and access control list (ACL) of another,
// so that replacing or copying a file does not change who may read or write its contents.
package access

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// Copy gives f the owner, group, mode and ACL of the file at path. On Linux it also copies the other
// extended attributes, such as an SELinux label. If any of that fails, the error matches
// fs.ErrPermission.
func Copy(f *os.File, path string) error {
	old, err := os.Stat(path)
	if err != nil {
		return err
	}
	// The owner comes first, so that the permissions never apply to the wrong group.
	err = copyOwner(f, old)
	if err == nil {
		err = copyACL(f, path)
	}
	if err == nil {
		err = setMode(f, old.Mode())
	}
	if err != nil {
		return fmt.Errorf("%w: %v", fs.ErrPermission, err)
	}
	return nil
}

// Match is like Copy, for a process that can read and write the file at path, but need not own it
// or be in its group. f must be new, with mode 0600.
//
// If f cannot have that owner or group, an ACL that names them grants the same access. Where the
// system cannot store that ACL either, f admits only users who are sure to have had access.
func Match(f *os.File, path string) error {
	if err := Copy(f, path); !errors.Is(err, fs.ErrPermission) {
		return err
	}
	return approximate(f, path)
}

// setMode changes the mode only if it differs, because chmod can rewrite an NFSv4 ACL, and some file
// systems refuse it.
func setMode(f *os.File, mode fs.FileMode) error {
	info, err := f.Stat()
	if err != nil || info.Mode() == mode {
		return err
	}
	return f.Chmod(mode)
}
