package tui

import (
	"os"
	"strings"
	"testing"
	"time"

	"conclave/tui/internal/screen"
)

const transferScript = "PUT bob 10\nPUT joe 2\nUSE alice ON n3\nUSE main\nalice: BEGIN\n" +
	"alice: PUT bob 3\nalice: PUT joe 9\nSAY Now she commits.\nalice: COMMIT => COMMITTED\n" +
	"carol: GET bob => 3\n"

func TestPasteJoinsLines(t *testing.T) {
	s := newHarness(t, transferScript, 80, 24)
	s.press(":# only a comment", "enter", ":;", "enter")
	s.paste(
		"# two\na: BEGIN -- first\nSAY Now\nGET x => 1\nUSE b\nGET y\na: END\nSELECT 1")
	const want = "a: BEGIN; main: GET x => 1; USE b; b: GET y; a: COMMIT; b: SELECT 1"
	if got := s.m.ui.Command.Text; got != want {
		t.Errorf("command line = %q", got)
	}
}

func TestPasteIsNotShortcuts(t *testing.T) {
	s := newHarness(t, transferScript, 80, 24)
	s.paste("PUT q 1\nPUT nnn 2\x1b[2J\n")
	if s.quit || len(s.m.driver.Sessions().Journal()) > 0 {
		t.Fatal("pasted text acted as shortcuts")
	}
	if got := s.m.ui.Command.Text; got != `PUT q 1; PUT nnn 2\x1b[2J` {
		t.Errorf("command line = %q", got)
	}
	s.press("enter", ":GET nnn", "enter").shows(`2\x1b[2J`)
}

func TestCommandLineRunsStatements(t *testing.T) {
	s := newHarness(t, "", 120, 40)
	s.press(":PUT bob 10", "enter").shows("committed @2  in one phase")
	s.press(":alice: BEGIN; PUT bob 3; COMMIT", "enter").shows("new session alice", "committed @4")
	// A line that does not parse stays open.
	s.press("esc", ":GET", "enter").shows("expected a key")
	if !s.m.ui.Command.Open {
		t.Fatal("the command line closed after a syntax error")
	}
	s.press(" bob", "enter").shows("3")
	s.press(":VERSIONS bob", "enter").shows("─ VERSIONS bob").press("esc").hides("─ VERSIONS bob")
	s.press(":QUIT", "enter")
	if !s.quit {
		t.Error("QUIT did not quit")
	}
}

func TestHistoryAndCompletion(t *testing.T) {
	s := newHarness(t, "", 80, 24)
	s.m.world.History = newHistory(t)
	s.press(":PUT bobby 1", "enter", ":PUT zoe 1", "enter")
	s.press(":dra", "up", "up")
	if got := s.m.ui.Command.Text; got != "PUT bobby 1" {
		t.Errorf("after up, up: %q", got)
	}
	s.press("down", "down")
	if got := s.m.ui.Command.Text; got != "dra" {
		t.Errorf("restored draft = %q", got)
	}
	s.press("esc", ":GET b", "tab")
	if got := s.m.ui.Command.Text; got != "GET bobby " {
		t.Errorf("after tab: %q", got)
	}
	s.press("esc", ":KILL ", "tab").shows("n1", "n2", "COORDINATOR").press("tab", "tab")
	if got := s.m.ui.Command.Text; got != "KILL n2" {
		t.Errorf("after three tabs: %q", got)
	}
}

func TestFaultKeysEnterStatements(t *testing.T) {
	s := newHarness(t, transferScript, 120, 40)
	s.press("2", "KK").shows("n2 is down: killed").press("R").hides("n2 is down")
	s.press("3", "P").shows("network partition: side A is n1, n2; side B is n3")
	s.press("P").hides("network partition")
	s.press("D").shows("no message is in flight")
	s.pressUntil("space", "next  alice: COMMIT").press("n", "D")
	var text []string
	for _, e := range s.m.driver.Sessions().Journal() {
		text = append(text, e.Statement.Canonical())
	}
	all := strings.Join(text, "; ")
	for _, want := range []string{"KILL n2; RECOVER n2; PARTITION n3; HEAL", "DROP m"} {
		if !strings.Contains(all, want) {
			t.Errorf("the journal lacks %s: %s", want, all)
		}
	}
}

func TestTooSmallAcceptsOnlyQuit(t *testing.T) {
	s := newHarness(t, transferScript, 59, 20).press("space", "n", ":")
	if len(s.m.driver.Sessions().Journal()) > 0 || s.m.isEditing() {
		t.Error("a key acted on a screen that is too small")
	}
	s.shows("needs 60 columns and 16 rows").press("q")
	if !s.quit {
		t.Error("q did not quit")
	}
}

