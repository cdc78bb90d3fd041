package tui

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"
	"github.com/rogpeppe/go-internal/diff"

	"conclave/tui/internal/screen"
	"conclave/util/testutil/testsize"
	"conclave/util/text/phrase"
)

// update reports whether -update, which teatest defines, was given.
func update() bool { return flag.Lookup("update").Value.String() == "true" }

// Scripts for the tests. They are separate from the lessons, so that editing a lesson changes no
// golden file.
const (
	inDoubtScript = `SAY Bob has 10 coins on n1, Joe has 2 on n2.
PUT bob 10; PUT joe 2; PUT ann 5
USE alice ON n3
USE main
alice: BEGIN
alice: PUT bob 3; PUT joe 9
SAY Coordinator n3 will crash right after it logs its decision.
SAY What will Alice get?
alice: KILL COORDINATOR AT decision.logged
PAUSE
alice: COMMIT => ERROR OUTCOME_UNKNOWN
SAY n3 logged its decision and crashed before sending it.
SAY What may n1 do now?
carol: GET bob => WAITING
RECOVER n3
carol: EXPECT 3
SAY n3 found COMMIT in its log and resent it.
`
	deadlockScript = `PUT bob 10; PUT joe 10
USE carol ON n2
USE main
alice: BEGIN PESSIMISTIC
carol: BEGIN PESSIMISTIC
alice: INCR bob -3
carol: INCR joe -5
SAY Alice has locked Bob, and Carol has locked Joe.
carol: INCR bob 5 => WAITING
alice: INCR joe 3 => 13
carol: EXPECT ERROR DEADLOCK
`
	partitionScript = `PUT bob 10; PUT joe 2
USE alice ON n3
USE main
alice: BEGIN
alice: PUT bob 3; PUT joe 9
BREAK n3 decision.logged
alice: COMMIT
BREAK CLEAR
PARTITION n3
RUN
carol: GET bob => WAITING
`
	latencyScript = `PUT bob 10; PUT joe 2
LATENCY 5ms 9ms
USE alice ON n3
alice: BEGIN
alice: PUT bob 3; PUT joe 9
alice: COMMIT
`
)

// goldenScreens are screens reached by pressing keys while a script runs. The golden files hold
// their plain text.
var goldenScreens = []struct {
	name, script string
	keys         func(s *harness)
}{
	{"idle", "", func(s *harness) {}},
	{"caption", inDoubtScript, func(s *harness) { s.press("space") }},
	{"prepared", inDoubtScript, func(s *harness) {
		s.pressUntil("space", "What will Alice get?").pressUntil("n", "PREPARED").
			pressUntil("n", "votes 1/2")
	}},
	{"in-flight", latencyScript, func(s *harness) {
		s.pressUntil("space", "joe 9").press("space").pressUntil("n", "PREPARED").
			shows("PREPARE joe")
	}},
	{"waiting", deadlockScript, func(s *harness) { s.pressUntil("space", "waits for bob") }},
	{"deadlock", deadlockScript, func(s *harness) { s.pressUntil("space", "deadlock: T3") }},
	{"coordinator-down", inDoubtScript, func(s *harness) {
		s.pressUntil("space", "outcome unknown")
	}},
	{"in-doubt", inDoubtScript, func(s *harness) { s.pressUntil("space", "waits for bob") }},
	{"why", inDoubtScript, func(s *harness) {
		s.pressUntil("space", "waits for bob").press("e")
	}},
	{
		"recovered",
		inDoubtScript,
		func(s *harness) { s.pressUntil("space", "replayed 1 log record") },
	},
	{"breakpoint", partitionScript, func(s *harness) { s.pressUntil("space", "◼ breakpoint") }},
	{"partition", partitionScript, func(s *harness) { s.pressUntil("space", "waits for bob") }},
	{
		"log",
		inDoubtScript,
		func(s *harness) { s.pressUntil("space", "in doubt").press("1", "enter") },
	},
	{"keys", inDoubtScript, func(s *harness) {
		s.pressUntil("space", "in doubt").press("1", "enter", "enter")
	}},
	{"diagram", latencyScript, func(s *harness) {
		s.press("g")
		s.m.ui.Focus.Panel = screen.Diagram
		s.press("enter")
	}},
	{"command", inDoubtScript, func(s *harness) { s.press("space", "space", ":KILL ", "tab") }},
	{"help", inDoubtScript, func(s *harness) { s.press("?") }},
	{"failed", "PUT a x\nINCR a\nPUT b 1", func(s *harness) { s.press("space", "space", "space") }},
}

