package drive

import (
	"slices"

	"conclave/engine/tooling"
	"conclave/repl/lang"
	"conclave/repl/result"
	"conclave/repl/session"
)

// Next finishes the active statement, or else runs the script's next step. Without either, it runs
// pending events or an election. It reports whether there was anything to do.
func (d *Driver) Next() bool {
	// A lesson that the user has run at the REPL starts again with the first move forward.
	d.maybeLoadLessonToReplay()
	switch {
	case d.isRevisiting():
		Player{d}.endRevisit()
	case d.active != nil:
		d.pushUndo()
		stmt := d.active
		for d.active != nil && !d.interrupted.Load() {
			d.stepEvent()
		}
		// A paragraph's caption describes all its results, so the rest of it runs too, as do the
		// recorded steps of a saved run. Other scripts stop here.
		hasRest := d.script.byParagraph || d.IsInRecordedSteps()
		if stmt.is(scriptStmt) && hasRest && d.continuesAfter(stmt.group) {
			d.runRestOfStep(stopNowhere)
		}
	case d.failed != nil:
		return false
	case d.nextStmt < len(d.script.stmts):
		d.runRestOfStepAsAction(stopNowhere)
	case d.hasPendingEvents():
		d.pushUndoAtStepStart()
		d.execute(lang.Statement{Node: lang.Run{}}, standaloneStmt)
	case d.Electing():
		d.runElection()
	default:
		return false
	}
	return true
}

// Step runs one event. If no statement is active, it starts the next group and stops before the
// first event. It reports whether there was anything to do.
func (d *Driver) Step() bool {
	// A PLAY now shows its single messages, until the user moves by its operations again.
	d.lastMovedBy = byEvent
	defer d.pauseAtErrors()()
	d.maybeLoadLessonToReplay()
	switch {
	case d.active.isPromptLineOrClock(), d.isRevisiting():
		Player{d}.Step()
	case d.maybeAdvanceElectionTimers():
		// In the Raft view, a step may only let some time pass.
	case d.active != nil:
		// Run one event and, after an intervention, the timer retries that follow it.
		Player{d}.stepSkippingTimerRetries()
	case d.failed != nil:
		return false
	case d.nextStmt < len(d.script.stmts):
		d.runRestOfStepAsAction(stopAtFirstStmt)
	case d.hasPendingEvents():
		d.pushUndo()
		d.executeControl(oneStep)
	case d.Electing():
		d.stepElection()
	default:
		return false
	}
	return true
}

// Go calls Next at most maxSteps times, without stopping at PAUSE. It stops early on Interrupt or a
// failure, and reports whether there is more to run. Under `conclave dash`, it also stops before it
// passes an error.
func (d *Driver) Go(maxSteps int) bool {
	d.maybeLoadLessonToReplay()
	defer d.pauseAtErrors()()
	for range maxSteps {
		isDone := d.Ended() && !d.hasPendingEvents()
		if isDone || !d.Next() || d.interrupted.Load() {
			return false
		}
		// The events that are still pending would replace a table with which the script ends.
		endsWithTable := d.Ended() && d.tables != nil
		if d.errorAhead() != nil || endsWithTable {
			break
		}
	}
	return !d.Ended() && d.failed == nil
}

var oneStep = lang.Step{N: lang.N(1)}

// runsEventsAutomatically reports whether neither AUTO OFF nor a breakpoint holds the cluster's
// events back.
func (d *Driver) runsEventsAutomatically() bool {
	c := d.sess.Cluster()
	return c.Auto() && !c.Paused()
}

// hasPendingEvents reports whether events are waiting for STEP or RUN because of AUTO OFF or a
// breakpoint.
func (d *Driver) hasPendingEvents() bool {
	c := d.sess.Cluster()
	stmtWaitsForStep := d.sess.Stepping()
	return !d.runsEventsAutomatically() &&
		(stmtWaitsForStep || !c.IsQuiescent() || len(c.Messages()) > 0)
}

// stopAtFirstStmt and stopNowhere are arguments for runRestOfStep.
func stopAtFirstStmt(*activeStmt) bool { return true }
func stopNowhere(*activeStmt) bool     { return false }

// runRestOfStepAsAction is runRestOfStep as an action of its own.
func (d *Driver) runRestOfStepAsAction(stopsAt func(*activeStmt) bool) {
	entry := d.pushUndo()
	// Step may have stopped between two groups of one step.
	entry.startsStepOrLine = d.script.stepBegin(d.nextStmt) == d.nextStmt && !d.IsInRecordedSteps()
	entry.stmtRunAtOnce = d.runRestOfStep(stopsAt)
}

