package sequence

import (
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/util/text/linear"
)

// collector turns the trace events of one transaction into the events of its chart. It takes their
// meaning from the model.
type collector struct {
	model   *txntrace.Txn
	account *why.Account // whose events are never hidden
	name    func(txn uint64) string

	events      []*Event
	sources     map[uint64]*engine.TraceView // the trace events of the events, by Origin
	messages    map[uint64]*Event            // by number
	writes      map[uint64]*Event            // the marks of the log records, by the sequence numbers of their appends
	syncMarks   map[uint64]uint64            // by the sequence number of a sync, the Seq of the mark that shows it
	lastArrival map[string]uint64            // by node, the sequence number at which a message has last arrived
	axes        linear.Pieces                // lines of text that draw the timestamps of uncertain reads and commit waits
	omitted     omitted

	previous      *engine.TraceView // the trace event before the current one
	hasBegun      bool              // its first event has been read; nothing is added before that
	downAtStart   map[string]bool
	replicated    bool            // the trace shows that ranges have replicas
	citedMessages map[uint64]bool // by ID: the account cites its send or its failure
	chain         probeChain      // of the deadlock that involved it
	clientState
	waitState
}

// omitted counts the messages that are not drawn.
type omitted struct {
	probes      int // that found no deadlock
	inquiries   int // that the decision overtook
	lateReplies int // that the decision overtook, and whose inquiries are drawn
	raft        int
	repeats     int // retransmissions that no RepeatCount event counts
}

func collect(trace []engine.TraceView, txn uint64, name func(uint64) string) *collector {
	model := txntrace.Read(trace, txn)
	col := &collector{
		model:         model,
		account:       why.From(model, nil),
		name:          name,
		sources:       map[uint64]*engine.TraceView{},
		messages:      map[uint64]*Event{},
		writes:        map[uint64]*Event{},
		syncMarks:     map[uint64]uint64{},
		lastArrival:   map[string]uint64{},
		previous:      &engine.TraceView{},
		downAtStart:   map[string]bool{},
		citedMessages: map[uint64]bool{},
		chain:         findProbeChain(trace, txn),
		holders:       map[string][]uint64{},
	}
	for _, m := range model.Messages {
		if col.isCited(m.Sent.Seq) || (m.Failure != nil && col.isCited(m.Failure.Seq)) {
			col.citedMessages[m.Sent.Message] = true
		}
	}
	for i := range trace {
		v := &trace[i]
		col.hasBegun = col.hasBegun || v.Txn == txn
		isReplication := v.Txn == txn && v.MessageType() == view.MsgAppendEntries
		col.replicated = col.replicated || isReplication || v.Event == view.PointReadConfirmed
		if col.hasBegun {
			col.handle(v)
			col.markDurable(v)
		} else if v.EventKind() == engine.TraceCrash || v.EventKind() == engine.TraceRecover {
			col.downAtStart[v.Node] = v.EventKind() == engine.TraceCrash
		}
		col.previous = v
	}
	col.findCrashLosses(trace)
	return col
}

// isCited reports whether the account cites any of the trace events, which must then be drawn.
func (col *collector) isCited(seqs ...uint64) bool {
	return slices.ContainsFunc(seqs, func(seq uint64) bool { return col.account.StepOf(seq) > 0 })
}

// handle adds one trace event.
func (col *collector) handle(v *engine.TraceView) {
	col.trackHolders(v)
	switch {
	case v.EventKind() == engine.TraceSend:
		col.onSend(v)
	case v.Message != 0:
		col.onMessageEnd(v)
	case v == col.chain.event:
		col.onDeadlock(v)
	case v.Txn == col.model.ID:
		col.handleOwn(v)
	case v.EventKind() == engine.TraceSync:
		col.onSync(v)
	case v.RecordType() == view.RecordStart:
		col.onRestart(v)
	case v.EventKind() == engine.TraceElected, v.EventKind() == engine.TraceStepsDown:
		col.onLeaderChange(v)
	default:
		col.onFault(v)
	}
}

