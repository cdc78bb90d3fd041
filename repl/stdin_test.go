package repl

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
)

// The clock of synctest stands still while a pipe is being read, so countTime cannot expire.
func TestStoppedPipeCountsTheRest(t *testing.T) {
	for script, want := range map[string]string{
		"KILL n3\nGET zoe\nRECOVER n3\n# a comment\nGET zoe => 9\n": "2 statements were not run",
		"a: COMMIT\nGET x\na: PUT x 1; PUT y 2\nSELECT 1\n + 1":     "3 statements were not run",
		"GET a; GTE b; GET c\nQUIT\nGET d\n":                        "3 statements were not run",
		"GET a => 1\n" + strings.Repeat("GET b\n", 300):             "300 statements were not run",
	} {
		synctest.Test(t, func(t *testing.T) {
			if got := outputOfPipe(t, script); !strings.Contains(got, "conclave: "+want) {
				t.Errorf("%.60q: want %q in\n%s", script, want, got)
			}
		})
	}
}

// outputOfPipe runs a script that fits into the buffer of a pipe, and returns all that it prints.
func outputOfPipe(t *testing.T, script string) string {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	stdin, writer, err := os.Pipe()
	check(err)
	defer stdin.Close()
	_, err = writer.WriteString(script)
	check(err)
	check(writer.Close())
	out, err := os.Create(filepath.Join(t.TempDir(), "output"))
	check(err)
	defer out.Close()

	r := newRunner(&Options{Stdin: stdin, Stdout: out, Stderr: out, LookupEnv: os.LookupEnv})
	check(r.startCluster(r.opts.Config()))
	r.readStdin()
	text, err := os.ReadFile(out.Name())
	check(err)
	return string(text)
}
