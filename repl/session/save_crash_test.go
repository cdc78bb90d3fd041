package session

import (
	"strings"
	"testing"

	"conclave/repl/lang"
)

func TestCrashScriptEndsWithThePanic(t *testing.T) {
	row := lang.RowOf(lang.Heal{})
	original := handlers[row]
	defer func() { handlers[row] = original }()
	handlers[row] = func(*Sessions, *callState, lang.Stmt) *Error { panic("a bug") }

	s, err := New(Config{})
	if err != nil {
		t.Fatal(err)
	}
	stmts, _ := lang.ParseLine("PUT old 1; RESET; COMMIT; bob: HEAL", 1)
	for _, st := range stmts {
		ignorePanic(func() { s.Execute(st, Place{File: "-"}) })
	}
	script, _ := s.Tooling().CrashScript("the\n\tstack")
	saved, _ := lang.ParseFile("bug.kv", []byte(script))
	if len(saved) == 0 || saved[len(saved)-1].Node != (lang.Heal{}) {
		t.Errorf("HEAL does not end the script:\n%s", script)
	}
	for _, want := range []string{"\nCOMMIT => ERROR NO_TXN\n", "\nbob: HEAL\n", "stack\n", "# PUT old 1\n"} {
		if strings.Count(script, want) != 1 {
			t.Errorf("want %q once in:\n%s", want, script)
		}
	}
}

func TestCrashScriptHasStatementThatSaveOmits(t *testing.T) {
	for setup, want := range map[string]string{"PUT a 1": "\nPUT a 1 => ", "SET journal off": "statements are missing"} {
		s := newOnEngine(t, Config{ReadFile: func(string) ([]byte, error) { panic("a bug") }})
		ignorePanic(func() { exec(t, s, setup+"; bob: SOURCE f.kv") })
		script, _ := s.Tooling().CrashScript("")
		if !strings.Contains(script, want) || !strings.Contains(script, "\nbob: SOURCE f.kv\n") {
			t.Errorf("want %q and the SOURCE in:\n%s", want, script)
		}
	}
}
