package session

import (
	"os"
	"strings"
	"testing"

	"conclave/repl/lang"
	"conclave/repl/result"
)

// Every example in HELP must pass on a new cluster, and must use the statement that it illustrates.
func TestHelpExamples(t *testing.T) {
	for _, e := range lang.Rows() {
		switch e.Stmt.(type) {
		case lang.Enlist, lang.Unacknowledged:
			continue // they need a coordinator; its tests in repl/stores run these examples
		}
		s, err := New(Config{
			Policy:  Stop,
			Screen:  true,
			Tooling: ToolingConfig{Exercises: BuiltInExercises},
			Explore: func(lang.Explore, []byte, Config, func() bool) (e Explored) { return e },
			Compare: func(Script, []string, Config, func() bool) (*result.Table,
				string) {
				return &result.Table{}, ""
			},
			Lessons: os.DirFS("../../scripts"),
			ReadFile: func(path string) ([]byte, error) {
				if strings.HasSuffix(path, ".csv") {
					return []byte("name,coins\nbob,10\n"), nil
				}
				return []byte("BEGIN\nPUT bob 1\nPUT zoe 1\nCOMMIT\n"), nil
			},
			WriteFile: func(string, []byte) error { return nil },
		})
		if err != nil {
			t.Fatal(err)
		}
		used := false
		example := e.Example
		if e.Word == "BACKUP" { // it bypasses WriteFile
			s.config.WriteFile = nil
			example = strings.Replace(example, "monday", lang.Quote(t.TempDir()), 1)
		}
		for i, line := range strings.Split(example, "\n") {
			stmts, syntaxErrs := lang.ParseLine(line, i+1)
			if len(syntaxErrs) > 0 {
				t.Fatalf("HELP %s: %v", e.Word, syntaxErrs[0])
			}
			for _, st := range stmts {
				used = used || lang.RowOf(st.Node) == e
				s.Execute(st, Place{File: "-"})
			}
		}
		if end := s.End(); len(s.Failures()) > 0 || len(end.Failures) > 0 {
			t.Errorf("HELP %s: %s: %v", e.Word, e.Example, append(s.Failures(), end.Failures...)[0])
		}
		if !used {
			t.Errorf("HELP %s: %s does not use the statement", e.Word, e.Example)
		}
	}
}
