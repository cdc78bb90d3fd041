package tui

import (
	"strings"
	"time"
	"unicode/utf8"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"conclave/repl/course/webpage"
	"conclave/tui/internal/screen"
	"conclave/util/text/ascii"
)

// terminalModel adapts each frame of a model to the terminal. That is the last step before Bubble Tea,
// so a saved screen has the frame as it was painted.
type terminalModel struct {
	inner tea.Model
	world *World
	// state is that of the dashboard's screen. It says whether the symbols become ASCII.
	state *screen.State
	width int
	// startInput, if not nil, starts to forward the keys.
	startInput func()
	// isStarting is true until firstFrameDelay has passed. The screen is blank meanwhile.
	isStarting bool
}

// firstFrameDelay is too short to notice, but lets a local terminal answer the queries, and a script reach the step
// of --step. The first frame then need not be replaced at once. It is drawn whether or not they have done so.
const firstFrameDelay = time.Second / 30

type firstFrameTick struct{}

func (m *terminalModel) Init() tea.Cmd {
	// Bubble Tea has yet to write a frame.
	m.world.queryTerminal()
	// The effect of a key may depend on the screen's size.
	size, _ := windowSize(m.world.Out)
	_, sizeCmd := m.Update(size)
	if m.startInput != nil {
		m.startInput()
	}
	if isInBrowser := webpage.Current != nil; isInBrowser {
		// A web page is sent no query.
		return tea.Batch(sizeCmd, m.inner.Init())
	}
	m.isStarting = true
	return tea.Batch(sizeCmd, m.inner.Init(), after(firstFrameDelay, firstFrameTick{}))
}

func (m *terminalModel) Update(msg tea.Msg) (_ tea.Model, cmd tea.Cmd) {
	switch msg := msg.(type) {
	case firstFrameTick:
		m.isStarting = false
		return m, nil
	case wideSymbolsMsg:
		m.state.IsASCII = true
		// The rows of an earlier frame may have wrapped.
		return m, tea.ClearScreen
	case tea.WindowSizeMsg:
		m.width = msg.Width
	}
	m.inner, cmd = m.inner.Update(msg)
	return m, cmd
}

func (m *terminalModel) View() tea.View {
	view := m.inner.View()
	view.AltScreen = true
	if m.world.Mouse {
		view.MouseMode = tea.MouseModeCellMotion
	}
	if m.isStarting {
		view.Content = ""
	}
	if m.state.IsASCII {
		view.Content = protectWidenedLetters(ascii.Replace(view.Content), m.width)
	}
	return view
}

// protectWidenedLetters keeps a frame in ASCII form readable on a terminal that draws letters such as é and я
// in two cells. The renderer counts one, so its updates would land in the wrong columns, and the row would wrap.
// But it rewrites a row whole, and without wrapping, if the row has a wide character. So each row with such
// letters gets a wide space.
func protectWidenedLetters(frame string, width int) string {
	rows := strings.Split(frame, "\n")
	for y, row := range rows {
		if isASCII := utf8.RuneCountInString(row) == len(row); !isASCII {
			rows[y] = withWideSpace(row, width)
		}
	}
	return strings.Join(rows, "\n")
}

// withWideSpace puts an ideographic space, which takes two cells, where it moves the least text.
func withWideSpace(row string, width int) string {
	const wideSpace = "\u3000"
	if ansi.StringWidth(row+wideSpace) <= width {
		return row + wideSpace
	}
	if before, after, found := strings.CutLast(row, "  "); found {
		return before + wideSpace + after
	}
	// This pushes out the last column, which is a margin or a border.
	return strings.Replace(row, " ", wideSpace, 1)
}
