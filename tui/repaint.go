package tui

import (
	"bytes"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"
)

// Another process may write on the terminal, as a background job does. Bubble Tea's renderer cannot notice that,
// and writes only the cells that it has changed, so the damage would stay. The dashboard therefore repaints the whole
// screen after each step and each entered line.
//
// The renderer repaints by erasing the screen and writing the cells that are not blank, which flickers. So it gets
// frames without a blank cell, and the erasure, which is then needless, is removed from its output.

// blankPlaceholder is the no-break space. It stands for a space until the renderer has written it. A coloured band
// needs it too, because the renderer would draw the band's spaces by erasing, which loses the colour in GNU screen.
const blankPlaceholder = "\u00a0"

// repaintingModel makes the frames of a model cover every cell, and requests the repaints.
type repaintingModel struct {
	inner tea.Model
	dash  *model
	size  tea.WindowSizeMsg
}

func (m *repaintingModel) Init() tea.Cmd { return m.inner.Init() }

func (m *repaintingModel) Update(msg tea.Msg) (_ tea.Model, cmd tea.Cmd) {
	if size, isSize := msg.(tea.WindowSizeMsg); isSize {
		m.size = size
	}
	m.inner, cmd = m.inner.Update(msg)
	if m.needsRepaint(msg) {
		cmd = tea.Batch(cmd, tea.ClearScreen)
	}
	return m, cmd
}

// needsRepaint reports whether msg, which has just been handled, ends a step or a line. Enter and space count
// even if they start no job, but a space within a line is only text.
func (m *repaintingModel) needsRepaint(msg tea.Msg) bool {
	if m.dash.jobs.isBusy {
		// The result of the last job will repaint.
		return false
	}
	switch msg := msg.(type) {
	case jobResult:
		return true
	case tea.KeyPressMsg:
		isText := m.dash.isEditing() && m.dash.ui.Command.Text != ""
		return msg.Code == tea.KeyEnter || (msg.Code == tea.KeySpace && !isText)
	}
	return false
}

func (m *repaintingModel) View() tea.View {
	view := m.inner.View()
	view.Content = fillBlanks(view.Content, m.size.Width, m.size.Height)
	return view
}

// fillBlanks pads a frame to the given size, and puts blankPlaceholder in each blank cell.
func fillBlanks(frame string, width, height int) string {
	rows := make([]string, height)
	copy(rows, strings.Split(frame, "\n"))
	for y, row := range rows {
		rows[y] += strings.Repeat(" ", max(width-ansi.StringWidth(row), 0))
	}
	return strings.ReplaceAll(strings.Join(rows, "\n"), " ", blankPlaceholder)
}

// restoreBlanks returns the renderer's output with spaces again, and without the erasure of the screen.
func restoreBlanks(output []byte) []byte {
	// Another process may also have left a colour on.
	output = bytes.ReplaceAll(output, []byte(ansi.EraseEntireScreen), []byte(ansi.ResetStyle))
	return bytes.ReplaceAll(output, []byte(blankPlaceholder), []byte(" "))
}
