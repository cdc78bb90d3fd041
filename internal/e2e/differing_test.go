package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"conclave/repl"
)

// TestDifferingSavedRuns replays the runs in testdata/differing. The release in their name saved them with
// a wrong result: 40206cd3 did not retry background work when a lock was released, and in 79bd5800 a
// blocked service read again after a partial repair. Never edit or regenerate them.
func TestDifferingSavedRuns(t *testing.T) {
	for name, want := range map[string]string{
		"40206cd3-service.kv": " ran, but 1 result differs, in line 10.",
		"40206cd3-saga.kv":    " ran, but 2 results differ, first in line 12.",
		"40206cd3-error.kv":   " ran, but 2 results differ, first in line 12.",
		"79bd5800-service.kv": " ran, but 2 results differ, first in line 11.",
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join("internal/e2e/testdata/differing", name)
			src, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			again := filepath.Join(t.TempDir(), "again.kv")
			source := fmt.Sprintf("SOURCE %q\n", path)
			for _, c := range []struct {
				way, stdin string
				options    repl.Options
			}{
				{"file", "", repl.Options{Names: []string{path}}},
				{"pipe", string(src), repl.Options{}},
				{"-i", "PUT outer 1", repl.Options{Names: []string{path}, Stay: true}},
				{"SOURCE", source + "PUT outer 1", repl.Options{}},
				{"--keep-going", source + fmt.Sprintf("SAVE %q", again), repl.Options{KeepGoing: true}},
			} {
				c.options.JSON = true
				got := run(t, c.options, c.stdin)
				if got.code != 1 || strings.Count(got.stderr, want) != 1 {
					t.Errorf("%s: exit code %d\n%s", c.way, got.code, got.stderr)
				}
				if !strings.Contains(got.stdout, "PUT later work") || strings.Contains(got.stdout, "PUT outer") {
					t.Errorf("%s: the wrong statements ran\n%s", c.way, got.stdout)
				}
			}
			run(t, repl.Options{}, fmt.Sprintf("SOURCE %q\nGET later => work", again)).checkFailures(t, nil)
		})
	}
}
