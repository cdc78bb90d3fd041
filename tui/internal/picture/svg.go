package picture

import (
	"fmt"
	"image"
	"strings"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// Dimensions in tenths of a pixel, except for fontSize, which is in pixels.
const (
	cellW    = 86
	cellH    = 196
	fontSize = 14
	baseline = 142 // below the top of a cell
	margin   = 140 // around the canvas
)

// SVG returns the canvas as an SVG image in the colours of the theme.
func SVG(c *canvas.Canvas, st *style.Styles, title string) string {
	// Use full colour, whatever the terminal supports.
	isLight := st.Paper == style.New("light", style.True).Paper
	st = style.NewForBackground(st.Name, style.True, isLight)
	p := &painter{
		st:       st,
		paths:    map[pathKey]*strings.Builder{},
		lineEnds: map[pathKey]image.Point{},
	}
	for y := range c.H {
		p.drawRow(c, y)
	}
	w, h := c.W*cellW+2*margin, c.H*cellH+2*margin
	var b strings.Builder
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" width="%s" height="%s"`,
		phrase.Tenths(w), phrase.Tenths(h))
	fmt.Fprintf(&b, ` viewBox="0 0 %s %s"`, phrase.Tenths(w), phrase.Tenths(h))
	fmt.Fprintf(&b, ` font-family="%s" font-size="%d">`+"\n", fonts, fontSize)
	fmt.Fprintf(&b, "<title>%s</title>\n", phrase.XML(title))
	fmt.Fprintf(&b, `<rect width="100%%" height="100%%" rx="10" fill="%s"/>`+"\n", st.Paper.Hex)
	b.WriteString(p.backgrounds.String())
	p.writePaths(&b)
	b.WriteString(p.text.String())
	b.WriteString("</svg>\n")
	return b.String()
}

const fonts = "ui-monospace,SFMono-Regular,Menlo,Consolas,'DejaVu Sans Mono',monospace"

type painter struct {
	st          *style.Styles
	backgrounds strings.Builder
	text        strings.Builder
	paths       map[pathKey]*strings.Builder
	lineEnds    map[pathKey]image.Point // of each path whose last shape is a line
}

// pathKey identifies a path element. Shapes with the same style and pen share one.
type pathKey struct {
	ink style.Ink
	pen pen
}

// pen is how a path is painted: as a thin or a thick outline, or filled.
type pen uint8

const (
	thin pen = iota
	thick
	filled
	numPens
)

// drawRow draws the backgrounds, shapes and text of row y.
func (p *painter) drawRow(c *canvas.Canvas, y int) {
	for _, run := range c.Runs(y, p.st) {
		if hasBackground := p.st.Ground(run.Ink); hasBackground {
			fmt.Fprintf(&p.backgrounds, `<rect x="%s" y="%s" width="%s" height="%s"`+
				` fill="%s" shape-rendering="crispEdges"/>`+"\n",
				phrase.Tenths(margin+run.X*cellW), phrase.Tenths(margin+y*cellH),
				phrase.Tenths(run.W*cellW), phrase.Tenths(cellH),
				p.st.LookOf(run.Ink).Back.Hex)
		}
		p.drawRun(run, y)
	}
}

// drawRun splits a run, the adjacent cells of one style, into text and shapes, and draws both.
func (p *painter) drawRun(run canvas.Run, y int) {
	x, text := run.X, run.Text
	// word is the pending text element, which may contain single spaces. It starts at column from.
	word, from := "", x
	flush := func() {
		p.drawText(word, from, y, run.Ink)
		word = ""
	}
	for text != "" {
		var g phrase.Glyph
		g, text = phrase.First(text)
		isShape := p.drawShape(g.Text, x, y, run.Ink)
		// SVG collapses leading and repeated spaces, so such a space ends the text element.
		isGap := g.Text == " " && (word == "" || strings.HasPrefix(text, " "))
		if isShape || isGap {
			flush()
		} else {
			if word == "" {
				from = x
			}
			word += g.Text
		}
		x += g.Width
	}
	flush()
}

// drawText writes a text element that is stretched to the width of its cells.
func (p *painter) drawText(word string, from, y int, ink style.Ink) {
	trimmed := strings.TrimRight(word, " ")
	if trimmed == "" {
		return
	}
	attrs := p.st.LookOf(ink)
	weight := ""
	if attrs.Bold {
		weight = ` font-weight="bold"`
	}
	fmt.Fprintf(&p.text, `<text x="%s" y="%s" textLength="%s" lengthAdjust="spacingAndGlyphs"`,
		phrase.Tenths(margin+from*cellW), phrase.Tenths(margin+y*cellH+baseline),
		phrase.Tenths(phrase.Width(trimmed)*cellW))
	fmt.Fprintf(&p.text, `%s fill="%s">%s</text>`+"\n", weight, attrs.Fore.Hex, phrase.XML(trimmed))
}

// pathFormats has the element of each pen, given its colour and its data.
var pathFormats = [numPens]string{
	thin:   `<path fill="none" stroke="%s" stroke-width="1.2" d="%s"/>`,
	thick:  `<path fill="none" stroke="%s" stroke-width="2.6" d="%s"/>`,
	filled: `<path fill="%s" d="%s"/>`,
}

func (p *painter) writePaths(b *strings.Builder) {
	// Ranging over the map would vary the order. BandGood is the last ink.
	for ink := range style.BandGood + 1 {
		for pen := range numPens {
			if d := p.paths[pathKey{ink, pen}]; d != nil {
				fmt.Fprintf(b, pathFormats[pen]+"\n", p.st.LookOf(ink).Fore.Hex, d)
			}
		}
	}
}

// draw appends to the path for ink and pen. Coordinates are in tenths of a pixel.
func (p *painter) draw(ink style.Ink, pen pen, format string, coords ...int) {
	key := pathKey{ink, pen}
	if p.paths[key] == nil {
		p.paths[key] = &strings.Builder{}
	}
	args := make([]any, len(coords))
	for i, n := range coords {
		args[i] = phrase.Tenths(n)
	}
	fmt.Fprintf(p.paths[key], format, args...)
	delete(p.lineEnds, key)
}

// drawLine draws a line from (x, y) to the offset (dx, dy). One that continues the last line needs
// no move.
func (p *painter) drawLine(ink style.Ink, pen pen, x, y, dx, dy int) {
	key := pathKey{ink, pen}
	if end, hasEnd := p.lineEnds[key]; !hasEnd || end != image.Pt(x, y) {
		p.draw(ink, pen, "M%s %s", x, y)
	}
	p.draw(ink, pen, "l%s %s", dx, dy)
	p.lineEnds[key] = image.Pt(x+dx, y+dy)
}
