package screen

import (
	"cmp"
	"slices"
	"strings"

	"conclave/engine/view"
	"conclave/explain/recordtext"
	"conclave/repl/diagram"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/style"
	"conclave/util/text/phrase"
)

// This file lists a card's phases: what the node is doing in each transaction. They have two
// sources:
//
//   - A scene.Role exists for each transaction that is still in the node's memory. Its Part is
//     "coordinator" or "participant", its Phase a text such as "votes 1/2", and its Detail one such
//     as "waits for n3". Only a participant in doubt has a Stage, its step in the termination
//     protocol, such as "asks n3".
//   - A scene.RolePhase exists only for the subject, and remains after the node has forgotten it.
//     For a node that is down, its Role is OnDisk, and its State is the type of the subject's last
//     record there. The Role is Replica if the node is only a Raft follower of a range that the
//     subject uses.
//
// A transaction is open until it begins to commit. Meanwhile its coordinator buffers its writes
// (Role.Unsent). In the Percolator protocol, one lock of a transaction decides its outcome. The
// node with that lock is the primary.

func (p *painter) subject() uint64 { return p.s.Step.Subject }

// hasVotingBegun reports whether the subject has begun a commit in which its participants vote.
func (p *painter) hasVotingBegun() bool { return p.s.Step.Facts.HasVotingBegun }

func (p *painter) isInFocus(txn uint64) bool {
	return txn != 0 && (txn == p.subject() || slices.Contains(p.s.Step.Focus.Txns, txn))
}

// isMainTxn reports whether txn is the subject, or the first transaction in focus. They differ if
// the first waits for the subject's commit.
func (p *painter) isMainTxn(txn uint64) bool {
	return txn != 0 && (txn == p.subject() || txn == p.s.Step.Focus.Txn())
}

// bandInk returns the style with a background for a tone. Dim has none.
func (p *painter) bandInk(t diagram.Tone) style.Ink {
	switch t {
	case diagram.Good:
		return style.BandGood
	case diagram.Doubt:
		return style.BandDoubt
	case diagram.Bad:
		return style.BandBad
	case diagram.Dim:
		return style.Strong
	}
	return style.BandAccent
}

// stateWords has the wordings of some states, longest first. A card writes the others in lower
// case.
var stateWords = map[string][]string{
	scene.StateWaiting:      {"waits for a lock", "waits"},
	scene.StateUnknown:      {"outcome unknown", "unknown"},
	scene.StateReadOnly:     {"done, only read", "only read"},
	scene.StateNoRecord:     {"not known here", "not known"},
	scene.StatePartial:      {"partial commit", "partial"},
	recordtext.Prewrite:     {"prewritten"},
	scene.StatePrepared:     {"prepared"},
	scene.StatePrecommitted: {"precommitted"},
	scene.StateActive:       {"open"},
}

// phaseWords returns the wordings of a node's phase, longest first. role is zero if the node has
// forgotten the subject. A coordinator decides and a participant votes, so a node's two phases do
// not seem to conflict.
func (p *painter) phaseWords(phase scene.RolePhase, role scene.Role) []string {
	isCoordinator := phase.Role == scene.Coordinator
	// Only in a commit without votes is a coordinator's state COMMITTING. Its role then says merely
	// "one phase".
	commitsWithoutVotes := phase.State == scene.StateCommitting
	isVoteAwaited := p.hasVotingBegun() && !phase.HasVoted && !phase.HasOutcome
	switch {
	case phase.Role == scene.OnDisk:
		return []string{"on disk: " + phase.State, "disk: " + phase.State, phase.State}
	case phase.State == scene.StatePrepared && phase.HasVoted:
		return []string{"voted yes", "prepared"}
	case phase.State == scene.StateNoRecord && isVoteAwaited:
		return []string{"has not voted", "not voted"}
	case isCoordinator && phase.State == scene.StateCommitted && p.hasVotingBegun():
		return []string{"decided: commit", "chose commit", "commits"}
	case phase.IsPresumed:
		return []string{"presumes abort", "aborts"}
	case phase.IsLearned:
		return []string{"learned: abort", "aborts"}
	case isCoordinator && phase.State == scene.StateAborted && p.hasVotingBegun():
		return []string{"decided: abort", "chose abort", "aborts"}
	case phase.State == scene.StateWaiting:
		return p.waitWords(role.Txn)
	case role.IsVoting:
		return []string{"counting " + role.Phase, role.Phase}
	case isCoordinator && phase.State == scene.StateActive:
		return []string{cmp.Or(role.Phase, "open")}
	case stateWords[phase.State] != nil:
		return stateWords[phase.State]
	case isCoordinator && role.Phase != "" && !commitsWithoutVotes:
		// The role is more exact, as in "logs COMMIT".
		return []string{role.Phase, strings.ToLower(phase.State)}
	}
	return []string{strings.ToLower(phase.State)}
}

