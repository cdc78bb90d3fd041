package screen

import (
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// Opening is the title page of a lesson, a script that teaches one topic. Heading is a dim line
// above the Title.
type Opening struct{ Heading, Title, Summary string }

// drawTitlePage draws the title page, if there is one, over the empty cards and the picture.
func (p *painter) drawTitlePage() {
	o := p.ui.Opening
	if o == nil {
		return
	}
	// Longer lines are hard to read.
	const maxWidth = 66
	// The strip starts at the first row below the header.
	top := p.at.strip.Y
	width := min(p.c.W-2*changeMarkWidth, maxWidth)
	a := rowsFrom(p.c.All(), top, p.at.picture.Bottom()-top)
	a.Fill(style.Text)
	lines := []span{{o.Heading, style.Dim}, {}}
	for _, line := range phrase.Break(o.Title, width) {
		lines = append(lines, span{line, style.Accent})
	}
	lines = append(lines, span{})
	for _, line := range phrase.Break(o.Summary, width) {
		lines = append(lines, span{line, style.Speech})
	}
	x, y := centred(width, a.W), centred(len(lines), a.H)
	for i, line := range lines {
		a.Put(x, y+i, line.Text, line.Ink)
	}
}
