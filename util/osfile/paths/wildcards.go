package paths

import (
	"path/filepath"
	"slices"
	"strings"
	"unicode"
)

// ExpandWildcards replaces each pattern that matches files with their names, as a Unix shell does
// and those of Windows do not. The arguments of another program, after "--", are left alone.
func ExpandWildcards(args []string) (expanded []string) {
	for i, arg := range args {
		if arg == "--" {
			return append(expanded, args[i:]...)
		}
		var names []string
		if strings.ContainsAny(arg, "*?") {
			names, _ = filepath.Glob(globPattern(arg))
		}
		names = slices.DeleteFunc(names, func(name string) bool {
			return filepath.Base(name)[0] == '.' && filepath.Base(arg)[0] != '.'
		})
		if len(names) == 0 {
			names = []string{arg}
		}
		expanded = append(expanded, names...)
	}
	return expanded
}

// globPattern translates a Windows pattern, in which case is ignored and a bracket is an ordinary
// character. The folders before the first wildcard are left to the file system.
func globPattern(arg string) string {
	volume := filepath.VolumeName(arg)
	path := arg[len(volume):]
	folders, _ := filepath.Split(path[:max(strings.IndexAny(path, "*?"), 0)])
	pattern := volume + strings.ReplaceAll(folders, "[", "[[]")
	for _, r := range path[len(folders):] {
		if lower, upper := unicode.ToLower(r), unicode.ToUpper(r); lower != upper || r == '[' {
			pattern += string([]rune{'[', lower, upper, ']'})
		} else {
			pattern += string(r)
		}
	}
	return pattern
}
