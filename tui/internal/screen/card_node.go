package screen

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"conclave/engine/protocol/timestamp"
	"conclave/engine/view"
	"conclave/explain/rafttable"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/ascii"
	"conclave/util/text/phrase"
)

// This file lists the entries that are about the node itself: its replicas, its clock and its
// notes.

// raftRoles gives the label of each Raft role. Followers are dim, so that leaders and problems
// stand out.
var raftRoles = map[string]span{
	view.RoleLeader: {"LEADER", style.Good}, scene.StaleLeader: {"STALE", style.Doubt},
	view.RoleFollower: {"follower", style.Dim}, view.RoleCandidate: {"CANDIDATE", style.Doubt},
	view.RoleLearner: {"learner", style.Text}, view.RolePreCandidate: {"PRE-CANDIDATE", style.Doubt},
}

// addReplicas adds a line such as "r1 LEADER term 2 #5+1" for each replica on the node: five log
// entries are committed, and one more is not.
func (p *painter) addReplicas(c *card) {
	// A line is shortened to these numbers of spans.
	const upToRole, upToTerm = 2, 3
	// The replicas get their rows in this order.
	const anchorLeader, inFocus, unusual, initialLeader, follower = 0, 1, 2, 3, 4
	for i := range p.s.Groups {
		g := &p.s.Groups[i]
		r := g.On(c.node.Name)
		isInRaftView := p.s.Raft != nil && p.s.Raft.Table.Range == g.Name
		if r == nil || r.Role == view.RoleDown || isInRaftView {
			continue
		}
		ink := highlight(style.Dim, r.Changed)
		log := span{fmt.Sprint(" #", r.Committed), ink}
		if r.Ahead > 0 {
			log.Text += fmt.Sprint("+", r.Ahead)
		}
		role := cmp.Or(raftRoles[r.Role], span{r.Role, style.Doubt})
		line := spans{{g.Name + " ", style.Strong}, role, {fmt.Sprint(" term ", r.Term), ink}, log}
		order := unusual
		switch {
		case r.Role == view.RoleLeader && g.Name == p.s.Step.Facts.AnchorRange:
			// The participants ask this replica for the outcome.
			order = anchorLeader
		case slices.Equal(p.s.Step.Focus.Ranges, []string{g.Name}):
			order = inFocus
		case r.Role == view.RoleFollower:
			order = follower
		case r.Role == view.RoleLeader && r.Term == 1:
			order = initialLeader
		}
		t := topicOtherReplica
		if order <= unusual {
			t = topicReplica
		}
		line = firstFit(c.textWidth, line, line[:upToTerm], line[:upToRole])
		e := c.addLine(replicasPart, t, line...)
		e.isChanged = r.Changed
		e.order = order
	}
}

// addClock adds the reading of a node's clock and its faults, and then TrueTime's interval or the
// reading to which a message has advanced a hybrid clock. A time that is 0 does not apply to the
// clock.
func addClock(c *card) {
	clock := &c.node.Clock
	if !clock.Shown {
		return
	}
	ink := highlight(style.Text, clock.Changed)
	var text spans
	if clock.Physical != 0 {
		text = spans{{timestamp.Millis(clock.Physical) + " ", ink}}
	}
	if clock.Offset > 0 {
		text = append(text, span{"+" + phrase.Duration(clock.Offset) + " ", style.Doubt})
	} else if clock.Offset < 0 {
		text = append(text, span{"-" + phrase.Duration(-clock.Offset) + " ", style.Doubt})
	}
	rate := fmt.Sprintf("rate %d%%", clock.Rate)
	if drifts := clock.Rate != 100; drifts {
		text = append(text, span{rate, style.Doubt})
	} else if text == nil {
		text = spans{{rate, style.Dim}}
	}
	c.addLine(clockPart, topicClock, text...).isChanged = clock.Changed
	if clock.Jumped != 0 {
		c.addLine(clockPart, topicClock, span{"jumped to " + timestamp.Millis(clock.Jumped), ink})
	}
	if clock.Error != 0 {
		earliest := span{timestamp.Millis(clock.Physical - clock.Error), ink}
		latest := span{timestamp.Millis(clock.Physical + clock.Error), ink}
		between := " ≤ t ≤ "
		if c.isASCII {
			between = ascii.ExpandComparisons(between)
		}
		text = firstFit(c.textWidth,
			spans{{"earliest ", style.Dim}, earliest, {", latest ", style.Dim}, latest},
			spans{earliest, {between, style.Dim}, latest},
			spans{earliest, {" to ", style.Dim}, latest})
		c.addLine(clockPart, topicClock, text...)
	}
}

