package tui

import (
	"cmp"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/drive"
	"conclave/tui/internal/player"
	"conclave/tui/internal/screen"
	"conclave/tui/scene"
)

// job is an operation on the driver. Jobs run one at a time, outside Update. Its error becomes the notice.
type job func(*drive.Driver) error

// jobQueue lets one job at a time use the driver.
type jobQueue struct {
	isBusy    bool      // a job is running, so nothing else may use the driver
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
	status  player.Status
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
	m.playback.timeOffset = 0 // it has run ahead of the scene's time, to move the messages
	if m.server != nil {
		return m.server.runJob(j)
	}
	return newCoroutine(m.driver, sceneLimits(m.h), j).run // a LOAD suspends its job to update the screen
}

// handleResult animates the messages if any have moved, and otherwise applies the result at once.
func (m *model) handleResult(msg jobResult) tea.Cmd {
	m.jobs.isBusy = false
	m.load = nil     // a LOAD ends with its job
	m.ui.Ahead = nil // no message is drawn ahead of its place in the scene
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
		return tea.Quit
	}
	m.ui.Scroll[screen.Diagram] = 0 // the new picture starts unscrolled
	m.uiState.ShowsSteps = false    // the list of the old account's steps closes
	m.prompt.updateFromSessions(m.driver.Sessions())
	m.prompt.trackUnsavedWork(msg.results)
	m.updateQuestion()
	if m.editor.awaitsCompletion { // tab was pressed while the job had the cluster
		m.editor.complete(forward)
	}
	m.updatePlayState()
	m.updateFaultTimeLimit()
	m.maybePauseLine(msg.results) // after updatePlayState, which may have ended the line
	if len(m.jobs.queue) > 0 {
		return m.submit(m.jobs.dequeue())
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
	if hasLongPaste := len(q.queue) > maxQueuedJobs; hasLongPaste { // only submitEvenIfQueueFull exceeds the limit
		n = maxQueuedJobs
	}
	jobs := q.queue[:n]
	q.queue = q.queue[n:]
	return func(d *drive.Driver) (notice error) {
		for _, j := range jobs {
			notice = cmp.Or(j(d), notice) // a later notice replaces an earlier one
			if d.Stopped() {              // the user has interrupted it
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