// addPhases adds the node's phases in the subject, and then its roles in other transactions.
func (p *painter) addPhases(c *card) {
	n := c.node
	if n.State == view.NodeDown {
		reason := longestFit(c.textWidth, cmp.Or(n.Reason, "crashed"), "crashed")
		c.addUncounted(phasePart, topicCrashReason, span{reason, style.Bad})
	}
	var addedTxn uint64
	if p.cardsShowSubject() {
		addedTxn = p.subject()
		p.addSubject(c)
	}
	for i, role := range n.Roles {
		isSameRole := func(r scene.Role) bool { return r.Txn == role.Txn && r.Part == role.Part }
		// A node has a role for each of its ranges.
		isRepeated := slices.ContainsFunc(n.Roles[:i], isSameRole)
		// The saga view shows the transaction as a step.
		isInSagaView := p.s.Saga != nil && !role.InDoubt
		if n.State == view.NodeDown || role.Txn == addedTxn || isRepeated || isInSagaView {
			continue
		}
		isOpen := slices.Contains(c.facts.OpenTxns, role.Txn)
		words := role.Phase
		// A prepared participant's Phase is its state.
		if wordings := stateWords[role.Phase]; wordings != nil {
			words = wordings[0]
		}
		voter := scene.Voter{Node: n.Name, Txn: role.Txn}
		isPrepared := role.Part == scene.Participant && role.Phase == scene.StatePrepared
		if isPrepared && p.s.Step.Facts.HasVotedYes[voter] {
			words = "voted yes"
		}
		more := phaseDetail{c.fitKeysIn(role.Detail), topicPhaseDetail}
		switch {
		case isOpen && role.Unsent == "" && p.isWaiter(role.Txn):
			// It adds at most its snapshot to the lock's queue, and so does not count as omitted.
			t := topicRedundant
			if p.isMainTxn(role.Txn) && namesSnapshot(role) {
				t = topicWaiterSnapshot
			}
			p.addPhase(c, t, role, words, more).numItems = 0
		case p.isMainTxn(role.Txn):
			p.addPhase(c, topicPhase, role, words, more)
		case p.isInFocus(role.Txn), role.InDoubt:
			p.addPhase(c, topicOtherPhase, role, words, more)
		default:
			p.addPhase(c, topicOtherPhase, role, words, more).order = 1
		}
	}
}

// namesSnapshot reports whether the phase of an open transaction is "open, snapshot @5".
func namesSnapshot(role scene.Role) bool { return strings.Contains(role.Phase, "@") }

// waitWords returns the wordings of what a queued transaction waits for. A snapshot read takes no
// lock: it waits for the outcome of the transaction that has prepared a write of its key.
func (p *painter) waitWords(txn uint64) []string {
	for _, n := range p.s.Nodes {
		for _, l := range n.Locks {
			waiter := scene.Waiter{Txn: phrase.Txn(txn), Key: l.Key}
			if p.s.Step.Cards[n.Name].WaiterModes[waiter] == scene.SnapshotRead {
				waits := "waits for " + p.s.Step.TxnName(l.Holder)
				return []string{waits + "'s outcome", waits, "waits"}
			}
		}
	}
	return stateWords[scene.StateWaiting]
}

// isWaiter reports whether a transaction is in the queue of a lock on any node.
func (p *painter) isWaiter(txn uint64) bool {
	isQueued := func(l scene.Lock) bool { return slices.Contains(l.Waiters, phrase.Txn(txn)) }
	return slices.ContainsFunc(p.s.Nodes, func(n scene.Node) bool {
		return slices.ContainsFunc(n.Locks, isQueued)
	})
}

