//go:build !js

package grade

import (
	"cmp"
	"errors"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"strings"

	"conclave/repl/grade/class"
	"conclave/repl/session"
)

// isScript reports whether path ends in .kv, or in .kv.txt, as Notepad and TextEdit save it.
func isScript(path string) bool {
	return filepath.Ext(strings.TrimSuffix(strings.ToLower(path), ".txt")) == ".kv"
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

// readPolicy reads the files of one student, in the parent process. It reads no other file: the worker
// adds those that all students share (shared.go).
type readPolicy struct {
	files  *class.Reader
	script string   // that is being graded
	own    []string // Submission.Files
}

var errNotAllowed = errors.New("a submission can read only the student's own files, and those that " +
	"the rubric's set-up reads or --allow names")

// read reads a file of the student.
func (p readPolicy) read(file string) ([]byte, error) {
	if p.files.IsInArchive(file) {
		return p.files.Read(file, math.MaxInt64)
	}
	return readSubmission(file)
}

// readFile implements session.Config.ReadFile. It compares paths as text, and opens the listed one. So no
// link leads elsewhere, and the error does not reveal whether another file exists.
func (p readPolicy) readFile(path string) ([]byte, error) {
	wanted := absolute(path)
	// A platform may have renamed the student's files, and put them in one folder with those of the class.
	folder, script := filepath.Dir(p.script), filepath.Base(p.script)
	if student := class.Owner(script); student != "" && filepath.Dir(wanted) == absolute(folder) {
		siblings, _ := p.files.List(folder)
		name := cmp.Or(class.Renamed(filepath.Base(wanted), script, siblings), filepath.Base(wanted))
		if class.Owner(name) == student {
			return p.read(filepath.Join(folder, name))
		}
	}
	for _, file := range p.own {
		if absolute(file) == wanted {
			return p.read(file)
		}
	}
	return nil, errNotAllowed
}
