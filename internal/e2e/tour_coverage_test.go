package e2e

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
)

// TestTourExcerptsAreExecuted runs the tour's transaction in a build that records coverage. A plain
// COMMIT must execute the excerpts of both phases, and a stop of the recovery must execute its own.
func TestTourExcerptsAreExecuted(t *testing.T) {
	testsize.NeedExhaustive(t) // it compiles most of the program again
	page := pages(t)[tourPage]
	packages := "."
	for _, m := range excerpt.FindAllStringSubmatch(page, -1) {
		packages += ",./" + path.Dir(m[3])
	}
	program := filepath.Join(t.TempDir(), "conclave.exe")
	runIn(t, ".", "go build -cover -coverpkg "+packages+" -o PROGRAM .", "PROGRAM", program)

	phases, recovery, _ := strings.Cut(page, "\n## Recovery\n")
	statements := map[string]string{phases: "COMMIT"}
	for _, stop := range strings.Split(recovery, "\n### ")[1:] {
		statements[stop] = watch.FindStringSubmatch(stop)[1]
	}
	for text, script := range statements {
		executed := executedLines(t, program, blocks(page, "kv")[0]+script)
		for i, m := range excerpt.FindAllStringSubmatch(text, -1) {
			name, file := m[2], m[3]
			first, last := lineRange(t, file, blocks(text, "go")[i])
			// The first line is not enough: it can be a condition that is never true.
			count := 0
			for line := first; line <= last; line++ {
				if executed[sourceLine{file, line}] {
					count++
				}
			}
			if !executed[sourceLine{file, first}] || count < 3 {
				t.Errorf("%q executes %d lines of the excerpt of %s", script, count, name)
			}
		}
	}
}

type sourceLine struct {
	file   string
	number int
}

// executedLines runs a script, and returns the lines of source that the program executed.
func executedLines(t *testing.T, program, script string) map[sourceLine]bool {
	dir := t.TempDir()
	t.Setenv("GOCOVERDIR", dir)
	runIn(t, dir, "PROGRAM -e SCRIPT", "PROGRAM", program, "SCRIPT", script)
	runIn(t, dir, "go tool covdata textfmt -i . -o profile")
	profile, err := os.ReadFile(filepath.Join(dir, "profile"))
	if err != nil {
		t.Fatal(err)
	}
	executed := map[sourceLine]bool{}
	for block := range strings.Lines(strings.TrimPrefix(string(profile), "mode: set\n")) {
		file, numbers, _ := strings.Cut(strings.TrimPrefix(block, "conclave/"), ":")
		var first, last, column, statements, count int
		_, err := fmt.Sscanf(numbers, "%d.%d,%d.%d %d %d", &first, &column, &last, &column, &statements, &count)
		if err != nil {
			t.Fatalf("%s: %v", block, err)
		}
		for line := first; count > 0 && line <= last; line++ {
			executed[sourceLine{file, line}] = true
		}
	}
	return executed
}

// lineRange returns the numbers of the first and the last line of an excerpt in its file. It leaves out the
// signature of a function, because coverage begins at the first statement.
func lineRange(t *testing.T, file, code string) (first, last int) {
	src, err := os.ReadFile(file)
	code, _, _ = strings.Cut(strings.ReplaceAll(code, "\t", ""), "// ...")
	before, _, isFound := strings.Cut(strings.ReplaceAll(string(src), "\t", ""), code)
	if !isFound {
		t.Fatalf("%s does not have this excerpt: %v\n%s", file, err, code)
	}
	first = strings.Count(before, "\n") + 1
	last = first + strings.Count(code, "\n") - 1
	if strings.HasPrefix(code, "func ") {
		first++
	}
	return first, last
}
