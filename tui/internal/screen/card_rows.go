package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/internal/sorting"
	"conclave/internal/text/phrase"
	"conclave/tui/canvas"
	"conclave/tui/style"
)

// This file divides the rows of the cards. All cards share one layout, so that their parts line up. It
// reserves the rows that a commit will fill, so that the parts stay in place while one plays. A card departs
// from that layout only to fill rows that it would leave empty.

// part is a section of a card.
type part int

// The parts, from top to bottom. The last four have headings.
const (
	phasePart part = iota
	statusPart
	versionsPart
	locksPart
	txnsPart
	walPart
	numParts
)

const numHeadings = int(numParts - versionsPart)

var (
	headings     = [numParts]string{"", "", "versions", "locks", "transactions", "WAL"}
	placeholders = [numParts]string{"", "", "no versions", "no locks", "no transactions", "no WAL records"}
)

// usualKeys is the number of keys that a card shows even if they are not in focus.
const usualKeys = 3

// usualRows is the inner height up to which a card grows for a second log record.
const usualRows = 7

// cardLayout holds the rows of each part, without its heading.
type cardLayout struct {
	rows        [numParts]int
	hasHeadings bool
	isOmitted   [numParts]bool // the part is empty, and has given up its heading too
	free        int
}

func (l *cardLayout) hasHeading(p part) bool {
	return l.hasHeadings && headings[p] != "" && !l.isOmitted[p]
}

// grow gives a part n rows in all, or as many as are free.
func (l *cardLayout) grow(p part, n int) {
	more := max(min(n-l.rows[p], l.free), 0)
	l.rows[p] += more
	l.free -= more
}

func (l *cardLayout) height() (h int) {
	for p := range numParts {
		h += l.rows[p]
		if l.hasHeading(p) {
			h++
		}
	}
	return h
}

// rowsFor returns the rows in which a part shows its entries up to rank r. With isShort, an entry that
// can be shortened counts as one row.
func (c *card) rowsFor(p part, r rank, isShort bool) (rows int) {
	for i := range c.parts[p] {
		switch e := &c.parts[p][i]; {
		case e.rank > r:
		case e.wrapRank > r, isShort && e.rank != entryMarked && !e.mustWrap:
			rows++
		default:
			rows += len(e.lines)
		}
	}
	if r >= entryInFocus {
		rows += c.reserved[p]
	}
	return rows
}

// mostRows returns the rows that a part needs on the fullest card. A node that is down has only its log.
func (p *painter) mostRows(pt part, r rank, isShort bool) (rows int) {
	for _, c := range p.cards {
		if c.node.State != view.NodeDown || pt == walPart {
			rows = max(rows, c.rowsFor(pt, r, isShort))
		}
	}
	return rows
}

// growAll gives each of the parts the rows that it needs for rank r.
func (p *painter) growAll(l *cardLayout, r rank, isShort bool, parts ...part) {
	for _, pt := range parts {
		l.grow(pt, p.mostRows(pt, r, isShort))
	}
}

// essentialLayout divides h rows among the entries up to rank r, the phase, and one row of each part.
// While a statement plays, an entry is shortened and an empty part keeps its row, so that nothing moves.
func (p *painter) essentialLayout(h int, r rank) cardLayout {
	l := cardLayout{free: h}
	isLive := p.s.Caption == nil || p.s.Step.IsRunning
	p.growAll(&l, entryMarked, false, versionsPart, locksPart, walPart)
	if p.picture.cutsCards && p.picture.needsCards { // the diagram of an account is about the phases
		l.grow(phasePart, 1)
	} else if p.picture.cutsCards { // the wait-for graph is about the locks
		l.grow(locksPart, 1)
		l.grow(phasePart, 1)
		l.grow(locksPart, min(p.mostRows(locksPart, r, true), max(h/2, 2)))
	}
	for _, pt := range []part{locksPart, versionsPart, walPart, txnsPart, statusPart} {
		if p.mostRows(pt, entryDim, true) > 0 {
			l.grow(pt, 1)
		}
	}
	if p.hasFullCards() && (isLive || p.subject() != 0) {
		l.grow(phasePart, 1)
	}
	for pt := versionsPart; pt < numParts && isLive && p.hasFullCards(); pt++ {
		l.grow(pt, 1)
	}
	for _, isShort := range []bool{true, isLive} {
		p.growAll(&l, r, isShort, locksPart, statusPart, versionsPart, txnsPart, walPart)
	}
	if isLive && p.hasFullCards() && r >= entryInFocus {
		l.grow(versionsPart, min(p.mostRows(versionsPart, entryData, true), usualKeys-l.rows[statusPart]))
		if l.height() < usualRows {
			l.grow(walPart, 2)
		}
	}
	return l
}

