package tui

import (
	tea "charm.land/bubbletea/v2"

	"conclave/tui/internal/drive"
)

// nextStepOrPause runs the script's next step. During automatic playback it pauses or resumes, and
// during a run to the end it stops.
func (m *model) nextStepOrPause() tea.Cmd { return m.goForwardOrTogglePause((*drive.Driver).Next) }

// goForwardOrTogglePause is like nextStepOrPause, but calls move, which reports whether it has run
// anything.
func (m *model) goForwardOrTogglePause(move func(*drive.Driver) bool) tea.Cmd {
	switch m.playback.state {
	case runningToEnd:
		m.stop()
		return nil
	case scriptPlaying, scriptPaused:
		return m.togglePause()
	}
	// No step follows a question that ends the script, so the key only closes it. During a job,
	// m.questions is stale.
	if !m.jobs.isBusy && m.questions.skipFinalQuestion() {
		return nil
	}
	return m.goForward(move)
}

// nextEvent pauses, and runs one event.
func (m *model) nextEvent() tea.Cmd {
	m.pause()
	return m.goForward((*drive.Driver).Step)
}

// goForward submits a move, and explains why if it had nothing to run.
func (m *model) goForward(move func(*drive.Driver) bool) tea.Cmd {
	return m.submit(func(d *drive.Driver) error {
		switch {
		case move(d):
			return nil
		case d.Failed() != nil:
			return noticeError("the script failed: press B to go back")
		case !d.Scripted():
			return noticeError("nothing to step: type a statement, and pause it with space")
		}
		return noticeError("nothing left to run: press b to go back")
	})
}

// goBack submits a move back, and explains why if there was nothing to undo.
func (m *model) goBack(move func(*drive.Driver) (bool, error)) tea.Cmd {
	m.pause()
	return m.submit(func(d *drive.Driver) error {
		moved, err := move(d)
		switch {
		case moved || err != nil:
			return err
		case m.world.hasTxnFromREPL && d.Player().Status().CanGoBack:
			// The notice advises BACK, which fails in a run that cannot go back, as with --data.
			return errTxnFromREPL
		}
		return noticeError("already at the start")
	})
}

// errTxnFromREPL is for a user who has committed at the plain prompt, and then typed DASHBOARD. The
// driver has not run that commit, so it cannot go back into it.
const errTxnFromREPL = noticeError(
	"to go into a commit of the plain prompt, type BACK, commit again, and press ←")

// seek goes to a step of the script.
func (m *model) seek(step int) tea.Cmd {
	if m.load != nil {
		m.notice = "a LOAD is running: esc stops it"
		return nil
	}
	m.pause()
	m.overlays.close()
	return m.submit(func(d *drive.Driver) error {
		// Without a watcher, a LOAD in this job reports no progress, and so runs at once.
		d.Sessions().Watch(nil)
		return d.Seek(step)
	})
}

// returnToScript undoes everything since the user first changed the run of the script.
func (m *model) returnToScript() tea.Cmd {
	m.pause()
	return m.submit(func(d *drive.Driver) error {
		moved, err := d.ReturnToScript()
		switch {
		case err != nil:
			return err
		case !moved:
			return noticeError("there is no change to a script's run to undo")
		}
		return noticeError("back on the script")
	})
}

// Each job of runToEnd builds a scene, which takes longer than most steps. So a job runs at least
// stepsPerJob steps, and a long script has at most about maxJobsToEnd jobs.
const (
	stepsPerJob  = 20
	maxJobsToEnd = 25
)

// runToEnd runs the rest of the script in several jobs, so that the screen shows the progress. It
// submits one, and applyResult calls it again for as long as the state stays runningToEnd.
func (m *model) runToEnd() tea.Cmd {
	m.playback.state = runningToEnd
	numSteps := max(stepsPerJob, m.scene.Script.All/maxJobsToEnd)
	return m.submit(func(d *drive.Driver) error {
		d.Go(numSteps)
		return nil
	})
}
