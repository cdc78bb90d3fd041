package session

import (
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"conclave/engine/errcode"
	"conclave/repl/lang"
	"conclave/repl/session/internal/errs"
)

// withFiles returns sessions whose SOURCE reads the given files.
func withFiles(policy Policy, files map[string]string) *Sessions {
	s := newOnFake(newFake(), Config{Policy: policy})
	s.config.ReadFile = func(path string) ([]byte, error) {
		text, is := files[path]
		if !is {
			return nil, &fs.PathError{Op: "open", Path: path, Err: fs.ErrNotExist}
		}
		return []byte(text), nil
	}
	return s
}

func execInFile(t *testing.T, s *Sessions, file, text string) []Result {
	t.Helper()
	var results []Result
	for _, st := range parse(t, text) {
		results = append(results, s.Execute(st, Place{File: file})...)
	}
	return results
}

func TestSourceResolvesRelativePaths(t *testing.T) {
	s := withFiles(Stop, map[string]string{
		"dir/in/a.kv": "alice: BEGIN\nSOURCE ../b.kv => OK\nUSE alice",
		"dir/b.kv":    "GET x => NIL",
	})
	got := execInFile(t, s, "dir/main.kv", "SOURCE in/a.kv; GET y")
	wantResults(t, got,
		"alice T1 BEGIN: ok [new session alice]",
		"main T2 GET x: ok NIL",
		"main EXPECT NIL: ok",
		"main SOURCE ../b.kv: ok",
		"main EXPECT OK: ok",
		"main USE alice: ok",
		"main SOURCE in/a.kv: ok",
		"alice T1 GET y: ok NIL")
	if r := got[1]; r.File != "dir/b.kv" || r.Line != 1 {
		t.Errorf("location = %s:%d", r.File, r.Line)
	}
}

func TestSourceParsesTheWholeFileFirst(t *testing.T) {
	s := withFiles(KeepGoing, map[string]string{"a.kv": "GET x\nGTE y\nPTU z\n"})
	got := execInFile(t, s, "-", "SOURCE a.kv; SOURCE none.kv")
	wantResults(t, got, "main SOURCE a.kv: error SYNTAX", "main SOURCE none.kv: error IO")
	if m := got[0].Error.Message; !strings.HasPrefix(m, "a.kv:2:1: ") ||
		!strings.HasSuffix(m, "(and 1 more error) Nothing in the file was run.") {
		t.Errorf("got %q", m)
	}
	if m := got[1].Error.Message; m != "cannot read none.kv: file does not exist." {
		t.Errorf("got %q", m)
	}
}

func TestSourceOfItselfIsLimited(t *testing.T) {
	files := map[string]string{"a.kv": "SOURCE a.kv\nGET x"}
	s := withFiles(Stop, files)
	wantResults(t, execInFile(t, s, "-", "SOURCE a.kv; GET y"), "main SOURCE a.kv: error LIMIT")
	if got := failures(s); got != "a.kv:1:LIMIT" {
		t.Errorf("failures = %q", got)
	}
	s = withFiles(Prompt, files)
	got := execInFile(t, s, "-", "SOURCE a.kv; GET y")
	wantResults(t, got, "main SOURCE a.kv: error LIMIT", "main SOURCE a.kv: error LIMIT",
		"main T1 GET y: ok NIL")
	if !strings.HasPrefix(got[1].Error.Message, "stopped at a.kv:1: SOURCE nests at most 16 deep") {
		t.Errorf("got %q", got[1].Error.Message)
	}
	files["a.kv"] = "SOURCE a.kv => ERROR LIMIT | OK\nGET x"
	s = withFiles(Stop, files)
	got = execInFile(t, s, "-", "SOURCE a.kv")
	if n := len(got); n != 1+16*3 || failures(s, s.End().Failures...) != "" {
		t.Errorf("%d results, failures %q", n, failures(s))
	}
}

func TestFailureInSourcedFile(t *testing.T) {
	files := map[string]string{"a.kv": "GET x => 3\nGET y", "b.kv": "GET x\nCOMMIT"}
	s := withFiles(Stop, files)
	wantResults(t, execInFile(t, s, "-", "SOURCE a.kv; GET z"),
		"main T1 GET x: ok NIL", "main EXPECT 3: error EXPECTATION")
	if got := failures(s); got != "a.kv:1:EXPECTATION" {
		t.Errorf("failures = %q", got)
	}
	s = withFiles(KeepGoing, files)
	wantResults(t, execInFile(t, s, "-", "SOURCE a.kv => OK; SOURCE b.kv => OK; GET z"),
		"main T1 GET x: ok NIL", "main EXPECT 3: error EXPECTATION", "main T2 GET y: ok NIL",
		"main SOURCE a.kv: ok", "main EXPECT OK: ok",
		"main T3 GET x: ok NIL", "main COMMIT: error NO_TXN",
		"main SOURCE b.kv: ok", "main EXPECT OK: ok", "main T4 GET z: ok NIL")
	if got := failures(s); got != "a.kv:1:EXPECTATION b.kv:2:NO_TXN" {
		t.Errorf("failures = %q", got)
	}
	s = withFiles(Prompt, files)
	wantResults(t, execInFile(t, s, "-", "SOURCE b.kv; EXPECT ERROR NO_TXN; GET z"),
		"main T1 GET x: ok NIL", "main COMMIT: error NO_TXN", "main SOURCE b.kv: error NO_TXN",
		"main EXPECT ERROR NO_TXN: ok", "main T2 GET z: ok NIL")
	if len(s.Failures()) != 0 {
		t.Errorf("failures = %q", failures(s))
	}
}

