package e2e

import (
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"conclave/repl"
	"conclave/util/text/ascii"
)

// withASCII is an environment that asks for ASCII.
func withASCII(name string) (string, bool) {
	if name == ascii.Variable {
		return "1", true
	}
	return "", false
}

func TestLessonsInASCIIKeepTheirLayout(t *testing.T) {
	for _, path := range scriptPaths(t, "scripts") {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Chdir(filepath.Dir(path))
			names := []string{filepath.Base(path)}
			got := run(t, repl.Options{Names: names, LookupEnv: withASCII}, "")
			got.checkFailures(t, nil)
			for line := range strings.Lines(got.stdout) {
				if utf8.RuneCountInString(line) < len(line) {
					t.Errorf("not ASCII: %s", line)
				}
			}
			if usual := run(t, repl.Options{Names: names}, ""); got.stdout != ascii.Replace(usual.stdout) {
				t.Errorf("more than the symbols have changed:\n%s", got.stdout)
			}
		})
	}
}

func TestASCIIChangesNoValue(t *testing.T) {
	const values = `PUT é→ "● … §"; GET é→; SCAN; VERSIONS é→; WAL n1; WHY
CREATE TABLE t (k TEXT PRIMARY KEY); INSERT INTO t VALUES ('─▸'); SELECT k FROM t;
`
	const pictures = "MSET é 1 ann 2; DIAGRAM; TIMELINE\n"
	for _, c := range []struct {
		options repl.Options
		input   string
	}{
		{repl.Options{}, values}, {repl.Options{Raw: true}, values}, {repl.Options{JSON: true}, values + pictures},
	} {
		want := run(t, c.options, c.input)
		want.checkFailures(t, nil)
		c.options.LookupEnv = withASCII
		if got := run(t, c.options, c.input); got != want {
			t.Errorf("got:\n%s\nwant:\n%s", got.stdout, want.stdout)
		}
	}
	got := run(t, repl.Options{LookupEnv: withASCII}, pictures)
	if !strings.Contains(got.stdout, "* PREPARED é=1") {
		t.Errorf("the diagram lacks its letters, or has its symbols:\n%s", got.stdout)
	}
}