// addNotes adds the services that the node hosts, its timer, its faults, and what its recovery has
// done. They come and go, so they are below the log, where they move no other part.
func (p *painter) addNotes(c *card) {
	n := c.node
	add := func(text string, ink style.Ink) {
		if text != "" {
			c.addLine(notesPart, topicNote, span{text, ink})
		}
	}
	// The services are the timestamp oracle and the range directory.
	add(strings.ToUpper(strings.Join(n.Services, ", ")), style.Strong)
	// A crash is described by addPhases and addKeys.
	if n.State != view.NodeDown {
		p.addTimer(c)
		p.addFault(c)
		// The result of RECOVER says too what the node has replayed, but not what else has
		// happened.
		storyTopic := topicNote
		if len(n.Story) == 1 {
			storyTopic = topicRedundant
		}
		for _, note := range n.Story {
			c.addUncounted(notesPart, storyTopic, span{note, style.Text})
		}
	}
	// Reason says why the node has not finished the subject, in ever shorter wordings.
	if c.Reason != nil {
		// A row loses cells to the indent, and to the break at a word.
		const lossPerRow = 3
		add(longestFit((c.textWidth-lossPerRow)*maxWrappedRows, c.Reason...), style.Doubt)
	}
	if n.Armed != nil {
		add("will crash at "+strings.Join(n.Armed, ", "), style.Bad)
	}
	switch {
	case c.NoVoteReason != "":
		add("will vote no: "+c.NoVoteReason, style.Bad)
	case c.WillVoteNo:
		add("will vote no", style.Bad)
	}
	// The routes are the node's cache of the range directory.
	if n.StaleRoutes > 0 {
		add(phrase.Count(n.StaleRoutes, "stale route"), style.Doubt)
	}
}

// addFault adds the note on a partition, or on a disk fault.
func (p *painter) addFault(c *card) {
	n := c.node
	if n.Reason == "" {
		return
	}
	e := c.addLine(notesPart, topicNote, span{p.describeFault(c), inkOf(n.Tone)})
	for i := range e.forms {
		e.forms[i].level = importance[topicNodeFault]
	}
}

// describeFault returns the node's Reason, but shortens "side A: cannot reach n1" to fit the card.
func (p *painter) describeFault(c *card) string {
	n := c.node
	side := p.sideOf(n.Name)
	switch {
	case side < 0 || c.Unreachable == "":
		return n.Reason
	case p.isAloneOnSide(n):
		return c.Unreachable
	case p.stateLabel(n).Text == scene.SideName(side):
		// The card's title names the side.
		return longestFit(c.textWidth, n.Reason, c.Unreachable)
	}
	members := strings.Join(p.s.Network.Cuts[side].Nodes, ", ")
	return longestFit(c.textWidth, n.Reason, scene.SideName(side)+": "+members, scene.SideName(side))
}

// addTimer adds the countdown of the node's earliest timer: "vote timeout ━━━━──── 600ms".
func (p *painter) addTimer(c *card) {
	timers := p.s.Step.Timers
	i := slices.IndexFunc(timers, func(t scene.Timer) bool { return t.Node == c.node.Name })
	if i < 0 {
		return
	}
	t := timers[i]
	left := max(t.Deadline-p.displayTime(), 0)
	const timeWidth = 6
	label := span{t.Label + " ", style.Doubt}
	value := span{padLeft(rafttable.FormatLeft(left), timeWidth), style.Text}
	cells := max(c.textWidth-spans{label, value}.width(), 0)
	fraction := min(float64(left)/float64(max(t.Deadline-t.Started, 1)), 1)
	full := int(math.Ceil(fraction * float64(cells)))
	line := spans{
		label,
		{strings.Repeat("━", full), style.Doubt},
		{strings.Repeat("─", cells-full), style.Line},
		value,
	}.cut(c.textWidth)
	c.addUncounted(notesPart, topicNote, line...)
}
