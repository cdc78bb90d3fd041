package screen

import (
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/style"
)

// drawLoad draws the report of LOAD, the statement that runs a workload:
//
//	─ bank: 8 clients, 20 keys, 1s of 2s ── ━━━━━━────── ──    the title, with a bar while it runs
//	 900 ┤▆▇█▇▂  ▅▇                                            the chart: each line's Axis and Plot
//	 committed  retried  given up                              the table
//	       812       40         0
func (p *painter) drawLoad(a canvas.Area) {
	const tableRows = 2
	report := p.s.Load
	elapsed, total := report.Passed, report.For
	var bar spans
	if elapsed < total {
		bar = progressBar(float64(elapsed) / float64(total))
	}
	drawTitle(a, report.Title(), "", bar...)
	a = inset(a, edgeWidth)
	chart := rowsFrom(a, titleRows, a.H-titleRows-tableRows)
	for y, l := range report.Chart(chart.W, chart.H) {
		x := chart.Put(0, y, l.Axis, style.Dim)
		chart.Put(x, y, l.Plot, inkOf(l.Tone))
	}
	headings, values := report.Table()
	a.Put(0, a.H-tableRows, headings, style.Dim)
	a.Put(0, a.H-1, values, style.Strong)
}
