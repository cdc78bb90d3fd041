package userfile

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// CheckOutput returns an error if path, the value of an output flag, is one of the command's inputs
// under any name, or belongs to a data folder. The path is "" if the flag was not given, and the
// inputs need not exist.
func CheckOutput(flag, path string, inputs ...string) error {
	if IsDataFile(path) {
		return fmt.Errorf("%s %s would damage a data folder: give %[1]s another file", flag, path)
	}
	output, err := os.Stat(path)
	if err != nil || !output.Mode().IsRegular() {
		return nil
	}
	for _, input := range inputs {
		if isSameFile(input, path) {
			return fmt.Errorf("%s %s would overwrite the input %s: give %[1]s another file", flag, path, input)
		}
	}
	return nil
}

// CheckReport is CheckOutput for a report or a picture, which must not replace a script either.
// The shell expands `--junit *.kv` so that the first script is the flag's value, and not an input.
func CheckReport(flag, path string, inputs ...string) error {
	if err := CheckOutput(flag, path, inputs...); err != nil {
		return err
	}
	isScript := hasScriptExtension(path) || hasScriptExtension(followLink(path))
	if isScript && hasContents(path) && formatOfFile(path) == unknownFormat {
		return fmt.Errorf("%s %s would overwrite a script: give %[1]s another file", flag, path)
	}
	return nil
}

func isSameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

func hasScriptExtension(path string) bool {
	extension := strings.ToLower(filepath.Ext(path))
	return extension == ".kv" || extension == ".sql"
}

// NamedIn returns the paths that shell commands or their arguments may name, if they run in dir.
func NamedIn(dir string, commands ...string) (files []string) {
	for _, command := range commands {
		// The first pass finds the names in quotes, which may contain spaces.
		for _, separators := range []string{`'"`, "'\" \t\n;&|<>()=@"} {
			isSeparator := func(r rune) bool { return strings.ContainsRune(separators, r) }
			for word := range strings.FieldsFuncSeq(command, isSeparator) {
				if !filepath.IsAbs(word) {
					word = filepath.Join(dir, word)
				}
				files = append(files, word)
			}
		}
	}
	return files
}
