package grade

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"conclave/repl/session"
)

// Find returns the submissions that args name: each file, and the scripts under each folder in
// lexical order. It leaves out hidden folders, repeated paths and the rubric. skipped lists the other
// files of those folders, except for hidden ones and the data files that a submission may import.
func Find(args []string, rubricFile string) (files, skipped []string, err error) {
	rubric, _ := os.Stat(rubricFile) // nil for a built-in exercise
	seen := map[string]bool{}
	add := func(list *[]string, path string) {
		info, _ := os.Lstat(path)
		absolute, _ := filepath.Abs(path)
		if !seen[absolute] && !os.SameFile(info, rubric) {
			*list = append(*list, path)
			seen[absolute] = list == &files
		}
	}
	for _, arg := range args {
		if _, err := os.Lstat(arg); err != nil {
			return nil, nil, err
		}
		if info, err := os.Stat(arg); err != nil || !info.IsDir() {
			add(&files, arg)
			continue
		}
		root := arg + string(filepath.Separator) // follows arg if it is a symbolic link
		_ = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
			switch {
			case err != nil: // grading reports the unreadable folder
				add(&files, path)
			case d.IsDir() && path != root && strings.HasPrefix(d.Name(), "."):
				return fs.SkipDir
			case d.IsDir(), strings.HasPrefix(d.Name(), "._"): // macOS keeps attributes in ._NAME
			case isScript(path):
				add(&files, path)
			case !strings.HasPrefix(d.Name(), ".") && !strings.EqualFold(filepath.Ext(path), ".csv"):
				add(&skipped, path)
			}
			return nil
		}) // the function returns no error
	}
	return files, slices.DeleteFunc(skipped, func(path string) bool {
		absolute, _ := filepath.Abs(path)
		return seen[absolute] // a later argument has named it
	}), nil
}

// isScript reports whether path ends in .kv, or in .kv.txt, as Notepad and TextEdit save it.
func isScript(path string) bool {
	return filepath.Ext(strings.TrimSuffix(strings.ToLower(path), ".txt")) == ".kv"
}

// readSubmission reads a submission. A symbolic link is refused, since it could point to a solution
// or to any file of the teacher.
func readSubmission(file string) ([]byte, error) {
	info, err := os.Lstat(file)
	switch {
	case err != nil:
		return nil, err
	case info.Mode()&fs.ModeSymlink != 0:
		return nil, errors.New("it is a symbolic link")
	case info.IsDir():
		return nil, fs.ErrPermission // Find lists only folders that it cannot read
	}
	return session.ReadScript(file)
}

// readPolicy confines the reads of one submission (a student's script) to its own folder.
//
// No .kv file can be read: each counts as a submission or a rubric, whether or not it is being
// graded. A subfolder with a .kv file counts as another student's, and cannot be read either. These
// rules do not depend on which files are graded, so a submission gets the same score alone as with
// the whole class.
type readPolicy struct {
	folder  string
	private []string // the rubric and all submissions, even if not named *.kv
}

var (
	errOutside = errors.New("a submission can read only files in its own folder")
	errPrivate = errors.New("a submission cannot read the rubric or a submission, so no .kv file")
	errForeign = errors.New("that folder belongs to another submission")
)

// readFile implements session.Config.ReadFile.
func (p readPolicy) readFile(path string) ([]byte, error) {
	// The first check is lexical, so that the error does not reveal whether an outside file exists.
	if _, err := relativePath(p.folder, path, filepath.Abs); err != nil {
		return nil, errOutside
	}
	inside, err := relativePath(p.folder, path, realPath)
	if err != nil {
		return nil, err
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if isScript(inside) || slices.ContainsFunc(p.private, func(other string) bool {
		otherInfo, _ := os.Stat(other)
		return os.SameFile(info, otherInfo)
	}) {
		return nil, errPrivate
	}
	for dir := filepath.Dir(inside); dir != "."; dir = filepath.Dir(dir) {
		entries, err := os.ReadDir(filepath.Join(p.folder, dir))
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return isScript(e.Name()) }) {
			return nil, errForeign
		}
	}
	return session.ReadScript(path)
}

// realPath returns the absolute form of path without symbolic links. It resolves the links before
// it cleans the path, as the kernel does: link/.. is the parent of the link's target.
func realPath(path string) (string, error) {
	if !filepath.IsAbs(path) {
		dir, err := os.Getwd()
		if err != nil {
			return "", err
		}
		path = dir + string(filepath.Separator) + path
	}
	return filepath.EvalSymlinks(path)
}

// relativePath returns path relative to folder after resolve is applied to both, or errOutside.
func relativePath(folder, path string, resolve func(string) (string, error)) (string, error) {
	folder, err := resolve(folder)
	if err != nil {
		return "", err
	}
	if path, err = resolve(path); err != nil {
		return "", err
	}
	relative, _ := filepath.Rel(folder, path) // "" if there is none
	if !filepath.IsLocal(relative) {
		return "", errOutside
	}
	return relative, nil
}
