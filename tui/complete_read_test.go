package tui

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"

	"conclave/util/text/phrase"
)

// This file finds facts in the text of a screen, and measures the room that is left for the others.

// pageCell is one row of a card, of the sequence diagram, or of the text below the divider.
type pageCell struct {
	place
	y     int
	text  string
	items []item // in a row of the diagram

	// level is that of the most important fact that has been found in the cell, or 0.
	level factLevel
}

// page is a screen, divided into cells.
type page struct {
	cells      []*pageCell
	isLabelled map[int]bool   // the first row of each part of the table, which stays if it is blank
	textWidths map[string]int // of each node's card
	height     int
	isSequence bool
	isSaga     bool
}

func readPage(screen string) *page {
	p := &page{isLabelled: map[int]bool{}, textWidths: map[string]int{}}
	lines := strings.Split(screen, "\n")
	p.height = len(lines)
	p.isSaga = sagaTitle.MatchString(screen)
	bottom := slices.IndexFunc(lines, bottomBorder.MatchString)
	if top := slices.IndexFunc(lines, cardTitle.MatchString); top >= 0 {
		p.readTable(lines, top, bottom)
	}
	rows, lifelines := sequenceRows(screen)
	p.isSequence = lifelines != nil
	for i, row := range rows {
		var r reading
		r.readRow(row, lifelines)
		if hasOnlyLifelines(row) {
			row = ""
		}
		c := p.add(inDiagram, bottom+1+i, row)
		c.items = r.items
		// A pause offers faults for a message in flight. A diagram's only row cannot be spared,
		// because the count of the omitted events would take its place.
		isInFlight := messageNumber.MatchString(row) || arrowInFlight.MatchString(row)
		if isInFlight || (len(rows) == 1 && row != "") {
			c.level = essential
		}
	}
	dividerY := slices.IndexFunc(lines, divider.MatchString)
	for y := bottom + 1 + len(rows); y < dividerY; y++ {
		c := p.add(inOtherPicture, y, lines[y])
		// A saga has the rows of its steps before the first of them commits.
		if p.isSaga && y <= bottom+sagaRows {
			c.level = essential
		}
	}
	for y := dividerY; y < len(lines); y++ {
		p.add(inText, y, lines[y])
	}
	return p
}

func (p *page) add(at place, y int, text string) *pageCell {
	c := &pageCell{place: at, y: y, text: strings.TrimRight(text, " ")}
	p.cells = append(p.cells, c)
	return c
}

func (p *page) readTable(lines []string, top, bottom int) {
	titles := cardTitle.FindAllStringSubmatchIndex(lines[top], -1)
	margin := column(lines[top], titles[0][0])
	part := ""
	for y := top + 1; y < bottom; y++ {
		row := []rune(lines[y])
		if next := partOfLabel[strings.TrimSpace(string(row[:margin]))]; next != "" {
			part = next
			p.isLabelled[y] = true
		}
		for _, at := range titles {
			node := lines[top][at[2]:at[3]]
			// The text follows the border and the column of the marks.
			text := row[column(lines[top], at[0])+2 : column(lines[top], at[1])-1]
			p.textWidths[node] = len(text)
			p.add(place{node, part}, y, string(text))
		}
	}
}

// at returns the cells of a place, and their text with a line for each.
func (p *page) at(where place) (cells []*pageCell, text string) {
	for _, c := range p.cells {
		if c.place == where {
			cells = append(cells, c)
			text += c.text + "\n"
		}
	}
	return cells, text
}

var factPatterns sync.Map

// factPattern compiles a pattern in which a space also matches the end of a wrapped row.
func factPattern(pattern string) *regexp.Regexp {
	compiled, has := factPatterns.Load(pattern)
	if !has {
		compiled = regexp.MustCompile(strings.ReplaceAll(pattern, " ", `\s+`))
		factPatterns.Store(pattern, compiled)
	}
	return compiled.(*regexp.Regexp)
}

// find reports whether the page has a fact, and gives the fact's level to the cells that show it.
func (p *page) find(f *lectureFact) bool {
	// An outcome is as important as the record that needs it.
	for _, outcome := range f.outcomes {
		needed := *outcome
		needed.levelIfShown = cmp.Or(f.levelIfShown, f.level)
		p.findAt(f.place, &needed)
	}
	return p.findAt(f.place, f) || p.findAt(f.otherPlace, f)
}

func (p *page) findAt(where place, f *lectureFact) bool {
	cells, text := p.at(where)
	var found []*pageCell
	if f.items != nil {
		found = findItems(cells, f.items)
	} else if at := factPattern(f.pattern).FindStringIndex(text); at != nil {
		found = cells[strings.Count(text[:at[0]], "\n") : strings.Count(text[:at[1]-1], "\n")+1]
	}
	for _, c := range found {
		c.level = min(cmp.Or(c.level, blank), cmp.Or(f.levelIfShown, f.level))
	}
	return found != nil
}

// findItems returns a row for each of the items, from top to bottom, or nil.
func findItems(rows []*pageCell, items []func(item) bool) (found []*pageCell) {
	for _, row := range rows {
		if slices.ContainsFunc(row.items, items[len(found)]) {
			found = append(found, row)
		}
		if len(found) == len(items) {
			return found
		}
	}
	return nil
}

