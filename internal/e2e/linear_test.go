package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"conclave/repl"
	"conclave/util/testutil/golden"
	"conclave/util/text/linear"
)

// forScreenReader is an environment that asks for linear text.
func forScreenReader(name string) (string, bool) {
	if name == linear.Variable {
		return "1", true
	}
	return "", false
}

// drawingSymbol matches arrows, box drawing, blocks, shapes, dingbats, the middle dot, and the edge of a cycle.
var drawingSymbol = regexp.MustCompile(`[\x{2190}-\x{2BFF}·]|\S-> `)

func TestLessonsInLinearTextHaveNoDrawingSymbols(t *testing.T) {
	for _, path := range scriptPaths(t, "scripts") {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Chdir(filepath.Dir(path))
			got := run(t, repl.Options{Names: []string{filepath.Base(path)}, LookupEnv: forScreenReader}, "")
			got.checkFailures(t, nil)
			for line := range strings.Lines(got.stdout) {
				if drawingSymbol.MatchString(line) {
					t.Errorf("a drawing: %s", line)
				}
			}
		})
	}
}

// TestLinearText runs a script that prints each kind of picture and table.
func TestLinearText(t *testing.T) {
	const script = "internal/e2e/testdata/linear/pictures.kv"
	got := run(t, repl.Options{Names: []string{script}, Echo: true, LookupEnv: forScreenReader}, "")
	got.checkFailures(t, nil)
	golden.Hold(t, "internal/e2e/testdata/linear/pictures.text", got.stdout)

	plain := run(t, repl.Options{Names: []string{script}, JSON: true}, "")
	if got := run(t, repl.Options{Names: []string{script}, JSON: true, LookupEnv: forScreenReader}, ""); got != plain {
		t.Errorf("the variable changes JSON:\n%s", got.stdout)
	}
}

func TestLinearTextHasTheFactsOfTheDashboard(t *testing.T) {
	const commit = "BEGIN ON n3; PUT bob 1; PUT joe 2; "
	for _, c := range []struct{ script, want, unwanted string }{
		{"PUT bob 1; KILL n1; RECOVER n1", "n1 is up: replayed 1 log record", "checkpoint"},
		{"PUT bob 1; CHECKPOINT n1; KILL n1; RECOVER n1", "n1 is up: loaded a checkpoint, replayed 0 log records", "n2"},
		{"PUT bob 1; KILL n1; KILL n2; RECOVER ALL", "n2 replayed 0 log records", "n3 replayed"},
		{"SET sync 1ms; " + commit + "COMMIT; ADVANCE 1s; DIAGRAM", "n3 syncs END", "END to its log, not forced"},
		{commit + "KILL n1 AT prepare.logged; AUTO OFF; COMMIT; STEP 6", "n1 is at prepare.logged", "prepare.received"},
		{commit + "BREAK n1 prepare.logged; AUTO OFF; COMMIT; STEP 6", "n1 is at prepare.logged", "prepare.received"},
		{commit + "AUTO OFF; COMMIT; STEP POINT", "n1 is at prepare.logged", "prepare.appended"},
		{commit + "AUTO OFF; COMMIT; STEP 2", "n2 is at vote.sent", "n1 is at vote.sent"},
		{commit + "AUTO OFF; COMMIT; STEP 4", "n3 is at decision.logged", "client.told"},
		{"SET latency 1ms; AFTER 3s KILL ALL; AFTER 3300ms RECOVER ALL; LOAD transfer CLIENTS 2 FOR 12s",
			"From 3s to 3.2s: no commits", "From 3s to 3.6s"},
		{"HELP POINTS", "crash point votes.in. durable state PREPARED everywhere; no timestamp yet. client has", "yet;"},
		{"SAY run    waits  aborts\nSAY first  3      0", "Columns: run; waits; aborts.\n  first: waits 3; aborts 0.", "run  "},
		{"SAY One.  Two.  Three.", "One.  Two.", "Columns"},
	} {
		got := run(t, repl.Options{LookupEnv: forScreenReader}, c.script+"\n").stdout
		if !strings.Contains(got, c.want) || strings.Contains(got, c.unwanted) {
			t.Errorf("%s prints:\n%s\nwant %q, and no %q", c.script, got, c.want, c.unwanted)
		}
	}
}

func TestLessonFileHidesItsHiddenLines(t *testing.T) {
	const lesson = "SAY Guess.\nPUT bob 4711 => OK  # hidden\nPUT joe x; INCR joe => ERROR  # hidden\nGET ann\n"
	t.Chdir(t.TempDir())
	for directive, isShown := range map[string]bool{"# steps: paragraphs\n": false, "": true} {
		if err := os.WriteFile("talk.kv", []byte(directive+lesson), 0o600); err != nil {
			t.Fatal(err)
		}
		got := run(t, repl.Options{}, "LESSON talk.kv\n").stdout
		showsHidden := strings.Contains(got, "4711") || strings.Contains(got, "joe")
		if showsHidden != isShown || !strings.Contains(got, "GET ann") {
			t.Errorf("with %q, the lesson prints:\n%s", directive, got)
		}
	}
}
