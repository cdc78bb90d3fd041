package explore

import (
	"fmt"
	"slices"

	"conclave/engine"
	"conclave/repl/internal/rewind"
)

// worker expands states, that is, it computes their successors. It owns one runner (a live cluster
// with its sessions), which it moves from state to state by undoing and replaying transitions. The
// undoing is done by a rewind.Tape, which records changes to the runner's memory: Step returns the
// changes since the previous Step, Undo reverts such a step, and Back reverts the changes since the
// last one.
type worker struct {
	*search      // read-only during a round
	runner       *runner
	tape         *rewind.Tape
	fingerprints engine.Fingerprinter
	checkCache   engine.CheckCache
	savepoints   []savepoint    // the states on the path to the current one that can be restored
	route        []int32        // buffer of goTo: the states to replay, last first
	steps        []*rewind.Step // undo steps from the last savepoint to the states being expanded
	broken       bool           // it found a violation, so its engine may be in any state
}

type savepoint struct {
	state int32
	step  *rewind.Step // undoes the changes since the previous savepoint
}

// expansion holds the successors of a state.
type expansion struct {
	terminal   *terminalResult // non-nil for a terminal state
	isIdle     bool            // only timers and faults are enabled, and no crash is still due
	successors []successor
}

// successor is the state that a transition leads to.
type successor struct {
	by          transition
	fingerprint engine.Fingerprint
	checked     bool         // false if another worker claimed the state first
	failed      bool         // the violation is not a property of the fingerprint
	then        []transition // the transitions of applyUnbranched, taken after by
	answers     []newAnswer  // the results that the search has not recorded yet
	omitted     int32        // see Fingerprinter.Omitted
	needsProbes bool         // see search.needsProbes
	violation   string
	next        *expansion // its own expansion, if made by lookahead

	// problems is runner.problems in the state.
	problems []string
	// laterOutcomes has what becomes of the transactions for which by has returned OUTCOME_UNKNOWN.
	laterOutcomes []goal
}

func (s *search) newWorker() *worker {
	w := &worker{search: s, runner: s.replay(nil), savepoints: []savepoint{{state: -1}}}
	w.fingerprints.KeepsReadOnlyOrder = s.exact
	w.fingerprints.KeepsEventOrder = s.schedule.isBounded
	w.runner.disableJournal()
	w.tape = rewind.New(w.runner, w.runner.program, w.runner.stepInfo)
	return w
}

// initialStates returns the states after the setup: one for each choice of crashTarget, the node
// that will suffer the last crash (see search.crashTargets).
func (w *worker) initialStates() *expansion {
	x := &expander{worker: w, expansion: new(expansion), rank: rank{depth: -1}}
	for _, target := range w.crashTargets(w.options.Crashes) {
		x.restore()
		w.runner.setCrashTarget(target)
		x.recordSuccessor(transition{crashTarget: target})
	}
	return x.expansion
}

// backTo undoes all changes except the first steps entries of w.steps.
func (w *worker) backTo(steps int) {
	w.tape.Back()
	for _, step := range slices.Backward(w.steps[steps:]) {
		w.tape.Undo(step)
		w.tape.Free(step)
	}
	w.steps = w.steps[:steps]
}

// goTo moves the runner to state i. It rewinds to the nearest savepoint on the path to i and
// replays from there, adding a savepoint wherever the path branches to other unfinished states.
func (w *worker) goTo(i int32) {
	w.backTo(0)
	w.route = w.route[:0]
	for { // a state's index is larger than its parent's
		last := w.savepoints[len(w.savepoints)-1]
		if i == last.state {
			break
		} else if i > last.state {
			w.route, i = append(w.route, i), w.states[i].parent
			continue
		}
		w.tape.Undo(last.step)
		w.tape.Free(last.step)
		w.savepoints = w.savepoints[:len(w.savepoints)-1]
	}
	for k, next := range slices.Backward(w.route) {
		w.replayStep(next)
		if k > 0 && w.states[next].unfinished > 1 {
			w.savepoints = append(w.savepoints, savepoint{next, w.tape.Step()})
		}
	}
}

// replayStep applies the transitions that lead from a state's parent to the state.
func (w *worker) replayStep(i int32) {
	var err error
	if by := w.states[i].by; w.states[i].parent < 0 {
		w.runner.setCrashTarget(by.crashTarget)
	} else {
		err = w.runner.apply(by)
	}
	for _, tr := range w.then(i) {
		if err == nil {
			err = w.runner.apply(tr)
		}
	}
	if err != nil {
		panic("explore: replay diverged: " + err.Error())
	}
}

// expander holds the context of expanding one state.
type expander struct {
	*worker
	*expansion
	rank        rank
	used        faultCounts
	crashTarget uint8
	omitted     int32 // that of the state
	level       int   // how many of the worker's steps lead to the state
	dirty       bool  // the runner has left the state
}

