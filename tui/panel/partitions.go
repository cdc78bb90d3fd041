package panel

import (
	"strings"

	"conclave/tui/canvas"
	"conclave/tui/internal/states"
	"conclave/tui/style"
)

// Each node is drawn as a card, and a network partition as a wall between cards. Network.Cuts lists
// the partition's groups. In the layout plan, First is the index of the first node shown, and Lanes
// means that messages are drawn between lifelines in the panel below the cards (Wire).

// drawWalls draws a wall between adjacent cards that a network partition separates. Below the
// cards, the wall leaves message labels intact.
func (p *painter) drawWalls() {
	for _, card := range p.cardsAfterWalls() {
		h := card.H
		if p.plan.Lanes {
			h = p.plan.Part[Wire].Bottom() - card.Y
		}
		wall := p.c.At(canvas.Rect{X: card.X - 1, Y: card.Y, W: 2, H: h})
		for y := range h {
			switch {
			case y < card.H:
				wall.Put(0, y, "╱╱", style.Bad)
			// Skip the row that lists the nodes whose cards are hidden.
			case card.Y+y == p.plan.Fold.Y && !p.plan.Fold.Empty():
			default:
				p.drawWallSegment(card.X-1, card.Y+y)
			}
		}
	}
}

// drawWallSegment draws one row of a wall, unless there is text at or next to that position.
func (p *painter) drawWallSegment(x, y int) {
	a := p.c.At(canvas.Rect{X: x - 1, Y: y, W: 4, H: 1})
	for i := range 4 {
		if !strings.Contains(" ─╌╱", a.Sign(i, 0)) {
			return
		}
	}
	a.Put(1, 0, "╱╱", style.Bad)
}

// cardsAfterWalls returns the cards that a partition separates from their left neighbour.
func (p *painter) cardsAfterWalls() (cards []canvas.Rect) {
	if len(p.s.Network.Cuts) < 2 {
		return nil
	}
	group := map[string]int{}
	for g, cut := range p.s.Network.Cuts {
		for _, n := range cut.Nodes {
			group[n] = g
		}
	}
	for i := 1; i < len(p.plan.Cards); i++ {
		left, right := p.s.Nodes[p.plan.First+i-1].Name, p.s.Nodes[p.plan.First+i].Name
		if group[left] != group[right] && p.plan.Cards[i].Y == p.plan.Cards[i-1].Y {
			cards = append(cards, p.plan.Cards[i])
		}
	}
	return cards
}

// arrowEnd returns the column where the arrow from x1 to x2 ends. A lost message ends at the first
// wall.
func (p *painter) arrowEnd(m message, x1, x2 int) int {
	if m.Fate != states.Lost {
		return x2
	}
	const minimum = 10 // a shorter arrow has no space for a label
	end := x2
	for _, card := range p.cardsAfterWalls() {
		switch wall := card.X - 1; {
		case x1 < wall && wall < end && wall-x1 > minimum:
			end = wall
		case x1 > wall+1 && wall+1 > end && x1-wall > minimum:
			end = wall + 1
		}
	}
	return end
}
