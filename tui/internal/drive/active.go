package drive

import (
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/session"
)

// stmtKind says where a statement comes from, which decides how it is stepped and what follows its
// end.
type stmtKind uint8

const (
	// A standaloneStmt is from the user or the driver, and nothing follows it. It usually runs at
	// once. It is active when Back re-enters it to undo only its last event, or when Step fires a
	// timer because a range lacks a leader.
	standaloneStmt stmtKind = iota
	playedStmt              // from the prompt; it plays, and the rest of its line follows
	scriptStmt              // the rest of its group follows
	clockStmt               // no statement, but the clock
)

// activeStmt is a statement that runs event by event. Undo entries share it, so a later action
// changes only a copy.
type activeStmt struct {
	kind          stmtKind
	st            lang.Statement
	journalPos    session.Mark // the position of the journal before it
	firstActionID int          // finds the undo entry from before the user typed it

	interleaved bool // the user has entered another statement since it started
	// intervention is the first of those statements that has changed the cluster, such as "KILL
	// n1".
	intervention string

	group stmtGroup // of a scriptStmt
	line  typedLine // of a playedStmt: the statement, and those after it
	// changeBaseline is the action that has started a playedStmt. Its rerun marks the changes since
	// then.
	changeBaseline actionRecord
}

// activeRun is the active statement, and how far it has come.
type activeRun struct {
	active       *activeStmt // nil if there is none
	numEventsRun int
	// eventStart is the Seq at which the engine began to handle its latest message, sync or timer.
	eventStart uint64
	// pending has the events and timers that are left, and the crash point that was reached. It is
	// updated only if skipsRetries.
	pending pendingWork
	// activeResult tells whether the statement has failed, which skips the rest of its line.
	activeResult activeResult
}

// is reports whether stmt, which may be nil, is of a kind.
func (stmt *activeStmt) is(kind stmtKind) bool { return stmt != nil && stmt.kind == kind }

// isPromptLineOrClock reports whether stmt, which may be nil, is of a kind that also stops within
// events.
func (stmt *activeStmt) isPromptLineOrClock() bool {
	return stmt.is(playedStmt) || stmt.is(clockStmt)
}

// isSchedule reports whether stmt, which may be nil, is a PLAY.
func (stmt *activeStmt) isSchedule() bool { return stmt != nil && isA[play.Stmt](stmt.st.Node) }

// isRunStmt reports whether stmt is RUN, which continues from a breakpoint. The driver steps
// through its events first, and executes it last.
func (stmt *activeStmt) isRunStmt() bool { return isA[lang.Run](stmt.st.Node) }

// skipsRetries reports whether the active statement runs at once through timer retries. A script
// shows every event, unless the user has changed the cluster at any time since the script began
// (intervened).
func (d *Driver) skipsRetries() bool {
	return d.active.isPromptLineOrClock() || (d.active != nil && d.intervened)
}

// isSteppable reports whether st can be run event by event: it causes events, and its own effect is
// the same under AUTO ON and AUTO OFF. Inspection statements, statements that control time, and
// statements that run other statements cannot. The statement table marks the steppable ones with
// lang.Steps.
func isSteppable(st lang.Stmt) bool {
	switch st := st.(type) {
	case lang.Kill:
		// With a crash point, KILL only arms a later crash.
		return st.Point == ""
	case lang.Run:
		// RUN FOR controls time.
		return !st.HasFor
	}
	return hasTrait(st, lang.Steps)
}

// canStep reports whether stmt can run event by event in the current state. Under AUTO OFF, for
// example, the script steps through the events itself.
func (d *Driver) canStep(stmt *activeStmt) bool {
	c := d.sess.Cluster()
	switch {
	case stmt.is(scriptStmt) && d.script.isHidden(stmt.st):
		return false
	case !isSteppable(stmt.st.Node), !c.Auto():
		return false
	case c.Paused() && !stmt.isRunStmt():
		// At a breakpoint, only RUN runs events.
		return false
	case !c.Paused() && stmt.isRunStmt():
		// Elsewhere, RUN has none to run.
		return false
	case !stmt.isRunStmt() && d.sess.Stepping():
		// An earlier statement waits for STEP, and would advance too.
		return false
	}
	switch st := stmt.st.Node.(type) {
	case lang.Split:
		// SPLIT runs events itself to move a replica, or to inquire about the holder of a lock.
		allLocks, _ := c.LockViews("")
		movesReplica := st.HasNode && len(c.Groups()) > 0
		return len(allLocks) == 0 && !movesReplica
	case lang.Rollback, lang.Recover, lang.Heal, lang.Run:
		// While the statement's own session is waiting, stepping would change the run: ROLLBACK
		// runs events itself, and the other three would return their results in a different order.
		return len(d.client(stmt.st.Session).Waits) == 0
	}
	return true
}

