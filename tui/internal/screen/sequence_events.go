package screen

import (
	"cmp"
	"math"
	"slices"
	"time"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/internal/account"
	"conclave/internal/sorting"
	"conclave/repl/diagram"
	"conclave/tui/internal/detail"
	"conclave/tui/scene"
	"conclave/tui/style"
)

// This file collects the events of the sequence diagram. Each has the sequence number that it has in
// the trace, which alone decides its place: sequence_rows.go keeps that order on every lifeline.
//
// "The step" is the dashboard's latest step, which begins at trace event Step.From. A "step of the account"
// is a numbered part of the explanation of a transaction's state (package account).
//
// Some values of diagram.Kind have nonstandard names: Word is a text note, Point the commit point, Itself a
// node's message to itself, Gone a loss in a crash, and Again a row across all lifelines. Leaves and Arrives
// are the halves of a message that takes two rows.

// event is a message, or a note on one lifeline.
type event struct {
	diagram.Item
	from, to string // to is "" for a note
	txn      uint64
	// seq and time are those of a note or of a send. endSeq and endTime are those of the message's
	// arrival, loss or refusal.
	seq, endSeq   uint64
	time, endTime time.Duration
	inFlight      *message         // if set, Item is zero, and so has no labels
	isLostInCrash bool             // it is an Arrow that ends at endSeq, the crash of its receiver
	originSeq     uint64           // by which the Cause of another event refers to it
	entry         detail.RaftEntry // that the label of a message of no transaction names

	restart   uint64 // of a note on what a node has read from its log: the seq of its restart
	round     *round
	isSummary bool // it is a note that stands for the messages of its round

	steps   stepSet // the steps of the account that describe it
	isCause bool    // the account has it as a fault
	isKept  bool    // no density omits it
}

// isNetworkChange reports whether e is a partition or its end. Like a count of repeated messages, it
// spans all lifelines.
func (e *event) isNetworkChange() bool { return e.Kind == diagram.Again && e.Tone != diagram.Dim }

func (e *event) isFault() bool { return e.Kind == diagram.Crash || e.Kind == diagram.Recovery }

// eventKey identifies an event. One sync can make the records of several transactions durable.
type eventKey struct{ seq, endSeq, txn uint64 }

func (e *event) key() eventKey {
	if e.isRecord() {
		return eventKey{e.seq, e.endSeq, e.txn}
	}
	return eventKey{e.seq, e.endSeq, 0}
}

// doubt is an interval of the trace in which a node is in doubt about a transaction.
type doubt struct {
	node     string
	from, to uint64 // to is 0 while it lasts
}

// sequence is the content of the sequence diagram.
type sequence struct {
	account *account.Account // of the transaction in focus, or nil

	events []event // by seq
	doubts []*doubt

	omitted      int  // messages of the step or of its transactions that are not among the events
	isLowerBound bool // the step began before the tail of the trace, so there may be more
}

// newSequence merges the diagrams of the transactions in focus, the faults, and the messages in flight.
func (p *painter) newSequence() *sequence {
	s := &sequence{account: p.account()}
	step := &p.s.Step
	trace := step.Trace
	diagrams := step.Diagrams
	if diagrams == nil && p.s.Diagram != nil {
		diagrams = []*diagram.Diagram{p.s.Diagram}
	}
	if d := step.Diagram; p.showsSteps() && d != nil && !slices.Contains(diagrams, d) {
		diagrams = []*diagram.Diagram{d}
	}
	for _, d := range diagrams {
		s.addDiagram(d)
	}
	start := min(cmp.Or(step.Start, step.From), step.From)
	// Other messages of no transaction are drawn only if the step had nothing else.
	if !s.addElections(trace, start) && !slices.ContainsFunc(s.events, p.isNew) {
		s.addMessages(p.s.Network.Last, trace)
	}
	s.addFaults(trace, start)
	s.endLossesAtCrashes()
	s.countOmitted(trace, step.From, step.Focus.Txns)
	for _, m := range p.messagesInFlight() {
		e := event{from: m.From, to: m.To, seq: math.MaxUint64, inFlight: &m}
		if events := eventsOfMessage(trace, m.ID); events != nil && events[0].Kind == engine.TraceSend {
			e.seq = events[0].Seq
		} else if len(trace) > 0 {
			e.seq = trace[0].Seq - 1
		}
		s.events = append(s.events, e)
	}
	sorting.SortStableFunc(s.events, bySeq)
	s.markSteps(p.account(), p.tellsAccount())
	if p.tellsAccount() {
		s.addMissingSteps(step.StepStarts)
	}
	s.explainCrossings()
	assignRounds(s.events)
	return s
}

