// Package livecopy copies the data folder of a running cluster, as a crash would leave it.
package livecopy

import (
	"io/fs"
	"os"
	"slices"
)

// Folder copies a data folder without the file "lock", which on Windows cannot be read.
func Folder(to, from string) error { return os.CopyFS(to, withoutLock{os.DirFS(from)}) }

type withoutLock struct{ fs.FS }

func (f withoutLock) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(f.FS, name)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return e.Name() == "lock" }), err
}
