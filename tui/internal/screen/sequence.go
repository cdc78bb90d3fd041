package screen

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"conclave/engine/view"
	"conclave/internal/protocol"
	"conclave/internal/text/phrase"
	"conclave/repl/diagram"
	"conclave/tui/canvas"
	"conclave/tui/internal/detail"
	"conclave/tui/scene"
	"conclave/tui/style"
)

// The sequence diagram hangs below the cards, which head its lifelines. It shows the transactions in
// focus, and then the messages in flight. The client has no lifeline, because the results show it.

// event is an arrow, or a note on one lifeline.
type event struct {
	diagram.Item
	from, to string // to is "" for a note
	txn      uint64
	seq      uint64
	order    uint64 // merges diagrams: the lowest seq from here on, so that each keeps its own order
	time     time.Duration
	lives    map[string]diagram.Life // of its own diagram, after it
	inFlight *message
}

// density says how a diagram is shortened.
type density struct {
	omitsNotes   bool // including a node's messages to itself
	omitsRecords bool // and their replication, because the cards show them too
	joinsArrows  bool // equal messages to or from one node share a row
}

// densities lists the ways to draw a diagram, longest first.
var densities = []density{{}, {omitsNotes: true}, {true, false, true}, {true, true, true}}

func (p *painter) sequencePicture() picture {
	events := p.sequenceEvents()
	pic := picture{needsCards: true, first: Bottom, wants: min(len(p.s.Network.Messages), 4)}
	if p.s.Step.IsRequested {
		pic.wants = len(arrangeRows(events, densities[2]))
	}
	pic.draw = func(a canvas.Area) { p.drawSequence(a, events) }
	return pic
}

var fates = map[string]diagram.Kind{detail.Lost: diagram.Lost, detail.Refused: diagram.Refused}

// sequenceEvents returns the events of the diagram in order.
func (p *painter) sequenceEvents() (events []event) {
	diagrams := p.s.Step.Diagrams
	if diagrams == nil && p.s.Diagram != nil {
		diagrams = []*diagram.Diagram{p.s.Diagram}
	}
	for _, d := range diagrams {
		events = append(events, eventsOf(d)...)
	}
	slices.SortStableFunc(events, func(a, b event) int { return cmp.Compare(a.order, b.order) })
	// A crash or a recovery is in the diagram of every transaction that it affects.
	events = slices.CompactFunc(events, func(a, b event) bool {
		return a.txn != b.txn && a.Kind == b.Kind && a.from == b.from &&
			(a.Kind == diagram.Crash || a.Kind == diagram.Recovery)
	})
	// Messages that no diagram has, such as those of an election, are drawn if the step had no other.
	if !slices.ContainsFunc(events, func(e event) bool { return e.seq >= p.s.Step.From }) {
		for _, m := range p.s.Network.Last {
			e := event{from: m.From, to: m.To, seq: p.s.Step.From, time: m.At}
			e.Kind, e.Labels, e.Tone = cmp.Or(fates[m.Fate], diagram.Arrow), []string{m.Words}, m.Tone
			events = append(events, e)
		}
	}
	for _, m := range p.messagesInFlight() {
		events = append(events, event{from: m.From, to: m.To, inFlight: &m})
	}
	return events
}

// eventsOf returns the events between the nodes of a diagram. A message is drawn where it ends, and
// a log record where it is synced, so that each appears once.
func eventsOf(d *diagram.Diagram) (events []event) {
	const maxRows = 200
	for _, row := range d.Rows[max(len(d.Rows)-maxRows, 0):] {
		lives := map[string]diagram.Life{}
		for i, life := range row.Lives {
			lives[d.Columns[i].Name] = life
		}
		for _, item := range row.Items {
			e := event{Item: item, from: d.Columns[item.From].Name, txn: d.Txn, seq: row.Seq}
			e.time, e.lives = time.Duration(row.Time), lives
			switch item.Kind {
			case diagram.Leaves, diagram.UnderWay, diagram.LocalResult, diagram.Again:
				continue
			case diagram.Point:
				if len(d.Participants) < 2 { // its only record says as much
					continue
				}
			case diagram.Arrow, diagram.Arrives, diagram.Lost, diagram.Refused:
				e.to = d.Columns[item.To].Name
			case diagram.Synced, diagram.Gone:
				events = slices.DeleteFunc(events, func(old event) bool {
					return old.Kind == diagram.Written && old.from == e.from &&
						(e.Kind == diagram.Gone || shortest(old.Labels) == shortest(e.Labels))
				})
			}
			if e.from != diagram.Client && e.to != diagram.Client {
				events = append(events, e)
			}
		}
	}
	lowest := uint64(math.MaxUint64)
	for i := range slices.Backward(events) {
		lowest = min(lowest, events[i].seq)
		events[i].order = lowest
	}
	return events
}

