package sequence

import (
	"cmp"
	"maps"
	"slices"

	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/util/text/keyfit"
)

// Input says what Merge combines. An action is what one key press of the dashboard has run.
type Input struct {
	Charts   []*Chart
	Tail     *Tail
	InFlight []Flight
	// Keys has the keys of the screen, which must include the LongKeys of each chart. Merge tells each long key
	// from them.
	Keys *keyfit.Set

	ActionStart    uint64   // the sequence number of the latest action's first trace event
	StatementStart uint64   // like ActionStart, but of the statement that the action is a part of; or 0
	Txns           []uint64 // whose messages are counted as omitted, even those before the action

	Account      *why.Account // of one of the transactions, or nil
	ShowsAccount bool         // the diagram has to show each step of the account
	StepNotes    []Event      // for each step of the account, a Note on its first event
}

// Flight is a message in flight.
type Flight struct {
	ID       uint64
	From, To string
}

// Merged has the events of several transactions, and those of the cluster around them. It has no requests or
// results of clients, and a log record is one event: its sync or its loss if it has either, or else its write.
type Merged struct {
	Events []Event // by Seq
	Doubts []Doubt

	NumOmitted   int  // the finished messages of the action or of Input.Txns that are not among the events
	IsLowerBound bool // the action began before the Tail, so more may be omitted
}

// Merge combines the charts, the faults and elections, and the messages in flight.
func Merge(in *Input) *Merged {
	m := new(Merged)
	for _, c := range in.Charts {
		m.addChart(c, in.Account)
		m.addSendsToDownNodes(c, in)
	}
	fitKeys(m.Events, in.Keys)
	start := min(cmp.Or(in.StatementStart, in.ActionStart), in.ActionStart)
	hasElection := m.addElections(in.Tail, start)
	m.addCatchUps(in.Tail, start)
	isNew := func(e Event) bool { return e.EndsAtOrAfter(in.ActionStart) }
	if !hasElection && !slices.ContainsFunc(m.Events, isNew) { // the key press would otherwise seem to have done nothing
		m.addOtherMessages(in.Tail, in.ActionStart)
	}
	m.addSnapshots(in.Tail, in.ActionStart)
	m.addFaults(in.Tail, start)
	m.countOmitted(in)
	m.addInFlight(in)
	slices.SortStableFunc(m.Events, BySeq)
	m.markSteps(in.Account)
	if in.ShowsAccount {
		m.addMissingSteps(in.StepNotes)
	}
	m.explainCrossings()
	AssignRounds(m.Events)
	return m
}

// EndsAtOrAfter reports whether e has begun or ended at or after a trace event.
func (e *Event) EndsAtOrAfter(seq uint64) bool { return max(e.Seq, e.EndSeq) >= seq }

// eventKey identifies an event. One sync can make the records of several transactions durable.
type eventKey struct{ seq, endSeq, txn uint64 }

func (e *Event) key() eventKey {
	if e.IsRecord() {
		return eventKey{e.Seq, e.EndSeq, e.Txn}
	}
	return eventKey{e.Seq, e.EndSeq, 0}
}

