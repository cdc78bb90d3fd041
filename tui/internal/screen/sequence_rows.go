package screen

import (
	"cmp"
	"slices"

	"conclave/engine/view"
	"conclave/internal/sorting"
	"conclave/repl/diagram"
)

// This file puts the events of the sequence diagram in rows, so that each lifeline has its events in
// the order of the trace. If the rows do not fit, fitRows tries ever denser forms of the diagram.
// sequence_events.go defines the events, their kinds, and the two meanings of "step".

// density says how a diagram is shortened.
type density struct {
	omitsNotes   bool // including a node's messages to itself
	omitsRecords bool // which the cards show too; also their replication
	omitsIdle    bool // the inquiries and replies that the account does not describe
	omitsOthers  bool // all that the account does not describe, except for faults
	joinsArrows  bool // equal messages to or from one node share a row
}

// densities lists the ways to draw a step, the most explicit first.
var densities = []density{
	{},
	{omitsNotes: true},
	{omitsNotes: true, omitsRecords: true},
	{omitsNotes: true, joinsArrows: true},
	{omitsNotes: true, omitsRecords: true, joinsArrows: true},
	{omitsNotes: true, omitsRecords: true, omitsIdle: true},
	{omitsNotes: true, omitsRecords: true, omitsIdle: true, joinsArrows: true},
}

// accountDensities lists the ways to draw a whole account.
var accountDensities = []density{
	{},
	{omitsNotes: true},
	{omitsNotes: true, omitsIdle: true},
	{omitsNotes: true, omitsIdle: true, joinsArrows: true},
	{omitsOthers: true},
	{omitsOthers: true, joinsArrows: true},
}

// densest is the density of a diagram from which shorten removes rounds.
var densest = density{omitsOthers: true, joinsArrows: true}

// omits reports whether the density has no use for an event, which its round may still keep (see eventsAt).
func (d density) omits(e event) bool {
	isRaftToDownNode := e.txn == 0 && e.Kind == diagram.Refused
	switch {
	case e.isKept, e.inFlight != nil, e.isFault(), e.isNetworkChange(), e.Kind == diagram.Point:
		return false
	case e.isRecoveryInquiry():
		return false
	case d.omitsOthers:
		return true
	case e.isNote():
		return d.omitsNotes
	case e.isLocal(), isRaftToDownNode:
		return d.omitsRecords
	}
	return d.omitsIdle && e.isIdle()
}

// isNote reports whether e is a remark, or a node's message to itself.
func (e *event) isNote() bool {
	if e.inFlight != nil || e.Kind == diagram.Again {
		return false
	}
	// Only the probes that have found a deadlock are events, and each is a link of its cycle.
	isProbe := e.Type == view.MsgProbe || e.Type == view.MsgDeadlockProbe
	isNeutral := e.Tone == diagram.Dim || e.Tone == diagram.Plain
	isRemark := e.Kind == diagram.Word && e.Subject != diagram.SubjectReplay && isNeutral
	return isRemark || (e.from == e.to && !isProbe)
}

// isLocal reports whether e is a note, or a log record or its replication.
func (e *event) isLocal() bool {
	isReplication := e.txn != 0 && (e.Type == view.MsgAppendEntries || e.Type == view.MsgAppendEntriesReply)
	return e.isNote() || e.isRecord() || isReplication
}

// isIdle reports whether e is an inquiry, or a reply, that has not affected the outcome.
func (e *event) isIdle() bool { return e.isInconclusive() && e.steps == 0 }

// isInconclusive reports whether e is an inquiry, or a reply without an outcome.
func (e *event) isInconclusive() bool { return e.to != "" && e.txn != 0 && e.Tone == diagram.Doubt }

// isRecoveryInquiry reports whether e is the first inquiry of a restarted node, to another node.
func (e *event) isRecoveryInquiry() bool {
	return e.Subject == diagram.SubjectRecoveryInquiry && e.from != e.to
}

func (e *event) isRecord() bool { return e.Kind == diagram.Written || e.Kind == diagram.Synced }

// canShareRow reports whether e is a note that several nodes may have at once.
func (e *event) canShareRow() bool {
	isTakeover := e.Kind == diagram.Word && e.Type == view.PointTerminationStarted
	return e.isRecord() || e.Kind == diagram.Blocked || isTakeover
}

// isUnforced reports whether e is a synced record for which nothing has waited.
func (e *event) isUnforced() bool { return e.Kind == diagram.Synced && e.Tone == diagram.Dim }

// tellsAccount reports whether the diagram is that of the whole account, and not that of the latest step.
func (p *painter) tellsAccount() bool {
	return p.showsSteps() || p.s.Step.IsEnding
}