func shortest(labels []string) string { return labels[len(labels)-1] }

// fitRows arranges the events at the lowest density at which h rows show them all, or else at least
// those of this step.
func (p *painter) fitRows(events []event, h int) (rows [][]event) {
	for _, d := range densities[:3] {
		if rows = arrangeRows(events, d); len(rows) <= h {
			return rows
		}
	}
	if !p.s.Step.IsRequested && rows[len(rows)-h-1][0].seq < p.s.Step.From {
		return rows
	}
	return arrangeRows(events, densities[3])
}

func arrangeRows(events []event, d density) (rows [][]event) {
	for _, e := range events {
		isNote := e.Kind == diagram.Itself || e.from == e.to ||
			e.Kind == diagram.Word && (e.Tone == diagram.Dim || e.Tone == diagram.Plain)
		isRecord := e.Kind == diagram.Written || e.Kind == diagram.Synced ||
			e.txn != 0 && strings.HasPrefix(e.Labels[0], protocol.MessageName(view.MsgAppendEntries))
		if e.inFlight == nil && (d.omitsNotes && isNote || d.omitsRecords && isRecord) {
			continue
		}
		n := len(rows) - 1
		switch {
		case n >= 0 && e.Kind == diagram.Point && len(rows[n]) == 1 &&
			rows[n][0].Kind == diagram.Synced && rows[n][0].from == e.from:
			e.Labels = []string{shortest(rows[n][0].Labels) + ": " + e.Labels[0], e.Labels[0]}
			rows[n][0] = e
		case n >= 0 && !slices.ContainsFunc(rows[n], func(o event) bool { return !d.canShareRow(&o, &e) }):
			rows[n] = append(rows[n], e)
		default:
			rows = append(rows, []event{e})
		}
	}
	return rows
}

func (d density) canShareRow(a, b *event) bool {
	switch {
	case a.inFlight != nil || b.inFlight != nil || a.txn != b.txn:
		return false
	case a.to == "" || b.to == "":
		return a.Kind == b.Kind && a.from != b.from &&
			(a.Kind == diagram.Synced || a.Kind == diagram.Written)
	}
	return d.joinsArrows && a.Kind == b.Kind && shortest(a.Labels) == shortest(b.Labels) &&
		(a.from == b.from) != (a.to == b.to)
}

