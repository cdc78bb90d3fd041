package tui

import (
	"os"
	"strings"
	"testing"
	"time"
)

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
	t.Chdir(t.TempDir()) // the s of "set" saves a screenshot
	for _, line := range []string{"KILL n3", "kill n3", "put a 1", "PUT a 1", "get bob", "GET bob",
		"RECOVER n1", "DELETE bob", "alice: BEGIN", "set latency 5ms", "help", "nodes", "BEGIN", "begin",
		"BACK COMMIT", "break votes.in", "bob: GET joe", "eve: BEGIN", "QUERY"} {
		s := newHarness(t, transferScript, 80, 24).press("space", "space", "1")
		before := s.m.scene.Script.Done
		if line == "BEGIN" { // typed slowly
			now := time.Now()
			s.m.clock = func() time.Time { now = now.Add(700 * time.Millisecond); return now }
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
	s.m.clock = func() time.Time { now = now.Add(2 * time.Second); return now }
	s.press("PRe")
	if s.m.isEditing() || !strings.Contains(s.screen(), "partition") {
		t.Errorf("P, R and e did not act as shortcuts:\n%s", s.screen())
	}
	s.press("1", "K", "i")
	if got := s.m.ui.Command.Text; got != "Ki" { // K is still waiting for confirmation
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
