package widget

import (
	"charm.land/bubbles/v2/help"
	"charm.land/bubbles/v2/key"
	"charm.land/lipgloss/v2"

	"conclave/tui/internal/style"
	"conclave/util/draw/cells"
)

// Binding returns a binding that the help shows with the given label and description.
func Binding(label, description string) key.Binding {
	return key.NewBinding(
		key.WithKeys(label),
		key.WithHelp(cells.Printable(label), cells.Printable(description)),
	)
}

// Section is a titled group of bindings in the full help.
type Section struct {
	Title    string
	Bindings []key.Binding
}

func newHelp() help.Model {
	return help.Model{ShortSeparator: "   ", Styles: help.Styles{
		ShortKey: marker(style.Strong), ShortDesc: marker(style.Dim),
		FullKey: marker(style.Strong), FullDesc: marker(style.Text),
	}}
}

// ShortHelp renders, on one line, the leading bindings that fit in width cells.
func ShortHelp(bindings []key.Binding, width int) []Span {
	h := newHelp()
	h.SetWidth(max(width, 1))
	return parse(h.ShortHelpView(bindings))
}

// FullHelp renders sections in one column. If that is taller than height, it uses two columns,
// provided that they fit in width.
func FullHelp(sections []Section, width, height int) [][]Span {
	if len(sections) == 0 {
		return nil
	}
	view := helpColumn(sections)
	if lipgloss.Height(view) > height && len(sections) > 1 {
		// The second column starts at section half, chosen so that the taller column is lowest.
		// A section also has a title and a blank line.
		rowsOf := func(i int) int { return len(sections[i].Bindings) + 2 }
		half, leftRows := 1, rowsOf(0)
		for half < len(sections)-1 && leftRows+rowsOf(half) <= lipgloss.Height(view)+1-leftRows {
			leftRows += rowsOf(half)
			half++
		}
		const gap = "    "
		two := lipgloss.JoinHorizontal(lipgloss.Top,
			helpColumn(sections[:half]), gap, helpColumn(sections[half:]))
		if lipgloss.Width(two) <= width {
			view = two
		}
	}
	return parseLines(view)
}

// helpColumn renders sections below each other, with all descriptions aligned.
func helpColumn(sections []Section) string {
	keyWidth := 0
	for _, s := range sections {
		for _, b := range s.Bindings {
			keyWidth = max(keyWidth, lipgloss.Width(b.Help().Key))
		}
	}
	h := newHelp()
	// A space separates the key from its description.
	h.Styles.FullKey = h.Styles.FullKey.Width(keyWidth + 1)
	var blocks []string
	for _, s := range sections {
		blocks = append(blocks, "", marker(style.Accent).Render(cells.Printable(s.Title)),
			h.FullHelpView([][]key.Binding{s.Bindings}))
	}
	// No blank line precedes the first section.
	return lipgloss.JoinVertical(lipgloss.Left, blocks[1:]...)
}