// fitRows arranges the events at the first density at which h rows show those of this step, or of the
// account, and the messages in flight. It returns how many events it omits. Notes must not push any row out
// of view. If no density fits, a diagram that has to show the account keeps at least a row of each step.
func (p *painter) fitRows(s *sequence, h int) (rows [][]event, omitted int) {
	step := &p.s.Step
	start := step.Start
	mustShow := func(e event) bool {
		isFault := e.Kind == diagram.Crash || e.Kind == diagram.Lost || e.isNetworkChange()
		isFaultOfStatement := isFault && e.seq >= start
		isCurrent := p.isNew(e) || e.inFlight != nil || isFaultOfStatement
		return step.IsRequested || isCurrent
	}
	choices := densities
	if p.tellsAccount() {
		choices = accountDensities
	}
	var kept []event
	for _, d := range choices {
		if d.omitsIdle && p.isPlaying() { // an inquiry must not vanish as it arrives
			break
		}
		next := s.eventsAt(d)
		if len(next) == 0 {
			continue
		}
		kept = next
		rows = p.arrangeRows(kept, d)
		scrolledOff := slices.Concat(rows[:max(len(rows)-h, 0)]...)
		mayScrollOff := d.omitsNotes && !p.tellsAccount()
		if len(scrolledOff) == 0 || (mayScrollOff && !slices.ContainsFunc(scrolledOff, mustShow)) {
			if len(rows) < h && !p.isPlaying() { // no row comes back while messages move
				kept = p.refill(s, kept, d, h)
				rows = p.arrangeRows(kept, d)
			}
			return rows, len(s.events) - len(kept)
		}
	}
	isScrollable := p.ui.Focus.Panel == Diagram || p.ui.Focus.Panel == Wire
	needsEveryStep := p.tellsAccount() || step.IsRequested
	if needsEveryStep && stepsIn(kept) != 0 && !isScrollable {
		rows, kept = p.shorten(kept, h, rankRecoveryInquiry)
		s.labelRestarts(rows, kept)
		kept = slices.DeleteFunc(kept, func(e event) bool { return e.isSummary })
	}
	return rows, len(s.events) - len(kept)
}

// labelRestarts adds to each restart the last note on what its node has read from the log, if all those
// notes are omitted: "recovers, reads no COMMIT: abort".
func (s *sequence) labelRestarts(rows [][]event, kept []event) {
	for _, row := range rows {
		restart := &row[0]
		isReplay := func(e event) bool { return e.Subject == diagram.SubjectReplay && e.restart == restart.seq }
		replays := slices.DeleteFunc(slices.Clone(s.events), func(e event) bool { return !isReplay(e) })
		if restart.Kind != diagram.Recovery || len(replays) == 0 || slices.ContainsFunc(kept, isReplay) {
			continue
		}
		labels := affix(shortest(restart.Labels)+", ", replays[len(replays)-1].Labels, "")
		restart.Labels = append(labels, restart.Labels...)
	}
}

// isPlaying reports whether a statement is being shown message by message.
func (p *painter) isPlaying() bool { return len(p.s.Network.Messages) > 0 && !p.tellsAccount() }

// placed is a note or one end of a message, with the trace event at which it is drawn.
type placed struct {
	*event
	kind diagram.Kind
	at   uint64
}

// splitArrows returns the events in the order of the trace, with a send and an arrival for each arrow, and the
// same list as the rows of a diagram. sends has the indexes of the sends, in the order of their arrivals.
func splitArrows(events []event) (all []placed, rows []diagram.Row, sends []int) {
	columns := map[string]int{} // any distinct numbers will do
	for i := range events {
		e := &events[i]
		columns[e.from], columns[e.to] = 2*i, 2*i+1
		if e.Kind == diagram.Arrow {
			all = append(all, placed{e, diagram.Leaves, e.seq}, placed{e, diagram.Arrives, max(e.seq, e.endSeq)})
		} else {
			all = append(all, placed{e, e.Kind, e.seq})
		}
	}
	// A crash has no endSeq, so it precedes the losses that it causes.
	byPosition := func(a, b placed) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.endSeq, b.endSeq)) }
	sorting.SortStableFunc(all, byPosition)
	for i, e := range all {
		item := e.Item
		item.Kind = e.kind
		item.From, item.To = columns[e.from], columns[e.to]
		if e.Kind == diagram.Again && !e.isNetworkChange() { // a message may pass a count of repeats
			item.Kind = diagram.Word
		}
		rows = append(rows, diagram.Row{Time: int64(e.time), Items: []diagram.Item{item}})
		if e.Kind == diagram.Arrow && e.kind == diagram.Arrives {
			send := slices.Index(all, placed{e.event, diagram.Leaves, e.seq})
			rows[send].Items[0].Other = i
			sends = append(sends, send)
		}
	}
	return all, rows, sends
}

