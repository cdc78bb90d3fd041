package handout_test

import (
	"encoding/xml"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	_ "conclave/engine/enginetest/steady"
	"conclave/repl/compare"
	"conclave/repl/course/lesson"
	"conclave/repl/diagram"
	"conclave/repl/explore"
	"conclave/repl/internal/handout"
	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/util/testutil/testsize"
)

// mustDraw returns the handout of a script that must pass.
func mustDraw(t *testing.T, title, src string, txn uint64) *diagram.Handout {
	t.Helper()
	stmts, syntaxErrs := lang.ParseFile(title, []byte(src))
	if len(syntaxErrs) > 0 {
		t.Fatal(syntaxErrs[0])
	}
	s := handout.Script{Title: title, File: title, Stmts: stmts}
	config := session.Config{
		Policy: session.Stop, Lessons: os.DirFS("../../../scripts"), Explore: explore.Statement,
		Compare: compare.Scripts,
	}
	h, failures, err := handout.Of(s, config, txn)
	if err != nil || len(failures) > 0 {
		t.Fatal(err, failures)
	}
	return h
}

// TestEveryLessonIsDrawn checks that the SVG is well-formed, that the text fits in 80 columns, and
// that Mermaid arrows connect declared participants.
func TestEveryLessonIsDrawn(t *testing.T) {
	for _, l := range testsize.Sample(t, lesson.Course(os.DirFS("../../../scripts")), 3) {
		h := mustDraw(t, l.Name, string(l.Source), 0)
		if len(h.Pages) == 0 {
			t.Errorf("%s: nothing is drawn", l.Name)
		}
		checkXML(t, l.Name, h.SVG())
		for line := range strings.Lines(h.Text(80)) {
			if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); n > 80 {
				t.Errorf("%s: %d columns: %q", l.Name, n, line)
			}
		}
		mermaid := h.Mermaid()
		declared := map[string]bool{}
		for _, m := range regexp.MustCompile(`participant (c\d+)`).FindAllStringSubmatch(mermaid, -1) {
			if declared[m[1]] {
				t.Errorf("%s: %s is declared twice", l.Name, m[1])
			}
			declared[m[1]] = true
		}
		for _, m := range regexp.MustCompile(`\bc\d+\b`).FindAllString(mermaid, -1) {
			if !declared[m] {
				t.Errorf("%s: %s is not declared", l.Name, m)
			}
		}
	}
}

func checkXML(t *testing.T, name, text string) {
	t.Helper()
	d := xml.NewDecoder(strings.NewReader(text))
	for {
		_, err := d.Token()
		if errors.Is(err, io.EOF) {
			return
		}
		if err != nil {
			t.Errorf("%s: %v", name, err)
			return
		}
	}
}

const scriptWithBack = `
PUT joe 1
alice: BEGIN ON n3
alice: PUT bob 3
alice: PUT joe 9
KILL n3 AT votes.in
alice: COMMIT => ERROR OUTCOME_UNKNOWN
BACK 2
KILL n3 AT decision.logged
alice: COMMIT => ERROR OUTCOME_UNKNOWN
CLUSTER NODES 2
PUT zoe 5
GET zoe => 5
`

// TestUndoneTransactionsAreDrawn checks that each run of a transaction is drawn once with its
// statements, including those on earlier clusters.
func TestUndoneTransactionsAreDrawn(t *testing.T) {
	h := mustDraw(t, "x.kv", scriptWithBack, 0)
	var pages []string
	for _, p := range h.Pages {
		pages = append(pages, p.Title()+" | "+strings.Join(p.Said, "; "))
	}
	want := []string{
		"T1   coordinator n1, participant n2 | PUT joe 1",
		"T2   coordinator n3, participants n1 and n2 | alice: BEGIN ON n3; PUT bob 3; PUT joe 9; COMMIT",
		"T2   coordinator n3, participants n1 and n2 | alice: BEGIN ON n3; PUT bob 3; PUT joe 9; COMMIT",
		"T1   coordinator n1, participant n2 | PUT zoe 5",
	}
	if strings.Join(pages, "\n") != strings.Join(want, "\n") {
		t.Errorf("the pages are\n%s", strings.Join(pages, "\n"))
	}
	text := h.Text(80)
	for _, s := range []string{"votes.in", "decision.logged",
		"Not drawn: 1 read-only transaction."} {
		if strings.Count(text, s) != 1 {
			t.Errorf("%q appears %d times", s, strings.Count(text, s))
		}
	}
	h = mustDraw(t, "x.kv", scriptWithBack, 2)
	if len(h.Pages) != 3 || h.Pages[2].Said[0] != "GET zoe" {
		t.Errorf("got %d pages for T2, including its reads", len(h.Pages))
	}
}

