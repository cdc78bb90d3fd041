//go:build unix

package access

import (
	"io/fs"
	"os"
	"syscall"
)

// owners identifies the owner and the group of a file.
type owners struct{ user, group uint32 }

func ownersOf(info fs.FileInfo) owners {
	stat := info.Sys().(*syscall.Stat_t)
	return owners{stat.Uid, stat.Gid}
}

// copyOwner gives f the owner and group of old. It sets the group first, which any member may do.
func copyOwner(f *os.File, old fs.FileInfo) error {
	const unchanged = -1
	info, err := f.Stat()
	if err != nil {
		return err
	}
	have, want := ownersOf(info), ownersOf(old)
	if have.group != want.group {
		err = f.Chown(unchanged, int(want.group))
	}
	if err == nil && have.user != want.user {
		err = f.Chown(int(want.user), unchanged)
	}
	return err
}

// approximate implements Match after Copy has failed.
func approximate(f *os.File, path string) error {
	old, err := os.Stat(path)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if setEquivalentACL(f, ownersOf(info), path, old) == nil {
		return nil
	}
	if err := removeInheritedACL(f, path); err != nil {
		return err
	}
	if hasACL(path) || hasACL(f.Name()) {
		return nil // the mode does not say who has access, so f stays private
	}
	group, other := old.Mode()>>3&7, old.Mode()&7
	if ownersOf(info).group != ownersOf(old).group { // a user of either class may have been in the other
		group &= other
		other = group
	}
	_ = setMode(f, 0o600|group<<3|other) // otherwise f stays private
	return nil
}