// hasFullCards reports whether the cards show the phase and their empty parts. Other views need the rows.
func (p *painter) hasFullCards() bool {
	return p.s.Saga == nil && p.s.Raft == nil && p.s.Load == nil && p.s.Traffic == nil
}

// cardRowsFor returns the height, with the border, at which every card shows its entries up to rank r.
func (p *painter) cardRowsFor(r rank) int {
	l := p.essentialLayout(p.c.H, r)
	return l.height() + 2
}

// layOutCards divides h rows. The order of the steps is the order of importance.
func (p *painter) layOutCards(h int) cardLayout {
	l := p.essentialLayout(h, entryInFocus)
	if p.s.Saga != nil {
		l.grow(versionsPart, h)
		return l
	}
	l.grow(versionsPart, min(p.mostRows(versionsPart, entryData, true), usualKeys))
	if p.hasFullCards() || l.free > numHeadings {
		for _, pt := range []part{phasePart, versionsPart, locksPart, txnsPart} {
			l.grow(pt, 1)
		}
	}
	if l.free <= numHeadings { // the row that is left is better spent on data
		p.growAll(&l, entryData, true, versionsPart)
	}
	l.grow(walPart, 2)
	if l.free >= numHeadings {
		l.hasHeadings, l.free = true, l.free-numHeadings
	}
	p.growAll(&l, entryDim, true, statusPart)
	l.grow(walPart, min(h/5, p.mostRows(walPart, entryDim, true)))
	p.growAll(&l, entryData, true, versionsPart)
	l.grow(walPart, h/5)
	l.grow(txnsPart, 2) // a coordinator may also be a participant
	p.growAll(&l, entryData, false, versionsPart)
	for _, c := range p.cards {
		l.grow(locksPart, len(c.KeysInFocus))
	}
	p.growAll(&l, entryData, true, txnsPart)
	l.grow(walPart, h)
	return l
}

// adapt returns the shared layout, adjusted so that the card hides no active record, lock or version while
// another of its parts has a row without an entry.
func (c *card) adapt(l cardLayout) cardLayout {
	for _, needy := range []part{walPart, locksPart, versionsPart} {
		needed := c.rowsFor(needy, entryActive, true) - c.reserved[needy]
		for _, donor := range []part{txnsPart, locksPart, versionsPart, statusPart, walPart} {
			moved := max(min(needed-l.rows[needy], c.emptyRows(&l, donor)), 0)
			l.rows[donor] -= moved
			l.rows[needy] += moved
			isBareHeading := l.hasHeading(donor) && l.rows[donor] == 0 && c.emptyRows(&l, donor) == 0
			if isBareHeading && donor != needy && l.rows[needy] < needed {
				l.isOmitted[donor] = true
				l.rows[needy]++
			}
		}
	}
	return l
}

// emptyRows returns the rows of a part that no entry fills. On a node that is down, the parts above the log
// share their rows.
func (c *card) emptyRows(l *cardLayout, pt part) int {
	unused := func(pt part) int { return l.rows[pt] - c.rowsFor(pt, entryDim, false) + c.reserved[pt] }
	if c.node.State != view.NodeDown || pt == walPart {
		return unused(pt)
	}
	return min(l.rows[pt], unused(statusPart)+unused(versionsPart)+unused(locksPart)+unused(txnsPart))
}

// fullLayout returns the layout in which a card omits nothing.
func (c *card) fullLayout() cardLayout {
	l := cardLayout{hasHeadings: true}
	for pt := range numParts {
		l.rows[pt] = c.rowsFor(pt, entryDim, false)
	}
	l.rows[phasePart] = 1
	return l
}

// allot divides h rows among entries by rank. Each gets none, one for its short form, or all its lines.
func allot(entries []entry, h int) []int {
	rows, order := make([]int, len(entries)), make([]int, len(entries))
	for i := range order {
		order[i] = i
	}
	sorting.SortStableFunc(order, func(i, k int) int {
		return cmp.Or(cmp.Compare(entries[i].rank, entries[k].rank), cmp.Compare(entries[i].age, entries[k].age))
	})
	for r := range entryDim + 1 {
		for _, i := range order {
			if entries[i].rank == r && h > 0 {
				rows[i], h = 1, h-1
			}
		}
		for _, i := range order {
			e := &entries[i]
			if more := len(e.lines) - 1; max(e.rank, e.wrapRank) == r && rows[i] == 1 && more <= h {
				rows[i], h = len(e.lines), h-more
			}
		}
	}
	return rows
}