// TestFailedScriptIsDrawn checks that the statements before a failure are drawn.
func TestFailedScriptIsDrawn(t *testing.T) {
	stmts, _ := lang.ParseFile("x.kv", []byte("PUT a 1\nGET a => 2\nPUT b 1\n"))
	h, failures, err := handout.Of(handout.Script{File: "x.kv", Stmts: stmts},
		session.Config{Policy: session.Stop}, 0)
	if err != nil || len(failures) != 1 || len(h.Pages) != 1 {
		t.Errorf("%d pages, %v, %v", len(h.Pages), failures, err)
	}
}

// statementsOf returns the statements of each page, and then the notes.
func statementsOf(h *diagram.Handout) string {
	var pages []string
	for _, p := range h.Pages {
		pages = append(pages, strings.Join(p.Said, "; "))
	}
	return strings.Join(append(pages, h.Notes...), " | ")
}

// A script is drawn alike whether it is run directly or through SOURCE.
func TestPagesOfScripts(t *testing.T) {
	for src, want := range map[string]string{
		"PUT a 1\nCLUSTER 3\nPUT b 2":              "PUT a 1 | PUT b 2",
		"PUT a 1\nBACK\nPUT b 2":                   "PUT a 1 | PUT b 2",
		"SET journal off\nPUT a 1\nRESET\nPUT b 2": "PUT a 1 | PUT b 2",
		"BEGIN; PUT a 1\nLESSON\nCOMMIT":           "BEGIN; PUT a 1; COMMIT",
		"BEGIN; PUT a 1\nRESET\nBACK\nCOMMIT":      "BEGIN; PUT a 1 | BEGIN; PUT a 1; COMMIT",
		"a: BEGIN; GET x\nb: PUT x 1\na: GET x; COMMIT\nb: GET x": "a: BEGIN; GET x; GET x; COMMIT | " +
			"b: PUT x 1 | Not drawn: 1 read-only transaction.",
		"SAGA s; DO PUT a 1 UNDO PUT a 0": "SAGA s | DO PUT a 1 UNDO PUT a 0",
		"CREATE TABLE t (a INT);\nTRUNCATE t;\nALTER TABLE t ADD b INT;": "CREATE TABLE t (a INT) | " +
			"TRUNCATE t | ALTER TABLE t ADD b INT",
	} {
		path := filepath.Join(t.TempDir(), "inner.kv")
		if err := os.WriteFile(path, []byte(src), 0o666); err != nil {
			t.Fatal(err)
		}
		for _, script := range []string{src, "SOURCE " + lang.Quote(path)} {
			if got := statementsOf(mustDraw(t, "x.kv", script, 0)); got != want {
				t.Errorf("%s\n got %s\nwant %s", script, got, want)
			}
		}
	}
}

func TestStaleReadIsDrawn(t *testing.T) {
	text := mustDraw(t, "x.kv", "SET timestamps truetime; CLOCK n1 OFFSET 50ms; PUT access denied\n"+
		"dave: BEGIN ON n2; GET access => NIL; COMMIT", 0).Text(80)
	for _, want := range []string{"READ access", "G-single-realtime (stale read)",
		"T2 read access without T1's write"} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
}

func TestTitleOmitsStatementsOfBusySession(t *testing.T) {
	const script = "a: BEGIN; LOCK k\nb: BEGIN; LOCK k\nb: PUT x 7 => ERROR BUSY\na: COMMIT\n"
	if text := mustDraw(t, "x", script, 2).Text(120); !strings.Contains(text, "LOCK k") || strings.Contains(text, "PUT x") {
		t.Error(text)
	}
}

func TestRetryAfterAWaitIsDrawn(t *testing.T) {
	const setup = "CREATE TABLE t (id INT PRIMARY KEY, n INT); INSERT INTO t VALUES (1, 1);\nSET mode pessimistic\n"
	for _, write := range []string{"INCR bob 1", "UPDATE t SET n = n + 1 WHERE id = 1"} {
		h := mustDraw(t, "retry", setup+"a: BEGIN; "+write+";\nb: "+write+";\na: COMMIT\n", 0)
		var attempts []string
		for _, page := range h.Pages {
			if len(page.Said) == 1 && strings.HasPrefix(page.Said[0], "b: ") {
				attempts = append(attempts, page.Text(80))
			}
		}
		if len(attempts) != 2 || !strings.Contains(attempts[1], "commit point") {
			t.Errorf("%s: want an attempt that aborts and one that commits, got:\n%s", write, h.Text(80))
		}
	}
}
