package screen

import (
	"cmp"
	"math"
	"slices"

	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/repl/diagram"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

// The sequence diagram is below the cards, at which its lifelines start. It shows the transactions
// in focus, the crashes and the messages in flight. Package sequence has their events, and the
// files sequence_*.go arrange, shorten and draw those. This file puts the parts together, and draws
// the lifelines:
//
//	margin     n1              n2
//	T4 alice   ├─── PREPARE ──▸│            a message
//	           │               ● PREPARED   a note: an event on one lifeline
//	2ms        ✗ crash         ║            ║ is a node that is in doubt
//	           ┊               ║            ┊ is a node that is down
//
// A row holds one event, or equal events of several nodes; it is never empty. A row of equal
// messages is a fan.

type event = sequence.Event

// newSequence returns the events of the transactions in focus, of the faults, and of the messages
// in flight.
func (p *painter) newSequence() *sequence.Merged {
	step, facts := &p.s.Step, &p.s.Step.Facts
	in := sequence.Input{
		Tail:           &facts.Tail,
		Keys:           p.sceneKeys(),
		ActionStart:    step.From,
		StepNotes:      facts.StepNotes,
		StatementStart: step.Start,
		Txns:           step.Focus.Txns,
		Account:        facts.Account,
		ShowsAccount:   p.drawsAccount(),
	}
	diagrams := step.Diagrams
	// Without a transaction in focus, the scene may still have the diagram of an election.
	if diagrams == nil && p.s.Diagram != nil {
		diagrams = []*diagram.Diagram{p.s.Diagram}
	}
	isAccountOutsideFocus := step.Diagram != nil && !slices.Contains(diagrams, step.Diagram)
	if p.listsAccount() && isAccountOutsideFocus {
		diagrams = []*diagram.Diagram{step.Diagram}
	}
	for _, d := range diagrams {
		in.Charts = append(in.Charts, d.Chart())
	}
	for _, m := range p.s.Network.Messages {
		in.InFlight = append(in.InFlight, sequence.Flight{ID: m.ID, From: m.From, To: m.To})
	}
	return sequence.Merge(&in)
}

// drawsAccount reports whether the diagram is that of the whole account, and not that of the latest
// step. It is if the account's steps are listed below it, or if the transaction has just ended and
// no caption describes it (IsEnding).
func (p *painter) drawsAccount() bool { return p.listsAccount() || p.s.Step.IsEnding }

// sequencePicture returns the sequence diagram, with the rows that it asks of the cards.
func (p *painter) sequencePicture() picture {
	d := p.newSequenceDiagram(p.newSequence())
	heights := d.heights()
	pic := picture{isSequence: true, defaultTop: Bottom, claim: d.claim(heights)}
	hasFaultInAccount := p.account() != nil && len(p.account().Faults) > 0
	isFault := func(e event) bool { return e.IsFault() }
	pic.hasFault = hasFaultInAccount || slices.ContainsFunc(d.Events, isFault)
	if p.s.Step.IsRequested {
		pic.claim = append(pic.claim, anyHeightUpTo(levelEssential, heights[levelBackground])...)
	}
	// The count of the omitted events needs a row.
	if len(d.Events)+d.NumOmitted > 0 {
		pic.claim = append(pic.claim, request{levelEssential, 1})
	}
	// After a fault, the events that have decided the outcome go before the cards, which keep a
	// row for each part.
	if p.s.Step.IsEnding && hasFaultInAccount {
		pic.wantedHeight = len(d.arrange(d.decisiveRounds(), sharedRows))
		// The cards of replicas repeat each other, so the rest of the account goes first too.
		if p.s.Groups != nil {
			pic.wantedHeight = heights[levelEssential]
		}
	}
	// The list is about the diagram, so the cards keep only two rows inside their borders.
	if p.listsAccount() {
		pic.wantedHeight = heights[levelEssential]
		pic.minCardHeight = boxBorders + 2
	}
	pic.claimWithin = d.claimWithin
	pic.draw = func(a canvas.Area) { p.drawSequence(a, d) }
	return pic
}

// claim returns the heights at which the diagram shows one more round. Any height in between
// would only show an optional event.
func (d *sequenceDiagram) claim(heights levelRows) claim {
	screenRows := d.p.c.H
	c := anyHeightUpTo(levelEssential, min(heights[levelEssential], screenRows))
	chosen := d.roundsUpTo(levelEssential)
	numRows := heights[levelEssential]
	// Where a round of several rows does not fit, later rounds of one row take its place. gaps has
	// the height that they reach for each such round.
	var gaps []int
	for _, r := range d.rounds {
		l := importance[d.topics[r]]
		if l == levelOptional || numRows >= screenRows {
			break
		}
		if chosen[r] {
			continue
		}
		chosen.add(r)
		added := len(d.arrange(chosen, sharedRows)) - numRows
		if added > 1 {
			gaps = append(gaps, numRows)
		} else if added == 1 {
			for i := range gaps {
				gaps[i]++
				c = append(c, request{l, gaps[i]})
			}
		}
		numRows += added
		c = append(c, request{l, numRows})
	}
	return append(c, anyHeightUpTo(levelOptional, min(heights[levelOptional], screenRows))...)
}

// claimWithin returns a claim to the rows that the diagram shows at height h, each at the level of
// its events. The essential rows have been granted already, and so go first.
func (d *sequenceDiagram) claimWithin(h int) claim {
	rows, _ := d.fit(h)
	var heights levelRows
	for l := range heights {
		chosen := roundSet{}
		for _, e := range slices.Concat(rows...) {
			isListed := d.p.listsAccount() && e.IsInAccount()
			if importance[d.topics[e.Round]] <= level(l) || isListed {
				chosen.add(e.Round)
			}
		}
		heights[l] = min(len(d.arrange(chosen, sharedRows)), h)
	}
	return append(heights.claim(), anyHeightUpTo(levelRequested, heights[levelEssential])...)
}

// isInFlight reports whether a row is that of a message in flight, which never shares its row.
func isInFlight(row []event) bool { return len(row) > 0 && row[0].Kind == sequence.InFlight }

// visibleRows returns which rows a picture of height h shows: the last ones, unless the user has
// scrolled up, or has selected a message above them.
func (p *painter) visibleRows(rows [][]event, h int) visibleRange {
	visible := p.visibleRange(len(rows), h, Bottom)
	isSelected := func(row []event) bool {
		return isInFlight(row) && p.ui.Focus == Focus{Wire, row[0].FlightIndex}
	}
	if i := slices.IndexFunc(rows[:visible.above], isSelected); i >= 0 {
		visible.below += visible.above - i
		visible.above = i
	}
	return visible
}

// drawSequence draws the visible rows. The lifelines go on below the last event.
func (p *painter) drawSequence(a canvas.Area, d *sequenceDiagram) {
	// Without cards, there is no lifeline to draw on.
	if len(p.cards) == 0 {
		return
	}
	all, numOmitted := d.fit(a.H)
	visible := p.visibleRows(all, a.H)
	rows := make([][]event, a.H)
	copy(rows, all[visible.above:])
	steps := stepNumbers(rows)
	margins := p.margins(rows, visible, steps, p.omittedLabels(d.Merged, numOmitted))
	cursors := make([]uint64, len(p.cards))
	for _, row := range all[:visible.above] {
		p.advance(cursors, row)
	}
	for y, row := range rows {
		p.advance(cursors, row)
		for i, c := range p.cards {
			line := lifelineAt(d.Merged, c.node, cursors[i])
			a.Put(c.lifelineX, y, line.Text, line.Ink)
		}
		p.drawSequenceRow(a, y, row)
		p.drawMargin(a, y, margins[y], steps[y])
	}
}

// lifelineAt returns the lifeline of a node just after trace event seq.
func lifelineAt(s *sequence.Merged, n *scene.Node, seq uint64) span {
	isDownNow := n.State == view.NodeDown
	switch {
	case s.IsDownAt(n.Name, seq, isDownNow):
		return span{"┊", style.Line}
	case s.IsInDoubtAt(n.Name, seq):
		return span{"║", style.Doubt}
	}
	return span{"│", style.Line}
}

// advance moves the cursors past a row. A card's cursor is the trace event that its lifeline has
// reached. The lifeline is drawn in the node's state at that event, and below the last row in its
// present state.
func (p *painter) advance(cursors []uint64, row []event) {
	// Every lifeline reaches the row's earliest event, or the end if the row is empty.
	position := uint64(math.MaxUint64)
	for _, e := range row {
		position = min(position, e.Seq)
	}
	for i, c := range p.cards {
		cursors[i] = max(cursors[i], position)
		for _, e := range row {
			// A message touches its receiver's lifeline only where it arrives: not if it is lost,
			// in flight, or only being sent.
			if arrivesHere := e.To == c.node.Name && e.Touches(e.To); arrivesHere {
				cursors[i] = max(cursors[i], e.EndSeq)
			} else if e.From == c.node.Name {
				cursors[i] = max(cursors[i], e.Seq)
			}
		}
	}
}

func (p *painter) lacksCard(node string) bool {
	return !slices.ContainsFunc(p.cards, func(c *card) bool { return c.node.Name == node })
}

// columnOf returns the column of a node's lifeline. A node without a card is where its card would
// be: before the first lifeline, between two cards, or at the right edge.
func (p *painter) columnOf(node string) int {
	for i, c := range p.cards {
		order := p.s.Names.Compare(node, c.node.Name)
		switch {
		case order == 0:
			return c.lifelineX
		case order < 0 && i == 0:
			return c.lifelineX - arrowheadWidth
		case order < 0:
			return c.x
		}
	}
	return p.c.W - 1
}

// arrowOf returns the columns at which an event starts and ends, which are equal for a note. prefix
// is for the event's label, and names those of its nodes that have no card.
func (p *painter) arrowOf(e *event) (ar arrow, prefix string) {
	to := cmp.Or(e.To, e.From)
	ar = arrow{p.columnOf(e.From), p.columnOf(to)}
	lastColumn := p.c.W - 1
	switch {
	case p.lacksCard(e.From) && to == e.From:
		return arrow{lastColumn, lastColumn}, e.From + ": "
	case p.lacksCard(e.From) && p.lacksCard(to):
		// The arrow touches no lifeline, and takes the right two thirds of the row.
		return arrow{p.c.W / 3, lastColumn}, e.From + " to " + to + ": "
	case p.lacksCard(e.From):
		prefix = "from " + e.From + ": "
	case p.lacksCard(to):
		prefix = "to " + to + ": "
	}
	return ar, prefix
}

// inkOfEvent returns the style of an event. Events before the dashboard's latest step are dim,
// except commit points, crashes, and those that the account on the screen describes. Routine
// events, such as heartbeats, are not highlighted even if they are new.
func (p *painter) inkOfEvent(e *event) style.Ink {
	isDescribed := p.drawsAccount() && e.IsInAccount()
	switch {
	case e.EndsAtOrAfter(p.s.Step.From) && e.Effect != sequence.Routine:
		return highlight(inkOf(e.Effect.Tone()), true)
	case e.Kind == sequence.CommitPoint, e.Kind == sequence.Crash, isDescribed:
		return inkOf(e.Effect.Tone())
	}
	return style.Dim
}

func (p *painter) drawSequenceRow(a canvas.Area, y int, row []event) {
	if isFan := len(row) > 1 && !row[0].IsMark(); isFan {
		p.drawFan(a, y, row)
		return
	}
	for i := range row {
		e := &row[i]
		ar, _ := p.arrowOf(e)
		switch {
		case e.Kind == sequence.InFlight:
			p.drawInFlight(a, y, e)
		case e.Kind == sequence.RepeatCount, e.IsNetworkChange():
			p.drawAcross(a, y, e)
		case ar.from != ar.to:
			p.drawArrow(a, y, e)
		case len(row) > 1:
			p.drawSymbol(a, y, e).drawOnRight(p.roomAfter(ar.from, row))
		default:
			p.drawNote(a, y, e)
		}
	}
}
