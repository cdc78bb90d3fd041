package gradebook

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// lock creates the file ROSTER.lock, so that no other run changes the roster between this run's
// read and its write. A run holds the lock only for those two steps, and not while it grades.
func lock(roster string) (unlock func(), err error) {
	const (
		pause       = 10 * time.Millisecond
		maxAttempts = 1000
	)
	if target, err := filepath.EvalSymlinks(roster); err == nil {
		roster = target
	}
	path := roster + ".lock"
	for range maxAttempts {
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
		if err == nil {
			_ = f.Close() // nothing was written
			return func() { _ = os.Remove(path) }, nil
		}
		if !errors.Is(err, fs.ErrExist) {
			return func() {}, nil // the backup reports a folder that cannot be written
		}
		time.Sleep(pause)
	}
	return nil, fmt.Errorf("another run is writing it. If none is, delete %s", path)
}
