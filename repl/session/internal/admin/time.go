package admin

import (
	"fmt"
	"math"
	"slices"
	"time"

	"conclave/engine"
	"conclave/repl/diagnosis"
	"conclave/repl/lang"
	"conclave/repl/lang/warning"
	"conclave/repl/result"
	"conclave/repl/session/internal/errs"
	"conclave/repl/session/internal/stmt"
	"conclave/util/text/phrase"
)

// Auto runs AUTO. ON resumes the statements that wait for STEP, unless the cluster is at a
// breakpoint.
func (a *Admin) Auto(call *stmt.Call, st lang.Auto) *result.Error {
	call.Result.Time = time.Duration(a.cluster.Now())
	a.cluster.SetAuto(st.On)
	if st.On && !a.cluster.Paused() && !a.Host.RecordStop(a.cluster.Run(0)) {
		call.Note("interrupted: RUN continues")
	}
	if _, held := a.cluster.PausedAt(); st.On && held {
		call.Note("stopped at a breakpoint: RUN continues")
	}
	return nil
}

// Break sets a breakpoint.
func (a *Admin) Break(call *stmt.Call, st lang.Break) *result.Error {
	node := stmt.OptionalNode(st.HasNode, st.Node, a.names())
	err := a.act(call, func() error { return a.cluster.Break(node, st.Point) })
	if err == nil {
		a.breakpoints = append(a.breakpoints, warning.Trigger{Node: node, Point: st.Point, IsBreakpoint: true})
	}
	return suggestPoint(err, st.Point)
}

// BreakClear removes all breakpoints.
func (a *Admin) BreakClear(call *stmt.Call, _ lang.BreakClear) *result.Error {
	a.cluster.BreakClear()
	a.breakpoints = nil
	if _, held := a.cluster.PausedAt(); held {
		call.Note("still stopped at a breakpoint: RUN continues")
	}
	return nil
}

const nothingToStep = "nothing is in flight, and no statement waits for a timer"

// Step runs the next n events, and describes each.
func (a *Admin) Step(call *stmt.Call, st lang.Step) *result.Error {
	if st.HasNode {
		return a.stepNode(call, st)
	}
	n := int(min(st.N.V, math.MaxInt32))
	describe := a.eventDescriber(call)
	// v.Taken is the number of events run, and v.Whole is false if the user interrupted. RecordStop
	// journals an interruption and returns its argument.
	v := a.cluster.Step(n)
	sentences := describe(v)
	switch {
	case !a.Host.RecordStop(v.Whole):
		call.Note("interrupted after " + phrase.Count(v.Taken, "event"))
	case v.Taken == 0:
		sentences = []string{nothingToStep}
	case v.Taken < n:
		sentences = append(sentences, "nothing is left to do after "+phrase.Count(v.Taken, "event"))
	}
	call.Tell(sentences...)
	return nil
}

// eventDescriber returns a function that describes the events that run next. The first may be the rest
// of a paused event.
func (a *Admin) eventDescriber(call *stmt.Call) func(engine.StepView) []string {
	// Describing the events of a large statement takes longer than running them.
	if call.IsSteered {
		return func(engine.StepView) []string { return nil }
	}
	held, _ := a.cluster.PausedAt()
	isAtStop := a.cluster.Tooling().AtStop()
	return func(v engine.StepView) []string {
		sentences := a.describeEvents(call, v.Lines...)
		if len(sentences) > 0 && held.Now {
			sentences[0] = "continuing from the breakpoint"
		} else if len(sentences) > 0 && isAtStop {
			sentences[0] = "continuing the event"
		}
		return sentences
	}
}

// describeEvents is diagnosis.Happened. It marks the crash points that were merely passed, which linear text omits.
func (a *Admin) describeEvents(call *stmt.Call, events ...uint64) []string {
	if len(events) > 0 {
		call.Result.ScreenOnly = diagnosis.PassedPoints(a.cluster, events[0], a.hasBreakpoint)
	}
	return diagnosis.Happened(a.cluster, events...)
}

