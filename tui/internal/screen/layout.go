package screen

import (
	"slices"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/layout"
)

// This file divides the screen's rows. The header, the strip, the divider and the footer have the
// rows that they need. Each part of the table, the picture and the text state a claim to the other
// rows, and allocate grants them. layout_still.go keeps the heights from one frame to the next.

// The header and the footer take these rows at most.
const headerRows, maxFooterRows = 1, 2

// minRegionRows is the least height of the cards (their borders and one row), and of the picture.
const minRegionRows = layout.MinRows

// paddedPictureRows is the height that an empty picture asks for.
const paddedPictureRows = 6

// basicCardHeight has a row each for a card's phase, versions, locks and WAL, and one more.
const basicCardHeight = boxBorders + 5

// screenClaims has the claims of the regions. The text extends from the divider to the footer.
type screenClaims struct {
	table         tableClaims
	picture, text claim
}

// heights has the rows that the regions are granted.
type heights struct {
	table         tableRows
	picture, text int
}

// numRegions counts the parts of the table, the picture and the text.
const numRegions = int(numParts) + 2

// inTurn lists the claims in the order in which they take turns.
func (c screenClaims) inTurn() (claims []claim) {
	for _, pt := range partsInTurn {
		claims = append(claims, c.table[pt])
	}
	return append(claims, c.picture, c.text)
}

// heightsOf reads an allocation among the claims of inTurn.
func heightsOf(a allocation) heights {
	granted := heights{picture: a.rows[numParts], text: a.rows[numParts+1]}
	for i, rows := range a.rows[:numParts] {
		granted.table[partsInTurn[i]] = rows
	}
	return granted
}

// divide divides h rows among the regions. The picture gets the rows that no region claims.
func (c screenClaims) divide(h int) heights {
	a := allocate(h, c.inTurn())
	granted := heightsOf(a)
	granted.picture += a.free
	return granted
}

// layOut chooses the cards and the picture, and sets the regions.
func (p *painter) layOut() {
	if p.isTooSmall() {
		return
	}
	p.chooseCards(p.numCards())
	p.layOutText()
	claims := screenClaims{text: p.textClaim()}
	showsMarks := p.canShowMarks(p.sharedRows() - claims.text.rowsAt(levelMinimum) - minRegionRows)
	if !showsMarks && p.s.Step.Marks != nil {
		p.dropMarks()
	}
	if p.selectedCardSize() != fullScreen {
		p.picture = p.choosePicture(showsMarks)
		claims.picture = p.pictureClaim()
	}
	claims.table = p.tableClaims(p.cards)
	granted := p.divideRows(claims)
	// Rows that are too few for the diagram's next essential round may hold a fact of the table.
	isShortened := p.picture.isSequence && !p.s.Step.IsRequested && !p.scrollsDiagram()
	if isShortened && granted.picture < claims.picture.rowsAt(levelEssential) {
		least := request{levelMinimum, claims.picture.rowsAt(levelMinimum)}
		claims.picture = append(p.picture.claimWithin(granted.picture), least)
		granted = p.divideRows(claims)
	}
	if p.isTableInTheWay(granted) {
		p.cards = nil
		claims.table = tableClaims{}
		granted = claims.divide(p.sharedRows())
	}
	if p.selectedCardSize() == fullScreen {
		granted.table[walPart] += granted.picture
		granted.picture = 0
	}
	if isLogCut := granted.table[walPart] < claims.table[walPart].rowsAt(levelOptional); isLogCut {
		for _, c := range p.cards {
			c.dropSagaHistory()
		}
	}
	p.placeRegions(granted)
}

// sharedRows returns the rows that the table's parts, the picture and the text divide.
func (p *painter) sharedRows() int {
	footerRows := layout.FooterRows(p.c.H, p.ui.State.Prompt.IsShown)
	return p.c.H - headerRows - p.stripRows() - p.borderRows() - footerRows
}

// stripRows returns the height of the strip, which exists if a node has no card.
func (p *painter) stripRows() int {
	if len(p.cards) < len(p.s.Nodes) {
		return 1
	}
	return 0
}

func (p *painter) borderRows() int {
	if len(p.cards) == 0 {
		return 0
	}
	return boxBorders
}

