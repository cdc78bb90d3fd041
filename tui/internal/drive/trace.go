package drive

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/explain/sequence"
	"conclave/explain/txntrace"
	"conclave/explain/why"
	"conclave/tui/internal/scene"
	"conclave/util/text/keyfit"
	"conclave/util/text/kvtext"
)

// addTraceTail adds the latest events of the trace (b.trace) in two forms. Their digest has the
// faults, elections and messages, ready for the sequence diagram. Step.Trace has the kind of each.
func (b *sceneBuilder) addTraceTail(step *scene.Step) {
	step.Facts.Tail = *b.traceDigest
	step.Trace = make([]scene.TraceEvent, len(b.trace))
	for i := range b.trace {
		v := &b.trace[i]
		step.Trace[i] = scene.TraceEvent{Seq: v.Seq, Kind: v.EventKind()}
	}
}

// addAccountNotes adds a note for each step of an account, on the event with which that step
// starts.
func (b *sceneBuilder) addAccountNotes(step *scene.Step, txn uint64) {
	step.Facts.StepNotes = b.driver.cache.derived.accountNotes.get(txn, b.accountNotes)
}

// traceTailLen is how many of the latest trace events a scene uses.
const traceTailLen = 300

// traceFrom returns the events of the trace's tail from seq on.
func (b *sceneBuilder) traceFrom(seq uint64) []engine.TraceView {
	return b.trace[b.traceIndex(seq):]
}

// traceIndex returns the index in b.trace of the first event from seq on.
func (b *sceneBuilder) traceIndex(seq uint64) int {
	return sort.Search(len(b.trace), func(i int) bool { return b.trace[i].Seq >= seq })
}

func (b *sceneBuilder) actionHasEvents() bool {
	return len(b.traceFrom(b.driver.action.firstSeq)) > 0
}

// firstSeqOfKeyPress returns the Seq from which events count as new: those of the last action, as
// far as they are in the latest step, or all of that step's if the action had none.
func (b *sceneBuilder) firstSeqOfKeyPress() uint64 {
	if b.actionHasEvents() {
		return max(b.driver.action.firstSeq, b.driver.stepStart)
	}
	return b.driver.stepStart
}

// statementStart returns the Seq from which events explain the screen. That is stepStart if the
// latest step has submitted a statement. A step such as RUN or LOCKS only continues or inspects an
// earlier one, whose start counts.
func (b *sceneBuilder) statementStart() uint64 {
	for i := range slices.Backward(b.trace) {
		if e := &b.trace[i]; e.EventKind() == engine.TraceSubmit {
			return min(b.driver.stepStart, e.Seq)
		}
	}
	return b.driver.stepStart
}

func isCrashRestartOrLoss(e *engine.TraceView) bool {
	kind := e.EventKind()
	return kind == engine.TraceCrash || kind == engine.TraceRecover || kind == engine.TraceLost
}

func eventsOf(trace []engine.TraceView) []scene.Event {
	list := make([]scene.Event, len(trace))
	for i := range trace {
		v := &trace[i]
		list[i] = scene.Event{Seq: v.Seq, Time: time.Duration(v.Time), Node: v.Node, Txn: v.Txn}
		// The words for a message name its transaction, and those for a deadlock name the whole
		// cycle.
		isMessage, cycle := v.Message != 0, view.Items(v.Payload.Path)
		list[i].NamesTxn = isMessage || slices.Contains(cycle, v.Txn)
		list[i].Words = formatEvent(v)
		list[i].Tone = sequence.EffectOf(v).Tone()
	}
	return list
}

// markNew marks the events of the action, by setting their IsStep.
func (a *actionRecord) markNew(list []scene.Event) []scene.Event {
	for i := range list {
		list[i].IsStep = list[i].Seq >= a.firstSeq
	}
	return list
}

// accountNotes returns a note for the sequence diagram for each step of an account. It describes
// the step's first event that happened on a node, or else OfOther, an operation of another
// transaction that the step mentions. If an account mentions other transactions, the note on a read
// or a write must say whose it is. It therefore has the step's sentence, which begins with the
// transaction's name.
func (b *sceneBuilder) accountNotes(txn uint64) []sequence.Event {
	a := b.account(txn)
	mentionsOther := func(s why.Step) bool { return s.OfOther != nil }
	mentionsOthers := slices.ContainsFunc(a.Steps, mentionsOther)
	notes := make([]sequence.Event, len(a.Steps))
	trace := b.model(txn).Trace
	keys := keyfit.Lazy(func() []string { return txntrace.KeysOf(trace, formatData) })
	for i, step := range a.Steps {
		var v *engine.TraceView
		isOfStep := func(v engine.TraceView) bool {
			return v.Node != "" && slices.Contains(step.Events, v.Seq)
		}
		if at := slices.IndexFunc(trace, isOfStep); at >= 0 {
			v = &trace[at]
		} else if step.OfOther != nil {
			v = step.OfOther.TraceView
		} else {
			continue
		}
		// The labels are alternative wordings, longest first.
		labels := []string{formatEvent(v)}
		// An operation is either OfOther, or a reply to txn's client.
		isOperation := v.Txn != txn || v.EventKind() == engine.TraceReply
		switch {
		case v.EventKind() == engine.TraceWait:
			labels[0] = "waits for " + cmp.Or(formatData(v.Key()), "a lock")
		case v.ReplyType() == view.ReplyAborted && v.Txn == txn:
			// The event is a reply to the client, and not a second abort.
			labels[0] = "reports the failure"
		case mentionsOthers && isOperation:
			text := kvtext.Requote(strings.TrimSuffix(step.Text, "."))
			firstClause, _, _ := strings.Cut(text, ", ")
			txnName, _, _ := strings.Cut(text, " ")
			labels = []string{text, firstClause, txnName}
		}
		labels, _ = keys.Wordings(labels)
		notes[i] = sequence.Event{
			Kind: sequence.Note, Effect: sequence.EffectOf(v), Labels: labels,
			From: v.Node, Seq: v.Seq, Time: time.Duration(v.Time),
		}
	}
	return notes
}

// readTraceFrom is like traceFrom, but reaches further back than a scene's tail. Event start must
// have happened.
func readTraceFrom(c *engine.Cluster, start uint64) []engine.TraceView {
	const maxEvents = 3000
	return c.Trace(int(min(c.TraceTotal()+1-start, maxEvents)))
}
