package class

import (
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// entry is a file, a folder or an archive among the submissions.
type entry struct {
	path     string
	name     string            // the end of path, without the number of a repeated member of an archive
	children map[string]*entry // nil for a file
	err      error             // why a folder or an archive cannot be listed

	isArchive    bool
	isRepository bool
	rejection    *string // the result of Scripts.Reject, once it is known
}

func (e *entry) isFile() bool { return e.children == nil }

// sorted returns the children in lexical order.
func (e *entry) sorted() (list []*entry) {
	for _, name := range slices.Sorted(maps.Keys(e.children)) {
		list = append(list, e.children[name])
	}
	return list
}

// leaves returns the files under e, and the folders and archives that cannot be listed.
func (e *entry) leaves() (list []*entry) {
	if e.isFile() || e.err != nil {
		return []*entry{e}
	}
	for _, child := range e.sorted() {
		list = append(list, child.leaves()...)
	}
	return list
}

// lister lists folders and archives, and records what it leaves out.
type lister struct {
	reader      *Reader
	skipped     []Skipped
	guessedName string // of some member of an archive whose encoding was guessed
}

func (l *lister) skip(path, reason string) { l.skipped = append(l.skipped, Skipped{path, reason}) }

// systemNames are the files and folders that macOS, Windows and tools add.
var systemNames = []string{".DS_Store", "__MACOSX", "Thumbs.db", "desktop.ini", "__pycache__",
	".gitignore", ".gitattributes", ".gitkeep"}

// child returns the entry of a folder with the given name, which it creates if necessary. It
// returns nil for an entry that is left out.
func (l *lister) child(folder *entry, name string, isFolder bool) *entry {
	if known := folder.children[name]; known != nil {
		return known
	}
	e := &entry{path: filepath.Join(folder.path, name), name: name}
	isAppleDouble := !isFolder && strings.HasPrefix(name, "._")
	switch {
	case name == ".git", name == ".github":
		folder.isRepository = true
		return nil
	case isAppleDouble, slices.Contains(systemNames, name):
		return nil
	case isFolder && strings.HasPrefix(name, ".") && Owner(name) == "":
		l.skip(e.path, "it is a hidden folder")
		return nil
	case isFolder:
		e.children = map[string]*entry{}
	}
	folder.children[name] = e
	return e
}

// listArgument lists a file, folder or archive of the command line. left is the allowance of an archive.
func (l *lister) listArgument(arg string, left *allowance) (*entry, error) {
	absolute, _ := filepath.Abs(arg)
	e := &entry{path: arg, name: filepath.Base(absolute)}
	switch _, err := os.Lstat(arg); {
	case err != nil:
		return nil, err
	case isFolder(arg):
		l.listFolder(e)
	case isArchive(arg):
		l.listArchive(e, left)
	}
	return e, nil
}

// listFolder lists a folder on disk. It follows no symbolic link in it.
func (l *lister) listFolder(folder *entry) {
	found, err := os.ReadDir(folder.path)
	folder.children, folder.err = map[string]*entry{}, err
	for _, d := range found {
		switch e := l.child(folder, d.Name(), d.IsDir()); {
		case e == nil:
		case d.IsDir():
			l.listFolder(e)
		case isArchive(e.name) && d.Type().IsRegular():
			l.listArchive(e, studentAllowance(nil))
		}
	}
}

// listArchive lists an archive on disk.
func (l *lister) listArchive(e *entry, left *allowance) {
	e.children = map[string]*entry{}
	e.isArchive = true
	a, err := l.reader.open(e.path, nil, "")
	if err == nil {
		err = l.addMembers(e, a, 1, left)
	}
	e.err = err
}

// addMembers lists the archive e, which is at the given depth of nesting.
func (l *lister) addMembers(e *entry, a *archive, depth int, left *allowance) error {
	members := a.members
	if err := left.charge(len(members), 0); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		member := members[name]
		child := l.add(e, name, member.Mode().IsDir())
		if child == nil || !child.isFile() {
			continue
		}
		child.name = path.Base(member.Name)
		if member.NonUTF8 {
			l.guessedName = name
		}
		if !isArchive(name) {
			continue
		}
		own := left
		if left.hasStudents { // one student's archive must not use up the allowance of the others
			own = studentAllowance(left)
		}
		child.children = map[string]*entry{}
		child.isArchive = true
		child.err = l.addInner(child, a, name, depth+1, own)
	}
	return nil
}

// addInner lists the archive e, which is the member of outer with the given name.
func (l *lister) addInner(e *entry, outer *archive, name string, depth int, left *allowance) error {
	if depth > maxNesting {
		return fmt.Errorf("zip archives nest at most %d deep", maxNesting)
	}
	if err := left.charge(0, outer.members[name].UncompressedSize64); err != nil {
		return err
	}
	inner, err := l.reader.open(e.path, outer, name)
	if err != nil {
		return err
	}
	return l.addMembers(e, inner, depth, left)
}

// maxFolderDepth limits the folders on the path of a member.
const maxFolderDepth = 32

// add returns the entry at a relative path, which it creates with its folders. It returns nil if
// the path is ignored, or is too deep.
func (l *lister) add(e *entry, name string, isFolder bool) *entry {
	parts := strings.SplitN(name, "/", maxFolderDepth+2)
	for i := 0; i < len(parts) && e != nil; i++ {
		if i > maxFolderDepth {
			l.skip(filepath.Join(e.path, parts[i]), fmt.Sprintf("it is over %d folders deep", maxFolderDepth))
			return nil
		}
		e = l.child(e, parts[i], isFolder || i < len(parts)-1)
	}
	return e
}