// isTableInTheWay reports whether the strip must replace the cards, so that the picture is whole.
func (p *painter) isTableInTheWay(granted heights) bool {
	needsCards := p.picture.isSequence || p.picture.keepsLocksVisible
	isEnlarged := p.selectedCardSize() != usualSize
	rows := granted.picture
	// A view that lasts for many steps must not get its cards back whenever a caption is short.
	if p.picture.minCardHeight > 0 && p.hasCaptions() {
		// The divider, a result, and two rows of caption.
		const usualTextRows = 4
		rows = min(rows, p.sharedRows()-p.minTableRows()-usualTextRows)
	}
	return rows < p.picture.wantedHeight && !needsCards && !isEnlarged
}

func (p *painter) pictureClaim() claim {
	least := minRegionRows
	if p.picture.isSequence {
		least = min(p.picture.claim.rowsAt(levelEssential), minRegionRows)
		// Marked entries can leave so few rows that the rest of the table must share them.
		if p.s.Step.Marks != nil && len(p.s.Network.Messages) == 0 {
			least = 0
		}
		// Unless it has only a transaction's start, it keeps a row in which to count what it omits.
		events := p.picture.claim
		if events.rowsAt(levelOptional) > 1 || events.rowsAt(levelBackground) > 0 {
			least = max(least, 1)
		}
	}
	return slices.Concat(
		claim{{levelMinimum, least}},
		anyHeightUpTo(levelPadding, paddedPictureRows),
		anyHeightUpTo(levelRequested, min(p.picture.wantedHeight, p.c.H)),
		p.picture.claim,
	)
}

// layOutText wraps the text below the picture.
func (p *painter) layOutText() {
	p.divider = p.layOutDivider()
	if p.listsAccount() {
		// The steps leave the table one row, and the diagram a row for each step.
		diagramRows := max(len(p.account().Steps), minRegionRows)
		free := p.sharedRows() - 1 - diagramRows - p.divider.height()
		p.accountSteps = p.accountLines(max(free, minRegionRows))
		return
	}
	if !p.ui.State.HidesCaption {
		p.caption = p.captionRows()
	}
	p.schedule = p.scheduleLines()
}

// hasCaptions reports whether this step or another one may show a caption.
func (p *painter) hasCaptions() bool {
	return len(p.s.Script.Lines)+len(p.s.Caption) > 0 && !p.ui.State.HidesCaption
}

func (p *painter) textClaim() claim {
	if p.listsAccount() {
		return p.claimOfText(p.divider.height()+len(p.accountSteps), levelRows{})
	}
	heights := p.resultHeights()
	// A notice is advice, so only its first row is essential. But a table could take any number of
	// rows from it.
	if p.s.Step.Tables == nil {
		heights[levelEssential] -= max(len(p.wrapNotice())-1, 0)
	}
	return p.claimOfText(p.divider.height(), heights)
}

// claimOfText returns the claim of a text that has the schedule, the caption, otherRows more rows
// that cannot shrink, and results of the given heights.
func (p *painter) claimOfText(otherRows int, results levelRows) claim {
	text := results
	for l := range text {
		text[l] += otherRows + len(p.schedule) + len(p.caption)
	}
	// Even the longest text leaves a picture, and one row of the table.
	least := min(text[levelEssential], p.sharedRows()-minRegionRows-1)
	usual := p.usualTextRows()
	// Results beyond the usual rows are so old that they count no more than older records.
	text[levelBackground] = clamp(usual, text[levelSupporting], text[levelBackground])
	return slices.Concat(
		claim{{levelMinimum, least}}, text.claim(), anyHeightUpTo(levelPadding, usual),
	)
}

func (p *painter) usualTextRows() int {
	const dividerRows = 1
	return dividerRows + layout.UsualTextRows(p.c.H, p.hasCaptions())
}

func (p *painter) placeRegions(granted heights) {
	results := granted.text - p.divider.height() - len(p.schedule) - len(p.caption)
	if p.listsAccount() {
		freed := p.compactSteps(results, p.picture.wantedHeight-granted.picture)
		results -= freed
		granted.picture += freed
	} else if p.s.Notice != "" {
		least, _ := p.resultLines(0)
		p.deniedNoticeRows = max(len(least)-results, 0)
	}
	y := headerRows
	take := func(rows int) canvas.Rect {
		y += rows
		return canvas.Rect{Y: y - rows, W: p.c.W, H: rows}
	}
	p.table = granted.table
	p.at.strip = take(p.stripRows())
	p.at.cards = take(p.table.height() + p.borderRows())
	p.at.picture = take(granted.picture)
	p.at.divider = take(p.divider.height())
	p.at.schedule = take(len(p.schedule))
	p.at.results = take(results)
	p.at.caption = take(len(p.caption))
}