// drawSequence draws the last rows that fit, or earlier ones if the user has scrolled.
func (p *painter) drawSequence(a canvas.Area, events []event) {
	rows := p.fitRows(events, a.H)
	omitted := len(slices.Concat(arrangeRows(events, density{})...)) - len(slices.Concat(rows...))
	last := max(len(rows)-a.H, 0)
	first := min(max(last-*p.scroll(), 0), last)
	if i := slices.IndexFunc(rows, func(r []event) bool { return r[0].inFlight.isSelected() }); i >= 0 {
		first = min(first, i)
	}
	lives, txn, at := map[uint64]map[string]diagram.Life{}, uint64(0), time.Duration(0)
	for i := range first + a.H {
		isPast := i < len(rows) && rows[i][0].inFlight == nil
		if isPast && rows[i][0].lives != nil {
			lives[rows[i][0].txn] = rows[i][len(rows[i])-1].lives
		}
		y := i - first
		if y < 0 {
			continue
		}
		p.drawLifelines(a, y, slices.Collect(maps.Values(lives)), isPast)
		e, margin := new(event), span{"", style.Dim}
		if i < len(rows) {
			e = &rows[i][0]
			p.drawSequenceRow(a, y, slices.Clone(rows[i]))
		}
		switch {
		case y == 0 && first > 0:
			margin.text = fmt.Sprintf("↑ %d above", first)
		case y == a.H-1 && first < last:
			margin.text = fmt.Sprintf("↓ %d below", last-first)
		case y == a.H-1 && omitted > 0:
			margin.text = moreLabel(omitted, "event", 0)
		case e.inFlight != nil:
			margin.text = fmt.Sprint("m", e.inFlight.ID)
		case e.txn != txn && e.txn != 0:
			txn, margin = e.txn, span{phrase.Txn(e.txn) + " " + p.s.Step.Owners[e.txn], style.Strong}
		case isPast && phrase.Duration(e.time) != phrase.Duration(at):
			at, margin.text = e.time, phrase.Duration(e.time)
		}
		if y == 0 && p.ui.Focus.Panel == Diagram {
			margin = span{"[" + cmp.Or(strings.TrimSpace(margin.text), "diagram") + "]", style.Accent}
		}
		if len(p.cards) > 0 {
			a.PutIn(1, y, p.cards[0].lifeline()-1, margin.text, margin.ink)
		}
	}
}

// drawLifelines draws one row of lifelines: in the state that the diagrams give them in the past,
// and otherwise in the state of their cards.
func (p *painter) drawLifelines(a canvas.Area, y int, lives []map[string]diagram.Life, isPast bool) {
	for _, c := range p.cards {
		life := diagram.Up
		for _, of := range lives {
			life = max(life, of[c.node.Name])
		}
		switch isDown := c.node.State == view.NodeDown; {
		case isPast && life == diagram.Down || !isPast && isDown:
			a.Put(c.lifeline(), y, "┊", style.Line)
		case life == diagram.InDoubt:
			a.Put(c.lifeline(), y, "║", style.Doubt)
		default:
			a.Put(c.lifeline(), y, "│", style.Line)
		}
	}
}

// columnsOf returns the columns at which an event starts and ends. A node without a card is at the
// edge of the screen, and prefix then names it.
func (p *painter) columnsOf(e *event) (x1, x2 int, prefix string) {
	x1, x2 = -1, -1
	for _, c := range p.cards {
		if c.node.Name == e.from {
			x1 = c.lifeline()
		}
		if c.node.Name == cmp.Or(e.to, e.from) {
			x2 = c.lifeline()
		}
	}
	switch right := p.c.W - 1; {
	case x1 < 0 && (e.to == "" || e.to == e.from):
		return right, right, e.from + ": "
	case x1 < 0 && x2 < 0:
		return p.c.W / 3, right, e.from + " to " + e.to + ": "
	case x1 < 0:
		return right, min(x2, right), "from " + e.from + ": "
	case x2 < 0:
		return x1, right, "to " + e.to + ": "
	}
	return x1, x2, ""
}

func (p *painter) drawSequenceRow(a canvas.Area, y int, row []event) {
	// Of two arrows that overlap, the longer is drawn first, and has its label where it is alone.
	length := func(e event) int { x1, x2, _ := p.columnsOf(&e); return max(x1-x2, x2-x1) }
	slices.SortStableFunc(row, func(a, b event) int { return length(b) - length(a) })
	for i := range row {
		e := &row[i]
		x1, x2, prefix := p.columnsOf(e)
		ink := inkOf(e.Tone)
		if isNew := e.seq >= p.s.Step.From; isNew && e.Tone != diagram.Dim {
			ink = highlight(ink, true)
		} else if e.Kind != diagram.Point && e.Kind != diagram.Crash {
			ink = style.Dim
		}
		switch {
		case e.inFlight != nil:
			m := *e.inFlight
			m.prefix = prefix
			if prefix != "" && x1 != x2 && length(*e) < phrase.Width(m.fullLabel())+5 { // no room on the arrow
				a.PutRight(min(x1, x2), y, m.fullLabel()+" ", m.ink())
				m.Message, m.prefix, m.focused = &scene.Message{Tone: m.Tone}, "", false
			}
			drawMessage(a, y, x1, x2, m)
		case x1 == x2:
			p.drawNote(a, y, e, ink, len(row) > 1)
		default:
			from, to := min(x1, x2), max(x1, x2)
			for k := range row[i+1:] {
				o1, o2, _ := p.columnsOf(&row[i+1+k])
				if lo, hi := min(o1, o2), max(o1, o2); lo == from && hi < to {
					from = hi
				} else if hi == to && lo > from {
					to = lo
				}
			}
			drawDelivered(a, y, x1, x2, e.Kind, ink)
			drawArrowLabel(a, y, from, to, e, prefix, ink)
		}
	}
}

