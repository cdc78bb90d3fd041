package tui

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"

	tea "charm.land/bubbletea/v2"

	"conclave/repl/lang"
	"conclave/repl/session"
	"conclave/tui/internal/drive"
	"conclave/tui/internal/screen"
	"conclave/tui/internal/watch"
)

// reloader implements --watch. It gives the model a new driver for each saved version of the script, on new
// sessions, and seeks to the user's place as --step would.
type reloader struct {
	m    *model
	path string
	// config is that of the command's flags.
	config session.Config

	// shown is the version that the driver runs, and pending is a later one that it does not, or nil.
	shown, pending *watch.Version
	// obstacle is the notice that says why pending is not shown, or "".
	obstacle string
	// offScriptAt is the user's place while pending waits for typed statements to be undone, or nil. The key u
	// also undoes the script's steps after those statements, and the reload then returns here.
	offScriptAt *drive.Position
	// latest is the latest reload, or nil. Only its job may use it while isReloading is set.
	latest      *reload
	isReloading bool
	// wasCutShort means that a newer save has interrupted the latest reload.
	wasCutShort bool
}

// reload is the outcome of a reload's job.
type reload struct {
	// bookmark is the user's place for as long as the driver stays at reached, which may fall short of it.
	bookmark watch.Bookmark
	reached  drive.Position
	script   *drive.Script
	// changedStep is the first step that differs. It is 0 if none does, and numSteps+1 if steps are
	// missing at the end.
	changedStep, numSteps int
	// stoppedBefore is the statement that the reload has not passed, or nil.
	stoppedBefore *watch.Effect
	// hasFailedEarly means that the script has failed before the user's place.
	hasFailedEarly bool
}

// bookmarkOf returns the position of a driver in its script.
func bookmarkOf(d *drive.Driver) watch.Bookmark {
	return watch.Bookmark{Outline: d.Player().Outline(), Position: d.Player().Position()}
}

// readFile reads the files of the running job. The script gets those of its own version, so that a broken
// save cannot reach it. What the user types gets those on the disk.
func (r *reloader) readFile(path string) ([]byte, error) {
	if d := r.m.driver; d.Script() == r.shown.Script && !d.Player().IsOffScript() {
		return r.shown.ReadFile(path)
	}
	return session.ReadScript(path)
}

// update follows every message. It reports a finished reload in news, and starts the next one if it can.
func (r *reloader) update(news *string) (cmd tea.Cmd) {
	m := r.m
	if r.isReloading && r.pending != nil && m.jobs.isBusy && m.load == nil {
		m.stop()
		r.wasCutShort = true
	}
	if r.isReloading && r.wasCutShort && !m.isDriverAhead() {
		r.isReloading = false
		*news = ""
	}
	if r.isReloading && !m.isDriverAhead() {
		r.isReloading = false
		*news = r.describeChange()
		if effect := r.latest.stoppedBefore; effect != nil {
			m.pause()
			m.notice = describeStop(effect)
		} else if r.latest.hasFailedEarly {
			m.notice = "the reload stops at this failure: correct it and save, to return to your step"
		}
	}
	switch {
	case r.pending == nil:
		r.offScriptAt = nil
	case r.pending.Err != nil:
		r.offScriptAt = nil
		r.setObstacle("not reloaded: " + r.pending.Err.Error())
	case r.pending.Equal(r.shown) && m.questions.script == r.shown.Script && !r.wasCutShort:
		r.pending = nil
		r.setObstacle("")
		*news = shortName(r.path) + " matches the screen again"
	case m.load != nil:
		r.setObstacle("the reload waits for the LOAD to end: esc stops it")
	case !m.isDriverAhead():
		r.setObstacle(r.describeWait())
		if r.obstacle == "" {
			cmd = r.start()
		} else {
			r.notePlace()
		}
	}
	if r.isReloading {
		*news = "reloading " + shortName(r.path) + "…"
	}
	// The footer takes over from the notice, which the next key removes.
	m.ui.State.FooterNotice = cmp.Or(onlyIf(m.notice != r.obstacle, r.obstacle), *news)
	return cmd
}

// notePlace sets offScriptAt while a reload waits.
func (r *reloader) notePlace() {
	r.offScriptAt = nil
	if d := r.m.driver; d.Script() == r.shown.Script {
		place := d.Player().Position()
		r.offScriptAt = &place
	}
}

// setObstacle shows a new obstacle as the notice, unless a dialog has that row.
func (r *reloader) setObstacle(text string) {
	m := r.m
	text = lang.Escape(text)
	if text != r.obstacle && !m.hasDialog() {
		m.notice = text
		m.updateFeedback()
	}
	r.obstacle = text
}

func (m *model) hasDialog() bool { return m.quitDialog.isOpen || m.killDialog.isOpen() }

