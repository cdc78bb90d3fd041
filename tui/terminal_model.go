package tui

import (
	tea "charm.land/bubbletea/v2"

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
}

func (m *terminalModel) Init() tea.Cmd {
	// Bubble Tea has yet to write a frame.
	m.world.queryTerminal()
	return m.inner.Init()
}

func (m *terminalModel) Update(msg tea.Msg) (_ tea.Model, cmd tea.Cmd) {
	switch msg := msg.(type) {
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
	if m.state.IsASCII {
		view.Content = ascii.Replace(view.Content)
	}
	view.Content = protectRows(view.Content, m.width, m.state.IsASCII)
	return view
}
