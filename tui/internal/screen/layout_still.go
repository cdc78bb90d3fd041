package screen

import "slices"

// The table keeps the heights of the previous frame (layout_kept.go). Its bottom border moves if an
// essential or supporting fact needs the rows, or a version that has just been overwritten, or a log
// that overflows (layout_log.go). Rows that it keeps show less important facts, or are blank.

// stillLayout divides the rows of a frame that starts from the heights of the previous frame.
type stillLayout struct {
	p      *painter
	claims screenClaims
	// expected has the claims that the table will make before the playing statement ends.
	expected tableClaims
	// needed has the rows of the facts for which the table moves.
	needed heights
	// isMidStatement means that the previous heights were chosen for the statement that still plays.
	isMidStatement bool
}

// divideRows divides the shared rows among the regions.
func (p *painter) divideRows(claims screenClaims) heights {
	if !p.keepsHeights() {
		return claims.divide(p.sharedRows())
	}
	previous := p.previousLayout()
	kept := tableRows(previous.PartRows)
	l := stillLayout{
		p:              p,
		claims:         claims,
		expected:       p.expectedClaims(),
		needed:         p.neededRows(claims, kept),
		isMidStatement: previous.IncludesForecast,
	}
	if l.isMidStatement {
		l.expected = l.expected.within(kept)
	}
	table := l.divideTable(l.tableHeight(l.keptHeight(previous)), kept)
	if !l.isMidStatement {
		table = l.extendLog(table)
	}
	return l.divideBelow(table)
}

// neededRows grants the claims for which the table moves.
func (p *painter) neededRows(claims screenClaims, kept tableRows) heights {
	all := claims.inTurn()
	a := newAllocation(p.sharedRows(), numRegions)
	if !p.isPlaying() {
		a.grant(all, levelReplaced)
		return heightsOf(a)
	}
	// In the middle of a statement, no fact moves the table to replace an equally important one.
	below := screenClaims{picture: claims.picture, text: claims.text}
	rowsBelow := below.divide(p.sharedRows() - kept.height())
	inPlace := screenClaims{
		table:   claims.table.within(kept),
		picture: claims.picture.within(rowsBelow.picture),
		text:    claims.text.within(rowsBelow.text),
	}
	a.grant(all, levelEssential)
	a.grant(inPlace.inTurn(), levelSupporting)
	a.grant(all, levelSupporting)
	return heightsOf(a)
}

// tableHeight decides whether the table's bottom border moves, and returns the table's height. The
// table stays at the kept height unless that is too small for its own facts, or too large for the
// picture and the text. If it must move, it moves far enough for the rest of the statement. For
// example, it shrinks once when a commit begins, and not by a row for each message.
func (l *stillLayout) tableHeight(kept int) int {
	least := l.needed.table.height()
	wanted := clamp(l.expected.heightAt(levelSupporting), least, l.maxHeightInPause())
	kept = min(kept, max(l.maxHeightBesidePicture(), least))
	switch {
	case kept < wanted:
		return clamp(l.p.usualRows().height(), wanted, l.maxHeightInPause())
	case kept > l.maxHeightInCommit() && !l.isMidStatement:
		return max(least, l.maxHeightInPause())
	case kept > l.maxHeight():
		return max(least, l.maxHeightInCommit())
	}
	return kept
}

// maxHeight returns the rows that the picture and the text leave to the table in this frame.
func (l *stillLayout) maxHeight() int {
	return l.p.sharedRows() - l.needed.picture - l.needed.text
}

// maxHeightInCommit is like maxHeight, but also leaves room for the rest of a playing commit.
func (l *stillLayout) maxHeightInCommit() int {
	if !l.p.expectsVotes() {
		return l.maxHeight()
	}
	// PREPARE, the votes, the commit point and COMMIT. Each participant adds a message in flight.
	const votingRows = 4
	return l.maxHeight() - max(votingRows+l.p.numWritingCards()-l.needed.picture, 0)
}