func (a *Admin) hasBreakpoint(node, point string) bool {
	return slices.ContainsFunc(a.breakpoints, func(b warning.Trigger) bool {
		return b.Point == point && (b.Node == "" || b.Node == node)
	})
}

// stepNode runs the next local event of a node, or fires one of its timers.
func (a *Admin) stepNode(call *stmt.Call, st lang.Step) *result.Error {
	var v engine.StepView
	var err error
	switch {
	case st.Range != "":
		v, err = a.cluster.StepTimer(a.name(st.Node), "election", st.RangeNumber())
	case st.Timer == "":
		v, err = a.cluster.StepNode(a.name(st.Node))
	default:
		v, err = a.cluster.StepTimer(a.name(st.Node), st.Timer, uint64(st.Txn))
	}
	switch {
	case err != nil:
		return adviseRepeat(call, errs.From(err))
	case v.Taken > 0:
		call.Tell(a.describeEvents(call, v.Lines...)...)
	case st.Range != "":
		call.Tell(fmt.Sprintf("no timer of %s runs on %s", st.Range, a.name(st.Node)))
	case st.Timer != "":
		call.Tell(fmt.Sprintf("no %s of %s runs on %s", st.Timer, st.Txn, a.name(st.Node)))
	default:
		call.Tell(a.name(st.Node) + " has nothing to do: no returned message and no pending sync")
	}
	return nil
}

// Run runs events until none is left in the foreground, or for a given time.
func (a *Admin) Run(call *stmt.Call, st lang.Run) *result.Error {
	defer a.ReportChanges(&call.Result, nil, a.Nodes())
	before := a.cluster.EventCount()
	var completed bool
	switch {
	case st.HasFor:
		completed = a.cluster.RunFor(st.For.D)
	// No statement waits for the election after LOGS. The longest timeout is twice the setting, and the votes and
	// the repairs take less than that again.
	case a.cluster.Tooling().IsClockHeld():
		completed = a.cluster.RunFor(4 * a.cluster.RaftViews("", 1)[0].Election)
	default:
		completed = a.cluster.Run(0)
	}
	if !a.Host.RecordStop(completed) {
		call.Note("interrupted: RUN continues")
	}
	call.Tell(a.describeProgress(before))
	return nil
}

// Advance advances virtual time, running every event that falls due.
func (a *Admin) Advance(call *stmt.Call, st lang.Advance) *result.Error {
	defer a.ReportChanges(&call.Result, nil, a.Nodes())
	before := a.cluster.EventCount()
	if _, held := a.cluster.PausedAt(); held {
		call.Note("time does not advance at a breakpoint: RUN continues")
	}
	if !a.Host.RecordStop(a.cluster.Advance(st.By.D)) {
		call.Note("interrupted")
	}
	call.Tell(a.describeProgress(before))
	return nil
}

func (a *Admin) describeProgress(before uint64) string {
	return fmt.Sprintf("%s, now at %s", phrase.Count(int(a.cluster.EventCount()-before), "event"),
		time.Duration(a.cluster.Now()))
}

// StepTimer runs STEP TIMER, which can start an election that no statement waits for.
func (a *Admin) StepTimer(call *stmt.Call, _ lang.StepTimer) *result.Error {
	describe := a.eventDescriber(call)
	v := a.cluster.StepOrAdvance()
	a.Host.RecordStop(v.Whole)
	if v.Taken == 0 {
		call.Tell("nothing is in flight, and no timer is running")
	}
	call.Tell(describe(v)...)
	return nil
}

// StepPoint runs STEP POINT.
func (a *Admin) StepPoint(call *stmt.Call, _ lang.StepPoint) *result.Error {
	describe := a.eventDescriber(call)
	v := a.cluster.Tooling().StepPoint()
	a.Host.RecordStop(v.Whole)
	if v.Taken == 0 {
		call.Tell(nothingToStep)
	}
	call.Tell(describe(v)...)
	return nil
}
