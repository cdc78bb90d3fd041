package picture

import (
	"cmp"
	"image"

	"conclave/tui/internal/style"
)

// arms describes a box-drawing character by the lines from the centre of its cell to each edge.
type arms struct{ left, right, up, down stroke }

type stroke uint8

const (
	none stroke = iota
	light
	heavy
	double
)

// boxes maps box-drawing characters to their arms.
var boxes = map[string]arms{
	"─": {light, light, none, none}, "│": {none, none, light, light},
	"├": {none, light, light, light}, "┤": {light, none, light, light},
	"┬": {light, light, none, light}, "┴": {light, light, light, none},
	"┼": {light, light, light, light}, "━": {heavy, heavy, none, none},
	"┌": {none, light, none, light}, "┐": {light, none, none, light},
	"└": {none, light, light, none}, "┘": {light, none, light, none},
	"═": {double, double, none, none}, "║": {none, none, double, double},
	"╔": {none, double, none, double}, "╗": {double, none, none, double},
	"╚": {none, double, double, none}, "╝": {double, none, double, none},
	"╤": {double, double, none, light},
	"╟": {none, light, double, double}, "╢": {light, none, double, double},
	"╫": {light, light, double, double},
}

// corner describes a rounded corner by the directions of the edges that it joins: 1 is right or
// down.
type corner struct{ dx, dy int }

var corners = map[string]corner{
	"╭": {1, 1}, "╮": {-1, 1}, "╯": {-1, -1}, "╰": {1, -1},
}

const (
	halfW     = cellW / 2
	halfH     = cellH / 2
	doubleGap = 14 // distance from the centre to each line of a double line
	radius    = 40 // of a rounded corner
)

// drawShape draws the character g as an SVG path, and reports false if g is ordinary text. The
// numbers are offsets and lengths in tenths of a pixel, chosen so that a shape looks like its
// character in a cell of cellW by cellH.
func (p *painter) drawShape(g string, column, row int, ink style.Ink) bool {
	left, top := margin+column*cellW, margin+row*cellH
	x, y := left+halfW, top+halfH
	if a, ok := boxes[g]; ok {
		p.drawArms(a, x, y, ink)
		return true
	}
	if c, ok := corners[g]; ok {
		p.drawCorner(c, x, y, ink)
		return true
	}
	switch g {
	case "╌":
		const dash, gap = 27, 16
		p.draw(ink, thin, "M%s %sh%sm%s 0h%s", left+8, y, dash, gap, dash)
	case "┊", "┆", "⋮":
		// The three dashes are a third of the cell apart.
		for i := range 3 {
			p.draw(ink, thin, "M%s %sv%s", x, top+18+i*66, 30)
		}
	case "╳":
		p.draw(ink, thin, "M%s %sL%s %sM%s %sL%s %s",
			left, top, left+cellW, top+cellH, left+cellW, top, left, top+cellH)
	case "╱":
		p.draw(ink, thin, "M%s %sL%s %s", left, top+cellH, left+cellW, top)
	case "✗":
		p.draw(ink, thick, "M%s %sL%s %sM%s %sL%s %s",
			x-30, y-34, x+30, y+34, x+30, y-34, x-30, y+34)
	case "●":
		p.drawCircle(filled, x, y, 33, ink)
	case "○":
		p.drawCircle(thin, x, y, 29, ink)
	case "▸", "▶", "▷":
		pen := filled
		if g == "▷" {
			pen = thin
		}
		p.draw(ink, pen, "M%s %sL%s %sL%s %sz", x-30, y-38, x+38, y, x-30, y+38)
	case "◂":
		p.draw(ink, filled, "M%s %sL%s %sL%s %sz", x+30, y-38, x-38, y, x+30, y+38)
	case "◼", "■":
		p.draw(ink, filled, "M%s %sh%sv%sh%sz", x-34, y-34, 68, 68, -68)
	default:
		return false
	}
	return true
}

// drawCircle draws a circle as two half arcs, because a path has no command for a whole one.
func (p *painter) drawCircle(pen pen, x, y, r int, ink style.Ink) {
	p.draw(ink, pen, "M%s %sa%s %s 0 1 0 %s 0a%s %s 0 1 0 %s 0",
		x-r, y, r, r, 2*r, r, r, -2*r)
}

// drawArms draws a box-drawing character centred at (x, y).
func (p *painter) drawArms(a arms, x, y int, ink style.Ink) {
	// The lines of a double corner extend past the centre.
	overlap := 0
	if (a.left == double || a.right == double) && (a.up == double || a.down == double) {
		overlap = doubleGap
	}
	// One line from edge to edge keeps the file small.
	if a.left == a.right {
		p.drawArm(a.right, x-halfW, y, cellW, 0, 0, ink)
	} else {
		p.drawArm(a.left, x, y, -halfW, 0, overlap, ink)
		p.drawArm(a.right, x, y, halfW, 0, overlap, ink)
	}
	if a.up == a.down {
		p.drawArm(a.down, x, y-halfH, 0, cellH, 0, ink)
	} else {
		p.drawArm(a.up, x, y, 0, -halfH, overlap, ink)
		p.drawArm(a.down, x, y, 0, halfH, overlap, ink)
	}
}

// drawArm draws a line from (x, y) to the edge at offset (dx, dy). In a double corner both lines
// extend past the centre by overlap, which is inexact but not visible at this size.
func (p *painter) drawArm(s stroke, x, y, dx, dy, overlap int, ink style.Ink) {
	switch s {
	case light:
		p.drawLine(ink, thin, x, y, dx, dy)
	case heavy:
		p.drawLine(ink, thick, x, y, dx, dy)
	case double:
		along := image.Pt(cmp.Compare(dx, 0), cmp.Compare(dy, 0)).Mul(overlap)
		across := image.Pt(0, doubleGap)
		if isVertical := dx == 0; isVertical {
			across = image.Pt(doubleGap, 0)
		}
		start, length := image.Pt(x, y).Sub(along), image.Pt(dx, dy).Add(along)
		p.draw(ink, thin, "M%s %sl%s %s", start.X+across.X, start.Y+across.Y, length.X, length.Y)
		p.draw(ink, thin, "M%s %sl%s %s", start.X-across.X, start.Y-across.Y, length.X, length.Y)
	}
}

// drawCorner joins two edges of a cell with an arc.
func (p *painter) drawCorner(c corner, x, y int, ink style.Ink) {
	p.draw(ink, thin, "M%s %sL%s %sQ%s %s %s %sL%s %s",
		x+c.dx*halfW, y, x+c.dx*radius, y, x, y, x, y+c.dy*radius, x, y+c.dy*halfH)
}
