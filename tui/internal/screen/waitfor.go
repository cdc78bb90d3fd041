package screen

import (
	"fmt"
	"slices"
	"strings"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/keyfit"
	"conclave/util/text/phrase"
)

// This file draws the wait-for graph. Each transaction has one box. A wait between neighbours is an
// arrow, and any other is an arc below the boxes. Equal requests share an arc, on which each ┬
// waits for each ▴.
//
//	╭────╮              ╭────╮  X(A)  ╭────╮
//	│ T3 │              │ T1 │───────▸│ T2 │
//	╰──┬─╯              ╰──▴─╯  at n2 ╰──▴─╯
//	   ╰──── X(A) at n2 ───┴─────────────╯
//
// WaitGraph.Txns lists the most important transactions first. In a deadlock, the first CycleLen of
// them are the cycle, in which each waits for the next. Below the graph, each of WaitGraph.Rules
// says which transaction, the victim, was aborted and why. A wait IsOver if such an abort has ended
// or prevented it. waitfor_layout.go computes the positions. An arc has a port at each box that it
// meets. X(A) is a request for an exclusive lock on key A, and n2 is the node on which it waits.

// waitForPicture returns the wait-for graph. The cards shrink to make room for it. Inside their
// borders they keep one row if the graph is small enough to be shown whole, and otherwise three.
func (p *painter) waitForPicture(g *scene.WaitGraph) picture {
	const smallGraph = 5 // transactions
	minCardHeight := boxBorders + 3
	if len(g.Txns) <= smallGraph {
		minCardHeight = boxBorders + 1
	}
	// Even on a short screen, there is a row for an arc and one for a rule.
	maxRows := max(p.c.H*2/5, boxRows+2)
	rows := maxRows
	if l := fitGraph(g, p.sceneKeys(), p.c.W-pictureMargins, maxRows); l != nil {
		rows = min(l.height()+len(g.Rules), maxRows)
	}
	draw := func(a canvas.Area) { drawWaitFor(a, g, p.sceneKeys()) }
	return picture{
		wantedHeight:      titleRows + rows,
		minCardHeight:     minCardHeight,
		keepsLocksVisible: true,
		draw:              draw,
	}
}

func drawWaitFor(a canvas.Area, g *scene.WaitGraph, keys *keyfit.Set) {
	w, h := a.W-pictureMargins, a.H-titleRows
	// A row is kept for the latest rule.
	l := fitGraph(g, keys, w, h-min(len(g.Rules), 1))
	if l == nil {
		drawWaitList(a, g, keys)
		return
	}
	body := drawGraphTitle(a, g, len(l.boxes))
	rules := ruleLines(g, h-l.height())
	y := centred(l.height()+len(rules), h)
	l.draw(body.In(canvas.Rect{X: centred(l.width, w), Y: y, W: l.width, H: l.height()}))
	for i, rule := range rules {
		body.PutCentre(y+l.height()+i, rule, style.Bad)
	}
}

// graphNote returns the legend that follows the title.
func graphNote(g *scene.WaitGraph) string {
	hasVictim := slices.ContainsFunc(g.Waits, func(w scene.WaitEdge) bool { return w.IsOver })
	switch {
	case hasVictim && g.CycleLen > 0:
		return "a dashed wait has ended"
	case hasVictim:
		// Wait-die or wound-wait has aborted the victim before a cycle could form.
		return "a dashed wait was prevented"
	case g.CycleLen > 0:
		return "a cycle: deadlock"
	}
	return "─▸ waits for; S shared, X exclusive"
}

// drawGraphTitle draws the title, which counts the transactions that are not shown, and returns the
// area below it.
func drawGraphTitle(a canvas.Area, g *scene.WaitGraph, numShown int) canvas.Area {
	total := len(g.Txns) + g.Omitted
	status := span{Ink: style.Dim}
	if total > numShown {
		status.Text = fmt.Sprintf("… %d more", total-numShown)
	}
	return drawTitle(a, "wait-for graph", graphNote(g), status)
}

// ruleLines returns the rules that have chosen the victims in at most h lines. It counts the
// earlier ones that do not fit.
func ruleLines(g *scene.WaitGraph, h int) (lines []string) {
	hidden := max(len(g.Rules)-max(h, 0), 0)
	for _, rule := range g.Rules[hidden:] {
		lines = append(lines, "✗ "+rule)
	}
	if hidden > 0 && lines != nil {
		lines[0] = fmt.Sprintf("%s; %d earlier", lines[0], hidden)
	}
	return lines
}

