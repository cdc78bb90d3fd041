package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/keyfit"
	"conclave/util/text/phrase"
)

// This file draws the table: its margin, and each card's entries and border. The top border has the
// node's name, keys and state, and the bottom border counts what the card has no rows for.

// drawCards draws the table. If the user has scrolled the selected card, the table is a window on
// all rows of that card.
func (p *painter) drawCards() {
	h := p.at.cards.H - boxBorders
	rows := p.table
	rowsAbove := 0
	if c := p.selectedCard(); c != nil && p.ui.State.cards.scroll > 0 && c.allRows().height() > h {
		rows = c.allRows()
		// The scroll position counts from 1, because 0 means not scrolled.
		rowsAbove = min(p.ui.State.cards.scroll-1, rows.height()-h)
		c.scrollNote = fmt.Sprintf("↑%d ↓%d ", rowsAbove, rows.height()-h-rowsAbove)
	}
	p.drawLabels(rows, -rowsAbove)
	for i, c := range p.cards {
		a := p.c.At(canvas.Rect{X: c.x, Y: p.at.cards.Y, W: c.w, H: p.at.cards.H})
		frame, ink := p.borderOf(c.node)
		omitted := c.drawParts(a.Box(frame, ink), rows, -rowsAbove)
		p.drawCardTitle(a, c)
		jointX := 0
		if p.picture.isSequence && p.at.picture.H > 0 {
			jointX = c.lifelineX - c.x
			joint := "┬"
			if frame == canvas.Double {
				joint = "╤"
			}
			a.Put(jointX, a.H-1, joint, ink)
		}
		const frameWidth = 3 // the two corners, and the space before the note
		w := a.W - frameWidth - phrase.Width(c.scrollNote)
		if note := c.scrollNote + omitted.describe(w, w-jointX); note != "" {
			a.PutRight(a.W-1, a.H-1, " "+note, style.Dim)
		}
		followsPartition := i > 0 && p.sideOf(c.node.Name) != p.sideOf(p.cards[i-1].node.Name)
		if followsPartition {
			p.c.At(p.at.cards).Column(c.x-1, 0, a.H, "╱╱", style.Bad)
		}
	}
}

// drawLabels draws the margin. top is the row of the first part, which is negative in a scrolled
// table.
func (p *painter) drawLabels(t tableRows, top int) {
	a := p.c.At(canvas.Rect{Y: p.at.cards.Y + 1, W: p.margin, H: p.at.cards.H - boxBorders})
	for pt, rows := range t {
		if first := max(top, 0); first < top+rows {
			label := longestFit(a.W, partNames[pt].label, partNames[pt].shortLabel)
			a.PutRight(a.W, first, label, style.Dim)
		}
		top += rows
	}
	// Without its row, a reader could not tell whether there are no locks, or no room for them.
	const noLocks = "no locks"
	hasLocks := func(n scene.Node) bool { return len(n.Locks)+n.LocksHidden > 0 }
	lacksRow := t[locksPart] == 0 && len(p.cards) > 0
	if lacksRow && a.W >= len(noLocks) && !slices.ContainsFunc(p.s.Nodes, hasLocks) {
		p.c.At(p.at.cards).PutRight(a.W, p.at.cards.H-1, noLocks, style.Dim)
	}
}

// drawParts draws the inside of a card from row top on, and returns what it omits.
func (c *card) drawParts(a canvas.Area, t tableRows, top int) omissions {
	n := c.node
	// The scene's lists are bounded, so they may omit items already.
	omitted := omissions{
		counts: [numParts]int{
			phasePart:    n.RolesHidden,
			versionsPart: n.KeysHidden,
			locksPart:    n.LocksHidden,
			walPart:      n.LogBefore,
		},
		hasOnlyOlderRecords: t[walPart] > 0,
	}
	for pt, entries := range c.parts {
		y := top
		for i, rows := range c.rowsOfEntries(part(pt), t[pt]) {
			if rows > 0 {
				c.drawEntry(a, entries[i], y, rows)
				y += rows
				if part(pt) == walPart {
					omitted.numRecordsBetween += omitted.numNewerRecords
					omitted.numNewerRecords = 0
				}
				if entries[i] == c.checkpointEntry {
					omitted.numNewerRecords = n.LogBefore
				}
				continue
			}
			omitted.counts[pt] += entries[i].numItems
			if entries[i] == c.checkpointEntry {
				omitted.hasCheckpoint = true
			}
			if followsShownRecord := part(pt) == walPart && y > top; followsShownRecord {
				omitted.hasOnlyOlderRecords = false
				omitted.numNewerRecords += entries[i].numItems
			}
		}
		// A blank cell would say that the node has none of these items.
		isBlank := t[pt] > 0 && y == top
		if n := omitted.counts[pt]; n > 0 && isBlank && entries != nil {
			row := spans{{"… " + phrase.Count(n, partNames[pt].noun), style.Dim}}
			row.draw(a, c.textX, y, c.textWidth)
		}
		top += t[pt]
	}
	return omitted
}

