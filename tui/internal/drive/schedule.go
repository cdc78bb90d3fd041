package drive

import (
	"slices"
	"strings"

	"conclave/engine"
	"conclave/engine/errcode"
	"conclave/engine/view"
	"conclave/repl/lang"
	"conclave/repl/lang/play"
	"conclave/repl/session"
	"conclave/tui/internal/scene"
)

// This file describes the schedule that PLAY runs, with the state of each of its steps. A step may
// have to wait, so they can run in another order than they were written in. PLAY reports that order
// as its value.

// isPlayResult reports whether r is the result of a PLAY that has run as far as it can, and so has
// the order.
func isPlayResult(r *session.Result) bool { return isA[play.Stmt](r.Stmt) && r.HasValue }

// isScheduleStep reports whether r is the result of a step of PLAY. r.By names what has run a
// statement for the user, and r.Subject is then the step's text, such as r1(A).
func isScheduleStep(r *session.Result) bool { return r.By == play.By && r.Subject != "" }

// shownPlay returns the latest PLAY, or nil. When all its steps are finished, it is shown only
// until another statement changes the cluster.
func (d *Driver) shownPlay() *play.View {
	v := d.sess.Tooling().Playing()
	// IsOver is also set if no PLAY has run.
	if v.IsOver && d.lastPlayResult() == nil {
		return nil
	}
	return &v
}

func (b *sceneBuilder) schedule() (s scene.Schedule) {
	if b.play == nil {
		return s
	}
	d := b.driver
	if r := d.lastPlayResult(); r != nil {
		order, finalValues := r.Value.S, r.Told
		s.Order = sanitizeTo(order, 2*maxDetailLen)
		s.Values = sanitizeTo(strings.Join(finalValues, "; "), maxDetailLen)
	}
	for i, e := range b.play.Entries {
		// A schedule stop is a pause between two steps.
		isRunning := i == b.play.Running && !d.isAtScheduleStop()
		step := scene.ScheduleStep{
			Text:      sanitize(e.String()),
			State:     e.State,
			Failure:   e.Failure,
			IsCurrent: i == b.play.Next || isRunning,
		}
		// Value is the 5 of a step such as w1(A=5), whose text already shows it.
		if e.Result != e.Value {
			step.Result = sanitize(e.Result)
		}
		// The textbook's result is that without concurrency control.
		if e.DiffersFromTextbook() {
			step.Result += " (textbook: " + sanitize(e.Textbook) + ")"
		}
		// A step runs even if its value cannot be computed. Problem then says why, in the row of
		// the final values.
		if e.Problem != "" && e.State == play.Done && s.Values == "" {
			s.Values = sanitizeTo(e.Problem, maxDetailLen)
		}
		// The schedule shows the wait, so the session needs no row for it.
		if e.State == play.Waiting {
			s.Sessions = append(s.Sessions, e.Session())
		}
		s.Steps = append(s.Steps, step)
	}
	// The session that waits for the PLAY itself needs no row either.
	if d.active.isSchedule() {
		s.Sessions = append(s.Sessions, b.play.Session)
	}
	s.ShowsMessages = b.isAboutMessages()
	return s
}

// isAboutMessages reports whether the sequence diagram explains the latest step of PLAY best. It
// does if the user is inside the step or moves event by event. Otherwise a wait-for graph has
// priority, and without one the diagram is shown if the step has met a fault or has left a
// transaction prepared. b.play.From is the step's first trace event.
func (b *sceneBuilder) isAboutMessages() bool {
	d := b.driver
	isInsideStep := d.active != nil && !d.isAtScheduleStop()
	movesByEvent := d.active != nil && d.lastMovedBy == byEvent
	if isInsideStep || movesByEvent {
		return true
	}
	if hasWaitGraph := len(b.currentWaits()) > 0 || len(b.victims) > 0; hasWaitGraph {
		return false
	}
	_, linkFaults := b.c.Network()
	meetsFault := func(e engine.TraceView) bool {
		commitsDuringLinkFault := e.MessageType() == view.MsgPrepare && len(linkFaults) > 0
		isVotedNo := e.Reason() == view.ReasonVotedNo
		return isCrashRestartOrLoss(&e) || commitsDuringLinkFault || isVotedNo
	}
	hasFault := b.play.HasFailedByFault || slices.ContainsFunc(b.traceFrom(b.play.From), meetsFault)
	hasUnfinishedCommit := len(b.prepared) > 0
	return hasFault || hasUnfinishedCommit
}

// isShownBySchedule reports whether r is a step of the schedule that needs no row among the
// results. A step that has failed needs a row for its reason, unless the wait-for graph has shown
// that reason.
func isShownBySchedule(r *session.Result) bool {
	if !isScheduleStep(r) {
		return false
	}
	// An abort between two steps comes as the result of a STATUS query. It needs a row, because no
	// step could show it.
	isAbortBetweenSteps := isA[lang.Status](r.Stmt)
	return r.Error == nil || (r.Error.Code == errcode.Deadlock && !isAbortBetweenSteps)
}

// lastPlayResult returns the result of the latest PLAY, which the schedule shows in place of a row
// among the results. It returns nil once the run has gone on, or SCHEDULE has shown another
// schedule.
func (t *transcript) lastPlayResult() *session.Result {
	for _, r := range slices.Backward(t.recentResults) {
		if isPlayResult(r) {
			return r
		}
		if !isInspection(r.Stmt) || isScheduleAnalysis(r) {
			break
		}
	}
	return nil
}
