package exec_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"conclave/repl"
	"conclave/repl/explore"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/testutil/golden"
)

// TestScripts runs the self-checking scripts in testdata, and then the output of SAVE for each. If
// a script has a golden file, its printed output must match that.
func TestScripts(t *testing.T) {
	paths, _ := filepath.Glob("testdata/*.kv")
	if len(paths) == 0 {
		t.Fatal("there are no scripts")
	}
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			src, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			output, saved, keys := runScript(t, path, src)
			if _, _, again := runScript(t, "saved.kv", saved); again != keys {
				t.Errorf("the saved script leaves\n%s\nwant\n%s", again, keys)
			}
			goldenPath := strings.TrimSuffix(path, ".kv") + ".golden"
			if _, err := os.Stat(goldenPath); err == nil {
				golden.Hold(t, goldenPath, output)
			}
		})
	}
}

func runScript(t *testing.T, path string, src []byte) (output string, saved []byte, keys string) {
	stmts, errs := lang.ParseFile(path, src)
	if errs != nil {
		t.Fatal(errs)
	}
	s := newSessions(t, session.Config{
		Policy: session.KeepGoing, Explore: explore.Statement,
		WriteFile: func(_ string, text []byte) error { saved = text; return nil },
	})
	var text []byte
	for _, st := range stmts {
		s.Stream(st, session.Place{File: path}, func(r *session.Result) {
			if _, is := r.Stmt.(lang.Expect); !is {
				text = new(repl.Text).Append(append(text, "kv> "+r.Statement+"\n"...), r)
			}
		})
	}
	last := execLine(t, s, "SAVE saved.kv; reader: SCAN")
	s.End()
	for _, f := range s.Failures() {
		t.Errorf("%s:%d: %s: %s", f.File, f.Line, f.Code, f.Message)
	}
	return string(text), saved, string(new(repl.Text).Append(nil, &last))
}

func newSessions(t testing.TB, config session.Config) *session.Sessions {
	s, err := session.New(config)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// execLine runs a line and returns the result of its last statement.
func execLine(t testing.TB, s *session.Sessions, line string) (last session.Result) {
	stmts, errs := lang.ParseLine(line, 1)
	if errs != nil {
		t.Fatal(line, errs)
	}
	for _, st := range stmts {
		s.Stream(st, session.Place{File: "-"}, func(r *session.Result) {
			if !r.Resumed {
				last = *r
			}
		})
	}
	return last
}

func TestJSONHasTypes(t *testing.T) {
	r := execLine(t, newSessions(t, session.Config{}),
		`CREATE TABLE t (n INT PRIMARY KEY, "a""b" TEXT, ok BOOL, x INT);`+
			`INSERT INTO t VALUES (1, '7', TRUE); SELECT *, AVG(n)::FLOAT / 2 AS half, n FROM t GROUP BY n`)
	const want = `"rows":[{"n":1,"a\"b":"7","ok":true,"x":null,"half":0.5,"n_6":1}]`
	if got := string(repl.JSON{}.Append(nil, &r)); !strings.Contains(got, want) {
		t.Error(got)
	}
}

func TestCompletion(t *testing.T) {
	s := newSessions(t, session.Config{})
	execLine(t, s, "CREATE TABLE accounts (name TEXT PRIMARY KEY, balance INT);"+
		"CREATE TABLE banks (bic TEXT PRIMARY KEY); CREATE INDEX rich ON accounts (balance)")
	complete := repl.Completion(func() *session.Sessions { return s }, nil)
	for typed, want := range map[string]string{
		"SELECT * FROM ": "accounts banks", "alice: delete from " +
			"a": "accounts", "select b": "balance bic",
		"SELECT * FROM accounts\nWHERE (b": "balance", "update banks s": "set", "DROP INDEX r": "rich",
		"INSERT INTO accounts (name,b": "balance", "IMPORT x.csv INTO b": "banks", `\d a`: "accounts",
		"SELECT * FROM banks WHERE bic = 'b": "", "SELECT 1; KILL n3": "n3",
	} {
		if _, words, _ := complete(typed, 80); strings.Join(words, " ") != want {
			t.Errorf("%s: %v", typed, words)
		}
	}
}

// EXPLORE must interleave inside statements: each order of the two updates gives a different
// number.
func TestExploreInterleavesStatements(t *testing.T) {
	const script = `CREATE TABLE t (id INT PRIMARY KEY, n INT); INSERT INTO t VALUES (1, 0);
		a: UPDATE t SET n = n + 1 WHERE id = 1;
		b: UPDATE t SET n = n * 2 + 10 WHERE id = 1; SELECT n FROM t;`
	r := execLine(t, newSessions(t, session.Config{
		Explore: explore.Statement, ReadFile: func(string) ([]byte, error) { return []byte(script), nil },
	}), "EXPLORE two.kv")
	for _, want := range []string{"Exhaustive", "10, 11, 12"} {
		if !strings.Contains(r.Text, want) {
			t.Errorf("no %q in\n%s", want, r.Text)
		}
	}
}