// expand tries every transition that is enabled in the runner's current state.
func (w *worker) expand(r rank, omitted int32) *expansion {
	x := expander{worker: w, expansion: new(expansion), rank: r, used: w.runner.used,
		crashTarget: w.runner.crashTarget, omitted: omitted}
	regular, faults := x.enabled(make([]transition, 0, 12), make([]transition, 0, 6))
	// A path that has chosen a node to crash is not complete until that node has crashed.
	hasWork := slices.ContainsFunc(regular, func(tr transition) bool { return tr.kind != engine.TransitionTimer })
	x.isIdle = !hasWork && x.crashTarget == 0
	isTerminal := x.isIdle && len(regular) == 0
	count := len(regular) + len(faults)
	// If the runner will leave this state more than once, record a step to return to.
	mayRepeat := x.goals != nil || w.runner.awaitsOwnCrash || slices.ContainsFunc(x.nodes, x.mayCrash)
	if count > 1 || (count == 1 && (isTerminal || mayRepeat)) {
		w.steps = append(w.steps, w.tape.Step())
	}
	x.level, x.successors = len(w.steps), make([]successor, 0, count)
	if isTerminal {
		x.terminal, x.dirty = w.checkTerminal(r.from), true
		w.broken = x.terminal.violation != ""
	}
	for _, tr := range regular {
		x.try(tr)
	}
	for _, tr := range faults {
		x.tryFault(tr)
	}
	return x.expansion
}

// restore returns the runner to the state being expanded. The caller is about to leave that state
// again, so restore marks the runner dirty.
func (x *expander) restore() {
	if x.dirty {
		x.backTo(x.level)
	}
	x.dirty = true
}

// tryFault is like try, but tries a crash once for each choice of the next crash target.
func (x *expander) tryFault(tr transition) {
	if !tr.crashes() {
		x.try(tr)
		return
	}
	for _, tr.crashTarget = range x.crashTargets(x.options.Crashes - x.used.crashes - 1) {
		x.try(tr)
	}
}

// try applies a transition. If the budget allows a crash, it applies the transition again with a
// crash at each point that it reaches, and with each number of surviving unsynced records.
func (x *expander) try(tr transition) {
	points, lastTails := x.visit(tr)
	x.tryTornTails(tr, lastTails)
	for _, p := range points {
		if x.mayCrash(p.node) {
			for _, tr.crashTarget = range x.crashTargets(x.options.Crashes - x.used.crashes - 1) {
				tr.crashAt = crashSiteOf(p, x.runner.program.names)
				_, lastTails := x.visit(tr)
				x.tryTornTails(tr, lastTails)
			}
		}
	}
}

// distinctCrashPoints returns the crash points (protocol steps at which a node can be crashed) of
// the last transition that lead to distinct states. Only a node's externally visible effects
// (messages, results and log writes) survive its crash, so one point between two such effects is
// enough. A point before the first effect or after the last is equivalent to a crash before or
// after the transition, unless the transition is a client statement or a recovery.
func (run *runner) distinctCrashPoints(tr transition) (points []point) {
	after := run.effectsAfter
	for i, p := range run.points {
		external := tr.kind == runStatement || tr.kind == engine.TransitionRecover
		switch {
		case p.effects == after && !external: // same as a crash after the transition
		case p.effects == run.effectsBefore && !external: // same as a crash before it
		// No effect since the previous point, so a crash there is the same.
		case i > 0 && p.node == run.points[i-1].node && p.effects == run.points[i-1].effects:
		default:
			points = append(points, p)
		}
	}
	return points
}

// tryTornTails repeats a transition for each further choice of the unsynced records that survive its crashes.
// A sequential search tries none, because its scripts do not choose a seed.
func (x *expander) tryTornTails(tr transition, lastTails int) {
	if x.schedule.isSequential {
		return
	}
	for tails := 1; tails <= lastTails; tails++ {
		tr.tails = uint16(tails)
		x.visit(tr)
	}
}

// visit applies one transition and records the successor. It returns the crash points that are
// worth trying, and the last choice of tails for the transition's own crashes.
func (x *expander) visit(tr transition) (points []point, lastTails int) {
	if x.broken {
		return nil, 0
	}
	x.restore()
	if violation := x.runner.tryApply(tr); violation != "" {
		x.successors = append(x.successors,
			successor{by: tr, violation: violation, checked: true, failed: true})
		x.broken = true
		return nil, 0
	}
	switch {
	case tr.crashes() || !slices.ContainsFunc(x.nodes, x.mayCrash): // no crash can be added
	// An example prefers a crash at decision.logged to the equivalent one that an unsynced decision survives.
	case x.allPoints, x.goals != nil, x.schedule.isSequential:
		points = slices.Clone(x.runner.points)
	default:
		points = x.runner.distinctCrashPoints(tr)
	}
	lastTails = x.runner.lastTails
	unknown := x.openUnknownResults(tr)
	x.recordSuccessor(tr)
	for _, u := range unknown {
		if succ := &x.successors[len(x.successors)-1]; !x.broken {
			succ.laterOutcomes = append(succ.laterOutcomes, x.laterOutcomeOf(tr, u))
		}
	}
	return points, lastTails
}