// orderEvents returns the events from top to bottom. A message is one arrow, at its send or else at its
// arrival, if that keeps every order that matters. Otherwise it has a row that Leaves and a row that
// Arrives. An arrow that takes time is at its arrival if possible, because the margin shows that time.
// But where arrows are joined, a broadcast stays together at its send.
func orderEvents(events []event, d density) (ordered []event) {
	all, rows, sends := splitArrows(events)
	mayMoveUp := func(e placed) bool { return e.txn != 0 && !e.isLostInCrash }
	for _, i := range sends {
		e := all[i]
		isBroadcast := mayMoveUp(e) && e.hub() == e.from
		if e.time == e.endTime || (d.joinsArrows && isBroadcast) {
			diagram.JoinAtSend(rows, i)
		}
	}
	for i := range slices.Backward(rows) {
		diagram.JoinAtArrival(rows, i)
	}
	for _, i := range sends {
		if mayMoveUp(all[i]) {
			diagram.JoinAtSend(rows, i)
		}
	}
	ordered = make([]event, 0, len(rows))
	for i, row := range rows {
		if row.Items == nil {
			continue
		}
		e := *all[i].event
		if e.Kind == diagram.Arrow {
			e.Kind = row.Items[0].Kind
		}
		if all[i].kind == diagram.Leaves {
			e.endTime = e.time
		}
		if e.Kind == diagram.Leaves {
			e.endSeq = 0
		}
		ordered = append(ordered, e)
	}
	return ordered
}

// touches reports whether an event happens on the lifeline of a node.
func (e *event) touches(node string) bool {
	switch e.Kind {
	case diagram.Arrow:
		return node == e.from || node == e.to
	case diagram.Again:
		return e.isNetworkChange()
	case diagram.Arrives:
		return node == e.to
	}
	return node == e.from
}

// arrangeRows returns the rows of the events. Log records of different nodes share a row.
func (p *painter) arrangeRows(events []event, d density) (rows [][]event) {
	ordered := orderEvents(events, d)
	for i, e := range ordered {
		n := len(rows) - 1
		shared := p.rowOfRecord(rows, &e, d)
		switch {
		case shared >= 0:
			rows[shared] = append(rows[shared], e)
		case n >= 0 && e.isCommitPointOf(rows[n]): // one label for both: "COMMIT: commit point"
			e.Labels = []string{shortest(rows[n][0].Labels) + ": " + e.Labels[0], e.Labels[0]}
			e.steps |= rows[n][0].steps
			rows[n][0] = e
		case n >= 0 && d.joinsArrows && p.canFan(rows[n], &e):
			rows[n] = append(rows[n], e)
		default:
			rows = append(rows, slices.Clip(ordered[i:i+1]))
		}
	}
	return rows
}

// isCommitPointOf reports whether e is the commit point, and row holds only a synced record of the same node.
func (e *event) isCommitPointOf(row []event) bool {
	isLoneSync := len(row) == 1 && row[0].Kind == diagram.Synced
	return e.Kind == diagram.Point && isLoneSync && row[0].from == e.from
}

// rowOfRecord returns the row of equal records that a record can join, or -1. It may pass over the
// messages of other nodes. Records of different times share a row only where arrows are joined.
func (p *painter) rowOfRecord(rows [][]event, e *event, d density) int {
	if !e.canShareRow() || p.lacksCard(e.from) { // a node without a card on the screen has no lifeline
		return -1
	}
	for i := len(rows) - 1; i >= 0; i-- {
		first := &rows[i][0]
		isOnLifeline := slices.ContainsFunc(rows[i], func(o event) bool { return o.touches(e.from) })
		isTogether := first.time == e.time || (d.joinsArrows && first.round == e.round)
		switch {
		case isOnLifeline || (first.txn != e.txn && first.inFlight == nil):
			return -1
		case p.lacksCard(first.from) && first.to == "": // its label is at the edge
		case first.Kind == e.Kind && isTogether && first.IsLike(&e.Item):
			return i
		case first.to == "":
			return -1
		}
	}
	return -1
}

// canFan reports whether a message can join a row of equal messages that fan out from its sender, or in
// to its receiver. The other ends must be in the order in which the row is read: from left to right.
func (p *painter) canFan(row []event, e *event) bool {
	conflicts := func(o event) bool {
		isRefusedBySameNode := e.Kind == diagram.Refused && o.to == e.to
		hasSameFate := o.Kind == e.Kind && (e.Kind == diagram.Arrow || isRefusedBySameNode)
		isSameRound := o.round == e.round || (o.txn == e.txn && o.endTime == e.endTime)
		hasSameContent := o.IsLike(&e.Item) && o.entry == e.entry
		isEqual := hasSameFate && isSameRound && hasSameContent
		isLost := o.isLostInCrash || e.isLostInCrash
		if !isEqual || isLost || slices.ContainsFunc([]string{o.from, o.to, e.from, e.to}, p.lacksCard) {
			return true
		}
		fansOut := o.from == e.from && p.columnOf(o.to) < p.columnOf(e.to)
		fansIn := o.to == e.to && p.columnOf(o.from) < p.columnOf(e.from)
		isAroundReceiver := p.columnOf(o.from) < p.columnOf(e.to) && p.columnOf(e.to) < p.columnOf(e.from)
		if e.Kind == diagram.Refused && isAroundReceiver { // the two lines would read as one
			return true
		}
		return !fansOut && !fansIn
	}
	return !slices.ContainsFunc(row, conflicts)
}
