package screen

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// This file draws the messages of the sequence diagram, as arrows between the lifelines of two
// nodes. The prefix of a label names the ends that have no card, or is "".

// arrow has the columns of a message's sender and receiver:
//
//	from              to
//	├─── PREPARE ────▸│      ▸ is at headX
//	  └─ labelRoom ─┘
type arrow struct{ from, to int }

// arrowheadWidth is the width of "─▸".
const arrowheadWidth = 2

func (ar arrow) left() int  { return min(ar.from, ar.to) }
func (ar arrow) right() int { return max(ar.from, ar.to) }
func (ar arrow) headX() int { return ar.to + cmp.Compare(ar.from, ar.to) }

// shaft returns the first of the columns between the two lifelines, and their number.
func (ar arrow) shaft() (x, w int) { return ar.left() + 1, ar.right() - ar.left() - 1 }

// labelRoom returns the shaft without the cell at each of its ends.
func (ar arrow) labelRoom() (x, w int) {
	x, w = ar.shaft()
	return x + 1, w - 2
}

// symbols returns what the arrow has on the sender's lifeline, and as its head.
func (ar arrow) symbols() (joint, head string) {
	if ar.to < ar.from {
		return "┤", "◂"
	}
	return "├", "▸"
}

// drawArrow draws a message between two nodes that is no longer in flight.
func (p *painter) drawArrow(a canvas.Area, y int, e *event) {
	ar, prefix := p.arrowOf(e)
	ar.drawLineOf(a, y, e, p.inkOfEvent(e))
	ar.drawLabel(a, y, e, prefix, p.inkOfEvent(e))
}

// drawInFlight draws a message in flight. A label that names a node without a card must not be cut,
// so if it is too long, it goes beside a line that is not animated. A message to its own sender has
// no line.
func (p *painter) drawInFlight(a canvas.Area, y int, e *event) {
	ar, prefix := p.arrowOf(e)
	m := p.messageInFlight(e.FlightIndex)
	m.prefix = prefix
	_, room := ar.labelRoom()
	isTooLong := phrase.Width(padded(m.fullLabel())) > room
	if prefix != "" && ar.from != ar.to && isTooLong {
		ar.drawLabelBeside(a, y, []string{m.fullLabel()}, m.ink())
		ar.drawLine(a, y, sequence.Send, style.Line)
	} else {
		drawMessage(a, y, ar, m)
	}
}

// drawFan draws a fan: messages from one node or to one node, the hub. On each side of the hub they
// are one line, which has one label and branches at the other ends, so that it does not read as a
// chain:
//
//	hub                   near      far
//	├─ PREPARE to n2, n3 ─▾─────────▾
//	│◂─ YES from n2, n3 ──┴─────────┘
//
// The row has at least two messages. A label names the other ends in the order of the trace.
func (p *painter) drawFan(a canvas.Area, y int, row []event) {
	fansOut := row[0].From == row[1].From
	hub := row[0].To
	if fansOut {
		hub = row[0].From
	}
	var left, right []event
	for _, e := range row {
		if p.columnOf(e.OtherEnd(hub)) < p.columnOf(hub) {
			left = append(left, e)
		} else {
			right = append(right, e)
		}
	}
	for _, side := range [][]event{left, right} {
		if len(side) == 1 {
			p.drawArrow(a, y, &side[0])
		} else if len(side) > 1 {
			p.drawBranchedLine(a, y, side, hub)
		}
	}
	if fansOut && left != nil && right != nil {
		putJoint(a, p.columnOf(hub), y, "┼", p.inkOfEvent(&row[0]))
	}
}

// drawBranchedLine draws the equal messages on one side of a fan's hub.
func (p *painter) drawBranchedLine(a canvas.Area, y int, messages []event, hub string) {
	var ends []int
	for i := range messages {
		ends = append(ends, p.columnOf(messages[i].OtherEnd(hub)))
	}
	hubX := p.columnOf(hub)
	near, far := slices.Min(ends), slices.Max(ends)
	corner := "┘"
	if near < hubX {
		near, far = far, near
		corner = "└"
	}
	// The latest message tells whether the line is new.
	e := messages[len(messages)-1]
	ink := p.inkOfEvent(&e)
	// Beside a refusal, a message that its receiver's crash has ended is labelled as refused too.
	if slices.ContainsFunc(messages, func(o event) bool { return o.Kind == sequence.Refused }) {
		e.Kind = sequence.Refused
		e.IsLostInCrash = false
	}
	switch {
	case e.From != hub:
		arrow{far, hubX}.drawLineOf(a, y, &e, ink)
		for _, x := range ends {
			a.Put(x, y, "┴", ink)
		}
		a.Put(far, y, corner, ink)
	case e.HasFailed():
		// Each cross is before its lifeline, because a cross on a lifeline is a crash.
		arrow{hubX, far}.drawLineOf(a, y, &e, ink)
		for _, x := range ends {
			a.Put(arrow{hubX, x}.headX(), y, "✗", style.Bad)
		}
	default:
		// The branches are the arrowheads.
		arrow{hubX, far}.drawLine(a, y, sequence.Message, ink)
		a.Put(arrow{hubX, far}.headX(), y, "─", ink)
		for _, x := range ends {
			a.Put(x, y, "▾", ink)
		}
	}
	if slices.ContainsFunc(messages, p.hasEndWithoutCard) {
		e.Labels = e.BriefLabels()
		arrow{hubX, far}.drawLabel(a, y, &e, listEnds(messages), ink)
		return
	}
	// An inquiry keeps its question, which says more than "T1? from n2, n3".
	if !e.IsInquiry() {
		e.Labels = sequence.FanLabels(messages, hub)
	}
	arrow{hubX, near}.drawLabel(a, y, &e, "", ink)
}