// maxHeightInPause is like maxHeightInCommit, but also leaves room for the buttons of a pause.
func (l *stillLayout) maxHeightInPause() int {
	if !l.p.expectsVotes() {
		return l.maxHeight()
	}
	// The divider, the statement and the buttons.
	const pausedTextRows = 3
	return l.maxHeightInCommit() - max(pausedTextRows-l.needed.text, 0)
}

// keptParts returns the rows that each part would keep in a table of h rows.
func (l *stillLayout) keptParts(h int, kept tableRows) tableRows {
	// The log is at the bottom, so it can give rows to the picture and to the notes without moving.
	numNoteRows := l.needed.table[notesPart]
	numLost := max(kept.height()-h, 0) + numNoteRows - kept[notesPart]
	kept[walPart] = max(kept[walPart]-numLost, 0)
	kept[notesPart] = numNoteRows
	// A note that repeats a result gets only rows that the log leaves blank.
	more := l.claims.table[notesPart].rowsAt(levelOptional) - numNoteRows
	if l.filledRows(walPart)+more <= kept[walPart] {
		kept[walPart] -= more
		kept[notesPart] += more
	}
	for pt := range numParts {
		// A part such as the clock disappears with its last entry. But each step of a saga has locks.
		willReturn := pt == locksPart && l.p.picture.isSaga
		if l.claims.table[pt] == nil && l.expected[pt] == nil && !willReturn {
			kept[pt] = 0
		}
	}
	return kept
}

// divideTable divides exactly h rows among the table's parts. Facts get their rows first. The other
// rows stay with the parts that have had them.
func (l *stillLayout) divideTable(h int, previous tableRows) tableRows {
	claims := l.claims.table
	kept := l.keptParts(h, previous)
	a := newAllocation(h, numRegions)
	grant := func(c tableClaims, last level) { a.grant(screenClaims{table: c}.inTurn(), last) }
	grant(l.needed.table.claims(), levelMinimum)
	if l.isMidStatement {
		grant(kept.claims(), levelMinimum)
	}
	if l.p.isPlaying() {
		grant(l.expected, levelEssential)
		grant(l.expected.within(kept), levelSupporting)
		grant(l.withStillLog(l.expected, h, kept), levelHistory)
	} else {
		grant(l.withStillLog(claims, h, kept), levelBackground)
	}
	// A part that grows takes the blank rows of the other parts before it moves any record.
	if slices.ContainsFunc(l.p.cards, func(c *card) bool { return len(c.node.Log) > 0 }) {
		grant(tableRows{walPart: kept[walPart]}.claims(), levelMinimum)
	}
	grant(kept.claims(), levelMinimum)
	grant(claims, levelPadding)
	rows := heightsOf(a).table
	rows[walPart] += a.free
	return rows
}

// divideBelow divides the rows below the table between the picture and the text.
func (l *stillLayout) divideBelow(table tableRows) heights {
	p := l.p
	picture, text := l.claims.picture, l.claims.text
	needed := []claim{{{levelMinimum, l.needed.picture}}, {{levelMinimum, l.needed.text}}}
	a := allocate(p.sharedRows()-table.height(), needed)
	// While a statement plays, earlier results do not take rows that its events would take back.
	if p.isPlaying() {
		text = text.within(p.usualTextRows())
	}
	recentRows := p.textRowsWith(p.newResultRows() + numOldResults)
	if l.logOverflows(table) {
		text = text.within(recentRows)
	}
	// The rows that the table has gained are those of results, and not those of events.
	if table.height() > p.usualRows().height() {
		usualPictureRows := p.sharedRows() - p.usualRows().height() - p.usualTextRows()
		a.grant([]claim{picture, nil}, levelBackground)
		a.grant([]claim{picture.within(usualPictureRows), nil}, levelOptional)
		recentRows = l.shortTextRows()
	}
	a.grant([]claim{picture, text.within(recentRows)}, levelOptional)
	a.grant([]claim{picture, text}, levelPadding)
	return heights{table: table, picture: a.rows[0] + a.free, text: a.rows[1]}
}