// addSubject adds an entry with a coloured background for each of the node's roles in the subject.
// A node without a role says what it has done for the subject, its Service, such as "read by".
func (p *painter) addSubject(c *card) {
	name := p.s.Step.TxnName(p.subject())
	if c.facts.Phases == nil && c.Service != "" && c.node.State != view.NodeDown {
		c.addUncounted(phasePart, topicRedundant, span{c.Service + " " + name, style.Dim})
	}
	for _, phase := range c.facts.Phases {
		var role scene.Role
		isOwn := func(r scene.Role) bool { return r.Txn == p.subject() && r.Part == phase.Role }
		if i := slices.IndexFunc(c.node.Roles, isOwn); i >= 0 {
			role = c.node.Roles[i]
		}
		role.Txn = p.subject()
		role.Part = phase.Role
		wordings := p.phaseWords(phase, role)
		free := c.textWidth - phrase.Width(name+" ")
		words := longestFit(free, wordings...)
		more := p.phaseDetail(c, phase, role)
		if primary := "primary " + wordings[0]; phase.IsPrimary && phrase.Width(primary) <= free {
			words = primary
		} else if phase.IsPrimary && more.text == "" {
			more = phaseDetail{"as primary", topicPhaseDetail}
		}
		e := p.addPhase(c, topicPhase, role, words, more)
		// While a commit plays, the words must not change with each detail.
		mayBeShortened := !p.isPlaying() && p.hasVotingBegun() && !phase.IsPrimary
		if mayBeShortened && role.Unsent == "" && more.topic == topicPhaseDetail {
			c.joinDetail(e, wordings, more.text)
		}
		e.band = p.bandInk(phase.Tone)
		e.isChanged = e.isChanged || phase.Changed
	}
}

// joinDetail shortens the phase in an entry's form of one row, if its detail then fits in that row:
// "T4 commits, acks 1/2". The taller forms keep the usual words.
func (c *card) joinDetail(e *entry, wordings []string, text string) {
	if len(e.forms) == 1 {
		return
	}
	last := len(e.brief) - 1
	name, phase := e.brief[:last], e.brief[last]
	for _, words := range wordings {
		joined := slices.Concat(name, spans{{words + ", " + text, phase.Ink}})
		if joined.width() <= c.textWidth {
			e.forms[0].lines = []spans{joined}
			return
		}
	}
}

// maxPhaseRows limits the rows of buffered writes that are as important as their phase.
const maxPhaseRows = 4

// phaseDetail is a line that says more about a phase. It is zero if there is no more to say.
type phaseDetail struct {
	text  string
	topic topic
}

// phaseDetail returns the line that follows a node's phase in the subject.
func (p *painter) phaseDetail(c *card, phase scene.RolePhase, role scene.Role) phaseDetail {
	const indent = 1
	w := c.textWidth - indent
	isAbortedParticipant := phase.Role == scene.Participant && phase.State == scene.StateAborted
	isLogged := func(typ string) bool {
		return slices.ContainsFunc(c.node.Log, func(r scene.Record) bool {
			return r.Txn == p.subject() && r.Type == typ
		})
	}
	// A wide card's first line names the role, and in a vote so does the card's title.
	isRoleNamed := c.isWide || p.hasVotingBegun()
	switch {
	case role.IsLock && c.facts.PrimaryKey != "" && !phase.IsPrimary:
		link := role.Phase + " → " + c.fitKey(c.facts.PrimaryKey, phrase.Width(role.Phase+" → "))
		return phaseDetail{longestFit(w, link+", "+role.Detail, link, role.Phase), topicPhaseDetail}
	case role.IsLock:
		// In Percolator, the Phase is "primary lock" or "secondary lock".
		return phaseDetail{longestFit(w, role.Phase+", "+role.Detail, role.Phase), topicPhaseDetail}
	case role.Stage != "" && !c.isWide:
		// The title says IN DOUBT, so "asks n3" can replace "in doubt 40ms, asks n3".
		return phaseDetail{role.Stage, topicPhaseDetail}
	case isAbortedParticipant && isLogged(view.RecordPrepared) && !isLogged(view.RecordAborted):
		// The abort is presumed.
		return phaseDetail{longestFit(w, "abort is not logged", "not logged"), topicPhaseDetail}
	case role.Detail != "":
		return phaseDetail{c.fitKeysIn(role.Detail), topicPhaseDetail}
	case role.Unsent != "":
		// The buffered writes need this line more than the texts below.
		return phaseDetail{}
	case phase.HasVoted && phase.State == scene.StatePrepared:
		return phaseDetail{longestFit(w, "awaits the decision", "awaits outcome"), topicExtraWords}
	case phase.Role == scene.Coordinator && !isRoleNamed:
		return phaseDetail{"as coordinator", topicExtraWords}
	}
	return phaseDetail{}
}

