package exec_test

import (
	"os"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/session"
)

func TestDataFolderWithLegacyIndexes(t *testing.T) {
	checkStoredFolder(t, "testdata/legacy_index", func(s *session.Sessions) {
		if r := execLine(t, s, "INSERT INTO fixed VALUES (3, '{1.5}')"); r.Error == nil || r.Error.Code != "UNIQUE" {
			t.Errorf("a duplicate in a converted table gets %v after a restart", r.Error)
		}
	})
}

// checkStoredFolder runs check.kv of a fixture on a copy of its folder data, in both dialects. It then opens the
// copy again for afterRestart.
func checkStoredFolder(t *testing.T, fixture string, afterRestart func(*session.Sessions)) {
	script := fixture + "/check.kv"
	src, err := os.ReadFile(script)
	if err != nil {
		t.Fatal(err)
	}
	stmts, errs := lang.ParseFile(script, src)
	if errs != nil {
		t.Fatal(errs)
	}
	for _, dialect := range []string{"conclave", "postgres"} {
		config := session.Config{Policy: session.KeepGoing}
		config.Dir = t.TempDir()
		if err := os.CopyFS(config.Dir, os.DirFS(fixture+"/data")); err != nil {
			t.Fatal(err)
		}
		s := newSessions(t, config)
		execLine(t, s, "SET dialect "+dialect)
		for _, st := range stmts {
			s.Stream(st, session.Place{File: script}, func(*session.Result) {})
		}
		s.End()
		for _, f := range s.Failures() {
			t.Errorf("%s:%d: in the %s dialect: %s", f.File, f.Line, dialect, f.Message)
		}
		s = newSessions(t, config)
		afterRestart(s)
		s.End()
	}
}