// listEnds returns the prefix that names all nodes of a fan: "n1 to n2, n5: ".
func listEnds(messages []event) string {
	var senders, receivers []string
	for _, e := range messages {
		senders = append(senders, e.From)
		receivers = append(receivers, e.To)
	}
	list := func(nodes []string) string { return strings.Join(slices.Compact(nodes), ", ") }
	return list(senders) + " to " + list(receivers) + ": "
}

// drawLineOf draws the line of a message. It ends in a cross if the receiver crashed meanwhile.
func (ar arrow) drawLineOf(a canvas.Area, y int, e *event, ink style.Ink) {
	ar.drawLine(a, y, e.Kind, ink)
	if e.IsLostInCrash && e.Kind != sequence.Send {
		a.Put(ar.headX(), y, "✗", style.Bad)
	}
}

// drawLine draws the arrow without a label, according to the kind of its event:
//
//	├─────▸│   Message
//	├─────✗│   Lost, Refused
//	├╌╌╌╌╌╌│   Send: a send whose arrival is not in this row
//	│╌╌╌╌╌▸│   Arrival: an arrival whose send is not in this row
func (ar arrow) drawLine(a canvas.Area, y int, kind sequence.Kind, ink style.Ink) {
	line := "─"
	joint, head := ar.symbols()
	switch kind {
	case sequence.Send:
		line, head = "╌", "╌"
	case sequence.Arrival:
		line, joint = "╌", ""
	}
	x, w := ar.shaft()
	a.Across(x, x+w, y, line, ink)
	if kind == sequence.Lost || kind == sequence.Refused {
		head, ink = "✗", style.Bad
	}
	putJoint(a, ar.from, y, joint, ink)
	a.Put(ar.headX(), y, head, ink)
}

var doubleJoints = map[string]string{"├": "╟", "┤": "╢", "┼": "╫"}

// putJoint draws the place at which an arrow leaves a lifeline. The double lifeline of a node in
// doubt stays double.
func putJoint(a canvas.Area, x, y int, joint string, ink style.Ink) {
	if double := doubleJoints[joint]; double != "" && strings.ContainsAny(a.Sign(x, y), "║╟╢") {
		joint = double
	}
	a.Put(x, y, joint, ink)
}

// drawLabelBeside draws the longest label that fits beside the arrow, on the side that has more
// room.
func (ar arrow) drawLabelBeside(a canvas.Area, y int, labels []string, ink style.Ink) {
	// The label keeps clear of the times and names at the left edge.
	marginEnd := a.W / 6
	roomLeft, roomRight := ar.left()-marginEnd, a.W-(ar.right()+1)
	label := fitLabel(max(roomLeft, roomRight), labels, ink)
	if roomLeft < roomRight {
		label.put(a, ar.right()+1, y)
	} else {
		label.draw(a, max(ar.left()-label.width(), marginEnd), y, roomLeft)
	}
}

// isRefusedInquiry reports whether e is an inquiry to a node that is down.
func isRefusedInquiry(e *event) bool {
	return e.Kind == sequence.Refused && e.Type == view.MsgInquire
}

// drawLabel draws the longest label that fits on the arrow. If none does, it is cut, or with a
// prefix goes beside it.
func (ar arrow) drawLabel(a canvas.Area, y int, e *event, prefix string, ink style.Ink) {
	labels := e.Labels
	// If the full label does not fit, "outcome?" says more than the next form, such as "T4?".
	if isRefusedInquiry(e) {
		labels = slices.Insert(slices.Clone(labels), 1, "outcome?")
	}
	// The suffix, which gives the message's fate, is dropped only if no label fits with it.
	labels = append(affix(prefix, labels, e.Suffix()), affix(prefix, labels, "")...)
	x, w := ar.labelRoom()
	label := fitLabel(w, labels, ink)
	if prefix != "" && label.width() > w {
		ar.drawLabelBeside(a, y, labels, ink)
		return
	}
	label.draw(a, x+centred(label.width(), w), y, w)
}
