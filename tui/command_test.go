package tui

import (
	"testing"

	"conclave/repl"
	"conclave/tui/style"
)

func TestSpeedOutOfRangeIsRejected(t *testing.T) {
	for _, text := range []string{"0", "33x", "Inf", "NaN"} {
		if speed, err := parseSpeed(text); err == nil {
			t.Errorf("--speed %s is accepted as %v", text, speed)
		}
	}
}

func TestKeysLeadFromAnySpeedToItsNeighbours(t *testing.T) {
	for _, c := range [][3]string{{"3x", "+", "4"}, {"3", "-", "2"}, {"0.25", "-", "0.25"}, {"32x", "-", "16"}, {"20", "+", "32"}} {
		s := newHarness(t, threePuts, 80, 24)
		s.m.playback.speed, _ = parseSpeed(c[0])
		if got := s.press(c[1]).fact("speed"); got != c[2] {
			t.Errorf("--speed %s and the key %s give %s, want %s", c[0], c[1], got, c[2])
		}
	}
}

func TestColoursFollowTheFlagAndTheEnvironment(t *testing.T) {
	for _, c := range []struct {
		flag    repl.Colour
		env     map[string]string
		profile style.Profile
		theme   string
	}{
		{repl.ColourAuto, map[string]string{"TERM": "xterm-256color", "COLORFGBG": "0;default;15"}, style.Many, "light"},
		{repl.ColourAuto, map[string]string{"TERM": "xterm", "NO_COLOR": "x", "COLORFGBG": "15;8"}, style.NoColour, "dark"},
		{repl.ColourAlways, map[string]string{"TERM": "xterm", "NO_COLOR": "1", "COLORFGBG": "0;7"}, style.Sixteen, "light"},
		{repl.ColourNever, map[string]string{"TERM": "xterm-256color"}, style.NoColour, "dark"},
	} {
		lookup := func(name string) (string, bool) { return c.env[name], c.env[name] != "" }
		if profile, theme := colourProfile(c.flag, lookup), defaultTheme(lookup); profile != c.profile || theme != c.theme {
			t.Errorf("%+v: got profile %v and theme %s", c, profile, theme)
		}
	}
}