func (c *card) drawEntry(a canvas.Area, e *entry, y, rows int) {
	for i, line := range e.wording(rows) {
		switch {
		case e.isMarked():
			a.Across(0, a.W, y+i, " ", style.BandAccent)
			a.Put(0, y, listedMark, style.BandAccent)
			line = line.in(style.BandAccent)
		case i == 0 && e.band != noBand:
			a.Across(0, a.W, y, " ", e.band)
			line = line.in(e.band)
		case e.isDeciding:
			line = line.in(style.StrongGood)
		}
		c.cutLine(line).draw(a, c.textX, y+i, c.textWidth)
	}
	switch {
	case e.isDeciding && e.isMarked():
		a.Put(0, y, decidingMark, style.BandAccent)
	case e.isDeciding:
		a.Put(0, y, decidingMark, style.StrongGood)
	case e.isChanged && !e.isMarked():
		a.Put(0, y, changeMark, cmp.Or(e.band, style.Accent))
	}
}

// omissions counts the items of each part for which a card has no row.
type omissions struct {
	counts              [numParts]int
	hasCheckpoint       bool
	hasOnlyOlderRecords bool // the omitted records all precede those that the card shows
	numNewerRecords     int  // of the omitted records, those that follow all that the card shows
	numRecordsBetween   int  // of the omitted records, those between two rows of the card
}

// describe returns a note such as "+2 keys, +3 older records" in w cells, or "" if nothing is
// omitted. It prefers to fit in widthAfterJoint, and so not to cover the joint at which the
// lifeline leaves the border.
func (o omissions) describe(w, widthAfterJoint int) string {
	var counts, longCounts []string
	total := 0
	for pt, n := range o.counts {
		if n == 0 {
			continue
		}
		count := "+" + phrase.Count(n, partNames[pt].noun)
		longCount := count
		if part(pt) == walPart {
			var brief string
			brief, longCount = o.describeRecords()
			// Beside a count of keys, a number without a noun would seem to count keys too.
			if o.counts == [numParts]int{walPart: n} {
				count = brief
			}
		}
		counts = append(counts, count)
		longCounts = append(longCounts, longCount)
		total += n
	}
	// Without a note, the log would seem to be whole.
	if total == 0 && o.hasCheckpoint {
		return longestFit(w, "+checkpoint", "")
	}
	if total == 0 {
		return ""
	}
	list := strings.Join(counts, ", ")
	if phrase.Width(list) <= widthAfterJoint {
		w = widthAfterJoint
	}
	full := strings.Join(longCounts, ", ")
	sum := fmt.Sprint("+", total)
	if o.numNewerRecords+o.numRecordsBetween > 0 {
		return longestFit(w, full, list, sum+" not shown", sum)
	}
	return longestFit(w, full+" not shown", full, list, sum+" not shown", sum)
}

// describeRecords returns two wordings for the omitted records. Both say where in the log they
// are, since the rows that remain would read as its whole tail.
func (o omissions) describeRecords() (short, long string) {
	n, numNewer := o.counts[walPart], o.numNewerRecords
	count := "+" + phrase.Count(n, "record")
	switch {
	case numNewer == n:
		return fmt.Sprintf("+%d newer", n), "+" + phrase.Count(n, "newer record")
	case numNewer > 0:
		newer := fmt.Sprintf(", %d newer", numNewer)
		return fmt.Sprint("+", n, newer), count + newer
	case o.numRecordsBetween == n:
		return fmt.Sprintf("+%d between", n), count + " between"
	case o.numRecordsBetween > 0:
		between := fmt.Sprintf(", %d between", o.numRecordsBetween)
		return fmt.Sprint("+", n, between), count + between
	case o.hasOnlyOlderRecords:
		return fmt.Sprintf("+%d older", n), "+" + phrase.Count(n, "older record")
	}
	return count, count
}

// borderOf returns the border of a node's card, which shows the state even without colour. A double
// border means in doubt, like the double lifeline, or a split transaction. A dashed one means down or
// isolated.
func (p *painter) borderOf(n *scene.Node) (canvas.Frame, style.Ink) {
	switch {
	case n.State == view.NodeDown:
		return canvas.Dashed, style.Bad
	case p.isInSplitTxn(n):
		return canvas.Double, style.Bad
	case p.isAloneOnSide(n):
		return canvas.Dashed, style.Doubt
	case isInDoubt(n):
		return canvas.Double, style.Doubt
	case n.State == view.NodeRecovering, p.s.Step.Facts.Nodes[n.Name].HasDiskFault:
		return canvas.Round, style.Doubt
	case slices.Contains(p.s.Step.Focus.Nodes, n.Name):
		return canvas.Round, style.Dim
	}
	return canvas.Round, style.Line
}

