package screen

import (
	"math"
	"strings"

	"conclave/tui/internal/layout"
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// drawCaption draws the text of the script's latest SAY statements:
//
//	┃ Try this:          prose
//	┃   PUT bob 10       a preformatted line
func (p *painter) drawCaption() {
	a := p.c.At(p.at.caption)
	for y, l := range p.caption {
		a.Put(0, y, "┃", style.Accent)
		a.Put(changeMarkWidth, y, l, style.Speech)
	}
}

// captionRows returns the rows of the caption. A long one loses its end, unless that is a question, which
// cannot be answered without its choices. It then takes more of the screen, and loses its start.
func (p *painter) captionRows() []string {
	width, usualRows := layout.CaptionWidth(p.c.W), layout.CaptionLines(p.c.H)
	// The upper half of the screen is for the cards and the picture.
	limit := p.c.H/2 - maxFooterRows
	caption := p.ui.State.comparisonsOfEach(p.s.Caption)
	if !p.ui.State.HasQuestion {
		return wrapCaption(caption, width, usualRows, limit)
	}
	const tableRows, resultRows = 1, 1
	limit = max(limit, p.sharedRows()-minRegionRows-tableRows-p.divider.height()-resultRows)
	rows := wrapCaption(caption, width, min(usualRows, limit), math.MaxInt)
	if len(rows) <= limit {
		return rows
	}
	kept := limit - 1
	return append([]string{moreLabel(len(rows)-kept, "line", width)}, lastN(rows, kept)...)
}

// wrapCaption wraps a caption to width w. It keeps the author's line breaks, unless that takes more
// than usualRows and reflowing the prose takes fewer. Beyond maxRows, the caption is cut.
func wrapCaption(caption []string, w, usualRows, maxRows int) []string {
	var asWritten, reflowed []string
	prose := ""
	endParagraph := func() {
		if prose != "" {
			reflowed = append(reflowed, phrase.Break(prose, w)...)
		}
		prose = ""
	}
	for i, l := range caption {
		if isPreformatted(l) {
			asWritten = append(asWritten, phrase.Cut(l, w))
			reflowed = append(reflowed, phrase.Cut(l, w))
			continue
		}
		asWritten = append(asWritten, phrase.Break(l, w)...)
		isLast := i+1 == len(caption)
		precedesExample := !isLast && isPreformatted(caption[i+1])
		// A line that introduces an example is not joined to the lines before it.
		if precedesExample && strings.HasSuffix(l, ":") {
			endParagraph()
		}
		prose += l + " "
		if isLast || precedesExample {
			endParagraph()
		}
	}
	switch {
	case len(asWritten) <= max(usualRows, len(reflowed)) && len(asWritten) <= maxRows:
		return asWritten
	case len(reflowed) > maxRows:
		// The last row counts the omitted lines.
		kept := maxRows - 1
		return append(reflowed[:kept], moreLabel(len(reflowed)-kept, "line", w))
	}
	return reflowed
}

// isPreformatted reports whether a caption line is indented, like an example statement, or has
// columns, like the row of a table. Three spaces in a row separate columns.
func isPreformatted(line string) bool {
	return strings.HasPrefix(line, " ") || strings.Contains(strings.TrimSpace(line), "   ")
}
