package screen

import (
	"cmp"
	"slices"

	"conclave/tui/internal/layout"
	"conclave/tui/internal/scene"
	"conclave/util/text/phrase"
)

// This file divides the screen's columns among the cards. Each starts with an equal share. A card
// with little or nothing to show gives up columns, and the cards with data divide them. A width
// thus follows from the kind of content, and does not change with each key or record.

// cardColumns is the position of a card.
type cardColumns struct {
	x, w             int
	textX, textWidth int  // inside the border; the column before the text is for the change mark
	lifelineX        int  // the column of the line that runs down from the card
	isWide           bool // it has room to name roles, and to number records
	namesSessions    bool // it has room to name the session of an open transaction
	isEnlarged       bool // by the user
}

// Widths of a card.
const (
	narrowCardWidth        = 14
	backgroundCardWidth    = 18
	minWidthWithFullLabels = 22
	minWidthWithSessions   = 25
	minWideWidth           = 32
	ampleCardWidth         = 84 // no card narrows to make another one wider than this
)

// content is how much a card has to show.
type content int

const (
	noContent         content = iota
	backgroundContent         // such as the older records of a node without keys
	stateContent              // such as a phase, a coordinator's records, or a note
	dataContent               // keys, locks or logged writes
)

func (p *painter) contentOf(c *card) content {
	n := c.node
	hasWrites := slices.ContainsFunc(n.Log, func(r scene.Record) bool { return r.NumWrites > 0 })
	if len(n.Keys) > 0 || len(n.Locks) > 0 || hasWrites {
		isBystander := c.facts.Phases == nil && n.Roles == nil
		if isBystander && p.isCommitCramped() {
			return backgroundContent
		}
		return dataContent
	}
	trial := *c
	trial.textWidth = ampleCardWidth
	p.addEntries(&trial)
	has := noContent
	if p.raftRole(n).Text != "" {
		has = stateContent
	}
	for _, e := range slices.Concat(trial.parts[:]...) {
		if e.level() <= levelSupporting || e.topic == topicOtherReplica {
			has = stateContent
		} else if e.topic != topicRedundant {
			has = max(has, backgroundContent)
		}
	}
	return has
}

// isCommitCramped reports whether the subject commits on several nodes, and has a write that would
// wrap on cards of equal width.
func (p *painter) isCommitCramped() bool {
	textWidth := (p.c.W-p.marginWidth())/len(p.cards) - boxBorders - phrase.Width(changeMark)
	wouldWrap := func(w scene.Write) bool {
		return phrase.Width(pairOf(w.Key, w.Value, w.IsDelete)+uncommitted.Text) > textWidth
	}
	hasLongWrite := func(c *card) bool { return slices.ContainsFunc(c.facts.Writes, wouldWrap) }
	// With replication, the followers have the same writes.
	showsVoting := p.hasVotingBegun() && p.cardsShowSubject()
	return showsVoting && p.s.Groups == nil && slices.ContainsFunc(p.cards, hasLongWrite)
}

// placeCards sets the width of the margin, and the columns of the cards and of their lifelines.
func (p *painter) placeCards() {
	if len(p.cards) == 0 {
		return
	}
	p.margin = p.marginWidth()
	width := p.c.W - p.margin
	widen(p.cards, width)
	p.fitWidthsToContent()
	if selected := p.selectedCard(); selected != nil && p.selectedCardSize() != usualSize {
		p.enlarge(selected, width)
	}

	// The sequence diagram writes to the left of the first lifeline, which is therefore half a card
	// from the screen's edge. The others are as evenly spaced as their cards allow.
	lifelineOffset := p.c.W/len(p.cards)/2 - p.margin
	// The columns that a card gains from an empty one are for its data, and not for more words.
	equalShare := width / len(p.cards)
	x := p.margin
	for i, c := range p.cards {
		evenX, _ := layout.Column(width, i, len(p.cards))
		c.x = x
		c.lifelineX = clamp(p.margin+evenX+lifelineOffset, x+cornerWidth, x+c.w-1-cornerWidth)
		c.isWide = c.w >= minWideWidth && (equalShare >= minWideWidth || c.isEnlarged)
		c.namesSessions = equalShare >= minWidthWithSessions || c.isEnlarged
		// Only a wide card has a space after the change mark.
		c.textX = phrase.Width(changeMark)
		if c.isWide {
			c.textX = changeMarkWidth
		}
		c.textWidth = c.w - boxBorders - c.textX
		x += c.w
	}
}

// marginWidth returns the width of the longest label. A narrow screen has the short labels.
func (p *painter) marginWidth() int {
	full := len(partNames[versionsPart].label)
	if (p.c.W-full)/len(p.cards) < minWidthWithFullLabels {
		return len(partNames[phasePart].shortLabel)
	}
	return full
}

// widen divides some columns equally among the cards.
func widen(cards []*card, columns int) {
	for i, c := range cards {
		_, share := layout.Column(columns, i, len(cards))
		c.w += share
	}
}

// enlarge gives the selected card half of the screen, and the other cards the rest of width. If
// the selected card has more than that because others are empty, it keeps it.
func (p *painter) enlarge(selected *card, width int) {
	selected.isEnlarged = true
	half := p.c.W/2 - p.margin
	if selected.w >= half {
		return
	}
	others := slices.DeleteFunc(slices.Clone(p.cards), func(c *card) bool { return c == selected })
	for _, c := range others {
		c.w = 0
	}
	selected.w = half
	widen(others, width-half)
}

// fitWidthsToContent moves columns from the cards with little content to those with data.
func (p *painter) fitWidthsToContent() {
	var withData []*card
	leastWidths := map[*card]int{}
	wanted := 0
	for _, c := range p.cards {
		has := p.contentOf(c)
		// The forecast decides, unless it has wrongly left the card empty.
		if expected := p.forecastOf(c); expected != nil {
			has = cmp.Or(p.forecast.contentOf(expected), has)
		}
		switch has {
		case noContent:
			leastWidths[c] = narrowCardWidth
		case backgroundContent:
			// On a wide screen it gives up only a quarter.
			leastWidths[c] = max(backgroundCardWidth, c.w*3/4)
		case dataContent:
			withData = append(withData, c)
			wanted += max(ampleCardWidth-c.w, 0)
		}
	}
	freed := 0
	for c, least := range leastWidths {
		spare := clamp(c.w-max(p.titleWidth(c), least), 0, wanted/len(leastWidths))
		c.w -= spare
		freed += spare
	}
	widen(withData, freed)
}

// titleWidth returns the width of the narrowest card that has a node's name, range and state.
func (p *painter) titleWidth(c *card) int {
	n := c.node
	_, titles := c.keyTitles()
	keys := min(phrase.Width(longestFit(readableTitleWidth, titles[1:]...)), readableTitleWidth)
	return phrase.Width("╭─"+padded(n.Name)+padded(p.stateLabel(n).Text)+"╮") + keys
}
