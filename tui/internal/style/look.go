package style

import (
	"strconv"

	"github.com/charmbracelet/lipgloss"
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

// lookOf returns the attributes of a theme's style.
func lookOf(s lipgloss.Style) Look {
	fg, _ := s.GetForeground().(lipgloss.CompleteColor)
	bg, _ := s.GetBackground().(lipgloss.CompleteColor)
	// A style in the default foreground has only TrueColor, for SVG.
	isDefault := fg.ANSI256 == ""
	return Look{Fore: colourOf(fg), Back: colourOf(bg), Bold: s.GetBold(), Own: isDefault}
}

func colourOf(c lipgloss.CompleteColor) Colour {
	// An index is a decimal number or, for no colour, "", which gives 0.
	many, _ := strconv.Atoi(c.ANSI256)
	few, _ := strconv.Atoi(c.ANSI)
	return Colour{c.TrueColor, uint8(many), uint8(few)}
}
