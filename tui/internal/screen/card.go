package screen

import (
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/internal/text/phrase"
	"conclave/repl/diagram"
	"conclave/tui/canvas"
	"conclave/tui/internal/detail"
	"conclave/tui/internal/grid"
	"conclave/tui/scene"
	"conclave/tui/style"
)

// card is the box that shows one node.
type card struct {
	node    *scene.Node
	x, w    int
	isWide  bool          // the same for all cards, although their widths may differ by one
	entries []entry       // in the order in which they are drawn
	found   []detail.Mark // the marks that its entries show
}

// lifeline returns the column of the line that runs down from the card.
func (c *card) lifeline() int { return c.x + c.w/2 }

// textColumns returns the first column and the width of the text inside the border. The column
// before it is for the change mark.
func (c *card) textColumns() (x, w int) {
	if c.isWide {
		return 2, c.w - 5
	}
	return 1, c.w - 3
}

// chooseCards gives a card to every node or, if they do not all fit, to those in focus.
func (p *painter) chooseCards(n int) {
	nodes := p.s.Nodes
	order := make([]int, len(nodes))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return p.nodeRank(a) - p.nodeRank(b) })
	for k, i := range slices.Sorted(slices.Values(order[:n])) {
		c := &card{node: &nodes[i], isWide: p.c.W/n >= 32}
		c.x, c.w = grid.Column(p.c.W, k, n)
		p.addEntries(c)
		p.cards = append(p.cards, c)
	}
}

// nodeRank orders the nodes by their claim to a card, lowest first.
func (p *painter) nodeRank(i int) int {
	n, inFocus := &p.s.Nodes[i], p.s.Step.Focus.Nodes
	switch at := slices.Index(inFocus, n.Name); {
	case i == p.selectedNode():
		return -1
	case at >= 0:
		return at
	case n.State != view.NodeUp || len(n.Roles) > 0:
		return len(inFocus)
	case len(n.Keys) > 0:
		return len(inFocus) + 1
	}
	return len(inFocus) + 2
}

// cardRowsForFocus returns the height at which every card shows all that is in focus.
func (p *painter) cardRowsForFocus() (rows int) {
	for _, c := range p.cards {
		n := 2
		for _, e := range c.entries {
			if e.rank <= inFocus {
				n += len(e.lines)
			}
		}
		rows = max(rows, n)
	}
	return rows
}

// canShowMarks reports whether cards of the given height and the arrows can show everything that
// the step's tables list.
func (p *painter) canShowMarks(height int) bool {
	var found []detail.Mark
	for _, c := range p.cards {
		rows := 2
		for _, e := range c.entries {
			if _, w := c.textColumns(); e.rank == isMarked && e.lines[len(e.lines)-1].width() > w {
				rows += height
			} else if e.rank == isMarked {
				rows += len(e.lines)
			}
		}
		if rows <= height && p.s.Raft == nil {
			found = append(found, c.found...)
		}
	}
	return p.s.Step.Marks != nil && p.s.Load == nil && p.s.Traffic == nil &&
		!slices.ContainsFunc(p.s.Step.Marks, func(m detail.Mark) bool {
			if m.Kind == detail.MarkMessage {
				return len(p.s.Network.Messages) > max(height/2, minRows)
			}
			return !slices.Contains(found, m)
		})
}

func (p *painter) drawCards() {
	for i, c := range p.cards {
		a := p.c.At(canvas.Rect{X: c.x, Y: p.at.cards.Y, W: c.w, H: p.at.cards.H})
		frame, ink := p.borderOf(c.node)
		hidden := c.drawEntries(a.Box(frame, ink), p.st.Large)
		p.drawCardTitle(a, c.node)
		if hidden > 0 {
			a.PutRight(a.W-1, a.H-1, " "+moreLabel(hidden, "row", 0), style.Dim)
		}
		if p.picture.needsCards && a.Sign(c.w/2, a.H-1) == frame[4] {
			joint := "┬"
			if frame == canvas.Double {
				joint = "╤"
			}
			a.Put(c.w/2, a.H-1, joint, ink)
		}
		if i > 0 && p.sideOf(c.node.Name) != p.sideOf(p.cards[i-1].node.Name) {
			p.c.At(p.at.cards).Column(c.x-1, 0, a.H, "╱╱", style.Bad)
		}
	}
}

