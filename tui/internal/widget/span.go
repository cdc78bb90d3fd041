// Package widget adapts the bubbles components to the dashboard's canvas: textinput for the command
// line and the filter, viewport for overlays, help for key help, and progress for progress bars.
//
// A component renders to a string with escape sequences, but the canvas needs the style.Ink of each
// cell, whatever the theme and even without colour. The components are therefore given marker
// styles, whose colour number encodes an ink, and their output is parsed into spans. The markers
// never reach the terminal.
package widget

import (
	"image/color"
	"strconv"
	"strings"

	"charm.land/lipgloss/v2"

	"conclave/tui/internal/style"
)

// Span is text in one style, for the widgets and the rest of the screen alike. The struct has no
// name of its own, so that go vet accepts the literal {text, ink} in every package.
type Span = struct {
	Text string
	Ink  style.Ink
}

// firstMarker is the colour number of ink 0. The 16 basic colours are not written as "38;5;N",
// which parse reads.
const firstMarker = 16

func markerColour(ink style.Ink) color.Color { return lipgloss.ANSIColor(firstMarker + ink) }

// marker returns the marker style of ink.
func marker(ink style.Ink) lipgloss.Style { return lipgloss.NewStyle().Foreground(markerColour(ink)) }

// parse splits one line of a component's output into spans. Unmarked text is style.Text.
func parse(line string) (spans []Span) {
	ink := style.Text
	for line != "" {
		text, rest, _ := strings.Cut(line, "\x1b[")
		if text != "" {
			spans = append(spans, Span{text, ink})
		}
		// An escape sequence has parameters such as "38;5;17" for colour 17, and none for a reset.
		var params string
		params, line, _ = strings.Cut(rest, "m")
		// A marker style sets nothing but the colour, so only the last parameter can be a marker.
		ink = style.Text
		if n, _ := strconv.Atoi(params[strings.LastIndexByte(params, ';')+1:]); n >= firstMarker {
			ink = style.Ink(n - firstMarker)
		}
	}
	return spans
}

// parseLines applies parse to each line of view, without the spaces that lipgloss pads it with.
func parseLines(view string) (lines [][]Span) {
	for line := range strings.SplitSeq(view, "\n") {
		lines = append(lines, parse(strings.TrimRight(line, " ")))
	}
	return lines
}
