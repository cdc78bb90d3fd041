package timeline

import (
	"slices"
	"strconv"

	"conclave/util/draw/cells"
	"conclave/util/text/keyfit"
	"conclave/util/text/phrase"
)

// Dimensions, in cells.
const (
	minWidth     = 30 // a smaller width is treated as this one
	minTextWidth = 15 // below this, statements run over the columns to their right
	narrowText   = 28 // the same, for very long statements
	wideText     = 34 // the width that they then get, if there is space
	markWidth    = 2  // the lifeline and the space after it
	columnGap    = 2  // the width of a gutter without edges
)

// lifeline is the state of an actor between two rows.
type lifeline struct{ inTxn, isWaiting bool }

// layout positions a timeline on a grid of cells. The text and SVG renderers share it.
type layout struct {
	*Timeline
	width     int
	numbers   int      // the width of the row numbers
	gutters   []gutter // the one to the left of each column
	routes    []route  // of each edge
	left      int      // where the first column starts
	x         []int    // of each actor's lifeline
	textWidth []int    // of each actor's statements

	keys *keyfit.Set
}

// newLayout lays t out in width cells. A gutter that has edges takes at least minGutter of them.
func newLayout(t *Timeline, width, minGutter int) *layout {
	l := &layout{Timeline: t, width: max(width, minWidth), numbers: len(strconv.Itoa(len(t.Rows)))}
	l.keys = keyfit.Lazy(t.longWords)
	need := l.naturalWidths()
	l.routeEdges(minGutter, false)
	if !l.placeColumns(need) {
		l.routeEdges(minGutter, true)
		l.overlapColumns(slices.Max(need))
	}
	return l
}

// isDrawn reports whether row i exists and belongs to an actor.
func (l *layout) isDrawn(i int) bool {
	if i < 0 || i >= len(l.Rows) {
		return false
	}
	r := &l.Rows[i]
	return r.Kind != Remark && r.Actor >= 0 && r.Actor < len(l.Actors)
}

// naturalWidths returns the width that each column needs if no row is wrapped.
func (l *layout) naturalWidths() []int {
	need := make([]int, len(l.Actors))
	for i, name := range l.Actors {
		need[i] = max(phrase.Width(clean(name))-markWidth, 8)
	}
	for i, r := range l.Rows {
		if l.isDrawn(i) {
			need[r.Actor] = max(need[r.Actor], r.naturalWidth())
		}
	}
	return need
}

// placeColumns gives each column the width that it needs, and divides the space evenly among
// those that need more than there is. It reports whether the columns fit side by side.
func (l *layout) placeColumns(need []int) bool {
	space := l.width - l.left - len(need)*markWidth
	for i := 1; i < len(need); i++ {
		space -= l.gutters[i].width
	}
	total := func(limit int) (sum int) {
		for _, w := range need {
			sum += min(w, limit)
		}
		return sum
	}
	limit := l.width
	for limit >= minTextWidth && total(limit) > space {
		limit--
	}
	// Very long statements are easier to read in a few wide lines than in many narrow ones.
	if len(need) > 0 && (limit < minTextWidth || limit < narrowText && slices.Max(need) > 3*limit) {
		return false
	}
	x := l.numbers + 1
	for i, w := range need {
		x, w = x+l.gutters[i].width, min(w, limit)
		l.x, l.textWidth = append(l.x, x), append(l.textWidth, w)
		x += markWidth + w
	}
	return true
}

// overlapColumns indents each column a little more than the previous one, and lets its statements
// run to the right edge. It is for more columns than fit side by side.
func (l *layout) overlapColumns(need int) {
	n := len(l.Actors)
	space := l.width - l.left - markWidth
	pitch := max((space-min(need, wideText, space*2/3))/max(n-1, 1), 2)
	for i := range n {
		x := min(l.left+i*pitch, l.width-markWidth-8) // the last columns may share a lifeline
		l.x, l.textWidth = append(l.x, x), append(l.textWidth, l.width-x-markWidth)
	}
}

// cell returns the position and the lines of the text of row i.
func (l *layout) cell(i int) (x int, lines []cells.Line) {
	r := l.Rows[i]
	if !l.isDrawn(i) {
		return l.left + markWidth, l.linesOf(r, l.width-l.left-markWidth)
	}
	return l.x[r.Actor] + markWidth, l.linesOf(r, l.textWidth[r.Actor])
}

// linesOf wraps a row to width. A statement that would lose its middle first has its long keys cut,
// because they may differ only there.
func (l *layout) linesOf(r Row, width int) []cells.Line {
	isWhole := l.whole[r]
	if !isWhole && keyfit.IsLong(r.Text) && len(fill([]string{clean(r.Text)}, width)) > maxTextLines {
		r.Text = l.keys.FitEach(r.Text, width-len(hangingIndent))
	}
	return r.lines(width, isWhole)
}

// longWords returns the words of the statements that may be long keys.
func (t *Timeline) longWords() (words []string) {
	for _, r := range t.Rows {
		words = slices.AppendSeq(words, keyfit.LongWords(r.Text))
	}
	return words
}

// after returns the state of a lifeline after a row of its actor.
func (s lifeline) after(k Kind) lifeline {
	s.isWaiting = k == Wait
	switch k {
	case Begin:
		s.inTxn = true
	case Commit, Abort:
		s.inTxn = false
	}
	return s
}

// footer returns the notes and the list of edges, wrapped to width.
func (l *layout) footer(width int) (lines []cells.Line) {
	for _, note := range l.Notes {
		for _, text := range phrase.Break(clean(note), width) {
			lines = append(lines, cells.Line{cells.Plain.Span(text)})
		}
	}
	return append(lines, l.edgeLines(width)...)
}

// edgeLines returns the part of the footer that explains the arrows.
func (l *layout) edgeLines(width int) (lines []cells.Line) {
	var heads []string
	indent := 0
	for _, e := range l.Edges {
		head := "  " + strconv.Itoa(e.From+1) + " ─" + e.label() + "─▸ " + strconv.Itoa(e.To+1) + "  "
		heads, indent = append(heads, head), max(indent, phrase.Width(head))
	}
	for i, e := range l.Edges {
		head := heads[i]
		if e.Text == "" && !l.routes[i].isDrawn {
			lines = append(lines, cells.Line{cells.Accent.Span(head[:len(head)-2])})
		}
		for _, text := range phrase.Break(clean(e.Text), max(width-indent, 8)) {
			lines = append(lines, cells.Line{cells.Accent.Span(head + phrase.Pad(head, indent)), cells.Plain.Span(text)})
			head = ""
		}
	}
	return lines
}
