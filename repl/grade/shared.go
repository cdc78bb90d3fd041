package grade

import (
	"path/filepath"
	"slices"

	"conclave/repl/course/webpage"
	"conclave/repl/session"
)

// readRubricFile reads a file of the teacher. On the web page, the student may since have added or saved a file of
// the same name.
func readRubricFile(path string) ([]byte, error) {
	if page := webpage.Current; page != nil {
		path = filepath.Join(page.OriginalFolder, path)
	}
	return session.ReadScript(path)
}

// sharedFiles lists the teacher's files that every submission may read: those that --allow names, and
// those that the rubric's set-up reads.
type sharedFiles []string

// readAndAdd reads a file for the set-up.
func (s *sharedFiles) readAndAdd(path string) ([]byte, error) {
	*s = append(*s, path)
	return readRubricFile(path)
}

// after returns a function that tries readOwn, and then the shared files. A student cannot know the
// teacher's folders, so the name of a shared file suffices.
func (s sharedFiles) after(readOwn func(string) ([]byte, error)) func(string) ([]byte, error) {
	return func(path string) ([]byte, error) {
		src, err := readOwn(path)
		if err == nil {
			return src, nil
		}
		if file := s.find(path); file != "" {
			return readRubricFile(file)
		}
		return nil, err
	}
}

// find returns the shared file that a submission calls path, or "".
func (s sharedFiles) find(path string) string {
	i := slices.IndexFunc(s, func(file string) bool { return absolute(file) == absolute(path) })
	if i < 0 {
		i = slices.IndexFunc(s, func(file string) bool { return filepath.Base(file) == filepath.Base(path) })
	}
	if i < 0 {
		return ""
	}
	return s[i]
}

// absolute returns the clean absolute form of path. Without a current folder, it only cleans it.
func absolute(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return filepath.Clean(path)
}
