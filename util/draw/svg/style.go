package svg

import (
	"strings"

	"conclave/util/draw/cells"
	"conclave/util/text/phrase"
)

// The colours that belong to no tone.
const (
	Background = "#fff"
	Panel      = "#f1f5f9" // the inside of a box
	Border     = "#cbd5e1" // the outline of a box, a grid line
	Lifeline   = "#94a3b8"
	InDoubt    = "#f59e0b" // the lifeline of a prepared participant
	Series     = "#4c78a8" // the bars of a chart whose values are neither good nor bad
)

var palette = [...]struct{ colour, tint string }{
	cells.Plain:   {"#1f2937", Panel},
	cells.Dim:     {"#57657a", Background},
	cells.Good:    {"#15803d", "#e3f5e9"},
	cells.Doubt:   {"#b45309", "#fdf0d2"},
	cells.Bad:     {"#b91c1c", "#fde2e0"},
	cells.Heading: {"#1f2937", Panel},
	cells.Accent:  {"#7c3aed", "#ede9fe"},
}

// Colour returns the colour of text and lines in a tone.
func Colour(tone cells.Tone) string { return palette[tone].colour }

// Tint returns a light background for text in a tone.
func Tint(tone cells.Tone) string { return palette[tone].tint }

// Halo outlines text in the background colour, so that it stays legible where a line crosses it.
var Halo = Stroke(Background, 4) + RoundJoins + Set("paint-order", "stroke")

// Style is the font, alignment and colour of a text.
type Style struct {
	Size       int
	Bold, Mono bool
	Anchor     Attr // AnchorMiddle, AnchorEnd, or "" for the start
	Tone       cells.Tone
}

// Attr returns the attributes of text in this style.
func (s Style) Attr() Attr {
	attrs := Font("sans-serif", s.Size)
	if s.Mono {
		attrs = Font("monospace", s.Size)
	}
	if s.Bold {
		attrs += Bold
	}
	return attrs + s.Anchor + Fill(Colour(s.Tone))
}

// Width returns an upper bound on the width of text in pixels, since the viewer's font is unknown.
func (s Style) Width(text string) int {
	w := 0 // in hundredths of the font size
	for _, r := range text {
		if s.Mono && r < 0x2000 {
			w += 62
		} else {
			w += glyphWidth(r)
		}
	}
	if s.Bold {
		w += w / 8
	}
	return (w*s.Size + 99) / 100
}

// glyphWidth estimates a character's width in hundredths of the font size, based on DejaVu Sans,
// which is a wide font.
func glyphWidth(r rune) int {
	switch {
	case strings.ContainsRune("ijl'|.,:;! ", r):
		return 34
	case strings.ContainsRune("ftrI()[]-/\"", r):
		return 41
	case strings.ContainsRune("mMWw@%…", r):
		return 100
	case r >= 'A' && r <= 'Z':
		return 74
	case r < 0x80:
		return 64
	case phrase.Width(string(r)) == 2:
		return 105
	}
	return 85
}