// startStepwise starts a statement that will be run event by event.
func (d *Driver) startStepwise(stmt *activeStmt) {
	stmt.journalPos = d.sess.Mark()
	d.active = stmt
	d.numEventsRun = 0
	d.pending = pendingWork{}
	d.eventStart = d.nextSeq()
	if stmt.isRunStmt() {
		// Move past the breakpoint.
		d.stepEvent()
		return
	}
	d.executeControl(lang.Auto{On: false})
	start := d.nextSeq()
	d.execute(stmt.st, stmt.kind)
	d.revisit.trackLatestCommit(d.sess.Cluster(), stmt, start)
	d.completeIfIdle()
}

// stepEvent runs the next event of the active statement.
func (d *Driver) stepEvent() {
	var control lang.Stmt = oneStep
	d.pending.noteNextStep()
	if d.active.isPromptLineOrClock() {
		// The clock does not begin with startStepwise.
		Player{d}.switchAutoOffForClock()
		control = Player{d}.nextControl()
	}
	// A control statement that runs no event shows that the active statement has ended, unless it
	// only lets time pass or starts the next operation of a schedule.
	needsNoEvent := isA[lang.Advance](control)
	if isBetweenScheduleSteps(d.sess) {
		needsNoEvent = true
		// Playback speeds up as this count grows, and each step of a schedule must start slowly.
		d.numEventsRun = 0
	}
	before := d.sess.Cluster().EventCount()
	start := d.nextSeq()
	d.executeControl(control)
	d.revisit.trackLatestCommit(d.sess.Cluster(), d.active, start)
	d.numEventsRun++
	if hadNoEventLeft := d.sess.Cluster().EventCount() == before && !needsNoEvent; hadNoEventLeft {
		d.complete()
		return
	}
	d.completeIfIdle()
}

// completeIfIdle notes where the active statement is, and completes it if the cluster is at a
// breakpoint, or if no foreground event is left and no statement is waiting for STEP.
func (d *Driver) completeIfIdle() {
	c := d.sess.Cluster()
	// Only a statement that skips retries must tell them from a timer's first round.
	if d.skipsRetries() {
		d.pending.observe(d.sess)
	}
	if d.active.isSchedule() {
		d.scheduleStop.noteIfReached(d.sess)
	}
	if d.active.is(clockStmt) {
		Player{d}.stopClockIfDone()
	} else if d.atBreakpoint() || (c.IsQuiescent() && !d.sess.Stepping()) || d.isOutlastedByElections() {
		d.complete()
	}
}

// isOutlastedByElections reports whether the active statement has shown enough of elections that may
// never end. Its remaining events then run at once, under the cluster's limit on waiting.
func (d *Driver) isOutlastedByElections() bool {
	return d.numEventsRun >= maxStepsWithoutProgress && d.Electing()
}

// complete ends the active statement, and runs what follows it.
func (d *Driver) complete() {
	stmt, p := d.active, Player{d}
	switch stmt.kind {
	case clockStmt:
		p.stopClock()
	case standaloneStmt:
		d.endStepwise()
	case playedStmt:
		// A rerun includes the rest of the line.
		hasRerun := !stmt.interleaved && p.maybeRerun(stmt)
		if !hasRerun {
			d.endStepwise()
			p.runRest(stmt)
		}
	case scriptStmt:
		d.endStepwise()
		// The script panel shows "waits for ..." beside a blocked statement.
		d.recordAnswerIfBlocked(stmt)
		d.nextStmt = stmt.group.stmt + 1
		// Run the statement's EXPECTs.
		d.runTo(stmt.group.to)
		// The user may have typed a fault, after which the transaction needs a timeout to end.
		if stmt.interleaved {
			p.maybeStartClock()
		}
	}
}

// endStepwise lets events run by themselves again. It removes the driver's control statements from
// the journal, unless they are needed to replay a statement of the user at the right moment.
func (d *Driver) endStepwise() {
	stmt := d.active
	// Executing RUN now would run past the new breakpoint.
	hitBreakpoint := stmt.isRunStmt() && d.atBreakpoint()
	eventsBefore := d.sess.Cluster().EventCount()
	if !stmt.isRunStmt() {
		d.executeControl(lang.Auto{On: true})
	} else if !hitBreakpoint {
		d.execute(stmt.st, stmt.kind)
	}
	d.active = nil
	// Without the steps, a replay would stop waiting at another event.
	_, hasStalled := d.sess.Cluster().Tooling().StallSince(eventsBefore)
	if stmt.interleaved || hasStalled {
		return
	}
	d.sess.Unsteer(stmt.journalPos)
	d.resultLog = d.resultLog.Rebase(d.sess.Entered())
	if hitBreakpoint {
		// Done journals RUN without executing it.
		d.sess.Done(stmt.st, d.sourceFileOf(stmt.kind), d.handleResult)
	}
}
