package screen

import (
	"cmp"
	"slices"

	"conclave/engine/view"
	"conclave/tui/internal/scene"
	"conclave/util/text/keyfit"
)

// card is the box that shows one node. It is a column of the table (card_rows.go).
type card struct {
	scene.Card // the node's phase in the subject, and what the step has read there
	node       *scene.Node
	facts      scene.NodeFacts
	keys       *keyfit.Set // of the whole scene
	labels     []keyLabel  // those that fitKey has cut

	cardColumns
	isInStrip  bool   // its keys and records need only their brief wording
	scrollNote string // counts the rows above and below, if the user has scrolled it

	parts [numParts][]*entry // in the order in which they are drawn
	marks []scene.Mark       // those of Step.Marks for which it has an entry

	checkpointEntry *entry // among those of the log, or nil

	// isASCII is State.IsASCII.
	isASCII bool
}

func (p *painter) newCard(n *scene.Node) *card {
	c := &card{Card: p.s.Step.Cards[n.Name], node: n, facts: p.s.Step.Facts.Nodes[n.Name], keys: p.sceneKeys()}
	if p.ui.State.IsASCII {
		c.useASCII()
	}
	return c
}

// chooseCards sets p.cards to the cards of the n nodes with the lowest nodeRank, in node order.
func (p *painter) chooseCards(n int) {
	nodes := p.s.Nodes
	order := sortedIndexes(len(nodes), func(a, b int) int { return p.nodeRank(a) - p.nodeRank(b) })
	for _, i := range slices.Sorted(slices.Values(order[:n])) {
		p.cards = append(p.cards, p.newCard(&nodes[i]))
	}
	if p.isPlaying() {
		p.forecast = p.newForecast()
	}
	p.placeCards()
	for _, c := range p.cards {
		p.addEntries(c)
		if expected := p.forecastOf(c); expected != nil {
			expected.cardColumns = c.cardColumns
			p.forecast.addEntries(expected)
			if p.forecast.isCommitting() {
				c.demoteCrowdedKeys()
				c.demotePhaseDetails()
				expected.demotePhaseDetails()
			}
		}
	}
}

// nodeRank orders the nodes by their claim to a card, lowest first.
func (p *painter) nodeRank(i int) int {
	const selected, coordinator, faulty, participant = 0, 1, 2, 3
	n := &p.s.Nodes[i]
	role := p.s.Step.Cards[n.Name].Phase.Role
	// A caption may be about any node in focus, so only a running commit's coordinator is
	// preferred.
	if p.s.Caption != nil {
		role = ""
	}
	placeInFocus := slices.Index(p.s.Step.Focus.Nodes, n.Name)
	afterFocus := participant + len(p.s.Step.Focus.Nodes)
	isLiveCoordinator := func(n scene.Node) bool {
		return n.State != view.NodeDown && p.isCoordinating(n)
	}
	switch {
	case i == p.selectedNode():
		return selected
	case role == scene.Coordinator, p.isCoordinating(*n):
		return coordinator
	case p.s.Caption == nil && p.isFaultyParticipant(n.Name):
		return faulty
	case role == scene.Participant:
		return participant
	case placeInFocus >= 0 && slices.ContainsFunc(p.s.Nodes, isLiveCoordinator):
		// The order of the focus changes with each message of a commit, but the cards must not.
		return participant
	case placeInFocus >= 0:
		return participant + placeInFocus
	case n.State != view.NodeUp, len(n.Roles) > 0:
		return afterFocus
	case len(n.Keys) > 0:
		return afterFocus + 1
	}
	return afterFocus + 2
}

// isFaultyParticipant reports whether a participant of the subject has voted no or crashed, or is
// set to. While a statement plays, its first frame decides, so that the cards stay.
func (p *painter) isFaultyParticipant(node string) bool {
	s := cmp.Or(p.firstFrame(), p.s)
	facts := s.Step.Facts.Nodes[node]
	if facts.HasFailed || facts.Writes == nil {
		return facts.HasFailed
	}
	willCrash := func(n scene.Node) bool { return n.Name == node && n.Armed != nil }
	return s.Step.Cards[node].WillVoteNo || slices.ContainsFunc(s.Nodes, willCrash)
}

// isCoordinating reports whether n is committing a transaction in focus, or has crashed while it
// was committing any. A transaction stops being open when it begins to commit.
func (p *painter) isCoordinating(n scene.Node) bool {
	return slices.ContainsFunc(n.Roles, func(r scene.Role) bool {
		isOpen := slices.Contains(p.s.Step.Facts.Nodes[n.Name].OpenTxns, r.Txn)
		isRelevant := n.State == view.NodeDown || slices.Contains(p.s.Step.Focus.Txns, r.Txn)
		return r.Part == scene.Coordinator && !isOpen && isRelevant
	})
}

// canShowMarks reports whether the cards and the diagram's arrows, which share height rows, can
// show every row that a statement such as LOCKS has just listed. That statement's own table is then
// not drawn.
func (p *painter) canShowMarks(height int) bool {
	// A chart replaces the arrows, and takes most rows of the cards.
	hasChart := p.s.Load != nil || p.s.Traffic != nil
	if p.s.Step.Marks == nil || hasChart || p.markedRows() > height {
		return false
	}
	var shown []scene.Mark
	for _, c := range p.cards {
		isCut := func(e *entry) bool { return e.isMarked() && c.isCut(e.wording(unlimited)) }
		// Beside the Raft view, which may take the cards' rows, no mark on a card is sure to be
		// seen.
		if p.s.Raft == nil && !slices.ContainsFunc(slices.Concat(c.parts[:]...), isCut) {
			shown = append(shown, c.marks...)
		}
	}
	// The rows are not divided yet, so this is an estimate.
	diagramRows := max((height+boxBorders)/2, minRegionRows)
	isHidden := func(m scene.Mark) bool {
		// Each message in flight takes a row.
		if m.Kind == scene.MarkMessage {
			return len(p.s.Network.Messages) > diagramRows
		}
		return !slices.Contains(shown, m)
	}
	return !slices.ContainsFunc(p.s.Step.Marks, isHidden)
}
