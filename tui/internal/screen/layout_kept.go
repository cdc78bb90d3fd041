package screen

import (
	"cmp"

	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

// This file carries the table's heights from one frame to the next.

// KeepLayout records the heights of a scene that is about to be shown, for the scenes after it.
func KeepLayout(s *scene.Scene, ui *UI, w, h int, st *style.Styles) {
	p := newPainter(s, ui, w, h, st)
	// The table gets its rows back after a picture that lasts for one statement.
	isTemporary := s.Step.Tables != nil || s.Step.IsRequested
	kept := s.Step.Facts.Layout
	if kept == nil || !p.hasOrdinaryTable() || isTemporary {
		return
	}
	previous, parts := p.previousLayout(), p.table
	next := scene.Layout{
		W: w, H: h, PartRows: parts[:],
		IncludesForecast:   p.isPlaying(),
		MayUseReservedRows: p.mayUseReservedRows(),
	}
	switch {
	case p.hasSpecialPicture(), next.MayUseReservedRows:
		next.HeightToRestore = cmp.Or(previous.HeightToRestore, tableRows(previous.PartRows).height())
	case p.isPlaying(), parts.height() < previous.HeightToRestore:
		// The statement after such a picture may need the rows too, as a commit after a deadlock does.
		next.HeightToRestore = previous.HeightToRestore
	}
	*kept = next
}

// keepsHeights reports whether the frame starts from previousLayout. If not, only the claims
// decide.
func (p *painter) keepsHeights() bool {
	// A script's caption may refer to a fact of any level.
	isNarrated := p.isAtScriptStep() && p.s.Caption != nil
	return p.s.Step.Facts.Layout != nil && p.hasOrdinaryTable() && !isNarrated
}

// hasOrdinaryTable reports whether there are cards, and neither the user nor a chart sets their
// height.
func (p *painter) hasOrdinaryTable() bool {
	hasChart := p.s.Load != nil || p.s.Traffic != nil
	isSizedByUser := p.listsAccount() || p.selectedCardSize() != usualSize
	return len(p.cards) > 0 && !hasChart && !isSizedByUser
}

func (p *painter) isAtScriptStep() bool {
	return p.s.Script.All > 0 && !p.s.OffScript && !p.isPlaying()
}

// hasSpecialPicture reports whether the scene has a wait-for graph, a Raft group, a saga or the
// diagram of a fault. The height that the table has beside such a picture ends with the picture.
func (p *painter) hasSpecialPicture() bool {
	hasView := p.s.Step.WaitGraph != nil || p.s.Raft != nil || p.picture.isSaga
	return hasView || p.picture.hasFault
}

// previousLayout returns the layout of the previous frame. A new or resized screen starts from the
// usual rows. So does a step of a script, which must look the same however the user has reached it.
func (p *painter) previousLayout() scene.Layout {
	previous := p.s.Step.Facts.Layout
	if previous.W == p.c.W && previous.H == p.c.H && !p.isAtScriptStep() {
		return *previous
	}
	usual := p.usualRows()
	return scene.Layout{PartRows: usual[:]}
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

// keptHeight returns the table's previous height, without the effects of a special picture that has
// gone: the table regains the rows that it has lost, and returns the reserved rows.
func (l *stillLayout) keptHeight(previous scene.Layout) int {
	h := tableRows(previous.PartRows).height()
	if previous.MayUseReservedRows && !l.p.mayUseReservedRows() {
		h = min(h, max(previous.HeightToRestore, l.heightWithLongLog()))
	}
	if l.p.hasSpecialPicture() || l.isMidStatement {
		return h
	}
	return max(h, previous.HeightToRestore)
}
