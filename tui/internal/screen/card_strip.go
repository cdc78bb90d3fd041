package screen

import (
	"conclave/engine/view"
	"conclave/explain/recordtext"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// The strip is the row above the table. It has the nodes for which the table has no room, each with
// as many of its card's entries as fit:
//
//	n2 up; T1 voted yes; ann=2 uncommitted; ann held by T1    n5 up; max=1 @4; zoe=7 @2

// stripTextWidth is the width for which the entries are worded. It is so small that they take their
// briefest form.
const stripTextWidth = 14

// extent says which entries of a part the strip shows.
type extent int

const (
	noEntries extent = iota
	essentialEntries
	allEntries // except the redundant ones
)

func (x extent) includes(e *entry) bool {
	if x == allEntries {
		return e.topic != topicRedundant
	}
	return x == essentialEntries && e.isEssential()
}

// stripLimits has the extent of each part of one node.
type stripLimits [numParts]extent

// stripPriorities lists the limits that the strip tries to raise, the most important first.
var stripPriorities = []struct {
	part   part
	extent extent
}{
	{phasePart, essentialEntries}, {versionsPart, essentialEntries}, {notesPart, allEntries},
	{versionsPart, allEntries}, {locksPart, allEntries}, {phasePart, allEntries},
	{walPart, allEntries}, {replicasPart, allEntries}, {clockPart, allEntries},
}

// drawNodeStrip draws the strip. It tries each priority for all nodes, and skips it where there is
// no room.
func (p *painter) drawNodeStrip() {
	a := p.c.At(p.at.strip)
	var cards []*card
	for i := range p.s.Nodes {
		if n := &p.s.Nodes[i]; p.lacksCard(n.Name) {
			c := p.newCard(n)
			c.isInStrip = true
			c.textWidth = stripTextWidth
			p.addEntries(c)
			cards = append(cards, c)
		}
	}
	items, limits := make([]spans, len(cards)), make([]stripLimits, len(cards))
	free := a.W
	for i, c := range cards {
		items[i] = p.stripItem(c, limits[i], a.W)
		free -= items[i].width()
	}
	for _, priority := range stripPriorities {
		for i, c := range cards {
			larger := limits[i]
			larger[priority.part] = priority.extent
			room := free + items[i].width()
			if item := p.stripItem(c, larger, room); item.width() <= room {
				items[i], limits[i] = item, larger
				free = room - item.width()
			}
		}
	}
	x := 0
	for i, item := range items {
		rest := moreLabel(len(items)-i, "node", a.W)
		if allFit := free >= 0; !allFit && x+item.width()+phrase.Width(rest) > a.W {
			a.Put(x, 0, rest, style.Dim)
			return
		}
		x = item.draw(a, x, 0, a.W-x)
	}
}

// stripItem returns a node's name, its state and its entries within limits. It gives up once that
// is wider than room. An ellipsis stands for the keys and the locks that it omits.
func (p *painter) stripItem(c *card, limits stripLimits, room int) spans {
	item := spans{p.nameOf(c.node, p.c.W)}
	state := p.stateLabel(c.node)
	hasRoomForPhase := limits[phasePart] != noEntries
	// "up" is worth its room only if the node has no phase to show, or if all its keys fit too.
	showsUp := (hasRoomForPhase && c.parts[phasePart] == nil) || limits[versionsPart] == allEntries
	// The symbol of the subject's state stands in for all entries of the phase part.
	symbol := stateSymbols[c.Phase.State]
	if state != healthyLabel || showsUp {
		item = append(item, state)
	} else if !hasRoomForPhase && symbol != "" && p.cardsShowSubject() {
		item = append(item, span{symbol, p.bandInk(c.Phase.Tone)})
	}
	// DOWN and IN DOUBT say nearly as much as the phase, which therefore gets only its later, lower
	// priority.
	if (c.node.State == view.NodeDown || isInDoubt(c.node)) && limits[phasePart] < allEntries {
		limits[phasePart] = noEntries
	}
	omitsData := c.node.KeysHidden+c.node.LocksHidden > 0
	isTooWide := false
	for pt, entries := range c.parts {
		for _, e := range entries {
			// An uncounted entry only adds to the rest, as "memory lost" does to DOWN.
			if !e.isCountedIfOmitted() || e.brief == nil {
				continue
			}
			if !limits[pt].includes(e) || isTooWide {
				omitsData = omitsData || part(pt) == versionsPart || part(pt) == locksPart
				continue
			}
			if followsText := len(item) > 1; followsText {
				item = append(item, span{"; ", style.Dim})
			}
			text := e.brief
			if e.band != noBand {
				text = text.in(e.band)
			}
			item = append(item, text...)
			isTooWide = item.width() > room
		}
	}
	if len(item) > 1 {
		item = append(item, span{" ", style.Text})
	}
	if omitsData {
		item = append(item.withEllipsis(), span{" ", style.Text})
	}
	return item
}

// stateSymbols has the symbols of the phases that the strip shows even if it has no room for words.
var stateSymbols = map[string]string{
	scene.StateCommitted: "✓", scene.StateHeuristicCommit: "✓",
	scene.StateAborted: "✗", scene.StateHeuristicAbort: "✗", scene.StatePartial: "✗",
	scene.StatePrepared: "?", scene.StatePrecommitted: "?",
	recordtext.Prewrite: "?", scene.StateUnknown: "?",
}