// runRestOfStep runs the rest of the script's step. At a statement that can run event by event and
// that stopsAt selects, it only starts the statement, and returns. It also returns before a recorded
// step that stopsAt selects. Its result is the last statement that it has run whole, so that Back can
// run it again event by event; it is nil if that statement cannot run that way.
func (d *Driver) runRestOfStep(stopsAt func(*activeStmt) bool) (lastSteppable *activeStmt) {
	for more := true; more; {
		// The group before may have ended with the PAUSE of a stale caption.
		d.isAtPauseStmt = false
		g := d.script.groupAt(d.nextStmt)
		// A statement's group may begin with an empty SAY, which clears the caption.
		d.runCaption(g)
		if !g.isCaption() {
			stmt := &activeStmt{st: d.script.stmts[g.stmt], kind: scriptStmt, group: g}
			switch {
			case !d.canStep(stmt):
				lastSteppable = nil
			case stopsAt(stmt):
				d.startStepwise(stmt)
				return lastSteppable
			default:
				lastSteppable = stmt
			}
			// A note of the group before, such as "still stopped", may no longer hold.
			if d.action.notice != result.SubstitutionNote {
				d.action.notice = ""
			}
			d.execute(stmt.st, scriptStmt)
			d.nextStmt = g.stmt + 1
		}
		d.runTo(g.to)
		more = d.continuesAfter(g) && !d.stopsAtRecordedStep(stopsAt)
	}
	return lastSteppable
}

// stopsAtRecordedStep reports whether the next statement is a recorded step that stopsAt selects.
func (d *Driver) stopsAtRecordedStep(stopsAt func(*activeStmt) bool) bool {
	if d.script.roleOf(d.nextStmt) == notRecorded {
		return false
	}
	st := d.script.stmts[d.nextStmt]
	return isPlaybackStep(st.Node) && stopsAt(&activeStmt{st: st, kind: scriptStmt})
}

// continuesAfter reports whether the key press that has run g also runs the next group.
func (d *Driver) continuesAfter(g stmtGroup) bool {
	if d.pausesAtErrors && d.errorAhead() != nil {
		return false
	}
	// An error is worth a key press, as when an INVARIANT is violated from the start. The recorded steps
	// after a fault are part of that press.
	stopsForError := d.stepHasError() && !d.script.continuesKeyPress(g.to)
	passesStep := d.script.runsWithNextStep(g, d.caption.isStale) && g.to != d.seekTarget && !stopsForError
	return (d.script.joinsNext(g) || passesStep) && d.failed == nil && !d.interrupted.Load()
}

// stepHasError reports whether a statement of the latest step has failed.
func (d *Driver) stepHasError() bool {
	hasFailed := func(r *session.Result) bool { return r.Error != nil }
	return slices.ContainsFunc(lastN(d.recentResults, d.numStepResults), hasFailed)
}

// runTo runs the EXPECTs and PAUSEs that remain in a group, up to index to.
func (d *Driver) runTo(to int) {
	for d.nextStmt < to && d.failed == nil {
		st := d.script.stmts[d.nextStmt]
		if isPause(st) {
			d.isAtPauseStmt = true
		}
		d.execute(st, scriptStmt)
		d.nextStmt++
	}
	if d.Ended() && d.failed == nil && !d.intervened {
		d.checkEnd()
	}
}

// checkEnd fails the finished script if it left an error that no EXPECT matched, or an armed crash
// point that was never reached.
func (d *Driver) checkEnd() {
	if d.script.isSaved() {
		d.sess.Tooling().EndScript(tooling.UserFollows)
		// A difference has just halted the sessions, but the user may continue.
		d.setErrorPolicy(standaloneStmt)
	}
	if d.firstDifference() != nil {
		return
	}
	d.sess.Tooling().PassOpenErrors()
	// Pending returns the failures that the end of the input would cause.
	for _, failure := range d.sess.Pending() {
		if failure.File == d.script.Name {
			d.failed = &failure
			return
		}
	}
}

// atBreakpoint reports whether the cluster is stopped at a breakpoint, and STEP has not moved past
// it.
func (d *Driver) atBreakpoint() bool {
	breakpoint, isPaused := d.sess.Cluster().PausedAt()
	return isPaused && breakpoint.Now
}
