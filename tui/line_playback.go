package tui

import (
	"cmp"
	"slices"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/drive"
)

// This file starts, pauses and steps the line in flight. line_timing.go sets its pace. A full queue
// of jobs drops further steps, as from a key that is held down, but never a statement or a setting.

// maxPlayedStatements is the length of the longest line that plays. A longer one runs at once.
const maxPlayedStatements = 12

// hasLineInFlight reports whether a line is playing or paused. Right after Enter it may report true
// for a line that turns out to have no events.
func (m *model) hasLineInFlight() bool { return m.playback.state.hasLine() }

// playLine runs a line from the prompt. A statement that is still playing is finished first. One
// that is paused stays where it is, so the new line intervenes in it, unless that line needs the
// cluster to itself.
func (m *model) playLine(line drive.Line) tea.Cmd {
	if m.load != nil {
		// The running LOAD takes the statements.
		return m.runAtOnce(line.Stmts)
	}
	needsIdleCluster := slices.ContainsFunc(line.Stmts, drive.NeedsIdleCluster)
	line.Intervenes = m.playback.state == linePaused && !needsIdleCluster
	line.IsLong = len(line.Stmts) > maxPlayedStatements
	// A line has at least one statement.
	_, goesBack := line.Stmts[len(line.Stmts)-1].Node.(lang.Back)
	switch {
	case line.Intervenes:
		m.resumeOnFault(line.Stmts)
	case goesBack:
		// BACK may end in the middle of an earlier line, which must not play on.
		m.playback.switchToLine(linePaused)
	default:
		_, spreads := line.Stmts[len(line.Stmts)-1].Node.(lang.Spread)
		isSuggestedCommit := m.prompt.firstCommit.exists() && line.Text == m.prompt.firstCommit.line
		m.lineProgress = lineProgress{pausesAtCommit: isSuggestedCommit || spreads}
		m.playback.switchToLine(linePlaying)
	}
	cmd := m.submitLine(line)
	if goesBack {
		m.playback.beginPause()
	}
	return cmd
}

// playShortcut runs the statement of a key or a click. A pause stays, so that further faults can
// follow.
func (m *model) playShortcut(line drive.Line) tea.Cmd {
	if !m.hasLineInFlight() {
		return m.playLine(line)
	}
	line.Intervenes = true
	// The line's time limit starts again.
	m.lineProgress = lineProgress{}
	return m.submitLine(line)
}

func (m *model) submitLine(line drive.Line) tea.Cmd {
	m.prompt.followsRefusal = false
	m.uncoverPicture()
	m.faultTimeLimit.restartOnFault(line.Stmts)
	pause := m.playback.pause
	return m.submitEvenIfQueueFull(func(d *drive.Driver) error {
		if line.Intervenes {
			pause.hasEnded = pause.hasEnded || !d.Player().InFlight()
			line.Intervenes = !pause.hasEnded
		}
		return noticeOf(d.Player().Enter(line))
	})
}

// linePause is the pause in which a line was typed. A line can be typed ahead of queued jobs, so only its own job
// can tell whether a statement is still paused. For example, BACK pauses in case it returns into a statement, but
// usually ends between two. The lines that were typed ahead then run as if there had been no pause.
type linePause struct {
	// hasEnded means that a line has found no statement to intervene in. Like the driver, it belongs to the
	// running job.
	hasEnded bool
}

// beginPause makes the lines that are typed from now on independent of earlier ones.
func (p *playback) beginPause() { p.pause = new(linePause) }

// resumeIfPauseHasEnded lets a line play that was typed ahead into a pause which has ended. It waits for the last
// queued job.
func (m *model) resumeIfPauseHasEnded() {
	if len(m.jobs.queue) > 0 || !m.playback.pause.hasEnded {
		return
	}
	m.playback.beginPause()
	if m.playback.state == linePaused {
		m.playback.state = linePlaying
		m.lineProgress = lineProgress{}
	}
}

// runAtOnce runs statements that the user has entered, without playing them event by event.
func (m *model) runAtOnce(stmts []lang.Statement) tea.Cmd {
	m.prompt.followsRefusal = false
	if m.load != nil {
		m.load.enqueue(stmts)
		return nil
	}
	if m.server != nil {
		if err := m.server.permit(stmts); err != nil {
			m.notice = err.Error()
			return nil
		}
		if slices.ContainsFunc(stmts, isAdminStatement) {
			return m.server.runAdminLine(stmts)
		}
		stmts = withNodesResolved(stmts)
	}
	m.uncoverPicture()
	m.faultTimeLimit.restartOnFault(stmts)
	if m.hasLineInFlight() {
		m.resumeOnFault(stmts)
	}
	return m.submitEvenIfQueueFull(func(d *drive.Driver) error { return noticeOf(d.Enter(stmts)) })
}

// resumeOnFault ends the pause if stmts have a fault, to show its effect.
func (m *model) resumeOnFault(stmts []lang.Statement) {
	if slices.ContainsFunc(stmts, drive.IsFault) {
		m.playback.state = linePlaying
		m.lineProgress = lineProgress{pausesOnError: true}
	}
}

