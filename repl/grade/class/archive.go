package class

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strings"
)

// A zip archive counts as a folder, and its files are not unpacked to disk. A file in it has a path such as
// class.zip/ann/hw.zip/answer.kv.

// maxNesting limits the archives inside one another, the outermost included.
const maxNesting = 3

// maxMemberBytes limits a file that is unpacked in memory, like a script on disk. A test lowers it.
var maxMemberBytes uint64 = 64 << 20

// allowance is what the listing of an archive, and of those inside it, may still use.
type allowance struct {
	files  int
	bytes  uint64     // of the inner archives, unpacked
	shared *allowance // the allowance of the whole class, which is charged as well, or nil

	hasStudents bool // each inner archive gets the allowance of a student
}

func classAllowance() *allowance {
	return &allowance{files: 1_000_000, bytes: 4 << 30, hasStudents: true}
}

func sectionAllowance(class *allowance) *allowance {
	return &allowance{files: 250_000, bytes: 2 << 30, hasStudents: true, shared: class}
}

func studentAllowance(class *allowance) *allowance {
	return &allowance{files: 10_000, bytes: maxMemberBytes, shared: class}
}

// charge takes files and bytes from the allowance, or returns an error if they exceed it.
func (a *allowance) charge(files int, bytes uint64) error {
	switch {
	case files > a.files:
		return errTooManyFiles
	case bytes > a.bytes:
		return errTooLarge
	}
	a.files -= files
	a.bytes -= bytes
	if a.shared != nil {
		return a.shared.charge(files, bytes)
	}
	return nil
}

func isArchive(path string) bool { return strings.EqualFold(filepath.Ext(path), ".zip") }

// ErrSymlink refuses a symbolic link, which could point to any file of the teacher.
var ErrSymlink = errors.New("it is a symbolic link")

var (
	errIrregular    = errors.New("it is not a regular file")
	errTooManyFiles = errors.New("it has too many files")
	errTooLarge     = errors.New("it is too large when unpacked")
)

// archive is an open zip archive.
type archive struct {
	members  map[string]*zip.File // by their clean relative paths, with slashes
	folders  map[string][]string  // the results of Reader.List, or nil before its first call
	isPinned bool                 // it stays in the cache, because only Reader.openLarge can open it
}

func newArchive(r io.ReaderAt, size int64, encoding string) (*archive, error) {
	z, err := zip.NewReader(r, size)
	if errors.Is(err, zip.ErrFormat) {
		return nil, errors.New("it is damaged, or is not a zip archive")
	} else if err != nil && !errors.Is(err, zip.ErrInsecurePath) {
		return nil, err
	}
	return &archive{members: indexMembers(z.File, encoding)}, nil
}

func (a *archive) hasFile(name string) bool {
	return a.members[name] != nil && !a.members[name].Mode().IsDir()
}

// open returns the contents of a member. Package zip stops at the size that the archive declares.
func (a *archive) open(name string) (io.ReadCloser, error) {
	const encryptedFlag = 1
	member := a.members[name]
	switch {
	case member == nil:
		return nil, fs.ErrNotExist
	case member.Mode()&fs.ModeSymlink != 0:
		return nil, ErrSymlink
	case member.Flags&encryptedFlag != 0:
		return nil, errors.New("the zip archive needs a password")
	}
	return member.Open()
}

// read returns at most limit bytes of a member.
func (a *archive) read(name string, limit int64) ([]byte, error) {
	r, err := a.open(name)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	member := a.members[name]
	if member.UncompressedSize64 > maxMemberBytes {
		return nil, fmt.Errorf("it is larger than %d MiB", maxMemberBytes>>20)
	}
	data := bytes.NewBuffer(make([]byte, 0, min(int64(member.UncompressedSize64), limit)+bytes.MinRead))
	_, err = data.ReadFrom(io.LimitReader(r, limit))
	return data.Bytes(), err
}