func TestFilterThemeAndFocus(t *testing.T) {
	s := newHarness(t, transferScript, 120, 40).press("g").press("f", "prepare.sent", "enter")
	s.shows("prepare.sent").press("esc")
	if s.m.ui.Filter.Text != "" {
		t.Error("esc did not clear the filter")
	}
	for range screen.Panels {
		s.press("tab", "tab", "tab")
	}
	s.press("1", "l").shows("[n2]").press("h").shows("[n1]").press("3", "enter")
	s.shows("log of n3", "COMMIT")
	s.press("enter").shows("keys of n3").press("esc").hides("keys of")
	for _, theme := range []string{"light", "plain", "large", "dark"} {
		s.press("t").shows("theme: " + theme)
	}
}

func TestStartAndUndoLesson(t *testing.T) {
	s := newHarness(t, "", 80, 24).press(":PUT bob 1", "enter", ":LESSON transfer", "enter")
	s.shows("transfer.kv  step 0 of").hides("bob=1 committed @").press("space", "space").
		shows("bob=10 committed @2")
	for range 9 {
		s.press("B")
	}
	s.hides("transfer.kv", "10@2")
	s.press(":LESSON nosuch", "enter").shows("there is no lesson")
}

// A typed SAY sets the caption without clearing the change marks. The caption stays until the next
// SAY, and going back restores it.
func TestTypedSayIsCaption(t *testing.T) {
	s := newHarness(t, "", 80, 24).press(":PUT bob 10", "enter", ":SAY n1 has bob.", "enter")
	s.shows("┃ n1 has bob.", "│▸bob=10 committed @2", "↺ one-phase COMMIT bob")
	s.press(":PUT joe 2", "enter").shows("┃ n1 has bob.", "│▸joe=2 committed @4")
	s.press("B").shows("┃ n1 has bob.", "undone: PUT joe 2").hides("joe=")
	s.press(":SAY Who has joe?", "enter").shows("┃ Who has joe?").hides("n1 has bob.")
	s.press("B").shows("┃ n1 has bob.")
	s.press(":SAY", "enter").hides("n1 has bob.")
}

// Without a script there is no next statement, so a notice may use the whole row.
func TestNoticeUsesFullRow(t *testing.T) {
	s := newHarness(t, "", 90, 24).press(":PUT bob 10", "enter")
	s.m.notice = strings.Repeat("x", 88)
	s.shows(s.m.notice)
	s.press(":BEGIN PESSIMISTIC", "enter", ":PUT bob 3", "enter", ":carol: PUT bob 4", "enter")
	s.shows("waits for bob: T2", "  new session carol")
}

// An error that the user has caused is shown in full, with its advice, unless the divider has the
// reason.
func TestTypedErrorIsWrapped(t *testing.T) {
	for _, w := range []int{80, 95, 120} {
		s := newHarness(t, "", w, 24).press(":BEGIN ON n3; PUT bob 1; PUT joe 1", "enter", "esc")
		s.press(":KILL n3 AT decision.logged", "enter", ":COMMIT", "enter").shows("outcome unknown")
		s.shows("because n3 crashed", "STATUS T1 reports its outcome.").hides("before reporting")
		s.press(":GET zoe", "enter")
		if !strings.Contains(squeeze(s.screen()), s.last.Error.Message) {
			t.Errorf("%q is not on the screen:\n%s", s.last.Error.Message, s.screen())
		}
	}
}

// The following tests cover a statement that is typed among the single keys.

// Only y, a second K or enter confirms a kill.
func TestKillAsksFirst(t *testing.T) {
	for _, size := range [][2]int{{80, 24}, {120, 40}} {
		s := newHarness(t, transferScript, size[0], size[1]).press("2", "K")
		s.shows("kill n2? y or K confirms, n or esc cancels", "y kill n2").hides("n2 is down")
		s.press("esc").hides("kill n2?", "n2 is down").press("K", "3", "enter").hides("is down")
		s.press("esc", "2", "K", "n").hides("is down", "kill n2?").hasRun(0)
		s.press("K", "y").shows("n2 is down").press("R", "K", "K").shows("n2 is down")
		s.press("R", "K", "enter").shows("n2 is down")
	}
}

// A statement typed without ":" reaches the command line intact, and what its letters did as
// shortcuts is undone.
func TestTypedStatementOpensCommandLine(t *testing.T) {
	// The s of "set" saves a screenshot.
	t.Chdir(t.TempDir())
	for _, line := range []string{"KILL n3", "kill n3", "put a 1", "PUT a 1", "get bob", "GET bob",
		"RECOVER n1", "DELETE bob", "alice: BEGIN", "set latency 5ms", "help", "nodes", "BEGIN",
		"begin",
		"BACK COMMIT", "break votes.in", "bob: GET joe", "eve: BEGIN", "QUERY"} {
		s := newHarness(t, transferScript, 80, 24).press("space", "space", "1")
		before := s.m.scene.Script.Done
		// This line is typed slowly.
		if line == "BEGIN" {
			now := time.Now()
			s.m.now = func() time.Time { now = now.Add(700 * time.Millisecond); return now }
		}
		s.press(line)
		if got := s.m.ui.Command.Text; !s.m.ui.Command.Open || got != line {
			t.Errorf("%q gives %q", line, got)
		}
		s.press("esc").hides("is down", "partition", "WHY", "playing")
		if got := s.m.scene.Script.Done; got != before || s.m.styles.Name != "dark" {
			t.Errorf("%q: %d statements have run, want %d", line, got, before)
		}
	}
	if left, _ := os.ReadDir("."); len(left) > 0 {
		t.Errorf("screenshots were not removed: %v", left)
	}
}