func (p *page) hasBeginningOf(f *lectureFact) bool {
	_, text := p.at(f.place)
	return f.beginning != "" && factPattern(f.beginning).MatchString(text)
}

var (
	unfinishedStatement = regexp.MustCompile(`→ (waits|in progress|at a breakpoint)`)
	arrowInFlight       = regexp.MustCompile(`[├╟]↺|─▸╌|╌◂─`)

	optionalWords = regexp.MustCompile(`^ *(as coordinator|awaits (the decision|outcome))$`)
	optionalEvent = regexp.MustCompile(`_ts @|\bEND\b|↺ (PREPARE|YES|ACK)`)
	replayNote    = regexp.MustCompile(`replayed|records?$`) // if it repeats the result
	earlierResult = regexp.MustCompile(`^  \w+ .* → `)
)

// importance returns the level of a cell. Text that the test does not know may be essential.
func (c *pageCell) importance() factLevel {
	switch {
	case c.place == inText && unfinishedStatement.MatchString(c.text):
		return essential
	case c.place == inText && earlierResult.MatchString(c.text):
		return min(cmp.Or(c.level, background), background)
	case c.level != 0:
		return c.level
	case c.text == "":
		return blank
	case c.part == "phase" && optionalWords.MatchString(c.text):
		return optional
	case c.part == "notes" && replayNote.MatchString(c.text):
		return optional
	case c.place == inDiagram && optionalEvent.MatchString(c.text):
		return optional
	}
	return essential
}

// findRoom says where a missing fact would fit, or returns "". If isFixed is set, only the fact's
// own place counts, and the numSpare rows that this place must take.
func (p *page) findRoom(f *lectureFact, isFixed bool, numSpare int) string {
	numRows := max(len(f.items), f.numRoundRows, 1)
	if f.node != "" {
		numRows = wrappedRows(p.lsnColumn(f.place)+f.text, p.textWidths[f.node])
	}
	// The beginning has one of these rows already.
	if p.hasBeginningOf(f) {
		numRows = max(numRows-1, 1)
	}
	lacksOutcome := f.outcomes != nil && !slices.ContainsFunc(f.outcomes, p.find)
	if lacksOutcome {
		numRows++
	}
	numBlank := len(p.rowsBelow(optional, f.place, isFixed))
	numLesser := len(p.rowsBelow(f.level, f.place, isFixed))
	switch {
	case numBlank >= numRows:
		return fitsBlankRows
	case isFixed && numBlank+numSpare >= numRows:
		return fitsRowsForLog
	case numLesser >= numRows:
		return fitsLesserPlaces
	case f.node != "" && !isFixed && !lacksOutcome && p.fitsInWiderCard(f, numLesser):
		return fitsEmptyCard
	}
	return ""
}

var numberedRecord = regexp.MustCompile(`(?m)^( *\d+ )[●○·]`)

// lsnColumn returns a space for each cell that the LSNs take in a card's log, if it has any.
func (p *page) lsnColumn(where place) string {
	_, text := p.at(where)
	if m := numberedRecord.FindStringSubmatch(text); m != nil {
		return strings.Repeat(" ", len(m[1]))
	}
	return ""
}

// rowsBelow returns the rows that a place could use at the cost of only what is less important
// than a level: its own, and unless isFixed is set, whole rows of the screen.
func (p *page) rowsBelow(level factLevel, own place, isFixed bool) (rows []int) {
	isNeeded, isOwn := map[int]bool{}, map[int]bool{}
	for _, c := range p.cells {
		isLesser := c.importance() > level
		isNeeded[c.y] = isNeeded[c.y] || !isLesser || p.isLabelled[c.y] || isFixed
		isOwn[c.y] = isOwn[c.y] || (isLesser && c.place == own)
	}
	for y := range isNeeded {
		if isOwn[y] || !isNeeded[y] {
			rows = append(rows, y)
		}
	}
	slices.Sort(rows)
	return rows
}

// fitsInWiderCard reports whether a fact would fit if the empty cards were narrow: in numRows rows,
// or beside a newer version.
func (p *page) fitsInWiderCard(f *lectureFact, numRows int) bool {
	// A narrow card has room for its title: "n2 keys j–r DOWN".
	const narrowWidth = 17
	spare := 0
	for node, width := range p.textWidths {
		hasText := func(c *pageCell) bool { return c.node == node && c.text != "" }
		if !slices.ContainsFunc(p.cells, hasText) {
			spare += max(width-narrowWidth, 0)
		}
	}
	width := p.textWidths[f.node] + spare
	fitsBeside := slices.ContainsFunc(p.cells, func(c *pageCell) bool {
		isOfKey := c.place == f.place && strings.HasPrefix(c.text, f.series+"=")
		return isOfKey && strings.Contains(c.text, "@") && phrase.Width(c.text+", "+f.text) <= width
	})
	return spare > 0 && (fitsBeside || wrappedRows(f.text, width) <= numRows)
}

// wrappedRows returns the rows that a text takes if it is wrapped at spaces, with an indent.
func wrappedRows(text string, width int) int {
	const indent = 2
	numRows := 1
	x := len(text) - len(strings.TrimLeft(text, " "))
	for word := range strings.FieldsSeq(text) {
		if x > 0 && x+phrase.Width(word) > width {
			numRows++
			x = indent
		}
		x += phrase.Width(word + " ")
	}
	return numRows
}
