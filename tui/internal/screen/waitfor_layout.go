package screen

import (
	"cmp"
	"slices"
	"strings"

	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/keyfit"
	"conclave/util/text/phrase"
)

// This file lays out the wait-for graph. The transactions are boxes in one row. A wait between
// neighbours is an arrow in their gap, and any other is an arc below the boxes. WaitGraph.Txns
// lists the most important first, and its first CycleLen are the cycle of a deadlock. A schedule's
// precedence graph (IsPrecedence) has the same layout.
//
//	╭────╮  X(A)  ╭────╮        ╭────╮
//	│ T1 │───────▸│ T2 │        │ T3 │     boxes, and an arrow in a gap
//	╰──▴─╯  at n2 ╰────╯        ╰──┬─╯     ports: ▴ at a blocker, ┬ at a waiter
//	   ╰─────── S(B) at n1 ────────╯       an arc, and its label: the request and its site
//
// fitGraph tries ever narrower formats, and then fewer transactions, until these stages succeed:
//
//	orderTxns ─▸ connect ─▸ placeBoxes ─▸ placeArcs

// graphFormat says how much room the parts of a wait-for graph take.
type graphFormat struct {
	nameWidth, keyWidth int
	// widestKey is the width that a key may take if keyWidth does not tell it from the others.
	widestKey int

	isBrief     bool // "✗" for "✗ victim", and "n2" for "at n2"
	hasOnlyArcs bool // arcs need less width than arrows, and more rows

	keys *keyfit.Set // of the whole scene
}

// graphFormats is in order of preference.
var graphFormats = []graphFormat{
	{nameWidth: 20, keyWidth: unlimited, widestKey: unlimited},
	{nameWidth: 20, keyWidth: keyfit.MaxShort, widestKey: keyfit.Width},
	{nameWidth: 12, keyWidth: 12, widestKey: keyfit.MaxShort, isBrief: true},
	{nameWidth: 12, keyWidth: 12, widestKey: keyfit.MaxShort, isBrief: true, hasOnlyArcs: true},
	{nameWidth: 7, keyWidth: 6, widestKey: briefKeyWidth, isBrief: true},
	{nameWidth: 7, keyWidth: 6, widestKey: briefKeyWidth, isBrief: true, hasOnlyArcs: true},
}

// boxText returns the text in the box of a transaction, as in " alice retry ✗ wounded ".
func (f graphFormat) boxText(t *scene.WaitNode) spans {
	text := spans{{padded(phrase.Cut(t.Name, f.nameWidth)), style.Strong}}
	if t.Attempt != "" {
		text = append(text, span{t.Attempt + " ", style.Accent})
	}
	if t.Fate != "" && f.isBrief {
		text = append(text, span{"✗ ", style.Bad})
	} else if t.Fate != "" {
		text = append(text, span{"✗ " + t.Fate + " ", style.Bad})
	}
	return text
}

// request formats the mode and the key of a wait, as in "X(bob)".
func (f graphFormat) request(w *scene.WaitEdge) string {
	key := f.keys.FitBetween(w.Key, f.keyWidth, f.widestKey)
	// An edge of a precedence graph has no mode, and the mode of a wait may be unknown.
	if w.Mode == "" {
		return key
	}
	return w.Mode + "(" + key + ")"
}

// site names the node on which a request waits, as in "at n2".
func (f graphFormat) site(w *scene.WaitEdge) string {
	if f.isBrief || w.Node == "" {
		return w.Node
	}
	return "at " + w.Node
}

func (f graphFormat) label(w *scene.WaitEdge) string {
	return strings.TrimSpace(f.request(w) + " " + f.site(w))
}

// boxRows is the height of a box. The arcs begin in the row below.
const boxRows = 3

// waitBox is the box of a transaction.
type waitBox struct {
	txn   *scene.WaitNode
	text  spans
	x, w  int
	arrow *scene.WaitEdge // between this box and the next, in either direction; or nil
	arcs  []*waitArc
}