// stateLabel returns a node's state in one or two words, in capitals unless the node is healthy.
func (p *painter) stateLabel(n *scene.Node) span {
	switch {
	case n.State == view.NodeDown:
		return span{"DOWN", style.Bad}
	case p.isInSplitTxn(n):
		return span{p.s.Step.Facts.SplitLabel, style.Bad}
	case p.isAloneOnSide(n):
		return span{"ISOLATED", style.Doubt}
	case isInDoubt(n) && p.s.Load == nil && p.s.Traffic == nil:
		// Under load, this label would flicker.
		return span{"IN DOUBT", style.Doubt}
	case n.State == scene.Isolated && p.sideOf(n.Name) >= 0:
		// Other nodes are on the same side of the partition.
		return span{scene.SideName(p.sideOf(n.Name)), style.Doubt}
	case n.State != view.NodeUp:
		return span{strings.ToUpper(n.State), style.Doubt}
	case p.s.Step.Facts.Nodes[n.Name].HasDiskFault:
		return span{"DISK FAULT", style.Doubt}
	case n.Draining:
		// REMOVE NODE has begun.
		return span{"DRAINING", style.Doubt}
	}
	return healthyLabel
}

var healthyLabel = span{view.NodeUp, style.Dim}

// sideOf returns the index of the side of a network partition on which a node is, or -1.
func (p *painter) sideOf(node string) int {
	return slices.IndexFunc(p.s.Network.Cuts, func(c scene.Cut) bool {
		return slices.Contains(c.Nodes, node)
	})
}

// isAloneOnSide reports whether a partition cuts a node off from all others. scene.Isolated only
// means from some.
func (p *painter) isAloneOnSide(n *scene.Node) bool {
	side := p.sideOf(n.Name)
	return n.State == scene.Isolated && side >= 0 && len(p.s.Network.Cuts[side].Nodes) == 1
}

func isInDoubt(n *scene.Node) bool {
	return slices.ContainsFunc(n.Roles, func(r scene.Role) bool { return r.InDoubt })
}

// nameOf returns a node's name with a space on each side, or with brackets if it is selected. It cuts a chosen
// name so that the result fits in w cells.
func (p *painter) nameOf(n *scene.Node, w int) span {
	name, room := n.Name, w-len("[]")
	if _, isChosen := p.s.Names.Lookup(name); isChosen {
		name = phrase.Cut(name, max(room, 1))
	}
	if p.isSelected(n) {
		return span{"[" + name + "]", style.Accent}
	}
	return span{" " + name + " ", style.Strong}
}

// drawCardTitle draws the node's name, Raft role, keys and state on the top border. Once the voting
// has begun, the subject's coordinator says so in place of its keys.
func (p *painter) drawCardTitle(a canvas.Area, c *card) {
	n := c.node
	state := p.stateLabel(n)
	right := a.W - cornerWidth
	// A narrow card needs every cell, so its state reaches the corner.
	if !c.isWide {
		right++
	}
	// The state matters more than the end of the name.
	name := p.nameOf(n, right-cornerWidth-phrase.Width(state.Text))
	x := a.Put(cornerWidth, 0, name.Text, name.Ink)
	firstWord, _, _ := strings.Cut(state.Text, " ")
	stateText := longestFit(right-x, padded(state.Text), state.Text, padded(firstWord))
	end := a.PutRight(right, 0, stateText, state.Ink)
	if !strings.HasPrefix(stateText, " ") {
		end-- // the space after a title must not replace the first letter
	}
	role := p.raftRole(n)
	showsRole := role.Text != "" && x+phrase.Width(role.Text) <= end
	if showsRole {
		// A title without room for the range has none for keys either.
		role.Text = longestFit(end-x, p.s.Raft.Table.Range+" "+role.Text, role.Text)
		x = a.Put(x, 0, role.Text+" ", role.Ink)
	}
	w := end - x
	long, short := c.keyTitles()
	short = c.fitTitles(short, w)
	title := span{longestFit(w, short...), style.Dim}
	if c.isWide && phrase.Width(long) <= w {
		title.Text = long
	}
	if showsRole && c.hasKeysInTitle() {
		// The keys are those that the node leads, which need not be in the role's range.
		title.Text = longestFit(w, append(affix("· "+c.titleVerb(), c.keyWordings(), ""), "")...)
	}
	if c.facts.IsCoordinator && p.hasVotingBegun() && p.cardsShowSubject() {
		title = span{longestFit(w, scene.Coordinator, "coord."), style.Text}
	} else if wordings := p.bufferTitles(c); wordings != nil {
		title = span{longestFit(w, wordings...), style.Text}
	}
	if title.Text != "" && w >= min(phrase.Width(title.Text), readableTitleWidth) {
		x = spans{title}.cutAtWord(w).draw(a, x, 0, w)
		a.Put(x, 0, " ", style.Dim)
	}
}

