package screen

import (
	"conclave/tui/internal/canvas"
	"conclave/tui/internal/style"
	"conclave/util/text/ascii"
)

// With State.IsASCII, the caller replaces the symbols of the finished frame. Only ≥ and ≤ are replaced
// here, because they become wider.

// comparisons returns text with ≥ and ≤ as this screen spells them.
func (s *State) comparisons(text string) string {
	if !s.IsASCII {
		return text
	}
	return ascii.ExpandComparisons(text)
}

// comparisonsOfEach is like comparisons for several texts, which it leaves unchanged.
func (s *State) comparisonsOfEach(texts []string) []string {
	if !s.IsASCII {
		return texts
	}
	var expanded []string
	for _, text := range texts {
		expanded = append(expanded, ascii.ExpandComparisons(text))
	}
	return expanded
}

// useASCII makes a card spell ≥ and ≤ with two characters.
func (c *card) useASCII() {
	node := *c.node
	node.Span = ascii.ExpandComparisons(node.Span)
	c.node = &node
	c.facts.CompactSpan = ascii.ExpandComparisons(c.facts.CompactSpan)
	c.isASCII = true
}

// drawASCIINote names the variable for ASCII on the bottom border of the help, where every page has it.
func (p *painter) drawASCIINote(help canvas.Area) {
	note := "symbols garbled? set " + ascii.Variable + "=1"
	if p.ui.State.IsASCII {
		note = "← → ↑ ↓ are arrow keys (" + ascii.Variable + ")"
	}
	inset(help, cornerWidth).Put(0, help.H-1, padded(note), style.Dim)
}
