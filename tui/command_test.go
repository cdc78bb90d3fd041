package tui

import "testing"

func TestSpeedOutOfRangeIsRejected(t *testing.T) {
	for _, text := range []string{"0", "33x", "Inf", "NaN"} {
		if speed, err := parseSpeed(text); err == nil {
			t.Errorf("--speed %s is accepted as %v", text, speed)
		}
	}
}
