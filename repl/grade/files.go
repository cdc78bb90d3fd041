//go:build !js

package grade

import (
	"errors"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"conclave/repl/grade/class"
	"conclave/repl/session"
)

// isScript reports whether path ends in .kv, or in .kv.txt, as Notepad and TextEdit save it.
func isScript(path string) bool {
	return filepath.Ext(strings.TrimSuffix(strings.ToLower(path), ".txt")) == ".kv"
}

// submissionReader reads the submissions of one run of the grader, in the parent process.
type submissionReader struct {
	files *class.Reader
	// The rubric and all submissions are private, even if not named *.kv.
	isPrivate     map[string]bool      // by clean path
	privateOnDisk func() []fs.FileInfo // for links, which have other paths
}

func newSubmissionReader(files *class.Reader, private ...string) *submissionReader {
	r := &submissionReader{files: files, isPrivate: map[string]bool{}}
	for _, file := range private {
		r.isPrivate[filepath.Clean(file)] = true
	}
	r.privateOnDisk = sync.OnceValue(func() (infos []fs.FileInfo) {
		for _, file := range private {
			if info, err := os.Stat(file); err == nil {
				infos = append(infos, info)
			}
		}
		return infos
	})
	return r
}

// read returns a submission, and the policy for the files that it reads.
func (r *submissionReader) read(file string) (src []byte, policy readPolicy, err error) {
	policy = readPolicy{r, filepath.Dir(file), filepath.Base(file), r.files.IsInArchive(file)}
	if policy.isInArchive {
		src, err = r.files.Read(file, math.MaxInt64)
	} else {
		src, err = readSubmission(file)
	}
	return src, policy, err
}

// readSubmission reads a submission on disk. A symbolic link is refused, since it could point to a
// solution or to any file of the teacher.
func readSubmission(file string) ([]byte, error) {
	info, err := os.Lstat(file)
	switch {
	case err != nil:
		return nil, err
	case info.Mode()&fs.ModeSymlink != 0:
		return nil, class.ErrSymlink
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
	*submissionReader
	folder      string
	script      string // the submission's name in folder
	isInArchive bool
}

var (
	errOutside = errors.New("a submission can read only files in its own folder")
	errPrivate = errors.New("a submission cannot read the rubric or a submission, so no .kv file")
	errForeign = errors.New("it belongs to another submission")
)

// readFile implements session.Config.ReadFile.
func (p readPolicy) readFile(path string) ([]byte, error) {
	// The first check is lexical, so that the error does not reveal whether an outside file exists.
	inside, err := relativePath(p.folder, path, filepath.Abs)
	if err != nil {
		return nil, errOutside
	}
	if student := class.Owner(p.script); student != "" { // the whole class shares the folder
		siblings, _ := p.files.List(p.folder)
		if renamed := class.Renamed(inside, p.script, siblings); renamed != "" {
			inside = renamed
			path = filepath.Join(p.folder, renamed)
		}
		top, _, _ := strings.Cut(filepath.ToSlash(inside), "/")
		if owner := class.Owner(top); owner != "" && owner != student {
			return nil, errForeign
		}
	}
	if p.isInArchive {
		if err := p.check(inside); err != nil {
			return nil, err
		}
		return p.files.Read(filepath.Join(p.folder, inside), math.MaxInt64)
	}
	inside, err = relativePath(p.folder, path, realPath)
	if err != nil {
		return nil, err
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(p.privateOnDisk(), func(other fs.FileInfo) bool { return os.SameFile(info, other) }) {
		return nil, errPrivate
	}
	if err := p.check(inside); err != nil {
		return nil, err
	}
	return session.ReadScript(path)
}

// check refuses a submission, and a file in a subfolder that has one. inside is relative to p.folder.
func (p readPolicy) check(inside string) error {
	if isScript(inside) || p.isPrivate[filepath.Join(p.folder, inside)] {
		return errPrivate
	}
	if p.isInArchive && strings.Contains(strings.ToLower(filepath.ToSlash(inside)), ".zip/") {
		return errForeign // an inner archive may be a classmate's upload
	}
	for dir := filepath.Dir(inside); dir != "."; dir = filepath.Dir(dir) {
		names, err := p.files.List(filepath.Join(p.folder, dir))
		if err != nil {
			return err
		}
		if slices.ContainsFunc(names, isScript) {
			return errForeign
		}
	}
	return nil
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
