package screen

import (
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/tui/internal/scene"
)

// While a statement plays, the cards' widths follow from what does not change: the statement's first
// frame, and a forecast of what its commit will add to that. The forecast also gives each part of
// the table its rows in advance.

// firstFrame returns the scene with which the playing statement began, or nil if none is playing.
func (p *painter) firstFrame() *scene.Scene {
	first := p.s.Step.Facts.FirstFrame
	return first
}

func (p *painter) isPlaying() bool { return p.firstFrame() != nil }

// newForecast returns a painter for the forecast, with a card for each of p's nodes that it has.
// The cards have no widths or entries yet.
func (p *painter) newForecast() *painter {
	s := *p.firstFrame()
	s.Nodes = slices.Clone(s.Nodes)
	forecast := &painter{c: p.c, s: &s, ui: p.ui, st: p.st, keys: p.sceneKeys()}
	for i := range s.Nodes {
		if p.lacksCard(s.Nodes[i].Name) {
			continue
		}
		c := forecast.newCard(&s.Nodes[i])
		if forecast.isCommitting() && c.node.State != view.NodeDown {
			forecast.addExpectedWrites(c)
			forecast.addExpectedRecords(c)
		}
		forecast.cards = append(forecast.cards, c)
	}
	return forecast
}

// forecastOf returns the forecast's card for the same node as c, or nil.
func (p *painter) forecastOf(c *card) *card {
	if p.forecast == nil {
		return nil
	}
	for _, expected := range p.forecast.cards {
		if expected.node.Name == c.node.Name {
			return expected
		}
	}
	return nil
}

// isCommitting reports whether the subject has begun a commit that some node has yet to finish.
func (p *painter) isCommitting() bool { return p.s.Step.Facts.IsCommitting }

// addExpectedWrites gives a card's node an intent and a lock for each of the subject's writes.
func (p *painter) addExpectedWrites(c *card) {
	n := c.node
	n.Keys = slices.Clone(n.Keys)
	n.Locks = slices.Clone(n.Locks)
	lock := func(key, mode string) {
		if !slices.ContainsFunc(n.Locks, func(l scene.Lock) bool { return l.Key == key }) {
			n.Locks = append(n.Locks, scene.Lock{Key: key, Holder: p.subject(), Mode: mode})
		}
	}
	for _, w := range c.facts.Writes {
		i := slices.IndexFunc(n.Keys, func(k scene.Key) bool { return k.Name == w.Key })
		if i < 0 {
			i = len(n.Keys)
			n.Keys = append(n.Keys, scene.Key{Name: w.Key})
		}
		n.Keys[i].Intent = &scene.Intent{Txn: p.subject(), Value: w.Value, Deleted: w.IsDelete}
		if w.IsLeader {
			lock(w.Key, view.LockIntent)
		}
	}
	for _, key := range c.facts.ReadIntents {
		lock(key, view.LockReadIntent)
	}
}

// addExpectedRecords replaces the subject's records in a node's log by those of a whole commit.
func (p *painter) addExpectedRecords(c *card) {
	n := c.node
	isOfSubject := func(r scene.Record) bool { return r.Txn == p.subject() }
	n.Log = slices.DeleteFunc(slices.Clone(n.Log), isOfSubject)
	add := func(recordType string, writes ...string) {
		n.Log = append(n.Log, scene.Record{
			Type: recordType, Txn: p.subject(), TxnName: p.s.Step.TxnName(p.subject()),
			Synced: true, Detail: strings.Join(writes, ", "),
			Writes: view.ListOf(writes...), NumWrites: len(writes),
		})
	}
	var writes []string
	for _, w := range c.facts.Writes {
		if w.IsLeader {
			writes = append(writes, w.InRecord)
		}
	}
	switch {
	case writes == nil:
	case p.hasVotingBegun():
		add(view.RecordPrepared, writes...)
		add(view.RecordCommitted)
	default:
		add(view.RecordCommitted, writes...)
	}
	if c.facts.IsCoordinator && p.hasVotingBegun() {
		add(view.RecordCommit)
		add(view.RecordEnd)
	}
}

// expectedClaims returns the claims of the forecast's table, or none if no statement is playing.
func (p *painter) expectedClaims() tableClaims {
	const rolesPerNode = 2
	if !p.isPlaying() {
		return tableClaims{}
	}
	expected := p.tableClaims(p.forecast.cards)
	if p.expectsVotes() {
		// The second row is for a coordinator's role as participant, or else for what it waits for.
		phases := request{importance[topicPhaseDetail], rolesPerNode}
		if slices.ContainsFunc(p.forecast.cards, (*card).hasBothRoles) {
			phases.level = importance[topicPhase]
		}
		expected[phasePart] = append(expected[phasePart], phases)
	}
	return expected
}

func (p *painter) expectsVotes() bool {
	return p.isPlaying() && p.forecast.hasVotingBegun() && p.cardsShowSubject()
}

// numWritingCards counts the cards whose nodes have some of the subject's writes.
func (p *painter) numWritingCards() (n int) {
	for _, c := range p.cards {
		if c.facts.Writes != nil {
			n++
		}
	}
	return n
}

// demotePhaseDetails keeps the details of the subject's phases from moving the table. They change
// with each message of a commit, and the diagram shows those messages.
func (c *card) demotePhaseDetails() {
	for _, e := range c.parts[phasePart] {
		for i := 1; i < len(e.forms) && e.topic == topicPhase; i++ {
			e.forms[i].level = max(e.forms[i].level, importance[topicPassingDetail])
		}
	}
}

// demoteCrowdedKeys limits the keys outside the focus to the rows of the forecast, on a node that
// has many. They would otherwise take each row that the diagram frees for one frame.
func (c *card) demoteCrowdedKeys() {
	const fewKeys = 5
	for _, e := range c.parts[versionsPart] {
		if e.topic != topicOtherKey || len(c.node.Keys) <= fewKeys {
			continue
		}
		for i := range e.forms {
			e.forms[i].level = max(e.forms[i].level, levelReplaced)
		}
	}
}

// hasBothRoles reports whether a live node coordinates the subject, and has some of its writes.
func (c *card) hasBothRoles() bool {
	return c.facts.IsCoordinator && c.facts.Writes != nil && c.node.State != view.NodeDown
}
