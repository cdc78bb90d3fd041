package screen

import (
	"cmp"
	"maps"
	"slices"

	"conclave/explain/sequence"
)

// This file chooses the events of the sequence diagram. It takes their rounds in the order of
// importance, and keeps each round that still fits. A round is drawn whole or omitted, and a round
// of replies is never drawn without its requests.

// sequenceDiagram has all that the diagram could show.
type sequenceDiagram struct {
	*sequence.Merged
	p *painter
	// topics has, for each round, the most important topic among its events.
	topics map[*sequence.Round]topic
	// rounds is ordered by topic, and within a topic from the latest to the earliest.
	rounds []*sequence.Round
	// allRows has every event, with a row for each arrow.
	allRows [][]event
}

func (p *painter) newSequenceDiagram(s *sequence.Merged) *sequenceDiagram {
	d := &sequenceDiagram{Merged: s, p: p, topics: map[*sequence.Round]topic{}}
	for i, t := range p.eventTopics(s.Events) {
		r := s.Events[i].Round
		if known, isKnown := d.topics[r]; isKnown {
			t = min(t, known)
		} else {
			d.rounds = append(d.rounds, r)
		}
		d.topics[r] = t
	}
	slices.Reverse(d.rounds)
	slices.SortStableFunc(d.rounds, func(a, b *sequence.Round) int {
		return cmp.Compare(d.topics[a], d.topics[b])
	})
	d.allRows = p.arrangeRows(s.Events, separateRows)
	return d
}

// roundSet is a choice of rounds.
type roundSet map[*sequence.Round]bool

// add adds a round and the requests that it answers. A node's vote to itself needs no request,
// since the PREPARE to the other nodes explains it.
func (s roundSet) add(r *sequence.Round) {
	s[r] = true
	first := &r.Events[0]
	isOwnNoVote := first.From == first.To && first.Effect == sequence.Failure
	if r.Request != nil && !isOwnNoVote {
		s.add(r.Request)
	}
}

// with returns a copy of s to which r is added.
func (s roundSet) with(r *sequence.Round) roundSet {
	extended := maps.Clone(s)
	extended.add(r)
	return extended
}

// roundsUpTo returns the rounds of a level and of the more important levels.
func (d *sequenceDiagram) roundsUpTo(l level) roundSet {
	chosen := roundSet{}
	for _, r := range d.rounds {
		if importance[d.topics[r]] <= l {
			chosen.add(r)
		}
	}
	return chosen
}

// arrange returns the rows of the chosen rounds.
func (d *sequenceDiagram) arrange(chosen roundSet, arrows arrowLayout) [][]event {
	events := make([]event, 0, countEvents(chosen))
	for i := range d.Events {
		if chosen[d.Events[i].Round] {
			events = append(events, d.Events[i])
		}
	}
	return d.p.arrangeRows(events, arrows)
}

func countEvents(rounds roundSet) (n int) {
	for r := range rounds {
		n += len(r.Events)
	}
	return n
}

// heights returns the rows of the diagram at each level.
func (d *sequenceDiagram) heights() (heights levelRows) {
	var numRows, numRounds int
	for l := range levelOptional {
		if chosen := d.roundsUpTo(l); len(chosen) > numRounds {
			numRounds = len(chosen)
			numRows = max(numRows, len(d.arrange(chosen, sharedRows)))
		}
		heights[l] = numRows
	}
	heights[levelOptional] = max(numRows, len(d.allRows))
	return heights
}

// fit returns the most important events that h rows can show, and the number of the others. It
// returns more rows if the messages in flight need them, or if the user scrolls through all events.
func (d *sequenceDiagram) fit(h int) (rows [][]event, numOmitted int) {
	if d.p.scrollsDiagram() {
		return d.allRows, 0
	}
	if len(d.allRows) <= h {
		return d.allRows, 0
	}
	// A row for each arrow matters more than the optional events, unless it leaves rows blank.
	chosen := d.roundsUpTo(levelBackground)
	rows = d.fill(chosen, separateRows, h)
	if len(rows) != h {
		chosen = d.roundsInFlight()
		rows = d.fill(chosen, sharedRows, h)
	}
	// If even the essential rounds are too many, each step of the account still needs a row.
	steps := stepsOf(d.decisiveRounds())
	if lacksStep := !(steps &^ stepsOf(chosen)).IsEmpty(); lacksStep && d.p.drawsAccount() {
		shortest := d.shortestRoundsOf(steps)
		if filled := d.fill(shortest, sharedRows, h); len(filled) <= h {
			chosen = shortest
			rows = filled
		}
	}
	d.labelRestarts(rows, chosen)
	return splitFans(rows, h), len(d.Events) - countEvents(chosen)
}