// Slow letters that are not cased like a word stay shortcuts, even if they spell PREPARE.
func TestSlowLettersAreShortcuts(t *testing.T) {
	s := newHarness(t, transferScript, 80, 24)
	now := time.Now()
	s.m.now = func() time.Time { now = now.Add(2 * time.Second); return now }
	s.press("PRe")
	if s.m.isEditing() || !strings.Contains(s.screen(), "partition") {
		t.Errorf("P, R and e did not act as shortcuts:\n%s", s.screen())
	}
	s.press("1", "K", "i")
	// K is still waiting for confirmation.
	if got := s.m.ui.Command.Text; got != "Ki" {
		t.Errorf("command line = %q", got)
	}
}

func TestCommandLineTakesAllLetters(t *testing.T) {
	const all = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	s := newHarness(t, transferScript, 120, 24).press(":" + all)
	if got := s.m.ui.Command.Text; got != all {
		t.Errorf("command line = %q", got)
	}
}

// The following tests cover the keys of a presenter's clicker.

const threePuts = "PUT a 1\nPUT b 1\nPUT c 1\n"

// hasRun checks how many statements of the script have run.
func (s *harness) hasRun(statements int) *harness {
	s.t.Helper()
	if got := s.m.scene.Script.Done; got != statements {
		s.t.Errorf("%d statements have run, want %d:\n%s", got, statements, s.screen())
	}
	return s
}

func TestClicker(t *testing.T) {
	s := newHarness(t, threePuts, 80, 24)
	s.press("pgdown", "right").hasRun(2).press("pgup").hasRun(1).press("left").hasRun(0)
	s.press("l").shows("[n2]").press("h").shows("[n1]").hasRun(0)
	s.press("2", "right").shows("[n3]").hasRun(0).press("pgdown").hasRun(1)
	s.press("esc", "right").hasRun(2)
	s.press("?", "pgdown", "pgdown", "pgdown", "pgdown", "right").hasRun(2).press("esc")
	s.press("3", "tab", "pgup").shows("[main T2]").hasRun(2)
}

func TestClickerScrollsAResultOfTheScriptFirst(t *testing.T) {
	s := newHarness(t, "STATS\nPUT a 1\n", 80, 16).press("pgdown").shows("timestamps")
	s.press("pgdown").hides("timestamps").hasRun(1).pressUntil("pgdown", "finished")
}

func TestReturnToScript(t *testing.T) {
	s := newHarness(t, threePuts, 80, 24).press("space", ":NODES", "enter", "esc").
		hides("off script")
	s.press("3", "K", "y").shows("off script: u returns", "n3 is down")
	s.press("space", ":PUT d 1", "enter").shows("off script").hasRun(2)
	s.press("u").hides("off script", "is down", "d  1@").shows("a=1 committed @").hasRun(1)
	s.press("u").shows("no change").hasRun(1)
	newHarness(t, "", 80, 24).press(":KILL n3", "enter").hides("off script")
}

func TestSlowlyTypedStatementIsUndone(t *testing.T) {
	// The s of "set" saves a screenshot.
	t.Chdir(t.TempDir())
	for _, word := range []string{"get", "Del", "set", "ver", "use"} {
		s := newHarness(t, "CLUSTER REPLICAS 3\nPUT zoe 1\n"+threePuts, 80, 24).press("space")
		now, before := time.Now(), s.screen()
		s.m.now = func() time.Time { now = now.Add(10 * time.Second); return now }
		if s.press(word); !s.m.ui.Command.Open || s.m.ui.Command.Text != word {
			t.Errorf("%q gives %q", word, s.m.ui.Command.Text)
		}
		s.press("esc").hasRun(2).hides("election timer")
		if got, _, _ := strings.Cut(s.screen(), "\n"); !strings.HasPrefix(before, got) {
			t.Errorf("after %q the header is %q", word, got)
		}
	}
}

// After LESSON at the prompt, DASHBOARD shows the cluster as it is, and space plays the lesson.
func TestOfferedLesson(t *testing.T) {
	offer := func() *harness {
		s := newHarness(t, "", 80, 24).press(":PUT own 1", "enter")
		s.m.driver.Offer(parseScript(t, "SAY Welcome.\n"+threePuts))
		s.m.refreshScene()
		return s.shows("own=1 committed @", "space plays test.kv")
	}
	offer().press("space").shows("Welcome.").hides("own=1 committed @", "off script")
	offer().press(":PUT own 2", "enter", "space").shows("own=2 committed @").hides("Welcome.")
}
