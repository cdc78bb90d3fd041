package tui

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"conclave/util/testutil/testsize"
)

func newASCIIHarness(t *testing.T, script string, w, h int) *harness {
	s := newHarness(t, script, w, h)
	s.outer = &terminalModel{inner: s.m, world: s.m.world, width: s.m.w, state: &s.m.ui.State}
	s.send(wideSymbolsMsg{})
	return s
}

// isASCII checks that the screen has no other character, and no row that is too wide.
func (s *harness) isASCII() *harness {
	s.t.Helper()
	shown := s.screen()
	for row := range strings.SplitSeq(shown, "\n") {
		if utf8.RuneCountInString(row) < len(row) || len(row) > s.m.w {
			s.t.Fatalf("the row %q is not ASCII, or too wide:\n%s", row, shown)
		}
	}
	return s
}

func TestLessonsAndViewsInASCII(t *testing.T) {
	lessons := []string{"in-doubt", "deadlock", "election", "spanner", "partition"}
	if testsize.IsFull() {
		paths, _ := filepath.Glob("../scripts/*.kv")
		lessons = nil
		for _, path := range paths {
			lessons = append(lessons, strings.TrimSuffix(filepath.Base(path), ".kv"))
		}
	}
	for _, lesson := range lessons {
		t.Run(lesson, func(t *testing.T) {
			t.Parallel()
			s := newASCIIHarness(t, lesson, 80, 24)
			s.ticks = 1 << 30
			for range 200 {
				if s.isASCII().m.driver.Ended() {
					break
				}
				s.press("space")
			}
			s.press("?").isASCII().shows("CONCLAVE_ASCII").press("end").isASCII().press("esc")
			for _, key := range []string{"@", "E", "e", "v", "1", "enter"} {
				s.press(key).isASCII()
			}
		})
	}
}

func TestComparisonsInASCIIAreNotSaved(t *testing.T) {
	s := newASCIIHarness(t, "SAY x ≥ 1\nMSET ann 1 kim 2\n", 80, 24).press("g").shows("n3 >= s")
	usual := newHarness(t, "SAY x ≥ 1\nMSET ann 1 kim 2\n", 80, 24).press("g").screen()
	t.Chdir(t.TempDir())
	s.press("s").shows("n3 >= s", "x >= 1")
	if saved, _ := os.ReadFile("conclave-1.txt"); string(saved) != usual+"\n" {
		t.Errorf("the saved screen is:\n%s\nwant:\n%s", saved, usual)
	}
}
