package lesson

import (
	"fmt"
	"io/fs"
	"path"
	"strings"

	"conclave/util/osfile/paths"
)

// Open returns the script that LESSON runs for name. In order of precedence, that is a .kv file,
// which read reads, a built-in example with exactly this name, or a lesson of the course (see
// Find).
func Open(files fs.FS, name string, read func(path string) ([]byte, error)) (*Lesson, error) {
	own, fileErr := openFile(name, read)
	if fileErr == nil {
		return own, nil
	}
	if l := example(files, name); l != nil {
		return l, nil
	}
	if strings.Contains(name, "/") {
		return nil, fileErr
	}
	return Find(Course(files), name)
}

func openFile(name string, read func(path string) ([]byte, error)) (*Lesson, error) {
	if read == nil || !strings.EqualFold(path.Ext(name), ".kv") {
		return nil, fmt.Errorf("there is no lesson %s: the name of a lesson file ends in .kv", name)
	}
	src, err := read(name)
	if err != nil {
		return nil, fmt.Errorf("cannot read %s: %w", name, paths.Cause(err))
	}
	return new(Of(name, src)), nil
}

// examples is the directory of the scripts that are built in but are not part of the course.
const examples = "business"

// example returns the built-in example with a name such as reservation, business/reservation or
// scripts/business/reservation.kv, or nil. Prefixes do not select examples, so that they cannot
// make the prefix of a lesson ambiguous.
func example(files fs.FS, name string) *Lesson {
	dir, file := path.Split(strings.TrimSuffix(name, ".kv") + ".kv")
	if files == nil || dir != "" && strings.TrimPrefix(dir, "scripts/") != examples+"/" {
		return nil
	}
	src, err := fs.ReadFile(files, examples+"/"+strings.ToLower(file))
	if err != nil {
		return nil
	}
	return new(Of(strings.ToLower(file), src))
}
