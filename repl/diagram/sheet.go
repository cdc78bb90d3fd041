package diagram

import (
	"fmt"
	"strings"

	"conclave/util/draw/svg"
)

// sheet is an SVG drawing in progress. Text is painted last, with a halo in the background colour,
// so it stays legible where a line crosses it.
type sheet struct {
	shapes svg.Canvas
	texts  svg.Canvas
}

// text writes text with its baseline at y.
func (s *sheet) text(x, y int, f svg.Style, text string) {
	s.texts.Text(x, y, spellInvalid(text), f.Attr())
}

// line draws a line whose width is given in tenths of a pixel.
func (s *sheet) line(x1, y1, x2, y2 int, colour string, tenths int, dashes string) {
	s.shapes.Line(x1, y1, x2, y2, svg.Stroke(colour, float64(tenths)/10)+svg.Dashes(dashes))
}

func (s *sheet) circle(x, y, r int, fill, stroke string) {
	s.shapes.Circle(x, y, r, svg.Fill(fill)+svg.Stroke(stroke, 2))
}

func (s *sheet) rect(x, y, w, h, radius int, fill, stroke string) {
	s.shapes.Rect(x, y, w, h, svg.Set("rx", radius)+svg.Fill(fill)+svg.Set("stroke", stroke))
}

func (s *sheet) path(d, stroke, fill string) {
	s.shapes.Path(d, svg.Fill(fill)+svg.Stroke(stroke, 1.8)+svg.RoundJoins)
}

// cross draws the symbol for a crash or a lost message.
func (s *sheet) cross(x, y, r int) {
	d := fmt.Sprintf("M%d %dL%d %dM%d %dL%d %d", x-r, y-r, x+r, y+r, x-r, y+r, x+r, y-r)
	s.path(d, svg.Colour(Bad), "none")
}

// finish returns the complete SVG document.
func (s *sheet) finish(w, h int, title string) string {
	s.shapes.Group(&s.texts, svg.Halo)
	return s.shapes.Document(w, h, spellInvalid(title), "")
}

// spellInvalid replaces invalid UTF-8, and the runes that XML cannot hold, with visible escapes.
func spellInvalid(s string) string { return spellOut.Replace(string([]rune(s))) }

var spellOut = strings.NewReplacer("\ufffd", `\ufffd`, "\ufffe", `\ufffe`, "\uffff", `\uffff`)