// markSteps sets steps, isCause and isKept of each event. If keepsAll, every event that the account describes
// is kept. Otherwise only the events of a step in which all are local (see isLocal) are kept, because a
// density could omit that whole step.
func (s *sequence) markSteps(a *account.Account, keepsAll bool) {
	if a == nil {
		return
	}
	var visible stepSet // the steps that have an event that is not local
	var failed stepSet  // the steps about a message that was refused; an arrival does not stand for those
	for _, e := range s.events {
		if e.Kind == diagram.Refused {
			failed |= stepsOf(a, e.seq)
		}
	}
	restarts := map[string]event{} // the latest of each node
	for i := range s.events {
		e := &s.events[i]
		e.steps |= stepsOf(a, e.seq)
		if !e.isLostInCrash { // the crash is an event of its own
			atEnd := stepsOf(a, e.endSeq)
			if e.Kind == diagram.Arrow && e.steps != 0 {
				atEnd &^= failed
			}
			e.steps |= atEnd
			e.isCause = slices.Contains(a.Faults, e.endSeq)
		}
		switch {
		case e.Kind == diagram.Recovery:
			restarts[e.from] = *e
		case e.Subject == diagram.SubjectReplay:
			e.steps |= restarts[e.from].steps
			e.restart = restarts[e.from].seq
		}
		if !e.isLocal() {
			visible |= e.steps
		}
	}
	for i := range s.events {
		e := &s.events[i]
		e.isKept = e.steps&^visible != 0 || (keepsAll && e.steps != 0)
	}
}

// addMissingSteps adds a note for each step of the account that has no event yet, such as a wait for a lock.
func (s *sequence) addMissingSteps(starts []detail.StepStart) {
	drawn := stepsIn(s.events)
	for i, start := range starts {
		if step := stepSet(1) << (i + 1); drawn&step == 0 && start.Node != "" {
			s.events = append(s.events, event{
				Item: diagram.Item{Kind: diagram.Word, Labels: []string{start.Words}, Tone: start.Tone},
				from: start.Node, seq: start.Seq, time: start.Time, steps: step, isKept: true,
			})
		}
	}
	sorting.SortStableFunc(s.events, bySeq)
}

func bySeq(a, b event) int { return cmp.Compare(a.seq, b.seq) }

// isNew reports whether an event began or ended in the latest step.
func (p *painter) isNew(e event) bool { return max(e.seq, e.endSeq) >= p.s.Step.From }

