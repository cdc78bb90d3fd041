// Package userfile writes the files that users name, without losing what those files held. All
// statements and flags write through it, which TestLintFileWrites enforces.
//
// A command first passes the file of each output flag to CheckOutput or CheckReport. Write then
// backs up the old contents, unless they are expendable. No function writes a file of a data folder.
package userfile

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"sync"

	"conclave/util/osfile/atomicfile"
	"conclave/util/osfile/paths"
	"conclave/util/text/kvtext"
)

// File is an output file.
type File struct {
	Path string
	Data []byte
	// Subject, if not "", identifies the work that Data is a version of. Within one process, a
	// later version replaces an earlier one without a backup.
	Subject string
	// BackupLabel, if not "", becomes part of the name of the backup.
	BackupLabel string
}

// version is a file as this process has written it.
type version struct {
	path, subject string
	sum           checksum
}

// written is the set of the versions that have a subject.
var written sync.Map

// Write writes f atomically, and returns the path of the backup of its old contents, or "" if they
// need none. If the backup fails, the file stays as it is.
func Write(f File) (backup string, err error) {
	if IsDataFile(f.Path) {
		return "", &fs.PathError{Op: "write", Path: f.Path, Err: ErrDataFile}
	}
	if stream := standardStream(f.Path); stream != nil {
		_, err := stream.Write(f.Data)
		return "", err
	}
	backup, err = f.backUpIfNeeded()
	if err != nil {
		return "", &fs.PathError{Op: "write", Path: f.Path, Err: paths.Cause(err)}
	}
	if err := atomicfile.Write(f.Path, f.Data, 0o666); err != nil {
		return backup, err
	}
	if f.Subject != "" {
		written.Store(f.version(sha256.Sum256(f.Data)), true)
	}
	return backup, nil
}

// WriteOutput writes the file of a flag, and names its backup on stderr.
func WriteOutput(path string, data []byte, stderr io.Writer) error {
	backup, err := Write(File{Path: path, Data: data})
	if backup != "" {
		Reporter(stderr)(backup)
	}
	return err
}

// Notice returns the sentence that tells the user of a backup.
func Notice(backup string) string { return "the old file is kept as " + backup }

// Reporter returns a function that prints the Notice of a backup.
func Reporter(stderr io.Writer) func(backup string) {
	return func(backup string) { fmt.Fprintln(stderr, "conclave: "+kvtext.Escape(Notice(backup))) }
}

// Create writes a new file. If the name is taken, its error matches fs.ErrExist.
func Create(path string, data []byte) error {
	if IsDataFile(path) {
		return &fs.PathError{Op: "write", Path: path, Err: ErrDataFile}
	}
	return create(path, 0o666, func(f *os.File) error {
		_, err := f.Write(data)
		return err
	})
}

// create makes a new file, and has fill write it. After an error, no file is left.
func create(path string, perm fs.FileMode, fill func(*os.File) error) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
	if err != nil {
		return err
	}
	err = fill(f)
	if syncErr := f.Sync(); err == nil && !errors.Is(syncErr, errors.ErrUnsupported) {
		err = syncErr
	}
	if closeErr := f.Close(); err == nil {
		err = closeErr
	}
	if err != nil {
		_ = os.Remove(path) // the first error is the one to report
	}
	return err
}

// standardStream returns the stream that a link such as /dev/stdout leads to, or nil. Opening the
// link would truncate the file to which the shell has redirected the stream.
func standardStream(path string) *os.File {
	target, err := os.Stat(path)
	if err != nil || !isLink(path) {
		return nil
	}
	for _, stream := range []*os.File{os.Stdout, os.Stderr} {
		if info, err := stream.Stat(); err == nil && os.SameFile(info, target) {
			return stream
		}
	}
	return nil
}

func (f File) backUpIfNeeded() (backup string, err error) {
	// In a browser, a file is a copy in memory, and writing it starts a new download.
	if !hasContents(f.Path) || runtime.GOOS == "js" {
		return "", nil
	}
	if format := formatOf(f.Data); format != unknownFormat && format == formatOfFile(f.Path) {
		return "", nil
	}
	sum, err := checksumOf(f.Path)
	if err != nil {
		return "", err
	}
	_, isEarlierVersion := written.Load(f.version(sum))
	if isEarlierVersion || sum == sha256.Sum256(f.Data) {
		return "", nil
	}
	return backUp(f.Path, f.BackupLabel, sum)
}

func (f File) version(sum checksum) version {
	path, _ := filepath.Abs(followLink(f.Path)) // without a path, the checksum still identifies it
	return version{path, f.Subject, sum}
}

// hasContents reports whether path leads to a regular file that is not empty.
func hasContents(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && info.Size() > 0
}

func isLink(path string) bool {
	_, err := os.Readlink(path)
	return err == nil
}

// followLink returns the file that a symbolic link leads to, and any other path unchanged.
func followLink(path string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil && isLink(path) {
		return target
	}
	return path
}
