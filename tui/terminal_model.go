package tui

import (
	"time"

	tea "charm.land/bubbletea/v2"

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
	// onFirstSize, if not nil, starts the input. The effect of a key may depend on the screen's size.
	onFirstSize func()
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
	if isInBrowser := webpage.Current != nil; isInBrowser {
		// A web page is sent no query.
		return m.inner.Init()
	}
	m.isStarting = true
	return tea.Batch(m.inner.Init(), after(firstFrameDelay, firstFrameTick{}))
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
		if m.width == 0 && m.onFirstSize != nil {
			m.onFirstSize()
		}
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
		view.Content = ascii.Replace(view.Content)
	}
	view.Content = protectRows(view.Content, m.width, m.state.IsASCII)
	return view
}
