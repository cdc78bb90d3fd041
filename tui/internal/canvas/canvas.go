package canvas

import (
	"strings"

	"conclave/tui/internal/style"
	"conclave/util/text/lazy"
)

// Canvas is a grid of W by H cells. Each has a style.Ink, which names its style independently of
// the theme. Styles.Ground reports whether an ink has a background colour.
type Canvas struct {
	W, H  int
	cells []cell // row by row
}

// cell is one screen position. tail marks each later cell of a wide glyph, such as a Chinese
// character.
type cell struct {
	text string
	ink  style.Ink
	tail bool
}

// Rect is a rectangle of cells.
type Rect struct{ X, Y, W, H int }

// Empty reports whether the rectangle has no cells.
func (r Rect) Empty() bool { return r.W <= 0 || r.H <= 0 }

// Right returns the first column after the rectangle.
func (r Rect) Right() int { return r.X + r.W }

// Bottom returns the first row below the rectangle.
func (r Rect) Bottom() int { return r.Y + r.H }

// New returns a blank canvas.
func New(w, h int) *Canvas {
	c := &Canvas{W: max(w, 0), H: max(h, 0)}
	c.cells = make([]cell, c.W*c.H)
	for i := range c.cells {
		c.cells[i].text = " "
	}
	return c
}

// All returns the area of the whole canvas.
func (c *Canvas) All() Area { return c.At(Rect{0, 0, c.W, c.H}) }

// At returns the area of r, clipped to the canvas.
func (c *Canvas) At(r Rect) Area {
	x, y := max(r.X, 0), max(r.Y, 0)
	r = Rect{x, y, min(r.Right(), c.W) - x, min(r.Bottom(), c.H) - y}
	if r.Empty() {
		r.W, r.H = 0, 0
	}
	return Area{c, r}
}

// Mute gives every cell the same style. It dims the screen below an overlay.
func (c *Canvas) Mute(ink style.Ink) {
	for i := range c.cells {
		c.cells[i].ink = ink
	}
}

// Text returns the canvas as plain text, without trailing spaces.
func (c *Canvas) Text() string { return c.Render(style.New("plain", style.NoColour)) }

// Render returns the canvas as terminal output. Trailing spaces are omitted unless they have a
// background colour.
func (c *Canvas) Render(st *style.Styles) string {
	var b strings.Builder
	// The estimate allows for escape sequences and multibyte characters.
	b.Grow(len(c.cells) + len(c.cells)/2)
	for y := range c.H {
		if y > 0 {
			b.WriteByte('\n')
		}
		for _, run := range c.Runs(y, st) {
			open := st.Open(run.Ink)
			b.WriteString(open)
			if st.HasColouredGround(run.Ink) {
				run.Text = concealPadding(run.Text)
			}
			b.WriteString(run.Text)
			if open != "" {
				b.WriteString(style.Close)
			}
		}
	}
	return b.String()
}

// padding matches the spaces that a renderer may draw by erasing cells.
var padding = lazy.Regexp(` {2,}| $`)

// concealPadding gives the padding of a coloured band the attribute "concealed", which does not change how a space
// looks. Bubble Tea's renderer then writes those spaces. It would otherwise erase their cells, and in GNU screen an
// erased cell has no background colour.
func concealPadding(text string) string {
	const conceal, reveal = "\x1b[8m", "\x1b[28m"
	return padding().ReplaceAllString(text, conceal+"${0}"+reveal)
}

// Run is a sequence of cells of one row that share a style.
type Run struct {
	Text string
	Ink  style.Ink
	X, W int // its first column, and its width in cells
}

// Runs splits row y into runs. Without a background colour, a space looks the same in any style, so
// it joins the preceding run, or is omitted at the end of the row.
func (c *Canvas) Runs(y int, st *style.Styles) []Run {
	line := c.cells[y*c.W : (y+1)*c.W]
	end := len(line)
	for end > 0 && line[end-1].text == " " && !st.Ground(line[end-1].ink) {
		end--
	}
	var runs []Run
	// The texts of the runs are parts of one string.
	var b strings.Builder
	const bytesPerBoxChar = 3
	b.Grow(bytesPerBoxChar * end)
	for x := 0; x < end; {
		ink, from := line[x].ink, x
		start := b.Len()
		for x < end && (line[x].tail || continuesRun(line[x], ink, st)) {
			b.WriteString(line[x].text)
			x++
		}
		runs = append(runs, Run{b.String()[start:], ink, from, x - from})
	}
	return runs
}

// continuesRun reports whether c can be part of a run with the given style.
func continuesRun(c cell, ink style.Ink, st *style.Styles) bool {
	return c.ink == ink || (c.text == " " && !st.Ground(c.ink) && !st.Ground(ink))
}