// maybePauseLine pauses the line after a job: at the commit point of the suggested commit, or if
// the fault that has ended a pause has failed. It waits for the last queued job, which has the
// user's latest input.
func (m *model) maybePauseLine(results []session.Result) {
	// The fault itself may still be queued.
	if len(m.jobs.queue) > 0 || !m.hasLineInFlight() {
		return
	}
	hasFailed := slices.ContainsFunc(results, func(r session.Result) bool {
		wasBlocked := r.Resumed
		isOfEarlierLine := wasBlocked || wasScheduled(&r)
		return r.Error != nil && !isOfEarlierLine
	})
	hasFaultFailed := m.lineProgress.pausesOnError && hasFailed
	isAtSuggestedPause := m.lineProgress.pausesAtCommit && m.status.IsCommitPoint && !m.status.PrecedesOthers
	if hasFaultFailed || isAtSuggestedPause {
		m.pause()
		m.lineProgress.pausesAtCommit = false
	}
	m.lineProgress.pausesOnError = false
}

// wasScheduled reports whether r is the result of a statement that was scheduled, as by AFTER 1s
// KILL n1.
func wasScheduled(r *session.Result) bool { return r.By != "" }

// breakStatement pauses a commit at its commit point. The user is told of it if the run cannot go
// back.
const breakStatement = "BREAK decision.logged"

// stepLine runs one step of the line in flight. In a PLAY, that is a step of its schedule.
func (m *model) stepLine() tea.Cmd {
	m.pause()
	return m.goForward(func(d *drive.Driver) bool {
		return d.Player().Schedule().Forward() || d.Step()
	})
}

// stepLineBack goes back one step of the line in flight, or else into the latest commit.
func (m *model) stepLineBack() tea.Cmd {
	m.pause()
	// The state changes now, so that a line that is typed before the job returns intervenes.
	m.playback.switchToLine(linePaused)
	// The time limit must not cut short the events that play again.
	m.faultTimeLimit.stop()
	return m.submit(func(d *drive.Driver) error {
		if !d.Player().Status().CanGoBack {
			const advice = breakStatement + " pauses the next commit"
			return noticeError("this run cannot go back: " + advice)
		}
		if schedule := d.Player().Schedule(); schedule.CanGoBack() {
			return schedule.Back()
		}
		hasNothingToRevisit := !d.Player().InFlight() && !d.Player().Status().HasCommit
		if hasNothingToRevisit && m.world.hasTxnFromREPL {
			return errTxnFromREPL
		}
		note, err := d.Player().StepBack()
		return cmp.Or(err, noticeOf(note))
	})
}

// canStartClock reports whether timers are pending that space would fire. A paste and BACK leave
// such timers. If the user has come from a lesson at the plain prompt, space plays that lesson
// again instead.
func (m *model) canStartClock() bool {
	return m.prompt.isInUse && m.status.NeedsTime && !m.isClockHeld && !m.hasLessonToReplay()
}

func (m *model) startClock() tea.Cmd { return m.holdClock(false) }

// holdClock holds the clock, or lets it run. The clock plays like a line without statements, which
// ends at once if there is nothing to play.
func (m *model) holdClock(hold bool) tea.Cmd {
	if !m.prompt.isInUse || m.load != nil {
		m.notice = "time runs by itself only after a statement at the prompt"
		return nil
	}
	m.isClockHeld = hold
	if !m.hasLineInFlight() {
		m.lineProgress = lineProgress{}
		m.playback.switchToLine(linePlaying)
	}
	return m.submitEvenIfQueueFull(func(d *drive.Driver) error {
		d.Player().HoldClock(hold)
		return nil
	})
}

// togglePause pauses or resumes the line in flight, or else the playback of the script.
func (m *model) togglePause() tea.Cmd {
	switch m.playback.state {
	case linePlaying, scriptPlaying:
		m.pause()
		return nil
	case scriptPaused:
		m.playback.state = scriptPlaying
		return m.playScriptEvent()
	}
	m.playback.state = linePlaying
	m.resetTimeLimits()
	if m.jobs.isBusy {
		// The job's result starts the timer.
		return nil
	}
	return m.startEventTimer()
}

// finishLine runs the rest of the statements in flight at once, or else the rest of the clock.
func (m *model) finishLine() tea.Cmd {
	// End the pause, because the next line must not intervene in this one.
	m.playback.switchToLine(linePlaying)
	return m.submit(func(d *drive.Driver) error {
		d.Player().Skip()
		return nil
	})
}

// playLineEvent is the job that plays the line's next event. Between two operations of a schedule,
// it runs the whole next operation instead. Unlike Driver.Step, Player.Step never goes on into the
// script once the line has ended.
func playLineEvent(d *drive.Driver) error {
	p := d.Player()
	if hasRunOperation := p.InFlight() && p.Schedule().Play(); !hasRunOperation {
		p.Step()
	}
	return nil
}