func (p *painter) scrollsDiagram() bool { return p.ui.Focus.Panel == Diagram || *p.scrolledUp() > 0 }

// splitFans gives the arrows of fans their own rows, until there are h. It uses the rows that are
// too few for any omitted round.
func splitFans(rows [][]event, h int) [][]event {
	for y := 0; y < len(rows) && len(rows) < h; y++ {
		if row := rows[y]; len(row) > 1 && row[0].IsMessage() {
			rows = slices.Replace(rows, y, y+1, row[:1], row[1:])
		}
	}
	return rows
}

// roundsInFlight returns the messages in flight, all of which the user must be able to select.
func (d *sequenceDiagram) roundsInFlight() roundSet {
	chosen := roundSet{}
	for _, r := range d.rounds {
		if d.topics[r] == topicInFlight {
			chosen.add(r)
		}
	}
	return chosen
}

// stepsOf returns the steps of the account that describe any of the rounds.
func stepsOf(rounds roundSet) (steps sequence.StepSet) {
	for r := range rounds {
		steps |= sequence.StepsIn(r.Events)
	}
	return steps
}

// decisiveRounds returns the essential rounds, except those that only complete the account.
func (d *sequenceDiagram) decisiveRounds() roundSet {
	chosen := roundSet{}
	for _, r := range d.rounds {
		if d.topics[r] < topicAccountStep {
			chosen.add(r)
		}
	}
	return chosen
}

// shortestRoundsOf returns, for each of the account's steps, its round that adds the fewest rows.
// Unless the listed steps tell them, it also returns the faults and the commit point.
func (d *sequenceDiagram) shortestRoundsOf(wanted sequence.StepSet) roundSet {
	chosen := roundSet{}
	isLost := func(e event) bool { return e.Kind == sequence.Lost }
	for _, r := range d.rounds {
		isDecisiveLoss := d.topics[r] == topicDecision && slices.ContainsFunc(r.Events, isLost)
		isFault := d.topics[r] <= topicFault || isDecisiveLoss
		isIrreplaceable := isFault || r.Events[0].Kind == sequence.CommitPoint
		if isIrreplaceable && !d.p.listsAccount() {
			chosen.add(r)
		}
	}
	byHeight := func(a, b roundSet) int {
		return cmp.Compare(len(d.arrange(a, sharedRows)), len(d.arrange(b, sharedRows)))
	}
	roundsOf := map[int][]*sequence.Round{}
	for _, r := range d.rounds {
		for _, step := range sequence.StepsIn(r.Events).Numbers() {
			// A node's message to itself cannot stand for those to the other nodes.
			if roundsOf[step] == nil || !r.Events[0].IsRemark() {
				roundsOf[step] = append(roundsOf[step], r)
			}
		}
	}
	// A step that has few rounds goes first, since its round may show other steps too.
	steps := wanted.Numbers()
	slices.SortStableFunc(steps, func(a, b int) int { return len(roundsOf[a]) - len(roundsOf[b]) })
	for _, step := range steps {
		var choices []roundSet
		for _, r := range roundsOf[step] {
			choices = append(choices, chosen.with(r))
		}
		chosen = slices.MinFunc(choices, byHeight)
	}
	return chosen
}

// fill adds to chosen each further round that fits in h rows, and returns the rows.
func (d *sequenceDiagram) fill(chosen roundSet, arrows arrowLayout, h int) [][]event {
	rows := d.arrange(chosen, arrows)
	for _, r := range d.rounds {
		// The record of a decision needs no row beside that of its commit point.
		isFull := len(rows) >= h && d.topics[r] != topicDecision
		if chosen[r] || isFull {
			continue
		}
		if more := d.arrange(chosen.with(r), arrows); len(more) <= h {
			chosen.add(r)
			rows = more
		}
	}
	return rows
}

// labelRestarts adds to each restart the last omitted note on what its node has read from the log:
// "recovers, reads no COMMIT: abort".
func (d *sequenceDiagram) labelRestarts(rows [][]event, chosen roundSet) {
	for _, row := range rows {
		restart := &row[0]
		if restart.Kind != sequence.Restart {
			continue
		}
		for _, e := range slices.Backward(d.Events) {
			if e.RestartSeq == restart.Seq && !chosen[e.Round] {
				labels := affix(restart.ShortestLabel()+", ", e.Labels, "")
				restart.Labels = append(labels, restart.Labels...)
				break
			}
		}
	}
}
