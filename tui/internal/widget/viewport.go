package widget

import (
	"slices"
	"strings"

	"github.com/charmbracelet/bubbles/viewport"

	"conclave/tui/internal/style"
	"conclave/util/draw/cells"
)

// Viewport is a viewport.Model whose content is lines of spans. The zero value is empty.
//
// Its Width stays 0, so that the viewport neither wraps nor cuts lines. The canvas clips them.
type Viewport struct {
	viewport.Model
	lines [][]Span
}

// SetLines sets the content. Setting the same content again costs only a comparison.
func (v *Viewport) SetLines(lines [][]Span) {
	if slices.EqualFunc(v.lines, lines, slices.Equal) {
		return
	}
	v.lines = lines
	// Rendering every span with lipgloss would be slow. So render a placeholder once in the marker
	// style of each ink, and reuse the escape sequences around it.
	type affixes struct{ prefix, suffix string }
	markers := map[style.Ink]affixes{}
	var b strings.Builder
	for i, line := range lines {
		if i > 0 {
			b.WriteByte('\n')
		}
		for _, s := range line {
			m, ok := markers[s.Ink]
			if !ok {
				m.prefix, m.suffix, _ = strings.Cut(marker(s.Ink).Render("x"), "x")
				markers[s.Ink] = m
			}
			b.WriteString(m.prefix)
			b.WriteString(cells.Printable(s.Text))
			b.WriteString(m.suffix)
		}
	}
	v.SetContent(b.String())
}

// Visible returns the lines in view.
func (v *Viewport) Visible() [][]Span { return parseLines(v.View()) }
