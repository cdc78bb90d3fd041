package tui

import (
	"strings"

	tea "github.com/charmbracelet/bubbletea"
	"github.com/charmbracelet/x/ansi"

	"conclave/internal/text/phrase"
)

// terminalModel adapts each frame of a model to a real terminal. That is the last step before Bubble
// Tea, so a saved screen and the web page get the frame as it was painted.
type terminalModel struct{ inner tea.Model }

func (m *terminalModel) Init() tea.Cmd { return m.inner.Init() }

func (m *terminalModel) Update(msg tea.Msg) (_ tea.Model, cmd tea.Cmd) {
	m.inner, cmd = m.inner.Update(msg)
	return m, cmd
}

func (m *terminalModel) View() string { return realign(m.inner.View()) }

// realign makes each glyph of a frame start in its own column, however wide the terminal draws the
// glyphs before it. The only escape sequences in frame are those of styles (SGR).
func realign(frame string) string {
	if phrase.IsSimple(frame) {
		return frame
	}
	var b strings.Builder
	for x := 0; frame != ""; {
		switch frame[0] {
		case '\n':
			b.WriteByte('\n')
			frame = frame[1:]
			x = 0
		case ansi.ESC:
			end := strings.IndexByte(frame, 'm') + 1
			b.WriteString(frame[:end])
			frame = frame[end:]
		default:
			var g phrase.Glyph
			g, frame = phrase.First(frame)
			writeGlyphAt(&b, g, x)
			x += g.Width
		}
	}
	return b.String()
}

// writeGlyphAt writes g, and leaves the cursor after the cells of g. The cursor is in column x,
// counted from 0.
func writeGlyphAt(b *strings.Builder, g phrase.Glyph, x int) {
	if !phrase.HasUncertainWidth(g) {
		b.WriteString(g.Text)
		return
	}
	moveTo := func(column int) { b.WriteString(ansi.CursorHorizontalAbsolute(column + 1)) }
	// The terminal may leave some of the cells untouched, which still show the previous frame.
	b.WriteString(ansi.EraseCharacter(g.Width))
	// Bubble Tea measures the line with package ansi, and erases the last cell of a full line that
	// seems short. The padding is written before the glyph, where it cannot pass the right edge.
	if measured := ansi.StringWidth(g.Text); measured < g.Width {
		moveTo(x + measured)
		b.WriteString(strings.Repeat(" ", g.Width-measured))
		moveTo(x)
	}
	b.WriteString(g.Text)
	moveTo(x + g.Width)
}
