package diagram

import (
	"cmp"
	"slices"
	"strings"

	"conclave/util/draw/cells"
	"conclave/util/text/phrase"
)

// This file draws single items as text: marks, which sit on one lifeline, and arrows.

// draw draws one item on a line, and returns the further lines of a label that it has wrapped.
func (t *textLayout) draw(c cells.Buffer, item *Item, row *Row, level int) (rest []labelLine) {
	switch {
	case item.Kind == Across:
		t.drawAcross(c, item, row)
	case item.Kind == SelfMessage, item.Kind.isArrow() && t.at(item.From) == t.at(item.To):
		return t.mark(c, item, row, 0, joint(t.life(item.From, row), true))
	case item.Kind.isArrow():
		t.arrow(c, item, row)
	case t.life(item.From, row) == InDoubt:
		return t.mark(c, item, row, level, cmp.Or(item.symbol(), "║"))
	default:
		return t.mark(c, item, row, level, cmp.Or(item.symbol(), "│"))
	}
	return nil
}

var markSymbols = map[Kind]string{Written: "○", Synced: "●", RecordLost: "✗", Crash: "✗", Lost: "✗", Refused: "✗"}

// symbol returns the character with which the legend explains an item, or "".
func (i *Item) symbol() string {
	if i.IsUnforced {
		return "·"
	}
	return markSymbols[i.Kind]
}

// life returns the state in which a column's lifeline is drawn. A shared lifeline is always Up.
func (t *textLayout) life(column int, row *Row) Life {
	if t.shared > 0 && t.slot[column] == t.shared {
		return Up
	}
	return row.Lives[column]
}

// label returns the nth label of an item, annotated for a self-message or a shared lifeline.
func (t *textLayout) label(item *Item, n int) string {
	label := item.Labels[n]
	if item.isSelfMessage() {
		label += " (self)" + item.fate()
	}
	switch {
	case !t.onSharedLifeline(item):
		return label
	case item.Kind.isArrow():
		return t.Columns[item.From].Name + " to " + t.Columns[item.To].Name + ": " + label
	}
	return t.Columns[item.From].Name + " " + label
}

// onSharedLifeline reports whether an item touches the lifeline that several nodes share.
func (t *textLayout) onSharedLifeline(item *Item) bool {
	return t.shared > 0 && (t.slot[item.From] == t.shared || t.slot[item.To] == t.shared)
}

// spanBetweenDoubts returns the positions of the nearest in-doubt lifelines on each side of position x,
// which a label must not cover. Without one, it returns the client's lifeline or the right edge.
func (t *textLayout) spanBetweenDoubts(x int, row *Row) (left, right int) {
	left, right = t.x[0], t.width+1
	for column := range t.Columns {
		at := t.at(column)
		switch {
		case t.life(column, row) != InDoubt:
		case at < x:
			left = max(left, at)
		case at > x:
			right = min(right, at)
		}
	}
	return left, right
}

// mark draws a mark with the longest label that fits, to its right if possible. A sentence that would
// cover an in-doubt lifeline is wrapped, and mark returns its further lines.
func (t *textLayout) mark(c cells.Buffer, item *Item, row *Row, level int, symbol string) (rest []labelLine) {
	x := t.at(item.From)
	c.Put(x, symbol, item.Tone)
	indent := t.indent(item)
	available := t.width - x - indent
	free, left := t.nextLifeline(item.From, t.width+1)-x-indent-1, 0
	from, to := t.spanBetweenDoubts(x, row)
	if len(row.Items) == 1 && isSentence(item.Kind) { // it may cover neighbouring lifelines
		free = to - x - indent - 1
		left = x - from - 3
	}
	isNextToDoubt := isSentence(item.Kind) && (from > t.x[0] || to <= t.width)
	putLeft := func(label string) {
		c.Put(x-indent-phrase.Width(label), " "+label+" ", item.Tone)
		c.Put(x, symbol, item.Tone)
	}
	for i := min(level, len(item.Labels)-1); i < len(item.Labels); i++ {
		l := t.label(item, i)
		w := phrase.Width(l)
		switch {
		case w <= free:
			c.Put(x+indent, l, item.Tone)
			return nil
		case w <= left:
			putLeft(l)
			return nil
		case !isNextToDoubt:
			continue
		}
		lines := wrapLabel(l, x+indent, min(free+1, available))
		if left > free {
			lines = wrapLabel(l, x-1, left)
			for k := range lines { // they end next to their own lifeline
				lines[k].x -= phrase.Width(lines[k].text)
			}
		}
		if lines != nil {
			c.Put(lines[0].x, lines[0].text, item.Tone)
			return lines[1:]
		}
	}
	shortest := t.label(item, len(item.Labels)-1)
	w := phrase.Width(shortest)
	// Cutting the label of a self-message would hide that it is in flight or lost.
	isLoneSelfMessage := item.isSelfMessage() && len(row.Items) == 1
	if isLoneSelfMessage && w > available && w <= x-t.x[0]-3 {
		putLeft(shortest)
		return nil
	}
	if lines := wrapLabel(shortest, x+indent, to-x-indent); isLoneSelfMessage && to <= t.width && lines != nil {
		c.Put(x+indent, lines[0].text, item.Tone)
		return lines[1:]
	}
	c.Put(x+indent, phrase.Cut(shortest, available), item.Tone)
	return nil
}

