package style

import (
	"image/color"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"
)

// Colour is one colour at each colour depth.
type Colour struct {
	Hex  string // "#rrggbb"; empty for no colour
	Many uint8  // index among 256 colours
	// Few is the index among 16 colours (0 to 15), or 16 for faint text without a colour.
	Few uint8
}

// Look holds the attributes of a style as plain data.
type Look struct {
	Fore, Back Colour
	Bold       bool
	Own        bool // a terminal uses its own default foreground; Fore is only for SVG export
}

func (l Look) bold() Look {
	l.Bold = true
	return l
}

// at returns the value of c for a terminal that has colours.
func (c Colour) at(p Profile) color.Color {
	switch p {
	case Sixteen:
		return ansi.BasicColor(c.Few)
	case Many:
		return lipgloss.ANSIColor(c.Many)
	}
	return lipgloss.Color(c.Hex)
}
