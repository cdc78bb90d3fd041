package e2e

import (
	"io/fs"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// layers lists the top-level folders, from the lowest to the highest. A package may import those of
// its own folder and of lower ones. docs/internals/architecture.md has the picture.
var layers = []string{"scripts", "util", "engine", "explain", "sql", "repl", "tui", "internal", "examples"}

// layerOf returns the index in layers of a package of this module, or -1 if it has none. The program
// itself is above all layers.
func layerOf(pkg string) int {
	if pkg == "conclave" {
		return len(layers)
	}
	inModule, isOwn := strings.CutPrefix(pkg, "conclave/")
	if !isOwn {
		return -1
	}
	folder, _, _ := strings.Cut(inModule, "/")
	return slices.Index(layers, folder)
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
		"conclave/sql/exec fmt conclave/repl/lang",
		"conclave/util/text/phrase conclave/engine/view",
		"conclave/repl conclave/internal/server",
		"conclave/explain/why conclave/repl/lang",
		"conclave/misc/helpers fmt",
	} {
		if len(layerViolations(broken)) != 1 {
			t.Errorf("the lint accepts %q", broken)
		}
	}
}
