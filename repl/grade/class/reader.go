package class

import (
	"bytes"
	"io"
	"math"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// The cache of a Reader is emptied when it has grown by maxCacheBytes. The files of a class are read
// in order, so even then few archives are opened again.
const (
	maxCacheBytes  = 256 << 20
	bytesPerMember = 400 // an estimate
)

// Reader reads files on disk and in zip archives. A path leads through archives as through folders:
// class.zip/jdoe.zip/answer.kv. A Reader caches the archives that it opens. Its methods are safe for
// concurrent use, except for Close, which must be called at the end.
type Reader struct {
	// Encoding is the WHATWG label for the names in archives that are not in Unicode, or "".
	Encoding string

	mu         sync.Mutex
	archives   map[string]*archive // by clean path
	cacheBytes int                 // added since the cache was last emptied
	file       *os.File            // the archive on disk that was read last, or nil

	temporaries []*os.File // see openLarge
}

// diskFile reads an archive on disk through its Reader's only descriptor. A class can have more
// archives than a process may keep open.
type diskFile struct {
	reader *Reader
	path   string
}

func (d diskFile) ReadAt(p []byte, offset int64) (n int, err error) {
	r := d.reader
	if r.file == nil || r.file.Name() != d.path {
		r.closeFile()
		if r.file, err = os.Open(d.path); err != nil {
			return 0, err
		}
	}
	return r.file.ReadAt(p, offset)
}

// Close closes the open files, and removes the temporary ones.
func (r *Reader) Close() {
	r.closeFile()
	for _, temporary := range r.temporaries {
		temporary.Close()
		_ = os.Remove(temporary.Name()) // it is already gone, except on Windows
	}
	r.temporaries = nil
}

func (r *Reader) closeFile() {
	if r.file != nil {
		r.file.Close()
		r.file = nil
	}
}

// open returns the archive at the path file. If outer is nil, the archive is on disk. Otherwise it is the
// member of outer with the given name.
func (r *Reader) open(file string, outer *archive, name string) (*archive, error) {
	file = filepath.Clean(file)
	if a := r.archives[file]; a != nil {
		return a, nil
	}
	var contents io.ReaderAt = diskFile{r, file}
	var size int64
	if outer != nil {
		data, err := outer.read(name, math.MaxInt64)
		if err != nil {
			return nil, err
		}
		contents = bytes.NewReader(data)
		size = int64(len(data))
		r.cacheBytes += len(data)
	} else if info, err := os.Stat(file); err != nil {
		return nil, err
	} else if !info.Mode().IsRegular() {
		return nil, errIrregular
	} else {
		size = info.Size()
	}
	a, err := newArchive(contents, size, r.Encoding)
	if err == nil {
		r.remember(file, a)
	}
	return a, err
}

// remember adds an archive to the cache. A full cache keeps only the archives that contain the new one.
func (r *Reader) remember(file string, a *archive) {
	if r.archives == nil {
		r.archives = map[string]*archive{}
	}
	r.cacheBytes += bytesPerMember * len(a.members)
	if r.cacheBytes > maxCacheBytes {
		r.cacheBytes = 0
		for other, cached := range r.archives {
			if !cached.isPinned && !strings.HasPrefix(file, other+string(filepath.Separator)) {
				delete(r.archives, other)
			}
		}
	}
	r.archives[file] = a
}

// locate returns the innermost archive on the path of a file, and the file's name in it. The archive
// is nil for a file on disk.
func (r *Reader) locate(file string) (a *archive, name string, err error) {
	parts := strings.Split(filepath.ToSlash(file), "/")
	start := 0 // the first part inside a
	for i := 0; i < len(parts)-1 && err == nil; i++ {
		if !isArchive(parts[i]) {
			continue
		}
		whole := strings.Join(parts[:i+1], "/")
		member := strings.Join(parts[start:i+1], "/")
		isOnDisk := a == nil && !isFolder(whole)
		if isOnDisk || (a != nil && a.hasFile(member)) {
			a, err = r.open(whole, a, member)
			start = i + 1
		}
	}
	return a, strings.Join(parts[start:], "/"), err
}

// IsInArchive reports whether the path of a file leads into an archive.
func (r *Reader) IsInArchive(file string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	a, _, err := r.locate(file)
	return a != nil || err != nil
}

// Read returns at most limit bytes of a regular file.
func (r *Reader) Read(file string, limit int64) ([]byte, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	a, name, err := r.locate(file)
	if err != nil {
		return nil, err
	}
	if a != nil {
		return a.read(name, limit)
	}
	if info, err := os.Lstat(file); err == nil && !info.Mode().IsRegular() {
		return nil, errIrregular
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, limit))
}

// List returns the sorted names of the entries of a folder on disk, or of the files in a folder of an
// archive. The caller must not change them.
func (r *Reader) List(folder string) (names []string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	a, name, err := r.locate(folder + "/")
	if err != nil {
		return nil, err
	}
	if a == nil {
		entries, err := os.ReadDir(folder)
		for _, e := range entries {
			names = append(names, e.Name())
		}
		return names, err
	}
	if a.folders == nil {
		a.folders = map[string][]string{}
		for member := range a.members {
			a.folders[path.Dir(member)] = append(a.folders[path.Dir(member)], path.Base(member))
		}
		for _, names := range a.folders {
			slices.Sort(names)
		}
	}
	return a.folders[path.Clean(name)], nil
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
