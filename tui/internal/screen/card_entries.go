package screen

import (
	"cmp"
	"slices"

	"conclave/internal/text/phrase"
	"conclave/tui/internal/detail"
	"conclave/tui/style"
)

// rank says how much an entry matters in this step. A part shows the entries of the lowest ranks.
type rank int

const (
	noEntries      rank = iota // as a limit on ranks, it selects nothing
	entryMarked                // a statement of this step, such as LOCKS, lists it
	entryEssential             // the cards grow to show it
	entryActive                // it has just changed, or belongs to an unfinished transaction
	entryOther
	entryRedundant // the screen shows it elsewhere too, or it is an SQL schema
)

// entry is one item of a card: a phase, a key, a lock, a log record or a note.
type entry struct {
	// oneRow words the entry for a single row. It is called on demand, because most keys and records get no row.
	oneRow  func() spans
	lines   []spans // its wording for more rows; nil if it never takes more than one row
	minRows int     // it gets these before less important entries get any

	rank        rank
	orderInRank int // among the entries of one rank, the lowest gets a row first
	numItems    int // the keys, locks or records that the card omits if the entry gets no row
	isChanged   bool
	band        style.Ink // the background of its first row, or noBand
}

func (e *entry) maxRows() int             { return max(len(e.lines), 1) }
func (e *entry) isCountedIfOmitted() bool { return e.numItems > 0 }

// noBand is the zero ink, which has no background.
const noBand = style.Text

// maxWrappedRows limits the rows of a line that is too long for the card.
const maxWrappedRows = 3

// wrap breaks a line that is too long for the card into rows.
func (c *card) wrap(line spans) []spans {
	if line.width() <= c.textWidth {
		return []spans{line}
	}
	const indent = 1
	return line.wrap(c.textWidth, indent, maxWrappedRows)
}

// add adds an entry. The table grows for all its lines if it is marked, or essential and too long for one row.
func (c *card) add(pt part, r rank, oneRow func() spans, lines ...spans) *entry {
	e := entry{oneRow: oneRow, minRows: 1, rank: r, numItems: 1}
	for _, line := range lines {
		e.lines = append(e.lines, c.wrap(line)...)
	}
	if r == entryMarked || (r == entryEssential && len(e.lines) > 1 && oneRow().width() > c.textWidth) {
		e.minRows = e.maxRows()
	}
	c.parts[pt] = append(c.parts[pt], e)
	return &c.parts[pt][len(c.parts[pt])-1]
}

// addLine adds an entry that has only one wording.
func (c *card) addLine(pt part, r rank, line ...span) *entry {
	return c.add(pt, r, func() spans { return line }, line)
}

// addUncounted is addLine for a text such as "memory lost", which is not counted if the card omits it.
func (c *card) addUncounted(pt part, r rank, line ...span) *entry {
	e := c.addLine(pt, r, line...)
	e.numItems = 0
	return e
}

// wording returns the entry's text for the given number of rows. An ellipsis stands for the lines that it omits.
func (e *entry) wording(rows int) []spans {
	switch rows {
	case len(e.lines):
		return e.lines
	case 1:
		return []spans{e.oneRow()}
	}
	return append(slices.Clone(e.lines[:rows-1]), slices.Clone(e.lines[rows-1]).withEllipsis())
}

// addMarkIfListed reports whether Step.Marks has the card's key, lock or record of that name, and adds it to c.marks.
func (p *painter) addMarkIfListed(c *card, kind detail.MarkKind, name string) bool {
	mark := detail.Mark{Kind: kind, Node: c.node.Name, Name: name}
	if !slices.Contains(p.s.Step.Marks, mark) {
		return false
	}
	c.marks = append(c.marks, mark)
	return true
}

// addEntries lists all that a card could show.
func (p *painter) addEntries(c *card) {
	c.parts = [numParts][]entry{}
	p.addPhases(c)
	p.addKeys(c)
	p.addLocks(c)
	p.addReplicas(c)
	addClock(c)
	p.addLog(c)
	p.addNotes(c)
}

// allot divides h rows among the entries of a part, by rank and then by orderInRank, and returns the rows of each.
func allot(entries []entry, h int) []int {
	rows := make([]int, len(entries))
	order := sortedIndexes(len(entries), func(i, k int) int {
		return cmp.Or(int(entries[i].rank-entries[k].rank), cmp.Compare(entries[i].orderInRank, entries[k].orderInRank))
	})
	grow := func(maxRank rank, wanted func(*entry) int) {
		for _, i := range order {
			if e := &entries[i]; e.rank <= maxRank {
				more := clamp(wanted(e)-rows[i], 0, h)
				rows[i] += more
				h -= more
			}
		}
	}
	minRows := func(e *entry) int { return e.minRows }
	grow(entryMarked, minRows)
	grow(entryEssential, func(*entry) int { return 1 }) // each gets one row before any gets two
	grow(entryOther, minRows)
	grow(entryOther, (*entry).maxRows)
	grow(entryRedundant, (*entry).maxRows)
	return rows
}

// sortedIndexes returns the numbers from 0 to n-1, sorted stably by compare.
func sortedIndexes(n int, compare func(i, k int) int) []int {
	order := make([]int, n)
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, compare)
	return order
}

// longestFit returns the first text that fits in w cells, or else the last.
func longestFit(w int, texts ...string) string {
	for len(texts) > 1 && phrase.Width(texts[0]) > w {
		texts = texts[1:]
	}
	return texts[0]
}