// waitArc is a line below the boxes. Each of its waiters waits for each of its blockers.
type waitArc struct {
	waiters, blockers []int // indexes of boxes
	first, last       int   // the outermost of those
	key, label        string
	isOver            bool // an abort has ended the waits
	isOnCycle         bool
	ink               style.Ink

	ports     []arcPort // from left to right
	y, labelX int
}

func (arc *waitArc) length() int { return arc.last - arc.first }

// left and right return the columns of an arc's ends, once it has its ports.
func (arc *waitArc) left() int  { return arc.ports[0].x }
func (arc *waitArc) right() int { return arc.ports[len(arc.ports)-1].x }

// arcPort is the column in which an arc meets a box.
type arcPort struct {
	x        int
	isWaiter bool
}

// graphLayout places a wait-for graph, or its most important transactions.
type graphLayout struct {
	graph  *scene.WaitGraph
	format graphFormat
	boxes  []waitBox  // from left to right
	arcs   []*waitArc // shortest first
	width  int
}

func (l *graphLayout) height() int {
	h := boxRows
	for _, arc := range l.arcs {
		h = max(h, arc.y+1)
	}
	return h
}

// minBoxAndGap is the least width that a transaction takes: a box of six columns, such as "│ T1 │",
// and a gap of two.
const minBoxAndGap = 8

// fitGraph returns the layout of as many transactions as fit in w columns and h rows. It returns
// nil if the cycle does not fit, or not even one wait.
func fitGraph(g *scene.WaitGraph, keys *keyfit.Set, w, h int) *graphLayout {
	formats := graphFormats
	if !slices.ContainsFunc(g.Waits, func(w scene.WaitEdge) bool { return keyfit.IsLong(w.Key) }) {
		// The first format differs from the second only in the width of long keys.
		formats = formats[1:]
	}
	// A wait needs two transactions.
	for n := min(len(g.Txns), w/minBoxAndGap); n >= max(g.CycleLen, 2); n-- {
		order := orderTxns(g, n)
		for _, format := range formats {
			format.keys = keys
			l := &graphLayout{graph: g, format: format}
			l.connect(order)
			isPlaced := len(order) > 1 && l.placeBoxes(w) && l.placeArcs()
			if isPlaced && l.height() <= h {
				return l
			}
		}
	}
	return nil
}

// orderTxns orders the first n transactions so that many waits are between neighbours, and lead to
// the right. It omits a transaction that has no wait with the others.
func orderTxns(g *scene.WaitGraph, n int) (order []*scene.WaitNode) {
	waitsFor := map[[2]uint64]bool{}
	for _, w := range g.Waits {
		waitsFor[[2]uint64{w.From.ID, w.To.ID}] = true
	}
	waits := func(a, b *scene.WaitNode) bool { return waitsFor[[2]uint64{a.ID, b.ID}] }
	var all, rest []*scene.WaitNode
	for i := range n {
		all = append(all, &g.Txns[i])
	}
	// A precedence graph is in order already, and includes the transactions without a conflict.
	if g.IsPrecedence {
		return all
	}
	for _, t := range all[g.CycleLen:] {
		isAdjacent := func(o *scene.WaitNode) bool { return waits(t, o) || waits(o, t) }
		if slices.ContainsFunc(all, isAdjacent) {
			rest = append(rest, t)
		}
	}
	// Sorting by ID keeps the order stable between steps.
	slices.SortFunc(rest, func(a, b *scene.WaitNode) int { return cmp.Compare(a.ID, b.ID) })
	// tryInsert moves the first matching transaction from rest to an index of order.
	tryInsert := func(at int, matches func(*scene.WaitNode) bool) bool {
		i := slices.IndexFunc(rest, matches)
		if i >= 0 {
			order = slices.Insert(order, at, rest[i])
			rest = slices.Delete(rest, i, i+1)
		}
		return i >= 0
	}
	blocksNone := func(t *scene.WaitNode) bool {
		return !slices.ContainsFunc(rest, func(o *scene.WaitNode) bool { return waits(o, t) })
	}
	// The order begins with the cycle, and grows at its ends by the first of these cases that has a
	// transaction t.
	order = slices.Clone(all[:g.CycleLen])
	for len(rest) > 0 {
		end := len(order)
		blocksLast := func(t *scene.WaitNode) bool { return waits(order[end-1], t) }
		waitsForFirst := func(t *scene.WaitNode) bool { return waits(t, order[0]) }
		waitsForLast := func(t *scene.WaitNode) bool { return waits(t, order[end-1]) }
		switch {
		case end > 0 && tryInsert(end, blocksLast):
		case end > 0 && tryInsert(0, waitsForFirst):
		case end > 0 && tryInsert(end, waitsForLast):
		case tryInsert(end, blocksNone):
			// The inserted transaction starts a new chain.
		default:
			// Only cycles are left.
			order = append(order, rest[0])
			rest = rest[1:]
		}
	}
	return order
}

