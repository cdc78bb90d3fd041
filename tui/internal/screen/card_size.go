package screen

import (
	"slices"

	"conclave/tui/internal/layout"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
)

// The user can enlarge the selected card, and scroll it. While it is not scrolled, it shows its
// most important entries; once it is, it is a window on all of them.

// cardView is the state of the cards that is not in the scene.
type cardView struct {
	size   cardSize // of the selected card
	scroll int      // 0 if the selected card is not scrolled, or else its first visible row, from 1
}

// cardSize is the size of the selected card.
type cardSize int

const (
	usualSize cardSize = iota
	halfScreen
	fullScreen
	numCardSizes
)

// EnlargeCard gives the selected card the next size, and after the largest the usual one.
func (s *State) EnlargeCard() { s.cards.size = (s.cards.size + 1) % numCardSizes }

// IsCardEnlarged reports whether the selected card has more than its usual size.
func (s *State) IsCardEnlarged() bool { return s.cards.size != usualSize }

// CardAt returns the index of the node whose card covers a cell, or -1.
func CardAt(s *scene.Scene, ui *UI, w, h, x, y int, st *style.Styles) int {
	p := newPainter(s, ui, w, h, st)
	for _, c := range p.cards {
		if x >= c.x && x < c.x+c.w && y >= p.at.cards.Y && y < p.at.cards.Bottom() {
			isOfCard := func(n scene.Node) bool { return n.Name == c.node.Name }
			return slices.IndexFunc(s.Nodes, isOfCard)
		}
	}
	return -1
}

// selectedCardSize returns the size of the selected card. It is the usual one while a statement's
// table needs the room.
func (p *painter) selectedCardSize() cardSize {
	if p.selectedNode() < 0 || p.s.Step.Tables != nil {
		return usualSize
	}
	return p.ui.State.cards.size
}

// numCards returns how many nodes get a card.
func (p *painter) numCards() int {
	usual := layout.NumCards(p.c.W, len(p.s.Nodes))
	switch p.selectedCardSize() {
	case halfScreen:
		numInOtherHalf := p.c.W / 2 / layout.MinCardWidth
		return min(usual, 1+numInOtherHalf)
	case fullScreen:
		return min(usual, 1)
	}
	// The cards narrow so that each node of the commit has one, except with replication, which
	// involves most nodes.
	numInvolved := 0
	for _, facts := range p.s.Step.Facts.Nodes {
		isParticipant := facts.Writes != nil
		if (facts.IsCoordinator || isParticipant) && p.s.Groups == nil {
			numInvolved++
		}
	}
	return max(usual, min(numInvolved, p.c.W/layout.MinCardWidth))
}

// selectedCard returns the card that the user has selected, or nil.
func (p *painter) selectedCard() *card {
	if i := slices.IndexFunc(p.cards, func(c *card) bool { return p.isSelected(c.node) }); i >= 0 {
		return p.cards[i]
	}
	return nil
}

// scrollCard scrolls the selected card if it has more rows than it shows, and otherwise reports
// false.
func (p *painter) scrollCard(lines int) bool {
	c := p.selectedCard()
	scrollsResultTable := p.s.Step.Tables != nil && p.picture.lines != nil
	if c == nil || scrollsResultTable {
		return false
	}
	hidden := c.allRows().height() - (p.at.cards.H - boxBorders)
	if hidden <= 0 {
		return false
	}
	// The scroll position counts rows from 1.
	p.ui.State.cards.scroll = max(min(p.ui.State.cards.scroll+lines, hidden+1), 0)
	return true
}