// addChart adds the events of a chart that the earlier charts lack.
func (m *Merged) addChart(c *Chart, a *why.Account) {
	known := map[eventKey]int{} // the indexes in m.Events; a crash or a probe may be in several charts
	for i := range m.Events {
		known[m.Events[i].key()] = i
	}
	var events []Event
	for _, e := range c.recentEvents(a) {
		isItsWrite := func(old Event) bool { return old.Kind == Written && old.Origin == e.Cause }
		switch {
		case e.Subject == SubjectRollback: // it may cause no message, and would then leave no trace
			e = Event{Kind: Note, Effect: Failure, Labels: []string{"rolls back"}, From: e.To, Txn: e.Txn, Seq: e.Seq, Time: e.Time}
		case e.IsWithClient(), e.Kind == InFlight, e.IsLostInCrash && e.From == e.To:
			continue
		case e.Kind == CommitPoint && !c.needsCommitPoint(e.From, a):
			continue
		case e.Kind == SelfMessage: // it takes effect where it arrives
			e.Steps = stepsOf(a, e.Origin)
			e = e.arrivalAlone()
		case (e.Kind == Synced || e.Kind == RecordLost) && slices.ContainsFunc(events, isItsWrite):
			e.Steps = stepsOf(a, e.Cause)
			events = slices.DeleteFunc(events, isItsWrite)
		}
		if i, isKnown := known[e.key()]; !isKnown {
			events = append(events, e)
		} else if e.Kind == Crash && e.Type != "" { // this chart knows the crash point
			m.Events[i].Labels = e.Labels
		}
	}
	m.Events = append(m.Events, events...)
	m.Doubts = append(m.Doubts, c.Doubts...)
}

// addSendsToDownNodes adds the messages of a chart whose refusal has not come back yet. They have
// not ended, but the network does not list them either.
func (m *Merged) addSendsToDownNodes(c *Chart, in *Input) {
	isDown := map[string]bool{}
	maps.Copy(isDown, c.IsDownAtStart)
	for _, e := range c.Events {
		if e.IsNodeFault() {
			isDown[e.From] = e.Kind == Crash
		}
		if e.Kind != InFlight || !isDown[e.To] {
			continue
		}
		isOnItsLink := func(f Flight) bool { return f.From == e.From && f.To == e.To }
		isKnown := func(o Event) bool { return o.key() == e.key() }
		isListed := slices.ContainsFunc(in.InFlight, isOnItsLink)
		if !isListed && !slices.ContainsFunc(m.Events, isKnown) {
			e.Kind = Send
			m.Events = append(m.Events, e)
		}
	}
}

// recentEvents returns the latest events of a chart. Of the earlier ones it returns the commit point, the
// events of the account, and the request of each reply that it returns.
func (c *Chart) recentEvents(a *why.Account) []Event {
	const numLatest = 200
	if len(c.Events) <= numLatest {
		return c.Events
	}
	var events []Event
	isCause := map[uint64]bool{}
	for i, e := range slices.Backward(c.Events) {
		isNeeded := stepsOf(a, e.Origin, e.Cause) != 0 || isCause[e.Origin] || e.Kind == CommitPoint
		if isNeeded || i >= len(c.Events)-numLatest {
			events = append(events, e)
			isCause[e.Cause] = true
		}
	}
	slices.Reverse(events)
	return events
}

// needsCommitPoint reports whether the commit point on a node adds anything. On the only participant, its only
// record says as much, unless a fault has put the outcome in question.
func (c *Chart) needsCommitPoint(node string, a *why.Account) bool {
	hasFault := a != nil && a.Txn == c.Txn && len(a.Faults) > 0
	// One node may lead all the ranges that vote.
	hasAnchor := slices.ContainsFunc(c.Events, func(e Event) bool { return e.Type == view.MsgDecide })
	isOther := func(other string) bool { return other != node }
	return hasFault || hasAnchor || slices.ContainsFunc(c.Participants, isOther)
}

// addElections adds the events of elections from a trace event on, and reports whether there are any.
func (m *Merged) addElections(t *Tail, from uint64) (found bool) {
	for _, e := range t.Elections {
		if e.EndsAtOrAfter(from) {
			isSameNote := func(old Event) bool { return old.Kind == Note && old.Seq == e.Seq } // from a chart
			m.Events = append(slices.DeleteFunc(m.Events, isSameNote), e)
			found = true
		}
	}
	return found
}

// addOtherMessages adds the latest messages of no transaction that have ended from a trace event on.
func (m *Merged) addOtherMessages(t *Tail, from uint64) {
	const numLatest = 60
	for _, e := range t.Messages[max(len(t.Messages)-numLatest, 0):] {
		if e.EndsAtOrAfter(from) {
			m.Events = append(m.Events, e)
		}
	}
}

