package tui

import (
	"fmt"
	"slices"

	tea "charm.land/bubbletea/v2"

	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// overlayStack holds the windows that cover the screen. The last one is on top.
type overlayStack []screen.Overlay

// push opens o on top. It replaces any overlay with the same kind and title, or any live view if o is
// one, and keeps the filter of that overlay.
func (s *overlayStack) push(o screen.Overlay) {
	isReplaced := func(old screen.Overlay) bool {
		return (old.Kind == o.Kind && old.Title == o.Title) || (screen.IsLive(&old) && screen.IsLive(&o))
	}
	if i := slices.IndexFunc(*s, isReplaced); i >= 0 {
		screen.InheritFilter(&o, &(*s)[i])
	}
	*s = append(slices.DeleteFunc(*s, isReplaced), o)
}

// top returns the overlay that receives the keys. One must be open.
func (s *overlayStack) top() *screen.Overlay { return &(*s)[len(*s)-1] }

func (s *overlayStack) isOpen() bool { return len(*s) > 0 }

func (s *overlayStack) closeTop() { *s = (*s)[:len(*s)-1] }

func (s *overlayStack) close() { *s = nil }

// isTop reports whether the top overlay is of the given kind.
func (s *overlayStack) isTop(kind screen.Kind) bool {
	return s.isOpen() && s.top().Kind == kind
}

// isLiveOnTop reports whether the top overlay follows the cluster.
func (s *overlayStack) isLiveOnTop() bool { return s.isOpen() && screen.IsLive(s.top()) }

// isFocusedCardHidden reports whether an overlay hides the node on which K, R or P would act.
func (m *model) isFocusedCardHidden() bool {
	node := m.focusedNode()
	return node != nil && m.overlays.isOpen() && screen.HidesCard(m.overlays.top(), node.Name)
}

// openFocused handles enter, which opens the focused item in an overlay. On a card, it opens the
// node's log, and each further enter switches between the node's keys and its log.
func (m *model) openFocused() tea.Cmd {
	node := m.focusedNode()
	// A presenter's remote control sends enter too, which must not cover the chart of a LOAD.
	mayOpenCard := node != nil && (m.load == nil || m.selectedCard() >= 0)
	switch {
	case m.playback.state == runningToEnd && m.load == nil:
	case m.overlays.isTop(screen.NodeLog):
		m.openKeys(screen.NodeOf(m.overlays.top()))
	case m.overlays.isTop(screen.KeyHistory):
		m.openLog(screen.NodeOf(m.overlays.top()))
	case mayOpenCard && !m.isFocusedCardHidden() && !m.overlays.isTop(screen.HelpKeys):
		m.overlays.close()
		m.openLog(node.Name)
	case m.overlays.isOpen():
		// The overlay covers the focused panel.
	case m.ui.Focus.Panel == screen.Events:
		m.overlays.push(screen.LiveOverlay(screen.AllEvents, "events", ""))
	case m.load != nil:
		m.load.showKeyRefusal()
	case !m.jobs.isBusy:
		return m.openFocusedPanel()
	}
	return nil
}

func (m *model) openLog(node string) {
	m.overlays.push(screen.LiveOverlay(screen.NodeLog, "log of "+node+"   enter: keys", node))
}

func (m *model) openKeys(node string) {
	m.overlays.push(screen.LiveOverlay(screen.KeyHistory, "keys of "+node+"   enter: log", node))
}

// openFocusedPanel opens a panel that has no live view. No job may be running.
func (m *model) openFocusedPanel() tea.Cmd {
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
	m.ui.State.Terms = screen.TermsOf(painted.Text())
	const title = "this screen, then the keys (↓); HELP explains the statements"
	m.overlays.push(screen.Overlay{Kind: screen.HelpKeys, Title: title})
}
