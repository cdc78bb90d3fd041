package tui

import (
	"iter"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/course/webpage"
	"conclave/repl/lang"
	"conclave/repl/load"
	"conclave/repl/session"
	"conclave/repl/session/crashreport"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// A LOAD is one long job, which the user watches and can inject faults into. The job therefore runs
// as a coroutine:
//
//	job yields a loadUpdate ──▸ model shows it ──▸ loadTick ──▸ job resumes, with the
//	                                                            statements entered meanwhile
//
// Virtual time passes at the speed of real time, but the whole LOAD is scaled to last between these
// bounds.
const (
	minLoadDuration = 3 * time.Second
	maxLoadDuration = 20 * time.Second
	// A long LOAD has more than updatesPerLoad, so that there is one in each virtual second.
	updatesPerLoad = 120
)

// loadUpdate reports the progress of a LOAD, whose job is now suspended.
type loadUpdate struct {
	job     *coroutine
	scene   *scene.Scene
	results []session.Result
	delay   time.Duration // how long to show the scene at speed 1
}

// loadTick ends the delay of a loadUpdate.
type loadTick struct{}

// coroutine is a job that can be suspended. Every job runs as one, since any may come to a LOAD or
// an EXPLORE.
type coroutine struct {
	next    func() (tea.Msg, bool)
	entered []lang.After // the user's statements, scheduled for when the LOAD resumes
	result  jobResult    // set when the job has finished
}

func newCoroutine(d *drive.Driver, limits drive.Room, j job) *coroutine {
	c := new(coroutine)
	// A job always finishes, so it needs no stop function.
	c.next, _ = iter.Pull(func(yield func(tea.Msg) bool) {
		// iter.Pull would lose the stack of a panic.
		defer crashreport.KeepStack()
		var pacer loadPacer
		// A LOAD calls its watcher repeatedly, and runs the statements that the watcher returns.
		d.Sessions().Watch(func(r *load.Report) []lang.After {
			delay, isDue := pacer.advance(r.Passed, r.For)
			if !isDue {
				return nil
			}
			snapshot := d.Glimpse(limits, r)
			yield(loadUpdate{job: c, scene: snapshot, results: d.TakeResults(), delay: delay})
			if slices.ContainsFunc(c.entered, changesCluster) {
				// The run is now off script.
				d.Changed()
			}
			return c.entered
		})
		defer d.Sessions().Watch(nil)
		tooling := d.Sessions().Tooling()
		previous := tooling.SetPreviewHandler(func(text string) { yield(searchPreview{job: c, text: text}) })
		previousSearch := tooling.SetSearchHandler(func(st lang.Explore, numStates int) {
			yield(searchProgress{job: c, statement: st, numStates: numStates})
		})
		defer func() {
			tooling.SetPreviewHandler(previous)
			tooling.SetSearchHandler(previousSearch)
		}()
		// A file that SOURCE runs can produce millions of results.
		d.Player().OmitSourcedResults()
		err := j(d)
		c.result = jobResult{
			scene: d.Scene(limits), results: d.TakeResults(), place: d.Place(), err: err,
		}
		c.result.status = d.Player().Status()
	})
	return c
}

// run is the tea.Cmd that starts or resumes the job. It returns a loadUpdate, a searchProgress
// or a searchPreview, or finally a jobResult.
func (c *coroutine) run() tea.Msg {
	webpage.Current.AwaitReader()
	if update, isSuspended := c.next(); isSuspended {
		return update
	}
	return c.result
}

func changesCluster(a lang.After) bool {
	return drive.ChangesCluster(lang.Statement{Node: a.Then})
}

// loadPacer spaces the updates of a LOAD in virtual time.
type loadPacer struct{ lastUpdate time.Duration }

// advance reports whether an update is due when elapsed of the LOAD's total time has passed, and
// how long to show it.
func (p *loadPacer) advance(elapsed, total time.Duration) (delay time.Duration, isDue bool) {
	// elapsed returns to 0 if the job starts another LOAD.
	sinceUpdate := max(elapsed-p.lastUpdate, 0)
	if elapsed > 0 && sinceUpdate < min(total/updatesPerLoad, time.Second) {
		return 0, false
	}
	p.lastUpdate = elapsed
	realPerVirtual := float64(min(max(total, minLoadDuration), maxLoadDuration)) / float64(total)
	return time.Duration(float64(sinceUpdate) * realPerVirtual), true
}

// runningLoad is the model's state of a LOAD in progress.
type runningLoad struct {
	m         *model
	suspended *coroutine // nil while the job is running
	isPaused  bool
	queued    []lang.After // the statements that the user has entered since the job last resumed
}

// handleLoadUpdate shows the progress of a LOAD and schedules its continuation.
func (m *model) handleLoadUpdate(update loadUpdate) tea.Cmd {
	if isFirstUpdate := m.load == nil; isFirstUpdate {
		m.load = &runningLoad{m: m}
		// The LOAD has its own pause and its own ticks.
		m.playback.restoreStateBeforeLine()
		// A live view goes on to show the LOAD. A focused panel may be in the chart's place.
		if !m.overlays.isLiveOnTop() {
			m.overlays.close()
			m.ui.Focus = defaultFocus
		}
	}
	m.search = nil // an EXPLORE before the LOAD has ended
	m.scene = update.scene
	m.load.suspended = update.job
	for _, r := range update.results {
		// The chart keeps its place, so the table of a statement such as LOCKS gets an overlay.
		// The result of a script's own AFTER gets none.
		isTypedMeanwhile := wasScheduled(&r) && r.File == stdinName
		if isTypedMeanwhile && (r.Rows != nil || r.Text != "") {
			m.overlays.push(screen.Overlay{Kind: screen.Words, Title: lang.Escape(r.Statement),
				Text: screen.ResultLines(&r, screen.WordsWidth(m.w))})
		}
	}
	if m.playback.state == runningToEnd {
		update.delay = 0
	}
	return m.after(m.playback.atSpeed(update.delay), loadTick{})
}

// isWaiting reports whether the user has paused the LOAD, or is typing, confirming a kill or
// reading an overlay that would not follow it.
func (l *runningLoad) isWaiting() bool {
	m := l.m
	isAtEmptyPrompt := m.prompt.isOpen && m.prompt.isEmpty()
	isTyping := m.ui.Command.Open && !isAtEmptyPrompt
	isReading := m.overlays.isOpen() && !m.overlays.isLiveOnTop()
	return l.isPaused || isTyping || isReading || m.killDialog.isOpen()
}

// resume continues the suspended job. While the LOAD waits, it only schedules another tick, unless
// the LOAD has statements to run or has to stop.
func (l *runningLoad) resume() tea.Cmd {
	job := l.suspended
	if job == nil {
		return nil
	}
	isInterrupted := l.m.driver.Stopped()
	if l.isWaiting() && len(l.queued) == 0 && !isInterrupted {
		return l.m.after(frameInterval, loadTick{})
	}
	job.entered = l.queued
	l.queued = nil
	l.suspended = nil
	return job.run
}

// enqueue queues statements for the running LOAD to execute. session.Meanwhile converts each to an
// AFTER statement, or rejects it.
func (l *runningLoad) enqueue(stmts []lang.Statement) {
	var queued []lang.After
	for _, st := range stmts {
		after, err := session.Meanwhile(st)
		if err != nil {
			l.m.notice = err.Error() + ": esc stops it"
			return
		}
		queued = append(queued, after)
	}
	l.queued = append(l.queued, queued...)
}

// togglePause resumes a LOAD that waits, even if only for an overlay, and otherwise pauses it.
func (l *runningLoad) togglePause() {
	l.isPaused = !l.isWaiting()
	l.m.overlays.close()
}

func (l *runningLoad) showKeyRefusal() {
	l.m.notice = "that key does nothing during a LOAD: esc stops it"
}

// mode has the single keys that mean something else during a LOAD.
func (l *runningLoad) mode() mode {
	return mode{name: "LOAD", hidesLowerHints: true, bindings: []binding{
		hintRow("1…9", "node"),
		hintRow("K", "kill"),
		hintRow("R", "recover"),
		hintRow("P", "isolate"),
		{keys: "space . p", do: l.togglePause, hint: ifElse(l.isPaused, "continue", "pause")},
		{keys: "g", do: func() { l.isPaused = false }, cmd: l.m.runToEnd},
		// These keys need the driver, or a single message.
		{keys: "n b B D u v V", do: l.showKeyRefusal},
		hintRow("+ -", "speed"),
		hintRow("esc", "stop"),
	}}
}

// promptMode is like mode, but for an empty line at the prompt.
func (l *runningLoad) promptMode() mode {
	return mode{name: "LOAD", hidesLowerHints: true, bindings: []binding{
		{keys: "space", do: l.togglePause, hint: ifElse(l.isPaused, "resume", "pause")},
		{keys: "+ =", do: l.m.playback.speedUp, label: "+ -", hint: onlyIf(!l.isPaused, "speed")},
		{keys: "- _", do: l.m.playback.slowDown},
		escapeHint,
		hintRow("ctrl-c", "stop"),
	}}
}
