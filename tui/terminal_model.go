package tui

import (
	"strings"
	"unicode/utf8"

	tea "github.com/charmbracelet/bubbletea"
	"github.com/charmbracelet/x/ansi"

	"conclave/tui/internal/screen"
	"conclave/util/text/ascii"
	"conclave/util/text/phrase"
)

// terminalModel adapts each frame of a model to the terminal. That is the last step before Bubble Tea,
// so a saved screen has the frame as it was painted.
type terminalModel struct {
	inner tea.Model
	// state is that of the dashboard's screen. It says whether the symbols become ASCII.
	state *screen.State
	// isNative means that the frames go to a terminal of the operating system, and not to a web page.
	isNative bool
	// query asks the terminal about itself.
	query func()
}

func (m *terminalModel) Init() tea.Cmd {
	// Bubble Tea has entered the alternate screen, and has yet to draw on it.
	m.query()
	return m.inner.Init()
}

func (m *terminalModel) Update(msg tea.Msg) (_ tea.Model, cmd tea.Cmd) {
	if _, areWide := msg.(wideSymbolsMsg); areWide {
		m.state.IsASCII = true
		// The rows of an earlier frame may have wrapped.
		return m, tea.ClearScreen
	}
	m.inner, cmd = m.inner.Update(msg)
	return m, cmd
}

func (m *terminalModel) View() string {
	frame := m.inner.View()
	if m.state.IsASCII {
		frame = ascii.Replace(frame)
	}
	if !m.isNative {
		return frame
	}
	frame = realign(frame)
	if m.state.IsASCII {
		frame = withoutWrapping(frame)
	}
	return frame
}

// withoutWrapping keeps each row of a frame that is not all ASCII from wrapping, which would displace the
// rows below it. A terminal that widens our symbols also widens letters such as é and я.
func withoutWrapping(frame string) string {
	rows := strings.Split(frame, "\n")
	for y, row := range rows {
		if utf8.RuneCountInString(row) < len(row) {
			rows[y] = ansi.ResetModeAutoWrap + row + ansi.SetModeAutoWrap
		}
	}
	return strings.Join(rows, "\n")
}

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
