package screen

import (
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

// This file moves the user's selection, UI.Focus. The selection is a panel and an item in it. The
// panels are the Cards, the Wire (the messages in flight), the Diagram, and three lists that
// replace the picture while they are selected: the Script, the Sessions and the Events. Panels is
// their number. The zero Focus also stands for no selection, so isCardSelected says whether the
// first card is selected.

// itemCount returns how many items of a panel can be selected. A panel that is selected as a whole
// has one.
func itemCount(s *scene.Scene, p Panel) int {
	switch p {
	case Cards:
		return len(s.Nodes)
	case Wire:
		return len(s.Network.Messages)
	case Sessions:
		return len(s.Sessions)
	case Script:
		return min(len(s.Script.Lines), 1)
	}
	return 1
}

// Tab moves the selection forward (delta 1) or backward (delta -1), first through the nodes and
// then from panel to panel. It skips empty panels.
func Tab(s *scene.Scene, ui *UI, delta int) {
	f := &ui.Focus
	ui.State.isCardSelected = true
	if f.Panel == Cards {
		if next := f.Item + delta; next >= 0 && next < len(s.Nodes) {
			f.Item = next
			return
		}
	}
	for range Panels {
		f.Panel = Panel((int(f.Panel) + delta + int(Panels)) % int(Panels))
		f.Item = 0
		if n := itemCount(s, f.Panel); n > 0 {
			if delta < 0 && f.Panel == Cards {
				f.Item = n - 1
			}
			return
		}
	}
}

// Move moves the selection by one item among the cards, messages or sessions, or else scrolls the
// picture. Moving up from the first message or session selects the cards. The arrow key gives dx or
// dy, as -1 (left, up) or 1 (right, down), and the other is 0.
func Move(s *scene.Scene, ui *UI, w, h int, dx, dy int, st *style.Styles) {
	f := &ui.Focus
	movesInList := f.Panel == Wire || f.Panel == Sessions
	movesAlongCards := f.Panel == Cards && dy == 0
	if !movesInList && !movesAlongCards {
		ScrollBy(s, ui, w, h, dy, st)
		return
	}
	ui.State.isCardSelected = true
	if next := f.Item + dx + dy; next >= 0 && next < itemCount(s, f.Panel) {
		f.Item = next
	} else if next < 0 && dy < 0 {
		*f = Focus{Panel: Cards}
	}
}

// MoveToEnd selects the first (direction -1) or the last (1) message or session, or else scrolls to
// the top or the bottom.
func MoveToEnd(s *scene.Scene, ui *UI, w, h int, direction int, st *style.Styles) {
	f := &ui.Focus
	if isInList := f.Panel == Wire || f.Panel == Sessions; !isInList || len(ui.Overlays) > 0 {
		// Bottom is more rows than any content has.
		ScrollBy(s, ui, w, h, direction*Bottom, st)
		return
	}
	f.Item = clamp(direction*Bottom, 0, max(itemCount(s, f.Panel)-1, 0))
	// The list scrolls to its selection.
	ui.Scroll[Diagram] = 0
}

// MessageAt returns the index of the message in flight whose row of the sequence diagram contains
// the cell (x, y), or -1. The index is one of Network.Messages. Each such message is the only event
// of its row.
func MessageAt(s *scene.Scene, ui *UI, w, h, x, y int, st *style.Styles) int {
	p := newPainter(s, ui, w, h, st)
	at := p.at.picture
	if !p.picture.isSequence || x >= at.W || y < at.Y || y >= at.Bottom() {
		return -1
	}
	rows, _ := p.newSequenceDiagram(p.newSequence()).fit(at.H)
	row := p.visibleRows(rows, at.H).above + y - at.Y
	if row >= len(rows) || !isInFlight(rows[row]) {
		return -1
	}
	return rows[row][0].FlightIndex
}
