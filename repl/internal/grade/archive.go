package grade

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// A zip archive counts as a folder, and is never unpacked to disk. A file in it has a path such as
// class.zip/ann/hw.zip/answer.kv.

// The limits of zip archives.
const (
	maxNesting     = 3        // archives inside one another, the outermost included
	maxMemberBytes = 64 << 20 // one unpacked file, like a script on disk
)

// allowance is what the listing of an archive, and of those inside it, may still use.
type allowance struct {
	files  int
	bytes  uint64     // of the inner archives, which are unpacked in memory
	shared *allowance // the allowance of the whole class, which is charged as well, or nil
}

func classAllowance() *allowance { return &allowance{files: 1_000_000, bytes: 4 << 30} }

func studentAllowance(class *allowance) *allowance {
	return &allowance{files: 10_000, bytes: maxMemberBytes, shared: class}
}

// charge takes files and bytes from the allowance, or returns an error if they exceed it.
func (a *allowance) charge(files int, bytes uint64) error {
	switch {
	case files > a.files:
		return errors.New("it has too many files")
	case bytes > a.bytes:
		return errors.New("it is too large when unpacked")
	}
	a.files, a.bytes = a.files-files, a.bytes-bytes
	if a.shared != nil {
		return a.shared.charge(files, bytes)
	}
	return nil
}

func isArchive(path string) bool { return hasSuffix(path, ".zip") }

// archive holds the members of a zip archive by their clean relative paths, with slashes.
type archive map[string]*zip.File

func newArchive(r io.ReaderAt, size int64) (archive, error) {
	z, err := zip.NewReader(r, size)
	if errors.Is(err, zip.ErrFormat) {
		return nil, errors.New("it is damaged, or is not a zip archive")
	} else if err != nil && !errors.Is(err, zip.ErrInsecurePath) {
		return nil, err
	}
	a := archive{}
	for _, member := range z.File {
		name := member.Name
		if !utf8.ValidString(name) { // the format's default encoding
			name, _ = charmap.CodePage437.NewDecoder().String(name)
		}
		// PowerShell 5 writes backslashes. Cleaning a rooted path removes each "..".
		if name = path.Clean("/" + strings.ReplaceAll(name, `\`, "/"))[1:]; name != "" {
			a[name] = member
		}
	}
	return a, nil
}

// openArchive opens an archive on disk. Its members can be read until the file is closed.
func openArchive(file string) (archive, io.Closer, error) {
	info, err := os.Stat(file)
	if err != nil {
		return nil, nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, nil, errors.New("it is not a regular file")
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, nil, err
	}
	a, err := newArchive(f, info.Size())
	if err != nil {
		f.Close()
		return nil, nil, err
	}
	return a, f, nil
}

// read returns the contents of a member. Package zip stops at the size that the archive declares.
func (a archive) read(name string) ([]byte, error) {
	const encryptedFlag = 1
	member := a[name]
	switch {
	case member == nil:
		return nil, fs.ErrNotExist
	case member.Mode()&fs.ModeSymlink != 0:
		return nil, errSymlink
	case member.Flags&encryptedFlag != 0:
		return nil, errors.New("the zip archive needs a password")
	case member.UncompressedSize64 > maxMemberBytes:
		return nil, fmt.Errorf("it is larger than %d MiB", maxMemberBytes>>20)
	}
	r, err := member.Open()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	data := bytes.NewBuffer(make([]byte, 0, member.UncompressedSize64+bytes.MinRead))
	_, err = data.ReadFrom(r)
	return data.Bytes(), err
}

// openInner opens a member that is itself an archive.
func (a archive) openInner(name string) (archive, error) {
	data, err := a.read(name)
	if err != nil {
		return nil, err
	}
	return newArchive(bytes.NewReader(data), int64(len(data)))
}

// archiveCache keeps the last archive on disk open, since it usually holds the next submission too.
type archiveCache struct {
	path    string
	members archive
	file    io.Closer
}

// locate returns the innermost archive on the path of a file, and the file's name in it. The archive
// is nil for a file on disk.
func (c *archiveCache) locate(file string) (a archive, name string, err error) {
	parts := strings.Split(filepath.ToSlash(file), "/")
	start := 0 // the first part inside a
	for i := 0; i < len(parts)-1 && err == nil; i++ {
		prefix := strings.Join(parts[start:i+1], "/")
		switch {
		case !isArchive(prefix):
		case a == nil && !isFolder(prefix):
			a, err = c.open(prefix)
			start = i + 1
		case a[prefix] != nil && !isFolderMember(a[prefix]):
			a, err = a.openInner(prefix)
			start = i + 1
		}
	}
	return a, strings.Join(parts[start:], "/"), err
}

func (c *archiveCache) open(file string) (_ archive, err error) {
	if c.members == nil || c.path != file {
		c.close()
		c.path = file
		c.members, c.file, err = openArchive(file)
	}
	return c.members, err
}

func (c *archiveCache) close() {
	if c.file != nil {
		c.file.Close()
	}
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

func isFolderMember(member *zip.File) bool {
	return member.Mode().IsDir() || strings.HasSuffix(member.Name, `\`)
}
