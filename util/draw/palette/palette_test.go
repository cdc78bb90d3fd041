package palette

import (
	"testing"

	"charm.land/lipgloss/v2"
	"github.com/lucasb-eyer/go-colorful"
)

// The contrast ratio is that of WCAG 2. No colour has more than 4.6 on both backgrounds.
func TestContrastOnWhiteAndBlack(t *testing.T) {
	p := For(func(string) (string, bool) { return "xterm-256color", true })
	for _, style := range []lipgloss.Style{p.Good, p.Doubt, p.Accent} {
		index := style.GetForeground().(lipgloss.ANSIColor)
		rgb, _ := colorful.MakeColor(index)
		_, luminance, _ := rgb.Xyz()
		onWhite, onBlack := 1.05/(luminance+0.05), (luminance+0.05)/0.05
		if isUsersColour := index < 16; isUsersColour || min(onWhite, onBlack) < 4 {
			t.Errorf("colour %d has %.1f on white, and %.1f on black", index, onWhite, onBlack)
		}
	}
}