// describeWait says which work of the user a reload would discard, or returns "".
func (r *reloader) describeWait() string {
	d, launch := r.m.driver, r.m.world.launch
	from, _ := launch.originOf(d.Script())
	switch {
	case !from.isSameFile(launch.main):
		return "the reload waits for you to return: type LESSON " + lang.Quote(r.path)
	case d.Player().IsOffScript():
		key := ifElse(d.Scripted(), "u", "B")
		return "the reload waits for you to undo what you have typed: press " +
			onlyIf(r.m.isEditing(), "esc, then ") + key
	}
	return ""
}

// start replaces the driver with one for the pending version, and submits the job that seeks.
func (r *reloader) start() tea.Cmd {
	m, edited := r.m, r.pending
	r.pending = nil
	sess, err := session.New(r.config)
	if err != nil {
		m.notice = lang.Escape("not reloaded: " + err.Error())
		return nil
	}
	old := m.driver
	oldVersion := r.shown
	previous := r.latest
	offScriptAt := r.offScriptAt
	r.offScriptAt = nil
	outcome := &reload{script: edited.Script}
	r.shown = edited
	r.latest = outcome
	r.isReloading = true
	r.wasCutShort = false
	m.questions.isReloading = true
	m.replaceDriver(drive.New(sess, edited.Script))
	return m.submit(func(d *drive.Driver) error {
		here, outline := bookmarkOf(old), watch.Outline(d.Player().Outline())
		if offScriptAt != nil {
			here.Position = *offScriptAt
		}
		bookmark := here
		hasStayed := previous != nil && previous.script == old.Script() && previous.reached == here.Position
		if hasStayed {
			bookmark = previous.bookmark
		}
		var target drive.Position
		target, outcome.bookmark = bookmark.Find(outline, here.IsAtEnd())
		steps := edited.StepDigests(outline)
		outcome.numSteps = len(steps)
		outcome.changedStep = firstChangedStep(oldVersion.StepDigests(here.Outline), steps)
		return outcome.seek(d, outline, target, edited.Effect)
	})
}

// seek goes to target, or to the step before effect, which may be nil, if that is earlier.
func (r *reload) seek(d *drive.Driver, outline watch.Outline, target drive.Position, effect *watch.Effect) error {
	// Without a watcher, a LOAD runs at once.
	d.Sessions().Watch(nil)
	step := outline.StepAt(target)
	isBlocked := effect != nil && outline[effect.Index].Step <= step
	if isBlocked {
		step = outline[effect.Index].Step - 1
	} else if target.IsInside {
		step--
	}
	err := d.Seek(step)
	if err == nil && d.Failed() == nil && !d.Stopped() {
		if isBlocked {
			r.stoppedBefore = effect
		} else if target.IsInside {
			d.Player().SeekEvent(target)
		}
	}
	r.reached = d.Player().Position()
	r.hasFailedEarly = d.Failed() != nil && outline.StepAt(r.reached) < outline.StepAt(target)
	return err
}

// firstChangedStep returns the number of the first step that differs, or 0.
func firstChangedStep[T comparable](old, edited []T) int {
	for i := range max(len(old), len(edited)) {
		if i >= min(len(old), len(edited)) || old[i] != edited[i] {
			return i + 1
		}
	}
	return 0
}

// replaceDriver makes the model show another run. It keeps what the user is typing, and has selected.
func (m *model) replaceDriver(d *drive.Driver) {
	m.runState = newRunState(m, d)
	m.world.Sessions = d.Sessions()
	d.Player().HoldClock(m.isClockHeld)
	// The other overlays have a copy of a part of the old run.
	keptKinds := []screen.Kind{screen.HelpKeys, screen.AllScript, screen.AllResults}
	*m.overlays = slices.DeleteFunc(*m.overlays, func(o screen.Overlay) bool { return !slices.Contains(keptKinds, o.Kind) })
}

func (r *reloader) describeChange() string {
	name, latest := shortName(r.path), r.latest
	switch {
	case latest.changedStep == 0:
		return "reloaded " + name + ": no step has changed"
	case latest.changedStep > latest.numSteps:
		return fmt.Sprintf("reloaded %s: it now ends after step %d", name, latest.numSteps)
	}
	return fmt.Sprintf("reloaded %s: the first change is in step %d", name, latest.changedStep)
}

func describeStop(effect *watch.Effect) string {
	action := "writes a file"
	switch effect.Stmt.Node.(type) {
	case lang.Quit:
		action = "quits"
	case lang.Enlist:
		action = "calls another process"
	}
	return lang.Escape(fmt.Sprintf("the reload stops before %s in line %d of %s, which %s: space runs it",
		lang.Keyword(effect.Stmt.Node), effect.Stmt.Pos.Line, filepath.Base(effect.File), action))
}