// drawEntries draws the most important entries in h rows from row y on, and counts what it omits.
func (c *card) drawEntries(a canvas.Area, entries []entry, y, h int) (omitted int) {
	x, w := c.textColumns()
	for i, rows := range allot(entries, h) {
		switch e := &entries[i]; rows {
		case 0:
			omitted += e.count
		case len(e.lines):
			e.draw(a, x, y, w, e.lines)
		default:
			e.draw(a, x, y, w, []spans{e.short})
		}
		y += rows
	}
	return omitted
}

// drawParts draws a card's parts from row y on, and counts what it omits. A node that is down has only
// its log, so its status takes the rows of the other parts.
func (p *painter) drawParts(a canvas.Area, c *card, l cardLayout, y int) (omitted int) {
	x, w := c.textColumns()
	if l.rows[phasePart] > 0 {
		p.drawPhase(a, c, y)
		y++
	}
	first := statusPart
	if c.node.State == view.NodeDown {
		h := l.height() - l.rows[phasePart] - l.rows[walPart]
		if l.hasHeadings {
			h--
		}
		omitted = c.drawEntries(a, slices.Concat(c.parts[:walPart]...), y, h)
		first, y = walPart, y+h
	}
	for pt := first; pt < numParts; pt++ {
		hasHeading := l.hasHeading(pt)
		isShortLog := pt == walPart && len(c.node.Log) > 0 && c.rowsFor(pt, entryDim, false) < l.rows[pt]
		if isShortLog && !hasHeading {
			hasHeading, l.rows[pt] = true, l.rows[pt]-1
		}
		if hasHeading {
			a.Across(x, x+w, y, "╌", style.Line)
			a.Put(x, y, headings[pt]+" ", style.Dim)
			y++
		}
		if len(c.parts[pt]) == 0 && l.rows[pt] > 0 && !c.isDataOnly {
			c.placeholder(pt, hasHeading).cutAtWord(w).draw(a, x, y, w)
		}
		omitted += c.drawEntries(a, c.parts[pt], y, l.rows[pt])
		y += l.rows[pt]
	}
	return omitted
}

// placeholder returns the text of a part without entries. The transactions that only use the node's locks
// have no entries, and neither has the subject once it has ended. The text does not repeat a heading.
func (c *card) placeholder(pt part, hasHeading bool) spans {
	dim := func(text string) spans { return spans{{text, style.Dim}} }
	_, w := c.textColumns()
	switch {
	case pt != txnsPart:
	case c.LockUsers != nil:
		var names []string
		for _, txn := range c.LockUsers {
			names = append(names, c.step.TxnName(txn))
		}
		list := strings.Join(names, " ")
		return firstFit(w, dim("participant in "+list), dim("part. in "+list),
			dim(phrase.Count(len(names), "transaction")))
	case c.Phase.Role != "" && hasHeading:
		return dim("no others")
	case c.Phase.Role != "":
		return firstFit(w, dim("no other transactions"), dim("no others"))
	}
	if hasHeading {
		return dim("none")
	}
	return dim(placeholders[pt])
}

// drawContent draws the inside of a card, and returns the note on what is not shown. A card that the
// user has scrolled shows a window on all its rows, and any other its most important ones.
func (p *painter) drawContent(c *card, l cardLayout, area canvas.Area) (note string) {
	n, all := c.node, c.fullLayout()
	omitted := n.KeysHidden + n.LocksHidden + n.RolesHidden + n.LogBefore
	if scroll := p.ui.cards.scroll; scroll > 0 && p.isSelected(n) && all.height() > area.H {
		above := min(scroll-1, all.height()-area.H)
		p.drawParts(area, c, all, -above)
		if note = fmt.Sprintf("↑%d ↓%d", above, all.height()-area.H-above); omitted > 0 {
			note += " " + moreLabel(omitted, "row", 0)
		}
		return note
	}
	if omitted += p.drawParts(area, c, c.adapt(l), 0); omitted > 0 {
		return moreLabel(omitted, "row", 0)
	}
	return ""
}
