package load

import (
	"fmt"
	"slices"
	"strings"

	"conclave/util/draw/cells"
	"conclave/util/draw/svg"
	"conclave/util/text/phrase"
)

// Dimensions of the chart, in pixels.
const (
	svgLeft, svgBar = 70, 11
	svgPlot         = numSlices * svgBar
	svgWidth        = svgLeft + svgPlot + 30
	svgRow          = 17 // height of a line of text
	svgLetter       = 8  // upper bound on the width of a typical character
	svgWeight       = 44 // height of a panel for each unit of its weight
)

// faint is the style of secondary text.
var faint = svg.Fill(svg.Colour(cells.Dim))

// picture draws a report as SVG, from top to bottom.
type picture struct {
	*Report
	canvas svg.Canvas
	y      int // the bottom of what has been drawn
}

// SVG returns the chart and the summary table as an SVG document.
func (r *Report) SVG() string {
	p := &picture{Report: r, y: 56}
	p.canvas.Text(svgLeft, 28, r.Title(), svg.Bold+svg.Set("font-size", 16))
	p.canvas.Text(svgLeft, 47, r.Setting, faint)
	p.marks()
	for _, s := range r.series(numSlices) {
		p.panel(&s)
	}
	for _, t := range r.ticks() {
		x := svgLeft + r.position(t, svgPlot)
		p.canvas.Line(x, p.y, x, p.y+5, svg.Stroke(svg.Colour(cells.Dim), 1))
		p.canvas.Text(x, p.y+19, shortDuration(t), faint+svg.AnchorMiddle)
	}
	p.canvas.Text(svgLeft+svgPlot/2, p.y+36, "virtual time", faint+svg.AnchorMiddle)
	p.table()
	return p.canvas.Document(svgWidth, p.y+svgRow, r.Title()+"; "+r.Setting,
		svg.Font("Helvetica, Arial, sans-serif", 12)+svg.Fill(svg.Colour(cells.Plain)))
}

// marks draws the label of each mark above its position, in the first row where it fits.
func (p *picture) marks() {
	var ends []int // for each row of labels, the x at which its last label ends
	for _, m := range p.Marks {
		label := phrase.Cut(m.label(), 40)
		x, w := svgLeft+p.position(m.At, svgPlot), svgLetter*phrase.Width(label)+10
		from, at, style := x, x+8, svg.Bold
		if x+w > svgWidth {
			from, at, style = x-w, x-8, svg.Bold+svg.AnchorEnd
		}
		row := slices.IndexFunc(ends, func(end int) bool { return end < from })
		if row < 0 {
			row, ends = len(ends), append(ends, 0)
		}
		ends[row] = from + w
		y := p.y + (row+1)*svgRow
		p.canvas.Path(fmt.Sprintf("M%d %dl-5 -9h10z", x, y), "")
		p.canvas.Text(at, y, label, style)
	}
	p.y += len(ends)*svgRow - 10
}

func (p *picture) panel(s *series) {
	height, steps := s.weight*svgWeight, min(s.weight, 2)
	if s.log {
		steps = decades
	}
	p.canvas.Text(svgLeft, p.y+26, s.name, "")
	p.y += 34 + height
	for i := range steps + 1 {
		y := p.y - i*height/steps
		p.canvas.Line(svgLeft, y, svgLeft+svgPlot, y, svg.Stroke(svg.Border, 1))
		p.canvas.Text(svgLeft-8, y+4, s.label(float64(i)/float64(steps)), faint+svg.AnchorEnd)
	}
	colour := svg.Colour(s.tone)
	if s.tone == cells.Plain {
		colour = svg.Series
	}
	var bars strings.Builder
	for _, v := range s.values {
		fmt.Fprintf(&bars, "V%dh%d", p.y-s.height(v, height), svgBar)
	}
	p.canvas.Path(fmt.Sprintf("M%d %d%sV%[2]dz", svgLeft, p.y, &bars), svg.Fill(colour))
	for _, m := range p.Marks {
		x := svgLeft + p.position(m.At, svgPlot)
		p.canvas.Line(x, p.y, x, p.y-height-4, svg.Stroke(svg.Colour(cells.Plain), 1)+svg.Dashes("4 3"))
	}
}

func (p *picture) table() {
	cells := p.cells()
	for i, c := range cells {
		x := svgLeft + i*svgPlot/len(cells)
		p.canvas.Text(x, p.y+64, c.name, faint)
		p.canvas.Text(x, p.y+83, c.value, svg.Bold+svg.Set("font-size", 14))
	}
	p.y += 90
	for _, line := range phrase.Wrap(p.remarks(), 100) {
		p.y += svgRow
		p.canvas.Text(svgLeft, p.y, line, faint)
	}
}
