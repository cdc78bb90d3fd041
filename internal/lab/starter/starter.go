// Package starter has the programs that students begin with. Each is one file that needs only its
// language's standard library.
package starter

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"conclave/util/osfile/userfile"
	"conclave/util/text/shellword"
)

//go:embed python/mine.py go/mine.go javascript/mine.js java/Mine.java
var files embed.FS

type starter struct{ language, file, command string }

var starters = []starter{
	{"python", "mine.py", "python3"},
	{"go", "mine.go", "go run"},
	{"java", "Mine.java", "java"},
	{"javascript", "mine.js", "node"},
}

// Languages returns the languages that have a starter.
func Languages() (names []string) {
	for _, s := range starters {
		names = append(names, s.language)
	}
	return names
}

// Write writes the starter for one of the Languages into a folder, which it creates if necessary.
// It returns the file and the command that runs it, and fails if the file exists.
func Write(language, folder string) (path, command string, err error) {
	s := starters[slices.Index(Languages(), language)]
	path = filepath.Join(folder, s.file)
	source, err := files.ReadFile(language + "/" + s.file)
	if err == nil {
		err = create(path, source)
	}
	if _, statErr := os.Lstat(path); statErr == nil && errors.Is(err, fs.ErrExist) {
		return "", "", fmt.Errorf("%s exists, and is left as it is. Name another folder: --start %s FOLDER", path, language)
	} else if err != nil {
		return "", "", fmt.Errorf("cannot write the starter: %w", err)
	}
	if runtime.GOOS == "windows" && language == "python" {
		s.command = "python"
	}
	return path, s.command + " " + shellword.Quote(filepath.ToSlash(path)), nil
}

func create(path string, content []byte) error {
	if userfile.IsDataFile(path) {
		return fmt.Errorf("%s: %w", path, userfile.ErrDataFile)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	return userfile.Create(path, content)
}