// addDiagram adds the events between the nodes of a diagram. A log record is drawn where it is synced or lost.
func (s *sequence) addDiagram(d *diagram.Diagram) {
	known := map[eventKey]*event{} // a crash or a probe may be in several diagrams
	for i := range s.events {
		known[s.events[i].key()] = &s.events[i]
	}
	var events []event
	open := make([]*doubt, len(d.Columns)) // by column, the interval that has not ended
	for _, i := range s.rowsToAdd(d) {
		row := &d.Rows[i]
		latest := map[int]uint64{} // by column, the sequence number of its last event in this row
		for k, item := range row.Items {
			origin := d.Origin(i, k)
			latest[item.From] = origin.Seq
			if item.Kind == diagram.Arrow || item.Kind == diagram.Arrives || item.Kind == diagram.Itself {
				latest[item.To] = max(origin.Seq, origin.EndSeq)
			}
			e, isDrawn := eventOf(d, i, item, origin)
			if item.Kind == diagram.Point {
				isDrawn = s.marksCommitPoint(d, e.from)
			}
			if item.Kind == diagram.Itself { // its seq is that of its arrival
				e.steps = stepsOf(s.account, origin.Seq)
			}
			isItsWrite := func(old event) bool { return old.Kind == diagram.Written && old.originSeq == e.Cause }
			if (e.Kind == diagram.Synced || e.Kind == diagram.Gone) && slices.ContainsFunc(events, isItsWrite) {
				e.steps |= stepsOf(s.account, e.Cause)
				events = slices.DeleteFunc(events, isItsWrite)
			}
			if old := known[e.key()]; isDrawn && old == nil {
				events = append(events, e)
			} else if e.Kind == diagram.Crash && e.Type != "" { // this one knows the crash point
				old.Labels = e.Labels
			}
		}
		for c, life := range row.Lives {
			at := cmp.Or(latest[c], row.Seq)
			if life == diagram.InDoubt && open[c] == nil {
				open[c] = &doubt{node: d.Columns[c].Name, from: at}
				s.doubts = append(s.doubts, open[c])
			} else if life != diagram.InDoubt && open[c] != nil {
				open[c].to = at
				open[c] = nil
			}
		}
	}
	s.events = append(s.events, events...)
}

// marksCommitPoint reports whether the commit point of a diagram, which is on a node, is drawn. On the only
// participant, its only record says as much, unless a fault has put the outcome in question.
func (s *sequence) marksCommitPoint(d *diagram.Diagram, node string) bool {
	hasFault := s.account != nil && s.account.Txn == d.Txn && len(s.account.Faults) > 0
	return hasFault || slices.ContainsFunc(d.Participants, func(other string) bool { return other != node })
}

// rowsToAdd returns the indexes of a diagram's latest rows, and of the earlier ones that have the commit
// point, an event of the account, or the request of a reply that is added.
func (s *sequence) rowsToAdd(d *diagram.Diagram) (rows []int) {
	const numLatest = 200
	isCause := map[uint64]bool{}
	for i, row := range slices.Backward(d.Rows) {
		item, seq := &row.Items[0], d.Origin(i, 0).Seq
		isInAccount := s.account != nil && (s.account.StepOf(seq) != 0 || s.account.StepOf(item.Cause) != 0)
		isNeeded := isInAccount || isCause[seq] || item.Kind == diagram.Point
		if isNeeded || i >= len(d.Rows)-numLatest {
			rows = append(rows, i)
			isCause[item.Cause] = true
		}
	}
	slices.Reverse(rows)
	return rows
}

// shortest returns the last of an event's alternative labels: "COMMIT" of "COMMIT @7" and "COMMIT".
func shortest(labels []string) string { return labels[len(labels)-1] }

// affix returns the labels with a prefix and a suffix.
func affix(prefix string, labels []string, suffix string) (affixed []string) {
	for _, label := range labels {
		affixed = append(affixed, prefix+label+suffix)
	}
	return affixed
}

