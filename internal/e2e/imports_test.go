package e2e

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"

	"conclave/internal/testutil/testsize"
)

// TestProgramHasNoTestImports checks that the program links neither repltest nor testing.
func TestProgramHasNoTestImports(t *testing.T) {
	out, err := exec.Command("go", "list", "-deps", "conclave").Output()
	if err != nil {
		t.Fatal(err)
	}
	deps := strings.Fields(string(out))
	if !slices.Contains(deps, "conclave/repl") || slices.Contains(deps, "conclave/repl/repltest") ||
		slices.Contains(deps, "testing") {
		t.Errorf("the program's dependencies are\n%s", out)
	}
}

// Importing package enginetest/steady fixes the seed of rapid, the property testing library. A test
// without it picks a random seed, and can fail intermittently.
func TestPropertyTestsAreSeeded(t *testing.T) {
	testsize.NeedFull(t)
	const format = "{{.ImportPath}} {{.TestImports}} {{.XTestImports}}"
	out, err := exec.Command("go", "list", "-f", format, "conclave/...").Output()
	if err != nil || !strings.Contains(string(out), "/rapid") {
		t.Fatalf("%v\n%s", err, out)
	}
	for line := range strings.Lines(string(out)) {
		if strings.Contains(line, "/rapid") && !strings.Contains(line, "enginetest/steady") {
			t.Errorf("the tests of %s must import engine/enginetest/steady", strings.Fields(line)[0])
		}
	}
}

// A package whose comment says "Deprecated:" exists only for other people's programs.
func TestLintDeprecatedImports(t *testing.T) {
	deprecated, importers := map[string]bool{}, map[string][]string{}
	err := fs.WalkDir(os.DirFS("."), ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".go" || strings.Contains(name, "testdata/") {
			return err
		}
		const mode = parser.ImportsOnly | parser.ParseComments
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, mode)
		if err != nil {
			return err
		}
		if strings.Contains(file.Doc.Text(), "\nDeprecated: ") {
			deprecated["conclave/"+path.Dir(name)] = true
		}
		for _, spec := range file.Imports {
			if imported := strings.Trim(spec.Path.Value, `"`); imported != "conclave/"+path.Dir(name) {
				importers[imported] = append(importers[imported], name)
			}
		}
		return nil
	})
	if err != nil || !deprecated["conclave/tui/panel"] {
		t.Fatalf("%v; the deprecated packages are %v", err, deprecated)
	}
	for pkg := range deprecated {
		if len(importers[pkg]) > 0 {
			t.Errorf("%s is deprecated, but imported by %v", pkg, importers[pkg])
		}
	}
}
