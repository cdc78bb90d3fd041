package screen

import (
	"cmp"
	"fmt"
	"slices"

	"conclave/tui/internal/canvas"
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// An overlay is a window with a title, on top of the rest of the screen. Its content
// (overlay_content.go) scrolls in a viewport of package bubbles:
//
//	╭─ title ──────────────╮
//	│                      │    padding
//	│  n1      n2          │    headings, which do not scroll
//	│ ▸├──────▸│           │    the viewport; each line begins with a cell for the change mark
//	╰───────── 1–1 of 40 ──╯
const (
	overlayInset   = 2                           // the columns between a border and the text
	overlayFrame   = boxBorders + 2*overlayInset // the columns of an overlay beside its text
	overlayMargins = overlayFrame + 2*edgeWidth  // the columns of the screen beside the widest text
)

func isFullScreen(o *Overlay) bool { return !kindOf(o).isBox }

// maxOverlayLines limits the content of an overlay, because each frame lays out every line of it.
const maxOverlayLines = 10_000

// overlayBox is the layout of an overlay.
type overlayBox struct {
	frame    canvas.Rect
	padding  int           // blank rows below the top border
	headings []displayLine // drawn above the viewport
	lines    []displayLine // drawn in the viewport
	search   string        // what the filter has found, or ""
}

// layOutOverlay positions an overlay, and gives its viewport the content, height and offset.
func (p *painter) layOutOverlay(o *Overlay) overlayBox {
	w := p.c.W - overlayMargins
	if o.Kind == Words {
		w = WordsWidth(p.c.W)
	}
	lines, found := kindOf(o).lines(p, o, w)
	if extra := len(lines) - maxOverlayLines; extra > 0 {
		more := []displayLine{dimLine(moreLabel(extra, "line", p.c.W))}
		if kindOf(o).growsAtEnd {
			// The latest entries matter most.
			lines = append(more, lines[extra:]...)
		} else {
			lines = slices.Concat(lines[:maxOverlayLines], more)
		}
	}
	box := overlayBox{frame: canvas.Rect{W: p.c.W, H: p.overlayBottom()}, padding: 1, search: found.String()}
	bottomPadding := 0
	if !isFullScreen(o) {
		textWidth := phrase.Width(padded(o.Title))
		for _, l := range lines {
			textWidth = max(textWidth, l.width())
		}
		r := &box.frame
		r.W = min(textWidth, p.c.W-overlayMargins) + overlayFrame
		r.X = centred(r.W, p.c.W)
		r.Y, r.H, box.padding = p.placeBox(o, len(lines))
		bottomPadding = box.padding
	}
	for len(lines) > 0 && lines[0].isPinned {
		box.headings, lines = append(box.headings, lines[0]), lines[1:]
	}
	o.viewport.SetHeight(max(box.frame.H-boxBorders-box.padding-bottomPadding-len(box.headings), 1))
	o.viewport.SetLines(withMargin(lines))
	box.lines = lines
	offset := o.Scroll
	// The place applies unless Scroll has been set otherwise, as for a view that opens at its end.
	if o.place.offset == o.Scroll {
		offset = o.place.offsetIn(lines)
	}
	o.viewport.SetYOffset(offset)
	o.keepCursorInView()
	return box
}

// withMargin returns lines for a viewport, each preceded by a one-cell margin for the change mark.
func withMargin(lines []displayLine) [][]span {
	content := make([][]span, len(lines))
	for i, l := range lines {
		margin := span{Text: " "}
		if l.isChanged {
			margin = span{Text: changeMark, Ink: style.Accent}
		}
		content[i] = append([]span{cmp.Or(l.mark, margin)}, l.spans...)
	}
	return content
}

// drawOverlay draws an overlay on top of the canvas, with its scroll position on the bottom border.
func (p *painter) drawOverlay(o *Overlay) {
	box := p.layOutOverlay(o)
	a := p.c.At(box.frame)
	a.Fill(style.Text)
	inside := a.Box(canvas.Round, style.Accent)
	inset(a, cornerWidth).Put(0, 0, padded(o.Title), style.Strong)
	if o.Kind == HelpKeys {
		p.drawASCIINote(a)
	}
	const markCell = 1
	text := inside.In(canvas.Rect{Y: box.padding, W: inside.W - overlayInset, H: inside.H})
	v := &o.viewport
	for y, l := range box.headings {
		l.put(text, overlayInset, y)
	}
	for y, line := range v.Visible() {
		spans(line).put(text, overlayInset-markCell, len(box.headings)+y)
	}
	if o.results != nil {
		x := overlayInset - markCell
		drawResultRows(text.In(canvas.Rect{X: x, W: text.W - x, H: text.H}), o)
	}
	position := ""
	if total := v.TotalLineCount(); total > v.Height() {
		position = fmt.Sprintf(" %d–%d of %d ", v.YOffset()+1, v.YOffset()+v.VisibleLineCount(), total)
	}
	if box.search != "" {
		search := padded(box.search)
		inset(a, cornerWidth).Put(0, a.H-1, search, style.Accent)
		if phrase.Width(search+position) > a.W-2*cornerWidth {
			// How much has been searched matters more.
			position = ""
		}
	}
	a.PutRight(a.W-cornerWidth, a.H-1, position, style.Dim)
}

// feedbackLines returns the lines between the overlays and the footer. They repeat the result and the
// notice that the latest key has caused, because the overlays cover the results.
func (p *painter) feedbackLines() (lines []displayLine) {
	const maxRows = 3
	feedback, w := p.ui.State.Feedback, p.lineWidth()
	coversResults := func(o Overlay) bool { return o.Kind != Words }
	if !slices.ContainsFunc(p.ui.Overlays, coversResults) {
		return nil
	}
	if feedback.ShowsResult {
		done, waiting := p.resultRows()
		isOld := func(r resultRow) bool { return !r.IsNew }
		rows := lastN(slices.DeleteFunc(append(done, waiting...), isOld), maxRows)
		cols := measureResults(rows, w)
		cols.keys = p.sceneKeys()
		for i := range rows {
			lines = append(lines, cols.oneLine(&rows[i], w))
		}
	}
	if feedback.Notice != "" {
		lines = append(lines, newLines(spans{{feedback.Notice, style.Accent}}.wrap(w, 0, maxRows))...)
	}
	return lines
}

// overlayBottom returns the first row below the lowest overlay.
func (p *painter) overlayBottom() int { return p.footerTop() - len(p.feedbackLines()) }

func (p *painter) drawFeedback() {
	lines := p.feedbackLines()
	a := rowsFrom(p.c.All(), p.footerTop()-len(lines), len(lines))
	a.Fill(style.Text)
	drawLines(a, lines)
}

// placeBox returns the top row, height and vertical padding of a box with the given number of
// lines. It stays between the header and the divider. If it is too long for that, it extends down
// to the footer if it may, and covers the header only if it still needs that row.
func (p *painter) placeBox(o *Overlay, lines int) (y, h, padding int) {
	bottom := p.at.divider.Y
	h = lines + boxBorders
	needsMoreRows := headerRows+h > bottom && (o.MayCoverCaption || o.Kind == HelpKeys)
	// A box above the list of results must not follow the divider, which is hidden, and moves on a server.
	if needsMoreRows || p.listsResults() {
		bottom = p.overlayBottom()
	}
	// Padding takes a blank row above the text, and one below.
	if spareRows := bottom - headerRows - h; spareRows >= 2 {
		padding = 1
	}
	h = min(h+2*padding, bottom)
	// A text about a message goes just below the header, clear of the arrows. Any other text is
	// centred between the header and bottom.
	if o.About == Wire {
		return min(headerRows, bottom-h), h, padding
	}
	return (headerRows + bottom - h) / 2, h, padding
}

// WordsWidth returns the width of a text overlay on a screen of the given width. It is capped,
// because long lines of prose are hard to read.
func WordsWidth(screen int) int {
	const maxProseWidth = 78
	return min(screen-overlayMargins, maxProseWidth)
}
