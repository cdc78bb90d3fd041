package tui

import (
	"os"
	"testing"

	tea "charm.land/bubbletea/v2"

	"conclave/util/testutil/testsize"
)

func TestLongSearchShowsItsFirstResults(t *testing.T) {
	testsize.NeedFull(t)
	s := newHarness(t, "", 80, 24)
	t.Chdir(t.TempDir())
	const script = "CLUSTER SITES A=1 | B=1 | C=1\nSET protocol three-phase\nT1: BEGIN; INCR A; INCR B; INCR C; COMMIT\n"
	if err := os.WriteFile("t.kv", []byte(script), 0o666); err != nil {
		t.Fatal(err)
	}
	hasPreview := false
	s.onUpdate = func(msg tea.Msg) {
		if _, isPreview := msg.(searchPreview); isPreview {
			hasPreview = true
			s.shows(previewTitle, "T1 COMMIT  committed, OUTCOME_UNKNOWN")
			s.m.driver.Interrupt()
		}
	}
	s.press(":EXPLORE t.kv CRASHES 2", "enter").hides(previewTitle)
	if !hasPreview {
		t.Errorf("no preview before\n%s", s.screen())
	}
}