// eventOf converts an item of a diagram's row, and reports whether the dashboard draws it. A message
// that has two rows is one event. The client has no lifeline, because the results show it.
func eventOf(
	d *diagram.Diagram, row int, item diagram.Item, origin diagram.Origin,
) (e event, isDrawn bool) {
	at := time.Duration(d.Rows[row].Time)
	e = event{
		Item: item, from: d.Columns[item.From].Name, txn: d.Txn,
		seq: origin.Seq, endSeq: origin.EndSeq, originSeq: origin.Seq, time: at, endTime: at,
	}
	switch item.Kind {
	case diagram.Leaves, diagram.LocalResult:
		return e, false
	case diagram.Again:
		e.from = ""
		return e, true
	case diagram.Gone: // the loss of a message is drawn as the end of its arrow
		return e, origin.EndSeq == 0
	case diagram.UnderWay:
		e.Kind, e.to = diagram.Lost, d.Columns[item.To].Name
		return e, origin.EndSeq != 0 && e.from != e.to
	case diagram.Crash, diagram.Recovery:
		e.txn = 0
	case diagram.Arrow, diagram.Arrives, diagram.Lost, diagram.Refused, diagram.Itself:
		e.to = d.Columns[item.To].Name
	}
	isFirstArrival := item.Kind == diagram.Arrives && item.Other >= 0 &&
		d.Rows[item.Other].Items[0].Other == row
	switch {
	case isFirstArrival:
		e.Kind, e.time = diagram.Arrow, time.Duration(d.Rows[item.Other].Time)
	case item.Kind == diagram.Arrives, item.Kind == diagram.Itself: // only the arrival is drawn
		e.seq = e.endSeq
	case item.Subject == diagram.SubjectRollback: // it may send no message
		e.Item = diagram.Item{Kind: diagram.Word, Labels: []string{"rolls back"}, Tone: diagram.Bad}
		e.from, e.to = e.to, ""
	}
	return e, e.from != diagram.Client && e.to != diagram.Client
}

// eventsOfMessage returns the events of a message in a trace: its send, and then its fates.
func eventsOfMessage(trace []detail.TraceEvent, id uint64) (events []*detail.TraceEvent) {
	for i := range trace {
		if trace[i].Message == id {
			events = append(events, &trace[i])
		}
	}
	return events
}

var fates = map[string]diagram.Kind{detail.Lost: diagram.Lost, detail.Refused: diagram.Refused}

// addMessages adds those of the step's finished messages that belong to no transaction.
func (s *sequence) addMessages(finished []scene.Message, trace []detail.TraceEvent) {
	later := map[uint64]int{} // how many later fates of a message have been added
	for _, m := range slices.Backward(finished) {
		e := event{from: m.From, to: m.To, seq: math.MaxUint64, time: m.At, endTime: m.At}
		e.Kind, e.Labels, e.Tone = cmp.Or(fates[m.Fate], diagram.Arrow), []string{m.Words}, m.Tone
		e.Subject = diagram.SubjectCluster
		if events := eventsOfMessage(trace, m.ID); len(events) > later[m.ID] {
			last := len(events) - 1 - later[m.ID]
			send, end := events[0], events[last]
			if send.Txn != 0 || send.Kind != engine.TraceSend {
				continue
			}
			e.Type, e.Status = send.Item.Type, send.Item.Status
			e.entry = send.Entry
			e.seq, e.time, e.endSeq = send.Seq, time.Duration(send.Time), end.Seq
			if isDuplicate := last > 1; e.Kind == diagram.Arrow && (isDuplicate || m.From == m.To) {
				e.Kind, e.seq, e.time = diagram.Arrives, end.Seq, m.At
			}
		}
		later[m.ID]++
		s.events = slices.Insert(s.events, 0, e)
	}
}

// addFaults adds the crashes, recoveries and network changes since the first event or the start of the step.
func (s *sequence) addFaults(trace []detail.TraceEvent, from uint64) {
	for _, e := range s.events {
		from = min(from, e.seq)
	}
	for i := range trace {
		v := &trace[i]
		if v.Seq < from || v.Item.Labels == nil || v.Item.Kind == diagram.Word {
			continue
		}
		e := event{Item: v.Item, from: v.Node, seq: v.Seq, time: time.Duration(v.Time)}
		isKnown := func(other event) bool { return other.Kind == e.Kind && other.seq == e.seq }
		if !slices.ContainsFunc(s.events, isKnown) {
			s.events = append(s.events, e)
		}
	}
}

var failures = map[engine.TraceKind]diagram.Kind{
	engine.TraceLost: diagram.Lost, engine.TraceRefused: diagram.Refused,
}

