package screen

import (
	"cmp"
	"slices"
	"strings"

	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// entry is one item of a card: a phase, a key, a lock, a log record or a note.
type entry struct {
	topic topic
	order int    // among the entries of one topic, the lowest gets its rows first
	forms []form // each is taller, and says more, than the one before
	brief spans  // its wording in the strip, or nil

	outcome      *entry // the record without which this record is not shown, or nil
	lacksOutcome bool   // the scene does not have that record

	// addDeferredForms is nil once the entry has its forms. Most older records never get a row,
	// and so are formatted only on demand.
	addDeferredForms func()

	// oneRow formats an intent or a lock on one row, and reports whether that tells its key from all
	// others. It is nil for other entries, and returns no line if the card is too narrow.
	oneRow func() (line spans, isDistinct bool)
	// isFirstFormAmbiguous is set if the key of the first form looks like another. That form is used
	// only if the part has too few rows for the second.
	isFirstFormAmbiguous bool

	numItems    int // the keys, locks or records that the card omits if the entry gets no row
	isChanged   bool
	isDeciding  bool      // it is the log record of the commit point
	isSagaState bool      // it is the key in which a saga stores its state
	band        style.Ink // the background of its first row, or noBand
}

// form is one wording of an entry. Its level is that of the facts which the shorter forms lack.
type form struct {
	level level
	lines []spans
}

// noBand is the zero ink, which has no background.
const noBand = style.Text

func (e *entry) level() level             { return importance[e.topic] }
func (e *entry) isEssential() bool        { return e.level() <= levelEssential }
func (e *entry) isMarked() bool           { return e.topic == topicMarked }
func (e *entry) isCountedIfOmitted() bool { return e.numItems > 0 }

// addForm adds a wording that says more than the earlier ones, about topic t. It replaces those
// that are no shorter. No form is more important than its entry, and a marked entry needs them all.
func (e *entry) addForm(t topic, lines ...spans) {
	added := form{level: max(importance[t], e.level()), lines: lines}
	if e.isMarked() {
		added.level = e.level()
	}
	i := slices.IndexFunc(e.forms, func(f form) bool { return len(f.lines) >= len(lines) })
	if i >= 0 {
		added.level = min(added.level, e.forms[i].level)
		e.forms = e.forms[:i]
	}
	e.forms = append(e.forms, added)
}

func (e *entry) ensureForms() {
	if e.addDeferredForms != nil {
		e.addDeferredForms()
		e.addDeferredForms = nil
	}
}

// wording returns the lines of the tallest form that fits in the given rows, or nil.
func (e *entry) wording(rows int) []spans {
	e.ensureForms()
	for _, f := range slices.Backward(e.forms) {
		if len(f.lines) <= rows {
			return f.lines
		}
	}
	return nil
}

// addFormOfOneRow gives the most important entry of a part a form of one row, if it is an intent or
// a lock. Otherwise an unrelated short entry could be all that a card in doubt shows.
func addFormOfOneRow(entries []*entry) {
	if len(entries) == 0 {
		return
	}
	e := slices.MinFunc(entries, compareTurns)
	if e.oneRow == nil || len(e.forms[0].lines) == 1 {
		return
	}
	if line, isDistinct := e.oneRow(); line != nil {
		e.forms = slices.Insert(e.forms, 0, form{e.level(), []spans{line}})
		e.isFirstFormAmbiguous = !isDistinct
	}
}

// maxWrappedRows limits the rows of a line that is too long for the card.
const maxWrappedRows = 3

// wrap breaks a line into at most maxRows rows. The last holds the rest, and may be too wide.
func (c *card) wrap(line spans, maxRows int) []spans {
	if line.width() <= c.textWidth {
		return []spans{line}
	}
	const indent = 1
	return line.wrap(c.textWidth, indent, maxRows)
}

// isCut reports whether the last of some wrapped lines is too wide.
func (c *card) isCut(lines []spans) bool { return lines[len(lines)-1].width() > c.textWidth }

// wrapWithSuffix is like wrap, but cuts the text as far as is needed for a suffix to follow it.
func (c *card) wrapWithSuffix(text spans, suffix span, maxRows int) []spans {
	if lines := c.wrap(slices.Concat(text, spans{suffix}), maxRows); !c.isCut(lines) {
		return lines
	}
	lines := c.wrap(text, maxRows)
	last := len(lines) - 1
	room := c.textWidth - phrase.Width(suffix.Text)
	lines[last] = slices.Concat(cutValue(lines, room), spans{suffix})
	return lines
}

// cutValue cuts the last of a value's lines to w cells. It closes a quote that the cut leaves open,
// and drops a number at the cut, which would read as the start of a longer one.
func cutValue(lines []spans, w int) spans {
	earlier, last := slices.Concat(lines[:len(lines)-1]...).text(), lines[len(lines)-1]
	if last.width() <= w {
		return last
	}
	cut := last.cut(w)
	kept := strings.TrimSuffix(cut.text(), "…")
	if endsInNumber := strings.TrimRight(kept, digits) != kept; endsInNumber {
		cut = last.cut(cut.width() - 1)
	}
	if scene.EndsInQuotes(earlier + cut.text()) {
		cut = last.cut(min(cut.width(), w-len(`"`)))
	}
	if scene.EndsInQuotes(earlier + cut.text()) {
		cut = append(cut, span{`"`, last[len(last)-1].Ink})
	}
	return cut
}

// add adds an entry that has no form yet.
func (c *card) add(pt part, t topic, brief spans) *entry {
	e := &entry{topic: t, brief: brief, numItems: 1}
	c.parts[pt] = append(c.parts[pt], e)
	return e
}

// addLine adds an entry that has only one wording. It is wrapped, or cut if rows are short.
func (c *card) addLine(pt part, t topic, line ...span) *entry {
	e := c.add(pt, t, line)
	c.addWrappedForms(e, line, maxWrappedRows)
	return e
}

// addWrappedForms adds a form for each number of rows, until the line is whole.
func (c *card) addWrappedForms(e *entry, line spans, maxRows int) {
	for rows := 1; rows <= maxRows; rows++ {
		lines := c.wrap(line, rows)
		e.addForm(e.topic, lines...)
		if !c.isCut(lines) {
			return
		}
	}
}

// addUncounted is addLine for a text such as "memory lost", which is not counted if it is omitted.
func (c *card) addUncounted(pt part, t topic, line ...span) *entry {
	e := c.addLine(pt, t, line...)
	e.numItems = 0
	return e
}

// addMarkIfListed reports whether Step.Marks has the card's key, lock or record of that name, and
// adds it to c.marks.
func (p *painter) addMarkIfListed(c *card, kind scene.MarkKind, name string) bool {
	mark := scene.Mark{Kind: kind, Node: c.node.Name, Name: name}
	if !slices.Contains(p.s.Step.Marks, mark) {
		return false
	}
	c.marks = append(c.marks, mark)
	return true
}

// addEntries lists all that a card could show.
func (p *painter) addEntries(c *card) {
	c.parts = [numParts][]*entry{}
	p.addPhases(c)
	p.addKeys(c)
	p.addLocks(c)
	p.addReplicas(c)
	addClock(c)
	p.addLog(c)
	p.addNotes(c)
	if !c.isInStrip {
		addFormOfOneRow(c.parts[versionsPart])
		addFormOfOneRow(c.parts[locksPart])
	}
}

// compareTurns orders the entries of a part by their turns. Among equals, a record that needs its
// outcome comes last.
func compareTurns(a, b *entry) int {
	numNeeded := func(e *entry) int {
		if e.outcome == nil {
			return 0
		}
		return 1
	}
	return cmp.Or(
		cmp.Compare(a.topic, b.topic), cmp.Compare(a.order, b.order), numNeeded(a)-numNeeded(b))
}

// entryClaims returns the claims of a part's entries in the order of their turns, and the index of
// the entry that each belongs to. Older records claim nothing once they fill maxOlderRows.
func entryClaims(entries []*entry, maxOlderRows int) (claims []claim, indexes []int) {
	indexes = sortedIndexes(len(entries), func(i, k int) int {
		return compareTurns(entries[i], entries[k])
	})
	claims = make([]claim, len(entries))
	olderRows := 0
	for turn, i := range indexes {
		e := entries[i]
		isOlderRecord := e.topic == topicOlderRecord
		if e.lacksOutcome || (isOlderRecord && olderRows > maxOlderRows) {
			continue
		}
		e.ensureForms()
		if isOlderRecord {
			olderRows += len(e.forms[0].lines)
		}
		claims[turn] = make(claim, 0, len(e.forms))
		for _, f := range e.forms {
			claims[turn] = append(claims[turn], request{f.level, len(f.lines)})
		}
	}
	return claims, indexes
}

// claimOfEntries returns the heights that a part of one card can use, in ascending order.
func claimOfEntries(entries []*entry, maxOlderRows int) claim {
	claims, _ := entryClaims(entries, maxOlderRows)
	return allocate(unlimited, claims).totals
}

// rowsOfEntries divides the h rows of a part among its entries.
func (c *card) rowsOfEntries(pt part, h int) []int {
	claims, indexes := entryClaims(c.parts[pt], h)
	if len(claims) > 0 && c.parts[pt][indexes[0]].isFirstFormAmbiguous && claims[0][1].rows <= h {
		claims[0] = claims[0][1:]
	}
	granted := allocate(h, claims).rows
	firstOmitted := slices.Index(granted, 0)
	switch {
	case pt != walPart:
	case firstOmitted > 0:
		granted = allocate(h, claims[:c.numRecordsInSequence(indexes, granted)]).rows
	case firstOmitted == 0 && h > 0:
		// Any record that fits is better than an empty log.
		claims, _ = entryClaims(c.parts[pt], unlimited)
		granted = allocate(h, claims).rows
	}
	rows := make([]int, len(claims))
	for turn, n := range granted {
		rows[indexes[turn]] = n
	}
	dropRecordsWithoutOutcome(c.parts[pt], rows)
	return rows
}

// numRecordsInSequence returns how many turns of the log may keep their rows. A log reads as a
// sequence, so a short record must not take the place of a more important one that has no room.
// Only the last write, which may be far back, gives its rows to the records after it.
func (c *card) numRecordsInSequence(indexes, granted []int) int {
	newestOmitted := -1
	for turn, i := range indexes {
		isOmitted := granted[turn] == 0
		if c.parts[walPart][i].topic != topicLastWrite && (isOmitted || i < newestOmitted) {
			return turn
		}
		if isOmitted {
			newestOmitted = max(newestOmitted, i)
		}
	}
	return len(indexes)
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
