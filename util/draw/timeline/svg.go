package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/util/draw/cells"
	"conclave/util/draw/svg"
	"conclave/util/text/phrase"
)

// Dimensions of the SVG, in pixels unless noted.
const (
	fontSize    = 13
	cellWidth   = 8 // a monospace font advances by 0.6 of its size
	lineHeight  = 18
	rowGap      = 6
	margin      = 20
	columnCells = 48 // the average width of a column, at most
	gutterCells = 13 // the width of a gutter with edges, at least
	footerCells = 72 // the width of the footer, at least
)

// painter draws a layout as SVG. The layers are painted in the order of their fields.
type painter struct {
	*layout
	lines, edges, text svg.Canvas
	y                  []int // of the middle of each row's first line
	textEnd            []int // of each row's first line, in cells
	right              int   // the end of the widest text, in cells
}

// SVG returns the timeline as a standalone SVG document on a white background.
func (t *Timeline) SVG() string {
	c, width, height := t.paint(t.Title)
	return document(c, width, height, cmp.Or(t.Title, "Timeline"))
}

// Sheet returns several timelines as one SVG document, one below the other, without their titles.
func Sheet(title string, timelines []*Timeline) string {
	var all svg.Canvas
	heading := svg.Style{Size: 20, Bold: true}
	all.Text(margin, 2*margin, clean(title), heading.Attr())
	width, y := 2*margin+heading.Width(clean(title)), 3*margin
	var frames [][2]int // the top and the height of each timeline
	for _, t := range timelines {
		c, w, h := t.paint("")
		all.Group(c, svg.Set("transform", fmt.Sprintf("translate(%d %d)", margin, y)))
		frames, width, y = append(frames, [2]int{y, h}), max(width, w+2*margin), y+h+margin
	}
	for _, f := range frames {
		all.Rect(margin, f[0], width-2*margin, f[1],
			svg.Set("rx", 10)+svg.Fill("none")+svg.Stroke(svg.Border, 1))
	}
	return document(&all, width, y, title)
}

func document(c *svg.Canvas, width, height int, title string) string {
	return c.Document(width, height, clean(title), svg.Font("monospace", fontSize))
}

func (t *Timeline) paint(title string) (c *svg.Canvas, width, height int) {
	p := &painter{layout: newLayout(t, 20+columnCells*max(len(t.Actors), 1), gutterCells)}
	y := margin + lineHeight/2
	if title != "" {
		p.write(0, y, svg.Bold, cells.Heading.Span(clean(title)))
		y += 2 * lineHeight
	}
	for i, name := range t.Actors {
		p.write(p.x[i], y, svg.Bold, cells.Heading.Span(phrase.Cut(clean(name), p.textWidth[i]+markWidth)))
	}
	y = p.drawRows(y + lineHeight + rowGap)
	p.drawLifelines(y - lineHeight/2)
	for i := range t.Edges {
		p.drawEdge(i)
	}
	for _, line := range p.footer(max(p.right, footerCells)) {
		y += lineHeight
		p.write(0, y, regular, line...)
	}
	var all svg.Canvas
	for i, y := range p.y {
		if x, lines := p.cell(i); !p.isDrawn(i) { // a remark is a band across all columns
			p.lines.Rect(pixels(x-markWidth), y-lineHeight/2, (p.right-x+markWidth)*cellWidth,
				len(lines)*lineHeight, svg.Set("rx", 4)+svg.Fill(svg.Tint(cells.Doubt)))
		}
	}
	all.Group(&p.lines, "")
	all.Group(&p.edges, "")
	all.Group(&p.text, "")
	return &all, pixels(p.right) + margin, y + margin
}

func pixels(cells int) int { return margin + cells*cellWidth }

// regular is the weight of text that is not svg.Bold.
const regular svg.Attr = ""

// write draws a line of text that starts at cell x, with its middle at y.
func (p *painter) write(x, y int, weight svg.Attr, line ...cells.Span) {
	for _, span := range line {
		if text := strings.TrimSpace(span.Text); text != "" {
			p.text.Text(pixels(x+strings.Index(span.Text, text)), y+4, text, svg.Fill(svg.Colour(span.Tone))+weight)
		}
		x += phrase.Width(span.Text)
	}
	p.right = max(p.right, x)
}