// addSnapshots adds the snapshots that have ended from a trace event on, unless they are among the events.
// Without its snapshot, the move of a leader's replica would look like a mere election.
func (m *Merged) addSnapshots(t *Tail, from uint64) {
	for _, e := range t.Messages {
		isKnown := func(o Event) bool { return o.IsMessage() && o.Seq == e.Seq }
		if e.Type == view.MsgInstallSnapshot && e.EndsAtOrAfter(from) && !slices.ContainsFunc(m.Events, isKnown) {
			m.Events = append(m.Events, e)
		}
	}
}

// addFaults adds the faults from a trace event on, or from the first event if that is earlier.
func (m *Merged) addFaults(t *Tail, from uint64) {
	for i := range m.Events {
		from = min(from, m.Events[i].Seq)
	}
	for _, fault := range t.Faults {
		isKnown := func(e Event) bool { return e.Kind == fault.Kind && e.Seq == fault.Seq }
		if fault.Seq >= from && !slices.ContainsFunc(m.Events, isKnown) {
			m.Events = append(m.Events, fault)
		}
	}
}

func (m *Merged) countOmitted(in *Input) {
	hasEvent := map[uint64]bool{}
	for i := range m.Events {
		hasEvent[m.Events[i].EndSeq] = true
	}
	for _, end := range in.Tail.ends {
		if !hasEvent[end.seq] && (end.seq >= in.ActionStart || slices.Contains(in.Txns, end.txn)) {
			m.NumOmitted++
		}
	}
	m.IsLowerBound = in.Tail.firstSeq > max(in.ActionStart, 1)
}

// addInFlight adds each message in flight at its send, or else just before the Tail. If the Tail is empty, the
// messages follow all other events.
func (m *Merged) addInFlight(in *Input) {
	beforeTail := uint64(txntrace.Now)
	if in.Tail.firstSeq != 0 {
		beforeTail = in.Tail.firstSeq - 1
	}
	var events []Event
	for i, f := range in.InFlight {
		seq := beforeTail
		if send := in.Tail.Sends[f.ID]; send != nil {
			seq = send.Seq
		}
		events = append(events, Event{Kind: InFlight, From: f.From, To: f.To, Seq: seq, FlightIndex: i})
	}
	byID := func(a, b Event) int { return cmp.Compare(in.InFlight[a.FlightIndex].ID, in.InFlight[b.FlightIndex].ID) }
	slices.SortStableFunc(events, byID)
	m.Events = append(m.Events, events...)
}

// explainCrossings adds to the labels of a partition that a message which was sent before it crosses it.
func (m *Merged) explainCrossings() {
	for i := range m.Events {
		cut := &m.Events[i]
		crosses := func(e Event) bool {
			arrivesAfterCut := e.Kind == Message && e.EndSeq > cut.Seq
			return e.From != e.To && (e.Kind == InFlight || arrivesAfterCut)
		}
		if cut.Kind == Partition && slices.ContainsFunc(m.Events[:i], crosses) {
			const note = ": messages already sent still arrive"
			cut.Labels = append([]string{cut.Labels[0] + note, cut.ShortestLabel() + note}, cut.Labels...)
		}
	}
}

// IsDownAt reports whether a node is down just after a trace event, given its state after the last one.
func (m *Merged) IsDownAt(node string, seq uint64, isDownNow bool) bool {
	for i := range m.Events {
		if e := &m.Events[i]; e.IsNodeFault() && e.From == node && e.Seq > seq {
			return e.Kind == Restart
		}
	}
	return isDownNow
}

// IsInDoubtAt reports whether a node is in doubt about any of the transactions just after a trace event.
func (m *Merged) IsInDoubtAt(node string, seq uint64) bool {
	return slices.ContainsFunc(m.Doubts, func(d Doubt) bool {
		hasEnded := d.To != 0 && d.To <= seq
		return d.Node == node && d.From <= seq && !hasEnded
	})
}
