package screen

import (
	"fmt"
	"slices"
	"time"

	"conclave/repl/lang"
	"conclave/repl/session/traffic"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/draw/timeline"
	"conclave/util/text/phrase"
)

// This file draws the traffic view of a server. Each chart has a column for each second, the latest
// on the right:
//
//	 commits/s       812 │    ▂▅▇█▇
//	        peak     903 │  ▃██████      the charts of aborts and of latency follow
//	 ✗ a node was down   └─✗───────
//	─ hottest keys ─────────────────
//	─ connections ──────────────────

// axisX is the column of the charts' vertical axis.
const axisX = 21

// plotArea returns the part of a that is to the right of the axis.
func plotArea(a canvas.Area) canvas.Area {
	const x = axisX + 1
	return a.In(canvas.Rect{X: x, W: a.W - x - edgeWidth, H: a.H})
}

func (p *painter) drawTraffic(a canvas.Area) {
	const tallPicture = 24 // rows
	// A chart needs a row for the latest value, and one for the peak.
	chartRows := 2
	if a.H >= tallPicture {
		chartRows++
	}
	report := p.s.Traffic
	seconds := lastN(report.Seconds, plotArea(a).W)
	count := func(n int) string { return phrase.Number(n) }
	duration := func(n int) string { return phrase.Duration(time.Duration(n)) }
	numCommits := func(s traffic.Second) int { return s.Commits }
	numAborts := func(s traffic.Second) int { return s.Aborts }
	tailLatency := func(s traffic.Second) int { return int(s.Tail) }
	commits := chart{"commits/s", style.Good, count, numCommits}
	aborts := chart{"aborts/s", style.Bad, count, numAborts}
	latency := chart{"latency p99", style.Doubt, duration, tailLatency}

	y := 0
	nextRows := func(n int) canvas.Area {
		y += n
		return rowsFrom(a, y-n, n)
	}
	latest := report.Last()
	commits.draw(nextRows(2*chartRows), seconds, latest)
	aborts.draw(nextRows(chartRows), seconds, latest)
	// The latency chart has a further row, for the median.
	latency.draw(nextRows(chartRows+1), seconds, latest)
	median := span{duration(int(latest.Median)), latency.ink}
	drawNamedValue(a, y-1, span{"        p50", style.Strong}, median)
	drawTimeAxis(nextRows(1), seconds)
	drawHotKeys(nextRows((a.H-y)/2), report.HotKeys)
	drawStatements(nextRows(a.H-y), p.s.Sessions, p.s.Step.Waiting)
}

// drawNamedValue draws a name and a value to the left of the axis.
func drawNamedValue(a canvas.Area, y int, name, value span) {
	a.Put(edgeWidth, y, name.Text, name.Ink)
	a.PutRight(axisX-len(" "), y, value.Text, value.Ink)
}

// chart is a bar chart of one figure of each second.
type chart struct {
	name   string
	ink    style.Ink
	format func(int) string
	value  func(traffic.Second) int
}

// draw draws the chart, scaled so that its peak reaches the top.
func (c *chart) draw(a canvas.Area, seconds []traffic.Second, latest traffic.Second) {
	peak := 0
	for _, s := range seconds {
		peak = max(peak, c.value(s))
	}
	drawNamedValue(a, 0, span{c.name, style.Strong}, span{c.format(c.value(latest)), c.ink})
	drawNamedValue(a, 1, span{"       peak", style.Dim}, span{c.format(peak), style.Dim})
	a.Column(axisX, 0, a.H, "│", style.Line)
	const levelsPerRow = 8
	plot, blocks := plotArea(a), []rune(" ▁▂▃▄▅▆▇█")
	scale := max(peak, 1)
	for i, s := range seconds {
		// The height is rounded up, so that a small value shows.
		levels := (levelsPerRow*a.H*c.value(s) + scale - 1) / scale
		for y := a.H - 1; y >= 0; y-- {
			block := string(blocks[clamp(levels, 0, levelsPerRow)])
			plot.Put(plot.W-len(seconds)+i, y, block, c.ink)
			levels -= levelsPerRow
		}
	}
}

// drawTimeAxis draws the axis below the charts, and marks the seconds in which a node was down.
func drawTimeAxis(a canvas.Area, seconds []traffic.Second) {
	plot := plotArea(a)
	plot.Across(0, plot.W, 0, "─", style.Line)
	a.Put(axisX, 0, "└", style.Line)
	label := fmt.Sprintf("last %d seconds", plot.W)
	for i, s := range seconds {
		if s.HadNodeDown {
			plot.Put(plot.W-len(seconds)+i, 0, "✗", style.Bad)
			label = "✗ a node was down"
		}
	}
	a.Put(edgeWidth, 0, label, style.Dim)
}

// drawHotKeys lists the keys that have recently had the most writes and waits.
func drawHotKeys(a canvas.Area, keys []traffic.Key) {
	period := fmt.Sprintf("last %d seconds", traffic.HotSeconds)
	a = drawTitle(a, "hottest keys", "", span{period, style.Dim})
	for y, k := range keys[:min(len(keys), a.H)] {
		writes, waits := phrase.Count(k.Writes, "write"), phrase.Count(k.Waits, "wait")
		x := a.Put(0, y, fmt.Sprintf("%13s %13s  ", writes, waits), style.Dim)
		a.Put(x, y, lang.Escape(k.Name), style.Text)
	}
}

// drawStatements draws the latest statement of each connection, wrapped, waiting ones first. waits
// names the sessions that wait. It stops before a statement that does not fit, unless that is the
// first.
func drawStatements(a canvas.Area, sessions []scene.Session, waits []string) {
	var waiting, others []scene.Session
	maxNameWidth := a.W / 5
	nameWidth := 0
	for _, s := range sessions {
		nameWidth = max(nameWidth, min(phrase.Width(s.Name), maxNameWidth))
		if slices.Contains(waits, s.Name) {
			waiting = append(waiting, s)
		} else {
			others = append(others, s)
		}
	}
	counts := fmt.Sprintf("%d of %d waiting", len(waiting), len(sessions))
	a = drawTitle(a, "connections", "", span{counts, style.Dim})
	statementX := nameWidth + len(columnGap)
	y := 0
	for i, s := range slices.Concat(waiting, others) {
		lines := phrase.Break(timeline.ShortenSQL(s.Statement), a.W-statementX)
		if y > 0 && y+len(lines) > a.H {
			return
		}
		ink := style.Text
		if i < len(waiting) {
			ink = style.Doubt
		}
		a.PutIn(0, y, nameWidth, s.Name, style.Strong)
		for _, line := range lines {
			a.Put(statementX, y, line, ink)
			y++
		}
	}
}
