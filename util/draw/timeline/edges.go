package timeline

import (
	"slices"

	"conclave/util/text/phrase"
)

const (
	maxLanes = 6 // of one gutter; edges that need more are listed, but not drawn
	maxLabel = 4 // in cells
)

// gutter is the space to the left of a column's lifeline, in which edges change rows. It has, from
// left to right: the labels of the edges that come from the left, a vertical lane for each of the
// edges that overlap, and the labels of those that come from the right.
type gutter struct {
	lanes                 [][]Edge // from right to left
	leftLabel, rightLabel int      // the widths of the longest labels
	width                 int
}

// route is where an edge runs.
type route struct {
	isDrawn      bool
	gutter, lane int
}

func (e Edge) rows() (first, last int) { return min(e.From, e.To), max(e.From, e.To) }

func (e Edge) label() string { return phrase.Head(clean(e.Label), maxLabel) }

func (e Edge) overlaps(other Edge) bool {
	first, last := e.rows()
	from, to := other.rows()
	return from <= last && first <= to
}

// routeEdges puts each edge into the gutter before the rightmost of its two columns or, with
// inMargin, before the first column. Edges that overlap get different lanes.
func (l *layout) routeEdges(minGutter int, inMargin bool) {
	l.gutters, l.routes = make([]gutter, max(len(l.Actors), 1)), make([]route, len(l.Edges))
	var order []int
	for i, e := range l.Edges {
		if e.From != e.To && l.isDrawn(e.From) && l.isDrawn(e.To) {
			order = append(order, i)
		}
	}
	length := func(i int) int {
		first, last := l.Edges[i].rows()
		return last - first
	}
	slices.SortStableFunc(order, func(a, b int) int { return length(a) - length(b) })
	for _, i := range order {
		e, column := l.Edges[i], 0
		if !inMargin {
			column = max(l.Rows[e.From].Actor, l.Rows[e.To].Actor)
		}
		lane, fits := l.gutters[column].add(e, l.Rows[e.From].Actor < column)
		l.routes[i] = route{fits, column, lane}
	}
	for i := range l.gutters {
		g := &l.gutters[i]
		if i > 0 {
			g.width = columnGap
		}
		if len(g.lanes) > 0 {
			leftWidth := g.leftLabel
			if leftWidth > 0 {
				leftWidth++ // a cell between the labels and the lanes
			}
			g.width = max(g.width+leftWidth+len(g.lanes)+g.rightWidth(), minGutter)
		}
	}
	l.left = l.numbers + 1 + l.gutters[0].width
}

// add puts e into the first lane in which it overlaps no other edge.
func (g *gutter) add(e Edge, isFromLeft bool) (lane int, fits bool) {
	for lane < len(g.lanes) && slices.ContainsFunc(g.lanes[lane], e.overlaps) {
		lane++
	}
	if lane == maxLanes {
		return 0, false
	}
	if lane == len(g.lanes) {
		g.lanes = append(g.lanes, nil)
	}
	g.lanes[lane] = append(g.lanes[lane], e)
	if w := phrase.Width(e.label()); isFromLeft {
		g.leftLabel = max(g.leftLabel, w)
	} else {
		g.rightLabel = max(g.rightLabel, w)
	}
	return lane, true
}

// rightWidth returns the space between the lanes and the lifeline: a label, and an arrowhead.
func (g *gutter) rightWidth() int { return g.rightLabel + 2 }

// laneX returns the position of the lane of a route.
func (l *layout) laneX(r route) int {
	return l.x[r.gutter] - l.gutters[r.gutter].rightWidth() - 1 - r.lane
}

// labelX returns the position of the label of edge i, on the row at which the edge starts.
func (l *layout) labelX(i int) int {
	r, g := l.routes[i], &l.gutters[l.routes[i].gutter]
	if l.isLeftOf(l.Edges[i].From, r) {
		return l.x[r.gutter] - g.rightWidth() - len(g.lanes) - g.leftLabel - 1
	}
	return l.x[r.gutter] - g.rightLabel - 1
}

// isLeftOf reports whether a row is to the left of the gutter of a route. An edge then meets it at
// the end of its text, and otherwise at its lifeline.
func (l *layout) isLeftOf(row int, r route) bool { return l.Rows[row].Actor < r.gutter }