// labelLine is one line of a wrapped label, with its position.
type labelLine struct {
	x    int
	text string
}

// wrapLabel breaks a label into lines of w cells at position x. A crash point that is too long breaks
// after its dots. It returns nil if a word does not fit, or if the label needs more than four lines.
func wrapLabel(label string, x, w int) (lines []labelLine) {
	const maxLines = 4
	var words []string
	for word := range strings.FieldsSeq(label) {
		if phrase.Width(word) > w {
			words = append(words, strings.SplitAfter(word, ".")...)
		} else {
			words = append(words, word)
		}
	}
	for _, text := range phrase.Fill(words, " ", w) {
		if phrase.Width(text) > w || len(lines) == maxLines {
			return nil
		}
		lines = append(lines, labelLine{x, text})
	}
	return lines
}

// indent returns the distance between a mark's lifeline and its label.
func (t *textLayout) indent(item *Item) int {
	if t.tight && canShareRow(item.Kind) && !t.onSharedLifeline(item) {
		return 1
	}
	return 2
}

// isSentence reports whether a mark's label is a phrase that may extend across other lifelines.
func isSentence(k Kind) bool {
	switch k {
	case Note, Crash, RecordLost, CommitPoint, Recovery:
		return true
	}
	return false
}

// arrow draws an arrow between two lifelines.
func (t *textLayout) arrow(c cells.Buffer, item *Item, row *Row) {
	from, to := t.at(item.From), t.at(item.To)
	right := from < to
	lo, hi := min(from, to), max(from, to)
	begin, end := lo+1, hi // the cells of the line
	isDashed := item.Kind == Leaves || item.Kind == Arrives || item.Kind == InFlight
	// Such a line does not touch its receiver or, in the row of an arrival, its sender.
	hasGap := (isDashed || item.Kind == Lost) && end-begin >= 4
	isGapAtRight := right != (item.Kind == Arrives)
	line := "─"
	switch {
	case item.Kind == LocalResult:
		end = min(t.x[1], lo+4+phrase.Width(item.Labels[0]))
		line = " "
	case hasGap && isGapAtRight:
		end--
	case hasGap:
		begin++
	}
	for x := begin; x < end; x++ {
		if !isDashed {
			c.Put(x, line, item.Tone)
		} else if c.IsBlank(x) { // it passes behind lifelines
			c.Put(x, "╌", item.Tone)
		}
	}
	if item.Kind != Arrives && item.Kind != LocalResult {
		c.Put(from, joint(t.life(item.From, row), right), item.Tone)
	}
	t.arrowhead(c, item, begin, end, right)
	t.placeLabel(c, item, begin, end, right)
}

// arrowhead draws the end of an arrow.
func (t *textLayout) arrowhead(c cells.Buffer, item *Item, begin, end int, right bool) {
	x, symbol := begin, "◂"
	if right {
		x, symbol = end-1, "▸"
	}
	switch item.Kind {
	case Leaves, InFlight:
	case Lost:
		c.Put(x, "✗", Bad)
	case Refused:
		c.Put(t.at(item.To), "✗", Bad)
		c.Put(x, symbol, item.Tone)
	default:
		c.Put(x, symbol, item.Tone)
	}
}