func TestInterruptEndsAnImport(t *testing.T) {
	var s *Sessions
	s = newOnEngine(t, Config{ReadFile: func(string) ([]byte, error) {
		s.Interrupt()
		return []byte("a,1\nb,2\n"), nil
	}})
	if r := exec(t, s, "BEGIN; IMPORT f.csv")[1]; r.Error == nil || r.Error.Code != errcode.Unavailable {
		t.Errorf("got %+v", r)
	}
	exec(t, s, "PUT c 1; BACK")
	wantResults(t, exec(t, s, "GET b"), "main T1 GET b: ok NIL")
}

func TestInterruptEndsASource(t *testing.T) {
	s := withFiles(Prompt, map[string]string{"a.kv": "PAUSE\nGET x"})
	s.config.Pause = func() { s.Interrupt() }
	wantResults(t, execInFile(t, s, "-", "SOURCE a.kv; GET y"),
		"main PAUSE: ok", "main SOURCE a.kv: error UNAVAILABLE", "main T1 GET y: ok NIL")
}

func TestReadScriptRejectsSpecialFiles(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "x.kv")
	if err := os.WriteFile(file, []byte("GET x"), 0o600); err != nil {
		t.Fatal(err)
	}
	if src, err := ReadScript(file); err != nil || string(src) != "GET x" {
		t.Errorf("%q %v", src, err)
	}
	messages := map[string]string{
		dir:               "it is a directory, not a file",
		os.DevNull:        "it is not a regular file",
		dir + "/nothing":  "no such file or directory",
		dir + "/\x00wild": "invalid argument",
	}
	if runtime.GOOS != "windows" { // its message depends on the user's language
		messages[file+"/"] = "not a directory"
	}
	for path, message := range messages {
		if _, err := ReadScript(path); err == nil || errs.Reason(err) != message {
			t.Errorf("%q: %v", path, err)
		}
	}
}

// Statements typed during a PAUSE must not make the file fail. A LESSON abandons the file.
func TestUserStatementsDuringPause(t *testing.T) {
	for typed, want := range map[string]string{
		"NODES":                 "stopped at a.kv:2: expected 3",
		"PUT x 1":               "",
		"COMMIT":                "",
		"NODES; PUT x 1; NODES": "",
		"LESSON 1":              "left",
	} {
		s := newOnEngine(t, Config{Lessons: os.DirFS("../../scripts"),
			ReadFile: func(string) ([]byte, error) {
				return []byte("PAUSE\nGET x => 3\nPUT y 1\n"), nil
			}})
		s.config.Pause = func() {
			s.config.Pause = nil
			stmts := parse(t, typed)
			s.TakePart(stmts, func() { exec(t, s, typed) })
		}
		results := execInFile(t, s, "-", "SOURCE a.kv")
		got, last := "", results[len(results)-1]
		if last.Error != nil {
			got = last.Error.Message
		} else if _, is := last.Stmt.(lang.Source); !is {
			got = "left"
		}
		if !strings.HasPrefix(got, want) || want == "" && got != "" || s.Left() || s.Changed() {
			t.Errorf("%s: %q, want %q", typed, got, want)
		}
	}
}

func TestQuitAtAPauseSkipsTheRestOfTheFile(t *testing.T) {
	s := newOnEngine(t, Config{Policy: Stop, ReadFile: files{"f.kv": "PUT a 1\nPUT b 1\nPUT c 1"}.read})
	var left []int
	s.config.Sourced = func(rest []lang.Statement, _ bool) {
		if left = append(left, len(rest)); len(left) == 2 {
			const typed = "COMMIT; QUIT"
			s.TakePart(parse(t, typed), func() { exec(t, s, typed) })
		}
	}
	exec(t, s, "SOURCE f.kv")
	got := row(left, s.Keys("", 9), s.Left(), len(s.Failures()), s.config.Policy)
	if want := row("[3 2]", "[a]", true, 0, Stop); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestReplayDoesNotPause(t *testing.T) {
	pauses := 0
	s := newOnEngine(t, Config{Pause: func() { pauses++ }})
	if exec(t, s, "PAUSE; PUT a 1; BACK"); pauses != 1 {
		t.Errorf("%d pauses, want 1", pauses)
	}
}
