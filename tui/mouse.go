package tui

import (
	tea "charm.land/bubbletea/v2"

	"conclave/tui/internal/screen"
)

// handleMouse handles a click, and scrolls what is under the wheel.
func (m *model) handleMouse(msg tea.MouseMsg) tea.Cmd {
	mouse := msg.Mouse()
	wheelLines := map[tea.MouseButton]int{tea.MouseWheelUp: -3, tea.MouseWheelDown: 3}[mouse.Button]
	_, isPress := msg.(tea.MouseClickMsg)
	isClick := isPress && mouse.Button == tea.MouseLeft
	switch {
	case wheelLines != 0:
		m.selectCardAt(mouse.X, mouse.Y)
		screen.ScrollBy(m.scene, &m.ui, m.w, m.h, wheelLines, m.styles)
	case isClick && !m.overlays.isOpen():
		return m.handleClick(mouse.X, mouse.Y)
	}
	return nil
}

// handleClick runs the button at a cell, or selects the message or the card there. A selection
// pauses playback, so that the fault buttons of the selected item stay valid.
func (m *model) handleClick(x, y int) tea.Cmd {
	shown := m.displayedScene()
	if button, ok := screen.ButtonAt(shown, &m.ui, m.w, m.h, x, y, m.styles); ok {
		m.notice = ""
		m.killDialog.close()
		return tea.Batch(m.finishAnimation(), m.pressButton(button.Statement))
	}
	if i := screen.MessageAt(shown, &m.ui, m.w, m.h, x, y, m.styles); i >= 0 {
		m.ui.Focus = screen.Focus{Panel: screen.Wire, Item: i}
	} else if isOnCard := m.selectCardAt(x, y); !isOnCard {
		return nil
	}
	m.pause()
	return nil
}

// selectCardAt selects the card at a cell, and reports whether there is one. If not, it clears the
// selection of a card or a message.
func (m *model) selectCardAt(x, y int) bool {
	if m.overlays.isOpen() {
		return false
	}
	i := screen.CardAt(m.displayedScene(), &m.ui, m.w, m.h, x, y, m.styles)
	if i >= 0 {
		m.selectNode(i)
		// The rows are needed now, because the wheel may scroll the card at once.
		m.fetchRowsOfSelectedCard()
	} else if m.selectedCard() >= 0 || m.ui.Focus.Panel == screen.Wire {
		m.clearSelection()
	}
	return i >= 0
}
