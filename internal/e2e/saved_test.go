package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"conclave/repl"
	"conclave/repl/history"
)

const savedRunsDir = "internal/e2e/testdata/saved"

// TestSavedRuns replays the runs that SAVE of the release or the format in their name has written. Each must reach
// its end, and differ in exactly the lines that corrections.txt lists. Never edit or regenerate a run.
func TestSavedRuns(t *testing.T) {
	corrected := readCorrections(t)
	for _, path := range scriptPaths(t, savedRunsDir) {
		want := corrected[filepath.Base(path)]
		t.Run(filepath.Base(path), func(t *testing.T) {
			src, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			run(t, repl.Options{Names: []string{path}}, "").checkDifferences(t, want)
			run(t, repl.Options{}, "\ufeff"+strings.ReplaceAll(string(src), "\n", "\r\n")).checkDifferences(t, want)

			again := filepath.Join(t.TempDir(), "again.kv")
			script := fmt.Sprintf("SOURCE %q\nADVANCE 1s\nBACK\nSAVE %q\n", path, again)
			run(t, repl.Options{KeepGoing: true}, script).checkDifferences(t, want)
			run(t, repl.Options{Names: []string{again}}, "").checkFailures(t, nil)
		})
	}
}

// readCorrections returns, by file name, the sorted lines of the saved runs whose results have been corrected.
func readCorrections(t *testing.T) map[string][]int {
	text, err := os.ReadFile(filepath.Join(savedRunsDir, "corrections.txt"))
	if err != nil {
		t.Fatal(err)
	}
	corrected := map[string][]int{}
	for line := range strings.Lines(string(text)) {
		fields := strings.Fields(line)
		if len(fields) == 0 || fields[0] == "#" {
			continue
		}
		name := fields[0]
		if _, err := os.Stat(filepath.Join(savedRunsDir, name)); err != nil {
			t.Fatal(err)
		}
		for _, field := range fields[1:] {
			number, err := strconv.Atoi(field)
			if err != nil {
				t.Fatalf("corrections.txt: %s: %v", name, err)
			}
			corrected[name] = append(corrected[name], number)
		}
		slices.Sort(corrected[name])
	}
	return corrected
}

// checkDifferences fails the test unless a replay has run to its end, and has failed in exactly the given lines.
func (r runResult) checkDifferences(t *testing.T, want []int) {
	t.Helper()
	var got []int
	for _, match := range failureLine.FindAllStringSubmatch(r.stderr, -1) {
		line, _ := strconv.Atoi(match[1])
		got = append(got, line)
	}
	slices.Sort(got)
	hasEnded := len(want) == 0 || strings.Contains(r.stderr, "every statement of ")
	if got = slices.Compact(got); !slices.Equal(got, want) || r.code != min(1, len(want)) || !hasEnded {
		t.Errorf("exit code %d; lines %v differ, but corrections.txt lists %v\n%s", r.code, got, want, r.stderr)
	}
}

// TestSavedHistory reads a file that SAVE HISTORY of a release has written.
func TestSavedHistory(t *testing.T) {
	file, err := os.Open(filepath.Join(savedRunsDir, "b92fdb04-history.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	h, err := history.Read(file)
	if err != nil {
		t.Fatal(err)
	}
	if len(h.Txns) != 12 {
		t.Errorf("%d transactions, want 12", len(h.Txns))
	}
}
