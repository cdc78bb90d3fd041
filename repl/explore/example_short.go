package explore

import (
	"fmt"
	"slices"

	"conclave/engine"
)

// The path of an example has a statement for each message and sync, but most results need no special order of
// those. So --examples also makes a sequential search (delays.go), whose runs are those of scripts under AUTO ON.
// Such a path becomes the script that a teacher would write:
//
//	T1: BEGIN
//	T1: INCR A
//	op: KILL n1 AT votes.in
//	T1: COMMIT
//
// The script is written only if it has the results of its path. It may not, because timers fire in another order.

// maxSequentialStates bounds a sequential search, which runs to its end if one result needs a special order.
const maxSequentialStates = 50_000

// sequential returns the options of a sequential search with the given faults.
func (o Options) sequential(budget faultCounts) Options {
	o.HasDelays = true
	o.Delays = 0
	o.isSequential = true
	o.States = min(o.States, maxSequentialStates)
	return o.withFaults(budget)
}

// shortenExamples gives each example a sequential path, if there is one with as many faults.
func (r *Report) shortenExamples(o Options) error {
	for crashes := 0; crashes <= r.limits.crashes && !r.hasInterruptedExamples; crashes++ {
		goals := &goalSet{open: map[goal]bool{}, found: map[goal]example{}}
		for _, e := range r.examples {
			if e.numFaults() == crashes {
				goals.open[e.goal] = true
			}
		}
		if len(goals.open) == 0 {
			continue
		}
		if err := r.searchGoals(o.sequential(faultCounts{crashes: crashes}), goals); err != nil {
			return err
		}
		for i, e := range r.examples {
			if short, isFound := goals.found[e.goal]; isFound {
				r.examples[i].short = &short
			}
		}
	}
	return nil
}

// timerStyle says how a sequential script fires the timers of its path.
type timerStyle uint8

const (
	duringStatement timerStyle = iota // a timer must fire during the preceding statement
	byAdvance                         // ADVANCE fires all timers
	// byStep fires one timer, and names the events that follow it. They then precede another timer that is due.
	byStep
)

// sequentialWriter writes a sequential path without the deliveries and syncs of its statements.
type sequentialWriter struct {
	*scriptWriter
	timers timerStyle
	// isStepping is true from a timer that is fired byStep until the next statement.
	isStepping bool
	// points has the crash points that the last statement has reached so far.
	points []point
}

// addTransition adds the statements of the transition that run is about to apply.
func (w *sequentialWriter) addTransition(run *runner, tr transition) {
	advance := w.eventPrefix + "ADVANCE 1m"
	switch tr.kind {
	case engine.TransitionDeliver, engine.TransitionStep:
		if w.isStepping {
			w.addStatement(w.statementFor(run, tr))
		}
	case engine.TransitionDrop:
		// This drops the first message between the two nodes, which may be an earlier one than tr's.
		for _, m := range run.cluster.Messages() {
			if m.Message == fmt.Sprintf("m%d", tr.message) {
				w.insertBeforeLast(fmt.Sprintf("%s: DROP %s %s", w.operator, m.From, m.To))
			}
		}
	case engine.TransitionTimer:
		w.isStepping = w.timers == byStep
		hasAdvanced := len(w.lines) > 0 && w.lines[len(w.lines)-1] == advance
		if w.isStepping {
			w.addStatement(w.statementFor(run, tr))
		} else if w.timers == byAdvance && !hasAdvanced {
			w.addStatement(advance)
		}
	default:
		w.isStepping = false
		w.addStatement(w.statementFor(run, tr))
	}
	if tr.crashAt == 0 {
		return
	}
	// The crash point is armed before the last statement, so it counts from there.
	at := tr.crashAt.point(w.program.names)
	for _, p := range w.points {
		if p.node == at.node && p.name == at.name {
			at.nth++
		}
	}
	w.insertBeforeLast(w.killAt(at))
}

// insertBeforeLast adds a statement that arms a fault of the last statement.
func (w *sequentialWriter) insertBeforeLast(line string) {
	w.lines = slices.Insert(w.lines, max(len(w.lines)-1, 0), line)
}

func (w *sequentialWriter) addStatement(line string) {
	w.lines = append(w.lines, line)
	w.points = nil
}

// addImmediate records the crash points of the last transition of run.
func (w *sequentialWriter) addImmediate(run *runner) {
	if w.isStepping {
		w.scriptWriter.addImmediate(run)
	}
	w.points = append(w.points, run.points...)
}
