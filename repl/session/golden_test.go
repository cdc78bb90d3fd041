package session

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"conclave/engine/enginetest"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session/internal/journal"
	"conclave/util/testutil/golden"
)

// TestScripts runs every script in testdata. Its EXPECTs must hold, and its transcript must match
// the golden file next to it.
func TestScripts(t *testing.T) {
	err := filepath.WalkDir("testdata", func(path string, d fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".kv" {
			return err
		}
		name := strings.TrimSuffix(filepath.Base(path), ".kv")
		t.Run(name, func(t *testing.T) {
			got := transcript(t, path, func(*testing.T, *Sessions) {})
			if again := transcript(t, path, checkJournalRebuildsCluster); again != got {
				t.Errorf("a second run differs:\n%s", again)
			}
			golden.Hold(t, strings.TrimSuffix(path, ".kv")+".golden", got)
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// transcript runs a script, and returns all its results as text.
func transcript(t *testing.T, path string, beforeEnd func(*testing.T, *Sessions)) string {
	t.Helper()
	src, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	stmts, syntaxErrs := lang.ParseFile(path, src)
	if len(syntaxErrs) > 0 {
		t.Fatal(syntaxErrs[0])
	}
	written := files{}
	s := newOnEngine(t, Config{Policy: Stop, ReadFile: written.read, WriteFile: written.write})
	var b strings.Builder
	for _, st := range stmts {
		s.Stream(st, Place{File: path}, func(r *Result) {
			writeResult(&b, *r)
			checkWhyLength(t, *r)
		})
	}
	beforeEnd(t, s)
	end := s.End()
	for _, f := range s.Failures() {
		t.Errorf("%s:%d: %s: %s", f.File, f.Line, f.Code, f.Message)
	}
	for _, n := range end.Notes {
		fmt.Fprintf(&b, "at the end: %s\n", n)
	}
	for _, name := range slices.Sorted(maps.Keys(written)) {
		fmt.Fprintf(&b, "\n%s:\n%s", name, written[name])
		if strings.HasSuffix(name, ".kv") {
			checkScriptPasses(t, name, written[name])
		}
	}
	// A range whose SPLIT record is lost stays unavailable, and its requests are resent for ever (W2).
	if filepath.Base(path) != "split_lost_from_the_log_gets_no_reply.kv" {
		enginetest.CheckEnd(t, s.cluster)
	}
	return b.String()
}

// checkScriptPasses checks that a saved script passes.
func checkScriptPasses(t *testing.T, name, text string) {
	t.Helper()
	stmts, syntaxErrs := lang.ParseFile(name, []byte(text))
	if len(syntaxErrs) > 0 {
		t.Fatal(syntaxErrs[0])
	}
	s := newOnEngine(t, Config{Policy: Stop})
	for _, st := range stmts {
		s.Execute(st, Place{File: name})
	}
	s.End()
	for _, f := range s.Failures() {
		t.Errorf("%s:%d: %s: %s\n%s", f.File, f.Line, f.Code, f.Message, text)
	}
}

// checkWhyLength checks that WHY has fewer than 160 words.
func checkWhyLength(t *testing.T, r Result) {
	t.Helper()
	if _, is := r.Stmt.(lang.Why); is && r.Error == nil {
		if n := len(strings.Fields(r.Text)); n >= 160 {
			t.Errorf("%s: got %d words: %s", r.Statement, n, r.Text)
		}
	}
}

// files is an in-memory file system, keyed by base name.
type files map[string]string

func (f files) write(path string, text []byte) error {
	if strings.Contains(path, "/") {
		return fs.ErrPermission
	}
	f[path] = string(text)
	return nil
}

func (f files) read(path string) ([]byte, error) {
	if text, saved := f[filepath.Base(path)]; saved {
		return []byte(text), nil
	}
	return ReadScript(path)
}

// writeResult appends every field of a result.
func writeResult(b *strings.Builder, r Result) {
	if _, is := r.Stmt.(lang.Expect); is && r.Error == nil {
		return
	}
	fmt.Fprintf(b, "%d %s\n", r.Line, lang.Escape(formatResult(r)))
	if r.Time != 0 {
		fmt.Fprintf(b, "      at %s\n", r.Time)
	}
	if r.Begun != nil {
		fmt.Fprintf(b, "      began %+v\n", *r.Begun)
	}
	if r.HasAuto {
		var votes []string
		for _, p := range r.Auto.Participants {
			votes = append(votes, fmt.Sprintf("{Node:%s Vote:%s Replica:%s}", p.Node, p.Vote, p.Replica))
		}
		fmt.Fprintf(b, "      auto {TS:%d Phases:%d Participants:%v}\n", r.Auto.CommitTS, r.Auto.Phases, votes)
	}
	if r.Cost != (result.Cost{}) {
		fmt.Fprintf(b, "      cost %+v\n", r.Cost)
	}
	if r.Error != nil {
		fmt.Fprintf(b, "      %s\n", lang.Escape(r.Error.Message))
	}
	for _, sentence := range r.Told {
		fmt.Fprintf(b, "      %s\n", lang.Escape(sentence))
	}
	if _, is := r.Stmt.(lang.Timeline); is {
		b.WriteString(r.Text)
	}
	if _, is := r.Stmt.(lang.Why); is && r.Text != "" {
		fmt.Fprintf(b, "      %s\n", lang.Escape(r.Text))
	}
	if r.Rows != nil {
		writeTable(b, r)
	}
}

// isUnstableColumn reports whether a column shows engine internals that these scripts do not test.
func isUnstableColumn(r Result, column string) bool {
	switch r.Stmt.(type) {
	case lang.Stats:
		return column == "value"
	case lang.Trace:
		return column != "time"
	}
	return false
}

func writeTable(b *strings.Builder, r Result) {
	t := r.Rows
	for _, row := range t.Rows {
		b.WriteString("     ")
		for i, c := range row {
			if c.State != result.Absent && !isUnstableColumn(r, t.Columns[i].Name) {
				fmt.Fprintf(b, " %s=%s", t.Columns[i].Name, lang.Escape(cellText(t.Columns[i], c)))
			}
		}
		b.WriteString("\n")
	}
}

func cellText(col result.Column, c result.Cell) string {
	switch {
	case c.State == result.Null:
		return "null"
	case col.Kind == result.Number:
		return fmt.Sprint(c.N)
	case col.Kind == result.Bool:
		return fmt.Sprint(c.B)
	case col.Kind == result.List:
		return fmt.Sprint(c.L)
	}
	return c.S
}

// newOnEngine returns sessions on a simulated cluster.
func newOnEngine(t *testing.T, config Config) *Sessions {
	t.Helper()
	config.Tooling.Exercises = BuiltInExercises
	s, err := New(config)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// BuiltInExercises is set in exercise_test.go, because the tests inside this package cannot import grade.
var BuiltInExercises Exercises

// checkJournalRebuildsCluster checks that no change has bypassed the journal.
func checkJournalRebuildsCluster(t *testing.T, s *Sessions) {
	rebuilt := newOnEngine(t, Config{ReadFile: s.config.ReadFile, WriteFile: files{}.write})
	if err := rebuilt.startFrom(s.journal.Base); err != nil {
		t.Fatal(err)
	}
	for i := range s.journal.Len() {
		e := s.journal.Entry(i)
		_, isWhy := e.Statement.Node.(lang.Why) // it is slow, and must change nothing
		if !isWhy && !journal.IsExternal(e.Statement.Node) {
			rebuilt.Stream(e.Original(), e.At, func(*Result) {})
		}
	}
	want, _, _ := strings.Cut(dumpState(t, s), "SHOW")
	got, _, _ := strings.Cut(dumpState(t, rebuilt), "SHOW")
	if got != want {
		t.Errorf("the run differs from the replay of its journal: %s", firstDiff(want, got))
	}
}
