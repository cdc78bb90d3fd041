package tui

import (
	"testing"

	tea "charm.land/bubbletea/v2"
)

func TestSingleKeysAskForLatinLetters(t *testing.T) {
	const advice = "need Latin letters"
	// These are n and q in the Russian and the Greek layout, and what input methods send.
	for _, key := range []string{"т", "й", "ν", "ｎ", "你", "？"} {
		s := newHarness(t, "PUT a 1\nPUT b 2\n", 80, 24)
		s.press(key).shows(advice, "step 0 of")
		s.press("space").hides(advice)
		s.press("?", key).shows(advice).press("esc")
		s.press("@", key).shows(advice).press("esc")
		s.press(":", key).shows(": " + key).hides(advice).press("esc")
		s.send(tea.WindowSizeMsg{Width: 60, Height: 10})
		s.press(key).shows("Latin")
		checkRule(t, key+" quits", s.quit, false)
	}
	newHarness(t, "PUT a 1\nPUT b 2\n", 80, 24).press("%").hides(advice)
}
