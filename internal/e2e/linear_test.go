package e2e

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"conclave/repl"
	"conclave/util/testutil/golden"
	"conclave/util/text/linear"
)

// forScreenReader is an environment that asks for linear text.
func forScreenReader(name string) (string, bool) {
	if name == linear.Variable {
		return "1", true
	}
	return "", false
}

// drawingSymbol matches arrows, box drawing, blocks, shapes, dingbats, the middle dot, and the edge of a cycle.
var drawingSymbol = regexp.MustCompile(`[\x{2190}-\x{2BFF}·]|\S-> `)

func TestLessonsInLinearTextHaveNoDrawingSymbols(t *testing.T) {
	for _, path := range scriptPaths(t, "scripts") {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Chdir(filepath.Dir(path))
			got := run(t, repl.Options{Names: []string{filepath.Base(path)}, LookupEnv: forScreenReader}, "")
			got.checkFailures(t, nil)
			for line := range strings.Lines(got.stdout) {
				if drawingSymbol.MatchString(line) {
					t.Errorf("a drawing: %s", line)
				}
			}
		})
	}
}

// TestLinearText runs a script that prints each kind of picture and table.
func TestLinearText(t *testing.T) {
	const script = "internal/e2e/testdata/linear/pictures.kv"
	got := run(t, repl.Options{Names: []string{script}, Echo: true, LookupEnv: forScreenReader}, "")
	got.checkFailures(t, nil)
	golden.Hold(t, "internal/e2e/testdata/linear/pictures.text", got.stdout)

	plain := run(t, repl.Options{Names: []string{script}, JSON: true}, "")
	if got := run(t, repl.Options{Names: []string{script}, JSON: true, LookupEnv: forScreenReader}, ""); got != plain {
		t.Errorf("the variable changes JSON:\n%s", got.stdout)
	}
}