func TestGoldenScreens(t *testing.T) {
	for _, tc := range goldenScreens {
		for _, size := range [][2]int{{80, 24}, {120, 40}} {
			name := fmt.Sprintf("%s-%dx%d", tc.name, size[0], size[1])
			t.Run(name, func(t *testing.T) {
				s := newHarness(t, tc.script, size[0], size[1])
				tc.keys(s)
				checkGolden(t, name, s.screen())
			})
		}
	}
	checkGolden(t, "too-small", newHarness(t, latencyScript, 50, 12).screen())
}

func checkGolden(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name+".golden")
	lines := strings.Split(got, "\n")
	for i := range lines {
		lines[i] = strings.TrimRight(lines[i], " ")
	}
	got = strings.Join(lines, "\n") + "\n"
	if update() {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, _ := os.ReadFile(path)
	if got != string(want) {
		t.Errorf("%s differs from its golden file (-update rewrites it):\n%s", name,
			diff.Diff("want", want, "got", []byte(got)))
	}
}

var allSizes = flag.Bool("every", false, "test every screen size from 1 to 200 instead of a sample")

func TestOutputFitsScreen(t *testing.T) {
	t.Parallel()
	step := testsize.Scale(47, 31, 13)
	if *allSizes {
		step = 1
	}
	for i, tc := range goldenScreens {
		s := newHarness(t, tc.script, 120, 40)
		tc.keys(s)
		for w := 1 + i%step; w <= 200; w += step {
			for h := 1 + i%step; h <= 200; h += step {
				s.send(tea.WindowSizeMsg{Width: w, Height: h})
				lines := strings.Split(s.screen(), "\n")
				if len(lines) > h {
					t.Fatalf("%s at %dx%d has %d lines", tc.name, w, h, len(lines))
				}
				for _, l := range lines {
					if n := phrase.Width(l); n > w {
						t.Fatalf("%s at %dx%d has a line of %d cells: %q", tc.name, w, h, n, l)
					}
				}
			}
		}
	}
}

// The reference opens with a real screen, which has the name of each part beside its first row.
func TestScreenInReference(t *testing.T) {
	const path, start, end = "../docs/reference/dashboard.md", "<!-- screen -->\n```text\n", "```\n"
	rows := strings.Split(newHarness(t, "", 80, 24).typeCommit().press("left").screen(), "\n")
	labels := map[int]string{
		0: "header", 1: "cards", len(rows) - 2: "footer", len(rows) - 1: "prompt",
	}
	want := ""
	for y, row := range rows {
		if strings.HasPrefix(row, "╰") {
			labels[y+1] = "picture"
		}
		if strings.HasPrefix(row, "──") {
			labels[y] = "divider"
			labels[y+1] = "results"
		}
		want += strings.TrimRight(fmt.Sprintf("%-9s%s", labels[y], row), " ") + "\n"
	}
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, _ := strings.Cut(string(page), start)
	got, after, _ := strings.Cut(rest, end)
	if update() {
		if err := os.WriteFile(path, []byte(before+start+want+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if got != want {
		t.Errorf("the screen in %s is stale (-update rewrites it):\n%s", path, want)
	}
}

// A label on the last lifeline is whole at every width, also if it ends in the last column.
func TestLabelAtTheRightEdge(t *testing.T) {
	s := newHarness(t, "in-doubt", 80, 60)
	for range 7 {
		s.press("space")
	}
	for s.m.w = 80; s.m.w < 100; s.m.w++ {
		if !strings.Contains(s.screen(), "commit_ts @8") {
			t.Fatalf("at %d columns:\n%s", s.m.w, s.screen())
		}
	}
}