// drawWaitList draws the cycle, or else the first wait, as text. It is for a graph whose boxes do
// not fit.
func drawWaitList(a canvas.Area, g *scene.WaitGraph, keys *keyfit.Set) {
	// Without a cycle, the first transaction waits for the second.
	path := g.Txns[:max(g.CycleLen, 2)]
	body := drawGraphTitle(a, g, len(path))
	// The last format is the narrowest.
	format := graphFormats[len(graphFormats)-1]
	format.keys = keys
	var text spans
	for i := range path {
		t, next := &path[i], &path[(i+1)%len(path)]
		k := slices.IndexFunc(g.Waits, func(w scene.WaitEdge) bool {
			return w.From.ID == t.ID && w.To.ID == next.ID
		})
		// A path that is not a cycle has no wait back to its start.
		if k < 0 {
			continue
		}
		if text == nil {
			text = format.boxText(t)
		}
		w := &g.Waits[k]
		line, _ := waitLines(w.IsOver)
		text = append(text, span{line + padded(format.label(w)) + line + "▸", waitInk(g, w)})
		text = append(text, format.boxText(next)...)
	}
	// The latest rule is shown if that leaves a row for the text.
	rules := ruleLines(g, min(body.H-1, 1))
	lines := text.wrap(body.W, 0, max(body.H-len(rules), 1))
	for y, line := range lines {
		line.cut(body.W).draw(body, 0, y, body.W)
	}
	for i, rule := range rules {
		body.Put(0, len(lines)+i, rule, style.Bad)
	}
}

func isOnCycle(g *scene.WaitGraph, w *scene.WaitEdge) bool {
	for i, t := range g.Txns[:g.CycleLen] {
		if t.ID == w.From.ID && g.Txns[(i+1)%g.CycleLen].ID == w.To.ID {
			return true
		}
	}
	return false
}

// waitInk returns the style of an edge. The edges of the cycle stand out.
func waitInk(g *scene.WaitGraph, w *scene.WaitEdge) style.Ink {
	switch {
	case isOnCycle(g, w):
		return style.Bad
	case w.IsOver:
		return style.Dim
	}
	return style.Doubt
}

// waitLines returns the lines of a wait, which are dashed if an abort has ended it.
func waitLines(isOver bool) (horizontal, vertical string) {
	if isOver {
		return "╌", "┊"
	}
	return "─", "│"
}

func (l *graphLayout) draw(a canvas.Area) {
	for i := range l.boxes {
		b := &l.boxes[i]
		ink := style.Dim
		if isAborted := b.txn.Fate != ""; isAborted {
			ink = style.Bad
		}
		inside := a.In(canvas.Rect{X: b.x, W: b.w, H: boxRows}).Box(canvas.Round, ink)
		b.text.draw(inside, centred(b.text.width(), inside.W), 0, inside.W)
		// The top border has the transaction's ID, if the box has another name for it.
		a.Put(b.x+centred(phrase.Width(b.txn.Label), b.w), 0, b.txn.Label, style.Dim)
		if b.arrow != nil {
			gap := canvas.Rect{X: b.x + b.w, W: l.boxes[i+1].x - b.x - b.w, H: boxRows}
			l.drawArrow(a.In(gap), b)
		}
	}
	for _, arc := range l.arcs {
		horizontal, _ := waitLines(arc.isOver)
		a.Across(arc.left(), arc.right(), arc.y, horizontal, arc.ink)
		for _, port := range arc.ports {
			a.Put(port.x, arc.y, "┴", arc.ink)
		}
		a.Put(arc.left(), arc.y, "╰", arc.ink)
		a.Put(arc.right(), arc.y, "╯", arc.ink)
		a.Put(arc.labelX, arc.y, arc.label, arc.ink)
	}
	// The vertical lines are drawn last, so that they interrupt the arcs that they cross.
	for _, arc := range l.arcs {
		_, vertical := waitLines(arc.isOver)
		for _, port := range arc.ports {
			a.Column(port.x, boxRows, arc.y, vertical, arc.ink)
			joint := "▴"
			if port.isWaiter {
				joint = "┬"
			}
			a.Put(port.x, boxRows-1, joint, arc.ink)
		}
	}
}

// drawArrow draws the arrow in the gap to the right of b, with its request above it and its node
// below.
func (l *graphLayout) drawArrow(gap canvas.Area, b *waitBox) {
	w := b.arrow
	ink := waitInk(l.graph, b.arrow)
	horizontal, _ := waitLines(w.IsOver)
	line := strings.Repeat(horizontal, gap.W-1)
	if w.From.ID == b.txn.ID {
		gap.Put(0, 1, line+"▸", ink)
	} else {
		gap.Put(0, 1, "◂"+line, ink)
	}
	gap.PutCentre(0, l.format.request(w), ink)
	gap.PutCentre(2, l.format.site(w), ink)
}
