package timeline

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"conclave/util/draw/cells"
	"conclave/util/text/phrase"
)

// Page is a timeline as styled text. A view that scrolls keeps the header in place.
type Page struct{ Header, Body, Footer []cells.Line }

// NumEdgeLines returns how many lines at the end of the footer of t.Page(width) explain the arrows.
func NumEdgeLines(t *Timeline, width int) int {
	l := newLayout(t, width, 0)
	return len(l.edgeLines(l.width))
}

// Abridged returns a copy of t without the results of the statements that begin and commit its
// transactions. The marks on the lifelines show that those have succeeded.
func Abridged(t *Timeline) *Timeline {
	abridged := *t
	abridged.Rows = slices.Clone(t.Rows)
	lifelines := map[int]lifeline{}
	for i, r := range t.Rows {
		before := lifelines[r.Actor]
		isBoundary := r.Kind == Begin || (r.Kind == Commit && before.inTxn)
		// The row of a statement that has waited has only its result.
		if isBoundary && r.Text != "" {
			abridged.Rows[i].Result = ""
		}
		lifelines[r.Actor] = before.after(r.Kind)
	}
	return &abridged
}

// Lines returns all lines of the page, with an empty one before the footer.
func (p Page) Lines() []cells.Line {
	if len(p.Footer) == 0 {
		return slices.Concat(p.Header, p.Body)
	}
	return slices.Concat(p.Header, p.Body, []cells.Line{nil}, p.Footer)
}

// Text returns the timeline as plain text, in lines of at most width cells.
func (t *Timeline) Text(width int) string {
	var b strings.Builder
	for _, line := range t.Page(width).Lines() {
		b.WriteString(line.String() + "\n")
	}
	return b.String()
}

// Page returns the timeline as styled lines of at most width cells.
func (t *Timeline) Page(width int) Page {
	l := newLayout(t, width, 0)
	p := Page{Header: l.header(), Footer: l.footer(l.width)}
	state := make([]lifeline, len(t.Actors))
	for i, r := range t.Rows {
		x, lines := l.cell(i)
		for k, text := range lines {
			g := cells.NewBuffer(l.width)
			if k == 0 {
				g.Put(0, fmt.Sprintf("%*d", l.numbers, i+1), cells.Dim)
			}
			l.drawEdges(g, i, k == 0, x+phrase.Width(text.String()))
			l.drawLifelines(g, state)
			if k == 0 && l.isDrawn(i) {
				glyph, tone := mark(r.Kind, state[r.Actor])
				g.Put(x-markWidth, glyph, tone)
				state[r.Actor] = state[r.Actor].after(r.Kind)
			} else if k == 0 {
				g.Put(x-markWidth, "*", cells.Doubt)
			}
			at := g.Put(x-1, " ", cells.Plain)
			for _, span := range text {
				at = g.Put(at, span.Text, span.Tone)
			}
			g.Put(at, " ", cells.Plain)
			p.Body = append(p.Body, g.Line(l.width))
		}
	}
	return p
}

// header returns the names of the actors. A name that would touch its left neighbour goes on
// another line.
func (l *layout) header() (lines []cells.Line) {
	var grids []cells.Buffer
	var ends []int
	for i, name := range l.Actors {
		at := slices.IndexFunc(ends, func(end int) bool { return end < l.x[i] })
		if at < 0 {
			at = len(grids)
			grids, ends = append(grids, cells.NewBuffer(l.width)), append(ends, 0)
		}
		ends[at] = grids[at].Put(l.x[i], phrase.Cut(clean(name), l.textWidth[i]+markWidth), cells.Heading)
	}
	for _, g := range grids {
		lines = append(lines, g.Line(l.width))
	}
	return lines
}

func (l *layout) drawLifelines(g cells.Buffer, state []lifeline) {
	for i, s := range state {
		if s.isWaiting {
			g.Put(l.x[i], "┊", cells.Doubt)
		} else if s.inTxn {
			g.Put(l.x[i], "│", cells.Dim)
		}
	}
}

// mark returns the symbol on the lifeline for a row.
func mark(k Kind, before lifeline) (string, cells.Tone) {
	switch {
	case k == Begin:
		return "┌", cells.Dim
	case k == Abort || k == Failure:
		return "✗", cells.Bad
	case k == Commit && before.inTxn:
		return "└", cells.Good
	case before.inTxn:
		return "├", cells.Dim
	}
	return "●", cells.Dim
}

// The directions in which a line leaves a cell.
const (
	up = 1 << iota
	down
	left
	right
)

var junctions = [...]string{
	left: "─", right: "─", left | right: "─", up | down: "│",
	down | right: "╭", up | right: "╰", down | left: "╮", up | left: "╯",
	down | left | right: "┬", up | left | right: "┴", up | down | left | right: "┼",
}

// drawEdges draws the edges on one line of a row, whose text ends at textEnd. They start and end on
// the row's first line.
func (l *layout) drawEdges(g cells.Buffer, row int, isFirstLine bool, textEnd int) {
	directions := make([]uint8, l.width)
	marks := map[int]string{} // labels and arrowheads, by position
	for i, e := range l.Edges {
		r := l.routes[i]
		first, last := e.rows()
		hasEnded := row > last || row == last && !isFirstLine
		if !r.isDrawn || row < first || hasEnded {
			continue
		}
		lane := l.laneX(r)
		if row > first || !isFirstLine {
			directions[lane] |= up
		}
		if row < last {
			directions[lane] |= down
		}
		if !isFirstLine || row != first && row != last {
			continue
		}
		end, arrowhead := l.x[l.Rows[row].Actor]-1, "▸"
		if l.isLeftOf(row, r) {
			end, arrowhead = textEnd+1, "◂"
		}
		for x := min(lane, end); x < max(lane, end); x++ {
			directions[x] |= right
			directions[x+1] |= left
		}
		if row == e.To {
			marks[end] = arrowhead
		} else {
			marks[l.labelX(i)] = e.label()
		}
	}
	for x, d := range directions {
		g.Put(x, junctions[d], cells.Accent)
	}
	for _, x := range slices.Sorted(maps.Keys(marks)) {
		g.Put(x, marks[x], cells.Accent)
	}
}
