package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"conclave/engine/protocol/nodename"
	"conclave/repl"
	"conclave/util/testutil/rename"
	"conclave/util/testutil/testsize"
)

// compareWithNames runs a script with and without names, and compares the output and the files of both runs.
func compareWithNames(t *testing.T, o repl.Options, src string) {
	t.Helper()
	renamed, numNamed := rename.Script(src)
	outputOf := func(src string) string {
		t.Chdir(t.TempDir())
		if err := os.WriteFile("x.kv", []byte(src), 0o600); err != nil {
			t.Fatal(err)
		}
		got := run(t, o, "")
		text := got.stdout + got.stderr
		files, _ := filepath.Glob("*")
		for _, name := range files {
			if content, _ := os.ReadFile(name); name != "x.kv" {
				text += name + ":\n" + string(content)
			}
		}
		return text
	}
	o.Names = []string{"x.kv"}
	without := outputOf(src)
	o.NodeNames = nodename.New(rename.Default...)
	rename.Compare(t, "the output", without, outputOf(renamed), numNamed)
}

// inspections show what a script has done.
const inspections = "\nWHY\nWHY T1\nWHY T2\nDIAGRAM T1\nDIAGRAM T2 TO t2.mmd\nTRACE 300\nWAL\nSAVE saved.kv\n"

// Each lesson, and each script that tests the engine, gives the same text, JSON, linear text, advice and files with names.
func TestNamesChangeNothingElse(t *testing.T) {
	linear := func(name string) (string, bool) { return "1", name == "CONCLAVE_ACCESSIBLE" }
	outputs := []repl.Options{
		{Echo: true, KeepGoing: true}, {JSON: true, KeepGoing: true}, {LookupEnv: linear, KeepGoing: true},
		{}, // it stops at the first error, with advice
	}
	paths := append(scriptPaths(t, "scripts"), scriptPaths(t, "engine/testdata")...)
	for i, path := range testsize.EveryNth(t, paths, testsize.Pick(5, 1)) {
		src, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if _, numNamed := rename.Script(string(src)); numNamed == 0 { // it runs another script, or has its own names
			continue
		}
		t.Run(strings.TrimSuffix(path, ".kv"), func(t *testing.T) {
			for k, o := range outputs {
				if k == i%len(outputs) || testsize.IsExhaustive() {
					compareWithNames(t, o, string(src)+inspections)
				}
			}
		})
	}
}
