// Package paths has the helpers for file names that the user types.
package paths

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
)

// Cause strips the operation and the path from a file system error, for a message that already
// names the file. It returns any other error unchanged.
func Cause(err error) error {
	var pathErr *fs.PathError
	if !errors.As(err, &pathErr) {
		return err
	}
	if errno, is := pathErr.Err.(syscall.Errno); is && runtime.GOOS == "windows" {
		return windowsError{errno}
	}
	return pathErr.Err
}

// windowsError turns a message of Windows, which is a whole sentence, into a part of one.
type windowsError struct{ error }

func (e windowsError) Unwrap() error { return e.error }

func (e windowsError) Error() string {
	if errors.Is(e.error, fs.ErrNotExist) {
		return "no such file or directory"
	}
	return strings.TrimSuffix(e.error.Error(), ".")
}

// maxEntries keeps completion fast in a huge directory.
const maxEntries = 10_000

// Complete returns the sorted paths that start with typed; those of directories end in a slash.
// Hidden files are included only if the dot has been typed. resolve maps the directory part of
// typed, which may be "", to the directory to read.
func Complete(typed string, resolve func(dir string) string) (paths []string) {
	prefix, base := filepath.Split(typed)
	dir, err := os.Open(filepath.Clean(resolve(prefix)))
	if err != nil {
		return nil
	}
	defer dir.Close()
	names, _ := dir.Readdirnames(maxEntries) // an unreadable directory has no candidates
	for _, name := range names {
		if !strings.HasPrefix(name, base) || name[0] == '.' && base == "" {
			continue
		}
		if info, err := os.Stat(filepath.Join(dir.Name(), name)); err == nil && info.IsDir() {
			name += "/"
		}
		paths = append(paths, prefix+name)
	}
	slices.Sort(paths)
	return paths
}
