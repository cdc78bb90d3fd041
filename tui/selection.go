package tui

import (
	"slices"

	"conclave/tui/internal/drive"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// defaultFocus is on the first card. Returning to it also closes a list, such as the events, which
// replaces the picture only while it has the focus.
var defaultFocus = screen.Focus{Panel: screen.Cards}

// focusedNode returns the node whose card has the focus, or nil if a panel has it.
func (m *model) focusedNode() *scene.Node {
	if f := m.ui.Focus; f.Panel == screen.Cards && f.Item < len(m.scene.Nodes) {
		return &m.scene.Nodes[f.Item]
	}
	return nil
}

// selectedCard returns the index of the node whose card is selected, or -1. The first card has the
// focus from the start, but is selected only once the user chooses it.
func (m *model) selectedCard() int {
	if m.ui.State.IsCardSelected() && m.focusedNode() != nil {
		return m.ui.Focus.Item
	}
	return -1
}

func (m *model) selectNode(i int) {
	m.ui.Focus = screen.Focus{Panel: screen.Cards, Item: i}
	m.ui.State.SelectCard(true)
}

func (m *model) selectNodeNamed(name string) {
	// If there is no such node, the focused card is selected.
	m.ui.State.SelectCard(true)
	hasName := func(n scene.Node) bool { return n.Name == name }
	if i := slices.IndexFunc(m.scene.Nodes, hasName); i >= 0 {
		m.selectNode(i)
	}
}

func (m *model) clearSelection() {
	m.ui.Focus = defaultFocus
	m.ui.State.SelectCard(false)
}

// uncoverPicture closes the list of the script or of the sessions, which would hide the next
// result's table.
func (m *model) uncoverPicture() {
	if f := m.ui.Focus.Panel; f == screen.Script || f == screen.Sessions {
		m.ui.Focus = defaultFocus
	}
}

// isListSelected reports whether a list takes the picture's place.
func (m *model) isListSelected() bool {
	f := m.ui.Focus.Panel
	return f == screen.Script || f == screen.Sessions || f == screen.Events
}

// uncoverNewTable closes a list that would hide a table which the previous scene did not have. Until
// then, the user can watch the events while statements run.
func (m *model) uncoverNewTable(previous *scene.Scene) {
	step := &m.scene.Step
	isNew := m.hasNewResult && step.Tables != nil && !slices.Equal(step.Tables, previous.Step.Tables)
	if isNew && step.Marks == nil && m.ui.Focus.Panel == screen.Events && !m.ui.Filter.Open {
		m.ui.Focus = defaultFocus
	}
}

// enlargeCard switches the selected card, or else the first, to the next of a card's sizes.
func (m *model) enlargeCard() {
	m.overlays.close()
	m.selectNode(max(m.selectedCard(), 0))
	m.ui.State.EnlargeCard()
}

// A scene has only as much of a node as a card can show. The selected card can be scrolled, so it
// is extended: it gets more keys, versions of each key, and log records, up to these limits. The
// node's overlays show more.
const maxCardKeys, maxCardVersions, maxCardRecords = 200, 60, 100

// extendedCard identifies the card that has last been extended, so that this is done once for each
// scene.
type extendedCard struct {
	scene *scene.Scene
	node  int // -1 while no card is selected
}

// fetchRowsOfSelectedCard replaces the scene by a copy in which the selected card is extended.
func (m *model) fetchRowsOfSelectedCard() {
	i := m.selectedCard()
	if hasSelectionChanged := i != m.extendedCard.node; hasSelectionChanged {
		m.extendedCard = extendedCard{node: i}
		m.ui.State.UnscrollCard()
	}
	isExtended := m.extendedCard.scene == m.scene
	// A driver that is ahead is busy, or has newer rows than the scene.
	if i < 0 || isExtended || m.isDriverAhead() {
		return
	}
	s := *m.scene
	s.Nodes = slices.Clone(s.Nodes)
	extendKeys(m.driver, &s.Nodes[i])
	extendLog(m.driver, &s.Nodes[i])
	m.scene = &s
	m.extendedCard.scene = &s
}

// extendKeys adds older versions to the keys of n, which keep their order, and appends further
// keys.
func extendKeys(d *drive.Driver, n *scene.Node) {
	keys, numHidden := d.Keys(n.Name)
	n.KeysHidden = numHidden + max(len(keys)-maxCardKeys, 0)
	n.Keys = slices.Clone(n.Keys)
	numShown := len(n.Keys)
	for _, k := range keys[:min(len(keys), maxCardKeys)] {
		if excess := len(k.Versions) - maxCardVersions; excess > 0 {
			// The newest versions come first, and Older counts the omitted ones.
			k.Versions = k.Versions[:maxCardVersions]
			k.Older += excess
		}
		isSameKey := func(shown scene.Key) bool { return shown.Name == k.Name }
		if at := slices.IndexFunc(n.Keys[:numShown], isSameKey); at >= 0 {
			n.Keys[at].Versions, n.Keys[at].Older = k.Versions, k.Older
		} else {
			n.Keys = append(n.Keys, k)
		}
	}
}

// extendLog prepends some of the n.LogBefore records that precede n.Log.
func extendLog(d *drive.Driver, n *scene.Node) {
	if n.LogBefore == 0 || len(n.Log) == 0 {
		return
	}
	// Log returns a copy, which overlaps n.Log.
	log, _ := d.Log(n.Name)
	earlier := slices.DeleteFunc(log, func(r scene.Record) bool { return r.LSN >= n.Log[0].LSN })
	earlier = lastN(earlier, maxCardRecords)
	n.LogBefore -= len(earlier)
	n.Log = append(earlier, n.Log...)
}
