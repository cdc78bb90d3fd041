// Package palette has the colours of line output: the plain prompt, and the report of conclave
// race. They are readable on both white and black, because only the dashboard asks the terminal
// for its background. The yellow, green and cyan of the usual 16 colours are too pale for white.
package palette

import (
	"io"
	"strings"

	"github.com/charmbracelet/lipgloss"
	"github.com/muesli/termenv"
)

// Palette has a style for each meaning.
type Palette struct{ Dim, Bold, Good, Doubt, Bad, Accent lipgloss.Style }

// For returns the palette for the terminal that the environment describes.
func For(lookupEnv func(string) (string, bool)) *Palette {
	// With a fixed profile, the renderer never queries the terminal.
	renderer := lipgloss.NewRenderer(io.Discard)
	renderer.SetColorProfile(termenv.ANSI256)
	base := renderer.NewStyle()
	p := &Palette{
		Dim:    base.Faint(true),
		Bold:   base.Bold(true),
		Good:   base.Foreground(lipgloss.ANSIColor(termenv.ANSIGreen)),
		Doubt:  base.Foreground(lipgloss.ANSIColor(termenv.ANSIMagenta)),
		Bad:    base.Foreground(lipgloss.ANSIColor(termenv.ANSIRed)),
		Accent: base.Bold(true),
	}
	term, _ := lookupEnv("TERM")
	colorTerm, _ := lookupEnv("COLORTERM")
	if has256Colours := strings.Contains(term, "256color") || colorTerm != ""; has256Colours {
		const green, amber, blue lipgloss.ANSIColor = 28, 130, 31
		p.Good = base.Foreground(green)
		p.Doubt = base.Foreground(amber)
		p.Accent = base.Foreground(blue)
	}
	return p
}
