package grade

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"conclave/internal/sorting"
)

// entry is a file, a folder or an archive among the submissions.
type entry struct {
	path     string
	children map[string]*entry // by name; nil for a file
	err      error             // why an archive cannot be listed
	// isUnreadable marks a folder that cannot be listed. It counts as a script, so that grading
	// reports it.
	isUnreadable bool
}

func (e *entry) isFile() bool { return e.children == nil }

// sorted returns the children in lexical order.
func (e *entry) sorted() (list []*entry) {
	for _, name := range sorting.Keys(e.children) {
		list = append(list, e.children[name])
	}
	return list
}

// leaves returns the files under e, and the archives that cannot be listed.
func (e *entry) leaves() (list []*entry) {
	if e.isFile() || e.err != nil {
		return []*entry{e}
	}
	for _, child := range e.sorted() {
		list = append(list, child.leaves()...)
	}
	return list
}

// isIgnored reports whether a name is that of a hidden file or folder, or one that macOS or Windows
// adds. A hidden script counts, except for ._NAME, in which macOS keeps the attributes of NAME.
func isIgnored(name string, isFolder bool) bool {
	if strings.HasPrefix(name, ".") {
		return isFolder || !isScript(name) || strings.HasPrefix(name, "._")
	}
	return name == "__MACOSX" || name == "Thumbs.db" || name == "desktop.ini"
}

// listFolder lists a folder on disk. It leaves out the rubric, and follows no symbolic link in it.
func listFolder(path string, rubric fs.FileInfo) *entry {
	found, err := os.ReadDir(path)
	if err != nil {
		return &entry{path: path, isUnreadable: true}
	}
	folder := &entry{path: path, children: map[string]*entry{}}
	for _, d := range found {
		name, child := d.Name(), filepath.Join(path, d.Name())
		switch info, _ := d.Info(); {
		case isIgnored(name, d.IsDir()), os.SameFile(info, rubric):
		case d.IsDir():
			folder.children[name] = listFolder(child, rubric)
		case isArchive(name) && d.Type().IsRegular():
			folder.children[name] = listArchive(child, studentAllowance(nil))
		default:
			folder.children[name] = &entry{path: child}
		}
	}
	return folder
}

// listArchive lists an archive on disk.
func listArchive(path string, left *allowance) *entry {
	e := &entry{path: path, children: map[string]*entry{}}
	members, file, err := openArchive(path)
	if err == nil {
		defer file.Close()
		err = e.addMembers(members, 1, left)
	}
	e.err = err
	return e
}

// addMembers lists the archive e, which is at the given depth of nesting.
func (e *entry) addMembers(members archive, depth int, left *allowance) error {
	if err := left.charge(len(members), 0); err != nil {
		return err
	}
	for _, name := range sorting.Keys(members) {
		member := members[name]
		child := e.add(name, isFolderMember(member))
		if child == nil || !child.isFile() || !isArchive(name) {
			continue
		}
		own := left
		if depth == 1 { // one student's archive must not use up the allowance of the others
			own = studentAllowance(left)
		}
		child.children = map[string]*entry{}
		child.err = child.addInner(members, name, depth+1, own)
	}
	return nil
}

// addInner lists the archive e, which is the member of outer with the given name.
func (e *entry) addInner(outer archive, name string, depth int, left *allowance) error {
	if depth > maxNesting {
		return fmt.Errorf("zip archives nest at most %d deep", maxNesting)
	}
	if err := left.charge(0, outer[name].UncompressedSize64); err != nil {
		return err
	}
	members, err := outer.openInner(name)
	if err != nil {
		return err
	}
	return e.addMembers(members, depth, left)
}

// maxFolderDepth limits the folders on the path of a member.
const maxFolderDepth = 32

// add returns the entry at a relative path, which it creates with its folders. It returns nil if
// the path is ignored, or is too deep.
func (e *entry) add(name string, isFolder bool) *entry {
	parts := strings.SplitN(name, "/", maxFolderDepth+2)
	for i, part := range parts {
		hasChildren := isFolder || i < len(parts)-1
		if e.isFile() || isIgnored(part, hasChildren) || i > maxFolderDepth {
			return nil
		}
		if e.children[part] == nil {
			e.children[part] = &entry{path: filepath.Join(e.path, part)}
			if hasChildren {
				e.children[part].children = map[string]*entry{}
			}
		}
		e = e.children[part]
	}
	return e
}
