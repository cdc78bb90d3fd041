package tui

import (
	"cmp"
	"time"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// job is an operation on the driver. Jobs run one at a time, outside Update. Its error becomes the
// notice.
type job func(*drive.Driver) error

// jobQueue lets one job at a time use the driver.
type jobQueue struct {
	// isBusy is set while a job is running. Nothing else may use the driver then.
	isBusy    bool
	startedAt time.Time // of that job
	queue     []job     // the jobs that wait for it
}

// maxQueuedJobs limits the key presses that queue up while the driver is busy.
const maxQueuedJobs = 64

// jobResult reports a finished job, with the new scene and the results of its statements.
type jobResult struct {
	scene   *scene.Scene
	results []session.Result
	place   *drive.Place // the position in the run, to which an undo can return
	err     error
	status  drive.Status
}

// submit starts j, or queues it if the driver is busy and the queue is not full.
func (m *model) submit(j job) tea.Cmd {
	if m.jobs.isBusy && len(m.jobs.queue) >= maxQueuedJobs {
		return nil
	}
	return m.submitEvenIfQueueFull(j)
}

// submitEvenIfQueueFull is like submit, but never drops j. It is for typed and pasted lines.
func (m *model) submitEvenIfQueueFull(j job) tea.Cmd {
	if m.jobs.isBusy {
		m.jobs.queue = append(m.jobs.queue, j)
		return nil
	}
	m.jobs.isBusy = true
	m.jobs.startedAt = time.Now()
	// The displayed time has run ahead of the scene's time, to move the messages.
	m.playback.timeOffset = 0
	if m.server != nil {
		return m.server.runJob(j)
	}
	// The job runs as a coroutine, because a LOAD suspends its job to update the screen.
	return newCoroutine(m.driver, sceneLimits(m.h), j).run
}

// handleResult animates the messages if any have moved, and otherwise applies the result at once.
func (m *model) handleResult(msg jobResult) tea.Cmd {
	m.jobs.isBusy = false
	// A LOAD or a search ends with its job, and no message stays ahead of its place in the scene.
	m.load = nil
	m.search = nil
	m.ui.Ahead = nil
	m.closePreview()
	if cmd := m.startAnimation(msg); cmd != nil {
		return cmd
	}
	return m.applyResult(msg)
}

// applyResult shows the result of a job and starts the next job, if there is one.
func (m *model) applyResult(msg jobResult) tea.Cmd {
	m.scene = msg.scene
	m.place = msg.place
	m.status = msg.status
	if msg.err != nil {
		m.notice = msg.err.Error()
	}
	if m.mustQuit() {
		return m.exit()
	}
	// The new picture starts unscrolled, and without the steps of the old account.
	m.ui.Scroll[screen.Diagram] = 0
	m.ui.State.ShowsSteps = false
	m.prompt.updateFromSessions(m.driver.Sessions())
	m.prompt.trackUnsavedWork(msg.results)
	m.updateQuestion()
	if m.editor.awaitsCompletion {
		// Tab was pressed while the job had the cluster.
		m.editor.complete(forward)
	}
	m.playback.newError = lastErrorOf(msg.results)
	m.resumeIfPauseHasEnded()
	m.updatePlayState()
	m.updateFaultTimeLimit()
	// This must follow updatePlayState, which may have ended the line.
	m.maybePauseLine(msg.results)
	// The next job may take the driver before Update ends.
	m.updateLiveView()
	if len(m.jobs.queue) > 0 {
		return m.submit(m.jobs.dequeue())
	}
	if cmd := m.maybeOpenCounterexample(); cmd != nil {
		return cmd
	}
	switch m.playback.state {
	case runningToEnd:
		return m.runToEnd()
	case linePlaying:
		return m.startEventTimer()
	case scriptPlaying:
		return m.startSceneTimer()
	}
	return nil
}

// dequeue removes the next job from the queue. The lines of a long paste are joined into larger
// jobs, because a scene after each would take longer than the statements.
func (q *jobQueue) dequeue() job {
	n := 1
	// Only submitEvenIfQueueFull exceeds the limit.
	if hasLongPaste := len(q.queue) > maxQueuedJobs; hasLongPaste {
		n = maxQueuedJobs
	}
	jobs := q.queue[:n]
	q.queue = q.queue[n:]
	return func(d *drive.Driver) (notice error) {
		for _, j := range jobs {
			// A later notice replaces an earlier one.
			notice = cmp.Or(j(d), notice)
			if isInterrupted := d.Stopped(); isInterrupted {
				break
			}
		}
		return notice
	}
}

// isTakingLong reports whether the current job has run long enough for the user to notice.
func (q *jobQueue) isTakingLong() bool {
	const noticeable = 200 * time.Millisecond
	return q.isBusy && time.Since(q.startedAt) > noticeable
}

// noticeError carries a notice out of a job. It does not indicate a failure.
type noticeError string

func (n noticeError) Error() string { return string(n) }

// noticeOf returns text as a notice, or nil if it is empty.
func noticeOf(text string) error {
	if text == "" {
		return nil
	}
	return noticeError(lang.Escape(text))
}
