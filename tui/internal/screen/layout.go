package screen

import (
	"slices"

	"conclave/tui/canvas"
	"conclave/tui/internal/grid"
)

// This file divides the screen's rows. Package grid proposes the usual heights, which depend on little but the screen's
// size. The cards then take the rows that their table needs, and the picture takes back those that it lacks.
//
// planTable (card_rows.go) gives each part of the table two heights. It gets p.wantedRows if the screen has room.
// While a commit is shown, it keeps p.reservedRows even on a short screen, so that new entries move no part.

// The header and the footer take these rows at most.
const headerRows, maxFooterRows = 1, 2

// minRegionRows is the least height of the cards (their borders and one row), and of the picture.
const minRegionRows = grid.MinRows

// basicCardHeight is the height at which a card has a row each for its phase, versions, locks and WAL, and one more.
const basicCardHeight = boxBorders + 5

// Heights of the picture.
const (
	readablePictureRows = 5 // the cards take these rows only in the cases that maxTableHeight lists
	usualPictureRows    = 6 // the picture keeps these rows, unless the cards would then omit what is in focus
	shortPictureRows    = 8 // if the grid gives the picture no more, the text gives up a row
)

// heights has the rows of the regions that share the screen. The text is all that lies between the divider's first row
// and the footer.
type heights struct {
	cards, picture, text int
	minText              int // the rows that the text fills
}

func (h *heights) spareText() int { return h.text - h.minText }

// setCards gives the cards a height, at the expense of the picture.
func (h *heights) setCards(rows int) {
	h.picture += h.cards - rows
	h.cards = rows
}

// takeFromText moves up to n of the text's spare rows to the picture.
func (h *heights) takeFromText(n int) {
	n = max(min(n, h.spareText()), 0)
	h.text -= n
	h.picture += n
}

// stripRows returns the height of the strip, which exists if a node has no card.
func (p *painter) stripRows() int {
	if len(p.cards) < len(p.s.Nodes) {
		return 1
	}
	return 0
}

// layOut chooses the cards and the picture, and sets the regions.
func (p *painter) layOut() {
	if p.isTooSmall() {
		return
	}
	content := grid.Content{
		Nodes:       len(p.s.Nodes),
		HasCaptions: len(p.s.Script.Lines)+len(p.s.Caption) > 0 && !p.ui.state.HidesCaption,
		HasPrompt:   p.ui.state.Prompt.IsShown,
	}
	// The table is sized in a grid that ignores the length of the text, so that a long result does not change it.
	usual := grid.For(p.c.W, p.c.H, content)
	content.TextRows = p.layOutText()
	g := grid.For(p.c.W, p.c.H, content)

	p.chooseCards(p.numCards(g.NumCards))
	h := heights{cards: g.Cards, picture: g.Picture, text: g.Text, minText: min(content.TextRows, g.Text)}
	h.picture += g.Strip - p.stripRows()                              // an enlarged card may have caused a strip
	showsMarks := p.canShowMarks(h.cards + h.picture - minRegionRows) // on the tallest cards that leave a picture
	if !showsMarks && p.s.Step.Marks != nil {
		p.dropMarks()
	}
	p.picture = p.choosePicture(showsMarks)
	if p.picture.isSequence {
		p.picture.wantedHeight = max(p.picture.wantedHeight, min(readablePictureRows, g.Picture))
	}
	// The subject's phase makes the cards taller, so a short picture gets a row of the text in return.
	if usual.Picture <= shortPictureRows && p.cardsShowSubject() {
		usual.Picture++ // the cards' height is computed from this grid, which must have the row too
		h.takeFromText(1)
	}
	// Rows beyond a commit's diagram may show more versions. That holds for any picture, so that the cards stay still.
	spareRowsForVersions := max(usual.Picture-commitDiagramRows(len(p.cards)), 0)
	p.planTable(spareRowsForVersions)
	h.setCards(min(p.preferredTableHeight(usual), p.maxTableHeight(usual, &h)))
	p.growPicture(&h)
	p.placeRegions(&h)
}

// commitDiagramRows returns the height of the diagram of a two-phase commit. It assumes at least three nodes.
func commitDiagramRows(numNodes int) int {
	const messagesPerNode = 4 // PREPARE, YES, COMMIT and ACK, for each node but the coordinator
	const otherEvents = 5     // the log records and the start
	return messagesPerNode*(max(numNodes, 3)-1) + otherEvents
}

// wantedTableHeight returns the height at which each part of the cards has the rows that it wants.
func (p *painter) wantedTableHeight() int {
	return max(p.wantedRows.height()+boxBorders, p.picture.minCardHeight, minRegionRows)
}

// preferredTableHeight returns the height of the cards if nothing else is short of rows. Where the picture can spare
// them, it includes blank rows for all the records of a commit. Notes fill those rows until the records come.
func (p *painter) preferredTableHeight(usual grid.Grid) int {
	height := max(usual.Cards, p.wantedTableHeight())
	if !p.cardsShowSubject() {
		return height
	}
	blankRows := max(recordsPerCommit-p.wantedRows[walPart]-p.wantedRows[notesPart], 0)
	return max(height, min(p.wantedTableHeight()+blankRows, usual.Cards+usual.Picture-usualPictureRows))
}

