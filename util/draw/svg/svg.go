// Package svg has the elements, the palette and the text metrics of every SVG picture: sequence
// diagrams, timelines, precedence graphs and load charts. It escapes all text content and attribute
// values. Coordinates are in pixels.
package svg

import (
	"fmt"
	"math"
	"strings"

	"conclave/util/text/phrase"
)

// Attr is a sequence of serialized attributes, each with a leading space. Concatenate values with
// + to combine them.
type Attr string

// Attributes that take no argument.
const (
	Bold         Attr = ` font-weight="bold"`
	AnchorMiddle Attr = ` text-anchor="middle"`
	AnchorEnd    Attr = ` text-anchor="end"`
	RoundJoins   Attr = ` stroke-linejoin="round"`
)

// Set returns the attribute name="value".
func Set(name string, value any) Attr {
	return Attr(" " + name + `="` + phrase.XML(fmt.Sprint(value)) + `"`)
}

// Fill returns the fill attribute.
func Fill(colour string) Attr { return Set("fill", colour) }

// Stroke returns the stroke and stroke-width attributes.
func Stroke(colour string, width float64) Attr {
	return Set("stroke", colour) + Set("stroke-width", width)
}

// Dashes returns the attribute for a dash pattern such as "4 3". An empty pattern is a solid line.
func Dashes(pattern string) Attr {
	if pattern == "" {
		return ""
	}
	return Set("stroke-dasharray", pattern)
}

// Font returns the font-family and font-size attributes.
func Font(family string, size int) Attr {
	return Set("font-family", family) + Set("font-size", size)
}

// Canvas accumulates elements. Later elements are painted over earlier ones. The zero value is an
// empty canvas.
type Canvas struct{ buf strings.Builder }

// Text adds text with its baseline at y.
func (c *Canvas) Text(x, y int, text string, attrs Attr) {
	fmt.Fprintf(&c.buf, `<text x="%d" y="%d"%s>%s</text>`+"\n", x, y, attrs, phrase.XML(text))
}

// Line adds a straight line.
func (c *Canvas) Line(x1, y1, x2, y2 int, attrs Attr) {
	fmt.Fprintf(&c.buf, `<line x1="%d" y1="%d" x2="%d" y2="%d"%s/>`+"\n", x1, y1, x2, y2, attrs)
}

// Rect adds a rectangle with its top left corner at (x, y).
func (c *Canvas) Rect(x, y, width, height int, attrs Attr) {
	fmt.Fprintf(&c.buf, `<rect x="%d" y="%d" width="%d" height="%d"%s/>`+"\n",
		x, y, width, height, attrs)
}

// Circle adds a circle with its centre at (x, y).
func (c *Canvas) Circle(x, y, radius int, attrs Attr) {
	fmt.Fprintf(&c.buf, `<circle cx="%d" cy="%d" r="%d"%s/>`+"\n", x, y, radius, attrs)
}

// Path adds a path. data is a list of SVG path commands.
func (c *Canvas) Path(data string, attrs Attr) {
	fmt.Fprintf(&c.buf, "<path%s%s/>\n", Set("d", data), attrs)
}

// Arrowhead adds an arrowhead of the given length with its tip at (x, y), for a line that comes
// from (fromX, fromY).
func (c *Canvas) Arrowhead(x, y, fromX, fromY, length int, colour string) {
	// Integers, in tenths of a pixel, give the same bytes on every processor.
	dx, dy := x-fromX, y-fromY
	distance := max(1, int(math.Sqrt(float64(dx*dx+dy*dy))))
	backX, backY := 10*x-10*length*dx/distance, 10*y-10*length*dy/distance
	sideX, sideY := -4*length*dy/distance, 4*length*dx/distance
	c.Path(fmt.Sprintf("M%d %dL%g %gL%g %gZ", x, y, float64(backX+sideX)/10, float64(backY+sideY)/10,
		float64(backX-sideX)/10, float64(backY-sideY)/10), Fill(colour))
}

// Group adds the elements of inner, which inherit attrs.
func (c *Canvas) Group(inner *Canvas, attrs Attr) {
	fmt.Fprintf(&c.buf, "<g%s>\n%s</g>\n", attrs, inner.buf.String())
}

// Document returns a standalone SVG file that shows the canvas on the background colour. Every
// element inherits attrs.
func (c *Canvas) Document(width, height int, title string, attrs Attr) string {
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d"`+
		` viewBox="0 0 %[1]d %[2]d"%s role="img">`+"\n<title>%s</title>\n"+
		`<rect width="%[1]d" height="%[2]d"%[5]s/>`+"\n%s</svg>\n",
		width, height, attrs, phrase.XML(title), Fill(Background), c.buf.String())
}
