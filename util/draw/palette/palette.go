// Package palette has the colours of line output: the plain prompt, and the report of conclave
// race. They are readable on both white and black, because only the dashboard asks the terminal
// for its background. The yellow, green and cyan of the usual 16 colours are too pale for white.
package palette

import (
	"strings"

	"charm.land/lipgloss/v2"
)

// Palette has a style for each meaning.
type Palette struct{ Dim, Bold, Good, Doubt, Bad, Accent lipgloss.Style }

// For returns the palette for the terminal that the environment describes. Its styles always write
// escape sequences, so output without colour must use no palette.
func For(lookupEnv func(string) (string, bool)) *Palette {
	base := lipgloss.NewStyle()
	p := &Palette{
		Dim:    base.Faint(true),
		Bold:   base.Bold(true),
		Good:   base.Foreground(lipgloss.Green),
		Doubt:  base.Foreground(lipgloss.Magenta),
		Bad:    base.Foreground(lipgloss.Red),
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
