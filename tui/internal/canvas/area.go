package canvas

import (
	"strings"

	"charm.land/lipgloss/v2"

	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// Area is a rectangle of a canvas with its own origin. Drawing is clipped to it. The zero value is
// empty.
type Area struct {
	c    *Canvas
	Rect // in the canvas's coordinates
}

// In returns the part of the area that r covers, with r relative to the area.
func (a Area) In(r Rect) Area {
	// The zero Area has no canvas.
	if a.c == nil {
		return a
	}
	x, y := max(r.X, 0), max(r.Y, 0)
	w, h := min(r.X+r.W, a.W)-x, min(r.Y+r.H, a.H)-y
	return a.c.At(Rect{a.X + x, a.Y + y, max(w, 0), max(h, 0)})
}

// Put writes text at column x of row y, truncated with an ellipsis at the right edge, and returns
// the column after it.
func (a Area) Put(x, y int, text string, ink style.Ink) int {
	return a.PutIn(x, y, a.W-x, text, ink)
}

// PutIn is like Put but uses at most w cells.
func (a Area) PutIn(x, y, w int, text string, ink style.Ink) int {
	if y < 0 || y >= a.H || w <= 0 {
		return x
	}
	w = min(w, a.W-x)
	return a.write(x, y, phrase.Cut(text, w), ink)
}

// PutRight writes text so that it ends before column right, and returns its first column.
func (a Area) PutRight(right, y int, text string, ink style.Ink) int {
	x := right - phrase.Width(text)
	a.Put(x, y, text, ink)
	return x
}

// PutCentre writes text centred in row y.
func (a Area) PutCentre(y int, text string, ink style.Ink) {
	a.Put(max((a.W-phrase.Width(text))/2, 0), y, text, ink)
}

// write writes text glyph by glyph, and skips glyphs outside the area's columns. A glyph is a
// character with its combining marks, and is one or more cells wide. It returns the column after the
// text. Row y must be inside the area.
func (a Area) write(x, y int, text string, ink style.Ink) int {
	for text != "" {
		var g phrase.Glyph
		g, text = phrase.First(text)
		if x >= 0 && x+g.Width <= a.W {
			a.set(x, y, g, ink)
		}
		x += g.Width
	}
	return x
}

// set writes one glyph, which must fit in the area. If that overwrites a part of a wide glyph, it
// blanks the rest.
func (a Area) set(x, y int, g phrase.Glyph, ink style.Ink) {
	row := (a.Y + y) * a.c.W
	line := a.c.cells[row : row+a.c.W]
	x += a.X
	for i := x; line[i].tail; i-- {
		line[i-1].text = " "
		line[i].tail = false
	}
	for end := x + g.Width; end < len(line) && line[end].tail; end++ {
		line[end] = cell{text: " ", ink: line[end].ink}
	}
	line[x] = cell{text: g.Text, ink: ink}
	for i := 1; i < g.Width; i++ {
		line[x+i] = cell{ink: ink, tail: true}
	}
}

// Fill fills the area with spaces.
func (a Area) Fill(ink style.Ink) {
	blanks := strings.Repeat(" ", a.W)
	for y := range a.H {
		a.write(0, y, blanks, ink)
	}
}

// Across repeats symbol in the columns [from, to) of row y.
func (a Area) Across(from, to, y int, symbol string, ink style.Ink) {
	if from, to = max(from, 0), min(to, a.W); from < to && y >= 0 && y < a.H {
		a.write(from, y, strings.Repeat(symbol, to-from), ink)
	}
}

// Column repeats symbol in the rows [from, to) of column x.
func (a Area) Column(x, from, to int, symbol string, ink style.Ink) {
	for y := max(from, 0); y < min(to, a.H); y++ {
		a.write(x, y, symbol, ink)
	}
}

// Sign returns the text of a cell. It returns "" outside the area and for the later cells of a wide
// glyph.
func (a Area) Sign(x, y int) string {
	if x < 0 || y < 0 || x >= a.W || y >= a.H {
		return ""
	}
	return a.c.cells[(a.Y+y)*a.c.W+a.X+x].text
}

// Frame is a border: the four corners, clockwise from the top left, then the horizontal and the
// vertical line.
type Frame [6]string

// The indexes of a Frame.
const (
	topLeft = iota
	topRight
	bottomRight
	bottomLeft
	horizontal
	vertical
)

// The borders.
var (
	Round  = frameOf(lipgloss.RoundedBorder())
	Double = frameOf(lipgloss.DoubleBorder())
	Dashed = Frame{"┌", "┐", "┘", "└", "╌", "┊"}
)

func frameOf(b lipgloss.Border) Frame {
	return Frame{b.TopLeft, b.TopRight, b.BottomRight, b.BottomLeft, b.Top, b.Left}
}

// Box draws a border along the edge of the area and returns the area inside it.
func (a Area) Box(f Frame, ink style.Ink) Area {
	if a.W < 2 || a.H < 2 {
		return a.In(Rect{})
	}
	right, bottom := a.W-1, a.H-1
	a.Across(1, right, 0, f[horizontal], ink)
	a.Across(1, right, bottom, f[horizontal], ink)
	a.Column(0, 1, bottom, f[vertical], ink)
	a.Column(right, 1, bottom, f[vertical], ink)
	a.write(0, 0, f[topLeft], ink)
	a.write(right, 0, f[topRight], ink)
	a.write(right, bottom, f[bottomRight], ink)
	a.write(0, bottom, f[bottomLeft], ink)
	return a.In(Rect{1, 1, a.W - 2, a.H - 2})
}
