package tui

import (
	"strings"
	"testing"
)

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
