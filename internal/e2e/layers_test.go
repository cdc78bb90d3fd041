package e2e

import (
	"io/fs"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// layers lists the folders of each layer, from the lowest to the highest. A package may import
// those of its own layer and of lower ones. docs/internals/architecture.md has the picture.
var layers = [][]string{
	{"internal/text", "internal/osfile", "internal/proctree", "internal/protocol",
		"internal/testutil", "internal/verdict", "scripts"},
	{"engine", "internal/engineapi", "internal/verdict/checklimit"},
	{"internal/sql"},
	{"repl", "internal/explain", "internal/schedule", "internal/draw", "internal/course",
		"internal/sessionapi", "internal/testutil/whytest"},
	{"internal/server"},
	{"repl/command", "repl/bench", "repl/check", "repl/explore", "repl/fuzz", "tui", "internal/race",
		"internal/lab"},
	{"internal/cli", "internal/web", "internal/release", "internal/e2e", "examples"},
}

// layerOf returns the index in layers of a package of this module, or -1 if it has none. The
// innermost listed folder decides.
func layerOf(pkg string) int {
	if pkg == "conclave" {
		return len(layers) - 1
	}
	if !strings.HasPrefix(pkg, "conclave/") {
		return -1
	}
	for folder := strings.TrimPrefix(pkg, "conclave/"); folder != "."; folder = path.Dir(folder) {
		isListed := func(folders []string) bool { return slices.Contains(folders, folder) }
		if layer := slices.IndexFunc(layers, isListed); layer >= 0 {
			return layer
		}
	}
	return -1
}

// layerViolations checks lines that each hold a package and its imports.
func layerViolations(listing string) (found []string) {
	for line := range strings.Lines(listing) {
		pkg, imports, _ := strings.Cut(strings.TrimSpace(line), " ")
		layer := layerOf(pkg)
		if layer < 0 {
			found = append(found, pkg+" is in no layer")
			continue
		}
		for imported := range strings.FieldsSeq(imports) {
			if layerOf(imported) > layer {
				found = append(found, pkg+" imports "+imported+", which is in a higher layer")
			}
		}
	}
	return found
}

func TestLintLayers(t *testing.T) {
	// Go's cache of results notices only the folders that the test reads itself, unlike go list.
	err := filepath.WalkDir(".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && name == ".git" && entry.IsDir() {
			return fs.SkipDir
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "conclave/...").Output()
	if err != nil || !strings.Contains(string(out), "conclave/tui ") {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, violation := range layerViolations(string(out)) {
		t.Error(violation)
	}
	for _, broken := range []string{
		"conclave/internal/sql/exec fmt conclave/repl/lang",
		"conclave/internal/text/phrase conclave/engine/view",
		"conclave/repl conclave/internal/server",
		"conclave/repl/session conclave/repl/command",
		"conclave/internal/util fmt",
	} {
		if len(layerViolations(broken)) != 1 {
			t.Errorf("the lint accepts %q", broken)
		}
	}
}