// connect creates the boxes, and an arrow or an arc for each wait between them.
func (l *graphLayout) connect(order []*scene.WaitNode) {
	index := map[uint64]int{}
	for i, t := range order {
		index[t.ID] = i
		l.boxes = append(l.boxes, waitBox{txn: t, text: l.format.boxText(t)})
	}
	// Waiters are taken from the left, so that an arrow to the right gets its gap first.
	for waiter := range l.boxes {
		// Waits of this waiter that look alike share one of its arcs.
		var own []*waitArc
		for i := range l.graph.Waits {
			w := &l.graph.Waits[i]
			if w.From.ID != order[waiter].ID {
				continue
			}
			blocker, isShown := index[w.To.ID]
			if !isShown {
				continue
			}
			left := &l.boxes[min(waiter, blocker)]
			isNeighbour := waiter == blocker-1 || waiter == blocker+1
			if isNeighbour && left.arrow == nil && !l.format.hasOnlyArcs {
				left.arrow = w
				continue
			}
			arc := &waitArc{
				waiters: []int{waiter}, key: w.Key, label: l.format.label(w),
				isOver: w.IsOver, isOnCycle: isOnCycle(l.graph, w), ink: waitInk(l.graph, w),
			}
			if k := slices.IndexFunc(own, arc.looksLike); k >= 0 {
				arc = own[k]
			} else {
				own = append(own, arc)
			}
			arc.blockers = append(arc.blockers, blocker)
		}
		for _, arc := range own {
			l.addArc(arc)
		}
	}
	l.attachArcs()
}

// attachArcs lists each arc in the boxes that it meets, and sorts the arcs by length.
func (l *graphLayout) attachArcs() {
	for _, arc := range l.arcs {
		ends := slices.Concat(arc.waiters, arc.blockers)
		arc.first, arc.last = slices.Min(ends), slices.Max(ends)
		for _, i := range ends {
			l.boxes[i].arcs = append(l.boxes[i].arcs, arc)
		}
	}
	slices.SortStableFunc(l.arcs, func(a, b *waitArc) int { return a.length() - b.length() })
}

func (arc *waitArc) looksLike(other *waitArc) bool {
	return arc.key == other.key &&
		arc.label == other.label &&
		arc.isOver == other.isOver &&
		arc.isOnCycle == other.isOnCycle
}

// addArc adds the arc of one waiter, or adds that waiter to the arc of an equal request. The edges
// of a precedence graph are never shared, because each is a conflict of its own.
func (l *graphLayout) addArc(arc *waitArc) {
	for _, other := range l.arcs {
		isEqualRequest := other.looksLike(arc) && slices.Equal(other.blockers, arc.blockers)
		if isEqualRequest && !l.graph.IsPrecedence {
			other.waiters = append(other.waiters, arc.waiters...)
			return
		}
	}
	l.arcs = append(l.arcs, arc)
}

