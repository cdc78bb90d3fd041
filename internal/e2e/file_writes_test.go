package e2e

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

// directWriters lists the files and folders that may bypass package userfile, and what they write.
var directWriters = map[string]string{
	".ci":                                 "the results of CI",
	"engine/internal/vfs":                 "data folders",
	"internal/server/database/aliases.go": "a file of the data folder",
	"repl/grade/class":                    "temporary copies of submissions",
	"repl/grade/gradebook/lock.go":        "a new lock file",
	"repl/course/quiz/progress.go":        "the list of finished lessons",
	"internal/lab/class.go":               "temporary copies of submissions",
	"util/osfile":                         "the files of its callers",
	"internal/release":                    "the downloads",
	"util/testutil":                       "the files of tests",
	"internal/web/build":                  "the web site",
	"internal/web/link/link.go":           "the null device",
	"util/testutil/golden":                "the files of tests",
	"repl/stores/participant":             "its own log",
	"repl/terminal/history.go":            "the history of the prompt",
	"repl/tty.go":                         "the terminal",
	"tui/command.go":                      "the terminal",
}

func TestLintFileWrites(t *testing.T) {
	write := regexp.MustCompile(`\b(os\.(WriteFile|Create|OpenFile|OpenRoot|Rename|Truncate|CopyFS)|atomicfile\.Write)\b`)
	err := fs.WalkDir(os.DirFS("."), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		isExempt := directWriters[name] != "" || entry.Name() == "testdata" || strings.HasSuffix(name, "_test.go")
		if isExempt && entry.IsDir() {
			return fs.SkipDir
		}
		if isExempt || path.Ext(name) != ".go" {
			return nil
		}
		src, err := os.ReadFile(name)
		for line := range strings.Lines(string(src)) {
			code, _, _ := strings.Cut(line, "//")
			if (strings.Contains(code, "os.") || strings.Contains(code, "atomicfile.")) && write.MatchString(code) {
				t.Errorf("%s calls %s: write a user's file with package userfile", name, write.FindString(code))
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
