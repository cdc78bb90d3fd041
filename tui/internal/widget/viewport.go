package widget

import (
	"slices"

	"charm.land/bubbles/v2/viewport"

	"conclave/util/draw/cells"
)

// Viewport is a viewport.Model whose content is lines of spans. The zero value is empty.
//
// The model only scrolls, so it has one space in place of each line. It would pad and cut real lines
// to its width, which is the canvas's task.
type Viewport struct {
	viewport.Model
	lines [][]Span
}

// SetLines sets the content.
func (v *Viewport) SetLines(lines [][]Span) {
	v.lines = lines
	if len(lines) != v.TotalLineCount() {
		v.SetWidth(1)
		v.SetContentLines(slices.Repeat([]string{" "}, len(lines)))
	}
}

// Visible returns the lines in view, with their control characters replaced.
func (v *Viewport) Visible() (lines [][]Span) {
	for _, line := range v.lines[v.YOffset():][:v.VisibleLineCount()] {
		line = slices.Clone(line)
		for i := range line {
			line[i].Text = cells.Printable(line[i].Text)
		}
		lines = append(lines, line)
	}
	return lines
}
