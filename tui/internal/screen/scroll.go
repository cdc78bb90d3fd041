package screen

import (
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

// visibleRange divides the lines of a picture into those that are scrolled off its top, those that
// its rows have room for, and those below it. So above is also the index of the first visible line.
type visibleRange struct{ above, rows, below int }

// visibleRange returns which of numLines the given rows show. Until the user scrolls, they begin at
// line defaultTop.
func (p *painter) visibleRange(numLines, rows, defaultTop int) visibleRange {
	numHidden := max(numLines-rows, 0)
	above := clamp(min(defaultTop, numHidden)-*p.scrolledUp(), 0, numHidden)
	return visibleRange{above, rows, numHidden - above}
}

// visibleLines is visibleRange for a picture that consists of lines of text.
func (p *painter) visibleLines() visibleRange {
	pic := &p.picture
	rows := p.at.picture.H - len(pic.headings)
	if pic.title != "" {
		rows -= titleRows
	}
	visible := p.visibleRange(len(pic.lines), max(rows, 1), pic.defaultTop)
	if at := p.ui.State.eventsPlace; p.ui.Focus.Panel == Events && *p.scrolledUp() > 0 && at.entry != nil {
		// New events must not move those to which the user has scrolled.
		numHidden := visible.above + visible.below
		visible.above = min(at.offsetIn(pic.lines), numHidden)
		visible.below = numHidden - visible.above
	}
	return visible
}

// scrolledUp returns how many lines the user has scrolled the picture up from its default position,
// or if negative, down. The events and the script keep their own positions, and all other pictures
// share one.
func (p *painter) scrolledUp() *int {
	if f := p.ui.Focus.Panel; f == Events || f == Script {
		return &p.ui.Scroll[f]
	}
	return &p.ui.Scroll[Diagram]
}

// topOverlay returns the overlay that receives the keys, or nil, and the lines of its viewport, which it
// sets up.
func (p *painter) topOverlay() (*Overlay, []displayLine) {
	if len(p.ui.Overlays) == 0 {
		return nil, nil
	}
	o := &p.ui.Overlays[len(p.ui.Overlays)-1]
	return o, p.layOutOverlay(o).lines
}

// ScrollBy scrolls the top overlay, or else the selected card, or else the picture, down by the
// given number of lines. It stops at either end of the content.
func ScrollBy(s *scene.Scene, ui *UI, w, h int, lines int, st *style.Styles) {
	p := newPainter(s, ui, w, h, st)
	if p.isTooSmall() {
		return
	}
	if o, content := p.topOverlay(); o != nil && o.results != nil {
		// The next layout scrolls to the cursor.
		o.moveCursor(lines)
	} else if o != nil {
		o.viewport.SetYOffset(o.viewport.YOffset() + lines)
		o.Scroll = o.viewport.YOffset()
		o.place = placeAt(content, o.Scroll, o.viewport.AtBottom(), kindOf(o).growsAtEnd)
	} else if hasScrolledCard := p.scrollCard(lines); !hasScrolledCard {
		p.scrollPicture(lines)
	}
}

// scrollPicture scrolls the picture down by the given number of lines.
func (p *painter) scrollPicture(lines int) {
	up := p.scrolledUp()
	// By default, the sequence diagram shows its last rows.
	if p.picture.isSequence {
		rows := p.newSequenceDiagram(p.newSequence()).allRows
		*up = clamp(*up-lines, 0, max(len(rows)-p.at.picture.H, 0))
		return
	}
	visible := p.visibleLines()
	numHidden := visible.above + visible.below
	newTop := clamp(visible.above+lines, 0, numHidden)
	*up = min(p.picture.defaultTop, numHidden) - newTop
	if p.ui.Focus.Panel == Events {
		const growsAtEnd = true
		p.ui.State.eventsPlace = placeAt(p.picture.lines, newTop, newTop == numHidden, growsAtEnd)
	}
}

// ScrollPage is like ScrollBy but scrolls one page, down or up.
func ScrollPage(s *scene.Scene, ui *UI, w, h int, down bool, st *style.Styles) {
	p := newPainter(s, ui, w, h, st)
	lines := p.visibleLines().rows
	if o, _ := p.topOverlay(); o != nil {
		lines = o.viewport.Height()
	}
	if !down {
		lines = -lines
	}
	ScrollBy(s, ui, w, h, lines, st)
}

// CanScroll reports whether the top overlay, or else a table in the picture's place, has more lines
// below, or above, the visible ones.
func CanScroll(s *scene.Scene, ui *UI, w, h int, down bool, st *style.Styles) bool {
	p := newPainter(s, ui, w, h, st)
	if o, _ := p.topOverlay(); o != nil {
		return (down && !o.viewport.AtBottom()) || (!down && !o.viewport.AtTop())
	}
	visible := p.visibleLines()
	// A table starts at its top, whereas a list usually starts at its end or at its current line.
	isTable := p.picture.defaultTop == 0
	hasMore := (down && visible.below > 0) || (!down && visible.above > 0)
	return isTable && hasMore
}
