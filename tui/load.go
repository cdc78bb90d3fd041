package tui

import (
	"iter"
	"slices"
	"time"

	"github.com/charmbracelet/bubbles/key"
	tea "github.com/charmbracelet/bubbletea"

	"conclave/internal/sessionapi/crashreport"
	"conclave/repl/lang"
	"conclave/repl/load"
	"conclave/repl/session"
	"conclave/tui/drive"
	"conclave/tui/internal/player"
	"conclave/tui/internal/screen"
)

// A LOAD is displayed while it runs. Its job is a coroutine that yields a loadUpdate and resumes at
// the next tick with the statements that the user has entered since. Virtual time passes at the
// speed of real time, but the whole LOAD is scaled to last between these bounds.
const (
	minLoadDuration = 3 * time.Second
	maxLoadDuration = 20 * time.Second
	loadFrames      = 120
)

// loadUpdate reports the progress of a LOAD, which is suspended until resume is called.
type loadUpdate struct {
	jobResult
	delay  time.Duration // how long to show this update at speed 1
	resume func([]lang.After) tea.Cmd
}

// runningLoad is the state of a LOAD in progress.
type runningLoad struct {
	update *loadUpdate // nil while the coroutine is running
	paused bool
	queued []lang.After
}

// runJob returns a command that runs j as a coroutine. The command returns a loadUpdate if j is
// suspended in a LOAD, and a jobResult when j has finished.
func runJob(d *drive.Driver, limits drive.Room, j job) tea.Cmd {
	var (
		proceed tea.Cmd
		queued  []lang.After
		final   jobResult
		shown   time.Duration
	)
	resume := func(a []lang.After) tea.Cmd { queued = a; return proceed }
	next, _ := iter.Pull(func(yield func(loadUpdate) bool) { // always runs to completion
		defer crashreport.KeepStack()
		d.Sessions().Watch(func(r *load.Report) []lang.After {
			passed := max(r.Passed-shown, 0)
			if r.Passed > 0 && passed < min(r.For/loadFrames, time.Second) {
				return nil
			}
			shown = r.Passed
			pace := float64(min(max(r.For, minLoadDuration), maxLoadDuration)) / float64(r.For)
			current := jobResult{scene: d.Glimpse(limits, r), results: d.TakeResults()}
			yield(loadUpdate{current, time.Duration(float64(passed) * pace), resume})
			if slices.ContainsFunc(queued, changesCluster) {
				d.Changed()
			}
			return queued
		})
		defer d.Sessions().Watch(nil)
		d.Player().OmitSourcedResults()
		err := j(d)
		final = jobResult{scene: d.Scene(limits), results: d.TakeResults(), place: d.Place(), err: err}
		final.status = d.Player().Status()
	})
	proceed = func() tea.Msg {
		if update, more := next(); more {
			return update
		}
		return final
	}
	return proceed
}

func changesCluster(a lang.After) bool { return player.ChangesCluster(lang.Statement{Node: a.Then}) }

// handleLoadUpdate shows the progress of a LOAD and schedules its continuation.
func (m *model) handleLoadUpdate(update loadUpdate) tea.Cmd {
	if m.playback.load == nil {
		m.playback.load, m.ui.Focus = new(runningLoad), screen.Focus{}
		m.playback.leaveLine()
		m.closeOverlays()
	}
	m.scene, m.playback.load.update = update.scene, &update
	for _, r := range update.results {
		// The chart keeps its place, so the table of a statement that ran meanwhile gets an overlay.
		if r.By != "" && r.File == "-" && (r.Rows != nil || r.Text != "") {
			m.pushOverlay(screen.Overlay{Kind: screen.Words, Title: lang.Escape(r.Statement),
				Text: screen.ResultLines(&r, screen.WordsWidth(m.w))})
		}
	}
	if m.playback.state == runningToEnd {
		update.delay = 0
	}
	return m.after(time.Duration(float64(update.delay)/m.playback.speed), loadTick)
}

// loadTick is the tick that resumes a LOAD.
var loadTick = tick{generation: -1}

// isLoadPaused reports whether the LOAD is paused, either explicitly or because the user is typing,
// confirming a kill or reading an overlay.
func (m *model) isLoadPaused() bool {
	isTyping := m.ui.Command.Open && !(m.prompt.isOpen && m.isLineEmpty())
	return m.playback.load.paused || isTyping || m.killTarget != "" || len(m.ui.Overlays) > 0
}

// resumeLoad continues the suspended LOAD. While it is paused, it only schedules another tick.
func (m *model) resumeLoad() tea.Cmd {
	run := m.playback.load
	switch {
	case run == nil || run.update == nil:
		return nil
	case m.isLoadPaused() && len(run.queued) == 0 && !m.driver.Stopped():
		return m.after(frameInterval, loadTick)
	}
	cmd := run.update.resume(run.queued)
	run.update, run.queued = nil, nil
	return cmd
}

// queueDuringLoad queues statements for the running LOAD to execute. Meanwhile converts each to an
// AFTER statement, or rejects it.
func (m *model) queueDuringLoad(stmts []lang.Statement) {
	var queued []lang.After
	for _, st := range stmts {
		after, err := session.Meanwhile(st)
		if err != nil {
			m.notice = err.Error() + ": esc stops it"
			return
		}
		queued = append(queued, after)
	}
	m.playback.load.queued = append(m.playback.load.queued, queued...)
}

// handleLoadKey handles the keys that have a different meaning during a LOAD.
func (m *model) handleLoadKey(msg tea.KeyMsg) (handled bool) {
	switch run := m.playback.load; {
	case run == nil:
		return false
	case key.Matches(msg, keys.Next, keys.Play):
		run.paused = !m.isLoadPaused()
		m.closeOverlays()
	case key.Matches(msg, keys.End):
		run.paused = false
		return false
	case key.Matches(msg, keys.Step, keys.Back, keys.BackStatement, keys.Drop, keys.Open,
		keys.Return, keys.View):
		m.notice = "that key does nothing during a LOAD: esc stops it"
	default:
		return false
	}
	return true
}

func (m *model) loadHints() []screen.Hint {
	space := screen.Hint{Key: "space", Words: "pause"}
	if m.playback.load.paused {
		space.Words = "continue"
	}
	return []screen.Hint{
		{Key: "1…9", Words: "node"}, hint(keys.Kill, "kill"), hint(keys.Recover, "recover"),
		hint(keys.Partition, "isolate"), space, {Key: "+ -", Words: "speed"}, {Key: "esc", Words: "stop"},
	}
}
