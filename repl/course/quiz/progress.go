package quiz

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"conclave/repl/course/lesson"
	"conclave/repl/course/syllabus"
	"conclave/repl/terminal"
	"conclave/util/osfile/atomicfile"
	"conclave/util/text/linear"
)

// Progress is the file that lists the finished lessons, one name a line. Its path is that of the
// prompt's history with ".lessons" appended. The zero Progress has no file, and records nothing.
type Progress struct{ path string }

// OpenProgress returns the user's Progress. It has no file if the history has none, or if the
// history goes to a device such as /dev/null.
func OpenProgress(lookupEnv func(string) (string, bool)) Progress {
	history := terminal.HistoryPath(lookupEnv)
	if history == "" || isSpecial(history) || isSpecial(history+".lessons") {
		return Progress{}
	}
	return Progress{history + ".lessons"}
}

// isSpecial reports whether path exists and is not a regular file.
func isSpecial(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.Mode().IsRegular()
}

// finished returns the names in the file. A missing or unreadable file has none.
func (p Progress) finished() []string {
	text, _ := os.ReadFile(p.path)
	return strings.Fields(string(text))
}

// Finish records that the script src was played to its end, if it is a lesson of the course.
func (p Progress) Finish(course []lesson.Lesson, src []byte) error {
	i := slices.IndexFunc(course, func(l lesson.Lesson) bool { return bytes.Equal(l.Source, src) })
	names := p.finished()
	if p.path == "" || i < 0 || slices.Contains(names, course[i].Name) {
		return nil
	}
	err := os.MkdirAll(filepath.Dir(p.path), 0o700)
	if err == nil {
		text := strings.Join(append(names, course[i].Name), "\n") + "\n"
		err = atomicfile.Write(p.path, []byte(text), 0o600)
	}
	if err != nil {
		return fmt.Errorf("the lesson is not marked as finished: %w", err)
	}
	return nil
}

// List is syllabus.List with a mark before each finished lesson.
func (p Progress) List(course []lesson.Lesson, name string) linear.Pieces {
	return syllabus.List(course, name, p.finished())
}