// drawRows draws the text and the mark of each row from y on, and returns the y after them.
func (p *painter) drawRows(y int) int {
	for i, r := range p.Rows {
		p.y = append(p.y, y)
		p.write(0, y, regular, cells.Dim.Span(fmt.Sprintf("%*d", p.numbers, i+1)))
		x, lines := p.cell(i)
		p.textEnd = append(p.textEnd, x+phrase.Width(lines[0].String()))
		if p.isDrawn(i) {
			_, tone := r.Kind.tones()
			p.text.Circle(p.lifelineX(i), y, 4, svg.Fill(svg.Colour(tone)))
		}
		for _, line := range lines {
			p.write(x, y, regular, line...)
			y += lineHeight
		}
		y += rowGap
	}
	return y
}

// lifelineX returns the position of the lifeline of the actor of row i.
func (p *painter) lifelineX(i int) int { return pixels(p.x[p.Rows[i].Actor]) + cellWidth/2 }

// drawLifelines connects each row to its actor's next one, or to the bottom.
func (p *painter) drawLifelines(bottom int) {
	state := make([]lifeline, len(p.Actors))
	previous := make([]int, len(p.Actors))
	connect := func(actor, y int) {
		attrs := svg.Stroke(svg.Lifeline, 3)
		if state[actor].isWaiting {
			attrs = svg.Stroke(svg.Colour(cells.Doubt), 2) + svg.Dashes("3 4")
		} else if !state[actor].inTxn {
			return
		}
		x := p.lifelineX(previous[actor])
		p.lines.Line(x, p.y[previous[actor]], x, y, attrs)
	}
	for i, r := range p.Rows {
		if p.isDrawn(i) {
			connect(r.Actor, p.y[i])
			state[r.Actor], previous[r.Actor] = state[r.Actor].after(r.Kind), i
		}
	}
	for actor := range state {
		connect(actor, bottom)
	}
}

// drawEdge draws edge i: level with its rows, and as a curve through its gutter. Its label is on
// the outside of the curve.
func (p *painter) drawEdge(i int) {
	e, r, colour := p.Edges[i], p.routes[i], svg.Colour(cells.Accent)
	if !r.isDrawn {
		return
	}
	right := pixels(p.x[r.gutter]) - 2*cellWidth
	left := right - (p.gutters[r.gutter].width-5)*cellWidth
	// ends returns where the edge meets a row, and where it enters the gutter on that side.
	ends := func(row int) (x, border, inward int) {
		if p.isLeftOf(row, r) {
			return pixels(p.textEnd[row]) + cellWidth/2, left, 1
		}
		return p.lifelineX(row) - 6, right, -1
	}
	fromX, enter, fromSide := ends(e.From)
	toX, leave, toSide := ends(e.To)
	fromY, toY := p.y[e.From]+p.spread(e.From), p.y[e.To]-p.spread(e.To)
	labelY, bend := fromY-5, (right-left)*2/3
	leavesLow, turnsUp := p.spread(e.From) > 0, p.spread(e.From) == 0 && e.To < e.From
	if leavesLow || turnsUp {
		labelY = fromY + fontSize // below the edge
	}
	toGutter := fmt.Sprintf("M%d %dH%d", fromX, fromY, enter)
	curve := fmt.Sprintf("C%d %d %d %d %d %d", enter+fromSide*bend, fromY, leave+toSide*bend, toY, leave, toY)
	toArrowhead := fmt.Sprintf("H%d", toX+toSide*6)
	p.edges.Path(toGutter+curve+toArrowhead, svg.Fill("none")+svg.Stroke(colour, 1.5))
	p.edges.Arrowhead(toX, toY, toX+toSide, toY, 10, colour)
	p.text.Text(enter, labelY, e.label(), svg.Fill(colour)+svg.AnchorMiddle+svg.Halo)
}

// spread returns how far below the middle of a row an edge leaves it, which is also how far above
// the middle another arrives. It is 0 unless the row has both.
func (p *painter) spread(row int) int {
	in := slices.IndexFunc(p.Edges, func(e Edge) bool { return e.To == row })
	if in < 0 || !slices.ContainsFunc(p.Edges, func(e Edge) bool { return e.From == row }) {
		return 0
	}
	return 4 * cmp.Compare(row, p.Edges[in].From)
}
