package session

import (
	"fmt"

	"conclave/engine"
	"conclave/engine/crashpoint"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/trait"
)

// This file records a replay for save_rewrite.go: where the cluster is after each entry, and how the replay ends.

// observer records what a scriptWriter's replay does.
type observer struct {
	// entries has an element for each entry of the journal that the writer has passed.
	entries []observedEntry
	// answers has the final answers to each statement, in order. Its keys have the session and the statement.
	answers map[[2]string][]string
	// numTraced and numEvents are those of the cluster after the latest entry.
	numTraced, numEvents uint64
}

// observedEntry is an entry of the journal, and the state of the cluster after it.
type observedEntry struct {
	index      int
	node       lang.Stmt
	isRecorded bool
	// isWritten is false if the script leaves the entry out, as it does SAVE.
	isWritten bool

	now    int64
	isAuto bool
	// isIdle means that nothing more happens until time passes. It and the remaining fields are set only in a span.
	isIdle bool
	// hasStalled means that a wait has given up. Without the steps, it would give up at another event.
	hasStalled     bool
	hasBreakpoints bool
	// reached has the crash points that the entry has reached, and endsAtPoint means that nothing follows the last.
	reached     []lang.Break
	endsAtPoint bool
}

// addResults records the results of a statement. It ignores waits, and the success of STEP, RUN and the like.
func (o *observer) addResults(results []Result) {
	if o.answers == nil {
		o.answers = map[[2]string][]string{}
	}
	for i := range results {
		r := &results[i]
		if r.Status == Waiting || (r.Error == nil && ordersEvents(r.Stmt)) {
			continue
		}
		answer := r.Answer()
		if r.Rows != nil && usesTxn(r.Stmt) {
			answer += fmt.Sprint(r.Rows.Rows)
		}
		key := [2]string{r.Session, r.Statement}
		o.answers[key] = append(o.answers[key], answer)
	}
}

func ordersEvents(st lang.Stmt) bool { return lang.RowOf(st).Does.Has(trait.OrdersEvents) }

// addEntry records an entry that scratch has just run.
func (o *observer) addEntry(e observedEntry, scratch *Sessions) {
	cluster := scratch.cluster
	e.now = cluster.Now()
	e.isAuto = cluster.Auto()
	wasAuto := len(o.entries) == 0 || o.entries[len(o.entries)-1].isAuto
	if isInSpan := !e.isAuto || !wasAuto; isInSpan {
		e.isIdle = cluster.IsQuiescent() && !scratch.Stepping() && cluster.NextEventAt() > e.now
		_, e.hasStalled = cluster.Tooling().StallSince(o.numEvents)
		_, numBreakpoints := scratch.admin.NumTriggers()
		e.hasBreakpoints = numBreakpoints > 0 || cluster.Paused()
		e.reached, e.endsAtPoint = pointsSince(cluster, o.numTraced)
	}
	o.numTraced = cluster.TraceTotal()
	o.numEvents = cluster.EventCount()
	o.entries = append(o.entries, e)
}

// pointsSince returns the crash points in the trace after its first numTraced events, and whether the last event
// is one of them.
func pointsSince(cluster *engine.Cluster, numTraced uint64) (points []lang.Break, endsAtPoint bool) {
	numNew := int(cluster.TraceTotal() - numTraced)
	if numNew <= 0 {
		return nil, false
	}
	for _, event := range cluster.Trace(numNew) {
		endsAtPoint = crashpoint.Lookup(event.Event) != crashpoint.None
		if endsAtPoint {
			node := lang.NodeID(event.Names.Number(event.Node))
			points = append(points, lang.Break{HasNode: true, Node: node, Point: event.Event})
		}
	}
	return points, endsAtPoint
}

// endState is what two replays of a run must agree on. The number of events is no part of it, because the rest of
// a paused event counts as one more.
type endState struct {
	now               int64
	lastTS, numTraced uint64
	trace             []view.Trace
	logs              []view.Record
	versions          []view.Version
	locks             []view.Lock
	messages          []view.Message
	answers           map[[2]string][]string
}

func (w *scriptWriter) endState() endState {
	cluster := w.scratch.cluster
	// Only the name of a node can make these fail.
	logs, _ := cluster.Records("", 0)
	locks, _ := cluster.LockViews("")
	return endState{
		now: cluster.Now(), lastTS: cluster.LastTS(), numTraced: cluster.TraceTotal(), trace: cluster.Trace(0),
		logs: logs, versions: cluster.VersionViews(""), locks: locks, messages: cluster.Messages(),
		answers: w.observer.answers,
	}
}
