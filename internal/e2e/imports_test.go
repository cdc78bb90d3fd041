package e2e

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"conclave/util/testutil/testsize"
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
