package screen

import (
	"conclave/tui/internal/detail"
	"conclave/tui/scene"
	"conclave/tui/style"
)

// The table keeps the heights of the previous frame. Its bottom border moves only if an essential
// or supporting fact needs the rows, or a version that has just been overwritten. Rows that it
// keeps show less important facts, or are blank.

// KeepLayout records the heights of a scene that is about to be shown, for the scenes after it.
func KeepLayout(s *scene.Scene, ui *UI, w, h int, st *style.Styles) {
	kept := detail.FactsOf(&s.Step).Layout
	p := newPainter(s, ui, w, h, st)
	// The table gets its rows back after a picture that lasts for one statement.
	isTemporary := s.Step.Tables != nil || s.Step.IsRequested
	if kept != nil && p.hasOrdinaryTable() && !isTemporary {
		parts := p.table
		*kept = detail.Layout{W: w, H: h, PartRows: parts[:], IncludesForecast: p.isPlaying()}
	}
}

// hasOrdinaryTable reports whether there are cards, and neither the user nor a chart sets their
// height.
func (p *painter) hasOrdinaryTable() bool {
	hasChart := p.s.Load != nil || p.s.Traffic != nil
	isSizedByUser := p.listsAccount() || p.selectedCardSize() != usualSize
	return len(p.cards) > 0 && !hasChart && !isSizedByUser
}

// keptRows is the table from which a frame starts.
type keptRows struct {
	tableRows
	includesForecast bool
}

// rowsToKeep returns the rows that the table should have, or false if only the claims decide.
func (p *painter) rowsToKeep(claims screenClaims) (kept keptRows, ok bool) {
	previous := detail.FactsOf(&p.s.Step).Layout
	usual := keptRows{tableRows: p.usualRows()}
	// A step of a script looks the same however the user has reached it.
	isAtScriptStep := p.s.Script.All > 0 && !p.s.OffScript && !p.isPlaying()
	switch {
	case previous == nil, !p.hasOrdinaryTable():
		return kept, false
	case isAtScriptStep:
		// A caption may refer to a fact of any level.
		return usual, p.s.Caption == nil
	case previous.W == p.c.W && previous.H == p.c.H:
		return keptRows{tableRows(previous.PartRows), previous.IncludesForecast}, true
	}
	// The screen is new, or has been resized.
	hasUseForMore := claims.divide(p.sharedRows()).table.height() > usual.height()
	return usual, p.isPlaying() || !hasUseForMore
}

// usualRows returns the rows with which the table starts. They hold a small commit, and on a tall
// screen some history too.
func (p *painter) usualRows() tableRows {
	// The table gets a quarter of the rows beyond these.
	const shortScreen = 22
	spare := max(p.c.H-shortScreen, 0) / 4
	rows := paddedRows
	rows[versionsPart] += spare / 2
	rows[walPart] += spare - spare/2
	return rows
}

// divideRows divides the shared rows among the regions.
func (p *painter) divideRows(claims screenClaims) heights {
	kept, ok := p.rowsToKeep(claims)
	if !ok {
		return claims.divide(p.sharedRows())
	}
	expected := p.expectedClaims()
	if kept.includesForecast {
		expected = expected.within(kept.tableRows)
	}
	needed, numFree := p.neededRows(claims, kept.tableRows)
	h := p.tableHeight(kept, expected, needed, numFree)
	granted := p.divideBelowTable(p.sharedRows()-h, claims, needed)
	granted.table = p.divideTable(h, claims.table, expected, needed.table, kept)
	return granted
}

// neededRows grants the claims for which the table moves, and also returns the rows that are left.
func (p *painter) neededRows(claims screenClaims, kept tableRows) (needed heights, numFree int) {
	all := claims.inTurn()
	a := newAllocation(p.sharedRows(), numRegions)
	if !p.isPlaying() {
		a.grant(all, levelReplaced)
		return heightsOf(a), a.free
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
	return heightsOf(a), a.free
}

// tableHeight returns the kept height if the needed rows allow it. Otherwise it returns the height
// that is least likely to change again before the statement ends.
func (p *painter) tableHeight(
	kept keptRows, expected tableClaims, needed heights, numFree int,
) int {
	least, most := needed.table.height(), needed.table.height()+numFree
	// room is what the diagram will leave, and roomInPause what the buttons will leave of that.
	room, roomInPause := most, most
	if p.expectsVotes() {
		// PREPARE, the votes, the commit point and COMMIT. Each participant adds a message in flight.
		const votingRows = 4
		// The divider, the statement and the buttons.
		const pausedTextRows = 3
		room -= max(votingRows+p.numWritingCards()-needed.picture, 0)
		roomInPause = room - max(pausedTextRows-needed.text, 0)
	}
	wanted := clamp(expected.heightAt(levelSupporting), least, roomInPause)
	h := kept.height()
	switch {
	case h < wanted:
		return clamp(p.usualRows().height(), wanted, roomInPause)
	case h > room && !kept.includesForecast:
		return max(least, roomInPause)
	case h > most:
		return max(least, room)
	}
	return h
}

// divideTable divides exactly h rows among the table's parts.
func (p *painter) divideTable(
	h int, claims, expected tableClaims, needed tableRows, previous keptRows,
) tableRows {
	kept := previous.tableRows
	a := newAllocation(h, numRegions)
	grant := func(c tableClaims, last level) { a.grant(screenClaims{table: c}.inTurn(), last) }
	// Notes come and go. They are the last part, and so can share the WAL's rows without moving it.
	kept[walPart] = max(kept[walPart]+kept[notesPart]-needed[notesPart], 0)
	kept[notesPart] = needed[notesPart]
	for pt := range kept {
		// A part such as the clock disappears with its last entry.
		if claims[pt] == nil && expected[pt] == nil {
			kept[pt] = 0
		}
	}
	grant(needed.claims(), levelMinimum)
	if previous.includesForecast {
		grant(kept.claims(), levelMinimum)
	}
	if p.isPlaying() {
		grant(expected, levelEssential)
		grant(expected.within(kept), levelSupporting)
		grant(expected, levelHistory)
	} else {
		grant(claims, levelBackground)
	}
	grant(kept.claims(), levelMinimum)
	grant(claims, levelPadding)
	rows := heightsOf(a).table
	if p.showsLog() {
		rows[walPart] += a.free
	} else { // blank rows with its label would say that the log is empty
		rows[versionsPart] += a.free
	}
	return rows
}

// divideBelowTable divides h rows between the picture and the text.
func (p *painter) divideBelowTable(h int, claims screenClaims, needed heights) heights {
	a := allocate(h, []claim{{{levelMinimum, needed.picture}}, {{levelMinimum, needed.text}}})
	// While a statement plays, earlier results do not take rows that its events would take back.
	if p.isPlaying() {
		claims.text = claims.text.within(p.usualTextRows())
	}
	a.grant([]claim{claims.picture, claims.text}, levelPadding)
	return heights{picture: a.rows[0] + a.free, text: a.rows[1]}
}