// placeBoxes sets the columns of the boxes, and reports whether they fit in w. The gaps between
// them widen for the labels of the arcs, as far as there is room.
func (l *graphLayout) placeBoxes(w int) bool {
	const minGap, minArrow, widthPerPort = 2, 6, 2
	gaps := make([]int, len(l.boxes)-1)
	used := 0
	for i := range l.boxes {
		b := &l.boxes[i]
		b.w = boxBorders + max(b.text.width(), phrase.Width(b.txn.Label), widthPerPort*len(b.arcs))
		used += b.w
	}
	for i := range gaps {
		gaps[i] = minGap
		if arrow := l.boxes[i].arrow; arrow != nil {
			request, site := l.format.request(arrow), l.format.site(arrow)
			labelWidth := max(phrase.Width(request), phrase.Width(site))
			gaps[i] = max(labelWidth+labelPadding, minArrow)
		}
		used += gaps[i]
	}
	// The narrowest gaps grow first, a column at a time, until each would hold the widest label of
	// an arc.
	wantedGap := minArrow + labelPadding
	for _, arc := range l.arcs {
		wantedGap = max(wantedGap, phrase.Width(arc.label)+labelPadding)
	}
	for width := minGap; width < wantedGap; width++ {
		for i := range gaps {
			if gaps[i] == width && used < w {
				gaps[i]++
				used++
			}
		}
	}
	for i, gap := range gaps {
		l.boxes[i+1].x = l.boxes[i].x + l.boxes[i].w + gap
	}
	l.width = used
	return used <= w
}

// placeArcs gives each arc its ports and a row, and reports whether all labels fit.
func (l *graphLayout) placeArcs() bool {
	for i := range l.boxes {
		b := &l.boxes[i]
		// The ports of a box are in this order, so that nested arcs do not cross: the arcs from the
		// left, shortest first; those that go on to both sides; and the arcs to the right, longest
		// first.
		position := func(arc *waitArc) int {
			// The shortness is at least 1.
			shortness := len(l.boxes) - arc.length()
			switch i {
			case arc.last:
				return -shortness
			case arc.first:
				return shortness
			}
			return 0
		}
		slices.SortStableFunc(b.arcs, func(x, y *waitArc) int { return position(x) - position(y) })
		for k, arc := range b.arcs {
			// The ports are evenly spaced.
			x := b.x + (k+1)*b.w/(len(b.arcs)+1)
			arc.ports = append(arc.ports, arcPort{x: x, isWaiter: slices.Contains(arc.waiters, i)})
		}
	}
	// Each arc takes the first free row, so the short arcs are on top.
	for i, arc := range l.arcs {
		overlaps := func(o *waitArc) bool {
			return o.y == arc.y && o.left() < arc.right() && arc.left() < o.right()
		}
		arc.y = boxRows
		for slices.ContainsFunc(l.arcs[:i], overlaps) {
			arc.y++
		}
	}
	for _, arc := range l.arcs {
		if fits := l.placeLabel(arc); !fits {
			return false
		}
	}
	return true
}

// placeLabel puts the label of an arc in its longest part that no other line meets, and reports
// whether it fits there.
func (l *graphLayout) placeLabel(arc *waitArc) bool {
	// In these columns a vertical line meets or crosses the arc.
	var columns []int
	for _, other := range l.arcs {
		for _, port := range other.ports {
			// The vertical lines of an arc run from the boxes down to its own row.
			reachesRow := other.y >= arc.y
			if reachesRow && arc.left() <= port.x && port.x <= arc.right() {
				columns = append(columns, port.x)
			}
		}
	}
	slices.Sort(columns)
	// The longest part between two of these columns gets the label.
	start := 0
	room := 0
	for i := range len(columns) - 1 {
		if n := columns[i+1] - columns[i] - 1; n > room {
			start = columns[i] + 1
			room = n
		}
	}
	const padding = 4 // a space and a piece of the line on each side
	if arc.label != "" && phrase.Width(arc.label)+padding <= room {
		arc.label = padded(arc.label)
	}
	arc.labelX = start + centred(phrase.Width(arc.label), room)
	return phrase.Width(arc.label) <= room
}