// placeLabel writes an arrow's label into its line. The label goes next to the sender, or next to
// the receiver in a row that shows only the arrival. On an arrow from or to the client it goes next
// to the client.
func (t *textLayout) placeLabel(c cells.Buffer, item *Item, begin, end int, right bool) {
	var labels []string
	for _, label := range item.Labels {
		labels = append(labels, label+item.fate())
	}
	const client = 0 // its column
	isWithClient := item.From == client || item.To == client
	atLeft := right // where the sender is
	if item.Kind == Arrives {
		atLeft = !right
	}
	atLeft = atLeft || isWithClient
	// These are the cells kept free at the label's end of the line, and at the other end.
	near, far := 1, 1
	switch {
	case item.To == client:
		far = 0
	case atLeft != right: // the arrowhead is on this side
		near = 2
	}
	if t.onSharedLifeline(item) && !isWithClient {
		other := item.From
		if t.slot[item.To] == t.shared {
			other = item.To
		}
		x := t.at(other) + 2
		c.Put(x, phrase.Cut(t.Columns[other].Name+" "+labels[len(labels)-1], t.width-x), item.Tone)
		return
	}
	reach := t.labelSpace(begin, end, atLeft)
	if item.fate() != "" && item.Kind != InFlight { // show the fate even across a lifeline
		reach = end - begin
	}
	label, fits := fit(labels, reach-near-far)
	if !fits {
		label, fits = fit(item.Labels, reach-near-far)
	}
	if l := " " + labels[0]; item.To == client && phrase.Width(l) == reach-near {
		label, fits = l, true // keep the timestamp in the client's result if at all possible
	}
	if !fits && far > 0 && item.Kind != Arrow {
		near = 1
		label, _ = fit(item.Labels, reach-near)
	}
	x := begin + near
	if !atLeft {
		x = end - near - phrase.Width(label)
	}
	c.Put(x, label, item.Tone)
}

// fit returns the first label that fits in width cells with a space on each side, or else the first
// that fits without spaces, or else the last one truncated.
func fit(labels []string, width int) (label string, fits bool) {
	for _, blank := range []string{" ", ""} {
		for _, l := range labels {
			if l = blank + l + blank; phrase.Width(l) <= width {
				return l, true
			}
		}
	}
	return phrase.Cut(labels[len(labels)-1], width), false
}

// labelSpace returns how far a label can extend from one end of a line before it covers a lifeline.
func (t *textLayout) labelSpace(begin, end int, atLeft bool) int {
	reach := end - begin
	for _, x := range t.x {
		switch {
		case x <= begin || x >= end:
		case atLeft:
			reach = min(reach, x-begin)
		default:
			reach = min(reach, end-x-1)
		}
	}
	return reach
}

// joint returns the character at which an arrow leaves a lifeline.
func joint(life Life, right bool) string {
	switch {
	case life == InDoubt && right:
		return "╟"
	case life == InDoubt:
		return "╢"
	case right:
		return "├"
	}
	return "┤"
}

// drawAcross draws the row that stands in for repeated messages, or the rule of a network change.
func (t *textLayout) drawAcross(c cells.Buffer, item *Item, row *Row) {
	x := t.x[0] + 2
	free := t.width - x
	if item.IsRepeatCount {
		for column := range t.Columns {
			if t.life(column, row) == Up {
				c.PutBackground(t.at(column), "⋮", Dim)
			}
		}
		_, to := t.spanBetweenDoubts(t.x[0], row)
		free = to - x - 1
	} else {
		c.Put(t.x[0], strings.Repeat("═", t.x[len(t.x)-1]-t.x[0]+1), item.Tone)
	}
	label := item.Labels[len(item.Labels)-1]
	if i := slices.IndexFunc(item.Labels, func(l string) bool { return phrase.Width(l) <= free }); i >= 0 {
		label = item.Labels[i]
	}
	c.Put(x-1, " "+phrase.Cut(label, t.width-x)+" ", item.Tone)
}