// bufferTitles returns the titles of a card that shows buffered writes, longest first, or nil. Its
// node has those writes as their coordinator, whatever their keys.
func (p *painter) bufferTitles(c *card) []string {
	var txns []string
	for _, role := range c.node.Roles {
		if role.Unsent != "" {
			txns = append(txns, p.s.Step.TxnName(role.Txn))
		}
	}
	if txns == nil || c.node.State == view.NodeDown {
		return nil
	}
	list := strings.Join(txns, ", ")
	titles := []string{"coordinates " + list, "coord. of " + list, scene.Coordinator, "coord."}
	if n := c.node; n.Span != "" && n.Span != scene.Coordinator {
		long, short := c.keyTitles()
		titles = slices.Insert(titles, 0, titles[0]+"; "+long, "coord.; "+long, titles[1]+"; "+short[1])
	}
	return titles
}

// A title that is cut to fewer cells says nothing.
const readableTitleWidth = 12

func (c *card) hasKeysInTitle() bool { return c.node.Span != "" || c.node.Items != "" }

func (c *card) titleVerb() string {
	if c.facts.IsFormerLeader {
		return "led "
	}
	return "leads "
}

// keyTitles returns the title of a wide card, and at least two shorter ones, longest first. With replicas
// a card also lists the keys that its node follows, so every wording says "leads" or "led".
func (c *card) keyTitles() (long string, short []string) {
	n := c.node
	wordings := c.keyWordings()
	if !c.facts.IsReplicated || !c.hasKeysInTitle() {
		return n.Range, slices.Insert(wordings, 0, cmp.Or(n.Span, n.Range))
	}
	return c.titleVerb() + cmp.Or(n.Items, n.Range), affix(c.titleVerb(), wordings, "")
}

// keyWordings returns the short descriptions of a node's keys, longest first. Its Range is "keys
// before j", its Span is "keys < j", and its Items are "A, B" if the user has placed single keys on
// it.
func (c *card) keyWordings() []string {
	n := c.node
	short := cmp.Or(n.Items, strings.TrimPrefix(cmp.Or(n.Span, n.Range), "keys "))
	wordings := []string{short, withoutTableNames(short)}
	if c.facts.IsReplicated && c.facts.CompactSpan != "" && n.Items == "" {
		wordings = append(wordings, withoutTableNames(strings.TrimPrefix(c.facts.CompactSpan, "keys ")))
	}
	start := withoutTableNames(c.facts.RangeStart)
	isShorter := start != "" && phrase.Width(start) < phrase.Width(wordings[1])
	if isShorter && n.Items == "" {
		wordings = append(wordings, start)
	}
	return wordings
}

// fitTitles fits the long keys of some titles to w cells. A bound is worth showing in fewer cells than
// a sentence would leave it, so it adds such a wording at the end.
func (c *card) fitTitles(titles []string, w int) (fitted []string) {
	for _, title := range titles {
		fitted = append(fitted, c.keys.FitText(title, w))
	}
	last := titles[len(titles)-1]
	otherWords := c.keys.Replace(last, func(string) string { return "" })
	fitted = append(fitted, c.keys.Replace(last, func(key string) string {
		if cut, isReadable := c.cutKey(key, w-phrase.Width(otherWords)); isReadable {
			return cut
		}
		return key
	}))
	// The ellipsis for a node's other ranges may follow that of a key.
	for i := range fitted {
		fitted[i] = strings.ReplaceAll(fitted[i], "……", "…")
	}
	return fitted
}

// withoutTableNames shortens the keys of SQL rows in a text: "< account/7" becomes "< …/7".
func withoutTableNames(text string) string {
	words := strings.Split(text, " ")
	for i, word := range words {
		// A long key is cut where it is drawn.
		if _, row, _ := strings.Cut(word, "/"); row != "" && !keyfit.IsLong(word) {
			words[i] = "…/" + row
		}
	}
	return strings.Join(words, " ")
}

// raftRole returns a node's role in the range of the Raft view, for which its card has no row.
func (p *painter) raftRole(n *scene.Node) span {
	for i := range p.s.Groups {
		g := &p.s.Groups[i]
		if r := g.On(n.Name); r != nil && p.s.Raft != nil && p.s.Raft.Table.Range == g.Name {
			return raftRoles[r.Role]
		}
	}
	return span{}
}