// handleOwn adds an event of the transaction, other than a message.
func (col *collector) handleOwn(v *engine.TraceView) {
	switch v.EventKind() {
	case engine.TraceSubmit:
		col.onSubmit(v)
	case engine.TraceAppend:
		col.onAppend(v)
	case engine.TraceReply:
		col.onReply(v)
	case engine.TracePoint:
		if v.Event == view.PointTerminationStarted {
			col.mark(v, Note, Undecided, "becomes backup coordinator", "takes over").Type = v.Event
		}
		if v.Event == view.PointPrepareSend {
			col.beginCommit(v)
		}
	default:
		col.onNote(v)
	}
}

// add appends an event that comes from a trace event.
func (col *collector) add(v *engine.TraceView, e *Event) *Event {
	if !e.IsFault() {
		e.Txn = col.model.ID
	}
	col.sources[v.Seq] = v
	col.events = append(col.events, e)
	return e
}

// mark appends a mark on the node of a trace event.
func (col *collector) mark(v *engine.TraceView, kind Kind, effect Effect, labels ...string) *Event {
	return col.add(v, newMark(v, kind, effect, labels...))
}

// onSend adds the send of a message. Routine probes and Raft messages of the transaction are only counted, with the
// retransmissions that the trace has folded into the send (v.Repeats).
func (col *collector) onSend(v *engine.TraceView) {
	own := col.model.MessageByID[v.Message]
	switch {
	case col.chain.messages[v.Message]:
		col.addSend(v).Effect = Undecided
	case own == nil && col.citedMessages[v.Message]: // a Raft message whose loss has held the transaction up
		col.addSend(v)
	case own == nil:
		col.onHolderInquiry(v)
	case own.Is(view.MsgProbe, view.MsgDeadlockProbe, view.MsgVictim):
		col.omitted.probes += 1 + int(v.Repeats)
	case own.IsRaft && !col.carriesDecision(v) && !col.citedMessages[v.Message]:
		col.omitted.raft += 1 + int(v.Repeats)
	default:
		m := col.addSend(v)
		if own.Request != nil {
			m.Cause = firstUnanswered(own.Request).Sent.Seq
		}
		isCause := func(f *txntrace.Fault) bool { return col.model.InquiryAfterRestart(f) == own.Sent }
		if own.Is(view.MsgInquire) && slices.ContainsFunc(col.model.Faults, isCause) {
			m.Subject = SubjectRecoveryInquiry
		}
	}
}

// firstUnanswered returns the transmission that a reply to m is drawn as answering. A PREPARE that waits for a lock
// is sent again and again, and the vote then belongs to the first that arrived.
func firstUnanswered(m *txntrace.Message) *txntrace.Message {
	for !m.IsInquiry() && m.Previous != nil {
		hasWaited := m.Previous.Delivered != nil && m.Previous.Reply == nil
		if !hasWaited || m.Previous.To != m.To || m.Previous.From != m.From {
			break
		}
		m = m.Previous
	}
	return m
}

func (col *collector) addSend(v *engine.TraceView) *Event {
	m := col.add(v, newMessage(v, MessageLabels(v, col.name)))
	m.IsOfOtherTxn = v.Txn != 0 && v.Txn != col.model.ID
	col.messages[v.Message] = m
	return m
}

// onMessageEnd adds the arrival, loss or refusal of a message whose send is drawn.
func (col *collector) onMessageEnd(v *engine.TraceView) {
	m := col.messages[v.Message]
	if m == nil {
		return
	}
	if duplicate := m.end(v); duplicate != nil {
		col.add(v, duplicate)
	}
	if v.EventKind() != engine.TraceDeliver {
		return
	}
	col.lastArrival[v.Node] = v.Seq
	isOwn := v.Txn == col.model.ID && !col.chain.messages[v.Message]
	if isOwn && v.Node == col.model.Coordinator.Node {
		col.lastReceived = m
	}
}
