package screen

import (
	"slices"
	"strings"

	"conclave/explain/sequence"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// This file draws the events of the sequence diagram that are not arrows. Each has a symbol, a
// label, or both. A label may cover a plain lifeline, but the double one (║) of a node in doubt
// only as a last resort. The lifelines of a row are drawn before its events, so this file finds the
// double ones on the canvas.
//
//	║       │       ● PREPARED      │       ║      the gap is between the two double lifelines
//	gap.left        x                       gap.right

// noteSymbols lacks the kind sequence.Note, which is plain text, as for a timeout.
var noteSymbols = map[sequence.Kind]string{
	sequence.Written:     "○",
	sequence.Synced:      onDiskSymbol,
	sequence.RecordLost:  "✗",
	sequence.CommitPoint: decidingMark,
	sequence.Crash:       "✗",
	sequence.Restart:     "↻",
}

// noteLabel is the label of an event on the lifeline in column x, before its place and its wording
// are chosen.
type noteLabel struct {
	a         canvas.Area
	x, y      int
	gap       labelGap
	forms     []string // alternatives, longest first
	hasPrefix bool     // they begin with the name of a node that has no card, or with ↺
	ink       style.Ink
}

// drawSymbol draws the symbol of an event on its lifeline, and returns its label. A dotted line
// across the picture marks the commit point: the transaction can abort above it, and not below.
func (p *painter) drawSymbol(a canvas.Area, y int, e *event) noteLabel {
	columns, prefix := p.arrowOf(e)
	x, ink := columns.from, p.inkOfEvent(e)
	if e.Kind == sequence.CommitPoint {
		for i := p.cards[0].lifelineX + 1; i < a.W; i++ {
			if a.Sign(i, y) == " " {
				a.Put(i, y, "·", style.Good)
			}
		}
	}
	if isMessageToSelf := !e.IsMark(); isMessageToSelf {
		prefix += "↺ "
	}
	symbol, forms := noteSymbols[e.Kind], affix(prefix, e.Labels, e.Suffix())
	// An unforced record has reached the disk, but its node did not wait for that.
	if e.Kind == sequence.Synced && e.IsUnforced {
		symbol = unforcedSymbol
		// The symbol implies the suffix "unforced", so the shortest form omits it.
		forms = append(forms, prefix+e.ShortestLabel())
	}
	a.Put(x, y, symbol, ink)
	return noteLabel{
		a: a, x: x, y: y, gap: gapAround(a, x, y),
		forms: forms, hasPrefix: prefix != "", ink: ink,
	}
}

// room returns the widths that the padded label may have on each side of its lifeline. Each
// includes the column of the double lifeline, because a space of the padding that would fall on
// that column is not drawn.
func (l noteLabel) room() (left, right int) {
	return l.x - max(l.gap.left, l.marginEnd()), l.gap.right - l.x
}

// marginEnd returns the column up to which a label keeps clear of the margin's times and names.
func (l noteLabel) marginEnd() int { return l.a.W / 5 }

// drawNote draws an event that has a row of its own, with its label on the right, or else on the
// left.
func (p *painter) drawNote(a canvas.Area, y int, e *event) {
	l := p.drawSymbol(a, y, e)
	left, right := l.room()
	// The label goes on the right if its longest form fits there. For a record any form will do,
	// since its card has it in full.
	wanted := l.forms[:1]
	if e.IsRecord() {
		wanted = l.forms
	}
	fitsOnRight := fitLabel(right, wanted, l.ink).width() <= right
	// The short label of a crash lacks its crash point, which the cards may lack too.
	fitsOnLeft := fitLabel(left, wanted, l.ink).width() <= left
	if e.Kind == sequence.Crash && !fitsOnRight && !fitsOnLeft && l.tryDrawCrashPoint(e) {
		return
	}
	if !fitsOnRight && left > right {
		p.drawOnLeft(l, e)
	} else {
		l.drawOnRight(right)
	}
}

func (l noteLabel) drawOnRight(maxWidth int) {
	_, room := l.room()
	label := fitLabel(min(room, maxWidth), l.forms, l.ink)
	// The label's trailing space must not cover the double lifeline.
	if label.width() == room {
		label[0].Text = strings.TrimSuffix(label[0].Text, " ")
	}
	start := l.x + 1
	label.draw(l.a, start, l.y, min(l.gap.right-start, maxWidth))
}

func (p *painter) drawOnLeft(l noteLabel, e *event) {
	room, _ := l.room()
	label := fitLabel(room, l.forms, l.ink)
	covers := func(x int) bool { return l.x-label.width() <= x && x < l.x }
	if !l.hasPrefix {
		named := affix(e.From+": ", l.forms, "")
		// Plain text has no symbol on its lifeline, so if its label covers another lifeline, it
		// must name its node.
		isCovered := func(c *card) bool { return covers(c.lifelineX) }
		if e.Kind == sequence.Note && slices.ContainsFunc(p.cards, isCovered) {
			label = fitLabel(room, named, l.ink)
		}
		// The padding alone does not count as passing the double lifeline.
		passesDoubleLifeline := l.gap.left >= 0 && covers(l.gap.left-1)
		if passesDoubleLifeline && p.tryPutInAnyGap(l.a, l.y, named[len(named)-1], l.ink) {
			return
		}
	}
	// The label's leading space must not cover the double lifeline.
	if label.width() == room {
		label[0].Text = strings.TrimPrefix(label[0].Text, " ")
	}
	if isTooLong := label.width() > room; isTooLong && l.hasPrefix {
		// The prefix identifies the note, so it may be drawn apart from its symbol, before the left
		// double lifeline. If there is none, or no room before it, the label starts at the screen's
		// edge, whatever it covers.
		label.draw(l.a, max(l.gap.left-label.width(), 0), l.y, label.width())
	} else {
		label.draw(l.a, max(l.x-label.width(), 0), l.y, min(label.width(), l.x))
	}
}

// tryDrawCrashPoint draws a crash whose full label fits on neither side, and reports whether it has
// kept the crash point. One piece is better than two, of which one seems to be another node's note.
func (l noteLabel) tryDrawCrashPoint(crash *event) bool {
	hasPoint := !l.hasPrefix && len(l.forms) > 1 && crash.Type != ""
	if hasPoint && tryPutInGap(l.a, l.x, l.y, "crash: "+crash.Type, l.ink) {
		return true
	}
	return l.tryDrawInTwoParts()
}

// labelSlot is the columns from start to end, without end, that lie between two lifelines.
type labelSlot struct{ start, end int }

func (s labelSlot) width() int { return s.end - s.start }

// tryDrawInTwoParts draws the longest form across a lifeline, which stays visible between two of
// its words. It prefers the note's own lifeline to a double one, and reports whether it has drawn.
//
//	║      crash ✗ at vote.sent ║        ✗ crash at   ║ vote.sent   ║
func (l noteLabel) tryDrawInTwoParts() bool {
	if l.hasPrefix {
		return false
	}
	roomLeft, _ := l.room()
	left := labelSlot{l.x - roomLeft + 1, l.x}
	right := labelSlot{l.x + 1, l.gap.right}
	farLeft := labelSlot{max(gapAround(l.a, l.gap.left, l.y).left, l.marginEnd()) + 1, l.gap.left}
	farRight := labelSlot{l.gap.right + 1, gapAround(l.a, l.gap.right, l.y).right}

	words := strings.Fields(l.forms[0])
	tryDraw := func(numHeadWords int, first, second labelSlot) bool {
		head := strings.Join(words[:numHeadWords], " ")
		tail := strings.Join(words[numHeadWords:], " ")
		// Each part needs a space on the side of the note's symbol.
		fits := phrase.Width(head) < first.width() && phrase.Width(tail) < second.width()
		if fits {
			l.drawPart(head, first)
			l.drawPart(tail, second)
		}
		return fits
	}
	for n := 1; n < len(words); n++ {
		if tryDraw(n, left, right) {
			return true
		}
	}
	// An unfinished first part shows that the second is no note of the other node.
	for n := len(words) - 1; n > 0; n-- {
		if tryDraw(n, right, farRight) || tryDraw(n, farLeft, left) {
			return true
		}
	}
	return false
}

// drawPart draws a part of the label at the end of a slot that is nearer to the note's symbol.
func (l noteLabel) drawPart(text string, slot labelSlot) {
	if slot.start > l.x {
		l.a.Put(slot.start, l.y, phrase.Head(padded(text), slot.width()), l.ink)
		return
	}
	text = padded(text)
	if phrase.Width(text) > slot.width() {
		text = strings.TrimPrefix(text, " ")
	}
	l.a.PutRight(slot.end, l.y, text, l.ink)
}

// tryPutInGap draws a label after the lifeline in column x, if it fits before the next double one,
// and reports whether it did.
func tryPutInGap(a canvas.Area, x, y int, label string, ink style.Ink) bool {
	room := gapAround(a, x, y).right - (x + 1)
	fits := phrase.Width(" "+label) <= room
	if fits {
		a.Put(x+1, y, phrase.Head(padded(label), room), ink)
	}
	return fits
}

// tryPutInAnyGap draws a label after the first lifeline at which it fits, and reports whether there
// is one.
func (p *painter) tryPutInAnyGap(a canvas.Area, y int, label string, ink style.Ink) bool {
	for _, c := range p.cards {
		if tryPutInGap(a, c.lifelineX, y, label, ink) {
			return true
		}
	}
	return false
}

// drawAcross draws an event that spans all lifelines: a partition or its end, as a horizontal
// double line, or else a count of repeated messages. The label may cover a double lifeline if no
// form fits before it.
func (p *painter) drawAcross(a canvas.Area, y int, e *event) {
	x := p.cards[0].lifelineX
	if e.IsNetworkChange() {
		a.Across(x, a.W, y, "═", inkOf(e.Effect.Tone()))
	}
	room := gapAround(a, x, y).right - (x + 1)
	fitLabel(room, e.Labels, inkOf(e.Effect.Tone())).put(a, x+1, y)
}

// labelGap has the columns of two double lifelines. Where there is none, it has the column just
// outside the area.
type labelGap struct{ left, right int }

// gapAround returns the nearest double lifelines on each side of column x.
func gapAround(a canvas.Area, x, y int) labelGap {
	left, right := x-1, x+1
	for left >= 0 && a.Sign(left, y) != "║" {
		left--
	}
	for right < a.W && a.Sign(right, y) != "║" {
		right++
	}
	return labelGap{left, right}
}

// roomAfter returns the columns between the lifeline in column x and the next note of a row.
func (p *painter) roomAfter(x int, row []event) int {
	end := p.c.W
	for i := range row {
		if next := p.columnOf(row[i].From); next > x {
			end = min(end, next)
		}
	}
	return end - (x + 1)
}