// drawDelivered draws the line of a message that has arrived, or has been lost or refused.
func drawDelivered(a canvas.Area, y, x1, x2 int, kind diagram.Kind, ink style.Ink) {
	a.Across(min(x1, x2)+1, max(x1, x2), y, "─", ink)
	joint, head, at := "├", "▸", x2-1
	if x2 < x1 {
		joint, head, at = "┤", "◂", x2+1
	}
	if kind == diagram.Lost || kind == diagram.Refused {
		head, ink = "✗", style.Bad
	}
	if a.Sign(x2, y) == "─" { // a longer arrow passes
		a.Put(x2, y, "┼", ink)
	}
	a.Put(x1, y, joint, ink)
	a.Put(at, y, head, ink)
}

// drawArrowLabel draws the longest label that fits between two columns. A label that does not fit
// at all extends to the left.
func drawArrowLabel(a canvas.Area, y, from, to int, e *event, prefix string, ink style.Ink) {
	fate := map[diagram.Kind]string{diagram.Lost: ", lost", diagram.Refused: ", node down"}[e.Kind]
	var variants []spans
	for _, suffix := range []string{fate, ""} {
		for _, l := range e.Labels {
			variants = append(variants, spans{{" " + prefix + l + suffix + " ", ink}})
		}
	}
	w := to - from - 3
	label := firstFit(w, variants...)
	if prefix != "" && label.width() > w {
		label.draw(a, max(from-label.width(), 0), y, label.width())
		return
	}
	label.draw(a, from+2+max(w-label.width(), 0)/2, y, w)
}

var noteSymbols = map[diagram.Kind]string{
	diagram.Written: "○", diagram.Synced: "●", diagram.Gone: "✗", diagram.Point: "◆",
	diagram.Crash: "✗", diagram.Recovery: "↻", diagram.Blocked: "⋮",
}

// drawNote draws an event on one lifeline, with its label on the right, or else on the left. A rule
// across the picture marks the commit point: the transaction can abort above it, and not below.
func (p *painter) drawNote(a canvas.Area, y int, e *event, ink style.Ink, isShared bool) {
	x, _, prefix := p.columnsOf(e)
	for i := 0; e.Kind == diagram.Point && len(p.cards) > 0 && i < a.W; i++ {
		if i > p.cards[0].lifeline() && a.Sign(i, y) == " " {
			a.Put(i, y, "·", style.Good)
		}
	}
	if symbol := noteSymbols[e.Kind]; symbol != "" {
		a.Put(x, y, symbol, ink)
	} else if e.to != "" || e.Kind == diagram.Itself {
		prefix += "↺ "
	}
	var variants []spans
	for _, l := range e.Labels {
		variants = append(variants, spans{{" " + prefix + l + " ", ink}})
	}
	right := a.W - x
	if isShared {
		right = min(right, a.W/max(len(p.cards), 1))
	}
	label := firstFit(right, variants...)
	if isSentence := e.Kind != diagram.Synced && e.Kind != diagram.Written; !isShared && x > a.W/2 &&
		(label.width() > right || isSentence && variants[0].width() > right) {
		label = firstFit(x-a.W/5, variants...)
		label.draw(a, max(x-label.width(), 0), y, x)
		return
	}
	if x+label.width() == a.W { // only its padding is beyond the edge
		label[0].text = strings.TrimSuffix(label[0].text, " ")
	}
	label.draw(a, x+1, y, right)
}
