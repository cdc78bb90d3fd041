package repl

import "conclave/util/draw/palette"

// Style decides whether text is styled. The zero Style prints plain text, so no meaning may depend
// on colour alone.
type Style struct {
	Palette *palette.Palette // nil for plain text
}

func (st Style) hasColour() bool { return st.Palette != nil }

// textStyle selects a style of the palette.
type textStyle int

const (
	plain textStyle = iota
	dim
	bold
	red
	green
	amber
	accent
)

// Colour is the value of --color.
type Colour string

// The values of --color.
const (
	ColourAuto   Colour = "auto"
	ColourAlways Colour = "always"
	ColourNever  Colour = "never"
)

// paint appends s, which must be a single line, in the given style.
func (st Style) paint(dst []byte, style textStyle, s string) []byte {
	return append(dst, st.painted(style, s)...)
}

// painted returns s, which must be a single line, in the given style.
func (st Style) painted(style textStyle, s string) string {
	p := st.Palette
	if p == nil || s == "" {
		return s
	}
	switch style {
	case dim:
		return p.Dim.Render(s)
	case bold:
		return p.Bold.Render(s)
	case red:
		return p.Bad.Render(s)
	case green:
		return p.Good.Render(s)
	case amber:
		return p.Doubt.Render(s)
	case accent:
		return p.Accent.Render(s)
	}
	return s
}
