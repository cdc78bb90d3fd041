package screen

import (
	"strings"

	"conclave/tui/canvas"
	"conclave/tui/style"
)

// drawLoad draws the chart of a LOAD.
func (p *painter) drawLoad(a canvas.Area) {
	if r := p.s.Load; r.Passed < r.For {
		drawTitle(a, r.Title(), "", strings.Repeat(" ", progressBarWidth))
		drawProgressBar(a, a.W-3, float64(r.Passed)/float64(r.For))
	} else {
		drawTitle(a, r.Title(), "", "")
	}
	a = a.In(canvas.Rect{X: 1, W: a.W - 2, H: a.H})
	chart := rowSpan(a, 1, a.H-3)
	for y, l := range p.s.Load.Chart(chart.W, chart.H) {
		chart.Put(chart.Put(0, y, l.Axis, style.Dim), y, l.Plot, inkOf(l.Tone))
	}
	headings, values := p.s.Load.Table()
	a.Put(0, a.H-2, headings, style.Dim)
	a.Put(0, a.H-1, values, style.Strong)
}

// rowSpan returns up to n rows of a, starting at row y.
func rowSpan(a canvas.Area, y, n int) canvas.Area { return a.In(canvas.Rect{Y: y, W: a.W, H: n}) }
