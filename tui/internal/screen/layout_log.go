package screen

// A log that overflows takes the rows that would stay blank through a commit, and the rows of all
// but three old results. It first takes those inside the table. If they are too few, it takes those
// below the table, except the reserved ones (layout_reserved.go).

// numOldResults is the number of earlier results that keep their rows beside a log that overflows.
const numOldResults = 3

// missingLogRows returns how many more rows the longest log needs than the table gives it, now or
// before the playing statement ends. The notes count too, because they use the log's rows.
func (l *stillLayout) missingLogRows(table tableRows) int {
	missingNoteRows := max(l.claims.table[notesPart].rowsAt(levelOptional)-table[notesPart], 0)
	return max(l.filledRows(walPart)+missingNoteRows-table[walPart], 0)
}

func (l *stillLayout) logOverflows(table tableRows) bool { return l.missingLogRows(table) > 0 }

// filledRows returns the rows in which a part omits no fact until the playing statement ends.
func (l *stillLayout) filledRows(pt part) int {
	return max(l.claims.table[pt].rowsAt(levelOptional), l.expected[pt].rowsAt(levelOptional))
}

// extendLog returns the table's rows after its log has taken those that it may take.
func (l *stillLayout) extendLog(rows tableRows) tableRows {
	if !l.logOverflows(rows) {
		return rows
	}
	rows = moveRowsToLog(rows, l.partRowsInCommit)
	if added := l.extendedHeight(rows) - rows.height(); added > 0 && l.logOverflows(rows) {
		rows[walPart] += added
		rows = l.divideTable(rows.height(), rows)
	}
	// A fault moves the parts anyway, so they keep no blank rows for the next commit.
	if l.logOverflows(rows) && l.p.endsWithFault() {
		rows = moveRowsToLog(rows, l.filledRows)
	}
	return rows
}

// extendedHeight returns the height to which a table grows for a log that overflows. It usually grows
// by more than the log lacks, so that the bottom border does not move with each new record.
func (l *stillLayout) extendedHeight(rows tableRows) int {
	most := min(l.heightWithLongLog(), l.maxHeightInPause())
	enough := rows.height() + l.missingLogRows(rows)
	unreserved := l.heightBeside(l.p.reservedRows())
	switch {
	case l.p.picture.isSaga:
		// Each further step will add several records.
		return most
	case l.p.picture.hasFault, l.p.expectsVotes():
		// The diagram has a use for any row that the log would leave blank.
		return min(most, enough)
	case enough <= unreserved:
		return min(most, unreserved)
	}
	return most
}

// withStillLog adjusts the log's claim in a table of h rows, so that old versions and old records do
// not take rows from each other in turn. The log's first rows go before the old versions. A log that
// has taken the rows below the table asks for no more than it has.
func (l *stillLayout) withStillLog(claims tableClaims, h int, kept tableRows) tableClaims {
	// These rows hold a record whose write wraps, and the record of its outcome.
	const lastWriteRows = 3
	log := claims[walPart]
	least := log.within(lastWriteRows).rowsAt(levelBackground)
	if hasGrown := min(h, l.heightWithLongLog()) > l.p.usualRows().height(); hasGrown {
		least = min(log.rowsAt(levelOptional), h/3)
		log = log.within(kept[walPart])
	}
	claims[walPart] = append(anyHeightUpTo(levelReplaced, least), log...)
	return claims
}

// moveRowsToLog leaves the parts above the log as many rows as they need together.
func moveRowsToLog(rows tableRows, needed func(part) int) tableRows {
	// A part that has fewer rows than it needs has a negative surplus.
	var surplus tableRows
	for pt := range walPart {
		if rows[pt] > 0 {
			surplus[pt] = rows[pt] - needed(pt)
		}
	}
	numSpare := surplus.height()
	for pt := range walPart {
		numMoved := clamp(surplus[pt], 0, numSpare)
		rows[pt] -= numMoved
		rows[walPart] += numMoved
		numSpare -= numMoved
	}
	return rows
}