// maxTableHeight returns the greatest height of the cards that leaves the picture readablePictureRows. The
// picture may get fewer for the sake of marked entries, a caption, the usual cards, or reserved rows.
func (p *painter) maxTableHeight(usual grid.Grid, h *heights) int {
	shared := h.cards + h.picture
	available := shared + h.spareText()
	besideLeastPicture := shared - minRegionRows
	limit := besideLeastPicture
	if p.s.Step.Marks == nil { // marked entries are the statement's answer, and may take all those rows
		besideReadablePicture := shared - readablePictureRows
		if p.picture.isSequence { // it always asks for readablePictureRows, and can get them from the text
			besideReadablePicture = available - readablePictureRows
		}
		// A caption may refer to all the records of a commit, so it gives the cards one more row, which matters at
		// 80x24. With replication, the cards also list replicas, and one more row would not be enough.
		if p.s.Caption != nil && p.s.Groups == nil {
			besideReadablePicture++
		}
		// On a very short screen, the usual cards matter more than a readable picture.
		limit = max(besideReadablePicture, min(max(usual.Cards, basicCardHeight), besideLeastPicture))
	}
	// Reserved rows go before a readable picture. The rows that a diagram needs for an account (minHeight) go before all.
	reservedHeight := p.reservedRows.height() + boxBorders
	limit = max(limit, min(reservedHeight, available-minRegionRows))
	return max(min(limit, available-p.picture.minHeight), minRegionRows)
}

// minTableHeight returns the height to which the picture may cut the cards.
func (p *painter) minTableHeight() int {
	hasDoubt := slices.ContainsFunc(p.cards, func(c *card) bool { return isInDoubt(c.node) })
	switch {
	case p.s.Step.Marks != nil: // no picture may cut a marked entry
		return p.wantedTableHeight()
	case p.picture.keepsLocksVisible, p.listsAccount(): // these pictures say how many rows the cards must keep
		return p.picture.minCardHeight
	case !p.picture.isSequence: // such a picture may replace the cards, so they first shrink to a row for each part
		return max(p.picture.minCardHeight, basicCardHeight-1)
	case hasDoubt && !p.s.Step.IsRequested:
		// Recovery will fill the blank WAL rows, so only a diagram that the user has asked for may take them.
		return unlimited // the cards are not cut
	}
	return p.wantedTableHeight()
}

// growPicture gives the picture the rows that it wants: from the cards first, and then from the text. If those are too
// few, the strip replaces the cards, unless the picture depends on them.
func (p *painter) growPicture(h *heights) {
	missing := func() int { return max(p.picture.wantedHeight, minRegionRows) - h.picture }
	h.setCards(min(h.cards, max(h.cards-missing(), p.minTableHeight())))
	// The Raft view stays for many steps, in which the divider must not move. A list or a table may replace it.
	if drawsRaftView := p.s.Raft != nil && !p.picture.isText(); !drawsRaftView {
		h.takeFromText(missing())
	}
	needsCards := p.picture.isSequence || p.picture.keepsLocksVisible       // for its lifelines, or for their locks
	isTooShort := (missing() > 0 && !needsCards) || h.cards < minRegionRows // or no row is left inside their borders
	switch {
	case p.selectedCardSize() == fullScreen:
		p.picture = picture{}
		h.setCards(h.cards + h.picture)
	case p.selectedCardSize() == usualSize && isTooShort: // a card that the user has enlarged stays
		oldStrip := p.stripRows()
		p.cards = nil
		h.setCards(0)
		h.picture -= p.stripRows() - oldStrip
	}
}

func (p *painter) placeRegions(h *heights) {
	divider := p.divider.height()
	results := h.text - (divider - 1) - len(p.schedule) - len(p.caption)
	if p.listsAccount() { // its steps are packed more tightly if the diagram lacks rows
		freed := p.compactSteps(results, p.picture.minHeight-h.picture)
		results -= freed
		h.picture += freed
	}
	y := headerRows
	take := func(rows int) canvas.Rect {
		y += rows
		return canvas.Rect{Y: y - rows, W: p.c.W, H: rows}
	}
	p.at = regions{
		take(p.stripRows()), take(h.cards), take(h.picture), take(divider),
		take(len(p.schedule)), take(results), take(len(p.caption)),
	}
}

// layOutText wraps the text below the picture, and returns the rows that it needs besides the divider's first.
func (p *painter) layOutText() int {
	w, h := p.c.W, p.c.H
	p.divider = p.layOutDivider()
	divider := p.divider.height()
	if p.listsAccount() {
		// The account's steps may take all rows but minRegionRows for the cards, and a row of the diagram for each step.
		free := h - headerRows - minRegionRows - max(len(p.account().Steps), minRegionRows) - divider - maxFooterRows
		if hasStrip := len(p.s.Nodes)*grid.MinCardWidth > w; hasStrip {
			free--
		}
		p.accountSteps = p.accountLines(max(free, minRegionRows))
		return divider - 1 + len(p.accountSteps)
	}
	if !p.ui.state.HidesCaption {
		limit := h/2 - maxFooterRows // the upper half of the screen is for the cards and the picture
		p.caption = wrapCaption(p.s.Caption, grid.CaptionWidth(w), grid.CaptionLines(h), limit)
	}
	p.schedule = p.scheduleLines()
	return divider - 1 + len(p.schedule) + p.minResultRows() + len(p.caption)
}
