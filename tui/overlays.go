package tui

import (
	"fmt"
	"slices"

	tea "github.com/charmbracelet/bubbletea"

	"conclave/tui/internal/screen"
	"conclave/tui/scene"
)

// overlayStack holds the windows that cover the screen. The last one is on top.
type overlayStack []screen.Overlay

// push opens o on top, and closes any overlay with the same kind and title.
func (s *overlayStack) push(o screen.Overlay) {
	*s = append(slices.DeleteFunc(*s, func(old screen.Overlay) bool {
		return old.Kind == o.Kind && old.Title == o.Title
	}), o)
}

func (s *overlayStack) isOpen() bool { return len(*s) > 0 }

func (s *overlayStack) closeTop() { *s = (*s)[:len(*s)-1] }

func (s *overlayStack) close() { *s = nil }

// isTop reports whether the top overlay is of the given kind.
func (s *overlayStack) isTop(kind screen.Kind) bool {
	return s.isOpen() && (*s)[len(*s)-1].Kind == kind
}

// openFocused handles enter, which opens the focused item in an overlay. On a card, it opens the
// node's log, and each further enter switches between the node's keys and its log.
func (m *model) openFocused() tea.Cmd {
	// An overlay gets its content from the driver, which a running job is using.
	if m.jobs.isBusy {
		return nil
	}
	isCardHidden := m.overlays.isTop(screen.HelpKeys)
	if node := m.focusedNode(); node != nil && !isCardHidden {
		m.openNode(node)
	}
	if m.overlays.isOpen() {
		// The overlay is the node's, or an earlier one that covers the focused panel.
		return nil
	}
	switch m.ui.Focus.Panel {
	case screen.Diagram:
		if m.scene.Diagram == nil {
			m.notice = "there is no transaction to draw yet"
			return nil
		}
		m.overlays.push(screen.Overlay{
			Kind: screen.TxnDiagram, Title: m.scene.Diagram.Name(), Picture: m.scene.Diagram,
		})
	case screen.Script:
		// Scroll the next line to the middle of the screen.
		top := max(rowOfNextLine(&m.scene.Script)-m.h/2, 0)
		m.overlays.push(screen.Overlay{
			Kind: screen.AllScript, Title: m.scene.Script.Name, Scroll: top,
		})
	case screen.Events:
		m.overlays.push(screen.Overlay{
			Kind: screen.AllEvents, Title: "events", Events: m.driver.Events(),
			Scroll: screen.Bottom,
		})
	case screen.Sessions:
		// This runs WHY for the session, which needs no overlay.
		return m.explain()
	case screen.Wire:
		m.openMessage(m.ui.Focus.Item)
	}
	return nil
}

// rowOfNextLine returns the row of a script's next line in its overlay. The results (Answers) of
// each earlier line have a row each.
func rowOfNextLine(s *scene.Script) (row int) {
	for _, line := range s.Lines[:s.Next] {
		row += 1 + len(line.Answers)
	}
	return row
}

// openNode replaces all overlays by the log of a node, or by its keys if the log is open already.
func (m *model) openNode(node *scene.Node) {
	name := node.Name
	var o screen.Overlay
	var hidden int
	if m.overlays.isTop(screen.NodeLog) {
		o = screen.Overlay{Kind: screen.KeyHistory, Title: "keys of " + name + "   enter: log"}
		o.Keys, hidden = m.driver.Keys(name)
	} else {
		var records []scene.Record
		records, hidden = m.driver.Log(name)
		o = screen.LogOverlay("log of "+name+"   enter: keys", name, records)
	}
	if hidden > 0 {
		o.Title += fmt.Sprintf("   (%d more not shown)", hidden)
	}
	screen.SetOmitted(&o, hidden)
	screen.SetNodeState(&o, isDown(*node), m.scene.Step.Cards[name].Checkpoint)
	// The log and the keys share their filter.
	var filter screen.Input
	if m.overlays.isTop(screen.NodeLog) || m.overlays.isTop(screen.KeyHistory) {
		filter = *screen.FilterOf(&m.ui)
	}
	*m.overlays = overlayStack{o}
	*screen.FilterOf(&m.ui) = filter
}

// openMessage opens the details of the message in flight with the given index.
func (m *model) openMessage(at int) {
	if at >= len(m.scene.Network.Messages) {
		m.notice = "no message is in flight"
		return
	}
	id := m.scene.Network.Messages[at].ID
	m.overlays.push(screen.Overlay{
		Kind: screen.Words, Title: fmt.Sprint("m", id), MayCoverCaption: true,
		// The overlay leaves this panel visible.
		About: screen.Wire,
		Text:  append(m.driver.Message(id), "", "D drops it."),
	})
}

// toggleHelp opens or closes the help, which explains the screen that it covers, and then lists the
// keys.
func (m *model) toggleHelp() {
	if m.overlays.isTop(screen.HelpKeys) {
		m.overlays.closeTop()
		return
	}
	m.ui.Help = m.modes().help()
	// The help defines the terms that are on the screen, so the screen is painted before the help
	// covers it.
	painted := screen.Paint(m.displayedScene(), &m.ui, m.w, m.h, m.styles)
	m.uiState.Terms = screen.TermsOf(painted.Text())
	const title = "this screen, then the keys (↓); HELP explains the statements"
	m.overlays.push(screen.Overlay{Kind: screen.HelpKeys, Title: title})
}