// drawEntries draws the entries of the best ranks that fit, and returns how many it has omitted.
// The log is at the bottom, so that it does not move when a row above it comes or goes.
func (c *card) drawEntries(a canvas.Area, isLarge bool) (hidden int) {
	rows, free := make([]int, len(c.entries)), a.H
	logTitle := 0
	if a.H >= 9 && len(c.node.Log) > 0 && c.entries[len(c.entries)-1].isLog {
		logTitle, free = 1, free-1
	}
	order := make([]int, len(c.entries))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, k int) int {
		a, b := &c.entries[i], &c.entries[k]
		if a.rank == b.rank && a.isLog && b.isLog {
			return k - i // the newest first
		}
		return int(a.rank - b.rank)
	})
	for r := isMarked; r <= background && (!isLarge || r < background); r++ {
		for pass := range 2 { // one row each, and then the further rows
			for _, i := range order {
				if more := 1 + pass*(len(c.entries[i].lines)-2); c.entries[i].rank == r && more <= free {
					rows[i], free = rows[i]+more, free-more
				}
			}
		}
	}
	n := c.node
	hidden = n.KeysHidden + n.LocksHidden + n.RolesHidden + n.LogBefore
	x, w := c.textColumns()
	y := 0
	for i, e := range c.entries {
		if e.isLog && rows[i] > 0 && free >= 0 {
			if y, free = y+free+logTitle, -1; logTitle > 0 {
				a.Across(x, x+w, y-1, "╌", style.Line)
				a.Put(x, y-1, "log ", style.Dim)
			}
		}
		switch rows[i] {
		case 0:
			hidden++
		case len(e.lines):
			e.draw(a, x, y, w, e.lines)
		default:
			e.draw(a, x, y, w, []spans{e.short})
		}
		y += rows[i]
	}
	return hidden
}

// borderOf returns the border of a node's card, which shows the state even without colour. A double
// border means in doubt, like the double lifeline, and a dashed border means down or isolated.
func (p *painter) borderOf(n *scene.Node) (canvas.Frame, style.Ink) {
	switch {
	case n.State == view.NodeDown:
		return canvas.Dashed, style.Bad
	case p.isIsolated(n):
		return canvas.Dashed, style.Doubt
	case isInDoubt(n):
		return canvas.Double, style.Doubt
	case n.State != detail.Isolated && n.Tone == diagram.Doubt:
		return canvas.Round, style.Doubt
	case slices.Contains(p.s.Step.Focus.Nodes, n.Name):
		return canvas.Round, style.Dim
	}
	return canvas.Round, style.Line
}

// stateLabel returns a node's state in one or two words, in capitals unless the node is healthy.
func (p *painter) stateLabel(n *scene.Node) span {
	switch {
	case n.State == view.NodeDown:
		return span{"DOWN", style.Bad}
	case p.isIsolated(n):
		return span{"ISOLATED", style.Doubt}
	case isInDoubt(n) && p.s.Load == nil && p.s.Traffic == nil: // it is brief and frequent under load
		return span{"IN DOUBT", style.Doubt}
	case n.State != view.NodeUp && n.State != detail.Isolated:
		return span{strings.ToUpper(n.State), style.Doubt}
	case n.Tone == diagram.Doubt && n.State != detail.Isolated:
		return span{"DISK FAULT", style.Doubt}
	case n.Draining:
		return span{"DRAINING", style.Doubt}
	}
	return span{view.NodeUp, style.Dim}
}