// tryApply applies a transition, and returns an engine error or panic as a violation.
func (run *runner) tryApply(tr transition) (violation string) {
	defer func() {
		if r := recover(); r != nil {
			violation = fmt.Sprintf("the engine panicked: %v", r)
		}
	}()
	if err := run.apply(tr); err != nil {
		return err.Error()
	}
	return ""
}

// recordSuccessor records the runner's current state as a successor, and checks it if it is new.
func (x *expander) recordSuccessor(by transition) {
	w, run := x.worker, x.runner
	succ := successor{by: by}
	w.applyUnbranched(&succ)
	if succ.violation != "" {
		succ.checked = true
		succ.failed = true
		w.broken = true
		x.successors = append(x.successors, succ)
		return
	}
	succ.fingerprint = w.fingerprints.Of(run.cluster, run.clientState(), run.canStillCrash)
	succ.omitted = int32(w.fingerprints.Omitted())
	succ.answers = x.missing(run)
	succ.problems = slices.Clone(run.problems)
	next := rank{x.rank.depth + 1, x.rank.from}
	if _, known := x.seen[succ.fingerprint]; !known && x.claims.claim(succ.fingerprint, next) {
		succ.checked, succ.violation = true, w.checkState()
		// With lookahead, expand the new state at once, but only one level ahead (lookahead.go).
		w.broken = succ.violation != ""
		looksAhead := x.lookahead && x.rank.depth == x.depth
		if !w.broken && looksAhead && !x.isPollDue() {
			succ.next = w.expand(next, succ.omitted)
		}
	} else if succ.omitted > x.omitted {
		// The fingerprint leaves out a part of the history that only this path may have.
		if violation := w.checkState(); violation != "" {
			succ.checked, succ.failed, succ.violation, w.broken = true, true, violation, true
		}
	}
	x.successors = append(x.successors, succ)
}

// enabled appends the enabled transitions, with faults and recoveries in a separate list.
func (x *expander) enabled(regular, faults []transition) (_, _ []transition) {
	run := x.runner
	for i := range run.threads {
		if run.canRunNext(i) {
			regular = append(regular, transition{kind: runStatement, thread: uint8(i)})
		}
	}
	o := x.options
	for _, m := range run.cluster.Explorer().Transitions() {
		tr := pack(m, run.program.names)
		regular = append(regular, tr)
		if m.Kind == engine.TransitionDeliver && x.used.drops < o.Drops {
			tr.kind = engine.TransitionDrop
			faults = append(faults, tr)
		}
		if m.Kind == engine.TransitionDeliver && x.used.dups < o.Dups {
			tr.kind = engine.TransitionDup
			faults = append(faults, tr)
		}
	}
	live := run.cluster.LiveNodes()
	for _, n := range x.nodes {
		if x.mayCrash(n) && slices.Contains(live, n) {
			faults = append(faults, transition{kind: engine.TransitionKill, node: nodeNumber(n, run.program.names)})
		}
	}
	for _, n := range run.crashed {
		if !slices.Contains(live, n) {
			faults = append(faults, transition{kind: engine.TransitionRecover, node: nodeNumber(n, run.program.names)})
		}
	}
	return run.applySchedule(regular, faults)
}

// mayCrash reports whether a transition from this state may crash the node.
func (x *expander) mayCrash(node string) bool {
	isTarget := x.crashTarget != 0 && x.runner.program.names.Name(int(x.crashTarget)) == node
	return isTarget || x.mayInjectAnywhere(x.used)
}

// maxUnbranched bounds a sequence of transitions without a stored state, which a service could continue forever.
const maxUnbranched = 1000

// applyUnbranched applies transitions for as long as the search need not try another in their place, and adds them
// to succ. Those are independent ones, or with a budget of delays, forced ones. It stops early at a wrong result,
// and in a state that needs the deadlock probes.
func (w *worker) applyUnbranched(succ *successor) {
	find := w.findIndependent
	if w.schedule.isBounded {
		find = (*runner).findForced
	} else if !w.reduce {
		return
	}
	for w.runner.wrongResult() == "" && succ.violation == "" {
		succ.needsProbes = w.reductions.SkipProbes && w.runner.cluster.Explorer().NeedsProbes()
		if succ.needsProbes || len(succ.then) == maxUnbranched {
			return
		}
		tr, found := find(w.runner)
		if !found {
			return
		}
		succ.then = append(succ.then, tr)
		succ.violation = w.runner.tryApply(tr)
	}
}
