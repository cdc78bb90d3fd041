package screen

import (
	"slices"

	"charm.land/bubbles/v2/key"

	"conclave/tui/internal/style"
	"conclave/tui/internal/widget"
	"conclave/util/text/phrase"
)

// helpLines returns the lines of the help for an overlay of width w: the meanings of the terms on
// the screen, and then the keyboard shortcuts. Both are laid out in columns, so as to fit on one
// page if they can:
//
//	2PC       two-phase commit      WAL       the write-ahead log
func (p *painter) helpLines(w int) (lines []displayLine) {
	const frameRows = 6 // the footer, and the overlay's borders and padding
	height := p.c.H - frameRows
	if join := p.ui.State.JoinHelp; join != nil {
		lines = append(textLines(join, w), newLine())
	}
	if terms := p.ui.State.Terms; terms != nil {
		terms = slices.Clone(terms)
		for i := range terms {
			terms[i].Key = p.ui.State.comparisons(terms[i].Key)
		}
		lines = append(lines, termLines(terms, w, height-len(lines))...)
		lines = append(lines, newLine())
	}
	sections := make([]widget.Section, len(p.ui.Help))
	for i, g := range p.ui.Help {
		sections[i] = widget.Section{Title: g.Title, Bindings: bindingsOf(g.Keys)}
	}
	for _, line := range widget.FullHelp(sections, w, height-len(lines)) {
		lines = append(lines, displayLine{spans: spans(line)})
	}
	return lines
}

func bindingsOf(hints []Hint) []key.Binding {
	bindings := make([]key.Binding, len(hints))
	for i, h := range hints {
		bindings[i] = widget.Binding(h.Key, h.Words)
	}
	return bindings
}

// termLines lays terms out in w cells: in two columns, unless one column takes at most half of h
// rows, or w is too narrow.
func termLines(terms []Hint, w, h int) []displayLine {
	const minColumnWidth, gap = 34, 2
	rows := termRows(terms, w)
	width := (w - gap) / 2
	if len(rows) > h/2 && width >= minColumnWidth {
		// The left column is never the shorter one.
		numLeft := 0
		for len(termRows(terms[:numLeft], width)) < len(termRows(terms[numLeft:], width)) {
			numLeft++
		}
		rows = termRows(terms[:numLeft], width)
		for y, right := range termRows(terms[numLeft:], width) {
			padding := span{padRight("", width+gap-rows[y].width()), style.Text}
			rows[y] = append(append(rows[y], padding), right...)
		}
	}
	return newLines(rows)
}

// termRows returns terms in one column of w cells. A meaning that is too long goes on below its
// start.
func termRows(terms []Hint, w int) (rows []spans) {
	const nameWidth = 9
	for _, t := range terms {
		name := padRight(t.Key, nameWidth) + " "
		if phrase.Width(t.Key) > nameWidth {
			// A long name overruns its column, so a second space sets it apart from its meaning.
			name += " "
		}
		for _, words := range phrase.Break(t.Words, w-phrase.Width(name)) {
			rows = append(rows, spans{{name, style.Strong}, {words, style.Text}})
			name = padRight("", nameWidth+1)
		}
	}
	return rows
}
