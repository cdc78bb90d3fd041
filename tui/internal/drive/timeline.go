package drive

import (
	"cmp"
	"slices"

	"conclave/engine"
	"conclave/engine/view"
	"conclave/repl/diagram/txns"
	"conclave/tui/internal/scene"
	"conclave/util/draw/timeline"
	"conclave/util/text/phrase"
)

// A timeline is the picture that sets the statements of concurrent transactions side by side. The
// user can select it as a view. It also replaces the sequence diagram when it explains a step
// better.

// Limits that keep a scene quick to build on a busy cluster. They count only the trace events that can
// add to a timeline, so that the deadlock probes and retries of a long wait do not displace its start.
const (
	timelineEvents = 4000 // the trace events that a timeline reads
	// With more than timelineHistory transactions, a timeline omits versions and dependency cycles.
	timelineHistory = 5000

	// The timeline of a step is built for every scene. It reads somewhat further back than the rest
	// of the scene, to find the start of its transactions.
	stepTimelineEvents = 2 * traceTailLen
	wholeTrace         = 0 // the limit that selects every event
)

// timelineView returns the timeline, or nil if another picture is shown. Besides being a view, the
// timeline is the picture of a PLAY, and of a step in which transactions overlap and no protocol
// runs.
func (b *sceneBuilder) timelineView(s *scene.Scene) *timeline.Timeline {
	shown := b.driver.currentView()
	cached := &b.driver.cache.derived
	hasUserChosenPicture := b.driver.selectedView != noViewSelected || s.Step.IsRequested
	hasOtherPicture := s.WaitFor != nil || s.Step.Schedule.ShowsMessages
	isProtocolRunning := len(s.Network.Messages) > 0 || len(b.prepared) > 0 ||
		b.driver.active != nil
	switch {
	case shown == viewTimeline:
		return cached.requestedTimelines.get(b.driver.timeline.txn, b.requestedTimeline)
	case shown != viewNodes, hasUserChosenPicture, hasOtherPicture:
		return nil
	case b.play != nil:
		run, _ := b.readRun(timelineEvents, nil)
		return run.Schedule(b.play)
	case b.focus.Txn() == 0, isProtocolRunning, b.isAboutProtocol():
		return nil
	}
	around := func(txn uint64) *timeline.Timeline {
		run, _ := b.readRun(stepTimelineEvents, nil)
		return run.Around(txn)
	}
	t := cached.stepTimelines.get(b.focus.Txn(), around)
	if hasOverlap := t != nil && len(t.Actors) > 1; hasOverlap {
		return t
	}
	return nil
}

// isAboutProtocol reports whether the latest step had a fault or its effects, or did nothing but
// deliver messages or commit in two phases. The effects are an inquiry about an outcome, and the
// reply of a node that does not serve the range that it was asked for.
func (b *sceneBuilder) isAboutProtocol() bool {
	from := b.driver.stepStart
	// An inspection has no events, so judge the statement before it.
	if len(b.traceFrom(from)) == 0 {
		from = b.statementStart()
	}
	// An operation is a statement other than COMMIT. Only the transactions in focus count.
	var hasStatement, hasOperation, hasPrepare bool
	for _, e := range b.traceFrom(from) {
		isFaultEffect := e.MessageType() == view.MsgInquire || e.MessageType() == view.MsgWrongRange
		switch {
		case isCrashRestartOrLoss(&e), isFaultEffect:
			return true
		case e.EventKind() == engine.TraceSubmit && slices.Contains(b.focus.Txns, e.Txn):
			hasStatement = true
			hasOperation = hasOperation || e.Statement() != "COMMIT"
		case e.MessageType() == view.MsgPrepare:
			hasPrepare = true
		}
	}
	return !hasStatement || (hasPrepare && !hasOperation)
}

// timelineRequest is what a TIMELINE statement has asked for. It holds until another statement
// runs.
type timelineRequest struct {
	isRequested bool
	txn         uint64 // the T4 of TIMELINE T4, or 0
}

// requestedTimeline returns the timeline around txn, or else the latest one, or else an empty one.
// It shows dependency cycles. The timelines that appear unasked do not, because they would give
// away the answer to a lesson's question.
func (b *sceneBuilder) requestedTimeline(txn uint64) *timeline.Timeline {
	var history *engine.History
	if numTxns, _, _ := b.c.HistorySpan(); numTxns <= timelineHistory {
		history = b.c.History()
	}
	events := timelineEvents
	if txn != 0 {
		// TIMELINE may have named an early transaction.
		events = wholeTrace
	}
	run, isTraceWhole := b.readRun(events, history)
	if events != wholeTrace && b.openTxnsNotIn(run) != nil {
		run, _ = b.readRun(wholeTrace, history)
	}
	t := run.Around(txn)
	if t == nil {
		t = cmp.Or(run.Latest(), new(timeline.Timeline))
	}
	if !isTraceWhole {
		b.noteLostStarts(t, b.openTxnsNotIn(run))
	}
	return t
}

// openTxnsNotIn returns the unfinished transactions whose start a run lacks.
func (b *sceneBuilder) openTxnsNotIn(run *txns.Run) (missing []uint64) {
	for _, t := range b.txns {
		// An autocommit statement starts only once the oracle has given it a timestamp.
		hasStarted := t.StartTS != 0 || t.Mode == view.ModeLocking
		if hasStarted && !run.Has(t.Txn) {
			missing = append(missing, t.Txn)
		}
	}
	return missing
}

// noteLostStarts says what a timeline lacks because the trace has dropped events. missing lists
// unfinished transactions.
func (b *sceneBuilder) noteLostStarts(t *timeline.Timeline, missing []uint64) {
	const maxNamed = 3
	names := b.names(firstN(missing, maxNamed))
	if more := len(missing) - len(names); more > 0 {
		names = append(names, phrase.Count(more, "other transaction"))
	}
	if len(names) == 0 && len(t.Rows) == 0 {
		names = []string{"any transaction"}
	}
	if len(names) > 0 {
		t.Notes = append(t.Notes,
			"The trace does not have the start of "+phrase.And(names)+". SET trace changes its length.")
	}
}

// readRun returns the transactions that begin in the last n events that a timeline uses, and whether the
// trace still has every event. history may be nil.
func (b *sceneBuilder) readRun(n int, history *engine.History) (run *txns.Run, isTraceWhole bool) {
	events, isTraceWhole := b.c.Tooling().TraceOfKinds(n, txns.Kinds, txns.RepeatedKinds)
	return txns.Read(b.c, events, history, b.driver.sess.Owner, b.driver.namer()), isTraceWhole
}
