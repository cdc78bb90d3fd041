package stmt

import (
	"os"
	"path/filepath"
	"strings"
)

// Place is the source location of a statement.
type Place struct {
	File string // as shown in results: "x.kv", "-", "-e1"
	Line int    // 0 means the statement's own position
	// Dir is the base of relative paths. It defaults to the directory of File, or to the working
	// directory for "-" and "-e1".
	Dir string
	// IsLesson means that the statement belongs to a lesson, or to the set-up of an exercise. Its
	// settings and invariants end at the next RESET or CLUSTER that does not.
	IsLesson bool
}

// IsInFile reports whether the statement comes from a file, and not from standard input or -e.
func (p Place) IsInFile() bool { return p.File != Interactive && !strings.HasPrefix(p.File, "-e") }

// dir returns the directory against which relative paths are resolved.
func (p Place) dir() string {
	switch {
	case p.Dir != "":
		return p.Dir
	case !p.IsInFile():
		return ""
	}
	return filepath.Dir(p.File)
}

// Path resolves a file name given by the statement at p. Names that are written with slashes keep
// them on Windows, so that a script has the same output on every system.
func Path(p Place, file string) string {
	file = AtHome(file)
	dir := p.dir()
	if dir == "" || filepath.IsAbs(file) {
		return file
	}
	if strings.Contains(p.Dir+p.File+file, `\`) {
		return filepath.Join(dir, file)
	}
	return filepath.ToSlash(filepath.Join(dir, file))
}

// AtHome expands a leading ~/ in path, as a shell does.
func AtHome(path string) string {
	if rest, is := strings.CutPrefix(path, "~/"); is {
		if home, err := os.UserHomeDir(); err == nil {
			return filepath.Join(home, rest)
		}
	}
	return path
}

// Interactive is the Place.File of a statement typed at the prompt.
const Interactive = "-"