// addElections adds the steps of elections since trace event from, and reports whether there are any.
func (s *sequence) addElections(trace []detail.TraceEvent, from uint64) (found bool) {
	sends := map[uint64]*detail.TraceEvent{}
	for i := range trace {
		v := &trace[i]
		if v.Item.Kind != diagram.Word {
			continue
		}
		at, send := time.Duration(v.Time), sends[v.Message]
		e := event{Item: v.Item, from: v.Node, seq: v.Seq, time: at}
		delete(sends, v.Message) // a duplicate is only counted
		switch {
		case v.Kind == engine.TraceSend:
			sends[v.Message] = v
		case v.Seq < from:
		case v.Message == 0: // it replaces the note in a transaction's diagram
			isSame := func(old event) bool { return old.Kind == diagram.Word && old.seq == e.seq }
			s.events, found = append(slices.DeleteFunc(s.events, isSame), e), true
		case send != nil:
			e.Kind, e.from, e.to = cmp.Or(failures[v.Kind], diagram.Arrow), send.Node, send.Peer
			e.seq, e.time, e.endSeq, e.endTime = send.Seq, time.Duration(send.Time), v.Seq, at
			s.events, found = append(s.events, e), true
		}
	}
	return found
}

// endLossesAtCrashes makes each message that a crash has lost an arrow that ends after that crash.
func (s *sequence) endLossesAtCrashes() {
	for _, crash := range s.events {
		for i := 0; crash.Kind == diagram.Crash && i < len(s.events); i++ {
			if e := &s.events[i]; e.Kind == diagram.Lost && e.endSeq == crash.seq {
				e.Kind, e.isLostInCrash, e.endTime = diagram.Arrow, true, crash.time
			}
		}
	}
}

// explainCrossings adds to the label of a partition that a message which was sent before it crosses it.
func (s *sequence) explainCrossings() {
	for i := range s.events {
		cut := &s.events[i]
		crosses := func(e event) bool {
			arrivesAfterCut := e.Kind == diagram.Arrow && e.endSeq > cut.seq
			return e.from != e.to && (e.inFlight != nil || arrivesAfterCut)
		}
		if cut.isNetworkChange() && cut.Tone == diagram.Bad && slices.ContainsFunc(s.events[:i], crosses) {
			const note = ": messages already sent still arrive"
			cut.Labels = append([]string{cut.Labels[0] + note, shortest(cut.Labels) + note}, cut.Labels...)
		}
	}
}

// countOmitted counts the finished messages of the step and of txns that have no event.
func (s *sequence) countOmitted(trace []detail.TraceEvent, from uint64, txns []uint64) {
	isDrawn := map[uint64]bool{}
	for _, e := range s.events {
		isDrawn[e.endSeq] = true
	}
	for i := range trace {
		v := &trace[i]
		isFate := v.Message != 0 && v.Kind != engine.TraceSend
		if isFate && !isDrawn[v.Seq] && (v.Seq >= from || slices.Contains(txns, v.Txn)) {
			s.omitted++
		}
	}
	s.isLowerBound = len(trace) > 0 && trace[0].Seq > max(from, 1)
}

// lifelineAt returns the lifeline of a node just after trace event seq.
func (s *sequence) lifelineAt(n *scene.Node, seq uint64) span {
	isDown := n.State == view.NodeDown
	for i := range slices.Backward(s.events) {
		if e := &s.events[i]; e.isFault() && e.from == n.Name && e.seq > seq {
			isDown = e.Kind == diagram.Recovery
		}
	}
	isInDoubt := func(d *doubt) bool {
		hasEnded := d.to != 0 && d.to <= seq
		return d.node == n.Name && d.from <= seq && !hasEnded
	}
	switch {
	case isDown:
		return span{"┊", style.Line}
	case slices.ContainsFunc(s.doubts, isInDoubt):
		return span{"║", style.Doubt}
	}
	return span{"│", style.Line}
}
