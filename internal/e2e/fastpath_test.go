package e2e

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"conclave/engine/enginetest"
	"conclave/repl"
	"conclave/scripts"
	"conclave/util/testutil/testsize"
)

// The engine's fast path and its general path must be indistinguishable on every .kv script of the
// repository. Package fuzz has the same test for generated scripts.
func TestFastPathMatchesGeneralPath(t *testing.T) {
	root, err := filepath.Abs(".")
	enginetest.Must(t, err)
	var names []string
	enginetest.Must(t, fs.WalkDir(os.DirFS(root), ".", func(p string, _ fs.DirEntry, err error) error {
		if path.Ext(p) == ".kv" {
			names = append(names, p)
		}
		return err
	}))
	if len(names) < 400 {
		t.Fatalf("found only %d scripts under %s", len(names), root)
	}
	for _, name := range testsize.EveryNth(t, names, testsize.Pick(17, 3)) {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(root, name)
			var general string
			fast := runJSON(t, file)
			enginetest.WithoutFastPath(func() { general = runJSON(t, file) })
			compareOutputs(t, fast, general)
		})
	}
}

// Setting a crash point switches to the general path. A Raft leader changes between foreground and
// background within one step, so each of its effects must keep the priority it was emitted with.
func TestUnreachedCrashPointKeepsVirtualTime(t *testing.T) {
	const script = `CLUSTER REPLICAS 3
SET inquiry 10ms
%s
DELAY n1 n2 40ms; DELAY n3 n1 40ms; DELAY n3 n2 40ms
bob: BEGIN READ COMMITTED; LOCK zoe; INCR max; PREPARE lunch
carol: BEGIN ON n2; LOCK max
alice: INCR zoe
ROLLBACK PREPARED lunch
AWAIT alice
alice: EXPECT 1
KILL CLEAR
`
	file := filepath.Join(t.TempDir(), "script.kv")
	// output omits the results up to and including that of the third statement.
	output := func(third string) string {
		enginetest.Must(t, os.WriteFile(file, fmt.Appendf(nil, script, third), 0o600))
		out := runJSON(t, file)
		if !strings.HasSuffix(out, "exit 0") {
			t.Fatalf("the script failed:\n%s", out)
		}
		return strings.SplitN(out, "\n", 4)[3]
	}
	compareOutputs(t, output("KILL CLEAR"), output("KILL n1 AT precommit.sent"))
}

// runJSON runs a script in an empty directory, which receives the files that the script writes. It
// returns the output of --json --keep-going and the exit code.
func runJSON(t *testing.T, file string) string {
	t.Chdir(t.TempDir())
	in, err := os.Open(os.DevNull)
	enginetest.Must(t, err)
	defer in.Close()
	out, err := os.Create(filepath.Join(t.TempDir(), "output"))
	enginetest.Must(t, err)
	defer out.Close()

	o := repl.Process(scripts.Lessons)
	o.Names, o.JSON, o.KeepGoing = []string{file}, true, true
	o.Stdin, o.Stdout, o.Stderr = in, out, out
	code := repl.Run(o)
	text, err := os.ReadFile(out.Name())
	enginetest.Must(t, err)
	return fmt.Sprintf("%sexit %d", text, code)
}

// compareOutputs reports the first line in which two results of runJSON differ.
func compareOutputs(t *testing.T, fast, general string) {
	t.Helper()
	a, b := strings.Split(fast, "\n"), strings.Split(general, "\n")
	for i := range min(len(a), len(b)) { // the last line, with the exit code, is unlike all others
		if a[i] != b[i] {
			t.Fatalf("output line %d differs\nfast:    %.600s\ngeneral: %.600s", i+1, a[i], b[i])
		}
	}
}
