// Package golden compares test output with a golden file. Only tests use it.
//
//	go test ./repl/diagram -update    rewrites the golden files; review the diff
package golden

import (
	"flag"
	"os"
	"testing"

	"github.com/rogpeppe/go-internal/diff"
)

// Update is the -update flag, which rewrites golden files.
var Update = flag.Bool("update", false, "rewrite the golden files")

// Hold asserts that got equals the golden file at path. With -update it writes the file first.
func Hold(t testing.TB, path, got string) {
	t.Helper()
	if *Update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(path); err != nil {
		t.Fatal(err)
	} else if string(want) != got {
		t.Errorf("%s differs (use -update to rewrite it):\n%s", path,
			diff.Diff("want", want, "got", []byte(got)))
	}
}
