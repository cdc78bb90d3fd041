package tui

import (
	tea "charm.land/bubbletea/v2"

	"conclave/tui/internal/drive"
	"conclave/tui/internal/scene"
	"conclave/tui/internal/screen"
)

// presenterRemote handles the keys of a presenter's remote control: left and right, or the page
// keys. Unless such a key has something to select or to scroll, it moves by one step of the
// schedule, or else of the script.
type presenterRemote struct{ m *model }

// mode applies among the single keys.
func (c presenterRemote) mode() mode {
	m := c.m
	hasNoSelection := func() bool {
		return m.ui.Focus.Panel == screen.Cards && !m.ui.State.IsCardSelected()
	}
	return mode{name: "remote control", isOff: m.overlays.isOpen(), bindings: []binding{
		{keys: "right", when: func() bool { return m.mayRedo && hasNoSelection() }, cmd: m.redoStep},
		c.redoBinding("pgdown"),
		{keys: "right", when: hasNoSelection, cmd: c.stepForward},
		{keys: "left", when: hasNoSelection, cmd: c.stepBack},
		{keys: "pgdown", cmd: c.scrollsOr(forward, c.stepForward)},
		{keys: "pgup", cmd: c.scrollsOr(backward, c.stepBack)},
	}}
}

// promptMode applies at an empty prompt. The page keys move through a typed line, such as a PLAY.
// Without one, they close the prompt and move through the script.
func (c presenterRemote) promptMode() mode {
	m := c.m
	// Without a script, a finished PLAY must have been typed. With one, the last two bindings below
	// handle any PLAY.
	showsTypedSchedule := showsSchedule(&m.scene.Step) && !m.hasScript()
	showsTypedLine := m.hasLineInFlight() || showsTypedSchedule
	// Going back into a finished PLAY is a revisit. At its end, one more step restores the later
	// run.
	hasStepsLeft := m.hasLineInFlight() || m.status.IsRevisit
	canStepLine := func() bool { return showsTypedLine && hasStepsLeft && !c.mustScroll(forward) }
	// A running LOAD cannot go back. A step forward needs no such test, because its job waits for
	// the LOAD to end.
	canStepLineBack := func() bool {
		return showsTypedLine && m.load == nil && !c.mustScroll(backward)
	}
	return mode{name: "remote control", bindings: []binding{
		c.redoBinding("pgdown right"),
		{keys: "pgdown", when: canStepLine, cmd: m.stepLine},
		{keys: "pgup", when: canStepLineBack, cmd: m.stepLineBack},
		{keys: "pgdown", when: m.hasScript, do: m.closeCommand,
			cmd: c.scrollsOr(forward, c.stepForward)},
		{keys: "pgup", when: m.hasScript, do: m.closeCommand,
			cmd: c.scrollsOr(backward, c.stepBack)},
	}}
}

// redoBinding returns the row of the keys that restore an undone statement.
func (c presenterRemote) redoBinding(keys string) binding {
	return binding{keys: keys, when: func() bool { return c.m.mayRedo }, cmd: c.m.redoStep, hint: "restore"}
}

// stepForward runs one step of a schedule or of the script. If something plays, it pauses or
// resumes that.
func (c presenterRemote) stepForward() tea.Cmd {
	m := c.m
	switch {
	case m.server != nil:
		return m.server.pauseOrStep()
	case m.status.IsInSchedule:
		// This runs a step of the schedule, whether the PLAY is typed or in the script.
		return m.stepLine()
	case m.load != nil:
		m.load.togglePause()
		return nil
	case m.hasLineInFlight():
		return m.togglePause()
	case m.canStartClock():
		return m.startClock()
	}
	// If the script's next step is a PLAY, Forward runs only its first operation, where Next would
	// run them all.
	return m.goForwardOrTogglePause(func(d *drive.Driver) bool {
		return d.Player().Schedule().Forward() || d.Next()
	})
}

// stepBack undoes one step of a schedule, or else of the script.
func (c presenterRemote) stepBack() tea.Cmd {
	m := c.m
	switch {
	case m.server != nil:
		m.server.refuseKey()
		return nil
	case m.hasLineInFlight() && m.status.IsInSchedule:
		// The PLAY is typed. goBack below handles a script's PLAY.
		return m.stepLineBack()
	case m.load != nil:
		m.load.showKeyRefusal()
		return nil
	}
	undoStep := m.stepUndoer()
	return m.goBack(func(d *drive.Driver) (moved bool, err error) {
		if schedule := d.Player().Schedule(); schedule.CanGoBack() {
			return true, schedule.Back()
		}
		return undoStep(d)
	})
}

// scrollsOr returns the action of a page key, which scrolls if it must, and otherwise calls step.
func (c presenterRemote) scrollsOr(direction int, step func() tea.Cmd) func() tea.Cmd {
	scroll := c.m.scrollPageAction(direction)
	return func() tea.Cmd {
		if c.mustScroll(direction) {
			scroll()
			return nil
		}
		return step()
	}
}

// mustScroll reports whether a page key scrolls, and does not step. A long table is scrolled to its
// end first, so that a lecture needs no other key.
func (c presenterRemote) mustScroll(direction int) bool {
	panel := c.m.ui.Focus.Panel
	isOnScrollingPanel := panel == screen.Diagram || panel == screen.Script ||
		panel == screen.Events
	return isOnScrollingPanel || (!showsSchedule(&c.m.scene.Step) && c.m.canScroll(direction))
}

// showsSchedule reports whether the picture is that of a PLAY, which the page keys do not scroll.
func showsSchedule(step *scene.Step) bool {
	// A result, or a picture that the user has asked for, replaces the schedule.
	isReplaced := step.Tables != nil || step.IsRequested
	return step.Schedule.Steps != nil && !isReplaced
}