// partRowsInCommit returns the rows that a part of the table fills now, or would fill during a
// commit of a few keys.
func (l *stillLayout) partRowsInCommit(pt part) int {
	const maxWritesPerNode = 3
	rows := l.filledRows(pt)
	if pt == versionsPart {
		for _, c := range l.p.cards {
			// Each write adds a row for its intent.
			numIntents := min(len(c.node.Keys), maxWritesPerNode)
			rows = max(rows, claimOfEntries(c.parts[pt], 0).rowsAt(levelOptional)+numIntents)
		}
	}
	return max(rows, paddedRows[pt])
}

// heightWithLongLog returns the height of a table whose log has taken all the rows that it may.
func (l *stillLayout) heightWithLongLog() int {
	if l.p.mayUseReservedRows() {
		return l.heightBeside(l.p.shortPictureRows())
	}
	return l.heightBeside(l.p.reservedRows())
}

// heightBeside returns the table's height beside a short text, and a picture of at least the given
// rows.
func (l *stillLayout) heightBeside(pictureRows int) int {
	p, byImportance := l.p, l.heightsByImportance()
	h := p.sharedRows() - max(byImportance.picture, pictureRows) - l.shortTextRows()
	// Notes use the log's rows, so a table that has shrunk may regain its usual height for them.
	if l.needed.table[notesPart] > 0 && !p.isPlaying() {
		h = max(h, min(p.usualRows().height(), byImportance.table.height()))
	}
	return h
}

// maxHeightBesidePicture returns the height to which the table shrinks after a statement, so that
// neither old records nor blank rows hide the events of a long picture.
func (l *stillLayout) maxHeightBesidePicture() int {
	p, picture := l.p, l.claims.picture
	usual := p.usualRows().height()
	isLong := picture.rowsAt(levelBackground) > p.reservedRows()
	switch {
	case p.isPlaying():
		return unlimited
	case p.picture.hasFault && isLong:
		byImportance := l.heightsByImportance()
		return max(l.heightWithLongLog(), p.sharedRows()-byImportance.picture-byImportance.text)
	case p.picture.isSequence:
		// Optional events get only the log's blank rows. With replicas, the table would otherwise
		// shrink after every commit.
		rows := p.sharedRows() - l.needed.text
		filled := tableRows(p.previousLayout().PartRows)
		filled[walPart] = l.filledRows(walPart)
		h := max(rows-picture.rowsAt(levelOptional), filled.height())
		return max(min(h, rows-picture.rowsAt(levelBackground)), usual)
	case isLong:
		// A timeline grows with each statement, so the table gives up only the rows that it has gained.
		return max(l.heightWithLongLog(), usual)
	}
	return unlimited
}

// heightsByImportance returns the rows that the regions would fill if the table kept no rows.
func (l *stillLayout) heightsByImportance() heights {
	a := newAllocation(l.p.sharedRows(), numRegions)
	a.grant(l.claims.inTurn(), levelOptional)
	return heightsOf(a)
}

// shortTextRows returns the height of a text that has one new result and the old results. Further
// new results and notices take the rows of the old results.
func (l *stillLayout) shortTextRows() int {
	return max(l.p.textRowsWith(1+numOldResults), l.needed.text)
}

// newResultRows returns the rows of the results without the old ones.
func (p *painter) newResultRows() int {
	// These lines have the last result, the waiting sessions and the notices.
	lines, _ := p.resultLines(0)
	done, _ := p.resultRows()
	numOtherNew := max(countNew(done)-1, 0)
	return len(lines) + numOtherNew
}

// textRowsWith returns the height of the text if its results have the given rows.
func (p *painter) textRowsWith(resultRows int) int {
	return p.divider.height() + len(p.schedule) + resultRows + len(p.caption)
}