// sideOf returns the index of the side of a network partition on which a node is, or -1.
func (p *painter) sideOf(node string) int {
	return slices.IndexFunc(p.s.Network.Cuts, func(c scene.Cut) bool {
		return slices.Contains(c.Nodes, node)
	})
}

// isIsolated reports whether a node is on the minority side of a partition. If no side is strictly
// the largest, every node is.
func (p *painter) isIsolated(n *scene.Node) bool {
	own, sides := p.sideOf(n.Name), p.s.Network.Cuts
	for i := range sides {
		if own >= 0 && i != own && len(sides[i].Nodes) >= len(sides[own].Nodes) {
			return n.State == detail.Isolated
		}
	}
	return false
}

func isInDoubt(n *scene.Node) bool {
	return slices.ContainsFunc(n.Roles, func(r scene.Role) bool { return r.InDoubt })
}

// nameOf returns a node's name with a space on each side, or with brackets if it is selected.
func (p *painter) nameOf(n *scene.Node) span {
	if i := p.selectedNode(); i >= 0 && i < len(p.s.Nodes) && n == &p.s.Nodes[i] {
		return span{"[" + n.Name + "]", style.Accent}
	}
	return span{" " + n.Name + " ", style.Strong}
}

// drawCardTitle draws the node's name, range and state on the top border.
func (p *painter) drawCardTitle(a canvas.Area, n *scene.Node) {
	state, name := p.stateLabel(n), p.nameOf(n)
	x := a.PutRight(a.W-2, 0, " "+state.text+" ", state.ink)
	next := a.PutIn(2, 0, x-2, name.text, name.ink)
	for _, r := range []string{n.Range, strings.ReplaceAll(n.Range, " – ", "–")} {
		if r = " " + r + " "; next+phrase.Width(r)+1 <= x && n.Range != "" {
			a.Put(next, 0, r, style.Dim)
			break
		}
	}
}

// drawNodeStrip draws the nodes without a card in one row, with as much about each as fits.
func (p *painter) drawNodeStrip() {
	a := p.c.At(p.at.strip)
	var items []spans
	for level := 3; level >= 0; level-- {
		items = nil
		for i := range p.s.Nodes {
			n := &p.s.Nodes[i]
			if !slices.ContainsFunc(p.cards, func(c *card) bool { return c.node == n }) {
				items = append(items, p.stripItem(n, level))
			}
		}
		if slices.Concat(items...).width() <= a.W {
			break
		}
	}
	x := 0
	for i, item := range items {
		if rest := moreLabel(len(items)-i, "node", a.W); i < len(items)-1 &&
			x+item.width()+phrase.Width(rest) > a.W && x+slices.Concat(items[i:]...).width() > a.W {
			a.Put(x, 0, rest, style.Dim)
			return
		}
		x = item.draw(a, x, 0, a.W-x)
	}
}

// stripItem describes a node. Level 0 gives its name and any fault, 1 adds its keys in focus, 2
// their values, and 3 its services.
func (p *painter) stripItem(n *scene.Node, level int) spans {
	item := spans{p.nameOf(n)}
	if state := p.stateLabel(n); state.text != view.NodeUp || level > 1 {
		item = append(item, state, span{" ", style.Text})
	}
	for i := range n.Keys {
		if k := &n.Keys[i]; level > 0 && slices.Contains(p.s.Step.Focus.Keys, k.Name) {
			item = append(item, span{k.Name + " ", highlight(style.Text, k.Changed)})
			if level > 1 && len(k.Versions) > 0 {
				item = append(append(item, versionChain(k, 1)[:2]...), span{" ", style.Text})
			}
		}
	}
	if level > 2 && len(n.Services) > 0 {
		item = append(item, span{"(" + strings.Join(n.Services, ", ") + ") ", style.Text})
	}
	return append(item, span{strings.Repeat(" ", min(level, 2)), style.Text})
}