// addPhase adds a role in a transaction: its phase in words, a line with more about it, and a line
// with the writes that a coordinator has buffered. A wide card names the role, and an open
// transaction's session:
//
//	T4 coordinator, counting votes 1/2
//	 waits for n3
func (p *painter) addPhase(
	c *card, t topic, role scene.Role, words string, more phaseDetail,
) *entry {
	ink := highlight(inkOf(role.Tone), role.Changed)
	txn := span{p.s.Step.TxnName(role.Txn) + " ", style.Strong}
	phase := span{words, ink}
	brief := span{"open", ink}
	isOpen := slices.Contains(c.facts.OpenTxns, role.Txn)
	coordinatesOpenTxn := isOpen && role.Part == scene.Coordinator
	if coordinatesOpenTxn && p.isWaiter(role.Txn) {
		free := c.textWidth - phrase.Width(txn.Text)
		phase = span{longestFit(free, p.waitWords(role.Txn)...), style.Doubt}
		if namesSnapshot(role) && role.Detail == "" {
			more = phaseDetail{strings.TrimPrefix(role.Phase, "open, "), topicWaiterSnapshot}
		}
		brief = span{"waits", style.Doubt}
	}
	var owner, part span
	if name := p.s.Step.Owners[role.Txn]; name != "" && coordinatesOpenTxn && c.namesSessions {
		owner = span{name + " ", style.Text}
	}
	// Even a narrow card says "replica", because a phase without a role reads as that of a
	// participant.
	if (c.isWide && role.Part != scene.OnDisk) || role.Part == scene.Replica {
		part = span{role.Part + ", ", style.Dim}
	}
	first := firstFit(c.textWidth,
		spans{txn, owner, part, phase}, spans{txn, owner, phase}, spans{txn, phase})
	// The word "snapshot" is not worth a second row.
	shorter := spans{txn, {strings.Replace(phase.Text, "snapshot", "as of", 1), phase.Ink}}
	if first.width() > c.textWidth && shorter.width() <= c.textWidth {
		first = shorter
	}
	lines := c.wrap(splitWords(first), maxWrappedRows)
	if coordinatesOpenTxn {
		first = firstFit(c.textWidth, first, spans{txn, brief})
	}
	e := c.addLine(phasePart, t, first...)
	e.isChanged = role.Changed
	e.addForm(topicPhaseDetail, lines...)
	switch {
	case role.Unsent != "":
		writes := span{c.fitKeysIn(role.Unsent), highlight(style.Text, role.Changed)}
		buffered := splitWords(spans{{"buffered ", style.Dim}, writes})
		// Where rows are short, the writes replace the words of the phase.
		e.brief = firstFit(c.textWidth,
			slices.Concat(spans{txn, brief, {", ", ink}}, buffered),
			slices.Concat(spans{txn}, buffered))
		c.addWrappedForms(e, e.brief, maxPhaseRows)
		e.addForm(topicPhaseDetail, c.wrap(e.brief, maxRowsOfWrites)...)
		e.addForm(topicPhaseDetail, c.followedBy(lines, buffered)...)
	case more.text != "":
		e.addForm(more.topic, c.followedBy(lines, spans{{more.text, ink}})...)
	}
	return e
}

// followedBy returns the lines of a phase and a text: after a comma if it fits, and otherwise
// below.
func (c *card) followedBy(lines []spans, text spans) []spans {
	joined := slices.Concat(lines[0], spans{{", ", style.Dim}}, text)
	if len(lines) == 1 && joined.width() <= c.textWidth {
		return []spans{joined}
	}
	indented := slices.Concat(spans{{" ", style.Dim}}, text)
	return slices.Concat(lines, c.wrap(firstFit(c.textWidth, indented, text), maxRowsOfWrites))
}

// splitWords returns a line with a span for each word, so that it can wrap after any of them.
func splitWords(line spans) (words spans) {
	for _, s := range line {
		for word := range strings.SplitAfterSeq(s.Text, " ") {
			if word != "" {
				words = append(words, span{word, s.Ink})
			}
		}
	}
	return words
}
