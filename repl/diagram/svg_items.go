package diagram

import (
	"cmp"
	"fmt"

	"conclave/util/draw/svg"
)

// This file draws single items in SVG: marks, which sit on one lifeline, and arrows.
// Distances are in pixels, and line widths in tenths of a pixel.

// item draws one item of row i.
func (p *painter) item(i int, item *Item) {
	switch {
	case item.Kind == Across:
		p.drawAcross(i, item)
	case item.Kind == LocalResult:
		p.localResult(i, item)
	case item.isSelfMessage():
		p.selfMessage(i, item)
	case item.Kind.isArrow():
		p.arrow(i, item)
	default:
		p.mark(i, item)
	}
}

// mark draws a symbol on a lifeline, with its label.
func (p *painter) mark(i int, item *Item) {
	x, y, colour := p.x[item.From], p.y[i], svg.Colour(item.Tone)
	switch item.Kind {
	case Written:
		p.circle(x, y, 6, svg.Background, colour)
	case Synced:
		radius := 6
		if item.IsUnforced {
			radius = unforcedRadius
		}
		p.circle(x, y, radius, colour, colour)
	case Crash:
		p.cross(x, y, 8)
	case RecordLost:
		p.cross(x, y, 5)
	case Recovery:
		p.circle(x, y, 5, svg.Background, svg.Colour(Good))
	case Blocked:
		p.line(x-7, y, x+7, y, colour, 26, "")
	case CommitPoint:
		p.circle(x, y, 3, colour, colour)
	default: // a tick, because a dot is a log record
		p.line(x, y, x+8, y, colour, 16, "")
	}
	p.text(x+p.offset(item), y+4, fontOf(item), p.label(item))
}

// offset returns the distance between a mark's lifeline and its label.
func (p *painter) offset(item *Item) int {
	if item.isSelfMessage() {
		return 32
	}
	return 14
}

// arrow draws a message, or a request or result of the client.
func (p *painter) arrow(i int, item *Item) {
	x1, x2 := p.x[item.From], p.x[item.To]
	y1, y2 := p.y[i]-slant/2, p.y[i]+slant/2
	colour := svg.Colour(item.Tone)
	dashes := ""
	switch item.Kind {
	case Leaves:
		y1, y2 = p.y[i], p.y[item.Other]
	case Arrives:
		if send := p.Rows[item.Other].unjoinedSend(); send != nil && send.Other == i {
			return // the line was drawn in the row of the send
		}
		sent := item.Other
		for p.Rows[sent].Items == nil { // the send has moved down to the first arrival
			sent++
		}
		y1, y2 = p.y[sent], p.y[i]
	case Lost:
		x2 -= lostGap * cmp.Compare(x2, x1)
	case InFlight:
		x2 = x1 + (x2-x1)*6/10
		dashes = "5 4"
	}
	p.line(x1, y1, x2, y2, colour, 16, dashes)
	switch item.Kind {
	case Lost, Refused:
		p.cross(x2, y2, 6)
	case Arrow, Leaves, Arrives:
		p.shapes.Arrowhead(x2, y2, x1, y1, arrowhead, colour)
	}
	direction := cmp.Compare(item.To, item.From)
	switch {
	case item.Kind == Arrives: // the label of a duplicate delivery is next to the receiver
		p.caption(item, x2, y2+7, -16*direction)
	case p.isClient(item.To): // the label of a result is next to the client
		rise := slant * (18 + fontOf(item).Width(p.label(item))) / (x1 - p.x[0])
		p.caption(item, p.x[0], y1+slant-rise-5, 18)
	default:
		p.caption(item, x1, y1-5, 12*direction)
	}
}

// caption writes the label of an arrow at a distance to the right of x, or to its left if that is negative.
func (p *painter) caption(item *Item, x, y, distance int) {
	f := fontOf(item)
	if distance < 0 {
		f.Anchor = svg.AnchorEnd
	}
	p.text(x+distance, y, f, p.label(item))
}

// localResult draws a client result that no node sent.
func (p *painter) localResult(i int, item *Item) {
	x, y, colour := p.x[0], p.y[i], svg.Colour(item.Tone)
	f := fontOf(item)
	p.line(x+8, y, x+24, y, colour, 16, "4 3")
	p.shapes.Arrowhead(x, y, x+24, y, arrowhead, colour)
	p.text(x+30, y+4, f, p.label(item))
}

// selfMessage draws a node's message to itself as a loop.
func (p *painter) selfMessage(i int, item *Item) {
	x, y, colour := p.x[item.From], p.y[i], svg.Colour(item.Tone)
	loop := fmt.Sprintf("M%d %dC%d %d %d %d %d %d", x, y-7, x+32, y-9, x+32, y+9, x+8, y+6)
	p.path(loop, colour, "none")
	p.shapes.Arrowhead(x, y+6, x+20, y+8, arrowhead, colour)
	p.text(x+p.offset(item), y+4, fontOf(item), p.label(item))
}

// drawAcross draws the row that stands in for repeated messages, or the rule of a network change.
func (p *painter) drawAcross(i int, item *Item) {
	y, isRepeats := p.y[i], item.IsRepeatCount
	if !isRepeats {
		p.line(p.x[0], y, p.x[len(p.Columns)-1], y, svg.Colour(item.Tone), 16, "8 4")
	}
	for c := range p.Columns {
		if p.Rows[i].Lives[c] != Up || !isRepeats {
			continue
		}
		p.line(p.x[c], y-11, p.x[c], y+11, svg.Background, 70, "")
		p.line(p.x[c], y-8, p.x[c], y+8, svg.Colour(Dim), 30, "3 4")
	}
	f := svg.Style{Size: 12, Tone: item.Tone}
	p.rect(p.x[0]+10, y-9, f.Width(item.Labels[0])+8, 18, 4, svg.Background, svg.Background)
	p.text(p.x[0]+14, y+4, f, item.Labels[0])
}
